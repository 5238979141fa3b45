/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Element checkers. Elements are numbered as they are added. All reads are then scanned, and each
 * element keeps the little state that decides its fate. In a set, only the read that began last
 * decides whether an element is lost, as in set-full: an element that was missing and reappears was
 * merely late. In a log, the last poll that should reach a record decides. One backward pass over a
 * key's polls finds it for all records.
 *
 * Each take of unknown outcome may have removed one unidentified element. */
#include "analysis/history/elements.h"

#include "analysis/history/balances.h"
#include "analysis/history/sequential_spec.h"
#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/base/units.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define ITEMS_MAX (UINT32_C(1) << 30)
#define NOBODY    UINT32_MAX
#define NOWHERE   UINT64_MAX

struct element {
    int64_t value;
    uint32_t key;
    uint32_t adder;  /* the first that may have added it, or else that failed to */
    uint32_t adders; /* that may have */
    uint32_t taken;  /* how often */
    uint32_t proof;  /* the operation whose end proves that the element was present, or NOBODY */
    uint32_t taker;  /* the last operation that took it */
    uint32_t turn;   /* of the last read that has it among those of the key, from 1 */
    uint32_t sight;  /* 1 + the last step that showed it */
    uint64_t offset; /* offset in a log; NOWHERE: unreported */
    uint32_t teller; /* the operation that reported the offset */
};

/* A step that was answered. */
struct sight {
    uint32_t operation;
    uint32_t step;
};

struct book {
    const struct op_history *op_history;
    struct finding *finding;
    uint32_t *kinds;     /* by key: bits 1 << enum sq_step_kind */
    uint32_t own;        /* the kinds that its keys have */
    struct vec elements; /* struct element */
    struct map element_at;
    struct vec sights; /* struct sight */
};

static const struct op_history_step *step_at(const struct book *book, uint32_t step)
{
    return vec_at(&book->op_history->steps, step);
}

static struct element *element_at(const struct book *book, uint32_t index)
{
    return vec_at(&book->elements, index);
}

static bool is_own(const struct book *book, uint32_t key)
{
    return (book->kinds[key] & ~book->own) == 0;
}

/* Place of its end; NOWHERE: it has none. */
static uint64_t end_of(const struct book *book, uint32_t operation)
{
    return operation == NOBODY ? NOWHERE : op_history_at(book->op_history, operation)->finish;
}

static uint64_t start_of(const struct book *book, uint32_t operation)
{
    return op_history_at(book->op_history, operation)->start;
}

/* ------------------------------------------------------------------------------------- in words */

static void add_operation(struct text *text, const struct book *book, uint32_t operation)
{
    text_printf(text, "#%" PRIu64, op_history_at(book->op_history, operation)->id);
}

/* "17 in key 3" */
static void add_element(struct text *text, const struct book *book, const struct element *element)
{
    const int64_t key = *(int64_t *)vec_at(&book->op_history->keys, element->key);
    op_history_print_value(text, book->op_history, element->value);
    if (key != OP_HISTORY_NIL) {
        text_add(text, " in key ");
        op_history_print_value(text, book->op_history, key);
    }
}

/* "#12 found 17 in key 3" */
static void add_sight(struct text *text, const struct book *book, uint32_t operation,
                      const struct element *element)
{
    add_operation(text, book, operation);
    text_add(text, " found ");
    add_element(text, book, element);
}

/* ------------------------------------------------------------------------------------- elements */

/* Index of an element, which is made when it is new. */
static uint32_t find(struct book *book, uint32_t key, int64_t value)
{
    uint64_t hash = hash_mix((uint64_t)value, key);
    const uint64_t *known;
    while ((known = map_find(&book->element_at, hash)) != NULL) {
        const struct element *element = element_at(book, (uint32_t)*known);
        if (element->key == key && element->value == value) {
            return (uint32_t)*known;
        }
        hash++;
    }
    map_put(&book->element_at, hash, book->elements.count);
    vec_append(&book->elements, &(struct element){.value = value,
                                                  .key = key,
                                                  .adder = NOBODY,
                                                  .proof = NOBODY,
                                                  .taker = NOBODY,
                                                  .teller = NOBODY,
                                                  .offset = NOWHERE});
    return book->elements.count - 1;
}

