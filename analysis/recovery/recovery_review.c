/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds which part of a run's traffic has not recovered after the faults. It applies the test of
 * recovery_rule.c to each part separately, because a total can hide a small broken part.
 *
 * 1. For each load (a stream of test requests), check the success rate, in total and for each kind
 *    of request. Then check the latency.
 * 2. If the loads have recovered, check the requests to each node, and the calls between programs
 *    (call_review.c). Retries can hide these failures from clients.
 *
 * The reference is the time before the faults. If that gives no clear result, it is a run of the
 * same seed without faults. If the run ends too soon to tell, the review requests a longer one.
 *
 * Example: 1% of a load's requests are writes, and after a failover all of those fail. The total
 * stays within the tolerated drop of 2%, but the check of the writes finds the failure. */
#include "analysis/recovery/recovery_review.h"

#include "analysis/recovery/call_review.h"
#include "sim/base/order.h"
#include "sim/spec/operation_kind.h"
#include "sim/spec/part.h"
#include "sim/spec/verdict.h"

static const struct flow_filter whole = {FLOW_WHOLE, 0};

uint32_t recovery_kind_count(const struct spec_load *load)
{
    return load->requests != NULL ? part_request_count(load) : OPERATION_KIND_COUNT;
}

const struct request_flow *recovery_twin(const struct flows *flows, const struct request_flow *flow)
{
    static const struct request_flow none;
    for (uint32_t i = 0; i < flows->count; i++) {
        const struct request_flow *other = vec_at(&flows->items, i);
        if (other->role == flow->role && other->caller == flow->caller &&
            other->callee == flow->callee && other->port == flow->port) {
            return other;
        }
    }
    return &none;
}

bool recovery_is_accepted(const struct recovery_terms *terms,
                          const struct recovery_finding *finding)
{
    const struct recovery_subject subject = recovery_subject_of(terms->spec, finding);
    const char *word = interference_row_of(part_interference(subject.kind))->word;
    return terms->is_check && spec_accepts(terms->spec, word, subject.name);
}

static void keep_worse(struct recovery_finding *worst, struct recovery_finding other)
{
    if (other.answer.state != worst->answer.state
            ? other.answer.state > worst->answer.state
            : other.answer.until_ns > worst->answer.until_ns) {
        *worst = other;
    }
}

/* ------------------------------------------------------------------------------------ patience */

int64_t recovery_loads_end_ns(const struct recovery_terms *terms)
{
    int64_t end_ns = 0;
    for (uint32_t i = 0; i < terms->spec->load_count; i++) {
        end_ns = max_i64(end_ns, spec_load_end(&terms->spec->loads[i]));
    }
    return min_i64(end_ns > terms->end_ns ? end_ns : INT64_MAX, terms->flows->until_ns);
}

/* The milliseconds that all requests together have waited in a period, in programs or clients. */
static int64_t waited_ms(const struct recovery_terms *terms, struct recovery_span span)
{
    const struct vec *backlog = &terms->flows->backlog;
    int64_t sum_ms = 0;
    for (int64_t at = span.from_ns / NS_PER_S; at < span.until_ns / NS_PER_S && at < backlog->count;
         at++) {
        sum_ms += INT64_C(1000) * *(uint32_t *)vec_at(backlog, (uint32_t)at);
    }
    for (uint32_t i = 0; i < terms->spec->load_count && i < terms->flows->count; i++) {
        const struct request_flow *flow = vec_at(&terms->flows->items, i);
        for (uint32_t k = 0; k < flow->requests.count; k++) {
            const struct flow_request *request = vec_at(&flow->requests, k);
            sum_ms += max_i64(min_i64(request->end_ns, span.until_ns) -
                                  max_i64(request->start_ns, span.from_ns),
                              0) /
                      NS_PER_MS;
        }
    }
    return sum_ms;
}

/* The last three quarters of the time count. A backlog that approaches a new steady level shrinks
 * ever more slowly. */
