/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Squashing frees space: commits older than a given generation lose their parents, and objects
 * unreachable from the head are removed. Commit hashes do not change, so each node can squash
 * independently at any time.
 *
 * A merge needs the nearest common ancestor. For an absent node, that is its head when it left, so
 * `squash: known` keeps history back to there. After a criss-cross there are several such
 * ancestors, whose own common ancestor is a few pull rounds older. So the limit is the generation
 * that all nodes were known to have at that earlier round. */
#include "branch.h"

void squash_hear(struct branch *branch, uint32_t peer, const struct object_name *head)
{
    struct commit commit;
    if (commit_get(branch->repository, head, &commit) == SQ_OK) {
        branch->peers[peer].reached = commit.generation;
    }
}

/* Returns the generation that every node is known to have. It is 0 until all nodes have responded
 * since the start. With a hub, the other nodes consider only the hub. */
static uint64_t known_to_all(const struct branch *branch)
{
    const struct sq_env *env = branch->env;
    const bool has_hub = branch_number(branch, OPTION_TOPOLOGY) == TOPOLOGY_HUB;
    const uint32_t self = env->self - env->group_first;
    const uint32_t count = has_hub && self != 0 ? 1 : env->group_size;
    uint64_t least = branch->generation;
    for (uint32_t peer = 0; peer < count; peer++) {
        if (peer != self && branch->peers[peer].reached < least) {
            least = branch->peers[peer].reached;
        }
    }
    return least;
}

void squash_note_round(struct branch *branch)
{
    branch->known[branch->rounds++ % SQUASH_ROUNDS] = known_to_all(branch);
}

/* Returns the lowest known generation of the last rounds. */
static uint64_t known_for_long(const struct branch *branch)
{
    uint64_t least = branch->generation;
    for (uint32_t i = 0; i < SQUASH_ROUNDS; i++) {
        least = branch->known[i] < least ? branch->known[i] : least;
    }
    return least;
}

static void tell(const struct branch *branch, uint32_t removed)
{
    struct sq_env *env = branch->env;
    const uint64_t bytes = repository_size(branch->repository);
    branch_count(branch, "branch.collected", removed);
    env->trace->see(env, SQ_SEE_GAUGE, bytes, 0, 0, "branch.kept-bytes");
}

void squash_collect(struct branch *branch)
{
    uint32_t removed = 0;
    history_collect(branch->repository, &branch->head, 1, &removed);
    tell(branch, removed);
}

void squash_history(struct branch *branch, int64_t kept)
{
    const bool is_careful = branch_number(branch, OPTION_SQUASH) == SQUASH_KNOWN;
    const uint64_t end = is_careful ? known_for_long(branch) : branch->generation;
    uint32_t removed = 0;
    if (end > (uint64_t)kept) {
        history_squash(branch->repository, &branch->head, end - (uint64_t)kept, &removed);
    }
    tell(branch, removed);
}
