/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A transaction is a branch. It starts at the newest revision, modifies the data that it read in
 * memory, and is isolated from other transactions. One fiber commits them, taking all waiting ones
 * as a batch. A single-step request needs no branch: it is applied when its turn comes. */
#include "../../plant.h"
#include "../../shared/request.h"
#include "tree.h"

#include <stdio.h>

struct transaction {
    struct transaction *next;
    struct store *store;
    struct sq_reply_to to;
    struct sq_kv_request request;
    bool is_single; /* a single step that is an update */
    struct revision begin;
    struct cells cells;
    struct object reply;
    enum sq_status status;
    uint8_t steps[]; /* request.padding bytes */
};

/* Computes a path such as "local/domain/2/data/17". Keys are assigned round-robin to the domains,
 * of which each watching node has one. */
static void locate(const struct sq_env *env, uint64_t key, struct cell_path *path)
{
    const uint64_t domains = env->group_size > 1 ? env->group_size - 1 : 1;
    const unsigned long long domain = 1 + key % domains;
    *path = (struct cell_path){5, {"local", "domain", "", "data", ""}};
    snprintf(path->names[2], CELL_NAME_SIZE, "%llu", domain);
    snprintf(path->names[4], CELL_NAME_SIZE, "%llu", (unsigned long long)key);
}

enum sq_status transactions_look(const struct store *store, const struct object_name *tree,
                                 uint32_t member, struct object_name *content)
{
    struct cell_path path;
    struct object object = {0};
    enum sq_status status = SQ_OK;
    locate(store->env, member - 1, &path);
    *content = *tree;
    for (uint32_t i = 0; i + 1 < path.count && !object_name_is_none(content); i++) {
        struct tree_entry entry;
        status = repository_get(store->repository, content, &object);
        if (status != SQ_OK || !tree_find(&object, path.names[i], &entry)) {
            entry.object = (struct object_name){0};
        }
        *content = entry.object;
    }
    object_release(store->env, &object);
    return status;
}

static struct cells cells_of(const struct store *store)
{
    return (struct cells){.env = store->env,
                          .repository = store->repository,
                          .type = store->type,
                          .locate = locate,
                          .tree = store->head.tree};
}

/* --------------------------------------------------------------------------------------- branches
 */

static void answer(struct transaction *transaction)
{
    struct store *store = transaction->store;
    struct sq_env *env = store->env;
    const struct object *reply = &transaction->reply;
    const enum sq_status status = transaction->status;
    env->call->reply(env, transaction->to, status, SQ_NODE_NONE, reply->data,
                     status == SQ_OK ? reply->size : 0);
    cells_release(&transaction->cells);
    object_release(env, &transaction->reply);
    env->mem->free(env, transaction);
    store->open--;
}

/* Returns the next changed cell from *index on, or NULL. */
static struct cell *next_changed(const struct cells *cells, uint32_t *index)
{
    while (*index < cells->count && !cells->items[*index].is_changed) {
        (*index)++;
    }
    return *index < cells->count ? &cells->items[(*index)++] : NULL;
}

static void run(struct sq_env *env, void *argument)
{
    struct transaction *transaction = argument;
    struct store *store = transaction->store;
    const struct sq_kv_request *request = &transaction->request;
    const uint32_t steps = request_step_count(request);
    uint32_t index = 0;
    transaction->is_single = steps <= 1 && !request_only_looks(request, transaction->steps);
    if (!transaction->is_single) {
        transaction->status =
            cells_apply(&transaction->cells, request, transaction->steps, &transaction->reply);
    }
    env->cpu->charge(env, steps > 0 ? steps : 1, 0);
    if (transaction->status != SQ_OK ||
        (!transaction->is_single && next_changed(&transaction->cells, &index) == NULL)) {
        answer(transaction);
        return;
    }
    if (store->first_ended == NULL) {
        store->first_ended = transaction;
    } else {
        store->last_ended->next = transaction;
    }
    store->last_ended = transaction;
    env->fiber->unpark(env, store->writer);
}

void transactions_begin(struct store *store, const struct sq_kv_request *request, const void *steps,
                        struct sq_reply_to to)
{
    struct sq_env *env = store->env;
    struct transaction *transaction = env->mem->alloc(env, sizeof(*transaction) + request->padding);
    *transaction = (struct transaction){
        .store = store,
        .to = to,
        .request = *request,
        .begin = store->head,
        .cells = cells_of(store),
    };
    transaction->cells.step_time = tree_option(env, TREE_STEP_TIME);
    memcpy(transaction->steps, steps, request->padding);
    store->open++;
    env->fiber->spawn(env, run, transaction);
}

/* ---------------------------------------------------------------------------------------- commits
 */

static bool is_equal(const struct object *left, const struct object *right)
{
    return left->size == right->size &&
           (left->size == 0 || memcmp(left->data, right->data, left->size) == 0);
}

/* Merges the changes that others made since the transaction began into its value. SQ_E_CONFLICT:
 * both changed the value, and the changes cannot be merged. */
