/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * bare-squall SCENARIO SEED TIMES [TAPE]: repeats a run TIMES times as a campaign would, with all
 * checks on, and prints the lowest CPU time of one run in ns. With TAPE, it runs once and records
 * the nodes' calls to libraft and SQLite (tape.h).
 *
 * The linker routes the models' calls through the wrappers below (--wrap). Callbacks from libraft
 * are intercepted in its struct raft_io, and those from SQLite in the VFS. Neither is touched
 * unless recording. If a run uses library calls that are not recorded here, the replay gets
 * different results and reports that. */
#include "tests/bench/bare/tape.h"

#include "sim/campaign/open.h"
#include "sim/include/squall.h"
#include "sim/worker/machine.h"
#include "sim/worker/run/seed_run.h"

#include <sqlite3.h>
#include <stdio.h>

enum {
    NODE_MAX = 64,
    STATEMENT_MAX = 64,
};

struct stream {
    struct tape_stream head;
    uint32_t number;
    struct stream *next;
    uint8_t *bytes;
    size_t capacity;
    bool is_calling; /* a node may die in the middle of a call, which is left out then */
    size_t call;     /* offset of the last call */
    sqlite3_stmt *statements[STATEMENT_MAX];
    uint32_t statement_count;
    struct tape_slots requests;
    raft_io_tick_cb on_tick;
    raft_io_recv_cb on_receive;
    size_t snapshot_bytes;
};

static bool is_recording;
static struct tape_head tape;
static struct vec turns; /* uint32_t: the stream of each call */
static struct stream *first_stream;
static struct stream **next_stream = &first_stream;
/* Of the process that each node is now. */
static struct stream *current[2][NODE_MAX];

/* ----------------------------------------------------------------------------------- writing */

static struct stream *stream_new(enum tape_library library)
{
    struct stream *stream = calloc(1, sizeof(*stream));
    ASSERT(stream != NULL);
    ASSERT(sq_env_current()->self < NODE_MAX);
    stream->head.library = library;
    stream->number = (uint32_t)tape.streams++;
    *next_stream = stream;
    next_stream = &stream->next;
    current[library][sq_env_current()->self] = stream;
    return stream;
}

static struct stream *stream_of_node(enum tape_library library)
{
    const struct sq_env *env = sq_env_current();
    return env != NULL ? current[library][env->self] : NULL;
}

/* NULL: what is asked now is no affair of a node's, or nothing is recorded. */
static inline struct stream *stream_now(enum tape_library library)
{
    return is_recording ? stream_of_node(library) : NULL;
}

static void *add(struct stream *stream, size_t size)
{
    const size_t end = stream->head.size + size;
    if (end > stream->capacity) {
        stream->capacity = end * 2;
        stream->bytes = realloc(stream->bytes, stream->capacity);
        ASSERT(stream->bytes != NULL);
    }
    void *added = stream->bytes + stream->head.size;
    memset(added, 0, size);
    stream->head.size = end;
    return added;
}

static void add_bytes(struct stream *stream, const void *data, size_t size)
{
    if (size > 0) {
        memcpy(add(stream, tape_pad(size)), data, size);
    }
}

/* Its bytes are added after it, and then it ends with `finish`. */
static size_t start(struct stream *stream, struct tape_record record)
{
    const size_t at = stream->head.size;
    add_bytes(stream, &record, sizeof(record));
    return at;
}

static void finish(struct stream *stream, size_t at)
{
    ((struct tape_record *)(stream->bytes + at))->size = (uint32_t)(stream->head.size - at);
}

static void put(struct stream *stream, struct tape_record record, const void *data, size_t size)
{
    const size_t at = start(stream, record);
    add_bytes(stream, data, size);
    finish(stream, at);
}

/* A call begins; what is put until `returned` are answers to the library. */
static void calling(struct stream *stream, struct tape_record record, const void *data, size_t size)
{
    ASSERT(!stream->is_calling);
    stream->call = stream->head.size;
    stream->is_calling = true;
    vec_append(&turns, &stream->number);
    put(stream, record, data, size);
}

static int returned(struct stream *stream, int64_t result)
{
    ((struct tape_record *)(stream->bytes + stream->call))->result = result;
    stream->is_calling = false;
    return (int)result;
}

