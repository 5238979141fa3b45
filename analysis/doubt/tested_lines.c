/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The lines under "Tested". Each states what the runs were seen to do, summed over all cells. */
#include "analysis/check/evidence.h"
#include "analysis/doubt/interference.h"
#include "analysis/doubt/tested_part.h"
#include "analysis/outcome/action_nouns.h"
#include "analysis/outcome/tested.h"
#include "analysis/recovery/recovery_review.h"
#include "sim/base/map.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/lookup.h"
#include "sim/spec/mix.h"
#include "sim/spec/node_names.h"
#include "sim/spec/site.h"
#include "sim/spec/step.h"
#include "sim/spec/verdict.h"

#include <string.h>

#define ITEMS_MAX        4 /* in one line */
#define ACTIONS_MAX      64
#define EXPIRIES_PER_RUN 3 /* a shorter run has hardly room for a pause that outlasts one */

/* Collects "a, b, c and 2 more". */
struct listing {
    struct arena *arena;
    const char *text;
    uint32_t count;
};

static void add_item(struct listing *listing, const char *item)
{
    if (listing->count++ < ITEMS_MAX) {
        item = arena_one_line(listing->arena, item);
        listing->text = listing->count == 1
                            ? item
                            : arena_printf(listing->arena, "%s, %s", listing->text, item);
    }
}

static const char *text_of_listing(const struct listing *listing)
{
    return listing->count <= ITEMS_MAX ? listing->text
                                       : arena_printf(listing->arena, "%s and %u more",
                                                      listing->text, listing->count - ITEMS_MAX);
}

static void add_line(struct testing *testing, const char *topic, const struct listing *listing)
{
    if (listing->count > 0) {
        judging_observation(testing->judging, topic, text_of_listing(listing));
    }
}

static long long sum_metric(struct judging *judging, const char *name)
{
    return query_sum(
        query_select(judging->query, OUTCOME_WHOLE,
                     "SELECT r.cell_id, CAST(total(m.value) AS INTEGER) FROM run r CROSS JOIN "
                     "metric m ON m.run_id=r.run_id AND m.name='%s' GROUP BY 1",
                     name));
}

static const char *plural(int64_t count)
{
    return count == 1 ? "" : "s";
}

/* ------------------------------------------------------------------------------------ requests */

static void describe_requests(struct testing *testing)
{
    const struct outcome *outcome = testing->judging->outcome;
    const int64_t keys = sum_metric(testing->judging, EVIDENCE_METRIC_READ_BACK);
    const int64_t warmup_ns = testing->judging->asked->cells[0].spec->warmup_ns;
    char warmup[32];
    long long offered = 0;
    long long succeeded = 0;
    long long attempts = 0;
    bool starts_slowly = false;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        offered += outcome->cells[i].offered;
        succeeded += outcome->cells[i].ok;
        attempts += outcome->cells[i].attempts;
        starts_slowly |= testing->judging->figures->cells[i].warmup_ns > 0;
    }
    if (offered == 0) {
        return;
    }
    const char *text = arena_printf(testing->arena, "%lld of %lld succeeded", succeeded, offered);
    if (warmup_ns > 0) {
        text = arena_printf(testing->arena, "%s after a warm-up of %s", text,
                            units_format_duration(warmup_ns, warmup, sizeof(warmup)));
    }
    if (attempts > offered) {
        text = arena_printf(testing->arena, "%s, in %lld attempts", text, attempts);
    }
    if (succeeded < offered) {
        text = arena_printf(testing->arena, "%s (most frequent error: %s)", text,
                            outcome_commonest_error(outcome->cells, outcome->cell_count));
    }
    if (succeeded < offered && starts_slowly) {
        text = arena_printf(testing->arena, "%s; the system was still starting", text);
    }
    if (keys > 0) {
        text = arena_printf(testing->arena, "%s; %lld key%s read back at the end", text,
                            (long long)keys, keys == 1 ? " was" : "s were");
    }
    judging_observation(testing->judging, "requests", text);
}

