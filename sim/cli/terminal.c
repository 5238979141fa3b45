/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Both streams are replaced by guarded ones, so no table or message has to escape its text.
 * squall's own progress writes to the descriptor itself. */
#include "sim/cli/terminal.h"

#include "sim/base/guard.h"
#include "sim/base/text.h"

#include <string.h>
#include <unistd.h>

#define COLUMNS 100

void terminal_guard(void)
{
    static struct guard output = {.descriptor = STDOUT_FILENO};
    static struct guard errors = {.descriptor = STDERR_FILENO};
    stdout = guard_open(&output, isatty(STDOUT_FILENO) ? _IOLBF : _IOFBF);
    stderr = guard_open(&errors, _IONBF);
}

void terminal_row(const struct terminal_row *row)
{
    static const char spaces[] = " \t\n";
    static const char ellipsis[] = " ...";
    const uint32_t margin = row->name_columns == 0 ? 1 : 3 + row->name_columns;
    uint32_t column = 0;
    uint32_t line = 1;
    if (*row->name != '\0') {
        printf("  %s ", row->name);
        column = 3 + (uint32_t)text_columns(row->name, strlen(row->name));
    }
    for (const char *at = row->text + strspn(row->text, spaces); *at != '\0';) {
        const size_t size = strcspn(at, spaces);
        const char *next = at + size + strspn(at + size, spaces);
        const bool may_cut = line == row->lines_max && *next != '\0';
        const size_t limit = COLUMNS - (may_cut ? strlen(ellipsis) : 0);
        if (column > margin && column + 1 + (uint32_t)text_columns(at, size) > limit) {
            if (line++ == row->lines_max) {
                printf("%s", ellipsis);
                break;
            }
            printf("\n");
            column = 0;
        }
        const uint32_t padding = column < margin ? margin - column : 0;
        printf("%*s %.*s", (int)padding, "", (int)size, at);
        column += padding + 1 + (uint32_t)text_columns(at, size);
        at = next;
    }
    printf("\n");
}
