/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The run as the scenario has it, with its checks, comes first and is not touched. */
#include "sim/worker/episode/episodes.h"

#include "analysis/check/signature.h"
#include "analysis/fleet/episode_validation.h"
#include "analysis/run/fact.h"
#include "analysis/run/run_verdict.h"
#include "sim/base/base.h"
#include "sim/base/cpu_recording.h"
#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/fault/fleet.h"
#include "sim/spec/interference.h"
#include "sim/spec/judging.h"
#include "sim/spec/program.h"
#include "sim/worker/computation_export.h"
#include "sim/worker/episode/early_returns.h"
#include "sim/worker/episode/episode_costs.h"
#include "sim/worker/episode/episode_figures.h"
#include "sim/worker/episode/hidden_losses.h"
#include "sim/worker/episode/long_outages.h"
#include "sim/worker/machine.h"

#include <stdlib.h>
#include <string.h>

#define SERVICE 0

/* What the episodes of one seed have shown, apart from their rows. */
struct session {
    struct episodes *episodes;
    struct episode_costs costs;
    /* The first finding about a node that has returned, and the index of its row. */
    struct result_check returned;
    uint32_t returned_row;
    bool is_unsteady;
    bool starts_slowly; /* so the scenario's own run may have ended before any success */
    struct result_violation *failure; /* not NULL: it gets the violation of a single episode */
};

bool episodes_are_asked(const struct run_spec *spec)
{
    return spec->fleet.is_asked && spec->fleet.estimator == SPEC_ESTIMATOR_DECOMPOSE;
}

bool episodes_are_stored(const struct run_spec *spec)
{
    return episodes_are_asked(spec) && spec_has_programs(spec);
}

struct episodes *episodes_new(struct episode_runner *runner)
{
    struct episodes *episodes = calloc(1, sizeof(*episodes));
    ASSERT(episodes != NULL);
    episodes->runner = runner;
    arena_init(&episodes->arena);
    result_init(&episodes->record);
    vec_init(&episodes->missing, sizeof(struct episode_id), UINT32_MAX);
    return episodes;
}

void episodes_free(struct episodes *episodes)
{
    arena_release(&episodes->arena);
    result_release(&episodes->record);
    vec_release(&episodes->missing);
    free(episodes);
}

void episodes_label(const struct decompose_class *class_, uint32_t number,
                    char label[EPISODE_LABEL_SIZE])
{
    char name[DECOMPOSE_NAME_SIZE];
    decompose_class_name(class_, name);
    char suffix[sizeof("+4294967295ms")] = "";
    if (episode_away_ns(number) > 0) {
        snprintf(suffix, sizeof(suffix), "+%ums", (unsigned)(episode_away_ns(number) / NS_PER_MS));
    }
    snprintf(label, EPISODE_LABEL_SIZE, "%s#%u%s", name, (unsigned)episode_turn_of(number),
             (number & EPISODE_AFTER_RETURN) != 0 ? EPISODE_AFTER_RETURN_SUFFIX : suffix);
}

bool episodes_parse(const char *label, struct decompose_class *class_, uint32_t *number)
{
    char name[EPISODE_LABEL_SIZE];
    const size_t length = strcspn(label, "+");
    const bool follows_return = strcmp(label + length, EPISODE_AFTER_RETURN_SUFFIX) == 0;
    const bool is_early = label[length] != '\0' && !follows_return;
    struct err err = {0};
    uint64_t value = 0;
    int64_t away_ns = 0;
    if (length >= sizeof(name) ||
        (is_early && (!units_duration(label + length + 1, &away_ns, &err) || away_ns < NS_PER_MS ||
                      away_ns > 2 * EPISODE_AWAY_NS_MAX))) {
        return false;
    }
    memcpy(name, label, length);
    name[length] = '\0';
    char *mark = strchr(name, '#');
    if (mark != NULL) {
        *mark = '\0';
        if (!units_u64(mark + 1, &value, &err) ||
            value >= (is_early ? 1U << EPISODE_TURN_BITS : EPISODE_EARLY)) {
            return false;
        }
    }
    *number = is_early ? episode_early_number((uint32_t)value, away_ns)
                       : (uint32_t)value | (follows_return ? EPISODE_AFTER_RETURN : 0);
    return decompose_class_parse(name, class_);
}

