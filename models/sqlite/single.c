/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Model `sqlite-single`: one SQLite database behind a queue, the store without replication that
 * everything else is compared with.
 *
 * A request joins the queue at once, so the node keeps listening while the disk works. The writer
 * fiber takes up to `batch` waiting requests, applies them in order in one transaction and answers
 * them when COMMIT has returned (group commit). Reads are served in the same order and answered at
 * the same moment, so nobody sees a write that may yet be rolled back. Retries of a write are
 * recognised by session and sequence.
 *
 * When a transaction fails (I/O error, full disk) the whole batch gets SQ_E_IO, which is
 * indefinite: a COMMIT that returned an error may have reached the disk and be found there by the
 * next recovery. The writer rolls back and goes on with the next batch. A database that is found
 * corrupt at boot is reported and not served.
 *
 * The database may have more connections: writers that share the queue, readers that answer beside
 * them, and those that checkpoint it or back it up (upkeep.h). Each has a fiber of its own,
 * and any of them may run wherever another one calls the system (vfs.c).
 *
 * What it tells the checkers: APPLY and STATE once a transaction is committed, never before, so a
 * position is not used twice unless a committed transaction was lost; INTEGRITY and RECOVERED at
 * each boot on an existing database.
 *
 * In a group of several nodes only the first one serves: the others answer not-leader. */
#include "../models.h"
#include "../shared/request.h"
#include "answer.h"
#include "recover.h"
#include "upkeep.h"
#include "vfs.h"

#include <sqlite3.h>

#define DATABASE "store.db"

enum option {
    OPTION_JOURNAL,
    OPTION_SYNCHRONOUS,
    OPTION_BATCH,
    OPTION_QUEUE_LIMIT,
    OPTION_CACHE_PAGES,
    OPTION_PAGE_SIZE,
    OPTION_POWERSAFE_OVERWRITE,
    OPTION_INTEGRITY_CHECK,
    OPTION_WRITERS,
    OPTION_READERS,
    OPTION_BUSY_TIMEOUT,
    OPTION_AUTO_CHECKPOINT,
    OPTION_CHECKPOINTERS,
    OPTION_CHECKPOINT_INTERVAL,
    OPTION_BACKUP_INTERVAL,
    OPTION_COUNT,
};

static const struct sq_option options[OPTION_COUNT] = {
    [OPTION_JOURNAL] = {"journal", SQ_OPTION_CHOICE, "wal", KV_JOURNAL_CHOICES,
                        "SQLite's journal mode"},
    [OPTION_SYNCHRONOUS] = {"synchronous", SQ_OPTION_CHOICE, "full", KV_SYNCHRONOUS_CHOICES,
                            "SQLite's PRAGMA synchronous"},
    [OPTION_BATCH] = {"batch", SQ_OPTION_COUNT, "64", "1..",
                      "maximum number of requests per transaction"},
    [OPTION_QUEUE_LIMIT] =
        {"queueLimit", SQ_OPTION_COUNT, "10000", NULL,
         "maximum number of queued requests. Requests above this limit get the error `overloaded`"},
    [OPTION_CACHE_PAGES] = {"cachePages", SQ_OPTION_COUNT, "2000", NULL,
                            "size of SQLite's page cache, in pages"},
    [OPTION_PAGE_SIZE] = {"pageSize", SQ_OPTION_SIZE, "4KiB", NULL, "page size of a new database"},
    [OPTION_POWERSAFE_OVERWRITE] = {"powersafeOverwrite", SQ_OPTION_BOOLEAN, "false", NULL,
                                    "let SQLite assume that a torn write does not damage adjacent "
                                    "bytes. SQLite makes this assumption by default on Unix"},
    [OPTION_INTEGRITY_CHECK] = {"integrityCheck", SQ_OPTION_BOOLEAN, "true", NULL,
                                "run an integrity check of the whole database at each boot"},
    [OPTION_WRITERS] = {"writers", SQ_OPTION_COUNT, "1", "1..64",
                        "number of writer connections, each with its own transactions"},
    [OPTION_READERS] = {"readers", SQ_OPTION_COUNT, "0", "0..64",
                        "number of additional connections that serve reads. With 0, the writer "
                        "connections also serve the reads"},
    [OPTION_BUSY_TIMEOUT] = {"busyTimeout", SQ_OPTION_DURATION, "5s", "0s..1h",
                             "how long a connection waits for a database lock before its request "
                             "fails with 'temporarily-unavailable'"},
    [OPTION_AUTO_CHECKPOINT] =
        {"autoCheckpoint", SQ_OPTION_COUNT, "1000", "0..2147483647",
         "size of the write-ahead log (WAL), in pages, at which a commit triggers a checkpoint. "
         "The value 0 turns automatic checkpoints off"},
    [OPTION_CHECKPOINTERS] = {"checkpointers", SQ_OPTION_COUNT, "0", "0..64",
                              "number of connections that only checkpoint the WAL"},
    [OPTION_CHECKPOINT_INTERVAL] = {"checkpointInterval", SQ_OPTION_DURATION, "1s", "1us..1h",
                                    "mean time that each checkpointing connection (see "
                                    "`checkpointers`) waits between two checkpoints"},
    [OPTION_BACKUP_INTERVAL] = {"backupInterval", SQ_OPTION_DURATION, "0s", "0s..1h",
                                "mean time between backups. A background task with its own SQLite "
                                "connection copies the database and checks the copy's integrity. "
                                "The value 0s turns backups off"},
};

