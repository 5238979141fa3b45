/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/fault/io_sites.h"

#include "sim/base/hash.h"
#include "sim/fault/process.h"
#include "sim/host/node.h"
#include "sim/spec/site.h"

#include <stdio.h>
#include <string.h>

#define SITES_MAX  1024 /* further sites are new at each call, so no search seems complete */
#define PATH_SHOWN 48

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
    (void)snprintf(own.path, sizeof(own.path), "%s", end);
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

bool io_sites_is_new(struct fault_process *process, const struct node *node, const char *path,
                     enum spec_io_call call)
{
    struct world *world = node->world;
    struct io_sites *sites = &process->io_sites;
    if (sites->seen == NULL) {
        sites->seen = arena_alloc_array(&world->arena, SITES_MAX, sizeof(*sites->seen));
        sites->previous =
            arena_alloc_array(&world->arena, world->node_count, sizeof(*sites->previous));
    }
    const struct io_call previous = sites->previous[node->index];
    const struct io_call own = call_on(path, call);
    const uint64_t site = hash_mix(hash_mix(0, previous.kind), own.kind);
    sites->previous[node->index] = own;
    for (uint32_t i = 0; i < sites->count; i++) {
        if (sites->seen[i] == site) {
            return false;
        }
    }
    if (sites->count < SITES_MAX) {
        sites->seen[sites->count++] = site;
    }
    if (process->heard + 1 == world->number) { /* the site of this run's crash */
        sites->chosen = describe(node, &own, &previous);
    }
    return true;
}

void io_sites_export(const struct fault_set *set,
                     void (*add)(void *context, const char *metric, uint64_t value), void *context)
{
    for (uint32_t i = 0; i < set->count; i++) {
        const struct fault_process *process = &set->processes[i];
        const struct io_sites *sites = &process->io_sites;
        if (sites->chosen == NULL && sites->seen != NULL) {
            add(context, SITE_METRIC_COUNT, process->heard);
        } else if (sites->chosen != NULL && process->count->changed > 0) {
            add(context, arena_printf(&set->world->arena, SITE_METRIC_PREFIX "%s", sites->chosen),
                1);
        }
    }
}