/* -------------------------------------------------------------------------------------- faults */

struct action {
    const char *name;
    int64_t injections;
    int64_t longest_ns; /* INT64_MAX: one lasted until the end */
    int64_t shortest_ns;
    int64_t start_ns; /* -1: the injections differ in it */
    int64_t factor;   /* of a scaled load, in millionths; 0: none, or they differ */
    bool has_tested;
};

struct actions {
    struct action items[ACTIONS_MAX];
    uint32_t count;
    bool has_race_search; /* a stall has paused threads at places that the seed chose */
};

/* The repairs of the mix are no faults, and a fault without effect has tested nothing. */
static bool has_tested(const struct judging *judging, const struct spec_fault *fault,
                       const char *name)
{
    return fault == NULL ||
           (!spec_mix_is_repair(fault) && judging_has_effect(judging, "fault", name));
}

/* cell, name, action, injections, the longest, whether one had no end, the shortest, the first
 * and the last start */
static void take_action(struct judging *judging, struct actions *actions,
                        const struct query_rows *row)
{
    const struct results_value *values = row->values;
    const struct spec_fault *fault =
        spec_find_fault(judging->asked->cells[row->cell].spec, values[1].text);
    uint32_t index = 0;
    const bool is_effective = has_tested(judging, fault, values[1].text);
    /* The list of injected faults has one total for each action of the mix. */
    if (!is_effective && (fault->mixed == NULL || spec_mix_is_repair(fault))) {
        return;
    }
    actions->has_race_search |=
        is_effective && fault != NULL && fault->has_pauses && fault->pause_place_count == 0;
    while (index < actions->count && strcmp(actions->items[index].name, values[2].text) != 0) {
        index++;
    }
    if (index == ACTIONS_MAX) {
        return;
    }
    struct action *action = &actions->items[index];
    const int64_t factor =
        fault != NULL && fault->action == SPEC_ACTION_SCALE ? (int64_t)fault->factor : 0;
    if (index == actions->count) {
        *action = (struct action){.name = query_text(judging->query, values[2].text),
                                  .shortest_ns = INT64_MAX,
                                  .start_ns = values[7].integer,
                                  .factor = factor};
        actions->count++;
    }
    if (action->start_ns != values[7].integer || action->start_ns != values[8].integer) {
        action->start_ns = -1;
    }
    action->factor = action->factor == factor ? factor : 0;
    action->shortest_ns = min_i64(action->shortest_ns, values[6].integer);
    action->has_tested |= is_effective;
    action->injections += values[3].integer;
    action->longest_ns =
        max_i64(action->longest_ns, values[5].integer != 0 ? INT64_MAX : values[4].integer);
}

/* Faults that take a node away come first, then the more frequent ones. */
static int compare_actions(const void *left, const void *right)
{
    static const char outages[] = " kill power-loss partition pause ";
    const struct action *a = left;
    const struct action *b = right;
    const bool a_is_outage = strstr(outages, a->name) != NULL;
    const bool b_is_outage = strstr(outages, b->name) != NULL;
    return a_is_outage != b_is_outage       ? b_is_outage - a_is_outage
           : a->injections != b->injections ? (a->injections < b->injections ? 1 : -1)
                                            : strcmp(a->name, b->name);
}

static const char *rounded_text(struct arena *arena, int64_t ns)
{
    const int64_t step_ns = ns >= NS_PER_S ? NS_PER_S / 10 : NS_PER_MS;
    char text[UNITS_BYTES];
    return arena_strdup(
        arena, units_format_duration((ns + step_ns / 2) / step_ns * step_ns, text, sizeof(text)));
}

