/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * bare TAPE TIMES: replays the calls of a tape (tape.h) to libraft and SQLite TIMES times, and
 * prints the lowest CPU time of one replay in ns. That is the time of the code under test without
 * the simulator.
 *
 * The environment is as cheap as possible. Memory comes from malloc. A disk write is one copy, a
 * read returns the tape's data, and a sync does nothing. A message is one copy from the tape to its
 * receiver. No checker runs. libraft's state machine ignores committed entries, because its SQLite
 * calls are on the tape. A process exit costs nothing. Calls are in the order of the run.
 *
 * Each call must return the same result as in the run, or the replay fails. */
#include "tests/bench/bare/tape.h"

#include <malloc.h>
#include <sqlite3.h>
#include <stdio.h>
#include <time.h>

enum {
    NODE_MAX = 64,
    STATEMENT_MAX = 64,
    REGION_MAX = 64, /* of the WAL index */
};

static char addresses[NODE_MAX + 1][16]; /* by the ids of libraft's servers */

/* One library in one process of the run. */
static struct process {
    const struct tape_record *at; /* the next one */
    uint64_t library;
    sqlite3 *database;
    sqlite3_stmt *statements[STATEMENT_MAX];
    void *regions[REGION_MAX];
    struct raft raft;
    struct raft_io io;
    struct raft_fsm machine;
    struct raft_tracer tracer;
    raft_io_tick_cb on_tick;
    raft_io_recv_cb on_receive;
    struct tape_slots requests;
} *process; /* whose turn it is */

static struct {
    void *room;
    size_t size;
} written; /* the disk */

static void check(int is_right, const char *what)
{
    if (!is_right) {
        fprintf(stderr, "bare: the replay is not the run: %s (record of kind %u)\n", what,
                process->at->kind);
        exit(1);
    }
}

static const struct tape_record *next(void)
{
    const struct tape_record *record = process->at;
    process->at = (const struct tape_record *)((const char *)record + record->size);
    return record;
}

static const struct tape_record *answer(enum tape_kind kind)
{
    check(process->at->kind == kind, "the library asks for something else");
    return next();
}

static const void *take(const uint8_t **bytes, size_t size)
{
    const void *taken = *bytes;
    *bytes += tape_pad(size);
    return taken;
}

static void write_disk(const void *data, size_t size)
{
    if (size > written.size) {
        written.size = 2 * size;
        written.room = realloc(written.room, written.size);
    }
    memcpy(written.room, data, size);
}

/* ------------------------------------------------------------------------------ SQLite's disk */

struct file {
    sqlite3_file base;
    int characteristics;
    int sector_bytes;
};

static int file_close(sqlite3_file *file)
{
    (void)file;
    return SQLITE_OK;
}

static int file_read(sqlite3_file *file, void *data, int size, sqlite3_int64 offset)
{
    const struct tape_record *record = answer(TAPE_VFS_READ);
    check(record->b == offset && record->c == size, "SQLite reads elsewhere");
    memcpy(data, tape_bytes(record), (size_t)size);
    (void)file;
    return (int)record->a;
}

static int file_write(sqlite3_file *file, const void *data, int size, sqlite3_int64 offset)
{
    (void)file, (void)offset;
    write_disk(data, (size_t)size);
    return SQLITE_OK;
}

static int file_truncate(sqlite3_file *file, sqlite3_int64 size)
{
    (void)file, (void)size;
    return SQLITE_OK;
}

static int file_flags(sqlite3_file *file, int flags)
{
    (void)file, (void)flags;
    return SQLITE_OK;
}

static int file_size(sqlite3_file *file, sqlite3_int64 *size)
{
    (void)file;
    *size = answer(TAPE_VFS_SIZE)->a;
    return SQLITE_OK;
}

static int file_reserved(sqlite3_file *file, int *is_reserved)
{
    (void)file;
    *is_reserved = 0;
    return SQLITE_OK;
}

static int file_control(sqlite3_file *file, int operation, void *argument)
{
    (void)file, (void)operation, (void)argument;
    return SQLITE_NOTFOUND;
}

static int file_sector(sqlite3_file *file)
{
    return ((struct file *)file)->sector_bytes;
}

static int file_characteristics(sqlite3_file *file)
{
    return ((struct file *)file)->characteristics;
}