bool recovery_is_draining(const struct recovery_terms *terms)
{
    const int64_t quarter_s = (recovery_loads_end_ns(terms) - terms->end_ns) / 4 / NS_PER_S;
    int64_t sums_ms[3];
    for (int64_t i = 0; i < 3; i++) {
        const int64_t from_ns = terms->end_ns + ((i + 1) * quarter_s * NS_PER_S);
        sums_ms[i] =
            waited_ms(terms, (struct recovery_span){.from_ns = from_ns,
                                                    .until_ns = from_ns + (quarter_s * NS_PER_S)});
    }
    const int64_t earlier_ms = sums_ms[0] - sums_ms[1];
    const int64_t later_ms = sums_ms[1] - sums_ms[2];
    return min_i64(earlier_ms, later_ms) >
               max_i64(sums_ms[2] / VERDICT_MILD_ONE_IN, 1000 * quarter_s) &&
           VERDICT_UNUSUAL_FACTOR * later_ms > earlier_ms;
}

/* A cold cache, a backoff or a backlog may explain a finding until then. `is_visible`: clients see
 * failures. */
static bool has_waited(const struct recovery_terms *terms, int64_t until_ns, bool is_visible)
{
    const int64_t least_ns = is_visible ? VERDICT_WITHIN_NS : recovery_proof_ns(terms->spec);
    return until_ns - terms->end_ns >= least_ns && until_ns >= terms->due_ns &&
           !recovery_is_draining(terms);
}

bool recovery_has_waited(const struct recovery_terms *terms, int64_t until_ns)
{
    return has_waited(terms, until_ns, false);
}

/* An observation that ended before the run did so with its load, so there is nothing more to see.
 */
const struct flows *recovery_prolong(const struct recovery_terms *terms, int64_t until_ns)
{
    const struct flows *flows = terms->flows;
    const int64_t observed_ns = until_ns - terms->end_ns;
    const int64_t wanted_ns = observed_ns < VERDICT_WITHIN_NS
                                  ? VERDICT_WITHIN_NS + VERDICT_STABLE_NS
                                  : VERDICT_LONGER_FACTOR * observed_ns;
    const int64_t limit_ns =
        min_i64(terms->end_ns + wanted_ns, terms->spec->limit_ns + VERDICT_PATIENCE_NS);
    const bool is_possible = !terms->is_measurement && !terms->ends_with_run &&
                             until_ns >= flows->until_ns && limit_ns > until_ns;
    return is_possible ? flows_branch(flows, FLOW_AS_WRITTEN, limit_ns) : NULL;
}

/* True if the share of slow requests is falling, as it does while a cache refills. */
static bool is_warming(const struct recovery_finding *finding, int64_t until_ns)
{
    const struct recovery_answer *answer = &finding->answer;
    struct recovery_count halves[2] = {0};
    for (uint32_t i = 0; answer->slow_ns > 0 && i < finding->flow->requests.count; i++) {
        const struct flow_request *request = vec_at(&finding->flow->requests, i);
        if (request->start_ns >= answer->from_ns && request->start_ns < until_ns &&
            flow_is_success(request) && flow_matches(finding->filter, request)) {
            struct recovery_count *half =
                &halves[request->start_ns > (answer->from_ns + until_ns) / 2];
            half->judged++;
            half->good += request->end_ns - request->start_ns <= answer->slow_ns;
        }
    }
    return recovery_is_worse(halves[0], halves[1], VERDICT_ODDS_DEAD);
}

typedef struct recovery_finding review_fn(const struct recovery_terms *terms,
                                          const struct request_flow *flow);

/* The scenario sets a deadline only for the failures of a load, and only if it checks the recovery.
 * Longer runs decide what is still open, as long as there is traffic to observe. */
