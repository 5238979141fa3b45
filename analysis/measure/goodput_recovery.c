/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Recovery detection. It tests the span that begins at each window after the last fault, using
 * rolling sums. Fractions are compared by 128-bit products.
 *
 * Responses are counted in two ways. By arrival time: there is no recovery while no response
 * arrives, however patient the clients are. By the operation's intended start: the ends of a span
 * do not blur this count, and responses to old requests are excluded.
 *
 * Users that a permanent fault adds to or removes from a closed load are not accounted for. */
#include "analysis/measure/goodput_recovery.h"

#include "analysis/recovery/fault_span.h"
#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/spec/judging.h"
#include "sim/spec/verdict.h"

#include <inttypes.h>
#include <string.h>

#define MILLION   1000000
#define PER_1000S INT64_C(1000000000000) /* ns */

typedef unsigned __int128 wide;

/* Windows [from, until), and what is in them. */
struct span {
    int64_t from;
    int64_t until;
    struct metrics_sum sum;
};

struct search {
    const struct metrics *metrics;
    const struct goodput_recovery_question *question;
    struct metrics_sum before; /* the first fault */
    wide users_before;         /* user-nanoseconds of closed loads in the same time */
    int64_t length;            /* windows for which goodput must stay recovered */
    int64_t end_ns;            /* of the load */
    int64_t last;              /* window that contains `end_ns` */
    struct recovery_terms *terms;
    struct span back;
    struct span lost;
};

/* ---------------------------------------------------------------------------------------- loads */

/* When the last load ends, at the latest with the run. */
static int64_t load_end(const struct metrics *metrics)
{
    const struct run_spec *spec = metrics->spec;
    int64_t last_ns = spec->load_count == 0 ? metrics->end_ns : 0;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (metrics_is_here(metrics, i)) {
            last_ns = max_i64(last_ns, min_i64(spec_load_end(&spec->loads[i]), metrics->end_ns));
        }
    }
    return last_ns;
}

/* Twice the user-nanoseconds of a stretch of a straight line in [from_ns, until_ns), all since the
 * load's start. */
static wide line_users(int64_t start_ns, const struct spec_stage *stage, uint32_t users,
                       int64_t from_ns, int64_t until_ns)
{
    const int64_t low_ns = max_i64(from_ns - start_ns, 0);
    const int64_t high_ns = min_i64(until_ns - start_ns, stage->duration_ns);
    if (low_ns >= high_ns) {
        return 0;
    }
    const int64_t change = stage->target_per_1000s - users;
    const __int128 middle = (__int128)change * (low_ns + high_ns) / stage->duration_ns;
    return (wide)((__int128)(high_ns - low_ns) * (2 * (__int128)users + middle));
}

/* How long the users of the load act in [from_ns, until_ns), all together, twice. */
static wide users_of(const struct spec_load *load, int64_t from_ns, int64_t until_ns)
{
    const int64_t end_ns = min_i64(until_ns, spec_load_end(load)) - load->start_ns;
    const int64_t begin_ns = max_i64(from_ns - load->start_ns, 0);
    const struct spec_stage steady = {.duration_ns = INT64_MAX / 4, .target_per_1000s = load->vus};
    if (load->executor == SPEC_CONSTANT_VUS) {
        return line_users(0, &steady, load->vus, begin_ns, end_ns);
    }
    wide sum = 0;
    int64_t start_ns = 0;
    uint32_t users = load->vus;
    for (uint32_t i = 0; i < load->stage_count; i++) {
        sum += line_users(start_ns, &load->stages[i], users, begin_ns, end_ns);
        start_ns += load->stages[i].duration_ns;
        users = (uint32_t)load->stages[i].target_per_1000s;
    }
    const struct spec_stage rest = {.duration_ns = INT64_MAX / 4, .target_per_1000s = users};
    return sum + line_users(start_ns, &rest, users, begin_ns, end_ns);
}

static wide users_in(const struct metrics *metrics, int64_t from, int64_t until)
{
    const struct run_spec *spec = metrics->spec;
    wide sum = 0;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (spec_load_is_closed(&spec->loads[i]) && !spec_is_detector(spec, i) &&
            metrics_is_here(metrics, i)) {
            sum += users_of(&spec->loads[i], from * metrics->window_ns, until * metrics->window_ns);
        }
    }
    return sum;
}

/* ---------------------------------------------------------------------------------------- spans */