struct episode_id episodes_id(const struct episodes *episodes, uint64_t seed,
                              const struct decompose_class *class_, uint32_t position)
{
    const uint32_t size = episodes->spec.fleet.layout.fatal_size;
    if (class_->kind == DECOMPOSE_SHARD_BACK) {
        ASSERT(size > 0 && position / size < EPISODES_FATAL_SETS);
        position = (episodes->found.fatal_numbers[position / size] * size) + (position % size);
    }
    return (struct episode_id){EPISODE_MAIN, seed, *class_, .number = position};
}

const struct run_result *episodes_probe(struct episodes *episodes,
                                        const struct decompose_class *class_, uint32_t position)
{
    const struct episode_id id = episodes_id(episodes, 1, class_, position);
    return episodes_fetch(episodes, &id);
}

const struct run_result *episodes_fetch(struct episodes *episodes, const struct episode_id *id)
{
    struct run_result *record = &episodes->record;
    /* The recording of a seed includes those of its stored episodes, so replays can follow it. */
    const bool is_cached = episodes->cache != NULL && !(episodes->is_recheck && id->number == 0) &&
                           episode_cache_read(episodes->cache, episode_key(id), record) &&
                           (episodes->runner == NULL || cpu_recording_merge(&record->recording));
    if (!is_cached && episodes->runner != NULL) {
        episode_observe(episodes->runner, episodes->stated, id, record);
        record->cpu_ns = 0; /* the caller's clock has it */
    } else if (!is_cached) {
        vec_append(&episodes->missing, id);
        result_clear(record);
    }
    if (record->episodes.count == 0) { /* such as after the death of its worker */
        result_copy_text(episodes->error, sizeof(episodes->error), record->reason);
        episodes->is_incomplete = true;
        return NULL;
    }
    return record;
}

/* --------------------------------------------------------------------------------- what comes out
 */

/* Adds a violation of the episode with this index. The replay command of the violation names that
 * episode, and so does the seed's command if this is its first failure. */
static void blame_episode(struct run_result *result, const struct result_violation *own,
                          const struct result_episode *row, uint32_t index)
{
    uint32_t earlier = 0;
    for (uint32_t i = 0; i < result->violations.count; i++) {
        earlier += !((const struct result_violation *)vec_at(&result->violations, i))->is_known;
    }
    char position[16];
    snprintf(position, sizeof(position), "%u", (unsigned)earlier);
    if (!own->is_known) {
        fact_set(result, FACT_FAILED_EPISODE, position, 1 + (size_t)index);
    }
    if (!own->is_known && earlier == 0) {
        fact_set(result, FACT_FAILED_EPISODE, "", 1 + (size_t)index);
    }
    struct result_violation *violation = vec_push(&result->violations);
    *violation = *own;
    violation->event = RESULT_EVENT_NONE;
    violation->operation_count = 0;
    snprintf(violation->message, sizeof(violation->message),
             "%.400s; replay it with --episode %s#%u", own->message, row->class_,
             (unsigned)row->number);
}

/* The first episode that violates a check counts for the seed. */
static void violate(const struct session *session, uint32_t index, struct run_result *result)
{
    const struct result_episode *row = vec_at(&result->episodes, index);
    const struct run_spec *spec = &session->episodes->spec;
    const bool is_lasting = episode_is_lasting(row);
    const char *check = is_lasting ? EPISODE_CHECK_LASTING : EPISODE_CHECK;
    struct result_violation violation = {
        .time_ns = row->at_ns, .event = RESULT_EVENT_NONE, .node = SQ_NODE_NONE};
    char window[32];
    result_copy_text(violation.check, sizeof(violation.check), check);
    if (is_lasting) {
        snprintf(violation.message, sizeof(violation.message),
                 "requests kept failing%s until a node was repaired",
                 spec->availability.p99_max_ns < INT64_MAX
                     ? " or stayed too slow for availability.up"
                     : "");
    } else if (session->returned.why[0] != '\0' && index == session->returned_row) {
        snprintf(violation.message, sizeof(violation.message), "all nodes were back, but %.375s",
                 session->returned.why);
    } else {
        snprintf(violation.message, sizeof(violation.message),
                 "service did not recover within %s of a transition",
                 units_format_duration(episode_patience_ns(&spec->fleet), window, sizeof(window)));
    }
    if (session->failure != NULL) {
        *session->failure = violation;
    } else if (result->violations.count < RESULT_VIOLATIONS_MAX &&
               result_find_violation(result, check) == NULL) {
        blame_episode(result, &violation, row, index);
    }
}

