/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The loop is the lasting extra work of the first kind in enum work_kind. Work that the mitigation
 * has ended comes first, and then that of a replica that stayed behind. Two repeated lines of each
 * of its nodes are quoted: the one that follows the longest silence, which begins a round, and one
 * with a probe or an error.
 *
 * Example: "replica-1 reconnects to primary-1 every 2.6 s, and receives 2.5 MB each time".
 * primary-1 begins each round with a line about its output buffer. */
#include "analysis/metastability/loop_cause.h"

#include "analysis/recovery/loop_rule.h"
#include "analysis/recovery/failure_cause.h"
#include "analysis/run/usage_names.h"
#include "sim/spec/cause_note.h"
#include "sim/spec/node_names.h"
#include "sim/spec/verdict.h"

#define ROUNDS_PER_POINT 4 /* of a chart, whose line would otherwise jump between them */

struct loop {
    const struct run_spec *spec;
    const struct vec *work;
    const struct result_work *replica; /* that has stayed behind, or NULL */
    const struct result_work *lead;    /* the extra work, or NULL */
};

static const struct {
    const char *verb;
    const char *quantity;
} words[WORK_KIND_COUNT] = {
    [WORK_RESTARTS] = {"restarts", "restarts per minute"},
    [WORK_ELECTIONS] = {"starts an election", "elections per minute"},
    [WORK_CONNECTIONS] = {"reconnects to", "new connections per minute"},
    [WORK_PROBE] = {"hits the probe", "probe hits per minute"},
    [WORK_ERROR_LINE] = {"logs the same warning or error", "repeated errors per minute"},
    [WORK_BYTES] = {"receives", "kB received per second"},
    [WORK_DISK] = {"writes", "kB written per second"},
    [WORK_LINE] = {"logs the same line", "repeated lines per minute"},
    [WORK_LAG] = {"is", "seconds behind"},
};

static bool involves(const struct result_work *row, sq_node node)
{
    return row->subject.node.index == node || row->subject.peer.index == node;
}

static uint32_t rank_of(const struct loop *loop, const struct result_work *row)
{
    const bool is_of_replica =
        loop->replica != NULL && involves(row, loop->replica->subject.node.index);
    return (((2U * loop_rule_has_ended(loop->work, row)) + is_of_replica + 1) * WORK_KIND_COUNT) -
           row->subject.kind;
}

/* The best lasting work from this kind on, or NULL. */
static const struct result_work *find_work(const struct loop *loop, enum work_kind first)
{
    const struct result_work *best = NULL;
    for (uint32_t i = 0; i < loop->work->count; i++) {
        const struct result_work *row = vec_at(loop->work, i);
        if (row->subject.kind >= first && loop_rule_lasts(loop->work, row) &&
            (best == NULL || rank_of(loop, row) > rank_of(loop, best) ||
             (rank_of(loop, row) == rank_of(loop, best) &&
              loop_rule_rate(row) > loop_rule_rate(best)))) {
            best = row;
        }
    }
    return best;
}

static struct loop loop_of(const struct run_spec *spec, const struct run_result *result)
{
    struct loop loop = {spec, &result->work, loop_rule_stuck_replica(&result->work, ARM_DOUBLED),
                        NULL};
    loop.lead = find_work(&loop, 0);
    return loop;
}

/* ------------------------------------------------------------------------------------ sentences */

static const char *name_of(const struct loop *loop, struct work_node node,
                           char name[SPEC_NODE_NAME_SIZE])
{
    return spec_node_name(loop->spec, &loop->spec->groups[node.group], node.index, name);
}

static void add_size(struct text *out, double bytes)
{
    const double count = bytes / (bytes < 1e6 ? 1e3 : 1e6);
    text_printf(out, "%.*f %s", count < 10, count, bytes < 1e6 ? "kB" : "MB");
}

static void add_period(struct text *out, const struct result_work *row)
{
    const double per_s = (double)loop_rule_rate(row) / 1e3;
    text_printf(out, per_s < LOOP_ROUNDS_PER_S_MAX ? " every %.1f s" : " %.0f times per second",
                per_s < LOOP_ROUNDS_PER_S_MAX ? 1 / per_s : per_s);
}

