/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The Jepsen history writer. Invocations and completions have positions in one order. A client
 * timeout has no position, because it implies nothing: it is written at its time, or at the end. */
#include "analysis/history/jepsen_write.h"

#include "analysis/history/jepsen_words.h"
#include "sim/base/base.h"
#include "sim/base/mistakes.h"

#include <inttypes.h>

struct moment {
    uint64_t order; /* of those that gave up: the time */
    uint32_t operation;
    bool is_end;
};

struct writer {
    const struct op_history *op_history;
    const struct jepsen_target *target;
    struct text line;
    uint64_t index;
};

/* --------------------------------------------------------------------------------------- models */

/* An operation that only scans can be written as reads of the keys that it found. */
static bool is_told_as_reads(enum jepsen_model model, const struct op_history *op_history,
                             const struct op_history_operation *operation)
{
    const struct op_history_step *step = op_history_step_at(op_history, operation, 0);
    return step->kind == SQ_STEP_SCAN && operation->step_count == 1 &&
           (model == JEPSEN_RW_REGISTER || model == JEPSEN_MULTI_REGISTER) &&
           *(const int64_t *)vec_at(&op_history->keys, step->key) < OP_HISTORY_TEXTS;
}

static const char *word_of(enum jepsen_model model, const struct op_history_step *step)
{
    const bool is_partial =
        step->kind == SQ_STEP_LIST && model != JEPSEN_LOG && (step->value != 0 || step->other != 0);
    for (const struct jepsen_request *request = jepsen_requests;
         request->name != NULL && !is_partial; request++) {
        if (request->kind == step->kind && (request->models >> model & 1) != 0) {
            return request->name;
        }
    }
    return NULL;
}

/* A transfer takes from one what it gives to another; else a bank is only read. */
static const struct op_history_step *
find_untold_of_bank(const struct op_history *op_history,
                    const struct op_history_operation *operation)
{
    const struct op_history_step *first = op_history_step_at(op_history, operation, 0);
    if (first->kind == SQ_STEP_ADD) {
        const struct op_history_step *second =
            operation->step_count == 2 ? op_history_step_at(op_history, operation, 1) : first;
        const bool is_transfer = second->kind == SQ_STEP_ADD && first->value < 0 &&
                                 second->value == -first->value && second->other == 0;
        return is_transfer ? NULL : first;
    }
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct op_history_step *step = op_history_step_at(op_history, operation, i);
        if (step->kind != SQ_STEP_READ) {
            return step;
        }
    }
    return NULL;
}

/* The first step that the model cannot tell, or NULL. */
static const struct op_history_step *find_untold(const struct op_history *op_history,
                                                 enum jepsen_model model)
{
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(op_history, i);
        if (is_told_as_reads(model, op_history, operation)) {
            continue;
        }
        if (model == JEPSEN_BANK) {
            const struct op_history_step *untold = find_untold_of_bank(op_history, operation);
            if (untold != NULL) {
                return untold;
            }
            continue;
        }
        for (uint32_t k = 0; k < operation->step_count; k++) {
            const struct op_history_step *step = op_history_step_at(op_history, operation, k);
            if (word_of(model, step) == NULL || (k > 0 && !jepsen_has_transactions(model))) {
                return step;
            }
        }
    }
    return NULL;
}

bool jepsen_tells(const struct op_history *op_history, enum jepsen_model model)
{
    return model != JEPSEN_MUTEX && model != JEPSEN_KV && find_untold(op_history, model) == NULL;
}

bool jepsen_choose(const struct op_history *op_history, enum jepsen_model *model, struct err *err)
{
    const struct op_history_step *furthest = NULL; /* where the best of them gives up */
    for (uint32_t i = 0; i < JEPSEN_MODEL_COUNT; i++) {
        if (i == JEPSEN_KV) {
            continue; /* runs have no string values */
        }
        if (i == JEPSEN_MULTI_REGISTER) {
            continue; /* rw-register tells the same, and more judges know it */
        }
        if (jepsen_tells(op_history, (enum jepsen_model)i)) {
            *model = (enum jepsen_model)i;
            return true;
        }
        const struct op_history_step *untold = find_untold(op_history, (enum jepsen_model)i);
        furthest = untold > furthest ? untold : furthest;
    }
    struct text text;
    text_init(&text);
    op_history_print_step(&text, op_history, furthest);
    err_input(err, MISTAKE_UNSUPPORTED_WORKLOAD,
              "no Jepsen model supports all operations of this history: '%.200s'", text_of(&text));
    text_release(&text);
    return false;
}

