/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The keys of the faults that exhaust memory. */
#include "sim/input/build/build.h"

#include "sim/base/units.h"
#include "sim/spec/program.h"

#include <string.h>

void build_memory_fault(struct build *build, struct view view, struct spec_fault *fault)
{
    const char *size = view_text(view, "size");
    if (size == NULL) {
        return;
    }
    fault->has_size = true;
    fault->is_size_ratio = strchr(size, '%') != NULL;
    if (fault->is_size_ratio
            ? !units_ratio(size, &fault->memory_size, NULL) || fault->memory_size > UNITS_RATIO_ONE
            : !units_size(size, &fault->memory_size, NULL)) {
        build_complain(build, view, "size", MISTAKE_INVALID_VALUE,
                       "'size' must be a size such as 256MiB, or a percentage up to 100%%");
    }
    if (view_has(view, "headroom")) {
        build_complain(build, view, "headroom", MISTAKE_CONFLICTING_KEYS,
                       "write 'size' or 'headroom', not both");
    }
}

void build_memory_check_malloc(struct build *build, struct view view,
                               const struct spec_fault *fault)
{
    for (uint32_t i = 0; i < build->spec->group_count && fault->action == SPEC_ACTION_MALLOC; i++) {
        const struct spec_group *group = &build->spec->groups[i];
        if (build_is_selected(&fault->selector, group) && group->model != NULL &&
            spec_runs_programs(group)) {
            build_report(build, view, "action", diag_warn, MISTAKE_UNSUPPORTED_BY_MODEL,
                         "'action: malloc' does not apply to real programs, which have their own "
                         "allocators: write 'action: memory' and 'outOfMemory: fail'");
            return;
        }
    }
}

bool build_memory_is_used(const struct run_spec *spec, const struct spec_group *group)
{
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        if (spec->faults[i].has_size && build_is_selected(&spec->faults[i].selector, group)) {
            return true;
        }
    }
    return false;
}
