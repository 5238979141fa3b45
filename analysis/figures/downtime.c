/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The confidence interval of a gain combines the distances from both estimates to the ends of their
 * own intervals as a root sum of squares. It treats the estimates as independent. */
#include "analysis/figures/downtime.h"

#include "analysis/figures/error_budget.h"
#include "analysis/figures/loading.h"
#include "analysis/fleet/decompose_store.h"
#include "analysis/fleet/estimate_store.h"
#include "analysis/fleet/estimators.h"
#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/spec/client_group.h"
#include "sim/spec/controller.h"
#include "sim/spec/pinning.h"

#include <math.h>
#include <string.h>

#define LOW_SHARE_MIN 1e-3 /* of an estimate; a lower end of its interval is rounded to 0 */
#define ACCESS_FACTOR 1.5  /* between the figures of reads and writes that are shown apart */
#define REJOIN_SHARE  0.1  /* of the downtime; from here on there is advice */

/* ---------------------------------------------------------------------------------- texts */

static const char *rounded(struct arena *arena, double seconds, bool is_brief)
{
    static const struct {
        double from_s;
        double unit_s;
        const char *name;
        const char *symbol;
    } units[] = {{360000, 86400, "days", "days"},     {7200, 3600, "hours", "h"},
                 {60, 60, "minutes", "min"},          {1, 1, "seconds", "s"},
                 {1e-3, 1e-3, "milliseconds", "ms"},  {1e-6, 1e-6, "microseconds", "us"},
                 {1e-9, 1e-9, "nanoseconds", "ns"},   {1e-12, 1e-12, "picoseconds", "ps"},
                 {1e-15, 1e-15, "femtoseconds", "fs"}};
    for (uint32_t i = 0; i < ARRAY_COUNT(units); i++) {
        if (seconds >= units[i].from_s) {
            const double count = seconds / units[i].unit_s;
            return arena_printf(arena, "%.*f %s", count < 9.95 ? 1 : 0, count,
                                is_brief ? units[i].symbol : units[i].name);
        }
    }
    return arena_printf(arena, "%.2g %s", seconds, is_brief ? "s" : "seconds");
}

const char *downtime_words(struct arena *arena, double seconds)
{
    return rounded(arena, seconds, false);
}

const char *downtime_brief(struct arena *arena, double seconds)
{
    return rounded(arena, seconds, true);
}

const char *downtime_cause_text(struct arena *arena, const struct downtime_cause *cause)
{
    return arena_printf(arena, "%s (%.0f%%)", downtime_brief(arena, cause->seconds),
                        100 * cause->share);
}

const char *downtime_change_text(struct arena *arena, double gain_s)
{
    return arena_printf(arena, "%s %s", downtime_words(arena, fabs(gain_s)),
                        gain_s < 0 ? "more" : "less");
}

const char *downtime_gain_interval(struct arena *arena, const struct outcome_downtime *row)
{
    const struct outcome_range *gain = &row->gain;
    if (!(gain->low < gain->high)) {
        return "";
    }
    const char *low = downtime_change_text(arena, gain->low);
    const char *high = downtime_change_text(arena, gain->high);
    return strcmp(low, high) == 0 ? "" : arena_printf(arena, "%s to %s", low, high);
}

const char *downtime_loss_text(struct arena *arena, const struct data_loss *loss)
{
    if (loss->episodes == 0) {
        return "not measured";
    }
    if (loss->chance == 0) {
        return loss->is_too_low ? "unknown" : "none seen";
    }
    return arena_printf(arena, "%s%s", loss->is_too_low ? "at least " : "",
                        error_budget_percent(arena, loss->chance));
}

const char *downtime_loss_bound(struct arena *arena, const struct data_loss *loss)
{
    return loss->interval.high < 0.9
               ? arena_printf(arena, "a chance above %s per year",
                              error_budget_percent(arena, loss->interval.high))
               : arena_printf(arena, "more than %.*f losses per year", loss->per_year_max < 10,
                              loss->per_year_max);
}

