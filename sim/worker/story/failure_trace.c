/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A campaign stores no events, so a failing run is repeated twice in a worker: once to find the
 * operations that show the violation, and once to record their events. This is done only for the
 * few runs that a report shows first, and not for slow ones. A worker that may tell its failure
 * saves the first repetition (order.may_tell). */
#include "sim/worker/story/failure_trace.h"

#include "analysis/evaluate/evaluate.h"
#include "analysis/fleet/episode_choice.h"
#include "analysis/figures/crossing.h"
#include "analysis/results/recording_rows.h"
#include "sim/base/diagnostics.h"
#include "sim/base/mistakes.h"
#include "sim/base/order.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/judging.h"
#include "sim/spec/program.h"
#include "sim/worker/catalog.h"
#include "sim/worker/episode/episodes.h"
#include "sim/worker/run/repetition.h"
#include "sim/worker/run/rerun.h"
#include "sim/worker/software/cpu_file.h"
#include "sim/worker/story/disk_cause_text.h"
#include "sim/worker/story/fault_story.h"
#include "sim/worker/story/pause_story.h"
#include "sim/worker/story/pod_story.h"
#include "sim/worker/story/recorder.h"
#include "sim/worker/story/request_story.h"
#include "sim/worker/story/role_lines.h"
#include "sim/worker/story/surroundings.h"

#include <inttypes.h>
#include <string.h>

#define RUNS_EACH 20 /* runs per additional trace of a longer run */

/* The cost of real programs is not known from their events, and results must not depend on the
 * speed of the machine. */
uint32_t failure_trace_affordable_reruns(const struct run_spec *spec, uint64_t events)
{
    return catalog_runs_programs(spec)
               ? 0
               : (uint32_t)min_u64(FAILURE_TRACE_RERUNS, FAILURE_TRACE_RUN_EVENTS / (events + 1));
}

/* True if the disk has a cause. */
static bool add_causes(const struct seed_request *telling, const struct result_violation *violation,
                       const struct disk_survey *survey, struct cause_search search,
                       struct story *story)
{
    struct symptom symptom;
    struct disk_causes causes;
    if ((survey->damages.count == 0 && !survey->is_full) ||
        !symptom_init(&symptom, violation, survey)) {
        return false;
    }
    disk_causes_find(telling, &symptom, search.reruns_max, &causes);
    disk_causes_add_to_story(&causes, story);
    if (search.json != NULL && search.json->length == 0) {
        disk_causes_write_json(&causes, search.json);
    }
    const bool has_cause = causes.count > 0;
    disk_causes_release(&causes);
    return has_cause;
}

/* Runs until the recorder has all that it needs. A run that it has stopped cannot continue. */
static void record(struct recorder *recorder, struct world *world, bool continues)
{
    bool is_over = false;
    recorder->is_over = continues ? &is_over : recorder->is_over;
    while (!is_over &&
           world_run(world, INT64_MAX, continues ? world_event(world) + 1 : UINT64_MAX) ==
               WORLD_RUNNING) {
    }
    recorder->is_over = NULL;
    recorder_end(recorder, world);
}

struct prefix_watch {
    struct trace_sink sink;
    const struct trace *trace;
    struct run_prefix *prefix;
};

static void watch_prefix(struct trace_sink *sink, uint64_t, const struct trace_record *,
                         const void *)
{
    const struct prefix_watch *watch = CONTAINER_OF(sink, struct prefix_watch, sink);
    watch->prefix->is_repeated |= watch->trace->count == watch->prefix->records &&
                                  watch->trace->digest == watch->prefix->digest;
}

/* Continues the run of a story as far as the search asks. */
static void end_repetition(const struct seed_request *telling, struct cause_search search)
{
    struct world *world = telling->runner->world;
    bool is_running = search.digest == NULL && search.prefix != NULL;
    while (is_running && world->trace.count < search.prefix->records) {
        is_running = world_run(world, INT64_MAX, world_event(world) + 1) == WORLD_RUNNING;
    }
    if (search.digest != NULL) {
        *search.digest = rerun_complete(telling);
    } else if (search.prefix != NULL && world->trace.count < search.prefix->records) {
        (void)rerun_complete(telling);
    } else {
        rerun_stop(telling);
    }
}

