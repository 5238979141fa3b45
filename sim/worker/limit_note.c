/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/limit_note.h"

#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/spec/interference.h"

#include <inttypes.h>
#include <stdio.h>

static struct result_note cpu_note(const struct run_spec *spec, const char *detail)
{
    struct result_note note = {.kind = interference_note(INTERFERENCE_CPU_LIMIT), .count = 1};
    char limit[32];
    (void)snprintf(note.text, sizeof(note.text), "a run used up its %s of real CPU time%s",
                   units_format_duration(spec->cpu_limit_ns, limit, sizeof(limit)), detail);
    return note;
}

/* The node whose programs used the most CPU time; NULL: no program ran. */
static const char *busiest_node(const struct world *world)
{
    const char *name = NULL;
    int64_t most_ns = 0;
    for (uint32_t i = 0; world->node_cpu_ns != NULL && i < world->node_count; i++) {
        if (world->node_cpu_ns[i] > most_ns) {
            most_ns = world->node_cpu_ns[i];
            name = world->nodes[i].env.name;
        }
    }
    return name;
}

static void doubt_checks(struct run_result *result)
{
    for (uint32_t i = 0; i < result->checks.count; i++) {
        struct result_check *row = vec_at(&result->checks, i);
        if (!row->is_violated) {
            row->comparisons = 0;
            row->is_unknown = true;
            result_copy_text(row->why, sizeof(row->why),
                             "a limit ended the run before all nodes were ready");
        }
    }
}

void limit_note_add(const struct world *world, struct run_result *result)
{
    if (world->end != WORLD_CPU_LIMIT && world->end != WORLD_EVENT_LIMIT) {
        return;
    }
    const char *node = world->end == WORLD_CPU_LIMIT ? busiest_node(world) : NULL;
    char now[32];
    char detail[160];
    (void)snprintf(detail, sizeof(detail), " %s%s%s%.63s",
                   world->is_startup_cut ? "before all nodes were ready" : "at virtual time ",
                   world->is_startup_cut ? ""
                                         : units_format_instant(world_now(world), now, sizeof(now)),
                   node != NULL ? ", and the busiest node was " : "", node != NULL ? node : "");
    struct result_note note = cpu_note(world->spec, detail);
    if (world->end == WORLD_EVENT_LIMIT) {
        note.kind = interference_note(INTERFERENCE_EVENT_LIMIT);
        (void)snprintf(note.text, sizeof(note.text), "a run used up its %" PRIu64 " events%s",
                       world->spec->event_limit, detail);
    }
    result_copy_text(note.node, sizeof(note.node), node);
    result_add_note(result, &note);
    if (world->is_startup_cut) {
        doubt_checks(result);
    }
}

void limit_note_adopt(const struct run_result *from, struct run_result *result)
{
    for (uint32_t i = 0; from != result && i < from->notes.count; i++) {
        const struct result_note *note = vec_at(&from->notes, i);
        if (note->kind == interference_note(INTERFERENCE_CPU_LIMIT) ||
            note->kind == interference_note(INTERFERENCE_EVENT_LIMIT)) {
            result_add_note(result, note);
        }
    }
}

void limit_note_set_killed(struct run_result *result, const struct run_spec *spec, uint64_t seed)
{
    const struct result_note note = cpu_note(spec, "");
    result_set_error(result, seed, interference_row_of(INTERFERENCE_CPU_LIMIT)->word);
    result->verdict = VERDICT_UNKNOWN;
    result->is_cut = true;
    result_add_note(result, &note);
}
