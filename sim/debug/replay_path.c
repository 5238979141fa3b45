/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A trajectory is a function of its path: seed, replication, and the branch that was taken at each
 * split. It is gone twice: once to find its longest outage, and once more to print what happened
 * from the last time that all was whole until then. There is no snapshot to keep and none to lose.
 */
#include "sim/debug/replay_path.h"

#include "analysis/results/results.h"
#include "sim/base/base.h"
#include "sim/base/diagnostics.h"
#include "sim/base/mistakes.h"
#include "sim/campaign/open.h"
#include "sim/campaign/stored_digest.h"
#include "sim/worker/machine.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define NS_IN_AN_HOUR 3.6e12

struct story {
    const struct spec_fleet *fleet;
    int64_t from_ns;
    int64_t until_ns;
    bool was_up;
};

static double hours_of(int64_t time_ns)
{
    return (double)time_ns / NS_IN_AN_HOUR;
}

/* "machine 3", "rack 1". */
static const char *name_of(const struct spec_fleet *fleet, uint32_t part, char *out, size_t size)
{
    if (part < fleet->machines) {
        snprintf(out, size, "machine %u", part);
    } else {
        const uint32_t group = part - fleet->machines;
        snprintf(out, size, "%s %u", fleet->groups[fleet_group_kind(fleet, group)].name,
                 fleet_group_number(fleet, group));
    }
    return out;
}

static void describe(const struct fleet *fleet, const struct fleet_event *event, char *out,
                     size_t size)
{
    char name[96];
    switch (event->kind) {
    case FLEET_EVENT_NONE:
        snprintf(out, size, "nothing");
        return;
    case FLEET_EVENT_FAILS:
    case FLEET_EVENT_REPAIRED:
        snprintf(out, size, "%s %s", name_of(fleet->spec, event->index, name, sizeof(name)),
                 event->kind == FLEET_EVENT_FAILS ? "fails" : "is repaired");
        return;
    case FLEET_EVENT_SHOCK:
        if (event->index == 0) {
            snprintf(out, size, "correlated failure of all machines");
        } else {
            snprintf(out, size, "correlated failure in %s",
                     name_of(fleet->spec, event->index, name, sizeof(name)));
        }
        return;
    case FLEET_EVENT_MAINTENANCE:
        if (fleet->absent == UINT32_MAX) {
            snprintf(out, size, "maintenance ends or is skipped");
        } else {
            snprintf(out, size, "machine %u enters maintenance", fleet->absent);
        }
        return;
    case FLEET_EVENT_LEADER:
        snprintf(out, size, "machine %u leads %s", fleet->services[event->index].machine,
                 fleet->spec->services[event->index].name);
        return;
    }
    UNREACHABLE();
}

static void print_event(void *context, const struct fleet *fleet, const struct fleet_event *event,
                        bool is_up)
{
    struct story *story = context;
    char what[256];
    const bool was_up = story->was_up;
    story->was_up = is_up;
    if (event->time_ns < story->from_ns || event->time_ns > story->until_ns) {
        return;
    }
    describe(fleet, event, what, sizeof(what));
    printf("  %16.6f h  %-36s %2u of %u available%s\n", hours_of(event->time_ns), what,
           fleet_available_count(fleet), fleet->spec->machines,
           is_up == was_up ? ""
           : is_up         ? "  UP"
                           : "  DOWN");
}

static bool find_service(const struct spec_fleet *fleet, const char *name, uint32_t *service)
{
    for (uint32_t i = 0; i < fleet->service_count; i++) {
        if (name == NULL || strcmp(fleet->services[i].name, name) == 0) {
            *service = i;
            return true;
        }
    }
    return false;
}

/* ------------------------------------------------------------------------------- what is stored */

struct stored_path {
    const struct cell *cell;
    char hex[17]; /* "": there is none */
    bool has_other_scenario;
};

/* digest, scenario. A trajectory of the same scenario is preferred. */
static bool take_hash(void *context, const struct results_row *row)
{
    struct stored_path *stored = context;
    snprintf(stored->hex, sizeof(stored->hex), "%s", row->values[0].text);
    stored->has_other_scenario = !stored_digest_describes(row->values[1].text, stored->cell);
    return stored->has_other_scenario;
}

/* Finds the digest that results.sqlite has for this path. */
static void find_stored(const struct plan *plan, const struct replay_path *path,
                        const char *service, struct stored_path *stored)
{
    static const char sql[] =
        "SELECT e.worst_hash, s.yaml FROM estimate e JOIN run r USING(run_id) "
        "JOIN cell c USING(cell_id) "
        "JOIN scenario s USING(scenario_id) JOIN build b USING(build_id) WHERE s.name=?1 AND "
        "c.label=?2 AND e.worst_path=?3 AND e.service=?4 AND b.version=?5";
    char file[4096];
    struct err err = {0};
    snprintf(file, sizeof(file), "%s%s/results.sqlite", path->folder != NULL ? "" : "out/",
             path->folder != NULL ? path->folder : plan->name);
    if (access(file, R_OK) != 0) {
        return;
    }
    struct results *results = results_open(file, RESULTS_READ, &err);
    const char *const parameters[] = {plan->name, stored->cell->label, path->text, service,
                                      build_version()};
    if (results == NULL || !results_query(results, sql, parameters, 5, take_hash, stored, &err)) {
        diagnostics_warn(MISTAKE_NOT_COMPARED, "nothing to compare with: %s", err.text);
    }
    if (results != NULL) {
        results_close(results, &err);
    }
}

