/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A load's request is chosen from the history of the finished run, so the rerun can stop soon after
 * it. A request between programs is known only from the rerun, which then covers the whole run. */
#include "sim/worker/story/request_story.h"

#include "analysis/measure/waits.h"
#include "sim/spec/fault_ports.h"
#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/spec/service.h"
#include "sim/spec/status.h"
#include "sim/worker/run/rerun.h"
#include "sim/worker/story/request_path.h"
#include "sim/worker/story/surroundings.h"
#include "sim/worker/trace_format.h"

#include <inttypes.h>
#include <string.h>

#define AFTERMATH_NS (5 * NS_PER_S) /* servers may work on a request after its client gave up */

enum reason {
    REASON_TROUBLE, /* failed or repeated */
    REASON_FAILED,
    REASON_REPEATED,
    REASON_OUTAGE,
    REASON_SLOWEST, /* of those that succeeded or timed out */
    REASON_WAITED,  /* the longest wait, if nothing else applies */
};

struct choice {
    const struct request_question *question;
    const struct world *world;
    int64_t end_ns; /* of the run */
    enum reason reason;
    bool is_fallback; /* no request failed or was repeated */
    bool is_found;
    struct sq_operation operation;
};

static bool is_metric(const struct request_question *question, enum threshold_metric metric)
{
    return question->threshold != NULL && question->threshold->limit.metric == metric;
}

static bool is_in_time(const struct request_question *question, int64_t time_ns)
{
    return time_ns >= question->from_ns &&
           (question->until_ns == 0 || time_ns < question->until_ns);
}

/* ---------------------------------------------------------------------------- a load's request */

/* Only the load's flow knows which of its `requests` an operation was. */
static bool is_called(const struct world *world, const struct sq_operation *operation,
                      const char *name)
{
    const struct spec_load *load = &world->spec->loads[operation->load];
    const struct request_flow *flow = flows_at(&world->flows, operation->load);
    if (flow == NULL || load->requests == NULL) {
        return false;
    }
    const struct flow_request *requests = flow->requests.items;
    uint32_t at = 0;
    for (uint32_t end = flow->requests.count; at < end;) {
        const uint32_t middle = at + ((end - at) / 2);
        if (requests[middle].start_ns < operation->intended) {
            at = middle + 1;
        } else {
            end = middle;
        }
    }
    for (; at < flow->requests.count && requests[at].start_ns == operation->intended; at++) {
        const bool has_same_end =
            requests[at].end_ns == FLOW_NEVER
                ? operation->status == SQ_E_TIMEOUT
                : requests[at].end_ns + operation->excused == operation->completed;
        if (has_same_end &&
            spec_http_is_called(&load->requests[requests[at].labels[FLOW_KIND]], name)) {
            return true;
        }
    }
    return false;
}

static bool is_candidate(const struct choice *choice, const struct sq_operation *operation)
{
    const struct run_spec *spec = choice->world->spec;
    const struct spec_threshold *threshold = choice->question->threshold;
    if (operation->load >= spec->load_count || spec_is_detector(spec, operation->load) ||
        !is_in_time(choice->question, operation->intended)) {
        return false;
    }
    if (threshold != NULL && threshold->request != NULL) {
        return is_called(choice->world, operation, threshold->request);
    }
    const uint32_t region = spec->loads[operation->load].region;
    return threshold == NULL || threshold->region == NULL ||
           (region > 0 && strcmp(spec->regions[region - 1].name, threshold->region) == 0);
}

static bool is_unfinished(const struct choice *choice, const struct sq_operation *operation)
{
    return !sq_is_answered(operation) && operation->completed >= choice->end_ns;
}

static const char *error_of(const struct sq_operation *operation)
{
    return status_failure_name(operation->attempts == 0 ? SQ_OK : status_failure_of(operation));
}

static bool has_failed(const struct choice *choice, const struct sq_operation *operation)
{
    const struct spec_threshold *threshold = choice->question->threshold;
    return !sq_is_answered(operation) && !is_unfinished(choice, operation) &&
           (threshold == NULL || threshold->status == NULL ||
            strcmp(threshold->status, error_of(operation)) == 0);
}

static int64_t wait_of(const struct choice *choice, const struct sq_operation *operation)
{
    return (operation->completed < choice->end_ns ? operation->completed : choice->end_ns) -
           operation->intended - operation->excused;
}

