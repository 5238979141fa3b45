/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Redirects a plugin's allocations to the node's heap. The engine also allocates while node code
 * runs, and that memory must not be the node's. So, unlike other calls, malloc is not interposed in
 * the executable. Instead, its relocations in the plugin and its libraries are patched to point to
 * a function in this file.
 *
 * Blocks allocated by constructors and sq_model.prepare before any process started are shared by
 * all processes. They are never freed, nor are blocks that the C library allocates internally for
 * its caller. With AddressSanitizer, all allocation is left to the sanitizer.
 *
 * A plugin's own definitions, such as a bundled SQLite, replace the symbols of the same name in
 * squall's libraries, which the linker would prefer. */
#include "sim/host/plugin/plugin_memory.h"

#include "sim/base/base.h"
#include "sim/host/node.h"
#include "sim/host/plugin/shared_objects.h"

#include <errno.h>
#include <malloc.h>
#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define ALIGNMENT    16 /* alignment of every block */
#define ALIGNED_MARK UINT64_C(0x414c49474e454421)

/* The header of a block with a larger alignment, which lies inside another block. */
struct aligned {
    uint64_t mark;
    uint64_t offset;
};

static_assert(sizeof(struct aligned) == ALIGNMENT, "it fits before a block");

static bool is_own(struct sq_env *env, const void *pointer)
{
    return heap_has(&node_of(env)->heap, pointer);
}

/* The block that the node's heap knows. */
static void *block_of(void *pointer)
{
    const struct aligned *before = (const struct aligned *)pointer - 1;
    return before->mark == ALIGNED_MARK ? (char *)pointer - before->offset : pointer;
}

/* Reports a failure as malloc does. */
static void *or_error(void *block)
{
    if (block == NULL) {
        errno = ENOMEM;
    }
    return block;
}

static void *node_malloc(size_t size)
{
    struct sq_env *env = node_hosted();
    return env == NULL ? malloc(size) : or_error(env->mem->try_alloc(env, size));
}

static void *node_calloc(size_t count, size_t size)
{
    struct sq_env *env = node_hosted();
    size_t bytes = 0;
    if (env == NULL || ckd_mul(&bytes, count, size)) {
        return calloc(count, size);
    }
    void *block = node_malloc(bytes);
    return block == NULL ? NULL : memset(block, 0, bytes);
}

static void node_free(void *pointer)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        free(pointer);
    } else if (pointer != NULL && is_own(env, pointer)) {
        void *block = block_of(pointer);
        if (block != pointer) {
            ((struct aligned *)pointer - 1)->mark = 0;
        }
        env->mem->free(env, block);
    }
}

static size_t node_usable_size(void *pointer)
{
    struct sq_env *env = node_hosted();
    if (env == NULL || pointer == NULL || !is_own(env, pointer)) {
        return malloc_usable_size(pointer);
    }
    char *block = block_of(pointer);
    return env->mem->size(env, block) - (size_t)((char *)pointer - block);
}

static void *node_realloc(void *pointer, size_t size)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return realloc(pointer, size);
    }
    if (pointer == NULL || (is_own(env, pointer) && block_of(pointer) == pointer)) {
        return or_error(env->mem->try_realloc(env, pointer, size));
    }
    const size_t before = node_usable_size(pointer);
    void *block = node_malloc(size);
    if (block != NULL) {
        memcpy(block, pointer, before < size ? before : size);
        node_free(pointer);
    }
    return block;
}

static void *node_aligned_alloc(size_t alignment, size_t size)
{
    struct sq_env *env = node_hosted();
    if (env == NULL) {
        return aligned_alloc(alignment, size);
    }
    char *block = node_malloc(size + alignment + ALIGNMENT);
    if (block == NULL || alignment <= ALIGNMENT) {
        return block;
    }
    char *pointer = block + ALIGNMENT;
    pointer += (alignment - (uintptr_t)pointer % alignment) % alignment;
    *((struct aligned *)(void *)pointer - 1) =
        (struct aligned){ALIGNED_MARK, (uint64_t)(pointer - block)};
    return pointer;
}

static int node_posix_memalign(void **pointer, size_t alignment, size_t size)
{
    *pointer = node_aligned_alloc(alignment, size);
    return *pointer == NULL ? ENOMEM : 0;
}

static char *node_strndup(const char *text, size_t size)
{
    const size_t length = strnlen(text, size);
    char *copy = node_malloc(length + 1);
    if (copy != NULL) {
        memcpy(copy, text, length);
        copy[length] = '\0';
    }
    return copy;
}

static char *node_strdup(const char *text)
{
    return node_strndup(text, SIZE_MAX);
}

/* The C library's getdelim would pass the caller's block to its own realloc. */
static ssize_t node_getdelim(char **line, size_t *size, int delimiter, FILE *stream)
{
    size_t length = 0;
    int letter = getc(stream);
    while (letter != EOF) {
        if (*line == NULL || length + 2 > *size) {
            char *longer = node_realloc(*line, 2 * length + 120);
            if (longer == NULL) {
                return -1;
            }
            *size = 2 * length + 120;
            *line = longer;
        }
        (*line)[length++] = (char)letter;
        (*line)[length] = '\0';
        letter = letter == delimiter ? EOF : getc(stream);
    }
    return length == 0 ? -1 : (ssize_t)length;
}

static ssize_t node_getline(char **line, size_t *size, FILE *stream)
{
    return node_getdelim(line, size, '\n', stream);
}

/* Registers the destructor of a static variable. */
int register_destructor(void (*end)(void *value), void *value,
                        void *object) __asm__("__cxa_atexit");

/* A node's process ends without destructors, because its variables no longer exist then. */
static int node_register_destructor(void (*end)(void *value), void *value, void *object)
{
    return node_hosted() == NULL ? register_destructor(end, value, object) : 0;
}

static int register_nothing(void)
{
    return 0;
}

/* ---------------------------------------------------------------------------------- redirection */

typedef void (*function)(void);

static const struct {
    const char *name;
    function own;
} redirected[] = {
    {"malloc", (function)node_malloc},
    {"calloc", (function)node_calloc},
    {"realloc", (function)node_realloc},
    {"free", (function)node_free},
    {"malloc_usable_size", (function)node_usable_size},
    {"aligned_alloc", (function)node_aligned_alloc},
    {"memalign", (function)node_aligned_alloc},
    {"posix_memalign", (function)node_posix_memalign},
    {"strdup", (function)node_strdup},
    {"__strdup", (function)node_strdup},
    {"strndup", (function)node_strndup},
    {"getdelim", (function)node_getdelim},
    {"__getdelim", (function)node_getdelim},
    {"getline", (function)node_getline},
    {"__cxa_atexit", (function)node_register_destructor},
    {"__cxa_thread_atexit", (function)register_nothing},
    {"__cxa_thread_atexit_impl", (function)register_nothing},
};

static void redirect(void *context, const struct reference *reference)
{
    const struct object *object = context;
    if (reference->own != NULL) {
        /* libstdc++ also uses the plugin's operator new. */
        *reference->place = object->is_runtime ? *reference->place : reference->own;
        return;
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(redirected); i++) {
        if (strcmp(redirected[i].name, reference->name) == 0) {
            memcpy(reference->place, &redirected[i].own, sizeof(void *));
        }
    }
}

void plugin_memory_redirect(void)
{
    if (!HEAP_PLAIN) {
        shared_objects_change(redirect);
    }
}
