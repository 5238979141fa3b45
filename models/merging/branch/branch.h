/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Internal interface of model `branch`: the node state, its head, and the functions that move the
 * head. All writes to the repository run on one fiber. Reads run on the main fiber. */
#ifndef SQUALL_MODELS_BRANCH_BRANCH_H
#define SQUALL_MODELS_BRANCH_BRANCH_H

#include "join.h"

#define SQUASH_ROUNDS 10

enum branch_option {
    OPTION_TYPE,
    OPTION_TOPOLOGY,
    OPTION_INTERVAL,
    OPTION_AT_ONCE,
    OPTION_BATCH,
    OPTION_QUEUE_LIMIT,
    OPTION_FSYNC,
    OPTION_SYNC_NAMES,
    OPTION_CACHED_OBJECTS,
    OPTION_SQUASH,
    OPTION_COUNT,
};

/* Options common to all models built on `branch`. Each model defines its own first option. */
#define BRANCH_OPTIONS                                                                             \
    [OPTION_TOPOLOGY] =                                                                            \
        {"topology", SQ_OPTION_CHOICE, "all", "all|hub",                                           \
         "which nodes exchange and merge commits: any pair (all), or each node with the first "    \
         "node (hub)"},                                                                            \
    [OPTION_INTERVAL] = {"interval", SQ_OPTION_DURATION, "1s", "1us..1d",                          \
                         "time between two git pulls by the same node"},                           \
    [OPTION_AT_ONCE] = {"atOnce", SQ_OPTION_BOOLEAN, "false", NULL,                                \
                        "push each commit to other nodes as soon as it is created, in addition "   \
                        "to the periodic pulls"},                                                  \
    [OPTION_BATCH] = {"batch", SQ_OPTION_COUNT, "64", "1..65536",                                  \
                      "maximum number of queued requests per commit"},                             \
    [OPTION_QUEUE_LIMIT] =                                                                         \
        {"queueLimit", SQ_OPTION_COUNT, "10000", NULL,                                             \
         "maximum number of queued updates. Further updates are rejected as overloaded"},          \
    [OPTION_FSYNC] = {"fsync", SQ_OPTION_CHOICE, "default",                                        \
                      "default|none|loose-object|reference|committed|all",                         \
                      "value of git's `core.fsync` setting. With `default`, git syncs neither "    \
                      "object files nor refs, and with `committed` it syncs both"},                \
    [OPTION_SYNC_NAMES] =                                                                          \
        {"syncNames", SQ_OPTION_BOOLEAN, "false", NULL,                                            \
         "fsync the repository's directories before and after updating a git ref, so that new "    \
         "file names survive a power loss. Real git never does this"},                             \
    [OPTION_CACHED_OBJECTS] = {"cachedObjects", SQ_OPTION_COUNT, "4096", "1..1048576",             \
                               "number of git objects that each node caches in memory"},           \
    [OPTION_SQUASH] = {                                                                            \
        "squash", SQ_OPTION_CHOICE, "known", "known|any",                                          \
        "which old commits a fault with `signal: squash` may remove from a node's git "            \
        "repository. With `known`, the node removes a commit only if it has known, for its last "  \
        "10 pulls, that all nodes have that commit. With `any`, the node may also remove a "       \
        "commit that a later merge with a disconnected peer needs as its common ancestor. That "   \
        "merge then treats all data as new, so a counter increment that both nodes had applied "   \
        "counts twice"}

#define BRANCH_SIGNALS                                                                             \
    {"squash",                                                                                     \
     "removes old commits from the node's git repository, as in a shallow clone. The fault's "     \
     "`value` is the depth of history to keep, in commits before the newest one",                  \
     NULL, NULL},                                                                                  \
    {                                                                                              \
        "collect",                                                                                 \
            "garbage-collects objects that are unreachable from the node's newest "                \
            "commit",                                                                              \
            NULL, NULL                                                                             \
    }

#define BRANCH_FLAW(code, name, description) {SQ_NAME_PROBE, name, description},
#define BRANCH_NAMES                                                                               \
    {SQ_NAME_GAUGE, "branch.generation",                                                           \
     "length of the longest path from the first commit to the newest commit"},                     \
        {SQ_NAME_GAUGE, "branch.kept-bytes",                                                       \
         "size of a node's git repository after the node removes old commits or unreachable "      \
         "objects, in bytes"},                                                                     \
        {SQ_NAME_COUNTER, "branch.commits", "commits created for requests"},                       \
        {SQ_NAME_COUNTER, "branch.merges",                                                         \
         "number of merges of two git branches. If several nodes create the same merge, each "     \
         "counts it"},                                                                             \
        {SQ_NAME_COUNTER, "branch.unrelated",                                                      \
         "number of merges of two git histories that found no common ancestor commit, for "        \
         "example because old commits had been removed"},                                          \
        {SQ_NAME_COUNTER, "branch.sent-bytes", "bytes sent to other nodes"},                       \
        {SQ_NAME_COUNTER, "branch.collected", "unreachable objects that were removed"},            \
        {SQ_NAME_COUNTER, "branch.replaced-heads",                                                 \
         "branch heads (newest commits) that were replaced because a power loss left their data "  \
         "incomplete"},                                                                            \
        HISTORY_FLAW_MAP(BRANCH_FLAW){                                                             \
            SQ_NAME_PROBE, "branch.approximated",                                                  \
            "a git merge used an older common ancestor as its base, because finding the exact "    \
            "base exceeded a recursion limit. This happens after a long series of criss-cross "    \
            "merges, in which two nodes merge each other's commits at the same time"},             \
        {SQ_NAME_PROBE, "branch.criss-cross",                                                      \
         "two git branches had several merge bases (a criss-cross merge)"}

