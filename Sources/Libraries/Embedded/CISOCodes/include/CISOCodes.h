// The ISO lists of languages (639-2) and countries (3166-1) as JSON, embedded from Debian's iso-codes at build time.
#pragma once

const char *_Nonnull cisocodes_languages(void);
const char *_Nonnull cisocodes_countries(void);
