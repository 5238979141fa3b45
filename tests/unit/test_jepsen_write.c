/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The Jepsen history writer: its output reads back unchanged. */
#include "analysis/history/jepsen_write.h"
#include "sim/base/rng.h"
#include "tests/unit/harness.h"
#include "tests/unit/snapshot.h"

#include <stdlib.h>

#define PROCESSES 4

/* The history as text; the caller frees it. */
static char *written(const struct op_history *op_history, enum jepsen_model model, bool is_json)
{
    char *text = NULL;
    size_t size = 0;
    struct jepsen_target target = {
        .out = open_memstream(&text, &size), .model = model, .is_json = is_json};
    CHECK(target.out != NULL);
    CHECK_EQUAL(jepsen_write(op_history, &target), op_history->operations.count);
    fclose(target.out);
    return text;
}

/* Kinds of steps that each model has. */
static const uint32_t kinds[JEPSEN_MODEL_COUNT][3] = {
    [JEPSEN_REGISTER] = {SQ_STEP_READ, SQ_STEP_WRITE, SQ_STEP_WRITE},
    [JEPSEN_CAS_REGISTER] = {SQ_STEP_READ, SQ_STEP_WRITE, SQ_STEP_COMPARE},
    [JEPSEN_MULTI_REGISTER] = {SQ_STEP_READ, SQ_STEP_WRITE, SQ_STEP_WRITE},
    [JEPSEN_APPEND] = {SQ_STEP_LIST, SQ_STEP_APPEND, SQ_STEP_APPEND},
    [JEPSEN_SET] = {SQ_STEP_LIST, SQ_STEP_INCLUDE, SQ_STEP_INCLUDE},
    [JEPSEN_COUNTER] = {SQ_STEP_READ, SQ_STEP_ADD, SQ_STEP_ADD},
    [JEPSEN_QUEUE] = {SQ_STEP_TAKE, SQ_STEP_APPEND, SQ_STEP_APPEND},
    [JEPSEN_LIST_APPEND] = {SQ_STEP_LIST, SQ_STEP_APPEND, SQ_STEP_APPEND},
    [JEPSEN_RW_REGISTER] = {SQ_STEP_READ, SQ_STEP_WRITE, SQ_STEP_WRITE},
    [JEPSEN_LOG] = {SQ_STEP_LIST, SQ_STEP_APPEND, SQ_STEP_APPEND},
    [JEPSEN_UNIQUE_IDS] = {SQ_STEP_ID, SQ_STEP_ID, SQ_STEP_ID},
};

static void invoke_business(struct op_history *op_history, struct rng *rng)
{
    const int64_t amount = 1 + (int64_t)rng_below(rng, 5);
    if (rng_below(rng, 2) == 0) {
        op_history_add_step(op_history, SQ_STEP_ADD, 1, -amount, (int64_t)rng_below(rng, 2));
        op_history_add_step(op_history, SQ_STEP_ADD, 2, amount, 0);
        return;
    }
    for (int64_t key = 0; key < 3; key++) {
        op_history_add_step(op_history, SQ_STEP_READ, key, 0, 0);
    }
}

static void invoke(struct op_history *op_history, enum jepsen_model model, struct rng *rng,
                   uint32_t process)
{
    const bool has_several = model == JEPSEN_MULTI_REGISTER || model == JEPSEN_LIST_APPEND ||
                             model == JEPSEN_RW_REGISTER;
    const uint64_t count = has_several ? 1 + rng_below(rng, 3) : model == JEPSEN_BANK ? 0 : 1;
    op_history_at(op_history, op_history->operations.count - 1)->process = process;
    if (model == JEPSEN_BANK) {
        invoke_business(op_history, rng);
    }
    for (uint64_t i = 0; i < count; i++) {
        const uint32_t kind = kinds[model][rng_below(rng, 3)];
        const bool is_poll = model == JEPSEN_LOG && kind == SQ_STEP_LIST;
        const bool is_reading = kind == SQ_STEP_READ || kind == SQ_STEP_LIST ||
                                kind == SQ_STEP_TAKE || kind == SQ_STEP_ID;
        const int64_t value = is_reading && !is_poll ? 0 : 1 + (int64_t)rng_below(rng, 99);
        const int64_t other =
            kind == SQ_STEP_COMPARE || is_poll ? 1 + (int64_t)rng_below(rng, 99) : 0;
        const int64_t key =
            model == JEPSEN_UNIQUE_IDS ? OP_HISTORY_NIL : (int64_t)rng_below(rng, 5);
        op_history_add_step(op_history, kind, key, value, other);
    }
}