/* Moves the span to [from, until). It can only move forward. */
static void roll(const struct metrics *metrics, struct span *span, int64_t from, int64_t until)
{
    ASSERT(from >= span->from);
    if (from >= span->until) {
        *span = (struct span){.from = from, .until = from};
    }
    for (; span->from < from; span->from++) {
        metrics_sum_take(metrics, span->from, &span->sum);
    }
    for (; span->until < until; span->until++) {
        metrics_sum_add(metrics, span->until, &span->sum);
    }
}

/* The number of requests that clients would send without the fault. */
static uint64_t expected(const struct search *search, const struct span *span)
{
    if (search->users_before == 0) {
        return span->sum.asked;
    }
    const wide users = users_in(search->metrics, span->from, span->until);
    return span->sum.asked - span->sum.closed +
           (uint64_t)(search->before.closed * users / search->users_before);
}

/* Is `part` of `whole` as large as `ratio` times the same share before the first fault? */
static bool is_share(const struct search *search, uint64_t part, uint64_t whole,
                     uint64_t part_before, uint64_t whole_before)
{
    return (wide)part * MILLION * whole_before >=
           (wide)search->question->ratio_millionths * part_before * whole;
}

static bool is_in_time(const struct search *search, uint64_t good, uint64_t judged)
{
    return is_share(search, good, judged, search->before.good, search->before.judged);
}

/* If requests fail without faults too, a check leaves a drop that chance explains to the rule. */
static bool is_chance(struct search *search, const struct metrics_sum *sum, uint32_t odds)
{
    struct recovery_terms *terms = search->terms;
    const struct recovery_count count = {(int64_t)sum->judged, (int64_t)sum->good};
    const bool is_explained = terms->is_check && search->metrics->region == 0 &&
                              recovery_is_unlucky(terms, UINT32_MAX, count, 0, odds);
    terms->is_suspected |= is_explained;
    return is_explained;
}

static bool is_back(struct search *search, int64_t at)
{
    roll(search->metrics, &search->back, at, at + search->length);
    const struct metrics_sum *sum = &search->back.sum;
    const uint64_t asked = expected(search, &search->back);
    return asked > 0 && sum->judged > 0 && is_in_time(search, sum->good, sum->judged) &&
           is_share(search, sum->ok, asked, search->before.ok, search->before.asked);
}

/* Whether the span has significantly fewer responses than expected. */
static bool is_short(const struct search *search, const struct span *span)
{
    const struct metrics_sum *before = &search->before;
    const wide wanted = (wide)search->question->ratio_millionths * before->ok *
                        expected(search, span) / MILLION / before->asked;
    const wide missing = wanted > span->sum.ok ? wanted - span->sum.ok : 0;
    return missing * missing > (wide)VERDICT_DROP_DEVIATIONS * VERDICT_DROP_DEVIATIONS * wanted;
}

/* Whether goodput drops again in the span that begins at `at`. *since receives the window in which
 * the drop begins. */
static bool is_lost(struct search *search, int64_t at, int64_t *since)
{
    struct span *span = &search->lost;
    roll(search->metrics, span, at, max_i64(span->until, at + search->length));
    while (span->sum.judged < VERDICT_REQUESTS_MIN && span->until < search->last) {
        roll(search->metrics, span, at, span->until + 1);
    }
    if (span->sum.judged < VERDICT_REQUESTS_MIN ||
        (!is_short(search, span) &&
         (is_in_time(search, span->sum.good + VERDICT_FAILURES_MIN, span->sum.judged) ||
          is_chance(search, &span->sum, VERDICT_ODDS_OUTAGE)))) {
        return false;
    }
    for (*since = at; *since + 1 < span->until; ++*since) {
        struct metrics_sum one = {0};
        metrics_sum_add(search->metrics, *since, &one);
        if (!is_in_time(search, one.good, one.judged)) {
            break;
        }
    }
    return true;
}

/* ------------------------------------------------------------------------------- the last fault */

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

static uint32_t per_mille(uint64_t part, uint64_t whole)
{
    const uint64_t share = whole == 0 ? 0 : part * 1000 / whole;
    return share < 1000 ? (uint32_t)share : 1000;
}

/* The smaller one of the two shares that count. */
static uint32_t answered_of(const struct metrics_sum *sum, uint64_t asked)
{
    return (uint32_t)min_i64(per_mille(sum->ok, asked), per_mille(sum->good, sum->judged));
}

