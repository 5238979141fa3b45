/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Swarm testing: the choices that the seed makes before any injection. It chooses which faults are
 * enabled, the intensity of those that the swarm added, and the nodes that they must spare. Each
 * fault has its own random stream, so removing one does not change the others. The fault mix
 * also draws options of the groups. */
#include "sim/fault/process.h"

#include "sim/base/text.h"
#include "sim/base/time.h"
#include "sim/host/node.h"
#include "sim/spec/mix.h"
#include "sim/spec/program.h"

struct node_set fault_spared(const struct world *world)
{
    const struct run_spec *spec = world->spec;
    struct rng rng = rng_stream(world->seed, "swarm", 0, "quorum");
    struct node_set spared = {{0}};
    for (uint32_t i = 0; i < spec->group_count && spec->is_quorum_spared; i++) {
        const struct spec_group *group = &spec->groups[i];
        const uint32_t members = group->count - group->spare_count;
        const struct node_set majority =
            fault_choose(&rng, node_set_range(group->first, members), members / 2 + 1);
        node_set_join(&spared, &majority);
    }
    return fault_whole_hosts(world, &spared);
}

/* The latest nodes come first, because a node that joins has no fault yet. */
void fault_keep_quorum(struct fault_set *set, const struct spec_group *group)
{
    const struct world *world = set->world;
    struct node_set others = {{0}};
    uint32_t members = 0;
    uint32_t spared = 0;
    for (sq_node i = group->first; i < group->first + group->count; i++) {
        const bool stays =
            node_is_member(&world->nodes[i]) && world->nodes[i].membership != NODE_LEAVING;
        members += node_is_member(&world->nodes[i]) ? 1 : 0;
        spared += stays && node_set_has(&set->spared, i) ? 1 : 0;
        if (stays && !node_set_has(&set->spared, i)) {
            node_set_add(&others, i);
        }
    }
    uint32_t left = node_set_count(&others);
    for (; world->spec->is_quorum_spared && spared <= members / 2 && left > 0; spared++) {
        const struct node_set host = fault_host(world, node_set_at(&others, --left));
        node_set_join(&set->spared, &host);
    }
}

struct rng fault_stream(const struct world *world, const struct spec_fault *fault, uint32_t number,
                        const char *purpose)
{
    const uint64_t name = hash_mix(hash_text("fault"), hash_text(fault->name));
    return rng_keyed(world->seed, name, number, hash_text(purpose));
}

/* The strength is uniform between 1% and 100% of the maximum. */
static void draw_strength(const struct world *world, struct spec_fault *fault)
{
    struct rng rng = fault_stream(world, fault, 0, "strength");
    const uint64_t least = fault->strength / 100 + 1;
    const uint64_t most = fault->strength > least ? fault->strength : least;
    fault->strength = least + rng_below(&rng, most - least + 1);
    const int64_t strength = (int64_t)fault->strength;
    const int64_t whole = (int64_t)RNG_ALWAYS;
    fault->every.a = time_scale((uint64_t)fault->every.a, whole, strength);
    fault->delay.a = time_scale((uint64_t)fault->delay.a, strength, whole);
    fault->probability = (uint64_t)time_scale(fault->probability, strength, whole);
}

/* Seed 1 crashes after the first I/O and keeps no unsynced data, seed 2 keeps all of it, and so on.
 * Consecutive seeds thus cover each kind of disk state after every I/O. */
static const struct spec_fault *draw_crash(struct world *world, const struct spec_fault *fault)
{
    static const enum spec_survival images[SPEC_CRASH_IMAGES] = {
        SPEC_SURVIVAL_NOTHING, SPEC_SURVIVAL_EVERYTHING, SPEC_SURVIVAL_SUBSET,
        SPEC_SURVIVAL_SUBSET};
    const uint64_t place = world->number > 0 ? world->number - 1 : 0;
    struct spec_fault *drawn = arena_alloc(&world->arena, sizeof(*drawn));
    *drawn = *fault;
    drawn->when.count = place / SPEC_CRASH_IMAGES + 1;
    drawn->survival = images[place % SPEC_CRASH_IMAGES];
    return drawn;
}

