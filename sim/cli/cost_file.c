/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/cli/cost_file.h"

#include "sim/base/base.h"
#include "sim/base/outfile.h"
#include "sim/base/units.h"
#include "sim/input/base_paths.h"
#include "sim/input/cpu_costs.h"
#include "sim/spec/cluster.h"

#include <sys/stat.h>

const char *cost_file_format_ns(double ns, char text[32])
{
    int64_t unit = 1;
    while (ns >= 1000.0 * (double)unit) {
        unit *= 10;
    }
    return units_format_duration(((int64_t)ns + (unit / 2)) / unit * unit, text, 32);
}

bool cost_file_init(struct cost_file *file, const struct run_spec *spec, struct arena *arena,
                    struct err *err)
{
    const char *slash = strrchr(spec->file, '/');
    struct stat status;
    struct diag diag;
    *file = (struct cost_file){
        .spec = spec,
        .scenario = yaml_parse_own(spec->canonical, arena),
        .folder =
            slash == NULL ? "." : arena_strndup(arena, spec->file, (size_t)(slash - spec->file)),
        .arena = arena};
    file->folder = base_paths_directory(file->scenario, file->folder, arena);
    file->path = cpu_costs_path(file->scenario, file->folder, arena);
    if (file->path == NULL) {
        return true;
    }
    if (!outfile_check(file->path, OUTFILE_OUTPUT, err)) {
        return false;
    }
    if (stat(file->path, &status) != 0 || !S_ISREG(status.st_mode) || status.st_size == 0) {
        return true;
    }
    diag_init(&diag);
    file->old = cpu_costs_load(file->path, arena, &diag);
    diag_release(&diag);
    return file->old != NULL ||
           err_input(err, MISTAKE_WRONG_TYPE,
                     "'%s' is not a file of CPU costs. Delete it, or name another file in "
                     "'system." CPU_COSTS_KEY "'",
                     file->path);
}

/* The parts of a cluster share their costs. Of a group with `copies`, the first copy counts. */
static const struct cost_result *result_of(const struct cost_file *file,
                                           const struct cost_result *results, const char *name)
{
    const struct spec_group *part = spec_find_part(file->spec, name);
    uint32_t index = 0;
    if (part == NULL) {
        part = spec_find_part(file->spec, arena_printf(file->arena, "%s-1", name));
    }
    ASSERT(part != NULL);
    while (index + 1 < file->spec->group_count &&
           file->spec->groups[index + 1].first <= part->first) {
        index++;
    }
    return &results[index];
}

static void add_entry(const struct cpu_costs_group *group, const struct cost_result *result,
                      struct text *text)
{
    char duration[32];
    text_printf(text, "%s:\n  " CPU_COSTS_PROGRAM ": '%s'\n", group->name, group->fingerprint);
    if (result->state == COST_STATE_IDLE) {
        text_add(text, "  # The group did too little work to be measured.\n");
        return;
    }
    for (int cost = 0; cost < COST_COUNT; cost++) {
        if ((cost != COST_PROCESS || result->fit.starts > 0) &&
            (cost != COST_START || result->fit.cost_ns[cost] > 0) &&
            (cost != COST_REQUEST || !group->is_measured)) {
            text_printf(text, "  %s: %s\n", program_cost_name(cost),
                        cost_file_format_ns(result->fit.cost_ns[cost], duration));
        }
    }
}

bool cost_file_write(const struct cost_file *file, const struct cost_result *results,
                     struct err *err)
{
    uint32_t count = 0;
    const struct cpu_costs_group *groups =
        cpu_costs_groups(file->scenario, file->folder, file->arena, &count);
    struct text text;
    text_init(&text);
    text_add(&text, "# CPU costs by group, written by `squall calibrate`. They hold for one "
                    "workload and kind of machine.\n");
    for (uint32_t i = 0; i < count; i++) {
        const struct cost_result *result = result_of(file, results, groups[i].name);
        const struct yaml_node *old = yaml_find(file->old, groups[i].name);
        if (result->state != COST_STATE_REJECTED) {
            add_entry(&groups[i], result, &text);
        } else if (old != NULL) {
            const struct yaml_node *key = yaml_find_key(file->old, groups[i].name);
            yaml_write(yaml_with(file->arena, NULL, key, old), &text);
        }
    }
    const bool is_written =
        outfile_write(file->path, OUTFILE_OUTPUT, text_of(&text), text.length, err);
    text_release(&text);
    return is_written;
}
