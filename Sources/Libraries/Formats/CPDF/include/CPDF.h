// Writes a one-page PDF with cairo. Pango shapes the text and picks an installed font for each character, and cairo
// embeds the glyphs that were used. Positions are in points, from the page's upper left corner.
#ifndef MARQUEE_PDF_H
#define MARQUEE_PDF_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

typedef struct pdf_page pdf_page;

typedef struct {
  double size;
  bool is_bold;
  bool is_flush_right;
  uint32_t rgb;
} pdf_style;

// Pages share one font cache, so this blocks while another page is open. It reads the disk. Call it on a worker
// thread, and close the page on the same thread.
pdf_page *pdf_page_open(double width, double height, const char *title);
void pdf_page_close(pdf_page *page);

// Draws a paragraph of UTF-8, wrapped at `width`. Returns its height.
double pdf_page_write(pdf_page *page, const char *text, double x, double y, double width, pdf_style style);
// Draws a PNG on a box of this height and colour (0xRRGGBB). An unreadable one is left out.
void pdf_page_logo(pdf_page *page, const uint8_t *png, size_t count, double x, double y, double height, uint32_t rgb);
// gray: 0 is black, 1 is white.
void pdf_page_rule(pdf_page *page, double x, double y, double width, double thickness, double gray);

// The first code point written that no installed font has, or 0.
uint32_t pdf_page_missing_character(const pdf_page *page);
// Ends the drawing. Returns the file, which lives until the page is closed, or NULL if cairo has failed.
const uint8_t *pdf_page_finish(pdf_page *page, size_t *count);

#endif