/* Were clients served in most episodes as long as all machines were up? Else it is no transition
 * that takes the service away. */
static bool is_sound(const struct spec_fleet *fleet, const struct run_result *result)
{
    uint32_t whole = 0;
    uint32_t ill = 0;
    for (uint32_t i = 0; i < result->episodes.count; i++) {
        const struct result_episode *row = vec_at(&result->episodes, i);
        struct decompose_class class_;
        if (row->has_struck && decompose_class_parse(row->class_, &class_) && class_.group == 0 &&
            class_.before == fleet->machines) {
            whole++;
            ill += row->is_settled ? 0 : 1;
        }
    }
    return 2 * ill <= whole;
}

/* Such a load fails in every episode, whatever the transition does. */
static bool has_failing_load(const struct run_spec *spec, const struct run_result *result)
{
    const uint64_t attempts_min = 3;
    const char *word = interference_row_of(INTERFERENCE_UNTESTED_LOAD)->word;
    for (uint32_t i = 0; i < result->calls.count; i++) {
        const struct result_call *call = vec_at(&result->calls, i);
        if (call->is_load && call->sent >= attempts_min && call->ok == 0 &&
            !spec_accepts(spec, word, call->caller)) {
            return true;
        }
    }
    return false;
}

static bool is_clean(const struct run_result *result)
{
    return result->verdict == VERDICT_PASS && result->doubt[0] == '\0' &&
           result_first_violation(result) == NULL;
}

static void set_unknown(struct run_result *result, struct result_check *row)
{
    row->is_unknown = true;
    run_verdict_add_doubt(result, row->name);
}

/* `unsettled` episodes were served neither before the transition nor after it; 0: nothing was. */
static void doubt(const struct spec_fleet *fleet, uint32_t unsettled, struct run_result *result,
                  struct result_check *row)
{
    char settle[32];
    set_unknown(result, row);
    if (unsettled == 0) {
        result_copy_text(row->why, sizeof(row->why),
                         "requests fail even while all machines are up. Reduce the load or "
                         "increase time.warmup");
    } else {
        snprintf(row->why, sizeof(row->why),
                 "in %u of %u episodes requests failed both before and after the transition. "
                 "Increase availability.episodes.settle (now %s) or reduce the load",
                 (unsigned)unsettled, (unsigned)result->episodes.count,
                 units_format_duration(fleet->episodes.settle_ns, settle, sizeof(settle)));
    }
}

/* A class of transitions that was never injected could cost any amount of downtime. */
static void doubt_missed(const struct episodes *episodes, struct run_result *result,
                         struct result_check *row)
{
    for (uint32_t i = 0; i < episodes->fleet.class_count && !row->is_unknown; i++) {
        if (decompose_is_missed(&episodes->sums[i])) {
            char label[EPISODE_LABEL_SIZE];
            episodes_label(&episodes->fleet.classes[i], 0, label);
            set_unknown(result, row);
            snprintf(row->why, sizeof(row->why),
                     "a failure or repair could not be injected, because the run ended early or no "
                     "node had the role. Replay it with --episode %s",
                     label);
        }
    }
}

static void doubt_short_outages(struct episodes *episodes, struct run_result *result,
                                struct result_check *row)
{
    const struct absences *absences = &episodes->found.absences;
    if (!row->is_unknown && absences->is_failed && is_clean(result)) {
        const long long away_s = absences->points[absences->count - 1].away_ns / NS_PER_S;
        set_unknown(result, row);
        snprintf(row->why, sizeof(row->why),
                 "a node that returned after %lld s failed a check, or the service did not "
                 "recover. To see why, set availability.episodes.settle=%llds",
                 away_s, away_s);
    }
    if (!row->is_unknown && absences->leaves_weak_node && is_clean(result)) {
        set_unknown(result, row);
        snprintf(row->why, sizeof(row->why),
                 "the estimate may be too low: a node could not take over %lld s after its return. "
                 "Add the time that it needs to availability.mttr, and set "
                 "availability.episodes.settle to skip this test",
                 (long long)(episodes->spec.fleet.episodes.wait_ns / 2 / NS_PER_S));
    }
    struct long_outage found;
    if (!row->is_unknown && long_outages_find(episodes, result->seed, &found)) {
        set_unknown(result, row);
        snprintf(row->why, sizeof(row->why),
                 "the estimate is too low: recovery takes %.0f s after a typical loss of the "
                 "quorum, but %.0f s in the episodes. Set availability.episodes.phase=%llds",
                 3600 * found.longer_h, 3600 * found.usual_h,
                 (long long)(found.phase_ns / NS_PER_S));
    }
}

