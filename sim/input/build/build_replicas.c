/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/build/build_replicas.h"

#include "sim/input/build/cluster.h"
#include "sim/input/language.h"
#include "sim/input/mix.h"
#include "sim/spec/client_group.h"
#include "sim/spec/cluster.h"
#include "sim/spec/judging.h"
#include "sim/spec/replicas.h"

static const struct schema_key keys[] = {
    [SPEC_REPLICAS_HOLD] =
        {.name = "hold",
         .type = SCHEMA_CHOICE,
         .choices = "auto|all|quorum|none",
         .initial = "auto",
         .description =
             "Which members hold a copy. With 'auto', followers do, and so do the members that "
             "have equal data in a run without faults. With 'all', every member does, and answers "
             "reads from it. With 'quorum', the store promises only that a quorum has each write, "
             "and with 'none' it has no copies. squall then reads no single member",
         .example = "all"},
    [SPEC_REPLICAS_DELAY] =
        {.name = "delay",
         .type = SCHEMA_DURATION,
         .max = DAY,
         .initial = "0s",
         .description = "Time for which a replica may stay behind on purpose, such as PostgreSQL's "
                        "recovery_min_apply_delay or the interval of a repair job",
         .example = "5m"},
    [SPEC_REPLICAS_EXCEPT] =
        {.name = "except",
         .form = SCHEMA_ONE_OR_MANY,
         .type = SCHEMA_TEXT,
         .description =
             "Name of a node that holds no copy, such as a witness that calls itself a follower",
         .example = "n3"},
};

const struct schema_object build_replicas_object = {
    .name = "replicas", .keys = keys, .key_count = ARRAY_COUNT(keys), .has_options = true};

const char *build_replicas_entry(const struct schema_key *key, struct spec_entry *entry,
                                 struct arena *)
{
    if (entry->kind == SPEC_REPLICAS_EXCEPT ||
        schema_read(key, entry->text, &entry->number, NULL)) {
        return NULL;
    }
    return entry->kind == SPEC_REPLICAS_HOLD ? "write 'auto', 'all', 'quorum' or 'none'"
                                             : "write a duration of at most 24h";
}

/* SQ_NODE_NONE after an error message. */
static sq_node find_node(struct build *build, const struct spec_group *group, struct view view,
                         const char *key, const char *name)
{
    for (sq_node i = group->first; i < group->first + group->count; i++) {
        if (strcmp(build->node_names[i], name) == 0) {
            return i;
        }
    }
    build_complain(build, view, key, MISTAKE_INVALID_VALUE,
                   "'%.100s' is no node of this group; write a name such as '%s'", name,
                   build->node_names[group->first]);
    return SQ_NODE_NONE;
}

static void check_options(struct build *build, const struct spec_group *part, struct view view)
{
    const struct spec_program *program = spec_program_of(part);
    const char *servers = program->reads_replicas_of;
    const struct spec_group *group = spec_find_part(build->spec, servers);
    if (servers[0] != '\0' &&
        (group == NULL || !spec_runs_programs(group) || spec_is_client_group(group))) {
        build_complain(build, view, "options", MISTAKE_INVALID_OPTION,
                       "readsReplicasOf: '%.100s' is no group of real servers; write the name of "
                       "the group or cluster that holds the data",
                       servers);
    }
    for (uint32_t i = 0; i < program->replicas.count; i++) {
        if (program->replicas.items[i].kind == SPEC_REPLICAS_EXCEPT) {
            (void)find_node(build, part, view, "options", program->replicas.items[i].text);
        }
    }
}

static bool mix_has_action(const struct build *build, const struct spec_group *group,
                           enum spec_fault_action action)
{
    for (uint32_t i = 0; i < build->spec->fault_count; i++) {
        const struct spec_fault *fault = &build->spec->faults[i];
        if (fault->mixed != NULL && fault->action == action &&
            node_set_has(&fault->selector.nodes, group->first)) {
            return true;
        }
    }
    return false;
}

/* A scenario that lists the check promises a failover. */
static struct spec_failover read_failover(struct build *build, const struct spec_group *group,
                                          struct view model)
{
    struct spec_failover failover = {
        .is_in_mix =
            mix_has_action(build, group, SPEC_ACTION_KILL) && !mix_skips(build, "kill-leader"),
        .may_be_hasty = mix_has_action(build, group, SPEC_ACTION_PARTITION) &&
                        !mix_skips(build, "partition-leader") &&
                        !mix_skips(build, SPEC_FAILOVER_HASTY),
        .write_copies = (uint32_t)view_number(model, "writeCopies", 0)};
    if (view_has(model, "failover") || spec_has_check(build->spec, SPEC_FAILOVER_CHECK)) {
        failover.promise =
            view_number(model, "failover", 1) == 1 ? SPEC_PROMISE_GIVEN : SPEC_PROMISE_DECLINED;
    }
    if (view_has(model, "timeout")) {
        (void)schema_read(schema_key_of(&mix_object, "timeout"), view_text(model, "timeout"),
                          &failover.timeout_ns, NULL);
    }
    for (uint32_t i = 0; i < view_count(model, "neverLeads"); i++) {
        const sq_node node =
            find_node(build, group, model, "neverLeads", view_item_text(model, "neverLeads", i));
        if (node != SQ_NODE_NONE) {
            node_set_add(&failover.never_leading, node);
        }
    }
    return failover;
}

static void refuse_failover(struct build *build, struct view model)
{
    static const char *const names[] = {"failover", "writeCopies", "neverLeads"};
    for (uint32_t i = 0; i < ARRAY_COUNT(names); i++) {
        if (view_has(model, names[i])) {
            build_complain(build, model, names[i], MISTAKE_UNSUPPORTED_BY_MODEL,
                           "'%s' applies only to the servers of the model 'process'; remove it",
                           names[i]);
        }
    }
}

void build_replicas(struct build *build)
{
    struct run_spec *spec = build->spec;
    struct spec_failover *failovers = arena_alloc_array(
        build->arena, spec_has_programs(spec) ? spec->group_count : 0, sizeof(*failovers));
    for (uint32_t i = 0; i < build->entry_count && build->diag->count == 0; i++) {
        const struct build_entry *entry = &build->entries[i];
        const struct spec_group *group = &spec->groups[entry->first];
        const struct view model = view_at(cluster_view_with(build, i, "faultModel"), "faultModel");
        for (uint32_t part = 0; part < spec_part_count(group); part++) {
            check_options(build, spec_part(group, part), build_part_view(build, i, part));
        }
        if (!spec_runs_programs(group) || spec_is_client_group(group)) {
            refuse_failover(build, model);
            continue;
        }
        const struct spec_failover failover = read_failover(build, group, model);
        for (uint32_t copy = 0; copy < entry->count; copy++) {
            failovers[entry->first + copy] = failover;
        }
        spec->failovers = failovers;
    }
}
