/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/client/load_tally.h"

#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/client/audit.h"
#include "sim/core/world.h"
#include "sim/spec/judging.h"
#include "sim/spec/threshold.h"

/* A system that fails this many requests over this time, without a fault, has stopped serving. */
#define OUTAGE_FAILURES_MIN 5
#define OUTAGE_NS_MIN       (3 * NS_PER_S)
/* The same if squall chose the times of the faults, which may leave little time for a failover. */
#define OUTAGE_NS_MIN_DRAWN (8 * NS_PER_S)

struct counts {
    int64_t succeeded;
    int64_t failed;
};

struct load_tally {
    struct world *world;
    const struct spec_load *spec;
    struct counts *requests; /* part_request_count */
    int64_t succeeded;
    int64_t success_ns; /* the end of the latest success */
    int64_t failures;   /* since then */
    int64_t failure_ns; /* the latest start among them */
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

void load_tally_add(struct load_tally *tally, const struct sq_operation *operation,
                    uint32_t request)
{
    const uint32_t index = tally->spec->requests != NULL ? request : operation->kind - 1;
    const uint32_t count = part_request_count(tally->spec);
    struct counts *counts = &tally->requests[index < count ? index : count]; /* a spare entry */
    if (sq_is_answered(operation)) {
        counts->succeeded++;
        tally->succeeded++;
        tally->success_ns = operation->completed;
        tally->failures = 0;
    } else {
        counts->failed++;
        tally->failures++;
        tally->failure_ns = max_i64(tally->failure_ns, operation->intended);
    }
}

/* True if the scenario has its own criterion for the return of service after the faults. */
static bool judges_outages(const struct run_spec *spec, const struct spec_load *load)
{
    bool judges = spec->metastability.is_asked || spec->fleet.is_asked || audit_is_wanted(spec) ||
                  spec_is_detector(spec, (uint32_t)(load - spec->loads));
    for (uint32_t i = 0; i < spec->check_count; i++) {
        judges = judges || spec->checks[i].word == SPEC_EVENTUALLY;
    }
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        judges = judges || part_counts_failures(spec, &spec->thresholds[i], load);
    }
    return judges;
}

static int64_t shortest_outage_ns(const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        if (!spec->faults[i].has_at) {
            return OUTAGE_NS_MIN_DRAWN;
        }
    }
    return OUTAGE_NS_MIN;
}

static void note_final_outage(const struct load_tally *tally, int64_t quiet_ns)
{
    struct world *world = tally->world;
    const int64_t since_ns = max_i64(tally->success_ns, tally->spec->start_ns);
    char since[32];
    if (tally->failures < OUTAGE_FAILURES_MIN ||
        tally->failure_ns - max_i64(since_ns, quiet_ns) < shortest_outage_ns(world->spec) ||
        judges_outages(world->spec, tally->spec)) {
        return;
    }
    notes_add(&world->notes, interference_note(INTERFERENCE_UNTESTED_LOAD), SQ_NODE_NONE,
              tally->spec->name,
              arena_printf(&world->arena, "no request of the load '%s' succeeded after %s%s",
                           tally->spec->name, units_format_instant(since_ns, since, sizeof(since)),
                           quiet_ns > 0 ? ", although the faults ended" : ""));
}

void load_tally_observe(const struct load_tally *tally, int64_t quiet_ns,
                        const struct part_observer *observer)
{
    char name[PART_NAME_SIZE];
    observer->observe(observer->context, PART_UNTESTED_LOAD, tally->spec->name, tally->succeeded);
    for (uint32_t i = 0; i < part_request_count(tally->spec); i++) {
        const struct counts *counts = &tally->requests[i];
        if (counts->succeeded + counts->failed > 0) {
            part_request_name(tally->spec, i, name);
            observer->observe(observer->context, PART_UNTESTED_REQUEST, name,
                              counts->succeeded > 0 ? counts->succeeded : -counts->failed);
        }
    }
    note_final_outage(tally, quiet_ns);
}
