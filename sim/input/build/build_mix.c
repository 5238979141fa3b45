/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Generates the faults of the fault mix. Each one is written as an item of `faults`, in several
 * variants, and read like a user's fault. So a run can always be written down as a scenario without
 * the mix. A fault that the reader refuses for this system, such as a partition of one node, is
 * left out. Durations are bounded, so that every fault ends before the quiet period. */
#include "sim/input/mix.h"

#include "sim/base/vec.h"
#include "sim/input/build/build_mix_plan.h"
#include "sim/input/language.h"
#include "sim/input/outages.h"
#include "sim/spec/client_group.h"
#include "sim/spec/controller.h"
#include "sim/spec/fault_step.h"
#include "sim/spec/mix.h"
#include "sim/spec/model.h"
#include "sim/spec/pod.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define QUIET_TIMEOUTS     25 /* the check leader-stays needs 20 */
#define FAULT_TIMEOUTS_MIN 10 /* in a shorter period, the faults scale to a shorter time */
#define ACTION_NODES_MAX   5
#define PERCENT            100

enum aim {
    AIM_ANY,
    AIM_LEADER,
    AIM_LEADER_OR_ANY, /* any node in a system without leaders */
    AIM_NEW_LEADER,    /* the node whose election triggers the fault */
    AIM_SOURCE,        /* the node whose I/O triggers the fault */
    AIM_INSTALLER,     /* the node that starts to install a snapshot, if its model reports that */
    AIM_REPLICA,       /* the same node of a replicated group throughout the run */
    AIM_PROGRAM,
    AIM_STEP,  /* the program whose message triggers the fault */
    AIM_POD,   /* one that a controller replaces */
    AIM_MODEL, /* a built-in model or a plugin */
    AIM_PLUGIN,
    AIM_TCP, /* any node, if the network has connections */
    AIM_LOADS,
    AIM_PROGRAM_LOADS, /* the loads of a system with real programs */
};

struct row {
    const char *kind; /* not NULL: the row starts a kind, and is no fault */
    const char *name;
    const char *set;  /* NULL: the name */
    const char *also; /* a second kind that its nodes must tolerate, or NULL */
    const char *like; /* not NULL: for particular seeds, and skipped with this fault */
    const char *keys;
    enum aim aim;
    uint32_t every;
    uint32_t lasts;
    enum plan_kind plan;
    struct spec_mix_seeds seeds;
    bool has_schedule; /* among its keys */
    bool is_default;
    bool aims_at_storage;
    bool is_repair; /* it happens once, at the start of the quiet period */
};