static int file_map(sqlite3_file *file, int region, int size, int is_extended,
                    void volatile **memory)
{
    (void)file;
    check(region < REGION_MAX, "too long a WAL");
    if (process->regions[region] == NULL && is_extended) {
        process->regions[region] = calloc(1, (size_t)size);
    }
    *memory = process->regions[region];
    return SQLITE_OK;
}

static int file_lock_index(sqlite3_file *file, int offset, int count, int flags)
{
    (void)file, (void)offset, (void)count, (void)flags;
    return SQLITE_OK;
}

static void file_barrier(sqlite3_file *file)
{
    (void)file;
}

static const sqlite3_io_methods file_methods = {
    .iVersion = 2,
    .xClose = file_close,
    .xRead = file_read,
    .xWrite = file_write,
    .xTruncate = file_truncate,
    .xSync = file_flags,
    .xFileSize = file_size,
    .xLock = file_flags,
    .xUnlock = file_flags,
    .xCheckReservedLock = file_reserved,
    .xFileControl = file_control,
    .xSectorSize = file_sector,
    .xDeviceCharacteristics = file_characteristics,
    .xShmMap = file_map,
    .xShmLock = file_lock_index,
    .xShmBarrier = file_barrier,
    .xShmUnmap = file_flags,
};

static int vfs_open(sqlite3_vfs *vfs, const char *name, sqlite3_file *file, int flags,
                    int *flags_out)
{
    const struct tape_record *record = answer(TAPE_VFS_OPEN);
    (void)vfs, (void)name;
    *(struct file *)file = (struct file){
        {record->a == SQLITE_OK ? &file_methods : NULL}, (int)record->b, (int)record->c};
    if (flags_out != NULL) {
        *flags_out = flags;
    }
    return (int)record->a;
}

static int vfs_delete(sqlite3_vfs *vfs, const char *name, int is_synced)
{
    (void)vfs, (void)name, (void)is_synced;
    return (int)answer(TAPE_VFS_DELETE)->a;
}

static int vfs_access(sqlite3_vfs *vfs, const char *name, int flags, int *is_there)
{
    (void)vfs, (void)name, (void)flags;
    *is_there = (int)answer(TAPE_VFS_ACCESS)->a;
    return SQLITE_OK;
}

static int vfs_path(sqlite3_vfs *vfs, const char *name, int size, char *path)
{
    (void)vfs;
    snprintf(path, (size_t)size, "%s", name);
    return SQLITE_OK;
}

static int vfs_random(sqlite3_vfs *vfs, int size, char *bytes)
{
    (void)vfs;
    memset(bytes, 7, (size_t)size);
    return size;
}

static int vfs_time(sqlite3_vfs *vfs, sqlite3_int64 *time)
{
    (void)vfs;
    *time = INT64_C(210866760000000);
    return SQLITE_OK;
}

static int vfs_error(sqlite3_vfs *vfs, int size, char *text)
{
    (void)vfs, (void)size, (void)text;
    return 0;
}

static void sqlite_prepare(void)
{
    static sqlite3_vfs vfs = {
        .iVersion = 2,
        .szOsFile = sizeof(struct file),
        .mxPathname = 512,
        .zName = "squall", /* as the run calls it */
        .xOpen = vfs_open,
        .xDelete = vfs_delete,
        .xAccess = vfs_access,
        .xFullPathname = vfs_path,
        .xRandomness = vfs_random,
        .xGetLastError = vfs_error,
        .xCurrentTimeInt64 = vfs_time,
    };
    /* As the models have it (models/sqlite/vfs.c), but for the heap. */
    check(sqlite3_config(SQLITE_CONFIG_SINGLETHREAD) == SQLITE_OK &&
              sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0) == SQLITE_OK &&
              sqlite3_initialize() == SQLITE_OK && sqlite3_vfs_register(&vfs, 1) == SQLITE_OK,
          "SQLite refuses its configuration");
}

/* ------------------------------------------------------------------------------------- SQLite */