static bool matches(const char *hex, const char *other, const char *whose)
{
    if (other == NULL || other[0] == '\0') {
        return true;
    }
    const bool is_same = strcmp(hex, other) == 0;
    printf(is_same ? "  digest matches the %s digest\n" : "  DIFFERENT RUN: the %s digest is %s\n",
           whose, other);
    return is_same;
}

/* `first` is the digest of the first pass over the trajectory. */
static int compare(const char *hex, uint64_t first, const char *expected,
                   const struct stored_path *stored)
{
    const bool meets_expected = matches(hex, expected, "expected");
    const bool meets_stored = matches(hex, stored->hex, "stored");
    if (first != strtoull(hex, NULL, 16)) {
        diagnostics_print(stdout, MISTAKE_NONDETERMINISTIC_RUN,
                          "  NONDETERMINISM: another run on this machine gave the digest %016llx",
                          (unsigned long long)first);
    } else if (meets_expected && meets_stored) {
        return EXIT_HELD;
    } else if (!meets_stored && stored->has_other_scenario) {
        diagnostics_print(stdout, MISTAKE_DIFFERENT_SETTINGS,
                          "  The scenario or its settings have changed.");
    } else {
        diagnostics_print(stdout, MISTAKE_UNKNOWN_CAUSE,
                          "  The cause is unknown. A second run on this machine gave the same "
                          "digest as the first.");
    }
    return EXIT_NONDETERMINISM;
}

/* -------------------------------------------------------------------------------------- public */

static void print_outage(const struct estimate_trajectory *trajectory)
{
    if (trajectory->outage_ns == 0) {
        printf("  no outage\n");
        return;
    }
    printf("  longest outage %.6g h, starting at %.6f h\n", hours_of(trajectory->outage_ns),
           hours_of(trajectory->outage_from_ns));
}

int replay_trajectory(const struct plan *plan, const struct cell *cell,
                      const struct replay_path *path)
{
    const struct spec_fleet *fleet = &cell->spec.fleet;
    struct estimate_path parsed;
    struct estimate_trajectory trajectory;
    struct err err = {0};
    uint32_t service = 0;
    if (!fleet->is_asked) {
        err_input(&err, MISTAKE_UNSUPPORTED_SCENARIO,
                  "'%s' has no availability estimate, so it has no trajectories to replay",
                  plan->name);
        return fail(&err);
    }
    const enum spec_estimator estimator =
        fleet->estimator == SPEC_ESTIMATOR_AUTO ? estimate_choose(fleet, NULL) : fleet->estimator;
    if (estimator != SPEC_ESTIMATOR_RESTART) {
        err_input(&err, MISTAKE_UNSUPPORTED_ESTIMATOR,
                  "%s is a trajectory path of the 'restart' estimator, but this scenario uses "
                  "another estimator. Add '--set availability.estimator=restart'",
                  path->text);
        return fail(&err);
    }
    if (!find_service(fleet, path->service, &service)) {
        err_input(&err, MISTAKE_UNKNOWN_SERVICE, "the fleet has no service '%s'", path->service);
        return fail(&err);
    }
    if (!estimate_path_parse(path->text, &parsed, &err) ||
        !estimate_replay(fleet, service, &parsed, NULL, NULL, &trajectory, &err)) {
        return fail(&err);
    }
    const uint64_t first_digest = trajectory.digest;
    const int64_t outage_end_ns = trajectory.outage_from_ns + trajectory.outage_ns;
    struct story story = {.fleet = fleet,
                          .from_ns = path->is_traced ? path->from_ns : trajectory.whole_ns,
                          .until_ns = path->is_traced ? INT64_MAX : outage_end_ns,
                          .was_up = true};
    printf("%s trajectory %s, service %s\n", plan->name, path->text, fleet->services[service].name);
    estimate_replay(fleet, service, &parsed, print_event, &story, &trajectory, &err);
    char hex[17];
    struct stored_path stored = {.cell = cell};
    snprintf(hex, sizeof(hex), "%016llx", (unsigned long long)trajectory.digest);
    print_outage(&trajectory);
    printf("  digest %s, %llu events, until %.6f h\n", hex, (unsigned long long)trajectory.events,
           hours_of(trajectory.end_ns));
    find_stored(plan, path, fleet->services[service].name, &stored);
    return compare(hex, first_digest, path->expected, &stored);
}

void replay_print_estimate(const struct cell *cell, const struct estimate_sums *sums)
{
    const double confidence = (double)cell->spec.fleet.confidence_millionths / 1e6;
    const struct estimate estimate = estimate_of(sums, confidence);
    printf("  %s: %s %.6g, %.4g .. %.4g by %s, %llu hits\n", sums->service,
           cell->spec.fleet.placement.is_asked ? "fraction of failures that lose data"
                                               : "unavailability",
           estimate.unavailability, estimate.interval.low, estimate.interval.high,
           estimate_method_name(sums->method), (unsigned long long)estimate.hits);
    if (sums->worst_path[0] != '\0') {
        printf("    longest outage %.4g h in trajectory %s\n", sums->worst_h, sums->worst_path);
    }
}
