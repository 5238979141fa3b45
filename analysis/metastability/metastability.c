/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The sums of the arms are integers. Only the figures in messages are rounded. */
#include "analysis/metastability/metastability.h"

#include "analysis/metastability/loop_cause.h"
#include "analysis/metastability/mitigation_text.h"
#include "analysis/recovery/arm_series.h"
#include "analysis/run/run_verdict.h"
#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/base/units.h"

#include <math.h>
#include <string.h>

const char *const metastability_checks[] = {
    "metastable", "permanent", "degraded", "unstable", METASTABILITY_NO_RECOVERY, "verdict", NULL};

const char *metastability_description(const char *name)
{
    static const char *const texts[] = {
        "the system does not recover by itself from a temporary fault or load spike, but recovers "
        "after a mitigation such as load shedding",
        "the system does not recover from a temporary fault or load spike, even after a mitigation "
        "such as load shedding",
        "the system recovers only partly from a temporary fault or load spike",
        "the system cannot serve the load even when no temporary fault or load spike is injected",
        "the system recovers later than 'metastability.within', or it does not recover and squall "
        "could not determine whether a mitigation would end the overload",
        "the system gets a different verdict than the scenario lists in 'expect.verdicts'. A "
        "verdict, such as 'stable' or 'metastable', says whether the system recovers from a "
        "temporary overload",
    };
    for (uint32_t i = 0; metastability_checks[i] != NULL; i++) {
        if (strcmp(metastability_checks[i], name) == 0) {
            return texts[i];
        }
    }
    return NULL;
}

/* ----------------------------------------------------------------------------------------- arms */

static void add_arm(const struct recovery_arms *arms, struct result_arm row,
                    struct run_result *result)
{
    const struct recovery_arm *own = &arms->of[row.arm];
    const struct fault_gap time = {row.since_ns, row.looked_ns > 0 ? row.since_ns + row.looked_ns
                                                                   : own->spec->limit_ns};
    const struct window_sum sum = window_sum_of(&own->run->windows, time.from_ns, time.until_ns);
    const struct window_sum usual = arm_series_usual(&arms->of[ARM_CONTROL], time);
    row.digest = own->run->digest;
    row.events = own->run->events;
    row.sim_ns = own->run->sim_ns;
    row.limit_ns = own->spec->limit_ns;
    row.is_shed = own->spec->relief.is_shed;
    row.offered = sum.judged;
    row.good = sum.good;
    row.attempts = sum.judged_attempts;
    row.ok = sum.ok;
    row.timeouts = sum.timeouts;
    row.unwanted = sum.unwanted;
    row.control_offered = usual.judged;
    row.control_good = usual.good;
    vec_append(&result->arms, &row);
    for (uint32_t i = 0; i < own->run->windows.count; i++) {
        struct result_arm_window *window = vec_push(&result->arm_windows);
        window->arm = row.arm;
        window->window = *(const struct result_window *)vec_at(&own->run->windows, i);
    }
}

void metastability_add_arms(const struct recovery_arms *arms, const struct diagnosis *diagnosis,
                            struct run_result *result)
{
    ASSERT(result->metastability == METASTABILITY_NONE);
    for (enum run_arm arm = 0; arm < ARM_COUNT; arm++) {
        if (diagnosis->arms[arm].outcome != ARM_OUTCOME_COUNT) {
            add_arm(arms, diagnosis->arms[arm], result);
        } else {
            result_remove_work(result, arm);
        }
    }
    result->lag = diagnosis->lag;
    result->metastability = diagnosis->label;
    result->is_metastable = diagnosis->label == METASTABILITY_METASTABLE;
}

/* --------------------------------------------------------------------------------------- verdict
 */

int64_t metastability_probe_ns(const struct run_spec *spec, const struct run_result *result)
{
    const struct result_arm *probe = result_arm_find(result, ARM_PROBE);
    return probe == NULL ? 0 : probe->since_ns - spec->limit_ns;
}