static struct recovery_finding observe(struct recovery_terms terms, const struct request_flow *flow,
                                       review_fn *review)
{
    const bool is_load = flow->role == FLOW_LOAD;
    for (;;) {
        struct recovery_finding finding = review(&terms, recovery_twin(terms.flows, flow));
        struct recovery_answer *answer = &finding.answer;
        const struct flows *flows = terms.flows;
        const int64_t until_ns =
            is_load ? min_i64(spec_load_end(&terms.spec->loads[flow->caller]), flows->until_ns)
                    : recovery_loads_end_ns(&terms);
        /* Requests that are still in flight may only be slow. */
        const bool has_deadline = is_load && !terms.may_be_late && answer->slow_ns == 0 &&
                                  (answer->until_ns < flows->until_ns ||
                                   answer->until_ns - answer->from_ns >
                                       terms.spec->loads[flow->caller].client.timeout_ns);
        const bool is_visible = is_load && answer->slow_ns == 0;
        if (answer->state == RECOVERY_NEVER && !has_deadline &&
            (!has_waited(&terms, until_ns, is_visible) || is_warming(&finding, until_ns))) {
            answer->state = RECOVERY_UNDECIDED;
        }
        if ((answer->state != RECOVERY_UNDECIDED && !finding.is_tentative) ||
            (has_deadline && until_ns < terms.due_ns)) {
            return finding;
        }
        terms.flows = recovery_prolong(&terms, until_ns);
        if (terms.flows == NULL) {
            return finding;
        }
    }
}

/* ------------------------------------------------------------------------------------ requests */

/* An early fault leaves no other reference than the warm-up. */
struct recovery_question recovery_question_of(const struct recovery_terms *terms,
                                              const struct request_flow *flow,
                                              struct flow_filter filter)
{
    return (struct recovery_question){
        .reference = {&flow->requests, filter, min_i64(terms->spec->warmup_ns, terms->start_ns / 2),
                      terms->start_ns},
        .after = {&flow->requests, filter, terms->end_ns, terms->flows->until_ns},
        .due_ns = terms->due_ns,
        .relapse_ns = max_i64(terms->relapse_ns, VERDICT_RELAPSE_NS),
        .ratio_millionths = terms->ratio_millionths,
        .slack_ns = VERDICT_SLOW_NS};
}

/* A new or idle node must answer as well as its group did. Latency may recover late, because the
 * scenario's deadline concerns failures. */
static struct recovery_answer ask(const struct recovery_terms *terms,
                                  struct recovery_question question)
{
    const bool is_node = question.after.filter.label == FLOW_NODE;
    struct recovery_answer answer = recovery_rule(&question);
    if (is_node && answer.reference.judged == 0) {
        question.reference.filter = whole;
        answer = recovery_rule(&question);
    }
    const bool may_be_late = terms->may_be_late || question.is_about_latency;
    if ((may_be_late && answer.state != RECOVERY_NEVER) ||
        (is_node && !recovery_is_healthy(answer.reference))) {
        return (struct recovery_answer){
            .reference = answer.reference, .after = answer.after, .excused_ns = answer.until_ns};
    }
    if (terms->has_no_deadline && answer.state == RECOVERY_LATE) {
        answer.state = RECOVERY_IN_TIME;
    }
    return answer;
}

/* An alarm must be significant at the level of its seed. An outage that lasts can still become so.
 */
static void confirm(const struct recovery_terms *terms, struct recovery_question question,
                    struct recovery_finding *finding)
{
    if (finding->answer.state >= RECOVERY_LATE) {
        question.seed = terms->flows->seed;
        const struct recovery_answer strict = ask(terms, question);
        if (strict.state < RECOVERY_LATE) {
            finding->is_tentative = finding->answer.state == RECOVERY_NEVER;
            finding->answer = finding->is_tentative ? finding->answer : strict;
        }
    }
}

