/* SPDX-License-Identifier: MIT
 *
 * Applies the steps of a request to a state that is a list of lines. */
#include "types.h"

struct change {
    struct merge_buffer *out;
    struct merge_buffer *answer;
    const struct merge_update *update;
    enum element_order order;
    struct elements elements;
    struct element added; /* named after the update */
};

static enum sq_status say(const struct change *change, const struct element *element)
{
    uint64_t word;
    if (!merge_scan(element->text, &word)) {
        return SQ_E_NOT_SUPPORTED;
    }
    merge_buffer_append_word(change->answer, word);
    return SQ_OK;
}

static void copy(const struct change *change, uint32_t index)
{
    const struct merge_bytes line = change->elements.items[index].line;
    merge_buffer_append(change->out, line.data, line.size);
}

/* Returns the index of the first element with that text, or the element count. */
static uint32_t find_text(const struct change *change, struct merge_bytes text)
{
    uint32_t index = 0;
    while (index < change->elements.count &&
           !element_has_text(&change->elements.items[index], text)) {
        index++;
    }
    return index;
}

/* Returns the index of the element that this update created, or the element count. */
static uint32_t find_name(const struct change *change)
{
    uint32_t index = 0;
    while (index < change->elements.count &&
           element_compare_names(&change->elements.items[index], &change->added) != 0) {
        index++;
    }
    return index;
}

/* Is the line a duplicate of a set member? */
static bool is_repeated(const struct change *change, uint32_t index)
{
    const struct element *element = &change->elements.items[index];
    return change->order == ELEMENTS_BY_TEXT && index > 0 &&
           element_has_text(element, element[-1].text);
}

static enum sq_status list(const struct change *change)
{
    const struct sq_step *step = &change->update->step;
    enum sq_status status = SQ_OK;
    uint64_t place = 0;
    for (uint32_t i = 0; i < change->elements.count && status == SQ_OK; i++) {
        if (is_repeated(change, i)) {
            continue;
        }
        if (place >= step->value && (step->other == 0 || place - step->value < step->other)) {
            status = say(change, &change->elements.items[i]);
        }
        place++;
    }
    return status;
}

static enum sq_status take(const struct change *change)
{
    struct merge_digits digits;
    const struct merge_update *update = change->update;
    const bool is_first = update->text.data == NULL && update->step.value == 0;
    const uint32_t taken = is_first ? 0 : find_text(change, merge_written(&digits, update));
    enum sq_status status = SQ_OK;
    for (uint32_t i = 0; i < change->elements.count; i++) {
        if (i == taken) {
            status = say(change, &change->elements.items[i]);
        } else if (i < taken || !is_repeated(change, i) ||
                   !element_has_text(&change->elements.items[i],
                                     change->elements.items[taken].text)) {
            copy(change, i);
        }
    }
    return status;
}

/* Puts the new element before the one at *place. */
static void append(const struct change *change, uint32_t *place)
{
    const uint32_t count = change->elements.count;
    *place = count;
    if (change->order == ELEMENTS_AS_PLACED && change->update->step.other != 0) {
        struct merge_digits digits;
        *place = find_text(change, merge_print(&digits, change->update->step.other));
    }
    for (uint32_t i = 0; i <= count; i++) {
        if (i == *place) {
            element_write(change->out, &change->added);
        }
        if (i < count) {
            copy(change, i);
        }
    }
}

/* The new name replaces all names of the member, so only a replica that has seen it can remove the
 * member. */
static void include(const struct change *change)
{
    bool is_written = false;
    for (uint32_t i = 0; i < change->elements.count; i++) {
        const struct element *element = &change->elements.items[i];
        const int result = elements_compare(ELEMENTS_BY_TEXT, element, &change->added);
        const bool is_same = element_has_text(element, change->added.text);
        if (!is_written && (is_same || result > 0)) {
            element_write(change->out, &change->added);
            is_written = true;
        }
        if (!is_same) {
            copy(change, i);
        }
    }
    if (!is_written) {
        element_write(change->out, &change->added);
    }
}

/* Can the value be replaced? */
static bool is_expected(const struct change *change)
{
    const struct sq_step *step = &change->update->step;
    const uint32_t count = change->elements.count;
    struct merge_digits digits;
    if (step->kind != SQ_STEP_COMPARE) {
        return true;
    }
    return step->other == 0 ? count == 0
                            : count > 0 && element_has_text(&change->elements.items[count - 1],
                                                            merge_print(&digits, step->other));
}

/* A step that writes. */
static enum sq_status write(const struct change *change)
{
    const uint32_t kind = change->update->step.kind;
    uint32_t place = find_name(change);
    if (place < change->elements.count) {
        for (uint32_t i = 0; i < change->elements.count; i++) {
            copy(change, i);
        }
    } else if (kind == SQ_STEP_APPEND) {
        append(change, &place);
    } else if (kind == SQ_STEP_INCLUDE) {
        include(change);
    } else if (is_expected(change)) {
        element_write(change->out, &change->added);
    } else {
        return SQ_E_PRECONDITION;
    }
    if (kind == SQ_STEP_APPEND) {
        merge_buffer_append_word(change->answer, place);
    }
    return SQ_OK;
}

static enum sq_status do_step(const struct change *change)
{
    const uint32_t count = change->elements.count;
    switch (change->update->step.kind) {
    case SQ_STEP_READ:
        return count == 0 ? SQ_OK : say(change, &change->elements.items[count - 1]);
    case SQ_STEP_LIST:
        return list(change);
    case SQ_STEP_TAKE:
        return take(change);
    default:
        return write(change);
    }
}

static bool has_line_feed(struct merge_bytes text)
{
    return text.size > 0 && memchr(text.data, '\n', text.size) != NULL;
}

enum sq_status elements_apply(struct merge_buffer *out, struct merge_buffer *answer,
                              struct merge_bytes state, const struct merge_update *update,
                              const struct merge_type *type)
{
    const enum element_order order = type == &merge_set    ? ELEMENTS_BY_TEXT
                                     : type == &merge_rope ? ELEMENTS_AS_PLACED
                                                           : ELEMENTS_BY_HEIGHT;
    const size_t out_begin = out->size;
    const size_t answer_begin = answer->size;
    struct change change = {.out = out, .answer = answer, .update = update, .order = order};
    struct merge_digits digits;
    if (update->step.kind >= 32 || (type->steps & MERGE_STEP(update->step.kind)) == 0) {
        return SQ_E_NOT_SUPPORTED;
    }
    if (has_line_feed(update->text) || !elements_read(&change.elements, out->env, state, order)) {
        return SQ_E_MALFORMED;
    }
    const uint32_t count = change.elements.count;
    change.added = (struct element){.text = merge_written(&digits, update),
                                    .session = update->session,
                                    .sequence = update->sequence,
                                    .place = update->place};
    if (order == ELEMENTS_BY_HEIGHT) {
        change.added.height = count == 0 ? 1 : change.elements.items[count - 1].height + 1;
    }
    const enum sq_status status = do_step(&change);
    if (status != SQ_OK) {
        out->size = out_begin;
        answer->size = answer_begin;
    }
    elements_release(&change.elements, out->env);
    return status;
}
