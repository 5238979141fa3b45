/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/plugin/posix_files_map.h"

#include "sim/host/plugin/posix_files.h"

#include <errno.h>
#include <string.h>

#define PAGE_BYTES ((size_t)4096)

struct mapping {
    struct mapping *next;
    struct posix_files_range range; /* with a descriptor of its own */
    ino_t number;             /* of the file */
    bool is_written_back;
    void *block;
    char *start; /* in it, where a page begins */
};

static struct mapping **first_mapping(struct sq_env *env)
{
    static const char key;
    return (struct mapping **)env->mem->slot(env, &key);
}

static int fill(struct sq_env *env, const struct mapping *mapping)
{
    size_t done = 0;
    ssize_t got = 1;
    while (got > 0 && done < mapping->range.size) {
        got = posix_files_read(env, mapping->range.descriptor, mapping->start + done,
                               mapping->range.size - done, mapping->range.offset + (off_t)done);
        done += got > 0 ? (size_t)got : 0;
    }
    return got < 0 ? (int)got : 0;
}

int posix_files_map(struct sq_env *env, const struct posix_files_range *range, bool is_written_back,
                    void **address)
{
    struct stat status;
    int error = posix_files_status(env, range->descriptor, &status);
    if (error != 0 || range->size == 0 || range->offset < 0 ||
        range->offset % (off_t)PAGE_BYTES != 0) {
        return error != 0 ? error : -EINVAL;
    }
    struct mapping *mapping = env->mem->alloc(env, sizeof(*mapping));
    *mapping = (struct mapping){.range = *range,
                                .number = status.st_ino,
                                .is_written_back = is_written_back,
                                .block = env->mem->alloc(env, range->size + 2 * PAGE_BYTES)};
    mapping->start = (char *)mapping->block + PAGE_BYTES - (uintptr_t)mapping->block % PAGE_BYTES;
    memset(mapping->start, 0, range->size);
    mapping->range.descriptor = posix_files_duplicate(env, range->descriptor);
    error = fill(env, mapping);
    mapping->next = *first_mapping(env);
    *first_mapping(env) = mapping;
    *address = mapping->start;
    if (error != 0) {
        mapping->is_written_back = false;
        posix_files_unmap(env, mapping->start);
    }
    return error;
}

static int write_back(struct sq_env *env, const struct mapping *mapping)
{
    struct stat status;
    ssize_t wrote = posix_files_status(env, mapping->range.descriptor, &status);
    const off_t behind = status.st_size - mapping->range.offset;
    const size_t size = behind <= 0                            ? 0
                        : (size_t)behind < mapping->range.size ? (size_t)behind
                                                               : mapping->range.size;
    for (size_t done = 0; wrote >= 0 && done < size; done += (size_t)wrote) {
        wrote = posix_files_write(env, mapping->range.descriptor, mapping->start + done,
                                  size - done, mapping->range.offset + (off_t)done);
        if (wrote == 0) {
            return -EIO;
        }
    }
    return wrote < 0 ? (int)wrote : 0;
}

bool posix_files_unmap(struct sq_env *env, const void *address)
{
    struct mapping **at = first_mapping(env);
    while (*at != NULL && (*at)->start != address) {
        at = &(*at)->next;
    }
    struct mapping *mapping = *at;
    if (mapping == NULL) {
        return false;
    }
    *at = mapping->next;
    if (mapping->is_written_back) {
        write_back(env, mapping);
    }
    posix_files_close(env, mapping->range.descriptor);
    env->mem->free(env, mapping->block);
    env->mem->free(env, mapping);
    return true;
}

int posix_files_write_back(struct sq_env *env, const void *address, bool is_synced)
{
    const struct mapping *mapping = *first_mapping(env);
    while (mapping != NULL && ((const char *)address < mapping->start ||
                               (const char *)address >= mapping->start + mapping->range.size)) {
        mapping = mapping->next;
    }
    if (mapping == NULL) {
        return 1;
    }
    const int error = mapping->is_written_back ? write_back(env, mapping) : 0;
    return error != 0 || !is_synced ? error : posix_files_sync(env, mapping->range.descriptor);
}

void posix_files_show(struct sq_env *env, const struct posix_files_range *range, const void *data)
{
    struct stat status;
    const struct mapping *mapping = *first_mapping(env);
    if (mapping == NULL || posix_files_status(env, range->descriptor, &status) != 0) {
        return;
    }
    for (; mapping != NULL; mapping = mapping->next) {
        const off_t end = mapping->range.offset + (off_t)mapping->range.size;
        const off_t from =
            range->offset > mapping->range.offset ? range->offset : mapping->range.offset;
        const off_t until = range->offset + (off_t)range->size;
        const off_t to = until < end ? until : end;
        if (mapping->number == status.st_ino && from < to) {
            memmove(mapping->start + (from - mapping->range.offset),
                    (const char *)data + (from - range->offset), (size_t)(to - from));
        }
    }
}
