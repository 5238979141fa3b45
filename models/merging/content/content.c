/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Model `content`: a content-addressed store. Objects are named by the hash of their bytes, so any
 * node can serve them.
 *
 *     ID ---- "company" ----> tree ---- "about" ----> tree ---- "ceo" ----> blob
 *     ^
 *     the newest edition: the only mutable pointer, owned by the first node (the publisher)
 *
 * A workload key is such a path. An update creates a new edition (edition.h) on the publisher's
 * disk, is acknowledged once the pointer is durable, and is sent to the holders of its objects. A
 * read starts at the newest edition that its node knows, and refreshes that pointer if it is older
 * than `pointerLife`. It fetches missing objects from other nodes (providers.c).
 *
 * With `findBy: place`, the same clients request an object from its one location instead. The
 * response cannot be verified, and no other node can serve it.
 *
 * Each read has its own fiber. One fiber writes: updates on the publisher, copies on other nodes.
 *
 * The last operation of each session is stored in commit messages and recovered from them at
 * startup.
 *
 * Deliberately not modelled: multiple publishers, which would need merging, and background repair.
 * A holder that was absent gets a missed object only when it is requested. */
#include "content.h"

#include "../../models.h"
#include "../objects/history.h"

#include <stdio.h>
#include <stdlib.h>

#define POINTER    "newest" /* file on non-publishers; not a ref, since they lack objects */
#define CACHED     256      /* objects */
#define READS_MAX  10000
#define JOBS_MAX   10000
#define REMEMBERED 1000 /* commits that are searched for sessions */

/* Fields in the commit message of an update. */
#define MESSAGE_SESSION   "session "
#define MESSAGE_OPERATION " operation "

static const struct sq_option options[CONTENT_OPTION_COUNT] = {
    [CONTENT_FIND_BY] = {"findBy", SQ_OPTION_CHOICE, "name", "name|place",
                         "how objects are located. With `name`, a node fetches an object by its "
                         "hash from any node that has it. With `place`, only the first node serves "
                         "objects, and responses are not verified"},
    [CONTENT_HOLDERS] = {"holders", SQ_OPTION_COUNT, "0", "0..nodes",
                         "number of nodes that store each object in addition to the publisher (the "
                         "first node). With 0, every node stores every object"},
    [CONTENT_ASK_FIRST] = {"askFirst", SQ_OPTION_CHOICE, "listed", "listed|random|fastest",
                           "which of the nodes that hold an object is queried first: a fixed node "
                           "that the object's hash selects (`listed`), a random node (`random`), "
                           "or the node whose last response was fastest (`fastest`)"},
    [CONTENT_ASK_NEXT] = {"askNext", SQ_OPTION_DURATION, "50ms", NULL,
                          "time without a response after which the next node that holds the object "
                          "is also queried"},
    [CONTENT_CHECKED] = {"checked", SQ_OPTION_BOOLEAN, "true", NULL,
                         "verify the hash of each fetched object, and on a mismatch query another "
                         "node that holds it"},
    [CONTENT_KEEP] = {"keep", SQ_OPTION_BOOLEAN, "true", NULL,
                      "nodes cache the objects that they fetch and serve them to other nodes"},
    [CONTENT_POINTER_LIFE] =
        {"pointerLife", SQ_OPTION_DURATION, "1s", NULL,
         "how long a node caches the pointer to the newest version of the store. With 0s, every "
         "read gets the pointer from the publisher (the first node)"},
    [CONTENT_STALE_READS] = {"staleReads", SQ_OPTION_BOOLEAN, "true", NULL,
                             "serve reads from an old version of the store when the first node, "
                             "which publishes new versions, does not respond. With false, such "
                             "reads fail"},
    [CONTENT_WARM] = {"warm", SQ_OPTION_COUNT, "0", "0..100000",
                      "number of keys in the initial version of the store, which every node has "
                      "from the start"},
    [CONTENT_LEVELS] = {"levels", SQ_OPTION_COUNT, "3", "1..8",
                        "depth of the object tree: the number of hash links from the root to a "
                        "value"},
};

enum job_kind { JOB_UPDATE, JOB_KEEP, JOB_POINT };

struct job {
    struct job *next;
    enum job_kind kind;
    struct object object; /* UPDATE: the value's bytes; otherwise the object to store */
    struct sq_kv_request request;
    struct sq_reply_to reply_to;
};

