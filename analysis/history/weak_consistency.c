/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checkers for weak consistency models. For each read they find the writes that it must know: each
 * client's last such write to the key, since earlier ones precede it causally. The observed write
 * must be newer than all of them, so each gets an edge to it. The history passes if no single edge
 * contradicts causality and, except for `causal`, the edges and causality together are acyclic.
 *
 * Causal memory has one order per client. An edge there may extend what a read must know, so edges
 * are added up to a fixed point (the saturation of Bouajjani et al., section 6). A client with at
 * most one read adds none. */
#include "analysis/history/weak_consistency.h"

#include "analysis/history/causality.h"
#include "analysis/history/element_registers.h"
#include "sim/base/base.h"

#include <string.h>

#define NONE CAUSALITY_NONE
/* Steps times clients that write, for the orders of causal memory. About ten seconds. */
#define WORDS_MAX (UINT64_C(1) << 30)

static const struct {
    const char *name;
    const char *cycle;
} rows[WEAK_CONSISTENCY_COUNT] = {
#define ROW(symbol, name, cycle) {name, cycle},
    WEAK_CONSISTENCY_MAP(ROW)
#undef ROW
};

const char *weak_consistency_name(enum weak_consistency_promise promise)
{
    ASSERT(promise < WEAK_CONSISTENCY_COUNT);
    return rows[promise].name;
}

bool weak_consistency_find(const char *name, enum weak_consistency_promise *promise)
{
    for (uint32_t i = 0; i < WEAK_CONSISTENCY_COUNT; i++) {
        if (strcmp(rows[i].name, name) == 0) {
            *promise = (enum weak_consistency_promise)i;
            return true;
        }
    }
    return false;
}

struct judgement {
    struct causality causality;
    struct finding *finding;
    enum weak_consistency_promise promise;
    bool is_held; /* the read had something to know */
    bool is_new;  /* causal memory: there is a new edge */
};

static void violate(struct judgement *judgement, const char *anomaly)
{
    judgement->finding->verdict = FINDING_VIOLATED;
    judgement->finding->anomaly = anomaly;
    judgement->finding->breaks = rows[judgement->promise].name;
}

static bool is_violated(const struct judgement *judgement)
{
    return judgement->finding->verdict == FINDING_VIOLATED;
}

static void tell_miss(struct judgement *judgement, uint32_t reader, uint32_t write)
{
    const struct causality *causality = &judgement->causality;
    const uint32_t nodes[] = {write, causality->nodes[reader].source, reader};
    causality_print_miss(&judgement->finding->text, causality, reader, write);
    for (uint32_t i = 0; i < ARRAY_COUNT(nodes); i++) {
        if (nodes[i] != NONE) {
            finding_add(judgement->finding, causality->nodes[nodes[i]].operation);
        }
    }
}

/* The name of the pattern by which one read violates a causal model. Other models have none. */
static const char *pattern_of(const struct judgement *judgement, bool has_source)
{
    if (rows[judgement->promise].cycle == NULL) {
        return NULL;
    }
    if (judgement->promise == WEAK_CONSISTENCY_CAUSAL_MEMORY) {
        return has_source ? "CyclicHB" : "WriteHBInitRead";
    }
    return has_source ? "WriteCORead" : "WriteCOInitRead";
}

/* The read has to know this write to its key. */
static void hold(struct judgement *judgement, uint32_t reader, uint32_t write)
{
    struct causality *causality = &judgement->causality;
    const uint32_t source = causality->nodes[reader].source;
    judgement->is_held = true;
    if (write == source || is_violated(judgement)) {
        return;
    }
    if (source == NONE || causality_knows(causality, write, source)) {
        violate(judgement, pattern_of(judgement, source != NONE));
        tell_miss(judgement, reader, write);
        text_add(&judgement->finding->text, source != NONE ? ", which is older" : "");
    } else if (judgement->promise != WEAK_CONSISTENCY_CAUSAL &&
               !causality_knows(causality, source, write)) {
        causality_link(causality, &(struct causality_edge){write, source, reader, NONE});
        judgement->is_new = true;
    }
}

/* Compares the read with each client's last write to its key, among the first nodes that `known`
 * counts. */
static void hold_known(struct judgement *judgement, uint32_t reader, const uint32_t *known)
{
    const struct causality *causality = &judgement->causality;
    const struct causality_shelf *writes = &causality->writes;
    const uint32_t key = causality->nodes[reader].key;
    for (uint32_t i = writes->starts[key]; i < writes->starts[key + 1]; i = writes->ends[i]) {
        const struct causality_session *session = causality_session_of(causality, writes->nodes[i]);
        const uint32_t write =
            causality_last(writes, i, writes->ends[i], session->first + known[session->column]);
        if (write != NONE) {
            hold(judgement, reader, write);
        }
    }
}

