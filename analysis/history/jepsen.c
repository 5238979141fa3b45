/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The Jepsen history reader, in two passes. The first pairs each completion with its invocation.
 * The second adds each operation as a whole, taking request and response from the completion
 * record, unless there was no response. It needs 56 bytes per record besides the text and the
 * op_history.
 *
 * In a step, 0 means that a register has no value (squall.h). External tests write 0 as an ordinary
 * value, so it is read as the string "0". */
#include "analysis/history/jepsen.h"

#include "analysis/history/jepsen_events.h"
#include "analysis/history/jepsen_match.h"
#include "analysis/history/jepsen_words.h"
#include "sim/base/base.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* --------------------------------------------------------------------------------------- values */

static const struct jepsen_request *find_request(struct jepsen_reading *reading,
                                                 const struct edn *name)
{
    const struct jepsen_request *found = jepsen_request_find(reading->source->model, name);
    if (found != NULL) {
        return found;
    }
    char known[128] = "";
    size_t length = 0;
    for (const struct jepsen_request *request = jepsen_requests; request->name != NULL; request++) {
        if ((request->models >> reading->source->model & 1) == 0) {
            continue;
        }
        length += (size_t)snprintf(known + length, sizeof(known) - length, "%s%s",
                                   length > 0 ? ", " : "", request->name);
        ASSERT(length < sizeof(known));
    }
    jepsen_refuse(reading, name, "%.40s is not an operation of %s, which supports %s%s",
                  jepsen_word_of(reading, name), jepsen_model_name(reading->source->model), known,
                  edn_is(name, "get") || edn_is(name, "put")
                      ? "; for get, put and append on strings use --model kv"
                      : "");
    return NULL;
}

static const struct edn nil = {.kind = EDN_NIL, .size = 1};

static bool is_register(uint32_t kind)
{
    return kind == SQ_STEP_READ || kind == SQ_STEP_WRITE || kind == SQ_STEP_COMPARE;
}

static int64_t value_of(struct jepsen_reading *reading, const struct edn *value, uint32_t kind)
{
    if (value->kind == EDN_NIL) {
        return OP_HISTORY_NIL;
    }
    const enum jepsen_model model = reading->source->model;
    const bool is_zero = is_register(kind) && model != JEPSEN_COUNTER && model != JEPSEN_BANK;
    if (value->kind == EDN_INTEGER && value->number > OP_HISTORY_NIL &&
        value->number < OP_HISTORY_TEXTS && !(is_zero && value->number == 0)) {
        return value->number;
    }
    return op_history_text(reading->op_history, jepsen_word_of(reading, value));
}

/* A value of the kv model. Nil and "" are the same. */
static bool read_string(struct jepsen_reading *reading, const struct edn *value, int64_t *string)
{
    if (value->kind != EDN_STRING && value->kind != EDN_NIL) {
        return jepsen_refuse(
            reading, value,
            "kv values must be strings, not %.40s; for other values use --model register",
            jepsen_word_of(reading, value));
    }
    *string = value->length == 0 ? OP_HISTORY_NIL : value_of(reading, value, SQ_STEP_READ);
    return true;
}

/* Stores the values that a successful operation read. */
static bool set_results(struct jepsen_reading *reading, struct op_history_step *step,
                        const struct edn *answer)
{
    const bool is_list = step->kind == SQ_STEP_LIST;
    const bool is_read = jepsen_is_reading(step->kind);
    if (step->kind == SQ_STEP_APPEND ||
        (is_read && answer->kind == EDN_NIL && reading->source->is_nil_unknown)) {
        return true; /* its place in the list is in no history */
    }
    if (is_read && reading->source->model == JEPSEN_KV) {
        int64_t string = OP_HISTORY_NIL;
        const bool is_string = read_string(reading, answer, &string);
        op_history_set_results(reading->op_history, step, &string,
                               string == OP_HISTORY_NIL ? 0 : 1);
        return is_string;
    }
    if (is_list && answer->kind != EDN_LIST && answer->kind != EDN_NIL) {
        return jepsen_refuse(reading, answer, "a read must return a list, not %.40s",
                             jepsen_word_of(reading, answer));
    }
    const struct edn *item = is_list ? answer + 1 : answer;
    const uint32_t count = is_list ? answer->count : is_read && answer->kind != EDN_NIL ? 1 : 0;
    int64_t *results = arena_alloc_raw(&reading->reader.arena, count * sizeof(*results));
    for (uint32_t i = 0; i < count; i++) {
        results[i] = value_of(reading, item, step->kind);
        item = edn_after(item);
    }
    op_history_set_results(reading->op_history, step, results, count);
    return true;
}