/* The time from the operation's start until the next success of any operation. */
static void measure_silences(const struct choice *choice, struct vec *silences)
{
    const struct vec *operations = &choice->world->history.operations;
    struct vec successes;
    vec_init(&successes, sizeof(int64_t), UINT32_MAX);
    for (uint32_t i = 0; i < operations->count; i++) {
        const struct sq_operation *operation = vec_at(operations, i);
        if (is_candidate(choice, operation) && sq_is_answered(operation)) {
            vec_append(&successes, &operation->completed);
        }
    }
    vec_append(&successes, &choice->end_ns);
    vec_sort(&successes, compare_i64);
    const int64_t *times = successes.items;
    for (uint32_t i = 0, next = 0; i < operations->count; i++) {
        const struct sq_operation *operation = vec_at(operations, i);
        while (next + 1 < successes.count && times[next] <= operation->invoked) {
            next++;
        }
        vec_append(silences, &(int64_t){times[next] - operation->invoked});
    }
    vec_release(&successes);
}

/* The highest score wins, and the earliest request wins a tie. 0: it does not qualify. */
static int64_t score_of(const struct choice *choice, const struct sq_operation *operation,
                        const struct vec *silences)
{
    switch (choice->reason) {
    case REASON_TROUBLE:
        return has_failed(choice, operation) || operation->attempts > 1;
    case REASON_FAILED:
        return has_failed(choice, operation);
    case REASON_REPEATED:
        return operation->attempts > 1;
    case REASON_OUTAGE:
        return *(const int64_t *)vec_at(silences, (uint32_t)operation->id);
    case REASON_SLOWEST:
        return sq_is_answered(operation) || waits_has_timed_out(operation)
                   ? wait_of(choice, operation) + 1
                   : 0;
    case REASON_WAITED:
        return wait_of(choice, operation) + 1;
    }
    UNREACHABLE();
}

static bool choose_by(struct choice *choice, enum reason reason)
{
    const struct vec *operations = &choice->world->history.operations;
    struct vec silences;
    int64_t best = 0;
    choice->reason = reason;
    vec_init(&silences, sizeof(int64_t), UINT32_MAX);
    if (reason == REASON_OUTAGE) {
        measure_silences(choice, &silences);
    }
    for (uint32_t i = 0; i < operations->count; i++) {
        const struct sq_operation *operation = vec_at(operations, i);
        const int64_t score =
            is_candidate(choice, operation) ? score_of(choice, operation, &silences) : 0;
        if (score > best) {
            best = score;
            choice->operation = *operation;
        }
    }
    vec_release(&silences);
    choice->is_found = best > 0;
    return choice->is_found;
}

static bool is_on_gauge(const struct request_question *question)
{
    return is_metric(question, THRESHOLD_GAUGE) || is_metric(question, THRESHOLD_COUNTER);
}

static void choose_operation(struct choice *choice)
{
    const struct request_question *question = choice->question;
    const enum reason first = is_metric(question, THRESHOLD_LATENCY)         ? REASON_SLOWEST
                              : is_metric(question, THRESHOLD_OUTAGE)        ? REASON_OUTAGE
                              : is_metric(question, THRESHOLD_AMPLIFICATION) ? REASON_REPEATED
                              : question->threshold != NULL                  ? REASON_FAILED
                                                                             : REASON_TROUBLE;
    if (!choose_by(choice, first) && !choose_by(choice, REASON_TROUBLE)) {
        choice->is_fallback = true;
        choose_by(choice, REASON_WAITED);
    }
}

/* A wrong option `port` looks like a server that is down. */
static void explain_refusal(const struct choice *choice, struct text *out)
{
    const struct run_spec *spec = choice->world->spec;
    const struct sq_operation *operation = &choice->operation;
    const struct spec_group *group =
        &spec->groups[spec->loads[operation->load].client.target_group];
    const uint16_t port = spec_runs_programs(group) ? spec_client_port(group) : 0;
    if (port != 0 && operation->status == SQ_E_REFUSED) {
        text_printf(out, " The client connects to port %u.", port);
    }
}

