// ICU appends its version to each function's name with a macro that Swift cannot import, so each gets a wrapper.
// Those that write text return its length, which may exceed the capacity, or -1 for an error.
#include <stdbool.h>
#include <unicode/ubrk.h>
#include <unicode/uchar.h>
#include <unicode/uidna.h>
#include <unicode/uloc.h>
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

// A BCP 47 tag as a locale's ID, such as zh_TW. With `is_maximal` it gets its likely script and region: zh_Hant_TW.
static inline int32_t icu_locale(const char *tag, bool is_maximal, char *output, int32_t capacity) {
  UErrorCode status = U_ZERO_ERROR;
  char locale[ULOC_FULLNAME_CAPACITY] = "";
  uloc_forLanguageTag(tag, locale, sizeof locale - 1, NULL, &status);
  if (U_FAILURE(status) || !locale[0]) return -1;
  const int32_t length = is_maximal ? uloc_addLikelySubtags(locale, output, capacity, &status)
                                    : uloc_getBaseName(locale, output, capacity, &status);
  return U_SUCCESS(status) ? length : -1;
}

// The offered locale that suits the wanted one best; -1 if none does.
static inline int32_t icu_best_locale(const char *wanted, const char *const *offered, int32_t count, char *output,
                                      int32_t capacity) {
  UErrorCode status = U_ZERO_ERROR;
  UEnumeration *all = uenum_openCharStringsEnumeration(offered, count, &status);
  UAcceptResult result = ULOC_ACCEPT_FAILED;
  const int32_t length = uloc_acceptLanguage(output, capacity, &result, &wanted, 1, all, &status);
  uenum_close(all);
  return U_SUCCESS(status) && result != ULOC_ACCEPT_FAILED ? length : -1;
}

// Writes where each sentence ends, and returns their number. "Mr." ends none.
static inline int32_t icu_sentence_ends(const UChar *text, int32_t length, int32_t *ends, int32_t capacity) {
  UErrorCode status = U_ZERO_ERROR;
  UBreakIterator *breaks = ubrk_open(UBRK_SENTENCE, "en@ss=standard", text, length, &status);
  if (U_FAILURE(status)) return 0;
  int32_t count = 0;
  while (count < capacity && (ends[count] = ubrk_next(breaks)) != UBRK_DONE) count += 1;
  ubrk_close(breaks);
  return count;
}