/* That the element was there is proved by the end of this operation, if not sooner. */
static void prove(const struct book *book, struct element *element, uint32_t operation)
{
    if (end_of(book, operation) < end_of(book, element->proof)) {
        element->proof = operation;
    }
}

static void add(struct book *book, uint32_t operation, const struct op_history_step *step)
{
    struct element *element = element_at(book, find(book, step->key, step->value));
    const enum sq_outcome outcome = op_history_at(book->op_history, operation)->outcome;
    if (outcome != SQ_OUTCOME_FAIL) {
        element->adder = element->adders == 0 ? operation : element->adder;
        element->adders++;
    } else if (element->adder == NOBODY) {
        element->adder = operation;
    }
    if (outcome == SQ_OUTCOME_OK) {
        prove(book, element, operation);
    }
}

/* Keys have steps that add, of the kind `adding`, and steps that look, of the kind `looking`. */
static void book_open(struct book *book, uint32_t adding, uint32_t looking)
{
    const struct op_history *op_history = book->op_history;
    book->own = UINT32_C(1) << adding | UINT32_C(1) << looking;
    book->kinds = calloc((size_t)op_history->keys.count + 1, sizeof(*book->kinds));
    if (book->kinds == NULL) {
        machine_refused("out of memory (history of %u keys)", op_history->keys.count);
    }
    vec_init(&book->elements, sizeof(struct element), ITEMS_MAX);
    vec_init(&book->sights, sizeof(struct sight), ITEMS_MAX);
    map_init(&book->element_at);
    for (uint32_t i = 0; i < op_history->steps.count; i++) {
        book->kinds[step_at(book, i)->key] |= UINT32_C(1) << step_at(book, i)->kind;
    }
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(op_history, i);
        for (uint32_t j = 0; j < operation->step_count; j++) {
            const uint32_t at = operation->first_step + j;
            const struct op_history_step *step = step_at(book, at);
            if (!is_own(book, step->key)) {
                continue;
            }
            if (step->kind == adding) {
                add(book, i, step);
            } else if (operation->outcome == SQ_OUTCOME_OK && step->count != OP_HISTORY_UNKNOWN) {
                vec_append(&book->sights, &(struct sight){i, at});
            }
        }
    }
}

static void book_close(struct book *book)
{
    vec_release(&book->elements);
    vec_release(&book->sights);
    map_release(&book->element_at);
    free(book->kinds);
}

/* Can it be there but once? A set has everything once, others what was added once. */
static bool is_alone(const struct book *book, const struct element *element)
{
    return element->adders == 1 || (book->own >> SQ_STEP_INCLUDE & 1) != 0;
}

/* Has it been added by the end of the operation that saw it? */
static bool is_expected(const struct book *book, const struct element *element, uint32_t operation)
{
    const bool is_known =
        element->adders > 0 && start_of(book, element->adder) < end_of(book, operation);
    struct text *text =
        is_known ? NULL : finding_violate(book->finding, "unexpected", operation, element->adder);
    if (text != NULL) {
        add_sight(text, book, operation, element);
        text_add(text, ", which was never added");
    }
    if (text != NULL && element->adder != NOBODY) {
        text_add(text, ": ");
        add_operation(text, book, element->adder);
        text_add(text, element->adders == 0 ? " failed" : " began later");
    }
    return is_known;
}

/* Records one result of a step. Returns NULL if the element should not be there. */
static struct element *see(struct book *book, const struct sight *sight, int64_t value)
{
    struct element *element = element_at(book, find(book, step_at(book, sight->step)->key, value));
    if (!is_expected(book, element, sight->operation)) {
        return NULL;
    }
    const bool is_again = element->sight == sight->step + 1 && is_alone(book, element);
    struct text *text =
        is_again ? finding_violate(book->finding, "duplicate", sight->operation, element->adder)
                 : NULL;
    if (text != NULL) {
        add_sight(text, book, sight->operation, element);
        text_add(text, " twice");
    }
    element->sight = sight->step + 1;
    prove(book, element, sight->operation);
    return element;
}

