/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/traffic/reached.h"

#include "sim/base/order.h"
#include "sim/host/disk/disk.h"
#include "sim/host/node.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/part.h"
#include "sim/spec/reached.h"
#include "sim/spec/traffic.h"

#include <stdio.h>

#define KINDS          64             /* of request that are told apart */
#define FINAL_READS    0              /* the first kind */
#define AFTERMATH_NS   NS_PER_MS      /* a call this soon after a response belongs to its request */
#define ONE_IN         4              /* of the requests of a kind, or of a link's busy seconds */
#define SNAPSHOT_SYNCS 4              /* a cache may sync this often */
#define SYNC_PERIOD_NS (2 * NS_PER_S) /* `appendfsync everysec` takes at most this long */

enum path { PATH_REQUESTS, PATH_FINAL_READS, PATH_LATEST, PATH_WRITES, PATH_COUNT };

/* The calls from one group to another. */
struct link {
    uint32_t caller;
    uint32_t callee;
    uint64_t mark;        /* of its latest message */
    uint64_t success;     /* the latest one that it coincided with */
    int64_t second;       /* of that message, from 1 */
    uint64_t seconds;     /* with a message */
    uint64_t hits[KINDS]; /* successes that it coincided with */
};

struct member {
    int64_t stop_ns;      /* when a node of the group last stopped; 0: never */
    uint64_t first_syncs; /* at the first success */
    uint64_t stop_key;    /* the highest key of a record at that stop */
    bool is_bypassed;     /* a cache has answered the final read of such a record */
    /* Of a Redis: */
    uint64_t syncs;   /* at the latest write */
    int64_t writes;   /* since the last of those */
    int64_t write_ns; /* of the first of these writes */
    int64_t unsaved;
    bool has_expiries;
};

struct reached {
    struct world *world;
    struct member *groups;
    struct link links[TRAFFIC_HOPS_MAX];
    uint32_t link_count;
    uint64_t mark; /* counts messages */
    uint64_t successes[KINDS];
    uint64_t success; /* their sum */
    uint32_t kind;    /* of the latest one */
    int64_t success_ns;
    uint64_t success_mark; /* from reached_on_request */
    uint64_t key;          /* the highest of a success */
    bool *is_on_path;      /* by path and group */
};

struct reached *reached_new(struct world *world)
{
    for (uint32_t i = 0; i < world->spec->load_count; i++) {
        if (world->spec->loads[i].requests != NULL) {
            struct reached *reached = arena_alloc(&world->arena, sizeof(*reached));
            reached->world = world;
            reached->groups =
                arena_alloc_array(&world->arena, world->spec->group_count, sizeof(struct member));
            reached->is_on_path = arena_alloc_array(&world->arena, world->spec->group_count,
                                                    PATH_COUNT * sizeof(bool));
            return reached;
        }
    }
    return NULL;
}

/* The spec may be gone when the last nodes stop. */
static uint64_t syncs_of(const struct world *world, uint32_t group)
{
    uint64_t most = 0;
    for (sq_node i = 0; i < world->node_count; i++) {
        if (world->nodes[i].group_index == group && world->nodes[i].disk != NULL) {
            most = max_u64(most, disk_syncs(world->nodes[i].disk));
        }
    }
    return most;
}

/* ----------------------------------------------------------------------------- writes to Redis */

void reached_on_call(struct reached *reached, sq_node callee, const struct call_name *name)
{
    if (reached == NULL || reached->world->startup != NULL ||
        reached->world->nodes[callee].state != NODE_UP) {
        return;
    }
    const uint32_t group = reached->world->nodes[callee].group_index;
    struct member *member = &reached->groups[group];
    member->has_expiries |= name->storage == STORAGE_EXPIRES;
    if (name->storage == STORAGE_WRITES) {
        const uint64_t syncs = syncs_of(reached->world, group);
        member->writes = syncs == member->syncs ? member->writes + 1 : 1;
        member->write_ns = member->writes == 1 ? world_now(reached->world) : member->write_ns;
        member->syncs = syncs;
    }
}