static void write_tape(const char *path)
{
    FILE *file = fopen(path, "wb");
    ASSERT(file != NULL);
    tape.calls = turns.count;
    fwrite(&tape, sizeof(tape), 1, file);
    if (turns.count % 2 != 0) {
        (void)vec_push(&turns); /* what follows is aligned to 8 */
    }
    fwrite(turns.items, sizeof(uint32_t), turns.count, file);
    for (struct stream *stream = first_stream; stream != NULL; stream = stream->next) {
        if (stream->is_calling) {
            stream->head.size = stream->call;
        }
        put(stream, (struct tape_record){.kind = TAPE_END}, NULL, 0);
        fwrite(&stream->head, sizeof(stream->head), 1, file);
        fwrite(stream->bytes, stream->head.size, 1, file);
    }
    ASSERT(fclose(file) == 0);
}

/* ------------------------------------------------------------------------------------ SQLite */

/* What the linker makes of a name in --wrap: `real` is the library's, `wrap` is called. Visible, as
 * libdqlite names some of them, too. */
#define WRAP(name)                                                                                 \
    __typeof__(name) __real_##name, __wrap_##name __attribute__((visibility("default")))

/* NOLINTBEGIN(*-reserved-identifier) */
WRAP(sqlite3_open_v2);
WRAP(sqlite3_exec);
WRAP(sqlite3_prepare_v2);
WRAP(sqlite3_prepare_v3);
WRAP(sqlite3_step);
WRAP(sqlite3_reset);
WRAP(sqlite3_finalize);
WRAP(sqlite3_bind_int64);
WRAP(sqlite3_bind_text);
WRAP(sqlite3_bind_blob64);
WRAP(sqlite3_column_int64);
WRAP(sqlite3_column_blob);
WRAP(sqlite3_column_bytes);
WRAP(sqlite3_column_text);
WRAP(sqlite3_get_autocommit);
WRAP(sqlite3_close);
WRAP(sqlite3_vfs_register);
/* NOLINTEND(*-reserved-identifier) */

/* A statement's number; a new one's is the next. */
static int64_t number_of(struct stream *stream, const sqlite3_stmt *statement)
{
    uint32_t i = 0;
    while (i < stream->statement_count && stream->statements[i] != statement) {
        i++;
    }
    return i;
}

/* A call with a statement begins. */
static void calling_with(struct stream *stream, const sqlite3_stmt *statement,
                         struct tape_record record, const void *data, size_t size)
{
    record.a = number_of(stream, statement);
    calling(stream, record, data, size);
}

int __wrap_sqlite3_open_v2(const char *name, sqlite3 **database, int flags, const char *vfs)
{
    if (!is_recording || sq_env_current() == NULL) {
        return __real_sqlite3_open_v2(name, database, flags, vfs);
    }
    struct stream *stream = stream_new(TAPE_SQLITE);
    calling(stream, (struct tape_record){.kind = TAPE_OPEN, .b = flags}, name, strlen(name) + 1);
    return returned(stream, __real_sqlite3_open_v2(name, database, flags, vfs));
}

int __wrap_sqlite3_exec(sqlite3 *database, const char *sql, sqlite3_callback on_row, void *context,
                        char **message)
{
    struct stream *stream = stream_now(TAPE_SQLITE);
    if (stream == NULL) {
        return __real_sqlite3_exec(database, sql, on_row, context, message);
    }
    calling(stream, (struct tape_record){.kind = TAPE_EXEC}, sql, strlen(sql) + 1);
    return returned(stream, __real_sqlite3_exec(database, sql, on_row, context, message));
}

int __wrap_sqlite3_prepare_v3(sqlite3 *database, const char *sql, int size, unsigned flags,
                              sqlite3_stmt **statement, const char **tail)
{
    struct stream *stream = stream_now(TAPE_SQLITE);
    if (stream == NULL) {
        return __real_sqlite3_prepare_v3(database, sql, size, flags, statement, tail);
    }
    const int64_t number = number_of(stream, NULL); /* a place that is free again, or a new one */
    ASSERT(number < STATEMENT_MAX);
    calling(stream, (struct tape_record){.kind = TAPE_PREPARE, .a = number, .b = flags}, sql,
            strlen(sql) + 1);
    const int result = __real_sqlite3_prepare_v3(database, sql, size, flags, statement, tail);
    stream->statements[number] = *statement;
    stream->statement_count += number == stream->statement_count;
    return returned(stream, result);
}