/* "load ×3 at 20s (for 10s)", or "process kill 12 times (longest 2s)" if the times differ. */
static const char *action_text(struct arena *arena, const struct action *action, int64_t runs)
{
    const char *noun = action->factor > 0
                           ? arena_printf(arena, "load ×%g", (double)action->factor / 1e6)
                           : action_noun(action->name);
    const char *when = action->start_ns >= 0 && action->injections == runs
                           ? arena_printf(arena, "at %s", rounded_text(arena, action->start_ns))
                           : arena_printf(arena, "%lld time%s", (long long)action->injections,
                                          plural(action->injections));
    const bool is_even = action->shortest_ns == action->longest_ns;
    const char *length = action->longest_ns == INT64_MAX
                             ? (is_even ? " (until the end)" : " (some until the end)")
                         : action->longest_ns < NS_PER_MS
                             ? ""
                             : arena_printf(arena, " (%s %s)", is_even ? "for" : "longest",
                                            rounded_text(arena, action->longest_ns));
    return arena_printf(arena, "%s %s%s", noun != NULL ? noun : action->name, when, length);
}

/* A rise of a load's own rate has no injection. */
static void add_rises(struct testing *testing, struct listing *listing)
{
    const struct run_spec *spec = testing->judging->asked->cells[0].spec;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_rise rise = spec->loads[i].rise;
        if (spec_load_has_rise(&spec->loads[i]) && testing->judging->asked->cell_count > 1) {
            add_item(listing, arena_printf(testing->arena, "rise of '%s'", spec->loads[i].name));
        } else if (spec_load_has_rise(&spec->loads[i])) {
            add_item(listing,
                     arena_printf(testing->arena, "rise of '%s' at %s (for %s)",
                                  spec->loads[i].name, rounded_text(testing->arena, rise.from_ns),
                                  rounded_text(testing->arena, rise.until_ns - rise.from_ns)));
        }
    }
}

static void describe_faults(struct testing *testing)
{
    struct judging *judging = testing->judging;
    struct actions actions = {.count = 0};
    struct listing listing = {.arena = testing->arena};
    struct query_rows row = query_select(
        judging->query, OUTCOME_WHOLE,
        "SELECT r.cell_id, f.name, f.action, count(*), coalesce(max(f.end_ns-f.start_ns), "
        "0), max(f.end_ns IS NULL), coalesce(min(f.end_ns-f.start_ns), %lld), min(f.start_ns), "
        "max(f.start_ns) FROM fault f CROSS JOIN run r USING(run_id) GROUP BY 1, 2, 3",
        (long long)INT64_MAX);
    while (query_next(&row)) {
        take_action(judging, &actions, &row);
    }
    sort_stable(actions.items, actions.count, sizeof(*actions.items), compare_actions);
    for (uint32_t i = 0; i < actions.count; i++) {
        if (actions.items[i].has_tested) {
            add_item(&listing,
                     action_text(testing->arena, &actions.items[i], judging->outcome->runs));
        }
    }
    add_rises(testing, &listing);
    add_line(testing, "faults", &listing);
    if (actions.has_race_search && outcome_is_clean(judging->outcome)) {
        judging_observation(judging, "pauses",
                            "races inside JIT code, system libraries and Go's standard library "
                            "were not tested, except at locks, memcpy and map writes");
    }
}

static bool may_be_killed(const struct run_spec *spec, const struct spec_group *group)
{
    const struct node_set nodes = node_set_range(group->first, group->count);
    bool is_found = false;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        is_found |= fault->mixed != NULL && fault->action == SPEC_ACTION_KILL &&
                    node_set_meets(&fault->selector.nodes, &nodes);
    }
    return is_found;
}

/* The first cell that has the mix, or NULL. */
static const struct run_spec *find_mixed(const struct asked *asked)
{
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        if (asked->cells[i].spec->mix != NULL) {
            return asked->cells[i].spec;
        }
    }
    return NULL;
}

