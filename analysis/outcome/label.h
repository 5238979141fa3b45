/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A cell's label is a list of settings: "preset=none rate=9/s". A value may contain spaces, so the
 * text after a space starts a new setting only if it has a key. */
#ifndef SQUALL_ANALYSIS_LABEL_H
#define SQUALL_ANALYSIS_LABEL_H

#include <string.h>

/* The length of the setting that starts at `setting`, without the space after it. */
static inline size_t label_setting_length(const char *setting)
{
    /* The items of a list may look like settings: "arguments=[--a=1, --b=2]". */
    const char *value = setting + strcspn(setting, " =");
    const char *close = strncmp(value, "=[", 2) == 0 ? strchr(value, ']') : NULL;
    const char *at = close != NULL ? close : setting;
    at += strcspn(at, " ");
    while (*at == ' ' && at[1 + strcspn(at + 1, " =")] != '=') {
        at += 1 + strcspn(at + 1, " ");
    }
    return (size_t)(at - setting);
}

/* The next setting, or the end of the label. */
static inline const char *label_next(const char *setting)
{
    const char *end = setting + label_setting_length(setting);
    return *end == ' ' ? end + 1 : end;
}

#endif
