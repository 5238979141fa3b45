/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The longer run of an episode has the same seed, so it is identical until the window ends. */
#include "sim/worker/episode/episode_run.h"

#include "analysis/fleet/partial_outage.h"
#include "analysis/recovery/recovery_rule.h"
#include "sim/base/order.h"
#include "sim/base/signature_phrases.h"
#include "sim/host/node.h"
#include "sim/host/program/services.h"
#include "sim/host/program/startup.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/computation.h"
#include "sim/spec/interference.h"
#include "sim/spec/lifecycle.h"
#include "sim/spec/pod.h"
#include "sim/spec/verdict.h"
#include "sim/worker/catalog.h"
#include "sim/worker/episode/episode_state.h"
#include "sim/worker/episode/episodes.h"
#include "sim/worker/machine.h"
#include "sim/worker/run/seed_run.h"

#include <string.h>

#define EXITED SPEC_RUNS_CHECK " " PHRASE_EXITED

static const char *const fact_names[] = {
    "served",   "lasting",      "total",         "partly",       "overloaded",    "exited",
    "added_ns", "tolerated_ns", "warmup",        "delay_ns",     "observed_ns",   "thorough",
    "leaders",  "operator",     "read_back",     "data",         "loss",          "read_ns",
    "write_ns", "reads_failed", "writes_failed", "reads_served", "writes_served", "writes"};
static_assert(ARRAY_COUNT(fact_names) == EPISODE_STEADY_WRITES + 1, "a name for each");
static const char *const count_names[][4] = {
    {"asked", "ok", "slow", "series"},
    {"late.asked", "late.ok", "late.slow", "late.series"},
    {"state.asked", "state.ok", "state.slow", "state.series"}};

struct observing {
    struct episode_runner *runner;
    const struct run_spec *spec;
    struct episode episode;
    struct result_episode row; /* of the latest run */
    struct run_result *record;
    struct warmup warmup;
    struct state_look look; /* at the longest window so far */
    bool needs_only_times;
    /* Of the recorded run: its time limit, and its last acknowledgement in the window. */
    int64_t limit_ns;
    int64_t last_ack_ns;
};

void episode_runner_init(struct episode_runner *runner)
{
    arena_init(&runner->arena);
    result_init(&runner->result);
    client_view_init(&runner->view);
    runner->warmups = (struct warmup_memory){0};
}

struct run_spec *episode_runner_begin(struct episode_runner *runner)
{
    world_stop(runner->runner->world); /* it refers to the previous spec */
    arena_reset(&runner->arena);
    return arena_alloc(&runner->arena, sizeof(struct run_spec));
}

static bool has_errors_in_warmup(const struct client_view *view, int64_t warmup_ns)
{
    return client_view_span(view, warmup_ns / 2, warmup_ns).down_ns > 0;
}

void episode_runner_look(struct episode_runner *runner)
{
    struct world *world = runner->runner->world;
    const struct episode *episode = runner->tentative;
    const struct vec *operations = &world->history.operations;
    if (episode == NULL) {
        return;
    }
    const int64_t decided_ns = episode->at_ns + episode_deadline_ns(world->spec);
    if (world_run(world, decided_ns, UINT64_MAX) != WORLD_RUNNING) {
        return;
    }
    client_view_read(&runner->view, world->spec, operations->items, operations->count, decided_ns);
    /* After a slow start, run_until_warm may keep this run. */
    runner->is_abandoned =
        !episode_was_calm(world->spec, episode, &runner->view) &&
        !has_errors_in_warmup(&runner->view, world->spec->warmup_ns - episode->delay_ns);
    world->stop_asked |= runner->is_abandoned;
}

void episode_runner_run(struct episode_runner *runner, const struct run_spec *derived,
                        uint64_t seed)
{
    runner->is_abandoned = false;
    runner->run(runner->context, derived, seed, &runner->result);
    const struct vec *operations = &runner->runner->world->history.operations;
    client_view_read(&runner->view, derived, operations->items, operations->count,
                     runner->result.sim_ns);
}

void episode_runner_play(struct episode_runner *runner, const struct run_spec *spec,
                         const struct episode *episode)
{
    struct run_spec *derived = episode_runner_begin(runner);
    episode_derive(spec, episode, &runner->arena, derived);
    episode_runner_run(runner, derived, episode->seed);
}

static void run(struct observing *observing, struct episode *episode)
{
    struct episode_runner *runner = observing->runner;
    episode_runner_play(runner, observing->spec, episode);
    const struct run_spec *ran = runner->runner->world->spec;
    const struct spec_episode_run *watched = &ran->fleet.episodes.run;
    episode->unused_ns =
        watched->saved_ns > 0 ? watched->end_ns + watched->tail_ns - ran->limit_ns : 0;
    episode->window_ns = watched->end_ns - episode->at_ns - episode->unused_ns;
    episode_judge(observing->spec, episode, &runner->result, &runner->view, &observing->row);
}

