#include "CISOCodes.h"

#pragma clang diagnostic ignored "-Wc23-extensions"

static const unsigned char languages[] = {
#embed "/usr/share/iso-codes/json/iso_639-2.json"
    , 0};

static const unsigned char countries[] = {
#embed "/usr/share/iso-codes/json/iso_3166-1.json"
    , 0};

const char *cisocodes_languages(void) { return (const char *)languages; }

const char *cisocodes_countries(void) { return (const char *)countries; }
