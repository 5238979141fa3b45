/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/recovery/call_review.h"

#include "sim/base/order.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/program.h"
#include "sim/spec/verdict.h"

static const struct flow_filter whole = {FLOW_WHOLE, 0};
static const struct call_kind any_kind;

/* ----------------------------------------------------------------------------------- questions */

/* The instant since which one of these nodes of the group has been running. */
static int64_t up_ns_of(const struct recovery_terms *terms, uint32_t index,
                        struct flow_filter nodes)
{
    const struct spec_group *group = &terms->spec->groups[index];
    int64_t up_ns = FLOW_NEVER;
    for (uint32_t i = group->first; i < group->first + group->count; i++) {
        if (nodes.label == FLOW_WHOLE || nodes.value == i) {
            up_ns = min_i64(up_ns, terms->flows->up_since_ns[i]);
        }
    }
    return up_ns;
}

/* Only open loads fix the rate of the work, and a fault that lasts may change it. */
static bool has_fixed_rate(const struct run_spec *spec)
{
    bool is_fixed = spec->load_count > 0 && !recovery_has_lasting_fault(spec);
    for (uint32_t i = 0; i < spec->load_count; i++) {
        is_fixed &= !spec_load_is_closed(&spec->loads[i]);
    }
    return is_fixed;
}

/* Goes through the callers of a hop, their kinds, and the two measures. */
struct inquiry {
    const struct recovery_terms *terms;
    const struct vec *kinds;
    struct call_question question;
    uint32_t step;
    bool is_unused; /* as in struct call_review */
};

/* A hop may carry nothing but the work of the loads, so their end is the end of the questions. */
static struct inquiry inquire(const struct recovery_terms *terms, const struct request_flow *hop,
                              const struct flows *usual)
{
    const int64_t up_ns =
        max_i64(up_ns_of(terms, hop->caller, whole), up_ns_of(terms, hop->callee, whole));
    struct call_selection after = {&any_kind,
                                   CALLS_ALIVE,
                                   .caller = whole,
                                   .callee = whole,
                                   .from_ns = max_i64(terms->end_ns, up_ns),
                                   .until_ns = terms->flows->until_ns};
    const bool is_unused = after.from_ns <= after.until_ns - VERDICT_LONG_GRACE_NS &&
                           call_pulse_of(recovery_twin(terms->flows, hop), after).busy_s == 0;
    after.until_ns = is_unused ? after.until_ns : recovery_loads_end_ns(terms);
    const int64_t ratio_millionths = has_fixed_rate(terms->spec) ? terms->ratio_millionths : 0;
    return (struct inquiry){terms,
                            &recovery_twin(usual, hop)->kinds,
                            {terms->flows, usual, hop, after, terms->start_ns, ratio_millionths},
                            .is_unused = is_unused};
}

/* A key or path may belong to a node that the scenario has removed, so only verbs count then. */
static bool next_question(struct inquiry *inquiry, struct call_question *question)
{
    const struct recovery_terms *terms = inquiry->terms;
    const uint32_t index = inquiry->question.hop->caller;
    const struct spec_group *group = &terms->spec->groups[index];
    const uint32_t per_caller = 2 * inquiry->kinds->count;
    const uint32_t callers = group->count > 1 ? 1 + group->count : 1; /* the first is all of them */
    struct call_selection *after = &question->after;
    while (per_caller > 0 && inquiry->step < callers * per_caller) {
        const uint32_t step = inquiry->step++;
        *question = inquiry->question;
        after->kind = vec_at(inquiry->kinds, step % per_caller / 2);
        after->measure = step % 2 == 0 ? CALLS_USEFUL : CALLS_ALIVE;
        if (step >= per_caller) {
            after->caller = (struct flow_filter){FLOW_NODE, group->first + (step / per_caller) - 1};
            after->from_ns = max_i64(after->from_ns, up_ns_of(terms, index, after->caller));
        }
        const bool has_time = after->from_ns <= after->until_ns - VERDICT_LONG_GRACE_NS;
        const bool is_meaningful =
            after->kind->level == 0
                ? after->measure == CALLS_ALIVE
                : after->kind->level == 1 || !recovery_has_lasting_fault(terms->spec);
        if (has_time && is_meaningful) {
            return true;
        }
    }
    return false;
}

/* The worst state without a second run. `worst` is the question that has it. */
static enum call_state screen(const struct recovery_terms *terms, const struct request_flow *hop,
                              struct call_question *worst)
{
    struct inquiry inquiry = inquire(terms, hop, terms->flows);
    /* A rare caller may have had its only turn before the scenario's time began. */
    enum call_state state = inquiry.is_unused ? CALLS_RARE : CALLS_FINE;
    *worst = inquiry.question;
    for (struct call_question question; next_question(&inquiry, &question);) {
        const enum call_state own = call_rule_screen(&question);
        if (own > state) {
            state = own;
            *worst = question;
        }
    }
    return state;
}

bool call_review_has_resumed(const struct recovery_terms *terms, const struct request_flow *hop)
{
    struct call_question worst;
    return screen(terms, hop, &worst) == CALLS_FINE;
}

/* The cases of an outage test that share their boot also share this run. */
const struct flows *call_review_reference(const struct recovery_terms *terms)
{
    uint32_t program_groups = 0;
    for (uint32_t i = 0; i < terms->spec->group_count; i++) {
        program_groups += spec_runs_programs(&terms->spec->groups[i]);
    }
    const bool is_routine = spec_case_start_ns(terms->spec) > 0 && program_groups > 1;
    return is_routine ? terms->flows->reference(terms->flows->context) : NULL;
}

/* ------------------------------------------------------------------------------------ findings */

