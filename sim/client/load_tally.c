/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/client/load_tally.h"

#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/client/audit.h"
#include "sim/core/world.h"
#include "sim/spec/judging.h"

/* A system has stopped serving if it fails this many requests, or lets one wait, for this long
 * without a fault. */
#define OUTAGE_FAILURES_MIN 5
#define OUTAGE_NS_MIN       (3 * NS_PER_S)
/* The same if squall chose the times of the faults, which may leave little time for a failover. */
#define OUTAGE_NS_MIN_DRAWN (8 * NS_PER_S)
/* A partial outage: a quarter of the last requests fail, and under a tenth of the first did. */
#define SAMPLE_MIN 20
#define SAMPLE_MAX 64

/* The requests of one kind, or of the whole load. */
struct counts {
    int64_t succeeded;
    int64_t failed;
    int64_t in_flight;
    int64_t latency_ns_max; /* of a success */
    int64_t success_ns;     /* the end of the latest success */
    int64_t waiting_ns;     /* since when requests have been in flight without a success */
    /* The failures since the latest success: */
    int64_t failures;
    int64_t first_start_ns;
    int64_t last_start_ns;
    int64_t last_end_ns;
};

struct outcome {
    int64_t start_ns;
    bool has_failed;
};

struct load_tally {
    struct world *world;
    const struct spec_load *spec;
    struct counts all;
    struct counts *requests;           /* part_request_count, and one for the rest */
    int64_t first_failures;            /* among the first SAMPLE_MIN requests */
    struct outcome latest[SAMPLE_MAX]; /* a ring, by the number of the request */
};

struct load_tally *load_tally_new(struct world *world, uint32_t load)
{
    if (world->services == NULL) {
        return NULL;
    }
    struct load_tally *tally = arena_alloc(&world->arena, sizeof(*tally));
    tally->world = world;
    tally->spec = &world->spec->loads[load];
    tally->requests = arena_alloc_array(&world->arena, part_request_count(tally->spec) + 1,
                                        sizeof(*tally->requests));
    return tally;
}

/* ------------------------------------------------------------------------------------ counting */

static struct counts *counts_of(struct load_tally *tally, const struct sq_operation *operation,
                                uint32_t request)
{
    const uint32_t index = tally->spec->requests != NULL ? request : operation->kind - 1;
    const uint32_t count = part_request_count(tally->spec);
    return &tally->requests[index < count ? index : count];
}

static void count_start(struct counts *counts, int64_t now_ns)
{
    counts->waiting_ns = counts->in_flight++ == 0 ? now_ns : counts->waiting_ns;
}

static void count_end(struct counts *counts, const struct sq_operation *operation)
{
    ASSERT(counts->in_flight > 0);
    counts->in_flight--;
    if (sq_is_answered(operation)) {
        counts->succeeded++;
        counts->latency_ns_max =
            max_i64(counts->latency_ns_max, operation->completed - operation->intended);
        counts->success_ns = operation->completed;
        counts->waiting_ns = operation->completed;
        counts->failures = 0;
        return;
    }
    counts->failed++;
    counts->last_start_ns = max_i64(operation->intended, counts->success_ns);
    counts->last_end_ns = operation->completed;
    counts->first_start_ns =
        counts->failures++ == 0 ? counts->last_start_ns : counts->first_start_ns;
}

void load_tally_start(struct load_tally *tally, const struct sq_operation *operation,
                      uint32_t request)
{
    count_start(&tally->all, world_now(tally->world));
    count_start(counts_of(tally, operation, request), world_now(tally->world));
}

void load_tally_end(struct load_tally *tally, const struct sq_operation *operation,
                    uint32_t request)
{
    const int64_t number = tally->all.succeeded + tally->all.failed;
    const bool has_failed = !sq_is_answered(operation);
    tally->latest[number % SAMPLE_MAX] = (struct outcome){operation->intended, has_failed};
    tally->first_failures += number < SAMPLE_MIN && has_failed ? 1 : 0;
    count_end(&tally->all, operation);
    count_end(counts_of(tally, operation, request), operation);
}

int64_t load_tally_success_ns(const struct load_tally *tally)
{
    return tally->all.success_ns;
}

/* ------------------------------------------------------------------------------ the final outage
 */

static int64_t shortest_outage_ns(const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        if (!spec->faults[i].has_at) {
            return OUTAGE_NS_MIN_DRAWN;
        }
    }
    return OUTAGE_NS_MIN;
}

static int64_t calm_ns(const struct load_tally *tally, const struct load_context *context,
                       int64_t from_ns, int64_t until_ns)
{
    return context->calm_ns(context->faults, tally->spec, from_ns,
                            min_i64(until_ns, tally->world->limit_ns));
}

static bool has_stopped(const struct load_tally *tally, const struct counts *counts,
                        const struct load_context *context)
{
    const int64_t least_ns =
        max_i64(shortest_outage_ns(tally->world->spec), 2 * counts->latency_ns_max);
    const int64_t since_ns =
        counts->failures >= OUTAGE_FAILURES_MIN ? counts->first_start_ns : counts->last_start_ns;
    return (counts->failures > 0 &&
            calm_ns(tally, context, since_ns, counts->last_end_ns) >= least_ns) ||
           (counts->in_flight > 0 &&
            calm_ns(tally, context, counts->waiting_ns, INT64_MAX) >= least_ns);
}

