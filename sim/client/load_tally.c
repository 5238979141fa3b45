/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/client/load_tally.h"

#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/client/audit.h"
#include "sim/core/world.h"
#include "sim/host/node.h"
#include "sim/spec/judging.h"
#include "sim/spec/verdict.h"

/* A system has stopped serving if it fails this many requests, or lets one wait, for
 * VERDICT_GRACE_NS without a fault. Fewer failures need a longer time. */
#define OUTAGE_FAILURES_MIN    5
#define SPARSE_FAILURES_MIN    3
#define SPARSE_OUTAGE_MULTIPLE 4
/* That time if squall chose the times of the faults, which may leave little for a failover. */
#define OUTAGE_NS_MIN_DRAWN (8 * NS_PER_S)
/* So has a system that fails three quarters of the last requests. */
#define SAMPLE_MIN 20
#define SAMPLE_MAX 64

/* The requests of one kind, to one node, or of the whole load. */
struct counts {
    int64_t succeeded;
    int64_t failed;
    int64_t in_flight;       /* not counted for a node */
    int64_t success_ns;      /* the end of the latest success */
    int64_t waiting_ns;      /* since when requests have been in flight without a success */
    struct load_gap longest; /* among those that a success has ended */
    /* The failures since the latest success: */
    int64_t failures;
    int64_t first_start_ns;
    struct load_gap last;
};

struct sample {
    int64_t start_ns;
    bool has_failed;
};

struct load_tally {
    struct world *world;
    const struct spec_load *spec;
    const struct spec_group *replicas; /* of an HTTP load, which are interchangeable; else NULL */
    struct counts all;
    struct counts *requests;          /* part_request_count, and one for the rest */
    struct counts *nodes;             /* of `replicas` */
    struct sample latest[SAMPLE_MAX]; /* a ring, by the number of the request */
};

