/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Disk inspection for observers. It bypasses the device model: no I/O is served, no random number
 * is consumed, nothing is cached and no time passes. */
#include "sim/host/disk/disks.h"

#include "sim/base/base.h"
#include "sim/host/node.h"

static struct disk *disk_of(const struct world *world, sq_node node)
{
    ASSERT(node < world->node_count);
    return world->nodes[node].disk;
}

static uint64_t disks_unsafe(void *context, sq_node node, const char *file)
{
    return disk_unsafe(disk_of(context, node), world_now(context), file);
}

static bool disks_is_safe(void *context, sq_node node, uint64_t mark)
{
    return disk_is_safe(disk_of(context, node), world_now(context), mark);
}

static const char *disks_list(void *context, sq_node node, uint32_t index)
{
    return disk_list(disk_of(context, node), index);
}

static uint64_t disks_size(void *context, sq_node node, const char *file)
{
    return disk_file_size(disk_of(context, node), file);
}

static size_t disks_read(void *context, sq_node node, const char *file, uint64_t offset, void *data,
                         size_t size)
{
    struct disk_glance glance = {.offset = offset, .data = data, .size = size};
    return disk_glance(disk_of(context, node), file, &glance) ? glance.got : 0;
}

struct sq_disks disks_of(struct world *world)
{
    return (struct sq_disks){world,      disks_unsafe, disks_is_safe,
                             disks_list, disks_size,   disks_read};
}