/* The service in the last part of the window. */
static enum episode_service service_at_end(const struct observing *observing, int64_t length_ns)
{
    const int64_t end_ns = observing->episode.at_ns + observing->episode.window_ns;
    return episode_service_in(observing->spec, &observing->runner->view, end_ns - length_ns,
                              end_ns);
}

/* ------------------------------------------------------------------------------------- records */

static uint64_t number_of(const struct run_result *record, const char *name)
{
    const struct result_metric *metric = result_find_metric(record, name);
    return metric != NULL ? (uint64_t)metric->value : 0;
}

uint64_t episode_fact(const struct run_result *record, enum episode_fact fact)
{
    return number_of(record, fact_names[fact]);
}

struct client_span episode_requests(const struct run_result *record, enum episode_count count)
{
    const char *const *names = count_names[count];
    return (struct client_span){.asked = number_of(record, names[0]),
                                .ok = number_of(record, names[1]),
                                .slow = number_of(record, names[2]),
                                .series = number_of(record, names[3])};
}

int64_t episode_downtime_ns(const struct run_result *record)
{
    return episodes_row(record)->outage_ns + (int64_t)episode_fact(record, EPISODE_ADDED_NS) -
           (int64_t)episode_fact(record, EPISODE_TOLERATED_NS);
}

enum episode_service episode_state_of(const struct run_spec *spec, const struct run_result *record)
{
    return episode_fact(record, EPISODE_IS_LASTING)
               ? EPISODE_DOWN
               : episode_service_of(spec, episode_requests(record, EPISODE_STATE));
}

bool episode_lasts(const struct run_spec *spec, const struct run_result *record)
{
    return episode_state_of(spec, record) == EPISODE_DOWN;
}

static void set_requests(struct run_result *record, enum episode_count count,
                         struct client_span span)
{
    const uint64_t numbers[] = {span.asked, span.ok, span.slow, span.series};
    for (uint32_t i = 0; i < ARRAY_COUNT(numbers); i++) {
        result_set_metric(record, count_names[count][i], (double)numbers[i]);
    }
}

static void set_fact(struct run_result *record, enum episode_fact fact, uint64_t value)
{
    result_set_metric(record, fact_names[fact], (double)value);
}

/* Looks for a node that has exited permanently: that of the violation, or one of the named group.
 */
static void record_exit(const struct observing *observing, const struct result_violation *violation,
                        const char *name)
{
    const struct world *world = observing->runner->runner->world;
    for (struct spec_parts at = {.spec = observing->spec}; spec_next_part(&at);) {
        const struct spec_group *part = at.part;
        for (sq_node node = part->first; node < part->first + part->count; node++) {
            const bool has_exited =
                violation != NULL
                    ? violation->node == node &&
                          strncmp(violation->signature.text, EXITED, strcspn(EXITED, "%")) == 0
                    : strcmp(part->name, name) == 0 && world->nodes[node].state == NODE_DOWN;
            if (has_exited && !part->host.restart.is_on && !spec_is_container(part)) {
                set_fact(observing->record, EPISODE_EXITED_GROUP, at.group + 1);
            }
        }
    }
}

/* A node that does not return costs no downtime in its episode, but each failure removes one. */
static void record_return(const struct observing *observing, struct result_episode *row)
{
    const struct run_result *result = &observing->runner->result;
    const char *word = interference_row_of(INTERFERENCE_UNTESTED_SERVICE)->word;
    const char *text = result->lag.state != RECOVERY_IN_TIME ? result->lag.text : NULL;
    const char *group = "";
    bool is_certain = result->lag.state == RECOVERY_NEVER;
    for (uint32_t i = 0; i < result->notes.count && !is_certain; i++) {
        const struct result_note *note = vec_at(&result->notes, i);
        is_certain = note->kind == interference_note(INTERFERENCE_UNTESTED_SERVICE) &&
                     !spec_accepts(observing->spec, word, note->subject);
        text = is_certain ? note->text : text;
        group = is_certain ? note->subject : group;
    }
    if (text != NULL && row->is_recovered) {
        struct result_check *check = result_check_row(observing->record, EPISODE_CHECK);
        result_copy_text(check->why, sizeof(check->why), text);
        check->is_unknown = !is_certain;
    }
    if (is_certain || result_find_violation(result, SPEC_RUNS_CHECK) != NULL) {
        record_exit(observing, NULL, group);
        row->is_settled |= row->is_recovered;
        row->is_recovered = false;
        row->recovery_ns = RESULT_RECOVERY_NEVER;
    }
}

