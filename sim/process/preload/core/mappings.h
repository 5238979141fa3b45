/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The real memory mappings of the node's processes, from the host's /proc/PID/maps. */
#ifndef SQUALL_PRELOAD_MAPPINGS_H
#define SQUALL_PRELOAD_MAPPINGS_H

#include <stddef.h>
#include <stdint.h>

/* A line of /proc/PID/maps. */
struct mapping {
    uint64_t start;
    uint64_t end;
    uint64_t offset;
    uint64_t inode; /* of a file of the node in a shared mapping; else 0 */
    int protection;
    bool is_shared;
    bool is_anonymous; /* and private */
    const char *line;
    size_t device_at; /* the position of that column */
    const char *name;
};
/* Visits the real mappings of a live process in the order of their addresses, until the function
 * returns false. It overwrites the `data` of the thread's struct shm_disk. */
void mappings_visit(uint32_t process, bool (*visit)(const struct mapping *, void *), void *context);
/* Finds the caller's first mapping that ends after the address. Its pointers are invalid. */
bool mappings_find(uint64_t address, struct mapping *mapping);
/* Finds the caller's first shared mapping of a file of the node that ends after the address. */
bool mappings_find_shared(uint64_t address, struct mapping *mapping);
/* A hash of the device and the inode of a mapping that is being visited. It depends on the host. */
uint64_t mappings_file(const struct mapping *mapping);
/* A hash of the file and the offset behind an address of a live process, or MAPPINGS_PRIVATE if the
 * mapping is not shared. It is never 0. It depends on the host, so only compare it for equality. */
uint64_t mappings_key(uint32_t process, uint64_t address);
#define MAPPINGS_PRIVATE 1

#endif
