/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/base/probe_name.h"

#include "sim/base/hash.h"

#include <stdio.h>

void probe_name_make(const char *prefix, const char *text, char name[PROBE_NAME_SIZE])
{
    if (snprintf(name, PROBE_NAME_SIZE, "%s%s", prefix, text) < PROBE_NAME_SIZE) {
        return;
    }
    size_t end = PROBE_NAME_SIZE - sizeof("...abcdef");
    while (end > 0 && ((unsigned char)name[end] & 0xc0) == 0x80) {
        end--; /* do not split a character */
    }
    (void)snprintf(name + end, PROBE_NAME_SIZE - end, "...%06x",
                   (unsigned)(hash_text(text) & 0xffffff));
}