struct waiting {
    struct waiting *next;
    struct sq_reply_to reply_to;
    struct sq_kv_request request;
    struct answer answer;
    uint64_t position; /* 0: it only looks */
    uint8_t padding[];
};

struct queue {
    struct waiting *first;
    struct waiting **last;
};

struct single {
    struct queue requests; /* for the writers */
    struct queue reads;    /* for the readers, when there are any */
    uint32_t count;        /* in both */
    bool is_corrupt;       /* told already */
    uint32_t worker_count;
    struct worker *workers; /* the writers first */
};

/* A connection that serves, and its fiber. */
struct worker {
    struct single *single;
    struct kv *kv;
    sq_fiber fiber;
};

static int64_t number(const struct sq_env *env, enum option option)
{
    return env->options[option].number;
}

/* The batch in progress: a list that ends with NULL. */
struct batch {
    struct waiting *first;
    uint32_t count;
    size_t bytes;
};

static struct batch batch_take(struct sq_env *env, struct single *single)
{
    struct queue *queue = &single->requests;
    struct batch batch = {.first = queue->first};
    uint32_t limit = number(env, OPTION_BATCH) > 0 ? (uint32_t)number(env, OPTION_BATCH) : 1;
    struct waiting **end = &queue->first;
    while (*end != NULL && batch.count < limit) {
        batch.count++;
        batch.bytes += sizeof((*end)->request) + (*end)->request.padding;
        end = &(*end)->next;
    }
    queue->first = *end;
    if (queue->first == NULL) {
        queue->last = &queue->first;
    }
    *end = NULL;
    single->count -= batch.count;
    return batch;
}

/* Applies and commits. */
static enum sq_status batch_commit(struct kv *kv, const struct batch *batch)
{
    enum sq_status status = kv_begin(kv);
    for (struct waiting *one = batch->first; one != NULL && status == SQ_OK; one = one->next) {
        if (request_only_looks(&one->request, one->padding)) {
            status = answer_look(kv, &one->request, one->padding, &one->answer);
            continue;
        }
        one->position = kv_position(kv) + 1;
        status = answer_apply(kv, &one->request, one->padding, one->position, &one->answer);
    }
    return status == SQ_OK ? kv_commit(kv) : status;
}

static void tell(struct sq_env *env, const struct kv *kv, const struct batch *batch)
{
    bool has_writes = false;
    for (const struct waiting *one = batch->first; one != NULL; one = one->next) {
        if (one->position != 0) {
            has_writes = true;
            env->trace->see(env, SQ_SEE_APPLY, one->position, kv_hash(&one->request, one->padding),
                            0, NULL);
        }
    }
    if (has_writes) {
        env->trace->see(env, SQ_SEE_STATE, kv_position(kv), kv_digest(kv), 0, NULL);
    }
}

static void tell_failure(struct sq_env *env, struct single *single, enum sq_status status,
                         const char *message)
{
    if (status == SQ_E_INVALID && !single->is_corrupt) {
        single->is_corrupt = true;
        env->trace->see(env, SQ_SEE_INTEGRITY, 0, 0, 0, message);
    }
}

static void answer(struct sq_env *env, struct waiting *one, enum sq_status status)
{
    answer_send(env, one->reply_to, &one->answer, status, SQ_NODE_NONE);
    env->mem->free(env, one);
}

