/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The trie has one node per byte and holds strings as the op_history prints them, without the outer
 * quotes. Escapes form a prefix code, so concatenating escaped strings is the same as escaping the
 * concatenation. */
#include "analysis/history/prefixes.h"

#include "sim/base/base.h"

#include <string.h>

#define NODES_MAX (UINT32_C(1) << 31)
#define NO_NODE   0 /* node 0 is a root, so it is never a child */

struct node {
    uint32_t parent;
    uint32_t child;   /* the first one */
    uint32_t sibling; /* the next one */
    char byte;
};

static struct node *node_at(const struct prefixes *prefixes, uint32_t index)
{
    return vec_at(&prefixes->nodes, index);
}

/* The bytes of a value between its quotes. */
static const char *bytes_of(const struct op_history *op_history, int64_t value, size_t *size)
{
    if (value == OP_HISTORY_NIL) {
        *size = 0;
        return "";
    }
    const char *name = *(char **)vec_at(&op_history->names, (uint32_t)(value - OP_HISTORY_TEXTS));
    ASSERT(name[0] == '"');
    *size = strlen(name) - 2;
    return name + 1;
}

static uint32_t find_child(const struct prefixes *prefixes, const struct node *parent, char byte)
{
    uint32_t child = parent->child;
    while (child != NO_NODE && node_at(prefixes, child)->byte != byte) {
        child = node_at(prefixes, child)->sibling;
    }
    return child;
}

/* Adds the result of a read and returns its state. */
static int64_t insert(struct prefixes *prefixes, const struct op_history_step *read)
{
    const struct op_history *op_history = prefixes->op_history;
    size_t size;
    const char *bytes = bytes_of(
        op_history, read->count == 0 ? OP_HISTORY_NIL : op_history_results(op_history, read)[0],
        &size);
    uint32_t at = read->key;
    for (size_t i = 0; i < size; i++) {
        struct node *parent = node_at(prefixes, at);
        uint32_t child = find_child(prefixes, parent, bytes[i]);
        if (child == NO_NODE) {
            const struct node node = {.parent = at, .sibling = parent->child, .byte = bytes[i]};
            child = prefixes->nodes.count;
            parent->child = child;
            vec_append(&prefixes->nodes, &node);
        }
        at = child;
    }
    return size == 0 ? PREFIXES_EMPTY : at;
}

int64_t prefixes_append(const struct prefixes *prefixes, const struct op_history_step *step,
                        int64_t state)
{
    if (state == PREFIXES_UNREAD || step->value == OP_HISTORY_NIL) {
        return state;
    }
    size_t size;
    const char *bytes = bytes_of(prefixes->op_history, step->value, &size);
    uint32_t at = state == PREFIXES_EMPTY ? step->key : (uint32_t)state;
    for (size_t i = 0; i < size; i++) {
        at = find_child(prefixes, node_at(prefixes, at), bytes[i]);
        if (at == NO_NODE) {
            return PREFIXES_UNREAD;
        }
    }
    return at;
}

void prefixes_init(struct prefixes *prefixes, const struct op_history *op_history)
{
    prefixes->op_history = op_history;
    vec_init(&prefixes->nodes, sizeof(struct node), NODES_MAX);
    vec_init(&prefixes->states, sizeof(int64_t), NODES_MAX);
    if (!op_history->has_strings) {
        return;
    }
    for (uint32_t i = 0; i < op_history->keys.count; i++) {
        vec_push(&prefixes->nodes);
    }
    for (uint32_t i = 0; i < op_history->steps.count; i++) {
        const struct op_history_step *step = vec_at(&op_history->steps, i);
        const bool is_read = step->kind == SQ_STEP_READ && step->count != OP_HISTORY_UNKNOWN;
        const int64_t state = is_read ? insert(prefixes, step) : PREFIXES_UNREAD;
        vec_append(&prefixes->states, &state);
    }
    for (uint32_t i = 0; i < op_history->steps.count; i++) {
        const struct op_history_step *step = vec_at(&op_history->steps, i);
        if (step->kind == SQ_STEP_WRITE) {
            *(int64_t *)vec_at(&prefixes->states, i) =
                prefixes_append(prefixes, step, PREFIXES_EMPTY);
        }
    }
}

void prefixes_release(struct prefixes *prefixes)
{
    vec_release(&prefixes->nodes);
    vec_release(&prefixes->states);
}

void prefixes_print(struct text *text, const struct prefixes *prefixes, int64_t state)
{
    if (state == PREFIXES_UNREAD) {
        text_add(text, "a string that no read returned");
        return;
    }
    struct vec reversed;
    vec_init(&reversed, sizeof(char), NODES_MAX);
    for (uint32_t at = (uint32_t)state; at >= prefixes->op_history->keys.count;
         at = node_at(prefixes, at)->parent) {
        vec_append(&reversed, &node_at(prefixes, at)->byte);
    }
    text_add(text, "\"");
    while (reversed.count > 0) {
        text_add_bytes(text, vec_pop(&reversed), 1);
    }
    text_add(text, "\"");
    vec_release(&reversed);
}