static void complete(struct op_history *op_history, struct op_history_operation *operation,
                     enum jepsen_model model, struct rng *rng)
{
    for (uint32_t i = 0; i < operation->step_count && operation->outcome == SQ_OUTCOME_OK; i++) {
        struct op_history_step *step = op_history_step_at(op_history, operation, i);
        const int64_t results[] = {7, 8, 9};
        const bool is_list = step->kind == SQ_STEP_LIST;
        const bool is_reading = is_list || step->kind == SQ_STEP_READ ||
                                step->kind == SQ_STEP_TAKE || step->kind == SQ_STEP_ID ||
                                model == JEPSEN_LOG;
        const uint32_t count = is_reading ? (uint32_t)rng_below(rng, is_list ? 4 : 2) : 0;
        const bool is_sum = is_reading && (model == JEPSEN_BANK || model == JEPSEN_COUNTER);
        op_history_set_results(op_history, step, results, is_sum ? 1 : count);
    }
}

/* A random history with outcomes of all kinds. */
static void fill(struct op_history *op_history, enum jepsen_model model, struct rng *rng)
{
    uint32_t open[PROCESSES]; /* operation + 1 */
    uint32_t process[PROCESSES];
    uint32_t next = PROCESSES;
    for (uint32_t i = 0; i < PROCESSES; i++) {
        open[i] = 0;
        process[i] = i;
    }
    for (uint64_t order = 0; order < 40; order++) {
        const uint64_t who = rng_below(rng, PROCESSES);
        if (open[who] == 0) {
            op_history_add(op_history, process[who], order)->invoked = (int64_t)order * 10;
            open[who] = op_history->operations.count;
            invoke(op_history, model, rng, process[who]);
            continue;
        }
        struct op_history_operation *operation = op_history_at(op_history, open[who] - 1);
        operation->outcome = SQ_OUTCOME_OK + (enum sq_outcome)rng_below(rng, 3);
        operation->completed = (int64_t)order * 10;
        complete(op_history, operation, model, rng);
        open[who] = 0;
        if (operation->outcome == SQ_OUTCOME_INFO) {
            process[who] = next++;
        } else {
            operation->finish = order;
        }
    }
}

/* Every operation without its number: what became of it, who asked for what, what was answered. */
static void tell(const struct op_history *op_history, struct text *text)
{
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(op_history, i);
        text_printf(text, "%d %u:", (int)operation->outcome, operation->process);
        for (uint32_t k = 0; k < operation->step_count; k++) {
            text_add(text, " ");
            op_history_print_step(text, op_history, op_history_step_at(op_history, operation, k));
        }
        text_add(text, "\n");
    }
}

static void check_again(const struct op_history *op_history, enum jepsen_model model, bool is_json)
{
    struct op_history again;
    struct text before;
    struct text after;
    struct err err;
    op_history_init(&again);
    text_init(&before);
    text_init(&after);
    char *first = written(op_history, model, is_json);
    struct jepsen_source source = {.text = first, .size = strlen(first), .model = model};
    CHECK(jepsen_read(&again, &source, &err));
    char *second = written(&again, model, is_json);
    CHECK_TEXT(second, first);
    tell(op_history, &before);
    tell(&again, &after);
    CHECK_TEXT(text_of(&after), text_of(&before));
    free(first);
    free(second);
    text_release(&before);
    text_release(&after);
    op_history_release(&again);
}

TEST(jepsen_write, a_history_is_read_back_as_it_was_written)
{
    struct op_history op_history;
    op_history_init(&op_history);
    for (uint32_t i = 0; i < 300; i++) {
        const enum jepsen_model model = (enum jepsen_model)(i % JEPSEN_MODEL_COUNT);
        struct rng rng = rng_stream(i, "", 0, "history");
        if (model != JEPSEN_MUTEX && model != JEPSEN_KV) {
            op_history_clear(&op_history);
            fill(&op_history, model, &rng);
            CHECK(jepsen_tells(&op_history, model));
            check_again(&op_history, model, false);
            check_again(&op_history, model, true);
        }
    }
    op_history_release(&op_history);
}

TEST(jepsen_write, changed_and_cut_histories_are_read_or_refused)
{
    static const char signs[] = "{}[]()#_:\"\\;,\n\0\xff 0-n";
    struct op_history op_history;
    struct op_history again;
    uint32_t counts[2] = {0};
    op_history_init(&op_history);
    op_history_init(&again);
    for (uint32_t i = 0; i < 3000; i++) {
        const enum jepsen_model model = (enum jepsen_model)(i % JEPSEN_MODEL_COUNT);
        struct rng rng = rng_stream(i, "", 0, "damage");
        struct err err;
        if (model == JEPSEN_MUTEX || model == JEPSEN_KV) {
            continue;
        }
        op_history_clear(&op_history);
        op_history_clear(&again);
        fill(&op_history, model, &rng);
        char *text = written(&op_history, model, i % 2 == 0);
        const size_t whole = strlen(text);
        for (uint64_t changes = rng_below(&rng, 4); changes > 0; changes--) {
            const uint64_t at = rng_below(&rng, whole);
            text[at] = signs[rng_below(&rng, sizeof(signs) - 1)];
        }
        const size_t size = rng_below(&rng, 2) == 0 ? whole : rng_below(&rng, whole);
        char *copy = malloc(size + 1); /* so that a sanitizer sees what is read behind it */
        REQUIRE(copy != NULL);
        memcpy(copy + 1, text, size);
        struct jepsen_source source = {.text = copy + 1, .size = size, .model = model};
        const bool is_fine = jepsen_read(&again, &source, &err);
        CHECK(is_fine == (err.code == ERR_NONE) && source.wrong_at <= size);
        counts[is_fine]++;
        free(copy);
        free(text);
    }
    CHECK(counts[0] > 300 && counts[1] > 300);
    op_history_release(&again);
    op_history_release(&op_history);
}

