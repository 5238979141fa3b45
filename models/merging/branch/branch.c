/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Model `branch`: an eventually consistent store without consensus. Each node has a git repository
 * on its own disk (models/merging/objects) and serves requests from it, even when other nodes are
 * unreachable. Waiting requests share a commit. The only messages are push and pull. Incoming
 * commits are merged value by value, according to the value type (models/merging/merge). The design
 * is Irmin's (Farinier, Gazagnaire and Madhavapeddy, "Mergeable persistent data structures", 2015).
 *
 * With `topology: all`, each node pulls from a random peer every `interval`. With `hub`, all pull
 * from the first node, which pulls back. With `atOnce`, every commit is also pushed immediately,
 * and a hub forwards the commits that it receives. A response never waits for another node.
 *
 * At startup a node reads every object reachable from its head. If a power loss damaged any, the
 * head moves to the newest intact commit, and the next pull fetches the rest from other nodes.
 *
 * GUARANTEES. Once writes stop and all nodes are connected, all have the same head. No update on
 * either side of a partition is dropped, except as the type specifies, and conflicting values are
 * counted. The repository on each disk passes `git fsck --strict`.
 *
 * NOT GUARANTEED. Reads may be stale. An acknowledged update is on one disk, and only as durable as
 * `fsync` and `syncNames` make it; git's default does not sync it at all. The updates that one
 * request makes on a node are merged value by value, so a multi-key transaction is atomic only
 * until it is merged with another. Histories without a common commit are merged as if both had
 * started empty, so a counter counts twice. This happens when a squash removes history that an
 * absent node still needed. */
#include "branch.h"

#include "../../models.h"
#include "../../plant.h"
#include "../../shared/request.h"

#include <stdio.h>

#define JOBS_MAX 256 /* queued messages; more are dropped and later resent */

static const struct sq_option options[OPTION_COUNT] = {
    [OPTION_TYPE] = {"type", SQ_OPTION_TEXT, "register", NULL,
                     "data type of the values, which determines how concurrent updates merge. With "
                     "`tree`, each key gets its own data type from its first update. For example, "
                     "an increment makes the key a counter. The setting `tree` also stores the "
                     "keys in groups of 10, with one git blob per group"},
    BRANCH_OPTIONS,
};

enum job_kind { JOB_MESSAGE, JOB_INTERVAL, JOB_CHECKOUT, JOB_SQUASH, JOB_COLLECT, JOB_CONTENT };

struct job {
    struct job *next;
    enum job_kind kind;
    uint32_t peer;
    int64_t value;
    size_t size;
    uint8_t data[];
};

struct node {
    struct branch branch;
    struct branch_update *first_update;
    struct branch_update *last_update;
    uint32_t updates;
    struct job *first_job;
    struct job *last_job;
    uint32_t jobs;
    sq_fiber worker;
};

/* ------------------------------------------------------------------------------------------- head
 */

static enum sq_status adopt(struct branch *branch, const struct object_name *head)
{
    struct sq_env *env = branch->env;
    struct commit commit;
    uint64_t digest;
    enum sq_status status = commit_get(branch->repository, head, &commit);
    if (status == SQ_OK && branch->content->follow != NULL) {
        status = branch->content->follow(branch, head);
    }
    if (status == SQ_OK) {
        branch->head = *head;
        branch->tree = commit.tree;
        branch->generation = commit.generation;
        memcpy(&digest, commit.tree.bytes, sizeof(digest));
        env->trace->see(env, SQ_SEE_STATE, commit.generation, digest, 0, NULL);
        env->trace->see(env, SQ_SEE_GAUGE, commit.generation, 0, 0, "branch.generation");
    }
    return status;
}

enum sq_status branch_advance(struct branch *branch, const struct object_name *commit)
{
    enum sq_status status =
        repository_swap(branch->repository, REPOSITORY_MAIN, &branch->head, commit);
    return status == SQ_OK ? adopt(branch, commit) : status;
}

enum sq_status branch_commit(struct branch *branch, const struct object_name *tree,
                             const char *message)
{
    struct commit commit = commit_after(branch->env, &branch->head, branch->generation);
    struct object_name name;
    commit.tree = *tree;
    snprintf(commit.message, sizeof(commit.message), "%s", message);
    enum sq_status status = commit_put(branch->repository, &commit, &name);
    if (status == SQ_OK) {
        status = branch_advance(branch, &name);
    }
    branch_count(branch, "branch.commits", status == SQ_OK);
    return status;
}

