/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Swarm testing (Groce et al., ISSTA 2012): each seed enables a subset of the faults. The swarm may
 * add faults of its own, whose strength is also random per seed. */
#include "sim/input/build/build.h"

#include "sim/input/language.h"

#include <string.h>

/* At full strength, a fault is injected every 10 s on average. The strengths of loss, duplicates
 * and clogs follow TigerBeetle's VOPR. */
#define SWARM_EVERY_NS (10 * NS_PER_S)

struct swarm_row {
    enum spec_fault_kind kind;
    enum spec_fault_action action;
    int64_t lasts_ns;
    uint32_t percent;
    int64_t delay_ns;
};

/* The rows are in the order of the key's choices. */
#define SWARM_WORDS "kill|pause|power-loss|partition|clog|delay|loss|duplicate|disk-latency|suspend"
static const struct swarm_row swarm_rows[] = {
    {SPEC_NODE_CHAOS, SPEC_ACTION_KILL, 2 * NS_PER_S, 0, 0},
    {SPEC_NODE_CHAOS, SPEC_ACTION_PAUSE, NS_PER_S, 0, 0},
    {SPEC_NODE_CHAOS, SPEC_ACTION_POWER_LOSS, 2 * NS_PER_S, 0, 0},
    {SPEC_NETWORK_CHAOS, SPEC_ACTION_PARTITION, 5 * NS_PER_S, 0, 0},
    {SPEC_NETWORK_CHAOS, SPEC_ACTION_CLOG, 2 * NS_PER_S, 0, 0},
    {SPEC_NETWORK_CHAOS, SPEC_ACTION_DELAY, 5 * NS_PER_S, 0, 100 * NS_PER_MS},
    {SPEC_NETWORK_CHAOS, SPEC_ACTION_LOSS, 5 * NS_PER_S, 30, 0},
    {SPEC_NETWORK_CHAOS, SPEC_ACTION_DUPLICATE, 5 * NS_PER_S, 50, 0},
    {SPEC_IO_CHAOS, SPEC_ACTION_IO_LATENCY, 5 * NS_PER_S, 100, 100 * NS_PER_MS},
    {SPEC_NODE_CHAOS, SPEC_ACTION_SUSPEND, 2 * NS_PER_S, 0, 0},
};

static const struct schema_key swarm_keys[] = {
    {.name = "coin",
     .type = SCHEMA_BOOLEAN,
     .initial = "true",
     .description = "Enable a random subset of the faults for each seed",
     .example = "true"},
    {.name = "faults",
     .form = SCHEMA_LIST,
     .type = SCHEMA_CHOICE,
     .choices = SWARM_WORDS,
     .description =
         "Built-in random faults that squall adds to the scenario's own faults. Each added fault "
         "is named 'swarm-NAME', is enabled at random for each seed, and affects one node at a "
         "time at random times. The random faults drop at most 30% of the messages and duplicate "
         "at most 50%, as in the simulator of the database TigerBeetle",
     .example = "[kill, partition, loss]"},
    {.name = "strength",
     .type = SCHEMA_PERCENT,
     .initial = "100%",
     .description = "Maximum intensity of the random faults that 'swarm.faults' adds. Each seed "
                    "picks a random intensity for each fault, up to this maximum. A lower "
                    "intensity makes the fault rarer and milder, with less added delay or fewer "
                    "affected messages",
     .example = "50%"},
    {.name = "between",
     .form = SCHEMA_LIST,
     .type = SCHEMA_DURATION,
     .max = 365 * DAY,
     .description = "Time range of the random faults that 'swarm.faults' adds. Default: from "
                    "the end of the warm-up to the end of the run",
     .example = "[10s, 40s]"},
    {.name = "quorum",
     .type = SCHEMA_BOOLEAN,
     .initial = "false",
     .description = "Keep a quorum healthy. Each seed picks a majority of each group's nodes, and "
                    "the randomly enabled faults never affect those nodes",
     .example = "true"},
};
const struct schema_object swarm_object = OBJECT_SHORT("swarm", swarm_keys, "coin");

static void read_span(struct build *build, struct view view, int64_t *from_ns, int64_t *until_ns)
{
    *from_ns = build->spec->warmup_ns;
    *until_ns = build->spec->limit_ns;
    if (!view_has(view, "between")) {
        return;
    }
    if (view_count(view, "between") == 2) {
        *from_ns = view_item_number(view, "between", 0);
        *until_ns = view_item_number(view, "between", 1);
    }
    if (view_count(view, "between") != 2 || *from_ns >= *until_ns) {
        build_complain(build, view, "between", MISTAKE_WRONG_LENGTH,
                       "'between' needs a start and an end: write 'between: [10s, 40s]'");
    }
}

/* A fault's name must be unique, because it identifies the random stream and the results. */
static void check_name(struct build *build, struct view view, const struct spec_fault *faults,
                       uint32_t index)
{
    const char *name = faults[index].name;
    bool is_taken = false;
    for (uint32_t i = 0; i < index; i++) {
        is_taken |= strcmp(faults[i].name, name) == 0;
    }
    for (uint32_t i = 0; i < view_count(build->root, "faults"); i++) {
        const char *other = view_text(view_item(build->root, "faults", i), "name");
        is_taken |= strcmp(other, name) == 0;
    }
    if (is_taken) {
        build_complain(build, view, "faults", MISTAKE_DUPLICATE_NAME,
                       "two faults have the name '%s'", name);
    }
}

uint32_t build_swarm_size(const struct build *build)
{
    const struct view view = view_at(build->root, "swarm");
    return view.node == NULL ? 0 : view_count(view, "faults");
}

void build_swarm(struct build *build, struct spec_fault *faults)
{
    const struct view view = view_at(build->root, "swarm");
    int64_t from_ns;
    int64_t until_ns;
    read_span(build, view, &from_ns, &until_ns);
    if (view_number(view, "strength", 1) == 0) {
        build_complain(build, view, "strength", MISTAKE_TOO_SMALL, "'strength' must be above 0%%");
    }
    build->spec->is_quorum_spared = view_number(view, "quorum", 0) == 1;
    for (uint32_t i = 0; i < build_swarm_size(build); i++) {
        const int64_t choice = view_item_number(view, "faults", i);
        ASSERT(choice < (int64_t)ARRAY_COUNT(swarm_rows));
        const struct swarm_row *row = &swarm_rows[choice];
        const bool is_cut = row->action == SPEC_ACTION_PARTITION;
        faults[i] = (struct spec_fault){
            .name = arena_printf(build->arena, "swarm-%s", view_item_text(view, "faults", i)),
            .kind = row->kind,
            .action = row->action,
            .mode = SPEC_MODE_ONE,
            .selector = {.nodes = node_set_all()},
            .direction = is_cut ? SPEC_DIRECTION_BOTH : SPEC_DIRECTION_TO,
            .every = {.kind = DIST_EXPONENTIAL, .a = SWARM_EVERY_NS},
            .from_ns = from_ns,
            .until_ns = until_ns,
            .duration = {.kind = DIST_EXPONENTIAL, .a = row->lasts_ns},
            .delay = {.kind = DIST_EXPONENTIAL, .a = row->delay_ns},
            .probability = RNG_ALWAYS * row->percent / 100,
            .methods = SPEC_IO_READ | SPEC_IO_WRITE | SPEC_IO_SYNC,
            .path = "*",
            .slowdown_milli = 1000,
            .is_swarm = true,
            .strength = (uint64_t)view_number(view, "strength", (int64_t)RNG_ALWAYS),
            .place = view.node->place,
        };
        check_name(build, view, faults, i);
    }
}
