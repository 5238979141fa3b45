/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides whether one service has resumed its calls to another one after the faults. Each kind of
 * call is examined separately, for the whole calling service and for each of its nodes. Calls are
 * counted in two ways: those that return data, and all that do not fail.
 *
 * 1. Compare the calls with the time before the faults, and stop if none seem to be missing. This
 *    only saves the extra run of step 2, so tests that have that run anyway start there.
 * 2. Compare the calls with a run of the same seed without faults (call_rule.c).
 * 3. While calls are missing, request both runs for longer, until the calls resume or their loss is
 *    proven. If no longer run is possible, the answer is undecided.
 *
 * Example: worker-2 sent "BRPOP jobs" every second, and sends none in the 20 s after the faults.
 * Without faults it continues. A longer run still shows none after 300 s, so it has not
 * recovered. */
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

/* What all questions about a hop share. */
struct inquiry {
    const struct recovery_terms *terms;
    const struct vec *kinds;
    struct call_question question;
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

/* The whole hop includes keep-alives, so it can only show that the caller is alive. A key or path
 * may belong to a node that the scenario has removed, so only verbs count then. */
static bool is_meaningful(const struct run_spec *spec, const struct call_selection *calls)
{
    if (calls->kind->level == CALL_LEVEL_HOP) {
        return calls->measure == CALLS_ALIVE;
    }
    return calls->kind->level == CALL_LEVEL_VERB || !recovery_has_lasting_fault(spec);
}

typedef void question_fn(void *context, const struct call_question *question);

static void for_each_question(const struct inquiry *inquiry, question_fn *visit, void *context)
{
    static const enum call_measure measures[] = {CALLS_USEFUL, CALLS_ALIVE};
    const struct recovery_terms *terms = inquiry->terms;
    const uint32_t group_index = inquiry->question.hop->caller;
    const struct spec_group *group = &terms->spec->groups[group_index];
    /* Caller 0 is the whole group. Its nodes follow, if it has several. */
    const uint32_t caller_count = group->count > 1 ? 1 + group->count : 1;
    for (uint32_t caller = 0; caller < caller_count; caller++) {
        struct call_question question = inquiry->question;
        struct call_selection *calls = &question.after;
        if (caller > 0) {
            calls->caller = (struct flow_filter){FLOW_NODE, group->first + caller - 1};
            calls->from_ns = max_i64(calls->from_ns, up_ns_of(terms, group_index, calls->caller));
        }
        const bool has_time = calls->from_ns <= calls->until_ns - VERDICT_LONG_GRACE_NS;
        for (uint32_t kind = 0; has_time && kind < inquiry->kinds->count; kind++) {
            calls->kind = vec_at(inquiry->kinds, kind);
            for (uint32_t measure = 0; measure < ARRAY_COUNT(measures); measure++) {
                calls->measure = measures[measure];
                if (is_meaningful(terms->spec, calls)) {
                    visit(context, &question);
                }
            }
        }
    }
}

/* The worst state without a second run, and the question that has it. */
struct suspicion {
    enum call_state state;
    struct call_question question;
};

static void screen_question(void *context, const struct call_question *question)
{
    struct suspicion *worst = context;
    const enum call_state state = call_rule_screen(question);
    if (state > worst->state) {
        *worst = (struct suspicion){state, *question};
    }
}

static struct suspicion screen(const struct recovery_terms *terms, const struct request_flow *hop)
{
    const struct inquiry inquiry = inquire(terms, hop, terms->flows);
    /* A rare caller may have had its only turn before the scenario's time began. */
    struct suspicion worst = {inquiry.is_unused ? CALLS_RARE : CALLS_FINE, inquiry.question};
    for_each_question(&inquiry, screen_question, &worst);
    return worst;
}

bool call_review_has_resumed(const struct recovery_terms *terms, const struct request_flow *hop)
{
    return screen(terms, hop).state == CALLS_FINE;
}

/* The cases of an outage test that share their boot also share this run. */
const struct flows *call_review_reference(const struct recovery_terms *terms)
{
    uint32_t program_groups = 0;
    for (uint32_t i = 0; i < terms->spec->group_count; i++) {
        program_groups += spec_runs_programs(&terms->spec->groups[i]);
    }
    const bool is_routine = spec_case_start_ns(terms->spec) > 0 && program_groups > 1;
    return is_routine ? flows_reference(terms->flows) : NULL;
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
        const struct flows *usual = longer != NULL ? flows_reference(longer) : NULL;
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
    if (known->kind->level == CALL_LEVEL_HOP || finding->kind->level == CALL_LEVEL_HOP) {
        return finding->kind->level > CALL_LEVEL_HOP;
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

struct reviewing {
    const struct recovery_terms *terms;
    struct call_review review;
    struct vec *deficits; /* NULL: only the worst is wanted */
};

/* Once the hop has failed, a rarer kind is not worth a still longer run. That changes if the first
 * failure may be a known bug. */
static int64_t patience_ns(const struct reviewing *reviewing)
{
    const struct recovery_answer *worst = &reviewing->review.finding.answer;
    const bool may_be_known = reviewing->terms->spec->known_count > 0;
    return worst->state == RECOVERY_NEVER && !may_be_known ? worst->until_ns : INT64_MAX;
}

static void ask(void *context, const struct call_question *asked)
{
    struct reviewing *reviewing = context;
    struct call_review *review = &reviewing->review;
    struct recovery_terms terms = *reviewing->terms; /* a proof moves both to a longer run */
    struct call_question question = *asked;
    const struct call_kind *kind = question.after.kind;
    const struct recovery_finding subject = {
        .flow = question.hop, .filter = question.after.caller, .kind = kind};
    if (recovery_is_accepted(&terms, &subject)) {
        return;
    }
    const struct call_answer answer = prove(&terms, &question, patience_ns(reviewing));
    if (answer.state >= CALLS_LACKING) {
        const struct recovery_finding finding =
            finding_of(&question, &answer,
                       is_proven(&terms, &question, &answer) ? RECOVERY_NEVER : RECOVERY_UNDECIDED);
        review->finding = says_more(&finding, &review->finding) ? finding : review->finding;
        if (reviewing->deficits != NULL) {
            vec_append(reviewing->deficits, &(struct call_deficit){question, finding});
        }
    } else if (answer.state != CALLS_FINE && kind->level > CALL_LEVEL_HOP) {
        add_rare(review, kind);
    } else if (answer.resumed_ns > 0 && answer.resumed_ns >= review->resumed_ns) {
        review->resumed_ns = answer.resumed_ns;
        review->slowest = kind;
    }
    review->is_unused &= !answer.is_seen;
}

static struct call_review review_hop(const struct recovery_terms *terms,
                                     const struct request_flow *hop, struct vec *deficits)
{
    ASSERT(hop->role == FLOW_HOP);
    const struct flows *flows = terms->flows;
    const struct flows *usual = call_review_reference(terms);
    const struct suspicion suspicion =
        usual == NULL ? screen(terms, hop) : (struct suspicion){.state = CALLS_FINE};
    usual = suspicion.state != CALLS_FINE ? flows_reference(flows) : usual;
    const struct inquiry inquiry = inquire(terms, hop, usual != NULL ? usual : flows);
    struct reviewing reviewing = {terms, {.is_unused = inquiry.is_unused}, deficits};
    struct call_review *review = &reviewing.review;
    if (usual != NULL) {
        for_each_question(&inquiry, ask, &reviewing);
    } else if (suspicion.state == CALLS_LACKING) { /* nothing can clear it */
        const struct call_answer answer = {.from_ns = suspicion.question.after.from_ns};
        const struct recovery_finding finding =
            finding_of(&suspicion.question, &answer, RECOVERY_UNDECIDED);
        review->finding = recovery_is_accepted(terms, &finding) ? review->finding : finding;
    } else if (suspicion.state == CALLS_RARE && !review->is_unused) {
        add_rare(review, suspicion.question.after.kind);
    }
    return *review;
}

struct call_review call_review_of(const struct recovery_terms *terms,
                                  const struct request_flow *hop)
{
    return review_hop(terms, hop, NULL);
}

void call_review_deficits(const struct recovery_terms *terms, const struct request_flow *hop,
                          struct vec *deficits)
{
    (void)review_hop(terms, hop, deficits);
}