int __wrap_sqlite3_prepare_v2(sqlite3 *database, const char *sql, int size,
                              sqlite3_stmt **statement, const char **tail)
{
    return stream_now(TAPE_SQLITE) == NULL
               ? __real_sqlite3_prepare_v2(database, sql, size, statement, tail)
               : __wrap_sqlite3_prepare_v3(database, sql, size, 0, statement, tail);
}

int __wrap_sqlite3_step(sqlite3_stmt *statement)
{
    struct stream *stream = stream_now(TAPE_SQLITE);
    if (stream == NULL) {
        return __real_sqlite3_step(statement);
    }
    calling_with(stream, statement, (struct tape_record){.kind = TAPE_STEP}, NULL, 0);
    return returned(stream, __real_sqlite3_step(statement));
}

int __wrap_sqlite3_reset(sqlite3_stmt *statement)
{
    struct stream *stream = stream_now(TAPE_SQLITE);
    if (stream == NULL) {
        return __real_sqlite3_reset(statement);
    }
    calling_with(stream, statement, (struct tape_record){.kind = TAPE_RESET}, NULL, 0);
    return returned(stream, __real_sqlite3_reset(statement));
}

int __wrap_sqlite3_finalize(sqlite3_stmt *statement)
{
    struct stream *stream = stream_now(TAPE_SQLITE);
    if (stream == NULL || statement == NULL) {
        return __real_sqlite3_finalize(statement);
    }
    const int64_t number = number_of(stream, statement);
    calling(stream, (struct tape_record){.kind = TAPE_FINALIZE, .a = number}, NULL, 0);
    stream->statements[number] = NULL;
    return returned(stream, __real_sqlite3_finalize(statement));
}

int __wrap_sqlite3_bind_int64(sqlite3_stmt *statement, int parameter, sqlite3_int64 value)
{
    struct stream *stream = stream_now(TAPE_SQLITE);
    if (stream == NULL) {
        return __real_sqlite3_bind_int64(statement, parameter, value);
    }
    calling_with(stream, statement,
                 (struct tape_record){.kind = TAPE_BIND_INT, .b = parameter, .c = value}, NULL, 0);
    return returned(stream, __real_sqlite3_bind_int64(statement, parameter, value));
}

int __wrap_sqlite3_bind_text(sqlite3_stmt *statement, int parameter, const char *text, int size,
                             void (*release)(void *))
{
    struct stream *stream = stream_now(TAPE_SQLITE);
    if (stream == NULL) {
        return __real_sqlite3_bind_text(statement, parameter, text, size, release);
    }
    calling_with(stream, statement, (struct tape_record){.kind = TAPE_BIND_TEXT, .b = parameter},
                 text, strlen(text) + 1);
    return returned(stream, __real_sqlite3_bind_text(statement, parameter, text, size, release));
}

int __wrap_sqlite3_bind_blob64(sqlite3_stmt *statement, int parameter, const void *data,
                               sqlite3_uint64 size, void (*release)(void *))
{
    struct stream *stream = stream_now(TAPE_SQLITE);
    if (stream == NULL) {
        return __real_sqlite3_bind_blob64(statement, parameter, data, size, release);
    }
    calling_with(stream, statement,
                 (struct tape_record){.kind = TAPE_BIND_BLOB, .b = parameter, .c = (int64_t)size},
                 data, size);
    return returned(stream, __real_sqlite3_bind_blob64(statement, parameter, data, size, release));
}

sqlite3_int64 __wrap_sqlite3_column_int64(sqlite3_stmt *statement, int column)
{
    struct stream *stream = stream_now(TAPE_SQLITE);
    if (stream == NULL) {
        return __real_sqlite3_column_int64(statement, column);
    }
    calling_with(stream, statement, (struct tape_record){.kind = TAPE_COLUMN_INT, .b = column},
                 NULL, 0);
    sqlite3_int64 result = __real_sqlite3_column_int64(statement, column);
    (void)returned(stream, result);
    return result;
}

