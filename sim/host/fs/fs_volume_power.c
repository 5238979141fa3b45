/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Applies power losses and wipes to shared volumes (fs_shared.h). Other nodes keep running, with
 * their open files, mappings and syncs in flight. */
#include "sim/base/order.h"
#include "sim/host/disk/disk_state.h"
#include "sim/host/fs/fs_shared.h"
#include "sim/host/fs/fs_volume.h"
#include "sim/host/program/lifecycle.h"
#include "sim/spec/pod.h"

static struct disk_inode *slot_at(const struct fs_volume *volume, uint32_t index)
{
    return disk_inode_at(&volume->disk->inodes, index);
}

static bool is_among(uint32_t author, const struct node_set *nodes)
{
    return author != 0 && node_set_has(nodes, author - 1);
}

static uint32_t author_of(const struct fs_volume *volume, const struct disk_change *change)
{
    return volume->change_authors[change->number % FS_VOLUME_CHANGES];
}

/* True if earlier authors have unsynced writes below those of the latest one. */
static bool is_mixed(const struct disk_inode *inode)
{
    return inode->is_live && inode->authors.handover > inode->sequence - inode->undo_count;
}

static void use_spec(struct fs_volume *volume, const struct node *node)
{
    disk_use_spec(volume->disk, volume->spec != NULL ? volume->spec : node->disk->spec);
}

void fs_volume_settle(struct fs_volume *volume, uint32_t author)
{
    struct disk_directory *tree = &volume->disk->directory;
    for (uint32_t i = 0; i < tree->inodes->slot_count; i++) {
        struct disk_inode *inode = slot_at(volume, i);
        if (inode->is_live && inode->authors.latest == author && !is_mixed(inode)) {
            disk_inode_settle(tree->inodes, inode, inode->sequence);
        }
    }
    for (uint32_t i = 0; i < disk_directory_pending(tree); i++) {
        struct disk_change *change = disk_directory_change(tree, i);
        change->is_marked = author_of(volume, change) == author;
    }
    disk_directory_settle_marked(tree);
    volume->users[author - 1].has_written = false;
}

/* --------------------------------------------------------------------------------- power loss */

static bool has_other_writer(const struct fs_volume *volume, const struct node_set *nodes)
{
    for (uint32_t i = 0; i < volume->user_count; i++) {
        if (volume->users[i].has_written && !node_set_has(nodes, i)) {
            return true;
        }
    }
    return false;
}

/* Spares the files of the nodes that keep their power. Returns a spared file that may also have
 * unsynced writes of `nodes`, or NULL. */
static const struct disk_inode *spare_files(struct fs_volume *volume, const struct node_set *nodes)
{
    const bool has_survivor = has_other_writer(volume, nodes);
    const struct disk_inode *mixed = NULL;
    for (uint32_t i = 0; i < volume->disk->inodes.slot_count; i++) {
        struct disk_inode *inode = slot_at(volume, i);
        inode->authors.is_spared =
            is_mixed(inode) ? has_survivor : !is_among(inode->authors.latest, nodes);
        inode->authors.sequence = inode->sequence;
        mixed = mixed == NULL && has_survivor && is_mixed(inode) ? inode : mixed;
    }
    return mixed;
}

static bool has_unsynced(const struct fs_volume *volume, const struct node_set *nodes)
{
    const struct disk_directory *tree = &volume->disk->directory;
    for (uint32_t i = 0; i < disk_directory_pending(tree); i++) {
        if (is_among(author_of(volume, disk_directory_change(tree, i)), nodes)) {
            return true;
        }
    }
    for (uint32_t i = 0; i < tree->inodes->slot_count; i++) {
        const struct disk_inode *inode = slot_at(volume, i);
        if (inode->is_live && !inode->authors.is_spared && inode->undo_count > 0) {
            return true;
        }
    }
    return false;
}

/* A power loss reverts all pending name changes, so those of other nodes become durable first. */
static void spare_names(struct fs_volume *volume, const struct node_set *nodes, int64_t now_ns)
{
    struct disk_directory *tree = &volume->disk->directory;
    for (uint32_t i = 0; i < disk_directory_pending(tree); i++) {
        struct disk_change *change = disk_directory_change(tree, i);
        const uint32_t author = author_of(volume, change);
        change->is_marked = !is_among(author, nodes);
        if (change->is_marked && author != 0) {
            volume->users[author - 1].has_settled = true;
            volume->users[author - 1].settled_ns = now_ns;
        }
    }
    disk_directory_settle_marked(tree);
}

/* Syncs in flight remember sequence numbers, and mappings have copies of the content. */
static void repair_files(struct fs_volume *volume)
{
    for (uint32_t i = 0; i < volume->disk->inodes.slot_count; i++) {
        struct disk_inode *inode = slot_at(volume, i);
        if (inode->is_live && !inode->authors.is_spared) {
            inode->sequence = inode->authors.sequence;
            fs_map_reload(inode);
        }
    }
}

