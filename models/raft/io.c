/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Io. Two fibers matter: raft lives on the node's main fiber and nowhere else; the writer fiber
 * takes jobs from a queue, one after another, and hands them back through `done`, which a posted
 * call empties on the main fiber.
 *
 * Entries are encoded when they are submitted, into the last job of the queue if that one appends
 * too, so that all that arrives while the disk is busy becomes one write and one sync (group
 * commit), and a truncation in between keeps its place. libraft does not say at which index it
 * appends; we count as it does: one past the last entry submitted, back to the index of a
 * truncation, one past a snapshot that was installed.
 *
 * snapshot_put serves two purposes and does not say which. A snapshot of our own leaves the log
 * alone but for what is older than `trailing` entries, and is written on a fiber of its own beside
 * the log; one from the leader has no trailing entries and replaces the log, so the writer does it,
 * in its turn. The contract (docs/io.rst of libraft) knows only `trailing`: who asks for none loses
 * with each snapshot of his own what came after it, too, and new entries take the places of those,
 * while libraft goes on counting from what it has in memory. */
#include "io_load.h"

#define RETRY_DELAY INT64_C(5000000000) /* UV__DISK_RETRY_RATE of libraft 0.22 */
#define RETRY_POLLS 50                  /* checks for raft_close during that delay */

enum io_kind {
    JOB_APPEND,
    JOB_CUT,     /* remove entries from `index` on */
    JOB_INSTALL, /* a snapshot that replaces the log */
    JOB_PRUNE,   /* remove whole segments before `index` */
    JOB_COMPACT,
    JOB_PUT, /* a snapshot of our own */
    JOB_GET,
    JOB_WORK,
};

struct io_append {
    struct raft_io_append *request;
    raft_io_append_cb on_appended;
};

struct io_job {
    struct io_job *next;
    struct io *io;
    enum io_kind kind;
    int status; /* libraft's */
    uint64_t index;
    struct store_batch batch;
    struct io_append *appends;
    uint32_t append_count;
    uint32_t append_capacity;
    unsigned trailing;
    const struct raft_snapshot *snapshot;
    struct raft_snapshot *got;
    struct raft_io_snapshot_put *put;
    raft_io_snapshot_put_cb on_put;
    struct raft_io_snapshot_get *get;
    raft_io_snapshot_get_cb on_got;
#if !LIBRARY_HAS_STEPS
    struct raft_io_async_work *work;
    raft_io_async_work_cb on_worked;
#endif
};

int io_error_of(struct io *io, enum sq_status status)
{
    if (status == SQ_OK) {
        return 0;
    }
    if (status != SQ_E_NOENT) {
        io->observer
            .disk_errors++; /* to ask for a snapshot where there is none is no fault of the disk */
    }
    snprintf(io->raft_io.errmsg, sizeof(io->raft_io.errmsg), "disk error %d", (int)status);
    switch (status) {
    case SQ_E_NOSPC:
        return RAFT_NOSPACE;
    case SQ_E_NOENT:
        return RAFT_NOTFOUND;
    case SQ_E_INVALID:
        return RAFT_CORRUPT;
    default:
        return RAFT_IOERR;
    }
}

/* ---------------------------------------------------------------------------------------- jobs */

static void queue_push(struct io_queue *queue, struct io_job *job)
{
    job->next = NULL;
    if (queue->last == NULL) {
        queue->first = job;
    } else {
        queue->last->next = job;
    }
    queue->last = job;
}

static struct io_job *queue_pop(struct io_queue *queue)
{
    struct io_job *job = queue->first;
    if (job != NULL) {
        queue->first = job->next;
        if (queue->first == NULL) {
            queue->last = NULL;
        }
    }
    return job;
}

static struct io_job *job_new(struct io *io, enum io_kind kind)
{
    struct io_job *job = io->free_jobs;
    if (job != NULL) {
        io->free_jobs = job->next;
    } else {
        job = io->env->mem->alloc(io->env, sizeof(*job));
        *job = (struct io_job){.io = io};
    }
    job->kind = kind;
    job->status = 0;
    io->job_count++;
    return job;
}