static void explain_operation(const struct choice *choice, struct text *out)
{
    static const char *const reasons[] = {
        [REASON_TROUBLE] = "The first failed or repeated request",
        [REASON_FAILED] = "The first failed request",
        [REASON_REPEATED] = "The first repeated request",
        [REASON_OUTAGE] = "The first request of the longest outage",
        [REASON_SLOWEST] = "The slowest request",
        [REASON_WAITED] = "squall saw no error and no retry. The slowest request"};
    const struct sq_operation *operation = &choice->operation;
    const int64_t from_ns = choice->question->from_ns;
    char when[32];
    text_add(out, reasons[choice->reason]);
    if (from_ns > choice->world->spec->warmup_ns) {
        text_printf(out, " since %s", units_format_instant(from_ns, when, sizeof(when)));
    }
    text_printf(out, " is #%" PRIu64 " of '%s': ", operation->id,
                choice->world->spec->loads[operation->load].name);
    text_add(out, sq_is_answered(operation)          ? "ok"
                  : is_unfinished(choice, operation) ? "still waiting at the end of the run"
                                                     : error_of(operation));
    story_add_span(out, " after ", wait_of(choice, operation));
    text_printf(out, " and %u attempt%s.", operation->attempts,
                operation->attempts == 1 ? "" : "s");
    if (operation->invoked > operation->intended) {
        story_add_span(out, " It first waited ", operation->invoked - operation->intended);
        text_add(out, " in the client.");
    }
    if (operation->excused > 0) {
        story_add_span(out, " That omits ", operation->excused);
        text_add(out, " for squall's own read of its key after a restart.");
    }
    explain_refusal(choice, out);
    text_add(out, "\n");
}

/* ------------------------------------------------------------------- a request between programs */

static bool is_on_hop(const struct world *world, const struct exchange *exchange,
                      const struct spec_hop_tags *hop)
{
    const char *caller = exchange->caller < world->node_count
                             ? world->nodes[exchange->caller].group->name
                             : trace_who(world, exchange->caller);
    return strcmp(caller, hop->from) == 0 &&
           strcmp(world->nodes[exchange->callee].group->name, hop->to) == 0 &&
           (hop->port == 0 || exchange->port == 0 || exchange->port == hop->port);
}

/* An attempt stays open if its client has given up. */
static bool is_failed_call(const struct world *world, const struct exchange *exchange)
{
    if (exchange->operation == EXCHANGE_NONE) {
        return exchange_has_failed(exchange);
    }
    const struct sq_operation *operation = vec_at(&world->history.operations, exchange->operation);
    return exchange_has_failed(exchange) || operation->completed < exchange->end_ns;
}

/* The hop's first failed request, or its slowest. Without a hop, only a failed one counts. A
 * connection counts only if no request does. */
static uint32_t choose_exchange(const struct exchanges *exchanges,
                                const struct request_question *question, struct text *out)
{
    const struct spec_threshold *threshold = question->threshold;
    const bool has_hop = threshold != NULL && threshold->hop.to != NULL;
    const bool wants_slowest = is_metric(question, THRESHOLD_LATENCY);
    uint32_t found = EXCHANGE_NONE;
    bool is_failed = false;
    int64_t best = 0;
    for (uint32_t i = 0; i < exchanges->items.count; i++) {
        const struct exchange *exchange = exchanges_at(exchanges, i);
        if (!is_in_time(question, exchange->start_ns) ||
            (has_hop ? !is_on_hop(exchanges->world, exchange, &threshold->hop)
                     : exchange->caller >= exchanges->world->node_count)) {
            continue;
        }
        const bool counts_as_failed = !wants_slowest && is_failed_call(exchanges->world, exchange);
        const bool is_answered = !exchange->is_connection && exchange->end_ns != INT64_MAX;
        const int64_t score = counts_as_failed ? INT64_MAX - exchange->is_connection
                              : !has_hop       ? 0
                              : is_answered    ? exchange->end_ns - exchange->start_ns + 2
                                               : 1;
        if (score > best) {
            best = score;
            found = i;
            is_failed = counts_as_failed;
        }
    }
    if (found != EXCHANGE_NONE) {
        const struct exchange *exchange = exchanges_at(exchanges, found);
        char when[32];
        text_printf(out, "The %s %s %s went from %s to %s at %s.\n",
                    is_failed  ? "first failed"
                    : best > 1 ? "slowest"
                               : "first",
                    exchange->is_connection ? "connection" : "request",
                    has_hop ? "on this hop" : "between nodes",
                    trace_who(exchanges->world, exchange->caller),
                    trace_who(exchanges->world, exchange->callee),
                    units_format_instant(exchange->start_ns, when, sizeof(when)));
    }
    return found;
}

/* --------------------------------------------------------------------------------------- story */