static int64_t call_sqlite(const struct tape_record *record)
{
    const char *bytes = tape_bytes(record);
    sqlite3_stmt *statement = process->statements[record->a];
    switch ((enum tape_kind)record->kind) {
    case TAPE_OPEN:
        return sqlite3_open_v2(bytes, &process->database, (int)record->b, NULL);
    case TAPE_EXEC:
        return sqlite3_exec(process->database, bytes, NULL, NULL, NULL);
    case TAPE_PREPARE:
        return sqlite3_prepare_v3(process->database, bytes, -1, (unsigned)record->b,
                                  &process->statements[record->a], NULL);
    case TAPE_STEP:
        return sqlite3_step(statement);
    case TAPE_RESET:
        return sqlite3_reset(statement);
    case TAPE_FINALIZE:
        return sqlite3_finalize(statement);
    case TAPE_BIND_INT:
        return sqlite3_bind_int64(statement, (int)record->b, record->c);
    case TAPE_BIND_TEXT:
        return sqlite3_bind_text(statement, (int)record->b, bytes, -1, SQLITE_STATIC);
    case TAPE_BIND_BLOB:
        return sqlite3_bind_blob64(statement, (int)record->b, bytes, (sqlite3_uint64)record->c,
                                   SQLITE_STATIC);
    case TAPE_COLUMN_INT:
        return sqlite3_column_int64(statement, (int)record->b);
    case TAPE_COLUMN_BLOB:
        return sqlite3_column_blob(statement, (int)record->b) != NULL;
    case TAPE_COLUMN_SIZE:
        return sqlite3_column_bytes(statement, (int)record->b);
    case TAPE_COLUMN_TEXT:
        return sqlite3_column_text(statement, (int)record->b) != NULL;
    case TAPE_AUTOCOMMIT:
        return sqlite3_get_autocommit(process->database);
    default:
        check(0, "no call of SQLite");
        return 0;
    }
}

/* ------------------------------------------------------------------ libraft's I/O and machine */

static struct raft_configuration take_servers(const uint8_t **bytes, uint64_t count)
{
    struct raft_configuration configuration;
    raft_configuration_init(&configuration);
    for (uint64_t i = 0; i < count; i++) {
        const struct tape_server *one = take(bytes, sizeof(*one));
        check(raft_configuration_add(&configuration, one->id, one->address, (int)one->role) == 0,
              "libraft refuses a configuration");
    }
    return configuration;
}

/* libraft frees the array and the data, which it expects in one piece. */
static struct raft_entry *take_entries(const uint8_t **bytes, size_t count)
{
    if (count == 0) {
        return NULL;
    }
    const size_t head = count * sizeof(struct raft_entry);
    struct raft_entry *entries = memcpy(raft_malloc(head), take(bytes, head), head);
    size_t size = 0;
    for (size_t i = 0; i < count; i++) {
        size += tape_pad(entries[i].buf.len);
    }
    uint8_t *batch = memcpy(raft_malloc(size + 1), take(bytes, size), size);
    uint8_t *data = batch;
    for (size_t i = 0; i < count; i++) {
        entries[i].buf.base = data;
        entries[i].batch = batch;
        data += tape_pad(entries[i].buf.len);
    }
    return entries;
}

static struct raft_snapshot *take_snapshot(const uint8_t **bytes)
{
    const struct tape_snapshot *head = take(bytes, sizeof(*head));
    if (head->index == 0) {
        return NULL;
    }
    struct raft_snapshot *snapshot = raft_calloc(1, sizeof(*snapshot));
    snapshot->index = head->index;
    snapshot->term = head->term;
    snapshot->configuration_index = head->configuration_index;
    snapshot->configuration = take_servers(bytes, head->servers);
    snapshot->bufs = raft_malloc(sizeof(*snapshot->bufs));
    snapshot->n_bufs = 1;
    snapshot->bufs[0].len = head->size;
    snapshot->bufs[0].base =
        memcpy(raft_malloc(head->size + 1), take(bytes, head->size), head->size);
    return snapshot;
}

static int io_init(struct raft_io *io, raft_id id, const char *address)
{
    (void)io, (void)id, (void)address;
    return 0;
}

static int io_load(struct raft_io *io, raft_term *term, raft_id *vote,
                   struct raft_snapshot **snapshot, raft_index *first, struct raft_entry *entries[],
                   size_t *count)
{
    const struct tape_record *record = answer(TAPE_LOAD);
    const uint8_t *bytes = tape_bytes(record);
    (void)io;
    *term = (raft_term)record->a;
    *vote = (raft_id)record->b;
    *first = (raft_index)record->c;
    *count = (size_t)record->result;
    *snapshot = take_snapshot(&bytes);
    *entries = take_entries(&bytes, *count);
    return 0;
}

