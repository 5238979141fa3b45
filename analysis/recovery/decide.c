/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides whether a system has recovered from its trouble, when it did, and otherwise why not.
 *
 * A seed has three branches: as written, without the trouble, and mitigated. They are stored as
 * the arms `trigger` and `doubled`, `control`, and `probe`. If the rule lacks one, it requests it.
 *
 * 1. A branch has recovered once its traffic is as good as in the reference, and stays so. That is
 *    one test (recovery_rule.c). It gets all requests in time (goodput.c), and then each load,
 *    kind, latency, node and call (recovery_review.c). The last outage ends at the recovery time.
 * 2. The reference is the time before the trouble, if that settles the question. Otherwise it is
 *    the branch without the trouble, watched for as long. If that one suffers too, the load is to
 *    blame (`unstable`).
 * 3. The branch as written continues while it may yet recover: for at least twice the time limit,
 *    for 75 s after an outage began, and while a backlog drains. After a relapse, it must stay well
 *    for twice as long as it did before. A recovery test replaces that patience with its deadline.
 * 4. If it still has not recovered, or a replica or extra work has not (loop_rule.c), the
 *    mitigated branch runs. An inconclusive mitigation is made 4 times as long, and again if a
 *    backlog is likely.
 * 5. A mitigation gets the credit (`metastable`) only if the branch as written has had 1.5 times as
 *    long to recover. Any other failure (`permanent`, `degraded`) must last for 5 minutes.
 *
 * Example: a stall ends at 15 s, and the server then waits for 60 s. With a deadline of 30 s, the
 * branch as written is stuck at 60 s, and the mitigated one recovers at 75 s. The first therefore
 * continues until 105 s. It also recovers at 75 s, so the recovery was only slow. */
#include "analysis/recovery/decide.h"

#include "analysis/recovery/arm_series.h"
#include "analysis/recovery/loop_rule.h"
#include "sim/spec/load_shape.h"
#include "sim/spec/program.h"
#include "sim/spec/verdict.h"

/* ---------------------------------------------------------------------------------- one branch */

static int64_t time_since(const struct recovery_terms *terms, int64_t until_ns)
{
    const int64_t time_ns = max_i64(until_ns - terms->end_ns, 0);
    return (time_ns + VERDICT_TIME_STEP_NS - 1) / VERDICT_TIME_STEP_NS * VERDICT_TIME_STEP_NS;
}

/* A check watches beyond its run if an outage before the deadline may not be the last one. */
static struct goodput await_goodput(struct recovery_terms terms)
{
    for (;;) {
        const struct goodput goodput = goodput_of(&terms);
        const int64_t until_ns = recovery_loads_end_ns(&terms);
        const bool is_open = goodput.answer.state == RECOVERY_UNDECIDED ||
                             (goodput.answer.state == RECOVERY_IN_TIME && goodput.may_recur);
        const bool may_wait =
            (goodput.is_tentative || (terms.has_predicate && is_open)) && until_ns >= terms.due_ns;
        terms.flows = may_wait ? recovery_prolong(&terms, until_ns) : nullptr;
        if (terms.flows == nullptr) {
            return goodput;
        }
    }
}

struct recovery recovery_decide(const struct recovery_terms *terms)
{
    struct recovery recovery = {.time_ns = RESULT_RECOVERY_NEVER,
                                .first_time_ns = RESULT_RECOVERY_NEVER,
                                .goodput_time_ns = RESULT_RECOVERY_NEVER};
    if (terms->goodput_millionths > 0) {
        recovery.goodput = await_goodput(*terms);
    }
    const struct recovery_answer *total = &recovery.goodput.answer;
    if (!recovery_has_ended(total)) {
        recovery.state = total->state;
        return recovery;
    }
    recovery.goodput_time_ns =
        time_since(terms, max_i64(total->until_ns, recovery.goodput.first_until_ns));
    recovery.finding = recovery_of_run(terms);
    const struct recovery_answer *part = &recovery.finding.answer;
    const bool is_overdue = total->state == RECOVERY_LATE && !terms->has_no_deadline;
    recovery.state = is_overdue && part->state < RECOVERY_LATE ? RECOVERY_LATE : part->state;
    if (recovery_has_ended(part)) {
        const int64_t first_ns = max_i64(max_i64(total->is_outright ? total->until_ns : 0,
                                                 part->is_outright ? part->until_ns : 0),
                                         recovery.goodput.first_until_ns);
        recovery.first_time_ns = time_since(terms, first_ns);
        /* Without the reference, a relapse of one part may be one of its usual bursts. */
        const bool is_proven = part->lull_ns < VERDICT_RELAPSE_NS || part->state == RECOVERY_LATE ||
                               recovery.finding.is_without_fault;
        recovery.time_ns =
            max_i64(recovery.goodput_time_ns, time_since(terms, is_proven ? part->until_ns : 0));
    }
    return recovery;
}