/* The episode belongs to no seed of the campaign, so it cannot fail one. */
static void doubt_durability(const struct episodes *episodes, struct run_result *result)
{
    static const char check[] = "no-lost-acked-write";
    char label[EPISODE_LABEL_SIZE];
    const bool is_early = early_returns_name_loss(episodes, label);
    if (is_clean(result) && spec_has_check(&episodes->spec, check) &&
        !episodes->spec.fleet.episodes.tolerates_loss &&
        (is_early || hidden_losses_name(episodes, label)) &&
        result->checks.count < RESULT_CHECKS_MAX) {
        struct result_check *row = result_check_row(result, check);
        set_unknown(result, row);
        snprintf(row->why, sizeof(row->why), "%s. Replay it with --seed 1 --episode %s",
                 is_early ? "writes were lost when a node returned before its failover had ended"
                          : "a failure lost writes that another node had missed during an earlier "
                            "absence",
                 label);
    }
}

/* An outage that shows the assumed quorum to be too small is no fault of the system. Neither is one
 * in a state that practically never occurs. The clearest episode is blamed, for its replay. */
static void judge_lasting(const struct session *session, struct run_result *result)
{
    const struct episodes *episodes = session->episodes;
    const struct episode_cost *clearest = NULL;
    uint32_t blamed = 0;
    for (uint32_t i = 0, index = 0; i < episodes->fleet.class_count; i++) {
        const struct decompose_class *class_ = &episodes->fleet.classes[i];
        const uint32_t slot = fleet_slot_of(&episodes->spec.fleet, class_->group);
        for (uint32_t k = 0; k < episodes->allocation[i]; k++, index++) {
            const struct episode_cost *cost = vec_at(&session->costs.items, index);
            if (cost->is_lasting && cost->is_defect && class_->after >= episodes->supported[slot] &&
                decompose_matters(&episodes->fleet, i) &&
                (clearest == NULL || cost->own_service > clearest->own_service)) {
                clearest = cost;
                blamed = index;
            }
        }
    }
    if (clearest == NULL) {
        return;
    }
    violate(session, blamed, result);
    if (result->checks.count < RESULT_CHECKS_MAX) {
        struct result_check *row = vec_push(&result->checks);
        *row = (struct result_check){.comparisons = result->episodes.count, .is_violated = true};
        result_copy_text(row->name, sizeof(row->name), EPISODE_CHECK_LASTING);
    }
}

/* False: requests fail without any transition, so no episode can be blamed. */
static bool has_baseline(const struct session *session, const struct run_result *result)
{
    const struct run_spec *spec = &session->episodes->spec;
    return is_sound(&spec->fleet, result) &&
           (session->starts_slowly || !has_failing_load(spec, result)) &&
           episode_service_of(spec, session->costs.steady) != EPISODE_DOWN;
}

static bool is_endless(const struct result_episode *row)
{
    return row->has_struck && !row->is_recovered && !episode_is_lasting(row);
}

/* Returns the number of episodes that did not recover, although their system was healthy. */
static uint32_t judge_stuck(const struct session *session, struct run_result *result)
{
    uint32_t stuck = 0;
    for (uint32_t i = 0; i < result->episodes.count; i++) {
        const struct result_episode *row = vec_at(&result->episodes, i);
        const struct episode_cost *cost = vec_at(&session->costs.items, i);
        if (is_endless(row) && row->is_settled && !cost->has_failed_exit && !cost->is_spoiled) {
            stuck++;
            violate(session, i, result);
        }
    }
    return stuck;
}