static struct recovery_finding compare(const struct recovery_terms *terms,
                                       const struct request_flow *flow,
                                       struct recovery_question question)
{
    struct recovery_finding finding = {ask(terms, question), flow, .filter = question.after.filter};
    const struct recovery_answer *answer = &finding.answer;
    struct recovery_question screening = question;
    screening.is_screening = true;
    const bool is_varying = recovery_has_varying_load(terms->spec);
    /* The short time before the faults may show only the worst part of a slowdown that has ended.
     */
    const bool needs_end = question.is_about_latency && answer->excused_ns > terms->due_ns;
    const bool is_clear =
        terms->is_measurement || answer->after.good == answer->after.judged ||
        (answer->state == RECOVERY_IN_TIME
             ? !needs_end && ask(terms, screening).state == RECOVERY_IN_TIME
             : answer->is_outright && !is_varying &&
                   recovery_is_worse(answer->outage, answer->reference,
                                     recovery_odds(VERDICT_ODDS_DEAD, terms->flows->seed)));
    const struct flows *other = is_clear ? NULL : flows_reference(terms->flows);
    if (other != NULL) {
        question.reference.requests = &recovery_twin(other, flow)->requests;
        if (is_varying) {
            question.reference.from_ns = max_i64(terms->end_ns, ask(terms, screening).from_ns);
        }
        question.reference.until_ns = terms->flows->until_ns;
        finding.answer = ask(terms, question);
        finding.is_without_fault = true;
        confirm(terms, question, &finding);
        question.is_screening = true;
        const struct recovery_answer hint = ask(terms, question);
        /* Failures that the run without faults lacks entirely need a longer look if they are few.
         */
        if (answer->state == RECOVERY_IN_TIME && hint.state == RECOVERY_NEVER &&
            terms->ratio_millionths == UNITS_RATIO_ONE &&
            hint.reference.good == hint.reference.judged &&
            recovery_is_worse(hint.outage, hint.reference, VERDICT_ODDS_ENDED)) {
            finding.answer = hint;
            finding.answer.state = RECOVERY_UNDECIDED;
        }
    }
    return finding;
}

/* What the requests since the faults could show at all. This saves most runs the rule's passes. */
struct signs {
    bool has_failed;
    bool has_waited;
    bool is_mostly_slow; /* a retransmission cannot explain that, so a smaller delay counts */
    bool has_kinds;
};

static struct signs signs_of(const struct recovery_terms *terms, const struct request_flow *flow)
{
    const struct flow_request *requests = flow->requests.items;
    const int64_t until_ns = terms->flows->until_ns;
    const int64_t from_ns = terms->may_be_late ? terms->due_ns : terms->end_ns;
    struct signs signs = {0};
    int64_t slow_lead = 0; /* the slow requests, less the others */
    for (uint32_t i = 0; i < flow->requests.count; i++) {
        const struct flow_request *request = &requests[i];
        if (request->end_ns >= min_i64(from_ns, until_ns)) {
            const bool is_open = request->end_ns >= until_ns;
            const int64_t waited_ns = min_i64(request->end_ns, until_ns) - request->start_ns;
            signs.has_failed |= is_open ? waited_ns > VERDICT_GRACE_NS
                                        : request->error != 0 && request->start_ns >= from_ns;
            signs.has_waited |= waited_ns > VERDICT_SLOWER_NS && request->end_ns >= terms->due_ns;
            slow_lead += waited_ns > VERDICT_SLOWER_NS ? 1 : -1;
            signs.has_kinds |= request->labels[FLOW_KIND] != requests[0].labels[FLOW_KIND];
        }
    }
    signs.is_mostly_slow = slow_lead > 0;
    return signs;
}

static bool has_request(const struct request_flow *flow, struct flow_filter filter)
{
    uint32_t i = 0;
    while (i < flow->requests.count && !flow_matches(filter, vec_at(&flow->requests, i))) {
        i++;
    }
    return i < flow->requests.count;
}

/* The finding names a kind only if another kind has recovered. */
static struct recovery_finding compare_kinds(const struct recovery_terms *terms,
                                             const struct request_flow *flow,
                                             struct recovery_question question, uint32_t kind_count)
{
    struct recovery_finding all = compare(terms, flow, question);
    struct recovery_finding worst = {0};
    bool has_recovered_kind = false;
    for (uint32_t kind = 0; kind < kind_count; kind++) {
        question.reference.filter = question.after.filter = (struct flow_filter){FLOW_KIND, kind};
        if (!has_request(flow, question.after.filter)) {
            continue;
        }
        const struct recovery_finding own = compare(terms, flow, question);
        if (own.answer.state != RECOVERY_IN_TIME && recovery_is_accepted(terms, &own)) {
            all.answer = (struct recovery_answer){0}; /* it includes this kind */
            continue;
        }
        has_recovered_kind |= own.answer.state == RECOVERY_IN_TIME && own.answer.after.good > 0;
        keep_worse(&worst, own);
    }
    if (worst.answer.state != all.answer.state) {
        return worst.answer.state > all.answer.state ? worst : all;
    }
    const bool is_later =
        all.answer.state != RECOVERY_NEVER && worst.answer.until_ns > all.answer.until_ns;
    return is_later || (has_recovered_kind && all.answer.state != RECOVERY_IN_TIME &&
                        recovery_is_mostly_bad(worst.answer.outage))
               ? worst
               : all;
}