static void record_partial_outages(const struct observing *observing)
{
    const struct episode *episode = &observing->episode;
    const int64_t end_ns = episode->at_ns + episode->window_ns;
    if (observing->row.at_ns < end_ns &&
        decompose_is_up(&episode->class_, observing->spec->fleet.services[0].needed)) {
        const int64_t added_ns = partial_outage_added_ns(observing->spec, &observing->runner->view,
                                                         observing->row.at_ns, end_ns);
        set_fact(observing->record, EPISODE_ADDED_NS, (uint64_t)max_i64(added_ns, 0));
        set_fact(observing->record, EPISODE_TOLERATED_NS, (uint64_t)max_i64(-added_ns, 0));
    }
}

static void record_nodes(const struct observing *observing)
{
    const struct world *world = observing->runner->runner->world;
    const struct spec_group *group = observing->spec->groups;
    uint32_t leaders = 0;
    for (sq_node i = group->first; i < group->first + group->count; i++) {
        const struct node *node = &world->nodes[i];
        leaders +=
            node->state == NODE_UP && node->env.incarnation == 1 && node->role == SQ_ROLE_LEADER;
    }
    set_fact(observing->record, EPISODE_LEADERS, leaders);
    set_fact(observing->record, EPISODE_HAS_OPERATOR,
             world->spec->fleet.episodes.run.operated_ns > observing->row.at_ns);
}

/* The writes of the latest run. What the failure before a return has lost belongs to another class,
 * and so do the latest writes before a failure that follows a return. A corrupt value is lost. */
static struct episode_writes writes_of(const struct observing *observing)
{
    const struct episode *episode = &observing->episode;
    const int64_t warm_ns = observing->spec->warmup_ns + episode->delay_ns;
    const struct episode_span span = {
        episode->back != 0 || episode->down_ns > 0 ? warm_ns + (NS_PER_S / 10) : 0,
        episode->down_ns > 0 ? warm_ns + episode->down_ns : INT64_MAX};
    struct episode_writes writes = episode_history_writes(
        observing->spec, &observing->runner->runner->world->history.operations, span);
    if (result_find_violation(&observing->runner->result, SPEC_VALUES_CHECK) != NULL) {
        writes = (struct episode_writes){.are_read = true, .are_stored = true, .has_loss = true};
    }
    return writes;
}

static int64_t last_ack_ns(const struct observing *observing, struct episode_span span)
{
    return episode_history_last_ack_ns(observing->spec,
                                       &observing->runner->runner->world->history.operations,
                                       observing->episode.class_.group, span);
}

static int64_t last_ack_in_window_ns(const struct observing *observing)
{
    const struct episode *episode = &observing->episode;
    return last_ack_ns(observing, (struct episode_span){0, episode->at_ns + episode->window_ns});
}

static void record_history(struct observing *observing)
{
    const struct run_spec *spec = observing->spec;
    const struct episode *episode = &observing->episode;
    const struct vec *operations = &observing->runner->runner->world->history.operations;
    struct run_result *record = observing->record;
    const int64_t warm_ns = spec->warmup_ns + episode->delay_ns;
    const int64_t end_ns = episode->at_ns + episode->window_ns;
    const struct episode_span steady = {warm_ns, warm_ns + observing->row.steady_ns};
    const struct episode_span window = {episode->at_ns, end_ns};
    const struct episode_span late = {end_ns - (spec->fleet.episodes.window_ns / 2), end_ns};
    for (enum episode_access access = 0; access < EPISODE_ACCESSES; access++) {
        const struct episode_accesses all =
            episode_history_accesses(spec, operations, access, window);
        const struct episode_accesses last =
            episode_history_accesses(spec, operations, access, late);
        set_fact(record, EPISODE_LATENCY_NS + access,
                 (uint64_t)episode_history_accesses(spec, operations, access, steady).median_ns);
        set_fact(record, EPISODE_FAILED_MILLIONTHS + access,
                 all.asked > 0 ? 1000000 * all.failed / all.asked : 0);
        set_fact(record, EPISODE_ENDS_SERVED + access,
                 last.asked >= VERDICT_KIND_FAILURES_MIN && last.failed == 0);
    }
    const struct episode_accesses calm =
        episode_history_accesses(spec, operations, EPISODE_WRITES, steady);
    set_fact(record, EPISODE_STEADY_WRITES, calm.asked - calm.failed);
    if (spec->fleet.episodes.measures_loss && observing->row.has_struck) {
        const struct episode_writes writes = writes_of(observing);
        set_fact(record, EPISODE_IS_READ_BACK, writes.are_read);
        set_fact(record, EPISODE_HOLDS_DATA, writes.are_stored);
        set_fact(record, EPISODE_HAS_LOSS, writes.has_loss);
        observing->limit_ns = observing->runner->runner->world->spec->limit_ns;
        observing->last_ack_ns = last_ack_in_window_ns(observing);
    }
}