static void batch_serve(struct sq_env *env, struct worker *worker)
{
    struct batch batch = batch_take(env, worker->single);
    env->cpu->charge(env, batch.count, batch.bytes);
    enum sq_status status = batch_commit(worker->kv, &batch);
    if (status == SQ_OK) {
        tell(env, worker->kv, &batch);
    } else {
        const char *message = kv_message(worker->kv);
        env->trace->log(env, "transaction of %u failed: %s", batch.count, message);
        tell_failure(env, worker->single, status, message);
        /* Failing again, the next transaction tries it anew. */
        enum sq_status undone = kv_rollback(worker->kv);
        const bool is_undone = undone == SQ_OK || undone == SQ_E_UNAVAILABLE; /* or still locked */
        status = status == SQ_E_UNAVAILABLE && is_undone ? status : SQ_E_IO;
    }
    while (batch.first != NULL) {
        struct waiting *one = batch.first;
        batch.first = one->next;
        answer(env, one, status);
    }
}

static void writer_main(struct sq_env *env, void *argument)
{
    struct worker *worker = argument;
    for (;;) {
        if (worker->single->requests.first != NULL) {
            batch_serve(env, worker);
        } else {
            env->fiber->park(env);
        }
    }
}

static void read_serve(struct sq_env *env, struct worker *worker)
{
    struct queue *reads = &worker->single->reads;
    struct waiting *one = reads->first;
    reads->first = one->next;
    if (reads->first == NULL) {
        reads->last = &reads->first;
    }
    worker->single->count--;
    env->cpu->charge(env, 1, sizeof(one->request) + one->request.padding);
    enum sq_status status = answer_look(worker->kv, &one->request, one->padding, &one->answer);
    if (status != SQ_OK) {
        env->trace->log(env, "read failed: %s", kv_message(worker->kv));
        tell_failure(env, worker->single, status, kv_message(worker->kv));
        status = status == SQ_E_UNAVAILABLE ? status : SQ_E_IO;
    }
    answer(env, one, status);
}

static void reader_main(struct sq_env *env, void *argument)
{
    struct worker *worker = argument;
    for (;;) {
        if (worker->single->reads.first != NULL) {
            read_serve(env, worker);
        } else {
            env->fiber->park(env);
        }
    }
}

static void on_request(struct sq_env *env, const struct sq_request *request)
{
    struct single *single = env->state;
    struct sq_kv_request kv;
    enum sq_status refusal = SQ_OK;
    if (env->self != env->group_first) {
        refusal = SQ_E_NOT_LEADER;
    } else if (!request_decode(request->data, request->size, &kv)) {
        refusal = SQ_E_MALFORMED;
    } else if ((int64_t)single->count >= number(env, OPTION_QUEUE_LIMIT)) {
        refusal = SQ_E_OVERLOADED;
    }
    if (refusal != SQ_OK) {
        env->call->reply(env, request->reply_to, refusal, env->group_first, NULL, 0);
        return;
    }
    struct waiting *one = env->mem->alloc(env, sizeof(*one) + kv.padding);
    *one = (struct waiting){.reply_to = request->reply_to, .request = kv};
    memcpy(one->padding, (const uint8_t *)request->data + sizeof(kv), kv.padding);
    const uint32_t writers = (uint32_t)number(env, OPTION_WRITERS);
    const bool is_for_readers =
        request_only_looks(&kv, one->padding) && single->worker_count > writers;
    struct queue *queue = is_for_readers ? &single->reads : &single->requests;
    *queue->last = one;
    queue->last = &one->next;
    single->count++;
    const uint32_t end = is_for_readers ? single->worker_count : writers;
    for (uint32_t i = is_for_readers ? writers : 0; i < end; i++) {
        env->fiber->unpark(env, single->workers[i].fiber);
    }
}

/* One more connection to a database that has been examined. */
static enum sq_status connect(struct sq_env *env, const struct kv_options *how, struct kv **kv)
{
    return kv_recover(env, DATABASE, how, false, kv);
}

static enum sq_status start_upkeep(struct sq_env *env, const struct kv_options *how,
                                   void (*run)(struct sq_env *env, void *upkeep), sq_time interval)
{
    struct upkeep *upkeep = env->mem->alloc(env, sizeof(*upkeep));
    *upkeep = (struct upkeep){.interval = interval};
    enum sq_status status = connect(env, how, &upkeep->kv);
    if (status == SQ_OK) {
        env->fiber->spawn(env, run, upkeep);
    }
    return status;
}