static struct recovery_finding review_load(const struct recovery_terms *terms,
                                           const struct request_flow *flow)
{
    const struct run_spec *spec = terms->spec;
    struct recovery_finding finding = {.flow = flow, .filter = whole};
    const struct signs signs = signs_of(terms, flow);
    const uint32_t kind_count =
        signs.has_kinds ? recovery_kind_count(&spec->loads[flow->caller]) : 0;
    struct recovery_question question = recovery_question_of(terms, flow, whole);
    if (recovery_is_accepted(terms, &finding)) {
        return finding;
    }
    if (signs.has_failed) {
        finding = compare_kinds(terms, flow, question, kind_count);
    }
    if (signs.has_waited && finding.answer.state == RECOVERY_IN_TIME && !terms->is_measurement &&
        !recovery_has_lasting_fault(spec)) {
        question.is_about_latency = true;
        question.relapse_ns = max_i64(question.relapse_ns, VERDICT_LONG_GRACE_NS);
        const struct recovery_finding latency = compare_kinds(terms, flow, question, kind_count);
        keep_worse(&finding, latency);
        finding.slow_until_ns = latency.answer.excused_ns;
        question.slack_ns = recovery_slack_ns(spec);
        if (finding.answer.state == RECOVERY_IN_TIME && question.slack_ns < VERDICT_SLOW_NS &&
            signs.is_mostly_slow) {
            keep_worse(&finding, compare(terms, flow, question));
        }
    }
    return finding;
}

struct recovery_finding recovery_of_load(const struct recovery_terms *terms, uint32_t load)
{
    return terms->flows != NULL && load < terms->flows->count &&
                   recovery_judges_load(terms->spec, load)
               ? observe(*terms, vec_at(&terms->flows->items, load), review_load)
               : (struct recovery_finding){.filter = whole};
}

static struct recovery_count count_usual(const struct run_spec *spec, const struct flows *flows,
                                         uint32_t load)
{
    struct recovery_count count = {0};
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct request_flow *flow = vec_at(&flows->items, i);
        const bool counts = load == UINT32_MAX ? recovery_judges_load(spec, i) : load == i;
        for (uint32_t k = 0; k < flow->requests.count && counts; k++) {
            const struct flow_request *request = vec_at(&flow->requests, k);
            if (request->start_ns >= spec->warmup_ns && request->end_ns < flows->until_ns) {
                count.judged++;
                count.good += request->error == 0 && request->end_ns - request->start_ns <=
                                                         spec->loads[i].client.timeout_ns;
            }
        }
    }
    return count;
}

/* The run without faults can itself be lucky or unlucky, and then gets longer. */
bool recovery_is_unlucky(const struct recovery_terms *terms, uint32_t load,
                         struct recovery_count count, int64_t millionths)
{
    const struct recovery_count required = {UNITS_RATIO_ONE, millionths};
    const struct flows *flows = terms->flows;
    const struct flows *other =
        terms->is_measurement || recovery_is_mostly_bad(count) ? NULL : flows_reference(flows);
    while (other != NULL && other != flows) {
        const struct recovery_count usual = count_usual(terms->spec, other, load);
        const uint64_t level = recovery_odds(VERDICT_ODDS_DEAD, flows->seed);
        if (recovery_is_worse(count, usual, level) || recovery_is_worse(usual, required, level)) {
            return false;
        }
        if (usual.good < usual.judged &&
            usual.good * required.judged >= usual.judged * millionths) {
            return true;
        }
        const int64_t until_ns = VERDICT_LONGER_FACTOR * other->until_ns;
        other = until_ns <= terms->spec->limit_ns + VERDICT_PATIENCE_NS
                    ? flows_branch(flows, FLOW_WITHOUT_TROUBLE, until_ns)
                    : NULL;
    }
    return false;
}

