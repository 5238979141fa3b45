/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A repair should change as little of the run as possible. Most repairs are invisible until the
 * node restarts, and each power loss of a rerun draws from the random stream that it had in the
 * original run. */
#include "sim/worker/story/disk_survey.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/hash.h"
#include "sim/host/fs/fs_shared.h"
#include "sim/host/node.h"

#include <string.h>

#define COPY_BYTES_MAX  (UINT64_C(1) << 28)
#define SEARCH_MAX      4096 /* calls searched for a successor or an interrupted operation */
#define INTERRUPTED_MAX 4    /* per end of a process */

struct survey_disk {
    struct disk_watch watch; /* first */
    struct disk_survey *survey;
    struct disk *disk;
    uint32_t index;
    uint32_t losses; /* of power */
};

struct survey_copy {
    struct survey_call call;
    struct disk_attributes attributes;
    bool exists;
    size_t size;
    uint8_t data[];
};

/* Sinks see the startup phase at time 0. */
static int64_t now_of(const struct disk_survey *survey)
{
    return survey->world->trace.is_starting ? 0 : world_now(survey->world);
}

static struct disk_directory *tree_of(const struct survey_disk *disk)
{
    return disk_tree(disk->disk, world_now(disk->survey->world));
}

static struct disk_inode *inode_at(const struct disk_directory *tree, uint32_t slot)
{
    return disk_inode_at(tree->inodes, slot);
}

static const char *keep_path(struct disk_survey *survey, const char *path)
{
    path = path != NULL ? path : "";
    const uint64_t hash = hash_text(path);
    if (map_find(&survey->paths, hash) == NULL) {
        map_put(&survey->paths, hash, (uintptr_t)arena_strndup(&survey->arena, path, strlen(path)));
    }
    return (const char *)(uintptr_t)*map_find(&survey->paths, hash);
}

/* Changes of names have the serial 0. */
static uint64_t origin_of(const struct survey_disk *disk, uint64_t serial, uint64_t number)
{
    return hash_mix(hash_mix(hash_mix(disk->index + 1, serial), number), disk->losses);
}

static bool has_room(struct disk_survey *survey, const struct vec *list)
{
    survey->is_full = survey->is_full || list->count == SURVEY_CALLS_MAX;
    return !survey->is_full;
}

static void add_damage(struct disk_survey *survey, struct survey_damage damage)
{
    damage.at_ns = now_of(survey);
    damage.call_count = survey->calls.count;
    damage.life = survey->world->nodes[damage.call.node].env.incarnation;
    if (survey->repair == NULL && has_room(survey, &survey->damages)) {
        vec_append(&survey->damages, &damage);
    }
}

static const uint64_t *remedy_of(const struct disk_survey *survey, uint64_t key)
{
    return survey->repair != NULL ? map_find(&survey->repair->remedies, key) : NULL;
}

/* ------------------------------------------------------------------------------ reverted files */

static void copy_file(struct disk_survey *survey, const struct survey_call *call,
                      const struct disk_inode *inode)
{
    const size_t size = inode != NULL ? inode->size : 0;
    if (size > COPY_BYTES_MAX || (inode != NULL && inode->origin.is_packed)) {
        return;
    }
    struct survey_copy *copy = arena_alloc(&survey->arena, sizeof(*copy) + size);
    copy->call = *call;
    copy->exists = inode != NULL;
    if (inode != NULL) {
        copy->attributes = inode->attributes;
        copy->size = disk_inode_read(inode, copy->data, size, 0);
    }
    survey->copy = copy;
}