struct read {
    struct sq_reply_to reply_to;
    uint64_t key;
};

int64_t content_option(const struct content *content, enum content_option which)
{
    return content->env->options[which].number;
}

void content_count(const struct content *content, const char *name)
{
    content->env->trace->see(content->env, SQ_SEE_COUNTER, 1, 0, 0, name);
}

/* The first node is the publisher. It alone creates editions, and it has every object. */
static bool is_publisher(const struct content *content)
{
    return content->env->self == content->env->group_first;
}

bool content_holds(const struct content *content, uint32_t member, const struct object_name *name)
{
    const uint32_t others = content->env->group_size - 1;
    const int64_t holders = content_option(content, CONTENT_HOLDERS);
    if (member == 0 || holders == 0) {
        return true;
    }
    return (member - 1 + others - name->bytes[0] % others) % others < holders;
}

static void answer(struct content *content, const struct sq_reply_to *to, enum sq_status status,
                   uint64_t value)
{
    struct sq_env *env = content->env;
    const struct sq_kv_reply reply = {value};
    const sq_node leader = status == SQ_E_NOT_LEADER ? env->group_first : SQ_NODE_NONE;
    env->call->reply(env, *to, status, leader, &reply, status == SQ_OK ? sizeof(reply) : 0);
}

/* ---------------------------------------------------------------------------------------- writing
 */

/* Sets the node's own pointer. */
static void follow(struct content *content, const struct object_name *name,
                   const struct commit *commit)
{
    content->newest = *name;
    content->root = commit->tree;
    content->edition = commit->generation;
    content->env->trace->see(content->env, SQ_SEE_GAUGE, content->edition, 0, 0, "content.edition");
}

static struct job *add_job(struct content *content, enum job_kind kind, const void *data,
                           size_t size)
{
    struct sq_env *env = content->env;
    struct job *job = env->mem->alloc(env, sizeof(*job));
    *job = (struct job){.kind = kind};
    object_append(env, &job->object, data, size);
    if (content->first == NULL) {
        content->first = job;
    } else {
        content->last->next = job;
    }
    content->last = job;
    content->job_count++;
    env->fiber->unpark(env, content->writer);
    return job;
}

void content_keep(struct content *content, const struct object *object)
{
    if (content->job_count < JOBS_MAX) { /* otherwise another node has it */
        add_job(content, JOB_KEEP, object->data, object->size)->object.kind = object->kind;
    }
}

/* Writes a commit and moves the publisher's ref to it. */
static enum sq_status commit_edition(struct content *content, const struct object_name *root,
                                     const struct sq_kv_request *request)
{
    struct object_name newest = content->newest;
    struct commit commit = commit_after(content->env, &newest, content->edition);
    commit.tree = *root;
    snprintf(commit.message, sizeof(commit.message),
             MESSAGE_SESSION "%llu" MESSAGE_OPERATION "%llu", (unsigned long long)request->session,
             (unsigned long long)request->sequence);
    const enum sq_status status =
        commit_publish(content->repository, REPOSITORY_MAIN, &commit, &newest);
    if (!object_name_equal(&newest, &content->newest)) {
        follow(content, &newest, &commit);
    }
    return status;
}

static void update(struct content *content, const struct job *job)
{
    struct sq_env *env = content->env;
    const struct sq_kv_request *request = &job->request;
    const struct session *last = sessions_find(&content->sessions, request->session);
    const struct sq_buffer bytes = {job->object.data, job->object.size};
    const uint32_t levels = (uint32_t)content_option(content, CONTENT_LEVELS);
    const struct edition_path path = edition_path_of(request->key, levels);
    struct object blob = {0};
    struct object_set made = {0};
    struct object_name root = content->root;
    if (last->id == request->session && last->sequence >= request->sequence) {
        answer(content, &job->reply_to, SQ_OK, 0); /* the first attempt applied it */
        return;
    }
    edition_write(env, request->key, request->value, &bytes, &blob);
    enum sq_status status = edition_set(content->repository, &path, &blob, &root, &made);
    if (status == SQ_OK) {
        status = commit_edition(content, &root, request);
    }
    if (status == SQ_OK) {
        sessions_remember(&content->sessions,
                          (struct session){request->session, request->sequence, request->value});
        answer(content, &job->reply_to, SQ_OK, 0);
        providers_spread(content, &made);
    } else {
        answer(content, &job->reply_to, SQ_E_IO, 0);
    }
    object_set_release(env, &made);
    object_release(env, &blob);
}

