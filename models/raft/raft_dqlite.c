/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Model `raft-dqlite`: the components of dqlite without its server: libraft, libdqlite's VFS and
 * SQLite, all unmodified.
 *
 * Only the leader runs SQL. The VFS keeps the database in memory and withholds the pages that a
 * COMMIT writes. These pages form the log entry. Every node, including the leader, applies them to
 * its database once the entry is committed. So a transaction starts only after the previous one was
 * applied or aborted and, in a new term, after the leader has applied its whole log. At boot the
 * database is restored from the last snapshot, which also consists of pages, and the log after it.
 *
 * An entry is a u64 page count, a u64 number for each page, then the pages.
 *
 * Nothing here blocks: all code runs on the main fiber. SQLite's list of VFSs belongs to the
 * process, but the files of dqlite's VFS belong to a node. So the list has one VFS, and `enter`
 * switches it to the files of the running node. Call `enter` before any call to dqlite or the
 * store. */
#include "../models.h"
#include "../shared/request.h"
#include "../sqlite/answer.h"
#include "../sqlite/vfs.h"

#include <assert.h>
#include <dqlite.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>

#include "heap.h"
#include "operator.h"
#include "replica.h"
#include "wire.h"

#define DATABASE       "kv.db"
#define DQLITE_VFS     "dqlite"
#define EXAMINED_EVERY 64 /* entries */
#define SQL_SIZE       160
#define WAL_HEADER     32
#define FRAME_HEADER   24

enum option {
    OPTION_BATCH = REPLICA_OPTION_COUNT,
    OPTION_BACKLOG,
    OPTION_CHECKPOINT,
    OPTION_PAGE_SIZE,
    OPTION_LOCAL_READS,
    OPTION_COUNT,
};

static const struct sq_option options[OPTION_COUNT] = {
    REPLICA_OPTIONS,
    {"batch", SQ_OPTION_COUNT, "1", "1..",
     "maximum number of updates per transaction. Only one transaction is in flight at a time, so "
     "the value 1 allows only one update per replication round trip"},
    {"backlog", SQ_OPTION_COUNT, "10000", "1..",
     "maximum number of queued updates. The leader rejects further updates as overloaded"},
    {"checkpointPages", SQ_OPTION_COUNT, "1000", "1..",
     "WAL size, in pages, at which a node checkpoints"},
    {"pageSize", SQ_OPTION_SIZE, "4KiB", "512B..32KiB",
     "size of SQLite's pages, which are the unit of replication"},
    {"localReads", SQ_OPTION_BOOLEAN, "false", NULL,
     "with `reads: log`, a leader normally commits a log entry before a read to confirm its "
     "leadership. With true, the leader skips that step if it has applied its whole log. Version "
     "1.11 of dqlite's server takes this shortcut, which can return stale data"},
};

struct update {
    struct update *next;
    struct sq_reply_to to;
    struct answer answer;
    struct sq_kv_request request;
    uint8_t padding[];
};

struct read {
    struct raft_barrier barrier; /* first, because libraft returns its address */
    struct raft_dqlite *model;
    struct sq_reply_to to;
    uint64_t key;
};

struct raft_dqlite {
    struct replica replica; /* first */
    void *files;            /* files of dqlite's VFS */
    struct kv *kv;
    bool is_outdated;     /* other nodes' pages were applied since `kv` read its tables */
    struct update *first; /* waiting */
    struct update *last;
    uint32_t waiting;
    struct update *working; /* updates of the logged but unapplied transaction */
    struct raft_apply apply;
    struct raft_barrier barrier;
    bool is_catching_up;   /* the barrier is in flight */
    raft_term writes_term; /* term in which this leader has applied all earlier entries */
    uint64_t examined;     /* position */
};

static sqlite3_vfs dqlite_vfs; /* shared by all nodes; pAppData is the running node's */