/* A step's arguments and results. NULL: unknown. */
struct words {
    int64_t key;
    const struct edn *value;
    const struct edn *answer;
};

static bool add_step(struct jepsen_reading *reading, const struct jepsen_request *request,
                     const struct words *words)
{
    const struct edn *value = words->value;
    int64_t first = 0;
    int64_t other = 0;
    if (reading->source->model == JEPSEN_MUTEX) {
        reading->op_history->is_mutex = true;
        const bool is_acquired = strcmp(request->name, "acquire") == 0;
        first = is_acquired ? 1 : OP_HISTORY_NIL;
        other = is_acquired ? OP_HISTORY_NIL : 1;
    } else if (reading->source->model == JEPSEN_KV) {
        if (request->kind != SQ_STEP_READ && !read_string(reading, value, &first)) {
            return false;
        }
    } else if (request->kind == SQ_STEP_COMPARE) {
        if (value->kind != EDN_LIST || value->count != 2) {
            return jepsen_refuse(reading, value, "cas takes [OLD NEW], not %.40s",
                                 jepsen_word_of(reading, value));
        }
        other = value_of(reading, value + 1, request->kind);
        first = value_of(reading, edn_after(value + 1), request->kind);
    } else if (request->kind == SQ_STEP_ADD && value->kind != EDN_INTEGER) {
        return jepsen_refuse(reading, value, "a counter increment must be an integer, not %.40s",
                             jepsen_word_of(reading, value));
    } else if (!jepsen_is_reading(request->kind)) {
        first = value_of(reading, value, request->kind);
    }
    struct op_history_step *step =
        op_history_add_step(reading->op_history, request->kind, words->key, first, other);
    return words->answer == NULL || set_results(reading, step, words->answer);
}

/* [[r x 5] [append y 6]] */
static bool add_transaction(struct jepsen_reading *reading, const struct edn *value,
                            bool is_answered)
{
    const struct edn *item = value + 1;
    for (uint32_t i = 0; i < value->count; i++) {
        if (item->kind != EDN_LIST || item->count < 2 || item->count > 3) {
            return jepsen_refuse(reading, item,
                                 "a transaction step must be [OPERATION KEY VALUE], not %.40s",
                                 jepsen_word_of(reading, item));
        }
        const struct jepsen_request *request = find_request(reading, item + 1);
        if (request == NULL) {
            return false;
        }
        const struct edn *key = edn_after(item + 1);
        const struct edn *word = item->count == 3 ? edn_after(key) : &nil;
        const struct words words = {value_of(reading, key, SQ_STEP_LIST), word,
                                    is_answered ? word : NULL};
        if (!add_step(reading, request, &words)) {
            return false;
        }
        item = edn_after(item);
    }
    return true;
}

/* The key of a map. Those of JSON are strings, and elsewhere in the history numbers. */
static int64_t key_in_map(struct jepsen_reading *reading, const struct edn *key)
{
    char digits[24] = "";
    char again[24];
    if (reading->reader.is_json && key->kind == EDN_STRING && key->length < sizeof(digits)) {
        memcpy(digits, key->text, key->length);
        const int64_t number = strtoll(digits, NULL, 10);
        snprintf(again, sizeof(again), "%" PRId64, number);
        if (strcmp(again, digits) == 0 && number < OP_HISTORY_TEXTS) {
            return number;
        }
    }
    return value_of(reading, key, SQ_STEP_LIST);
}

/* {x 5, y 6}, all read or written. */
static bool add_map(struct jepsen_reading *reading, const struct jepsen_request *request,
                    const struct edn *value, bool is_answered)
{
    const struct edn *key = value + 1;
    for (uint32_t i = 0; i < value->count; i += 2) {
        const struct edn *word = edn_after(key);
        const struct words words = {key_in_map(reading, key), word, is_answered ? word : NULL};
        if (!add_step(reading, request, &words)) {
            return false;
        }
        key = edn_after(word);
    }
    return true;
}

