/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads /proc/PID/maps. A mapped file of the node is a memfd whose name has its inode number. */
#include "sim/process/preload/core/mappings.h"

#include "sim/process/preload/core/kernel.h"

#include <fcntl.h>
#include <sys/mman.h>

#define LINE_SIZE 1024 /* a longer line is cut */

static const char *read_number(const char *at, uint64_t base, uint64_t *number)
{
    for (*number = 0; (*at >= '0' && *at <= '9') || (base == 16 && *at >= 'a' && *at <= 'f');
         at++) {
        *number = *number * base + (uint64_t)(*at <= '9' ? *at - '0' : *at - 'a' + 10);
    }
    return at;
}

static const char *next_column(const char *at)
{
    at += strcspn(at, " ");
    return at + strspn(at, " ");
}

/* A line reads "START-END rw-s OFFSET DEVICE INODE NAME". */
static struct mapping parse_line(const char *line)
{
    static const char prefix[] = "/memfd:" FS_WINDOW_NAME;
    struct mapping mapping = {.line = line};
    const char *at = read_number(read_number(line, 16, &mapping.start) + 1, 16, &mapping.end);
    const char *device = read_number(at + strlen(" rw-s "), 16, &mapping.offset) + 1;
    SHM_ASSERT(mapping.start < mapping.end);
    mapping.device_at = (size_t)(device - line);
    mapping.name = next_column(next_column(device));
    mapping.protection = (at[1] == 'r' ? PROT_READ : 0) | (at[2] == 'w' ? PROT_WRITE : 0) |
                         (at[3] == 'x' ? PROT_EXEC : 0);
    mapping.is_anonymous = mapping.name[0] == '\0' || mapping.name[0] == '[';
    mapping.is_shared = at[strlen(" rw-")] == 's';
    if (mapping.is_shared && path_begins(mapping.name, prefix)) {
        read_number(mapping.name + strlen(prefix), 10, &mapping.inode);
    }
    return mapping;
}

void mappings_visit(uint32_t process, bool (*visit)(const struct mapping *, void *), void *context)
{
    char line[LINE_SIZE];
    size_t length = 0;
    bool continues = true;
    const char *data = (const char *)shm->files.disk[self].data;
    SHM_ASSERT(shm->process[process].state == PROCESS_LIVE);
    stpcpy(task_real_directory(process, line), "maps");
    const long file = limits_open(line, O_RDONLY);
    long size = file;
    while (size >= 0 && continues && (size = REAL(SYS_read, file, ARG(data), SHM_CHUNK)) > 0) {
        for (long i = 0; i < size && continues; i++) {
            if (data[i] == '\n') {
                line[length] = '\0';
                length = 0;
                const struct mapping mapping = parse_line(line);
                continues = visit(&mapping, context);
            } else if (length + 1 < sizeof(line)) {
                line[length++] = data[i];
            }
        }
    }
    REAL(SYS_close, file);
    if (size < 0) {
        shm->host_errno = (int32_t)-size;
    }
}

/* `found->end` is the address at which the search starts. */
static bool keep_next(const struct mapping *mapping, void *context)
{
    struct mapping *found = context;
    const bool is_earlier = mapping->end <= found->end;
    if (!is_earlier) {
        *found = *mapping;
    }
    return is_earlier;
}

bool mappings_find(uint64_t address, struct mapping *mapping)
{
    *mapping = (struct mapping){.end = address};
    mappings_visit(process_self(), keep_next, mapping);
    return mapping->end > address;
}

static bool keep_first(const struct mapping *mapping, void *context)
{
    struct mapping *found = context;
    if (mapping->inode != 0 && mapping->end > found->end) {
        *found = *mapping;
    }
    return found->inode == 0;
}

bool mappings_find_shared(uint64_t address, struct mapping *mapping)
{
    *mapping = (struct mapping){.end = address};
    mappings_visit(process_self(), keep_first, mapping);
    return mapping->inode != 0;
}

uint64_t mappings_file(const struct mapping *mapping)
{
    const char *at = mapping->line + mapping->device_at;
    const char *inode = next_column(at);
    uint64_t state = 0;
    for (const char *end = inode + strcspn(inode, " "); at < end; at++) {
        state = shm_random(&state) ^ (uint8_t)*at;
    }
    return shm_random(&state);
}

struct key_search {
    uint64_t address;
    uint64_t key;
};

/* Anonymous shared memory has an inode too. */
static bool find_key(const struct mapping *mapping, void *context)
{
    struct key_search *search = context;
    if (mapping->is_shared && mapping->start <= search->address && search->address < mapping->end) {
        uint64_t state =
            mappings_file(mapping) + mapping->offset + search->address - mapping->start;
        search->key = shm_random(&state) | 2;
    }
    return mapping->end <= search->address;
}

uint64_t mappings_key(uint32_t process, uint64_t address)
{
    struct key_search search = {address, MAPPINGS_PRIVATE};
    mappings_visit(process, find_key, &search);
    return search.key;
}
