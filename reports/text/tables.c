/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A line begins with the row's name and ends with its cell's label. A row without a name begins
 * with the label. Numbers are right-aligned below their titles, and phrases are not padded. */
#include "reports/text/tables.h"

#include "reports/text/comebacks.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#define NAME_WIDTH   24
#define NUMBER_WIDTH 9 /* "100.0000%" */

static const struct text_escape no_escapes[] = {{0, NULL}}; /* control characters are replaced */

static void add_share(struct text *out, const struct table_column *column, double share)
{
    if (isnan(share)) {
        text_add(out, "-");
    } else {
        text_printf(out, "%.*f%%", column->decimals, 100 * share);
    }
}

static void add_value(struct text *out, const struct table_column *column,
                      const union table_value *value)
{
    switch (column->type) {
    case COLUMN_NAME:
        break;
    case COLUMN_COUNT:
        text_printf(out, "%" PRId64, value->count);
        break;
    case COLUMN_PART:
        add_share(out, column,
                  value->part.whole == 0 ? 0
                                         : (double)value->part.count / (double)value->part.whole);
        break;
    case COLUMN_SHARE:
        add_share(out, column, value->number);
        break;
    case COLUMN_SECONDS:
        if (isnan(value->number)) {
            text_add(out, "-");
        } else {
            text_printf(out, "%.1fms", 1000 * value->number);
        }
        break;
    case COLUMN_RECOVERY: {
        char mean[32];
        snprintf(mean, sizeof(mean), "%.2fs", value->recovery.mean_s);
        const struct comebacks comebacks = comebacks_of_row(&value->recovery, mean);
        comebacks_add(out, &comebacks);
        break;
    }
    case COLUMN_WORST:
        if (value->worst.has_failures) {
            text_printf(out, "%s with seed 0x%" PRIx64 ": ", value->worst.name, value->worst.seed);
            add_share(out, column, value->worst.share);
        }
        break;
    }
}

/* Adds the values of a row, or the titles if `row` is NULL. The first number may use one of the two
 * spaces before it. */
static void add_fields(struct text *line, const struct table_schema *schema,
                       const struct table_row *row)
{
    int extra = 1;
    struct text field;
    text_init(&field);
    for (uint32_t i = 0; i < schema->column_count; i++) {
        const struct table_column *column = &schema->columns[i];
        if (column->text_title == NULL) {
            continue;
        }
        text_clear(&field);
        if (row == NULL) {
            text_add(&field, column->text_title);
        } else {
            add_value(&field, column, &row->values[i]);
        }
        if (column->type != COLUMN_RECOVERY && column->type != COLUMN_WORST) {
            const int title = (int)strlen(column->text_title);
            const int width = title > NUMBER_WIDTH + extra ? title : NUMBER_WIDTH + extra;
            text_printf(line, "%*s%*s", 2 - extra, "", width, text_of(&field));
            extra = 0;
        } else if (field.length > 0) {
            text_printf(line, "  %s", text_of(&field));
        }
    }
    text_release(&field);
}

static void add_table(struct text *out, const struct outcome *outcome,
                      const struct outcome_table *table)
{
    const bool has_names = table->schema->columns[0].type == COLUMN_NAME;
    text_printf(out, "\n  %-*s", NAME_WIDTH + 2, table->schema->text_title);
    add_fields(out, table->schema, NULL);
    for (const struct table_row *row = table->first; row != NULL; row = row->next) {
        const char *label = outcome->cells[row->cell].label;
        const char *first = has_names ? row->values[0].text : label;
        text_printf(out, "\n    %-*s", NAME_WIDTH, *first == '\0' ? "-" : first);
        add_fields(out, table->schema, row);
        if (has_names && *label != '\0') {
            text_printf(out, "   %s", label);
        }
    }
    text_add(out, "\n");
}

void text_tables(const struct outcome *outcome, bool is_quiet, FILE *out)
{
    struct text raw;
    struct text escaped;
    text_init(&raw);
    text_init(&escaped);
    for (uint32_t i = 0; i < outcome->table_count && !is_quiet; i++) {
        if (outcome->tables[i].row_count > 0) {
            add_table(&raw, outcome, &outcome->tables[i]);
        }
    }
    text_add_escaped(&escaped, text_of(&raw), no_escapes);
    fputs(text_of(&escaped), out);
    text_release(&escaped);
    text_release(&raw);
}