struct load_tally *load_tally_new(struct world *world, uint32_t load)
{
    if (!part_is_observed(world->spec)) {
        return NULL;
    }
    struct load_tally *tally = arena_alloc(&world->arena, sizeof(*tally));
    tally->world = world;
    tally->spec = &world->spec->loads[load];
    tally->requests = arena_alloc_array(&world->arena, part_request_count(tally->spec) + 1,
                                        sizeof(*tally->requests));
    if (tally->spec->requests != NULL) {
        tally->replicas = &world->spec->groups[tally->spec->client.target_group];
        tally->nodes =
            arena_alloc_array(&world->arena, tally->replicas->count, sizeof(*tally->nodes));
    }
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

static int64_t length_of(struct load_gap gap)
{
    return gap.until_ns - gap.from_ns;
}

static void count_end(struct counts *counts, const struct sq_operation *operation)
{
    struct load_gap gap = {max_i64(operation->intended, counts->success_ns), operation->completed};
    if (sq_is_answered(operation)) {
        gap.from_ns = counts->failures > 0 ? counts->first_start_ns : gap.from_ns;
        counts->longest = length_of(gap) > length_of(counts->longest) ? gap : counts->longest;
        counts->succeeded++;
        counts->success_ns = operation->completed;
        counts->waiting_ns = operation->completed;
        counts->failures = 0;
    } else {
        counts->failed++;
        counts->last = gap;
        counts->first_start_ns = counts->failures++ == 0 ? gap.from_ns : counts->first_start_ns;
    }
}

void load_tally_start(struct load_tally *tally, const struct sq_operation *operation,
                      uint32_t request)
{
    count_start(&tally->all, world_now(tally->world));
    count_start(counts_of(tally, operation, request), world_now(tally->world));
}

void load_tally_end(struct load_tally *tally, const struct sq_operation *operation,
                    uint32_t request, sq_node node)
{
    struct counts *counts = counts_of(tally, operation, request);
    ASSERT(tally->all.in_flight > 0 && counts->in_flight > 0);
    tally->all.in_flight--;
    counts->in_flight--;
    tally->latest[(tally->all.succeeded + tally->all.failed) % SAMPLE_MAX] =
        (struct sample){operation->intended, !sq_is_answered(operation)};
    count_end(&tally->all, operation);
    count_end(counts, operation);
    if (tally->replicas != NULL && node - tally->replicas->first < tally->replicas->count) {
        count_end(&tally->nodes[node - tally->replicas->first], operation);
    }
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
    return VERDICT_GRACE_NS;
}

/* The state of load_tally_observe. */
struct review {
    const struct load_tally *tally;
    const struct load_context *context;
    int64_t least_ns;   /* shortest_outage_ns */
    int64_t stopped_ns; /* the longest outage that was noted */
    int64_t ended_ns;   /* the longest outage that a success has ended */
};

static int64_t calm_ns(const struct review *review, struct load_gap gap, int64_t success_ns)
{
    gap.until_ns = min_i64(gap.until_ns, review->tally->world->limit_ns);
    return review->context->calm_ns(review->context->faults, review->tally->spec, gap, success_ns);
}

/* How long the requests have gone without a success and without a fault at the end of the run. */
static int64_t final_outage_ns(const struct review *review, const struct counts *counts)
{
    const int64_t series_ns =
        calm_ns(review, (struct load_gap){counts->first_start_ns, counts->last.until_ns},
                counts->success_ns);
    const bool is_series = counts->failures >= OUTAGE_FAILURES_MIN ||
                           (counts->failures >= SPARSE_FAILURES_MIN &&
                            series_ns >= SPARSE_OUTAGE_MULTIPLE * review->least_ns);
    const int64_t failed_ns = is_series ? series_ns
                              : counts->failures > 0
                                  ? calm_ns(review, counts->last, counts->success_ns)
                                  : 0;
    const struct load_gap waiting = {counts->waiting_ns, INT64_MAX};
    return max_i64(failed_ns,
                   counts->in_flight > 0 ? calm_ns(review, waiting, counts->success_ns) : 0);
}

/* The final reads show whether a load's keys can be read again, but not whether writes succeed. */
static bool is_checked(const struct load_tally *tally, const struct counts *counts)
{
    const struct run_spec *spec = tally->world->spec;
    const struct spec_load *load = tally->spec;
    bool reads = load->requests == NULL && counts == &tally->requests[SQ_KV_READ - 1];
    bool has_keys = load->requests == NULL;
    for (uint32_t i = 0; load->requests != NULL && i < load->request_count; i++) {
        const enum spec_http_operation operation = load->requests[i].operation;
        has_keys = has_keys || operation != SPEC_HTTP_OTHER;
        reads = reads || (operation == SPEC_HTTP_READ && i < part_request_count(load) &&
                          counts == &tally->requests[i]);
    }
    const bool all_stopped = counts->success_ns + VERDICT_GRACE_NS > tally->all.success_ns;
    return has_keys && (spec_has_check(spec, "stays-writable") ||
                        (audit_is_wanted(spec) && (reads || all_stopped)));
}

/* True if the scenario has its own criterion for the return of service. Other requests that
 * succeed can hide these from a criterion on all requests. */
static bool has_criterion(const struct review *review, const struct counts *counts)
{
    const struct load_tally *tally = review->tally;
    const struct run_spec *spec = tally->world->spec;
    const bool is_hidden = review->context->success_ns - counts->success_ns >= VERDICT_GRACE_NS;
    bool tests_recovery = spec->metastability.is_asked;
    for (uint32_t i = 0; i < spec->check_count; i++) {
        tests_recovery = tests_recovery || spec->checks[i].word == SPEC_EVENTUALLY;
    }
    /* The check of an outage test judges each load, so other loads cannot hide it. */
    const bool is_own_check =
        spec->outage != NULL && tally->all.success_ns - counts->success_ns < VERDICT_GRACE_NS;
    return (tests_recovery && !is_hidden) || is_own_check || spec->fleet.is_asked ||
           tally->spec->is_trigger ||
           spec_is_detector(spec, (uint32_t)(tally->spec - spec->loads)) ||
           is_checked(tally, counts) || part_measures_failures(spec, tally->spec, is_hidden);
}

/* Notes the first outage that the scenario does not allow. `which` describes the requests. */
static void review_counts(struct review *review, const struct counts *counts, const char *request,
                          const char *which)
{
    struct world *world = review->tally->world;
    const struct spec_load *load = review->tally->spec;
    const int64_t outage_ns = final_outage_ns(review, counts);
    char since[32];
    review->ended_ns = max_i64(review->ended_ns, calm_ns(review, counts->longest, 0));
    if (review->stopped_ns > 0 || outage_ns < review->least_ns || has_criterion(review, counts)) {
        return;
    }
    review->stopped_ns = outage_ns;
    units_format_instant(max_i64(counts->success_ns, load->start_ns), since, sizeof(since));
    notes_add(&world->notes,
              interference_note(request != NULL ? INTERFERENCE_UNTESTED_REQUEST
                                                : INTERFERENCE_UNTESTED_LOAD),
              SQ_NODE_NONE, request != NULL ? request : load->name,
              arena_printf(&world->arena,
                           "no request %s succeeded after %s, even while no fault was active",
                           which, since));
}

/* A few successes must not hide an outage. Requests soon after a fault are left out. */
static void review_latest(struct review *review)
{
    const struct load_tally *tally = review->tally;
    long long count = 0;
    long long failures = 0;
    int64_t from_ns = INT64_MAX;
    for (int64_t i = 0; i < min_i64(tally->all.succeeded + tally->all.failed, SAMPLE_MAX); i++) {
        const struct sample *sample = &tally->latest[i];
        const struct load_gap before = {sample->start_ns - review->least_ns, sample->start_ns};
        if (before.from_ns >= 0 && calm_ns(review, before, 0) == review->least_ns) {
            count++;
            failures += sample->has_failed ? 1 : 0;
            from_ns = min_i64(from_ns, before.from_ns);
        }
    }
    if (review->stopped_ns > 0 || count < SAMPLE_MIN || 4 * failures < 3 * count ||
        has_criterion(review, &tally->all)) {
        return;
    }
    review->stopped_ns = calm_ns(review, (struct load_gap){from_ns, INT64_MAX}, 0);
    notes_add(&tally->world->notes, interference_note(INTERFERENCE_UNTESTED_LOAD), SQ_NODE_NONE,
              tally->spec->name,
              arena_printf(&tally->world->arena,
                           "%lld of the last %lld requests of the load '%s' failed while no fault "
                           "was active",
                           failures, count, tally->spec->name));
}

static void observe(const struct load_tally *tally, const struct part_observer *observer,
                    const char *suffix, int64_t value)
{
    const char *name = arena_printf(&tally->world->arena, "%s%s", tally->spec->name, suffix);
    observer->observe(observer->context, PART_UNTESTED_LOAD, name, value);
}

void load_tally_observe(const struct load_tally *tally, const struct load_context *context,
                        const struct part_observer *observer)
{
    struct world *world = tally->world;
    struct review review = {tally, context, .least_ns = shortest_outage_ns(world->spec)};
    const char *of_load = arena_printf(&world->arena, "of the load '%s'", tally->spec->name);
    char name[PART_NAME_SIZE];
    review_counts(&review, &tally->all, NULL, of_load);
    for (uint32_t i = 0; i < part_request_count(tally->spec); i++) {
        const struct counts *counts = &tally->requests[i];
        if (counts->succeeded + counts->failed + counts->in_flight > 0) {
            part_request_name(tally->spec, i, name);
            observer->observe(observer->context, PART_UNTESTED_REQUEST, name,
                              counts->succeeded > 0 ? counts->succeeded : -counts->failed);
            review_counts(&review, counts, name, arena_printf(&world->arena, "'%s'", name));
        }
    }
    for (uint32_t i = 0; tally->replicas != NULL && i < tally->replicas->count; i++) {
        const struct node *node = &world->nodes[tally->replicas->first + i];
        if (node_is_member(node) && node->state == NODE_UP) {
            review_counts(&review, &tally->nodes[i], NULL,
                          arena_printf(&world->arena, "%s to %s", of_load, node->env.name));
        }
    }
    review_latest(&review);
    observe(tally, observer, "", tally->all.succeeded);
    if (review.stopped_ns > 0) {
        observe(tally, observer, PART_LOAD_STOPPED, review.stopped_ns);
    }
    if (review.ended_ns > review.least_ns / 2) { /* a shorter one excuses no outage */
        observe(tally, observer, PART_LOAD_ENDED, review.ended_ns);
    }
}
