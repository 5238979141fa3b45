/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Compares the work of programs after the faults with that of the run without faults.
 *
 * The usual rate of some work is the highest at any similar node, so a new leader is compared with
 * the old one. Nodes are similar if they are in one group, or if both have a role. Work is extra in
 * a quarter of the time if it exceeds three times the usual rate. Extra work in two quarters is a
 * suspicion. It lasts if three quarters have it, including the last. Log lines without an error
 * only describe a loop, and all other extra work counts as large.
 *
 * Lasting work is no failure by itself. It becomes one if the mitigation ends it at all similar
 * nodes. The work of a replica's catch-up is finite, although less load ends it sooner. A replica
 * that stays behind is a failure, unless as many replicas lag without faults, by a similar time.
 *
 * Example: n1 connects to n2 every 3 s, and no member reconnects without faults. After 20 s of less
 * load, none does, so this was a loop. If n1 had logged "n3 is unreachable" instead, less load
 * would not have ended that. */
#include "analysis/recovery/loop_rule.h"

#include "sim/base/node_set.h"
#include "sim/base/order.h"
#include "sim/spec/verdict.h"

#define OFTEN_PERCENT 25

static uint64_t rate_of(uint64_t amount, int64_t ns)
{
    return (uint64_t)((unsigned __int128)amount * 1000 * NS_PER_S / (uint64_t)ns);
}

uint64_t loop_rule_rate(const struct result_work *row)
{
    return rate_of(row->quarters[1] + row->quarters[2] + row->quarters[3], 3 * row->quarter_ns);
}

static bool are_similar(struct work_node one, struct work_node other)
{
    return one.group == other.group || (one.has_role && other.has_role);
}

static uint64_t highest_rate(const struct vec *work, enum run_arm arm,
                             const struct work_subject *own)
{
    uint64_t highest = 0;
    for (uint32_t i = 0; i < work->count; i++) {
        const struct result_work *row = vec_at(work, i);
        const struct work_subject *other = &row->subject;
        if (row->arm == arm && other->shape == own->shape && other->kind == own->kind &&
            are_similar(other->node, own->node) && are_similar(other->peer, own->peer)) {
            highest = max_u64(highest, loop_rule_rate(row));
        }
    }
    return highest;
}

static uint64_t extra_rate_min(const struct vec *work, const struct work_subject *subject)
{
    const bool is_bytes = subject->kind == WORK_BYTES || subject->kind == WORK_DISK;
    return max_u64(VERDICT_WORK_FACTOR * highest_rate(work, ARM_CONTROL, subject),
                   is_bytes ? UINT64_C(1000) * VERDICT_WORK_BYTES_PER_S : 0);
}

/* A bit for each quarter with extra work. It is 0 if the work has stopped in the first half. */
static uint32_t extra_quarters(const struct vec *work, const struct result_work *row)
{
    if (row->subject.kind == WORK_LAG || row->quarters[2] + row->quarters[3] == 0) {
        return 0;
    }
    const uint64_t least = extra_rate_min(work, &row->subject);
    uint32_t bits = 0;
    for (uint32_t i = 0; i < RESULT_WORK_QUARTERS; i++) {
        bits |= (uint32_t)(rate_of(row->quarters[i], row->quarter_ns) > least) << i;
    }
    return bits >> 2 != 0 ? bits : 0;
}

bool loop_rule_lasts(const struct vec *work, const struct result_work *row)
{
    const uint32_t bits = row->arm == ARM_DOUBLED ? extra_quarters(work, row) : 0;
    return __builtin_popcount(bits) >= 3 && bits >> 3 != 0;
}

/* A short probe arm could lie between two rounds of a slow loop. */
bool loop_rule_has_ended(const struct vec *work, const struct result_work *row)
{
    int64_t quarter_ns = 0;
    for (uint32_t i = 0; i < work->count; i++) {
        const struct result_work *other = vec_at(work, i);
        quarter_ns = other->arm == ARM_PROBE ? other->quarter_ns : quarter_ns;
    }
    return quarter_ns > 0 &&
           loop_rule_rate(row) >= rate_of(VERDICT_LOOP_FAILURES, 3 * quarter_ns) &&
           2 * highest_rate(work, ARM_PROBE, &row->subject) <= extra_rate_min(work, &row->subject);
}

/* Its lag shrinks throughout the doubled arm, or has ended there. */
static bool has_catch_up(const struct vec *work)
{
    bool has_any = false;
    for (uint32_t i = 0; i < work->count; i++) {
        const struct result_work *row = vec_at(work, i);
        const bool has_ended = row->lag_ms == 0 && 2 * row->quarters[3] < row->quarters[2];
        has_any |= row->arm == ARM_DOUBLED && row->subject.kind == WORK_LAG && !row->is_stuck &&
                   (row->lagging_percent >= 100 - (100 / VERDICT_MILD_ONE_IN) || has_ended);
    }
    return has_any;
}

