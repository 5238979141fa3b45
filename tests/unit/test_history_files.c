/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Seeded random kv and log histories, written as EDN, read back, and compared with an exhaustive
 * checker. That checker shares no code with the real one: its store is one C string. In a log each
 * record is two characters, a letter for the offset and a digit for the value. */
#include "analysis/history/jepsen.h"
#include "analysis/history/linearizability.h"
#include "analysis/history/offsets.h"
#include "sim/base/rng.h"
#include "tests/unit/harness.h"

#include <string.h>

#define OPERATIONS 7U
#define ROUNDS     4000U

enum kind { GET, PUT, APPEND, SEND, POLL, POLL_FROM };

struct string {
    char bytes[4 * OPERATIONS + 4];
};

struct operation {
    enum kind kind;
    enum sq_outcome outcome;
    uint32_t start;
    uint32_t finish;
    char from;           /* of POLL_FROM */
    struct string value; /* the argument or the result */
};

struct history {
    enum jepsen_model model;
    struct operation operations[OPERATIONS];
};

static void append(struct string *string, const char *tail)
{
    const size_t length = strlen(string->bytes);
    snprintf(string->bytes + length, sizeof(string->bytes) - length, "%s", tail);
}

/* The records from this offset on. */
static const char *records_from(const struct string *log, char offset)
{
    const char *at = log->bytes;
    while (*at != '\0' && *at < offset) {
        at += 2;
    }
    return at;
}

/* False if a store in this state cannot give the operation's result. */
static bool apply(const struct operation *operation, struct string *store)
{
    const char *value = operation->value.bytes;
    switch (operation->kind) {
    case GET:
        return strcmp(store->bytes, value) == 0;
    case PUT:
        *store = operation->value;
        return true;
    case POLL:
        return strstr(store->bytes, value) != NULL;
    case POLL_FROM:
        return strcmp(records_from(store, operation->from), value) == 0;
    case SEND:
        if (*records_from(store, value[0]) != '\0') {
            return false;
        }
        break;
    case APPEND:
        break;
    }
    append(store, value);
    return true;
}

/* `left` has a bit for each operation that is not ordered yet. */
// NOLINTNEXTLINE(misc-no-recursion): the depth is at most OPERATIONS
static bool has_order(const struct history *history, uint32_t left, const struct string *store)
{
    uint32_t deadline = UINT32_MAX;
    for (uint32_t i = 0; i < OPERATIONS; i++) {
        const struct operation *operation = &history->operations[i];
        if ((left >> i & 1) != 0 && operation->outcome == SQ_OUTCOME_OK &&
            operation->finish < deadline) {
            deadline = operation->finish;
        }
    }
    bool is_found = deadline == UINT32_MAX;
    for (uint32_t i = 0; i < OPERATIONS && !is_found; i++) {
        const struct operation *next = &history->operations[i];
        struct string after = *store;
        is_found = (left >> i & 1) != 0 && next->outcome != SQ_OUTCOME_FAIL &&
                   next->start < deadline && apply(next, &after) &&
                   has_order(history, left & ~(1U << i), &after);
    }
    return is_found;
}

/* The client of an unacknowledged send has no offset. Any offset will do, so take a polled one. */
static void adopt_polled_offsets(struct history *history)
{
    for (uint32_t i = 0; i < OPERATIONS; i++) {
        struct operation *send = &history->operations[i];
        for (uint32_t j = 0;
             send->kind == SEND && send->outcome == SQ_OUTCOME_INFO && j < OPERATIONS; j++) {
            const struct operation *poll = &history->operations[j];
            const char *found = strchr(poll->value.bytes, send->value.bytes[1]);
            if (poll->kind != SEND && poll->outcome == SQ_OUTCOME_OK && found != NULL) {
                send->value.bytes[0] = found[-1];
            }
        }
    }
}