static void revert_file(const struct survey_disk *disk, const struct survey_copy *copy)
{
    struct disk_directory *tree = tree_of(disk);
    struct disk_name *name = disk_directory_find(tree, copy->call.path);
    struct disk_inode *inode = name != NULL ? name->cached : NULL;
    if (!copy->exists) {
        if (name != NULL) {
            disk_directory_erase(tree, name);
        }
        return;
    }
    for (uint32_t i = 0; i < tree->inodes->slot_count; i++) { /* it may have been renamed */
        struct disk_inode *other = inode_at(tree, i);
        inode = other->is_live && other->links > 0 && other->serial == copy->call.serial ? other
                                                                                         : inode;
    }
    const struct disk_place place = disk_directory_place(tree, copy->call.path);
    if (inode == NULL && disk_directory_find_at(tree, place) == NULL) {
        inode = disk_inode_new(tree->inodes, copy->call.path);
        inode->attributes = copy->attributes;
        disk_inode_inherit(inode, place.parent);
        disk_directory_install(tree, place, inode);
    }
    if (inode == NULL || inode->origin.is_packed) {
        return;
    }
    disk_inode_truncate(tree->inodes, inode, 0);
    inode->bypassed_window = true;
    if (copy->size > 0) {
        disk_inode_write(tree->inodes, inode, copy->data, copy->size, 0);
    }
    disk_inode_settle(tree->inodes, inode, inode->sequence);
}

/* --------------------------------------------------------------------------------------- calls */

/* The node whose code is running. A shared volume has no node of its own. */
static uint32_t caller_of(const struct survey_disk *disk)
{
    const struct world *world = disk->survey->world;
    uint32_t node = disk->index < world->node_count ? disk->index : 0;
    while (disk->index >= world->node_count && node + 1 < world->node_count &&
           world->nodes[node].running == NULL) {
        node++;
    }
    return node;
}

static struct disk_inode *inode_of(const struct survey_disk *disk, const struct disk_call *call)
{
    if (call->inode != NULL || call->name == NULL) {
        return call->inode != NULL ? call->inode : disk_file_inode(disk->disk, call->file);
    }
    const struct disk_name *name =
        call->name[0] != '\0' ? disk_directory_find(tree_of(disk), call->name) : NULL;
    return name != NULL ? name->cached : NULL;
}

static enum survey_operation operation_of(const struct disk_call *call, bool exists)
{
    switch (call->method) {
    case DISK_OPEN:
        return !exists && (call->flags & SQ_OPEN_CREATE) != 0    ? SURVEY_CREATE
               : exists && (call->flags & SQ_OPEN_TRUNCATE) != 0 ? SURVEY_TRUNCATE
                                                                 : SURVEY_OPEN;
    case DISK_LINK:
        return SURVEY_CREATE;
    case DISK_WRITE:
        return SURVEY_WRITE;
    case DISK_ALLOCATE:
        return SURVEY_ALLOCATE;
    case DISK_TRUNCATE:
        return SURVEY_TRUNCATE;
    case DISK_REMOVE:
        return SURVEY_UNLINK;
    case DISK_RENAME:
        return SURVEY_RENAME;
    case DISK_SYNC:
        return SURVEY_FSYNC;
    case DISK_SYNC_DIR:
        return SURVEY_FSYNC_DIRECTORY;
    case DISK_READ:
    case DISK_CLOSE:
    case DISK_SIZE:
        return SURVEY_READ;
    }
    UNREACHABLE();
}

static struct survey_call describe(const struct survey_disk *disk, const struct disk_call *call,
                                   const struct disk_inode *inode)
{
    struct disk_survey *survey = disk->survey;
    const uint32_t node = caller_of(disk);
    const enum survey_operation operation = operation_of(call, inode != NULL);
    const bool removes = operation == SURVEY_TRUNCATE || operation == SURVEY_UNLINK;
    return (struct survey_call){
        .at_ns = now_of(survey),
        .path = keep_path(survey, call->path),
        .path_to = operation == SURVEY_RENAME ? keep_path(survey, call->name_to) : NULL,
        .serial = inode != NULL ? inode->serial : 0,
        .offset = call->offset,
        .size = removes && inode != NULL ? inode->size : call->size,
        .cut = call->status == SQ_OK ? call->cut : 0,
        .node = node,
        .life = survey->world->nodes[node].env.incarnation,
        .disk = disk->index,
        .first = survey->calls.count,
        .operation = operation,
        .status = call->status,
        .is_ignored = call->is_lost_sync,
        .overwrites = operation == SURVEY_WRITE && inode != NULL && call->offset < inode->size,
    };
}

