/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Holes are neither saved nor filled, so a large mapping costs only its used pages. Memory without
 * a descriptor is reached through /proc/PID/mem, because /proc/PID/map_files needs a privilege. */
#include "sim/process/host/saved_memory.h"

#include "sim/base/order.h"
#include "sim/base/text.h"
#include "sim/host/fs/fs_call.h"
#include "sim/process/shm/shm_layout.h"

#include <errno.h>
#include <fcntl.h>
#include <stddef.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define WRITE_SEALS (F_SEAL_WRITE | F_SEAL_FUTURE_WRITE)

struct range {
    long start;
    long end;
};

/* A memfd, or a mapping of shared memory. */
struct object {
    dev_t device;
    ino_t inode;
    int file;         /* the memfd, or the owner's /proc/PID/mem */
    bool is_borrowed; /* `file` is a descriptor that squall has anyway */
    int seals;
    struct range whole;                   /* of `file` */
    const struct frozen *owner;           /* NULL: it is a memfd */
    const struct frozen_mapping *mapping; /* of the owner */
    struct vec extents;                   /* struct range: all that is no hole */
    uint8_t *bytes;                       /* of the extents, then of the tail */
    size_t byte_count;
    size_t tail_size; /* bytes after the end of a memfd in its last page, unless that is a hole */
};

/* The changed pages of a process's private mappings of saved memfds. Linux discards such pages in
 * every process when the file is truncated. */
struct private_view {
    pid_t pid;
    uint64_t changed_kib;
};

void saved_memory_init(struct saved_memory *saved)
{
    vec_init(&saved->objects, sizeof(struct object), UINT32_MAX);
    vec_init(&saved->private_views, sizeof(struct private_view), UINT32_MAX);
}

void saved_memory_release(struct saved_memory *saved)
{
    while (saved->objects.count > 0) {
        struct object *object = vec_pop(&saved->objects);
        if (object->bytes != NULL) {
            munmap(object->bytes, object->byte_count);
        }
        if (!object->is_borrowed) {
            close(object->file);
        }
        vec_release(&object->extents);
    }
    vec_release(&saved->objects);
    vec_release(&saved->private_views);
}

/* The object that contains all of a mapping, or NULL. */
static const struct object *find_object(const struct saved_memory *saved,
                                        const struct frozen_mapping *wanted)
{
    for (uint32_t i = 0; wanted->inode != 0 && i < saved->objects.count; i++) {
        const struct object *object = vec_at(&saved->objects, i);
        if (object->device == wanted->device && object->inode == wanted->inode &&
            (object->owner == NULL || (object->mapping->offset == wanted->offset &&
                                       object->mapping->size >= wanted->size))) {
            return object;
        }
    }
    return NULL;
}

/* Makes the owner's mapping accessible, or gives it the program's protection again. */
static bool unprotect(const struct object *object, bool is_open)
{
    const struct frozen_mapping *mapping = object->mapping;
    const int both = PROT_READ | PROT_WRITE;
    return mapping == NULL || (mapping->protection & both) == both ||
           frozen_call(
               object->owner, SYS_mprotect,
               (const long[]){mapping->start, mapping->size, is_open ? both : mapping->protection});
}

/* Only a mapping reaches these bytes, and ftruncate(2) clears them. */
static bool transfer_tail(const struct object *object, uint8_t *bytes, bool writes)
{
    const long used = object->whole.end % SHM_PAGE;
    uint8_t *page = mmap(NULL, SHM_PAGE, PROT_READ | PROT_WRITE, MAP_SHARED, object->file,
                         object->whole.end - used);
    if (page == MAP_FAILED) {
        return false;
    }
    memcpy(writes ? page + used : bytes, writes ? bytes : page + used, object->tail_size);
    return munmap(page, SHM_PAGE) == 0;
}

static bool transfer(const struct object *object, bool writes)
{
    uint8_t *bytes = object->bytes;
    for (uint32_t i = 0; i < object->extents.count; i++) {
        const struct range *extent = vec_at(&object->extents, i);
        for (long at = extent->start; at < extent->end;) {
            const size_t size = (size_t)(extent->end - at);
            const ssize_t done = writes ? pwrite(object->file, bytes, size, at)
                                        : pread(object->file, bytes, size, at);
            if (done <= 0) {
                return false;
            }
            at += done;
            bytes += done;
        }
    }
    return object->tail_size == 0 || transfer_tail(object, bytes, writes);
}

/* -------------------------------------------------------------------------------------- saving */

static struct object *add_object(struct saved_memory *saved, struct object initial)
{
    struct object *object = vec_add(&saved->objects);
    *object = initial;
    vec_init(&object->extents, sizeof(struct range), UINT32_MAX);
    return object;
}