/* -------------------------------------------------------------------------------------- records */

static void add_word(struct writer *writer, const char *word)
{
    ASSERT(word != NULL);
    text_printf(&writer->line, writer->target->is_json ? "\"%s\"" : ":%s", word);
}

static void add_name(struct writer *writer, const char *name)
{
    const bool is_json = writer->target->is_json;
    text_add(&writer->line, writer->line.length > 1 ? is_json ? "," : ", " : "");
    add_word(writer, name);
    text_add(&writer->line, is_json ? ":" : " ");
}

static void add_gap(struct writer *writer)
{
    text_add(&writer->line, writer->target->is_json ? "," : " ");
}

static void add_value(struct writer *writer, int64_t value)
{
    struct text *line = &writer->line;
    if (value == OP_HISTORY_NIL) {
        text_add(line, writer->target->is_json ? "null" : "nil");
    } else if (value < OP_HISTORY_TEXTS) {
        text_printf(line, "%" PRId64, value);
    } else {
        struct text name;
        text_init(&name);
        op_history_print_value(&name, writer->op_history, value);
        text_add_json(line, text_of(&name));
        text_release(&name);
    }
}

/* Writes the argument or the result of the step. */
static void add_words(struct writer *writer, const struct op_history_step *step, bool is_answer)
{
    struct text *line = &writer->line;
    const bool is_list = step->kind == SQ_STEP_LIST;
    const bool is_sum =
        writer->target->model == JEPSEN_BANK || writer->target->model == JEPSEN_COUNTER;
    if (step->kind == SQ_STEP_COMPARE) {
        text_add(line, "[");
        add_value(writer, step->other == 0 ? OP_HISTORY_NIL : step->other);
        add_gap(writer);
        add_value(writer, step->value);
        text_add(line, "]");
    } else if (!is_list && step->kind != SQ_STEP_READ && step->kind != SQ_STEP_TAKE &&
               step->kind != SQ_STEP_ID) {
        add_value(writer, step->value);
    } else if (is_answer && step->count == 0 && is_sum) {
        add_value(writer, 0); /* Jepsen's checkers reject nil as a balance */
    } else if (!is_answer || (!is_list && step->count == 0)) {
        add_value(writer, OP_HISTORY_NIL);
    } else {
        const int64_t *results = op_history_results(writer->op_history, step);
        text_add(line, is_list ? "[" : "");
        for (uint32_t i = 0; i < step->count; i++) {
            text_add(line, i == 0 ? "" : writer->target->is_json ? "," : " ");
            add_value(writer, results[i]);
        }
        text_add(line, is_list ? "]" : "");
    }
}

static int64_t key_of(const struct writer *writer, const struct op_history_step *step)
{
    return *(const int64_t *)vec_at(&writer->op_history->keys, step->key);
}

/* {from 3, to 5, amount 2} */
static void add_transfer(struct writer *writer, const struct op_history_operation *operation)
{
    struct text *line = &writer->line;
    const struct op_history_step *from = op_history_step_at(writer->op_history, operation, 0);
    text_add(line, "{");
    add_word(writer, "from");
    text_add(line, writer->target->is_json ? ":" : " ");
    add_value(writer, key_of(writer, from));
    add_name(writer, "to");
    add_value(writer, key_of(writer, op_history_step_at(writer->op_history, operation, 1)));
    add_name(writer, "amount");
    add_value(writer, -from->value);
    if (from->other != 1) {
        add_name(writer, "overdraft");
        text_add(line, "true");
    }
    text_add(line, "}");
}

static void add_map_key(struct writer *writer, int64_t key)
{
    const bool is_quoted = writer->target->is_json && key < OP_HISTORY_TEXTS;
    text_add(&writer->line, is_quoted ? "\"" : "");
    add_value(writer, key);
    text_add(&writer->line, is_quoted ? "\":" : writer->target->is_json ? ":" : " ");
}

/* {3 5, 4 6} */
static void add_balances(struct writer *writer, const struct op_history_operation *operation,
                         bool is_answer)
{
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct op_history_step *step = op_history_step_at(writer->op_history, operation, i);
        text_add(&writer->line, i == 0 ? "{" : writer->target->is_json ? "," : ", ");
        add_map_key(writer, key_of(writer, step));
        add_words(writer, step, is_answer);
    }
    text_add(&writer->line, "}");
}

