/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The queue checker. A queue is linearizable if and only if none of these occurs:
 * - An element is taken that was not appended, or is taken twice.
 * - An element was certainly appended before another, but is certainly taken after it, or is never
 *   taken although the other is.
 * - A take finds the queue empty, although an element was certainly present throughout.
 *
 * A take of unknown outcome may have removed one element that no other take returned. Such an
 * element has a deadline: the first response that requires it to be gone. Elements in deadline
 * order are matched with takes in start order. If that fails, every matching fails. The history is
 * then checked as if those takes were known. If that check fails at a take that found the queue
 * empty, it proves no violation, and the result is undecided. */
#include "analysis/history/queue.h"

#include "analysis/history/ending.h"

#define ITEMS_MAX (UINT32_C(1) << 28)
#define NOBODY    UINT32_MAX

struct span {
    uint64_t start;
    uint64_t finish;
    uint32_t operation; /* NOBODY: there is none */
};

struct element {
    struct span append;
    struct span take;  /* in the far future if no operation took the element */
    uint64_t deadline; /* it must be taken before; PENDING: it need not */
    uint32_t witness;  /* the operation whose answer says so */
    uint32_t after;    /* the append that came after it and whose element was taken, or NOBODY */
};

struct queue {
    const struct op_history *op_history;
    struct vec elements; /* struct element, by start of their append */
    struct vec by_end;   /* struct ending: those certainly appended, by finish of it */
    struct map element_of;
    struct vec empties; /* struct span: takes that found nothing, by start */
    struct vec unknown; /* struct span: takes of unknown outcome, by start */
    struct queue_report report;
};

static bool report(struct queue *queue, enum queue_reason reason, const uint32_t *operations,
                   uint32_t count)
{
    queue->report = (struct queue_report){.reason = reason};
    for (uint32_t i = 0; i < count; i++) {
        if (operations[i] != NOBODY) {
            queue->report.operations[queue->report.count++] = operations[i];
        }
    }
    return false;
}

static struct element *element_at(const struct queue *queue, uint32_t index)
{
    return vec_at(&queue->elements, index);
}

/* ----------------------------------------------------------------------------------- collecting */

static bool add_append(struct queue *queue, const struct op_history_step *step,
                       const struct span *span)
{
    if (map_find(&queue->element_of, (uint64_t)step->value) != NULL) {
        return report(queue, QUEUE_UNKNOWN, NULL, 0);
    }
    map_put(&queue->element_of, (uint64_t)step->value, queue->elements.count);
    vec_append(&queue->elements, &(struct element){.append = *span,
                                                   .take = {UINT64_MAX, UINT64_MAX, NOBODY},
                                                   .deadline = OP_HISTORY_PENDING,
                                                   .witness = NOBODY,
                                                   .after = NOBODY});
    return true;
}

static bool add_take(struct queue *queue, const struct op_history_step *step,
                     const struct span *span)
{
    if (span->finish == OP_HISTORY_PENDING) {
        vec_append(&queue->unknown, span);
        return true;
    }
    if (step->count == OP_HISTORY_UNKNOWN) {
        return report(queue, QUEUE_UNKNOWN, NULL, 0);
    }
    const int64_t value =
        step->count == 0 ? OP_HISTORY_NIL : op_history_results(queue->op_history, step)[0];
    if (value == OP_HISTORY_NIL) {
        vec_append(&queue->empties, span);
        return true;
    }
    const uint64_t *known = map_find(&queue->element_of, (uint64_t)value);
    if (known == NULL) {
        return report(queue, QUEUE_PHANTOM, &span->operation, 1);
    }
    struct element *element = element_at(queue, (uint32_t)*known);
    if (element->take.operation != NOBODY) {
        const uint32_t both[] = {element->take.operation, span->operation};
        return report(queue, QUEUE_TWICE, both, 2);
    }
    element->take = *span;
    const uint32_t both[] = {span->operation, element->append.operation};
    return span->finish > element->append.start || report(queue, QUEUE_PHANTOM, both, 2);
}