/* Reports an element that should be present by now but is missing. */
static void lose(const struct book *book, const char *anomaly, const struct element *element,
                 uint32_t reader)
{
    struct text *text = finding_violate(book->finding, anomaly, element->adder, reader);
    if (text == NULL) {
        return;
    }
    add_operation(text, book, element->adder);
    text_add(text, " added ");
    add_element(text, book, element);
    if (element->proof != element->adder) {
        text_add(text, ", ");
        add_operation(text, book, element->proof);
        text_add(text, " read it");
    }
    text_add(text, "; ");
    add_operation(text, book, reader);
    text_add(text, " began later and did not see it, nor did any later read");
}

/* ------------------------------------------------------------------------------------------ set */

struct reading {
    uint32_t last;   /* the read of the key that began last; NOBODY */
    uint32_t before; /* the one before it */
    uint32_t turn;   /* of `last`, from 1 */
};

struct lateness {
    uint64_t count;   /* elements that were missing and reappeared */
    sq_time longest;  /* from the proof until the last read that missed it; -1: not known */
    uint32_t element; /* that one */
};

/* The whole set, and not a part of it? */
static bool is_whole(const struct op_history_step *step)
{
    return step->value <= 0 && step->other == 0;
}

/* The element is there again, after a read that lacked it. */
static void note_lateness(const struct book *book, uint32_t index, uint32_t missed,
                          struct lateness *lateness)
{
    const struct element *element = element_at(book, index);
    if (missed == NOBODY || end_of(book, element->proof) > start_of(book, missed)) {
        return;
    }
    const sq_time since = op_history_at(book->op_history, element->proof)->completed;
    const sq_time until = op_history_at(book->op_history, missed)->invoked;
    const sq_time time = since < 0 || until < 0 ? -1 : until - since;
    lateness->count++;
    if (lateness->count == 1 || time > lateness->longest) {
        lateness->longest = time;
        lateness->element = index;
    }
}

/* Goes through the reads in order of start. */
static void follow_reads(struct book *book, struct reading *readings, struct lateness *lateness)
{
    for (uint32_t i = 0; i < book->sights.count; i++) {
        const struct sight *sight = vec_at(&book->sights, i);
        const struct op_history_step *step = step_at(book, sight->step);
        struct reading *reading = &readings[step->key];
        if (!is_whole(step)) {
            continue;
        }
        reading->before = reading->turn == 0 ? NOBODY : reading->last;
        reading->last = sight->operation;
        reading->turn++;
        const int64_t *values = op_history_results(book->op_history, step);
        for (uint32_t j = 0; j < step->count; j++) {
            const uint32_t index = find(book, step->key, values[j]);
            struct element *element = element_at(book, index);
            if (element->turn + 1 < reading->turn) {
                note_lateness(book, index, reading->before, lateness);
            }
            element->turn = reading->turn;
        }
    }
}

static void count_elements(const struct book *book, const struct reading *readings,
                           const struct lateness *lateness)
{
    struct finding *finding = book->finding;
    uint64_t unread = 0;
    for (uint32_t i = 0; i < book->elements.count; i++) {
        const struct element *element = element_at(book, i);
        const struct reading *reading = &readings[element->key];
        const bool is_there = reading->turn > 0 && element->turn == reading->turn;
        const bool is_lost = !is_there && reading->turn > 0 && element->proof != NOBODY &&
                             end_of(book, element->proof) < start_of(book, reading->last);
        finding->compared += is_there || is_lost ? 1 : 0;
        unread += !is_there && !is_lost && element->proof != NOBODY ? 1 : 0;
        if (is_lost) {
            finding->lost++;
            lose(book, "lost", element, reading->last);
        }
    }
    if (finding->verdict == FINDING_VIOLATED) {
        return;
    }
    text_printf(&finding->text, "elements present at the end: %" PRIu64 "; never read: %" PRIu64,
                finding->compared, unread);
    if (lateness->count > 0) {
        char time[32];
        text_printf(&finding->text, "; temporarily missing: %" PRIu64, lateness->count);
        if (lateness->longest >= 0) {
            text_add(&finding->text, ", longest delay: ");
            add_element(&finding->text, book, element_at(book, lateness->element));
            text_printf(&finding->text, ", for %s",
                        units_format_duration(lateness->longest, time, sizeof(time)));
        }
    }
}