static void judge_all(const struct session *session, struct run_result *result)
{
    const struct episodes *episodes = session->episodes;
    const struct spec_fleet *fleet = &episodes->spec.fleet;
    const bool can_tell = has_baseline(session, result);
    const uint32_t stuck = can_tell ? judge_stuck(session, result) : 0;
    uint32_t unsettled = 0;
    for (uint32_t i = 0; i < result->episodes.count; i++) {
        const struct result_episode *row = vec_at(&result->episodes, i);
        unsettled += is_endless(row) && !row->is_settled ? 1 : 0;
    }
    if (result->checks.count < RESULT_CHECKS_MAX) {
        struct result_check *row = vec_push(&result->checks);
        result_copy_text(row->name, sizeof(row->name), EPISODE_CHECK);
        row->comparisons = result->episodes.count;
        row->is_violated = stuck > 0;
        if (!can_tell || (unsettled > 0 && stuck == 0)) {
            doubt(fleet, can_tell ? unsettled : 0, result, row);
        } else if (stuck == 0 && session->returned.is_unknown) {
            set_unknown(result, row);
            result_copy_text(row->why, sizeof(row->why), session->returned.why);
        } else if (stuck == 0) {
            doubt_missed(episodes, result, row);
            doubt_short_outages(session->episodes, result, row);
        }
    }
    if (can_tell) {
        judge_lasting(session, result);
    }
    doubt_durability(episodes, result);
}

static struct estimate_sums *add_estimate(struct run_result *result, const char *service,
                                          const char *suffix, enum estimate_method method)
{
    struct estimate_sums *sums = vec_push(&result->estimates);
    char name[ESTIMATE_NAME_SIZE];
    snprintf(name, sizeof(name), "%.40s%s", service, suffix);
    estimate_begin(sums, name, method);
    return sums;
}

/* What the episodes of this seed come to in a fleet, as an estimate. An outage that only a repair
 * ends lasts as long as its state. NULL: `err` is set. */
static struct estimate_sums *sum_up(const struct session *session, const struct spec_fleet *spec,
                                    const char *suffix, struct run_result *result, struct err *err)
{
    struct episodes *episodes = session->episodes;
    const bool is_validation = *suffix != '\0';
    struct decompose_steady steady = {0};
    if (!decompose_fleet(spec, SERVICE, episodes->is_led, result->seed, &episodes->own, err)) {
        return NULL;
    }
    const double failed = episode_costs_apply(&session->costs, spec, is_validation, result);
    if (is_validation) {
        result_add_metric(result, EPISODE_METRIC_PREDICTED, failed);
    }
    memset(episodes->sums, 0, sizeof(episodes->sums));
    const struct result_episode *row = result->episodes.items;
    for (uint32_t i = 0; i < episodes->fleet.class_count; i++) {
        for (uint32_t k = 0; k < episodes->allocation[i]; k++, row++) {
            episode_add(&episodes->sums[i], row);
            decompose_add_steady(&steady, (double)row->steady_ns / 3.6e12,
                                 (double)row->steady_down_ns / 3.6e12);
        }
    }
    struct estimate_sums *sums =
        add_estimate(result, spec->services[SERVICE].name, suffix, ESTIMATE_DECOMPOSE);
    decompose_translate(&episodes->fleet, episodes->sums, &episodes->own, episodes->own_sums);
    decompose_combine(&episodes->own, episodes->own_sums, &steady,
                      (double)spec->episodes.window_ns / 3.6e12, &episodes->estimate);
    decompose_deliver(&episodes->estimate, sums);
    return sums;
}

/* It leaves out the start, for as long as any episode has. */
static double failed_share(const struct client_view *view, const struct run_result *result)
{
    int64_t from_ns = 0;
    for (uint32_t i = 0; i < result->episodes.count; i++) {
        from_ns =
            max_i64(from_ns, ((const struct result_episode *)vec_at(&result->episodes, i))->at_ns);
    }
    return episode_error_share(client_view_span(view, from_ns, INT64_MAX));
}