/* Closed is who has nothing under way. */
static void run_closed(struct sq_env *env, void *argument)
{
    struct io *io = argument;
    (void)env;
    if (io->job_count == 0) {
        transport_run_sends(io);
        io->on_closed(&io->raft_io);
    }
}

static void io_close(struct raft_io *raft_io, raft_io_close_cb on_closed)
{
    struct io *io = io_of(raft_io);
    io->on_closed = on_closed;
    io->env->fiber->post(io->env, run_closed, io);
}

static void job_free(struct io_job *job)
{
    store_batch_clear(&job->batch);
    job->append_count = 0;
    struct io *io = job->io;
    job->next = io->free_jobs;
    io->free_jobs = job;
    io->job_count--;
    if (io->job_count == 0 && io->on_closed != NULL) {
        io->env->fiber->post(io->env, run_closed, io);
    }
}

static void job_run_callbacks(struct io_job *job)
{
    switch (job->kind) {
    case JOB_APPEND:
        for (uint32_t i = 0; i < job->append_count; i++) {
            job->appends[i].on_appended(job->appends[i].request, job->status);
        }
        break;
    case JOB_INSTALL:
    case JOB_PUT:
        job->on_put(job->put, job->status);
        break;
    case JOB_GET:
        job->on_got(job->get, job->got, job->status);
        break;
    case JOB_WORK:
#if !LIBRARY_HAS_STEPS
        job->on_worked(job->work, job->status);
#endif
        break;
    case JOB_CUT:
    case JOB_PRUNE:
    case JOB_COMPACT:
        break;
    }
}

/* After a failed write, libraft 0.18 drops the entries from its log without calling truncate. The
 * next entries take their indexes. A leader of 0.15 that does so has a bug, which is not excused.
 */
static void see_dropped(struct io *io)
{
    const raft_index next = raft_last_index(io->raft) + 1;
    if (io->is_broken && io->on_closed == NULL && io->raft->state != RAFT_LEADER &&
        next < io->next_kept) {
        observe(io->env, io->raft, &io->observer);
        io->env->trace->see(io->env, SQ_SEE_TRUNCATE, next, 0, 0, NULL);
        io->next_kept = next;
    }
}

static void run_done(struct sq_env *env, void *argument)
{
    struct io *io = argument;
    (void)env;
    io->is_posted = false;
    struct io_job *job;
    while ((job = queue_pop(&io->done)) != NULL) {
        job_run_callbacks(job);
        if (job->status != 0) {
            see_dropped(io);
        }
        job_free(job);
    }
    io->on_settle(io->context);
}

/* Any fiber: hands a job back to raft. */
static void job_done(struct io_job *job)
{
    struct io *io = job->io;
    queue_push(&io->done, job);
    if (PLANTED(io->env, WAKE_UP_LOST) && io->done.first == job) {
        return;
    }
    if (!io->is_posted) {
        io->is_posted = true;
        io->env->fiber->post(io->env, run_done, io);
    }
}

static void submit_write(struct io *io, struct io_job *job)
{
    queue_push(&io->writes, job);
    if (io->is_writer_idle) {
        io->is_writer_idle = false;
        io->env->fiber->unpark(io->env, io->writer);
    }
}

/* ---------------------------------------------------------------------------------- the writer */

/* libraft 0.22 expects that a failed write is repeated until it succeeds or the node closes. True:
 * the delay has passed, and the caller must repeat the write that ended with `status`. */
static bool wait_to_retry(struct io *io, enum sq_status status)
{
    if (!LIBRARY_HAS_STEPS || status == SQ_OK) {
        return false;
    }
    io->env->trace->log(io->env, "raft: write failed: %s", raft_strerror(io_error_of(io, status)));
    for (uint32_t i = 0; i < RETRY_POLLS && io->on_closed == NULL; i++) {
        io->env->clock->sleep(io->env, RETRY_DELAY / RETRY_POLLS);
    }
    return io->on_closed == NULL;
}

/* The status for libraft of a write that has ended. libraft 0.22 accepts no error. So the process
 * restarts after a write that the store cannot repeat, and recovers the log from the disk. */