enum branch_topology { TOPOLOGY_ALL, TOPOLOGY_HUB };
enum branch_squash { SQUASH_KNOWN, SQUASH_ANY };

/* A request that waits for its commit. */
struct branch_update {
    struct branch_update *next;
    struct sq_reply_to to;
    struct sq_kv_request request;
    uint8_t steps[]; /* request.padding bytes */
};

struct branch;

/* Callbacks that define the content of commits: key-value data (batch.c), or another model's. */
struct branch_content {
    /* Applies the requests in one commit and responds to them. */
    void (*commit)(struct branch *branch, struct branch_update *updates);
    /* Serves a read-only request, on the main fiber. */
    void (*read)(struct branch *branch, const struct sq_request *request);
    /* Called before the head moves to `head`. branch->head is still the previous head, or none at
     * startup. May be NULL. */
    enum sq_status (*follow)(struct branch *branch, const struct object_name *head);
    /* Runs work queued by branch_post. May be NULL if branch_post is never called. */
    void (*work)(struct branch *branch, int64_t value);
};

/* This node's knowledge of another node of the group. */
struct branch_peer {
    struct object_name received; /* last head received from the peer */
    struct object_name sent;     /* last head sent to the peer */
    uint64_t reached;            /* generation of the last head that the peer is known to have */
    sq_time sent_at;
    sq_time asked_back_at;
    sq_time asked_again_at;
};

struct branch {
    struct sq_env *env;
    const struct branch_content *content;
    void *store; /* private data of `content` */
    struct repository *repository;
    struct joiner joiner;
    struct object_name head;
    struct object_name tree; /* the head's tree, which reads use */
    uint64_t generation;
    struct branch_peer *peers;     /* by index in the group */
    uint64_t known[SQUASH_ROUNDS]; /* for recent rounds, the generation known to be on all nodes */
    uint32_t rounds;
};

static inline int64_t branch_number(const struct branch *branch, enum branch_option option)
{
    return branch->env->options[option].number;
}

static inline void branch_count(const struct branch *branch, const char *counter, uint64_t more)
{
    if (more > 0) {
        branch->env->trace->see(branch->env, SQ_SEE_COUNTER, more, 0, 0, counter);
    }
}

/* Boot and event handlers for models built on `branch`. env->state is the struct branch. */
enum sq_status branch_boot(struct sq_env *env, const struct branch_content *content, void *store,
                           const struct merge_type *type);
void branch_request(struct sq_env *env, const struct sq_request *request);
void branch_deliver(struct sq_env *env, sq_node from, const void *data, size_t size);
void branch_timer(struct sq_env *env, uint64_t tag);
void branch_signal(struct sq_env *env, const char *name, int64_t value);
/* Makes the writer fiber call content->work. */
void branch_post(struct branch *branch, int64_t value);

/* Moves the head. */
enum sq_status branch_advance(struct branch *branch, const struct object_name *commit);
/* Creates a commit with this tree on top of the head, and moves the head to it. */
enum sq_status branch_commit(struct branch *branch, const struct object_name *tree,
                             const char *message);

/* batch.c */

/* Applies the requests in one commit and responds to them. */
void batch_commit(struct branch *branch, struct branch_update *updates);
/* Serves a read-only request from the head. */
void batch_read(struct branch *branch, const struct sq_request *request);

/* exchange.c: the messages between nodes */

/* Asks a peer for the commits that this node lacks. */
void exchange_pull(struct branch *branch, uint32_t peer);
/* Sends the head to a peer that is not known to have it. */
void exchange_push(struct branch *branch, uint32_t peer);
/* Handles a message from a peer. True: the head moved. */
bool exchange_receive(struct branch *branch, uint32_t peer, const void *data, size_t size);
/* Is the message a pull, which carries no objects? */
bool exchange_is_pull(const void *data, size_t size);
void exchange_describe(const void *data, size_t size, char *text, size_t room);

/* squash.c */

/* Starts a pull round: records the generation that all nodes are known to have. */
void squash_note_round(struct branch *branch);
/* Records that a peer has this commit, which this node also has. */
void squash_hear(struct branch *branch, uint32_t peer, const struct object_name *head);
/* Truncates the history `kept` generations back, and removes objects unreachable from the head. */
void squash_history(struct branch *branch, int64_t kept);
/* Removes objects unreachable from the head. */
void squash_collect(struct branch *branch);

#endif