/* Connects a write to the short write that it continues, and a sync to the writes that it covers.
 */
static void link_call(struct disk_survey *survey, struct survey_call *call)
{
    const uint64_t file = hash_mix(call->disk + 1, call->serial);
    const uint64_t *dirty = map_find(&survey->dirty, file);
    if (call->operation == SURVEY_FSYNC && dirty != NULL) {
        call->first = (uint32_t)*dirty;
        map_remove(&survey->dirty, file);
    }
    if (call->operation != SURVEY_WRITE) {
        return;
    }
    if (dirty == NULL) {
        map_put(&survey->dirty, file, call->first);
    }
    const uint64_t *index = map_find(&survey->shorts, file);
    if (index != NULL && *index < survey->damages.count) {
        struct survey_damage *before = vec_at(&survey->damages, (uint32_t)*index);
        before->is_void = before->call.life == call->life &&
                          call->offset == before->call.offset + before->call.cut &&
                          call->size >= before->call.size - before->call.cut &&
                          call->size != before->call.size;
        call->first = before->is_void ? before->call.first : call->first;
        map_remove(&survey->shorts, file);
    }
    if (call->cut > 0 && survey->repair == NULL) {
        map_put(&survey->shorts, file, survey->damages.count);
    }
}

static void repair_call(const struct survey_disk *disk, struct disk_call *call,
                        struct disk_inode *inode, enum survey_remedy remedy)
{
    struct disk_directory *tree = tree_of(disk);
    const bool is_failed = call->status != SQ_OK && remedy == SURVEY_SPARE;
    if (is_failed && call->method == DISK_WRITE && call->size > 0 && call->size <= COPY_BYTES_MAX &&
        call->offset <= DISK_FILE_BYTES_MAX - call->size) {
        disk_inode_write(tree->inodes, inode, call->source, call->size, call->offset);
        inode->bypassed_window = true;
    } else if (is_failed && call->method == DISK_SYNC) {
        disk_inode_settle(tree->inodes, inode, inode->sequence);
    } else if (is_failed && call->method == DISK_SYNC_DIR) {
        disk_directory_settle(tree, tree->sequence);
    } else {
        call->status = SQ_OK;
        call->cut = 0;
    }
}

static void on_call(struct disk_filter *filter, struct disk_call *call, uint32_t method_bit)
{
    const struct survey_disk *disk = (struct survey_disk *)filter;
    struct disk_survey *survey = disk->survey;
    const bool is_hit = call->status != SQ_OK || call->cut > 0;
    if ((method_bit == SPEC_IO_READ && !is_hit) || !has_room(survey, &survey->calls)) {
        return;
    }
    struct disk_inode *inode = inode_of(disk, call);
    struct survey_call entry = describe(disk, call, inode);
    struct survey_node *node = &survey->nodes[entry.node];
    const uint32_t index = survey->calls.count;
    if (entry.operation == SURVEY_OPEN && !is_hit) {
        return;
    }
    link_call(survey, &entry);
    vec_append(&survey->calls, &entry);
    node->last_call = hash_mix(hash_text(entry.path), entry.operation + 1);
    if (survey_changes_name(entry.operation)) {
        map_put(&survey->origins, origin_of(disk, 0, tree_of(disk)->sequence), index);
    } else if (inode != NULL &&
               (entry.operation == SURVEY_WRITE || entry.operation == SURVEY_TRUNCATE)) {
        map_put(&survey->origins, origin_of(disk, inode->serial, inode->sequence), index);
    }
    if (survey->repair != NULL && survey->repair->reverted == index) {
        copy_file(survey, &entry, inode);
    }
    if (is_hit) {
        const uint64_t incident = hash_mix(hash_mix(entry.node + 1, entry.life), SURVEY_FAILED);
        const uint64_t key = hash_mix(incident, ++node->hits);
        add_damage(survey, (struct survey_damage){.call = entry,
                                                  .index = index,
                                                  .fate = entry.cut ? SURVEY_SHORT : SURVEY_FAILED,
                                                  .key = key,
                                                  .incident = incident});
        if (remedy_of(survey, key) != NULL) {
            repair_call(disk, call, inode, (enum survey_remedy) * remedy_of(survey, key));
        }
    }
}