static const struct row rows[] = {
#define MIX_KIND(word, by_default, description) {.kind = (word), .is_default = (by_default)},
#define MIX(word, whom, timeouts, percent, text)                                                   \
    {.name = (word), .aim = AIM_##whom, .every = (timeouts), .lasts = (percent), .keys = (text)},
#define MIX_WITH(word, with, whom, timeouts, percent, text)                                        \
    {.name = (word),                                                                               \
     .set = (with),                                                                                \
     .aim = AIM_##whom,                                                                            \
     .every = (timeouts),                                                                          \
     .lasts = (percent),                                                                           \
     .keys = (text)},
#define MIX_AIMED(word, with, second, whom, percent, text)                                         \
    {.name = (word),                                                                               \
     .set = (with),                                                                                \
     .also = (second),                                                                             \
     .aim = AIM_##whom,                                                                            \
     .lasts = (percent),                                                                           \
     .keys = (text),                                                                               \
     .aims_at_storage = true},
#define MIX_RESTART(word)                                                                          \
    {.name = word "-restart",                                                                      \
     .set = (word),                                                                                \
     .keys = "kind: NodeChaos, action: restart, mode: all",                                        \
     .is_repair = true},
#define MIX_RECONNECT(word)                                                                        \
    {.name = (word),                                                                               \
     .set = "",                                                                                    \
     .keys = "kind: NetworkChaos, action: reset, mode: all",                                       \
     .aim = AIM_TCP,                                                                               \
     .is_repair = true},
#define MIX_RACE(word, whom, other, text)                                                          \
    {.name = (word), .aim = AIM_##whom, .like = (other), .keys = (text)},
#define MIX_STEP(word, other, seed, percent, text)                                                 \
    {.name = (word),                                                                               \
     .aim = AIM_STEP,                                                                              \
     .like = (other),                                                                              \
     .seeds = {SPEC_MIX_RACE_PERIOD, (seed)},                                                      \
     .lasts = (percent),                                                                           \
     .keys = (text)},
#define MIX_OWN(word, other, kind, whom, percent, text)                                            \
    {.name = (word),                                                                               \
     .aim = AIM_##whom,                                                                            \
     .like = (other),                                                                              \
     .plan = PLAN_##kind,                                                                          \
     .lasts = (percent),                                                                           \
     .keys = (text)},
#include "sim/input/mix.def"
};

struct mixer {
    struct build *build;
    struct view view;
    struct spec_mix *mix;
    struct view *models; /* the fault model of each entry */
    int64_t timeout_ns;
    int64_t from_ns;
    int64_t quiet_from_ns;
    struct vec faults; /* struct spec_fault */
    struct vec words;  /* const char *: what `skip` may name */
};

/* A row, applied to the system. */
struct draft {
    struct row row;
    const char *groups;   /* "group: [a, b]"; "": all nodes but clients */
    const char *selector; /* its other keys, or "" */
};

static const struct spec_group *group_of(const struct mixer *mixer, uint32_t entry)
{
    return &mixer->build->spec->groups[mixer->build->entries[entry].first];
}

static bool is_skipped(struct mixer *mixer, const char *word)
{
    vec_append(&mixer->words, (const void *)&word);
    return mix_skips(mixer->build, word);
}

/* ---------------------------------------------------------------------------------------- texts */

static void add_duration(struct text *out, int64_t ns)
{
    char text[UNITS_BYTES];
    text_add(out, units_format_duration(ns, text, sizeof(text)));
}

/* Resolves <a|b|c> and (a|b|c). */
static void choose(const char *keys, uint32_t variant, struct text *out)
{
    while (*keys != '\0') {
        const size_t plain = strcspn(keys, "<(");
        text_add_bytes(out, keys, plain);
        keys += plain;
        if (*keys == '\0') {
            return;
        }
        const uint32_t level = *keys == '<' ? variant % SPEC_MIX_LEVELS : variant / SPEC_MIX_LEVELS;
        for (uint32_t i = 0; i < SPEC_MIX_LEVELS; i++) {
            const size_t length = strcspn(++keys, "|>)");
            text_add_bytes(out, keys, i == level && *keys != '+' ? length : 0);
            keys += length;
        }
        keys++;
    }
}

static void add_keys(const struct mixer *mixer, const struct draft *draft, uint32_t variant,
                     struct text *out)
{
    struct text chosen;
    text_init(&chosen);
    choose(draft->row.keys, variant, &chosen);
    for (const char *at = text_of(&chosen); *at != '\0'; at++) {
        char *end = NULL;
        if (*at == '#') {
            text_printf(out, "%" PRId64 "%%",
                        mix_race_factor(mixer->build->spec, strtol(at + 1, &end, 10) * 1000 *
                                                                NS_PER_S / mixer->timeout_ns));
            at = end - 1;
        } else if (*at == '@') {
            add_duration(out, mixer->timeout_ns * strtol(at + 1, &end, 10) / PERCENT);
            at = end - 1;
        } else if (*at == '~') {
            const int64_t span_us = (mixer->quiet_from_ns - mixer->from_ns) / NS_PER_US;
            add_duration(out, span_us / strtol(at + 1, &end, 10) * NS_PER_US);
            at = end - 1;
        } else if (*at != '$') {
            text_add_bytes(out, at, 1);
        } else if (draft->groups[0] != '\0') {
            text_printf(out, ", selector: {%s}", draft->groups);
        }
    }
    text_release(&chosen);
}

static void add_schedule(const struct mixer *mixer, const struct row *row, uint32_t variant,
                         struct text *out)
{
    static const int64_t severities[SPEC_MIX_LEVELS] = {30, 100, 200}; /* percent */
    const int64_t from_ns = mixer->from_ns;
    const int64_t most_ns = (mixer->quiet_from_ns - from_ns) / 3;
    int64_t lasts_ns =
        mixer->timeout_ns * row->lasts / PERCENT * severities[variant % SPEC_MIX_LEVELS] / PERCENT;
    lasts_ns = lasts_ns < most_ns ? lasts_ns : most_ns / NS_PER_US * NS_PER_US;
    if (row->has_schedule) {
        return;
    }
    if (row->is_repair) {
        text_add(out, ", at: ");
        add_duration(out, mixer->quiet_from_ns - 1);
        return;
    }
    if (row->every > 0) {
        text_add(out, ", every: {mean: ");
        add_duration(out, (mixer->timeout_ns * row->every) << (variant / SPEC_MIX_LEVELS));
        text_add(out, "}");
    }
    if (row->lasts > 0) {
        text_add(out, ", duration: {min: ");
        add_duration(out, row->aim == AIM_STEP ? lasts_ns / 2 : 0);
        text_add(out, ", max: ");
        add_duration(out, lasts_ns);
        text_add(out, "}");
    }
    text_add(out, ", between: [");
    add_duration(out, from_ns);
    text_add(out, ", ");
    /* A trigger or a grace period may add up to one timeout. */
    add_duration(out, mixer->quiet_from_ns - lasts_ns - mixer->timeout_ns);
    text_add(out, "]");
}

static const char *write_variant(const struct mixer *mixer, const struct draft *draft,
                                 uint32_t variant)
{
    const bool has_groups = draft->groups[0] != '\0';
    const bool has_others = draft->selector[0] != '\0';
    struct text text;
    text_init(&text);
    text_printf(&text, "{name: " SPEC_MIX_PREFIX "%s, ", draft->row.name);
    add_keys(mixer, draft, variant, &text);
    if (has_groups || has_others) {
        text_printf(&text, ", selector: {%s%s%s}", draft->groups,
                    has_groups && has_others ? ", " : "", draft->selector);
    }
    add_schedule(mixer, &draft->row, variant, &text);
    text_add(&text, "}");
    return text_finish(&text, mixer->build->arena);
}

/* Adds the fault. NULL: it does not apply to this system, and `why` has the reader's message. */
static struct spec_mixed *add_fault(struct mixer *mixer, const struct draft *draft,
                                    const char **why)
{
    struct build build = *mixer->build;
    struct spec_mixed *mixed = arena_alloc(build.arena, sizeof(*mixed));
    struct diag diag;
    diag_init(&diag);
    build.diag = &diag;
    mixed->set = draft->row.set != NULL ? draft->row.set : draft->row.name;
    mixed->is_for_races = draft->row.like != NULL && draft->row.seeds.period == 0;
    mixed->seeds = draft->row.seeds;
    for (uint32_t i = 0; i < SPEC_MIX_VARIANTS && diag.count + diag.warning_count == 0; i++) {
        mixed->texts[i] = write_variant(mixer, draft, i);
        const struct yaml_node *node =
            schema_complete(&fault_object, yaml_parse_own(mixed->texts[i], build.arena), "faults",
                            SCHEMA_FILL_ALL, build.arena, &diag);
        build_fault(&build, view_of(&fault_object, node), &mixed->variants[i]);
        mixed->variants[i].is_swarm = true;
        mixed->variants[i].mixed = mixed;
        mixed->variants[i].place = mixer->view.node->place;
    }
    if (diag.count + diag.warning_count > 0) {
        *why = arena_strdup(build.arena, (diag.count > 0 ? diag.entries : diag.warnings)->text);
        mixed = NULL;
    } else {
        vec_append(&mixer->faults, &mixed->variants[SPEC_MIX_VARIANTS / 2]);
    }
    diag_release(&diag);
    return mixed;
}

/* --------------------------------------------------------------------------------------- faults */

static bool lists(struct view view, const char *key, const char *word)
{
    bool is_found = false;
    for (uint32_t i = 0; i < view_count(view, key); i++) {
        is_found |= strcmp(view_item_text(view, key, i), word) == 0;
    }
    return is_found;
}

/* True for the groups that a selector leaves out unless it names them. */
static bool is_left_out(const struct spec_group *group)
{
    return spec_is_client_group(group) || spec_is_further_container(group);
}

static bool tolerates(const struct mixer *mixer, uint32_t entry, const struct row *kind)
{
    const struct view model = mixer->models[entry];
    if (view_has(model, "tolerates") && lists(model, "tolerates", kind->kind)) {
        return true;
    }
    return !is_left_out(group_of(mixer, entry)) && !mix_is_one_shot(group_of(mixer, entry)) &&
           (lists(mixer->view, "add", kind->kind) ||
            (kind->is_default && !view_has(model, "tolerates")));
}

static bool is_aimed_at(const struct row *row, const struct spec_group *group)
{
    if (row->aim == AIM_INSTALLER) {
        return group->model != NULL && mix_reports_installs(group->model);
    }
    if (row->aim == AIM_POD) {
        const struct spec_controller controller = spec_controller_of(spec_part(group, 0));
        return spec_is_pod(spec_part(group, 0)) && spec_can_roll_out(&controller);
    }
    if (row->aim == AIM_REPLICA) {
        return group->count > 1;
    }
    if (row->aim == AIM_PROGRAM || row->aim == AIM_STEP || row->aim == AIM_PROGRAM_LOADS ||
        row->aim == AIM_MODEL) {
        return spec_runs_programs(group) == (row->aim != AIM_MODEL);
    }
    return row->aim != AIM_PLUGIN || strpbrk(group->model_name, "/.") != NULL;
}

static bool is_meant_for(const struct mixer *mixer, uint32_t entry, const struct row *kind,
                         const struct row *row)
{
    bool is_meant =
        tolerates(mixer, entry, kind) && is_aimed_at(row, group_of(mixer, entry)) &&
        (!row->aims_at_storage || view_number(mixer->models[entry], "aimsAtStorage", 1) == 1);
    for (uint32_t i = 0; row->also != NULL && i < ARRAY_COUNT(rows); i++) {
        if (rows[i].kind != NULL && strcmp(rows[i].kind, row->also) == 0) {
            is_meant &= tolerates(mixer, entry, &rows[i]) && !mix_skips(mixer->build, row->also);
        }
    }
    return is_meant;
}

/* The variant selects one of the first three nodes of each group. */
static void add_replica_row(struct mixer *mixer, const struct row *kind, const struct row *row)
{
    struct build *build = mixer->build;
    const char *names = "";
    for (uint32_t i = 0; i < build->entry_count; i++) {
        const struct spec_group *group = group_of(mixer, i);
        if (is_meant_for(mixer, i, kind, row)) {
            names =
                arena_printf(build->arena, "%s%s(%s|%s|%s)", names, *names == '\0' ? "" : ", ",
                             build->node_names[group->first], build->node_names[group->first + 1],
                             build->node_names[group->first + 2 % group->count]);
        }
    }
    struct draft draft = {.row = *row, .groups = "", .selector = ""};
    const char *why = NULL;
    draft.row.keys = arena_printf(build->arena, "%s, selector: {node: [%s]}", row->keys, names);
    add_fault(mixer, &draft, &why);
}

/* Starts the names of an entry's own faults. They allow fewer characters than a group's name. */
static const char *prefix_of(const struct mixer *mixer, uint32_t entry)
{
    const char *name = mixer->build->entries[entry].name;
    char plain[SCHEMA_NAME_BYTES];
    schema_make_name(name, plain);
    const bool is_plain =
        schema_read(schema_key_of(&fault_object, "name"), name, &(int64_t){0}, NULL);
    return mixer->build->entry_count > 1
               ? arena_printf(mixer->build->arena, "%s-", is_plain ? name : plain)
               : "";
}

/* A minority or a bridge among all services would rarely be one within a cluster. So each cluster
 * gets such a fault of its own. False: the entry shares the row's fault with the others. */
static bool add_cluster_row(struct mixer *mixer, uint32_t entry, const struct row *row)
{
    struct build *build = mixer->build;
    if (!build->entries[entry].is_cluster || build->entry_count == 1 ||
        (strstr(row->keys, "mode: minority") == NULL && strstr(row->keys, "shape:") == NULL)) {
        return false;
    }
    struct draft draft = {.row = *row,
                          .groups =
                              arena_printf(build->arena, "group: %s", build->entries[entry].name),
                          .selector = ""};
    const char *why = NULL;
    draft.row.set = row->set != NULL ? row->set : row->name;
    draft.row.name = arena_printf(build->arena, "%s%s", prefix_of(mixer, entry), row->name);
    return add_fault(mixer, &draft, &why) != NULL;
}

static void add_row(struct mixer *mixer, const struct row *kind, const struct row *row)
{
    struct build *build = mixer->build;
    const char *names = "";
    bool is_everyone = true;
    bool is_led = false;
    bool has_programs = false;
    for (uint32_t i = 0; i < build->entry_count; i++) {
        const struct spec_group *group = group_of(mixer, i);
        const bool is_meant = is_meant_for(mixer, i, kind, row) && !add_cluster_row(mixer, i, row);
        is_everyone &= is_meant != is_left_out(group);
        if (is_meant) {
            names = arena_printf(build->arena, "%s%s%s", names, names[0] == '\0' ? "" : ", ",
                                 build->entries[i].name);
            is_led |= mix_has_leader(group);
            has_programs |= spec_runs_programs(group);
        }
    }
    const bool needs_leader = row->aim == AIM_LEADER || strstr(row->keys, "event: leader") != NULL;
    if (names[0] == '\0' || (needs_leader && !is_led) ||
        (row->aim == AIM_TCP && !has_programs && !build->spec->link_default.is_tcp)) {
        return;
    }
    if (row->aim == AIM_REPLICA) {
        add_replica_row(mixer, kind, row);
        return;
    }
    is_everyone |=
        build->entry_count == 1 || row->aim == AIM_LOADS || row->aim == AIM_PROGRAM_LOADS;
    const bool is_triggered = row->aim == AIM_NEW_LEADER || row->aim == AIM_SOURCE ||
                              row->aim == AIM_STEP || row->aim == AIM_INSTALLER;
    const bool is_on_leader = row->aim == AIM_LEADER || (row->aim == AIM_LEADER_OR_ANY && is_led);
    const struct draft draft = {
        .row = *row,
        .groups = is_everyone ? "" : arena_printf(build->arena, "group: [%s]", names),
        .selector = is_triggered   ? "as: event"
                    : is_on_leader ? "role: leader"
                                   : "",
    };
    const char *why = NULL;
    add_fault(mixer, &draft, &why);
}

/* A restart is needed only if the system gets the fault that it repairs. */
static bool is_needed(const struct mixer *mixer, const struct row *row)
{
    bool is_found = !row->is_repair || row->set[0] == '\0';
    for (uint32_t i = 0; i < mixer->faults.count && !is_found; i++) {
        const struct spec_fault *fault = vec_at(&mixer->faults, i);
        is_found = fault->mixed != NULL && strcmp(fault->mixed->set, row->set) == 0;
    }
    return is_found;
}

static void add_rows(struct mixer *mixer)
{
    const struct row *kind = &rows[0];
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        const struct row *row = &rows[i];
        if (row->kind != NULL) {
            kind = row;
            continue;
        }
        const bool is_kind_skipped = is_skipped(mixer, kind->kind);
        if (!is_skipped(mixer, row->name) && !is_kind_skipped && row->like == NULL &&
            is_needed(mixer, row)) {
            add_row(mixer, kind, row);
        }
    }
}

/* ---------------------------------------------------------------------------------------- races */

static const struct row *kind_of(const char *fault)
{
    const struct row *kind = &rows[0];
    for (const struct row *row = rows; row->kind != NULL || strcmp(row->name, fault) != 0; row++) {
        ASSERT(row + 1 < rows + ARRAY_COUNT(rows));
        kind = row->kind != NULL ? row : kind;
    }
    return kind;
}

static bool skips_fault(const struct mixer *mixer, const char *fault)
{
    return mix_skips(mixer->build, fault) || mix_skips(mixer->build, kind_of(fault)->kind);
}

/* These faults come last, because stored results identify the others by their index. An outage test
 * has few seeds, and needs them all for its outages. */
static void add_races(struct mixer *mixer)
{
    struct build *build = mixer->build;
    struct spec_mix *mix = mixer->mix;
    const struct row *kind = kind_of("race-pauses");
    const uint32_t first = mixer->faults.count;
    if (build->spec->outage != NULL || mix_skips(build, kind->kind)) {
        return;
    }
    for (const struct row *row = rows; row < rows + ARRAY_COUNT(rows); row++) {
        if (row->like != NULL && row->aim != AIM_STEP && row->plan == PLAN_NONE &&
            !skips_fault(mixer, row->name) && !skips_fault(mixer, row->like)) {
            add_row(mixer, kind, row);
        }
    }
    if (mixer->faults.count > first) {
        mix->race_period = first > build->spec->fault_count ? SPEC_MIX_RACE_PERIOD : 1;
    }
    for (uint32_t i = 0; i < build->entry_count; i++) {
        const struct spec_group *group = group_of(mixer, i);
        if (!spec_runs_programs(group)) {
            continue;
        }
        if (tolerates(mixer, i, kind)) {
            mix_vary_cpus(build, mix, mixer->models[i], i);
        } else if (view_count(mixer->models[i], "tolerates") > 0) {
            mix->omits_races = mix->race_period == 0 && build->spec->load_count > 0;
        }
    }
}

/* A client program that must tolerate faults is an application too. */
static bool has_calls(const struct mixer *mixer)
{
    bool has_any = spec_has_several_services(mixer->build->spec);
    for (uint32_t i = 0; i < mixer->build->entry_count; i++) {
        has_any |= spec_is_client_group(group_of(mixer, i)) &&
                   view_count(mixer->models[i], "tolerates") > 0;
    }
    return has_any;
}

/* An outage test has no step seeds, and aims its ordinary faults. */
static void add_steps(struct mixer *mixer)
{
    const uint32_t first = mixer->faults.count;
    for (const struct row *row = rows; row < rows + ARRAY_COUNT(rows); row++) {
        if (row->seeds.period > 0 && has_calls(mixer) && mixer->build->spec->outage == NULL &&
            !skips_fault(mixer, row->name) && !skips_fault(mixer, row->like)) {
            add_row(mixer, kind_of(row->like), row);
        }
    }
    mixer->mix->has_step_seeds = mixer->faults.count > first;
}

/* With a single group, the other faults of this kind suffice. */
static void add_for_each_group(struct mixer *mixer, const struct row *row)
{
    struct build *build = mixer->build;
    uint32_t count = 0;
    for (uint32_t i = 0; i < build->entry_count; i++) {
        count += is_meant_for(mixer, i, kind_of(row->like), row);
    }
    for (uint32_t i = 0; i < build->entry_count && count > 1; i++) {
        struct draft draft = {*row, arena_printf(build->arena, "group: %s", build->entries[i].name),
                              ""};
        draft.row.set = row->name;
        draft.row.name = arena_printf(build->arena, "%s%s", prefix_of(mixer, i), row->name);
        if (is_meant_for(mixer, i, kind_of(row->like), row)) {
            add_fault(mixer, &draft, &(const char *){NULL});
        }
    }
}

static void add_planned(struct mixer *mixer, struct row row)
{
    struct build *build = mixer->build;
    const struct spec_outage *outage = build->spec->outage;
    const struct mix_setting setting = {
        build->spec, mixer->from_ns, mixer->quiet_from_ns, has_calls(mixer),
        .may_prolong = outage != NULL && outage->is_automatic && !view_has(mixer->view, "quiet")};
    const struct mix_plan plan = mix_plan_of(row.plan, &setting, build->arena);
    const uint32_t first = mixer->faults.count;
    row.seeds = plan.seeds;
    row.has_schedule = plan.schedule != NULL;
    row.keys =
        row.has_schedule ? arena_printf(build->arena, "%s, %s", row.keys, plan.schedule) : row.keys;
    if (row.seeds.period == 0 || skips_fault(mixer, row.name) || skips_fault(mixer, row.like)) {
        return;
    }
    if (row.plan == PLAN_EACH_GROUP) {
        add_for_each_group(mixer, &row);
    } else {
        add_row(mixer, kind_of(row.like), &row);
    }
    if (row.plan >= PLAN_LONG_STALL && mixer->faults.count > first) {
        mixer->mix->long_seeds |= 1U << row.seeds.remainder;
    }
    mixer->mix->has_reset_seeds |=
        row.plan == PLAN_RESETS && outage == NULL && mixer->faults.count > first;
}

/* ----------------------------------------------------------------------------- operator actions */

/* Reads `unless` into `mixed`. False: the action is never safe with these options. */
static bool read_unless(struct mixer *mixer, uint32_t entry, struct view action,
                        struct spec_mixed *mixed)
{
    struct build *build = mixer->build;
    const struct spec_group *group = group_of(mixer, entry);
    const char *text = view_text(action, "unless");
    if (text == NULL) {
        return true;
    }
    const char *name = arena_strndup(build->arena, text, strcspn(text, "="));
    const uint32_t option = mix_find_option(group->model, name);
    if (strchr(text, '=') == NULL || option == group->model->option_count) {
        build_complain(build, action, "unless", MISTAKE_INVALID_VALUE,
                       "write 'unless: OPTION=VALUE' with an option of the model '%s'",
                       group->model->name);
        return false;
    }
    mixed->unless_value = strchr(text, '=') + 1;
    for (uint32_t i = 0; i < build->spec->mix->varied_count; i++) {
        const struct spec_varied *varied = &build->spec->mix->varied[i];
        if (varied->first_group == build->entries[entry].first && strcmp(varied->name, name) == 0) {
            mixed->unless = varied;
            return true;
        }
    }
    const struct yaml_node *value = yaml_find(view_node(build_entry_view(build, entry), "options"),
                                              group->model->options[option].name);
    value = strchr(name, '.') == NULL ? value : yaml_find(value, strchr(name, '.') + 1);
    return value == NULL || value->text == NULL || strcmp(value->text, mixed->unless_value) != 0;
}

static void add_action(struct mixer *mixer, uint32_t entry, struct view action, const char *set)
{
    struct build *build = mixer->build;
    struct arena *arena = build->arena;
    const char *signal = view_text(action, "signal");
    const char *role = view_text(action, "role");
    const char *group = build->entries[entry].name;
    const char *prefix = prefix_of(mixer, entry);
    const int64_t value = view_number(action, "value", -1);
    const uint32_t nodes = group_of(mixer, entry)->count;
    const int64_t last = nodes < ACTION_NODES_MAX ? nodes : ACTION_NODES_MAX;
    struct spec_mixed condition = {0};
    if (!read_unless(mixer, entry, action, &condition)) {
        return;
    }
    for (int64_t i = 1; i <= (value == SCHEMA_WORD ? last : 1); i++) {
        const char *number =
            value < 0 ? NULL : arena_printf(arena, "%" PRId64, value == SCHEMA_WORD ? i : value);
        const struct draft draft = {
            .row = {.name = arena_printf(arena, "%s%s%s%s", prefix, signal, number ? "-" : "",
                                         number ? number : ""),
                    .set = arena_printf(arena, "%s%s", prefix, set),
                    .keys = arena_printf(arena, "kind: AppChaos, signal: %s%s%s", signal,
                                         number ? ", value: " : "", number ? number : ""),
                    .every = (uint32_t)view_number(action, "every", 1),
                    .lasts = PERCENT}, /* for which a node that exits stays down */
            .groups = build->entry_count > 1 ? arena_printf(arena, "group: %s", group) : "",
            .selector = role != NULL ? arena_printf(arena, "role: %s", role) : "",
        };
        const char *why = NULL;
        struct spec_mixed *mixed = add_fault(mixer, &draft, &why);
        if (mixed == NULL) {
            build_complain(build, action, "signal", MISTAKE_UNSUPPORTED_BY_MODEL, "%s", why);
            return;
        }
        mixed->unless = condition.unless;
        mixed->unless_value = condition.unless_value;
    }
}

static void add_actions(struct mixer *mixer, uint32_t entry)
{
    const struct spec_group *group = group_of(mixer, entry);
    for (uint32_t i = 0; i < view_count(mixer->models[entry], "actions"); i++) {
        const struct view action = view_item(mixer->models[entry], "actions", i);
        const char *signal = view_text(action, "signal");
        const char *set = view_has(action, "name") ? view_text(action, "name") : signal;
        const struct sq_signal *declared = spec_signal(group->model, signal);
        bool is_off = declared != NULL && !spec_has_effect(group->model, group->options, declared);
        is_off |= is_skipped(mixer, signal);
        is_off |= is_skipped(mixer, set);
        if (!is_off && !mix_skips(mixer->build, "actions")) {
            add_action(mixer, entry, action, set);
        }
    }
}

/* ---------------------------------------------------------------------------------------- whole */

/* 0: the fault model has none. */
static int64_t declared_timeout(const struct mixer *mixer, uint32_t entry)
{
    struct build *build = mixer->build;
    const struct sq_model *model = group_of(mixer, entry)->model;
    const char *text = view_text(mixer->models[entry], "timeout");
    const uint32_t option = text == NULL ? 0 : mix_find_option(model, text);
    int64_t ns = 0;
    if (text == NULL || schema_read(schema_key_of(&mix_object, "timeout"), text, &ns, NULL)) {
        return ns;
    }
    if (option == model->option_count || model->options[option].type != SQ_OPTION_DURATION) {
        build_complain(build, mixer->models[entry], "timeout", MISTAKE_INVALID_VALUE,
                       "'%s' is neither a duration from 100us to 1h nor an option with a duration",
                       text);
        return 0;
    }
    return spec_mix_largest(build->spec, build->entries[entry].first, option);
}

/* False after an error message. */
static bool read_times(struct mixer *mixer)
{
    const struct run_spec *spec = mixer->build->spec;
    int64_t timeout_ns = 0;
    for (uint32_t i = 0; i < mixer->build->entry_count; i++) {
        const int64_t own_ns = declared_timeout(mixer, i);
        timeout_ns = own_ns > timeout_ns ? own_ns : timeout_ns;
    }
    timeout_ns = timeout_ns == 0 ? NS_PER_S : timeout_ns < HOUR ? timeout_ns : HOUR;
    timeout_ns = view_number(mixer->view, "timeout", timeout_ns);
    const int64_t third_ns = spec->limit_ns / 3 / NS_PER_MS * NS_PER_MS;
    int64_t quiet_ns = QUIET_TIMEOUTS * timeout_ns;
    quiet_ns = quiet_ns < third_ns ? quiet_ns : third_ns;
    mixer->from_ns = spec->warmup_ns;
    if (spec->outage != NULL) { /* its check needs requests before and after the faults */
        mixer->from_ns += OUTAGES_CALM_NS;
        quiet_ns = spec->outage->within_ns + OUTAGES_CALM_NS;
    }
    mixer->quiet_from_ns = spec->limit_ns - view_number(mixer->view, "quiet", quiet_ns);
    int64_t most_ns = (mixer->quiet_from_ns - mixer->from_ns) / FAULT_TIMEOUTS_MIN;
    most_ns -= most_ns % (most_ns > NS_PER_MS ? NS_PER_MS : NS_PER_US);
    mixer->timeout_ns = timeout_ns < most_ns ? timeout_ns : most_ns;
    if (mixer->timeout_ns < PERCENT * NS_PER_US) {
        build_complain(mixer->build, mixer->view, "quiet", MISTAKE_RUN_TOO_SHORT,
                       "the warm-up and the quiet period leave no time for faults: raise "
                       "'time.limit', or shorten 'time.warmup' or 'faultMix.quiet'");
        return false;
    }
    if (view_has(mixer->view, "timeout") && mixer->timeout_ns < timeout_ns) {
        const struct yaml_node *node = view_node(mixer->view, "timeout");
        char text[UNITS_BYTES];
        diag_warn(mixer->build->diag, node->place, node->width, MISTAKE_RUN_TOO_SHORT,
                  "the fault mix uses a timeout of only %s, a tenth of the time between the "
                  "warm-up and the quiet period: raise 'time.limit'",
                  units_format_duration(mixer->timeout_ns, text, sizeof(text)));
    }
    return true;
}

static void check_skipped(struct mixer *mixer)
{
    struct build *build = mixer->build;
    is_skipped(mixer, "actions");
    is_skipped(mixer, "options");
    for (uint32_t i = 0; i < build->entry_count; i++) {
        const struct sq_model *model = group_of(mixer, i)->model;
        const struct yaml_node *options = view_node(mixer->models[i], "options");
        for (uint32_t k = 0; k < model->option_count; k++) {
            is_skipped(mixer, model->options[k].name);
        }
        for (uint32_t k = 0; options != NULL && k < options->count; k++) {
            is_skipped(mixer, options->keys[k]->text);
        }
    }
    for (uint32_t i = 0; i < view_count(mixer->view, "skip"); i++) {
        const struct yaml_node *node = view_node(mixer->view, "skip")->items[i];
        const char *nearest =
            text_nearest(node->text, (const char *const *)mixer->words.items, mixer->words.count);
        if (nearest == NULL || strcmp(nearest, node->text) != 0) {
            diag_error(
                build->diag, node->place, node->width, err_suggest(MISTAKE_UNKNOWN_VALUE, nearest),
                "skip: the fault mix has no fault, operator action or option '%s'%s", node->text,
                nearest == NULL ? "" : arena_printf(build->arena, "; did you mean '%s'?", nearest));
        }
    }
}

/* Random streams and results identify a fault by its name. */
static void check_names(const struct mixer *mixer, uint32_t first)
{
    const struct run_spec *spec = mixer->build->spec;
    for (uint32_t i = first; i < spec->fault_count; i++) {
        for (uint32_t k = 0; k < i; k++) {
            if (strcmp(spec->faults[i].name, spec->faults[k].name) == 0) {
                build_complain(mixer->build, mixer->view, NULL, MISTAKE_DUPLICATE_NAME,
                               "two faults have the name '%s': rename or remove one of them",
                               spec->faults[i].name);
            }
        }
    }
    if (spec->fault_count == first) {
        build_complain(mixer->build, mixer->view, NULL, MISTAKE_EMPTY_FAULT_MIX,
                       "the fault mix has no faults for this system: skip fewer, or list some "
                       "under 'faultMix.add'");
    }
}

void build_mix(struct build *build)
{
    struct run_spec *spec = build->spec;
    struct mixer mixer = {.build = build, .view = view_at(build->root, "faultMix")};
    const struct view system = view_at(build->root, "system");
    if (view_has(system, "groups") && view_has(system, "faultModel")) {
        build_complain(build, system, "faultModel", MISTAKE_MISPLACED_KEY,
                       "'faultModel' must be set in each group when the system has 'groups'");
    }
    if (view_number(mixer.view, "enabled", 0) == 0 || build->diag->count > 0) {
        return;
    }
    mixer.models = arena_alloc_array(build->arena, build->entry_count, sizeof(*mixer.models));
    for (uint32_t i = 0; i < build->entry_count; i++) {
        if (group_of(&mixer, i)->model->abi_version == 0) {
            return; /* a placeholder for a model that is not loaded */
        }
        mixer.models[i] = mix_fault_model(build, i);
    }
    spec->mix = mixer.mix = build_mix_options(build, mixer.models);
    if (!read_times(&mixer)) {
        return;
    }
    const uint32_t first = spec->fault_count;
    vec_init(&mixer.faults, sizeof(struct spec_fault), UINT32_MAX);
    vec_init(&mixer.words, sizeof(const char *), UINT32_MAX);
    for (uint32_t i = 0; i < first; i++) {
        vec_append(&mixer.faults, &spec->faults[i]);
    }
    add_rows(&mixer);
    for (uint32_t i = 0; i < build->entry_count; i++) {
        add_actions(&mixer, i);
    }
    add_races(&mixer);
    add_steps(&mixer);
    for (enum plan_kind plan = PLAN_NONE + 1; plan <= PLAN_LONG_PARTITION; plan++) {
        for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
            if (rows[i].plan == plan) {
                add_planned(&mixer, rows[i]);
            }
        }
    }
    spec->fault_count = mixer.faults.count;
    vec_push(&mixer.faults); /* the array is never empty */
    spec->faults =
        arena_memdup(build->arena, mixer.faults.items, mixer.faults.count * sizeof(*spec->faults));
    check_skipped(&mixer);
    check_names(&mixer, first);
    vec_release(&mixer.faults);
    vec_release(&mixer.words);
}