static bool validate(const struct session *session, struct run_result *result, struct err *err)
{
    struct episodes *episodes = session->episodes;
    struct episode_runner *runner = episodes->runner;
    const char *service = episodes->spec.fleet.services[SERVICE].name;
    const uint64_t world_seed = episode_validation_seed(result->seed);
    struct run_spec *derived = arena_alloc(&runner->arena, sizeof(*derived));
    episode_validation_derive(&episodes->spec, world_seed, &runner->arena, derived);
    if (sum_up(session, derived->injected, DECOMPOSE_VALIDATION, result, err) == NULL) {
        return false;
    }
    episode_runner_run(runner, derived, world_seed);
    result_add_metric(result, EPISODE_METRIC_OBSERVED, failed_share(&runner->view, result));
    episode_validation_mark(derived, world_seed, &result->episodes, &runner->view);
    struct estimate_sums *crude =
        add_estimate(result, service, DECOMPOSE_VALIDATION, ESTIMATE_CRUDE);
    struct estimate_sums controlled = *crude;
    estimate_begin(&controlled, "", ESTIMATE_CRUDE);
    episode_validation_judge(derived, world_seed, episodes->own.down, &runner->view, crude,
                             &controlled);
    crude->events = runner->result.events;
    snprintf(controlled.service, sizeof(controlled.service), "%.40s%s", service,
             DECOMPOSE_CONTROLLED);
    vec_append(&result->estimates, &controlled);
    return true;
}

/* A node that cannot restart costs no downtime in its episode while the quorum remains. The first
 * violation with each signature therefore counts for the seed. */
static void adopt_violations(const struct run_result *from, const struct result_episode *row,
                             struct run_result *result)
{
    for (uint32_t i = 0; i < from->violations.count; i++) {
        const struct result_violation *own = vec_at(&from->violations, i);
        if (signature_is_among(&result->violations, &own->signature, own->is_known) ||
            !signature_has_room(&result->violations, own->is_known)) {
            continue;
        }
        blame_episode(result, own, row, result->episodes.count); /* its row is added next */
        result_mark_violated(result);
    }
}

/* A call that squall refused in an episode affects the estimate. Error responses are expected. */
static void adopt_notes(const struct run_result *from, struct run_result *result)
{
    for (uint32_t i = 0; i < from->notes.count; i++) {
        const struct result_note *own = vec_at(&from->notes, i);
        bool is_new = own->kind != SQ_NOTE_SERVER_ERROR && own->kind != NOTE_HTTP_RESPONSE &&
                      result->notes.count < RESULT_NOTES_MAX;
        for (uint32_t k = 0; k < result->notes.count && is_new; k++) {
            struct result_note *note = vec_at(&result->notes, k);
            is_new = note->kind != own->kind || strcmp(note->node, own->node) != 0 ||
                     strcmp(note->subject, own->subject) != 0;
            note->count += is_new ? 0 : own->count;
        }
        if (is_new) {
            vec_append(&result->notes, own);
        }
    }
}

/* Adds the comparisons of an episode's checks, and marks those that it has decided. */
static void adopt_checks(const struct run_spec *spec, const struct run_result *from,
                         struct run_result *result, bool *is_decided)
{
    for (uint32_t i = 0; i < from->checks.count; i++) {
        const struct result_check *own = vec_at(&from->checks, i);
        for (uint32_t k = 0; k < spec->check_count; k++) {
            if (strcmp(own->name, spec->checks[k].name) == 0 && !own->is_unknown &&
                result->checks.count < RESULT_CHECKS_MAX) {
                result_check_row(result, own->name)->comparisons += own->comparisons;
                is_decided[k] = true;
            }
        }
    }
}

/* The scenario's own run usually has no faults, so its pass says little about such a check. */
static void doubt_checks(const struct run_spec *spec, const bool *is_decided,
                         struct run_result *result)
{
    for (uint32_t k = 0; k < spec->check_count && result->episodes.count > 0; k++) {
        const bool needs_readiness = episode_needs_readiness(spec, &spec->checks[k]);
        if ((needs_readiness || episode_evaluates(spec, &spec->checks[k])) && !is_decided[k] &&
            result->checks.count < RESULT_CHECKS_MAX) {
            struct result_check *row = result_check_row(result, spec->checks[k].name);
            if (!row->is_unknown && !row->is_violated) {
                set_unknown(result, row);
                result_copy_text(row->why, sizeof(row->why),
                                 needs_readiness
                                     ? "episodes cannot tell when a repaired node is ready for it. "
                                       "Give such nodes 'ready', or a readiness probe"
                                     : "no episode of the estimate could decide it. Increase "
                                       "availability.episodes.window");
            }
        }
    }
}