const char *downtime_availability_text(struct arena *arena, double unavailability)
{
    const double nines = nines_of(unavailability);
    if (!(unavailability > 0)) {
        return "100%";
    }
    return nines > 9 ? arena_printf(arena, "%.1f nines", nines)
                     : arena_printf(arena, "%.*f%%", nines < 1 ? 1 : (int)ceil(nines - 1e-9),
                                    100 * (1 - unavailability));
}

/* ---------------------------------------------------------------------------------- context */

bool downtime_is_lower_bound(const struct outcome_downtime *row)
{
    return decompose_is_lower_bound(row->sums);
}

bool downtime_differs_by_access(const struct outcome_downtime *row, enum episode_extra figure)
{
    if (row->extras == NULL || row->extras[EXTRA_LATENCY_S + EPISODE_READS] == 0 ||
        row->extras[EXTRA_LATENCY_S + EPISODE_WRITES] == 0) {
        return false;
    }
    const double *both = &row->extras[figure];
    return fmax(both[0], both[1]) > ACCESS_FACTOR * fmin(both[0], both[1]);
}

double downtime_ideal_s(struct spec_fleet fleet, struct spec_service service)
{
    struct estimate_sums sums;
    struct err ignored = {0};
    service.failover_ns = 0;
    fleet.services = &service;
    fleet.service_count = 1;
    return estimate_exact(&fleet, &sums, &ignored) ? downtime_s_per_year(sums.unavailability)
                                                   : (double)NAN;
}

double downtime_failover_s(const struct outcome *outcome, const struct outcome_downtime *row)
{
    for (uint32_t i = 0; i < outcome->decomposition_count; i++) {
        const struct outcome_decomposition *one = &outcome->decompositions[i];
        for (uint32_t k = 0; one->cell == row->cell && k < one->report->part_count; k++) {
            const struct decompose_part *part = &one->report->parts[k];
            if (part->kind == DECOMPOSE_LEADER_LOST && !downtime_is_lower_bound(row)) {
                return part->outage_h * 3600;
            }
        }
    }
    return NAN;
}

bool downtime_is_spared(const struct run_spec *spec, uint32_t group)
{
    for (uint32_t i = 0; i < spec->fleet.external_count; i++) {
        if (strcmp(spec->fleet.externals[i].name, spec->groups[group].name) == 0) {
            return false;
        }
    }
    return !spec_is_client_group(&spec->groups[group]) &&
           !spec_is_further_container(&spec->groups[group]) && !pinning_group_fails(spec, group);
}

const char *downtime_spared_groups(struct arena *arena, const struct run_spec *spec)
{
    const char *names = "";
    for (uint32_t i = 1; i < spec->group_count; i++) {
        if (downtime_is_spared(spec, i)) {
            names = arena_printf(arena, "%s%s'%s'", names, *names == '\0' ? "" : " and ",
                                 spec->groups[i].name);
        }
    }
    return names;
}

/* ---------------------------------------------------------------------------------- causes */

const struct downtime_cause *downtime_largest_cause(const struct outcome_downtime *row)
{
    const struct downtime_cause *largest = NULL;
    for (uint32_t i = 0; i < row->cause_count; i++) {
        if (largest == NULL || row->causes[i].share > largest->share) {
            largest = &row->causes[i];
        }
    }
    return largest;
}

const struct downtime_cause *downtime_find_cause(const struct outcome_downtime *row,
                                                 const char *title)
{
    for (uint32_t i = 0; i < row->cause_count; i++) {
        if (strcmp(row->causes[i].title, title) == 0) {
            return &row->causes[i];
        }
    }
    return NULL;
}

/* Appends the text unless it is empty or already in the list. */
static void add_distinct(const char **texts, uint32_t *count, const char *text)
{
    bool is_new = *text != '\0';
    for (uint32_t i = 0; i < *count && is_new; i++) {
        is_new = strcmp(texts[i], text) != 0;
    }
    if (is_new) {
        texts[(*count)++] = text;
    }
}

