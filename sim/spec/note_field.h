/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the text of a NOTE_HTTP_RESPONSE, which is a list of NAME=VALUE
 * (docs/reference/clients.md).
 */
#ifndef SQUALL_SPEC_NOTE_FIELD_H
#define SQUALL_SPEC_NOTE_FIELD_H

#include "sim/base/arena.h"

#include <string.h>

/* "": the note lacks that field. A title or body is the last field, and can have spaces. */
static inline const char *note_field(const char *text, const char *name, struct arena *arena)
{
    const size_t length = strlen(name);
    for (const char *at = text; *at != '\0'; at += strspn(at, " ")) {
        const bool is_last = strstr(at, "title=") == at || strstr(at, "body=") == at;
        const size_t size = strcspn(at, is_last ? "" : " ");
        if (strncmp(at, name, length) == 0 && at[length] == '=') {
            return arena_strndup(arena, at + length + 1, size - length - 1);
        }
        at += size;
    }
    return "";
}

#endif
