/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * SVG labels. Fonts are not measured: text widths are estimated, erring on the wide side. */
#include "reports/html/svg.h"

#include "reports/html/html.h"
#include "sim/base/base.h"

#include <string.h>

const char svg_style[] =
    ".run{max-width:100%;height:auto}.run path{fill:none;stroke-width:1.5}.run .what{fill:#444}\n"
    ".run .axis{stroke:#444}.run .asked{stroke:#777;stroke-dasharray:3 2}\n"
    ".run .answered{stroke:#0072b2}.run .shade{fill:#fbebdb}.run .strike{fill:#d98c3f}\n"
    ".run .fault{fill:#a33a00}.run .control{stroke:#009e73}.run .name{font-weight:bold}\n"
    ".run .slow{stroke:#d55e00}.run .grid{stroke:#e2e2e2;stroke-width:1}\n"
    ".run path.mark{stroke:#c00000;stroke-width:2}.run text.mark{fill:#c00000;font-weight:bold}\n"
    ".places .yes{fill:#0072b2}.places .no{fill:#d55e00}\n"
    ".figures .title{font-weight:bold}.figures .limit{stroke:#222;stroke-width:1.5;"
    "stroke-dasharray:5 3}.figures .rule{stroke:#ccc}\n";

void svg_begin(struct text *out, const struct svg_frame *frame)
{
    text_printf(out,
                "<svg class=\"%s\" viewBox=\"0 0 %u %u\" width=\"%u\" height=\"%u\" role=\"img\" "
                "aria-label=\"",
                frame->class, frame->width, frame->height, frame->width, frame->height);
    html_escape(out, frame->label);
    text_add(out, "\">\n");
}

/* The width of a character, in hundredths of the font size. */
static uint32_t character_width(const char *at)
{
    if ((*at & 0x80) != 0) {
        return text_character(at) > 2 ? 100 : 70;
    }
    return strchr("mwMW@%", *at) != NULL               ? 95
           : strchr("iljtfr.,:;'|! ()[]", *at) != NULL ? 36
           : *at >= 'A' && *at <= 'Z'                  ? 74
                                                       : 58;
}

uint32_t svg_text_width(const char *text, uint32_t size)
{
    uint32_t width = 0;
    for (; *text != '\0'; text += text_character(text) > 0 ? text_character(text) : 1) {
        width += character_width(text);
    }
    return (width * size + 99) / 100;
}

void svg_label_add(struct text *out, const struct svg_label *label)
{
    ASSERT(label->size > 0);
    const char *string = label->text;
    const uint32_t room = label->width * 100 / label->size;
    uint32_t width = 0;
    const char *end = string;
    const char *fits = string; /* this much leaves room for the ellipsis */
    while (*end != '\0' && width <= room) {
        width += character_width(end);
        const size_t length = text_character(end);
        end += length == 0 ? 1 : length;
        fits = width + 100 <= room ? end : fits;
    }
    const bool is_whole = *end == '\0' && width <= room;
    struct text shown;
    text_init(&shown);
    text_add_bytes(&shown, string, is_whole ? strlen(string) : (size_t)(fits - string));
    for (size_t i = 0; i < shown.length; i++) {
        if (shown.data[i] == '\n' || shown.data[i] == '\t') {
            shown.data[i] = ' ';
        }
    }
    text_printf(out, "<text class=\"%s\" x=\"%u\" y=\"%u\" font-size=\"%u\">", label->class,
                label->x, label->y, label->size);
    html_escape(out, text_of(&shown));
    text_add(out, is_whole ? "</text>\n" : "\xe2\x80\xa6<title>");
    if (!is_whole) {
        html_escape(out, string);
        text_add(out, "</title></text>\n");
    }
    text_release(&shown);
}

/* The bytes of the first line, which ends after a space if it can. */
static size_t line_length(const struct svg_label *label)
{
    const uint32_t room = label->width * 100 / label->size;
    size_t length = 0;
    size_t word_start = 0;
    for (uint32_t width = 0; label->text[length] != '\0';) {
        const char *at = label->text + length;
        width += character_width(at);
        if (width > room && length > 0) {
            return word_start > 0 ? word_start : length;
        }
        length += text_character(at) > 0 ? text_character(at) : 1;
        word_start = *at == ' ' ? length : word_start;
    }
    return length;
}

uint32_t svg_label_wrap(struct text *out, struct svg_label label, uint32_t line_height)
{
    uint32_t count = 0;
    struct text part;
    text_init(&part);
    do {
        struct svg_label line = label;
        text_clear(&part);
        text_add_bytes(&part, label.text, line_length(&label));
        line.text = text_of(&part);
        line.y += count++ * line_height;
        if (out != NULL) {
            svg_label_add(out, &line);
        }
        label.text += part.length;
    } while (*label.text != '\0');
    text_release(&part);
    return count;
}
