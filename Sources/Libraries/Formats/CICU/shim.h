// ICU appends its version to each function's name with a macro that Swift cannot import, so each gets a wrapper.
// Those that write text return its length, which may exceed the capacity, or -1 for an error.
#include <stdbool.h>
#include <unicode/uchar.h>
#include <unicode/uidna.h>
#include <unicode/unorm2.h>
#include <unicode/uscript.h>
#include <unicode/utrans.h>

static inline int32_t icu_result(int32_t length, UErrorCode status) {
  return U_SUCCESS(status) || status == U_BUFFER_OVERFLOW_ERROR ? length : -1;
}

static inline int32_t icu_normalize(const char *data, bool composes, const UChar *text, int32_t length, UChar *output,
                                    int32_t capacity) {
  UErrorCode status = U_ZERO_ERROR;
  const UNormalizer2 *form = unorm2_getInstance(NULL, data, composes ? UNORM2_COMPOSE : UNORM2_DECOMPOSE, &status);
  if (U_FAILURE(status)) return -1;
  const int32_t written = unorm2_normalize(form, text, length, output, capacity, &status);
  return icu_result(written, status);
}

// Negative if the two do not compose.
static inline UChar32 icu_compose(UChar32 first, UChar32 second) {
  UErrorCode status = U_ZERO_ERROR;
  const UNormalizer2 *form = unorm2_getNFCInstance(&status);
  return U_SUCCESS(status) ? unorm2_composePair(form, first, second) : -1;
}

static inline int32_t icu_property(UChar32 scalar, UProperty property) {
  return u_getIntPropertyValue(scalar, property);
}

static inline UTransliterator *icu_transliterator_open(const UChar *name, int32_t length) {
  UErrorCode status = U_ZERO_ERROR;
  return utrans_openU(name, length, UTRANS_FORWARD, NULL, 0, NULL, &status);
}

static inline void icu_transliterator_close(UTransliterator *transliterator) { utrans_close(transliterator); }

// Works in place.
static inline int32_t icu_transliterate(const UTransliterator *transliterator, UChar *text, int32_t length,
                                        int32_t capacity) {
  UErrorCode status = U_ZERO_ERROR;
  int32_t limit = length;
  utrans_transUChars(transliterator, text, &length, capacity, 0, &limit, &status);
  return icu_result(length, status);
}

static inline int32_t icu_domain_to_ascii(const UChar *name, int32_t length, UChar *output, int32_t capacity) {
  UErrorCode status = U_ZERO_ERROR;
  UIDNA *idna = uidna_openUTS46(
      UIDNA_NONTRANSITIONAL_TO_ASCII | UIDNA_USE_STD3_RULES | UIDNA_CHECK_BIDI | UIDNA_CHECK_CONTEXTJ, &status);
  if (U_FAILURE(status)) return -1;
  UIDNAInfo info = UIDNA_INFO_INITIALIZER;
  const int32_t written = uidna_nameToASCII(idna, name, length, output, capacity, &info, &status);
  uidna_close(idna);
  return info.errors ? -1 : icu_result(written, status);
}