/* A suspicion would lead to the run without faults, which has as many requests as this one. */
void recovery_add_unseen(const struct recovery_terms *terms, uint32_t load,
                         struct run_result *result)
{
    if (terms->flows == NULL || load >= terms->flows->count ||
        !recovery_judges_load(terms->spec, load)) {
        return;
    }
    const struct vec *requests =
        &((struct request_flow *)vec_at(&terms->flows->items, load))->requests;
    struct recovery_count before = {0};
    int64_t after = 0;
    for (uint32_t i = 0; i < requests->count; i++) {
        const struct flow_request *request = vec_at(requests, i);
        if (request->end_ns < terms->start_ns && (before.good > 0 || request->error == 0)) {
            before.judged++;
            before.good += request->error == 0 ? 1 : 0;
        }
        after += request->start_ns >= terms->end_ns && request->start_ns < terms->flows->until_ns
                     ? 1
                     : 0;
    }
    const int64_t all = requests->count;
    const struct recovery_count reference = {
        all, before.judged > 0 ? all * before.good / before.judged : all};
    const double percent = recovery_unseen_percent(after, reference, terms->ratio_millionths);
    for (uint32_t i = 0; i < result->metrics.count && after > 0; i++) {
        struct result_metric *metric = vec_at(&result->metrics, i);
        if (strcmp(metric->name, RECOVERY_METRIC_UNSEEN) == 0) {
            metric->value = percent > metric->value ? percent : metric->value;
            return;
        }
    }
    if (after > 0) {
        result_add_metric(result, RECOVERY_METRIC_UNSEEN, percent);
    }
}

/* --------------------------------------------------------------------------------------- nodes */

/* True if the same caller is served by a node that refused it before. The two have changed roles,
 * as a primary and its standby do. */
static bool has_successor(const struct recovery_terms *terms, const struct request_flow *flow)
{
    for (uint32_t i = 0; i < terms->flows->count; i++) {
        const struct request_flow *other = vec_at(&terms->flows->items, i);
        const struct spec_group *group = &terms->spec->groups[other->callee];
        const bool is_alike =
            other->role == flow->role && other->caller == flow->caller && other->port == flow->port;
        for (uint32_t k = 0; is_alike && k < group->count; k++) {
            const struct recovery_question question = recovery_question_of(
                terms, other, (struct flow_filter){FLOW_NODE, group->first + k});
            const struct recovery_answer answer = recovery_rule(&question);
            if (!recovery_is_healthy(answer.reference) &&
                recovery_is_worse(answer.reference, answer.after, VERDICT_ODDS_ENDED)) {
                return true;
            }
        }
    }
    return false;
}

/* True for a node that a load has tried only while all others failed too. The load did not
 * need it before, and has not called it since. */
static bool was_last_resort(const struct recovery_terms *terms, const struct request_flow *flow,
                            sq_node node, const struct recovery_answer *answer)
{
    const struct recovery_question own =
        recovery_question_of(terms, flow, (struct flow_filter){FLOW_NODE, node});
    struct recovery_question all = recovery_question_of(terms, flow, whole);
    all.after.from_ns = answer->from_ns;
    all.after.until_ns = answer->until_ns;
    const struct recovery_count meanwhile = recovery_rule(&all).after;
    return flow->role == FLOW_ATTEMPTS && recovery_rule(&own).reference.judged == 0 &&
           meanwhile.judged > answer->outage.judged && meanwhile.good == 0;
}

/* True for a former leader. Its caller has long stopped calling it, and is served by a node that it
 * did not call before the faults. */
static bool is_replaced(const struct recovery_terms *terms, const struct request_flow *flow,
                        const struct recovery_answer *answer)
{
    const struct spec_group *group = &terms->spec->groups[flow->callee];
    const int64_t silent_ns = recovery_loads_end_ns(terms) - answer->until_ns;
    const bool is_abandoned =
        silent_ns >= max_i64(VERDICT_RECONNECT_NS, answer->until_ns - answer->from_ns);
    for (uint32_t i = 0; is_abandoned && i < group->count; i++) {
        struct recovery_question question =
            recovery_question_of(terms, flow, (struct flow_filter){FLOW_NODE, group->first + i});
        question.after.from_ns = answer->until_ns;
        const struct recovery_answer other = recovery_rule(&question);
        if (other.reference.judged == 0 && other.after.judged >= VERDICT_SAMPLE_MIN &&
            recovery_is_healthy(other.after)) {
            return true;
        }
    }
    return false;
}

