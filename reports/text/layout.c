/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The heading is indented by two spaces and the rows by four. Two spaces separate columns. */
#include "reports/text/layout.h"

#include "reports/text/wrap.h"
#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/base/order.h"

#include <stdarg.h>
#include <string.h>

#define INDENT     4
#define GAP        2
#define NAME_WIDTH 28 /* longer names give way before columns are moved to another block */
#define VALUE_SIZE 512
#define SEE_BELOW  "(below)"

struct column {
    enum layout_kind kind;
    const char *title;
    const char *upper; /* of a title on two lines; else "" */
    const char *lower;
    size_t width;
};

/* The columns [first, end) of a layout, printed together. */
struct block {
    uint32_t first;
    uint32_t end;
    size_t name_width;
};

static struct column *column_at(const struct layout *layout, uint32_t index)
{
    return vec_at(&layout->columns, index);
}

static const char *value_at(const struct layout *layout, uint32_t row, uint32_t column)
{
    return *(const char **)vec_at(&layout->values, row * layout->columns.count + column);
}

void layout_init(struct layout *layout, const char *heading)
{
    arena_init(&layout->arena);
    vec_init(&layout->columns, sizeof(struct column), UINT32_MAX);
    vec_init(&layout->values, sizeof(const char *), UINT32_MAX);
    vec_init(&layout->notes, sizeof(const char *), UINT32_MAX);
    layout_column(layout, LAYOUT_WORD, heading);
}

void layout_column(struct layout *layout, enum layout_kind kind, const char *title)
{
    ASSERT(layout->values.count == 0);
    const char *copy = arena_one_line(&layout->arena, title);
    const struct column column = {.kind = kind, .title = copy, .upper = "", .lower = copy};
    vec_append(&layout->columns, &column);
}

static void add_value(struct layout *layout, const char *value)
{
    const char *copy = arena_one_line(&layout->arena, value);
    vec_append(&layout->values, &copy);
}

void layout_row(struct layout *layout, const char *name)
{
    const char *none = "";
    ASSERT(layout->values.count == layout->notes.count * layout->columns.count);
    add_value(layout, name);
    vec_append(&layout->notes, &none);
}

void layout_value(struct layout *layout, const char *format, ...)
{
    char value[VALUE_SIZE];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(value, sizeof(value), format, arguments);
    va_end(arguments);
    add_value(layout, value);
}

void layout_note(struct layout *layout, const char *note)
{
    const char **notes = vec_at(&layout->notes, layout->notes.count - 1);
    *notes = arena_printf(&layout->arena, "%s%*s%s\n", *notes, 2 * INDENT, "", note);
}

/* -------------------------------------------------------------------------------------- widths */

/* Sets the widths. With `has_phrases` false, phrases get only the width of their title. Returns the
 * width of the whole table. */
static size_t measure(struct layout *layout, bool has_phrases)
{
    size_t total = INDENT - GAP;
    for (uint32_t i = 0; i < layout->columns.count; i++) {
        struct column *column = column_at(layout, i);
        column->width = max_u64(wrap_columns(column->upper), wrap_columns(column->lower));
        if (column->kind == LAYOUT_PHRASE) {
            column->width = max_u64(column->width, strlen(SEE_BELOW));
        }
        column->width = i == 0 ? max_u64(column->width, GAP) - GAP : column->width;
        for (uint32_t row = 0; row < layout->notes.count; row++) {
            if (has_phrases || column->kind != LAYOUT_PHRASE) {
                column->width = max_u64(column->width, wrap_columns(value_at(layout, row, i)));
            }
        }
        total += GAP + column->width;
    }
    return total;
}

/* Breaks a title at the space that makes it narrowest. */
static void split_title(struct arena *arena, struct column *column)
{
    const char *title = column->title;
    size_t best = strlen(title);
    for (const char *at = strchr(title, ' '); at != NULL; at = strchr(at + 1, ' ')) {
        const size_t width = max_u64((size_t)(at - title), strlen(at + 1));
        if (width < best) {
            best = width;
            column->upper = arena_printf(arena, "%.*s", (int)(at - title), title);
            column->lower = at + 1;
        }
    }
}

