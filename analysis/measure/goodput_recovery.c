/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/measure/goodput_recovery.h"

#include "sim/spec/outage_test.h"
#include "sim/spec/verdict.h"

#include <inttypes.h>

#define PER_1000S INT64_C(1000000000000) /* ns */

typedef unsigned __int128 wide;

const struct spec_check *goodput_recovery_check(const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->check_count; i++) {
        const struct spec_check *check = &spec->checks[i];
        if (check->word == SPEC_EVENTUALLY && !spec_is_outage_check(spec, check)) {
            return check;
        }
    }
    return nullptr;
}

/* True if squall chooses when the fault starts, or with `or_ends` when it ends. */
static bool is_random(const struct spec_fault *fault, bool or_ends)
{
    if (fault == NULL) {
        return false;
    }
    const bool is_timed_by_mix = fault->mixed != NULL && (!or_ends || !fault->has_at);
    const bool has_random_start =
        !fault->has_at && (fault->is_swarm || fault->every.kind != DIST_CONSTANT);
    const bool has_random_length = fault->duration.kind != DIST_CONSTANT;
    return is_timed_by_mix || has_random_start || (or_ends && has_random_length);
}

/* ------------------------------------------------------------------------------------ baseline */

/* Returns REACHED if the windows of that time show a healthy system. */
static enum goodput_recovery_state take_baseline(const struct metrics *metrics,
                                                 const struct spec_check *check,
                                                 struct fault_gap time,
                                                 struct goodput_recovery *recovery)
{
    const int64_t first = (time.from_ns + metrics->window_ns - 1) / metrics->window_ns;
    const int64_t count = (time.until_ns / metrics->window_ns) - first;
    struct metrics_sum *before = &recovery->before;
    *before = (struct metrics_sum){0};
    for (int64_t i = 0; i < count; i++) {
        metrics_sum_add(metrics, first + i, before);
    }
    /* Late responses to earlier requests would set a level that no later time can reach. */
    const wide served = (wide)min_u64(before->ok, before->asked) * PER_1000S;
    recovery->baseline_per_1000s =
        count > 0 ? (int64_t)(served / ((wide)count * metrics->window_ns)) : -1;
    if (before->asked == 0) {
        return GOODPUT_RECOVERY_NO_BASELINE;
    }
    const uint64_t least = check != nullptr
                               ? check->baseline_min
                               : RNG_ALWAYS * (VERDICT_MILD_ONE_IN - 1) / VERDICT_MILD_ONE_IN;
    const struct recovery_count answered = {(int64_t)before->asked, (int64_t)before->answered};
    const bool is_ill =
        before->ok == 0 || ((wide)before->answered << 32 < (wide)least * before->asked &&
                            !recovery_is_unlucky(&recovery->terms, UINT32_MAX, answered,
                                                 (int64_t)(least * UNITS_RATIO_ONE >> 32)));
    return is_ill ? GOODPUT_RECOVERY_ILL : GOODPUT_RECOVERY_REACHED;
}

/* A fault at a random time may leave too few requests, so the warm-up's second half then counts.
 * The last requests before a fault may fail because of it, and slow ones for even longer. */
static void find_baseline(const struct metrics *metrics, const struct spec_check *check,
                          const struct fault_span *faults, struct goodput_recovery *recovery)
{
    const struct run_spec *spec = metrics->spec;
    const int64_t quiet_ns = faults->count == 0 ? metrics->end_ns : faults->start_ns;
    recovery->state =
        take_baseline(metrics, check, (struct fault_gap){spec->warmup_ns, quiet_ns}, recovery);
    struct goodput_recovery other = *recovery;
    if (recovery->state != GOODPUT_RECOVERY_REACHED && is_random(faults->first, false)) {
        int64_t safe_ns = quiet_ns;
        for (uint32_t i = 0; i < spec->load_count; i++) {
            safe_ns =
                min_i64(safe_ns, quiet_ns - min_i64(spec->loads[i].client.timeout_ns, NS_PER_S));
        }
        const struct fault_gap time = {spec->warmup_ns / 2,
                                       max_i64(safe_ns, min_i64(spec->warmup_ns, quiet_ns))};
        other.state = take_baseline(metrics, check, time, &other);
        recovery->is_early_by_chance =
            safe_ns <= spec->warmup_ns || recovery->before.asked < VERDICT_REQUESTS_MIN;
    }
    if (other.state == GOODPUT_RECOVERY_ILL && faults->count > 0 &&
        quiet_ns > 2 * VERDICT_GRACE_NS) {
        const struct fault_gap time = {spec->warmup_ns, quiet_ns - VERDICT_GRACE_NS};
        other.state = take_baseline(metrics, check, time, &other);
    }
    *recovery = other.state == GOODPUT_RECOVERY_REACHED ? other : *recovery;
}