/* All connections but the first one. */
static enum sq_status connect_others(struct sq_env *env, struct single *single,
                                     const struct kv_options *how)
{
    enum sq_status status = SQ_OK;
    for (uint32_t i = 1; i < single->worker_count && status == SQ_OK; i++) {
        status = connect(env, how, &single->workers[i].kv);
    }
    for (int64_t i = 0; i < number(env, OPTION_CHECKPOINTERS) && status == SQ_OK; i++) {
        status = start_upkeep(env, how, upkeep_checkpoint, number(env, OPTION_CHECKPOINT_INTERVAL));
    }
    if (number(env, OPTION_BACKUP_INTERVAL) > 0 && status == SQ_OK) {
        status = start_upkeep(env, how, upkeep_back_up, number(env, OPTION_BACKUP_INTERVAL));
    }
    return status;
}

static struct single *single_new(struct sq_env *env)
{
    struct single *single = env->mem->alloc(env, sizeof(*single));
    *single = (struct single){
        .requests = {.last = &single->requests.first},
        .reads = {.last = &single->reads.first},
        .worker_count = (uint32_t)(number(env, OPTION_WRITERS) + number(env, OPTION_READERS)),
    };
    single->workers = env->mem->alloc(env, single->worker_count * sizeof(*single->workers));
    for (uint32_t i = 0; i < single->worker_count; i++) {
        single->workers[i] = (struct worker){.single = single};
    }
    return single;
}

static enum sq_status boot(struct sq_env *env)
{
    struct single *single = single_new(env);
    env->state = single;
    const int64_t auto_checkpoint = number(env, OPTION_AUTO_CHECKPOINT);
    struct kv_options kv_options = {
        .journal = (enum kv_journal)number(env, OPTION_JOURNAL),
        .synchronous = (enum kv_synchronous)number(env, OPTION_SYNCHRONOUS),
        .cache_pages = (uint32_t)number(env, OPTION_CACHE_PAGES),
        .page_bytes = (uint32_t)number(env, OPTION_PAGE_SIZE),
        .powersafe_overwrite = number(env, OPTION_POWERSAFE_OVERWRITE) != 0,
        .is_shared = number(env, OPTION_WRITERS) > 1,
        .busy_timeout_ms = (uint32_t)(number(env, OPTION_BUSY_TIMEOUT) / 1000000),
        .checkpoint_pages = auto_checkpoint == 0 ? -1 : (int)auto_checkpoint,
    };
    bool examines = number(env, OPTION_INTEGRITY_CHECK) != 0;
    enum sq_status status =
        kv_recover(env, DATABASE, &kv_options, examines, &single->workers[0].kv);
    if (status == SQ_OK) {
        status = connect_others(env, single, &kv_options);
    }
    if (status != SQ_OK) {
        return status;
    }
    for (uint32_t i = 0; i < single->worker_count; i++) {
        struct worker *worker = &single->workers[i];
        const bool writes = (int64_t)i < number(env, OPTION_WRITERS);
        worker->fiber = env->fiber->spawn(env, writes ? writer_main : reader_main, worker);
    }
    bool is_serving = env->self == env->group_first;
    env->trace->role(env, is_serving ? SQ_ROLE_LEADER : SQ_ROLE_FOLLOWER);
    return SQ_OK;
}

/* It shows nothing of itself. */
static const struct sq_name names[1];

const struct sq_model model_sqlite_single = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "sqlite-single",
    .version = "sqlite " SQLITE_VERSION,
    .description =
        "One SQLite database with group commit and no replication. Only the first node serves "
        "requests. A write is acknowledged after COMMIT returns, and a failed transaction returns "
        "an error that leaves its outcome unknown. A node that finds its database corrupt at boot "
        "reports the corruption and serves no requests. With `synchronous` below `full`, a power "
        "loss can lose acknowledged writes.",
    .options = options,
    .option_count = OPTION_COUNT,
    .prepare = vfs_prepare,
    .boot = boot,
    .request = on_request,
    .roles = 1 << SQ_ROLE_LEADER | 1 << SQ_ROLE_FOLLOWER,
    .names = names,
    .steps = REQUEST_STEPS,
};