enum metastability_match metastability_match_unlabelled(uint32_t allowed)
{
    const uint32_t possible = 1u << SPEC_VERDICT_METASTABLE | 1u << SPEC_VERDICT_PERMANENT;
    if ((allowed & possible) == possible) {
        return METASTABILITY_MATCHES;
    }
    return (allowed & possible) == 0 ? METASTABILITY_DIFFERS : METASTABILITY_MAY_MATCH;
}

const struct result_arm *metastability_outcome(const struct run_result *result)
{
    const struct result_arm *doubled = result_arm_find(result, ARM_DOUBLED);
    return doubled != NULL ? doubled : result_arm_find(result, ARM_TRIGGER);
}

static double share(uint64_t part, uint64_t whole)
{
    return whole == 0 ? NAN : (double)part / (double)whole;
}

double metastability_goodput(const struct result_arm *arm)
{
    return share(arm->good, arm->offered);
}

double metastability_amplification(const struct result_arm *arm)
{
    return share(arm->attempts, arm->offered);
}

double metastability_useless(const struct result_arm *arm)
{
    return share(arm->unwanted, arm->unwanted + arm->ok);
}

double metastability_ratio(const struct result_arm *arm)
{
    return metastability_goodput(arm) / share(arm->control_good, arm->control_offered);
}

static enum spec_verdict verdict_bit(enum metastability verdict)
{
    static_assert(METASTABILITY_STABLE + SPEC_VERDICT_COUNT == METASTABILITY_UNDECIDED,
                  "the same verdicts in the same order");
    ASSERT(verdict >= METASTABILITY_STABLE && verdict < METASTABILITY_UNDECIDED);
    return (enum spec_verdict)(verdict - METASTABILITY_STABLE);
}

/* The run did not recover, and no probe tells whether it is metastable or permanent. */
static bool is_unlabelled(const struct run_result *result)
{
    return result->metastability == METASTABILITY_UNDECIDED &&
           result_arm_outcome(result, ARM_DOUBLED) == ARM_STUCK;
}

/* The run recovered by itself, but later than the scenario demands. */
static bool is_overdue(const struct run_spec *spec, const struct run_result *result)
{
    return result->metastability == METASTABILITY_STABLE &&
           spec->metastability.is_within_required &&
           (spec->verdicts_expected & ~(1u << SPEC_VERDICT_STABLE)) == 0 &&
           metastability_outcome(result)->after_ns > spec->metastability.within_ns;
}

static bool has_lagging_part(const struct run_result *result)
{
    return result->lag.state == RECOVERY_NEVER && result->lag.name[0] != '\0' &&
           result_arm_find(result, ARM_DOUBLED) != NULL;
}

/* The attempts of an arm are those of its loads. */
static const char *uncounted(const struct run_result *result)
{
    for (uint32_t i = 0; i < result->hops.count; i++) {
        const struct result_hop *hop = vec_at(&result->hops, i);
        if (!hop->is_load && strcmp(hop->caller, hop->callee) != 0) {
            return ", not counting the retries of programs";
        }
    }
    return "";
}

static void explain(struct text *out, const struct run_spec *spec, const struct run_result *result)
{
    char time[32];
    if (result->metastability == METASTABILITY_UNSTABLE) {
        const struct result_arm *control = result_arm_find(result, ARM_CONTROL);
        text_printf(
            out,
            "only %.1f%% of the requests succeed in time, with %.1f attempts per request%s: "
            "this load overloads the system even without the trigger",
            100 * metastability_goodput(control), metastability_amplification(control),
            uncounted(result));
        return;
    }
    const struct result_arm *arm = metastability_outcome(result);
    if (result->metastability == METASTABILITY_STABLE) {
        text_printf(out, "goodput recovered %s after the trigger",
                    units_format_duration(arm->after_ns, time, sizeof(time)));
        if (is_overdue(spec, result)) {
            text_printf(out, ", but metastability.within is %s",
                        units_format_duration(spec->metastability.within_ns, time, sizeof(time)));
        }
        return;
    }
    if (result->lag.hidden > RESULT_HIDDEN_HARMLESS) {
        loop_cause_explain(out, spec, result);
        text_printf(
            out, ". This lasted for %s after the trigger, although the clients had recovered. ",
            units_format_duration(arm->looked_ns / NS_PER_S * NS_PER_S, time, sizeof(time)));
        mitigation_text_add(out, spec, result);
        return;
    }
    if (has_lagging_part(result) ||
        (result->lag.state == RECOVERY_NEVER && arm->outcome == ARM_DEGRADED)) {
        text_printf(out, "%s. In total, ", result->lag.text);
    }
    text_printf(out,
                "for %s after the trigger, goodput was %.1f%% of the goodput without the trigger. "
                "Clients sent each request %.1f times on average%s",
                units_format_duration(arm->looked_ns / NS_PER_MS * NS_PER_MS, time, sizeof(time)),
                100 * metastability_ratio(arm), metastability_amplification(arm),
                uncounted(result));
    if (result->metastability != METASTABILITY_DEGRADED) {
        text_add(out, ". ");
        mitigation_text_add(out, spec, result);
    }
}