void reached_on_stop(struct reached *reached, sq_node node)
{
    if (reached == NULL || reached->world->startup != NULL || reached->world->closing_ns != 0) {
        return;
    }
    const struct node *stopped = &reached->world->nodes[node];
    struct member *member = &reached->groups[stopped->group_index];
    member->stop_ns = world_now(reached->world);
    member->stop_key = reached->key;
    if (member->writes > 0 && member->stop_ns - member->write_ns > SYNC_PERIOD_NS &&
        syncs_of(reached->world, stopped->group_index) == member->syncs) {
        member->unsaved += member->writes;
    }
    member->writes = 0;
}

/* ---------------------------------------------------------------------------------- coincidence */

static void hit(const struct reached *reached, struct link *link)
{
    link->hits[reached->kind] += link->success != reached->success;
    link->success = reached->success;
}

void reached_on_message(struct reached *reached, sq_node sender, sq_node receiver)
{
    if (reached == NULL || reached->world->startup != NULL) {
        return;
    }
    const int64_t now_ns = world_now(reached->world);
    const uint32_t caller = reached->world->nodes[sender].group_index;
    const uint32_t callee = reached->world->nodes[receiver].group_index;
    uint32_t at = 0;
    while (at < reached->link_count &&
           (reached->links[at].caller != caller || reached->links[at].callee != callee)) {
        at++;
    }
    if (caller == callee || at == TRAFFIC_HOPS_MAX) {
        return;
    }
    struct link *link = &reached->links[at];
    reached->link_count += at == reached->link_count;
    link->caller = caller;
    link->callee = callee;
    link->mark = ++reached->mark;
    link->seconds += link->second != 1 + now_ns / NS_PER_S;
    link->second = 1 + now_ns / NS_PER_S;
    if (now_ns - reached->success_ns <= AFTERMATH_NS && reached->kind != FINAL_READS) {
        hit(reached, link);
    }
}

uint64_t reached_on_request(struct sq_env *env)
{
    return traffic_reached(node_of(env)->world)->mark;
}

/* ---------------------------------------------------------------------------------------- paths */

/* Behind a cache, few requests make a call, but they explain the link's traffic. Writes may travel
 * at any later time. */
static bool carries(const struct reached *reached, const struct link *link, enum path path)
{
    if (path == PATH_LATEST) {
        return link->mark > reached->success_mark;
    }
    const bool has_reads = link->hits[FINAL_READS] * ONE_IN > reached->successes[FINAL_READS];
    if (path != PATH_REQUESTS || has_reads) {
        return path == PATH_WRITES || has_reads;
    }
    uint64_t sum = 0;
    for (uint32_t kind = FINAL_READS + 1; kind < KINDS; kind++) {
        if (link->hits[kind] * ONE_IN > reached->successes[kind]) {
            return true;
        }
        sum += link->hits[kind];
    }
    return sum * ONE_IN > link->seconds;
}

static const bool *follow(const struct reached *reached, enum path path)
{
    const struct run_spec *spec = reached->world->spec;
    bool *is_on_path = reached->is_on_path + ((size_t)path * spec->group_count);
    memset(is_on_path, 0, spec->group_count * sizeof(bool));
    for (const struct spec_load *load = spec->loads; load < spec->loads + spec->load_count;
         load++) {
        is_on_path[load->client.target_group] |=
            load->requests != NULL && (path == PATH_REQUESTS || spec_load_writes(load));
    }
    for (uint32_t i = 0; i < reached->link_count * reached->link_count; i++) {
        const struct link *link = &reached->links[i % reached->link_count];
        is_on_path[link->callee] |= is_on_path[link->caller] && carries(reached, link, path);
    }
    return is_on_path;
}