/* Says nothing if the two nodes exchange about as much without faults. */
static void add_transfer(struct text *out, const struct loop *loop, const struct result_work *row)
{
    const struct work_subject ways[] = {
        {WORK_BYTES, row->subject.node, row->subject.peer, .shape = 0},
        {WORK_BYTES, row->subject.peer, row->subject.node, .shape = 0}};
    const bool sends = loop_rule_rate(loop_rule_row(loop->work, ARM_DOUBLED, &ways[1])) >
                       loop_rule_rate(loop_rule_row(loop->work, ARM_DOUBLED, &ways[0]));
    const uint64_t rate = loop_rule_rate(loop_rule_row(loop->work, ARM_DOUBLED, &ways[sends]));
    const uint64_t usual = loop_rule_rate(loop_rule_row(loop->work, ARM_CONTROL, &ways[sends]));
    if (rate > usual + (usual / VERDICT_CHANGE_ONE_IN) && rate >= 1000 * loop_rule_rate(row)) {
        text_add(out, sends ? ", and sends " : ", and receives ");
        add_size(out, (double)rate / (double)loop_rule_rate(row));
        text_add(out, " each time");
    }
}

static void add_work(struct text *out, const struct loop *loop, const struct result_work *row)
{
    const struct work_subject *subject = &row->subject;
    char name[SPEC_NODE_NAME_SIZE];
    text_printf(out, "%s %s", name_of(loop, subject->node, name), words[subject->kind].verb);
    if (subject->kind == WORK_LAG) {
        text_printf(out, " %.0f s behind, and does not catch up", (double)row->lag_ms / 1e3);
    } else if (subject->kind == WORK_BYTES || subject->kind == WORK_DISK) {
        text_add(out, " ");
        add_size(out, (double)loop_rule_rate(row) / 1e3);
        text_printf(out, " per second %s %s, against ", subject->kind == WORK_DISK ? "to" : "from",
                    subject->kind == WORK_DISK ? "its disk" : name_of(loop, subject->peer, name));
        add_size(out,
                 (double)loop_rule_rate(loop_rule_row(loop->work, ARM_CONTROL, subject)) / 1e3);
        text_add(out, " without faults");
    } else if (subject->kind == WORK_CONNECTIONS) {
        text_printf(out, " %s", name_of(loop, subject->peer, name));
        add_period(out, row);
        add_transfer(out, loop, row);
    } else {
        if (subject->kind == WORK_PROBE) {
            text_printf(out, " '%s'", subject->text);
        }
        add_period(out, row);
    }
}

static void describe(struct text *out, const struct loop *loop)
{
    const struct result_work *probe = find_work(loop, WORK_PROBE);
    const bool has_probe =
        probe != NULL && probe != loop->lead && probe->subject.kind == WORK_PROBE;
    const struct result_work *const rows[] = {loop->lead, has_probe ? probe : NULL, loop->replica};
    const char *separator = "";
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        if (rows[i] != NULL) {
            text_add(out, separator);
            add_work(out, loop, rows[i]);
            separator = ". ";
        }
    }
}

void loop_cause_explain(struct text *out, const struct run_spec *spec,
                        const struct run_result *result)
{
    const struct loop loop = loop_of(spec, result);
    describe(out, &loop);
}

/* ---------------------------------------------------------------------------------------- lines */

static void add_line(const struct loop *loop, const struct result_work *line, const char *verb,
                     struct run_result *result)
{
    struct result_note note = {.kind = NOTE_OUTPUT, .count = 1};
    char name[SPEC_NODE_NAME_SIZE];
    result_copy_text(note.node, sizeof(note.node), name_of(loop, line->subject.node, name));
    (void)snprintf(note.subject, sizeof(note.subject), "%s %s", note.node, verb);
    result_copy_text(note.text, sizeof(note.text), line->subject.text);
    result_add_note(result, &note);
}

static uint32_t weight_of(const struct result_work *line)
{
    return line == NULL ? 0 : line->subject.is_probed ? 2 : line->subject.kind == WORK_ERROR_LINE;
}

static void add_lines(const struct loop *loop, sq_node node, struct run_result *result)
{
    const struct result_work *first = NULL;
    const struct result_work *telling = NULL;
    for (uint32_t i = 0; i < loop->work->count; i++) {
        const struct result_work *row = vec_at(loop->work, i);
        const bool is_line = row->subject.kind == WORK_LINE || row->subject.kind == WORK_ERROR_LINE;
        if (is_line && involves(row, node) && loop_rule_lasts(loop->work, row)) {
            first =
                first == NULL || row->subject.silence_ns > first->subject.silence_ns ? row : first;
            telling = row == loop->lead || weight_of(row) > weight_of(telling) ? row : telling;
        }
    }
    if (first != NULL) {
        add_line(loop, first, "keeps logging", result);
    }
    if (telling != NULL && telling != first) {
        add_line(loop, telling, "also logs", result);
    }
}