/* The strings repeat and concatenate ambiguously on purpose. */
static void choose_kv(struct operation *operation, const struct string *store, struct rng *rng)
{
    static const char *const strings[] = {"a", "b", "ab", "ba", "c", ""};
    static const enum kind kinds[] = {GET, GET, PUT, APPEND, APPEND};
    operation->kind = kinds[rng_below(rng, 5)];
    append(&operation->value, operation->kind == GET ? store->bytes : strings[rng_below(rng, 6)]);
}

static void choose_log(struct operation *operation, uint32_t index, const struct string *store,
                       struct rng *rng)
{
    static const enum kind kinds[] = {SEND, SEND, POLL, POLL_FROM};
    operation->kind = kinds[rng_below(rng, 4)];
    if (operation->kind == SEND) {
        operation->value.bytes[0] = (char)('A' + 3 * index + rng_below(rng, 3));
        operation->value.bytes[1] = (char)('0' + index);
    } else {
        operation->from = (char)('A' + rng_below(rng, 2 * index + 1));
        append(&operation->value, records_from(store, operation->from));
    }
}

/* Changes an offset, or swaps or removes a part of a value. */
static void damage(struct operation *operation, bool is_log, struct rng *rng)
{
    char *bytes = operation->value.bytes;
    const size_t width = is_log ? 2 : 1;
    const size_t count = strlen(bytes) / width;
    const uint64_t way = rng_below(rng, 3);
    if (count == 0) {
        return;
    }
    char *at = bytes + width * rng_below(rng, count);
    if (operation->kind == SEND || way == 0) {
        *at = (char)(is_log ? 'A' + rng_below(rng, 20) : 'a' + rng_below(rng, 3));
    } else if (way == 1) {
        memmove(at, at + width, strlen(at + width) + 1);
    } else {
        for (size_t i = 0; i < width; i++) {
            const char other = bytes[i];
            bytes[i] = at[i];
            at[i] = other;
        }
    }
}

/* A correct store executes operation i at time 8 * (i + 3). Most histories are then damaged. */
static void generate(struct history *history, struct rng *rng)
{
    static const enum sq_outcome rare[] = {SQ_OUTCOME_INFO, SQ_OUTCOME_INFO, SQ_OUTCOME_FAIL};
    struct string store = {""};
    for (uint32_t i = 0; i < OPERATIONS; i++) {
        struct operation *operation = &history->operations[i];
        const uint64_t fate = rng_below(rng, 12);
        operation->outcome = fate < 3 ? rare[fate] : SQ_OUTCOME_OK;
        operation->start = 8 * (i + 2 - (uint32_t)rng_below(rng, 3)) + i;
        operation->finish = 8 * (i + 3 + (uint32_t)rng_below(rng, 2)) + i;
        if (history->model == JEPSEN_KV) {
            choose_kv(operation, &store, rng);
        } else {
            choose_log(operation, i, &store, rng);
        }
        if (fate != 1 && fate != 2) {
            CHECK(apply(operation, &store));
        }
    }
    for (uint64_t count = rng_below(rng, 5); count > 0; count--) {
        damage(&history->operations[rng_below(rng, OPERATIONS)], history->model == JEPSEN_LOG, rng);
    }
    adopt_polled_offsets(history);
}

static void write_request(struct text *text, const struct operation *operation, bool is_ok)
{
    const char *value = operation->value.bytes;
    if (operation->kind <= APPEND) {
        static const char *const names[] = {"get", "put", "append"};
        text_printf(text, ":f :%s :key 1 :value \"%s\"", names[operation->kind],
                    is_ok || operation->kind != GET ? value : "");
    } else if (operation->kind == SEND && is_ok) {
        text_printf(text, ":f :send :value [[:send 1 [%d %c]]]", value[0] - 'A', value[1]);
    } else if (operation->kind == SEND) {
        text_printf(text, ":f :send :value [[:send 1 %c]]", value[1]);
    } else {
        text_add(text, ":f :poll :value [[:poll {1 [");
        for (; is_ok && *value != '\0'; value += 2) {
            text_printf(text, "[%d %c]", value[0] - 'A', value[1]);
        }
        text_add(text, "]}]]");
    }
    if (operation->kind == POLL_FROM) {
        text_printf(text, " :from %d", operation->from - 'A');
    }
}