/* ------------------------------------------------------------------------------------- the arms */

struct deciding {
    const struct recovery_arms *arms;
    const struct run_spec *spec;
    const struct spec_metastability *test;
    struct diagnosis diagnosis;
    struct flow_branches branches;
    struct flows flows[ARM_COUNT]; /* with those branches */
    struct recovery_terms terms[ARM_COUNT];
    struct recovery recoveries[ARM_COUNT];
};

static enum arm_outcome outcome_of(const struct deciding *deciding, enum run_arm arm)
{
    return deciding->diagnosis.arms[arm].outcome;
}

static bool is_harmed(const struct deciding *deciding)
{
    const enum arm_outcome doubled = outcome_of(deciding, ARM_DOUBLED);
    return doubled == ARM_STUCK || doubled == ARM_DEGRADED;
}

/* True if the arm ends before that instant, and may be continued. That is then the request. */
static bool lacks(struct deciding *deciding, enum run_arm arm, int64_t until_ns)
{
    const struct recovery_arm *own = &deciding->arms->of[arm];
    const int64_t least_ns = 2 * deciding->spec->limit_ns;
    if (arm == ARM_DOUBLED) {
        until_ns = min_i64(until_ns, deciding->spec->limit_ns + VERDICT_PATIENCE_NS);
    }
    if (own->run != nullptr && (own->is_final || own->run->is_cut || own->flows->count == 0 ||
                                own->spec->limit_ns >= until_ns)) {
        return false;
    }
    until_ns = until_ns > least_ns ? (until_ns + NS_PER_S - 1) / NS_PER_S * NS_PER_S : least_ns;
    deciding->diagnosis.request = (struct recovery_request){arm, until_ns, SPEC_PROBE_NONE};
    return true;
}

/* The same for what the last call of the rule has requested. */
static bool lacks_branch(struct deciding *deciding)
{
    const int64_t until_ns = deciding->branches.wanted_ns;
    const bool is_own = deciding->branches.wanted == FLOW_AS_WRITTEN;
    deciding->branches.wanted_ns = 0;
    return until_ns > 0 && lacks(deciding, is_own ? ARM_DOUBLED : ARM_CONTROL, until_ns);
}

/* Returns false if the arm has no time after its trigger. A load that fades out ends any overload,
 * so the run itself counts only while its load is steady. */
static bool find_terms(struct deciding *deciding, enum run_arm arm)
{
    const struct recovery_arm *own = &deciding->arms->of[arm];
    const struct recovery_arm *control = &deciding->arms->of[ARM_CONTROL];
    const struct run_result *written = deciding->arms->of[ARM_TRIGGER].run;
    const struct fault_span trigger = fault_span_of_trigger(own->spec, own->run);
    const int64_t steady_ns = arm == ARM_TRIGGER ? load_shape_steady_until_ns(own->spec) : 0;
    struct flows *flows = &deciding->flows[arm];
    struct recovery_terms *terms = &deciding->terms[arm];
    *flows = *own->flows;
    flows->branches = &deciding->branches;
    flows->until_ns = steady_ns > trigger.end_ns ? steady_ns : flows->until_ns;
    *terms = recovery_terms_of_arm(own->spec, flows, &trigger);
    terms->ends_with_run = arm != ARM_DOUBLED;
    if (deciding->test->has_own_terms &&
        control->run != nullptr) { /* they state a share of the offered requests */
        const int64_t usual = max_i64(arm_series_final_millionths(control), 1);
        terms->goodput_millionths =
            min_i64(terms->goodput_millionths * UNITS_RATIO_ONE / usual, UNITS_RATIO_ONE);
    } else if (deciding->test->is_implied && written->has_allowed_harm &&
               written->suspect_until_ns > 0) {
        terms->goodput_millionths /= 2; /* the total includes that harm */
    }
    return arm_series_is_whole(own) && trigger.count > 0 && fault_span_is_over(&trigger) &&
           terms->end_ns < flows->until_ns;
}