/* Is it [KEY VALUE], and no value by itself? */
static bool has_key(const struct jepsen_reading *reading, const struct jepsen_request *request,
                    const struct edn *value)
{
    if (request->kind == SQ_STEP_ID) {
        return false; /* [NODE COUNT] is one */
    }
    if (!edn_is_pair(value)) {
        return false;
    }
    const struct edn *word = edn_after(value + 1);
    const bool is_plain = reading->source->model == JEPSEN_MUTEX ||
                          (request->kind != SQ_STEP_COMPARE && request->kind != SQ_STEP_LIST);
    return is_plain || word->kind == EDN_LIST ||
           (request->kind == SQ_STEP_LIST && word->kind == EDN_NIL);
}

/* A member of a completion, or of its invocation if the completion does not repeat it. */
static const struct edn *member_of(const struct jepsen_reading *reading, const struct edn *record,
                                   const char *name)
{
    const struct edn *value = edn_member(record, name);
    return value != NULL && value->kind != EDN_NIL ? value : edn_member(reading->invocation, name);
}

/* One step on one key. */
static bool add_single(struct jepsen_reading *reading, const struct edn *record,
                       const struct jepsen_request *request, const struct edn *answer)
{
    const struct edn *key = member_of(reading, record, "key");
    const struct edn *value = edn_member(record, "value");
    const bool is_asked =
        !jepsen_is_reading(request->kind) && reading->source->model != JEPSEN_MUTEX;
    if (is_asked && value == NULL) {
        return jepsen_refuse(reading, record, "%s has no 'value'", request->name);
    }
    struct words words = {OP_HISTORY_NIL, value == NULL ? &nil : value, answer};
    if (key != NULL) {
        words.key = value_of(reading, key, SQ_STEP_LIST);
    } else if (value != NULL && has_key(reading, request, value)) {
        words.key = value_of(reading, value + 1, SQ_STEP_LIST);
        words.value = edn_after(value + 1);
        words.answer = answer == value ? words.value : answer;
    }
    return add_step(reading, request, &words);
}

/* {from x, to y, amount 5} */
static bool add_transfer(struct jepsen_reading *reading, const struct edn *record,
                         const struct edn *value)
{
    static const char *const names[] = {"from", "to", "amount"};
    const struct edn *parts[ARRAY_COUNT(names)] = {NULL};
    for (uint32_t i = 0; i < ARRAY_COUNT(names); i++) {
        parts[i] = value == NULL || value->kind != EDN_MAP ? NULL : edn_member(value, names[i]);
        if (parts[i] == NULL) {
            return jepsen_refuse(reading, value == NULL ? record : value,
                                 "a transfer must be {from KEY, to KEY, amount NUMBER}");
        }
    }
    const int64_t amount = parts[2]->kind == EDN_INTEGER ? parts[2]->number : 0;
    if (amount <= 0 || amount >= OP_HISTORY_TEXTS) {
        return jepsen_refuse(reading, parts[2],
                             "a transfer amount must be a positive integer, not %.40s",
                             jepsen_word_of(reading, parts[2]));
    }
    const struct edn *overdraft = edn_member(value, "overdraft");
    const bool may_owe = overdraft != NULL && edn_is(overdraft, "true");
    op_history_add_step(reading->op_history, SQ_STEP_ADD, value_of(reading, parts[0], SQ_STEP_LIST),
                        -amount, may_owe ? 0 : 1);
    op_history_add_step(reading->op_history, SQ_STEP_ADD, value_of(reading, parts[1], SQ_STEP_LIST),
                        amount, 0);
    return true;
}

/* ----------------------------------------------------------------------------------------- logs */

/* The arguments of a poll. -1 means that the history does not state one. */
struct poll {
    int64_t from;
    int64_t limit;
};

static int64_t number_of(const struct edn *record, const char *name)
{
    const struct edn *value = edn_member(record, name);
    return value != NULL && value->kind == EDN_INTEGER && value->number >= 0 ? value->number : -1;
}