/* ------------------------------------------------------------------------------------- sessions */

static void know(const struct causality *causality, uint32_t *known, uint32_t write)
{
    const struct causality_session *session = causality_session_of(causality, write);
    const uint32_t count = write - session->first + 1;
    known[session->column] = count > known[session->column] ? count : known[session->column];
}

/* Read your writes, and PRAM: `known` grows with each session. */
static void follow_session(struct judgement *judgement, const struct causality_session *session,
                           uint32_t *known)
{
    const struct causality *causality = &judgement->causality;
    memset(known, 0, causality->columns * sizeof(*known));
    for (uint32_t i = session->first; i < session->first + session->count; i++) {
        const struct causality_node *node = &causality->nodes[i];
        if (node->is_write) {
            know(causality, known, i);
            continue;
        }
        if (judgement->promise == WEAK_CONSISTENCY_PRAM && node->source != NONE) {
            know(causality, known, node->source);
        }
        judgement->is_held = false;
        hold_known(judgement, i, known);
        judgement->finding->compared += judgement->is_held ? 1 : 0;
    }
}

/* Compares the read with the client's previous read of the key. The same rule has already covered
 * the earlier reads. */
static void hold_seen(struct judgement *judgement, uint32_t reader)
{
    const struct causality *causality = &judgement->causality;
    const uint32_t before =
        causality_before(causality, &causality->reads, causality->nodes[reader].key, reader);
    if (before != NONE && causality->nodes[before].source != NONE) {
        hold(judgement, reader, causality->nodes[before].source);
    }
}

/* The operation of the read sees `write` as well. */
static void hold_beside(struct judgement *judgement, uint32_t reader, uint32_t write)
{
    const struct causality *causality = &judgement->causality;
    const uint32_t key = causality->nodes[reader].key;
    if (judgement->promise == WEAK_CONSISTENCY_MONOTONIC_WRITES) {
        const uint32_t earlier = causality_before(causality, &causality->writes, key, write);
        if (earlier != NONE) {
            hold(judgement, reader, earlier);
        }
        return;
    }
    uint32_t told = NONE;
    for (uint32_t read = causality_before(causality, &causality->reads, key, write); read != NONE;
         read = causality_before(causality, &causality->reads, key, read)) {
        const uint32_t source = causality->nodes[read].source;
        if (source != NONE && source != told) {
            hold(judgement, reader, source);
        }
        told = source;
    }
}

static void hold_all_beside(struct judgement *judgement, uint32_t reader)
{
    const struct causality *causality = &judgement->causality;
    const struct causality_node *node = &causality->nodes[reader];
    uint32_t first = reader;
    while (first > 0 && causality->nodes[first - 1].operation == node->operation) {
        first--;
    }
    for (uint32_t i = first;
         i < causality->count && causality->nodes[i].operation == node->operation; i++) {
        if (i != reader && causality->nodes[i].source != NONE) {
            hold_beside(judgement, reader, causality->nodes[i].source);
        }
    }
}

/* ---------------------------------------------------------------------------------------- whole */

static void hold_reads(struct judgement *judgement)
{
    struct causality *causality = &judgement->causality;
    for (uint32_t i = 0; i < causality->count; i++) {
        judgement->is_held = false;
        if (causality->nodes[i].is_write) {
            continue;
        }
        if (judgement->promise == WEAK_CONSISTENCY_MONOTONIC_READS) {
            hold_seen(judgement, i);
        } else if (judgement->promise == WEAK_CONSISTENCY_MONOTONIC_WRITES ||
                   judgement->promise == WEAK_CONSISTENCY_WRITES_FOLLOW_READS) {
            hold_all_beside(judgement, i);
        } else {
            hold_known(judgement, i, causality_row(causality, i));
        }
        judgement->finding->compared += judgement->is_held ? 1 : 0;
    }
}

static void hold_sessions(struct judgement *judgement)
{
    struct causality *causality = &judgement->causality;
    uint32_t *known = arena_alloc_array(&causality->arena, causality->columns, sizeof(*known));
    for (uint32_t i = 0; i < causality->sessions.count; i++) {
        follow_session(judgement, vec_at(&causality->sessions, i), known);
    }
}

static void tell_cycle(struct judgement *judgement, const char *anomaly)
{
    violate(judgement, anomaly);
    causality_tell_cycle(&judgement->causality, judgement->finding);
}

static void doubt(struct judgement *judgement, const char *why)
{
    judgement->finding->verdict = FINDING_UNKNOWN;
    text_add(&judgement->finding->text, why);
}