static int io_start(struct raft_io *io, unsigned milliseconds, raft_io_tick_cb on_tick,
                    raft_io_recv_cb on_receive)
{
    (void)io, (void)milliseconds;
    process->on_tick = on_tick;
    process->on_receive = on_receive;
    return 0;
}

static int io_bootstrap(struct raft_io *io, const struct raft_configuration *configuration)
{
    (void)io, (void)configuration;
    return 0;
}

static int io_set(struct raft_io *io, unsigned long long value)
{
    (void)io;
    write_disk(&value, sizeof(value));
    return 0;
}

static int io_send(struct raft_io *io, struct raft_io_send *request,
                   const struct raft_message *message, raft_io_send_cb on_sent)
{
    (void)io, (void)message;
    if (on_sent != NULL) {
        tape_slot_take(&process->requests, request)->on_done.sent = on_sent;
    }
    return 0;
}

static int io_append(struct raft_io *io, struct raft_io_append *request,
                     const struct raft_entry entries[], unsigned count,
                     raft_io_append_cb on_appended)
{
    (void)io;
    for (unsigned i = 0; i < count; i++) {
        write_disk(entries[i].buf.base, entries[i].buf.len);
    }
    tape_slot_take(&process->requests, request)->on_done.appended = on_appended;
    return 0;
}

static int io_snapshot_put(struct raft_io *io, unsigned trailing,
                           struct raft_io_snapshot_put *request,
                           const struct raft_snapshot *snapshot, raft_io_snapshot_put_cb on_stored)
{
    (void)io, (void)trailing;
    write_disk(snapshot->bufs[0].base, snapshot->bufs[0].len);
    tape_slot_take(&process->requests, request)->on_done.stored = on_stored;
    return 0;
}

static int io_snapshot_get(struct raft_io *io, struct raft_io_snapshot_get *request,
                           raft_io_snapshot_get_cb on_fetched)
{
    (void)io;
    tape_slot_take(&process->requests, request)->on_done.fetched = on_fetched;
    return 0;
}

static int io_async_work(struct raft_io *io, struct raft_io_async_work *request,
                         raft_io_async_work_cb on_worked)
{
    (void)io;
    tape_slot_take(&process->requests, request)->on_done.worked = on_worked;
    return 0;
}

static raft_time io_time(struct raft_io *io)
{
    (void)io;
    return (raft_time)answer(TAPE_TIME)->a;
}

static int io_random(struct raft_io *io, int least, int most)
{
    (void)io, (void)least, (void)most;
    return (int)answer(TAPE_RANDOM)->a;
}

static int machine_apply(struct raft_fsm *machine, const struct raft_buffer *buffer, void **result)
{
    (void)machine, (void)buffer;
    *result = NULL;
    return 0;
}

static size_t snapshot_bytes;

static int machine_snapshot(struct raft_fsm *machine, struct raft_buffer *buffers[],
                            unsigned *count)
{
    const struct tape_record *record = answer(TAPE_SNAPSHOT);
    if (record->a == 0) {
        *count = 1;
        *buffers = raft_calloc(1, sizeof(**buffers));
        (*buffers)[0].len = (size_t)record->c;
        (*buffers)[0].base = machine->version < 3 ? raft_calloc(1, (size_t)record->c) : NULL;
    }
    return (int)record->a;
}

static int machine_make(struct raft_fsm *machine, struct raft_buffer *buffers[], unsigned *count)
{
    (void)machine, (void)count;
    (*buffers)[0].len = snapshot_bytes;
    (*buffers)[0].base = raft_calloc(1, snapshot_bytes + 1);
    return 0;
}

static int machine_finish(struct raft_fsm *machine, struct raft_buffer *buffers[], unsigned *count)
{
    (void)machine, (void)count;
    if (*buffers != NULL) {
        raft_free((*buffers)[0].base);
        raft_free(*buffers);
        *buffers = NULL;
    }
    return 0;
}

static int machine_restore(struct raft_fsm *machine, struct raft_buffer *buffer)
{
    (void)machine;
    raft_free(buffer->base);
    return 0;
}

/* ------------------------------------------------------------------------------------ libraft */

static void on_applied(struct raft_apply *request, int status, void *result)
{
    (void)status, (void)result;
    free(request);
}

static void on_barrier(struct raft_barrier *request, int status)
{
    (void)status;
    free(request);
}

static void be_told(struct raft_tracer *tracer, const char *file, int line, const char *message)
{
    (void)tracer, (void)file, (void)line, (void)message;
}

