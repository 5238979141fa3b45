/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Push and pull. A pull describes the sender's history, and the response is a push of the missing
 * objects. A push lists its prerequisite commits; a receiver that lacks them pulls again. So a lost
 * message costs one round trip, and no state about peers has to be reliable.
 *
 * Objects sent less than one interval ago count as received. After a partition, TCP delivers all
 * the queued pulls, and sending the whole backlog for each would take longer than the time between
 * pulls. */
#include "branch.h"

#include "../../plant.h"

#include <stdio.h>

#define HEADS_MAX 64 /* other nodes' heads in a pull */

enum kind {
    PULL = 1,
    PULL_BACK = 2,  /* reply to a pull, which must not cause another pull */
    PULL_AGAIN = 3, /* the sender lacks a push's prerequisites */
    PUSH = 4,
    PULL_ALL = 5, /* the sender has squashed a push's prerequisites */
};

#define CUT 16 /* flag in the kind of a commit whose parents the sender lacks */

/* Followed by `commit_count` names, and `object_count` times kind, size and bytes of an object. */
struct header {
    uint32_t kind;
    uint32_t commit_count; /* PULL: commits that the sender has; PUSH: prerequisites */
    uint32_t object_count;
    uint32_t is_complete;    /* PULL: the commits reach back to the first commit */
    struct object_name head; /* the sender's head */
};

static void send(struct branch *branch, uint32_t peer, const struct object *message)
{
    struct sq_env *env = branch->env;
    const struct sq_buffer buffer = {message->data, message->size};
    env->net->send(env, env->group_first + peer, &buffer, 1);
    branch_count(branch, "branch.sent-bytes", message->size);
}

/* Adds a commit that this node has, unless it has been dropped since. */
static void add_have(const struct branch *branch, struct object_set *haves,
                     const struct object_name *commit)
{
    if (!object_name_is_none(commit) && repository_has(branch->repository, commit)) {
        object_set_add(branch->env, haves, commit);
    }
}

/* The heads received from other nodes best describe the common history. A node that pulls back
 * wants every commit. */
static void pull(struct branch *branch, uint32_t peer, enum kind kind)
{
    struct sq_env *env = branch->env;
    struct object message = {0};
    struct object_set haves = {0};
    struct header header = {.kind = kind, .head = branch->head};
    enum sq_status status = SQ_OK;
    if (kind != PULL_ALL) {
        object_set_add(env, &haves, &branch->head);
        add_have(branch, &haves, &branch->peers[peer].sent);
    }
    const uint32_t first = env->group_size > HEADS_MAX ? peer : 0;
    for (uint32_t i = 0; kind != PULL_ALL && i < env->group_size && i < HEADS_MAX; i++) {
        add_have(branch, &haves, &branch->peers[(first + i) % env->group_size].received);
    }
    header.is_complete = kind != PULL || object_name_is_none(&branch->peers[peer].received);
    if (header.is_complete && kind != PULL_ALL) {
        status = history_haves(branch->repository, &branch->head, &haves);
    }
    if (status == SQ_OK) {
        header.commit_count = haves.count;
        object_append(env, &message, &header, sizeof(header));
        for (uint32_t i = 0; i < haves.count; i++) {
            object_append(env, &message, &haves.entries[i].name, sizeof(struct object_name));
        }
        send(branch, peer, &message);
    }
    object_set_release(env, &haves);
    object_release(env, &message);
}

/* Pulls at most once per interval. */
static void pull_seldom(struct branch *branch, uint32_t peer, enum kind kind, sq_time *last)
{
    sq_time now = branch->env->clock->monotonic(branch->env);
    if (*last == 0 || now >= *last + branch_number(branch, OPTION_INTERVAL)) {
        *last = now;
        pull(branch, peer, kind);
    }
}

void exchange_pull(struct branch *branch, uint32_t peer)
{
    pull(branch, peer, PULL);
}