/* Is it [OFFSET VALUE]? */
static bool is_placed(const struct edn *value)
{
    return value->kind == EDN_LIST && value->count == 2 && value[1].kind == EDN_INTEGER &&
           value[1].number >= 0 && value[1].number < OP_HISTORY_TEXTS;
}

/* [send KEY VALUE], or [send KEY [OFFSET VALUE]] in an answer. */
static bool add_sent(struct jepsen_reading *reading, const struct edn *item, bool is_answered)
{
    if (item->count != 3) {
        return jepsen_refuse(reading, item, "a send must be [send KEY VALUE], not %.40s",
                             jepsen_word_of(reading, item));
    }
    const struct edn *key = edn_after(item + 1);
    const struct edn *value = edn_after(key);
    const bool has_place = is_answered && is_placed(value);
    const int64_t offset = has_place ? value[1].number : 0;
    struct op_history_step *step = op_history_add_step(
        reading->op_history, SQ_STEP_APPEND, value_of(reading, key, SQ_STEP_LIST),
        value_of(reading, has_place ? edn_after(value + 1) : value, SQ_STEP_APPEND), 0);
    if (has_place) {
        op_history_set_results(reading->op_history, step, &offset, 1);
    }
    return true;
}

/* The records of one key, [[OFFSET VALUE] ...]. Each row without gaps is a step. */
static bool add_polled(struct jepsen_reading *reading, int64_t key, const struct edn *records,
                       const struct poll *poll)
{
    int64_t *results =
        arena_alloc_raw(&reading->reader.arena, (records->count + 1) * sizeof(*results));
    const struct edn *record = records + 1;
    bool is_asked = poll->from >= 0; /* else nothing is known of what is not there */
    for (uint32_t i = 0; i < records->count || is_asked;) {
        const int64_t first = is_asked ? poll->from : is_placed(record) ? record[1].number : 0;
        const int64_t limit = is_asked && poll->limit > 0 ? poll->limit : 0;
        uint32_t count = 0;
        for (; i < records->count; i++, record = edn_after(record)) {
            if (!is_placed(record)) {
                return jepsen_refuse(reading, record,
                                     "a polled record must be [OFFSET VALUE], not %.40s",
                                     jepsen_word_of(reading, record));
            }
            if (record[1].number != first + count) {
                break;
            }
            results[count++] = value_of(reading, edn_after(record + 1), SQ_STEP_LIST);
        }
        struct op_history_step *step = op_history_add_step(reading->op_history, SQ_STEP_LIST, key,
                                                           first, is_asked ? limit : count);
        op_history_set_results(reading->op_history, step, results, count);
        is_asked = false;
    }
    return true;
}

static bool add_polls(struct jepsen_reading *reading, const struct edn *item,
                      const struct poll *poll, bool is_answered)
{
    const struct edn *found = item->count < 2 ? NULL : edn_after(item + 1);
    if (found == NULL || found->kind != EDN_MAP) {
        return true; /* its result is unknown */
    }
    const struct edn *key = found + 1;
    for (uint32_t i = 0; i < found->count; i += 2) {
        const struct edn *records = edn_after(key);
        if (records->kind != EDN_LIST) {
            return jepsen_refuse(reading, records, "polled records must be a list, not %.40s",
                                 jepsen_word_of(reading, records));
        }
        if (!is_answered) {
            op_history_add_step(reading->op_history, SQ_STEP_LIST, key_in_map(reading, key),
                                poll->from > 0 ? poll->from : 0, poll->limit > 0 ? poll->limit : 0);
        } else if (!add_polled(reading, key_in_map(reading, key), records, poll)) {
            return false;
        }
        key = edn_after(records);
    }
    return true;
}

