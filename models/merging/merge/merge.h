/* SPDX-License-Identifier: MIT
 *
 * Three-way merge of two diverged copies of a value, according to the value's type. `old` is the
 * common ancestor, or after a criss-cross the merge of the common ancestors. Merging does not
 * depend on time, nodes or the caller.
 *
 * A state is text with one line per element, so `git diff` of a store is readable. States that have
 * seen the same updates have equal bytes, and equal bytes need no merge, as git assumes. The empty
 * state is both the initial state and an emptied queue.
 *
 * Custom types: `model: branch` searches merge_types_more before its table of built-in types. Build
 * a plugin from the files of models/merging/merge and models/merging/branch, plus a file that
 * defines this array. Nothing else needs to change (models/example/highest.c). The files in this
 * directory are under the MIT licence. */
#ifndef SQUALL_MODELS_MERGE_MERGE_H
#define SQUALL_MODELS_MERGE_MERGE_H

#include "squall.h"

struct merge_bytes {
    const void *data; /* NULL: absent */
    size_t size;
};

/* A growable buffer, allocated through env->mem. Initialise it with {.env = env}. */
struct merge_buffer {
    struct sq_env *env;
    char *data;
    size_t size;
    size_t room;
    uint64_t conflicts; /* conflicting values found by merges into this buffer */
};

void merge_buffer_append(struct merge_buffer *buffer, const void *data, size_t size);
void merge_buffer_append_number(struct merge_buffer *buffer, uint64_t number); /* in decimal */
void merge_buffer_append_word(struct merge_buffer *buffer, uint64_t word);     /* its 8 bytes */
void merge_buffer_release(struct merge_buffer *buffer); /* the buffer can be reused */

static inline struct merge_bytes merge_buffer_bytes(const struct merge_buffer *buffer)
{
    return (struct merge_bytes){buffer->data, buffer->size};
}

enum merge_outcome {
    MERGE_SAME,      /* the result equals one side; the other has nothing new */
    MERGE_CLEAN,     /* the result has the changes of both sides */
    MERGE_CONFLICT,  /* the same, but they conflict: the result has both values */
    MERGE_MALFORMED, /* an input is not a state of this type; the buffer is unchanged */
};

struct merge_type;

/* One step of a request, and its name, which stays the same when the request is retried. */
struct merge_update {
    struct sq_step step;     /* SQ_KV_UPDATE: a SQ_STEP_WRITE */
    uint64_t session;        /* the request's session */
    uint64_t sequence;       /* the request's sequence number */
    uint32_t place;          /* index of the step in the request, from 0 */
    struct merge_bytes text; /* to be written instead of step.value; no line feeds */
    /* For a tree: the value's path, without spaces, which replaces step.key; and the type for a new
     * value, which replaces the default of a type that supports the step. */
    struct merge_bytes path;
    const struct merge_type *type;
};

struct merge_type {
    const char *name;        /* "counter" */
    const char *description; /* how concurrent updates are merged */
    uint32_t steps;          /* supported steps, as bits 1 << SQ_STEP_... */
    uint32_t keys;           /* keys of a store that share one state; 0: one state per key */
    bool is_order_free;      /* the same updates give the same state in any merge order */
    /* Appends the merged state to `out`. Left and right may be swapped. */
    enum merge_outcome (*merge)(struct merge_buffer *out, struct merge_bytes old,
                                struct merge_bytes left, struct merge_bytes right);
    /* Appends the state after the step to `out`, or nothing for a read-only step. Appends the
     * step's results, as squall.h defines them, to `answer` in words. `take` may select an element
     * by its `value` (0: the first). `append` to a rope may name in `other` the element to insert
     * before (0: at the end). An update that a list already contains changes nothing.
     *
     * On an error nothing is appended. The errors are SQ_E_PRECONDITION, SQ_E_MALFORMED for a state
     * of another type, and SQ_E_NOT_SUPPORTED for a step not in `steps` or a result that is not a
     * number. */
    enum sq_status (*apply)(struct merge_buffer *out, struct merge_buffer *answer,
                            struct merge_bytes state, const struct merge_update *update);
};

/* As type->merge, and also checks the merge laws on these states: commutativity, identity when one
 * side is unchanged, and, if the type `is_order_free`, associativity with a third side. This costs
 * several merges instead of one. */
enum merge_outcome merge_lawfully(const struct merge_type *type, struct merge_buffer *out,
                                  struct merge_bytes old, struct merge_bytes left,
                                  struct merge_bytes right);

/* For sq_model.names of models that call merge_lawfully. */
#define MERGE_LAWS_NAME                                                                            \
    {SQ_NAME_INVARIANT, "merge.laws",                                                              \
     "the merge function satisfies its algebraic laws, such as commutativity, on all "             \
     "states that the run reached"}

/* Iterates over the texts of a register, set, log, queue or rope, in order. `rest` is the unread
 * part of the state. Use it for non-numeric text, which `apply` cannot return. The value of a
 * register is its last text. */
bool merge_next_text(struct merge_bytes *rest, struct merge_bytes *text);

/* Finds a type by name; NULL: there is none. */
const struct merge_type *merge_type_find(const char *name);

/* Enumerates all types, from index 0; NULL past the last. */
const struct merge_type *merge_type_at(uint32_t index);

/* A plugin's additional types, NULL-terminated. The symbol is absent unless a plugin defines it. */
extern const struct merge_type *const merge_types_more[] __attribute__((weak));

#endif