static void judge_set(const struct op_history *op_history, struct finding *finding)
{
    struct book book = {.op_history = op_history, .finding = finding};
    struct lateness lateness = {.count = 0};
    book_open(&book, SQ_STEP_INCLUDE, SQ_STEP_LIST);
    for (uint32_t i = 0; i < book.sights.count; i++) {
        const struct sight *sight = vec_at(&book.sights, i);
        const struct op_history_step *step = step_at(&book, sight->step);
        for (uint32_t j = 0; j < step->count; j++) {
            (void)see(&book, sight, op_history_results(op_history, step)[j]);
        }
    }
    struct reading *readings = calloc((size_t)op_history->keys.count + 1, sizeof(*readings));
    if (readings == NULL) {
        machine_refused("out of memory (history of %u keys)", op_history->keys.count);
    }
    follow_reads(&book, readings, &lateness);
    count_elements(&book, readings, &lateness);
    free(readings);
    book_close(&book);
}

/* ---------------------------------------------------------------------------------------- marks */

/* Something of a key, at a place in time or in a log. */
struct mark {
    uint32_t key;
    uint32_t item; /* operation or element */
    uint64_t place;
};

static int compare_marks(const void *left, const void *right)
{
    const struct mark *a = left;
    const struct mark *b = right;
    if (a->key != b->key) {
        return a->key < b->key ? -1 : 1;
    }
    return a->place < b->place ? -1 : a->place > b->place;
}

/* The first mark of the key from this place on; of sorted ones. */
static uint32_t mark_from(const struct vec *marks, uint32_t key, uint64_t place)
{
    const struct mark wanted = {.key = key, .place = place};
    return lower_bound(&wanted, marks->items, marks->count, sizeof(wanted), compare_marks);
}

/* ------------------------------------------------------------------------------------------ log */

struct log {
    struct book book;
    struct map holders; /* (key, offset) -> the element reported there */
    struct vec records; /* struct mark: elements at their offsets */
    uint32_t *next;     /* by record: the next one whose last poll is not known yet */
};

static uint64_t original_offset(const struct book *book, const struct element *element,
                                uint64_t position)
{
    return (uint64_t)op_history_offset(book->op_history, element->key, (int64_t)position);
}

/* Records that an operation reports the element at this offset. */
static void tell(struct log *log, uint32_t index, uint64_t offset, uint32_t teller)
{
    struct book *book = &log->book;
    struct element *element = element_at(book, index);
    const uint64_t place = hash_mix(offset, element->key);
    const uint64_t *holder = map_find(&log->holders, place);
    if (!is_alone(book, element)) {
        return;
    }
    if (element->offset == NOWHERE) {
        element->offset = offset;
        element->teller = teller;
    } else if (element->offset != offset) {
        const bool is_told = element->teller == element->adder;
        const char *anomaly = !is_told                   ? "duplicate"
                              : offset < element->offset ? "poll-skip"
                                                         : "poll-repeat";
        struct text *text = finding_violate(book->finding, anomaly, element->teller, teller);
        if (text != NULL) {
            add_sight(text, book, teller, element);
            text_printf(text, " at offset %" PRIu64 ", but ",
                        original_offset(book, element, offset));
            add_operation(text, book, element->teller);
            text_printf(text, " saw it at offset %" PRIu64,
                        original_offset(book, element, element->offset));
        }
        return;
    }
    if (holder == NULL) {
        map_put(&log->holders, place, index);
    } else if (*holder != index) {
        const struct element *other = element_at(book, (uint32_t)*holder);
        struct text *text =
            finding_violate(book->finding, "inconsistent-offsets", other->teller, teller);
        if (text != NULL) {
            text_printf(text, "offset %" PRIu64 " contained ",
                        original_offset(book, element, offset));
            add_element(text, book, other);
            text_add(text, " for ");
            add_operation(text, book, other->teller);
            text_add(text, ", but for ");
            add_operation(text, book, teller);
            text_add(text, " ");
            op_history_print_value(text, book->op_history, element->value);
        }
    }
}