static void add_business(struct writer *writer, const struct op_history_operation *operation,
                         bool is_answer)
{
    const bool is_read = op_history_step_at(writer->op_history, operation, 0)->kind == SQ_STEP_READ;
    add_name(writer, "f");
    add_word(writer, is_read ? "read" : "transfer");
    add_name(writer, "value");
    if (is_read) {
        add_balances(writer, operation, is_answer);
    } else {
        add_transfer(writer, operation);
    }
}

/* [OFFSET VALUE] */
static void add_placed(struct writer *writer, int64_t offset, int64_t value)
{
    text_add(&writer->line, "[");
    add_value(writer, offset);
    add_gap(writer);
    add_value(writer, value);
    text_add(&writer->line, "]");
}

/* [[send 3 [0 5]]], or [[poll {3 [[0 5] [1 6]]}]] and what was asked for. */
static void add_record(struct writer *writer, const struct op_history_step *step, bool is_answer)
{
    struct text *line = &writer->line;
    const bool is_poll = step->kind == SQ_STEP_LIST;
    const bool is_told = is_answer && step->count != OP_HISTORY_UNKNOWN && step->count > 0;
    const int64_t *results = is_told ? op_history_results(writer->op_history, step) : NULL;
    add_name(writer, "f");
    add_word(writer, word_of(JEPSEN_LOG, step));
    add_name(writer, "value");
    text_add(line, "[[");
    add_word(writer, word_of(JEPSEN_LOG, step));
    add_gap(writer);
    if (!is_poll) {
        add_value(writer, key_of(writer, step));
        add_gap(writer);
        if (is_told) {
            add_placed(writer, results[0], step->value);
        } else {
            add_value(writer, step->value);
        }
        text_add(line, "]]");
        return;
    }
    text_add(line, "{");
    add_map_key(writer, key_of(writer, step));
    text_add(line, "[");
    for (uint32_t i = 0; is_told && i < step->count; i++) {
        text_add(line, i == 0 ? "" : writer->target->is_json ? "," : " ");
        add_placed(writer, step->value + i, results[i]);
    }
    text_add(line, "]}]]");
    add_name(writer, "from");
    add_value(writer, step->value);
    if (step->other != 0) {
        add_name(writer, "limit");
        add_value(writer, step->other);
    }
}

/* [[r 3 5] [r 4 6]], of the keys that were found. */
static void add_scan(struct writer *writer, const struct op_history_step *step, bool is_answer)
{
    const struct op_history_step read = {.kind = SQ_STEP_READ};
    const int64_t *results = is_answer ? op_history_results(writer->op_history, step) : NULL;
    add_name(writer, "f");
    add_word(writer, "txn");
    add_name(writer, "value");
    text_add(&writer->line, "[");
    for (uint32_t i = 0; is_answer && i + 1 < step->count; i += 2) {
        if (i > 0) {
            add_gap(writer);
        }
        text_add(&writer->line, "[");
        add_word(writer, word_of(writer->target->model, &read));
        add_gap(writer);
        add_value(writer, results[i]);
        add_gap(writer);
        add_value(writer, results[i + 1]);
        text_add(&writer->line, "]");
    }
    text_add(&writer->line, "]");
}

/* Writes an operation of a model that names the key in each step, or in its only step. */
static void add_usual(struct writer *writer, const struct op_history_operation *operation,
                      bool is_answer)
{
    const enum jepsen_model model = writer->target->model;
    const bool is_transaction = jepsen_has_transactions(model);
    struct text *line = &writer->line;
    add_name(writer, "f");
    add_word(writer, is_transaction
                         ? "txn"
                         : word_of(model, op_history_step_at(writer->op_history, operation, 0)));
    add_name(writer, "value");
    text_add(line, is_transaction ? "[" : "");
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct op_history_step *step = op_history_step_at(writer->op_history, operation, i);
        const int64_t key = key_of(writer, step);
        const bool has_key = !writer->target->has_key && model != JEPSEN_UNIQUE_IDS &&
                             (is_transaction || key != OP_HISTORY_NIL);
        if (i > 0) {
            add_gap(writer);
        }
        text_add(line, has_key ? "[" : "");
        if (is_transaction) {
            add_word(writer, word_of(model, step));
            add_gap(writer);
        }
        if (has_key) {
            add_value(writer, key);
            add_gap(writer);
        }
        add_words(writer, step, is_answer);
        text_add(line, has_key ? "]" : "");
    }
    text_add(line, is_transaction ? "]" : "");
}