const char **downtime_notes(const struct outcome *outcome, struct arena *arena, uint32_t *count)
{
    const char **notes = arena_alloc_array(arena, 2 * outcome->downtime_count + 1, sizeof(*notes));
    *count = 0;
    for (uint32_t i = 0; i < outcome->downtime_count; i++) {
        add_distinct(notes, count, outcome->downtimes[i].advice);
        add_distinct(notes, count, outcome->downtimes[i].cause_note);
    }
    return notes;
}

const char **downtime_cause_titles(const struct outcome *outcome, struct arena *arena,
                                   uint32_t *count)
{
    uint32_t room = 1;
    for (uint32_t i = 0; i < outcome->downtime_count; i++) {
        room += outcome->downtimes[i].cause_count;
    }
    const char **titles = arena_alloc_array(arena, room, sizeof(*titles));
    *count = 0;
    for (uint32_t kind = 0; kind < CAUSE_KIND_COUNT; kind++) {
        for (uint32_t i = 0; i < outcome->downtime_count; i++) {
            const struct outcome_downtime *row = &outcome->downtimes[i];
            for (uint32_t c = 0; c < row->cause_count; c++) {
                add_distinct(titles, count,
                             (uint32_t)row->causes[c].kind == kind ? row->causes[c].title : "");
            }
        }
    }
    return titles;
}

static struct causes find_causes(const struct loading *loading, const struct spec_fleet *fleet,
                                 uint32_t service, struct outcome_downtime *row)
{
    const struct decompose_report *report =
        outcome_episodes(loading->outcome, row->cell, row->sums);
    if (report != NULL) {
        return causes_of_episodes(fleet, report);
    }
    if (row->estimate.is_bound || row->sums->method == ESTIMATE_DECOMPOSE) {
        row->cause_note = "Causes are not computed where no outage was observed.";
        return (struct causes){0};
    }
    if (fleet->correlation > 0) {
        row->cause_note = "Causes are not computed with 'correlation'.";
        return (struct causes){0};
    }
    const bool is_exact = estimate_is_exact(row->sums->method);
    const struct causes causes =
        causes_of_model(fleet, service, is_exact ? row->estimate.unavailability : (double)NAN);
    if (causes.count == 0) {
        row->cause_note = "Causes are not computed for a sampled estimate that has no exact model "
                          "of at most 1,000 states.";
    } else if (!is_exact && causes.count > 1) {
        row->cause_note =
            "A sampled estimate is split into causes in the proportions of its exact model.";
    }
    return causes;
}

static void add_causes(struct loading *loading, uint32_t service, struct outcome_downtime *row)
{
    struct arena *arena = &loading->outcome->arena;
    const struct run_spec *spec = loading->asked->cells[row->cell].spec;
    const struct causes causes = find_causes(loading, &spec->fleet, service, row);
    row->cause_count = causes.count;
    row->causes = arena_alloc_array(arena, causes.count + 1, sizeof(*row->causes));
    for (uint32_t i = 0; i < causes.count; i++) {
        const struct cause *cause = &causes.items[i];
        row->causes[i] =
            (struct downtime_cause){cause->kind, cause->group, cause_title(cause, arena),
                                    cause->share, cause->share * row->seconds.value};
        if (cause->kind == CAUSE_NODES && spec->fleet.node_group_count > 0) {
            row->causes[i].title = arena_printf(arena, "%s failures", spec->groups[0].name);
        }
        if (cause->kind == CAUSE_REJOIN && cause->share >= REJOIN_SHARE &&
            savings_lacks_pre_vote(&spec->groups[0])) {
            row->advice = arena_printf(
                arena,
                "Rejoining nodes cause %.0f%% of the downtime with %u replicas. Set the model "
                "option 'preVote: true', so that they do not force an election.",
                100 * cause->share, row->replicas);
        }
    }
}

/* ---------------------------------------------------------------------------------- rows */