/* Adds edges for the reads of one client until there is no new one. */
static void saturate(struct judgement *judgement, const struct causality_session *session)
{
    struct causality *causality = &judgement->causality;
    const uint64_t words = (uint64_t)causality->count * (causality->columns + 1);
    bool is_first = true;
    do {
        judgement->is_new = false;
        for (uint32_t i = session->first; i < session->first + session->count; i++) {
            if (!causality->nodes[i].is_write) {
                hold_known(judgement, i, causality_row(causality, i));
            }
        }
        if (is_violated(judgement) || (!judgement->is_new && is_first)) {
            return;
        }
        is_first = false;
        if (!causality_sort(causality)) {
            tell_cycle(judgement, "CyclicHB");
            return;
        }
        (void)causality_tick(causality);
        judgement->finding->spent += words;
    } while (judgement->is_new && judgement->finding->spent < WORDS_MAX);
    if (judgement->is_new) {
        doubt(judgement, "concurrent writes have too many possible orders to check");
        return;
    }
    causality_unlink(causality);
    (void)causality_sort(causality);
    (void)causality_tick(causality);
}

static void judge_memory(struct judgement *judgement)
{
    const struct causality *causality = &judgement->causality;
    for (uint32_t i = 0;
         i < causality->sessions.count && judgement->finding->verdict == FINDING_NONE; i++) {
        const struct causality_session *session = vec_at(&causality->sessions, i);
        if (session->count > 1) {
            saturate(judgement, session);
        }
    }
}

/* A read of a value that was never written, or was rolled back, is wrong in any order. */
static bool has_phantoms(struct judgement *judgement)
{
    static const enum anomaly phantoms[] = {ANOMALY_THIN_AIR, ANOMALY_G1A, ANOMALY_FUTURE};
    for (uint32_t i = 0; i < ARRAY_COUNT(phantoms); i++) {
        const struct anomaly_case *found = &judgement->causality.anomalies.cases[phantoms[i]];
        if (found->count > 0) {
            violate(judgement, i == 0 ? "ThinAirRead" : anomaly_name(phantoms[i]));
            text_add(&judgement->finding->text, text_of(&found->text));
            for (uint32_t j = 0; j < found->operation_count; j++) {
                finding_add(judgement->finding, found->operations[j]);
            }
            return true;
        }
    }
    return false;
}

static void judge(struct judgement *judgement)
{
    struct causality *causality = &judgement->causality;
    const enum weak_consistency_promise promise = judgement->promise;
    if (has_phantoms(judgement)) {
        return;
    }
    if (!causality_sort(causality)) {
        tell_cycle(judgement, "CyclicCO");
        return;
    }
    if (!causality_tick(causality)) {
        doubt(judgement, "the history has too many operations and clients to check");
        return;
    }
    if (promise == WEAK_CONSISTENCY_READ_YOUR_WRITES || promise == WEAK_CONSISTENCY_PRAM) {
        hold_sessions(judgement);
    } else if (promise == WEAK_CONSISTENCY_CAUSAL_MEMORY) {
        judgement->promise =
            WEAK_CONSISTENCY_CAUSAL; /* which it implies, and which every single read needs */
        hold_reads(judgement);
        judgement->promise = promise;
        if (!is_violated(judgement)) {
            judge_memory(judgement);
        }
    } else {
        hold_reads(judgement);
    }
    if (judgement->finding->verdict == FINDING_NONE && !causality_sort(causality)) {
        tell_cycle(judgement, rows[promise].cycle);
    }
}

static void judge_registers(const struct op_history *op_history,
                            enum weak_consistency_promise promise, struct finding *finding)
{
    struct judgement judgement = {.finding = finding, .promise = promise};
    causality_init(&judgement.causality, op_history);
    judge(&judgement);
    if (finding->verdict == FINDING_NONE && judgement.causality.versions.unclear.length > 0) {
        doubt(&judgement, text_of(&judgement.causality.versions.unclear));
    }
    finding->breaks = finding->verdict == FINDING_VIOLATED ? rows[promise].name : NULL;
    causality_release(&judgement.causality);
}

void weak_consistency_judge(const struct op_history *op_history,
                            enum weak_consistency_promise promise, struct finding *finding)
{
    ASSERT(promise < WEAK_CONSISTENCY_COUNT);
    if (!element_registers_is_needed(op_history)) {
        judge_registers(op_history, promise, finding);
        return;
    }
    struct op_history apart;
    op_history_init(&apart);
    element_registers_make(op_history, &apart);
    judge_registers(&apart, promise, finding);
    op_history_release(&apart);
}
