/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * IOChaos: filters in front of the disks of the affected nodes. */
#include "sim/fault/disk.h"

#include "sim/base/text.h"
#include "sim/fault/process.h"
#include "sim/host/disk/disk_async.h"
#include "sim/host/disk/disk_state.h"
#include "sim/host/node.h"

struct fault_disk {
    struct disk_filter filter; /* first */
    struct fault_process *process;
    sq_node node;
    struct fault_disk *next;
};

/* Decides at random whether the fault affects this call. Counts the call only if `may_change`. */
static bool is_hit(struct fault_process *process, const struct disk_call *call, uint32_t method_bit,
                   bool may_change)
{
    const struct spec_fault *fault = process->fault;
    const char *path = call->path != NULL ? call->path : ""; /* NULL: the directory itself */
    const bool is_known = process->count->reach == FAULT_FOUND_FILE;
    const bool is_meant = (fault->methods & method_bit) != 0;
    if ((!is_meant && is_known) ||
        !(fault->path != NULL ? text_glob(fault->path, path)
                              : io_kinds_has_file(&process->io_kinds, path))) {
        return false;
    }
    process->count->reach = FAULT_FOUND_FILE;
    if (!is_meant) {
        return false;
    }
    const bool is_hit =
        fault->probability >= RNG_ALWAYS || rng_chance(&process->what, fault->probability);
    process->count->passed += may_change;
    process->count->changed += may_change && is_hit;
    return is_hit;
}

static void slow_down(struct disk_filter *filter, struct disk_call *call, uint32_t method_bit)
{
    struct fault_process *process = ((struct fault_disk *)filter)->process;
    const bool has_waited = call->method == DISK_WRITE && call->flags == DISK_WRITE_WAITED;
    if (!has_waited && is_hit(process, call, method_bit, true)) {
        call->extra_ns += dist_sample(&process->fault->delay, &process->what);
    }
}

int64_t fault_write_delay_ns(const struct node *node, const char *path)
{
    struct disk_call call = {.method = DISK_WRITE, .path = path};
    for (struct disk_filter *filter = node->disk->filters; filter != NULL; filter = filter->next) {
        if (filter->apply == slow_down) {
            slow_down(filter, &call, SPEC_IO_WRITE);
        }
    }
    return call.extra_ns;
}

/* Whether a real program's call succeeds on a full disk. Programs preallocate their files to rely
 * on overwrites in place. An append to the last page counts as needing space, so that the fault
 * also reaches small records. */
static bool needs_no_space(const struct spec_disk *disk, const struct disk_call *call)
{
    const struct disk_inode *inode = call->inode;
    if (inode == NULL || !disk->writes_in_place) {
        return false;
    }
    if (call->method != DISK_WRITE) {
        return call->method == DISK_TRUNCATE;
    }
    const bool is_reserved = disk_inode_holes(inode, inode->size + DISK_PAGE_BYTES - 1, 1) == 0;
    return (call->offset + call->size <= inode->size || is_reserved) &&
           disk_inode_holes(inode, call->offset, call->size) == 0;
}

static void fail(struct disk_filter *filter, struct disk_call *call, uint32_t method_bit)
{
    struct fault_process *process = ((struct fault_disk *)filter)->process;
    struct node *node = &process->set->world->nodes[((struct fault_disk *)filter)->node];
    const bool is_spared =
        process->fault->error == SQ_E_NOSPC && needs_no_space(node->disk->spec, call);
    if (is_hit(process, call, method_bit, call->status == SQ_OK && !is_spared) && !is_spared) {
        call->status = process->fault->error;
        node->has_disk_error = true;
        node_happen(node, SPEC_EVENT_DISK_ERROR, 0, call->path);
    }
}

/* Shortens a write to at least one byte, but less than all. */
static void cut(struct disk_filter *filter, struct disk_call *call, uint32_t method_bit)
{
    struct fault_process *process = ((struct fault_disk *)filter)->process;
    const bool may_change = call->method == DISK_WRITE && call->size > 1 && call->status == SQ_OK;
    if (is_hit(process, call, method_bit, may_change) && may_change) {
        call->cut = 1 + rng_below(&process->what, call->size - 1);
    }
}

static void forget(struct disk_filter *filter, struct disk_call *call, uint32_t method_bit)
{
    const bool is_sync = call->method == DISK_SYNC || call->method == DISK_SYNC_DIR;
    if (is_hit(((struct fault_disk *)filter)->process, call, method_bit, is_sync)) {
        call->is_lost_sync = true;
    }
}

static void corrupt(struct disk_filter *filter, struct disk_call *call, uint32_t method_bit)
{
    if (is_hit(((struct fault_disk *)filter)->process, call, method_bit, !call->is_cached)) {
        call->is_rotten = true;
    }
}

/* Checks whether one of the fault's files already exists. */
static void find_file(struct fault_process *process, struct disk *disk)
{
    const char *name;
    for (uint32_t i = 0; (name = disk_list(disk, i)) != NULL; i++) {
        if (!disk_is_from_image(disk, i) &&
            (process->fault->path == NULL || text_glob(process->fault->path, name))) {
            process->count->reach = FAULT_FOUND_FILE;
            return;
        }
    }
}

static void add_filter(struct fault_process *process, struct node *node,
                       void (*effect)(struct disk_filter *, struct disk_call *, uint32_t))
{
    struct fault_disk *disk = process->set->free_disks;
    if (disk != NULL) {
        process->set->free_disks = disk->next;
    } else {
        disk = arena_alloc(&node->world->arena, sizeof(*disk));
    }
    disk->filter.apply = effect;
    disk->process = process;
    disk->node = node->index;
    disk->next = process->disks;
    process->disks = disk;
    disk_filter_add(node->disk, &disk->filter);
    find_file(process, node->disk);
}

void strike_io_latency(struct fault_process *process, struct node *node)
{
    add_filter(process, node, slow_down);
}

void strike_io_fault(struct fault_process *process, struct node *node)
{
    add_filter(process, node, fail);
}

void strike_short_write(struct fault_process *process, struct node *node)
{
    add_filter(process, node, cut);
}

void strike_lost_fsync(struct fault_process *process, struct node *node)
{
    add_filter(process, node, forget);
}

void strike_bit_rot(struct fault_process *process, struct node *node)
{
    add_filter(process, node, corrupt);
}

/* A disk fault ends on all its nodes together, so the first node removes all filters. */
void revert_disk(struct fault_process *process, struct node *)
{
    struct fault_set *set = process->set;
    while (process->disks != NULL) {
        struct fault_disk *disk = process->disks;
        process->disks = disk->next;
        disk_filter_remove(set->world->nodes[disk->node].disk, &disk->filter);
        disk->next = set->free_disks;
        set->free_disks = disk;
    }
}
