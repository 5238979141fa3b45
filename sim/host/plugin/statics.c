/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Saves and restores a plugin's static variables. A new process starts with the values that the
 * linker set, and then its constructors run. sq_model.prepare is called once per program and may
 * change the variables. If it exists, a process starts with the values from when the first process
 * began, and constructors do not run again. The same applies to libstdc++.
 *
 * The dynamic linker reports the writable segments of the loaded objects. Memory that it makes
 * read-only again (RELRO) is excluded, as are squall's own libraries. Thread-local variables are
 * those of the thread that loads and runs everything. */
#include "sim/host/plugin/statics.h"

#include "sim/base/vec.h"
#include "sim/host/plugin/shared_objects.h"

#include <stdlib.h>
#include <string.h>

struct part {
    char *start;
    size_t size;
    char *fresh; /* before constructors ran; NULL: they do not run again */
};

struct statics {
    struct statics *next;
    struct vec parts; /* struct part */
    size_t size;      /* total size */
    char *loaded;     /* contents when the first process began; NULL: none has begun */
    bool is_constructed;
    struct vec objects; /* struct dl_phdr_info: objects whose constructors run in each process */
};

struct place {
    size_t module;
    size_t offset;
};

/* The dynamic linker's function that locates a thread-local variable. */
void *find_thread_local(struct place *place) __asm__("__tls_get_addr");

static struct arena memory;          /* lasts as long as the program */
static struct statics *first;        /* list of all plugins */
static struct statics_set *in_place; /* the set whose variables are swapped in */

/* ------------------------------------------------------------------------------------- segments */

static struct part *add_part(struct statics *statics, char *start, const char *end)
{
    struct part *part = vec_push(&statics->parts);
    *part = (struct part){.start = start, .size = (size_t)(end - start)};
    statics->size += part->size;
    return part;
}

static void add_segment(struct statics *statics, const struct object *object, char *start,
                        const char *end)
{
    struct part *part = add_part(statics, start, end);
    if (!object->is_runtime && statics->is_constructed) {
        part->fresh = arena_alloc(&memory, part->size);
        statics->is_constructed = shared_objects_read_fresh(object, start, part->fresh, part->size);
    }
}

/* The segment holds the variables' initial values. */
static void add_thread_local(struct statics *statics, const struct object *object,
                             const ElfW(Phdr) * header)
{
    const struct dl_phdr_info *info = object->info;
    char *start = find_thread_local(&(struct place){info->dlpi_tls_modid, 0});
    struct part *part = add_part(statics, start, start + header->p_memsz);
    if (!object->is_runtime) {
        part->fresh = arena_alloc(&memory, part->size);
        memcpy(part->fresh, (const char *)(info->dlpi_addr + header->p_vaddr), header->p_filesz);
    }
}

static void add_object(void *context, const struct object *object)
{
    struct statics *statics = context;
    const struct dl_phdr_info *info = object->info;
    char *end_protected = NULL;
    char *start = NULL;
    shared_objects_protected(object, &start, &end_protected);
    for (uint32_t i = 0; i < info->dlpi_phnum; i++) {
        const ElfW(Phdr) *header = &info->dlpi_phdr[i];
        start = (char *)(info->dlpi_addr + header->p_vaddr);
        const char *end = start + header->p_memsz;
        if (header->p_type == PT_LOAD && (header->p_flags & PF_W) != 0) {
            start = end_protected > start && end_protected <= end ? end_protected : start;
            if (start < end) {
                add_segment(statics, object, start, end);
            }
        } else if (header->p_type == PT_TLS) {
            add_thread_local(statics, object, header);
        }
    }
    if (!object->is_runtime) {
        vec_append(&statics->objects, info);
    }
}

/* ----------------------------------------------------------------------------------------- sets */

static void save(const struct statics *statics, char *copy)
{
    for (uint32_t i = 0; i < statics->parts.count; i++) {
        const struct part *part = vec_at(&statics->parts, i);
        memcpy(copy, part->start, part->size);
        copy += part->size;
    }
}

static void restore(const struct statics *statics, const char *copy)
{
    for (uint32_t i = 0; i < statics->parts.count; i++) {
        const struct part *part = vec_at(&statics->parts, i);
        memcpy(part->start, copy, part->size);
        copy += part->size;
    }
}

/* Restores the state after the constructors, for the destructors that run when the program ends. */
static void put_back(void)
{
    for (const struct statics *of = first; of != NULL; of = of->next) {
        if (of->loaded != NULL) {
            restore(of, of->loaded);
        }
    }
}

struct statics *statics_new(bool is_constructed)
{
    if (first == NULL) {
        arena_init(&memory);
    }
    struct statics *statics = arena_alloc(&memory, sizeof(*statics));
    statics->is_constructed = is_constructed;
    vec_init(&statics->parts, sizeof(struct part), UINT32_MAX);
    vec_init(&statics->objects, sizeof(struct dl_phdr_info), UINT32_MAX);
    shared_objects_each(add_object, statics);
    statics->next = first;
    first = statics;
    atexit(put_back);
    return statics;
}

void statics_set_init(struct statics_set *set)
{
    *set = (struct statics_set){0};
    arena_init(&set->memory);
}

/* Marks the swapped-in variables as unowned if they belong to `set`. */
static void leave(const struct statics_set *set)
{
    if (in_place == set) {
        in_place = NULL;
    }
}

void statics_set_release(struct statics_set *set)
{
    leave(set);
    arena_release(&set->memory);
}

void statics_set_use(struct statics_set *set, struct statics *of)
{
    leave(set);
    if (set->of != of) {
        arena_reset(&set->memory);
        set->of = of;
        set->copy = of == NULL ? NULL : arena_alloc(&set->memory, of->size);
    }
}

void statics_set_renew(struct statics_set *set)
{
    struct statics *of = set->of;
    if (of == NULL) {
        return;
    }
    if (of->loaded == NULL) {
        of->loaded = arena_alloc(&memory, of->size);
        save(of, of->loaded);
    }
    leave(set);
    memcpy(set->copy, of->loaded, of->size);
    char *copy = set->copy;
    for (uint32_t i = 0; i < of->parts.count; i++) {
        const struct part *part = vec_at(&of->parts, i);
        if (of->is_constructed && part->fresh != NULL) {
            memcpy(copy, part->fresh, part->size);
        }
        copy += part->size;
    }
}

bool statics_construct(const struct statics *statics)
{
    for (uint32_t i = statics->objects.count; statics->is_constructed && i > 0; i--) {
        shared_objects_construct(vec_at(&statics->objects, i - 1));
    }
    return statics->is_constructed;
}

void statics_put_in_place(struct statics_set *set)
{
    if (in_place == set) {
        return;
    }
    if (in_place != NULL) {
        save(in_place->of, in_place->copy);
    }
    restore(set->of, set->copy);
    in_place = set;
}