static bool passes_on(const struct reached *reached, uint32_t group, enum path path)
{
    for (uint32_t i = 0; i < reached->link_count; i++) {
        if (reached->links[i].caller == group && carries(reached, &reached->links[i], path)) {
            return true;
        }
    }
    return false;
}

/* True if the reads of the path avoided the group, and their data may have stayed in memory since
 * it stopped. A proxy passes the reads on, and a durable store syncs its disk. */
static bool may_be_cached(const struct reached *reached, uint32_t group, enum path path)
{
    const bool *is_read = follow(reached, path);
    bool has_survivor = false;
    for (uint32_t i = 0; i < reached->world->spec->group_count; i++) {
        if (is_read[i] &&
            syncs_of(reached->world, i) > reached->groups[i].first_syncs + SNAPSHOT_SYNCS) {
            return false;
        }
        has_survivor |= is_read[i] && !passes_on(reached, i, path) &&
                        reached->groups[i].stop_ns < reached->groups[group].stop_ns;
    }
    return has_survivor && !is_read[group];
}

/* -------------------------------------------------------------------------------- observations */

void reached_on_success(struct sq_env *env, const struct spec_http_wire *wire, uint64_t mark)
{
    const struct world *world = node_of(env)->world;
    struct reached *reached = traffic_reached(world);
    const bool is_own = wire->value == 0;
    uint64_t kind = 1 + (world->spec->loads[wire->load].access_count == 0 ? wire->request : 0);
    if (is_own && !world->is_auditing) {
        return;
    }
    for (uint32_t i = 0; i < wire->load; i++) {
        kind += world->spec->loads[i].request_count;
    }
    for (uint32_t i = 0; reached->success == 0 && i < world->spec->group_count; i++) {
        reached->groups[i].first_syncs = syncs_of(world, i);
    }
    reached->kind = is_own ? FINAL_READS : (uint32_t)min_u64(kind, KINDS - 1);
    reached->successes[reached->kind]++;
    reached->success++;
    reached->success_ns = world_now(world);
    reached->success_mark = mark;
    reached->key = max_u64(reached->key, wire->key);
    for (uint32_t i = 0; is_own && i < world->spec->group_count; i++) {
        struct member *member = &reached->groups[i];
        member->is_bypassed |=
            wire->key <= member->stop_key && may_be_cached(reached, i, PATH_LATEST);
    }
    for (uint32_t i = 0; i < reached->link_count; i++) {
        if (carries(reached, &reached->links[i], PATH_LATEST)) {
            hit(reached, &reached->links[i]);
        }
    }
}

void reached_observe(const struct reached *reached, const struct part_observer *observer)
{
    if (reached == NULL || reached->success == 0) {
        return;
    }
    const bool *is_reached = follow(reached, PATH_REQUESTS);
    const bool *is_read = follow(reached, PATH_FINAL_READS);
    const bool *is_written = follow(reached, PATH_WRITES);
    for (uint32_t i = 0; i < reached->world->spec->group_count; i++) {
        const struct spec_group *group = &reached->world->spec->groups[i];
        const struct member *member = &reached->groups[i];
        char name[PART_NAME_SIZE];
        observer->observe(observer->context, PART_UNTESTED_GROUP, group->name, is_reached[i]);
        /* One read is enough to hide a loss of the store that answers the others. */
        if (is_read[i] ? member->is_bypassed && !passes_on(reached, i, PATH_FINAL_READS)
                       : is_written[i] && reached->successes[FINAL_READS] > 0 &&
                             may_be_cached(reached, i, PATH_FINAL_READS)) {
            (void)snprintf(name, sizeof(name), "%s" REACHED_UNREAD, group->name);
            observer->observe(observer->context, PART_UNTESTED_GROUP, name, 1);
        }
        if (member->unsaved > 0 && !member->has_expiries &&
            group->count - group->spare_count == 1) {
            (void)snprintf(name, sizeof(name), "%s" REACHED_UNSAVED, group->name);
            observer->observe(observer->context, PART_UNTESTED_GROUP, name, member->unsaved);
        }
    }
}