/* [[send x 5] [poll {x [[0 5]]}]] */
static bool add_log(struct jepsen_reading *reading, const struct edn *record, bool is_answered)
{
    const struct poll poll = {number_of(record, "from"), number_of(record, "limit")};
    const struct edn *name = member_of(reading, record, "f");
    const struct edn *value = edn_member(record, "value");
    if (name != NULL && jepsen_is_log_control(name)) {
        return true;
    }
    if (value == NULL || value->kind != EDN_LIST) {
        return jepsen_refuse(reading, record, "the log operation has no list of steps");
    }
    const struct edn *item = value + 1;
    for (uint32_t i = 0; i < value->count; i++, item = edn_after(item)) {
        if (item->kind != EDN_LIST || item->count == 0) {
            return jepsen_refuse(reading, item,
                                 "a step must be [send KEY VALUE] or [poll], not %.40s",
                                 jepsen_word_of(reading, item));
        }
        const struct jepsen_request *request = find_request(reading, item + 1);
        if (request == NULL ||
            !(request->kind == SQ_STEP_APPEND ? add_sent(reading, item, is_answered)
                                              : add_polls(reading, item, &poll, is_answered))) {
            return false;
        }
    }
    return true;
}

/* ----------------------------------------------------------------------------------- operations */

static bool add_steps(struct jepsen_reading *reading, const struct edn *record,
                      const struct edn *answer)
{
    const enum jepsen_model model = reading->source->model;
    const bool is_transaction = jepsen_has_transactions(model) || model == JEPSEN_BANK;
    const struct edn *name = member_of(reading, record, "f");
    const struct edn *value = edn_member(record, "value");
    if (model == JEPSEN_LOG) {
        return add_log(reading, record, answer != NULL && answer == value);
    }
    if (model == JEPSEN_BANK && name != NULL && edn_is(name, "transfer")) {
        return add_transfer(reading, record, value);
    }
    if (is_transaction && value != NULL && value->kind == EDN_LIST) {
        return add_transaction(reading, value, answer == value);
    }
    if (name == NULL) {
        return jepsen_refuse(reading, record, "the record has no 'f'");
    }
    if (is_transaction && (value == NULL || value->kind != EDN_MAP)) {
        return edn_is(name, "read") || /* its result is unknown */
               jepsen_refuse(reading, record, "the transaction has no list of steps");
    }
    const struct jepsen_request *request = find_request(reading, name);
    if (request == NULL) {
        return false;
    }
    return is_transaction ? add_map(reading, request, value, answer == value)
                          : add_single(reading, record, request, answer);
}

/* The two records of an operation. */
struct records {
    const struct jepsen_event *invoked;
    const struct jepsen_event *completed; /* NULL: the history ends first */
    const struct edn *completion;         /* NULL unless it is OK */
};

/* Parses the records of the invocation at `index`, and checks that they belong together. */
static bool load_records(struct jepsen_reading *reading, uint32_t index, struct records *records)
{
    const struct jepsen_event *invoked = vec_at(&reading->events, index);
    const struct jepsen_event *done =
        invoked->pair == JEPSEN_UNPAIRED ? NULL : vec_at(&reading->events, invoked->pair);
    *records = (struct records){.invoked = invoked, .completed = done};
    reading->invocation = edn_again(&reading->invocations, invoked->at, reading->err);
    if (reading->invocation == NULL) {
        reading->source->wrong_at = reading->invocations.at;
        return false;
    }
    if (done == NULL || done->outcome != SQ_OUTCOME_OK) {
        return true;
    }
    records->completion = edn_again(&reading->reader, done->at, reading->err);
    if (records->completion == NULL) {
        reading->source->wrong_at = reading->reader.at;
        return false;
    }
    struct jepsen_mismatch mismatch;
    return jepsen_match(reading->source->model, reading->invocation, records->completion,
                        &mismatch) ||
           jepsen_refuse(reading, mismatch.completed,
                         "the completion does not match its invocation in line %" PRIu32
                         ", whose '%s' is %.80s",
                         edn_place_of(reading->source->text, invoked->at).line, mismatch.member,
                         jepsen_word_of(reading, mismatch.invoked));
}

/* `start` and `finish` count from the first places of the two records. */
struct span {
    uint64_t start;
    int64_t finish;
};

static void begin_operation(struct jepsen_reading *reading, const struct records *records,
                            struct span span)
{
    const struct jepsen_event *invoked = records->invoked;
    const struct jepsen_event *done = records->completed;
    struct op_history_operation *operation =
        op_history_add(reading->op_history, invoked->process, invoked->place + span.start);
    operation->id = (uint64_t)invoked->id;
    operation->invoked = invoked->time;
    if (done != NULL) {
        operation->outcome = done->outcome;
        operation->completed = done->time;
        operation->finish = done->outcome == SQ_OUTCOME_INFO ? OP_HISTORY_PENDING
                                                             : done->place + (uint64_t)span.finish;
    }
}