static void enter(const struct raft_dqlite *model)
{
    dqlite_vfs.pAppData = model->files;
    vfs_enter();
}

/* ------------------------------------------------------------------------------------- entries */

static size_t pages_at(uint64_t count)
{
    return sizeof(uint64_t) * (1 + count);
}

/* Takes the pages that the last COMMIT wrote. No more of them: `base` is NULL. */
static int take_entry(size_t page_size, struct raft_buffer *entry)
{
    dqlite_vfs_frame *frames = NULL;
    unsigned count = 0;
    *entry = (struct raft_buffer){0};
    int result = dqlite_vfs_poll(&dqlite_vfs, DATABASE, &frames, &count);
    if (result != 0 || count == 0) {
        return result;
    }
    entry->len = pages_at(count) + count * page_size;
    entry->base = raft_heap_take(entry->len);
    uint64_t *words = entry->base;
    uint8_t *page = (uint8_t *)entry->base + pages_at(count);
    words[0] = count;
    for (unsigned i = 0; i < count; i++, page += page_size) {
        words[1 + i] = frames[i].page_number;
        memcpy(page, frames[i].data, page_size);
        sqlite3_free(frames[i].data);
    }
    sqlite3_free(frames);
    return 0;
}

static int apply_entry(const struct raft_buffer *entry, size_t page_size)
{
    static_assert(sizeof(unsigned long) == sizeof(uint64_t), "numbers of pages are as in memory");
    unsigned long *words = entry->base;
    if (entry->len < sizeof(*words) || words[0] > entry->len / page_size ||
        entry->len != pages_at(words[0]) + words[0] * page_size) {
        return RAFT_MALFORMED;
    }
    return dqlite_vfs_apply(&dqlite_vfs, DATABASE, (unsigned)words[0], words + 1,
                            (uint8_t *)entry->base + pages_at(words[0]));
}

/* ------------------------------------------------------------------------------------ database */

static size_t page_size_of(const struct raft_dqlite *model)
{
    return (size_t)model->replica.env->options[OPTION_PAGE_SIZE].number;
}

/* Every node begins with the same tables, which are in no log. */
static bool create_tables(const struct raft_dqlite *model)
{
    char sql[SQL_SIZE];
    struct raft_buffer entry = {0};
    sqlite3 *db = NULL;
    snprintf(sql, sizeof(sql),
             "PRAGMA page_size = %zu; PRAGMA temp_store = memory; PRAGMA synchronous = off;"
             "PRAGMA journal_mode = wal",
             page_size_of(model));
    const int flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE;
    const bool is_fine = sqlite3_open_v2(DATABASE, &db, flags, DQLITE_VFS) == SQLITE_OK &&
                         sqlite3_db_config(db, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, NULL) == 0 &&
                         sqlite3_exec(db, sql, NULL, NULL, NULL) == SQLITE_OK &&
                         sqlite3_exec(db, kv_schema, NULL, NULL, NULL) == SQLITE_OK &&
                         take_entry(page_size_of(model), &entry) == 0 && entry.base != NULL &&
                         apply_entry(&entry, page_size_of(model)) == 0;
    raft_free(entry.base);
    return sqlite3_close(db) == SQLITE_OK && is_fine;
}

static enum sq_status open_store(struct raft_dqlite *model)
{
    struct sq_env *env = model->replica.env;
    const struct kv_options kv_options = {
        .vfs = DQLITE_VFS,
        .journal = KV_JOURNAL_WAL,
        .synchronous = KV_SYNCHRONOUS_OFF,
        .page_bytes = (uint32_t)page_size_of(model),
        .checkpoint_pages = -1,
    };
    char message[KV_MESSAGE_SIZE];
    enum sq_status status = kv_open(env, DATABASE, &kv_options, &model->kv, message);
    if (status == SQ_OK) {
        (void)sqlite3_db_config(kv_connection(model->kv), SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1,
                                NULL);
    } else {
        env->trace->log(env, "the database cannot be used: %s", message);
    }
    model->is_outdated = false;
    return status;
}