static enum sq_status write_first(struct branch *branch)
{
    struct commit commit;
    struct object_name name;
    enum sq_status status = commit_put_first(branch->repository, &commit, &name);
    return status == SQ_OK ? branch_advance(branch, &name) : status;
}

/* ---------------------------------------------------------------------------------------- signals
 */

/* The content of `back` generations ago becomes the newest commit. */
static void checkout(struct branch *branch, int64_t back)
{
    struct commit commit;
    struct object_name at = branch->head;
    char hex[OBJECT_HEX_SIZE];
    char message[COMMIT_TEXT_MAX];
    enum sq_status status = commit_get(branch->repository, &at, &commit);
    while (status == SQ_OK && commit.parent_count > 0 &&
           commit.generation + (uint64_t)back > branch->generation) {
        struct commit parents[COMMIT_PARENTS_MAX] = {0};
        for (uint32_t i = 0; status == SQ_OK && i < commit.parent_count; i++) {
            status = commit_get(branch->repository, &commit.parents[i], &parents[i]);
        }
        uint32_t latest = parents[1].generation > parents[0].generation ? 1 : 0;
        at = commit.parents[latest];
        commit = parents[latest];
    }
    object_name_print(&at, hex);
    snprintf(message, sizeof(message), "checkout %s", hex);
    if (status == SQ_OK) {
        branch_commit(branch, &commit.tree, message);
    }
}

/* ------------------------------------------------------------------------------------ the worker
 */

static bool is_hub(const struct branch *branch)
{
    return branch_number(branch, OPTION_TOPOLOGY) == TOPOLOGY_HUB &&
           branch->env->self == branch->env->group_first;
}

static void push_all(struct branch *branch)
{
    struct sq_env *env = branch->env;
    bool has_hub = branch_number(branch, OPTION_TOPOLOGY) == TOPOLOGY_HUB && !is_hub(branch);
    for (uint32_t peer = 0; peer < (has_hub ? 1 : env->group_size); peer++) {
        if (env->group_first + peer != env->self) {
            exchange_push(branch, peer);
        }
    }
}

static void pull_one(struct branch *branch)
{
    struct sq_env *env = branch->env;
    uint32_t self = env->self - env->group_first;
    uint32_t peer = 0;
    if (env->group_size < 2 || is_hub(branch)) {
        return;
    }
    if (branch_number(branch, OPTION_TOPOLOGY) == TOPOLOGY_ALL) {
        peer = (uint32_t)env->rand->below(env, env->group_size - 1);
        peer += peer >= self;
    }
    exchange_pull(branch, peer);
}

static void work_off(struct branch *branch, const struct job *job)
{
    switch (job->kind) {
    case JOB_MESSAGE:
        if (exchange_receive(branch, job->peer, job->data, job->size) &&
            branch_number(branch, OPTION_AT_ONCE) != 0 && is_hub(branch)) {
            push_all(branch);
        }
        break;
    case JOB_INTERVAL:
        squash_note_round(branch);
        pull_one(branch);
        break;
    case JOB_CHECKOUT:
        checkout(branch, job->value);
        break;
    case JOB_SQUASH:
        squash_history(branch, job->value);
        break;
    case JOB_COLLECT:
        squash_collect(branch);
        break;
    case JOB_CONTENT:
        branch->content->work(branch, job->value);
        break;
    }
}

/* Removes the updates of the next commit from the queue. */
static struct branch_update *take_updates(struct node *node)
{
    struct branch_update *taken = node->first_update;
    struct branch_update *end = taken;
    int64_t count = 1;
    while (end->next != NULL && count < branch_number(&node->branch, OPTION_BATCH)) {
        end = end->next;
        count++;
    }
    node->first_update = end->next;
    end->next = NULL;
    node->updates -= (uint32_t)count;
    return taken;
}

