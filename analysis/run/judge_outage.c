/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides whether the system recovered in an outage test, which takes a service away and brings it
 * back. Each load (a stream of test requests) must succeed again within `outages.within` after the
 * last fault.
 *
 * - If a load recovers late or never, the check fails.
 * - If the run was no fair test, the check is undecided. For instance, the load failed even before
 *   the faults or sent too few requests, or a known crash kept a node down.
 * - If all loads have recovered, judge_hidden.c looks for failures that clients do not see.
 *
 * Example: db returns at 75 s, and `outages.within` is 30 s. The load "pages" fails until 120 s.
 * That is 15 s too late, so the run fails with "requests-recover pages". */
#include "analysis/measure/outage_view.h"
#include "analysis/recovery/call_notes.h"
#include "analysis/run/judge_hidden.h"
#include "analysis/run/judge_state.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/outage_test.h"

#include <inttypes.h>
#include <string.h>

struct verdict_on_load {
    const char *name;
    const struct outage_times *times;
    struct load_outage outage;
    struct recovery_finding finding;
};

/* Rounded to a tenth of a second. */
static const char *format_time(int64_t ns, char *out, size_t size)
{
    const int64_t step_ns = 100 * NS_PER_MS;
    return units_format_instant((ns + step_ns / 2) / step_ns * step_ns, out, size);
}

static void explain_failure(const struct run_spec *spec, const struct verdict_on_load *load,
                            struct text *message)
{
    const struct load_outage *outage = &load->outage;
    char time[UNITS_BYTES];
    char within[UNITS_BYTES];
    if (outage->recovery == RECOVERY_LATE) {
        recovery_name(spec, &load->finding, message);
        text_printf(message, " succeeded again only %s after the last fault",
                    format_time(outage->recovery_ns, time, sizeof(time)));
    } else {
        recovery_explain(spec, &load->finding, message);
        text_printf(message, ". The last fault ended at %s",
                    format_time(load->times->end_ns, time, sizeof(time)));
    }
    /* squall's own limit does not apply to what clients cannot see, because it watches for longer.
     */
    if (load->outage.recovery >= RECOVERY_LATE || !spec->outage->is_automatic) {
        text_printf(message, ", and recovery may take %s",
                    units_format_duration((load->times->due_ns - load->times->end_ns) / NS_PER_MS *
                                              NS_PER_MS,
                                          within, sizeof(within)));
    }
}

static struct check_place place_of(const struct outage_times *times)
{
    return (struct check_place){.time = min_i64(times->due_ns, times->limit_ns),
                                .event = RESULT_EVENT_NONE,
                                .node = SQ_NODE_NONE};
}

/* False: a known crash has prevented the recovery, and `why` says so. */
static bool violate(struct judge *judge, const struct verdict_on_load *load, struct text *why)
{
    struct text message;
    text_init(&message);
    explain_failure(judge->run.spec, load, &message);
    const struct check_place place = place_of(load->times);
    const struct judge_finding finding = {
        SPEC_OUTAGE_CHECK, &place, text_of(&message),
        signature_of_name(SPEC_OUTAGE_CHECK, load->name, strlen(load->name))};
    if (judge_is_prevented(judge, &finding, why)) {
        text_release(&message);
        return false;
    }
    const bool is_known = judge_is_accepted(judge, &finding, NULL);
    if (!is_known && judge_first_violation(judge) == NULL) {
        judge->unrecovered = (struct unrecovered){
            outage_view_terms(&judge->measures.run, load->times), load->finding};
    }
    judge_add_violation(judge, &finding, is_known);
    text_release(&message);
    return true;
}

static void explain_doubt(const struct run_spec *spec, const struct verdict_on_load *load,
                          struct text *why)
{
    const struct load_outage *outage = &load->outage;
    if (outage->has_changed_page) {
        text_printf(why,
                    "the page of the load '%s' stayed different after the faults. If it shows an "
                    "error, remove 'guessed' from the request. If it is right, correct the checks",
                    load->name);
    } else if (outage->recovery == RECOVERY_UNDECIDED && outage->error == OUTAGE_ERROR_RATE_LIMIT) {
        text_printf(
            why, "the load '%s' kept getting HTTP 429, which may be a rate limit. Lower its rate",
            load->name);
    } else if (outage->recovery == RECOVERY_UNDECIDED &&
               load->finding.answer.state == RECOVERY_UNDECIDED) {
        recovery_explain(spec, &load->finding, why);
    } else if (outage->recovery == RECOVERY_UNDECIDED) {
        text_printf(why,
                    "too few requests of the load '%s' preceded or followed the faults to show a "
                    "recovery. Raise "
                    "its rate, or let it run longer",
                    load->name);
    } else if (outage->before == 0) {
        text_printf(why, "no request of the load '%s' succeeded before the first fault",
                    load->name);
    } else {
        text_printf(why,
                    "requests of the load '%s' failed even before the first fault: %" PRId64
                    " of %" PRId64
                    " requests succeeded (most frequent error: %s). Correct the load, or "
                    "see why with --program-log",
                    load->name, outage->before - outage->before_failed, outage->before,
                    outage_error_name(outage->error));
    }
}

