/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/fault/io_sites.h"

#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/fault/process.h"
#include "sim/host/node.h"
#include "sim/spec/site.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define SITES_MAX  1024 /* further sites get no number, and no search then seems complete */
#define PATH_SHOWN 48
#define LATE_SITE  2 /* the others are odd */

struct io_call {
    uint64_t kind; /* of the call and its file; 0: there was no call */
    enum spec_io_call call;
    char path[PATH_SHOWN + 1]; /* its end */
};

static struct io_call call_on(const char *path, enum spec_io_call call)
{
    const size_t length = strlen(path);
    struct io_call own = {.kind = hash_mix(io_kinds_of_file(path), call) | 1, .call = call};
    const char *end = length > PATH_SHOWN ? path + length - PATH_SHOWN : path;
    while (((unsigned char)*end & 0xc0) == 0x80) { /* inside a character of UTF-8 */
        end++;
    }
    (void)snprintf(own.path, sizeof(own.path), "%s", length > 0 ? end : ".");
    return own;
}

static const char *describe(const struct node *node, const struct io_call *own,
                            const struct io_call *previous)
{
    static const char *const verbs[] = {
        [SPEC_CALL_WRITE] = "write",   [SPEC_CALL_TRUNCATE] = "truncate",
        [SPEC_CALL_CREATE] = "create", [SPEC_CALL_RENAME] = "rename",
        [SPEC_CALL_REMOVE] = "remove", [SPEC_CALL_FSYNC] = "fsync"};
    struct arena *arena = &node->world->arena;
    const char *text = arena_printf(arena, "after %s begins to %s '%s'", node->env.name,
                                    verbs[own->call], own->path);
    return previous->kind == 0 ? text
                               : arena_printf(arena, "%s (previous call: %s '%s')", text,
                                              verbs[previous->call], previous->path);
}

/* 0: the run has too many sites. */
static uint64_t number_of(struct io_sites *sites, uint64_t site)
{
    uint32_t index = 0;
    while (index < sites->count && sites->seen[index] != site) {
        index++;
    }
    if (index == SITES_MAX) {
        return 0;
    }
    sites->seen[index] = site;
    sites->count += index == sites->count;
    return index + 1;
}

static bool is_awaited(struct fault_process *process, uint64_t site)
{
    const struct io_sites *sites = &process->io_sites;
    const uint64_t number = number_of(&process->io_sites, site);
    const uint64_t awaited = fault_awaited_count(process);
    const uint64_t wrapped = sites->wrapped > 0 ? 1 + ((awaited - 1) % sites->wrapped) : awaited;
    return number != 0 && (number == awaited || number == wrapped);
}

/* A mistake at a site may lose only later writes, as when a program keeps syncing its old log after
 * a rotation. So `every-site` also takes the first call in the last quarter of its time range. */
static bool is_late_in_range(const struct fault_process *process, const struct world *world)
{
    const struct spec_fault *fault = process->fault;
    const int64_t until_ns = min_i64(fault->until_ns, world->limit_ns);
    return fault->when.is_numbered &&
           world_now(world) >= until_ns - ((until_ns - fault->from_ns) / 4);
}

bool io_sites_visit(struct fault_process *process, const struct node *node, const char *path,
                    enum spec_io_call call, bool is_selected)
{
    struct world *world = node->world;
    struct io_sites *sites = &process->io_sites;
    const int64_t wrap_ns = process->fault->when.wrap_ns;
    if (sites->seen == NULL) {
        sites->seen = arena_alloc_array(&world->arena, SITES_MAX, sizeof(*sites->seen));
        sites->previous =
            arena_alloc_array(&world->arena, world->node_count, sizeof(*sites->previous));
    }
    const struct io_call previous = sites->previous[node->index];
    const struct io_call own = call_on(path, call);
    sites->previous[node->index] = own;
    if (!is_selected) {
        return false;
    }
    if (sites->wrapped == 0 && wrap_ns > 0 && world_now(world) >= wrap_ns) {
        sites->wrapped = sites->count;
    }
    const uint64_t site = hash_mix(hash_mix(node->group_index, previous.kind), own.kind) | 1;
    const bool is_due = is_awaited(process, site);
    const bool is_late = !sites->has_late_site && is_late_in_range(process, world);
    sites->has_late_site |= is_late;
    if (!is_due && !(is_late && is_awaited(process, LATE_SITE))) {
        return false;
    }
    sites->chosen = is_due ? site : LATE_SITE;
    sites->place = describe(node, &own, &previous);
    process->io_kinds.taken_file = io_kinds_of_file(path);
    return true;
}

void io_sites_export(const struct fault_set *set,
                     void (*add)(void *context, const char *metric, uint64_t value), void *context)
{
    struct arena *arena = &set->world->arena;
    for (uint32_t i = 0; i < set->count; i++) {
        const struct fault_process *process = &set->processes[i];
        const struct io_sites *sites = &process->io_sites;
        const enum spec_fault_kind kind = process->fault->kind;
        const enum site_result result = process->count->changed == 0 ? SITE_PASSED
                                        : kind == SPEC_NODE_CHAOS    ? SITE_CRASHED
                                        : kind == SPEC_IO_CHAOS      ? SITE_DISK_FAULT
                                                                     : SITE_PASSED;
        for (uint32_t k = 0; k < sites->count; k++) {
            add(context, arena_printf(arena, SITE_METRIC_SEEN "%016" PRIx64, sites->seen[k]),
                sites->seen[k] == sites->chosen ? result : SITE_PASSED);
        }
        if (sites->count > 0 && sites->count < SITES_MAX && process->fault->when.what == 0 &&
            (sites->chosen == 0 || sites->wrapped > 0)) {
            add(context, SITE_METRIC_COUNT, sites->count);
        }
        if (sites->chosen != 0 && result != SITE_PASSED) {
            add(context,
                arena_printf(arena, SITE_METRIC_FAULT "a %s just %s",
                             result == SITE_CRASHED ? "crash" : "disk fault", sites->place),
                1);
        }
    }
}