static bool has_downtime(const struct asked_cell *cell)
{
    return cell->spec->fleet.is_asked && !cell->spec->fleet.placement.is_asked;
}

bool downtime_follows_count(const char *set)
{
    static const char *const patterns[] = {"system.nodes=*",
                                           "system.groups*.nodes=*",
                                           "system.compose*",
                                           "system.kubernetes*",
                                           "availability.machines=*",
                                           "availability.each=*",
                                           "availability.services*",
                                           "availability.episodes.count=*",
                                           "thresholds*",
                                           "expect*",
                                           "labels*"};
    for (uint32_t i = 0; i < ARRAY_COUNT(patterns); i++) {
        if (text_glob(patterns[i], set)) {
            return true;
        }
    }
    return false;
}

/* Other Compose files or manifests can put another service first. A cluster `db` of one node is
 * named `db1`. */
static bool counts_same_group(const struct run_spec *one, const struct run_spec *other)
{
    const char *names[] = {one->groups[0].name, other->groups[0].name};
    return strncmp(names[0], names[1], strlen(names[0])) == 0 ||
           strncmp(names[0], names[1], strlen(names[1])) == 0;
}

/* Does this axis of the sweep change more than the replica count? */
static bool is_variant_axis(const struct asked *asked, uint32_t axis)
{
    const char *first[FLEET_MACHINES + 1] = {NULL};
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        const struct asked_cell *cell = &asked->cells[i];
        if (!has_downtime(cell) || axis >= cell->set_count) {
            continue;
        }
        if ((text_glob("system.compose*", cell->sets[axis]) ||
             text_glob("system.kubernetes*", cell->sets[axis])) &&
            !counts_same_group(cell->spec, asked->cells[0].spec)) {
            return true;
        }
        const char **known =
            &first[downtime_follows_count(cell->sets[axis]) ? cell->spec->fleet.machines : 0];
        if (*known != NULL && strcmp(*known, cell->sets[axis]) != 0) {
            return true;
        }
        *known = cell->sets[axis];
    }
    return false;
}

/* `is_variant` has one entry for each axis. */
static const char *variant_of(struct arena *arena, const struct asked_cell *cell,
                              const bool *is_variant)
{
    static const char prefix[] = "availability.";
    const char *variant = "";
    for (uint32_t axis = 0; axis < cell->set_count; axis++) {
        const char *set = cell->sets[axis];
        if (is_variant[axis]) {
            set += strncmp(set, prefix, strlen(prefix)) == 0 ? strlen(prefix) : 0;
            variant = arena_printf(arena, "%s%s%s", variant, *variant == '\0' ? "" : " ", set);
        }
    }
    return variant;
}

struct outcome_range downtime_seconds(const struct estimate *estimate)
{
    const double value = estimate->is_bound ? estimate->interval.high : estimate->unavailability;
    const double high = estimate->interval.high;
    const double low = estimate->interval.low < value * LOW_SHARE_MIN ? 0 : estimate->interval.low;
    return (struct outcome_range){downtime_s_per_year(value < 0 ? 0 : value),
                                  downtime_s_per_year(low),
                                  downtime_s_per_year(high < 0 ? 0 : high), estimate->is_bound};
}

struct outcome_range downtime_sampled(const struct outcome_downtime *row)
{
    const struct estimate sampled = estimate_of(row->sums, row->confidence);
    return row->sums->method == ESTIMATE_DECOMPOSE ? downtime_seconds(&sampled) : row->seconds;
}

/* Student's interval of a few episodes can exceed what their bounds allow. */
const char *downtime_observed_text(struct arena *arena, const struct outcome_downtime *row)
{
    const struct outcome_range observed = downtime_sampled(row);
    const char *low = downtime_brief(arena, fmax(observed.low, row->seconds.low));
    const char *high = downtime_brief(arena, fmin(observed.high, row->seconds.high));
    return strcmp(low, high) == 0 ? low : arena_printf(arena, "%s to %s", low, high);
}