/* The window from which goodput stays recovered until the end; -1: there is none. */
static int64_t find_return(struct search *search, int64_t first, struct goodput_recovery *recovery)
{
    const int64_t window_ns = search->metrics->window_ns;
    const int64_t soon = first + search->question->within_ns / window_ns;
    int64_t begin = -1;
    int64_t longest = 0; /* longest recovery that did not last */
    int64_t since;
    for (int64_t at = first; at + search->length <= search->last; at++) {
        if (begin < 0) {
            begin = is_back(search, at) ? at : -1;
            if (at + search->length <= soon || at == first) {
                const uint32_t share =
                    answered_of(&search->back.sum, expected(search, &search->back));
                recovery->best_per_mille = (uint32_t)max_i64(recovery->best_per_mille, share);
            }
        } else if (is_lost(search, at, &since)) {
            if (recovery->losses == 0) {
                recovery->back_after_ns = begin * window_ns - recovery->ends_ns;
                recovery->lost_after_ns = since * window_ns - recovery->ends_ns;
            }
            /* A lasting fault can take effect late, as when a lease expires. That is no relapse. */
            const bool is_first_drop = recovery->losses == 0 && begin == first &&
                                       search->terms->start_ns == recovery->ends_ns;
            recovery->losses += recovery->losses == 0 || since - begin >= search->length ? 1 : 0;
            longest = is_first_drop ? 0 : max_i64(longest, since - begin);
            begin = -1;
            at = max_i64(at, since - 1);
        }
    }
    if (begin < 0 || search->last - begin < longest) {
        return -1;
    }
    struct span rest = {.from = begin, .until = begin};
    roll(search->metrics, &rest, begin, search->last);
    if (is_short(search, &rest) || (!is_in_time(search, rest.sum.good, rest.sum.judged) &&
                                    !is_chance(search, &rest.sum, VERDICT_ODDS_DEAD))) {
        recovery->back_after_ns =
            recovery->losses > 0 ? recovery->back_after_ns : begin * window_ns - recovery->ends_ns;
        return -1;
    }
    return begin;
}

/* Random think times make the request rate of a closed load vary, also in the baseline. Can that
 * explain the missing goodput from the window `from` on? */
static bool is_noise(const struct search *search, int64_t from)
{
    const struct metrics_sum *before = &search->before;
    struct span rest = {.from = from, .until = from};
    roll(search->metrics, &rest, from, search->last);
    if (search->users_before == 0 || rest.sum.judged == 0 || rest.sum.good < rest.sum.judged) {
        return false;
    }
    const wide wanted = (wide)before->ok * expected(search, &rest) / before->asked;
    const wide missing = wanted > rest.sum.ok ? wanted - rest.sum.ok : 0;
    return missing * missing <=
           (wide)VERDICT_DEVIATIONS * VERDICT_DEVIATIONS * (wanted + wanted * wanted / before->ok);
}

/* A span that is back as a whole can begin with windows in which every request failed. */
static int64_t first_served(const struct search *search, int64_t begin)
{
    for (int64_t at = begin; at < begin + search->length; at++) {
        struct metrics_sum one = {0};
        metrics_sum_add(search->metrics, at, &one);
        if (one.judged == 0 || one.good > 0) {
            return at;
        }
    }
    return begin;
}

static void judge_return(struct search *search, struct goodput_recovery *recovery)
{
    const int64_t window_ns = search->metrics->window_ns;
    const int64_t within_ns = search->question->within_ns;
    const int64_t first = (recovery->ends_ns + window_ns - 1) / window_ns;
    const int64_t begin = find_return(search, first, recovery);
    const bool was_long =
        first + search->length <= search->last && search->end_ns - recovery->ends_ns >= within_ns;
    const int64_t due = max_i64(first, first + within_ns / window_ns - search->length);
    if (was_long && (begin < 0 || begin > due) && is_noise(search, due)) {
        recovery->state = GOODPUT_RECOVERY_NOISY;
        return;
    }
    if (begin < 0) {
        recovery->state = !was_long                      ? GOODPUT_RECOVERY_SHORT
                          : recovery->back_after_ns >= 0 ? GOODPUT_RECOVERY_LOST
                                                         : GOODPUT_RECOVERY_MISSED;
        return;
    }
    const int64_t held_ns = (begin + search->length) * window_ns - recovery->ends_ns;
    recovery->after_ns = first_served(search, begin) * window_ns - recovery->ends_ns;
    recovery->state =
        was_long && held_ns > within_ns ? GOODPUT_RECOVERY_LATE : GOODPUT_RECOVERY_REACHED;
}