/* A recovery test demands a period that meets its conditions. Without one, a run must not end in an
 * overload, even if the reference does so too. */
static void judge_clients(struct deciding *deciding, enum run_arm arm)
{
    const struct recovery_arm *own = &deciding->arms->of[arm];
    const struct recovery_arm *control = &deciding->arms->of[ARM_CONTROL];
    const struct spec_metastability *test = deciding->test;
    struct result_arm *row = &deciding->diagnosis.arms[arm];
    const struct recovery *recovery = &deciding->recoveries[arm];
    deciding->recoveries[arm] = recovery_decide(&deciding->terms[arm]);
    const struct fault_gap watched = {row->since_ns, deciding->flows[arm].until_ns};
    const int64_t healthy_ns = test->is_implied || recovery->state == RECOVERY_NEVER
                                   ? -1
                                   : arm_series_healthy_ns(own, control, watched);
    const bool is_served = test->is_implied ? arm_series_is_served(own) : healthy_ns >= 0;
    const int64_t time_ns = test->has_own_terms
                                ? max_i64(recovery->first_time_ns, healthy_ns - row->since_ns)
                                : recovery->time_ns;
    const bool is_in_time =
        arm == ARM_DOUBLED ||
        (time_ns <= test->within_ns && (arm != ARM_PROBE || !recovery->goodput.may_recur));
    if (recovery->state == RECOVERY_IN_TIME && is_served && is_in_time) {
        row->outcome = ARM_RECOVERED;
        row->after_ns = time_ns;
    } else if (arm == ARM_DOUBLED && is_served && recovery->state == RECOVERY_UNDECIDED) {
        row->outcome = ARM_CUT;
    } else {
        row->outcome = arm_series_is_stuck(own, control, watched) ? ARM_STUCK : ARM_DEGRADED;
    }
}

/* Returns false if the rule has requested another branch first. */
static bool judge(struct deciding *deciding, enum run_arm arm)
{
    const struct recovery_arm *own = &deciding->arms->of[arm];
    const struct vec *work = deciding->arms->work;
    struct result_arm *row = &deciding->diagnosis.arms[arm];
    struct result_lag *lag = &deciding->diagnosis.lag;
    const bool has_time = find_terms(deciding, arm);
    row->outcome = ARM_CUT;
    row->since_ns = deciding->terms[arm].end_ns;
    if (!has_time) {
        return true;
    }
    row->looked_ns = deciding->flows[arm].until_ns - row->since_ns;
    judge_clients(deciding, arm);
    const bool must_catch_up = arm == ARM_PROBE && lag->hidden == RESULT_HIDDEN_REPLICA;
    if (arm == ARM_PROBE && row->outcome != ARM_RECOVERED) {
        row->outcome = arm_series_weigh_relief(own, row->outcome);
    } else if (arm != ARM_TRIGGER && row->outcome == ARM_RECOVERED &&
               (must_catch_up ? loop_rule_has_lag(work, arm)
                              : loop_rule_stuck_replica(work, arm) != nullptr)) {
        row->outcome = ARM_DEGRADED;
        lag->hidden = arm == ARM_DOUBLED ? RESULT_HIDDEN_REPLICA : lag->hidden;
    }
    row->outcome = row->outcome != ARM_RECOVERED && own->is_limited ? ARM_CUT : row->outcome;
    return !lacks_branch(deciding);
}

/* The outage that has kept the arm from recovering. */
static const struct recovery_answer *outage_of(const struct recovery *recovery)
{
    return recovery_has_ended(&recovery->goodput.answer) ? &recovery->finding.answer
                                                         : &recovery->goodput.answer;
}