static void record_run(struct observing *observing)
{
    const struct run_result *result = &observing->runner->result;
    struct run_result *record = observing->record;
    struct result_episode row = observing->row;
    result_clear(record);
    vec_append_all(&record->violations, result->violations.items, result->violations.count);
    vec_append_all(&record->notes, result->notes.items, result->notes.count);
    vec_append_all(&record->checks, result->checks.items, result->checks.count);
    if (episode_checks_return(observing->spec, &observing->episode)) {
        record_return(observing, &row);
    }
    record_exit(observing, result_find_violation(result, SPEC_RUNS_CHECK), "");
    vec_append(&record->episodes, &row);
    record_partial_outages(observing);
    record_nodes(observing);
    record_history(observing);
    const int64_t from_ns = observing->spec->warmup_ns + observing->episode.delay_ns;
    const struct client_span steady = client_view_span(
        &observing->runner->view, from_ns + (row.steady_ns / 2), from_ns + row.steady_ns);
    set_requests(record, EPISODE_STEADY, steady);
    set_fact(record, EPISODE_IS_SERVED,
             row.has_struck && !result->is_cut &&
                 service_at_end(observing, observing->spec->fleet.episodes.window_ns / 4) ==
                     EPISODE_UP);
    for (uint32_t i = 0; i < result->metrics.count; i++) {
        const struct result_metric *metric = vec_at(&result->metrics, i);
        if (computation_is_metric(metric->name)) {
            result_add_metric(record, metric->name, metric->value);
        }
    }
}

/* ----------------------------------------------------------------------------- automatic times */

static bool awaits_repair(const struct observing *observing)
{
    const struct episode *episode = &observing->episode;
    return (episode->down | episode->lost) != 0 &&
           decompose_is_up(&episode->class_, observing->spec->fleet.services[0].needed);
}

/* A restarted node may fail requests for as long as the system did at first, as with a cold cache.
 * The last errors of such a start are rare, so a quarter is added. */
static int64_t cold_ns(const struct observing *observing)
{
    const struct run_spec *spec = observing->spec;
    const int64_t until_ns =
        spec->warmup_ns + observing->episode.delay_ns - episode_deadline_ns(spec);
    const int64_t last_ns =
        observing->warmup.state == WARMUP_STEADY
            ? observing->warmup.delay_ns
            : client_view_span(&observing->runner->view, 0, max_i64(until_ns, 0)).last_down_ns;
    return 2 * last_ns > spec->fleet.episodes.window_ns
               ? spec_settle_ns(spec) + last_ns + (last_ns / 4)
               : 0;
}

/* The window after a repair or a planned outage covers a whole start, and the operation itself. */
static int64_t needed_window_ns(const struct observing *observing)
{
    const struct spec_episodes *asked = &observing->spec->fleet.episodes;
    const struct episode *episode = &observing->episode;
    const struct world *world = observing->runner->runner->world;
    const int64_t quarter_ns = asked->window_ns / 4;
    if (episode->window_ns < VERDICT_PATIENCE_NS &&
        (services_were_waiting(world) ||
         episode_is_planned_active(&observing->runner->result,
                                   episode->at_ns + episode->window_ns - quarter_ns))) {
        return min_i64(VERDICT_LONGER_FACTOR * episode->window_ns, VERDICT_PATIENCE_NS);
    }
    const bool is_slow =
        !awaits_repair(observing) && service_at_end(observing, quarter_ns) != EPISODE_UP;
    const int64_t needed_ns = startup_duration_ns(world) + cold_ns(observing) +
                              (is_slow ? asked->wait_ns : asked->window_ns);
    return needed_ns > episode->window_ns + (2 * quarter_ns) ? needed_ns : episode->window_ns;
}

static void run_delayed(struct observing *observing, int64_t delay_ns)
{
    observing->episode.at_ns += delay_ns - observing->episode.delay_ns;
    observing->episode.delay_ns = delay_ns;
    run(observing, &observing->episode);
}

/* The end of the last error between the warm-up and the transition, if all nodes were up; or -1. */
static int64_t last_early_error_ns(const struct observing *observing)
{
    const int64_t from_ns = observing->spec->warmup_ns + observing->episode.delay_ns;
    return client_view_span(&observing->runner->view, from_ns, from_ns + observing->row.steady_ns)
        .last_down_ns;
}

/* An episode that stops nodes at the end of the warm-up can only suspect a slow start. The start
 * also differs between seeds, so each episode extends the common warm-up if it must. */