static void work(struct sq_env *env, void *argument)
{
    struct node *node = argument;
    for (;;) {
        if (node->first_job == NULL && node->first_update == NULL) {
            env->fiber->park(env);
        }
        struct job *job = node->first_job;
        if (job != NULL) {
            node->first_job = job->next;
            node->jobs--;
            work_off(&node->branch, job);
            env->mem->free(env, job);
        }
        if (node->first_update != NULL) {
            node->branch.content->commit(&node->branch, take_updates(node));
            if (branch_number(&node->branch, OPTION_AT_ONCE) != 0) {
                push_all(&node->branch);
            }
        }
    }
}

static void add_job(struct node *node, const struct job *job, const void *data)
{
    struct sq_env *env = node->branch.env;
    struct job *added = env->mem->alloc(env, sizeof(*added) + job->size);
    *added = *job;
    if (job->size > 0) {
        memcpy(added->data, data, job->size);
    }
    if (node->first_job == NULL) {
        node->first_job = added;
    } else {
        node->last_job->next = added;
    }
    node->last_job = added;
    node->jobs++;
    env->fiber->unpark(env, node->worker);
}

/* ------------------------------------------------------------------------------ model callbacks */

void branch_request(struct sq_env *env, const struct sq_request *request)
{
    struct node *node = env->state;
    struct sq_kv_request kv;
    enum sq_status refusal = SQ_OK;
    if (!request_decode(request->data, request->size, &kv)) {
        refusal = SQ_E_MALFORMED;
    } else if (request_only_looks(&kv, (const char *)request->data + sizeof(kv))) {
        node->branch.content->read(&node->branch, request);
        return;
    } else if (node->updates >= branch_number(&node->branch, OPTION_QUEUE_LIMIT)) {
        refusal = SQ_E_OVERLOADED;
    }
    if (refusal != SQ_OK) {
        env->call->reply(env, request->reply_to, refusal, SQ_NODE_NONE, NULL, 0);
        return;
    }
    struct branch_update *update = env->mem->alloc(env, sizeof(*update) + kv.padding);
    *update = (struct branch_update){.to = request->reply_to, .request = kv};
    memcpy(update->steps, (const char *)request->data + sizeof(kv), kv.padding);
    if (node->first_update == NULL) {
        node->first_update = update;
    } else {
        node->last_update->next = update;
    }
    node->last_update = update;
    node->updates++;
    env->fiber->unpark(env, node->worker);
}

/* Is a response to the same node already queued? It will carry the latest state. */
static bool is_repeated(const struct node *node, uint32_t peer, const void *data, size_t size)
{
    const struct job *job = exchange_is_pull(data, size) ? node->first_job : NULL;
    while (job != NULL && (job->kind != JOB_MESSAGE || job->peer != peer ||
                           !exchange_is_pull(job->data, job->size))) {
        job = job->next;
    }
    return job != NULL;
}

void branch_deliver(struct sq_env *env, sq_node from, const void *data, size_t size)
{
    struct node *node = env->state;
    if (from >= env->group_first && from - env->group_first < env->group_size &&
        node->jobs < JOBS_MAX && !is_repeated(node, from - env->group_first, data, size)) {
        add_job(node,
                &(struct job){.kind = JOB_MESSAGE, .peer = from - env->group_first, .size = size},
                data);
    }
}

void branch_timer(struct sq_env *env, uint64_t tag)
{
    struct node *node = env->state;
    add_job(node, &(struct job){.kind = JOB_INTERVAL}, NULL);
    env->clock->start(env, branch_number(&node->branch, OPTION_INTERVAL), tag);
}

void branch_post(struct branch *branch, int64_t value)
{
    add_job(branch->env->state, &(struct job){.kind = JOB_CONTENT, .value = value}, NULL);
}

static const struct sq_signal signals[] = {
    {"checkout",
     "creates a new commit that restores the data of an earlier commit. The fault's `value` is the "
     "number of commits to go back",
     NULL, NULL},
    BRANCH_SIGNALS,
};

void branch_signal(struct sq_env *env, const char *name, int64_t value)
{
    struct node *node = env->state;
    for (uint32_t i = 0; i < sizeof(signals) / sizeof(signals[0]); i++) {
        if (strcmp(signals[i].name, name) == 0) {
            add_job(node, &(struct job){.kind = (enum job_kind)(JOB_CHECKOUT + i), .value = value},
                    NULL);
        }
    }
}

/* ------------------------------------------------------------------------------------------- boot
 */