static void add_extent(struct object *object, struct range extent)
{
    struct vec *extents = &object->extents;
    struct range *last = extents->count > 0 ? vec_at(extents, extents->count - 1) : NULL;
    if (last != NULL && last->end == extent.start) {
        last->end = extent.end;
    } else {
        vec_append(extents, &extent);
    }
    object->byte_count += (size_t)(extent.end - extent.start);
}

/* Twins do not inherit the bytes, which keeps their fork cheap. */
static bool save_extents(struct object *object)
{
    if (object->byte_count == 0) {
        return true;
    }
    void *bytes = mmap(NULL, object->byte_count, PROT_READ | PROT_WRITE,
                       MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1, 0);
    if (bytes == MAP_FAILED) {
        return false;
    }
    object->bytes = bytes;
    (void)madvise(bytes, object->byte_count, MADV_DONTFORK);
    const bool is_read = unprotect(object, true) && transfer(object, false);
    return unprotect(object, false) && is_read;
}

/* A file that is sealed against writes can change only through a mapping that exists already. */
static bool save_file(struct saved_memory *saved, pid_t pid, int descriptor)
{
    char path[64];
    struct stat status;
    (void)snprintf(path, sizeof(path), "/proc/%d/fd/%d", (int)pid, descriptor);
    if (stat(path, &status) != 0) {
        return false;
    }
    const struct frozen_mapping whole = {.device = status.st_dev, .inode = status.st_ino};
    if (find_object(saved, &whole) != NULL) {
        return true;
    }
    const bool is_borrowed = pid == getpid();
    const int file = is_borrowed ? descriptor : open(path, O_RDWR | O_CLOEXEC);
    if (file < 0) {
        return false;
    }
    const int seals = fcntl(file, F_GET_SEALS);
    if (!is_borrowed && (seals & WRITE_SEALS) != 0) {
        close(file);
        return seals >= 0 && (~seals & (F_SEAL_SHRINK | F_SEAL_GROW)) == 0;
    }
    struct object *object = add_object(saved, (struct object){.device = status.st_dev,
                                                              .inode = status.st_ino,
                                                              .file = file,
                                                              .is_borrowed = is_borrowed,
                                                              .seals = seals,
                                                              .whole = {0, status.st_size}});
    for (struct range extent = {0, 0}; (extent.start = lseek(file, extent.end, SEEK_DATA)) >= 0;) {
        extent.end = lseek(file, extent.start, SEEK_HOLE);
        SHM_ASSERT(extent.end > extent.start);
        add_extent(object, extent);
        object->tail_size = (size_t)(-extent.end & (SHM_PAGE - 1));
    }
    object->byte_count += object->tail_size;
    return errno == ENXIO && save_extents(object);
}

static bool save_own_file(void *context, int descriptor, const char *target)
{
    return !(text_glob("/memfd:" SHM_FILE_NAME "*", target) ||
             text_glob("/memfd:" FS_WINDOW_NAME "*", target)) ||
           save_file(context, getpid(), descriptor);
}

static bool find_resident_pages(struct object *object)
{
    const struct shm_frozen *shared = &object->owner->shm->frozen;
    const long pages = SHM_ADDRESS + (long)offsetof(struct shm, frozen.pages);
    for (long at = object->whole.start; at < object->whole.end;) {
        const long size = min_i64(object->whole.end - at, (long)sizeof(shared->pages) * SHM_PAGE);
        if (!frozen_call(object->owner, SYS_mincore, (const long[]){at, size, pages})) {
            return false;
        }
        for (long i = 0; i < size / SHM_PAGE; i++, at += SHM_PAGE) {
            if ((shared->pages[i] & 1) != 0) {
                add_extent(object, (struct range){at, at + SHM_PAGE});
            }
        }
    }
    return true;
}

static bool add_mapping(struct saved_memory *saved, const struct frozen *owner,
                        const struct frozen_mapping *mapping)
{
    char path[64];
    (void)snprintf(path, sizeof(path), "/proc/%d/mem", (int)owner->pid);
    const struct object object = {.device = mapping->device,
                                  .inode = mapping->inode,
                                  .file = open(path, O_RDWR | O_CLOEXEC),
                                  .whole = {mapping->start, mapping->start + mapping->size},
                                  .owner = owner,
                                  .mapping = mapping};
    return object.file >= 0 && find_resident_pages(add_object(saved, object));
}

/* mincore(2) cannot tell a page in the swap space from a hole. */
static void include_swapped(struct object *object, const struct vec *mappings)
{
    for (uint32_t i = 0; i < mappings->count; i++) {
        const struct frozen_mapping *mapping = vec_at(mappings, i);
        if (mapping->inode == object->inode && mapping->swapped_kib > 0) {
            vec_clear(&object->extents);
            object->byte_count = 0;
            add_extent(object, object->whole);
        }
    }
}