/* --------------------------------------------------------------------------------------- public */

struct goodput_recovery_question goodput_recovery_asked(const struct spec_check *asked)
{
    return (struct goodput_recovery_question){.ratio_millionths = asked->ratio_millionths,
                                              .within_ns = asked->within_ns,
                                              .hold_ns = asked->hold_ns,
                                              .baseline_min = asked->baseline_min};
}

struct goodput_recovery_question goodput_recovery_usual(const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->check_count; i++) {
        if (spec->checks[i].word == SPEC_EVENTUALLY) {
            return goodput_recovery_asked(&spec->checks[i]);
        }
    }
    return (struct goodput_recovery_question){
        .ratio_millionths = MILLION - (MILLION / VERDICT_MILD_ONE_IN),
        .baseline_min = RNG_ALWAYS * (VERDICT_MILD_ONE_IN - 1) / VERDICT_MILD_ONE_IN};
}

static bool is_ill(const struct search *search)
{
    const struct metrics_sum *before = &search->before;
    const uint64_t least = search->question->baseline_min;
    const struct recovery_count count = {(int64_t)before->asked, (int64_t)before->answered};
    return (wide)before->answered << 32 < (wide)least * before->asked &&
           !(search->terms->is_check && search->metrics->region == 0 &&
             recovery_is_unlucky(search->terms, UINT32_MAX, count, (int64_t)(least * MILLION >> 32),
                                 VERDICT_ODDS_DEAD));
}

static struct goodput_recovery judge_against(const struct metrics *metrics,
                                             const struct flows *flows,
                                             const struct goodput_recovery_question *question,
                                             const struct fault_span *faults,
                                             struct fault_gap baseline)
{
    struct goodput_recovery recovery = {
        .state = GOODPUT_RECOVERY_NO_FAULT, .baseline_per_1000s = -1, .back_after_ns = -1};
    const int64_t window_ns = metrics->window_ns;
    const int64_t first = (baseline.from_ns + window_ns - 1) / window_ns;
    const int64_t quiet = baseline.until_ns / window_ns;
    const int64_t hold_ns = question->hold_ns > 0 ? question->hold_ns : metrics->availability_ns;
    struct span before = {.from = first, .until = first};
    struct search search = {.metrics = metrics,
                            .question = question,
                            .length = (hold_ns + window_ns - 1) / window_ns,
                            .end_ns = load_end(metrics),
                            .terms = &recovery.terms};
    if (quiet > first) {
        roll(metrics, &before, first, quiet);
        /* Late responses to earlier requests would set a level that no later span can reach. */
        before.sum.ok = min_u64(before.sum.ok, before.sum.asked);
        recovery.baseline_per_1000s =
            (int64_t)((wide)before.sum.ok * PER_1000S / ((wide)(quiet - first) * window_ns));
    }
    recovery.before = before.sum;
    search.before = before.sum;
    search.users_before = users_in(metrics, first, quiet);
    search.last = search.end_ns / window_ns;
    if (faults->count == 0) {
        return recovery;
    }
    recovery.ends_ns = faults->end_ns;
    recovery.terms = (struct recovery_terms){.spec = metrics->spec,
                                             .flows = flows,
                                             .start_ns = faults->start_ns,
                                             .end_ns = faults->end_ns,
                                             .due_ns = faults->end_ns + question->within_ns,
                                             .relapse_ns = hold_ns,
                                             .ratio_millionths = question->ratio_millionths,
                                             .is_measurement = question->within_ns == 0,
                                             .is_check = question->within_ns > 0};
    if (before.sum.asked == 0) {
        recovery.state = GOODPUT_RECOVERY_NO_BASELINE;
    } else if (before.sum.ok == 0 || is_ill(&search)) {
        recovery.state = GOODPUT_RECOVERY_ILL;
    } else if (!fault_span_is_over(faults)) {
        recovery.state = GOODPUT_RECOVERY_FAULTY;
    } else {
        judge_return(&search, &recovery);
    }
    return recovery;
}