/* Records the offsets that were returned to the senders. */
static void tell_senders(struct log *log)
{
    const struct op_history *op_history = log->book.op_history;
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(op_history, i);
        for (uint32_t j = 0; operation->outcome == SQ_OUTCOME_OK && j < operation->step_count;
             j++) {
            const struct op_history_step *step = op_history_step_at(op_history, operation, j);
            if (step->kind == SQ_STEP_APPEND && is_own(&log->book, step->key) &&
                step->count != OP_HISTORY_UNKNOWN && step->count > 0) {
                const uint64_t offset = (uint64_t)op_history_results(op_history, step)[0];
                tell(log, find(&log->book, step->key, step->value), offset, i);
            }
        }
    }
}

static uint64_t first_of(const struct op_history_step *poll)
{
    return poll->value < 0 ? 0 : (uint64_t)poll->value;
}

static void tell_polls(struct log *log)
{
    struct book *book = &log->book;
    for (uint32_t i = 0; i < book->sights.count; i++) {
        const struct sight *sight = vec_at(&book->sights, i);
        const struct op_history_step *step = step_at(book, sight->step);
        const int64_t *values = op_history_results(book->op_history, step);
        for (uint32_t j = 0; j < step->count; j++) {
            if (see(book, sight, values[j]) != NULL) {
                tell(log, find(book, step->key, values[j]), first_of(step) + j, sight->operation);
            }
        }
    }
}

static uint32_t next_open(struct log *log, uint32_t record)
{
    while (log->next[record] != record) {
        log->next[record] = log->next[log->next[record]];
        record = log->next[record];
    }
    return record;
}

/* Holds a poll against the records that it should reach, and no later one has. */
static void hold_poll(struct log *log, const struct sight *sight)
{
    struct book *book = &log->book;
    const struct op_history_step *step = step_at(book, sight->step);
    const int64_t *values = op_history_results(book->op_history, step);
    const uint64_t first = first_of(step);
    const uint64_t limit = step->other <= 0 ? NOWHERE - first : (uint64_t)step->other;
    const uint32_t end = mark_from(&log->records, step->key, first + limit);
    for (uint32_t i = next_open(log, mark_from(&log->records, step->key, first)); i < end;
         i = next_open(log, i)) {
        const struct mark *record = vec_at(&log->records, i);
        const struct element *element = element_at(book, record->item);
        const bool is_there =
            record->place - first < step->count && values[record->place - first] == element->value;
        const bool is_late = end_of(book, element->proof) < start_of(book, sight->operation);
        log->next[i] = i + 1;
        book->finding->compared += is_there || is_late ? 1 : 0;
        if (!is_there && is_late) {
            lose(book, "lost-write", element, sight->operation);
        }
    }
}

/* Finds acknowledged records that have no reported offset, and so are in no poll. The last complete
 * poll decides whether they are lost. */
static void find_unplaced(struct log *log)
{
    struct book *book = &log->book;
    struct vec polls;
    vec_init(&polls, sizeof(struct mark), ITEMS_MAX);
    for (uint32_t i = 0; i < book->sights.count; i++) {
        const struct sight *sight = vec_at(&book->sights, i);
        if (is_whole(step_at(book, sight->step))) {
            vec_append(&polls, &(struct mark){step_at(book, sight->step)->key, sight->operation,
                                              start_of(book, sight->operation)});
        }
    }
    vec_sort(&polls, compare_marks);
    for (uint32_t i = 0; i < book->elements.count; i++) {
        const struct element *element = element_at(book, i);
        const uint32_t end = mark_from(&polls, element->key, NOWHERE);
        const struct mark *last = end == 0 ? NULL : vec_at(&polls, end - 1);
        if (element->offset == NOWHERE && is_alone(book, element) && last != NULL &&
            last->key == element->key && end_of(book, element->proof) < last->place) {
            book->finding->compared++;
            lose(book, "lost-write", element, last->item);
        }
    }
    vec_release(&polls);
}