static bool is_proven(const struct recovery_terms *terms, const struct call_question *question,
                      const struct call_answer *answer)
{
    return answer->state == CALLS_LOST && recovery_has_waited(terms, question->after.until_ns);
}

/* Longer runs answer only the same question, so they raise no new false suspicion. */
static struct call_answer prove(struct recovery_terms *terms, struct call_question *question,
                                int64_t until_ns_max)
{
    struct call_answer answer = call_rule(question);
    while (answer.state >= CALLS_OVERDUE && question->after.until_ns < until_ns_max &&
           !is_proven(terms, question, &answer)) {
        const struct flows *longer = recovery_prolong(terms, question->after.until_ns);
        const struct flows *usual = longer != NULL ? longer->reference(longer->context) : NULL;
        if (usual == NULL) {
            break;
        }
        terms->flows = question->own = longer;
        question->usual = usual;
        question->after.until_ns = max_i64(
            question->after.until_ns, inquire(terms, question->hop, usual).question.after.until_ns);
        answer = call_rule(question);
    }
    return answer;
}

static struct recovery_finding finding_of(const struct call_question *question,
                                          const struct call_answer *answer,
                                          enum recovery_state state)
{
    const struct request_flow *own = recovery_twin(question->own, question->hop);
    const struct call_kind *kind = hop_kind_like(own, question->after.kind);
    const struct hop_call *last = kind != NULL ? vec_at(&own->calls, kind->last_call) : NULL;
    const bool is_refused = last != NULL &&
                            last->at_ns > (answer->from_ns + question->after.until_ns) / 2 &&
                            last->reply != CALL_GOOD;
    return (struct recovery_finding){
        {.state = state, .from_ns = answer->from_ns, .until_ns = question->after.until_ns},
        question->hop,
        question->after.caller,
        .kind = question->after.kind,
        .calls = *answer,
        .error = is_refused ? kind->last_error : "",
        .is_without_fault = question->usual != question->own};
}

/* True if the finding tells the user more. Kinds follow their parents, so a narrower name wins if
 * it covers as much. */
static bool says_more(const struct recovery_finding *finding, const struct recovery_finding *known)
{
    if (known->kind == NULL || finding->answer.state != known->answer.state) {
        return finding->answer.state > known->answer.state;
    }
    if (known->kind->level == 0 || finding->kind->level == 0) {
        return finding->kind->level > 0;
    }
    if (finding->calls.is_silent != known->calls.is_silent) {
        return finding->calls.is_silent;
    }
    /* A worker's other calls depend on what it waits for. */
    if ((finding->calls.usual.held_ns > 0) != (known->calls.usual.held_ns > 0)) {
        return finding->calls.usual.held_ns > 0;
    }
    return finding->kind != known->kind && call_kind_is_within(finding->kind, known->kind);
}

static void add_rare(struct call_review *review, const struct call_kind *kind)
{
    for (uint32_t i = 0; i < min_u32(review->rare_count, CALL_REVIEW_RARE_MAX); i++) {
        if (call_kind_is_within(review->rare[i], kind)) {
            return;
        }
        if (call_kind_is_within(kind, review->rare[i])) {
            review->rare[i] = kind;
            return;
        }
    }
    if (review->rare_count < CALL_REVIEW_RARE_MAX) {
        review->rare[review->rare_count] = kind;
    }
    review->rare_count++;
}

static void ask(struct recovery_terms terms, struct call_question question,
                struct call_review *review)
{
    const struct call_kind *kind = question.after.kind;
    const struct recovery_finding subject = {
        .flow = question.hop, .filter = question.after.caller, .kind = kind};
    if (recovery_is_accepted(&terms, &subject)) {
        return;
    }
    /* Once the hop has failed, a rarer kind is not worth a still longer run. */
    const struct recovery_answer *known = &review->finding.answer;
    const struct call_answer answer =
        prove(&terms, &question, known->state == RECOVERY_NEVER ? known->until_ns : INT64_MAX);
    if (answer.state >= CALLS_LACKING) {
        const struct recovery_finding finding =
            finding_of(&question, &answer,
                       is_proven(&terms, &question, &answer) ? RECOVERY_NEVER : RECOVERY_UNDECIDED);
        review->finding = says_more(&finding, &review->finding) ? finding : review->finding;
    } else if (answer.state != CALLS_FINE && kind->level > 0) {
        add_rare(review, kind);
    } else if (answer.resumed_ns > 0 && answer.resumed_ns >= review->resumed_ns) {
        review->resumed_ns = answer.resumed_ns;
        review->slowest = kind;
    }
    review->is_unused &= !answer.is_seen;
}

struct call_review call_review_of(const struct recovery_terms *terms,
                                  const struct request_flow *hop)
{
    ASSERT(hop->role == FLOW_HOP);
    const struct flows *flows = terms->flows;
    const struct flows *usual = call_review_reference(terms);
    struct call_question question = {0};
    const enum call_state suspicion = usual == NULL ? screen(terms, hop, &question) : CALLS_FINE;
    usual = suspicion != CALLS_FINE ? flows->reference(flows->context) : usual;
    struct inquiry inquiry = inquire(terms, hop, usual != NULL ? usual : flows);
    struct call_review review = {.is_unused = inquiry.is_unused};
    if (usual != NULL) {
        while (next_question(&inquiry, &question)) {
            ask(*terms, question, &review);
        }
    } else if (suspicion == CALLS_LACKING) { /* nothing can clear it */
        const struct recovery_finding finding =
            finding_of(&question, &(struct call_answer){.from_ns = question.after.from_ns},
                       RECOVERY_UNDECIDED);
        review.finding = recovery_is_accepted(terms, &finding) ? review.finding : finding;
    } else if (suspicion == CALLS_RARE && !review.is_unused) {
        add_rare(&review, question.after.kind);
    }
    return review;
}