static void adopt_facts(struct session *session, const struct run_result *record,
                        struct run_result *result)
{
    /* A restart policy would not give a member its disk back. */
    struct decompose_class class_ = {0};
    (void)decompose_class_parse(episodes_row(record)->class_, &class_);
    if (episode_fact(record, EPISODE_EXITED_GROUP) > 0 && class_.failure != SPEC_FAILURE_DISK) {
        result_add_metric(result, EPISODE_METRIC_EXITED,
                          (double)episode_fact(record, EPISODE_EXITED_GROUP) - 1);
    }
    const struct run_spec *spec = &session->episodes->spec;
    const struct warmup warmup = episode_warmup_of(record);
    bool starts_slowly = warmup.state == WARMUP_SLOW;
    for (uint32_t i = 0; i < spec->load_count; i++) { /* else the errors may end with their load */
        starts_slowly &= spec_load_end(&spec->loads[i]) >= spec->limit_ns;
    }
    if (starts_slowly) {
        result_add_metric(result, EPISODE_METRIC_WARMUP,
                          (double)(spec->warmup_ns + warmup.delay_ns));
    }
    session->starts_slowly |= starts_slowly;
    session->is_unsteady |= warmup.state == WARMUP_OPEN;
    for (uint32_t i = 0; i < record->checks.count; i++) {
        const struct result_check *check = vec_at(&record->checks, i);
        if (strcmp(check->name, EPISODE_CHECK) == 0 &&
            (session->returned.why[0] == '\0' || session->returned.is_unknown)) {
            session->returned = *check;
            session->returned_row = result->episodes.count;
        }
    }
    result->cpu_ns += record->cpu_ns;
    episode_costs_add(&session->costs, record, result);
}

/* If uncharged CPU time would have overloaded a node, the whole state may be downtime. After a
 * node's return to others, the queue is still that of the earlier state. */
static void adopt_computation(const struct episodes *episodes, uint32_t index,
                              const struct run_result *record, struct run_result *result)
{
    const struct decompose_class *class_ = &episodes->fleet.classes[index];
    const char *group =
        computation_find_overload(&episodes->spec, record, episodes_row(record)->up_ns / 2);
    if (group != NULL && decompose_is_up(class_, episodes->fleet.needed) &&
        class_->kind != DECOMPOSE_MACHINE_BACK && !episode_fact(record, EPISODE_IS_LASTING)) {
        const double stay_ns =
            (double)fleet_stay_ns(&episodes->spec.fleet, &episodes->fleet, class_);
        computation_add_overload(
            result, group,
            downtime_s_per_year(class_->rate * stay_ns / 3.6e12 / episodes->allocation[index]));
    }
    if (episodes_are_stored(&episodes->spec)) {
        computation_adopt(record, result);
    }
}

/* All episodes of a seed. False: one is missing. */
static bool run_main(struct session *session, struct run_result *result)
{
    struct episodes *episodes = session->episodes;
    const struct run_spec *spec = &episodes->spec;
    bool *is_decided = calloc(spec->check_count + 1, sizeof(*is_decided));
    ASSERT(is_decided != NULL);
    for (uint32_t i = 0; i < episodes->fleet.class_count; i++) {
        for (uint32_t k = 0; k < episodes->allocation[i]; k++) {
            const struct episode_id id =
                episodes_id(episodes, result->seed, &episodes->fleet.classes[i], k);
            const struct run_result *record = episodes_fetch(episodes, &id);
            if (record != NULL) {
                adopt_violations(record, episodes_row(record), result);
                adopt_notes(record, result);
                adopt_checks(spec, record, result, is_decided);
                adopt_computation(episodes, i, record, result);
                adopt_facts(session, record, result);
            }
        }
    }
    doubt_checks(spec, is_decided, result);
    free(is_decided);
    if (!episodes->is_incomplete) {
        episode_costs_pool(&session->costs, result);
    }
    return !episodes->is_incomplete;
}

/* A quorum that is too large changes no figure if it is practically never lost. But if no failure
 * has had any effect, the load may not depend on the first group at all. */
static bool is_wrong(const struct episodes *episodes, uint32_t slot, struct fleet_quorum quorum)
{
    const uint32_t supported = episodes->supported[slot];
    bool matters =
        supported > quorum.needed || (slot == 0 && supported == 0 && episodes->estimate.hits == 0);
    for (uint32_t i = 0; i < episodes->fleet.class_count; i++) {
        const struct decompose_class *class_ = &episodes->fleet.classes[i];
        matters |= class_->group == quorum.group && class_->after < quorum.needed &&
                   decompose_matters(&episodes->fleet, i);
    }
    return matters && supported != quorum.needed;
}

