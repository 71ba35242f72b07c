// ICU's formats for prices and its names of countries. Each function returns the length that it wrote, or 0.
#include <unicode/uloc.h>
#include <unicode/unum.h>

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

// The name of the country of `subject`, a locale such as und_DE.
static inline int32_t locale_country(const char *locale, const char *subject, UChar *output, int32_t capacity) {
  UErrorCode status = U_ZERO_ERROR;
  const int32_t length = uloc_getDisplayCountry(subject, locale, output, capacity, &status);
  return U_SUCCESS(status) ? length : 0;
}
