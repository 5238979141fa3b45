/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The file systems that a campaign tested, and those that its failures needed. */
#include "analysis/figures/loading.h"
#include "analysis/outcome/outcome.h"
#include "sim/base/base.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define FILESYSTEMS_MAX 8
/* Failures need their file systems if chance would confine them to these less often. */
#define SIGNIFICANCE 0.005

/* Without these faults, all file systems give the same runs. */
static bool tests_filesystem(const struct run_spec *spec)
{
    bool is_tested = false;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const enum spec_fault_action action = spec->faults[i].action;
        is_tested |= spec_is_power_loss(action) || action == SPEC_ACTION_IO_FAULT;
    }
    return is_tested && !asked_is_estimate(spec);
}

static struct outcome_filesystem *row_of(struct outcome_filesystems *all, const char *name)
{
    for (uint32_t i = 0; i < all->count; i++) {
        if (strcmp(all->items[i].name, name) == 0) {
            return &all->items[i];
        }
    }
    ASSERT(all->count < FILESYSTEMS_MAX);
    all->items[all->count].name = name;
    return &all->items[all->count++];
}

/* Failures of one boot have the same file system anyway, so only the first is evidence. */
struct repeats {
    uint32_t cell; /* of the latest failure */
    uint64_t boot_seed;
    int64_t count;
};

static void take_run(struct loading *loading, struct repeats *repeats, const struct query_rows *row)
{
    const struct run_spec *spec = loading->asked->cells[row->cell].spec;
    const uint64_t seed = strtoull(row->values[1].text, NULL, 16);
    const char *name = spec_varied_filesystem(spec, seed);
    if (row->values[2].integer != 0) {
        repeats->count +=
            repeats->cell == row->cell && repeats->boot_seed == spec_boot_seed(spec, seed);
        repeats->cell = row->cell;
        repeats->boot_seed = spec_boot_seed(spec, seed);
    }
    if (name != NULL) {
        struct outcome_filesystem *filesystem = row_of(&loading->outcome->filesystems, name);
        filesystem->runs++;
        filesystem->failed += row->values[2].integer;
    }
}

/* A run counts once for each file system that one of its nodes has. */
static void add_fixed(struct outcome_filesystems *all, const struct run_spec *spec,
                      const struct outcome_cell *cell)
{
    bool is_counted[FILESYSTEMS_MAX] = {false};
    for (sq_node node = 0; node < (spec->disk_rule_count > 0 ? spec->node_count : 1); node++) {
        struct outcome_filesystem *row = row_of(all, spec_disk_of(spec, node, 1)->filesystem);
        if (!is_counted[row - all->items]) {
            is_counted[row - all->items] = true;
            row->runs += cell->runs;
            row->failed += cell->fail + cell->error;
        }
    }
}

static void find_needed(struct loading *loading, int64_t repeats)
{
    struct outcome_filesystems *all = &loading->outcome->filesystems;
    const char *names = "";
    int64_t runs = 0;
    int64_t exposed = 0;
    int64_t failed = -repeats;
    for (uint32_t i = 0; i < all->count; i++) {
        const struct outcome_filesystem *row = &all->items[i];
        runs += row->runs;
        failed += row->failed;
        if (row->failed > 0) {
            exposed += row->runs;
            names = arena_printf(&loading->outcome->arena, "%s%s%s", names,
                                 *names == '\0' ? "" : " or ", row->name);
        }
    }
    if (failed > 0 && pow((double)exposed / (double)runs, (double)failed) < SIGNIFICANCE) {
        all->needed = names;
    }
}

static const char *describe(struct loading *loading, bool is_varied)
{
    const struct outcome_filesystems *all = &loading->outcome->filesystems;
    struct text text;
    text_init(&text);
    text_add(&text, all->count == 1 ? "Tested file system: " : "Tested file systems: ");
    for (uint32_t i = 0; i < all->count; i++) {
        const struct outcome_filesystem *row = &all->items[i];
        text_printf(&text, "%s%s", i > 0 ? ", " : "", row->name);
        if (all->count > 1) {
            text_printf(&text, " (%lld of %lld runs failed)", (long long)row->failed,
                        (long long)row->runs);
        }
    }
    text_add(&text, all->count == 1 && !is_varied ? ". disk.varyFilesystem tests others." : ".");
    return text_finish(&text, &loading->outcome->arena);
}

void load_filesystems(struct loading *loading)
{
    struct outcome *outcome = loading->outcome;
    struct outcome_filesystems *all = &outcome->filesystems;
    bool is_varied = false;
    all->items = arena_alloc_array(&outcome->arena, FILESYSTEMS_MAX, sizeof(*all->items));
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        const struct run_spec *spec = loading->asked->cells[i].spec;
        is_varied |= spec->filesystem_count > 0;
        if (spec->filesystem_count == 0 && tests_filesystem(spec) && outcome->cells[i].runs > 0) {
            add_fixed(all, spec, &outcome->cells[i]);
        }
    }
    if (is_varied) {
        struct repeats repeats = {.cell = OUTCOME_WHOLE};
        struct query_rows row = query_select(
            loading->query, OUTCOME_WHOLE,
            "SELECT cell_id, seed, verdict IN ('fail', 'error') FROM run ORDER BY 1, 2");
        while (query_next(&row)) {
            take_run(loading, &repeats, &row);
        }
        find_needed(loading, repeats.count);
    }
    if (all->count > 0) {
        all->description = describe(loading, is_varied);
    }
}
