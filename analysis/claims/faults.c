/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Evaluates the effects of faults. A scenario whose fault has no effect passes for the wrong
 * reason, so the campaign is unknown, unless the fault has an effect in another cell of the sweep.
 * The test covers all runs of a cell, and applies only if all of them have fault counts. Runs of an
 * older squall, and runs that died, have none.
 *
 * The scenario is not blamed for random omissions: a fault disabled by the seed, random times, or a
 * percentage that would miss so few items in at least one campaign in a hundred. The same applies
 * to a fault that specifies no change, like the first point of a sweep (loss: 0%).
 *
 * The fault mix is generic, so some of its faults may not apply to a system. These are listed, and
 * the campaign is unknown only if the whole mix had no effect. */
#include "analysis/claims/judging.h"
#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/spec/fault_power.h"
#include "sim/spec/lookup.h"
#include "sim/spec/mix.h"
#include "sim/spec/outage.h"
#include "sim/spec/verdict.h"

#include <math.h>

#define FACTOR_ONE 1000000

/* A fault in all runs of a cell. */
struct effect {
    const struct spec_fault *fault;
    int64_t limit_ns;     /* of each run */
    int64_t counted;      /* runs */
    int64_t changed_runs; /* of these */
    uint64_t passed;
    uint64_t changed;
    enum fault_reach reach;
    struct power_total power;
    int64_t failed_runs; /* runs in which a check failed after it had changed something */
    bool is_retested;    /* a run passed again when its power losses discarded everything */
};

/* The items that a fault counts. */
struct items {
    const char *one;
    const char *many;
};

/* The summary wording of a fault or a kind. sim/spec/fault.def describes the members. */
struct wording {
    struct items items;
    const char *no_items;
    const char *changed;
    const char *unchanged;
};