/* Step 3: until when the branch as written deserves to run. */
static int64_t patience_ns(const struct deciding *deciding)
{
    const struct recovery *recovery = &deciding->recoveries[ARM_DOUBLED];
    const struct result_arm *row = &deciding->diagnosis.arms[ARM_DOUBLED];
    const int64_t until_ns = row->since_ns + row->looked_ns;
    const bool is_patient = deciding->test->is_implied;
    if (!is_harmed(deciding)) {
        return is_patient && recovery->goodput.may_recur ? until_ns + row->looked_ns : 0;
    }
    const struct recovery_answer *outage = outage_of(recovery);
    const bool is_one_outage =
        recovery->finding.kind == nullptr && outage->number < VERDICT_FAILURES_MIN;
    const int64_t from_ns = max_i64(row->since_ns, is_one_outage ? outage->from_ns : 0);
    const int64_t least_ns = is_patient ? VERDICT_WITHIN_NS : deciding->test->within_ns;
    if (until_ns < from_ns + least_ns) {
        return from_ns + least_ns + VERDICT_STABLE_NS;
    }
    const bool is_draining = is_patient && deciding->diagnosis.lag.hidden == RESULT_HIDDEN_NONE &&
                             (arm_series_is_draining(&deciding->arms->of[ARM_DOUBLED]) ||
                              recovery_is_draining(&deciding->terms[ARM_DOUBLED]));
    /* The average of the arm's end may not show yet that goodput has returned. */
    const bool has_just_returned = is_patient && outcome_of(deciding, ARM_DOUBLED) == ARM_STUCK &&
                                   recovery_has_ended(&recovery->goodput.answer);
    return is_draining || has_just_returned ? until_ns + row->looked_ns : 0;
}

/* A mitigation would get the credit for a backlog that drains by itself. Clients also wait less if
 * their requests only fail sooner, so the responses of a model must confirm it. */
static bool is_draining_late(const struct deciding *deciding)
{
    const struct recovery_answer *total = &deciding->recoveries[ARM_DOUBLED].goodput.answer;
    return is_harmed(deciding) && !recovery_has_ended(total) &&
           recovery_is_mostly_bad(total->outage) &&
           (spec_has_programs(deciding->spec) ||
            arm_series_is_draining(&deciding->arms->of[ARM_DOUBLED])) &&
           recovery_is_draining(&deciding->terms[ARM_DOUBLED]);
}

/* `retries-off` does not reach into programs. If the loads made no retries, it would make any
 * failure of a program look permanent. Only less load shows that extra work is a failure, because
 * a restart ends harmless work too. */
static enum spec_probe mitigation_of(const struct deciding *deciding)
{
    const enum spec_probe written = deciding->test->probe;
    if (!is_harmed(deciding)) {
        const bool has_work = outcome_of(deciding, ARM_DOUBLED) == ARM_RECOVERED &&
                              deciding->arms->knows_usual_work &&
                              loop_rule_has_large_work(deciding->arms->work);
        return has_work ? SPEC_PROBE_SHED : SPEC_PROBE_NONE;
    }
    if (is_draining_late(deciding)) {
        return SPEC_PROBE_NONE;
    }
    if (written != SPEC_PROBE_RETRIES_OFF || !spec_has_programs(deciding->spec)) {
        return written;
    }
    const struct window_sum sum =
        window_sum_of(&deciding->arms->of[ARM_DOUBLED].run->windows,
                      deciding->diagnosis.arms[ARM_DOUBLED].since_ns, INT64_MAX);
    return outcome_of(deciding, ARM_DOUBLED) == ARM_DEGRADED ? SPEC_PROBE_SHED
           : sum.judged_attempts > sum.judged                ? written
                                                             : SPEC_PROBE_NONE;
}

/* Its `until_ns` is 0 if the mitigation has reached that multiple of its written length. */
static struct recovery_request lengthen(const struct recovery_arms *arms, int64_t factor_max)
{
    const struct run_spec *spec = arms->of[ARM_TRIGGER].spec;
    const struct spec_metastability *own = &arms->of[ARM_PROBE].spec->metastability;
    const int64_t length_ns = VERDICT_LONGER_FACTOR * own->probe_ns;
    const bool is_allowed =
        own->probe != SPEC_PROBE_RESTART && length_ns <= factor_max * spec->metastability.probe_ns;
    return (struct recovery_request){ARM_PROBE, is_allowed ? spec->limit_ns + length_ns : 0,
                                     own->probe};
}