/* First all of one kind, then all of the other: a take may begin before the append. */
static bool collect(struct queue *queue, const uint32_t *operations, uint32_t count, uint32_t kind)
{
    bool is_fine = true;
    for (uint32_t i = 0; i < count && is_fine; i++) {
        const struct op_history_operation *operation =
            op_history_at(queue->op_history, operations[i]);
        const struct op_history_step *step = op_history_step_at(queue->op_history, operation, 0);
        const struct span span = {operation->start, operation->finish, operations[i]};
        if (step->kind != SQ_STEP_APPEND && step->kind != SQ_STEP_TAKE) {
            is_fine = report(queue, QUEUE_UNKNOWN, NULL, 0);
        } else if (step->kind == kind) {
            is_fine = kind == SQ_STEP_APPEND ? add_append(queue, step, &span)
                                             : add_take(queue, step, &span);
        }
    }
    return is_fine;
}

static void sort_by_end(struct queue *queue)
{
    for (uint32_t i = 0; i < queue->elements.count; i++) {
        const uint64_t finish = element_at(queue, i)->append.finish;
        if (finish != OP_HISTORY_PENDING) {
            vec_append(&queue->by_end, &(struct ending){finish, i});
        }
    }
    vec_sort(&queue->by_end, compare_endings);
}

static struct element *ended_at(const struct queue *queue, uint32_t index)
{
    return element_at(queue, ((struct ending *)vec_at(&queue->by_end, index))->index);
}

/* --------------------------------------------------------------------- takes of unknown outcome */

static void set_deadline(struct element *element, uint64_t time, uint32_t witness, uint32_t after)
{
    if (time < element->deadline) {
        element->deadline = time;
        element->witness = witness;
        element->after = after;
    }
}

/* An element that was never taken must be gone once a later element is taken, or a take finds the
 * queue empty. */
static void set_deadlines(struct queue *queue)
{
    struct element *first = NULL; /* taken first, of those appended later */
    const struct span *empty = NULL;
    uint32_t elements = queue->elements.count;
    uint32_t empties = queue->empties.count;
    for (uint32_t i = queue->by_end.count; i-- > 0;) {
        struct element *element = ended_at(queue, i);
        while (elements > 0 &&
               element_at(queue, elements - 1)->append.start > element->append.finish) {
            struct element *later = element_at(queue, --elements);
            first = first == NULL || later->take.finish < first->take.finish ? later : first;
        }
        while (empties > 0 && ((struct span *)vec_at(&queue->empties, empties - 1))->start >
                                  element->append.finish) {
            const struct span *later = vec_at(&queue->empties, --empties);
            empty = empty == NULL || later->finish < empty->finish ? later : empty;
        }
        if (element->take.operation == NOBODY && first != NULL) {
            set_deadline(element, first->take.finish, first->take.operation,
                         first->append.operation);
        }
        if (element->take.operation == NOBODY && empty != NULL) {
            set_deadline(element, empty->finish, empty->operation, NOBODY);
        }
    }
}

/* Gives a take of unknown outcome to each element that has a deadline. */
static bool assign_takes(struct queue *queue)
{
    struct vec needy; /* struct ending, with deadlines */
    vec_init(&needy, sizeof(struct ending), ITEMS_MAX);
    set_deadlines(queue);
    for (uint32_t i = 0; i < queue->elements.count; i++) {
        const struct element *element = element_at(queue, i);
        if (element->deadline != OP_HISTORY_PENDING) {
            vec_append(&needy, &(struct ending){element->deadline, i});
        }
    }
    vec_sort(&needy, compare_endings);
    bool is_fine = true;
    for (uint32_t i = 0; i < needy.count && is_fine; i++) {
        struct element *element = element_at(queue, ((struct ending *)vec_at(&needy, i))->index);
        const struct span *take = i < queue->unknown.count ? vec_at(&queue->unknown, i) : NULL;
        if (take != NULL && take->start < element->deadline) {
            element->take = *take;
        } else if (element->after != NOBODY) {
            const uint32_t lost[] = {element->append.operation, element->after, element->witness};
            is_fine = report(queue, QUEUE_LOST, lost, 3);
        } else {
            const uint32_t there[] = {element->witness, element->append.operation};
            is_fine = report(queue, QUEUE_EMPTY, there, 2);
        }
    }
    vec_release(&needy);
    return is_fine;
}

/* ---------------------------------------------------------------------------------------- rules */