int __wrap_sqlite3_column_bytes(sqlite3_stmt *statement, int column)
{
    struct stream *stream = stream_now(TAPE_SQLITE);
    if (stream == NULL) {
        return __real_sqlite3_column_bytes(statement, column);
    }
    calling_with(stream, statement, (struct tape_record){.kind = TAPE_COLUMN_SIZE, .b = column},
                 NULL, 0);
    return returned(stream, __real_sqlite3_column_bytes(statement, column));
}

const void *__wrap_sqlite3_column_blob(sqlite3_stmt *statement, int column)
{
    struct stream *stream = stream_now(TAPE_SQLITE);
    if (stream == NULL) {
        return __real_sqlite3_column_blob(statement, column);
    }
    calling_with(stream, statement, (struct tape_record){.kind = TAPE_COLUMN_BLOB, .b = column},
                 NULL, 0);
    const void *result = __real_sqlite3_column_blob(statement, column);
    (void)returned(stream, result != NULL);
    return result;
}

const unsigned char *__wrap_sqlite3_column_text(sqlite3_stmt *statement, int column)
{
    struct stream *stream = stream_now(TAPE_SQLITE);
    if (stream == NULL) {
        return __real_sqlite3_column_text(statement, column);
    }
    calling_with(stream, statement, (struct tape_record){.kind = TAPE_COLUMN_TEXT, .b = column},
                 NULL, 0);
    const unsigned char *result = __real_sqlite3_column_text(statement, column);
    (void)returned(stream, result != NULL);
    return result;
}

int __wrap_sqlite3_get_autocommit(sqlite3 *database)
{
    struct stream *stream = stream_now(TAPE_SQLITE);
    if (stream == NULL) {
        return __real_sqlite3_get_autocommit(database);
    }
    calling(stream, (struct tape_record){.kind = TAPE_AUTOCOMMIT}, NULL, 0);
    return returned(stream, __real_sqlite3_get_autocommit(database));
}

/* The replay closes nothing. */
int __wrap_sqlite3_close(sqlite3 *database)
{
    if (stream_now(TAPE_SQLITE) != NULL) {
        current[TAPE_SQLITE][sq_env_current()->self] = NULL;
    }
    return __real_sqlite3_close(database);
}

/* ------------------------------------------------------------------- what SQLite asks its VFS */

static sqlite3_vfs vfs_before;
static const sqlite3_io_methods *file_before;
static sqlite3_io_methods file_methods;

static int read_file(sqlite3_file *file, void *data, int size, sqlite3_int64 offset)
{
    const int result = file_before->xRead(file, data, size, offset);
    struct stream *stream = stream_now(TAPE_SQLITE);
    if (stream != NULL) {
        put(stream, (struct tape_record){TAPE_VFS_READ, 0, result, offset, size, 0}, data,
            (size_t)size);
    }
    return result;
}

static int size_file(sqlite3_file *file, sqlite3_int64 *size)
{
    const int result = file_before->xFileSize(file, size);
    struct stream *stream = stream_now(TAPE_SQLITE);
    if (stream != NULL) {
        put(stream, (struct tape_record){.kind = TAPE_VFS_SIZE, .a = *size}, NULL, 0);
    }
    return result;
}

static int open_file(sqlite3_vfs *vfs, const char *name, sqlite3_file *file, int flags,
                     int *flags_out)
{
    const int result = vfs_before.xOpen(vfs, name, file, flags, flags_out);
    struct stream *stream = stream_now(TAPE_SQLITE);
    if (stream == NULL) {
        return result;
    }
    struct tape_record record = {.kind = TAPE_VFS_OPEN, .a = result};
    if (result == SQLITE_OK) {
        record.b = file->pMethods->xDeviceCharacteristics(file);
        record.c = file->pMethods->xSectorSize(file);
        file_before = file->pMethods;
        file_methods = *file_before;
        file_methods.xRead = read_file;
        file_methods.xFileSize = size_file;
        file->pMethods = &file_methods;
    }
    put(stream, record, NULL, 0);
    return result;
}

