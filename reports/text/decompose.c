/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Terms are printed as they were evaluated (analysis/figures/decompositions.c). */
#include "reports/text/decompose.h"

#include "analysis/fleet/decompose_store.h"
#include "analysis/fleet/episode.h"
#include "analysis/fleet/estimate_store.h"
#include "analysis/fleet/fleet_exact.h"
#include "analysis/figures/downtime.h"
#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/pod.h"

#include <math.h>
#include <string.h>

struct printer {
    FILE *out;
    bool is_quiet;
    bool is_headed;
    const char *exit; /* says that a program of the cell has exited; NULL: none has */
};

static const char *describe(enum decompose_kind kind)
{
    static const char *const texts[] = {
        "leader fails",
        "follower fails",
        "node fails",
        "zone or rack fails, quorum remains",
        "quorum is lost",
        "correlated failure",
        "quorum is restored",
        "node rejoins",
        "rollout",
        "drain of all machines",
        "a lost shard gets one node back",
    };
    static_assert(ARRAY_COUNT(texts) == DECOMPOSE_KIND_COUNT, "one text for each kind");
    return texts[kind];
}

/* A negative term is sampling noise, or responses that arrive after the quorum is lost. Their sum
 * has a line of its own. */
static const char *time_text(double seconds, char text[32])
{
    return seconds > 0 ? downtime_format(seconds, text, 32) : isnan(seconds) ? "-" : "0 s";
}

static void print_row(FILE *out, const char *event, const struct decompose_part *part,
                      const char *source)
{
    char downtime[32];
    char outage[32];
    fprintf(
        out, "      %-34s  %13s  %11.4g  %11s  %8s\n", event,
        time_text(isnan(part->outage_h) ? (double)NAN : downtime_s_per_year(part->share), downtime),
        part->rate_per_h * HOURS_IN_A_YEAR, time_text(part->outage_h * 3600, outage), source);
}

static void print_terms(struct printer *printer, const char *name,
                        const struct decompose_report *report)
{
    const struct decompose_fleet *fleet = &report->fleet;
    const struct decompose_part no_quorum = {.rate_per_h = fleet->outages_per_h,
                                             .outage_h = fleet->down / fleet->outages_per_h,
                                             .share = fleet->down};
    char text[32];
    if (!printer->is_headed) {
        fprintf(printer->out, "\n  DOWNTIME BY EVENT\n      %-34s  %13s  %11s  %11s  %8s\n",
                "event", "downtime/year", "events/year", "mean outage", "episodes");
        printer->is_headed = true;
    }
    fprintf(printer->out, "    %s%s%u of %u replicas needed\n", name, *name == '\0' ? "" : ", ",
            fleet->needed, fleet->machines);
    print_row(printer->out, fleet->needed > 1 ? "no quorum" : "too few nodes are up", &no_quorum,
              fleet->down_error > 0 ? "RESTART" : "exact");
    for (uint32_t i = 0; i < report->part_count; i++) {
        snprintf(text, sizeof(text), "%llu", (unsigned long long)report->parts[i].episodes);
        print_row(printer->out, describe(report->parts[i].kind), &report->parts[i], text);
    }
    fprintf(printer->out, "      %-34s  %13s  (measured for %.3g h)\n",
            "steady state, all nodes up",
            time_text(downtime_s_per_year(report->estimate.steady), text), report->steady.hours);
    double deducted = 0;
    for (uint32_t i = 0; i < report->part_count; i++) {
        deducted -= fmin(report->parts[i].share, 0);
    }
    const bool shows_in_total = deducted > 1e-3 * report->estimate.unavailability;
    if (shows_in_total) {
        fprintf(
            printer->out,
            "      The total is %s less: requests that outlasted an outage, or sampling noise.\n",
            time_text(downtime_s_per_year(deducted), text));
    }
}

/* The episodes in which the loss of one node caused a lasting outage, and no overload did. */
static uint64_t count_defects(const struct spec_fleet *fleet, const struct decompose_report *report)
{
    uint64_t count = 0;
    for (uint32_t i = 0; i < report->fleet.class_count; i++) {
        if (episode_is_single_loss(fleet, &report->fleet.classes[i]) &&
            !report->states[i].is_overloaded) {
            count += report->states[i].episodes;
        }
    }
    return count;
}

static const char *lasting_advice(const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_client *client = &spec->loads[i].client;
        if (client->target_group == 0 && !spec_has_pods(spec) && client->attempts_max == 1 &&
            (client->route == SPEC_ROUTE_RANDOM || client->route == SPEC_ROUTE_ROUND_ROBIN)) {
            return "The simulated client keeps calling the lost node, and does not retry. If your "
                   "client fails over, set 'client.route: leader'.";
        }
    }
    return "Check the failover and the health checks. A slow failover needs a longer "
           "'availability.episodes.wait', and a manual one 'availability.operator'.";
}

