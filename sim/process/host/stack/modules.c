/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A module begins at a mapping of a file that starts with an ELF header. A pack holds many files,
 * so the offset of that mapping need not be 0. */
#include "sim/process/host/stack/modules.h"

#include "sim/base/hash.h"
#include "sim/host/program/program.h"
#include "sim/process/host/frozen.h"
#include "sim/process/host/images.h"

#include <dirent.h>
#include <elf.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#define MODULES_MAX    4096
#define COPY_BYTES_MAX (UINT64_C(1) << 32)
#define NODE_DIRECTORY "/squall-node/"

/* A line of /proc/PID/maps, and the ELF headers at its start. */
struct mapped {
    uint64_t start;
    uint64_t offset;
    uint64_t inode;
    const char *path;
    Elf64_Ehdr header;
    Elf64_Phdr segments[PROGRAM_SEGMENTS];
};

static void parse_line(char *line, struct mapped *mapped)
{
    line[strcspn(line, "\n")] = '\0';
    const struct frozen_mapping mapping = frozen_parse_mapping(line);
    mapped->start = (uint64_t)mapping.start;
    mapped->offset = mapping.offset;
    mapped->inode = mapping.inode;
    mapped->path = line + mapping.name_at;
}

/* Sets the addresses of the module. False: the mapping starts no ELF file. */
static bool read_headers(const struct threads *threads, struct mapped *mapped,
                         struct module *module)
{
    const Elf64_Ehdr *header = &mapped->header;
    if (threads_read(threads, mapped->start, &mapped->header, sizeof(*header)) != sizeof(*header) ||
        memcmp(header->e_ident, ELFMAG, SELFMAG) != 0 || header->e_ident[EI_CLASS] != ELFCLASS64 ||
        header->e_phnum > PROGRAM_SEGMENTS) {
        return false;
    }
    const size_t size = header->e_phnum * sizeof(Elf64_Phdr);
    if (threads_read(threads, mapped->start + header->e_phoff, mapped->segments, size) != size) {
        return false;
    }
    *module = (struct module){.start = mapped->start};
    for (uint32_t i = 0; i < header->e_phnum; i++) {
        const Elf64_Phdr *segment = &mapped->segments[i];
        if (segment->p_type == PT_LOAD && module->end == 0) {
            module->bias = mapped->start - segment->p_vaddr / PAGE_BYTES * PAGE_BYTES;
        }
        if (segment->p_type == PT_LOAD) {
            module->end = module->bias + segment->p_vaddr + segment->p_memsz;
        }
    }
    return module->end > module->start;
}

/* `file` is -1 for zeroed memory. */
static bool map_file(struct module *module, int file, uint64_t offset, uint64_t size)
{
    void *data =
        mmap(NULL, size, PROT_READ | PROT_WRITE,
             MAP_PRIVATE | MAP_NORESERVE | (file < 0 ? MAP_ANONYMOUS : 0), file, (off_t)offset);
    module->data = data != MAP_FAILED ? data : NULL;
    module->size = size;
    return module->data != NULL;
}

/* --------------------------------------------------------------------------------------- packs */

/* Finds an entry for an inode in one directory. */
static const char *name_in(const struct pack *pack, uint32_t directory, uint32_t inode)
{
    const struct pack_inode *own = pack_inode(pack, directory);
    for (uint64_t i = 0; S_ISDIR(own->mode) && i < own->size; i++) {
        const struct pack_entry entry = pack_entry(pack, own, i);
        if (entry.inode == inode) {
            return entry.name;
        }
    }
    return NULL;
}

