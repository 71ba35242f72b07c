// Countries by address, out of either kind of database, without the unions and variable arguments of their libraries.
#ifndef MARQUEE_COUNTRIES_H
#define MARQUEE_COUNTRIES_H

#include <stdbool.h>
#include <stdint.h>

typedef struct country_database country_database;

// NULL where the file is none of either format.
// older_six: in the older format addresses of IPv6 have a file of their own; it may be missing.
country_database *country_database_open(const char *path, const char *older_six);
void country_database_close(country_database *database);

// Seconds since 1970, or -1 in the older format: Debian dates such a file by its package, not by its data.
int64_t country_database_built(const country_database *database);

// ISO 3166's two letters and a zero; false where nobody knows.
bool country_database_find(country_database *database, const char *address, char code[3]);

#endif