static void write_history(struct text *text, const struct history *history)
{
    static const char *const types[] = {[SQ_OUTCOME_OPEN] = "invoke",
                                        [SQ_OUTCOME_OK] = "ok",
                                        [SQ_OUTCOME_FAIL] = "fail",
                                        [SQ_OUTCOME_INFO] = "info"};
    for (uint32_t time = 0; time < 8 * (OPERATIONS + 5); time++) {
        const struct operation *operation = &history->operations[time % 8 % OPERATIONS];
        if (time == operation->start || time == operation->finish) {
            const enum sq_outcome type =
                time == operation->start ? SQ_OUTCOME_OPEN : operation->outcome;
            text_printf(text, "{:process %u :type :%s ", time % 8, types[type]);
            write_request(text, operation, type == SQ_OUTCOME_OK);
            text_add(text, "}\n");
        }
    }
}

static enum finding_verdict check(const struct text *text, enum jepsen_model model)
{
    const struct linearizability_options options = {.step_budget = 100000,
                                                    .initial = OP_HISTORY_NIL};
    struct jepsen_source source = {.text = text_of(text), .size = text->length, .model = model};
    struct op_history op_history;
    struct finding finding;
    struct err err;
    op_history_init(&op_history);
    finding_init(&finding);
    CHECK(jepsen_read(&op_history, &source, &err));
    if (model == JEPSEN_LOG) {
        offsets_renumber(&op_history);
    }
    linearizability_judge(&op_history, &options, &finding);
    const enum finding_verdict verdict = finding.verdict;
    finding_release(&finding);
    op_history_release(&op_history);
    return verdict;
}

static void compare(enum jepsen_model model)
{
    struct text text;
    uint32_t valid = 0;
    uint32_t wrong = 0;
    text_init(&text);
    for (uint32_t seed = 0; seed < ROUNDS; seed++) {
        struct history history = {.model = model};
        struct rng rng = rng_stream(seed, "files", 0, jepsen_model_name(model));
        generate(&history, &rng);
        text_clear(&text);
        write_history(&text, &history);
        const bool is_valid = has_order(&history, (1U << OPERATIONS) - 1, &(struct string){""});
        const enum finding_verdict wanted = is_valid ? FINDING_NONE : FINDING_VIOLATED;
        const enum finding_verdict verdict = check(&text, model);
        valid += is_valid ? 1 : 0;
        if (verdict != wanted && wrong++ == 0) {
            unit_check_equal(verdict, wanted, text_of(&text), __FILE__, __LINE__);
        }
    }
    CHECK_EQUAL(wrong, 0);
    CHECK(valid >= ROUNDS / 4);
    CHECK(valid <= ROUNDS / 4 * 3);
    text_release(&text);
}

TEST(history_files, kv_verdicts_agree_with_the_exhaustive_checker)
{
    compare(JEPSEN_KV);
}

TEST(history_files, sparse_log_verdicts_agree_with_the_exhaustive_checker)
{
    compare(JEPSEN_LOG);
}

/* 12 concurrent appends have 12! orders, but only 2^12 subsets. */
TEST(history_files, appends_that_no_get_observed_do_not_exhaust_the_budget)
{
    struct text text;
    text_init(&text);
    for (int i = 0; i < 24; i++) {
        text_printf(&text, "{:process %d :type :%s :f :append :value \"%c\"}", i % 12,
                    i < 12 ? "invoke" : "ok", 'a' + i % 12);
    }
    text_add(&text,
             "{:process 0 :type :invoke :f :get} {:process 0 :type :ok :f :get :value \"z\"}");
    CHECK_EQUAL(check(&text, JEPSEN_KV), FINDING_VIOLATED);
    text_release(&text);
}