static void run_until_warm(struct observing *observing)
{
    const struct run_spec *spec = observing->spec;
    const struct client_view *view = &observing->runner->view;
    const bool may_move = spec->fleet.episodes.is_settle_automatic &&
                          (observing->episode.down | observing->episode.back) != 0;
    observing->runner->tentative = may_move ? &observing->episode : NULL;
    run(observing, &observing->episode);
    observing->runner->tentative = NULL;
    const bool has_errors = last_early_error_ns(observing) >= 0;
    const bool is_suspect =
        observing->row.steady_ns == 0 && has_errors_in_warmup(view, spec->warmup_ns);
    if (!has_errors && !is_suspect) {
        return;
    }
    observing->warmup = warmup_find(observing->runner, spec, has_errors);
    if (observing->warmup.delay_ns > 0 ||
        observing->runner->result.digest != observing->row.digest) {
        run_delayed(observing, observing->warmup.delay_ns);
    }
    /* With such a deadline, the transition itself fails requests from long before it. */
    const bool is_too_patient = 2 * episode_deadline_ns(spec) > spec->fleet.episodes.settle_ns;
    for (int64_t last_ns; observing->warmup.state <= WARMUP_SLOW &&
                          observing->episode.delay_ns < VERDICT_PATIENCE_NS &&
                          result_first_violation(&observing->runner->result) == NULL &&
                          (last_ns = last_early_error_ns(observing)) >= 0;) {
        if (is_too_patient && client_view_span(view, 0, last_ns).ok > 0) {
            break;
        }
        run_delayed(observing, warmup_delay_ns(spec, last_ns));
    }
}

/* No longer run can show a recovery then. */
static bool is_always_down(const struct observing *observing)
{
    return observing->warmup.state == WARMUP_OPEN ||
           episode_service_of(observing->spec, observing->warmup.steady) == EPISODE_DOWN;
}

static void run_until_settled(struct observing *observing)
{
    const struct spec_episodes *asked = &observing->spec->fleet.episodes;
    const struct run_result *result = &observing->runner->result;
    struct episode *episode = &observing->episode;
    run_until_warm(observing);
    if (is_always_down(observing)) {
        return;
    }
    if (asked->is_settle_automatic &&
        (observing->runner->is_abandoned ||
         !episode_was_calm(observing->spec, episode, &observing->runner->view))) {
        episode->at_ns += VERDICT_LONGER_FACTOR * asked->settle_ns;
        run(observing, episode);
    }
    if (asked->is_settle_automatic && observing->row.has_struck && !observing->row.is_settled) {
        episode->at_ns += asked->wait_ns;
        run(observing, episode);
    }
    while (asked->is_window_automatic && episode->lost == 0 && episode->unused_ns == 0 &&
           !result->is_cut && result_first_violation(result) == NULL &&
           needed_window_ns(observing) > episode->window_ns) {
        episode->window_ns = needed_window_ns(observing);
        run(observing, episode);
    }
}

/* ----------------------------------------------------------------------------- lasting outages */

/* A partial outage can leave enough successes for the episode to count as recovered. Unlike a slow
 * failover, it has several stretches of failures. A few successes do not show the end of either. */
static bool may_last(const struct observing *observing)
{
    const struct episode *episode = &observing->episode;
    const int64_t quarter_ns = observing->spec->fleet.episodes.window_ns / 4;
    const int64_t usual_ns = episode_window_ns(observing->spec, &episode->class_);
    const int64_t late_ns = (2 * quarter_ns) + ((episode->window_ns - usual_ns) / 2);
    const struct client_span all = client_view_span(&observing->runner->view, episode->at_ns,
                                                    episode->at_ns + episode->window_ns);
    const struct client_span rest =
        client_view_span(&observing->runner->view, max_i64(all.last_down_ns, episode->at_ns),
                         episode->at_ns + episode->window_ns);
    return (observing->spec->fleet.episodes.is_window_automatic &&
            2 * rest.asked < INT64_C(3) * VERDICT_SAMPLE_MIN) ||
           service_at_end(observing, quarter_ns) != EPISODE_UP ||
           (all.series > 1 && service_at_end(observing, late_ns) != EPISODE_UP);
}

static struct recovery_count count_of(struct client_span span)
{
    return (struct recovery_count){(int64_t)span.asked, (int64_t)span.ok};
}