static int access_file(sqlite3_vfs *vfs, const char *name, int flags, int *answer)
{
    const int result = vfs_before.xAccess(vfs, name, flags, answer);
    struct stream *stream = stream_now(TAPE_SQLITE);
    if (stream != NULL) {
        put(stream, (struct tape_record){.kind = TAPE_VFS_ACCESS, .a = *answer}, NULL, 0);
    }
    return result;
}

static int delete_file(sqlite3_vfs *vfs, const char *name, int is_synced)
{
    const int result = vfs_before.xDelete(vfs, name, is_synced);
    struct stream *stream = stream_now(TAPE_SQLITE);
    if (stream != NULL) {
        put(stream, (struct tape_record){.kind = TAPE_VFS_DELETE, .a = result}, NULL, 0);
    }
    return result;
}

int __wrap_sqlite3_vfs_register(sqlite3_vfs *vfs, int is_default)
{
    if (is_recording) {
        vfs_before = *vfs;
        vfs->xOpen = open_file;
        vfs->xAccess = access_file;
        vfs->xDelete = delete_file;
    }
    return __real_sqlite3_vfs_register(vfs, is_default);
}

/* ----------------------------------------------------------------------------------- libraft */

/* NOLINTBEGIN(*-reserved-identifier) */
WRAP(raft_init);
WRAP(raft_set_election_timeout);
WRAP(raft_set_heartbeat_timeout);
WRAP(raft_set_install_snapshot_timeout);
WRAP(raft_set_snapshot_threshold);
WRAP(raft_set_snapshot_trailing);
WRAP(raft_set_pre_vote);
WRAP(raft_set_max_catch_up_rounds);
WRAP(raft_set_max_catch_up_round_duration);
WRAP(raft_bootstrap);
WRAP(raft_start);
WRAP(raft_apply);
WRAP(raft_barrier);
/* NOLINTEND(*-reserved-identifier) */

/* The same for all nodes: a run has one model of them. */
static struct raft_io io_before;
static struct raft_fsm machine_before;

static void add_servers(struct stream *stream, const struct raft_configuration *configuration)
{
    for (unsigned i = 0; i < configuration->n; i++) {
        struct tape_server server = {.id = configuration->servers[i].id,
                                     .role = configuration->servers[i].role};
        snprintf(server.address, sizeof(server.address), "%s", configuration->servers[i].address);
        add_bytes(stream, &server, sizeof(server));
    }
}

static void add_entries(struct stream *stream, const struct raft_entry *entries, size_t count)
{
    add_bytes(stream, entries, count * sizeof(*entries));
    for (size_t i = 0; i < count; i++) {
        add_bytes(stream, entries[i].buf.base, entries[i].buf.len);
    }
}

static void add_snapshot(struct stream *stream, const struct raft_snapshot *snapshot)
{
    struct tape_snapshot head = {0};
    if (snapshot == NULL) {
        add_bytes(stream, &head, sizeof(head));
        return;
    }
    ASSERT(snapshot->n_bufs == 1);
    head = (struct tape_snapshot){snapshot->index, snapshot->term, snapshot->configuration_index,
                                  snapshot->configuration.n, snapshot->bufs[0].len};
    add_bytes(stream, &head, sizeof(head));
    add_servers(stream, &snapshot->configuration);
    add_bytes(stream, snapshot->bufs[0].base, snapshot->bufs[0].len);
}

/* The end of a request of libraft's begins a call of it. */
static struct tape_slot ending(enum tape_kind kind, const void *request, int status, size_t size)
{
    struct stream *stream = stream_now(TAPE_RAFT);
    uint32_t number = 0;
    while (stream->requests.slots[number].request != request) {
        number++;
        ASSERT(number < stream->requests.capacity);
    }
    calling(stream,
            (struct tape_record){.kind = kind, .a = number, .b = status, .c = (int64_t)size}, NULL,
            0);
    return tape_slot_end(&stream->requests, number);
}

static void ended(void)
{
    (void)returned(stream_now(TAPE_RAFT), 0);
}

static void on_appended(struct raft_io_append *request, int status)
{
    ending(TAPE_APPENDED, request, status, 0).on_done.appended(request, status);
    ended();
}