static bool may_flip(struct disk_watch *watch, const struct disk_call *call,
                     const struct disk_inode *inode)
{
    const struct survey_disk *disk = (struct survey_disk *)watch;
    struct disk_survey *survey = disk->survey;
    const struct survey_call entry = describe(disk, call, inode);
    const uint64_t incident = hash_mix(entry.node + 1, SURVEY_CORRUPTED); /* flips add up */
    const uint64_t key =
        hash_mix(hash_mix(incident, entry.life), ++survey->nodes[entry.node].flips);
    add_damage(survey, (struct survey_damage){.call = entry,
                                              .index = SURVEY_NONE,
                                              .fate = SURVEY_CORRUPTED,
                                              .key = key,
                                              .incident = incident});
    return remedy_of(survey, key) == NULL;
}

/* -------------------------------------------------------------------------------- power losses */

/* The power loss has been counted, but the operations were made before it. */
static uint64_t key_of(const struct survey_disk *disk, const struct disk_unsynced *operation)
{
    struct survey_disk before = *disk;
    before.losses--;
    return origin_of(&before, operation->inode != NULL ? operation->inode->serial : 0,
                     operation->number);
}

/* The power loss overwrites the times of the undo records. */
static void keep_times(const struct survey_disk *disk)
{
    const struct disk_directory *tree = tree_of(disk);
    for (uint32_t i = 0; i < tree->inodes->slot_count; i++) {
        const struct disk_inode *inode = inode_at(tree, i);
        struct disk_undo *undo = NULL;
        for (uint32_t left = inode->is_live ? inode->undo_count : 0; left > 0; left--) {
            undo = undo == NULL ? disk_inode_first(inode) : disk_undo_next(undo);
            map_put(&disk->survey->times, origin_of(disk, inode->serial, inode->sequence - left),
                    (uint64_t)undo->made_ns);
        }
    }
}

static void on_power_loss(struct disk_watch *watch, struct rng *rng)
{
    struct survey_disk *disk = (struct survey_disk *)watch;
    struct disk_survey *survey = disk->survey;
    const uint64_t key = origin_of(disk, 0, 0);
    if (survey->repair == NULL) {
        map_clear(&survey->times);
        keep_times(disk);
        map_put(&survey->streams, key, (uintptr_t)arena_memdup(&survey->arena, rng, sizeof(*rng)));
    } else if (map_find(&survey->repair->original->streams, key) != NULL) {
        *rng = *(const struct rng *)(uintptr_t)*map_find(&survey->repair->original->streams, key);
    }
    disk->losses++;
}

static bool spares(struct disk_watch *watch, const struct disk_unsynced *operation)
{
    const struct survey_disk *disk = (struct survey_disk *)watch;
    return remedy_of(disk->survey, key_of(disk, operation)) != NULL;
}

static const char *path_of(struct disk_survey *survey, const struct disk_name *name)
{
    char path[DISK_NAME_BYTES_MAX + 1];
    disk_directory_path((struct disk_place){name->parent, name->text}, false, path);
    return keep_path(survey, path);
}