static uint32_t fsync_of(const struct branch *branch)
{
    static const uint32_t bits[] = {
        0, /* default */
        0, /* none */
        REPOSITORY_FSYNC_LOOSE_OBJECT,
        REPOSITORY_FSYNC_REFERENCE,
        REPOSITORY_FSYNC_LOOSE_OBJECT | REPOSITORY_FSYNC_REFERENCE, /* committed */
        REPOSITORY_FSYNC_LOOSE_OBJECT | REPOSITORY_FSYNC_REFERENCE, /* all */
    };
    return bits[branch_number(branch, OPTION_FSYNC)] &
           ~(PLANTED(branch->env, OBJECT_NOT_SYNCED) ? REPOSITORY_FSYNC_LOOSE_OBJECT : 0U);
}

static enum sq_status recover(struct branch *branch)
{
    struct history_recovery recovery;
    enum sq_status status = history_recover(branch->repository, REPOSITORY_MAIN, &recovery);
    if (status != SQ_OK) {
        return status;
    }
    branch_count(branch, "branch.replaced-heads", recovery.is_replaced);
    return object_name_is_none(&recovery.tip) ? write_first(branch) : adopt(branch, &recovery.tip);
}

enum sq_status branch_boot(struct sq_env *env, const struct branch_content *content, void *store,
                           const struct merge_type *type)
{
    struct node *node = env->mem->alloc(env, sizeof(*node));
    *node = (struct node){
        .branch = {.env = env, .content = content, .store = store, .joiner.type = type}};
    env->state = node;
    struct branch *branch = &node->branch;
    branch->peers = env->mem->alloc(env, env->group_size * sizeof(*branch->peers));
    memset(branch->peers, 0, env->group_size * sizeof(*branch->peers));
    uint32_t cached = 1;
    while (cached < branch_number(branch, OPTION_CACHED_OBJECTS)) {
        cached *= 2;
    }
    const struct repository_options repository = {
        .fsync = fsync_of(branch),
        .syncs_names = branch_number(branch, OPTION_SYNC_NAMES) != 0,
        .cached_count = cached,
    };
    enum sq_status status = repository_open(env, &repository, &branch->repository);
    branch->joiner.repository = branch->repository;
    if (status == SQ_OK) {
        status = recover(branch);
    }
    if (status != SQ_OK) {
        return status;
    }
    env->trace->see(env, SQ_SEE_RECOVERED, branch->generation, 0, 0, NULL);
    node->worker = env->fiber->spawn(env, work, node);
    uint64_t interval = (uint64_t)branch_number(branch, OPTION_INTERVAL);
    env->clock->start(env, (sq_time)env->rand->below(env, interval), 0);
    return SQ_OK;
}

static enum sq_status boot(struct sq_env *env)
{
    static const struct branch_content values = {.commit = batch_commit, .read = batch_read};
    const char *name = env->options[OPTION_TYPE].text;
    const struct merge_type *type = merge_type_find(name);
    if (type == NULL) {
        env->trace->log(env, "branch: there is no type '%s'", name);
        return SQ_E_INVALID;
    }
    return branch_boot(env, &values, NULL, type);
}

static const struct sq_name names[] = {
    BRANCH_NAMES,
    {SQ_NAME_COUNTER, "branch.conflicts", "values with conflicting updates in a merge"},
    MERGE_LAWS_NAME,
};

const struct sq_model model_branch = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "branch",
    .version = "1",
    .description =
        "An eventually consistent store with a git repository on each node. Nodes serve requests "
        "locally, exchange commits by push and pull, and merge concurrent updates according to "
        "each value's data type. Replicas converge once writes stop and all nodes are connected, "
        "and clients that stay on one node get causal consistency. Reads can be stale, a retry can "
        "be applied twice, and acknowledged writes survive a power loss only with `fsync: "
        "committed` and `syncNames: true`.",
    .options = options,
    .option_count = OPTION_COUNT,
    .boot = boot,
    .deliver = branch_deliver,
    .request = branch_request,
    .timer = branch_timer,
    .signal = branch_signal,
    .signals = signals,
    .signal_count = sizeof(signals) / sizeof(signals[0]),
    .roles = 1 << SQ_ROLE_NONE,
    .names = names,
    .name_count = sizeof(names) / sizeof(names[0]),
    .steps = REQUEST_STEPS,
    .describe = exchange_describe,
    .fault_model = "{mayLoseWrites: true}",
};
