/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * How messages name a group. A system without `groups` has one whose name the user has not written.
 */
#ifndef SQUALL_SPEC_GROUP_TITLE_H
#define SQUALL_SPEC_GROUP_TITLE_H

#include "sim/spec/run.h"

#include <stdio.h>
#include <string.h>

#define SPEC_UNNAMED_GROUP "main" /* as results and `accept` name it */

struct group_title {
    char text[96];
};

static inline bool spec_is_unnamed(const struct run_spec *spec, const char *group)
{
    return spec->group_count == 1 && strcmp(group, SPEC_UNNAMED_GROUP) == 0;
}

/* "db", or "the system" */
static inline const char *spec_group_label(const struct run_spec *spec, const char *group)
{
    return spec_is_unnamed(spec, group) ? "the system" : group;
}

/* "the group 'db'", or "the system" */
static inline struct group_title spec_group_title(const struct run_spec *spec, const char *group)
{
    struct group_title title = {"the system"};
    if (!spec_is_unnamed(spec, group)) {
        (void)snprintf(title.text, sizeof(title.text), "the group '%.80s'", group);
    }
    return title;
}

#endif