static int finish_write(struct io *io, enum sq_status status)
{
    if (wait_to_retry(io, status)) {
        io->env->trace->log(io->env, "raft: restarting to recover the log");
        io->env->fiber->exit(io->env);
    }
    return LIBRARY_HAS_STEPS && status != SQ_OK ? RAFT_CANCELED : io_error_of(io, status);
}

/* Plant: tells raft that the entries are written before they are. */
static void acknowledge_early(struct io_job *job)
{
    struct io_job *early = job_new(job->io, JOB_APPEND);
    struct io_append *spare = early->appends;
    uint32_t spare_capacity = early->append_capacity;
    early->appends = job->appends;
    early->append_count = job->append_count;
    early->append_capacity = job->append_capacity;
    job->appends = spare;
    job->append_count = 0;
    job->append_capacity = spare_capacity;
    job_done(early);
}

const char *io_file_of(struct io *io, uint64_t index)
{
    const struct store *store = &io->store;
    uint32_t place = store->segment_count;
    while (place > 1 && store->segments[place - 1].first_index > index) {
        place--;
    }
    if (store->bolt != NULL || place == 0) {
        return STORE_BOLT_NAME;
    }
    const uint64_t first = store->segments[place - 1].first_index;
    if (first != io->file_first) {
        io->file_first = first;
        snprintf(io->file_name, sizeof(io->file_name), STORE_LOG_PREFIX "%016" PRIx64, first);
    }
    return io->file_name;
}

static enum sq_status write_append(struct io *io, struct io_job *job)
{
    enum sq_status status;
    do {
        status = store_append(&io->store, &job->batch);
        library_set_disk_full(&io->raft_io, status == SQ_E_NOSPC);
    } while (io->store.bolt == NULL && wait_to_retry(io, status));
    if (status != SQ_OK) {
        return status;
    }
    size_t offset = 0;
    struct store_record record;
    const char *file = io_file_of(io, job->batch.first_index);
    while (store_batch_next(&job->batch, &offset, &record)) {
        io->env->trace->see(io->env, SQ_SEE_DURABLE, record.index, record.term, record.hash, file);
    }
    io->durable_end = io->store.last_index;
    return SQ_OK;
}

static void see_cut(struct io *io, uint64_t index)
{
    if (index <= io->durable_end) {
        io->env->trace->see(io->env, SQ_SEE_CUT, index, 0, 0, NULL);
        io->durable_end = index - 1;
    }
}

static enum sq_status put_snapshot(struct io *io, const struct raft_snapshot *snapshot)
{
    struct sq_env *env = io->env;
    assert(snapshot->n_bufs == 1);
    size_t size = wire_configuration_size(&snapshot->configuration);
    uint8_t *configuration = env->mem->alloc(env, size);
    wire_configuration_encode(&snapshot->configuration, configuration);
    struct store_snapshot stored = {
        .index = snapshot->index,
        .term = snapshot->term,
        .configuration_index = snapshot->configuration_index,
        .configuration = {configuration, size},
        .data = {snapshot->bufs[0].base, snapshot->bufs[0].len},
    };
    enum sq_status status;
    do {
        status = store_put_snapshot(&io->store, &stored);
    } while (wait_to_retry(io, status));
    env->mem->free(env, configuration);
    if (status == SQ_OK) {
        env->trace->see(env, SQ_SEE_SNAPSHOT, stored.index, stored.term, 0, NULL);
    }
    return status;
}

static enum sq_status write_install(struct io *io, const struct raft_snapshot *snapshot)
{
    enum sq_status status = put_snapshot(io, snapshot);
    if (status == SQ_OK) {
        see_cut(io, snapshot->index + 1);
        status = store_reset(&io->store, snapshot->index, snapshot->term);
        io->durable_end = snapshot->index;
    }
    return status;
}

