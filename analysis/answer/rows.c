/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The facts that every summary gives, in the same order. A single configuration has a row for each.
 * A sweep has a column instead, unless the row would be the same in all configurations. */
#include "analysis/answer/answering.h"
#include "analysis/answer/question_build.h"
#include "analysis/check/evidence.h"
#include "analysis/check/names.h"
#include "analysis/figures/crossing.h"
#include "analysis/figures/setting_names.h"
#include "analysis/outcome/tested.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/client_group.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/pod.h"

#include <math.h>
#include <string.h>

struct row_fact {
    const char *row; /* NULL: it does not apply */
    const char *brief;
    bool is_failed;
};

static const char *with_comma(struct arena *arena, const char *list, const char *item)
{
    return list == NULL ? item : arena_printf(arena, "%s, %s", list, item);
}

static struct row_fact requests_of(struct answering *answering, uint32_t index)
{
    const struct outcome_cell *cell = &answering->outcome->cells[index];
    struct arena *arena = answering->arena;
    const char *share = question_percent(arena, (double)cell->ok / (double)cell->offered);
    const char *row = arena_printf(
        arena, "%s of %s succeeded%s", share, answer_count(arena, cell->offered),
        answering->asked->cells[index].spec->warmup_ns > 0 ? " after the warm-up" : "");
    if (cell->attempts > cell->offered) {
        row = arena_printf(arena, "%s, %.2f attempts each", row,
                           (double)cell->attempts / (double)cell->offered);
    }
    if (cell->ok < cell->offered) {
        row = arena_printf(arena, "%s; top error: %s", row, outcome_commonest_error(cell, 1));
    }
    return (struct row_fact){row, share, false};
}

static struct row_fact latency_of(struct answering *answering, uint32_t index)
{
    const struct outcome_cell *cell = &answering->outcome->cells[index];
    struct arena *arena = answering->arena;
    if (!isfinite(cell->p99_s)) {
        return (struct row_fact){"not measured", "-", false};
    }
    const char *median = question_duration(arena, cell->median_s);
    const char *tail = question_duration(arena, cell->p99_s);
    return (struct row_fact){arena_printf(arena, "p50 %s, p99 %s%s", median, tail,
                                          cell->ok < cell->offered ? " (of the successes)" : ""),
                             arena_printf(arena, "%s, %s", median, tail), false};
}

const char *answer_verdicts(struct arena *arena, const struct outcome_cell *cell)
{
    const struct outcome_arms *arms = &cell->arms;
    const char *text = NULL;
    for (uint32_t i = 0; i < OUTCOME_VERDICT_COUNT; i++) {
        const long long count = arms->verdicts[i];
        const bool is_stuck =
            i == OUTCOME_UNDECIDED && arms->stuck == cell->runs - arms->verdicts[OUTCOME_STABLE];
        const char *part = i == OUTCOME_STABLE ? question_duration(arena, arms->recovery_s)
                           : is_stuck          ? "no recovery"
                                               : outcome_verdict_name(i);
        if (count < cell->runs) {
            part = arena_printf(arena, "%s (%lld of %lld)", part, count, (long long)cell->runs);
        }
        text = count > 0 ? with_comma(arena, text, part) : text;
    }
    return text;
}

static struct row_fact recovery_of(struct answering *answering, uint32_t index)
{
    const struct outcome_cell *cell = &answering->outcome->cells[index];
    const struct cell_figures *figures = &answering->figures->cells[index];
    struct arena *arena = answering->arena;
    const char *verdicts = answer_verdicts(arena, cell);
    const bool is_stable = cell->arms.verdicts[OUTCOME_STABLE] == cell->runs;
    if (verdicts != NULL && !is_stable) {
        const char *none =
            cell->arms.stuck > 0 && figures->stuck_s >= 1
                ? arena_printf(arena, "none within %.0f s in %lld of %s; ", floor(figures->stuck_s),
                               (long long)cell->arms.stuck, answer_total(answering, cell->runs))
                : "";
        return (struct row_fact){arena_printf(arena, "%sverdict: %s", none, verdicts), verdicts,
                                 true};
    }
    const long long recovered = verdicts != NULL ? cell->runs : cell->recovered;
    const long long never = verdicts != NULL ? 0 : cell->struck - cell->recovered - cell->unclear;
    if (never > 0) {
        const char *none =
            arena_printf(arena, "none in %lld of %lld", never, (long long)cell->runs);
        return (struct row_fact){arena_printf(arena, "%s runs before their end", none), none,
                                 false};
    }
    if (recovered == 0) {
        return (struct row_fact){cell->struck > 0 ? "not measured" : "no fault to recover from",
                                 "-", false};
    }
    const char *time = verdicts != NULL ? verdicts : question_duration(arena, cell->recovery_s);
    const char *mean = cell->runs > 1
                           ? arena_printf(arena, " (mean of %s)", answer_runs(answering, recovered))
                           : "";
    const char *longer = figures->slow_recoveries > 0 ? "; squall ran for longer to see it" : "";
    return (struct row_fact){arena_printf(arena, "%s after the last fault%s%s", time, mean, longer),
                             time, false};
}