static void add_precision(struct loading *loading, const struct decompose_report *report,
                          struct outcome_downtime *row)
{
    struct arena *arena = &loading->outcome->arena;
    const struct spec_fleet *fleet = &loading->asked->cells[row->cell].spec->fleet;
    const double target = (double)fleet->half_width_millionths / 1e6;
    if (row->estimate.half_width <= target || downtime_is_lower_bound(row)) {
        return;
    }
    const struct precision_advice *advice = &row->precision;
    row->precision = precision_advise(report, fleet, &row->estimate, row->sums->count);
    const char *step =
        advice->count == 0 ? "No feasible number of episodes gives"
        : advice->count == fleet->episodes.count && advice->seeds > 1
            ? arena_printf(arena, "Run %llu seeds for", (unsigned long long)advice->seeds)
            : arena_printf(arena, "Set availability.episodes.count to %u%s for", advice->count,
                           advice->seeds == 1 ? ""
                                              : arena_printf(arena, " and run %llu seeds",
                                                             (unsigned long long)advice->seeds));
    const int64_t grace_ns =
        spec_has_pods(loading->asked->cells[row->cell].spec) ? SPEC_MACHINE_GRACE_NS : 0;
    char window[32];
    const char *longest =
        report->lasting > 0
            ? "the time to repair"
            : units_format_duration(fleet->episodes.window_ns + grace_ns, window, sizeof(window));
    row->precision_note =
        arena_printf(arena,
                     "The observed outages give %s. The CI also allows for unseen ones, from 0s to "
                     "%s. %s +/-%g%%.",
                     downtime_observed_text(arena, row), longest, step, 100 * target);
    if (advice->window_ns > 0) {
        row->precision_note = arena_printf(
            arena,
            "%s The longest outage took %.1f s. If none can take much longer, fewer episodes are "
            "enough with availability.episodes.window: %s.",
            row->precision_note, advice->longest_s,
            units_format_duration(advice->window_ns, window, sizeof(window)));
    }
}

/* `row` has the members that all services of the cell share. */
static void add_row(struct loading *loading, struct vec *rows, struct outcome_downtime row,
                    uint32_t service, const struct estimate_sums *sums)
{
    row.sums = arena_memdup(&loading->outcome->arena, sums, sizeof(*sums));
    const struct decompose_report *report = outcome_episodes(loading->outcome, row.cell, sums);
    row.estimate = precision_estimate(report, sums, row.confidence);
    if (isnan(row.estimate.unavailability)) {
        return;
    }
    if (!row.is_loss) {
        row.seconds = downtime_seconds(&row.estimate);
        add_causes(loading, service, &row);
    }
    row.lost_data =
        data_loss_of(&loading->asked->cells[row.cell].spec->fleet, report, row.confidence);
    if (report != NULL) {
        row.extras = report->extras;
        add_precision(loading, report, &row);
    }
    if (sums->method == ESTIMATE_DECOMPOSE) {
        /* The cell's own run has no machine failures, so it says nothing about availability. */
        const double year_s = downtime_s_per_year(1);
        struct outcome_cell *cell = &loading->outcome_cells[row.cell];
        cell->availability = (struct outcome_range){1 - row.seconds.value / year_s,
                                                    fmax(0, 1 - row.seconds.high / year_s),
                                                    1 - row.seconds.low / year_s, false};
    }
    vec_append(rows, &row);
}