static void describe_kills(struct testing *testing, const struct run_spec *spec)
{
    struct listing spared = {.arena = testing->arena};
    struct map killed;
    map_init(&killed);
    struct query_rows row =
        query_select(testing->judging->query, OUTCOME_WHOLE,
                     "SELECT DISTINCT r.cell_id, f.target FROM fault f CROSS JOIN run r "
                     "USING(run_id) WHERE f.action='kill'");
    while (query_next(&row)) {
        for (const char *at = row.values[1].text; *at != '\0'; at += strspn(at, ",")) {
            map_put(&killed, hash_bytes(at, strcspn(at, ",")), 0);
            at += strcspn(at, ",");
        }
    }
    for (const struct spec_group *group = spec->groups; group < spec->groups + spec->group_count;
         group++) {
        bool was_killed = false;
        for (uint32_t i = group->first; i < group->first + group->count; i++) {
            char room[SPEC_NODE_NAME_SIZE];
            const char *name = spec_node_name(spec, group, i, room);
            was_killed |= map_find(&killed, hash_bytes(name, strlen(name))) != NULL;
        }
        if (!was_killed && may_be_killed(spec, group)) {
            add_item(&spared, group->name);
        }
    }
    map_release(&killed);
    if (spared.count > 0) {
        judging_observation(testing->judging, "kills",
                            arena_printf(testing->arena, "none hit the group%s %s",
                                         plural(spared.count), text_of_listing(&spared)));
    }
}

/* The largest value in the last column of the rows. */
static int64_t largest_of(struct query_rows row)
{
    int64_t largest = 0;
    while (query_next(&row)) {
        largest = max_i64(largest, row.values[1].integer);
    }
    return largest;
}

static void describe_expiry(struct testing *testing, const struct run_spec *spec)
{
    struct judging *judging = testing->judging;
    char text[UNITS_BYTES];
    const int64_t expiry_ns =
        NS_PER_MS *
        largest_of(query_select(
            judging->query, OUTCOME_WHOLE,
            "SELECT r.cell_id, CAST(max(m.value) AS INTEGER) FROM run r CROSS JOIN "
            "metric m ON m.run_id=r.run_id AND m.name='" STEP_METRIC_EXPIRY "' GROUP BY 1"));
    if (expiry_ns == 0 ||
        expiry_ns <
            largest_of(query_select(
                judging->query, OUTCOME_WHOLE,
                "SELECT r.cell_id, coalesce(max(f.end_ns-f.start_ns), 0) FROM fault f CROSS "
                "JOIN run r USING(run_id) WHERE f.action IN ('pause', 'suspend') GROUP BY 1"))) {
        return;
    }
    judging_observation(
        judging, "expiry",
        arena_printf(testing->arena,
                     "no pause outlasted the expiry time of %s in the programs' calls, so the loss "
                     "of a lock was not tested; run more seeds%s",
                     units_format_duration(expiry_ns, text, sizeof(text)),
                     spec->outage == NULL && spec->limit_ns < EXPIRIES_PER_RUN * expiry_ns
                         ? ", and raise time.limit"
                         : ""));
}

/* What chance has left out. A failure matters more. */
static void describe_mix(struct testing *testing)
{
    const struct run_spec *spec = find_mixed(testing->judging->asked);
    if (spec != NULL && spec->group_count > 1 && outcome_is_clean(testing->judging->outcome)) {
        describe_kills(testing, spec);
        describe_expiry(testing, spec);
    }
}

/* The distinct steps with at least this many hits in one run. */
static long long count_steps(struct judging *judging, int hits)
{
    struct map names;
    map_init(&names);
    struct query_rows row = query_select(
        judging->query, OUTCOME_WHOLE,
        "SELECT DISTINCT r.cell_id, m.name FROM run r CROSS JOIN metric m ON m.run_id=r.run_id AND "
        "m.name GLOB '" STEP_METRIC_PREFIX "*' WHERE m.value>=%d",
        hits);
    while (query_next(&row)) {
        map_put(&names, hash_text(row.values[1].text), 0);
    }
    const long long count = names.count;
    map_release(&names);
    return count;
}