static void write_job(struct io *io, struct io_job *job)
{
    enum sq_status status = SQ_E_IO;
    switch (job->kind) {
    case JOB_APPEND:
        if (PLANTED(io->env, ACKNOWLEDGED_BEFORE_WRITTEN)) {
            acknowledge_early(job);
        }
        status = io->is_broken ? SQ_E_IO : write_append(io, job);
        break;
    case JOB_CUT:
        if (!io->is_broken) {
            see_cut(io, job->index);
            status = store_cut(&io->store, job->index);
        }
        break;
    case JOB_INSTALL:
        status = io->is_broken ? SQ_E_IO : write_install(io, job->snapshot);
        break;
    case JOB_PRUNE:
        if (!io->is_broken) {
            store_prune(&io->store, job->index);
        }
        job_free(job);
        return;
    case JOB_COMPACT:
        status = io->is_broken ? SQ_E_IO : bolt_compact(io->store.bolt);
        break;
    case JOB_PUT:
    case JOB_GET:
    case JOB_WORK:
        assert(!"not a job of the writer");
        break;
    }
    io->is_broken = io->is_broken || status != SQ_OK;
    job->status = finish_write(io, status);
    if (job->kind == JOB_CUT || job->kind == JOB_COMPACT) {
        job_free(job);
    } else {
        job_done(job);
    }
}

static void writer_main(struct sq_env *env, void *argument)
{
    struct io *io = argument;
    struct io_job *job;
    while ((job = queue_pop(&io->writes)) != NULL) {
        write_job(io, job);
    }
    io->is_writer_idle = true;
    env->fiber->rest(env);
}

/* ----------------------------------------------------------------------------- term, vote, log */

static int io_set_term(struct raft_io *raft_io, raft_term term)
{
    struct io *io = io_of(raft_io);
    observe_before_write(io->env, io->raft, &io->observer);
    enum sq_status status = store_set_meta(&io->store, term, 0);
    if (status == SQ_OK || LIBRARY_HAS_STEPS) { /* 0.22 has entered the term already */
        io->term = term;
    }
    return io_error_of(io, status);
}

static int io_set_vote(struct raft_io *raft_io, raft_id server_id)
{
    struct io *io = io_of(raft_io);
    observe_before_write(io->env, io->raft, &io->observer);
    enum sq_status status = PLANTED(io->env, VOTE_NOT_PERSISTED)
                                ? SQ_OK
                                : store_set_meta(&io->store, io->term, server_id);
    if (status == SQ_OK && server_id != 0) {
        /* Raft's ids count from 1, so this is the node + 1. */
        io->env->trace->see(io->env, SQ_SEE_VOTE, io->term, io->env->group_first + server_id, 0,
                            NULL);
    }
    return io_error_of(io, status);
}

/* The job that appends next, if it has room for an entry of so many bytes, or a new one. */
static struct io_job *append_job(struct io *io, size_t size)
{
    struct io_job *job = io->writes.last;
    bool is_limited = io->append_bytes > 0 && io->raft->state == RAFT_LEADER;
    bool is_full = job != NULL && is_limited && job->batch.size > 0 &&
                   job->batch.size + STORE_RECORD_HEADER + pad8(size) > io->append_bytes;
    if (job == NULL || job->kind != JOB_APPEND || is_full) {
        job = job_new(io, JOB_APPEND);
        submit_write(io, job);
    }
    return job;
}

static int io_append(struct raft_io *raft_io, struct raft_io_append *request,
                     const struct raft_entry entries[], unsigned n, raft_io_append_cb on_appended)
{
    struct io *io = io_of(raft_io);
    struct sq_env *env = io->env;
    observe_before_write(env, io->raft, &io->observer);
    if (PLANTED(env, LEADER_OVERWRITES) && io->raft->state == RAFT_LEADER &&
        io->next_index > io->durable_end + 1) {
        raft_io->truncate(raft_io, io->next_index - 1);
    }
    /* After an error that it ignored, libraft 0.22 counts entries that its log lacks. The array is
     * then shorter than `n`, and libraft's own backend would read past its end. */
    if (LIBRARY_HAS_STEPS && !observe_log_ends_at(io->raft, raft_last_index(io->raft))) {
        env->trace->always(env, false, "raft.append-follows-log",
                           "libraft appended entries that are missing from its log in memory");
        env->fiber->exit(env);
    }
    struct io_job *job = NULL;
    for (unsigned i = 0; i < n; i++) {
        const struct raft_entry *entry = &entries[i];
        job = append_job(io, entry->buf.len);
        uint64_t hash = store_batch_add(env, &job->batch, io->next_index, entry->term, entry->type,
                                        entry->buf.base, entry->buf.len);
        env->trace->see(env, SQ_SEE_APPEND, io->next_kept, entry->term, hash, NULL);
        io->next_index++;
        io->next_kept++;
    }
    assert(job != NULL);
    env->trace->always(env, raft_last_index(io->raft) == io->next_kept - 1 || io->is_broken,
                       "raft.append-follows-log",
                       "libraft appended entries to the disk at another index than in memory");
    if (job->append_count == job->append_capacity) {
        job->append_capacity = job->append_capacity == 0 ? 16 : job->append_capacity * 2;
        job->appends =
            env->mem->realloc(env, job->appends, job->append_capacity * sizeof(*job->appends));
    }
    job->appends[job->append_count++] = (struct io_append){request, on_appended};
    return 0;
}