/* The operation as the disk knows it. */
static struct survey_call describe_unsynced(const struct survey_disk *disk,
                                            const struct disk_unsynced *operation)
{
    struct disk_survey *survey = disk->survey;
    const struct disk_change *change = operation->change;
    struct survey_call call = {.node = survey->powerless,
                               .life = survey->world->nodes[survey->powerless].env.incarnation,
                               .disk = disk->index,
                               .first = SURVEY_NONE};
    if (change != NULL) {
        call.at_ns = change->made_ns;
        call.path = path_of(survey, change->name);
        call.path_to = change->to != NULL ? path_of(survey, change->to) : NULL;
        call.operation = change->kind == DISK_CHANGE_CREATE   ? SURVEY_CREATE
                         : change->kind == DISK_CHANGE_REMOVE ? SURVEY_UNLINK
                                                              : SURVEY_RENAME;
        return call;
    }
    ASSERT(operation->undo != NULL && operation->inode != NULL);
    const uint64_t *made_ns = map_find(&survey->times, key_of(disk, operation));
    const bool is_write = operation->undo->kind == DISK_UNDO_WRITE;
    call.at_ns = made_ns != NULL ? (int64_t)*made_ns : 0;
    call.path = keep_path(survey, operation->inode->label);
    call.serial = operation->inode->serial;
    call.offset = operation->undo->offset;
    call.size = is_write ? operation->undo->length : operation->undo->old_size;
    call.operation = is_write ? SURVEY_WRITE : SURVEY_TRUNCATE;
    return call;
}

static void on_lost(struct disk_watch *watch, const struct disk_unsynced *operation)
{
    const struct survey_disk *disk = (struct survey_disk *)watch;
    struct disk_survey *survey = disk->survey;
    if (survey->repair != NULL ||
        (operation->undo != NULL && operation->undo->kind == DISK_UNDO_SYNCED)) {
        return;
    }
    struct survey_damage damage = {.call = describe_unsynced(disk, operation),
                                   .index = SURVEY_NONE,
                                   .fate = operation->is_torn ? SURVEY_TORN : SURVEY_UNDONE,
                                   .key = key_of(disk, operation),
                                   .incident = hash_mix((uint64_t)now_of(survey), SURVEY_UNDONE)};
    const uint64_t *index = map_find(&survey->origins, damage.key);
    struct survey_call *call = index != NULL ? vec_at(&survey->calls, (uint32_t)*index) : NULL;
    if (call != NULL && call->operation == damage.call.operation && call->status == SQ_OK) {
        call->is_lost = true;
        damage.call = *call;
        damage.index = (uint32_t)*index;
    }
    add_damage(survey, damage);
}

/* -------------------------------------------------------------------------------------- course */

static bool is_interrupted(const struct survey_disk *disk, const struct survey_call *call)
{
    if (call->status != SQ_OK || call->disk != disk->index) {
        return false;
    }
    if (call->operation == SURVEY_WRITE) {
        return call->overwrites;
    }
    return call->operation == SURVEY_CREATE ? disk_exists(disk->disk, call->path)
           : call->operation == SURVEY_UNLINK
               ? call->size > 0
               : call->operation == SURVEY_TRUNCATE && call->size > call->offset;
}

/* A program that has since accepted and acknowledged a write had finished that work. */
static void add_interrupted(struct disk_survey *survey, uint32_t node)
{
    const struct survey_disk *disk = *(struct survey_disk **)vec_at(&survey->disks, node);
    const uint32_t life = survey->world->nodes[node].env.incarnation;
    const uint32_t end = survey->calls.count;
    uint32_t found[INTERRUPTED_MAX];
    uint32_t count = 0;
    for (uint32_t i = end; i > 0 && end - i < SEARCH_MAX && count < INTERRUPTED_MAX; i--) {
        const struct survey_call *call = vec_at(&survey->calls, i - 1);
        if (call->at_ns < survey->latest_invoked_ns) {
            break;
        }
        if (call->node == node && call->life == life && call->first == i - 1 &&
            is_interrupted(disk, call)) {
            found[count++] = i - 1;
        }
    }
    while (count > 0) {
        const uint32_t index = found[--count];
        add_damage(survey, (struct survey_damage){
                               .call = *(struct survey_call *)vec_at(&survey->calls, index),
                               .index = index,
                               .fate = SURVEY_INTERRUPTED});
    }
}