static const struct wording kind_wording[] = {
#define FAULT_ITEMS(kind, one, many, none)                                                         \
    [SPEC_##kind] = {.items = {(one), (many)}, .no_items = (none)},
#include "sim/spec/fault.def"
};

static const struct wording action_wording[] = {
#define FAULT_EFFECT(action, share, ...) [SPEC_ACTION_##action] = {__VA_ARGS__},
#include "sim/spec/fault.def"
};

/* The wording of the fault's action, with the defaults filled in. */
static struct wording wording_of(const struct spec_fault *fault)
{
    struct wording wording = action_wording[fault->action];
    ASSERT(wording.changed != NULL);
    if (wording.items.one == NULL) {
        wording.items = kind_wording[fault->kind].items;
    }
    if (wording.no_items == NULL) {
        wording.no_items = kind_wording[fault->kind].no_items;
    }
    if (wording.unchanged == NULL) {
        wording.unchanged = "it changed nothing";
    }
    return wording;
}

/* "1 message", "12 messages" */
static const char *count_things(struct judging *judging, const struct spec_fault *fault,
                                uint64_t count)
{
    const struct items items = wording_of(fault).items;
    return arena_printf(&judging->outcome->arena, "%llu %s", (unsigned long long)count,
                        count == 1 ? items.one : items.many);
}

static const char *const actions[] = {
#define FAULT(action, kind, word, ...) [SPEC_ACTION_##action] = (word),
#include "sim/spec/fault.def"
};

/* ------------------------------------------------------------------------------ random misses */

static double share_of_factor(const struct spec_fault *fault)
{
    const bool confines_keys = fault->action == SPEC_ACTION_SCALE && fault->limit > 0;
    return confines_keys ? 1 : fmin(fabs((double)fault->factor / FACTOR_ONE - 1), 1);
}

/* The long-run fraction of the messages. */
static double share_in_bursts(const struct spec_bursts *bursts)
{
    const double turns = (double)bursts->to_bad + (double)bursts->to_good;
    const double bad = turns > 0 ? (double)bursts->to_bad / turns : 0;
    return (bad * (double)bursts->loss_bad + (1 - bad) * (double)bursts->loss_good) /
           (double)RNG_ALWAYS;
}

static double chance(const struct spec_fault *fault)
{
    return (double)fault->probability / (double)RNG_ALWAYS;
}

static double share_lost(const struct spec_fault *fault)
{
    return fault->bursts.loss_bad > 0 ? share_in_bursts(&fault->bursts) : chance(fault);
}

static bool has_delay(const struct spec_fault *fault)
{
    return dist_mean(&fault->delay) > 0;
}

static bool has_skew(const struct spec_fault *fault)
{
    return fault->clock_offset_ns != 0 || fault->clock_drift_ppm != 0;
}

/* The fraction of messages or calls that the fault should change; 0: it requests no change. */
static double share_meant(const struct spec_fault *fault)
{
    switch (fault->action) {
#define FAULT_EFFECT(action, share, ...)                                                           \
    case SPEC_ACTION_##action:                                                                     \
        return (share);
#include "sim/spec/fault.def"
    }
    UNREACHABLE();
}

/* Faults on processes and connections act instantly. All other faults need a duration. */
static bool has_no_length(const struct spec_fault *fault)
{
    const bool is_instant = fault_traits[fault->action].life != FAULT_LIFE_NONE ||
                            fault_traits[fault->action].duration != FAULT_DURATION_NEEDED;
    return !is_instant && !fault->has_no_end && fault->duration.kind == DIST_CONSTANT &&
           fault->duration.a == 0;
}

/* As the first point of a sweep does not. */
static bool asks_for_change(const struct spec_fault *fault)
{
    return share_meant(fault) > 0 && !has_no_length(fault);
}

/* Its time did not come: did the seeds decide that? They did not if its mean interval is longer
 * than its time in all runs together. */
static bool is_drawn(const struct effect *effect)
{
    const struct spec_fault *fault = effect->fault;
    const bool is_repeated = !fault->has_at && fault->when.kind == SPEC_EVENT_NONE;
    const int64_t window_ns = min_i64(fault->until_ns, effect->limit_ns) - fault->from_ns;
    return fault->is_swarm || (is_repeated && fault->every.kind != DIST_CONSTANT &&
                               dist_mean(&fault->every) / effect->counted <= window_ns);
}

/* The probability that a correctly configured fault changes nothing. A burst is one trial for all
 * its messages. */
static double chance_to_miss(const struct spec_fault *fault, uint64_t passed)
{
    const struct spec_bursts *bursts = &fault->bursts;
    const double together = bursts->loss_bad > 0 && bursts->to_good > 0
                                ? (double)RNG_ALWAYS / (double)bursts->to_good
                                : 1;
    return pow(1 - share_meant(fault), (double)passed / together);
}

/* Why a fault that changed nothing says nothing about the scenario; NULL: it does. */
static const char *excuse(struct judging *judging, const struct effect *effect)
{
    const struct spec_fault *fault = effect->fault;
    if (effect->reach == FAULT_WAITED) {
        return is_drawn(effect) ? "was not injected in any run, by random choice" : NULL;
    }
    if (effect->reach == FAULT_DREW_NOBODY) {
        return "its random selection contained no node";
    }
    if (effect->reach < FAULT_BEGAN) {
        return NULL;
    }
    if (effect->reach == FAULT_KEPT_ALIVE) {
        return "dropped nothing, because TCP keepalive probes kept the idle connections open";
    }
    if (!asks_for_change(fault)) {
        return "is configured to change nothing";
    }
    if (effect->passed == 0 || chance_to_miss(fault, effect->passed) < 1.0 / VERDICT_ODDS_ENDED) {
        return NULL;
    }
    return arena_printf(&judging->outcome->arena, "changed none of %s, by chance",
                        count_things(judging, fault, effect->passed));
}

/* ------------------------------------------------------------------------------------- reasons */

/* Explains why the selector matched no node. */
static const char *missing(struct judging *judging, const struct spec_selector *selector)
{
    static const char *const roles[] = {"", "a follower", "a candidate", "a leader"};
    if (selector->as != NULL && strcmp(selector->as, SPEC_AS_EVENT) != 0) {
        return arena_printf(&judging->outcome->arena, "no node affected by '%s' was up",
                            selector->as);
    }
    if (node_set_is_empty(&selector->nodes)) {
        return "its nodes do not exist"; /* they are in other cells of the sweep */
    }
    return selector->role == SQ_ROLE_NONE
               ? "none of its nodes was up"
               : arena_printf(&judging->outcome->arena, "no %s was %s",
                              node_set_is_all(&selector->nodes) ? "node" : "selected node",
                              roles[selector->role]);
}

/* The fault was there, and nothing that it is about. */
static const char *lonely(struct judging *judging, const struct effect *effect)
{
    const struct spec_fault *fault = effect->fault;
    const bool has_path = fault->path != NULL && strcmp(fault->path, "*") != 0;
    struct arena *arena = &judging->outcome->arena;
    if (fault->kind == SPEC_IO_CHAOS && has_path) {
        return effect->reach == FAULT_FOUND_FILE
                   ? arena_printf(arena, "no such call was made on a file '%s'",
                                  arena_one_line(arena, fault->path))
                   : arena_printf(arena, "no file matched '%s'",
                                  arena_one_line(arena, fault->path));
    }
    if (fault->kind == SPEC_TIME_CHAOS && fault->action != SPEC_ACTION_STOP &&
        fault->clock_drift_ppm == 0 && !fault->jumps_monotonic) {
        return "no node read the wall-clock time while the fault shifted it";
    }
    if (fault->packet_bytes_min > 0) {
        return arena_printf(arena, "no packet of at least %lld bytes was sent on its links%s",
                            (long long)fault->packet_bytes_min,
                            fault->port_count > 0 ? " and ports" : "");
    }
    if (fault->port_count > 0) {
        return fault->action == SPEC_ACTION_RESET ? "its links had no open connection to its ports"
                                                  : "no traffic on its links used its ports";
    }
    return wording_of(fault).no_items;
}

/* Things passed by that it left as they were. */
static const char *powerless(struct judging *judging, const struct spec_fault *fault)
{
    struct arena *arena = &judging->outcome->arena;
    if (fault->action == SPEC_ACTION_SIGNAL) {
        return arena_printf(arena,
                            "no node could execute the command '%s' that this fault sends; "
                            "`squall replay --trace text` shows why",
                            arena_one_line(arena, fault->signal));
    }
    if (fault->kind == SPEC_NETWORK_CHAOS && fault->correlation > 0) {
        return "with a correlation, the actual percentage is lower than the configured one";
    }
    return wording_of(fault).unchanged;
}

/* In the words of the scenario: "the event 'fsync: log*, count: 3' never occurred" */
static const char *missing_event(struct judging *judging, const struct spec_event *when)
{
    static const char *const keys[] = {[SPEC_EVENT_PROBE] = "probe",
                                       [SPEC_EVENT_ROLE] = "event",
                                       [SPEC_EVENT_SEEN] = "event",
                                       [SPEC_EVENT_FSYNC] = "fsync",
                                       [SPEC_EVENT_IO] = "io",
                                       [SPEC_EVENT_MESSAGE] = "message",
                                       [SPEC_EVENT_RESTART] = "event",
                                       [SPEC_EVENT_ACKNOWLEDGED] = "event",
                                       [SPEC_EVENT_DISK_ERROR] = "event",
                                       [SPEC_EVENT_COMMAND] = "event"};
    struct arena *arena = &judging->outcome->arena;
    const char *count = when->count == 1
                            ? ""
                            : arena_printf(arena, ", count: %llu", (unsigned long long)when->count);
    return arena_printf(arena, "the event '%s: %s%s' never occurred", keys[when->kind], when->name,
                        count);
}

static const char *reason(struct judging *judging, const struct effect *effect)
{
    const struct spec_fault *fault = effect->fault;
    switch (effect->reach) {
    case FAULT_WAITED:
        if (fault->when.kind != SPEC_EVENT_NONE) {
            return missing_event(judging, &fault->when);
        }
        return "its start time was not reached";
    case FAULT_DREW_NOBODY:
    case FAULT_REACH_COUNT:
        return "its start time was not reached";
    case FAULT_NO_NODE:
        return fault->action == SPEC_ACTION_JOIN ? "none of its nodes was still a spare"
               : fault->action == SPEC_ACTION_LEAVE && fault->selector.role == SQ_ROLE_NONE
                   ? "none of its nodes was a member"
                   : missing(judging, &fault->selector);
    case FAULT_NO_TARGET:
        return missing(judging, &fault->target);
    case FAULT_NO_LINK:
        return fault->has_target ? "no link between its two sides" : "no link between nodes";
    case FAULT_UNUSED_NODES:
        return "its nodes served no request and exchanged no message; select other nodes";
    case FAULT_BEGAN:
    case FAULT_FOUND_FILE:
    case FAULT_KEPT_ALIVE:
        return effect->passed == 0 ? lonely(judging, effect) : powerless(judging, fault);
    }
    UNREACHABLE();
}

/* The stable identifier of that reason. */
static const char *gap_of(const struct effect *effect)
{
    switch (effect->reach) {
    case FAULT_WAITED:
    case FAULT_REACH_COUNT:
        return OUTCOME_NOT_INJECTED;
    case FAULT_DREW_NOBODY:
    case FAULT_NO_NODE:
    case FAULT_NO_TARGET:
        return "no-node";
    case FAULT_NO_LINK:
        return "no-link";
    case FAULT_UNUSED_NODES:
        return "unused-nodes";
    case FAULT_BEGAN:
    case FAULT_FOUND_FILE:
        return effect->passed == 0 ? "nothing-exposed" : "nothing-changed";
    case FAULT_KEPT_ALIVE:
        return "kept-alive";
    }
    UNREACHABLE();
}

/* ------------------------------------------------------------------------------ what they did */

/* The share of what passes by that is asked for, where the scenario asks for one; else NaN. */
static double share_asked(const struct spec_fault *fault)
{
    const bool is_share = fault->probability > 0 || fault->bursts.loss_bad > 0;
    const double share = is_share ? share_meant(fault) : 1;
    return share > 0 && share < 1 && fault->mixed == NULL ? share : NAN;
}

/* The least and the most of it: of a swarm, each seed draws its own. */
static void share_range(const struct spec_fault *fault, double *least, double *most)
{
    const double strength = (double)fault->strength / (double)RNG_ALWAYS;
    *most = share_asked(fault) * (fault->strength > 0 ? strength : 1);
    *least = fault->strength > 0 ? *most / 100 : *most;
}

static bool is_row(const struct outcome_fault *row, const char *name, const char *action)
{
    const char *pattern = row->is_of_mix ? SPEC_MIX_PREFIX "*" : row->name;
    return text_glob(pattern, name) && strcmp(row->action, action) == 0;
}

/* The row of a fault, which is in several cells of a sweep, and may be another action in each. The
 * faults of the mix share one row for each action. */
static struct outcome_fault *find_row(struct judging *judging, const struct spec_fault *fault)
{
    struct outcome *outcome = judging->outcome;
    uint32_t i = 0;
    while (i < outcome->fault_count &&
           !is_row(&outcome->faults[i], fault->name, actions[fault->action])) {
        i++;
    }
    if (i == outcome->fault_count) {
        outcome->faults[outcome->fault_count++] = (struct outcome_fault){
            .name = fault->mixed != NULL ? "(random mix)" : fault->name,
            .is_of_mix = fault->mixed != NULL,
            .action = actions[fault->action],
            .line = judging_line(judging, fault->place),
            .asked = NAN,
            .asked_most = NAN,
            .effect = "",
        };
    }
    return &outcome->faults[i];
}

/* "10%", "5% to 20%" */
static const char *asked_text(struct arena *arena, const struct outcome_fault *row)
{
    const char *least = arena_printf(arena, "%.4g%%", 100 * row->asked);
    return row->asked == row->asked_most
               ? least
               : arena_printf(arena, "%s to %.4g%%", least, 100 * row->asked_most);
}

static void add_effect(struct judging *judging, const struct effect *effect, int64_t strikes)
{
    const struct spec_fault *fault = effect->fault;
    struct arena *arena = &judging->outcome->arena;
    struct outcome_fault *row = find_row(judging, fault);
    double least;
    double most;
    share_range(fault, &least, &most);
    row->strikes += strikes;
    row->passed += effect->passed;
    row->changed += effect->changed;
    row->asked = fmin(row->asked, least);
    row->asked_most = fmax(row->asked_most, most);
    row->effect = isnan(row->asked) || row->passed == 0
                      ? arena_printf(arena, "%s %s", count_things(judging, fault, row->changed),
                                     wording_of(fault).changed)
                      : arena_printf(arena, "%.3g%% of %s %s, %s configured",
                                     100 * (double)row->changed / (double)row->passed,
                                     count_things(judging, fault, row->passed),
                                     wording_of(fault).changed, asked_text(arena, row));
    struct power_total *power = &row->power;
    power->counted += effect->power.counted;
    power->unsynced += effect->power.unsynced;
    power->discarded += effect->power.discarded;
    if (power->counted > 0) {
        row->effect = arena_printf(
            arena, "%s. Nodes had unsynced data at %lld of %lld %s, and lost data at %lld %s",
            row->effect, (long long)power->unsynced, (long long)power->counted,
            power->counted == 1 ? "power loss" : "power losses", (long long)power->discarded,
            power->discarded == 1 ? "power loss" : "power losses");
    }
}

/* Results store a rolling fault as one injection, so its batches have the configured duration. */
static double total_of_batches_s(const struct run_spec *spec, const struct results_row *row)
{
    const struct spec_fault *fault = spec_find_fault(spec, row->values[1].text);
    return fault != NULL && fault->mode == SPEC_MODE_ROLLING
               ? fmin(row->values[2].real,
                      (double)dist_mean(&fault->duration) / 1e9 * (double)row->values[4].integer)
               : row->values[2].real;
}

/* cell, name, total duration of the injections, action, their number */
static void take_time(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    struct outcome *outcome = judging->outcome;
    const double batches_s = total_of_batches_s(judging->asked->cells[cell].spec, row);
    for (uint32_t i = 0; i < outcome->fault_count; i++) {
        struct outcome_fault *fault = &outcome->faults[i];
        if (fault->strikes > 0 && is_row(fault, row->values[1].text, row->values[3].text)) {
            fault->mean_s += row->values[2].real / (double)fault->strikes;
            fault->batch_mean_s += batches_s / (double)fault->strikes;
        }
    }
}

/* -------------------------------------------------------------------------------------- claims */

/* An outage test asks which services matter, so a fault that no client noticed is an answer. */
static bool is_outage_of_unused(const struct run_spec *spec, const struct effect *effect)
{
    return spec->outage != NULL && spec->outage->service != NULL && effect->reach >= FAULT_BEGAN;
}

static void claim_effect(struct judging *judging, uint32_t cell, const struct effect *effect)
{
    const int64_t runs = judging->outcome->cells[cell].runs;
    struct arena *arena = &judging->outcome->arena;
    struct outcome_claim claim = {
        .kind = OUTCOME_FAULT,
        .cell = cell,
        .topic = "fault",
        .name = effect->fault->name,
        .status = EXIT_HELD,
        .line = judging_line(judging, effect->fault->place),
    };
    /* A power loss also discards memory, so it can cause a failure without any loss on disk. */
    if (effect->power.unsynced > 0 && effect->power.discarded == 0 && effect->failed_runs == 0 &&
        !effect->is_retested && effect->fault->survival != SPEC_SURVIVAL_EVERYTHING) {
        judging_take_effect(judging, claim.topic, claim.name);
        claim.observed = arena_printf(
            arena,
            "by chance, all unsynced data survived %lld %s, so this fault did not test fsync; run "
            "more seeds%s",
            (long long)effect->power.unsynced,
            effect->power.unsynced == 1 ? "power loss" : "power losses",
            effect->fault->when.kind == SPEC_EVENT_IO ? "" : ", or use 'crashAt: every-io'");
        claim.gap = "unsynced-data-survived";
        claim.is_open = true;
    } else if (effect->changed > 0) {
        judging_take_effect(judging, claim.topic, claim.name);
        claim.observed = arena_printf(arena, "changed %s in %lld of %lld runs",
                                      count_things(judging, effect->fault, effect->changed),
                                      (long long)effect->changed_runs, (long long)runs);
    } else if (is_outage_of_unused(judging->asked->cells[cell].spec, effect)) {
        claim.observed = "changed nothing, because no tested request needs the service";
    } else if (judging->figures->cells[cell].is_of_job) {
        claim.observed = "changed nothing, because the service is a job that had completed";
    } else if (effect->counted < runs) {
        claim.observed = arena_printf(
            arena, "was measured in only %lld of %lld runs, and changed nothing in them",
            (long long)effect->counted, (long long)runs);
        claim.gap = "not-measured";
        claim.is_open = true;
    } else if (effect->fault->mixed != NULL) {
        if (effect->reach == FAULT_WAITED || effect->fault->mixed->set[0] == '\0') {
            return; /* take_mix counts those that were to test something */
        }
        claim.observed = excuse(judging, effect);
        claim.observed = claim.observed != NULL ? claim.observed : reason(judging, effect);
        claim.gap = gap_of(effect);
        claim.is_open = true;
    } else {
        claim.observed = excuse(judging, effect);
        claim.gap = gap_of(effect);
        claim.is_open = claim.observed == NULL || asks_for_change(effect->fault);
        if (claim.observed == NULL) {
            claim.observed = reason(judging, effect);
            claim.status = EXIT_UNKNOWN;
            claim.is_idle = true;
        }
    }
    judging_claim(judging, claim);
}

static void take_effect(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    const struct results_value *values = row->values;
    const int64_t index = values[1].integer;
    /* The faults of the mix differ between releases, so their indexes do too. */
    const bool is_written = index < spec->fault_count && spec->faults[index].mixed == NULL;
    const struct spec_fault *fault =
        is_written ? &spec->faults[index] : spec_find_fault(spec, values[13].text);
    if (fault == NULL) {
        return;
    }
    const struct effect effect = {
        .fault = fault,
        .limit_ns = spec->limit_ns,
        .counted = values[2].integer,
        .changed_runs = values[3].integer,
        .passed = (uint64_t)values[4].integer,
        .changed = (uint64_t)values[5].integer,
        .reach = (enum fault_reach)values[6].integer,
        .power = {values[8].integer, values[9].integer, values[10].integer},
        .failed_runs = values[11].integer,
        .is_retested = values[12].integer > 0,
    };
    claim_effect(judging, cell, &effect);
    add_effect(judging, &effect, values[7].integer);
}

/* faults of the mix, those never injected, those with an effect */
static void take_mix(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    const bool has_effect = row->values[2].integer > 0;
    if (row->values[0].integer == 0 || (has_effect && row->values[1].integer == 0)) {
        return;
    }
    const char *observed =
        has_effect
            ? arena_printf(&judging->outcome->arena,
                           "%lld of its %lld faults stayed unused in all runs; more "
                           "seeds may inject them",
                           (long long)row->values[1].integer, (long long)row->values[0].integer)
            : "none of its faults had an effect in any run; run more seeds";
    judging_claim(judging,
                  (struct outcome_claim){.kind = OUTCOME_FAULT,
                                         .cell = cell,
                                         .topic = "fault",
                                         .name = "mix",
                                         .observed = observed,
                                         .status = has_effect ? EXIT_HELD : EXIT_UNKNOWN,
                                         .is_open = true,
                                         .gap = has_effect ? "not-injected" : "nothing-changed"});
}

/* Repairs do not count. A change of load is an effect only if the mix has no other faults. */
static void judge_mix(struct judging *judging, uint32_t cell)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    struct arena *arena = &judging->outcome->arena;
    const char *repairs = "''";
    const char *loads = "''";
    bool has_harmful = false;
    uint32_t first = 0; /* the mix follows the written faults */
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        if (fault->mixed == NULL) {
            first = i + 1;
        } else if (spec_mix_is_repair(fault)) {
            repairs = arena_printf(arena, "%s,'%s'", repairs, fault->name);
        } else if (fault->kind == SPEC_LOAD_CHAOS) {
            loads = arena_printf(arena, "%s,'%s'", loads, fault->name);
        } else {
            has_harmful = true;
        }
    }
    judging_ask_cell(
        judging,
        arena_printf(
            arena,
            "SELECT count(*), coalesce(sum(reach=0), 0), coalesce(sum(changed>0 AND name "
            "NOT IN (%s)), 0) FROM (SELECT e.name, max(e.reach) AS reach, sum(e.changed) AS "
            "changed FROM run r CROSS JOIN fault_effect e USING(run_id) WHERE "
            "r.cell_id=?1 AND e.ord>=%u AND e.name NOT IN (%s) GROUP BY e.ord)",
            has_harmful ? loads : "''", first, repairs),
        cell, take_mix);
}