/* `point` is where the pack is mounted, without a trailing slash. */
static char *path_in_pack(const struct pack *pack, uint32_t inode, const char *point)
{
    char path[PATH_SIZE];
    char *start = &path[sizeof(path) - 1];
    uint32_t parent = PACK_ROOT;
    *start = '\0';
    while (parent < pack->inode_count && name_in(pack, parent, inode) == NULL) {
        parent++;
    }
    for (; inode != PACK_ROOT; inode = parent, parent = pack_inode(pack, parent)->parent) {
        const char *name = name_in(pack, parent, inode);
        const size_t length = name != NULL ? strlen(name) : SIZE_MAX;
        if (length >= (size_t)(start - path)) {
            break;
        }
        start = memcpy(start - length, name, length);
        *--start = '/';
    }
    char *whole = NULL;
    return asprintf(&whole, "%s%s", point, start) >= 0 ? whole : NULL;
}

static bool find_in_pack(struct module *module, const struct mapped *mapped,
                         const struct pack *pack, const char *point)
{
    struct stat status;
    if (pack == NULL || fstat(pack->file, &status) != 0 || status.st_ino != mapped->inode) {
        return false;
    }
    for (uint32_t inode = PACK_ROOT; inode <= pack->inode_count; inode++) {
        const struct pack_inode *file = pack_inode(pack, inode);
        if (S_ISREG(file->mode) && file->size > 0 && file->offset == mapped->offset &&
            map_file(module, pack->file, file->offset, file->size)) {
            module->path = path_in_pack(pack, inode, point);
            module->identity = hash_mix(hash_text(pack->digest), inode);
            return true;
        }
    }
    return false;
}

static bool find_in_packs(struct module *module, const struct mapped *mapped,
                          const struct spec_program *options)
{
    bool is_found = find_in_pack(module, mapped, images_root(options), "");
    for (uint32_t i = 0; i < options->mounts.count && !is_found; i++) {
        const struct spec_entry *mount = &options->mounts.items[i];
        is_found = find_in_pack(
            module, mapped, images_mount(mount->text, options->has_host_permissions), mount->name);
    }
    return is_found;
}

/* --------------------------------------------------------------------------------- other files */

static bool find_by_path(struct module *module, const struct mapped *mapped, int directory,
                         const char *path)
{
    struct stat status;
    if (mapped->offset != 0 || fstatat(directory, path, &status, 0) != 0 ||
        !S_ISREG(status.st_mode) || status.st_ino != mapped->inode) {
        return false;
    }
    const int file = openat(directory, path, O_RDONLY | O_CLOEXEC);
    const bool is_mapped = file >= 0 && map_file(module, file, 0, (uint64_t)status.st_size);
    const int64_t version[] = {(int64_t)status.st_dev, (int64_t)status.st_ino, status.st_size,
                               status.st_ctim.tv_sec, status.st_ctim.tv_nsec};
    module->identity = hash_bytes(version, sizeof(version));
    if (file >= 0) {
        close(file);
    }
    return is_mapped;
}

/* squall keeps a mapped file of the node's disk in a memfd. */
static bool find_in_descriptors(struct module *module, const struct mapped *mapped)
{
    DIR *directory = strncmp(mapped->path, "/memfd:", 7) == 0 ? opendir("/proc/self/fd") : NULL;
    bool is_found = false;
    if (directory == NULL) {
        return false;
    }
    for (const struct dirent *entry; !is_found && (entry = readdir(directory)) != NULL;) {
        is_found = find_by_path(module, mapped, dirfd(directory), entry->d_name);
    }
    closedir(directory);
    return is_found;
}

/* The loader has mapped a copy of an executable on the node's disk, and has closed it. */
static bool find_on_disk(struct module *module, const struct mapped *mapped,
                         struct process *process, const char *program)
{
    const bool has_prefix =
        !process->shm->has_image && strncmp(program, NODE_DIRECTORY, strlen(NODE_DIRECTORY)) == 0;
    const char *path = program + (has_prefix ? strlen(NODE_DIRECTORY) : 1);
    const size_t size = program_peek_file(process->env, path, NULL, 0);
    if (size < sizeof(mapped->header) || !map_file(module, -1, 0, size)) {
        return false;
    }
    (void)program_peek_file(process->env, path, module->data, size);
    if (memcmp(module->data, &mapped->header, sizeof(mapped->header)) != 0) {
        munmap(module->data, size);
        return false;
    }
    module->identity = hash_bytes(module->data, size);
    return true;
}