/* The other node of the loop, or SQ_NODE_NONE. */
static sq_node find_partner(const struct loop *loop, const struct work_subject *subject)
{
    const struct result_work *best = NULL;
    if (subject->peer.index != subject->node.index) {
        return subject->peer.index;
    }
    for (uint32_t i = 0; i < loop->work->count; i++) {
        const struct result_work *row = vec_at(loop->work, i);
        if (row->subject.node.index != subject->node.index && loop_rule_lasts(loop->work, row) &&
            (best == NULL || rank_of(loop, row) > rank_of(loop, best))) {
            best = row;
        }
    }
    return best != NULL ? best->subject.node.index : SQ_NODE_NONE;
}

/* ---------------------------------------------------------------------------------------- chart */

static void add_gauge(const struct loop *loop, const struct result_work *shown,
                      const struct result_arm *arm, struct run_result *result)
{
    static const char *const labels[ARM_COUNT] = {[ARM_CONTROL] = "without the trigger",
                                                  [ARM_DOUBLED] = "with the trigger",
                                                  [ARM_PROBE] = "with the mitigation"};
    const struct result_work *row = loop_rule_row(loop->work, arm->arm, &shown->subject);
    const enum work_kind kind = shown->subject.kind;
    const int64_t bin_ns = arm->limit_ns / RESULT_WORK_BINS;
    uint32_t width = 2;
    while (width < RESULT_WORK_BINS / 8 &&
           (double)loop_rule_rate(shown) * (double)(width * bin_ns) < ROUNDS_PER_POINT * 1e12) {
        width *= 2;
    }
    struct result_gauge gauge = {.window_ns = width * bin_ns};
    char name[SPEC_NODE_NAME_SIZE];
    (void)snprintf(gauge.name, sizeof(gauge.name), USAGE_GAUGE_LOOP "%.22s: %s",
                   name_of(loop, shown->subject.node, name), words[kind].quantity);
    result_copy_text(gauge.node, sizeof(gauge.node), labels[arm->arm]);
    for (uint32_t at = 0; at < RESULT_WORK_BINS; at += width) {
        double sum = 0;
        for (uint32_t i = at; i < at + width; i++) {
            sum += (double)row->bins[i];
        }
        const double per_s = sum * 1e9 / (double)gauge.window_ns;
        const int64_t value = (int64_t)(kind == WORK_LAG                          ? sum / width
                                        : kind == WORK_BYTES || kind == WORK_DISK ? per_s
                                                                                  : 60e3 * per_s);
        const int64_t t_ns = at * bin_ns;
        const bool is_measured = kind != WORK_LAG || t_ns > loop->spec->limit_ns;
        if (is_measured && result->gauge_windows.count < RESULT_GAUGE_WINDOWS_MAX) {
            vec_append(&result->gauge_windows,
                       &(struct result_gauge_window){result->gauges.count, t_ns, 1, value, value,
                                                     value, value, t_ns});
        }
    }
    vec_append(&result->gauges, &gauge);
}

/* ---------------------------------------------------------------------------------------- cause */

void loop_cause_add(const struct run_spec *spec, double retry_factor, struct run_result *result)
{
    const enum arm_outcome doubled = result_arm_outcome(result, ARM_DOUBLED);
    const struct loop loop = loop_of(spec, result);
    const struct result_work *shown = loop.lead != NULL ? loop.lead : loop.replica;
    /* Without the proof, repeated errors may only be the symptom of a broken service. */
    const bool is_cause = result->is_metastable ||
                          (result->lag.hidden == RESULT_HIDDEN_REPLICA && doubled == ARM_DEGRADED);
    if (shown == NULL || !is_cause) {
        return;
    }
    for (uint32_t i = ARM_CONTROL;
         i < result->arms.count && result->gauges.count < RESULT_GAUGES_MAX; i++) {
        add_gauge(&loop, shown, vec_at(&result->arms, i), result);
    }
    if (retry_factor > 0 && loop.replica == NULL &&
        !loop_rule_outweighs_retries(loop.work, shown, retry_factor)) {
        return; /* this work follows from the retries, which the answer names */
    }
    const struct work_subject *subject = &shown->subject;
    const bool has_peer = subject->peer.index != subject->node.index;
    struct text sentence;
    text_init(&sentence);
    describe(&sentence, &loop);
    failure_cause_remove(result);
    failure_cause_add(
        spec,
        &(struct failure_cause){.form = FORM_LOOP,
                                .group = subject->node.group,
                                .node = subject->node.index,
                                .time_ns = FAILURE_CAUSE_NO_TIME,
                                .peer = has_peer ? spec->groups[subject->peer.group].name : NULL,
                                .loop = text_of(&sentence)},
        result);
    text_release(&sentence);
    add_lines(&loop, find_partner(&loop, subject), result);
    add_lines(&loop, subject->node.index, result);
}