/* Refreshes the store to include the applied entries. */
static enum sq_status refresh(struct raft_dqlite *model)
{
    const enum sq_status status = model->is_outdated ? kv_rollback(model->kv) : SQ_OK;
    model->is_outdated = status != SQ_OK;
    return status;
}

/* Checks that the database is valid and equal on all nodes. That takes a scan, so it runs only
 * occasionally, at the same log positions on every node. */
static void examine(struct raft_dqlite *model)
{
    struct sq_env *env = model->replica.env;
    char message[KV_MESSAGE_SIZE] = "the tables cannot be read";
    enum sq_status status = refresh(model);
    if (status == SQ_OK) {
        status = kv_examine(model->kv, message);
    }
    env->trace->see(env, SQ_SEE_INTEGRITY, status == SQ_OK, 0, 0,
                    status == SQ_OK ? "sqlite" : message);
    if (status == SQ_OK) {
        env->trace->see(env, SQ_SEE_STATE, kv_position(model->kv), kv_digest(model->kv), 0, NULL);
    }
}

/* Each node checkpoints independently, as in dqlite's server. */
static void checkpoint(struct raft_dqlite *model)
{
    struct sqlite3 *db = kv_connection(model->kv);
    sqlite3_file *wal = NULL;
    sqlite3_int64 size = 0;
    const size_t limit = (size_t)model->replica.env->options[OPTION_CHECKPOINT].number;
    (void)sqlite3_file_control(db, "main", SQLITE_FCNTL_JOURNAL_POINTER, &wal);
    if (wal == NULL || wal->pMethods == NULL || wal->pMethods->xFileSize(wal, &size) != SQLITE_OK ||
        (size_t)size < WAL_HEADER + limit * (FRAME_HEADER + page_size_of(model))) {
        return;
    }
    const int code = sqlite3_wal_checkpoint_v2(db, "main", SQLITE_CHECKPOINT_TRUNCATE, NULL, NULL);
    if (code == SQLITE_OK) {
        model->replica.env->trace->sometimes(model->replica.env, "raft-dqlite.checkpoint");
    }
}

/* --------------------------------------------------------------------------------- the leader */

/* Responds with the result, or with `status` if that is not SQ_OK. */
static void answer(struct replica *replica, struct sq_reply_to to, const struct answer *found,
                   enum sq_status status)
{
    replica_answer_with(replica,
                        &(struct replica_answer){to, status == SQ_OK ? found->status : status,
                                                 found->reply, found->whole});
}

/* Responds to the transaction's updates, each with its own result unless `status` is an error. */
static void finish(struct raft_dqlite *model, enum sq_status status)
{
    struct replica *replica = &model->replica;
    while (model->working != NULL) {
        struct update *update = model->working;
        model->working = update->next;
        answer(replica, update->to, &update->answer, status);
        replica->env->mem->free(replica->env, update);
    }
}

/* Discards the pending transaction. It may still be in the log, and be applied later. */
static void give_up(struct raft_dqlite *model, enum sq_status status)
{
    enter(model);
    (void)dqlite_vfs_abort(&dqlite_vfs, DATABASE);
    model->is_outdated = true;
    model->writes_term = 0;
    finish(model, status);
}

static void on_applied(struct raft_apply *apply, int result, void *)
{
    struct raft_dqlite *model = apply->data;
    if (result == 0) {
        finish(model, SQ_OK);
    } else {
        model->replica.env->trace->sometimes(model->replica.env, "raft-dqlite.aborted");
        give_up(model, replica_status(result));
    }
}

static void take_updates(struct raft_dqlite *model)
{
    struct update **end = &model->working;
    for (int64_t i = model->replica.env->options[OPTION_BATCH].number;
         i > 0 && model->first != NULL; i--) {
        *end = model->first;
        end = &model->first->next;
        model->first = model->first->next;
        model->waiting--;
    }
    *end = NULL;
}

