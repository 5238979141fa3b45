/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Greedy line wrapping. Widths do not depend on the locale, so the same results give the same
 * summary everywhere. */
#include "reports/text/wrap.h"

#include "sim/base/base.h"
#include "sim/base/text.h"

#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#define WIDTH_USUAL  100
#define WIDTH_MAX    100000
#define HANG         2
#define LEADER_MAX   60 /* a leader that ends later leaves too little room below its text */
#define ESCAPE_WIDTH 4  /* "\x1b", as sim/base/guard.h prints a control character */

size_t wrap_width(void)
{
    const char *columns = getenv("COLUMNS");
    const unsigned long asked = columns == NULL ? 0 : strtoul(columns, NULL, 10);
    return asked > WIDTH_USUAL && asked <= WIDTH_MAX ? asked : WIDTH_USUAL;
}

/* A tab counts as one column, and another control character as its escape. */
static size_t columns_of(const char *text, size_t length)
{
    size_t columns = text_columns(text, length);
    for (size_t i = 0; i < length; i++) {
        const unsigned char byte = (unsigned char)text[i];
        columns += byte == '\t' ? 1 : byte < 0x20 || byte == 0x7f ? ESCAPE_WIDTH : 0;
    }
    return columns;
}

size_t wrap_columns(const char *text)
{
    return columns_of(text, strlen(text));
}

/* A span in backticks is one word, and so is a duration with its unit. */
static size_t word_length(const char *word)
{
    const char *closing = word[0] == '`' ? strchr(word + 1, '`') : NULL;
    const char *from = closing != NULL ? closing : word;
    const size_t length = (size_t)(from - word) + strcspn(from, " ");
    static const char *const units[] = {" s", " ms", " min", " h"};
    for (uint32_t i = 0; i < ARRAY_COUNT(units) && strspn(word, "0123456789.") == length; i++) {
        const size_t unit = strlen(units[i]);
        if (strncmp(word + length, units[i], unit) == 0 &&
            strcspn(word + length + unit, " ,.;)") == 0) {
            return length + unit + strcspn(word + length + unit, " ");
        }
    }
    return length;
}

static void print_words(FILE *out, const char *line, size_t column, size_t hang)
{
    const size_t width = wrap_width();
    for (bool is_first = true; line[strspn(line, " ")] != '\0'; is_first = false) {
        const size_t spaces = strspn(line, " ");
        const size_t length = word_length(line + spaces);
        const size_t columns = columns_of(line + spaces, length);
        const bool is_break = !is_first && column + spaces + columns > width;
        /* A long word moves left as far as it must. */
        const size_t indent = hang + columns <= width ? hang
                              : columns < width       ? width - columns
                                                      : 0;
        fprintf(out, "%s%*s%.*s", is_break ? "\n" : "", (int)(is_break ? indent : spaces), "",
                (int)length, line + spaces);
        column = (is_break ? indent : column + spaces) + columns;
        line += spaces + length;
    }
}

bool wrap_is_command(const char *line)
{
    return strncmp(line + strspn(line, " "), "squall ", strlen("squall ")) == 0 ||
           strncmp(line + strspn(line, " "), WRAP_SIGNATURE, strlen(WRAP_SIGNATURE)) == 0 ||
           strstr(line, ": squall replay ") != NULL;
}

static void print_line(FILE *out, const char *line)
{
    if (wrap_is_command(line)) {
        fputs(line, out);
        return;
    }
    const char *leader = strstr(line, ".. ");
    const size_t below = leader == NULL ? 0 : columns_of(line, (size_t)(leader - line) + 3);
    const size_t indent = strspn(line, " ");
    print_words(out, line, 0, leader != NULL && below <= LEADER_MAX ? below : indent + HANG);
}

void wrap_print(FILE *out, const char *lines)
{
    struct text line;
    text_init(&line);
    while (*lines != '\0') {
        const size_t length = strcspn(lines, "\n");
        text_clear(&line);
        text_add_bytes(&line, lines, length);
        print_line(out, text_of(&line));
        lines += length;
        if (*lines == '\n') {
            fputc(*lines++, out);
        }
    }
    text_release(&line);
}

void wrap_printf(FILE *out, const char *format, ...)
{
    va_list arguments;
    char *lines = NULL;
    va_start(arguments, format);
    const int length = vasprintf(&lines, format, arguments);
    va_end(arguments);
    ASSERT(length >= 0);
    wrap_print(out, lines);
    free(lines);
}

void wrap_hanging(FILE *out, size_t column, const char *text)
{
    print_words(out, text, column, column);
    fputc('\n', out);
}

void wrap_paragraph(FILE *out, size_t indent, const char *text)
{
    fprintf(out, "%*s", (int)indent, "");
    wrap_hanging(out, indent, text);
}