static void add_mark(struct disk_survey *survey, uint32_t node, enum sq_life what)
{
    const uint64_t state =
        survey_is_end(what) ? hash_mix(survey->nodes[node].last_call, survey->acknowledged) : 0;
    if (has_room(survey, &survey->marks)) {
        vec_append(&survey->marks,
                   &(struct survey_mark){.at_ns = now_of(survey),
                                         .node = node,
                                         .life = survey->world->nodes[node].env.incarnation,
                                         .what = what,
                                         .hash = hash_mix(hash_mix(node + 1, what), state)});
    }
    if (survey->marks.count == survey->cut) {
        world_end_early(survey->world);
    }
}

static void on_life(struct disk_survey *survey, uint32_t node, enum sq_life what)
{
    const struct survey_copy *copy = survey->copy;
    if (what != SQ_LIFE_BOOT && !survey_is_end(what)) {
        return;
    }
    add_mark(survey, node, what);
    if (what == SQ_LIFE_BOOT && copy != NULL && copy->call.disk == node &&
        survey->world->nodes[node].env.incarnation == survey->repair->life + 1) {
        revert_file(*(struct survey_disk **)vec_at(&survey->disks, node), copy);
    }
    if (what != SQ_LIFE_BOOT && survey->nodes[node].last_call != 0) {
        add_interrupted(survey, node);
    }
    survey->powerless = what == SQ_LIFE_POWER ? node : survey->powerless;
    survey->nodes[node] = (struct survey_node){0};
}

bool survey_is_acknowledged_write(const struct sq_operation *operation)
{
    bool writes = operation->kind != SQ_KV_READ && operation->kind != SQ_KV_STEPS;
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const uint32_t kind = operation->steps[i].kind;
        writes = writes || (kind != SQ_STEP_READ && kind != SQ_STEP_LIST && kind != SQ_STEP_SCAN);
    }
    return writes && operation->outcome == SQ_OUTCOME_OK;
}

static void watch_disk(struct disk_survey *survey, struct disk *disk)
{
    struct survey_disk *watched = arena_alloc(&survey->arena, sizeof(*watched));
    *watched = (struct survey_disk){.watch = {.filter = {.apply = on_call},
                                              .on_power_loss = on_power_loss,
                                              .spares = spares,
                                              .on_lost = on_lost,
                                              .may_flip = may_flip},
                                    .survey = survey,
                                    .disk = disk,
                                    .index = survey->disks.count};
    vec_append(&survey->disks, &watched);
    disk_watch_set(disk, &watched->watch);
}

/* A shared volume is created when its first node mounts it. */
static void watch_volumes(struct disk_survey *survey)
{
    const struct world *world = survey->world;
    for (uint32_t i = 0; fs_shared_disk(world, i) != NULL; i++) {
        bool is_watched = false;
        for (uint32_t k = world->node_count; k < survey->disks.count; k++) {
            const struct survey_disk *disk = *(struct survey_disk **)vec_at(&survey->disks, k);
            is_watched = is_watched || disk->disk == fs_shared_disk(world, i);
        }
        if (!is_watched) {
            watch_disk(survey, fs_shared_disk(world, i));
        }
    }
}