struct recovery_request recovery_continue_relief(const struct recovery_arms *arms)
{
    return lengthen(arms, arm_series_has_backlog(&arms->of[ARM_PROBE])
                              ? VERDICT_LONGER_FACTOR * VERDICT_LONGER_FACTOR
                              : 0);
}

/* Step 4. Not every backlog produces late successes: programs abandon connections, and a cluster
 * may have no leader. A small harm has no such backlog. Returns false after a request. */
static bool mitigate(struct deciding *deciding, enum spec_probe probe)
{
    const struct recovery_arm *own = &deciding->arms->of[ARM_PROBE];
    struct recovery_request *request = &deciding->diagnosis.request;
    if (own->run == nullptr || own->spec->metastability.probe != probe) {
        *request = (struct recovery_request){
            ARM_PROBE, deciding->spec->limit_ns + deciding->test->probe_ns, probe};
        return false;
    }
    if (!judge(deciding, ARM_PROBE)) {
        return false;
    }
    const enum arm_outcome outcome = outcome_of(deciding, ARM_PROBE);
    const bool may_hide_backlog = outcome_of(deciding, ARM_DOUBLED) == ARM_STUCK &&
                                  (outcome == ARM_DEGRADED || outcome == ARM_STUCK);
    const bool expects_backlog = !deciding->test->is_implied || outcome == ARM_DRAINING ||
                                 arm_series_is_storm(&deciding->arms->of[ARM_DOUBLED]);
    *request =
        lengthen(deciding->arms, expects_backlog ? VERDICT_LONGER_FACTOR * VERDICT_LONGER_FACTOR
                                                 : VERDICT_LONGER_FACTOR);
    return (outcome != ARM_DRAINING && !may_hide_backlog) || request->until_ns == 0;
}

/* Step 5. Total goodput shows when an overload has ended. Any smaller harm has ended by the middle
 * of the time after the mitigation. A replica may be loading one large snapshot. */
static int64_t fair_end_ns(const struct deciding *deciding)
{
    const struct recovery_arm *mitigated = &deciding->arms->of[ARM_PROBE];
    const struct result_arm *probe = &deciding->diagnosis.arms[ARM_PROBE];
    const int64_t since_ns = deciding->diagnosis.arms[ARM_DOUBLED].since_ns;
    if (probe->outcome == ARM_RECOVERED &&
        (is_harmed(deciding) || loop_rule_has_ended_work(deciding->arms->work))) {
        const int64_t end_ns = mitigated->spec->limit_ns;
        const int64_t healthy_ns =
            arm_series_healthy_ns(mitigated, &deciding->arms->of[ARM_CONTROL],
                                  (struct fault_gap){deciding->spec->limit_ns, end_ns});
        const bool is_stuck = outcome_of(deciding, ARM_DOUBLED) == ARM_STUCK;
        const int64_t well_ns =
            is_stuck && probe->after_ns == 0 && healthy_ns >= 0
                ? healthy_ns
                : probe->since_ns + max_i64(probe->after_ns, is_stuck ? 0 : probe->looked_ns / 2);
        /* An overload that still has some goodput may end at random. */
        const bool is_dead =
            is_stuck && arm_series_final_millionths(&deciding->arms->of[ARM_DOUBLED]) == 0;
        return max_i64(is_dead ? 0 : end_ns,
                       since_ns + ((well_ns - since_ns) / 100 * VERDICT_FAIR_PERCENT));
    }
    /* A saturated program computes in real time, so a repetition omits the proof of a storm. */
    const bool is_confirmed =
        deciding->test->is_repetition && arm_series_is_storm(&deciding->arms->of[ARM_DOUBLED]);
    const int64_t proof_ns =
        deciding->test->is_implied && !is_confirmed ? recovery_proof_ns(deciding->spec) : 0;
    if (deciding->diagnosis.lag.hidden == RESULT_HIDDEN_REPLICA) {
        return max_i64(since_ns + max_i64(proof_ns, VERDICT_WITHIN_NS),
                       probe->since_ns + probe->looked_ns) +
               VERDICT_STABLE_NS;
    }
    return is_harmed(deciding) ? since_ns + proof_ns : 0;
}