static bool has_large_work(const struct vec *work, bool must_have_ended)
{
    if (has_catch_up(work)) {
        return false;
    }
    for (uint32_t i = 0; i < work->count; i++) {
        const struct result_work *row = vec_at(work, i);
        if (row->subject.kind != WORK_LINE && loop_rule_lasts(work, row) &&
            (!must_have_ended || loop_rule_has_ended(work, row))) {
            return true;
        }
    }
    return false;
}

bool loop_rule_has_large_work(const struct vec *work)
{
    return has_large_work(work, false);
}

bool loop_rule_has_ended_work(const struct vec *work)
{
    return has_large_work(work, true);
}

/* ------------------------------------------------------------------------------------- replicas */

static struct node_set often_lagging(const struct vec *work, enum run_arm arm)
{
    struct node_set nodes = {{0}};
    for (uint32_t i = 0; i < work->count; i++) {
        const struct result_work *row = vec_at(work, i);
        if (row->arm == arm && row->lagging_percent > OFTEN_PERCENT) {
            node_set_add(&nodes, row->subject.node.index);
        }
    }
    return nodes;
}

/* A store that ships its log in batches always lags, but never by much more than a batch. */
static bool lags_far(const struct vec *work, const struct result_work *row)
{
    uint64_t usual_ms_max = 0;
    for (uint32_t i = 0; i < work->count; i++) {
        const struct result_work *other = vec_at(work, i);
        const bool is_usual = other->arm == ARM_CONTROL && other->subject.kind == WORK_LAG;
        for (uint32_t k = 0; k < RESULT_WORK_BINS && is_usual; k++) {
            usual_ms_max = max_u64(usual_ms_max, other->bins[k]);
        }
    }
    return row->lagging_percent > OFTEN_PERCENT &&
           row->lag_ms > (VERDICT_WORK_FACTOR * usual_ms_max) + (VERDICT_LAG_NS / NS_PER_MS);
}

/* The members may have changed their roles, so only their number counts. */
bool loop_rule_has_lag(const struct vec *work, enum run_arm arm)
{
    for (uint32_t i = 0; i < work->count; i++) {
        const struct result_work *row = vec_at(work, i);
        if (row->arm == arm && lags_far(work, row)) {
            return true;
        }
    }
    const struct node_set own = often_lagging(work, arm);
    const struct node_set usual = often_lagging(work, ARM_CONTROL);
    return node_set_count(&own) > node_set_count(&usual);
}

const struct result_work *loop_rule_stuck_replica(const struct vec *work, enum run_arm arm)
{
    const struct node_set usual = often_lagging(work, ARM_CONTROL);
    for (uint32_t i = 0; i < work->count; i++) {
        const struct result_work *row = vec_at(work, i);
        if (row->arm == arm && row->is_stuck &&
            (!node_set_has(&usual, row->subject.node.index) || lags_far(work, row))) {
            return loop_rule_has_lag(work, arm) ? row : NULL;
        }
    }
    return NULL;
}

bool loop_rule_suspects(const struct vec *work, enum run_arm arm)
{
    for (uint32_t i = 0; i < work->count; i++) {
        const struct result_work *row = vec_at(work, i);
        if (row->arm == arm && row->subject.kind != WORK_LINE &&
            __builtin_popcount(extra_quarters(work, row)) >= 2) {
            return true;
        }
    }
    return loop_rule_has_lag(work, arm);
}

const struct result_work *loop_rule_row(const struct vec *work, enum run_arm arm,
                                        const struct work_subject *subject)
{
    static const struct result_work none = {.quarter_ns = 1};
    for (uint32_t i = 0; i < work->count; i++) {
        const struct result_work *row = vec_at(work, i);
        if (row->arm == arm && row->subject.kind == subject->kind &&
            row->subject.shape == subject->shape &&
            row->subject.node.index == subject->node.index &&
            row->subject.peer.index == subject->peer.index) {
            return row;
        }
    }
    return &none;
}

/* What a reconnect costs shows in the bytes between the two nodes. */
static uint64_t cost_in(const struct vec *work, enum run_arm arm,
                        const struct work_subject *subject)
{
    const struct work_subject there = {WORK_BYTES, subject->node, subject->peer, .shape = 0};
    const struct work_subject back = {WORK_BYTES, subject->peer, subject->node, .shape = 0};
    return subject->kind != WORK_CONNECTIONS ? loop_rule_rate(loop_rule_row(work, arm, subject))
                                             : loop_rule_rate(loop_rule_row(work, arm, &there)) +
                                                   loop_rule_rate(loop_rule_row(work, arm, &back));
}

/* Callers that time out also reconnect and log errors, so a retry storm has such work as well. */
bool loop_rule_outweighs_retries(const struct vec *work, const struct result_work *row,
                                 double factor)
{
    const struct work_subject *subject = &row->subject;
    const bool has_rounds = subject->kind != WORK_LINE && subject->kind != WORK_ERROR_LINE &&
                            loop_rule_rate(row) < UINT64_C(1000) * LOOP_ROUNDS_PER_S_MAX;
    return has_rounds && (double)cost_in(work, ARM_DOUBLED, subject) >
                             factor * (double)cost_in(work, ARM_CONTROL, subject);
}