/* Notes on the disk which edition is the newest, for the next start. */
static enum sq_status point(struct content *content, const char *ref,
                            const struct object_name *name)
{
    struct object_name before;
    if (repository_ref(content->repository, ref, &before) == SQ_E_INVALID) {
        repository_forget(content->repository, ref);
    }
    return repository_swap(content->repository, ref, &before, name);
}

static void write_all(struct sq_env *env, void *argument)
{
    struct content *content = argument;
    for (;;) {
        struct job *job = content->first;
        struct object_name name;
        if (job == NULL) {
            env->fiber->park(env);
            continue;
        }
        if (job->kind == JOB_UPDATE) {
            update(content, job);
        } else if (repository_put(content->repository, &job->object, &name) == SQ_OK &&
                   job->kind == JOB_POINT) {
            point(content, POINTER, &name);
        }
        content->first = job->next;
        content->job_count--;
        object_release(env, &job->object);
        env->mem->free(env, job);
    }
}

/* ---------------------------------------------------------------------------------------- reading
 */

/* Reads an object from this node's disk, or else from other nodes. */
static enum sq_status get(struct content *content, const struct object_name *name, bool may_ask,
                          struct object *object)
{
    const uint32_t own = content->env->self - content->env->group_first;
    enum sq_status status = repository_get(content->repository, name, object);
    if (status == SQ_E_INVALID) {
        repository_remove(content->repository, name);
    }
    if (status == SQ_OK || !may_ask) {
        return status;
    }
    status = providers_fetch(content, name, object);
    if (status == SQ_OK &&
        (content_option(content, CONTENT_KEEP) != 0 || content_holds(content, own, name))) {
        content_keep(content, object);
    }
    return status;
}

enum sq_status content_find(struct content *content, uint64_t key, bool may_ask,
                            struct object *blob)
{
    const uint32_t levels = (uint32_t)content_option(content, CONTENT_LEVELS);
    const struct edition_path path = edition_path_of(key, levels);
    struct object_name name = content->root;
    if (object_name_is_none(&name)) {
        return SQ_E_KEY_NOT_FOUND;
    }
    for (uint32_t i = 0; i < path.count; i++) {
        struct tree_entry entry;
        const enum sq_status status = get(content, &name, may_ask, blob);
        if (status != SQ_OK) {
            return status;
        }
        if (!tree_find(blob, path.names[i], &entry)) {
            return SQ_E_KEY_NOT_FOUND;
        }
        name = entry.object;
    }
    return get(content, &name, may_ask, blob);
}

/* Returns false if no node reports the newest edition, and an old edition is not acceptable. */
static bool learn_newest(struct content *content)
{
    struct sq_env *env = content->env;
    const sq_time now = env->clock->monotonic(env);
    struct object object = {0};
    struct object_name name;
    struct commit commit;
    if (is_publisher(content) ||
        (content->has_asked &&
         now - content->asked_at < content_option(content, CONTENT_POINTER_LIFE))) {
        return true;
    }
    const bool has_answer = providers_newest(content, &object) == SQ_OK;
    const bool is_enough = has_answer || content_option(content, CONTENT_STALE_READS) != 0;
    if (is_enough) {
        content->has_asked = true;
        content->asked_at = has_answer ? now : env->clock->monotonic(env);
    }
    if (has_answer && commit_parse(&object, &commit) && commit.generation > content->edition) {
        repository_name(&object, &name);
        follow(content, &name, &commit);
        add_job(content, JOB_POINT, object.data, object.size)->object.kind = OBJECT_COMMIT;
    }
    if (!has_answer) {
        env->trace->sometimes(env, "content.publisher-silent");
    }
    object_release(env, &object);
    return is_enough;
}

static void read_one(struct sq_env *env, void *argument)
{
    struct content *content = env->state;
    struct read *read = argument;
    struct object blob = {0};
    uint64_t value = 0;
    enum sq_status status = SQ_E_UNAVAILABLE;
    if (content_option(content, CONTENT_FIND_BY) == CONTENT_BY_PLACE && !is_publisher(content)) {
        status = providers_look(content, read->key, &blob);
        status = status == SQ_OK && blob.kind == OBJECT_NONE ? SQ_E_KEY_NOT_FOUND : status;
    } else if (learn_newest(content)) {
        status = content_find(content, read->key, true, &blob);
    }
    if (status == SQ_E_KEY_NOT_FOUND) {
        status = SQ_OK;
    } else if (status != SQ_OK || !edition_read(&blob, &value)) {
        status = SQ_E_UNAVAILABLE;
    }
    answer(content, &read->reply_to, status, value);
    object_release(env, &blob);
    env->mem->free(env, read);
    content->reads--;
}

