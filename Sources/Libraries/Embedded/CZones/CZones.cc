// Names come from clients. So all zones' files are read once, and cctz, which
// caches every name that it is asked for, gets only the names of those files
// and never opens one itself.

#include "CZones.h"

#include <cctz/time_zone.h>
#include <cctz/zone_info_source.h>

#include <atomic>
#include <fstream>
#include <map>
#include <sstream>

#pragma clang diagnostic ignored "-Wc23-extensions"

namespace {

/// The contents of TZif files, by the names of their zones.
using Zones = std::map<std::string, std::string>;

std::atomic<bool> uses_fixed;

std::string Bytes(std::initializer_list<unsigned char> bytes) { return {bytes.begin(), bytes.end()}; }

/// The zones of the simulator's price books, from tzdata 2025b.
Zones FixedZones() {
  Zones zones;
  zones["America/New_York"] = Bytes({
#embed "../../../../Cluster/Simulation/zoneinfo/America/New_York"
  });
  zones["Asia/Kuwait"] = Bytes({
#embed "../../../../Cluster/Simulation/zoneinfo/Asia/Kuwait"
  });
  zones["Asia/Tokyo"] = Bytes({
#embed "../../../../Cluster/Simulation/zoneinfo/Asia/Tokyo"
  });
  zones["Europe/Berlin"] = Bytes({
#embed "../../../../Cluster/Simulation/zoneinfo/Europe/Berlin"
  });
  zones["Europe/London"] = Bytes({
#embed "../../../../Cluster/Simulation/zoneinfo/Europe/London"
  });
  zones["Europe/Paris"] = Bytes({
#embed "../../../../Cluster/Simulation/zoneinfo/Europe/Paris"
  });
  return zones;
}

/// tzdata.zi lists the names, as `Z NAME ...` and `L TARGET NAME`. Newer
/// systems have no files for old links.
Zones SystemZones() {
  const std::string folder = "/usr/share/zoneinfo/";
  Zones zones;
  std::ifstream list(folder + "tzdata.zi");
  for (std::string line; std::getline(list, line);) {
    std::string kind, file, link;
    std::istringstream(line) >> kind >> file >> link;
    if (kind != "Z" && kind != "L") continue;
    std::ostringstream bytes;
    bytes << std::ifstream(folder + file, std::ios::binary).rdbuf();
    zones[kind == "Z" ? file : link] = bytes.str();
  }
  return zones;
}

const Zones &AllZones() {
  static const Zones *zones = new Zones(uses_fixed ? FixedZones() : SystemZones());
  return *zones;
}

class Source : public cctz::ZoneInfoSource {
 public:
  explicit Source(const std::string &name) : bytes_(AllZones().at(name)) {}
  size_t Read(void *target, size_t size) override { return bytes_.read(static_cast<char *>(target), size).gcount(); }
  int Skip(size_t size) override { return bytes_.ignore(size) ? 0 : -1; }

 private:
  std::istringstream bytes_;
};

/// cctz needs no file for UTC.
bool Load(const std::string &name, cctz::time_zone *zone) {
  return (name == "UTC" || AllZones().count(name) != 0) && cctz::load_time_zone(name, zone);
}

}  // namespace

cctz_extension::ZoneInfoSourceFactory cctz_extension::zone_info_source_factory =
    [](const std::string &name, const auto &) -> std::unique_ptr<cctz::ZoneInfoSource> {
  return std::make_unique<Source>(name);
};

void czones_use_fixed(void) { uses_fixed = true; }

bool czones_has(const char *name) {
  cctz::time_zone zone;
  return Load(name, &zone);
}

int64_t czones_offset(const char *name, int64_t moment) {
  cctz::time_zone zone;
  Load(name, &zone);
  return zone.lookup(cctz::time_point<cctz::seconds>(cctz::seconds(moment))).offset;
}

int64_t czones_moment(const char *name, int64_t local) {
  cctz::time_zone zone;
  Load(name, &zone);
  return zone.lookup(cctz::civil_second(1970) + local).pre.time_since_epoch().count();
}