/* Only registers have counts. Other checks also read the data back. */
static struct row_fact uncounted_writes(struct answering *answering, const struct run_spec *spec)
{
    bool has_writes = false;
    bool may_be_checked = false;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        may_be_checked |= crossing_is_of_lost_writes(&spec->thresholds[i]);
    }
    for (uint32_t i = 0; i < spec->load_count; i++) {
        has_writes |= spec_load_writes(&spec->loads[i]);
    }
    for (uint32_t i = 0; i < spec->check_count; i++) {
        may_be_checked |= spec->checks[i].word == SPEC_ALWAYS;
        if (has_writes && (checks_evidence(spec->checks[i].name) & EVIDENCE_READ_BACK) != 0) {
            return (struct row_fact){arena_printf(answering->arena,
                                                  "not counted; the check '%s' reads them back",
                                                  spec->checks[i].name),
                                     "not counted", false};
        }
    }
    const char *text = may_be_checked ? "not counted" : "not checked";
    return (struct row_fact){text, text, false};
}

static struct row_fact writes_of(struct answering *answering, uint32_t index)
{
    const struct outcome_writes *writes = &answering->outcome->cells[index].writes;
    struct arena *arena = answering->arena;
    if (writes->acknowledged == 0) {
        return uncounted_writes(answering, answering->asked->cells[index].spec);
    }
    const bool is_bound = writes->lost > 0 && writes->kept + writes->lost < writes->acknowledged;
    const bool may_be_lost = writes->lost == 0 && writes->missed + writes->corrupt_runs > 0;
    const char *all = answer_count(arena, writes->acknowledged);
    const char *lost =
        names_join_words(arena, is_bound ? "at least" : "", answer_count(arena, writes->lost));
    const struct {
        bool is_shown;
        const char *count;
        const char *words;
    } parts[] = {
        {true, answer_count(arena, writes->kept), "kept"},
        {!may_be_lost, lost, "lost"},
        {writes->missed > 0, answer_count(arena, writes->missed), "missed by a later read"},
        {writes->overwritten > 0, answer_count(arena, writes->overwritten),
         writes->unread == writes->overwritten
             ? "overwritten before any read"
             : arena_printf(arena, "overwritten (%s before any read)",
                            answer_count(arena, writes->unread))},
        {writes->unconfirmed > 0, answer_count(arena, writes->unconfirmed), "unconfirmed"}};
    const char *list = NULL;
    for (uint32_t i = 0; i < ARRAY_COUNT(parts); i++) {
        if (parts[i].is_shown) {
            list = with_comma(arena, list, names_join_words(arena, parts[i].count, parts[i].words));
        }
    }
    const bool is_unknown = writes->lost == 0 && writes->unconfirmed > 0;
    const char *brief =
        !may_be_lost && is_unknown ? arena_printf(arena, "%s unconfirmed", parts[4].count)
        : !may_be_lost             ? lost
        : writes->corrupt_runs > 0 ? "corrupt reads"
                                   : arena_printf(arena, "%s missed", parts[2].count);
    return (struct row_fact){arena_printf(arena, "%s acknowledged: %s", all, list), brief,
                             writes->lost > 0 || may_be_lost};
}

static struct row_fact nodes_of(struct answering *answering, uint32_t index)
{
    const struct outcome *outcome = answering->outcome;
    const struct outcome_cell *cell = &outcome->cells[index];
    struct arena *arena = answering->arena;
    const struct node_set clients = spec_client_nodes(answering->asked->cells[index].spec);
    const bool is_single = cell->nodes.count == 1 + node_set_count(&clients);
    const char *replicas = is_single ? "" : "; replicas not compared";
    bool differ = false;
    const bool has_died = answering->figures->cells[index].has_died;
    for (uint32_t i = 0; i < answering->figures->rows.count && !differ; i++) {
        const struct check_row *row = vec_at(&answering->figures->rows, i);
        const bool compares_replicas =
            check_has(row->name, CHECK_OF_REPLICAS) || strcmp(row->name, SPEC_AGREES_CHECK) == 0;
        if (row->cell == index && compares_replicas) {
            differ = row->violated + row->known > 0;
            replicas = differ                                      ? "; replicas differ"
                       : row->comparisons > 0 && row->unknown == 0 ? "; replicas agree"
                                                                   : replicas;
        }
    }
    if (cell->nodes.count == 0) {
        return (struct row_fact){arena_printf(arena, "not counted%s", replicas), "-", differ};
    }
    const char *up = arena_printf(arena, "%lld of %lld", (long long)cell->nodes.up,
                                  (long long)cell->nodes.count);
    const bool varies = cell->nodes.down_runs > 0 && cell->runs > 1;
    return (struct row_fact){
        arena_printf(arena, "%s up at the end%s%s%s%s", up, varies ? " of the worst run" : "",
                     spec_has_pods(answering->asked->cells[index].spec) ? ", apart from pods" : "",
                     has_died ? "; a process has died" : "", replicas),
        up, differ || has_died};
}