static void on_record(struct trace_sink *sink, uint64_t, const struct trace_record *record,
                      const void *subject)
{
    struct disk_survey *survey = (struct disk_survey *)sink;
    const struct sq_operation *operation = subject;
    if (record->kind == TRACE_COMPLETE && subject != NULL &&
        survey_is_acknowledged_write(operation)) {
        survey->acknowledged += hash_mix(operation->key + 1, operation->argument);
        survey->latest_invoked_ns = max_i64(survey->latest_invoked_ns, operation->invoked);
    }
    if (record->node >= survey->world->node_count) {
        return;
    }
    const struct node *node = &survey->world->nodes[record->node];
    const bool is_leader = node->role == SQ_ROLE_LEADER && node->group->count > 1;
    if (is_leader && !survey->nodes[record->node].is_leader) {
        add_mark(survey, record->node, SQ_LIFE_READY);
    }
    survey->nodes[record->node].is_leader = is_leader;
    if (record->kind == TRACE_LIFE) {
        on_life(survey, record->node, (enum sq_life)record->word);
    }
    if (record->kind == TRACE_BEGIN || record->kind == TRACE_END || record->kind == TRACE_DISK) {
        watch_volumes(survey);
    }
}

void disk_survey_begin(struct disk_survey *survey, struct world *world,
                       const struct survey_repair *repair)
{
    *survey =
        (struct disk_survey){.sink = {.on_record = on_record}, .world = world, .repair = repair};
    arena_init(&survey->arena);
    vec_init(&survey->disks, sizeof(struct survey_disk *), UINT32_MAX);
    vec_init(&survey->calls, sizeof(struct survey_call), SURVEY_CALLS_MAX);
    vec_init(&survey->damages, sizeof(struct survey_damage), SURVEY_CALLS_MAX);
    vec_init(&survey->marks, sizeof(struct survey_mark), SURVEY_CALLS_MAX);
    map_init(&survey->paths);
    map_init(&survey->origins);
    map_init(&survey->times);
    map_init(&survey->dirty);
    map_init(&survey->shorts);
    map_init(&survey->streams);
    survey->nodes = arena_alloc_array(&survey->arena, world->node_count, sizeof(*survey->nodes));
    for (uint32_t i = 0; i < world->node_count; i++) {
        watch_disk(survey, world->nodes[i].disk);
    }
    trace_sink_add(&world->trace, &survey->sink);
}

void disk_survey_end(struct disk_survey *survey)
{
    trace_sink_remove(&survey->world->trace, &survey->sink);
    for (uint32_t i = 0; i < survey->disks.count; i++) {
        disk_watch_set((*(struct survey_disk **)vec_at(&survey->disks, i))->disk, NULL);
    }
}

void disk_survey_release(struct disk_survey *survey)
{
    vec_release(&survey->disks);
    vec_release(&survey->calls);
    vec_release(&survey->damages);
    vec_release(&survey->marks);
    map_release(&survey->paths);
    map_release(&survey->origins);
    map_release(&survey->times);
    map_release(&survey->dirty);
    map_release(&survey->shorts);
    map_release(&survey->streams);
    arena_release(&survey->arena);
}

const struct survey_call *survey_find_successor(const struct disk_survey *survey,
                                                const struct survey_damage *damage)
{
    const bool is_power = survey_is_power(damage);
    const uint32_t end = is_power ? damage->call_count : survey->calls.count;
    uint32_t first = damage->index != SURVEY_NONE ? damage->index + 1 : damage->call_count;
    while (damage->index == SURVEY_NONE && first > 0 && damage->call_count - first < SEARCH_MAX &&
           ((struct survey_call *)vec_at(&survey->calls, first - 1))->at_ns > damage->call.at_ns) {
        first--;
    }
    for (uint32_t i = first; i < end && i - first < SEARCH_MAX; i++) {
        const struct survey_call *call = vec_at(&survey->calls, i);
        const bool is_change = call->operation == SURVEY_WRITE ||
                               call->operation == SURVEY_TRUNCATE ||
                               survey_changes_name(call->operation);
        const bool is_sibling = damage->is_exposed && call->operation == SURVEY_WRITE &&
                                call->serial == damage->call.serial;
        if (call->node == damage->call.node && is_change && !is_sibling && call->status == SQ_OK &&
            (is_power ? !call->is_lost : call->life == damage->life)) {
            return call;
        }
    }
    return NULL;
}