/* True if the story has a cause on disk. */
static bool trace_violation(const struct seed_request *telling,
                            const struct result_violation *violation, struct cause_search search,
                            struct story *story)
{
    struct world *world = telling->runner->world;
    struct focus focus;
    struct recorder recorder;
    struct disk_survey survey;
    struct role_lines lines;
    struct pause_story pauses;
    struct pod_story pods;
    struct story whole;
    const bool blames_program =
        violation->node < telling->spec->node_count && spec_has_programs(telling->spec);
    const bool is_surveyed =
        telling->spec->fault_count > 0 && (symptom_is_possible(violation) || blames_program);
    char text[RESULT_NAME_SIZE + 16];
    focus_init(&focus, world, violation);
    pause_story_choose(&pauses, world, &focus);
    story_init(&whole);
    rerun_begin(telling);
    struct prefix_watch watch = {{watch_prefix, NULL}, &world->trace, search.prefix};
    if (search.prefix != NULL) {
        trace_sink_add(&world->trace, &watch.sink);
    }
    recorder_begin(&recorder, world, &whole, &focus);
    role_lines_begin(&lines, world, &focus);
    pause_story_begin(&pauses, world);
    pod_story_begin(&pods, world);
    if (is_surveyed) {
        disk_survey_begin(&survey, world, NULL);
    }
    record(&recorder, world, search.digest != NULL || search.prefix != NULL);
    role_lines_end(&lines, &whole);
    pause_story_end(&pauses, world, &whole);
    pod_story_end(&pods);
    const bool has_node = focus.node < world->node_count;
    const struct node_set nodes =
        node_set_range(has_node ? focus.node : 0, has_node ? 1 : world->node_count);
    pod_story_write(&pods, &nodes, focus.until_ns, &whole);
    pod_story_release(&pods);
    if (is_surveyed) {
        disk_survey_end(&survey);
    }
    end_repetition(telling, search);
    if (search.prefix != NULL) {
        trace_sink_remove(&world->trace, &watch.sink);
    }
    const bool has_cause = is_surveyed && symptom_is_possible(violation) &&
                           add_causes(telling, violation, &survey, search, &whole);
    if (is_surveyed && blames_program && !has_cause) {
        disk_calls_add_before(&survey, violation, &whole);
    }
    if (is_surveyed) {
        disk_survey_release(&survey);
    }
    const uint32_t who = violation->node < world->node_count ? violation->node : STORY_NOBODY;
    struct story_event *finding = story_add(&whole, STORY_FINDING, who, violation->time_ns);
    if (finding != NULL) {
        finding->weight = STORY_SHOWS;
        finding->start_order = recorder.order + 1;
        finding->end_order = recorder.order + 1;
        (void)snprintf(text, sizeof(text), "%s", violation->check);
        story_set_text(&whole, finding, text);
    }
    story_choose(&whole, FAILURE_TRACE_EVENTS, story);
    story_release(&whole);
    return has_cause;
}

bool failure_trace_is_command(const struct run_spec *spec, const char *check)
{
    uint32_t i = 0;
    while (i < spec->check_count &&
           (spec->checks[i].command == NULL || strcmp(spec->checks[i].name, check) != 0)) {
        i++;
    }
    return i < spec->check_count;
}

bool failure_trace_is_check_line(const struct run_spec *spec, const char *line)
{
    char name[RESULT_NAME_SIZE];
    return sscanf(line, "[%63[^]]", name) == 1 && failure_trace_is_command(spec, name);
}

/* The events of a request's story are already in order, so it gets only the explanation. */
static void explain_pauses(const struct seed_request *telling, const struct pause_story *pauses,
                           int64_t until_ns, struct story *story)
{
    struct world *world = telling->runner->world;
    struct story own;
    if (pauses->total == 0) {
        return;
    }
    story_init(&own);
    rerun_begin(telling);
    surroundings_add_lanes(world, &own);
    pause_story_begin(pauses, world);
    world_run(world, until_ns, UINT64_MAX);
    rerun_stop(telling);
    pause_story_end(pauses, world, &own);
    text_add(&story->explanation, text_of(&own.explanation));
    story_release(&own);
}

static void find_guilt(struct guilt *guilt, const struct seed_request *telling,
                       const struct result_violation *violation, struct cause_search search)
{
    guilt_init(guilt, telling, violation, search);
    if (guilt->suspects.count > 0 && search.fault_json != NULL && search.fault_json->length == 0) {
        guilt_write_json(guilt, search.fault_json);
    }
}

void failure_trace_blame(const struct seed_request *telling,
                         const struct result_violation *violation, struct cause_search search,
                         struct story *story)
{
    struct guilt guilt;
    find_guilt(&guilt, telling, violation, search);
    if (guilt.verdict == GUILT_CONFIRMED) {
        fault_story_make(&guilt, story);
    }
    guilt_release(&guilt);
}

