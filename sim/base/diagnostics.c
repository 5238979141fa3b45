/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The process's list of errors and warnings, stored as the text of a JSON array. */
#include "sim/base/diagnostics.h"

#include "sim/base/base.h"

static struct text list; /* empty, or a complete array */

static void add_string(const char *name, const char *value)
{
    text_printf(&list, ",\"%s\":", name);
    if (value == NULL) {
        text_add(&list, "null");
    } else {
        text_add_json(&list, value);
    }
}

static void add_position(const char *name, uint32_t value)
{
    if (value == 0) {
        text_printf(&list, ",\"%s\":null", name);
    } else {
        text_printf(&list, ",\"%s\":%u", name, value);
    }
}

void diagnostics_record(const struct diagnostic *diagnostic)
{
    ASSERT(diagnostic->id != NULL && diagnostic->id[0] != '\0');
    ASSERT(diagnostic->message != NULL);
    if (list.length == 0) {
        text_add(&list, "[");
    } else {
        list.data[list.length - 1] = ','; /* replaces the closing bracket */
    }
    text_printf(&list, "\n{\"severity\":\"%s\"", diagnostic->is_warning ? "warning" : "error");
    add_string("id", diagnostic->id);
    add_string("message", diagnostic->message);
    add_string("file", diagnostic->file);
    add_position("line", diagnostic->line);
    add_position("column", diagnostic->line == 0 ? 0 : diagnostic->column);
    add_string("suggestion", diagnostic->suggestion);
    text_add(&list, "}]");
}

const char *diagnostics_json(void)
{
    return list.length == 0 ? "[]" : text_of(&list);
}