/* Sends the head and the objects that are unreachable from `common`. There may be none. */
static void push(struct branch *branch, uint32_t peer, const struct object_set *common)
{
    struct sq_env *env = branch->env;
    struct object message = {0};
    struct object object = {0};
    struct object_set lacking = {0};
    struct header header = {.kind = PUSH, .commit_count = common->count, .head = branch->head};
    struct object_name *commits = env->mem->alloc(env, (common->count + 1) * sizeof(*commits));
    for (uint32_t i = 0; i < common->count; i++) {
        commits[i] = common->entries[i].name;
    }
    enum sq_status status =
        history_lacking(branch->repository, &header.head, commits, common->count, &lacking);
    header.object_count = lacking.count;
    object_append(env, &message, &header, sizeof(header));
    object_append(env, &message, commits, common->count * sizeof(*commits));
    for (uint32_t i = 0; status == SQ_OK && i < lacking.count; i++) {
        const struct object_name *name = &lacking.entries[i].name;
        const bool is_cut = object_set_has(repository_cuts(branch->repository), name);
        status = repository_get(branch->repository, name, &object);
        const uint32_t words[2] = {object.kind | (is_cut ? CUT : 0), (uint32_t)object.size};
        object_append(env, &message, words, sizeof(words));
        object_append(env, &message, object.data, object.size);
    }
    if (status == SQ_OK) {
        env->cpu->charge(env, lacking.count, message.size);
        branch->peers[peer].sent = header.head;
        branch->peers[peer].sent_at = env->clock->monotonic(env);
        send(branch, peer, &message);
    }
    env->mem->free(env, commits);
    object_set_release(env, &lacking);
    object_release(env, &object);
    object_release(env, &message);
}

void exchange_push(struct branch *branch, uint32_t peer)
{
    struct object_set common = {0};
    add_have(branch, &common, &branch->peers[peer].received);
    add_have(branch, &common, &branch->peers[peer].sent);
    if (common.count == 0) {
        pull(branch, peer, PULL); /* the response lists the peer's commits */
    } else if (!object_set_has(&common, &branch->head)) {
        push(branch, peer, &common);
    }
    object_set_release(branch->env, &common);
}

/* ------------------------------------------------------------------------------------- receiving
 */

/* Handles a pull, which lists the peer's commits. */
static void on_pull(struct branch *branch, uint32_t peer, const struct header *header,
                    const struct object_name *commits)
{
    struct object_set common = {0};
    sq_time now = branch->env->clock->monotonic(branch->env);
    if (repository_has(branch->repository, &header->head)) {
        squash_hear(branch, peer, &header->head);
    }
    for (uint32_t i = 0; i < header->commit_count; i++) {
        add_have(branch, &common, &commits[i]);
    }
    bool has_head = object_name_equal(&header->head, &branch->head);
    if (header->kind < PULL_AGAIN && !object_name_is_none(&branch->peers[peer].sent) &&
        now < branch->peers[peer].sent_at + branch_number(branch, OPTION_INTERVAL)) {
        add_have(branch, &common, &branch->peers[peer].sent);
        has_head = has_head || object_name_equal(&branch->peers[peer].sent, &branch->head);
    }
    if (!has_head && (common.count > 0 || header->is_complete)) {
        push(branch, peer, &common);
    }
    if (header->kind == PULL && !repository_has(branch->repository, &header->head)) {
        pull_seldom(branch, peer, PULL_BACK, &branch->peers[peer].asked_back_at);
    }
    object_set_release(branch->env, &common);
}

/* After a squash, this node may lack a new commit's parents. If the sender lacks them too, the
 * history ends there for both. Otherwise this returns false, and the whole history is needed. */
static bool has_ground(struct branch *branch, const struct object *object, bool is_cut)
{
    struct sq_env *env = branch->env;
    const struct object_set *known = repository_cuts(branch->repository);
    struct object_set cuts = {0};
    struct object_name name;
    struct commit commit;
    bool has_parents = true;
    if (!commit_parse(object, &commit)) {
        return false;
    }
    for (uint32_t i = 0; i < commit.parent_count; i++) {
        has_parents = has_parents && repository_has(branch->repository, &commit.parents[i]);
    }
    if (has_parents || !is_cut) {
        return has_parents;
    }
    for (uint32_t i = 0; i < known->count; i++) {
        object_set_add(env, &cuts, &known->entries[i].name);
    }
    repository_name(object, &name);
    object_set_add(env, &cuts, &name);
    const enum sq_status status = repository_cut(branch->repository, &cuts);
    object_set_release(env, &cuts);
    return status == SQ_OK;
}