static const char *describe_exit(const struct outcome *outcome, uint32_t cell)
{
    for (uint32_t i = 0; i < outcome->downtime_count; i++) {
        const struct outcome_downtime *row = &outcome->downtimes[i];
        if (row->cell == cell && row->saving_count > 0 && row->savings->kind == SAVING_RESTART) {
            return "A program exited, and has no restart policy.";
        }
    }
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (claim->kind == OUTCOME_CHECK && claim->cell == cell &&
            claim->status == EXIT_CHECK_FAILED && strcmp(claim->name, SPEC_RUNS_CHECK) == 0) {
            return "A program also stopped running (" SPEC_RUNS_CHECK "), so look at that first.";
        }
    }
    return NULL;
}

static void print_findings(const struct printer *printer, const struct asked_cell *cell,
                           const struct decompose_report *report)
{
    char window[32];
    units_format_duration(episode_patience_ns(&cell->spec->fleet), window, sizeof(window));
    const struct spec_fleet *fleet = &cell->spec->fleet;
    const bool trusts_minority = !fleet->services[0].is_observed && fleet->services[0].needed > 0 &&
                                 2 * fleet->services[0].needed <= fleet->machines;
    if (report->estimate.stuck > 0) {
        fprintf(printer->out,
                "      ! %llu of %llu episodes did not recover within %s, so the downtime has no "
                "upper bound. %s\n",
                (unsigned long long)report->estimate.stuck,
                (unsigned long long)report->estimate.episodes, window,
                printer->exit != NULL ? printer->exit
                : report->estimate.steady >= 0.5 ? "Requests also fail while all nodes are up."
                : trusts_minority
                    ? "The service may need more replicas than 'needed' says. If recovery is only "
                      "slow, increase 'availability.episodes.window'."
                    : "This may be a metastable failure. If recovery is only slow, increase "
                      "'availability.episodes.window'.");
    }
    for (uint32_t i = 0; i < report->stuck_count && (i == 0 || !printer->is_quiet); i++) {
        fputs("        ", printer->out);
        fprintf(printer->out, "%s --seed 0x%016llx --episode %s\n", cell->replay,
                (unsigned long long)report->stuck[i].seed, report->stuck[i].label);
    }
    const uint64_t defects = count_defects(&cell->spec->fleet, report);
    if (defects > 0) {
        fprintf(printer->out,
                "      ! In %llu of %llu episodes, requests failed until a node was repaired. The "
                "downtime includes that time. %s\n",
                (unsigned long long)defects, (unsigned long long)report->estimate.episodes,
                lasting_advice(cell->spec));
    }
    if (report->estimate.unsettled > 0) {
        units_format_duration(cell->spec->fleet.episodes.settle_ns, window, sizeof(window));
        fprintf(printer->out,
                "      ! %llu of %llu episodes had not settled after %s and are not counted. "
                "Increase 'availability.episodes.settle'.\n"
                "        %s --seed 0x%016llx --episode %s\n",
                (unsigned long long)report->estimate.unsettled,
                (unsigned long long)report->estimate.episodes, window, cell->replay,
                (unsigned long long)report->unsettled.seed, report->unsettled.label);
    }
    if (report->idle > 0) {
        fprintf(printer->out, "      ! %llu episodes found no node to inject the failure into.\n",
                (unsigned long long)report->idle);
    }
}

static void print_interval(FILE *out, const char *whose, const struct estimate *estimate)
{
    fprintf(out, "        %-52s %-10.4g CI %.4g .. %.4g\n", whose, estimate->unavailability,
            estimate->interval.low, estimate->interval.high);
}

static void print_validation(const struct printer *printer, const struct asked_cell *cell,
                             const struct decompose_validation *validation)
{
    const struct spec_episodes *asked = &cell->spec->fleet.episodes;
    char life[32];
    char repair[32];
    if (printer->is_quiet && validation->agrees) {
        return;
    }
    fprintf(printer->out, "      %s, with MTTF %s and MTTR %s, in %llu cycles. Unavailability:\n",
            !validation->is_enough ? "NOT VALIDATED: too few failures"
            : validation->agrees   ? "validated"
                                   : "DISAGREES with the episodes",
            units_format_duration(asked->validate_life_ns, life, sizeof(life)),
            units_format_duration(asked->validate_repair_ns, repair, sizeof(repair)),
            (unsigned long long)validation->cycles);
    print_interval(printer->out,
                   validation->is_plain ? "observed by clients"
                                        : "observed by clients (run too short to compare)",
                   &validation->seen);
    print_interval(printer->out, "observed, with the expected time without a quorum",
                   &validation->controlled);
    print_interval(printer->out, "predicted by the decomposition", &validation->said);
    fprintf(printer->out, "        %-52s %-10.4g\n", "tolerance for overlapping failures",
            validation->coincidence);
}

void text_decompositions(const struct asked *asked, const struct outcome *outcome, bool is_quiet,
                         FILE *out)
{
    struct printer printer = {out, is_quiet, false, NULL};
    for (uint32_t i = 0; i < outcome->decomposition_count; i++) {
        const struct outcome_decomposition *part = &outcome->decompositions[i];
        const struct asked_cell *cell = &asked->cells[part->cell];
        if (!is_quiet) {
            print_terms(&printer, outcome->cells[part->cell].name, part->report);
        }
        printer.exit = describe_exit(outcome, part->cell);
        print_findings(&printer, cell, part->report);
        if (part->validation != NULL) {
            print_validation(&printer, cell, part->validation);
        }
    }
}