/* Each configuration has its own sites. */
static void describe_sites(struct testing *testing)
{
    struct judging *judging = testing->judging;
    long long crashed = 0;
    long long faulty = 0;
    long long all = 0;
    bool is_all_known = true;
    struct query_rows row = query_select(
        judging->query, OUTCOME_WHOLE,
        "SELECT cell_id, sum(is_site AND crashed), sum(is_site AND faulty), sum(is_site), "
        "sum(NOT is_site) FROM (SELECT r.cell_id, m.name<>'" SITE_METRIC_COUNT "' AS is_site, "
        "max(m.value=%d) AS crashed, max(m.value=%d) AS faulty FROM run r CROSS JOIN metric m ON "
        "m.run_id=r.run_id AND m.name GLOB 'site*' AND (m.name='" SITE_METRIC_COUNT "' OR m.name "
        "GLOB '" SITE_METRIC_SEEN "*') GROUP BY r.cell_id, m.name) GROUP BY 1",
        SITE_CRASHED, SITE_DISK_FAULT);
    while (query_next(&row)) {
        crashed += row.values[1].integer;
        faulty += row.values[2].integer;
        all += row.values[3].integer;
        is_all_known = is_all_known && row.values[4].integer > 0;
    }
    if (all == 0) {
        return;
    }
    struct arena *arena = testing->arena;
    judging_observation(
        judging, "sites",
        arena_printf(arena, "crashed at %lld of %s%lld disk site%s%s", crashed,
                     is_all_known ? "" : "at least ", all, plural(all),
                     faulty > 0 ? arena_printf(arena, ", and had disk faults at %lld", faulty)
                                : ""));
}

static void describe_steps(struct testing *testing)
{
    struct judging *judging = testing->judging;
    const long long seen = count_steps(judging, 0);
    if (seen == 0) {
        return;
    }
    const long long hit = count_steps(judging, 1);
    const bool was_idle = hit == 0 && sum_metric(judging, STEP_METRIC_STOPS) > 0 &&
                          sum_metric(judging, STEP_METRIC_BUSY) == 0;
    judging_observation(
        judging, "steps",
        arena_printf(
            testing->arena,
            "faults hit %lld of %lld distinct steps (just before or after a message)%s", hit, seen,
            was_idle ? "; the programs had no request in progress whenever a fault stopped them"
                     : ""));
}

/* The figure is that of the best run of the worst configuration. */
static void describe_recovery(struct testing *testing)
{
    struct judging *judging = testing->judging;
    int64_t percent = 0;
    if (!outcome_is_clean(judging->outcome) || testing->notes.count > 0) {
        return;
    }
    struct query_rows row = query_select(
        judging->query, OUTCOME_WHOLE,
        "SELECT r.cell_id, CAST(min(m.value) AS INTEGER) FROM run r CROSS JOIN metric m ON "
        "m.run_id=r.run_id AND m.name='" RECOVERY_METRIC_UNSEEN
        "' WHERE r.verdict='pass' GROUP BY 1");
    while (query_next(&row)) {
        percent = max_i64(percent, row.values[1].integer);
    }
    if (percent > 0) {
        judging_observation(judging, "recovery",
                            arena_printf(testing->arena,
                                         "a lasting failure of up to %lld%% of a load, or a "
                                         "slowdown by %lld ms, could have gone unseen",
                                         (long long)percent,
                                         (long long)(VERDICT_SLOW_NS / NS_PER_MS)));
    }
}

/* ----------------------------------------------------------------------- checks and thresholds */

static void describe_checks(struct testing *testing)
{
    const struct outcome *outcome = testing->judging->outcome;
    struct listing listing = {.arena = testing->arena};
    for (uint32_t i = 0; i < outcome->check_count; i++) {
        const struct outcome_check *check = &outcome->checks[i];
        const bool is_probe = strcmp(check->topic, "sometimes") == 0;
        if (is_probe && check->runs > 0) {
            add_item(&listing, arena_printf(testing->arena, "%s (hit in %lld run%s)", check->name,
                                            (long long)check->runs, plural(check->runs)));
        } else if (check->comparisons > 0 && check->violated + check->unknown == 0) {
            add_item(&listing,
                     arena_printf(testing->arena, "%s (%lld comparison%s)", check->name,
                                  (long long)check->comparisons, plural(check->comparisons)));
        }
    }
    add_line(testing, "checks", &listing);
}

