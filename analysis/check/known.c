/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Matches a violation against the scenario's list of known bugs. */
#include "analysis/check/known.h"

#include "analysis/check/signature.h"
#include "analysis/run/result.h"
#include "sim/spec/versions.h"

#include <string.h>

static bool is_library(const struct spec_group *group, const struct spec_known *known)
{
    return known->library == NULL || known->matches_programs ||
           (group->model != NULL && group->model->version != NULL &&
            versions_compare(group->model->version, known->library) == VERSIONS_MATCH);
}

static bool is_listed(const struct spec_known *known, const struct known_violation *violation)
{
    if (known->signature != NULL) {
        return signature_matches(known->signature, violation->signature);
    }
    return strcmp(known->check, violation->check) == 0 ||
           (violation->alias != NULL && strcmp(known->check, violation->alias) == 0);
}

static bool applies(const struct check_run *run, const struct spec_known *known, sq_node node)
{
    for (uint32_t group = 0; group < run->spec->group_count; group++) {
        const bool is_concerned = node >= run->node_count || run->nodes[node].group == group;
        if (is_concerned && is_library(&run->spec->groups[group], known)) {
            return true;
        }
    }
    return false;
}

static bool is_in_force(const struct spec_known *known, const struct probes *probes, sq_time time)
{
    return known->after == NULL || probes_was_hit(probes, known->after, time);
}

/* Had the run shown the entry's bug by the time of `later`? For a NULL entry: any known bug. */
static bool has_occurred(const struct check_run *run, const struct spec_known *known,
                         const struct known_violation *later)
{
    for (uint32_t i = 0; i < later->earlier->count; i++) {
        const struct result_violation *before = vec_at(later->earlier, i);
        const struct known_violation violation = {.check = before->check,
                                                  .signature = before->signature.text};
        if (before->is_known && before->time_ns <= later->time &&
            (known == NULL || (is_listed(known, &violation) && applies(run, known, before->node) &&
                               is_in_force(known, later->probes, before->time_ns)))) {
            return true;
        }
    }
    return false;
}

bool known_covers(const struct check_run *run, const struct known_violation *violation)
{
    for (uint32_t i = 0; i < run->spec->known_count; i++) {
        const struct spec_known *known = &run->spec->known[i];
        if (!is_in_force(known, violation->probes, violation->time)) {
            continue;
        }
        if (is_listed(known, violation) &&
            (applies(run, known, violation->node) ||
             (known->signature == NULL && has_occurred(run, NULL, violation)))) {
            return true;
        }
        if (signature_is_consequence(known, violation->signature) &&
            has_occurred(run, known, violation)) {
            return true;
        }
    }
    return false;
}