static int begin_server(const struct tape_record *record)
{
    process->io = (struct raft_io){
        .version = 2,
        .init = io_init,
        .load = io_load,
        .start = io_start,
        .bootstrap = io_bootstrap,
        .set_term = io_set,
        .set_vote = io_set,
        .send = io_send,
        .append = io_append,
        .truncate = io_set,
        .snapshot_put = io_snapshot_put,
        .snapshot_get = io_snapshot_get,
        .time = io_time,
        .random = io_random,
        .async_work = io_async_work,
    };
    process->machine = (struct raft_fsm){
        .version = (int)record->b,
        .apply = machine_apply,
        .snapshot = machine_snapshot,
        .restore = machine_restore,
        .snapshot_finalize = record->b >= 2 ? machine_finish : NULL,
        .snapshot_async = record->b >= 3 ? machine_make : NULL,
    };
    process->tracer = (struct raft_tracer){.emit = be_told};
    const int result = raft_init(&process->raft, &process->io, &process->machine,
                                 (raft_id)record->a, tape_bytes(record));
    process->raft.tracer = &process->tracer;
    return result;
}

static void set(enum tape_setting setting, unsigned value)
{
    switch (setting) {
    case TAPE_ELECTION_TIMEOUT:
        raft_set_election_timeout(&process->raft, value);
        break;
    case TAPE_HEARTBEAT_TIMEOUT:
        raft_set_heartbeat_timeout(&process->raft, value);
        break;
    case TAPE_INSTALL_SNAPSHOT_TIMEOUT:
        raft_set_install_snapshot_timeout(&process->raft, value);
        break;
    case TAPE_SNAPSHOT_THRESHOLD:
        raft_set_snapshot_threshold(&process->raft, value);
        break;
    case TAPE_SNAPSHOT_TRAILING:
        raft_set_snapshot_trailing(&process->raft, value);
        break;
    case TAPE_PRE_VOTE:
        raft_set_pre_vote(&process->raft, value != 0);
        break;
    case TAPE_CATCH_UP_ROUNDS:
        raft_set_max_catch_up_rounds(&process->raft, value);
        break;
    case TAPE_CATCH_UP_ROUND_DURATION:
        raft_set_max_catch_up_round_duration(&process->raft, value);
        break;
    }
}

static int bootstrap(const struct tape_record *record)
{
    const uint8_t *bytes = tape_bytes(record);
    struct raft_configuration configuration = take_servers(&bytes, (uint64_t)record->a);
    const int result = raft_bootstrap(&process->raft, &configuration);
    raft_configuration_close(&configuration);
    return result;
}

static int apply(const struct tape_record *record)
{
    const size_t size = (size_t)record->c;
    const struct raft_buffer buffer = {memcpy(raft_malloc(size), tape_bytes(record), size), size};
    struct raft_apply *request = malloc(sizeof(*request));
    const int result = raft_apply(&process->raft, request, &buffer, 1, on_applied);
    if (result != 0) {
        raft_free(buffer.base);
        free(request);
    }
    return result;
}

static void receive(const struct tape_record *record)
{
    const uint8_t *bytes = tape_bytes(record);
    struct raft_message message;
    memcpy(&message, take(&bytes, sizeof(message)), sizeof(message));
    message.server_address = addresses[message.server_id];
    if (message.type == RAFT_IO_APPEND_ENTRIES) {
        message.append_entries.entries = take_entries(&bytes, message.append_entries.n_entries);
    } else if (message.type == RAFT_IO_INSTALL_SNAPSHOT) {
        struct raft_install_snapshot *install = &message.install_snapshot;
        install->conf = take_servers(&bytes, install->conf.n);
        install->data.base = memcpy(raft_malloc(install->data.len + 1),
                                    take(&bytes, install->data.len), install->data.len);
    }
    process->on_receive(&process->io, &message);
}

