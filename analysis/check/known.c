/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Matches a violation against the scenario's list of known bugs. */
#include "analysis/check/known.h"

#include <string.h>

static bool is_library(const struct spec_group *group, const struct spec_known *known)
{
    return known->library == NULL || (group->model != NULL && group->model->version != NULL &&
                                      strstr(group->model->version, known->library) != NULL);
}

bool known_covers(const struct check_run *run, const struct known_violation *violation)
{
    const struct run_spec *spec = run->spec;
    for (uint32_t i = 0; i < spec->known_count; i++) {
        const struct spec_known *known = &spec->known[i];
        if (strcmp(known->check, violation->check) != 0 &&
            (violation->alias == NULL || strcmp(known->check, violation->alias) != 0)) {
            continue;
        }
        if (violation->is_follow_up) {
            return true;
        }
        for (uint32_t group = 0; group < spec->group_count; group++) {
            const bool is_concerned =
                violation->node >= run->node_count || run->nodes[violation->node].group == group;
            if (is_concerned && is_library(&spec->groups[group], known)) {
                return true;
            }
        }
    }
    return false;
}