/* If no longer run is possible, a visible harm that the mitigation has confirmed lacks only its
 * label. Any other harm is unproven. */
static bool compare_fairly(struct deciding *deciding)
{
    const struct recovery_arm *doubled = &deciding->arms->of[ARM_DOUBLED];
    if (lacks(deciding, ARM_DOUBLED, fair_end_ns(deciding))) {
        return false;
    }
    if (doubled->is_final) {
        const bool is_proven = is_harmed(deciding) &&
                               outcome_of(deciding, ARM_PROBE) != ARM_OUTCOME_COUNT &&
                               deciding->diagnosis.lag.hidden == RESULT_HIDDEN_NONE;
        deciding->diagnosis.arms[is_proven ? ARM_PROBE : ARM_DOUBLED].outcome = ARM_CUT;
    }
    return true;
}

/* A storm or a missed deadline will need step 4, which tells how long the other branches must be.
 * It comes first, so that each of them runs once. That changes only the order of the requests. */
static bool foresee(struct deciding *deciding)
{
    struct recovery_arms arms = *deciding->arms;
    const struct recovery_arm *written = &arms.of[ARM_TRIGGER];
    const bool has_missed_deadline =
        outcome_of(deciding, ARM_TRIGGER) == ARM_STUCK &&
        deciding->diagnosis.arms[ARM_TRIGGER].looked_ns >= deciding->test->within_ns;
    if (arms.of[ARM_DOUBLED].run != nullptr || arm_series_is_draining(written) ||
        !(has_missed_deadline || arm_series_is_storm(written))) {
        return true;
    }
    struct deciding guess = *deciding;
    const int64_t since_ns = fault_span_of_trigger(written->spec, written->run).end_ns;
    arms.of[ARM_DOUBLED] = *written;
    guess.arms = &arms;
    guess.diagnosis.arms[ARM_DOUBLED] =
        (struct result_arm){ARM_DOUBLED, ARM_STUCK, .since_ns = since_ns};
    const int64_t least_ns = since_ns + VERDICT_WITHIN_NS + VERDICT_STABLE_NS;
    const enum spec_probe probe = mitigation_of(&guess);
    if (probe == SPEC_PROBE_NONE) {
        return true;
    }
    const bool has_all = mitigate(&guess, probe) &&
                         (arms.of[ARM_CONTROL].run != nullptr ||
                          !lacks(&guess, ARM_CONTROL, max_i64(least_ns, fair_end_ns(&guess))));
    deciding->diagnosis.request = guess.diagnosis.request;
    return has_all || guess.diagnosis.request.arm == ARM_DOUBLED;
}

/* Steps 3 to 5. Returns false after a request. */
static bool follow(struct deciding *deciding)
{
    const struct recovery_arms *arms = deciding->arms;
    const struct run_result *written = arms->of[ARM_TRIGGER].run;
    const bool is_implied = deciding->test->is_implied;
    const int64_t least_ns = is_implied ? written->suspect_until_ns + VERDICT_STABLE_NS
                                        : deciding->diagnosis.arms[ARM_TRIGGER].since_ns +
                                              recovery_shortest_watch_ns(deciding->spec);
    if (!foresee(deciding) || lacks(deciding, ARM_DOUBLED, least_ns) ||
        !judge(deciding, ARM_DOUBLED) || lacks(deciding, ARM_DOUBLED, patience_ns(deciding))) {
        return false;
    }
    const enum spec_probe probe = mitigation_of(deciding);
    /* The arms cannot tell a harm that the scenario allows from the others. */
    const bool is_allowed =
        is_implied && written->has_allowed_harm &&
        (written->suspect_until_ns == 0 || deciding->diagnosis.arms[ARM_DOUBLED].after_ns < 0);
    if (is_allowed || (!is_harmed(deciding) && probe == SPEC_PROBE_NONE)) {
        return true;
    }
    const int64_t watched_ns = arms->of[ARM_DOUBLED].spec->limit_ns;
    if (arms->of[ARM_CONTROL].run == nullptr && lacks(deciding, ARM_CONTROL, watched_ns)) {
        return false;
    }
    if (outcome_of(deciding, ARM_CONTROL) != ARM_HELD) {
        return true;
    }
    return (probe == SPEC_PROBE_NONE || mitigate(deciding, probe)) && compare_fairly(deciding) &&
           !lacks(deciding, ARM_CONTROL, watched_ns);
}