bool failure_trace_make(const struct seed_request *telling,
                        const struct result_violation *violation, struct cause_search search,
                        struct story *story)
{
    struct guilt guilt;
    if (!failure_trace_is_command(telling->spec, violation->check)) {
        return trace_violation(telling, violation, search, story);
    }
    const struct request_question question = {.until_ns = violation->time_ns + 1,
                                              .finding = violation->check,
                                              .finding_ns = violation->time_ns};
    struct focus focus;
    struct pause_story pauses;
    focus_init(&focus, telling->runner->world, violation);
    pause_story_choose(&pauses, telling->runner->world, &focus);
    find_guilt(&guilt, telling, violation, search);
    if (guilt.suspects.count > 0) {
        fault_story_make(&guilt, story);
    } else {
        request_story_make(telling, &question, story);
        text_add(&story->explanation, "squall does not know which events made the command fail.\n");
    }
    guilt_release(&guilt);
    explain_pauses(telling, &pauses, question.until_ns, story);
    return false;
}

/* --------------------------------------------------------------------- traces of a campaign */

struct teller {
    struct results *results;
    const struct pool_options *pool;
    const struct outcome *outcome;
    struct order orders[FAILURE_TRACE_TOLD];
    uint32_t count;
    uint32_t given;
    struct cpu_account *account;
    bool is_failed;
    struct err *err;
};

static bool is_new(const struct teller *teller, uint32_t index)
{
    const struct outcome_failure *failures = teller->outcome->failures;
    uint32_t i = 0;
    while (i < index && (failures[i].cell != failures[index].cell ||
                         strcmp(failures[i].reason, failures[index].reason) != 0)) {
        i++;
    }
    return i == index;
}

/* Finds the plan's index of a cell of the outcome. */
static bool find_cell(const struct teller *teller, uint32_t index, uint32_t *cell)
{
    const struct plan *plan = teller->pool->plan;
    const char *label = teller->outcome->cells[index].label;
    for (uint32_t i = 0; i < plan->cell_count; i++) {
        if (strcmp(plan->cells[i].label, label) == 0) {
            *cell = i;
            return true;
        }
    }
    return false;
}

static bool is_worth(const struct teller *teller, int64_t events)
{
    return events <= FAILURE_TRACE_RUN_EVENTS ||
           teller->outcome->runs >= (int64_t)(teller->count + 1) * RUNS_EACH;
}

static bool has_story(const struct teller *teller, const struct outcome_failure *failure)
{
    const int64_t cell_id = teller->outcome->cells[failure->cell].id;
    return results_has_story(teller->results, results_run_id(cell_id, failure->seed));
}

static bool is_ordered(const struct teller *teller, const struct order *order)
{
    uint32_t i = 0;
    while (i < teller->count &&
           (teller->orders[i].cell != order->cell || teller->orders[i].seed != order->seed)) {
        i++;
    }
    return i < teller->count;
}

static void order_story(struct teller *teller, const struct outcome_failure *failure)
{
    struct order order = {
        .seed = failure->seed, .is_told = true, .told_check = hash_text(failure->reason)};
    struct episode_choice choice = {0};
    const int64_t run_id = results_run_id(teller->outcome->cells[failure->cell].id, failure->seed);
    teller->is_failed |= !episode_choose(teller->results, run_id, episode_label_in(failure->replay),
                                         &choice, teller->err);
    order.episode = (struct episode_id){EPISODE_MAIN, .seed = failure->seed};
    order.part = choice.label[0] != '\0' &&
                         episodes_parse(choice.label, &order.episode.class_, &order.episode.number)
                     ? ORDER_EPISODE
                     : ORDER_WITHOUT_EPISODES;
    /* The verdict of several arms has no story. */
    const bool is_wanted = strcmp(failure->verdict, "fail") == 0 &&
                           !check_has(failure->reason, CHECK_OF_ARMS) &&
                           is_worth(teller, failure->events);
    if (is_wanted && find_cell(teller, failure->cell, &order.cell) && !is_ordered(teller, &order)) {
        order.seed_index = failure->cell; /* the delivery returns this index */
        teller->orders[teller->count++] = order;
    }
}

/* Stories that the workers have already told count, but the headline's failure always gets one. */
static void choose(struct teller *teller)
{
    const struct outcome *outcome = teller->outcome;
    const struct outcome_failure *lead = outcome->answer.failure;
    uint32_t room = FAILURE_TRACE_TOLD;
    for (uint32_t i = 0; i < outcome->failure_count && room > 0; i++) {
        room -= is_new(teller, i) && has_story(teller, &outcome->failures[i]) ? 1 : 0;
    }
    if (lead != NULL && !outcome_has_story(outcome, teller->results, lead)) {
        order_story(teller, lead);
    }
    for (uint32_t i = 0; i < outcome->failure_count; i++) {
        const bool has_room = teller->count < room || (i == 0 && lead == NULL);
        if (has_room && is_new(teller, i) && !has_story(teller, &outcome->failures[i])) {
            order_story(teller, &outcome->failures[i]);
        }
    }
}

static bool take_events(void *context, const struct results_row *row)
{
    *(int64_t *)context = row->values[0].integer;
    return false;
}

