/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reports the failures to recover that no client sees, such as a worker that takes no more jobs.
 * They are reported separately, so that accepting one as a known bug (`knownDefects`) does not hide
 * another.
 *
 * 1. Each kind of call that a service no longer makes is a separate violation. At most 3 are
 *    reported for one caller and destination port, not counting known bugs.
 * 2. If the called node keeps failing, that explains the missing calls, and only its failure is
 *    reported. If that failure is a known bug, rule 1 still applies.
 * 3. If calls seem to be missing but that is not proven, the check is undecided, even if the run
 *    also has a different, known bug.
 *
 * Example: after a restart of db, worker sends neither "SUBSCRIBE commands" nor "BRPOP jobs".
 * These are two violations. If `knownDefects` lists only the first, the run still fails. */
#include "analysis/run/judge_hidden.h"

#include "analysis/check/signature.h"
#include "analysis/recovery/lost_calls.h"
#include "analysis/run/judge_state.h"
#include "sim/base/secrets.h"

#define NEW_PER_HOP_MAX 3 /* a dead worker may have made dozens of kinds of call */

struct inspection {
    struct judge *judge;
    const struct judge_hidden_check *check;
    struct text *why;
    struct text why_known; /* the same for a suspicion that would be a known bug */
    bool has_failed;
    /* Of the current flow: */
    struct signature stem;
    uint32_t new_count; /* of its violations that are no known bugs */
};

static struct signature sign(const struct inspection *inspection,
                             const struct recovery_finding *finding)
{
    const struct request_flow *flow = finding->flow;
    const struct spec_group *groups = inspection->judge->run.spec->groups;
    if (flow->role != FLOW_HOP) {
        return inspection->stem;
    }
    struct signature_calls calls = {.stem = inspection->stem.text,
                                    .phrase = PHRASE_FAILED_CALLS,
                                    .caller = groups[flow->caller].name,
                                    .callee = groups[flow->callee].name,
                                    .port = flow->port,
                                    .kind = "",
                                    .separators = CALL_SEPARATORS};
    if (finding->kind != NULL) {
        calls.phrase = finding->calls.is_silent ? PHRASE_MISSING_CALLS : PHRASE_FEWER_CALLS;
        calls.kind = secrets_mask(finding->kind->name);
    }
    return signature_of_calls(&calls);
}

static void report(struct inspection *inspection, const struct recovery_finding *finding)
{
    struct judge *judge = inspection->judge;
    const struct judge_hidden_check *check = inspection->check;
    struct judge_finding violation = {check->name, &check->place, "", sign(inspection, finding)};
    const bool is_known = judge_is_accepted(judge, &violation, NULL);
    if (finding->answer.state != RECOVERY_NEVER) {
        struct text *why = is_known ? &inspection->why_known : inspection->why;
        if (why->length == 0) {
            recovery_explain(judge->run.spec, finding, why);
        }
        return;
    }
    if (signature_is_among(&judge->violations, &violation.signature, is_known)) {
        return;
    }
    if (!is_known && judge_first_violation(judge) == NULL) {
        judge->unrecovered = (struct unrecovered){*check->terms, *finding};
    }
    struct text message;
    text_init(&message);
    check->explain(check, finding, &message);
    violation.message = text_of(&message);
    judge_add_violation(judge, &violation, is_known);
    text_release(&message);
    inspection->new_count += !is_known;
    inspection->has_failed |= !is_known;
}

/* `worst` is the flow's worst finding. */
static void report_flow(struct inspection *inspection, const struct request_flow *flow,
                        const struct recovery_finding *worst)
{
    const struct judge_hidden_check *check = inspection->check;
    const struct recovery_subject subject = recovery_subject_of(check->terms->spec, worst);
    inspection->stem = signature_of_name(check->name, subject.name,
                                         check->names_subject ? strlen(subject.name) : 0);
    inspection->new_count = 0;
    const bool is_proven = worst->answer.state == RECOVERY_NEVER;
    if (worst->kind == NULL || !is_proven) {
        report(inspection, worst);
    }
    if (flow->role != FLOW_HOP || inspection->new_count > 0) {
        return;
    }
    struct vec lost;
    vec_init(&lost, sizeof(struct recovery_finding), CALL_KINDS_MAX);
    lost_calls_list(check->terms, flow, &lost);
    ASSERT(lost.count > 0 || worst->kind == NULL || !is_proven);
    for (uint32_t i = 0; i < lost.count && inspection->new_count < NEW_PER_HOP_MAX; i++) {
        report(inspection, vec_at(&lost, i));
    }
    vec_release(&lost);
}

bool judge_hidden(struct judge *judge, const struct judge_hidden_check *check, struct text *why)
{
    struct inspection inspection = {judge, check, .why = why};
    const uint32_t earlier_count = judge->violations.count;
    text_init(&inspection.why_known);
    const struct request_flow *flow = NULL;
    for (uint32_t at = 0; (flow = recovery_next_flow(check->terms, &at)) != NULL;) {
        const struct recovery_finding worst = recovery_of_nodes(check->terms, flow);
        if (worst.answer.state != RECOVERY_IN_TIME) {
            report_flow(&inspection, flow, &worst);
        }
    }
    /* Without a violation, the report would claim a recovery that the run has not shown. */
    if (why->length == 0 && judge->violations.count == earlier_count) {
        text_add(why, text_of(&inspection.why_known));
    }
    text_release(&inspection.why_known);
    return inspection.has_failed;
}

static void explain_eventually(const struct judge_hidden_check *check,
                               const struct recovery_finding *finding, struct text *message)
{
    const struct goodput_recovery recovery = {GOODPUT_RECOVERY_MISSED, .terms = *check->terms,
                                              .answer.finding = *finding};
    goodput_recovery_explain(&recovery, message);
}

void judge_hidden_eventually(struct judge *judge, const struct spec_check *asked,
                             const struct goodput_recovery *recovery, struct check_place place,
                             struct result_check *row)
{
    const struct judge_hidden_check check = {asked->name, &recovery->terms, place,
                                             .explain = explain_eventually};
    struct text why;
    text_init(&why);
    if (!judge_hidden(judge, &check, &why) && why.length > 0) {
        row->is_unknown = true;
        judge->undecided = judge->undecided != NULL ? judge->undecided : asked->name;
        result_copy_text(row->why, sizeof(row->why), text_of(&why));
    }
    text_release(&why);
}