static void judge_log(const struct op_history *op_history, struct finding *finding)
{
    struct log log = {.book = {.op_history = op_history, .finding = finding}};
    struct book *book = &log.book;
    map_init(&log.holders);
    vec_init(&log.records, sizeof(struct mark), ITEMS_MAX);
    book_open(book, SQ_STEP_APPEND, SQ_STEP_LIST);
    tell_senders(&log);
    tell_polls(&log);
    for (uint32_t i = 0; i < book->elements.count; i++) {
        const struct element *element = element_at(book, i);
        if (element->offset != NOWHERE) {
            vec_append(&log.records, &(struct mark){element->key, i, element->offset});
        }
    }
    vec_sort(&log.records, compare_marks);
    log.next = calloc((size_t)log.records.count + 1, sizeof(*log.next));
    if (log.next == NULL) {
        machine_refused("out of memory (log of %u records)", log.records.count);
    }
    for (uint32_t i = 0; i <= log.records.count; i++) {
        log.next[i] = i;
    }
    for (uint32_t i = book->sights.count; i > 0; i--) {
        hold_poll(&log, vec_at(&book->sights, i - 1));
    }
    find_unplaced(&log);
    free(log.next);
    vec_release(&log.records);
    map_release(&log.holders);
    book_close(book);
}

/* ---------------------------------------------------------------------------------------- queue */

struct queue {
    struct book book;
    struct vec left;    /* struct mark: elements without a known take, by their end */
    struct vec unknown; /* struct mark: takes of unknown elements, by their start */
    struct map lost;    /* keys, to the most elements that a take has missed */
};

static bool is_empty(const struct book *book, const struct op_history_step *take)
{
    return take->count == 0 || op_history_results(book->op_history, take)[0] == OP_HISTORY_NIL;
}

/* Whatever was taken has been put in, and as often. */
static void follow_takes(struct book *book)
{
    for (uint32_t i = 0; i < book->sights.count; i++) {
        const struct sight *sight = vec_at(&book->sights, i);
        const struct op_history_step *step = step_at(book, sight->step);
        book->finding->compared++;
        if (is_empty(book, step)) {
            continue;
        }
        const int64_t value = op_history_results(book->op_history, step)[0];
        struct element *element = element_at(book, find(book, step->key, value));
        if (!is_expected(book, element, sight->operation)) {
            continue;
        }
        element->taken++;
        struct text *text =
            element->taken > element->adders
                ? finding_violate(book->finding, "duplicate", element->taker, sight->operation)
                : NULL;
        if (text != NULL) {
            add_operation(text, book, element->taker);
            text_add(text, " and ");
            add_operation(text, book, sight->operation);
            text_add(text, " both dequeued ");
            add_element(text, book, element);
        }
        element->taker = sight->operation;
    }
}

static void list_left(struct queue *queue)
{
    const struct book *book = &queue->book;
    const struct op_history *op_history = book->op_history;
    for (uint32_t i = 0; i < book->elements.count; i++) {
        const struct element *element = element_at(book, i);
        if (element->adders == 1 && element->taken == 0 && element->proof != NOBODY) {
            vec_append(&queue->left, &(struct mark){element->key, i, end_of(book, element->proof)});
        }
    }
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(op_history, i);
        for (uint32_t j = 0; j < operation->step_count; j++) {
            const struct op_history_step *step = op_history_step_at(op_history, operation, j);
            if (step->kind == SQ_STEP_TAKE && step->count == OP_HISTORY_UNKNOWN &&
                operation->outcome != SQ_OUTCOME_FAIL) {
                vec_append(&queue->unknown, &(struct mark){step->key, i, operation->start});
            }
        }
    }
    vec_sort(&queue->left, compare_marks);
    vec_sort(&queue->unknown, compare_marks);
}

