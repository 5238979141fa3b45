/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Compares an error with an expectation in the format of mistake.h. */
#include "tests/unit/mistake.h"

#include "sim/base/base.h"
#include "tests/unit/harness.h"
#include "tests/unit/snapshot.h"

#include <ctype.h>
#include <string.h>

#define SEPARATOR " | "
#define PARTS_MAX 12

void mistake_describe(struct text *out, const struct diag_entry *entry, bool has_place)
{
    text_add(out, entry->kind.id);
    if (has_place) {
        text_printf(out, " %u:%u", entry->place.line, entry->place.column);
    }
    if (entry->kind.suggestion != NULL) {
        text_printf(out, " -> %s", entry->kind.suggestion);
    }
}

void mistake_check(const struct diag_entry *entry, const char *expected, const char *file, int line)
{
    static const struct diag_entry none = {.kind = {.id = "(none)"}, .text = ""};
    entry = entry != NULL ? entry : &none;
    char head[512];
    snprintf(head, sizeof(head), "%s", expected);
    const char *parts[PARTS_MAX + 1] = {entry->text};
    uint32_t count = 1;
    for (char *at = strstr(head, SEPARATOR); at != NULL; at = strstr(at, SEPARATOR)) {
        ASSERT(count < PARTS_MAX);
        *at = '\0';
        at += strlen(SEPARATOR);
        parts[count++] = at;
    }
    const char *space = strchr(head, ' ');
    struct text found = {0};
    mistake_describe(&found, entry, space != NULL && isdigit((unsigned char)space[1]));
    const bool is_same = strcmp(text_of(&found), head) == 0;
    text_printf(&found, " (%s) is not the expected %s", entry->text, head);
    CU_assertImplementation(is_same ? CU_TRUE : CU_FALSE, (unsigned)line, text_of(&found), file, "",
                            CU_FALSE);
    text_release(&found);
    if (strcmp(entry->kind.id, MISTAKE_INVALID_YAML.id) == 0) { /* libyaml's words */
        snapshot_check_data(parts, file, line);
    } else {
        snapshot_check(parts, file, line);
    }
}

void mistake_check_err(const struct err *err, const char *expected, const char *file, int line)
{
    const struct diag_entry entry = {.kind = err_kind_or(err, (struct err_kind){.id = "(none)"}),
                                     .text = err->text};
    mistake_check(err->code == ERR_INPUT ? &entry : NULL, expected, file, line);
}
