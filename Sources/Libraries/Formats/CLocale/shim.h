// ICU's formats for prices and its names of countries and languages. Each function returns the length written, or 0.
#include <unicode/uloc.h>
#include <unicode/unum.h>
#include <unicode/ures.h>

// `currency` ends with a zero.
static inline int32_t locale_money(const char *locale, double amount, int32_t decimals, const UChar *currency,
                                   UChar *output, int32_t capacity) {
  UErrorCode status = U_ZERO_ERROR;
  UNumberFormat *format = unum_open(UNUM_CURRENCY, NULL, 0, locale, NULL, &status);
  if (U_FAILURE(status)) return 0;
  unum_setTextAttribute(format, UNUM_CURRENCY_CODE, currency, -1, &status);
  unum_setAttribute(format, UNUM_FRACTION_DIGITS, decimals);
  const int32_t length = unum_formatDouble(format, amount, output, capacity, NULL, &status);
  unum_close(format);
  return U_SUCCESS(status) ? length : 0;
}

// The name of a locale in its own language, or in English if ICU has no texts in that.
static inline int32_t locale_own_name(const char *locale, UChar *output, int32_t capacity) {
  UErrorCode status = U_ZERO_ERROR;
  ures_close(ures_open(NULL, locale, &status));
  const char *language = status == U_USING_DEFAULT_WARNING || U_FAILURE(status) ? "en" : locale;
  status = U_ZERO_ERROR;
  const int32_t length = uloc_getDisplayName(locale, language, output, capacity, &status);
  return U_SUCCESS(status) ? length : 0;
}

// The name of the country of `subject`, a locale such as und_DE.
static inline int32_t locale_country(const char *locale, const char *subject, UChar *output, int32_t capacity) {
  UErrorCode status = U_ZERO_ERROR;
  const int32_t length = uloc_getDisplayCountry(subject, locale, output, capacity, &status);
  return U_SUCCESS(status) ? length : 0;
}