static void explain_hidden(const struct judge_hidden_check *check,
                           const struct recovery_finding *finding, struct text *message)
{
    const struct verdict_on_load hidden = {.times = check->context, .finding = *finding};
    explain_failure(check->terms->spec, &hidden, message);
}

/* A new failure already fails the run, and a failed program explains why its calls are missing.
 * Other known bugs, such as an accepted loss of writes, must not hide a dead worker. */
static bool needs_hidden_check(const struct judge *judge)
{
    for (uint32_t i = 0; i < judge->violations.count; i++) {
        const struct result_violation *violation = vec_at(&judge->violations, i);
        if (!violation->is_known || check_has(violation->check, CHECK_DEATH)) {
            return false;
        }
    }
    return true;
}

void judge_outage_request(struct judge *judge, const struct judge_end *end)
{
    struct outage_times times;
    if (!outage_view_times(&judge->measures, end->sim_ns, &times)) {
        return;
    }
    bool has_recovered = !end->has_lost_program && needs_hidden_check(judge);
    for (uint32_t i = 0; i < judge->run.spec->load_count; i++) {
        struct load_outage outage;
        has_recovered &= !outage_view_load(&judge->measures, i, &times, &outage) ||
                         outage.recovery == RECOVERY_IN_TIME;
    }
    if (has_recovered) {
        const struct recovery_terms terms = outage_view_terms(&judge->measures.run, &times);
        (void)recovery_decide(&terms);
    }
}

/* The run's recovery time is that of its slowest load in the test's table. */
static void take_recovery_time(const struct load_outage *outage, struct run_result *result)
{
    const int64_t own_ns = outage->recovery_ns >= 0             ? outage->recovery_ns
                           : outage->recovery == RECOVERY_NEVER ? RESULT_RECOVERY_NEVER
                                                                : RESULT_RECOVERY_UNKNOWN;
    const bool are_known = own_ns >= 0 && result->recovery_ns >= 0;
    const bool are_missing = own_ns < 0 && result->recovery_ns < 0;
    result->recovery_ns = are_known || are_missing ? max_i64(result->recovery_ns, own_ns)
                                                   : min_i64(result->recovery_ns, own_ns);
}

bool judge_outage(struct judge *judge, const struct judge_end *end, struct run_result *result)
{
    struct result_check *row = result_check_row(result, SPEC_OUTAGE_CHECK);
    const struct run_spec *spec = judge->run.spec;
    struct outage_times times;
    if (!outage_view_times(&judge->measures, end->sim_ns, &times)) {
        return false; /* it has compared nothing, so another run must */
    }
    bool is_hurried = spec->outage->kind == OUTAGE_RANDOM && times.due_ns > spec->limit_ns;
    const struct recovery_terms terms = outage_view_terms(&judge->measures.run, &times);
    bool is_violated = false;
    struct text why;
    text_init(&why);
    result->recovery_ns = spec->load_count > 0 ? 0 : result->recovery_ns;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        struct verdict_on_load load = {.name = spec->loads[i].name, .times = &times};
        if (!outage_view_load(&judge->measures, i, &times, &load.outage)) {
            continue;
        }
        load.finding = recovery_of_load(&terms, i);
        take_recovery_time(&load.outage, result);
        const enum recovery_state recovery = load.outage.recovery;
        is_hurried = is_hurried && recovery <= RECOVERY_UNDECIDED;
        if (recovery == RECOVERY_IN_TIME) {
            row->comparisons++;
            recovery_add_unseen(&terms, i, result);
            call_notes_add_latency(&terms, &load.finding, result);
        } else if (end->has_lost_program) {
            text_add(&why, why.length == 0
                               ? "squall refused a call of a program, or its login was rejected"
                               : "");
        } else if (recovery >= RECOVERY_LATE && spec->outage->kind == OUTAGE_FRESH &&
                   end->start_ns > spec->outage->within_ns) {
            text_add(&why,
                     why.length == 0
                         ? "even the first start took longer than outages.within. Raise that key"
                         : "");
        } else if (recovery >= RECOVERY_LATE) {
            row->comparisons++;
            is_violated |= violate(judge, &load, &why);
        } else if (why.length == 0) {
            explain_doubt(spec, &load, &why);
        }
    }
    if (!is_violated && why.length == 0 && !end->has_lost_program && needs_hidden_check(judge)) {
        const struct judge_hidden_check check = {SPEC_OUTAGE_CHECK, &terms,
                                                 place_of(&times),  .names_subject = true,
                                                 explain_hidden,    &times};
        is_violated = judge_hidden(judge, &check, &why);
        call_notes_add(&terms, result);
    }
    row->is_unknown = why.length > 0 && !is_violated;
    if (row->is_unknown) {
        judge->undecided = judge->undecided != NULL ? judge->undecided : SPEC_OUTAGE_CHECK;
        result_copy_text(row->why, sizeof(row->why), text_of(&why));
    }
    text_release(&why);
    return row->is_unknown && is_hurried;
}