static int append(struct raft_io *io, struct raft_io_append *request,
                  const struct raft_entry entries[], unsigned count, raft_io_append_cb callback)
{
    tape_slot_take(&stream_now(TAPE_RAFT)->requests, request)->on_done.appended = callback;
    return io_before.append(io, request, entries, count, on_appended);
}

static void on_sent(struct raft_io_send *request, int status)
{
    ending(TAPE_SENT, request, status, 0).on_done.sent(request, status);
    ended();
}

static int send(struct raft_io *io, struct raft_io_send *request,
                const struct raft_message *message, raft_io_send_cb callback)
{
    if (callback == NULL) {
        return io_before.send(io, request, message, NULL);
    }
    tape_slot_take(&stream_now(TAPE_RAFT)->requests, request)->on_done.sent = callback;
    return io_before.send(io, request, message, on_sent);
}

static void on_stored(struct raft_io_snapshot_put *request, int status)
{
    ending(TAPE_STORED, request, status, 0).on_done.stored(request, status);
    ended();
}

static int snapshot_put(struct raft_io *io, unsigned trailing, struct raft_io_snapshot_put *request,
                        const struct raft_snapshot *snapshot, raft_io_snapshot_put_cb callback)
{
    tape_slot_take(&stream_now(TAPE_RAFT)->requests, request)->on_done.stored = callback;
    return io_before.snapshot_put(io, trailing, request, snapshot, on_stored);
}

static void on_fetched(struct raft_io_snapshot_get *request, struct raft_snapshot *snapshot,
                       int status)
{
    struct tape_slot slot = ending(TAPE_FETCHED, request, status, 0);
    struct stream *stream = stream_now(TAPE_RAFT);
    if (status == 0) {
        add_snapshot(stream, snapshot);
        finish(stream, stream->call);
    }
    slot.on_done.fetched(request, snapshot, status);
    ended();
}

static int snapshot_get(struct raft_io *io, struct raft_io_snapshot_get *request,
                        raft_io_snapshot_get_cb callback)
{
    tape_slot_take(&stream_now(TAPE_RAFT)->requests, request)->on_done.fetched = callback;
    return io_before.snapshot_get(io, request, on_fetched);
}

/* The work is done on a fiber of its own, maybe while libraft is called; it is only the making of a
 * snapshot, so the replay does it where it is known to be done. */
static void on_worked(struct raft_io_async_work *request, int status)
{
    const size_t size = stream_now(TAPE_RAFT)->snapshot_bytes;
    ending(TAPE_WORKED, request, status, size).on_done.worked(request, status);
    ended();
}

static int async_work(struct raft_io *io, struct raft_io_async_work *request,
                      raft_io_async_work_cb callback)
{
    tape_slot_take(&stream_now(TAPE_RAFT)->requests, request)->on_done.worked = callback;
    return io_before.async_work(io, request, on_worked);
}

static int load(struct raft_io *io, raft_term *term, raft_id *vote, struct raft_snapshot **snapshot,
                raft_index *first, struct raft_entry *entries[], size_t *count)
{
    const int result = io_before.load(io, term, vote, snapshot, first, entries, count);
    struct stream *stream = stream_now(TAPE_RAFT);
    ASSERT(result == 0);
    const size_t at = start(stream, (struct tape_record){.kind = TAPE_LOAD,
                                                         .a = (int64_t)*term,
                                                         .b = (int64_t)*vote,
                                                         .c = (int64_t)*first,
                                                         .result = (int64_t)*count});
    add_snapshot(stream, *snapshot);
    add_entries(stream, *entries, *count);
    finish(stream, at);
    return 0;
}

static raft_time now(struct raft_io *io)
{
    const raft_time time = io_before.time(io);
    put(stream_now(TAPE_RAFT), (struct tape_record){.kind = TAPE_TIME, .a = (int64_t)time}, NULL,
        0);
    return time;
}

static int draw(struct raft_io *io, int least, int most)
{
    const int drawn = io_before.random(io, least, most);
    put(stream_now(TAPE_RAFT), (struct tape_record){.kind = TAPE_RANDOM, .a = drawn}, NULL, 0);
    return drawn;
}