static enum sq_status merge_value(struct transaction *transaction, struct cell *own,
                                  const struct object *now)
{
    const struct store *store = transaction->store;
    struct sq_env *env = store->env;
    struct object old = {0};
    struct merge_buffer merged = {.env = env};
    enum sq_status status =
        cells_read(&transaction->cells, &transaction->begin.tree, own->key, &old);
    if (status == SQ_OK && !is_equal(now, &old)) {
        const bool is_merged =
            tree_option(env, TREE_MERGE_VALUES) != 0 &&
            merge_lawfully(store->type, &merged, cells_bytes(&old), cells_bytes(now),
                           cells_bytes(&own->value)) < MERGE_CONFLICT;
        if (is_merged) {
            cells_set(&transaction->cells, own, merged.data, merged.size);
        }
        status = is_merged ? SQ_OK : SQ_E_CONFLICT;
    }
    merge_buffer_release(&merged);
    object_release(env, &old);
    return status;
}

static enum sq_status merge(struct transaction *transaction, struct cells *next)
{
    enum sq_status status = SQ_OK;
    struct cell *own;
    struct cell *now;
    for (uint32_t i = 0;
         status == SQ_OK && (own = next_changed(&transaction->cells, &i)) != NULL;) {
        status = cells_find(next, own->key, &now);
        if (status == SQ_OK) {
            status = merge_value(transaction, own, &now->value);
        }
    }
    return status;
}

/* The next revision, while it is being built. */
struct next {
    struct cells cells;
    uint64_t transactions; /* as in struct revision */
    uint64_t lost;
    enum sq_status status; /* a read error prevents the commit */
};

/* Adds a transaction's changes, if they are permitted. */
static enum sq_status join(struct transaction *transaction, struct next *next)
{
    struct sq_env *env = transaction->store->env;
    const uint64_t others = next->transactions - transaction->begin.transactions;
    const enum tree_strategy strategy = (enum tree_strategy)tree_option(env, TREE_STRATEGY);
    enum sq_status status = SQ_OK;
    struct cell *own;
    struct cell *cell;
    if (others > 0 && strategy == TREE_MERGE) {
        status = merge(transaction, &next->cells);
        tree_count(env, "tree.merged", status == SQ_OK);
    } else if (others > 0 && strategy == TREE_TEST_AND_SET && !PLANTED(env, TEST_FORGOTTEN)) {
        status = SQ_E_CONFLICT;
    } else if (others > 0) { /* set: all will be as it saw it, but for its own changes */
        cells_release(&next->cells);
        next->cells.tree = transaction->cells.tree;
        next->lost = transaction->begin.lost + others;
    }
    for (uint32_t i = 0;
         status == SQ_OK && (own = next_changed(&transaction->cells, &i)) != NULL;) {
        status = cells_find(&next->cells, own->key, &cell);
        if (status == SQ_OK) {
            cells_set(&next->cells, cell, own->value.data, own->value.size);
        }
    }
    if (status == SQ_E_CONFLICT) {
        tree_count(env, "tree.aborted", 1);
    } else if (status != SQ_OK) {
        next->status = status;
    }
    return status;
}

static enum sq_status write(struct store *store, const struct next *next, const char *message)
{
    struct revision *head = &store->head;
    struct object_name name = head->commit;
    struct object_name tree;
    enum sq_status status = cells_write(&next->cells, &tree);
    if (status != SQ_OK || object_name_equal(&tree, &head->tree)) {
        return status;
    }
    struct commit commit = commit_after(store->env, &name, head->number);
    commit.tree = tree;
    snprintf(commit.message, sizeof(commit.message), "%s", message);
    status = commit_publish(store->repository, REPOSITORY_MAIN, &commit, &name);
    if (!object_name_equal(&name, &head->commit)) {
        tree_count(store->env, "tree.committed", next->transactions - head->transactions);
        store_adopt(store, (struct revision){name, tree, commit.generation, next->transactions,
                                             next->lost});
    }
    return status;
}

void transactions_commit(struct store *store)
{
    struct transaction *first = store->first_ended;
    struct next next = {cells_of(store), store->head.transactions, store->head.lost, SQ_OK};
    char message[COMMIT_TEXT_MAX];
    store->first_ended = NULL;
    for (struct transaction *each = first; each != NULL; each = each->next) {
        each->status = each->is_single
                           ? cells_apply(&next.cells, &each->request, each->steps, &each->reply)
                           : join(each, &next);
        next.transactions += each->status == SQ_OK;
    }
    const uint64_t count = next.transactions - store->head.transactions;
    snprintf(message, sizeof(message), "%llu transaction%s", (unsigned long long)count,
             count == 1 ? "" : "s");
    const enum sq_status status =
        next.status == SQ_OK && count > 0 ? write(store, &next, message) : next.status;
    cells_release(&next.cells);
    while (first != NULL) {
        struct transaction *ended = first;
        first = first->next;
        ended->status = ended->status == SQ_OK ? status : ended->status;
        answer(ended);
    }
}