static void fit(struct layout *layout)
{
    const size_t width = wrap_width();
    if (measure(layout, true) <= width || measure(layout, false) <= width) {
        return;
    }
    for (uint32_t i = 1; i < layout->columns.count; i++) {
        split_title(&layout->arena, column_at(layout, i));
    }
    if (measure(layout, true) > width) {
        measure(layout, false);
    }
}

/* As many columns from `first` on as fit, and at least one. */
static struct block block_from(const struct layout *layout, uint32_t first)
{
    const struct column *names = column_at(layout, 0);
    const size_t heading = max_u64(wrap_columns(names->title), GAP) - GAP;
    const size_t least = max_u64(heading, names->width < NAME_WIDTH ? names->width : NAME_WIDTH);
    struct block block = {.first = first, .end = first};
    size_t used = INDENT;
    while (block.end < layout->columns.count &&
           (block.end == first ||
            used + least + GAP + column_at(layout, block.end)->width <= wrap_width())) {
        used += GAP + column_at(layout, block.end++)->width;
    }
    block.name_width = used + names->width <= wrap_width() ? names->width : least;
    return block;
}

/* ------------------------------------------------------------------------------------ printing */

static void add_field(struct text *line, const struct column *column, const char *value)
{
    const size_t columns = wrap_columns(value);
    const int padding = columns < column->width ? (int)(column->width - columns) : 0;
    const bool is_right = column->kind == LAYOUT_NUMBER;
    text_printf(line, "%*s%s%*s", GAP + (is_right ? padding : 0), "", value, is_right ? 0 : padding,
                "");
}

static void print_titles(const struct layout *layout, const struct block *block, bool is_upper,
                         FILE *out)
{
    const struct column names = {.kind = LAYOUT_WORD, .width = block->name_width + GAP};
    struct text line;
    text_init(&line);
    add_field(&line, &names, is_upper ? "" : column_at(layout, 0)->title);
    for (uint32_t i = block->first; i < block->end; i++) {
        const struct column *column = column_at(layout, i);
        add_field(&line, column, is_upper ? column->upper : column->lower);
    }
    if (strspn(text_of(&line), " ") < line.length) {
        wrap_printf(out, "%s\n", text_of(&line));
    }
    text_release(&line);
}

static void print_row(const struct layout *layout, const struct block *block, uint32_t row,
                      FILE *out)
{
    const struct column names = {.kind = LAYOUT_WORD, .width = block->name_width};
    const char *name = value_at(layout, row, 0);
    struct text line;
    struct text below;
    text_init(&line);
    text_init(&below);
    if (wrap_columns(name) > block->name_width) {
        wrap_printf(out, "%*s%s\n", INDENT, "", name);
        name = "";
    }
    text_printf(&line, "%*s", INDENT - GAP, "");
    add_field(&line, &names, name);
    for (uint32_t i = block->first; i < block->end; i++) {
        const struct column *column = column_at(layout, i);
        const char *value = value_at(layout, row, i);
        const bool is_last_and_fits =
            i + 1 == block->end &&
            wrap_columns(text_of(&line)) + GAP + wrap_columns(value) <= wrap_width();
        if (wrap_columns(value) > column->width && !is_last_and_fits) {
            text_printf(&below, "%*s%s: %s\n", 2 * INDENT, "", column->title, value);
            value = SEE_BELOW;
        }
        add_field(&line, column, value);
    }
    const bool is_last_block = block->end == layout->columns.count;
    wrap_printf(out, "%s\n%s%s", text_of(&line), text_of(&below),
                is_last_block ? *(const char **)vec_at(&layout->notes, row) : "");
    text_release(&below);
    text_release(&line);
}

void layout_finish(struct layout *layout, FILE *out)
{
    ASSERT(layout->values.count == layout->notes.count * layout->columns.count);
    fit(layout);
    for (uint32_t first = 1; first < layout->columns.count && layout->notes.count > 0;) {
        const struct block block = block_from(layout, first);
        fputc('\n', out);
        print_titles(layout, &block, true, out);
        print_titles(layout, &block, false, out);
        for (uint32_t row = 0; row < layout->notes.count; row++) {
            print_row(layout, &block, row, out);
        }
        first = block.end;
    }
    vec_release(&layout->notes);
    vec_release(&layout->values);
    vec_release(&layout->columns);
    arena_release(&layout->arena);
}