/* Only the first crossed threshold gets a stored story, because each costs two runs. */
static bool choose_crossing(struct teller *teller)
{
    const struct outcome *outcome = teller->outcome;
    const struct outcome_claim *claim = outcome->claims;
    const struct outcome_claim *end = claim + outcome->claim_count;
    while (claim < end && !outcome_is_crossing(claim)) {
        claim++;
    }
    struct order order = {.is_told = true};
    if (claim == end || teller->count == FAILURE_TRACE_TOLD ||
        !find_cell(teller, claim->cell, &order.cell)) {
        return true;
    }
    const struct run_spec *spec = &teller->pool->plan->cells[order.cell].spec;
    const int64_t run_id = results_run_id(outcome->cells[claim->cell].id, claim->seed);
    int64_t events = INT64_MAX;
    order.seed = claim->seed;
    order.seed_index = claim->cell;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        if (crossing_is_named(&spec->thresholds[i], claim->name)) {
            order.told_threshold = (uint16_t)(i + 1);
        }
    }
    if (!results_query_id(teller->results,
                          "SELECT events FROM run WHERE run_id=CAST(?1 AS INTEGER)", run_id,
                          take_events, &events, teller->err)) {
        return false;
    }
    if (order.told_threshold > 0 && is_worth(teller, events) && !is_ordered(teller, &order) &&
        !spec->metastability.is_asked && !spec->fleet.is_asked &&
        !results_has_story(teller->results, run_id)) {
        teller->orders[teller->count++] = order;
    }
    return true;
}

static int64_t run_id_of(const struct teller *teller, const struct order *order)
{
    return results_run_id(teller->outcome->cells[order->seed_index].id, order->seed);
}

/* Without its recording, a measured run would give the story of another run. */
static bool next_order(void *context, struct order *order)
{
    struct teller *teller = context;
    while (teller->given < teller->count) {
        *order = teller->orders[teller->given++];
        uint32_t repetition = 0;
        if (!repetition_read_number(teller->results, run_id_of(teller, order), &repetition,
                                    teller->err)) {
            teller->is_failed = true;
            return false;
        }
        order->repetition = (uint16_t)repetition;
        if (!spec_measures_cpu(&teller->pool->plan->cells[order->cell].spec) ||
            recording_rows_have(teller->results, run_id_of(teller, order))) {
            return true;
        }
    }
    return false;
}

static bool find_recording(const struct pool_options *pool, const struct order *order,
                           struct vec *bytes, struct err *err)
{
    const struct teller *teller = pool->context;
    return cpu_file_read_stored(teller->results, run_id_of(teller, order), bytes, err);
}

static void on_delivery(void *context, const struct delivery *delivery)
{
    struct teller *teller = context;
    const struct run_spec *spec = &teller->pool->plan->cells[delivery->order.cell].spec;
    teller->account->ns[CPU_REPETITIONS] += cpu_account_total_ns(&delivery->account);
    teller->account->counts[CPU_REPETITIONS] +=
        1 + max_u64(delivery->account.counts[CPU_REPETITIONS], 1);
    if (spec_shares_boots(spec) && delivery->order.told_threshold == 0 &&
        delivery->result->verdict == VERDICT_PASS) {
        diagnostics_warn(MISTAKE_DIFFERENT_DIGEST,
                         "seed 0x%016" PRIx64
                         " of '%s' failed with a shared boot, but passes when it boots by itself. "
                         "The fork may have caused the failure: set `seedsPerBoot: 1`",
                         delivery->order.seed, spec->name);
    }
    if (!teller->is_failed && delivery->result->moments.count > 0) {
        teller->is_failed = !results_set_story(teller->results, run_id_of(teller, &delivery->order),
                                               &delivery->result->moments, teller->err);
    }
}

static void on_idle(void *context)
{
    const struct teller *teller = context;
    teller->pool->on_idle(teller->pool->context);
}

static bool is_cancelled(void *context)
{
    const struct teller *teller = context;
    return teller->is_failed;
}

bool failure_trace_store(struct results *results, const struct pool_options *pool,
                         const struct outcome *outcome, struct cpu_account *account,
                         struct err *err)
{
    struct teller teller = {
        .results = results, .pool = pool, .outcome = outcome, .account = account, .err = err};
    struct pool_options own = *pool;
    choose(&teller);
    if (!choose_crossing(&teller)) {
        return false;
    }
    if (teller.count == 0) {
        return true;
    }
    own.jobs = own.jobs < teller.count ? own.jobs : teller.count;
    own.windows = JUDGE_WINDOWS_NONE;
    own.next = next_order;
    own.find_recording = find_recording;
    own.on_delivery = on_delivery;
    own.on_idle = on_idle;
    own.is_cancelled = is_cancelled;
    own.context = &teller;
    return pool_run(&own, err) && !teller.is_failed;
}