/* The key of a drain and its elements, which are NULL unless it is OK. */
static bool read_drain(struct jepsen_reading *reading, const struct records *records,
                       struct words *words)
{
    const struct edn *key = edn_member(reading->invocation, "key");
    const struct edn *asked = edn_member(reading->invocation, "value");
    const struct edn *found =
        records->completion == NULL ? NULL : edn_member(records->completion, "value");
    if (key == NULL && found != NULL && edn_is_pair(found) &&
        (edn_after(found + 1)->kind == EDN_NIL ||
         (found[1].kind != EDN_LIST && edn_after(found + 1)->kind == EDN_LIST))) {
        key = found + 1;
        found = edn_after(key);
    } else if (key == NULL && asked != NULL && edn_is_pair(asked)) {
        key = asked + 1;
    }
    *words = (struct words){key == NULL ? OP_HISTORY_NIL : value_of(reading, key, SQ_STEP_LIST),
                            &nil, found};
    return found == NULL || found->kind == EDN_NIL || found->kind == EDN_LIST ||
           jepsen_refuse(reading, found, "a drain must return a list of elements, not %.40s",
                         jepsen_word_of(reading, found));
}

/* A drain is a dequeue for each element and one that finds the queue empty. They follow each other
 * if no other record lies between the two of the drain. Otherwise their times are unknown, and each
 * spans the whole drain. */
static bool add_drain(struct jepsen_reading *reading, const struct records *records)
{
    static const struct jepsen_request dequeue = {"dequeue", SQ_STEP_TAKE, 0};
    struct words words;
    if (!read_drain(reading, records, &words)) {
        return false;
    }
    const struct edn *elements = words.answer;
    const struct edn *element = elements == NULL ? NULL : elements + 1;
    const int64_t takes = records->invoked->takes;
    const bool is_alone =
        records->completed == records->invoked + 1 && elements != NULL && !elements->is_set;
    for (int64_t i = 0; i < takes; i++) {
        begin_operation(reading, records,
                        is_alone ? (struct span){2 * (uint64_t)i, 2 * i + 1 - takes}
                                 : (struct span){(uint64_t)i, i});
        if (elements != NULL) {
            words.answer = i < elements->count ? element : &nil;
            element = i < elements->count ? edn_after(element) : element;
        }
        if (!add_step(reading, &dequeue, &words)) {
            return false;
        }
    }
    return true;
}

/* Gives each record its places: one, or as many as its drain has dequeues. */
static bool assign_places(struct jepsen_reading *reading)
{
    struct jepsen_event *events = reading->events.items;
    for (uint32_t i = 0; i < reading->events.count; i++) {
        struct records records;
        struct words words;
        if (events[i].takes == 0 || events[i].outcome != SQ_OUTCOME_OPEN) {
            continue;
        }
        if (!load_records(reading, i, &records) || !read_drain(reading, &records, &words)) {
            return false;
        }
        if (words.answer != NULL) {
            events[i].takes = events[events[i].pair].takes = words.answer->count + 1;
            reading->queued -= words.answer->count;
        }
    }
    uint64_t place = 0;
    for (uint32_t i = 0; i < reading->events.count; i++) {
        struct jepsen_event *event = &events[i];
        if (event->takes > 0 && event->outcome == SQ_OUTCOME_OPEN && reading->queued > 1 &&
            (event->pair == JEPSEN_UNPAIRED || events[event->pair].outcome == SQ_OUTCOME_INFO)) {
            event->takes = (uint32_t)reading->queued;
        }
        event->place = place;
        place += event->takes > 0 ? event->takes : 1;
    }
    return true;
}

