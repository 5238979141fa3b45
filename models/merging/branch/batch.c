/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Group commit: the waiting requests are applied in order to the same cells
 * (models/merging/cells.h) and written as one commit. */
#include "branch.h"

#include <stdio.h>

#include "../cells.h"

struct answer {
    struct sq_reply_to to;
    enum sq_status status;
    struct object words; /* in wire format */
    struct answer *next;
};

/* Computes the path of a key's value: "7", "xx/4/2" or "xxxx/1/0/2/4". One level per digit keeps
 * each tree small, so a commit writes a few hundred bytes per level even with thousands of keys.
 * The same keys always give the same tree, and users can find a key. */
static void locate(const struct sq_env *, uint64_t key, struct cell_path *path)
{
    char digits[CELL_NAME_SIZE];
    uint32_t count = (uint32_t)snprintf(digits, sizeof(digits), "%llu", (unsigned long long)key);
    uint32_t first = count > 1 ? 1 : 0;
    memset(path->names[0], 'x', count);
    path->names[0][count] = '\0';
    for (uint32_t i = 0; i < count; i++) {
        path->names[first + i][0] = digits[i];
        path->names[first + i][1] = '\0';
    }
    path->count = first + count;
}

static struct cells cells_of(const struct branch *branch)
{
    return (struct cells){.env = branch->env,
                          .repository = branch->repository,
                          .type = branch->joiner.type,
                          .locate = locate,
                          .tree = branch->tree,
                          .keys = branch->joiner.type->keys};
}

static enum sq_status write(struct branch *branch, const struct cells *cells, const char *message)
{
    struct object_name tree;
    enum sq_status status = cells_write(cells, &tree);
    /* A request that changes nothing, such as a retry, makes no commit. */
    if (status == SQ_OK && !object_name_equal(&tree, &cells->tree)) {
        status = branch_commit(branch, &tree, message);
    }
    return status;
}

void batch_commit(struct branch *branch, struct branch_update *updates)
{
    struct sq_env *env = branch->env;
    struct cells cells = cells_of(branch);
    struct answer *answers = NULL;
    char message[COMMIT_TEXT_MAX];
    uint64_t first = updates->request.key;
    while (updates != NULL) {
        struct branch_update *update = updates;
        struct answer *answer = env->mem->alloc(env, sizeof(*answer));
        *answer = (struct answer){.to = update->to, .next = answers};
        answer->status = cells_apply(&cells, &update->request, update->steps, &answer->words);
        answers = answer;
        updates = update->next;
        env->mem->free(env, update);
    }
    if (cells.requests == 1) {
        snprintf(message, sizeof(message), "key %llu", (unsigned long long)first);
    } else {
        snprintf(message, sizeof(message), "%llu requests", (unsigned long long)cells.requests);
    }
    env->cpu->charge(env, (uint32_t)cells.requests, 0);
    enum sq_status status = write(branch, &cells, message);
    cells_release(&cells);
    while (answers != NULL) {
        struct answer *answer = answers;
        enum sq_status outcome = answer->status != SQ_OK ? answer->status : status;
        env->call->reply(env, answer->to, outcome, SQ_NODE_NONE, answer->words.data,
                         outcome == SQ_OK ? answer->words.size : 0);
        answers = answer->next;
        object_release(env, &answer->words);
        env->mem->free(env, answer);
    }
}

void batch_read(struct branch *branch, const struct sq_request *request)
{
    struct sq_env *env = branch->env;
    const struct sq_reply_to to = request->reply_to;
    struct object data = {0}; /* a disk wait invalidates the request's data */
    struct object reply = {0};
    struct sq_kv_request kv;
    enum sq_status status;
    object_append(env, &data, request->data, request->size);
    memcpy(&kv, data.data, sizeof(kv));
    struct cells cells = cells_of(branch);
    do { /* retry after a garbage collection */
        cells_release(&cells);
        cells = cells_of(branch);
        reply.size = 0;
        status = cells_apply(&cells, &kv, data.data + sizeof(kv), &reply);
    } while (status == SQ_E_NOENT && !object_name_equal(&cells.tree, &branch->tree));
    cells_release(&cells);
    env->cpu->charge(env, 1, 0);
    env->call->reply(env, to, status, SQ_NODE_NONE, reply.data, status == SQ_OK ? reply.size : 0);
    object_release(env, &reply);
    object_release(env, &data);
}
