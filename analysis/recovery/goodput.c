/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Goodput is the share of the wanted requests that succeed in time. This file joins the loads into
 * one series of such requests, and gives that to recovery_rule.c. A request is bad if:
 *
 * - It fails, or succeeds only after its timeout, as a retry or the end of a backlog does.
 * - It waits for the first response after the faults, however patient its client is.
 * - Under `eventually`, a closed load has not sent it, because its users waited longer than usual.
 *
 * Example: 10 users each send 100 requests per second. After the fault, all requests succeed, but
 * take twice as long. Half of the wanted requests are missing, so goodput is 50%. */
#include "analysis/recovery/goodput.h"

#include "sim/spec/verdict.h"
#include "squall.h"

#include <inttypes.h>

#define CREDIT_REQUESTS_MAX 100 /* that fast responses can make up for in advance */

static int64_t waited_ns(const struct recovery_terms *terms, const struct flow_request *request)
{
    return min_i64(request->end_ns, terms->flows->until_ns) - request->start_ns;
}

/* The first response that follows the faults. */
static int64_t answered_ns(const struct recovery_terms *terms, const struct vec *requests)
{
    int64_t first_ns = FLOW_NEVER;
    for (uint32_t i = 0; i < requests->count; i++) {
        const struct flow_request *request = vec_at(requests, i);
        if (request->end_ns >= terms->end_ns && request->error == 0) {
            first_ns = min_i64(first_ns, request->end_ns);
        }
    }
    return first_ns;
}

static void add_sent(const struct recovery_terms *terms, const struct request_flow *flow,
                     struct vec *series)
{
    const struct spec_client *client = &terms->spec->loads[flow->caller].client;
    const int64_t timeout_ns = min_i64(client->timeout_ns, client->deadline_ns);
    const int64_t silent_until_ns = answered_ns(terms, &flow->requests);
    for (uint32_t i = 0; i < flow->requests.count; i++) {
        struct flow_request request = *(const struct flow_request *)vec_at(&flow->requests, i);
        const bool is_unheard =
            request.start_ns >= terms->end_ns && request.start_ns < silent_until_ns;
        const int64_t patience_ns = is_unheard ? min_i64(timeout_ns, VERDICT_SLOW_NS) : timeout_ns;
        if (waited_ns(terms, &request) > patience_ns) {
            request.end_ns = request.start_ns + patience_ns;
            request.error = SQ_E_TIMEOUT;
        }
        if (request.end_ns < terms->flows->until_ns) {
            *(struct flow_request *)vec_add(series) = request;
        }
    }
}

/* The mean latency of a load of the run itself, before the faults. */
static int64_t usual_latency_ns(const struct recovery_terms *terms, uint32_t load)
{
    const struct vec *requests = &flows_at(terms->flows, load)->requests;
    int64_t sum_ns = 0;
    int64_t count = 0;
    for (uint32_t i = 0; i < requests->count; i++) {
        const struct flow_request *request = vec_at(requests, i);
        if (request->start_ns >= min_i64(terms->spec->warmup_ns, terms->start_ns / 2) &&
            request->end_ns < terms->start_ns) {
            sum_ns += request->end_ns - request->start_ns;
            count++;
        }
    }
    return count > 0 ? sum_ns / count : 0;
}

/* For each usual cycle of a request and its think time that users lose, one request is missing. */
static void add_unsent(const struct recovery_terms *terms, const struct request_flow *flow,
                       struct vec *series)
{
    const int64_t usual_ns = usual_latency_ns(terms, flow->caller);
    const int64_t cycle_ns = usual_ns + dist_mean(&terms->spec->loads[flow->caller].think);
    int64_t lost_ns = 0;
    for (uint32_t i = 0; i < flow->requests.count && usual_ns > 0; i++) {
        const struct flow_request *request = vec_at(&flow->requests, i);
        const int64_t own_ns = waited_ns(terms, request);
        lost_ns = max_i64(lost_ns + own_ns - usual_ns, -CREDIT_REQUESTS_MAX * cycle_ns);
        const int64_t count = max_i64(lost_ns, 0) / cycle_ns;
        for (int64_t k = 0; k < count; k++) {
            const int64_t at_ns = request->start_ns + (own_ns / count * k);
            vec_append(series, &(struct flow_request){at_ns, at_ns, .error = SQ_E_TIMEOUT});
        }
        lost_ns -= count * cycle_ns;
    }
}

