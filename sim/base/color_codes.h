/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The color codes in a line of a program's output, whose control characters are already escaped. */
#ifndef SQUALL_BASE_COLOR_CODES_H
#define SQUALL_BASE_COLOR_CODES_H

#include <string.h>

#define COLOR_CODE_START "\\x1b["

/* Edits the text in place, and returns it. */
static inline char *color_codes_remove(char *text)
{
    for (char *at = text; (at = strstr(at, COLOR_CODE_START)) != NULL;) {
        const char *end = at + strlen(COLOR_CODE_START);
        end += strspn(end, "0123456789;");
        end += *end == 'm' ? 1 : 0;
        memmove(at, end, strlen(end) + 1);
    }
    return text;
}

#endif