/* --------------------------------------------------------------------------------------- state */

/* Goodput must have been back for the time `for`, both in the run and before the deadline. Without
 * a check, a relapse that may recur leaves the time to a longer run. */
static enum goodput_recovery_state state_of(const struct goodput_recovery *recovery,
                                            int64_t watched_ns)
{
    const struct recovery_terms *terms = &recovery->terms;
    const struct recovery *answer = &recovery->answer;
    const int64_t hold_ns = terms->has_predicate ? terms->relapse_ns : VERDICT_RELAPSE_NS;
    const int64_t within_ns = terms->due_ns - terms->end_ns;
    const int64_t held_ns = answer->goodput_time_ns + hold_ns;
    const bool was_long = watched_ns >= max_i64(within_ns, hold_ns);
    if (answer->goodput.answer.after.judged == 0) {
        return GOODPUT_RECOVERY_SHORT;
    }
    if (answer->goodput_time_ns < 0 || held_ns > watched_ns ||
        (answer->goodput.may_recur && !terms->has_predicate)) {
        return was_long ? GOODPUT_RECOVERY_MISSED : GOODPUT_RECOVERY_SHORT;
    }
    if (answer->state == RECOVERY_UNDECIDED) {
        return was_long ? GOODPUT_RECOVERY_UNCLEAR : GOODPUT_RECOVERY_SHORT;
    }
    if (answer->state == RECOVERY_NEVER) {
        return GOODPUT_RECOVERY_MISSED;
    }
    const bool is_late = answer->state == RECOVERY_LATE || held_ns > within_ns;
    return is_late && terms->has_predicate ? GOODPUT_RECOVERY_LATE : GOODPUT_RECOVERY_REACHED;
}

struct goodput_recovery goodput_recovery_judge(const struct metrics *metrics,
                                               const struct flows *flows,
                                               const struct spec_check *check)
{
    const struct run_spec *spec = metrics->spec;
    const struct fault_span_options options = {.spec = spec, .selection = FAULT_SPAN_TESTED};
    const struct fault_span faults =
        fault_span_of(&options, &metrics->faults, metrics->fault_total);
    struct goodput_recovery recovery = {
        .terms = check != nullptr ? recovery_terms_of_check(spec, flows, &faults, check)
                                  : recovery_terms_of_time(spec, flows, &faults)};
    struct recovery_terms *terms = &recovery.terms;
    terms->region = metrics->region;
    terms->is_measurement |= metrics->region != 0 || faults.count == 0;
    terms->checks_relapse &= metrics->region == 0;
    find_baseline(metrics, check, &faults, &recovery);
    if (faults.count == 0) {
        recovery.state = GOODPUT_RECOVERY_NO_FAULT;
        return recovery;
    }
    int64_t until_ns = 0;
    for (uint32_t i = 0; flows != nullptr && i < spec->load_count && i < flows->count; i++) {
        if (metrics_is_here(metrics, i)) {
            until_ns = max_i64(until_ns, min_i64(spec_load_end(&spec->loads[i]), flows->until_ns));
        }
    }
    const int64_t watched_ns = until_ns - faults.end_ns;
    if (recovery.state == GOODPUT_RECOVERY_REACHED && !fault_span_is_over(&faults)) {
        recovery.state = GOODPUT_RECOVERY_FAULTY;
    } else if (recovery.state == GOODPUT_RECOVERY_REACHED) {
        recovery.answer = watched_ns > 0 ? recovery_decide(terms) : recovery.answer;
        recovery.state = state_of(&recovery, watched_ns);
    }
    const int64_t needed_ns =
        check != nullptr ? max_i64(check->within_ns, check->hold_ns + metrics->availability_ns) : 0;
    recovery.is_late_by_chance =
        (faults.open_count > 0 || watched_ns < needed_ns) && is_random(faults.last, true);
    return recovery;
}