static bool lacks_baseline(const struct goodput_recovery *recovery)
{
    return recovery->state == GOODPUT_RECOVERY_NO_BASELINE ||
           recovery->state == GOODPUT_RECOVERY_ILL || recovery->state == GOODPUT_RECOVERY_NOISY;
}

/* Requests that start less than this before a fault may fail because of it. */
static int64_t longest_timeout_ns(const struct run_spec *spec)
{
    int64_t timeout_ns = 0;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        timeout_ns = max_i64(timeout_ns, min_i64(spec->loads[i].client.timeout_ns, NS_PER_S));
    }
    return timeout_ns;
}

/* Total goodput has recovered. Without a deadline, the run only measures its recovery time. */
static void apply_rule(const struct metrics *metrics, struct goodput_recovery *recovery)
{
    const int64_t held_ns = recovery->ends_ns + recovery->after_ns + recovery->terms.relapse_ns;
    recovery->finding = recovery_of_run(&recovery->terms, metrics->region);
    const struct recovery_answer *answer = &recovery->finding.answer;
    if (answer->until_ns > held_ns) {
        recovery->after_ns = answer->until_ns - recovery->ends_ns;
    }
    if (answer->state == RECOVERY_UNDECIDED) {
        recovery->state = load_end(metrics) < recovery->terms.due_ns ? GOODPUT_RECOVERY_SHORT
                                                                     : GOODPUT_RECOVERY_UNCLEAR;
    } else if (answer->state != RECOVERY_IN_TIME) {
        recovery->state =
            answer->state == RECOVERY_LATE ? GOODPUT_RECOVERY_LATE : GOODPUT_RECOVERY_MISSED;
    }
}

struct goodput_recovery goodput_recovery_judge(const struct metrics *metrics,
                                               const struct flows *flows,
                                               const struct goodput_recovery_question *question)
{
    ASSERT(question->ratio_millionths >= 0);
    ASSERT(question->within_ns >= 0);
    ASSERT(question->hold_ns >= 0);
    const struct run_spec *spec = metrics->spec;
    const struct fault_span_options options = {.spec = spec, .selection = FAULT_SPAN_TESTED};
    const struct fault_span faults =
        fault_span_of(&options, &metrics->faults, metrics->fault_total);
    const int64_t quiet_ns = faults.count == 0 ? metrics->end_ns : faults.start_ns;
    struct goodput_recovery recovery = judge_against(metrics, flows, question, &faults,
                                                     (struct fault_gap){spec->warmup_ns, quiet_ns});
    if (lacks_baseline(&recovery) && is_random(faults.first, false)) {
        const int64_t safe_ns = quiet_ns - longest_timeout_ns(spec);
        const bool is_scant =
            safe_ns <= spec->warmup_ns || recovery.before.asked < VERDICT_REQUESTS_MIN;
        const struct fault_gap baseline = {spec->warmup_ns / 2,
                                           max_i64(safe_ns, min_i64(spec->warmup_ns, quiet_ns))};
        const struct goodput_recovery wider =
            judge_against(metrics, flows, question, &faults, baseline);
        recovery.is_early_by_chance = is_scant;
        recovery = lacks_baseline(&wider) ? recovery : wider;
    }
    if (recovery.state == GOODPUT_RECOVERY_ILL) { /* slow requests may have met the fault */
        const struct fault_gap baseline = {spec->warmup_ns, quiet_ns - VERDICT_GRACE_NS};
        const struct goodput_recovery earlier =
            judge_against(metrics, flows, question, &faults, baseline);
        const bool is_usable = !lacks_baseline(&earlier) && quiet_ns > 2 * VERDICT_GRACE_NS;
        recovery = is_usable ? earlier : recovery;
    }
    if (recovery.state == GOODPUT_RECOVERY_REACHED ||
        (recovery.state == GOODPUT_RECOVERY_LATE && question->within_ns == 0)) {
        apply_rule(metrics, &recovery);
    }
    const int64_t needed_ns =
        max_i64(question->within_ns, question->hold_ns + metrics->availability_ns);
    const bool lacks_time = faults.open_count > 0 || load_end(metrics) - faults.end_ns < needed_ns;
    recovery.is_late_by_chance = lacks_time && is_random(faults.last, true);
    return recovery;
}