static int io_truncate(struct raft_io *raft_io, raft_index index)
{
    struct io *io = io_of(raft_io);
    if (LIBRARY_HAS_STEPS && index >= io->next_kept) {
        return 0;
    }
    observe_before_write(io->env, io->raft, &io->observer);
    io->env->trace->see(io->env, SQ_SEE_TRUNCATE, index, 0, 0, NULL);
    struct io_job *job = job_new(io, JOB_CUT);
    job->index = index;
    if (index < io->next_index) {
        io->next_index = index;
    }
    if (index < io->next_kept) {
        io->next_kept = index;
    }
    submit_write(io, job);
    return 0;
}

/* ----------------------------------------------------------------------------- snapshots, work */

static void put_main(struct sq_env *env, void *argument)
{
    struct io_job *job = argument;
    struct io *io = job->io;
    (void)env;
    enum sq_status status = put_snapshot(io, job->snapshot);
    job->status = finish_write(io, status);
    if (status == SQ_OK && job->snapshot->index > job->trailing) {
        struct io_job *prune = job_new(io, JOB_PRUNE);
        prune->index = job->snapshot->index - job->trailing + 1;
        submit_write(io, prune);
    }
    job_done(job);
}

static int io_snapshot_put(struct raft_io *raft_io, unsigned trailing,
                           struct raft_io_snapshot_put *request,
                           const struct raft_snapshot *snapshot, raft_io_snapshot_put_cb on_put)
{
    struct io *io = io_of(raft_io);
    if (io->on_closed != NULL) {
        return RAFT_CANCELED;
    }
    observe_before_write(io->env, io->raft, &io->observer);
    const bool is_own = library_puts_own_snapshot(io->raft);
    struct io_job *job = job_new(io, trailing == 0 ? JOB_INSTALL : JOB_PUT);
    job->put = request;
    job->on_put = on_put;
    job->snapshot = snapshot;
    job->trailing = trailing;
    if (trailing == 0) {
        if (!is_own && io->next_kept > snapshot->index + 1) {
            io->env->trace->see(io->env, SQ_SEE_TRUNCATE, snapshot->index + 1, 0, 0, NULL);
        }
        if (!is_own) {
            io->env->trace->sometimes(io->env, "snapshot.installed");
        }
        io->next_index = snapshot->index + 1;
        io->next_kept = is_own ? io->next_kept : io->next_index;
        submit_write(io, job);
    } else {
        io->env->fiber->spawn(io->env, put_main, job);
    }
    return 0;
}

static void get_main(struct sq_env *env, void *argument)
{
    struct io_job *job = argument;
    struct store_snapshot stored;
    uint8_t *bytes = NULL;
    enum sq_status status = store_get_snapshot(&job->io->store, &stored, &bytes);
    job->status = io_error_of(job->io, status);
    job->got = NULL;
    if (status == SQ_OK) {
        job->status = io_load_snapshot(&stored, &job->got);
        env->mem->free(env, bytes);
    }
    job_done(job);
}

static int io_snapshot_get(struct raft_io *raft_io, struct raft_io_snapshot_get *request,
                           raft_io_snapshot_get_cb on_got)
{
    struct io *io = io_of(raft_io);
    struct io_job *job = job_new(io, JOB_GET);
    job->get = request;
    job->on_got = on_got;
    io->env->fiber->spawn(io->env, get_main, job);
    return 0;
}