static enum sq_status run_transaction(struct raft_dqlite *model, uint64_t position)
{
    enum sq_status status = refresh(model);
    if (status == SQ_OK) {
        status = kv_begin(model->kv);
    }
    for (struct update *update = model->working; status == SQ_OK && update != NULL;
         update = update->next) {
        status =
            answer_apply(model->kv, &update->request, update->padding, position, &update->answer);
        replica_charge(&model->replica, sizeof(update->request) + update->request.padding);
    }
    return status == SQ_OK ? kv_commit(model->kv) : status;
}

static void write_next(struct raft_dqlite *model)
{
    struct raft *raft = &model->replica.raft;
    struct raft_buffer entry = {0};
    int result = RAFT_IOERR;
    const raft_index position = raft_last_index(raft) + 1;
    take_updates(model);
    const enum sq_status status = run_transaction(model, position);
    if (status == SQ_OK && take_entry(page_size_of(model), &entry) == 0 && entry.base != NULL) {
        model->apply.data = model;
        result = raft_apply(raft, &model->apply, &entry, 1, on_applied);
        assert(result != 0 || model->apply.index == position);
    }
    if (result != 0) { /* the entry is in no log */
        raft_free(entry.base);
        give_up(model, result == RAFT_NOTLEADER ? SQ_E_NOT_LEADER : SQ_E_UNAVAILABLE);
    }
}

static void refuse_waiting(struct raft_dqlite *model, enum sq_status status)
{
    while (model->first != NULL) {
        take_updates(model);
        finish(model, status);
    }
}

static void on_caught_up(struct raft_barrier *barrier, int result)
{
    struct raft_dqlite *model = barrier->data;
    model->is_catching_up = false;
    if (result == 0) {
        model->writes_term = model->replica.raft.current_term;
    }
}

/* Runs at the end of each event. */
static void go_on(struct replica *replica)
{
    struct raft_dqlite *model = (struct raft_dqlite *)replica;
    struct raft *raft = &replica->raft;
    if (model->first == NULL || model->working != NULL || model->is_catching_up) {
        return;
    }
    enter(model);
    if (library_state(raft) != RAFT_LEADER) {
        refuse_waiting(model, SQ_E_NOT_LEADER);
    } else if (model->writes_term == raft->current_term ||
               raft_last_applied(raft) == raft_last_index(raft)) {
        model->writes_term = raft->current_term;
        write_next(model);
    } else {
        model->barrier.data = model;
        model->is_catching_up = raft_barrier(raft, &model->barrier, on_caught_up) == 0;
        if (!model->is_catching_up) {
            refuse_waiting(model, SQ_E_UNAVAILABLE);
        }
    }
}

static void read_now(struct replica *replica, struct sq_reply_to to, uint64_t key)
{
    const struct raft_dqlite *model = (struct raft_dqlite *)replica;
    uint64_t value = 0;
    enter(model);
    const enum sq_status status = kv_read(model->kv, key, &value);
    replica_charge(replica, sizeof(struct sq_kv_request));
    replica_answer(replica, to, status == SQ_OK ? SQ_OK : SQ_E_IO, value);
}

static void read_leased(struct replica *replica, const struct sq_request *request,
                        const struct sq_kv_request *decoded)
{
    const struct raft_dqlite *model = (struct raft_dqlite *)replica;
    struct answer found = {.status = SQ_OK};
    enter(model);
    const enum sq_status status =
        answer_look(model->kv, decoded, (const uint8_t *)request->data + sizeof(*decoded), &found);
    replica_charge(replica, request->size);
    answer(replica, request->reply_to, &found, status == SQ_OK ? SQ_OK : SQ_E_IO);
}