static void add_cell(struct loading *loading, struct vec *rows, uint32_t index,
                     const bool *is_variant, struct estimate_sums *sums)
{
    const struct asked_cell *cell = &loading->asked->cells[index];
    const struct spec_fleet *fleet = &cell->spec->fleet;
    uint32_t count = 0;
    loading->query->is_fine =
        estimate_load(loading->query->results, cell->id, NULL, sums, &count, loading->query->err);
    struct outcome_downtime row = {
        .cell = index,
        .variant = variant_of(&loading->outcome->arena, cell, is_variant),
        .replicas = fleet->machines,
        .confidence = (double)fleet->confidence_millionths / 1e6,
        .is_loss = fleet->placement.is_asked,
        .cause_note = "",
        .advice = "",
        .precision_note = "",
        .gain = {NAN, NAN, NAN, false},
    };
    for (uint32_t service = 0; service < fleet->service_count && loading->query->is_fine;
         service++) {
        row.service = fleet->services[service].name;
        for (uint32_t i = 0; i < count; i++) {
            /* The stored name may be truncated. */
            if (strncmp(sums[i].service, row.service, sizeof(sums[i].service) - 1) == 0) {
                add_row(loading, rows, row, service, &sums[i]);
            }
        }
    }
}

struct outcome_range downtime_difference(const struct outcome_downtime *from,
                                         const struct outcome_downtime *to)
{
    const struct outcome_range *left = &from->seconds;
    const struct outcome_range *right = &to->seconds;
    const double value = left->value - right->value;
    return (struct outcome_range){
        value, value - hypot(left->value - left->low, right->high - right->value),
        value + hypot(left->high - left->value, right->value - right->low), false};
}

static void add_gain(const struct outcome *outcome, struct outcome_downtime *row)
{
    for (uint32_t i = 0; i < outcome->downtime_count && !row->is_loss; i++) {
        const struct outcome_downtime *other = &outcome->downtimes[i];
        if (other->replicas < row->replicas && !other->is_loss &&
            (row->fewer == NULL || other->replicas > row->fewer->replicas) &&
            strcmp(other->variant, row->variant) == 0 &&
            strcmp(other->service, row->service) == 0) {
            row->fewer = other;
        }
    }
    if (row->fewer == NULL || row->seconds.is_bound || row->fewer->seconds.is_bound) {
        return;
    }
    row->gain = downtime_difference(row->fewer, row);
}

/* No machine fails in the cell's own run, so its rates cannot stand in for a withheld estimate.
 * Only a success rate of 0 would be no better with failures. */
static void clear_rates(struct outcome_cell *cell)
{
    const struct outcome_range unknown = {NAN, NAN, NAN, false};
    cell->availability = unknown;
    cell->success = cell->ok > 0 ? unknown : cell->success;
}

void load_downtime(struct loading *loading)
{
    const struct asked *asked = loading->asked;
    struct outcome *outcome = loading->outcome;
    uint32_t axes = 0;
    bool has_fleet = false;
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        axes = asked->cells[i].set_count > axes ? asked->cells[i].set_count : axes;
        has_fleet = has_fleet || asked->cells[i].spec->fleet.is_asked;
    }
    if (!has_fleet) {
        return;
    }
    bool *is_variant = arena_alloc_array(&outcome->arena, axes + 1, sizeof(*is_variant));
    struct estimate_sums *sums =
        arena_alloc_array(&outcome->arena, ESTIMATE_STORE_MAX, sizeof(*sums));
    for (uint32_t axis = 0; axis < axes; axis++) {
        is_variant[axis] = is_variant_axis(asked, axis);
    }
    struct vec rows;
    vec_init(&rows, sizeof(struct outcome_downtime),
             asked->cell_count * FLEET_SERVICES * ESTIMATE_METHOD_COUNT);
    for (uint32_t i = 0; i < asked->cell_count && loading->query->is_fine; i++) {
        if (standing_is_withdrawn(outcome->cells[i].estimate)) {
            clear_rates(&loading->outcome_cells[i]);
        } else if (asked->cells[i].spec->fleet.is_asked) {
            add_cell(loading, &rows, i, is_variant, sums);
        }
    }
    outcome->downtime_count = rows.count;
    outcome->downtimes =
        arena_memdup(&outcome->arena, rows.items, rows.count * sizeof(*outcome->downtimes));
    vec_release(&rows);
    for (uint32_t i = 0; i < outcome->downtime_count; i++) {
        add_gain(outcome, &outcome->downtimes[i]);
    }
}