/* ----------------------------------------------------------------------------------------- upcalls
 */

static void on_request(struct sq_env *env, const struct sq_request *request)
{
    struct content *content = env->state;
    struct sq_kv_request kv;
    if (!sq_kv_decode(request->data, request->size, &kv)) {
        answer(content, &request->reply_to, SQ_E_MALFORMED, 0);
    } else if (kv.kind == SQ_KV_UPDATE && !is_publisher(content)) {
        answer(content, &request->reply_to, SQ_E_NOT_LEADER, 0);
    } else if (content->reads >= READS_MAX || content->job_count >= JOBS_MAX) {
        answer(content, &request->reply_to, SQ_E_OVERLOADED, 0);
    } else if (kv.kind == SQ_KV_UPDATE) {
        struct job *job = add_job(content, JOB_UPDATE, (const char *)request->data + sizeof(kv),
                                  request->size - sizeof(kv));
        job->request = kv;
        job->reply_to = request->reply_to;
    } else {
        struct read *read = env->mem->alloc(env, sizeof(*read));
        *read = (struct read){request->reply_to, kv.key};
        content->reads++;
        env->fiber->spawn(env, read_one, read);
    }
}

static void on_message(struct sq_env *env, sq_node from, const void *data, size_t size)
{
    providers_hear(env->state, from - env->group_first, data, size);
}

static void on_timer(struct sq_env *env, uint64_t tag)
{
    providers_alarm(env->state, tag);
}

static void on_signal(struct sq_env *env, const char *name, int64_t value)
{
    struct content *content = env->state;
    if (strcmp(name, "lie") != 0) {
        env->trace->refuse(env);
        return;
    }
    content->is_lying = value != 0;
}

/* ------------------------------------------------------------------------------------------- start
 */

/* Removes the objects that a power loss has torn. Other nodes can supply them. */
static void remove_torn(struct content *content)
{
    struct object_set all = {0};
    struct object object = {0};
    repository_list(content->repository, &all);
    for (uint32_t i = 0; i < all.count; i++) {
        if (repository_get(content->repository, &all.entries[i].name, &object) == SQ_E_INVALID) {
            repository_remove(content->repository, &all.entries[i].name);
        }
    }
    object_release(content->env, &object);
    object_set_release(content->env, &all);
}

/* Removes the objects that this node should not hold, and the intermediate objects of the first
 * edition. */
static void tidy(struct content *content, const struct object_name *newest)
{
    struct sq_env *env = content->env;
    struct object_set all = {0};
    uint32_t removed;
    history_collect(content->repository, newest, 1, &removed);
    repository_list(content->repository, &all);
    for (uint32_t i = 0; i < all.count; i++) {
        const struct object_name *name = &all.entries[i].name;
        if (!content_holds(content, env->self - env->group_first, name) &&
            !object_name_equal(name, newest)) {
            repository_remove(content->repository, name);
        }
    }
    object_set_release(env, &all);
}

/* Creates the first edition. It is identical on every node, so it has the same name. */
static enum sq_status stock(struct content *content, const char *ref)
{
    struct sq_env *env = content->env;
    const uint64_t warm = (uint64_t)content_option(content, CONTENT_WARM);
    const uint32_t levels = (uint32_t)content_option(content, CONTENT_LEVELS);
    const struct sq_buffer nothing = {NULL, 0};
    struct commit commit = {.generation = 1, .author = "publisher", .message = "first edition"};
    struct object_name name;
    struct object_set made = {0};
    struct object blob = {0};
    enum sq_status status = SQ_OK;
    for (uint64_t key = 0; key < warm && status == SQ_OK; key++) {
        const struct edition_path path = edition_path_of(key, levels);
        edition_write(env, key, 0, &nothing, &blob);
        status = edition_set(content->repository, &path, &blob, &commit.tree, &made);
    }
    object_release(env, &blob);
    object_set_release(env, &made);
    if (warm == 0 || status != SQ_OK) {
        return status;
    }
    status = commit_put(content->repository, &commit, &name);
    if (status == SQ_OK) {
        tidy(content, &name);
        status = env->disk->sync_dir(env);
    }
    if (status == SQ_OK) {
        follow(content, &name, &commit);
        status = point(content, ref, &name);
    }
    return status == SQ_OK ? env->disk->sync_dir(env) : status;
}