/* Why the arms give no verdict. */
static void add_doubt(struct text *out, const struct run_spec *spec,
                      const struct run_result *result)
{
    if (result->lag.state == RECOVERY_UNDECIDED &&
        result_arm_outcome(result, ARM_DOUBLED) == ARM_CUT) {
        text_add(out, result->lag.text);
    } else if (is_unlabelled(result)) {
        text_add(out, "the system did not recover, but the expected verdict is not confirmed. ");
        mitigation_text_add(out, spec, result);
    } else if (result->is_cut) {
        text_add(out, "a CPU or event limit ended the run");
    } else if (result_arm_outcome(result, ARM_CONTROL) == ARM_CUT &&
               result_arm_find(result, ARM_CONTROL)->well_ns > 0) {
        char time[UNITS_BYTES];
        units_format_duration(result_arm_find(result, ARM_CONTROL)->well_ns, time, sizeof(time));
        text_printf(out,
                    "the system serves its load only from %s on, so the trigger came too early. "
                    "Move the trigger behind that time, and raise time.warmup to it",
                    time);
    } else if (result_arm_outcome(result, ARM_CONTROL) == ARM_CUT) {
        text_add(out, "the control run measured no request, or reached a limit of squall");
    } else if (result_arm_outcome(result, ARM_TRIGGER) == ARM_CUT) {
        text_add(out, "the run reached a limit of squall");
    } else {
        text_add(out, "the trigger was not injected or was still active at the end, or the run of "
                      "double length reached a limit of squall");
    }
}

/* "stable or metastable": what is expected of the cell. */
static void name_expected(uint32_t verdicts, char *text, size_t size)
{
    text[0] = '\0';
    for (uint32_t i = METASTABILITY_STABLE; i < METASTABILITY_UNDECIDED; i++) {
        if ((verdicts & 1u << verdict_bit((enum metastability)i)) != 0) {
            size_t used = strlen(text);
            snprintf(text + used, size - used, "%s%s", used > 0 ? " or " : "",
                     metastability_name((enum metastability)i));
        }
    }
}

/* Is the verdict one that the scenario allows? Without an expectation only `stable` is. */
static enum metastability_match match(const struct run_spec *spec, const struct run_result *result)
{
    const uint32_t allowed =
        spec->verdicts_expected != 0 ? spec->verdicts_expected : 1u << SPEC_VERDICT_STABLE;
    if (is_unlabelled(result)) {
        return metastability_match_unlabelled(allowed);
    }
    if (is_overdue(spec, result)) {
        return METASTABILITY_DIFFERS;
    }
    if (result->metastability == METASTABILITY_UNDECIDED) {
        return METASTABILITY_MAY_MATCH;
    }
    return (allowed & 1u << verdict_bit(result->metastability)) != 0 ? METASTABILITY_MATCHES
                                                                     : METASTABILITY_DIFFERS;
}

/* A run has one recovery time. It is the one that the run would have without the test, unless the
 * test states other terms, counts from another fault, or has seen the recovery in a longer arm. */