/* NULL: the seed disables the fault. */
static const struct spec_fault *enabled_variant(const struct world *world,
                                                const struct spec_fault *fault)
{
    if (fault->mixed != NULL) {
        const int variant = spec_mix_variant(world->spec, fault, world->seed);
        return variant < 0 ? NULL : &fault->mixed->variants[variant];
    }
    struct rng coin = fault_stream(world, fault, 0, "swarm");
    return rng_chance(&coin, RNG_ALWAYS / 2) ? fault : NULL;
}

/* A map is a sequence of strings: each name is followed by its value. */
static struct sq_value with_entry(struct arena *arena, struct sq_value map, const char *name,
                                  const char *value)
{
    size_t size = 0;
    for (int64_t i = 0; i < map.number; i++) {
        size += strlen(map.text + size) + 1;
    }
    char *text = arena_alloc(arena, size + strlen(name) + strlen(value) + 3);
    memcpy(text, map.text, size);
    memcpy(text + size, name, strlen(name) + 1);
    memcpy(text + size + strlen(name) + 1, value, strlen(value) + 1);
    return (struct sq_value){.number = map.number + 2, .text = text};
}

const struct spec_group *fault_draw_group(struct world *world, uint32_t index)
{
    const struct spec_mix *mix = world->spec->mix;
    const struct spec_group *group = &world->spec->groups[index];
    if (mix == NULL || mix->varied_count == 0) {
        return group;
    }
    struct spec_group *drawn = arena_memdup(&world->arena, group, sizeof(*group));
    struct sq_value *options =
        arena_memdup(&world->arena, group->options, group->model->option_count * sizeof(*options));
    struct spec_program *program =
        group->program != NULL ? arena_memdup(&world->arena, group->program, sizeof(*program))
                               : NULL;
    for (uint32_t i = 0; i < mix->varied_count; i++) {
        const struct spec_varied *varied = &mix->varied[i];
        const struct sq_value *value = spec_mix_value(world->spec, varied, world->seed);
        if (value != NULL && index - varied->first_group < varied->group_count) {
            if (program != NULL) {
                struct spec_entry entry = {varied->entry, value->text, varied->kind, value->number};
                spec_program_add(program, varied->option, (struct spec_entries){1, &entry},
                                 &world->arena);
                continue;
            }
            struct sq_value *option = &options[varied->option];
            *option = varied->entry == NULL
                          ? *value
                          : with_entry(&world->arena, *option, varied->entry, value->text);
        }
    }
    drawn->options = options;
    drawn->program = program;
    return drawn;
}

const struct spec_fault *fault_draw(const struct fault_set *set, const struct spec_fault *fault)
{
    struct world *world = set->world;
    if (fault->is_every_io && !fault->is_every_state) {
        return draw_crash(world, fault);
    }
    if (!fault->is_swarm) {
        return fault;
    }
    fault = enabled_variant(world, fault);
    if (fault == NULL) {
        return NULL;
    }
    const bool is_at_site = fault->mixed != NULL && fault->when.is_distinct;
    if (node_set_is_empty(&set->spared) && fault->strength == 0 && !is_at_site) {
        return fault;
    }
    struct spec_fault *drawn = arena_alloc(&world->arena, sizeof(*drawn));
    *drawn = *fault;
    node_set_take(&drawn->selector.nodes, &set->spared);
    if (is_at_site) {
        drawn->when.count = spec_mix_site(world->spec->mix, world->seed);
    }
    if (fault->strength > 0) {
        draw_strength(world, drawn);
    }
    return drawn;
}

void fault_tell_swarm(const struct fault_set *set, struct text *out)
{
    const struct world *world = set->world;
    const char *comma = "";
    for (uint32_t i = 0; i < set->count; i++) {
        const struct fault_process *process = &set->processes[i];
        const struct spec_fault *fault = process->fault;
        if (!fault->is_swarm || fault->mixed != NULL ||
            (i > 0 && process[-1].index == process->index)) {
            continue; /* or a further process of `mode: each` */
        }
        text_printf(out, "%s%s", comma, fault->name);
        if (fault->strength > 0) {
            text_printf(out, " %.3g%%", 100 * (double)fault->strength / (double)RNG_ALWAYS);
        }
        comma = ", ";
    }
    text_add(out, comma[0] == '\0' ? "no fault" : "");
    comma = "; spares ";
    for (sq_node i = 0; i < world->node_count; i++) {
        if (node_set_has(&set->spared, i)) {
            text_printf(out, "%s%s", comma, world->nodes[i].env.name);
            comma = ", ";
        }
    }
}