static int take_snapshot(struct raft_fsm *machine, struct raft_buffer *buffers[], unsigned *count)
{
    const int result = machine_before.snapshot(machine, buffers, count);
    const bool is_made = result == 0 && machine->snapshot_async == NULL;
    const int64_t size = is_made ? (int64_t)(*buffers)[0].len : 0;
    put(stream_now(TAPE_RAFT), (struct tape_record){.kind = TAPE_SNAPSHOT, .a = result, .c = size},
        NULL, 0);
    return result;
}

static int make_snapshot(struct raft_fsm *machine, struct raft_buffer *buffers[], unsigned *count)
{
    const int result = machine_before.snapshot_async(machine, buffers, count);
    stream_now(TAPE_RAFT)->snapshot_bytes = result == 0 ? (*buffers)[0].len : 0;
    return result;
}

static void tick(struct raft_io *io)
{
    struct stream *stream = stream_now(TAPE_RAFT);
    calling(stream, (struct tape_record){.kind = TAPE_TICK}, NULL, 0);
    stream->on_tick(io);
    ended();
}

static void receive(struct raft_io *io, struct raft_message *message)
{
    struct stream *stream = stream_now(TAPE_RAFT);
    calling(stream, (struct tape_record){.kind = TAPE_RECEIVE}, message, sizeof(*message));
    if (message->type == RAFT_IO_APPEND_ENTRIES) {
        add_entries(stream, message->append_entries.entries, message->append_entries.n_entries);
    } else if (message->type == RAFT_IO_INSTALL_SNAPSHOT) {
        add_servers(stream, &message->install_snapshot.conf);
        add_bytes(stream, message->install_snapshot.data.base, message->install_snapshot.data.len);
    }
    finish(stream, stream->call);
    stream->on_receive(io, message);
    ended();
}

static int start_io(struct raft_io *io, unsigned milliseconds, raft_io_tick_cb on_tick,
                    raft_io_recv_cb on_receive)
{
    struct stream *stream = stream_now(TAPE_RAFT);
    stream->on_tick = on_tick;
    stream->on_receive = on_receive;
    return io_before.start(io, milliseconds, tick, receive);
}

int __wrap_raft_init(struct raft *raft, struct raft_io *io, struct raft_fsm *machine, raft_id id,
                     const char *address)
{
    if (!is_recording) {
        return __real_raft_init(raft, io, machine, id, address);
    }
    io_before = *io;
    io->append = append;
    io->send = send;
    io->snapshot_put = snapshot_put;
    io->snapshot_get = snapshot_get;
    io->async_work = async_work;
    io->load = load;
    io->time = now;
    io->random = draw;
    io->start = start_io;
    machine_before = *machine;
    machine->snapshot = take_snapshot;
    if (machine->snapshot_async != NULL) {
        machine->snapshot_async = make_snapshot;
    }
    struct stream *stream = stream_new(TAPE_RAFT);
    calling(stream,
            (struct tape_record){.kind = TAPE_INIT, .a = (int64_t)id, .b = machine->version},
            address, strlen(address) + 1);
    return returned(stream, __real_raft_init(raft, io, machine, id, address));
}

static void set(struct raft *raft, enum tape_setting setting, void (*real)(struct raft *, unsigned),
                unsigned value)
{
    struct stream *stream = stream_now(TAPE_RAFT);
    if (stream != NULL) {
        calling(stream, (struct tape_record){.kind = TAPE_SET, .a = setting, .b = value}, NULL, 0);
    }
    real(raft, value);
    if (stream != NULL) {
        ended();
    }
}

