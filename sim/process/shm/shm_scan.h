/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Remembers where the code of a file has sensitive instructions (preload/core/sensitive.h), so that
 * each file is searched only once. The contents change only the speed of a run. */
#ifndef SQUALL_PROCESS_SHM_SCAN_H
#define SQUALL_PROCESS_SHM_SCAN_H

#include <stddef.h>
#include <stdint.h>

#define SHM_SCANS      2048
#define SHM_SCAN_SITES 27

/* The result for a part of a mapped range. Its positions are offsets in that range. */
struct shm_scan {
    uint64_t key; /* a hash of the file's identity, the range, and the start of the part */
    uint32_t end; /* of the part */
    uint32_t count;
    uint32_t proven; /* bit i: site i is an instruction. The other sites may be data. */
    uint32_t site[SHM_SCAN_SITES];
};

struct shm_scans {
    uint32_t count;
    uint32_t shared; /* the first entries are those of squall's own table */
    struct shm_scan scan[SHM_SCANS];
};

static inline const struct shm_scan *shm_scans_find(const struct shm_scans *scans, uint64_t key)
{
    for (uint32_t i = 0; i < scans->count && i < SHM_SCANS; i++) {
        if (scans->scan[i].key == key) {
            return &scans->scan[i];
        }
    }
    return NULL;
}

/* Does nothing if the table has the key, or is full. */
static inline void shm_scans_add(struct shm_scans *scans, struct shm_scan scan)
{
    if (scans->count < SHM_SCANS && shm_scans_find(scans, scan.key) == NULL) {
        scans->scan[scans->count++] = scan;
    }
}

/* Gives squall's table and a node's table the same entries. */
static inline void shm_scans_share(struct shm_scans *own, struct shm_scans *node)
{
    for (uint32_t i = node->shared; i < node->count && i < SHM_SCANS; i++) {
        shm_scans_add(own, node->scan[i]);
    }
    for (uint32_t i = node->shared; i < own->count; i++) {
        node->scan[i] = own->scan[i];
    }
    node->count = node->shared = own->count;
}

#endif