/* Repairs all nodes after that time. False: the requests until then are too few to decide. */
static bool run_until_repair(struct observing *observing, int64_t wait_ns)
{
    const struct run_spec *spec = observing->spec;
    const struct client_view *view = &observing->runner->view;
    const struct result_episode *first = vec_at(&observing->record->episodes, 0);
    struct episode longer = observing->episode;
    longer.window_ns = wait_ns;
    longer.is_repaired = true;
    longer.start_ns = startup_duration_ns(observing->runner->runner->world) + cold_ns(observing);
    run(observing, &longer);
    if (!observing->row.has_struck || observing->runner->result.is_cut) {
        return true;
    }
    if (longer.unused_ns > 0) { /* the failover was only slow */
        observing->episode = longer;
        record_run(observing);
        return true;
    }
    observing->look = state_look_at(observing->runner, spec, &longer);
    const int64_t until_ns = longer.at_ns + wait_ns;
    const int64_t end_ns = episode_end_ns(spec, &longer);
    const struct client_span before = client_view_span(view, until_ns - (wait_ns / 2), until_ns);
    const struct client_span last = client_view_span(view, until_ns - (wait_ns / 8), until_ns);
    const struct client_span after = client_view_span(view, end_ns - (wait_ns / 2), end_ns);
    const enum episode_service service = episode_service_of(spec, before);
    if (service == EPISODE_DOWN && episode_service_of(spec, after) != EPISODE_DOWN &&
        recovery_is_worse(count_of(before), count_of(after), VERDICT_ODDS_ENDED) &&
        !recovery_is_worse(count_of(before), count_of(last), VERDICT_ODDS_DEAD) &&
        (before.series > 1 || last.ok == 0)) {
        set_fact(observing->record, EPISODE_IS_LASTING, true);
        set_fact(observing->record, EPISODE_IS_TOTAL, before.ok + before.slow == 0);
        return true;
    }
    if (spec->fleet.episodes.is_window_automatic && observing->row.is_recovered &&
        (!first->is_recovered || observing->row.outage_ns > first->outage_ns)) {
        observing->episode = longer;
        record_run(observing);
    }
    return service == EPISODE_UP || before.series < 2;
}

static void find_lasting(struct observing *observing)
{
    const struct spec_episodes *asked = &observing->spec->fleet.episodes;
    const int64_t windows_ns = VERDICT_LONGER_FACTOR * asked->window_ns;
    const int64_t usual_ns = episode_window_ns(observing->spec, &observing->episode.class_);
    const int64_t wait_ns = max_i64(max_i64(windows_ns, asked->wait_ns),
                                    max_i64(observing->episode.window_ns, 2 * usual_ns));
    if (!run_until_repair(observing, wait_ns) && VERDICT_LONGER_FACTOR * windows_ns > wait_ns) {
        run_until_repair(observing, VERDICT_LONGER_FACTOR * windows_ns);
    }
}

static void record_state(struct observing *observing)
{
    const struct run_spec *spec = observing->spec;
    const struct episode *episode = &observing->episode;
    struct run_result *record = observing->record;
    const struct state_look look =
        is_always_down(observing)
            ? observing->look
            : state_measure(observing->runner, spec, *episode, observing->look);
    if (!look.is_failing) {
        return;
    }
    const enum episode_service service = episode_service_of(spec, look.late);
    if (service != EPISODE_DOWN) { /* the time before the transition can miss such rare errors */
        observing->warmup = warmup_find(observing->runner, spec, true);
    }
    set_requests(record, EPISODE_STATE, look.late);
    set_fact(record, EPISODE_IS_SERVED, service == EPISODE_UP);
    set_fact(record, EPISODE_IS_PARTLY_SERVED, look.is_serving && look.serves_each_kind);
    /* The loss of a single node can fail a check, so each one is tested. Nodes may differ. */
    const bool asks_why =
        episode->number == 0 || (episode_is_single_loss(&spec->fleet, &episode->class_) &&
                                 episode_errors(look.late) >= VERDICT_SAMPLE_MIN);
    if (service == EPISODE_DOWN && look.late.ok + look.late.slow > 0 && episode->lost != 0 &&
        awaits_repair(observing) && !is_always_down(observing) && asks_why) {
        set_fact(record, EPISODE_IS_OVERLOADED,
                 state_is_overloaded(observing->runner, spec, *episode, &look));
    }
}

/* Observes the state after the transition, in which some nodes are down. */
static void observe_state(struct observing *observing)
{
    const struct state_look first =
        state_look_at(observing->runner, observing->spec, &observing->episode);
    if (observing->episode.back != 0 && observing->row.is_recovered && cold_ns(observing) > 0) {
        return; /* the late errors are those of the start */
    }
    observing->look = first;
    if (awaits_repair(observing) && !is_always_down(observing) && may_last(observing)) {
        find_lasting(observing);
    }
    if (observing->episode.unused_ns > 0) {
        return;
    }
    const bool has_errors = episode_errors(first.late) + episode_errors(observing->look.late) > 0;
    const bool is_stuck = !episodes_row(observing->record)->is_recovered &&
                          !episode_fact(observing->record, EPISODE_IS_LASTING) &&
                          !is_always_down(observing);
    const bool is_open = awaits_repair(observing) ? !is_stuck : first.is_serving;
    set_requests(observing->record, EPISODE_LATE, first.late);
    if (is_open && (has_errors || first.has_near_miss) && observing->warmup.state != WARMUP_OPEN &&
        !observing->needs_only_times) {
        record_state(observing);
    }
}