TEST(jepsen_write, records_are_those_of_jepsen)
{
    struct op_history op_history;
    struct err err = {0};
    enum jepsen_model model = JEPSEN_MODEL_COUNT;
    const int64_t seen = 4;
    op_history_init(&op_history);
    op_history_add(&op_history, 2, 0)->invoked = 5;
    struct op_history_step *step =
        op_history_add_step(&op_history, SQ_STEP_READ, op_history_text(&op_history, "b/1"), 0, 0);
    struct op_history_operation *read = op_history_at(&op_history, 0);
    op_history_set_results(&op_history, step, &seen, 1);
    read->outcome = SQ_OUTCOME_OK;
    read->finish = 2;
    read->completed = 9;
    op_history_add(&op_history, 3, 1);
    op_history_add_step(&op_history, SQ_STEP_COMPARE, 7, 6, 0);
    CHECK(jepsen_choose(&op_history, &model, &err));
    CHECK_EQUAL(model, JEPSEN_CAS_REGISTER);
    char *edn = written(&op_history, model, false);
    CHECK_TEXT(edn,
               "{:type :invoke, :f :read, :value [\"b/1\" nil], :process 2, :time 5, :index 0}\n"
               "{:type :invoke, :f :cas, :value [7 [nil 6]], :process 3, :index 1}\n"
               "{:type :ok, :f :read, :value [\"b/1\" 4], :process 2, :time 9, :index 2}\n"
               "{:type :info, :f :cas, :value [7 [nil 6]], :process 3, :index 3}\n");
    free(edn);
    op_history_add_step(&op_history, SQ_STEP_SCAN, 7, 2, 0);
    CHECK(!jepsen_choose(&op_history, &model, &err));
    CHECK_SNAPSHOT(err.text, "'scan ... 7'");
    op_history_release(&op_history);
}

TEST(jepsen_write, an_untouched_account_or_counter_reads_as_zero)
{
    struct op_history op_history;
    op_history_init(&op_history);
    struct op_history_operation *read = op_history_add(&op_history, 0, 0);
    op_history_set_results(&op_history, op_history_add_step(&op_history, SQ_STEP_READ, 7, 0, 0),
                           NULL, 0);
    read->outcome = SQ_OUTCOME_OK;
    read->finish = 1;
    char *bank = written(&op_history, JEPSEN_BANK, false);
    char *counter = written(&op_history, JEPSEN_COUNTER, false);
    CHECK(strstr(bank, ":ok, :f :read, :value {7 0}") != NULL);
    CHECK(strstr(counter, ":ok, :f :read, :value [7 0]") != NULL);
    free(bank);
    free(counter);
    op_history_release(&op_history);
}

TEST(jepsen_write, a_scan_is_told_as_reads_of_what_it_found)
{
    struct op_history op_history;
    struct err err = {0};
    enum jepsen_model model = JEPSEN_MODEL_COUNT;
    const int64_t found[] = {7, 70, 9, 90};
    op_history_init(&op_history);
    struct op_history_operation *scan = op_history_add(&op_history, 2, 0);
    struct op_history_step *step = op_history_add_step(&op_history, SQ_STEP_SCAN, 7, 3, 0);
    op_history_set_results(&op_history, step, found, 4);
    scan->outcome = SQ_OUTCOME_OK;
    scan->finish = 1;
    CHECK(jepsen_choose(&op_history, &model, &err));
    CHECK_EQUAL(model, JEPSEN_RW_REGISTER);
    char *json = written(&op_history, model, true);
    CHECK_TEXT(json, "{\"type\":\"invoke\",\"f\":\"txn\",\"value\":[],\"process\":2,\"index\":0}\n"
                     "{\"type\":\"ok\",\"f\":\"txn\",\"value\":[[\"r\",7,70],[\"r\",9,90]],"
                     "\"process\":2,\"index\":1}\n");
    free(json);
    op_history_release(&op_history);
}