/* The number of failures among the last `*count` requests, if they show a partial outage; or 0. */
static int64_t count_partial_outage(const struct load_tally *tally,
                                    const struct load_context *context, int64_t *count)
{
    const int64_t total = tally->all.succeeded + tally->all.failed;
    const int64_t least_ns = shortest_outage_ns(tally->world->spec);
    int64_t failures = 0;
    for (*count = 0; *count < min_i64(total - SAMPLE_MIN, SAMPLE_MAX); ++*count) {
        const struct outcome *outcome = &tally->latest[(total - 1 - *count) % SAMPLE_MAX];
        const int64_t from_ns = outcome->start_ns - least_ns;
        if (from_ns < 0 ||
            calm_ns(tally, context, from_ns, INT64_MAX) < tally->world->limit_ns - from_ns) {
            break;
        }
        failures += outcome->has_failed ? 1 : 0;
    }
    const bool began_well = tally->first_failures < SAMPLE_MIN / 10;
    return began_well && *count >= SAMPLE_MIN && failures >= *count / 4 ? failures : 0;
}

/* The final reads show whether the data that a load has written can be read again. */
static bool is_read_back(const struct load_tally *tally, const struct counts *counts)
{
    const struct spec_load *load = tally->spec;
    bool has_keys = load->requests == NULL;
    for (uint32_t i = 0; i < load->request_count; i++) {
        has_keys = has_keys || (load->requests[i].operation != SPEC_HTTP_OTHER &&
                                (counts == &tally->all || counts == &tally->requests[i]));
    }
    return has_keys && audit_is_wanted(tally->world->spec);
}

/* True if the scenario has its own criterion for the return of service. Other requests that
 * succeed can hide these from a criterion on all requests. */
static bool has_criterion(const struct load_tally *tally, const struct counts *counts,
                          const struct load_context *context)
{
    const struct run_spec *spec = tally->world->spec;
    const bool is_hidden = context->success_ns - counts->success_ns >= OUTAGE_NS_MIN;
    bool tests_recovery = spec->metastability.is_asked;
    for (uint32_t i = 0; i < spec->check_count; i++) {
        tests_recovery = tests_recovery || spec->checks[i].word == SPEC_EVENTUALLY;
    }
    return (tests_recovery && !is_hidden) || spec->fleet.is_asked || tally->spec->is_trigger ||
           spec_is_detector(spec, (uint32_t)(tally->spec - spec->loads)) ||
           is_read_back(tally, counts) || part_measures_failures(spec, tally->spec, is_hidden);
}

static void note(const struct load_tally *tally, enum part_kind kind, const char *name,
                 const char *text)
{
    notes_add(&tally->world->notes, interference_note(part_interference(kind)), SQ_NODE_NONE, name,
              text);
}

/* False: the requests have not stopped, or the scenario allows that. */
static bool note_stop(const struct load_tally *tally, const struct counts *counts,
                      const struct load_context *context, const char *name)
{
    const bool is_load = counts == &tally->all;
    char since[32];
    if (!has_stopped(tally, counts, context) || has_criterion(tally, counts, context)) {
        return false;
    }
    units_format_instant(max_i64(counts->success_ns, tally->spec->start_ns), since, sizeof(since));
    note(tally, is_load ? PART_UNTESTED_LOAD : PART_UNTESTED_REQUEST, name,
         arena_printf(&tally->world->arena,
                      "no request %s'%s' succeeded after %s, even while no fault was active",
                      is_load ? "of the load " : "", name, since));
    return true;
}

static void note_partial_outage(const struct load_tally *tally, const struct load_context *context)
{
    int64_t count = 0;
    const int64_t failures = count_partial_outage(tally, context, &count);
    if (failures > 0 && !has_criterion(tally, &tally->all, context)) {
        note(tally, PART_UNTESTED_LOAD, tally->spec->name,
             arena_printf(&tally->world->arena,
                          "%lld of the last %lld requests of the load '%s' failed while no fault "
                          "was active, although its first requests had succeeded",
                          (long long)failures, (long long)count, tally->spec->name));
    }
}

void load_tally_observe(const struct load_tally *tally, const struct load_context *context,
                        const struct part_observer *observer)
{
    const char *load = tally->spec->name;
    const bool is_down = note_stop(tally, &tally->all, context, load);
    bool is_explained = is_down;
    char name[PART_NAME_SIZE];
    observer->observe(observer->context, PART_UNTESTED_LOAD, load, tally->all.succeeded);
    for (uint32_t i = 0; i < part_request_count(tally->spec); i++) {
        const struct counts *counts = &tally->requests[i];
        if (counts->succeeded + counts->failed + counts->in_flight == 0) {
            continue;
        }
        part_request_name(tally->spec, i, name);
        observer->observe(observer->context, PART_UNTESTED_REQUEST, name,
                          counts->succeeded > 0 ? counts->succeeded : -counts->failed);
        if (!is_down && note_stop(tally, counts, context, name)) {
            is_explained = true;
        }
    }
    if (!is_explained) {
        note_partial_outage(tally, context);
    }
}