static void report_settled(const struct fs_volume *volume, const struct node *node)
{
    const struct fs_volume_user *user = &volume->users[fs_author_of(node) - 1];
    const int64_t age_ns = node->disk->spec->name_age_ns;
    if (user->has_settled && (age_ns == 0 || world_now(node->world) - user->settled_ns < age_ns)) {
        fs_volume_report(volume, node, INTERFERENCE_SHARED_DURABILITY,
                         "lost power, but another node's power loss had synced its changes of",
                         NULL);
    }
}

static void lose_power(struct fs_volume *volume, const struct node *node,
                       struct fs_shared_outage *outage)
{
    const int64_t now_ns = world_now(node->world);
    use_spec(volume, node);
    disk_write_back(volume->disk, now_ns);
    const struct disk_inode *mixed = spare_files(volume, outage->nodes);
    if (mixed != NULL) {
        fs_volume_report(volume, node, INTERFERENCE_SHARED_DURABILITY,
                         "lost power, but squall kept the unsynced writes of several nodes to",
                         mixed->label);
    }
    const bool is_exposed = has_unsynced(volume, outage->nodes);
    if (!is_exposed && has_other_writer(volume, outage->nodes)) {
        return;
    }
    /* Without unsynced changes, this still empties the page cache and exposes failed syncs. */
    spare_names(volume, outage->nodes, now_ns);
    disk_lose_unsynced(volume->disk, outage->survival, outage->state);
    repair_files(volume);
    outage->had_unsynced = outage->had_unsynced || is_exposed;
    outage->has_discarded = outage->has_discarded || disk_has_discarded(volume->disk);
}

/* --------------------------------------------------------------------------------------- wipe */

static void wipe(struct fs_volume *volume, const struct node *node, const struct node_set *nodes)
{
    struct disk_directory *tree = &volume->disk->directory;
    for (bool has_erased = true; has_erased;) {
        has_erased = false;
        for (uint32_t i = disk_directory_listing(tree)->count; i-- > 0;) {
            struct disk_name *name = *(struct disk_name **)vec_at(&tree->listing, i);
            if (is_among(name->cached->authors.creator, nodes) && name->cached->children == NULL) {
                disk_directory_erase(tree, name);
                has_erased = true;
            }
        }
    }
    for (uint32_t i = 0; i < tree->inodes->slot_count; i++) {
        const struct disk_inode *inode = slot_at(volume, i);
        if (inode->is_live && inode->links > 0 && S_ISREG(inode->attributes.mode) &&
            inode->authors.latest == fs_author_of(node)) {
            fs_volume_report(
                volume, node, INTERFERENCE_SHARED_DURABILITY,
                "was wiped, but had not created, and so did not lose, the changed file",
                inode->label);
            return;
        }
    }
}

/* A container of the node's pod that has mounted the volume, or NULL. */
static const struct node *find_user(const struct fs_volume *volume, const struct node *node)
{
    const uint32_t author = fs_author_of(node);
    for (uint32_t i = 0; i < volume->places.count; i++) {
        const struct fs_volume_place *place = vec_at(&volume->places, i);
        if (fs_author_of(&node->world->nodes[place->node]) == author) {
            return &node->world->nodes[place->node];
        }
    }
    return NULL;
}

static void power_off(struct fs_volume *volume, const struct node *node,
                      struct fs_shared_outage *outage)
{
    const uint32_t author = fs_author_of(node);
    struct fs_volume_user *user = &volume->users[author - 1];
    if (fs_pod_power_off(volume, author, outage->is_wipe) || volume->is_temporary) {
        return;
    }
    if (!outage->is_wipe) {
        report_settled(volume, node);
    }
    if (user->has_written) {
        lose_power(volume, node, outage);
    }
    if (outage->is_wipe) {
        wipe(volume, node, outage->nodes);
    }
    user->has_written = false;
    user->has_settled = false;
}

void fs_shared_power_off(const struct node *node, struct fs_shared_outage *outage)
{
    const struct world *world = node->world;
    if (world->volumes == NULL ||
        lifecycle_is_beyond_faults(&world->nodes[fs_author_of(node) - 1])) {
        return;
    }
    const struct node_set *hit_nodes = outage->nodes;
    struct node_set nodes = spec_pod_nodes(world->spec, node->index);
    node_set_join(&nodes, hit_nodes);
    outage->nodes = &nodes;
    for (struct fs_volume *volume = world->volumes; volume != NULL; volume = volume->next) {
        const struct node *user = find_user(volume, node);
        if (user != NULL) {
            power_off(volume, user, outage);
        }
    }
    outage->nodes = hit_nodes;
}

uint64_t fs_shared_states(const struct node *node)
{
    uint64_t most = 1;
    for (struct fs_volume *volume = node->world->volumes; volume != NULL; volume = volume->next) {
        const sq_node main = fs_author_of(node) - 1;
        const struct node_set nodes = node_set_range(main, 1);
        if (volume->users[main].has_written) {
            use_spec(volume, node);
            spare_files(volume, &nodes);
            most = max_u64(most, disk_states(volume->disk, world_now(node->world)));
        }
    }
    return most;
}
