/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Buffers for writing and reading a database dump. */
#ifndef SQUALL_MODELS_SQLITE_DUMP_H
#define SQUALL_MODELS_SQLITE_DUMP_H

#include "squall.h"

struct dump_bytes {
    struct sq_env *env;
    uint8_t *data; /* in env->mem */
    size_t size;
    size_t capacity;
};

static inline void dump_add(struct dump_bytes *bytes, const void *data, size_t size)
{
    if (bytes->size + size > bytes->capacity) {
        bytes->capacity = (bytes->size + size) * 2;
        bytes->data = bytes->env->mem->realloc(bytes->env, bytes->data, bytes->capacity);
    }
    if (size > 0) {
        memcpy(bytes->data + bytes->size, data, size);
    }
    bytes->size += size;
}

/* The unread part of a dump. */
struct dump_cursor {
    const uint8_t *at;
    const uint8_t *end;
};

/* Reads `size` bytes. False: fewer are left. */
static inline bool dump_take(struct dump_cursor *cursor, void *result, size_t size)
{
    if ((size_t)(cursor->end - cursor->at) < size) {
        return false;
    }
    memcpy(result, cursor->at, size);
    cursor->at += size;
    return true;
}

#endif