#if !LIBRARY_HAS_STEPS
static void work_main(struct sq_env *env, void *argument)
{
    struct io_job *job = argument;
    (void)env;
    job->status = job->work->work(job->work);
    job_done(job);
}

static int io_async_work(struct raft_io *raft_io, struct raft_io_async_work *request,
                         raft_io_async_work_cb on_worked)
{
    struct io *io = io_of(raft_io);
    struct io_job *job = job_new(io, JOB_WORK);
    job->work = request;
    job->on_worked = on_worked;
    io->env->fiber->spawn(io->env, work_main, job);
    return 0;
}
#endif

/* -------------------------------------------------------------------------- life, time, chance */

static int io_init(struct raft_io *raft_io, raft_id id, const char *address)
{
    (void)raft_io;
    (void)id;
    (void)address;
    return 0; /* the disk has been read by io_open */
}

static int io_start(struct raft_io *raft_io, unsigned msecs, raft_io_tick_cb on_tick,
                    raft_io_recv_cb on_receive)
{
    struct io *io = io_of(raft_io);
    struct sq_env *env = io->env;
    io->on_tick = on_tick;
    io->on_receive = on_receive;
    io->tick_every = io->tick_wanted > 0 ? io->tick_wanted : (sq_time)msecs * 1000000;
    /* A phase of its own, or all nodes would time out in lock-step. */
    sq_time phase = 1 + (sq_time)env->rand->below(env, (uint64_t)io->tick_every);
    if (!(PLANTED(env, NO_TICK_AFTER_RESTART) && env->incarnation > 1)) {
        env->clock->start(env, phase, io->tick_tag);
    }
    io->is_writer_idle = false;
    io->writer = env->fiber->spawn(env, writer_main, io);
    return 0;
}

void io_tick(struct io *io)
{
    if (library_is_closed(io->raft)) {
        return;
    }
    io->env->clock->start(io->env, io->tick_every, io->tick_tag);
    io->on_tick(&io->raft_io);
}

static raft_time io_time(struct raft_io *raft_io)
{
    struct sq_env *env = io_of(raft_io)->env;
    return (raft_time)(env->clock->monotonic(env) / 1000000);
}

static int io_random(struct raft_io *raft_io, int min, int max)
{
    struct sq_env *env = io_of(raft_io)->env;
    return max <= min ? min : min + (int)env->rand->below(env, (uint64_t)(max - min));
}

void io_compact(struct io *io)
{
    if (io->store.bolt != NULL) {
        submit_write(io, job_new(io, JOB_COMPACT));
    }
}

enum sq_status io_open(struct io *io, struct sq_env *env, struct raft *raft,
                       const struct io_options *options, void (*on_settle)(void *context),
                       void *context)
{
    *io = (struct io){
        .env = env,
        .raft = raft,
        .append_bytes = options->append_bytes,
        .tick_tag = options->tick_tag,
        .on_settle = on_settle,
        .context = context,
    };
    io->raft_io = (struct raft_io){
        .version = 2,
        .impl = io,
        .init = io_init,
        .close = io_close,
        .load = io_load,
        .start = io_start,
        .bootstrap = io_bootstrap,
        .recover = io_recover,
        .set_term = io_set_term,
        .set_vote = io_set_vote,
        .send = transport_send,
        .append = io_append,
        .truncate = io_truncate,
        .snapshot_put = io_snapshot_put,
        .snapshot_get = io_snapshot_get,
        .time = io_time,
        .random = io_random,
    };
#if !LIBRARY_HAS_STEPS
    io->raft_io.async_work = io_async_work;
#endif
    library_set_disk_full(&io->raft_io, false);
    io->peers = env->mem->alloc(env, env->group_size * sizeof(*io->peers));
    for (uint32_t i = 0; i < env->group_size; i++) {
        io->peers[i] = (struct io_peer){0};
        snprintf(io->peers[i].address, sizeof(io->peers[i].address), "%" PRIu32, i + 1);
    }
    return store_open_with(&io->store, env, &options->store, &io->image);
}
