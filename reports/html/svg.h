/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The frame and the text labels of the SVG charts that are drawn without gnuplot. */
#ifndef SQUALL_REPORTS_SVG_H
#define SQUALL_REPORTS_SVG_H

#include "sim/base/text.h"

#define SVG_PHONE_WIDTH 400U

/* The style of those charts, apart from the diagrams of events. */
extern const char svg_style[];

struct svg_frame {
    const char *class;
    const char *label; /* for screen readers */
    uint32_t width;
    uint32_t height;
};
/* Opens an SVG element, which the caller closes. */
void svg_begin(struct text *out, const struct svg_frame *frame);
/* The width of a text in a font of this size, in pixels. It errs on the wide side. */
uint32_t svg_text_width(const char *text, uint32_t size);

struct svg_label {
    const char *class; /* CSS class */
    const char *text;
    uint32_t x;
    uint32_t y;     /* position of the baseline */
    uint32_t size;  /* font size */
    uint32_t width; /* available width; longer text is truncated with an ellipsis */
};
void svg_label_add(struct text *out, const struct svg_label *label);
/* Continues a long text on further lines, and returns the number of lines. `out` may be NULL. */
uint32_t svg_label_wrap(struct text *out, struct svg_label label, uint32_t line_height);

#endif
