/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The test uses only the basic operations of IEEE 754, one per statement where they could be fused.
 * Its result is therefore the same on every host. */
#include "analysis/measure/kind_recovery.h"

#include "sim/base/base.h"
#include "sim/base/order.h"

#include <inttypes.h>

#define MILLION          1000000
#define FINAL_OPERATIONS 10
#define KIND_OUTAGE      2 /* more than one in this many operations of the kind fail */
#define COMMON_OUTAGE    4 /* likewise of all operations */

_Static_assert(OPERATION_KIND_COUNT == RESULT_KINDS, "struct result_kinds counts every kind");

static enum operation_kind kind_of_step(uint32_t kind)
{
    switch (kind) {
    case SQ_STEP_READ:
    case SQ_STEP_LIST:
    case SQ_STEP_GET:
        return OPERATION_READ;
    case SQ_STEP_SCAN:
        return OPERATION_SCAN;
    case SQ_STEP_COMPARE:
        return OPERATION_COMPARE;
    case SQ_STEP_TAKE:
    case SQ_STEP_DELETE:
    case SQ_STEP_COMPACT:
        return OPERATION_REMOVAL;
    case SQ_STEP_WATCH:
    case SQ_STEP_POLL:
    case SQ_STEP_PROGRESS:
    case SQ_STEP_CANCEL:
        return OPERATION_WATCH;
    case SQ_STEP_GRANT:
    case SQ_STEP_RENEW:
    case SQ_STEP_REVOKE:
        return OPERATION_LEASE;
    case SQ_STEP_LOCK:
        return OPERATION_LOCK;
    default:
        return OPERATION_WRITE;
    }
}

enum operation_kind operation_kind_of(const struct sq_operation *operation)
{
    enum operation_kind kind = operation->kind == SQ_KV_UPDATE ? OPERATION_WRITE : OPERATION_READ;
    for (uint32_t i = 0; i < operation->step_count && kind == OPERATION_READ; i++) {
        kind = kind_of_step(operation->steps[i].kind);
    }
    return kind;
}

const char *operation_kind_name(enum operation_kind kind)
{
    static const char *const names[OPERATION_KIND_COUNT] = {
        [OPERATION_READ] = "reads",           [OPERATION_WRITE] = "writes",
        [OPERATION_SCAN] = "scans",           [OPERATION_COMPARE] = "compare-and-sets",
        [OPERATION_REMOVAL] = "removals",     [OPERATION_WATCH] = "watch requests",
        [OPERATION_LEASE] = "lease requests", [OPERATION_LOCK] = "lock requests",
    };
    ASSERT(kind < OPERATION_KIND_COUNT);
    return names[kind];
}

static void add_window(struct kind_count *count, const struct kind_span *span,
                       enum operation_kind kind, int64_t window)
{
    const struct result_kinds *kinds =
        (const void *)((const char *)span->first + (size_t)window * span->stride);
    count->judged += kinds->judged[kind];
    count->good += kinds->good[kind];
}

static struct kind_count count_of(const struct kind_span *span, enum operation_kind kind)
{
    struct kind_count count = {0};
    for (int64_t window = span->from; window < span->until; window++) {
        add_window(&count, span, kind, window);
    }
    return count;
}

/* Sums the hypergeometric probabilities of at most, and of more than, `count.good` successes. Both
 * sums are relative to the probability of exactly that number. */
bool kind_recovery_is_short(const struct kind_question *question, struct kind_count count,
                            struct kind_count baseline)
{
    const int64_t required =
        (int64_t)(((__int128)baseline.good * question->ratio_millionths + MILLION / 2) / MILLION);
    const int64_t drawn = (int64_t)count.judged;
    const int64_t others = (int64_t)baseline.judged;
    const int64_t seen = (int64_t)count.good;
    const int64_t successes = seen + min_i64(required, others);
    if ((__int128)seen * others >= (__int128)(successes - seen) * drawn) {
        return false;
    }
    double at_most = 1;
    double term = 1;
    for (int64_t k = seen; k > max_i64(0, successes - others); k--) {
        term *= (double)k * (double)(others - successes + k) /
                ((double)(successes - k + 1) * (double)(drawn - k + 1));
        at_most += term;
    }
    const double limit = at_most * (question->significance - 1);
    double more = 0;
    term = 1;
    for (int64_t k = seen; k < min_i64(drawn, successes) && more < limit; k++) {
        term *= (double)(successes - k) * (double)(drawn - k) /
                ((double)(k + 1) * (double)(others - successes + k + 1));
        more += term;
    }
    return more >= limit;
}