static struct story_event *add_line(struct story *story, const struct story_event *model,
                                    const char *text)
{
    struct story_event *event = story_add(story, model->kind, model->who, model->start_ns);
    ASSERT(event != NULL);
    event->is_pinned = true;
    event->is_crossing = model->is_crossing;
    event->start_order = model->start_order;
    event->end_order = model->start_order;
    story_set_text(story, event, text);
    return event;
}

static void write_sample(const struct surroundings *surroundings, struct story *story)
{
    const struct surroundings_sample *sample = &surroundings->sample;
    const struct spec_threshold *watched = surroundings->watched;
    const bool is_counter = watched->limit.metric == THRESHOLD_COUNTER;
    const bool is_lowest = watched->limit.comparison == THRESHOLD_GREATER ||
                           watched->limit.comparison == THRESHOLD_GREATER_EQUAL;
    struct surroundings_subject subject = {"at that time", sample->time_ns, sample->time_ns, {{0}}};
    struct text words;
    text_init(&words);
    text_printf(&words, "%s %s %" PRIu64, watched->gauge.name, is_counter ? "rises by" : "is",
                sample->value);
    add_line(story,
             &(struct story_event){.kind = STORY_NOTE,
                                   .who = sample->node,
                                   .start_ns = sample->time_ns,
                                   .start_order = sample->order},
             text_of(&words));
    text_release(&words);
    text_printf(&story->explanation, "%s reported the %s of '%s'.\n",
                trace_who(surroundings->world, sample->node),
                is_counter  ? "first increase"
                : is_lowest ? "lowest value"
                            : "highest value",
                watched->gauge.name);
    node_set_add(&subject.nodes, sample->node);
    surroundings_write(surroundings, &subject, story);
}

static void write_path(const struct request_path *path, const struct surroundings *surroundings,
                       struct surroundings_subject *subject, struct story *story)
{
    for (uint32_t i = 0; i < path->count; i++) {
        const struct exchange *exchange = exchanges_at(path->exchanges, path->items[i]);
        node_set_add(&subject->nodes, exchange->callee);
        if (exchange->caller < surroundings->world->node_count) {
            node_set_add(&subject->nodes, exchange->caller);
        }
    }
    request_path_write(path, story);
    surroundings_write(surroundings, subject, story);
    if (path->has_matches) {
        text_add(&story->explanation, "Calls between servers are matched by time, so one may "
                                      "belong to a concurrent request.\n");
    }
}

static const char *why_unsent(const struct choice *choice)
{
    const struct sq_operation *operation = &choice->operation;
    const struct spec_services *services = spec_services_of(choice->world->spec);
    const bool has_called_service = operation->attempts > 0 && services != NULL &&
                                    services->loads[operation->load].service != NULL;
    if (has_called_service && operation->status == SQ_E_REFUSED) {
        return "the Service had no ready endpoint, or picked another workload's pod";
    }
    if (has_called_service && operation->status == SQ_E_TIMEOUT) {
        return "the Service sent the connection to a stale endpoint, whose pod was gone";
    }
    return "the client sent no attempt of this request to a node";
}

static void write_operation(const struct choice *choice, const struct exchanges *exchanges,
                            const struct surroundings *surroundings, struct story *story)
{
    const struct sq_operation *operation = &choice->operation;
    struct request_path path = {.exchanges = exchanges};
    struct surroundings_subject subject = {.noun = "during this request",
                                           .from_ns = operation->intended,
                                           .until_ns =
                                               operation->intended + wait_of(choice, operation)};
    request_path_add_operation(&path, (uint32_t)operation->id);
    if (path.count == 0) {
        add_line(story,
                 &(struct story_event){.kind = STORY_NOTE,
                                       .who = choice->world->node_count + operation->load,
                                       .start_ns = operation->invoked},
                 why_unsent(choice));
    }
    explain_operation(choice, &story->explanation);
    write_path(&path, surroundings, &subject, story);
}

/* False: no exchange fits the question. */
static bool write_exchange(const struct choice *choice, const struct exchanges *exchanges,
                           const struct surroundings *surroundings, struct story *story)
{
    const uint32_t index = choose_exchange(exchanges, choice->question, &story->explanation);
    if (index == EXCHANGE_NONE) {
        return false;
    }
    const struct exchange *exchange = exchanges_at(exchanges, index);
    struct request_path path = {.exchanges = exchanges};
    struct surroundings_subject subject = {
        .noun = "at that time",
        .from_ns = exchange->start_ns,
        .until_ns = exchange->end_ns != INT64_MAX ? exchange->end_ns : exchange->start_ns};
    request_path_add_exchange(&path, index);
    write_path(&path, surroundings, &subject, story);
    return true;
}

