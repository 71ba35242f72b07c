#include "CPDF.h"

#include <cairo-pdf.h>
#include <fontconfig/fontconfig.h>
#include <pango/pangocairo.h>
#include <string.h>

struct pdf_page {
  GByteArray *bytes;
  cairo_surface_t *surface;
  cairo_t *cairo;
  PangoContext *context;
  uint32_t missing;
};

// A font map may be used by one thread at a time.
static GMutex fonts_lock;
static PangoFontMap *fonts;

// Loads the list of fonts at the first call, and again after a font was installed or removed.
static PangoFontMap *current_fonts(void) {
  if (fonts && !FcConfigUptoDate(NULL)) {
    g_clear_object(&fonts);
    FcInitReinitialize();
  }
  if (!fonts) fonts = pango_cairo_font_map_new();
  return fonts;
}

static cairo_status_t append(void *bytes, const unsigned char *data, unsigned int count) {
  g_byte_array_append(bytes, data, count);
  return CAIRO_STATUS_SUCCESS;
}

pdf_page *pdf_page_open(double width, double height, const char *title) {
  g_mutex_lock(&fonts_lock);
  pdf_page *page = g_new0(pdf_page, 1);
  page->bytes = g_byte_array_new();
  page->surface = cairo_pdf_surface_create_for_stream(append, page->bytes, width, height);
  // Version 1.4 has no ActualText, without which shaped text cannot be copied.
  cairo_pdf_surface_restrict_to_version(page->surface, CAIRO_PDF_VERSION_1_5);
  cairo_pdf_surface_set_metadata(page->surface, CAIRO_PDF_METADATA_TITLE, title);
  page->cairo = cairo_create(page->surface);
  page->context = pango_font_map_create_context(current_fonts());
  pango_cairo_update_context(page->cairo, page->context);
  pango_context_set_round_glyph_positions(page->context, FALSE);
  return page;
}

void pdf_page_close(pdf_page *page) {
  g_object_unref(page->context);
  cairo_destroy(page->cairo);
  cairo_surface_destroy(page->surface);
  g_byte_array_unref(page->bytes);
  g_free(page);
  g_mutex_unlock(&fonts_lock);
}

static uint32_t first_missing(PangoLayout *layout) {
  const char *text = pango_layout_get_text(layout);
  for (GSList *line = pango_layout_get_lines_readonly(layout); line; line = line->next) {
    for (GSList *next = ((PangoLayoutLine *)line->data)->runs; next; next = next->next) {
      PangoGlyphItem *run = next->data;
      for (int index = 0; index < run->glyphs->num_glyphs; index++) {
        PangoGlyph glyph = run->glyphs->glyphs[index].glyph;
        if (!(glyph & PANGO_GLYPH_UNKNOWN_FLAG)) continue;
        uint32_t character = glyph & ~PANGO_GLYPH_UNKNOWN_FLAG;
        if (character && g_unichar_validate(character)) return character;
        return g_utf8_get_char(text + run->item->offset + run->glyphs->log_clusters[index]);
      }
    }
  }
  return 0;
}

static void set_color(pdf_page *page, uint32_t rgb) {
  cairo_set_source_rgb(page->cairo, (rgb >> 16 & 255) / 255.0, (rgb >> 8 & 255) / 255.0, (rgb & 255) / 255.0);
}

double pdf_page_write(pdf_page *page, const char *text, double x, double y, double width, pdf_style style) {
  PangoLayout *layout = pango_layout_new(page->context);
  PangoFontDescription *font = pango_font_description_from_string("sans-serif");
  pango_font_description_set_absolute_size(font, style.size * PANGO_SCALE);
  pango_font_description_set_weight(font, style.is_bold ? PANGO_WEIGHT_BOLD : PANGO_WEIGHT_NORMAL);
  pango_layout_set_font_description(layout, font);
  pango_font_description_free(font);

  // A hyphen that was added at a line break would change an email address or a tax ID.
  PangoAttrList *attributes = pango_attr_list_new();
  pango_attr_list_insert(attributes, pango_attr_insert_hyphens_new(FALSE));
  pango_layout_set_attributes(layout, attributes);
  pango_attr_list_unref(attributes);

  pango_layout_set_width(layout, pango_units_from_double(width));
  pango_layout_set_wrap(layout, PANGO_WRAP_WORD_CHAR);
  pango_layout_set_text(layout, text, -1);
  // Pango mirrors the alignment of a right-to-left paragraph. The page's columns stay as they are.
  bool is_mirrored = pango_layout_get_line_readonly(layout, 0)->resolved_dir == PANGO_DIRECTION_RTL;
  pango_layout_set_alignment(layout, style.is_flush_right != is_mirrored ? PANGO_ALIGN_RIGHT : PANGO_ALIGN_LEFT);

  if (!page->missing) page->missing = first_missing(layout);
  set_color(page, style.rgb);
  cairo_move_to(page->cairo, x, y);
  pango_cairo_show_layout(page->cairo, layout);
  int height;
  pango_layout_get_size(layout, NULL, &height);
  g_object_unref(layout);
  return pango_units_to_double(height);
}

typedef struct {
  const uint8_t *next;
  size_t left;
} byte_source;

static cairo_status_t take(void *context, unsigned char *data, unsigned int count) {
  byte_source *source = context;
  if (count > source->left) return CAIRO_STATUS_READ_ERROR;
  memcpy(data, source->next, count);
  source->next += count;
  source->left -= count;
  return CAIRO_STATUS_SUCCESS;
}

void pdf_page_logo(pdf_page *page, const uint8_t *png, size_t count, double x, double y, double height, uint32_t rgb) {
  byte_source source = {png, count};
  cairo_surface_t *image = cairo_image_surface_create_from_png_stream(take, &source);
  if (cairo_surface_status(image) == CAIRO_STATUS_SUCCESS) {
    double margin = height / 6;
    double image_width = cairo_image_surface_get_width(image);
    double image_height = cairo_image_surface_get_height(image);
    double scale = MIN((height - 2 * margin) / image_height, 5 * height / image_width);
    cairo_save(page->cairo);
    cairo_new_path(page->cairo);
    set_color(page, rgb);
    cairo_rectangle(page->cairo, x, y, image_width * scale + 2 * margin, height);
    cairo_fill(page->cairo);
    cairo_translate(page->cairo, x + margin, y + (height - image_height * scale) / 2);
    cairo_scale(page->cairo, scale, scale);
    cairo_set_source_surface(page->cairo, image, 0, 0);
    cairo_paint(page->cairo);
    cairo_restore(page->cairo);
  }
  cairo_surface_destroy(image);
}

void pdf_page_rule(pdf_page *page, double x, double y, double width, double thickness, double gray) {
  cairo_new_path(page->cairo);
  cairo_set_source_rgb(page->cairo, gray, gray, gray);
  cairo_rectangle(page->cairo, x, y, width, thickness);
  cairo_fill(page->cairo);
}

uint32_t pdf_page_missing_character(const pdf_page *page) { return page->missing; }

const uint8_t *pdf_page_finish(pdf_page *page, size_t *count) {
  bool is_drawn = cairo_status(page->cairo) == CAIRO_STATUS_SUCCESS;
  cairo_surface_finish(page->surface);
  *count = page->bytes->len;
  return is_drawn && cairo_surface_status(page->surface) == CAIRO_STATUS_SUCCESS ? page->bytes->data : NULL;
}