static void on_read_barrier(struct raft_barrier *barrier, int result)
{
    struct read *read = (struct read *)barrier;
    struct replica *replica = &read->model->replica;
    if (result == 0) {
        read_now(replica, read->to, read->key);
    } else {
        replica_answer(replica, read->to, replica_status(result), 0);
    }
    replica->env->mem->free(replica->env, read);
}

static void read_behind_log(struct raft_dqlite *model, struct sq_reply_to to, uint64_t key)
{
    struct sq_env *env = model->replica.env;
    struct raft *raft = &model->replica.raft;
    if (env->options[OPTION_LOCAL_READS].number != 0 &&
        (model->working != NULL || raft_last_applied(raft) == raft_last_index(raft))) {
        read_now(&model->replica, to, key);
        return;
    }
    struct read *read = env->mem->alloc(env, sizeof(*read));
    *read = (struct read){.model = model, .to = to, .key = key};
    if (raft_barrier(raft, &read->barrier, on_read_barrier) != 0) {
        replica_answer(&model->replica, to, SQ_E_UNAVAILABLE, 0);
        env->mem->free(env, read);
    }
}

static void submit(struct replica *replica, const struct sq_request *request,
                   const struct sq_kv_request *decoded)
{
    struct raft_dqlite *model = (struct raft_dqlite *)replica;
    struct sq_env *env = replica->env;
    if (decoded->kind == SQ_KV_READ) {
        read_behind_log(model, request->reply_to, decoded->key);
        return;
    }
    if ((int64_t)model->waiting >= env->options[OPTION_BACKLOG].number) {
        replica_answer(replica, request->reply_to, SQ_E_OVERLOADED, 0);
        return;
    }
    struct update *update = env->mem->alloc(env, sizeof(*update) + decoded->padding);
    *update = (struct update){.to = request->reply_to, .request = *decoded};
    memcpy(update->padding, (const uint8_t *)request->data + sizeof(*decoded), decoded->padding);
    if (model->first == NULL) {
        model->first = update;
    } else {
        model->last->next = update;
    }
    model->last = update;
    model->waiting++;
}

/* --------------------------------------------------------------------------- the state machine */

static int fsm_apply(struct raft_fsm *fsm, const struct raft_buffer *buffer, void **result)
{
    struct raft_dqlite *model = fsm->data;
    struct sq_env *env = model->replica.env;
    uint64_t hash;
    const uint64_t position = replica_applying(&model->replica, buffer, &hash);
    *result = NULL;
    enter(model);
    const int code = apply_entry(buffer, page_size_of(model));
    if (code != 0) {
        return code;
    }
    model->is_outdated = model->is_outdated || model->working == NULL;
    replica_charge(&model->replica, buffer->len);
    env->trace->see(env, SQ_SEE_APPLY, position, hash, 0, NULL);
    if (position / EXAMINED_EVERY != model->examined / EXAMINED_EVERY) {
        examine(model);
    }
    model->examined = position;
    checkpoint(model);
    return 0;
}

static int fsm_snapshot(struct raft_fsm *fsm, struct raft_buffer *bufs[], unsigned *n_bufs)
{
    struct raft_dqlite *model = fsm->data;
    struct raft_buffer content = {0};
    enter(model);
    const int result = dqlite_vfs_snapshot(&dqlite_vfs, DATABASE, &content.base, &content.len);
    if (result != 0) {
        return RAFT_IOERR;
    }
    *bufs = raft_heap_take(sizeof(**bufs));
    (*bufs)[0] = content;
    *n_bufs = 1;
    replica_charge(&model->replica, content.len);
    return 0;
}