/* ------------------------------------------------------------------------------------ the label */

/* Extra work is a failure only if the mitigation has ended it. */
static void weigh_work(struct deciding *deciding)
{
    struct result_arm *rows = deciding->diagnosis.arms;
    if (rows[ARM_DOUBLED].outcome != ARM_RECOVERED ||
        rows[ARM_PROBE].outcome == ARM_OUTCOME_COUNT) {
        return;
    }
    const bool is_loop =
        rows[ARM_PROBE].outcome == ARM_RECOVERED && loop_rule_has_ended_work(deciding->arms->work);
    deciding->diagnosis.lag.hidden = is_loop ? RESULT_HIDDEN_WORK : RESULT_HIDDEN_HARMLESS;
    if (is_loop || rows[ARM_PROBE].outcome == ARM_CUT) {
        rows[ARM_DOUBLED].outcome = is_loop ? ARM_DEGRADED : ARM_CUT;
    } else {
        rows[ARM_PROBE].outcome = ARM_OUTCOME_COUNT;
    }
}

/* Names the part of the traffic that has not recovered. A total outage needs no reference for that.
 */
static void describe(struct deciding *deciding)
{
    const struct recovery *recovery = &deciding->recoveries[ARM_DOUBLED];
    struct recovery_terms terms = deciding->terms[ARM_DOUBLED];
    struct recovery_finding finding = recovery->finding;
    struct result_lag *lag = &deciding->diagnosis.lag;
    if (!recovery_has_ended(&recovery->goodput.answer)) {
        terms.is_measurement = recovery_is_mostly_bad(recovery->goodput.answer.outage);
        terms.ends_with_run = true;
        finding = recovery_of_run(&terms);
    }
    lag->state = is_draining_late(deciding) ? RECOVERY_LATE : finding.answer.state;
    if (finding.answer.state != RECOVERY_IN_TIME) {
        recovery_describe_lag(terms.spec, &finding, lag);
    }
}

static enum metastability label_of(const struct deciding *deciding)
{
    const struct result_arm *doubled = &deciding->diagnosis.arms[ARM_DOUBLED];
    const struct recovery *recovery = &deciding->recoveries[ARM_DOUBLED];
    const enum arm_outcome control = outcome_of(deciding, ARM_CONTROL);
    const enum arm_outcome probe = outcome_of(deciding, ARM_PROBE);
    if (control == ARM_FAILED || control == ARM_CUT) {
        return control == ARM_FAILED ? METASTABILITY_UNSTABLE : METASTABILITY_UNDECIDED;
    }
    if (outcome_of(deciding, ARM_TRIGGER) == ARM_RECOVERED || doubled->outcome == ARM_RECOVERED) {
        return METASTABILITY_STABLE;
    }
    if (doubled->outcome == ARM_DEGRADED) {
        /* A failure that is not seen in the second half of its arm does not sustain itself. The
         * mitigated arm may also lie between two outages, or between two turns of a rare call. */
        const int64_t last_ns =
            recovery->finding.kind == nullptr ? outage_of(recovery)->until_ns : 0;
        const bool has_lull = recovery->state != RECOVERY_IN_TIME && last_ns > 0 &&
                              last_ns < doubled->since_ns + (doubled->looked_ns / 2);
        const int64_t pause_ns = recovery->finding.kind != nullptr
                                     ? recovery->finding.calls.usual.pause_ns
                                 : outage_of(recovery)->number > 1 ? outage_of(recovery)->lull_ns
                                                                   : 0;
        const bool may_miss =
            VERDICT_UNUSUAL_FACTOR * pause_ns > deciding->diagnosis.arms[ARM_PROBE].looked_ns;
        return probe == ARM_RECOVERED && !has_lull && !may_miss ? METASTABILITY_METASTABLE
                                                                : METASTABILITY_DEGRADED;
    }
    return doubled->outcome != ARM_STUCK ? METASTABILITY_UNDECIDED
           : probe == ARM_RECOVERED      ? METASTABILITY_METASTABLE
           : probe == ARM_STUCK          ? METASTABILITY_PERMANENT
                                         : METASTABILITY_UNDECIDED;
}

