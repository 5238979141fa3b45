/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The writer needs no state, because the text's last byte shows whether a comma is due. */
#include "sim/base/json_writer.h"

#include <inttypes.h>
#include <string.h>

static void begin(struct text *out, const char *space, const char *name)
{
    const bool is_first = out->length == 0 || strchr("{[", out->data[out->length - 1]) != NULL;
    text_add(out, is_first ? "" : ",");
    text_add(out, space);
    if (name != NULL) {
        text_add_json(out, name);
        text_add(out, ":");
    }
}

void json_add_raw(struct text *out, const char *name, const char *json)
{
    begin(out, "", name);
    text_add(out, json);
}

void json_add_line(struct text *out, const char *name, const char *json)
{
    begin(out, "\n", name);
    text_add(out, json);
}

void json_add_string(struct text *out, const char *name, const char *value)
{
    json_add_raw(out, name, value == NULL ? "null" : "");
    if (value != NULL) {
        text_add_json(out, value);
    }
}

void json_add_nonempty(struct text *out, const char *name, const char *value)
{
    json_add_string(out, name, value != NULL && value[0] != '\0' ? value : NULL);
}

void json_add_integer(struct text *out, const char *name, int64_t value)
{
    begin(out, "", name);
    text_printf(out, "%" PRId64, value);
}

void json_add_count(struct text *out, const char *name, uint64_t value)
{
    begin(out, "", name);
    text_printf(out, "%" PRIu64, value);
}

void json_add_optional(struct text *out, const char *name, int64_t value, int64_t none)
{
    if (value == none) {
        json_add_raw(out, name, "null");
    } else {
        json_add_integer(out, name, value);
    }
}

void json_add_bool(struct text *out, const char *name, bool value)
{
    json_add_raw(out, name, value ? "true" : "false");
}

void json_add_seed(struct text *out, const char *name, uint64_t seed)
{
    begin(out, "", name);
    text_printf(out, "\"0x%016" PRIx64 "\"", seed);
}