/* Writes the objects of a push. On failure it reports which pull to send instead. */
static bool unpack(struct branch *branch, uint32_t count, const uint8_t *at, size_t left,
                   enum kind *otherwise)
{
    *otherwise = PULL_AGAIN;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t words[2];
        struct object_name name;
        if (left < sizeof(words)) {
            return false;
        }
        memcpy(words, at, sizeof(words));
        at += sizeof(words);
        left -= sizeof(words);
        const uint32_t kind = words[0] & ~(uint32_t)CUT;
        if (words[1] > left || kind < OBJECT_COMMIT || kind > OBJECT_BLOB) {
            return false;
        }
        const struct object object = {
            .kind = (enum object_kind)kind, .size = words[1], .data = (uint8_t *)(uintptr_t)at};
        if (kind == OBJECT_COMMIT && !has_ground(branch, &object, words[0] != kind)) {
            *otherwise = PULL_ALL;
            return false;
        }
        if (repository_put(branch->repository, &object, &name) != SQ_OK) {
            return false;
        }
        at += words[1];
        left -= words[1];
    }
    return true;
}

static bool merge(struct branch *branch, const struct object_name *commit)
{
    struct sq_env *env = branch->env;
    struct join_result result;
    /* A node without its own commits adopts the received commit. */
    if (branch->generation == 1 || PLANTED(env, PUSH_OVERWRITES)) {
        return branch_advance(branch, commit) == SQ_OK;
    }
    if (join_commits(&branch->joiner, &branch->head, commit, &result) != SQ_OK ||
        object_name_equal(&result.commit, &branch->head) ||
        branch_advance(branch, &result.commit) != SQ_OK) {
        return false;
    }
    if (!result.is_old) {
        branch_count(branch, "branch.merges", 1);
        branch_count(branch, "branch.conflicts", result.conflicts);
        branch_count(branch, "branch.unrelated", result.unrelated);
        if (result.ancestors > 1) {
            env->trace->sometimes(env, "branch.criss-cross");
        }
        if (result.is_approximation) {
            env->trace->sometimes(env, "branch.approximated");
        }
    }
    return true;
}

bool exchange_receive(struct branch *branch, uint32_t peer, const void *data, size_t size)
{
    struct sq_env *env = branch->env;
    struct header header;
    if (size < sizeof(header)) {
        return false;
    }
    memcpy(&header, data, sizeof(header));
    const uint8_t *at = (const uint8_t *)data + sizeof(header);
    size_t left = size - sizeof(header);
    size_t commits_size = header.commit_count * sizeof(struct object_name);
    if (left < commits_size) {
        return false;
    }
    const struct object_name *commits = (const struct object_name *)at;
    if (header.kind != PUSH) {
        on_pull(branch, peer, &header, commits);
        return false;
    }
    enum kind otherwise = PULL_AGAIN;
    bool has_all = true;
    for (uint32_t i = 0; i < header.commit_count; i++) {
        has_all = has_all && repository_has(branch->repository, &commits[i]);
    }
    env->cpu->charge(env, header.object_count, size);
    if (!has_all ||
        !unpack(branch, header.object_count, at + commits_size, left - commits_size, &otherwise)) {
        pull_seldom(branch, peer, otherwise, &branch->peers[peer].asked_again_at);
        return false;
    }
    branch->peers[peer].received = header.head;
    squash_hear(branch, peer, &header.head);
    return merge(branch, &header.head);
}

bool exchange_is_pull(const void *data, size_t size)
{
    struct header header = {0};
    memcpy(&header, data, size < sizeof(header) ? 0 : sizeof(header));
    return header.kind != PUSH;
}

void exchange_describe(const void *data, size_t size, char *text, size_t room)
{
    struct header header;
    char hex[OBJECT_HEX_SIZE];
    if (size < sizeof(header)) {
        return;
    }
    memcpy(&header, data, sizeof(header));
    object_name_print(&header.head, hex);
    if (header.kind == PUSH) {
        snprintf(text, room, "Push, head %.7s, %u objects", hex, header.object_count);
    } else {
        snprintf(text, room, "Pull, head %.7s, %u commits", hex, header.commit_count);
    }
}
