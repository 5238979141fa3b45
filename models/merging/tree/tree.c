/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Model `tree`: a configuration tree with transactions and watches, like Xen's xenstored on Irmin
 * (Scott, "Using Irmin to add fault-tolerance to the Xenstore database", 2014).
 *
 * The first node is the store, with a git repository on its disk. A request is a transaction, whose
 * client takes `stepTime` between steps. It sees the revision that was newest when it began, plus
 * its own changes. If others commit first, `strategy` (with Irmin's names) decides the outcome:
 * `set` overwrites the whole tree with the transaction's version, `test-and-set` aborts it, and
 * `merge` keeps the changes of both unless they affect the same value. A single-step request is
 * never rejected.
 *
 * Every other node is a domain that watches its own part of the tree (watches.c).
 *
 * GUARANTEES. An acknowledged transaction is durable. `merge` provides snapshot isolation, and
 * `test-and-set` provides serializability. Each committed change below a watched path is delivered
 * to the watcher at least once, whichever node crashes. If a value changed several times since the
 * last event, the newest value is delivered.
 *
 * NOT GUARANTEED. A retried transaction is a new transaction. `set` loses concurrent writes. A
 * value created and deleted between two events is not reported. Old revisions are never removed. */
#include "tree.h"

#include "../../models.h"
#include "../../shared/request.h"

#define CACHED 4096 /* objects */

static const struct sq_option options[TREE_OPTION_COUNT] = {
    [TREE_STRATEGY] = {"strategy", SQ_OPTION_CHOICE, "merge", "set|test-and-set|merge",
                       "how a transaction commits if other transactions have committed since it "
                       "began. With `set`, the transaction overwrites the whole store, so the "
                       "other transactions' changes are lost. With `test-and-set`, the transaction "
                       "aborts. With `merge`, the changes are combined, but the transaction aborts "
                       "with `txn-conflict` if another transaction changed the same value"},
    [TREE_TYPE] = {"type", SQ_OPTION_TEXT, "tree", NULL,
                   "data type of the values, such as `register` or `counter`, which determines how "
                   "concurrent updates merge. The special setting `tree` lets each key get its own "
                   "data type from its first update. For example, an increment makes the key a "
                   "counter"},
    [TREE_MERGE_VALUES] = {"mergeValues", SQ_OPTION_BOOLEAN, "false", NULL,
                           "whether concurrent transactions that change the same value can both "
                           "commit if their changes are compatible, such as two increments of a "
                           "counter. With false, the later transaction aborts. This option needs "
                           "`strategy: merge`"},
    [TREE_STEP_TIME] = {"stepTime", SQ_OPTION_DURATION, "1ms", NULL,
                        "time that a client waits between two operations of an open transaction"},
    [TREE_OPEN_MAX] =
        {"openMax", SQ_OPTION_COUNT, "1000", NULL,
         "maximum number of open transactions. Further transactions are rejected as overloaded"},
    [TREE_FSYNC] = {"fsync", SQ_OPTION_BOOLEAN, "true", NULL,
                    "sync all data before responding. With false, data survives a process crash "
                    "but not a power loss, as on a tmpfs"},
    [TREE_KEEP_WATCHES] =
        {"keepWatches", SQ_OPTION_BOOLEAN, "true", NULL,
         "whether subscriptions to changes (watches) are saved on disk. Each saved watch records "
         "the last change that its watcher received. With false, a restart loses all watches"},
    [TREE_INTERVAL] = {"interval", SQ_OPTION_DURATION, "1s", "1ms..1d",
                       "how often the store resends change notifications that a watcher has not "
                       "acknowledged. At the same interval, watchers poll for missed changes, and "
                       "the store saves their progress so that notifications resume after a crash"},
};

/* A node is either the store or a watcher. */
struct node {
    struct store *store;
    struct watcher watcher;
};

void store_adopt(struct store *store, struct revision head)
{
    struct sq_env *env = store->env;
    uint64_t digest;
    memcpy(&digest, head.tree.bytes, sizeof(digest));
    if (head.lost != store->head.lost) {
        env->trace->see(env, SQ_SEE_GAUGE, head.lost, 0, 0, "tree.lost");
    }
    store->head = head;
    env->trace->see(env, SQ_SEE_STATE, head.number, digest, 0, NULL);
    env->trace->see(env, SQ_SEE_GAUGE, head.number, 0, 0, "tree.revision");
}

static void write_all(struct sq_env *env, void *argument)
{
    struct store *store = argument;
    for (;;) {
        if (store->first_ended != NULL) {
            transactions_commit(store);
        }
        watches_serve(store);
        if (store->first_ended == NULL) {
            env->fiber->park(env);
        }
    }
}

/* ----------------------------------------------------------------------------------------- upcalls
 */

static void on_request(struct sq_env *env, const struct sq_request *request)
{
    const struct node *node = env->state;
    struct sq_kv_request kv;
    enum sq_status refusal = SQ_OK;
    if (node->store == NULL) {
        refusal = SQ_E_NOT_LEADER;
    } else if (!request_decode(request->data, request->size, &kv)) {
        refusal = SQ_E_MALFORMED;
    } else if (node->store->open >= tree_option(env, TREE_OPEN_MAX)) {
        refusal = SQ_E_OVERLOADED;
    }
    if (refusal == SQ_OK) {
        transactions_begin(node->store, &kv, (const char *)request->data + sizeof(kv),
                           request->reply_to);
    } else {
        env->call->reply(env, request->reply_to, refusal, env->group_first, NULL, 0);
    }
}

static void on_message(struct sq_env *env, sq_node from, const void *data, size_t size)
{
    struct node *node = env->state;
    const uint32_t member = from - env->group_first;
    if (node->store == NULL) {
        watcher_hear(env, &node->watcher, data, size);
    } else if (member > 0 && member < env->group_size) {
        watches_hear(node->store, member, data, size);
    }
}

/* A watcher without any event polls more often, because the store may not know that it waits. */
static void start_timer(struct sq_env *env)
{
    const struct node *node = env->state;
    const bool is_unheard = node->store == NULL && node->watcher.event == 0;
    env->clock->start(env, tree_option(env, TREE_INTERVAL) / (is_unheard ? 10 : 1), 0);
}

static void on_timer(struct sq_env *env, uint64_t)
{
    struct node *node = env->state;
    if (node->store == NULL) {
        watcher_ask(env, &node->watcher);
    } else {
        node->store->is_late = true;
        env->fiber->unpark(env, node->store->writer);
    }
    start_timer(env);
}

/* ------------------------------------------------------------------------------------------- start
 */

static enum sq_status recover(struct store *store)
{
    static const struct object_name none;
    struct history_recovery recovery;
    struct commit commit;
    struct object_name name;
    enum sq_status status = history_recover(store->repository, REPOSITORY_MAIN, &recovery);
    if (status == SQ_OK) {
        status = commit_put_first(store->repository, &commit, &name);
        store->first = (struct revision){name, commit.tree, commit.generation, 0, 0};
    }
    if (status == SQ_OK && object_name_is_none(&recovery.tip)) {
        recovery.tip = name;
        status = repository_swap(store->repository, REPOSITORY_MAIN, &none, &name);
    }
    if (status == SQ_OK) {
        status = commit_get(store->repository, &recovery.tip, &commit);
    }
    if (status == SQ_OK) {
        store_adopt(store, (struct revision){recovery.tip, commit.tree, commit.generation, 0, 0});
        watches_recover(store);
    }
    return status;
}

static enum sq_status open_store(struct sq_env *env, struct store *store)
{
    const bool is_synced = tree_option(env, TREE_FSYNC) != 0;
    const struct repository_options how = {
        .fsync = is_synced ? REPOSITORY_FSYNC_LOOSE_OBJECT | REPOSITORY_FSYNC_REFERENCE
                           : REPOSITORY_FSYNC_NONE,
        .syncs_names = is_synced,
        .cached_count = CACHED,
    };
    *store = (struct store){.env = env, .type = merge_type_find(env->options[TREE_TYPE].text)};
    if (store->type == NULL) {
        env->trace->log(env, "tree: there is no type '%s'", env->options[TREE_TYPE].text);
        return SQ_E_INVALID;
    }
    enum sq_status status = repository_open(env, &how, &store->repository);
    if (status == SQ_OK) {
        status = recover(store);
    }
    if (status == SQ_OK) {
        env->trace->see(env, SQ_SEE_RECOVERED, store->head.number, 0, 0, NULL);
        store->writer = env->fiber->spawn(env, write_all, store);
    }
    return status;
}

static enum sq_status boot(struct sq_env *env)
{
    struct node *node = env->mem->alloc(env, sizeof(*node));
    enum sq_status status = SQ_OK;
    *node = (struct node){0};
    env->state = node;
    if (env->self == env->group_first) {
        node->store = env->mem->alloc(env, sizeof(*node->store));
        status = open_store(env, node->store);
    } else {
        watcher_ask(env, &node->watcher);
    }
    start_timer(env);
    return status;
}

static const struct sq_name names[] = {
    {SQ_NAME_GAUGE, "tree.revision",
     "newest revision of the store or, on a watching node, the last revision that the node was "
     "notified of"},
    {SQ_NAME_GAUGE, "tree.lost",
     "number of committed transactions whose changes a concurrent transaction overwrote. Such "
     "losses occur with the option `strategy: set`, which commits without checking for conflicts"},
    {SQ_NAME_COUNTER, "tree.committed", "committed transactions that changed data"},
    {SQ_NAME_COUNTER, "tree.aborted", "transactions aborted because of a concurrent commit"},
    {SQ_NAME_COUNTER, "tree.merged", "transactions merged with concurrent ones"},
    {SQ_NAME_COUNTER, "tree.watch-events", "events sent to watchers"},
    {SQ_NAME_PROBE, "tree.watch-resumed", "the store restarted with undelivered watch events"},
    {SQ_NAME_INVARIANT, "tree.watch-told",
     "every watcher is notified of all commits under its path"},
    MERGE_LAWS_NAME,
};

const struct sq_model model_tree = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "tree",
    .version = "1",
    .description =
        "A hierarchical key-value store for configuration data, with transactions and change "
        "notifications. It imitates Xen's configuration store XenStore, backed by the git-like "
        "database Irmin. The first node holds the data, and every other node subscribes to changes "
        "in one subtree. Acknowledged transactions are durable. `strategy: merge` gives snapshot "
        "isolation, and `strategy: test-and-set` gives serializability. Watched changes are "
        "delivered at least once. Retried transactions are not deduplicated, and a watcher may see "
        "only the newest of several changes.",
    .options = options,
    .option_count = TREE_OPTION_COUNT,
    .boot = boot,
    .deliver = on_message,
    .request = on_request,
    .timer = on_timer,
    .roles = 1 << SQ_ROLE_NONE,
    .names = names,
    .name_count = sizeof(names) / sizeof(names[0]),
    .steps = REQUEST_STEPS & ~(1U << SQ_STEP_SCAN | 1U << SQ_STEP_ID),
    .describe = watches_describe,
};