static bool add_operation(struct jepsen_reading *reading, uint32_t index)
{
    struct op_history *op_history = reading->op_history;
    struct records records;
    if (!load_records(reading, index, &records)) {
        return false;
    }
    if (records.invoked->takes > 0) {
        return add_drain(reading, &records);
    }
    const struct edn *record = records.completion;
    const struct edn *answer = record != NULL ? edn_member(record, "value") : NULL;
    if (answer == NULL || answer->kind == EDN_NIL) {
        record = reading->invocation;
        answer = answer == NULL ? NULL : &nil;
    }
    begin_operation(reading, &records, (struct span){0, 0});
    const bool is_added = add_steps(reading, record, answer);
    if (op_history_at(op_history, op_history->operations.count - 1)->step_count == 0) {
        vec_pop(&op_history->operations); /* an empty transaction */
    }
    arena_reset(&reading->reader.arena);
    return is_added;
}

bool jepsen_read(struct op_history *op_history, struct jepsen_source *source, struct err *err)
{
    ASSERT(op_history->operations.count == 0);
    struct jepsen_reading reading = {.op_history = op_history, .source = source, .err = err};
    vec_init(&reading.events, sizeof(struct jepsen_event), JEPSEN_EVENTS_MAX);
    map_init(&reading.open);
    map_init(&reading.named);
    text_init(&reading.word);
    source->wrong_at = 0;
    op_history->has_strings = source->model == JEPSEN_KV;
    bool is_fine = jepsen_read_events(&reading) &&
                   edn_open(&reading.invocations, source->text, source->size, err) &&
                   assign_places(&reading);
    for (uint32_t i = 0; is_fine && i < reading.events.count; i++) {
        const struct jepsen_event *event = vec_at(&reading.events, i);
        is_fine = event->outcome != SQ_OUTCOME_OPEN || add_operation(&reading, i);
    }
    edn_release(&reading.reader);
    edn_release(&reading.invocations);
    vec_release(&reading.events);
    map_release(&reading.open);
    map_release(&reading.named);
    text_release(&reading.word);
    return is_fine;
}

/* The only value of the text; NULL: there is another number of them. */
static const struct edn *read_alone(struct jepsen_reading *reading, const char *text)
{
    text_init(&reading->word);
    if (!edn_open(&reading->reader, text, strlen(text), reading->err)) {
        return NULL;
    }
    const struct edn *record = edn_next(&reading->reader, reading->err);
    const size_t at = record == NULL ? 0 : record->at;
    if (record == NULL || edn_next(&reading->reader, reading->err) != NULL ||
        reading->err->code != ERR_NONE) {
        return NULL;
    }
    return edn_again(&reading->reader, at, reading->err);
}

bool jepsen_value(struct op_history *op_history, enum jepsen_model model, const char *text,
                  int64_t *value, struct err *err)
{
    struct jepsen_source source = {.model = model};
    struct jepsen_reading reading = {.op_history = op_history, .source = &source, .err = err};
    const struct edn *record = read_alone(&reading, text);
    if (record != NULL && model == JEPSEN_KV) {
        record = read_string(&reading, record, value) ? record : NULL;
    } else if (record != NULL) {
        *value = value_of(&reading, record, SQ_STEP_READ);
    } else {
        err_set(err, ERR_INPUT, "'%.40s' is not an EDN value such as 0, nil or \"x\"", text);
    }
    edn_release(&reading.reader);
    text_release(&reading.word);
    return record != NULL;
}

bool jepsen_balances(struct op_history *op_history, const char *text, struct err *err)
{
    struct jepsen_source source = {.model = JEPSEN_BANK};
    struct jepsen_reading reading = {.op_history = op_history, .source = &source, .err = err};
    const struct edn *record = read_alone(&reading, text);
    bool is_fine = record != NULL && record->kind == EDN_MAP && record->count > 0;
    const struct edn *key = is_fine ? record + 1 : NULL;
    for (uint32_t i = 0; is_fine && i < record->count; i += 2) {
        const struct edn *balance = edn_after(key);
        const struct op_history_initial initial = {
            op_history_key(op_history, key_in_map(&reading, key)),
            balance->kind == EDN_INTEGER ? balance->number : 0};
        is_fine = balance->kind == EDN_INTEGER;
        vec_append(&op_history->initials, &initial);
        key = edn_after(balance);
    }
    if (!is_fine) {
        err_set(
            err, ERR_INPUT,
            "the initial state of a bank must be {ACCOUNT BALANCE ...}, such as {0 100}, not %.40s",
            text);
    }
    edn_release(&reading.reader);
    text_release(&reading.word);
    return is_fine;
}