/* A take found nothing: what had been put in before must have been taken by others. */
static void hold_empty(struct queue *queue, const struct sight *sight)
{
    const struct book *book = &queue->book;
    const uint32_t key = step_at(book, sight->step)->key;
    const uint32_t first = mark_from(&queue->left, key, 0);
    const uint32_t left = mark_from(&queue->left, key, start_of(book, sight->operation)) - first;
    const uint32_t unknown = mark_from(&queue->unknown, key, end_of(book, sight->operation)) -
                             mark_from(&queue->unknown, key, 0);
    if (left <= unknown) {
        return;
    }
    const uint64_t *counted = map_find(&queue->lost, key);
    const uint64_t before = counted != NULL ? *counted : 0;
    if (left - unknown > before) {
        book->finding->lost += left - unknown - before;
        map_put(&queue->lost, key, left - unknown);
    }
    const struct element *element =
        element_at(book, ((const struct mark *)vec_at(&queue->left, first))->item);
    struct text *text = finding_violate(book->finding, "lost", element->adder, sight->operation);
    if (text == NULL) {
        return;
    }
    add_operation(text, book, element->adder);
    text_add(text, " enqueued ");
    add_element(text, book, element);
    text_add(text, ", it was never dequeued, but ");
    add_operation(text, book, sight->operation);
    text_add(text, ", which began later, found the queue empty");
    if (unknown > 0) {
        text_printf(
            text,
            "; %" PRIu32
            " elements are missing, and dequeues without a response explain at most %" PRIu32 "",
            left, unknown);
    }
}

static void judge_queue(const struct op_history *op_history, struct finding *finding)
{
    struct queue queue = {.book = {.op_history = op_history, .finding = finding}};
    struct book *book = &queue.book;
    vec_init(&queue.left, sizeof(struct mark), ITEMS_MAX);
    vec_init(&queue.unknown, sizeof(struct mark), ITEMS_MAX);
    map_init(&queue.lost);
    book_open(book, SQ_STEP_APPEND, SQ_STEP_TAKE);
    follow_takes(book);
    list_left(&queue);
    for (uint32_t i = 0; i < book->sights.count; i++) {
        const struct sight *sight = vec_at(&book->sights, i);
        if (is_empty(book, step_at(book, sight->step))) {
            hold_empty(&queue, sight);
        }
    }
    vec_release(&queue.left);
    vec_release(&queue.unknown);
    map_release(&queue.lost);
    book_close(book);
}

/* ----------------------------------------------------------------------------------- unique ids */

void elements_judge_ids(const struct op_history *op_history, struct finding *finding)
{
    const struct book book = {.op_history = op_history, .finding = finding};
    struct map owners;
    map_init(&owners);
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(op_history, i);
        for (uint32_t j = 0; operation->outcome == SQ_OUTCOME_OK && j < operation->step_count;
             j++) {
            const struct op_history_step *step = op_history_step_at(op_history, operation, j);
            if (step->kind != SQ_STEP_ID || step->count == OP_HISTORY_UNKNOWN || step->count == 0) {
                continue;
            }
            int64_t number;
            const uint64_t family = sequential_spec_family(op_history, step->key, &number);
            const uint64_t id = hash_mix((uint64_t)op_history_results(op_history, step)[0], family);
            const uint64_t *owner = map_find(&owners, id);
            struct text *text =
                owner == NULL ? NULL
                              : finding_violate(book.finding, "duplicate", i, (uint32_t)*owner);
            if (text != NULL) {
                op_history_print(text, op_history, i);
                text_add(text, ", a duplicate of the ID returned by\n"
                               "  ");
                op_history_print(text, op_history, (uint32_t)*owner);
            }
            map_put(&owners, id, i);
            finding->compared++;
        }
    }
    map_release(&owners);
}

/* -------------------------------------------------------------------------------------- by name */

elements_judge elements_find(const char *name)
{
    static const struct {
        const char *name;
        elements_judge judge;
    } rows[] = {
        {"bank", balances_judge_bank},
        {"counter", balances_judge_counter},
        {"log", judge_log},
        {"queue", judge_queue},
        {"set", judge_set},
        {"unique-ids", elements_judge_ids},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        if (strcmp(rows[i].name, name) == 0) {
            return rows[i].judge;
        }
    }
    return NULL;
}