/* A request of libraft's that has ended. */
static void end_request(const struct tape_record *record)
{
    const struct tape_slot slot = tape_slot_end(&process->requests, (uint32_t)record->a);
    const int status = (int)record->b;
    const uint8_t *bytes = tape_bytes(record);
    switch ((enum tape_kind)record->kind) {
    case TAPE_APPENDED:
        slot.on_done.appended(slot.request, status);
        break;
    case TAPE_SENT:
        slot.on_done.sent(slot.request, status);
        break;
    case TAPE_STORED:
        slot.on_done.stored(slot.request, status);
        break;
    case TAPE_FETCHED:
        slot.on_done.fetched(slot.request, status == 0 ? take_snapshot(&bytes) : NULL, status);
        break;
    case TAPE_WORKED:
        snapshot_bytes = (size_t)record->c;
        if (status == 0) {
            (void)((struct raft_io_async_work *)slot.request)->work(slot.request);
        }
        slot.on_done.worked(slot.request, status);
        break;
    default:
        check(0, "no call of libraft");
    }
}

static int call_raft(const struct tape_record *record)
{
    switch ((enum tape_kind)record->kind) {
    case TAPE_INIT:
        return begin_server(record);
    case TAPE_SET:
        set((enum tape_setting)record->a, (unsigned)record->b);
        return 0;
    case TAPE_BOOTSTRAP:
        return bootstrap(record);
    case TAPE_START:
        return raft_start(&process->raft);
    case TAPE_APPLY:
        return apply(record);
    case TAPE_BARRIER:
        return raft_barrier(&process->raft, malloc(sizeof(struct raft_barrier)), on_barrier);
    case TAPE_TICK:
        process->on_tick(&process->io);
        return 0;
    case TAPE_RECEIVE:
        receive(record);
        return 0;
    default:
        end_request(record);
        return 0;
    }
}

/* --------------------------------------------------------------------------------------- main */

static int64_t now_ns(void)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &now);
    return (int64_t)now.tv_sec * 1000000000 + now.tv_nsec;
}

static void play(const struct tape_head *head)
{
    const uint32_t *turns = (const uint32_t *)(head + 1);
    const char *streams = (const char *)(turns + head->calls + head->calls % 2);
    struct process *processes = calloc(head->streams, sizeof(*processes));
    if (processes == NULL) {
        abort();
    }
    for (uint64_t i = 0; i < head->streams; i++) {
        const struct tape_stream *stream = (const struct tape_stream *)streams;
        processes[i].library = stream->library;
        processes[i].at = (const struct tape_record *)(stream + 1);
        streams += sizeof(*stream) + stream->size;
    }
    for (uint64_t i = 0; i < head->calls; i++) {
        process = &processes[turns[i]];
        if (turns[i] >= head->streams || process->at == NULL) {
            abort(); /* no tape */
        }
        if (process->at->kind != TAPE_END) { /* or it died in the middle of this call */
            const struct tape_record *record = next();
            const int64_t result =
                process->library == TAPE_SQLITE ? call_sqlite(record) : call_raft(record);
            check(result == record->result, "a call returns something else");
        }
    }
    free(processes);
}

/* What a process leaves behind is never freed, as when it dies, so each replay needs new memory.
 * The system has given it before the clock runs. */
static void warm_heap(size_t size)
{
    (void)mallopt(M_MMAP_MAX, 0);
    (void)mallopt(M_TRIM_THRESHOLD, INT32_MAX);
    char *room = malloc(size);
    for (size_t i = 0; room != NULL && i < size; i += 4096) {
        *(volatile char *)(room + i) = 0;
    }
    free(room);
}

int main(int argc, char **argv)
{
    FILE *file = argc == 3 ? fopen(argv[1], "rb") : NULL;
    if (file == NULL) {
        fprintf(stderr, "usage: bare TAPE TIMES\n");
        return 2;
    }
    (void)fseek(file, 0, SEEK_END);
    const size_t size = (size_t)ftell(file);
    rewind(file);
    void *tape = malloc(size);
    if (tape == NULL || fread(tape, 1, size, file) != size || fclose(file) != 0) {
        free(tape);
        fprintf(stderr, "bare: %s cannot be read\n", argv[1]);
        return 2;
    }
    sqlite_prepare();
    for (unsigned id = 1; id <= NODE_MAX; id++) {
        (void)snprintf(addresses[id], sizeof(addresses[id]), "%u", id);
    }
    int64_t least_ns = INT64_MAX;
    for (long times = strtol(argv[2], NULL, 10); times > 0; times--) {
        warm_heap(size);
        const int64_t started_ns = now_ns();
        play(tape);
        const int64_t took_ns = now_ns() - started_ns;
        least_ns = took_ns < least_ns ? took_ns : least_ns;
    }
    printf("%lld ns\n", (long long)least_ns);
    free(tape);
    return 0;
}