/* `flows` are those of the run or of its reference. The caller releases the requests. */
static struct request_flow series_of(const struct recovery_terms *terms, const struct flows *flows)
{
    static_assert(offsetof(struct flow_request, start_ns) == 0, "the sort's key");
    struct request_flow all = {0};
    uint32_t sources = 0;
    vec_init(&all.requests, sizeof(struct flow_request), UINT32_MAX);
    for (uint32_t i = 0; i < terms->spec->load_count && i < flows->count; i++) {
        const struct spec_load *load = &terms->spec->loads[i];
        if (recovery_judges_load(terms->spec, i) &&
            (terms->region == 0 || load->region == terms->region)) {
            add_sent(terms, flows_at(flows, i), &all.requests);
            sources++;
            if (terms->has_predicate && spec_load_is_closed(load)) {
                add_unsent(terms, flows_at(flows, i), &all.requests);
                sources++;
            }
        }
    }
    if (sources > 1 && all.requests.count > 0) {
        sort_stable(all.requests.items, all.requests.count, all.requests.item_size, compare_i64);
    }
    return all;
}

/* ------------------------------------------------------------------------------- fixed limits */

struct tally {
    struct recovery_count count;
    int64_t bad_ns; /* the start of the last bad request */
};

/* Of the requests in [from_ns, until_ns), and at least of the next one. `*index` moves to the first
 * of them. */
static struct tally tally_of(const struct vec *series, uint32_t *index, struct fault_gap time)
{
    const struct flow_request *all = series->items;
    struct tally tally = {0};
    while (*index < series->count && all[*index].start_ns < time.from_ns) {
        ++*index;
    }
    for (uint32_t i = *index; i < series->count && (i == *index || all[i].start_ns < time.until_ns);
         i++) {
        const bool is_good = all[i].error == 0 || all[i].error == SQ_E_CONFLICT;
        tally.count.judged++;
        tally.count.good += is_good;
        tally.bad_ns = is_good ? tally.bad_ns : all[i].start_ns;
    }
    return tally;
}

static bool is_low(const struct recovery_question *question, struct recovery_count count,
                   struct recovery_count reference)
{
    return (__int128)count.good * reference.judged * UNITS_RATIO_ONE <
           (__int128)count.judged * reference.good * question->ratio_millionths;
}

/* The outage that the faults began needs no test of significance. It lasts until a second is good.
 */
static int64_t first_until_ns(const struct recovery_question *question,
                              struct recovery_count reference)
{
    int64_t at_ns = question->after.from_ns;
    for (uint32_t index = 0;;) {
        const struct tally second = tally_of(question->after.requests, &index,
                                             (struct fault_gap){at_ns, at_ns + VERDICT_RELAPSE_NS});
        const bool is_flawless =
            second.count.good == second.count.judged; /* a ratio may exceed 1 */
        if (is_flawless || !is_low(question, second.count, reference)) {
            return at_ns;
        }
        at_ns = second.bad_ns + 1;
    }
}

/* A ratio that the scenario states is a fixed limit. It is enough that both halves of the remaining
 * time miss it, if they are worse than the reference at all. */
static void limit_average(const struct recovery_question *question, struct goodput *goodput)
{
    struct recovery_answer *answer = &goodput->answer;
    const struct vec *series = question->after.requests;
    const int64_t from_ns = max_i64(goodput->first_until_ns, answer->until_ns + 1);
    const int64_t middle_ns = (from_ns + question->after.until_ns) / 2;
    uint32_t index = 0;
    const struct tally early = tally_of(series, &index, (struct fault_gap){from_ns, middle_ns});
    const struct tally late = tally_of(series, &index, (struct fault_gap){middle_ns, INT64_MAX});
    const struct recovery_count both = {early.count.judged + late.count.judged,
                                        early.count.good + late.count.good};
    const bool is_chance = goodput->is_without_fault &&
                           !recovery_is_worse(both, answer->reference, VERDICT_ODDS_ENDED);
    if (is_low(question, early.count, answer->reference) &&
        is_low(question, late.count, answer->reference) && !is_chance) {
        goodput->is_tentative = !recovery_is_worse(
            both, answer->reference, recovery_odds(VERDICT_ODDS_DEAD, question->seed));
        *answer =
            (struct recovery_answer){RECOVERY_NEVER, answer->reference,  answer->after,
                                     .outage = both, .from_ns = from_ns, .until_ns = late.bad_ns};
    }
}

