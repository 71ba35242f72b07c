#include "CCountries.h"

#include <GeoIP.h>
#include <maxminddb.h>
#include <stdlib.h>
#include <string.h>

struct country_database {
  bool is_older;
  MMDB_s newer;
  GeoIP *four;
  GeoIP *six;
};

static GeoIP *older(const char *path, int edition) {
  GeoIP *file = GeoIP_open(path, GEOIP_MMAP_CACHE | GEOIP_SILENCE);
  if (file && GeoIP_database_edition(file) == edition) return file;
  if (file) GeoIP_delete(file);
  return NULL;
}

country_database *country_database_open(const char *path, const char *older_six) {
  country_database *database = calloc(1, sizeof *database);
  if (!database) return NULL;
  if (MMDB_open(path, MMDB_MODE_MMAP, &database->newer) == MMDB_SUCCESS) return database;
  database->is_older = true;
  database->four = older(path, GEOIP_COUNTRY_EDITION);
  if (!database->four) {
    free(database);
    return NULL;
  }
  database->six = older(older_six, GEOIP_COUNTRY_EDITION_V6);
  return database;
}

void country_database_close(country_database *database) {
  if (!database->is_older) MMDB_close(&database->newer);
  if (database->four) GeoIP_delete(database->four);
  if (database->six) GeoIP_delete(database->six);
  free(database);
}

int64_t country_database_built(const country_database *database) {
  return database->is_older ? -1 : (int64_t)(database->newer.metadata.build_epoch & INT64_MAX);
}

// Two capital letters alone, and no region or kind of network that the older format has in their place.
static bool take(const char *text, size_t length, char code[3]) {
  if (length != 2 || text[0] < 'A' || text[0] > 'Z' || text[1] < 'A' || text[1] > 'Z') return false;
  if (!memcmp(text, "AP", 2) || !memcmp(text, "EU", 2)) return false;
  memcpy(code, text, 2);
  code[2] = 0;
  return true;
}

bool country_database_find(country_database *database, const char *address, char code[3]) {
  if (database->is_older) {
    const bool is_six = strchr(address, ':');
    if (is_six && !database->six) return false;
    const char *found = is_six ? GeoIP_country_code_by_addr_v6(database->six, address)
                               : GeoIP_country_code_by_addr(database->four, address);
    return found && take(found, strlen(found), code);
  }
  int address_failure = 0, failure = 0;
  MMDB_lookup_result_s result = MMDB_lookup_string(&database->newer, address, &address_failure, &failure);
  if (address_failure || failure != MMDB_SUCCESS || !result.found_entry) return false;
  const char *const where[] = {"country", "iso_code", NULL};
  MMDB_entry_data_s data;
  if (MMDB_aget_value(&result.entry, &data, where) != MMDB_SUCCESS || !data.has_data) return false;
  return data.type == MMDB_DATA_TYPE_UTF8_STRING && take(data.utf8_string, data.data_size, code);
}