bool goodput_recovery_is_open(const struct goodput_recovery *recovery)
{
    return recovery->state >= GOODPUT_RECOVERY_SHORT;
}

int64_t goodput_recovery_recovery_ns(const struct goodput_recovery *recovery)
{
    if (recovery->state == GOODPUT_RECOVERY_NO_FAULT) {
        return RESULT_RECOVERY_NO_FAULT;
    }
    if (goodput_recovery_is_open(recovery)) {
        return RESULT_RECOVERY_UNKNOWN;
    }
    return recovery->state <= GOODPUT_RECOVERY_LATE ? recovery->answer.time_ns
                                                    : RESULT_RECOVERY_NEVER;
}

/* ---------------------------------------------------------------------------------------- texts */

/* " after 500ms", where all clients wait as long for an answer. */
static void add_timeout(const struct run_spec *spec, struct text *text)
{
    char timeout[32];
    for (uint32_t i = 1; i < spec->load_count; i++) {
        if (spec->loads[i].client.timeout_ns != spec->loads[0].client.timeout_ns) {
            return;
        }
    }
    if (spec->load_count > 0) {
        text_printf(
            text, " after %s",
            units_format_duration(spec->loads[0].client.timeout_ns, timeout, sizeof(timeout)));
    }
}

/* "before the first fault, 29% of the requests succeeded and the others timed out after 500ms" */
static void explain_illness(const struct metrics_sum *before, const struct run_spec *spec,
                            struct text *text)
{
    text_printf(text,
                "before the first fault, %" PRIu64 "%% of the requests succeeded and the others ",
                100 * before->answered / before->asked);
    text_add(text, before->failed > 0 ? "failed" : "");
    text_add(text, before->failed > 0 && before->info > 0 ? " or " : "");
    if (before->info > 0 || before->failed == 0) {
        text_add(text, "timed out");
        add_timeout(spec, text);
    }
}

bool goodput_recovery_is_partial(const struct goodput_recovery *recovery)
{
    const struct recovery *answer = &recovery->answer;
    return answer->finding.answer.state != RECOVERY_IN_TIME &&
           answer->goodput.answer.state == RECOVERY_IN_TIME &&
           recovery->state != GOODPUT_RECOVERY_SHORT;
}

void goodput_recovery_explain(const struct goodput_recovery *recovery, struct text *text)
{
    const struct recovery *answer = &recovery->answer;
    char time[UNITS_BYTES];
    char within[UNITS_BYTES];
    units_format_duration(recovery->terms.due_ns - recovery->terms.end_ns, within, sizeof(within));
    if (goodput_recovery_is_partial(recovery)) {
        text_add(text, "total goodput recovered after the last fault, but ");
        recovery_explain(recovery->terms.spec, &answer->finding, text);
        return;
    }
    switch (recovery->state) {
    case GOODPUT_RECOVERY_NO_FAULT:
    case GOODPUT_RECOVERY_REACHED:
    case GOODPUT_RECOVERY_UNCLEAR:
        return;
    case GOODPUT_RECOVERY_LATE:
        text_printf(text, "goodput recovered only %s after the last fault, and must hold within %s",
                    units_format_duration(answer->time_ns, time, sizeof(time)), within);
        goodput_explain(&answer->goodput, text);
        return;
    case GOODPUT_RECOVERY_MISSED:
        text_printf(text, "goodput did not recover within %s after the last fault", within);
        goodput_explain(&answer->goodput, text);
        return;
    case GOODPUT_RECOVERY_SHORT:
        text_printf(text, "the load ended before %s had passed since the last fault", within);
        return;
    case GOODPUT_RECOVERY_FAULTY:
        text_add(text, "a fault was still active at the end");
        return;
    case GOODPUT_RECOVERY_NO_BASELINE:
        text_add(text, "no request was sent between the warm-up and the first fault");
        return;
    case GOODPUT_RECOVERY_ILL:
        explain_illness(&recovery->before, recovery->terms.spec, text);
        return;
    }
    UNREACHABLE();
}