/* ------------------------------------------------------------------------------------ the rule */

/* A lasting fault can take effect late, as when a lease expires. That is no relapse. */
static struct goodput ask(const struct recovery_terms *terms,
                          const struct recovery_question *question)
{
    struct goodput goodput = {.answer = recovery_rule(question),
                              .is_without_fault =
                                  question->reference.requests != question->after.requests};
    const struct recovery_answer *answer = &goodput.answer;
    goodput.first_until_ns = first_until_ns(question, answer->reference);
    if (recovery_has_ended(answer) && terms->limits_average) {
        limit_average(question, &goodput);
    }
    const bool is_late_effect = answer->number == 1 && terms->start_ns == terms->end_ns;
    goodput.is_relapse = answer->lull_ns >= VERDICT_RELAPSE_NS && !is_late_effect;
    goodput.may_recur =
        goodput.is_relapse && recovery_has_ended(answer) &&
        VERDICT_UNUSUAL_FACTOR * answer->lull_ns > recovery_loads_end_ns(terms) - answer->until_ns;
    return goodput;
}

/* An outage that began with the faults, and is nearly total or has ended, is their doing. */
static bool needs_reference(const struct recovery_terms *terms, const struct goodput *goodput)
{
    const struct recovery_answer *answer = &goodput->answer;
    const bool is_total = VERDICT_MILD_ONE_IN * answer->outage.good <= answer->outage.judged;
    if (terms->is_measurement) {
        return terms->checks_relapse && goodput->is_relapse;
    }
    if (terms->has_predicate && answer->state == RECOVERY_IN_TIME) {
        return goodput->may_recur;
    }
    return goodput->is_relapse || ((terms->has_predicate || !recovery_has_ended(answer)) &&
                                   (!is_total || recovery_has_varying_load(terms->spec)));
}

struct goodput goodput_of(const struct recovery_terms *terms)
{
    struct request_flow own = series_of(terms, terms->flows);
    struct recovery_question question =
        recovery_question_of(terms, &own, (struct flow_filter){FLOW_WHOLE, 0});
    question.ratio_millionths = terms->goodput_millionths;
    /* A shorter outage leaves enough goodput in the time `for`. */
    const int64_t tolerated_ns =
        terms->relapse_ns / UNITS_RATIO_ONE * (UNITS_RATIO_ONE - terms->goodput_millionths);
    question.relapse_ns = terms->has_predicate ? tolerated_ns : VERDICT_RELAPSE_NS;
    question.needs_ending = terms->has_predicate;
    struct goodput goodput = ask(terms, &question);
    const struct flows *other =
        needs_reference(terms, &goodput) ? flows_reference(terms->flows) : nullptr;
    if (other != nullptr && other != terms->flows) {
        struct request_flow usual = series_of(terms, other);
        question.reference.requests = &usual.requests;
        question.reference.until_ns = terms->flows->until_ns;
        question.seed = terms->flows->seed;
        goodput = ask(terms, &question);
        vec_release(&usual.requests);
    }
    vec_release(&own.requests);
    return goodput;
}

static double percent_of(struct recovery_count count)
{
    return count.judged > 0 ? 100 * (double)count.good / (double)count.judged : 100;
}

void goodput_explain(const struct goodput *goodput, struct text *text)
{
    const struct recovery_answer *answer = &goodput->answer;
    const int64_t step_ns = NS_PER_S / 10;
    char from[UNITS_BYTES];
    char until[UNITS_BYTES];
    units_format_duration(answer->from_ns / step_ns * step_ns, from, sizeof(from));
    units_format_duration(((answer->until_ns / step_ns) + 1) * step_ns, until, sizeof(until));
    if (answer->outage.judged == 0) {
        return;
    }
    text_printf(text, ": %.1f%% of the requests succeeded in time ", percent_of(answer->outage));
    if (answer->from_ns == 0) {
        text_add(text, "after the last fault");
    } else {
        text_printf(text, "from %s to %s", from, recovery_has_ended(answer) ? until : "the end");
    }
    text_printf(text, ", against %.1f%% %s", percent_of(answer->reference),
                goodput->is_without_fault ? "without faults" : "before the first fault");
    if (answer->number > 1) {
        text_printf(text, ". Goodput had dropped %" PRIu32 " times since the faults",
                    answer->number);
    }
}