/* Was anything appended before another element and taken after it? */
static bool has_order(struct queue *queue)
{
    const struct element *last = NULL; /* taken last, of those appended before */
    uint32_t before = 0;
    for (uint32_t i = 0; i < queue->elements.count; i++) {
        const struct element *element = element_at(queue, i);
        while (before < queue->by_end.count &&
               ended_at(queue, before)->append.finish < element->append.start) {
            const struct element *earlier = ended_at(queue, before++);
            const bool is_taken = earlier->take.operation != NOBODY;
            last = is_taken && (last == NULL || earlier->take.start > last->take.start) ? earlier
                                                                                        : last;
        }
        if (last != NULL && last->take.start > element->take.finish) {
            const uint32_t wrong[] = {last->append.operation, element->append.operation,
                                      last->take.operation, element->take.operation};
            return report(queue, QUEUE_ORDER, wrong, 4);
        }
    }
    return true;
}

/* Could every take that found nothing have done so? Goes through the times during which something
 * was certainly there, joined where they overlap. */
static bool has_empties(struct queue *queue)
{
    uint32_t next = 0;
    uint64_t begin = UINT64_MAX;
    uint64_t end = 0;
    uint32_t first = NOBODY;
    uint32_t last = NOBODY;
    for (uint32_t i = 0; i < queue->by_end.count; i++) {
        const struct element *element = ended_at(queue, i);
        if (element->take.start < element->append.finish) {
            continue;
        }
        if (first == NOBODY || element->append.finish > end) {
            begin = element->append.finish;
            first = element->append.operation;
            end = 0;
        }
        if (element->take.start > end) {
            end = element->take.start;
            last = element->append.operation;
        }
        while (next < queue->empties.count &&
               ((struct span *)vec_at(&queue->empties, next))->start < begin) {
            next++;
        }
        for (uint32_t j = next; j < queue->empties.count; j++) {
            const struct span *empty = vec_at(&queue->empties, j);
            if (empty->start >= end) {
                break;
            }
            if (empty->finish < end) {
                const uint32_t there[] = {empty->operation, first, last != first ? last : NOBODY};
                return report(queue, queue->unknown.count > 0 ? QUEUE_UNKNOWN : QUEUE_EMPTY, there,
                              3);
            }
        }
    }
    return true;
}

struct queue_report queue_judge(const struct op_history *op_history, const uint32_t *operations,
                                uint32_t count)
{
    struct queue queue = {.op_history = op_history, .report = {.reason = QUEUE_KEPT}};
    vec_init(&queue.elements, sizeof(struct element), ITEMS_MAX);
    vec_init(&queue.by_end, sizeof(struct ending), ITEMS_MAX);
    vec_init(&queue.empties, sizeof(struct span), ITEMS_MAX);
    vec_init(&queue.unknown, sizeof(struct span), ITEMS_MAX);
    map_init(&queue.element_of);
    if (collect(&queue, operations, count, SQ_STEP_APPEND) &&
        collect(&queue, operations, count, SQ_STEP_TAKE)) {
        sort_by_end(&queue);
        (void)(assign_takes(&queue) && has_order(&queue) && has_empties(&queue));
    }
    vec_release(&queue.elements);
    vec_release(&queue.by_end);
    vec_release(&queue.empties);
    vec_release(&queue.unknown);
    map_release(&queue.element_of);
    return queue.report;
}

/* ------------------------------------------------------------------------------------- in words */

void queue_describe(struct text *text, const struct op_history *op_history,
                    const struct queue_report *report)
{
    static const char *const joints[][4] = {
        [QUEUE_PHANTOM] = {"", " dequeued an element that was enqueued only later by "},
        [QUEUE_TWICE] = {"", " and ", " dequeued the same element"},
        [QUEUE_ORDER] = {"", " completed before ", " began, but "},
        [QUEUE_LOST] = {"", " completed before ",
                        " began, but its element was still queued after "},
        [QUEUE_EMPTY] = {"",
                         " found the queue empty, but it always held an element enqueued by one of "
                         "the operations from ",
                         " to "},
    };
    for (uint32_t i = 0; i < report->count; i++) {
        text_add(text, i < 3 ? joints[report->reason][i] : " began after the completion of ");
        op_history_print(text, op_history, report->operations[i]);
    }
    if (report->reason == QUEUE_PHANTOM && report->count == 1) {
        text_add(text, " dequeued an element that was never enqueued");
    } else if (report->reason == QUEUE_TWICE) {
        text_add(text, joints[QUEUE_TWICE][2]);
    }
}