/* Counts the faults of all cells together. */
static uint32_t count_faults(const struct asked *asked)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        count += asked->cells[i].spec->fault_count;
    }
    return count;
}

void judge_faults(struct judging *judging)
{
    judging->outcome->faults = arena_alloc_array(
        &judging->outcome->arena, count_faults(judging->asked), sizeof(*judging->outcome->faults));
    judging_ask(judging,
                "SELECT r.cell_id, e.ord, count(*), sum(e.changed>0), sum(e.passed), "
                "sum(e.changed), max(e.reach), sum(e.began), "
                "sum(iif(d.value IS NULL, 0, e.began)), CAST(total(u.value) AS INTEGER), "
                "CAST(total(d.value) AS INTEGER), sum(r.verdict='fail' AND e.changed>0 AND EXISTS "
                "(SELECT 1 FROM fault f JOIN violation v USING(run_id) WHERE f.run_id=e.run_id AND "
                "f.name=e.name AND v.sim_ns>=f.start_ns)), "
                "sum(u.value>0 AND EXISTS (SELECT 1 FROM metric t WHERE t.run_id=e.run_id AND "
                "t.name='" POWER_METRIC_RETEST "' AND t.value=1)), e.name "
                "FROM fault_effect e CROSS JOIN run r "
                "USING(run_id) LEFT JOIN metric u ON u.run_id=e.run_id AND "
                "u.name='" POWER_METRIC_UNSYNCED "'||e.ord LEFT JOIN metric d ON "
                "d.run_id=e.run_id AND d.name='" POWER_METRIC_DISCARDED "'||e.ord "
                "GROUP BY r.cell_id, e.ord ORDER BY r.cell_id, e.ord",
                take_effect);
    for (uint32_t i = 0; i < judging->asked->cell_count; i++) {
        if (judging->asked->cells[i].spec->mix != NULL) {
            judge_mix(judging, i);
        }
    }
    judging_ask(judging,
                "SELECT r.cell_id, f.name, sum(f.end_ns - f.start_ns) / 1e9, f.action, count(*) "
                "FROM fault f CROSS JOIN run r USING(run_id) WHERE f.end_ns IS NOT NULL GROUP BY "
                "r.cell_id, f.name, f.action ORDER BY r.cell_id, f.name",
                take_time);
}
