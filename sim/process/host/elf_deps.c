/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds and hashes the shared libraries that a program needs at startup (DT_NEEDED). Like
 * ld.so(8), it searches the program's own run path and then the system directories. It does not
 * see libraries loaded with dlopen(3). */
#include "sim/base/host_view.h"
#include "sim/process/arch/arch.h"
#include "sim/process/host/process.h"
#include "sim/base/hash.h"

#include <elf.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#define LIBRARIES_MAX   128
#define CACHED_SIZE_MIN 65536

struct libraries {
    char paths[LIBRARIES_MAX][PATH_SIZE];
    uint32_t count;
    uint64_t hash;
};

/* A mapped file. */
struct object {
    const char *data;
    size_t size;
};

/* Returns `size` bytes at offset `at`, or NULL if the file is shorter. */
static const void *look(const struct object *object, uint64_t at, uint64_t size)
{
    return at <= object->size && size <= object->size - at ? object->data + at : NULL;
}

static const Elf64_Phdr *segment_at(const struct object *object, uint32_t index)
{
    const Elf64_Ehdr *header = look(object, 0, sizeof(*header));
    return header == NULL || index >= header->e_phnum
               ? NULL
               : look(object, header->e_phoff + index * sizeof(Elf64_Phdr), sizeof(Elf64_Phdr));
}

/* Converts a virtual address to a file offset. */
static uint64_t offset_of(const struct object *object, uint64_t address)
{
    const Elf64_Phdr *segment = segment_at(object, 0);
    for (uint32_t i = 0; segment != NULL; segment = segment_at(object, ++i)) {
        if (segment->p_type == PT_LOAD && address - segment->p_vaddr < segment->p_filesz) {
            return segment->p_offset + address - segment->p_vaddr;
        }
    }
    return UINT64_MAX;
}

static void add(struct libraries *libraries, const char *path)
{
    for (uint32_t i = 0; i < libraries->count; i++) {
        if (strcmp(libraries->paths[i], path) == 0) {
            return;
        }
    }
    if (libraries->count < LIBRARIES_MAX) {
        snprintf(libraries->paths[libraries->count++], PATH_SIZE, "%s", path);
    }
}

/* `search` lists directories, separated by colons. $ORIGIN is the directory of the object. */
static bool find_by_path(struct libraries *libraries, const char *search, const char *origin,
                         const char *name)
{
    while (search != NULL && *search != '\0') {
        const size_t length = strcspn(search, ":");
        const bool is_beside = strncmp(search, "$ORIGIN", 7) == 0;
        const size_t skipped = is_beside ? 7 : 0;
        const char *slash = strrchr(origin, '/');
        char path[PATH_SIZE];
        const int used = snprintf(path, sizeof(path), "%.*s%.*s/%s",
                                  is_beside && slash != NULL ? (int)(slash - origin) : 0, origin,
                                  (int)(length - skipped), search + skipped, name);
        if (used < PATH_SIZE && access(path, R_OK) == 0) {
            add(libraries, path);
            return true;
        }
        search += length + (search[length] == ':' ? 1 : 0);
    }
    return false;
}

static const char *text_at(const struct object *object, uint64_t strings, uint64_t index)
{
    const uint64_t at = strings == UINT64_MAX ? UINT64_MAX : strings + index;
    const char *text = look(object, at, 1);
    return text != NULL && memchr(text, '\0', object->size - at) != NULL ? text : NULL;
}

static void add_needed(struct libraries *libraries, const struct object *object, const char *origin)
{
    static const char usual[] = ARCH_LIBRARY_PATH ":/usr/local/lib:/lib:/usr/lib";
    const Elf64_Phdr *segment = segment_at(object, 0);
    for (uint32_t i = 0; segment != NULL && segment->p_type != PT_DYNAMIC;) {
        segment = segment_at(object, ++i);
    }
    const Elf64_Dyn *entries =
        segment == NULL ? NULL : look(object, segment->p_offset, segment->p_filesz);
    const uint64_t count = entries == NULL ? 0 : segment->p_filesz / sizeof(*entries);
    uint64_t strings = UINT64_MAX;
    const char *search = NULL;
    for (uint64_t i = 0; i < count; i++) {
        strings =
            entries[i].d_tag == DT_STRTAB ? offset_of(object, entries[i].d_un.d_ptr) : strings;
    }
    for (uint64_t i = 0; i < count; i++) {
        const bool is_search = entries[i].d_tag == DT_RUNPATH || entries[i].d_tag == DT_RPATH;
        search = is_search ? text_at(object, strings, entries[i].d_un.d_val) : search;
    }
    for (uint64_t i = 0; i < count; i++) {
        const char *name =
            entries[i].d_tag != DT_NEEDED ? NULL : text_at(object, strings, entries[i].d_un.d_val);
        if (name != NULL && !find_by_path(libraries, search, origin, name)) {
            find_by_path(libraries, usual, "", name);
        }
    }
}

static bool is_same_file(const struct stat *a, const struct stat *b)
{
    return a->st_dev == b->st_dev && a->st_ino == b->st_ino && a->st_size == b->st_size &&
           a->st_ctim.tv_sec == b->st_ctim.tv_sec && a->st_ctim.tv_nsec == b->st_ctim.tv_nsec;
}

/* Each configuration of a sweep needs the same libraries, so large files are read only once. */
static uint64_t hash_contents(const struct object *object, const struct stat *status)
{
    static struct {
        struct stat status;
        uint64_t hash;
    } known[LIBRARIES_MAX];
    static uint32_t count;
    for (uint32_t i = 0; i < count; i++) {
        if (is_same_file(&known[i].status, status)) {
            return known[i].hash;
        }
    }
    const uint64_t hash = hash_bytes(object->data, object->size);
    if (count < LIBRARIES_MAX && object->size >= CACHED_SIZE_MIN) {
        known[count].status = *status;
        known[count++].hash = hash;
    }
    return hash;
}

uint64_t elf_deps_hash(const char *path, uint64_t hash)
{
    static struct libraries libraries;
    if (host_view_is_rooted()) { /* the identity of a run has the bundle's checksum */
        return hash;
    }
    libraries.count = 0;
    add(&libraries, path);
    for (uint32_t i = 0; i < libraries.count; i++) {
        const char *name = libraries.paths[i];
        const int file = open(name, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
        struct stat status = {.st_size = 0};
        if (file < 0 || fstat(file, &status) != 0 || status.st_size == 0) {
            close(file);
            continue;
        }
        struct object object = {.size = (size_t)status.st_size};
        void *data = mmap(NULL, object.size, PROT_READ, MAP_PRIVATE, file, 0);
        close(file);
        if (data != MAP_FAILED) {
            object.data = data;
            hash = hash_mix(hash, hash_contents(&object, &status));
            if (object.size > SELFMAG && memcmp(object.data, ELFMAG, SELFMAG) == 0) {
                add_needed(&libraries, &object, name);
            }
            munmap(data, object.size);
        }
    }
    return hash;
}