static void add_steps(struct writer *writer, const struct op_history_operation *operation,
                      bool is_answer)
{
    if (is_told_as_reads(writer->target->model, writer->op_history, operation)) {
        add_scan(writer, op_history_step_at(writer->op_history, operation, 0), is_answer);
    } else if (writer->target->model == JEPSEN_BANK) {
        add_business(writer, operation, is_answer);
    } else if (writer->target->model == JEPSEN_LOG) {
        add_record(writer, op_history_step_at(writer->op_history, operation, 0), is_answer);
    } else {
        add_usual(writer, operation, is_answer);
    }
}

/* The outcome of the operation, as far as the format can express it. */
static enum sq_outcome outcome_of(const struct op_history *op_history,
                                  const struct op_history_operation *operation)
{
    bool is_known = true;
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct op_history_step *step = op_history_step_at(op_history, operation, i);
        is_known &=
            step->count != OP_HISTORY_UNKNOWN ||
            (step->kind != SQ_STEP_READ && step->kind != SQ_STEP_LIST &&
             step->kind != SQ_STEP_TAKE && step->kind != SQ_STEP_SCAN && step->kind != SQ_STEP_ID);
    }
    return operation->outcome == SQ_OUTCOME_OK && !is_known ? SQ_OUTCOME_INFO : operation->outcome;
}

static void write_moment(struct writer *writer, const struct moment *moment)
{
    const struct op_history_operation *operation =
        op_history_at(writer->op_history, moment->operation);
    const enum sq_outcome outcome =
        moment->is_end ? outcome_of(writer->op_history, operation) : SQ_OUTCOME_OPEN;
    const sq_time time = moment->is_end ? operation->completed : operation->invoked;
    struct text *line = &writer->line;
    text_clear(line);
    text_add(line, "{");
    add_name(writer, "type");
    add_word(writer, outcome == SQ_OUTCOME_OPEN   ? "invoke"
                     : outcome == SQ_OUTCOME_OK   ? "ok"
                     : outcome == SQ_OUTCOME_FAIL ? "fail"
                                                  : "info");
    add_steps(writer, operation, outcome == SQ_OUTCOME_OK);
    add_name(writer, "process");
    text_printf(line, "%" PRIu32, operation->process);
    if (time >= 0) {
        add_name(writer, "time");
        text_printf(line, "%" PRId64, time);
    }
    add_name(writer, "index");
    text_printf(line, "%" PRIu64 "}\n", writer->index++);
    fputs(text_of(line), writer->target->out);
}

static int compare_moments(const void *left, const void *right)
{
    const struct moment *a = left;
    const struct moment *b = right;
    return a->order < b->order ? -1 : a->order > b->order;
}

static bool is_wanted(const struct writer *writer, const struct op_history_operation *operation)
{
    return !writer->target->has_key ||
           key_of(writer, op_history_step_at(writer->op_history, operation, 0)) ==
               writer->target->key;
}

uint64_t jepsen_write(const struct op_history *op_history, const struct jepsen_target *target)
{
    struct writer writer = {.op_history = op_history, .target = target};
    struct vec moments; /* struct moment */
    struct vec given_up;
    uint64_t count = 0;
    text_init(&writer.line);
    vec_init(&moments, sizeof(struct moment), UINT32_MAX);
    vec_init(&given_up, sizeof(struct moment), UINT32_MAX);
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(op_history, i);
        const bool has_end = operation->finish != OP_HISTORY_PENDING;
        if (is_wanted(&writer, operation)) {
            count++;
            vec_append(&moments, &(struct moment){operation->start, i, false});
            vec_append(has_end ? &moments : &given_up,
                       &(struct moment){
                           has_end ? operation->finish : (uint64_t)operation->completed, i, true});
        }
    }
    vec_sort(&moments, compare_moments);
    vec_sort(&given_up, compare_moments);
    uint32_t next = 0;
    for (uint32_t i = 0; i < moments.count; i++) {
        const struct moment *moment = vec_at(&moments, i);
        const struct op_history_operation *operation = op_history_at(op_history, moment->operation);
        const sq_time now = moment->is_end ? operation->completed : operation->invoked;
        for (; now >= 0 && next < given_up.count; next++) {
            const struct moment *earlier = vec_at(&given_up, next);
            if (earlier->order >= (uint64_t)now) {
                break;
            }
            write_moment(&writer, earlier);
        }
        write_moment(&writer, moment);
    }
    for (; next < given_up.count; next++) {
        write_moment(&writer, vec_at(&given_up, next));
    }
    vec_release(&moments);
    vec_release(&given_up);
    text_release(&writer.line);
    return count;
}