/* The number of failures beyond one in `period` operations, times `period`. */
static int64_t excess_of(struct kind_count count, int64_t period)
{
    return period * (int64_t)(count.judged - count.good) - (int64_t)count.judged;
}

/* Sets `window` and `count` if the kind has an outage. */
static void find_outage(const struct kind_question *question, struct kind_recovery *recovery)
{
    struct kind_count count = {0};
    struct kind_count worst = {0};
    int64_t end = question->after.from;
    for (int64_t window = question->after.from; window < question->after.until; window++) {
        add_window(&count, &question->after, recovery->kind, window);
        if (excess_of(count, KIND_OUTAGE) > excess_of(worst, KIND_OUTAGE)) {
            worst = count;
            end = window + 1;
        }
    }
    if (kind_recovery_is_short(question, worst, recovery->baseline)) {
        recovery->window = end;
        recovery->count = worst;
    }
}

static struct kind_recovery judge_kind(const struct kind_question *question,
                                       enum operation_kind kind)
{
    struct kind_recovery recovery = {.kind = kind,
                                     .window = question->after.from,
                                     .baseline = count_of(&question->baseline, kind)};
    struct kind_count last = {0};
    find_outage(question, &recovery);
    for (int64_t window = question->after.until - 1;
         window >= recovery.window &&
         (window >= question->final_from || last.judged < FINAL_OPERATIONS);
         window--) {
        add_window(&last, &question->after, kind, window);
    }
    const bool has_outage = recovery.window > question->after.from;
    const bool has_worked = 2 * recovery.baseline.good >= recovery.baseline.judged;
    if (kind_recovery_is_short(question, last, recovery.baseline)) {
        recovery.state = KIND_FAILED;
        recovery.count = last;
    } else if (last.good == 0 && has_outage) {
        recovery.state = KIND_FAILED;
    } else if (last.good == 0 && last.judged > 0 && has_worked) {
        recovery.state = KIND_UNDECIDED;
        recovery.count = last;
    }
    recovery.has_recovered_kind = recovery.state == KIND_RECOVERED && last.good > 0;
    return recovery;
}

/* Total goodput counts as recovered although its first span begins with some failures. Those are
 * not the outage of one kind. Returns the window after them. */
static int64_t skip_common_outage(const struct kind_question *question)
{
    const struct kind_span *after = &question->after;
    struct kind_count count = {0};
    struct kind_count worst = {0};
    int64_t end = after->from;
    for (int64_t window = after->from; window < min_i64(after->until, after->from + question->hold);
         window++) {
        for (uint32_t kind = 0; kind < OPERATION_KIND_COUNT; kind++) {
            add_window(&count, after, kind, window);
        }
        if (excess_of(count, COMMON_OUTAGE) > excess_of(worst, COMMON_OUTAGE)) {
            worst = count;
            end = window + 1;
        }
    }
    return end;
}

struct kind_recovery kind_recovery_judge(const struct kind_question *asked)
{
    ASSERT(asked->significance > 1);
    struct kind_question question = *asked;
    question.after.from = skip_common_outage(asked);
    const struct kind_recovery fine = {.window = asked->after.from};
    struct kind_recovery worst = {.window = question.after.from};
    bool has_recovered_kind = false;
    uint32_t kind_count = 0;
    for (uint32_t kind = 0; kind < OPERATION_KIND_COUNT; kind++) {
        if (count_of(&question.after, kind).judged == 0) {
            continue;
        }
        const struct kind_recovery own = judge_kind(&question, kind);
        if (own.state != worst.state ? own.state > worst.state : own.window > worst.window) {
            worst = own;
        }
        has_recovered_kind = has_recovered_kind || own.has_recovered_kind;
        kind_count++;
    }
    worst.window = worst.window > question.after.from ? worst.window : fine.window;
    worst.has_recovered_kind = has_recovered_kind;
    return kind_count > 1 ? worst : fine;
}

void kind_recovery_print(const struct kind_recovery *recovery, struct text *text)
{
    text_printf(text,
                "%" PRIu64 " of %" PRIu64 " %s succeeded in time, against %" PRIu64 " of %" PRIu64,
                recovery->count.good, recovery->count.judged, operation_kind_name(recovery->kind),
                recovery->baseline.good, recovery->baseline.judged);
}