static bool save_mappings(struct saved_memory *saved, const struct frozen *owner,
                          struct vec *scratch)
{
    const uint32_t first = saved->objects.count;
    bool is_fine = true;
    for (uint32_t i = 0; i < owner->mappings.count && is_fine; i++) {
        const struct frozen_mapping *mapping = vec_at(&owner->mappings, i);
        is_fine = !mapping->is_shared || find_object(saved, mapping) != NULL ||
                  add_mapping(saved, owner, mapping);
    }
    is_fine =
        is_fine && (first == saved->objects.count || frozen_read_mappings(owner->pid, scratch));
    for (uint32_t i = first; i < saved->objects.count && is_fine; i++) {
        include_swapped(vec_at(&saved->objects, i), scratch);
        is_fine = save_extents(vec_at(&saved->objects, i));
    }
    return is_fine;
}

static uint64_t count_changed_kib(const struct saved_memory *saved, const struct vec *mappings)
{
    uint64_t sum = 0;
    for (uint32_t i = 0; i < mappings->count; i++) {
        const struct frozen_mapping *mapping = vec_at(mappings, i);
        if (!mapping->is_shared && find_object(saved, mapping) != NULL) {
            sum += mapping->anonymous_kib + mapping->swapped_kib;
        }
    }
    return sum;
}

static void add_private_view(struct saved_memory *saved, pid_t pid, const struct vec *mappings)
{
    const struct private_view view = {pid, count_changed_kib(saved, mappings)};
    if (view.changed_kib > 0) {
        vec_append(&saved->private_views, &view);
    }
}

bool saved_memory_save(struct saved_memory *saved, const struct vec *processes)
{
    struct vec scratch;
    vec_init(&scratch, sizeof(struct frozen_mapping), UINT32_MAX);
    bool is_fine = frozen_visit_files(getpid(), save_own_file, saved);
    for (uint32_t i = 0; i < processes->count; i++) {
        const struct frozen *process = vec_at(processes, i);
        for (uint32_t k = 0; k < process->files.count && is_fine; k++) {
            const struct frozen_file *file = vec_at(&process->files, k);
            is_fine = !file->is_memory || save_file(saved, process->pid, file->descriptor);
        }
    }
    is_fine = is_fine && frozen_read_mappings(getpid(), &scratch); /* those of plugins */
    add_private_view(saved, getpid(), &scratch);
    for (uint32_t i = 0; i < processes->count && is_fine; i++) {
        const struct frozen *process = vec_at(processes, i);
        is_fine = save_mappings(saved, process, &scratch);
    }
    for (uint32_t i = 0; i < processes->count; i++) {
        const struct frozen *process = vec_at(processes, i);
        add_private_view(saved, process->pid, &process->mappings);
    }
    vec_release(&scratch);
    return is_fine;
}

/* ----------------------------------------------------------------------------------- restoring */

static bool punch(const struct object *object, struct range hole)
{
    const long size = hole.end - hole.start;
    if (size == 0) {
        return true;
    }
    return object->owner != NULL
               ? frozen_call(object->owner, SYS_madvise,
                             (const long[]){hole.start, size, MADV_REMOVE})
               : fallocate(object->file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, hole.start,
                           size) == 0;
}

static bool restore_object(const struct object *object)
{
    bool is_fine = object->owner != NULL ? unprotect(object, true)
                                         : fcntl(object->file, F_GET_SEALS) == object->seals &&
                                               ftruncate(object->file, object->whole.end) == 0;
    long done = object->whole.start;
    for (uint32_t i = 0; i < object->extents.count && is_fine; i++) {
        const struct range *extent = vec_at(&object->extents, i);
        is_fine = punch(object, (struct range){done, extent->start});
        done = extent->end;
    }
    return is_fine && punch(object, (struct range){done, object->whole.end}) &&
           transfer(object, true) && unprotect(object, false);
}

/* Each object is restored even after a failure, because ending the nodes reads their memory. */
bool saved_memory_restore(const struct saved_memory *saved)
{
    struct vec mappings;
    bool is_fine = true;
    for (uint32_t i = 0; i < saved->objects.count; i++) {
        is_fine = restore_object(vec_at(&saved->objects, i)) && is_fine;
    }
    vec_init(&mappings, sizeof(struct frozen_mapping), UINT32_MAX);
    for (uint32_t i = 0; i < saved->private_views.count && is_fine; i++) {
        const struct private_view *view = vec_at(&saved->private_views, i);
        is_fine = frozen_read_mappings(view->pid, &mappings) &&
                  count_changed_kib(saved, &mappings) == view->changed_kib;
    }
    vec_release(&mappings);
    return is_fine;
}