/* Restores the last operation of each session, newest first. */
static void recall_sessions(struct content *content)
{
    struct object_name name = content->newest;
    struct commit commit;
    for (uint32_t i = 0; i < REMEMBERED && !object_name_is_none(&name) &&
                         commit_get(content->repository, &name, &commit) == SQ_OK;
         i++) {
        const size_t length = strlen(MESSAGE_SESSION);
        if (strncmp(commit.message, MESSAGE_SESSION, length) == 0) {
            char *end;
            const uint64_t session = strtoull(commit.message + length, &end, 10);
            const uint64_t sequence = strtoull(end + strlen(MESSAGE_OPERATION), NULL, 10);
            if (sessions_find(&content->sessions, session)->id == 0) {
                sessions_remember(&content->sessions, (struct session){session, sequence, 0});
            }
        }
        name = commit.parents[0];
    }
}

static enum sq_status boot(struct sq_env *env)
{
    struct content *content = env->mem->alloc(env, sizeof(*content));
    *content = (struct content){.env = env};
    env->state = content;
    const bool is_first = is_publisher(content);
    const char *ref = is_first ? REPOSITORY_MAIN : POINTER;
    const struct repository_options how = {
        .fsync = REPOSITORY_FSYNC_LOOSE_OBJECT | REPOSITORY_FSYNC_REFERENCE,
        .syncs_names = is_first,
        .cached_count = CACHED,
    };
    struct object_name name;
    struct commit commit;
    const int64_t levels = content_option(content, CONTENT_LEVELS);
    if (env->group_size > CONTENT_NODES_MAX || levels < 1 || levels > EDITION_LEVELS_MAX) {
        env->trace->log(env, "at most %d nodes; levels: 1 to %d", CONTENT_NODES_MAX,
                        EDITION_LEVELS_MAX);
        return SQ_E_INVALID;
    }
    sessions_init(&content->sessions, env);
    enum sq_status status = repository_open(env, &how, &content->repository);
    if (status != SQ_OK) {
        return status;
    }
    remove_torn(content);
    if (repository_ref(content->repository, ref, &name) == SQ_OK &&
        commit_get(content->repository, &name, &commit) == SQ_OK) {
        follow(content, &name, &commit);
        recall_sessions(content);
    } else {
        status = stock(content, ref);
    }
    content->writer = env->fiber->spawn(env, write_all, content);
    return status;
}

static const struct sq_signal signals[] = {
    {.name = "lie",
     .description = "makes the node send corrupt objects to other nodes. A fault with `value: 1` "
                    "turns this on, and `value: 0` or a restart turns it off"},
};

static const struct sq_name names[] = {
    {SQ_NAME_GAUGE, "content.edition",
     "number of the newest version of the store known to the node"},
    {SQ_NAME_COUNTER, "content.fetched", "objects fetched from another node"},
    {SQ_NAME_COUNTER, "content.lies", "responses that did not match the requested hash"},
    {SQ_NAME_PROBE, "content.lie-found", "a response did not match the requested hash"},
    {SQ_NAME_PROBE, "content.publisher-silent",
     "the first node, which handles all updates, did not respond when another node asked for the "
     "newest version of the data"},
};

const struct sq_model model_content = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "content",
    .version = "1",
    .description =
        "A content-addressed store, like git's objects or IPFS. The first node (the publisher) "
        "applies all updates, and each update creates a new version of the store. Other nodes "
        "fetch objects by hash from any node that holds them. An acknowledged update is durable on "
        "the publisher and applied once. The store is linearizable if every read asks the "
        "publisher for the newest version (`pointerLife: 0s`, `staleReads: false`). A node that "
        "was down fetches the objects that it missed only on demand.",
    .options = options,
    .option_count = CONTENT_OPTION_COUNT,
    .boot = boot,
    .deliver = on_message,
    .request = on_request,
    .timer = on_timer,
    .signal = on_signal,
    .signals = signals,
    .signal_count = sizeof(signals) / sizeof(signals[0]),
    .roles = 1 << SQ_ROLE_NONE,
    .names = names,
    .name_count = sizeof(names) / sizeof(names[0]),
    .describe = providers_describe,
};