static void settle_recovery_time(const struct run_spec *spec, struct run_result *result)
{
    const bool has_doubled = result_arm_find(result, ARM_DOUBLED) != NULL;
    struct result_arm *arm = vec_at(&result->arms, has_doubled ? ARM_DOUBLED : ARM_TRIGGER);
    const struct fault_span_options options = {.spec = spec, .selection = FAULT_SPAN_TESTED};
    const struct fault_span faults = fault_span_of(&options, &result->faults, result->fault_total);
    if (result->metastability != METASTABILITY_STABLE) {
        return;
    }
    if (result->recovery_ns >= 0 && !spec->metastability.has_own_terms &&
        faults.end_ns == arm->since_ns) {
        arm->after_ns = result->recovery_ns;
    }
    result->recovery_ns = arm->after_ns;
}

static const char *check_of(const struct run_spec *spec, const struct run_result *result)
{
    const bool lacks_label = is_unlabelled(result) || is_overdue(spec, result);
    return spec->verdicts_expected != 0                   ? "verdict"
           : match(spec, result) != METASTABILITY_DIFFERS ? "metastable"
           : lacks_label ? METASTABILITY_NO_RECOVERY
                         : metastability_name(result->metastability);
}

bool metastability_violation(const struct run_spec *spec, const struct run_result *result,
                             struct result_violation *violation)
{
    if (match(spec, result) != METASTABILITY_DIFFERS) {
        return false;
    }
    *violation = (struct result_violation){.time_ns = metastability_outcome(result)->since_ns,
                                           .event = RESULT_EVENT_NONE,
                                           .node = SQ_NODE_NONE};
    char expected[64];
    name_expected(spec->verdicts_expected, expected, sizeof(expected));
    result_copy_text(violation->check, sizeof(violation->check), check_of(spec, result));
    violation->signature = signature_of_name(violation->check, "", 0);
    struct text message;
    text_init(&message);
    if (spec->verdicts_expected != 0 && !is_overdue(spec, result)) {
        text_printf(&message, "%s, and %s was expected: ",
                    is_unlabelled(result) ? "did not recover"
                                          : metastability_name(result->metastability),
                    expected);
    }
    explain(&message, spec, result);
    result_copy_text(violation->message, sizeof(violation->message), text_of(&message));
    text_release(&message);
    return true;
}

void metastability_add_metrics(const struct run_spec *spec, struct run_result *result)
{
    if (has_lagging_part(result)) {
        char metric[RESULT_METRIC_SIZE];
        (void)snprintf(metric, sizeof(metric), METASTABILITY_METRIC_KIND "%s", result->lag.name);
        result_add_metric(result, metric, 1);
    }
    if (result->lag.hidden != RESULT_HIDDEN_NONE) {
        result_add_metric(result, METASTABILITY_METRIC_HIDDEN, result->lag.hidden);
    }
    const struct result_arm *probe = result_arm_find(result, ARM_PROBE);
    if (probe != NULL && probe->is_shed && spec->metastability.probe != SPEC_PROBE_SHED) {
        result_add_metric(result, METASTABILITY_METRIC_SHED, 1);
    }
}

void metastability_add_check(const struct run_spec *spec, struct run_result *result)
{
    struct result_violation violation;
    settle_recovery_time(spec, result);
    const bool is_open = match(spec, result) == METASTABILITY_MAY_MATCH;
    const bool is_violated = metastability_violation(spec, result, &violation);
    if (result->checks.count < RESULT_CHECKS_MAX) {
        struct result_check *row = vec_push(&result->checks);
        struct text why;
        text_init(&why);
        if (is_open) {
            add_doubt(&why, spec, result);
        }
        result_copy_text(row->name, sizeof(row->name), check_of(spec, result));
        row->comparisons = is_open ? 0 : 1;
        row->is_violated = is_violated;
        row->is_unknown = is_open;
        result_copy_text(row->why, sizeof(row->why), text_of(&why));
        text_release(&why);
    }
    if (is_open) {
        run_verdict_add_doubt(result, "undecided");
    } else if (is_violated && result->violations.count < RESULT_VIOLATIONS_MAX) {
        vec_append(&result->violations, &violation);
    }
}