static void add_quorums(const struct episodes *episodes, struct run_result *result)
{
    for (uint32_t slot = 0; slot <= episodes->spec.fleet.node_group_count; slot++) {
        const struct fleet_quorum quorum = fleet_quorum_of(&episodes->spec, slot);
        char name[RESULT_METRIC_SIZE];
        if (quorum.is_observed) {
            snprintf(name, sizeof(name), FLEET_METRIC_QUORUM "%u", (unsigned)slot);
            result_add_metric(result, name, quorum.needed);
        }
        if (is_wrong(episodes, slot, quorum)) {
            snprintf(name, sizeof(name), FLEET_METRIC_NEEDED "%u", (unsigned)slot);
            result_add_metric(result, name, episodes->supported[slot]);
        }
    }
}

void episodes_run(struct episodes *episodes, const struct cell *cell, uint64_t seed,
                  struct run_result *result)
{
    if (!episodes_are_asked(&cell->spec) || result->verdict == VERDICT_ERROR) {
        return;
    }
    struct session session = {.episodes = episodes, .costs.episodes = episodes};
    vec_init(&session.costs.items, sizeof(struct episode_cost), UINT32_MAX);
    struct estimate_sums *sums = NULL;
    struct err err = {0};
    const int64_t started_ns = real_cpu_ns();
    ASSERT(result->seed == seed);
    if (episodes_design(episodes, cell, &err) && run_main(&session, result) &&
        (cell->spec.fleet.episodes.validate_ns == 0 || validate(&session, result, &err))) {
        sums = sum_up(&session, &episodes->spec.fleet, "", result, &err);
    }
    if (sums == NULL) {
        result_set_error(result, seed, episodes->is_incomplete ? episodes->error : err.text);
        vec_release(&session.costs.items);
        return;
    }
    for (uint32_t i = 0; i < result->episodes.count; i++) {
        const struct result_episode *row = vec_at(&result->episodes, i);
        sums->events += row->events;
        sums->simulated_h += (double)row->sim_ns / 3.6e12;
    }
    add_quorums(episodes, result);
    episode_figures_add(&session.costs, result);
    if (!session.is_unsteady) { /* else nothing shows a recovery, and a doubt says so */
        judge_all(&session, result);
    }
    run_verdict_decide(result);
    if (episodes->is_incomplete) { /* an episode with a longer outage is missing */
        result_set_error(result, seed, episodes->error);
    }
    vec_release(&session.costs.items);
    result->cpu_ns += real_cpu_ns() - started_ns;
}

/* The episode is evaluated as a seed that has no other one. */
struct result_violation episodes_failure_of(const struct run_spec *spec,
                                            const struct episode_id *id,
                                            const struct run_result *record)
{
    struct result_violation failure = {0};
    if (id->number != episode_turn_of(id->number)) {
        return failure; /* such episodes only measure */
    }
    struct episodes *episodes = episodes_new(NULL);
    episodes->spec = *spec;
    episodes->fleet.needed = spec->fleet.services[SERVICE].needed;
    episodes->fleet.classes[0] = id->class_;
    episodes->fleet.class_count = episodes->allocation[0] = 1;
    struct session session = {
        .episodes = episodes, .costs.episodes = episodes, .failure = &failure};
    struct run_result result;
    vec_init(&session.costs.items, sizeof(struct episode_cost), UINT32_MAX);
    result_init(&result);
    adopt_facts(&session, record, &result);
    episode_costs_pool(&session.costs, &result);
    if (!session.is_unsteady && has_baseline(&session, &result)) {
        judge_stuck(&session, &result);
        judge_lasting(&session, &result);
    }
    result_release(&result);
    vec_release(&session.costs.items);
    episodes_free(episodes);
    return failure;
}

uint64_t episodes_digest(const struct run_result *result)
{
    uint64_t digest = 0;
    for (uint32_t i = 0; i < result->episodes.count; i++) {
        const struct result_episode *row = vec_at(&result->episodes, i);
        digest = hash_mix(digest, hash_mix(hash_text(row->class_), row->digest));
    }
    for (uint32_t i = 0; i < result->estimates.count; i++) {
        const struct estimate_sums *sums = vec_at(&result->estimates, i);
        digest = hash_mix(digest, sums->events);
    }
    return digest;
}
