#include <expat.h>

/// The expat 2.9 of Debian 13 deprecates the only such function that Debian 12's has.
static inline unsigned long cexpat_line_number(XML_Parser parser) {
#if XML_MAJOR_VERSION > 2 || XML_MINOR_VERSION >= 9
  return XML_GetCurrentLineNumber64(parser);
#else
  return XML_GetCurrentLineNumber(parser);
#endif
}