/* The longer arm stays only if it changes what the run itself has shown. */
static void conclude(struct deciding *deciding)
{
    struct diagnosis *diagnosis = &deciding->diagnosis;
    struct result_arm *rows = diagnosis->arms;
    const bool has_doubled = rows[ARM_DOUBLED].outcome != ARM_OUTCOME_COUNT;
    weigh_work(deciding);
    if (has_doubled && rows[ARM_DOUBLED].looked_ns > 0) {
        describe(deciding);
    }
    if (has_doubled && rows[ARM_TRIGGER].outcome == ARM_RECOVERED) {
        const bool confirms = rows[ARM_DOUBLED].outcome == ARM_RECOVERED;
        rows[confirms ? ARM_DOUBLED : ARM_TRIGGER].outcome =
            confirms ? ARM_OUTCOME_COUNT : ARM_DEGRADED;
    }
    diagnosis->time_ns = rows[has_doubled ? ARM_DOUBLED : ARM_TRIGGER].after_ns;
    for (enum run_arm arm = 0; arm < ARM_COUNT; arm++) {
        rows[arm].after_ns =
            rows[arm].outcome == ARM_RECOVERED ? rows[arm].after_ns : RESULT_RECOVERY_NEVER;
    }
    diagnosis->label = label_of(deciding);
    diagnosis->is_decided = true;
}

/* A rare call between programs may be overdue when the run ends. */
static bool awaits_calls(struct deciding *deciding)
{
    struct recovery_terms terms = deciding->terms[ARM_TRIGGER];
    terms.ends_with_run = false;
    if (spec_has_programs(deciding->spec)) {
        (void)recovery_of_run(&terms);
    }
    const bool is_awaited = deciding->branches.wanted_ns > 0;
    deciding->branches.wanted_ns = 0;
    return is_awaited;
}

/* A recovery test always has its control, and needs the longer arm only if the run leaves a doubt.
 */
static bool begin_test(struct deciding *deciding, bool *needs_more)
{
    const struct recovery_arms *arms = deciding->arms;
    const struct run_result *written = arms->of[ARM_TRIGGER].run;
    if (lacks(deciding, ARM_CONTROL, 0) || !judge(deciding, ARM_TRIGGER)) {
        return false;
    }
    *needs_more = outcome_of(deciding, ARM_CONTROL) == ARM_HELD && !written->is_cut &&
                  (outcome_of(deciding, ARM_TRIGGER) != ARM_RECOVERED ||
                   deciding->recoveries[ARM_TRIGGER].goodput.may_recur ||
                   loop_rule_suspects(arms->work, ARM_TRIGGER) || awaits_calls(deciding));
    return true;
}

struct diagnosis recovery_diagnose(const struct recovery_arms *arms)
{
    const struct recovery_arm *control = &arms->of[ARM_CONTROL];
    const struct run_spec *spec = arms->of[ARM_TRIGGER].spec;
    struct deciding deciding = {arms, spec, .test = &spec->metastability};
    struct result_arm *rows = deciding.diagnosis.arms;
    for (enum run_arm arm = 0; arm < ARM_COUNT; arm++) {
        rows[arm] = (struct result_arm){arm, ARM_OUTCOME_COUNT, .after_ns = RESULT_RECOVERY_NEVER};
    }
    if (control->run != nullptr) {
        arm_series_judge_control(control, &arms->of[ARM_TRIGGER], &rows[ARM_CONTROL]);
        deciding.branches.longest[FLOW_WITHOUT_TROUBLE] =
            arm_series_is_whole(control) ? control->flows : nullptr;
    }
    bool needs_more = spec->metastability.is_implied;
    if ((!needs_more && !begin_test(&deciding, &needs_more)) ||
        (needs_more && !follow(&deciding))) {
        return deciding.diagnosis;
    }
    if (spec->metastability.is_implied && control->run != nullptr) {
        (void)judge(&deciding, ARM_TRIGGER); /* only for its row */
    }
    conclude(&deciding);
    return deciding.diagnosis;
}