static void record_warmup(const struct warmup *warmup, struct run_result *record)
{
    set_fact(record, EPISODE_WARMUP_STATE, warmup->state);
    set_fact(record, EPISODE_WARMUP_DELAY_NS, (uint64_t)warmup->delay_ns);
    set_fact(record, EPISODE_WARMUP_OBSERVED_NS, (uint64_t)warmup->observed_ns);
    set_fact(record, EPISODE_WARMUP_IS_THOROUGH, warmup->is_thorough);
    if (warmup->state == WARMUP_STEADY) {
        set_requests(record, EPISODE_STEADY, warmup->steady);
    }
}

struct warmup episode_warmup_of(const struct run_result *record)
{
    const enum warmup_state state = (enum warmup_state)episode_fact(record, EPISODE_WARMUP_STATE);
    return (struct warmup){state, (int64_t)episode_fact(record, EPISODE_WARMUP_DELAY_NS),
                           (int64_t)episode_fact(record, EPISODE_WARMUP_OBSERVED_NS),
                           state == WARMUP_STEADY ? episode_requests(record, EPISODE_STEADY)
                                                  : (struct client_span){0},
                           episode_fact(record, EPISODE_WARMUP_IS_THOROUGH)};
}

/* A catch-up may take as long as the absence did. */
static void delay_transition(struct observing *observing, int64_t longer_ns)
{
    struct episode *episode = &observing->episode;
    episode->at_ns += longer_ns;
    if (longer_ns > 0 && episode->class_.kind == DECOMPOSE_MACHINE_BACK) {
        episode->window_ns_min = episode_window_ns(observing->spec, &episode->class_);
        episode->window_ns = episode->window_ns_min + longer_ns;
        episode->events_min = 0;
    }
}

/* The window covers what the return causes. */
static void return_early(struct observing *observing, int64_t away_ns)
{
    struct episode *episode = &observing->episode;
    if (away_ns > 0) {
        episode->away_ns = away_ns;
        episode->window_ns += away_ns + observing->spec->fleet.episodes.wait_ns;
        episode->window_ns_min = away_ns;
        episode->events_min = 0;
    }
}

/* Moves the transition back to the last acknowledgement of a write. */
static void run_aimed(struct observing *observing)
{
    const int64_t at_ns = observing->episode.at_ns;
    const int64_t from_ns = at_ns - (observing->spec->fleet.episodes.settle_ns / 2);
    const int64_t ack_ns = last_ack_ns(observing, (struct episode_span){from_ns, at_ns});
    if (ack_ns > 0) {
        observing->episode.at_ns = ack_ns + 1;
        run(observing, &observing->episode);
    }
}

/* The final reads begin as soon as the failed nodes return, so a replica that is catching up can
 * answer them. The write is lost only if it is still missing after a quiet time. A repetition that
 * takes another course, as with measured CPU time, shows nothing. */
static void confirm_loss(struct observing *observing)
{
    struct episode_runner *runner = observing->runner;
    const int64_t quiet_ns =
        startup_duration_ns(runner->runner->world) + (observing->spec->fleet.episodes.wait_ns / 4);
    struct run_spec *derived = episode_runner_begin(runner);
    episode_derive(observing->spec, &observing->episode, &runner->arena, derived);
    derived->limit_ns = observing->limit_ns;
    episode_add_quiet_time(derived, quiet_ns);
    episode_runner_run(runner, derived, observing->episode.seed);
    const struct episode_writes writes = writes_of(observing);
    if (writes.are_read && !runner->result.is_cut &&
        last_ack_in_window_ns(observing) == observing->last_ack_ns) {
        set_fact(observing->record, EPISODE_HAS_LOSS, writes.has_loss);
    }
}