static const struct {
    enum outcome_topic topic;
    const char *title; /* of the column */
    struct row_fact (*of)(struct answering *answering, uint32_t cell);
} columns[] = {{TOPIC_REQUESTS, "success rate", requests_of},
               {TOPIC_LATENCY, "p50, p99 of successes", latency_of},
               {TOPIC_RECOVERY, "time to recover", recovery_of},
               {TOPIC_WRITES, "writes lost", writes_of},
               {TOPIC_NODES, "nodes up", nodes_of}};

static void add_fact(struct answering *answering, uint32_t column)
{
    const struct outcome *outcome = answering->outcome;
    struct arena *arena = answering->arena;
    const enum outcome_topic topic = columns[column].topic;
    struct question_figure *figures =
        arena_alloc_array(arena, outcome->cell_count, sizeof(*figures));
    const char *row = NULL;
    bool is_even = outcome->cell_count == 1 || topic != TOPIC_REQUESTS;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        const struct outcome_cell *cell = &outcome->cells[i];
        if (cell->runs > 0 && (cell->offered > 0 || topic == TOPIC_NODES)) {
            const struct row_fact fact = columns[column].of(answering, i);
            const struct standing standing =
                fact.is_failed || topic == TOPIC_REQUESTS || topic == TOPIC_RECOVERY
                    ? cell->standing
                    : (struct standing){0};
            const char *own = standing_marked(arena, fact.row, standing);
            is_even &= row == NULL || strcmp(row, own) == 0;
            row = own;
            figures[i] = (struct question_figure){
                .text = standing_marked(arena, fact.brief, standing), .value = NAN, .cell = i};
        }
    }
    if (is_even) {
        const bool has_counts = topic == TOPIC_WRITES
                                    ? outcome->cells->writes.acknowledged > 0
                                    : topic == TOPIC_RECOVERY && outcome->cells->struck > 0;
        answering->answer.rows[topic] = row != NULL && has_counts && outcome->cell_count > 1
                                            ? arena_printf(arena, "%s, in each configuration", row)
                                            : row;
    } else if (row != NULL && (topic != TOPIC_LATENCY || !answering->has_latencies)) {
        struct question_metric *metric =
            question_metric(answering->answer.data, arena, QUESTION_DETAIL, columns[column].title);
        metric->is_row = metric->source == QUESTION_DETAIL;
        metric->figures = metric->is_row ? figures : metric->figures;
    }
}

static const char *repetitions_of(struct arena *arena, const struct outcome_finding *finding)
{
    if (finding->spoiled_runs == 0) {
        return "";
    }
    return finding->spoiled_runs == finding->runs
               ? ", so squall checked repetitions with other random choices"
               : arena_printf(arena, ", of which squall repeated %lld with other random choices",
                              (long long)finding->spoiled_runs);
}

static const char *known_bugs_of(struct answering *answering)
{
    const struct outcome_findings *findings = answering->outcome->findings;
    const char *list = NULL;
    for (uint32_t i = 0; i < findings->count; i++) {
        const struct outcome_finding *finding = &findings->items[i];
        if (finding_is_known_bug(finding)) {
            list = arena_printf(
                answering->arena, "%s%s'%s' in %lld of %s%s", list != NULL ? list : "",
                list != NULL ? "; " : "", arena_one_line(answering->arena, finding->signature),
                (long long)finding->runs, answer_total(answering, answering->outcome->runs),
                repetitions_of(answering->arena, finding));
        }
    }
    return list;
}

static const char *faults_of(struct answering *answering, const char *faults)
{
    const struct outcome *outcome = answering->outcome;
    const char *total = answer_total(answering, outcome->runs);
    const long long with_fault = answer_runs_with_faults(outcome);
    if (outcome->runs == 1) {
        return faults;
    }
    return with_fault > 0 && with_fault < outcome->runs
               ? arena_printf(answering->arena, "in %lld of %s: %s", with_fault, total, faults)
               : arena_printf(answering->arena, "in %s: %s", total, faults);
}

/* An estimate and an outage test have their own tables. */
void answer_rows(struct answering *answering)
{
    const struct outcome *outcome = answering->outcome;
    const char **rows = answering->answer.rows;
    rows[TOPIC_KNOWN_BUGS] = known_bugs_of(answering);
    if (outcome->runs == 0 || answering->asked->cells[0].spec->fleet.is_asked ||
        outcome->downtime_count > 0 || answering->outages->case_count > 0) {
        return;
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(columns); i++) {
        add_fact(answering, i);
    }
    /* A run that has died has no counts of its faults, and neither has a migrated one. */
    const bool lacks_counts =
        outcome->fault_count == 0 && answering->asked->cells[0].spec->fault_count > 0;
    rows[TOPIC_FAULTS] = lacks_counts ? "not counted" : "none";
    for (uint32_t i = 0; outcome->tested != NULL && i < outcome->tested->line_count; i++) {
        if (strcmp(outcome->tested->lines[i].topic, outcome_topic_name(TOPIC_FAULTS)) == 0) {
            rows[TOPIC_FAULTS] = faults_of(answering, outcome->tested->lines[i].text);
        }
    }
}