static void write_subject(const struct choice *choice, const struct exchanges *exchanges,
                          const struct surroundings *surroundings, struct story *story)
{
    const struct request_question *question = choice->question;
    if (surroundings->sample.is_seen) {
        write_sample(surroundings, story);
    } else if (choice->is_found && !(choice->is_fallback && question->threshold == NULL)) {
        write_operation(choice, exchanges, surroundings, story);
    } else if (!write_exchange(choice, exchanges, surroundings, story)) {
        struct surroundings_subject subject = {
            .noun = "in this time",
            .from_ns = question->from_ns,
            .until_ns = question->until_ns != 0 ? question->until_ns : choice->end_ns,
            .nodes = node_set_range(0, choice->world->node_count)};
        text_add(&story->explanation, "squall saw no failed or repeated request.\n");
        surroundings_write(surroundings, &subject, story);
    }
}

void request_story_make(const struct seed_request *run, const struct request_question *question,
                        struct story *story)
{
    struct world *world = run->runner->world;
    struct choice choice = {.question = question, .world = world, .end_ns = world_now(world)};
    struct exchanges exchanges;
    struct surroundings surroundings;
    struct story whole;
    ASSERT(!world->history.is_forgetful);
    if (question->threshold == NULL || question->threshold->hop.to == NULL) {
        choose_operation(&choice);
    }
    rerun_begin(run);
    exchanges_begin(&exchanges, world);
    surroundings_begin(&surroundings, world);
    exchanges.from_ns = question->from_ns;
    if (choice.is_found && !(choice.is_fallback && question->threshold == NULL)) {
        exchanges.from_ns = choice.operation.invoked;
        exchanges.until_ns =
            choice.operation.intended + wait_of(&choice, &choice.operation) + AFTERMATH_NS;
    }
    surroundings.watched = is_on_gauge(question) ? question->threshold : NULL;
    surroundings.until_ns = surroundings.watched != NULL ? INT64_MAX : exchanges.until_ns;
    world_run(world, INT64_MAX, UINT64_MAX);
    exchanges_end(&exchanges);
    surroundings_end(&surroundings);
    rerun_stop(run);
    story_init(&whole);
    surroundings_add_lanes(world, &whole);
    write_subject(&choice, &exchanges, &surroundings, &whole);
    if (question->finding != NULL) {
        add_line(&whole,
                 &(struct story_event){.kind = STORY_FINDING,
                                       .is_crossing = question->threshold != NULL,
                                       .who = STORY_NOBODY,
                                       .start_ns = question->finding_ns,
                                       .start_order = world->trace.count + 1},
                 question->finding);
    }
    story_choose(&whole, 0, story);
    story_release(&whole);
    surroundings_release(&surroundings);
    exchanges_release(&exchanges);
}

void request_story_of_threshold(const struct seed_request *run, const struct run_result *result,
                                const struct spec_threshold *threshold, struct story *story)
{
    const bool is_recovery =
        threshold->limit.metric == THRESHOLD_RECOVERY && result->faults.count > 0;
    const struct result_fault *last =
        is_recovery ? vec_at(&result->faults, result->faults.count - 1) : NULL;
    struct text name;
    text_init(&name);
    text_printf(&name, "%s: %s", threshold->text, threshold->expression);
    const struct request_question question = {.from_ns = last != NULL ? last->start_ns
                                                                      : run->spec->warmup_ns,
                                              .finding = text_of(&name),
                                              .finding_ns = result->sim_ns,
                                              .threshold = threshold};
    request_story_make(run, &question, story);
    text_release(&name);
}

/* True if the story is that of the first failed request of all loads. */
static bool is_general(const struct spec_threshold *threshold)
{
    const enum threshold_metric metric = threshold->limit.metric;
    return threshold->hop.to == NULL && threshold->scope == NULL && threshold->status == NULL &&
           metric != THRESHOLD_LATENCY && metric != THRESHOLD_OUTAGE &&
           metric != THRESHOLD_AMPLIFICATION && metric != THRESHOLD_RECOVERY &&
           metric != THRESHOLD_GAUGE && metric != THRESHOLD_COUNTER;
}

bool request_story_is_shared(const struct spec_threshold *one, const struct spec_threshold *other)
{
    return strcmp(one->text, other->text) == 0 || (is_general(one) && is_general(other));
}
