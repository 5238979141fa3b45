/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/fault/io_kinds.h"

#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/fault/process.h"

#include <string.h>

#define CALLS     (SPEC_CALL_FSYNC + 1)
#define FILES_MAX 128 /* further kinds of file share the last one's counters */
#define KINDS_MIN 12  /* leaves faults for the operations that have not yet occurred */

struct io_file {
    uint64_t kind;
    enum spec_io_call last;
    uint64_t occurrences[CALLS][CALLS]; /* by the previous call and the call */
};

/* A word with a digit, or of hexadecimal digits alone, is a number. */
uint64_t io_kinds_of_file(const char *path)
{
    uint64_t kind = 0;
    while (*path != '\0') {
        const size_t length = strcspn(path, "/._-");
        const bool is_number =
            strcspn(path, "0123456789") < length || strspn(path, "abcdefABCDEF") == length;
        kind = hash_mix(kind, hash_bytes(path, is_number ? 0 : length));
        path += length + (path[length] != '\0');
    }
    return kind | 1;
}

static struct io_file *find_file(struct io_kinds *kinds, uint64_t kind, struct arena *arena)
{
    if (kinds->files == NULL) {
        kinds->files = arena_alloc_array(arena, FILES_MAX, sizeof(*kinds->files));
    }
    for (uint32_t i = 0; i < kinds->file_count; i++) {
        if (kinds->files[i].kind == kind || i == FILES_MAX - 1) {
            return &kinds->files[i];
        }
    }
    kinds->files[kinds->file_count].kind = kind;
    return &kinds->files[kinds->file_count++];
}

/* The chance is proportional to the mean time between the calls of this kind. Without its limit,
 * the first calls of a rare operation would take all faults from its last. */
bool io_kinds_takes(struct fault_process *process, const char *path, enum spec_io_call call)
{
    struct world *world = process->set->world;
    struct io_kinds *kinds = &process->io_kinds;
    const uint64_t kind = io_kinds_of_file(path);
    struct io_file *file = find_file(kinds, kind, &world->arena);
    const uint64_t occurrences = ++file->occurrences[file->last][call];
    file->last = call;
    kinds->count += occurrences == 1;
    const uint64_t wait_ns = (uint64_t)process->fault->when.mean_wait_ns;
    const uint64_t gap_ns = (uint64_t)(world_now(world) - process->fault->from_ns) / occurrences;
    const unsigned __int128 share = RNG_ALWAYS / max_u64(kinds->count, KINDS_MIN);
    ASSERT(wait_ns > 0);
    if (!rng_chance(&process->who, (uint64_t)(share * min_u64(gap_ns, wait_ns) / wait_ns))) {
        return false;
    }
    kinds->taken_file = kind;
    return true;
}

bool io_kinds_has_file(const struct io_kinds *kinds, const char *path)
{
    return kinds->taken_file == 0 || kinds->taken_file == io_kinds_of_file(path);
}