static struct episode observe(struct observing observing, const struct episode_id *id)
{
    struct episode_runner *runner = observing.runner;
    struct run_result *record = observing.record;
    const int64_t started_ns = real_cpu_ns();
    char label[EPISODE_LABEL_SIZE];
    episodes_label(&id->class_, id->number, label);
    runner->runner->episode = label;
    runner->runner->episode_of = id->seed;
    episode_plan(observing.spec, id->stage, id->seed, &id->class_, episode_turn_of(id->number),
                 &observing.episode);
    return_early(&observing, episode_away_ns(id->number));
    observing.episode.loses_unsynced = id->is_aimed;
    delay_transition(&observing, id->longer_ns);
    if ((id->number & EPISODE_AFTER_RETURN) != 0) { /* its class may expect no failover */
        observing.episode.at_ns += observing.spec->fleet.episodes.wait_ns / 2;
        observing.episode.down_ns = observing.spec->fleet.episodes.settle_ns;
        observing.episode.window_ns += observing.spec->fleet.episodes.wait_ns;
        observing.episode.window_ns_min = 1;
        observing.episode.events_min = 0;
    }
    run_until_settled(&observing);
    if (id->is_aimed) {
        run_aimed(&observing);
    }
    record_run(&observing);
    if (id->stage == EPISODE_MAIN && observing.row.has_struck && !id->is_aimed &&
        observing.episode.away_ns == 0 && observing.episode.unused_ns == 0 &&
        (observing.episode.down | observing.episode.lost) != 0) {
        observe_state(&observing);
    }
    if (episode_fact(record, EPISODE_HAS_LOSS) && !observing.needs_only_times) {
        confirm_loss(&observing);
    }
    record_warmup(&observing.warmup, record);
    runner->runner->episode = NULL;
    record->cpu_ns = real_cpu_ns() - started_ns;
    return observing.episode;
}

void episode_observe(struct episode_runner *runner, const struct run_spec *spec,
                     const struct episode_id *id, struct run_result *record)
{
    observe((struct observing){runner, spec, .record = record}, id);
}

struct episode episode_retrace(struct episode_runner *runner, const struct run_spec *spec,
                               const struct episode_id *id, struct run_result *record)
{
    return observe((struct observing){runner, spec, .record = record, .needs_only_times = true},
                   id);
}

/* ------------------------------------------------------------------------------ other commands */

struct finding {
    struct runner runner;
    struct episode_runner episode_runner;
    const struct cell *cell;
};

static void run_watched(void *context, const struct run_spec *spec, uint64_t seed,
                        struct run_result *result)
{
    struct finding *finding = context;
    const struct seed_request request = {
        .runner = &finding->runner, .cell = finding->cell, .spec = spec, .seed = seed};
    seed_run_begin(&request);
    if (spec->check_count == 0 && !catalog_runs_programs(spec)) {
        judge_series_only(finding->runner.judge);
    }
    episode_runner_look(&finding->episode_runner);
    world_run(finding->runner.world, INT64_MAX, UINT64_MAX);
    seed_run_end(&request, (struct seed_options){.extent = SEED_WITHOUT_CONTROLS}, result);
}

/* An error rate near the limit of `availability.up` needs the requests of the seed's other
 * episodes. */
static void decide_state(struct finding *finding, const struct episode_id *id,
                         struct run_result *record)
{
    const struct run_spec *spec = &finding->cell->spec;
    if (episode_state_of(spec, record) != EPISODE_UNCLEAR ||
        !episode_is_single_loss(&spec->fleet, &id->class_)) {
        return;
    }
    struct episodes *episodes = episodes_new(&finding->episode_runner);
    struct run_result seed;
    result_init(&seed);
    seed.seed = id->seed;
    episodes_run(episodes, finding->cell, id->seed, &seed);
    set_fact(record, EPISODE_IS_LASTING,
             result_find_violation(&seed, EPISODE_CHECK_LASTING) != NULL);
    result_release(&seed);
    episodes_free(episodes);
}

struct episode episode_find(const struct cell *cell, const struct episode_id *id,
                            struct episode_harm *harm)
{
    struct finding finding = {.cell = cell};
    struct episode_runner *runner = &finding.episode_runner;
    *runner = (struct episode_runner){&finding.runner, run_watched, .context = &finding};
    struct run_result record;
    result_init(&record);
    runner_init_watched(&finding.runner, NULL, 0, RUNNER_CLOCK_OFF);
    episode_runner_init(runner);
    const bool limits_loss = episode_has_loss_limit(&cell->spec);
    struct episode episode =
        observe((struct observing){runner, &cell->spec, .record = &record,
                                   .needs_only_times = harm == NULL && !limits_loss},
                id);
    episode.checks_loss = limits_loss && episode_fact(&record, EPISODE_HAS_LOSS) != 0;
    if (harm != NULL) {
        decide_state(&finding, id, &record);
        harm->failure = episodes_failure_of(&cell->spec, id, &record);
        harm->is_stuck = !episodes_row(&record)->is_recovered;
        harm->has_lost_writes = episode_fact(&record, EPISODE_HAS_LOSS) != 0;
    }
    runner_release(&finding.runner);
    client_view_release(&runner->view);
    result_release(&runner->result);
    arena_release(&runner->arena);
    result_release(&record);
    return episode;
}