#define WRAP_SETTING(name, setting)                                                                \
    void __wrap_##name(struct raft *raft, unsigned value)                                          \
    {                                                                                              \
        set(raft, setting, __real_##name, value);                                                  \
    }
WRAP_SETTING(raft_set_election_timeout, TAPE_ELECTION_TIMEOUT)
WRAP_SETTING(raft_set_heartbeat_timeout, TAPE_HEARTBEAT_TIMEOUT)
WRAP_SETTING(raft_set_install_snapshot_timeout, TAPE_INSTALL_SNAPSHOT_TIMEOUT)
WRAP_SETTING(raft_set_snapshot_threshold, TAPE_SNAPSHOT_THRESHOLD)
WRAP_SETTING(raft_set_snapshot_trailing, TAPE_SNAPSHOT_TRAILING)
WRAP_SETTING(raft_set_max_catch_up_rounds, TAPE_CATCH_UP_ROUNDS)
WRAP_SETTING(raft_set_max_catch_up_round_duration, TAPE_CATCH_UP_ROUND_DURATION)

static void set_pre_vote(struct raft *raft, unsigned value)
{
    __real_raft_set_pre_vote(raft, value != 0);
}

void __wrap_raft_set_pre_vote(struct raft *raft, bool is_enabled)
{
    set(raft, TAPE_PRE_VOTE, set_pre_vote, is_enabled);
}

int __wrap_raft_bootstrap(struct raft *raft, const struct raft_configuration *configuration)
{
    struct stream *stream = stream_now(TAPE_RAFT);
    if (stream == NULL) {
        return __real_raft_bootstrap(raft, configuration);
    }
    calling(stream, (struct tape_record){.kind = TAPE_BOOTSTRAP, .a = configuration->n}, NULL, 0);
    add_servers(stream, configuration);
    finish(stream, stream->call);
    return returned(stream, __real_raft_bootstrap(raft, configuration));
}

int __wrap_raft_start(struct raft *raft)
{
    struct stream *stream = stream_now(TAPE_RAFT);
    if (stream == NULL) {
        return __real_raft_start(raft);
    }
    calling(stream, (struct tape_record){.kind = TAPE_START}, NULL, 0);
    return returned(stream, __real_raft_start(raft));
}

int __wrap_raft_apply(struct raft *raft, struct raft_apply *request,
                      const struct raft_buffer buffers[], const unsigned count,
                      raft_apply_cb on_applied)
{
    struct stream *stream = stream_now(TAPE_RAFT);
    if (stream == NULL) {
        return __real_raft_apply(raft, request, buffers, count, on_applied);
    }
    ASSERT(count == 1);
    calling(stream, (struct tape_record){.kind = TAPE_APPLY, .c = (int64_t)buffers[0].len},
            buffers[0].base, buffers[0].len);
    return returned(stream, __real_raft_apply(raft, request, buffers, count, on_applied));
}

int __wrap_raft_barrier(struct raft *raft, struct raft_barrier *request, raft_barrier_cb on_done)
{
    struct stream *stream = stream_now(TAPE_RAFT);
    if (stream == NULL) {
        return __real_raft_barrier(raft, request, on_done);
    }
    calling(stream, (struct tape_record){.kind = TAPE_BARRIER}, NULL, 0);
    return returned(stream, __real_raft_barrier(raft, request, on_done));
}

/* -------------------------------------------------------------------------------------- runs */

int main(int argc, char **argv)
{
    struct opened opened;
    struct plan_options options = {0};
    struct runner runner;
    struct run_result result;
    if (argc < 4) {
        fprintf(stderr, "usage: bare-squall SCENARIO SEED TIMES [TAPE]\n");
        return 2;
    }
    const uint64_t seed = strtoull(argv[2], NULL, 0);
    const long times = argc > 4 ? 1 : strtol(argv[3], NULL, 10);
    is_recording = argc > 4;
    vec_init(&turns, sizeof(uint32_t), UINT32_MAX / 2);
    if (open_plan(&opened, argv[1], &options) != EXIT_HELD) {
        return 2;
    }
    runner_init(&runner, NULL, 0);
    result_init(&result);
    int64_t least_ns = INT64_MAX;
    for (long i = 0; i < times; i++) {
        const int64_t started_ns = real_cpu_ns();
        const struct seed_request request = runner_request(&runner, &opened.plan.cells[0], seed);
        seed_run(&request, (struct seed_options){.extent = SEED_WITHOUT_CONTROLS}, &result);
        const int64_t took_ns = real_cpu_ns() - started_ns;
        least_ns = took_ns < least_ns ? took_ns : least_ns;
    }
    printf("%lld ns, digest %016llx\n", (long long)least_ns, (unsigned long long)result.digest);
    result_release(&result);
    runner_release(&runner);
    close_plan(&opened);
    if (is_recording) {
        is_recording = false;
        write_tape(argv[4]);
    }
    return 0;
}