/* No connection may be open, because SQLite would keep using its cached pages. */
static int fsm_restore(struct raft_fsm *fsm, struct raft_buffer *buffer)
{
    struct raft_dqlite *model = fsm->data;
    struct sq_env *env = model->replica.env;
    enter(model);
    kv_close(model->kv);
    model->kv = NULL;
    if (dqlite_vfs_restore(&dqlite_vfs, DATABASE, buffer->base, buffer->len) != 0 ||
        open_store(model) != SQ_OK) {
        return RAFT_CORRUPT;
    }
    replica_charge(&model->replica, buffer->len);
    raft_free(buffer->base); /* the state machine now owns it */
    examine(model);
    model->examined = kv_position(model->kv);
    env->trace->sometimes(env, "raft.restored-snapshot");
    return 0;
}

/* ----------------------------------------------------------------------------------- the model */

static const struct replica_machine machine = {
    .read = read_leased, .submit = submit, .go_on = go_on, .takes_steps = true};

static const struct raft_fsm fsm_prototype = {
    .version = 1,
    .apply = fsm_apply,
    .snapshot = fsm_snapshot,
    .restore = fsm_restore,
};

static enum sq_status model_boot(struct sq_env *env)
{
    struct raft_dqlite *model = env->mem->alloc(env, sizeof(*model));
    memset(model, 0, sizeof(*model));
    env->state = model;
    model->replica.env = env;
    sqlite3_vfs vfs;
    if (dqlite_vfs_init(&vfs, DQLITE_VFS) != 0) {
        return SQ_E_IO;
    }
    model->files = vfs.pAppData;
    enter(model);
    enum sq_status status = create_tables(model) ? open_store(model) : SQ_E_IO;
    if (status == SQ_OK) {
        status = replica_boot(&model->replica, env, &fsm_prototype, &machine);
    }
    if (status == SQ_OK) {
        env->trace->see(env, SQ_SEE_RECOVERED, model->replica.raft.last_applied, 0, 0, NULL);
    }
    return status;
}

static void prepare(void)
{
    vfs_prepare();
    raft_heap_install();
    if (dqlite_vfs.zName != NULL) {
        return;
    }
    if (dqlite_vfs_init(&dqlite_vfs, DQLITE_VFS) != 0 ||
        sqlite3_vfs_register(&dqlite_vfs, 0) != SQLITE_OK) {
        fprintf(stderr, "dqlite's VFS cannot be registered\n");
        abort();
    }
    dqlite_vfs_close(&dqlite_vfs); /* its files: each node brings its own */
    dqlite_vfs.pAppData = NULL;
}

static const struct sq_name names[] = {
    REPLICA_NAMES,
    OPERATOR_NAMES,
    {SQ_NAME_PROBE, "raft-dqlite.aborted",
     "a transaction was aborted after it had been appended to the log"},
    {SQ_NAME_PROBE, "raft-dqlite.checkpoint", "a node checkpointed its WAL"},
};

const struct sq_model model_raft_dqlite = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "raft-dqlite",
    .version = "libraft " RAFT_VERSION ", dqlite " DQLITE_VERSION ", sqlite " SQLITE_VERSION,
    .description = "The core of dqlite: SQLite on libdqlite's VFS, replicated by libraft, all "
                   "unmodified. The database is in memory, and every node applies a transaction's "
                   "pages after libraft has committed them. Replicas have identical tables, and "
                   "each update is applied once. Reads can be stale with `localReads`. The dqlite "
                   "server (its protocol and role management) is not simulated.",
    .options = options,
    .option_count = OPTION_COUNT,
    .prepare = prepare,
    .boot = model_boot,
    .deliver = replica_deliver,
    .request = replica_request,
    .timer = replica_timer,
    .signal = replica_signal,
    .signals = replica_signals,
    .signal_count = REPLICA_SIGNAL_COUNT,
    .roles = 1 << SQ_ROLE_FOLLOWER | 1 << SQ_ROLE_CANDIDATE | 1 << SQ_ROLE_LEADER,
    .names = names,
    .name_count = sizeof(names) / sizeof(names[0]),
    .describe = wire_describe,
    .fault_model = REPLICA_FAULT_MODEL,
    .steps = REQUEST_STEPS,
};