static void describe_thresholds(struct testing *testing)
{
    const struct judging *judging = testing->judging;
    struct listing listing = {.arena = testing->arena};
    for (uint32_t i = 0; i < judging->claims.count; i++) {
        const struct outcome_claim *claim = vec_at(&judging->claims, i);
        if (claim->kind == OUTCOME_THRESHOLD && claim->status == EXIT_HELD && !claim->is_open &&
            !claim->is_expected) {
            add_item(&listing, arena_printf(testing->arena, "%s (observed %s)", claim->name,
                                            claim->observed));
        }
    }
    if (listing.count > 0 && judging->asked->cell_count > 1) {
        listing = (struct listing){
            .count = 1,
            .text = arena_printf(testing->arena, "%u held in the configurations", listing.count)};
    }
    add_line(testing, "thresholds", &listing);
}

/* ------------------------------------------------------------------------------------ programs */

static struct listing list_tested(const struct testing *testing, enum part_kind kind)
{
    const struct outcome_tested *tested = testing->judging->outcome->tested;
    struct listing listing = {.arena = testing->arena};
    for (uint32_t i = 0; i < tested->part_count; i++) {
        if (tested->parts[i].is_tested && strcmp(tested->parts[i].kind, part_noun(kind)) == 0) {
            add_item(&listing, tested->parts[i].name);
        }
    }
    return listing;
}

static void describe_programs(struct testing *testing)
{
    const struct listing services = list_tested(testing, PART_UNTESTED_SERVICE);
    const struct listing workloads = list_tested(testing, PART_UNFINISHED_WORKLOAD);
    const uint32_t commands = list_tested(testing, PART_UNTESTED_COMMAND).count;
    const uint32_t assertions = list_tested(testing, PART_UNTESTED_ASSERTION).count;
    struct listing tests = {.arena = testing->arena};
    const char *where = testing->judging->outcome->failing > 0 ? "each passing run" : "each run";
    /* A known bug can stop a node of a service in a run that passes, or that was then repeated. */
    bool has_exit = false;
    for (uint32_t i = 0; i < testing->judging->asked->cell_count; i++) {
        has_exit |= testing->judging->figures->cells[i].has_died;
    }
    if (services.count > 0 && !has_exit) {
        const bool has_names =
            testing->judging->asked->cells[0].spec->group_count > 1 || services.count > 1;
        judging_observation(
            testing->judging, "services",
            arena_printf(testing->arena, "%s: running or completed at the end of %s",
                         has_names ? text_of_listing(&services) : "all nodes", where));
    }
    if (workloads.count > 0) {
        add_item(&tests, arena_printf(testing->arena, "the workload%s %s completed",
                                      plural(workloads.count), text_of_listing(&workloads)));
    }
    if (commands > 0) {
        add_item(&tests, arena_printf(testing->arena, "%u test command%s ran to the end", commands,
                                      plural(commands)));
    }
    if (assertions > 0) {
        add_item(&tests, arena_printf(testing->arena, "%u assertion%s reached", assertions,
                                      assertions == 1 ? " was" : "s were"));
    }
    add_line(testing, "tests", &tests);
}

void testing_describe(struct testing *testing)
{
    if (find_mixed(testing->judging->asked) != NULL) {
        testing_describe_operations(testing);
    }
    describe_requests(testing);
    describe_mix(testing);
    describe_faults(testing);
    testing_describe_replicas(testing);
    describe_steps(testing);
    describe_sites(testing);
    describe_recovery(testing);
    describe_checks(testing);
    describe_thresholds(testing);
    describe_programs(testing);
}