/* The segments have the tables for unwinding and the exported symbols. */
static bool copy_from_memory(struct module *module, const struct mapped *mapped,
                             const struct threads *threads)
{
    const Elf64_Phdr *end = mapped->segments + mapped->header.e_phnum;
    uint64_t size = sizeof(Elf64_Ehdr);
    for (const Elf64_Phdr *segment = mapped->segments; segment < end; segment++) {
        if (segment->p_offset > COPY_BYTES_MAX || segment->p_filesz > COPY_BYTES_MAX) {
            return false;
        }
        const uint64_t own = segment->p_offset + segment->p_filesz;
        size = own > size ? own : size;
    }
    if (!map_file(module, -1, 0, size)) {
        return false;
    }
    for (const Elf64_Phdr *segment = mapped->segments; segment < end; segment++) {
        if (segment->p_type == PT_LOAD) {
            (void)threads_read(threads, module->bias + segment->p_vaddr,
                               module->data + segment->p_offset, segment->p_filesz);
        }
    }
    Elf64_Ehdr header = mapped->header;
    header.e_shoff = header.e_shnum = header.e_shstrndx = 0;
    memcpy(module->data, &header, sizeof(header));
    module->identity = 0;
    return true;
}

static bool find_content(struct module *module, const struct mapped *mapped,
                         struct process *process, const struct threads *threads)
{
    const char *program = process->shm->process[threads->process].program;
    const bool is_copy = strncmp(mapped->path, "/memfd:program ", 15) == 0;
    const bool is_found = (is_copy && find_on_disk(module, mapped, process, program)) ||
                          find_in_packs(module, mapped, program_options(process->env)) ||
                          find_by_path(module, mapped, AT_FDCWD, mapped->path) ||
                          find_in_descriptors(module, mapped) ||
                          copy_from_memory(module, mapped, threads);
    if (is_found && module->path == NULL) {
        module->path = strdup(is_copy                                    ? program
                              : strncmp(mapped->path, "/memfd:", 7) == 0 ? "(a file of the node)"
                                                                         : mapped->path);
        SHM_ASSERT(module->path != NULL);
    }
    return is_found;
}

bool modules_list(struct vec *modules, struct process *process, const struct threads *threads)
{
    char path[32];
    (void)snprintf(path, sizeof(path), "/proc/%d/maps",
                   (int)process->shm->process[threads->process].real_pid);
    vec_init(modules, sizeof(struct module), MODULES_MAX);
    FILE *maps = fopen(path, "re");
    if (maps == NULL) {
        return false;
    }
    char *line = NULL;
    size_t capacity = 0;
    uint64_t end = 0;
    while (modules->count < MODULES_MAX && getline(&line, &capacity, maps) > 0) {
        struct mapped mapped;
        struct module module;
        parse_line(line, &mapped);
        if (mapped.inode != 0 && mapped.start >= end && read_headers(threads, &mapped, &module) &&
            find_content(&module, &mapped, process, threads)) {
            vec_append(modules, &module);
            end = module.end;
        }
    }
    free(line);
    (void)fclose(maps);
    return true;
}

void modules_release(struct vec *modules)
{
    for (uint32_t i = 0; i < modules->count; i++) {
        struct module *module = vec_at(modules, i);
        munmap(module->data, module->size);
        free(module->path);
    }
    vec_release(modules);
}

struct module *modules_find(const struct vec *modules, uint64_t address)
{
    for (uint32_t i = 0; i < modules->count; i++) {
        struct module *module = vec_at(modules, i);
        if (address >= module->start && address < module->end) {
            return module;
        }
    }
    return NULL;
}