/* A node that restarts after the faults gets its time from then on. */
static struct recovery_finding review_node(const struct recovery_terms *terms,
                                           const struct request_flow *flow, sq_node node)
{
    const int64_t up_ns = terms->flows->up_since_ns[node];
    struct recovery_terms own = *terms;
    if (up_ns == FLOW_NEVER) {
        return (struct recovery_finding){0};
    }
    own.due_ns = max_i64(terms->end_ns, up_ns) + VERDICT_LONG_GRACE_NS;
    own.relapse_ns = VERDICT_LONG_GRACE_NS;
    own.may_be_late = true;
    const struct recovery_finding finding = compare(
        &own, flow, recovery_question_of(&own, flow, (struct flow_filter){FLOW_NODE, node}));
    return finding.answer.state != RECOVERY_IN_TIME && !has_successor(terms, flow) &&
                   !was_last_resort(terms, flow, node, &finding.answer) &&
                   !is_replaced(terms, flow, &finding.answer)
               ? finding
               : (struct recovery_finding){0};
}

/* ------------------------------------------------------------------------------------ the run */

static void keep_hidden(const struct recovery_terms *terms, struct recovery_finding *worst,
                        struct recovery_finding finding)
{
    if (finding.answer.state != RECOVERY_IN_TIME && !recovery_is_accepted(terms, &finding)) {
        keep_worse(worst, finding);
    }
}

static struct recovery_finding review_ends(const struct recovery_terms *terms,
                                           const struct request_flow *flow)
{
    const struct spec_group *callee = &terms->spec->groups[flow->callee];
    const bool has_failed = signs_of(terms, flow).has_failed;
    struct recovery_finding worst = {0};
    for (uint32_t i = 0; i < callee->count && has_failed; i++) {
        keep_hidden(terms, &worst, review_node(terms, flow, callee->first + i));
    }
    return worst;
}

const struct request_flow *recovery_next_flow(const struct recovery_terms *terms, uint32_t *at)
{
    const struct flows *own = terms->flows;
    if (own == NULL || terms->is_measurement || recovery_excuses_nodes(terms->spec)) {
        return NULL;
    }
    while (*at < own->count) {
        const struct request_flow *flow = vec_at(&own->items, (*at)++);
        if (flow->role == FLOW_HOP ||
            (flow->role == FLOW_ATTEMPTS && recovery_judges_load(terms->spec, flow->caller))) {
            return flow;
        }
    }
    const struct flows *usual = call_review_reference(terms);
    while (usual != NULL && *at - own->count < usual->count) {
        const struct request_flow *flow = vec_at(&usual->items, (*at)++ - own->count);
        if (flow->role == FLOW_HOP && recovery_twin(own, flow)->role != FLOW_HOP) {
            return flow;
        }
    }
    return NULL;
}

/* A callee that fails explains the missing calls, and answers for them. */
struct recovery_finding recovery_of_nodes(const struct recovery_terms *terms,
                                          const struct request_flow *flow)
{
    ASSERT(flow->role != FLOW_LOAD);
    struct recovery_finding worst = observe(*terms, flow, review_ends);
    if (flow->role == FLOW_HOP && worst.answer.state != RECOVERY_NEVER) {
        keep_worse(&worst, call_review_of(terms, flow).finding);
    }
    return worst;
}

struct recovery_finding recovery_of_run(const struct recovery_terms *terms)
{
    const uint32_t region = terms->region;
    struct recovery_finding worst = {0};
    for (uint32_t i = 0; i < terms->spec->load_count; i++) {
        if (region == 0 || terms->spec->loads[i].region == region) {
            keep_worse(&worst, recovery_of_load(terms, i));
        }
    }
    const bool is_fine_for_clients = worst.answer.state == RECOVERY_IN_TIME && region == 0;
    const struct request_flow *flow = NULL;
    for (uint32_t at = 0; is_fine_for_clients && (flow = recovery_next_flow(terms, &at)) != NULL;) {
        keep_worse(&worst, recovery_of_nodes(terms, flow));
    }
    return worst;
}