bool goodput_recovery_is_open(const struct goodput_recovery *recovery)
{
    return recovery->state >= GOODPUT_RECOVERY_SHORT;
}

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
                "before the first fault, %" PRIu32 "%% of the requests succeeded and the others ",
                per_mille(before->answered, before->asked) / 10);
    text_add(text, before->failed > 0 ? "failed" : "");
    text_add(text, before->failed > 0 && before->info > 0 ? " or " : "");
    if (before->info > 0 || before->failed == 0) {
        text_add(text, "timed out");
        add_timeout(spec, text);
    }
}

static void explain_loss(const struct goodput_recovery *recovery, struct text *text)
{
    char back[32];
    char lost[32];
    text_printf(text, "goodput recovered %s after the last fault ended, ",
                units_format_duration(recovery->back_after_ns, back, sizeof(back)));
    if (recovery->losses == 0) {
        text_add(text, "but its average since then is too low");
        return;
    }
    text_printf(text, "and dropped again %" PRIu32 " %s%s after %s", recovery->losses,
                recovery->losses == 1 ? "time" : "times", recovery->losses == 1 ? "," : ", first",
                units_format_duration(recovery->lost_after_ns, lost, sizeof(lost)));
}

static void explain_absence(const struct goodput_recovery *recovery,
                            const struct goodput_recovery_question *question, struct text *text)
{
    char within[32];
    const uint32_t before = answered_of(&recovery->before, recovery->before.asked);
    text_printf(text,
                "%" PRIu32 ".%" PRIu32
                "%% of the requests succeeded in time before the first fault, but within "
                "%s after the last fault at most %" PRIu32 ".%" PRIu32 "%%",
                before / 10, before % 10,
                units_format_duration(question->within_ns, within, sizeof(within)),
                recovery->best_per_mille / 10, recovery->best_per_mille % 10);
}

bool goodput_recovery_is_partial(const struct goodput_recovery *recovery)
{
    return recovery->finding.answer.state != RECOVERY_IN_TIME &&
           recovery->state != GOODPUT_RECOVERY_SHORT;
}

void goodput_recovery_explain(const struct goodput_recovery *recovery,
                              const struct goodput_recovery_question *question,
                              const struct run_spec *spec, struct text *text)
{
    char after[32];
    if (goodput_recovery_is_partial(recovery)) {
        text_add(text, "total goodput recovered after the last fault, but ");
        recovery_explain(spec, &recovery->finding, text);
        return;
    }
    switch (recovery->state) {
    case GOODPUT_RECOVERY_NO_FAULT:
    case GOODPUT_RECOVERY_REACHED:
    case GOODPUT_RECOVERY_UNCLEAR:
        return;
    case GOODPUT_RECOVERY_LATE:
        if (recovery->losses > 0) {
            explain_loss(recovery, text);
        } else {
            explain_absence(recovery, question, text);
        }
        text_printf(text, "; goodput recovered permanently after %s",
                    units_format_duration(recovery->after_ns, after, sizeof(after)));
        return;
    case GOODPUT_RECOVERY_LOST:
        explain_loss(recovery, text);
        return;
    case GOODPUT_RECOVERY_MISSED:
        explain_absence(recovery, question, text);
        return;
    case GOODPUT_RECOVERY_NOISY:
        text_add(text, "all requests succeeded in time after the last fault, but the virtual users "
                       "sent fewer than before it; that can be chance, so send more requests "
                       "before the first fault");
        return;
    case GOODPUT_RECOVERY_SHORT:
        text_printf(text, "the load ended before %s had passed since the last fault",
                    units_format_duration(question->within_ns, after, sizeof(after)));
        return;
    case GOODPUT_RECOVERY_FAULTY:
        text_add(text, "a fault was still active at the end");
        return;
    case GOODPUT_RECOVERY_NO_BASELINE:
        text_add(text, "no request was sent between the warm-up and the first fault");
        return;
    case GOODPUT_RECOVERY_ILL:
        explain_illness(&recovery->before, spec, text);
        return;
    }
    UNREACHABLE();
}

int64_t goodput_recovery_recovery_ns(const struct goodput_recovery *recovery)
{
    if (recovery->state == GOODPUT_RECOVERY_NO_FAULT) {
        return RESULT_RECOVERY_NO_FAULT;
    }
    if (goodput_recovery_is_open(recovery)) {
        return RESULT_RECOVERY_UNKNOWN;
    }
    return recovery->state <= GOODPUT_RECOVERY_LATE ? recovery->after_ns : RESULT_RECOVERY_NEVER;
}
