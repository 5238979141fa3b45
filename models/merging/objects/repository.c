/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Loose objects and refs (git's object-file.c and refs/files-backend.c).
 *
 * Objects are zlib streams of stored blocks, as git writes them with core.looseCompression=0. A
 * tree consists mostly of hashes, and compressing 300 bytes takes 20 times as long as hashing them.
 * Streams that git compressed can be read too.
 *
 * Deliberately not supported: packs, packed refs, alternates, reflogs. */
#include "repository.h"

#include <nettle/sha1.h>
#include <nettle/version.h>
#include <stdio.h>
#include <stdlib.h>
#include <zlib.h>

#define HEADER_MAX     32
#define PATH_MAX_BYTES 256
#define CACHED_BYTES   ((size_t)64 << 10) /* larger objects are not kept in memory */
#define NAME_CONFIG    "config"
#define NAME_CUTS      "shallow"

struct cached {
    struct object_name name;
    struct object object;
};

struct repository {
    struct sq_env *env;
    struct repository_options options;
    struct repository_stats stats;
    z_stream deflater;
    z_stream inflater;
    struct cached *cache; /* by the first bytes of a name */
    struct object_set cuts;
    uint64_t temporaries;
};

static const char *const kind_names[] = {"", "commit", "tree", "blob"};

/* ------------------------------------------------------------------------------------------- files
 */

/* Creates a file with that content, and syncs it on request. */
static enum sq_status write_file(struct sq_env *env, const char *path, const struct object *content,
                                 bool is_synced)
{
    sq_file file;
    enum sq_status status = env->disk->open(env, path, SQ_OPEN_CREATE | SQ_OPEN_EXCLUSIVE, &file);
    if (status != SQ_OK) {
        return status;
    }
    status = env->disk->write(env, file, content->data, content->size, 0);
    if (status == SQ_OK && is_synced) {
        status = env->disk->sync(env, file);
    }
    env->disk->close(env, file);
    if (status != SQ_OK) {
        env->disk->remove(env, path);
    }
    return status;
}

static enum sq_status read_file(struct sq_env *env, const char *path, struct object *content)
{
    sq_file file;
    uint64_t size;
    size_t got = 0;
    enum sq_status status = env->disk->open(env, path, 0, &file);
    if (status != SQ_OK) {
        return status;
    }
    status = env->disk->size(env, file, &size);
    if (status == SQ_OK) {
        object_reserve(env, content, size + 1);
        status = env->disk->read(env, file, content->data, size, 0, &got);
    }
    env->disk->close(env, file);
    content->size = got;
    return status;
}

/* ----------------------------------------------------------------------------------------- objects
 */

static void path_of(const struct object_name *name, char path[PATH_MAX_BYTES])
{
    char hex[OBJECT_HEX_SIZE];
    object_name_print(name, hex);
    memcpy(path, "objects/", 9);
    path[8] = hex[0];
    path[9] = hex[1];
    path[10] = '/';
    memcpy(path + 11, hex + 2, OBJECT_HEX_SIZE - 2);
}

/* The name that is in a path, if it is that of an object. */
static bool name_of(const char *path, struct object_name *name)
{
    char hex[OBJECT_HEX_SIZE];
    if (strlen(path) != 8 + OBJECT_HEX_SIZE || strncmp(path, "objects/", 8) != 0 ||
        path[10] != '/') {
        return false;
    }
    memcpy(hex, path + 8, 2);
    memcpy(hex + 2, path + 11, OBJECT_HEX_SIZE - 2);
    return object_name_parse(hex, name);
}

static struct cached *cached_of(const struct repository *repository, const struct object_name *name)
{
    uint32_t at;
    memcpy(&at, name->bytes, sizeof(at));
    return &repository->cache[at & (repository->options.cached_count - 1)];
}

static void keep(struct repository *repository, const struct object_name *name,
                 const struct object *object)
{
    struct cached *cached = cached_of(repository, name);
    if (object->size <= CACHED_BYTES) {
        cached->name = *name;
        cached->object.kind = object->kind;
        cached->object.size = 0;
        object_append(repository->env, &cached->object, object->data, object->size);
    }
}

static void hash_after(const char *header, size_t header_size, const void *data, size_t size,
                       struct object_name *name)
{
    struct sha1_ctx context;
    sha1_init(&context);
    sha1_update(&context, header_size, (const uint8_t *)header);
    sha1_update(&context, size, data);
#if NETTLE_VERSION_MAJOR < 4
    sha1_digest(&context, SHA1_DIGEST_SIZE, name->bytes);
#else
    sha1_digest(&context, name->bytes);
#endif
}

static void hash(const void *data, size_t size, struct object_name *name)
{
    hash_after("", 0, data, size, name);
}

void repository_name(const struct object *object, struct object_name *name)
{
    char header[HEADER_MAX];
    int length = snprintf(header, sizeof(header), "%s %zu", kind_names[object->kind], object->size);
    hash_after(header, (size_t)length + 1, object->data, object->size, name);
}

static void deflate_all(struct repository *repository, const struct object *plain,
                        struct object *packed)
{
    z_stream *stream = &repository->deflater;
    deflateReset(stream);
    object_reserve(repository->env, packed, deflateBound(stream, plain->size));
    stream->next_in = plain->data;
    stream->avail_in = (uInt)plain->size;
    stream->next_out = packed->data;
    stream->avail_out = (uInt)packed->capacity;
    deflate(stream, Z_FINISH);
    packed->size = packed->capacity - stream->avail_out;
}

/* Returns false unless the input is exactly one complete stream. */
static bool inflate_all(struct repository *repository, const struct object *packed,
                        struct object *plain)
{
    z_stream *stream = &repository->inflater;
    int result = Z_OK;
    inflateReset(stream);
    stream->next_in = packed->data;
    stream->avail_in = (uInt)packed->size;
    plain->size = 0;
    object_reserve(repository->env, plain, packed->size + 1);
    while (result == Z_OK) {
        object_reserve(repository->env, plain, plain->size + 1);
        stream->next_out = plain->data + plain->size;
        stream->avail_out = (uInt)(plain->capacity - plain->size);
        uInt room = stream->avail_out;
        result = inflate(stream, Z_NO_FLUSH);
        plain->size += room - stream->avail_out;
    }
    return result == Z_STREAM_END && stream->avail_in == 0;
}

static enum sq_status write_object(struct repository *repository, const struct object *plain,
                                   const char *path)
{
    struct sq_env *env = repository->env;
    struct object packed = {0};
    char temporary[PATH_MAX_BYTES];
    snprintf(temporary, sizeof(temporary), "%.11stmp_obj_%06llx", path,
             (unsigned long long)++repository->temporaries);
    deflate_all(repository, plain, &packed);
    enum sq_status status = write_file(
        env, temporary, &packed, (repository->options.fsync & REPOSITORY_FSYNC_LOOSE_OBJECT) != 0);
    if (status == SQ_OK) {
        status = env->disk->rename(env, temporary, path);
    }
    repository->stats.objects_written += status == SQ_OK;
    repository->stats.bytes_written += status == SQ_OK ? packed.size : 0;
    object_release(env, &packed);
    return status;
}

enum sq_status repository_put(struct repository *repository, const struct object *object,
                              struct object_name *name)
{
    struct sq_env *env = repository->env;
    struct object plain = {0};
    enum sq_status status = SQ_OK;
    char path[PATH_MAX_BYTES];
    char header[HEADER_MAX];
    int length = snprintf(header, sizeof(header), "%s %zu", kind_names[object->kind], object->size);
    object_reserve(env, &plain, (size_t)length + 1 + object->size);
    object_append(env, &plain, header, (size_t)length + 1);
    object_append(env, &plain, object->data, object->size);
    hash(plain.data, plain.size, name);
    path_of(name, path);
    if (!env->disk->exists(env, path)) {
        status = write_object(repository, &plain, path);
    }
    object_release(env, &plain);
    if (status == SQ_OK) {
        keep(repository, name, object);
    }
    return status;
}

/* Removes the header "KIND SIZE\0". */
static bool take_header(struct object *object)
{
    const uint8_t *end = memchr(object->data, '\0', object->size);
    if (end == NULL) {
        return false;
    }
    size_t header = (size_t)(end - object->data) + 1;
    for (uint32_t kind = OBJECT_COMMIT; kind <= OBJECT_BLOB; kind++) {
        size_t length = strlen(kind_names[kind]);
        if (header > length && memcmp(object->data, kind_names[kind], length) == 0 &&
            object->data[length] == ' ') {
            object->kind = (enum object_kind)kind;
            object->size -= header;
            bool is_whole = strtoull((char *)object->data + length + 1, NULL, 10) == object->size;
            memmove(object->data, end + 1, object->size);
            return is_whole;
        }
    }
    return false;
}

enum sq_status repository_get(struct repository *repository, const struct object_name *name,
                              struct object *object)
{
    struct sq_env *env = repository->env;
    const struct cached *cached = cached_of(repository, name);
    if (cached->object.kind != OBJECT_NONE && object_name_equal(&cached->name, name)) {
        object->kind = cached->object.kind;
        object->size = 0;
        object_append(env, object, cached->object.data, cached->object.size);
        return SQ_OK;
    }
    struct object packed = {0};
    struct object_name found;
    char path[PATH_MAX_BYTES];
    path_of(name, path);
    enum sq_status status = read_file(env, path, &packed);
    if (status == SQ_OK) {
        bool is_sound = inflate_all(repository, &packed, object);
        hash(object->data, object->size, &found);
        is_sound = is_sound && object_name_equal(&found, name) && take_header(object);
        status = is_sound ? SQ_OK : SQ_E_INVALID;
    }
    object_release(env, &packed);
    if (status == SQ_OK) {
        keep(repository, name, object);
    }
    return status;
}

bool repository_has(const struct repository *repository, const struct object_name *name)
{
    char path[PATH_MAX_BYTES];
    path_of(name, path);
    return repository->env->disk->exists(repository->env, path);
}

bool repository_is_empty(struct repository *repository, const struct object_name *name)
{
    struct object packed = {0};
    char path[PATH_MAX_BYTES];
    path_of(name, path);
    bool is_empty = read_file(repository->env, path, &packed) == SQ_OK && packed.size == 0;
    object_release(repository->env, &packed);
    return is_empty;
}

enum sq_status repository_remove(struct repository *repository, const struct object_name *name)
{
    struct cached *cached = cached_of(repository, name);
    char path[PATH_MAX_BYTES];
    if (object_name_equal(&cached->name, name)) {
        cached->object.kind = OBJECT_NONE;
    }
    path_of(name, path);
    return repository->env->disk->remove(repository->env, path);
}

void repository_list(const struct repository *repository, struct object_set *set)
{
    struct sq_env *env = repository->env;
    struct object_name name;
    const char *path;
    for (uint32_t i = 0; (path = env->disk->list(env, i)) != NULL; i++) {
        if (name_of(path, &name)) {
            object_set_add(env, set, &name);
        }
    }
}

uint64_t repository_size(const struct repository *repository)
{
    struct sq_env *env = repository->env;
    struct object_name name;
    uint64_t sum = 0;
    const char *path;
    for (uint32_t i = 0; (path = env->disk->list(env, i)) != NULL; i++) {
        sq_file file;
        uint64_t size = 0;
        if (name_of(path, &name) && env->disk->open(env, path, 0, &file) == SQ_OK) {
            env->disk->size(env, file, &size);
            env->disk->close(env, file);
        }
        sum += size;
    }
    return sum;
}

/* ------------------------------------------------------------------------------------------- cuts
 */

const struct object_set *repository_cuts(const struct repository *repository)
{
    return &repository->cuts;
}

static enum sq_status read_cuts(struct repository *repository)
{
    struct sq_env *env = repository->env;
    struct object lines = {0};
    struct object_name name;
    if (!env->disk->exists(env, NAME_CUTS)) {
        return SQ_OK;
    }
    const enum sq_status status = read_file(env, NAME_CUTS, &lines);
    for (size_t at = 0; at + OBJECT_HEX_SIZE <= lines.size; at += OBJECT_HEX_SIZE) {
        if (object_name_parse((const char *)lines.data + at, &name)) {
            object_set_add(env, &repository->cuts, &name);
        }
    }
    object_release(env, &lines);
    return status;
}

enum sq_status repository_cut(struct repository *repository, const struct object_set *commits)
{
    struct sq_env *env = repository->env;
    struct object lines = {0};
    struct object_set cuts = {0};
    char line[OBJECT_HEX_SIZE];
    for (uint32_t i = 0; i < commits->count; i++) {
        object_set_add(env, &cuts, &commits->entries[i].name);
        object_name_print(&commits->entries[i].name, line);
        line[sizeof(line) - 1] = '\n';
        object_append(env, &lines, line, sizeof(line));
    }
    enum sq_status status = write_file(env, NAME_CUTS ".lock", &lines, true);
    if (status == SQ_OK) {
        status = env->disk->rename(env, NAME_CUTS ".lock", NAME_CUTS);
    }
    if (status == SQ_OK) {
        status = env->disk->sync_dir(env);
    }
    object_release(env, &lines);
    if (status == SQ_OK) {
        object_set_release(env, &repository->cuts);
        repository->cuts = cuts;
    } else {
        object_set_release(env, &cuts);
    }
    return status;
}

/* ------------------------------------------------------------------------------------------- refs
 */

enum sq_status repository_ref(struct repository *repository, const char *ref,
                              struct object_name *name)
{
    struct sq_env *env = repository->env;
    struct object content = {0};
    enum sq_status status = read_file(env, ref, &content);
    *name = (struct object_name){0};
    if (status == SQ_OK &&
        (content.size != OBJECT_HEX_SIZE || !object_name_parse((const char *)content.data, name))) {
        status = SQ_E_INVALID;
    }
    object_release(env, &content);
    return status;
}

static enum sq_status sync_names(const struct repository *repository)
{
    struct sq_env *env = repository->env;
    return repository->options.syncs_names ? env->disk->sync_dir(env) : SQ_OK;
}

/* The lock is the new content of the ref: git writes it there and renames it. */
static enum sq_status commit_lock(struct repository *repository, const char *ref, const char *lock)
{
    struct sq_env *env = repository->env;
    enum sq_status status = sync_names(repository);
    if (status == SQ_OK) {
        status = env->disk->rename(env, lock, ref);
    }
    return status == SQ_OK ? sync_names(repository) : status;
}

enum sq_status repository_swap(struct repository *repository, const char *ref,
                               const struct object_name *before, const struct object_name *after)
{
    struct sq_env *env = repository->env;
    struct object_name now;
    char lock[PATH_MAX_BYTES];
    char line[OBJECT_HEX_SIZE];
    struct object content = {.data = (uint8_t *)line, .size = sizeof(line)};
    snprintf(lock, sizeof(lock), "%s.lock", ref);
    object_name_print(after, line);
    line[sizeof(line) - 1] = '\n';
    enum sq_status status = write_file(
        env, lock, &content, (repository->options.fsync & REPOSITORY_FSYNC_REFERENCE) != 0);
    if (status != SQ_OK) {
        return status == SQ_E_EXIST ? SQ_E_CONFLICT : status;
    }
    status = repository_ref(repository, ref, &now);
    if (status == SQ_E_NOENT) {
        status = SQ_OK;
    }
    if (status == SQ_OK && !object_name_equal(&now, before)) {
        status = SQ_E_PRECONDITION;
    }
    if (status == SQ_OK && !object_name_is_none(after)) {
        return commit_lock(repository, ref, lock);
    }
    if (status == SQ_OK && !object_name_is_none(&now)) {
        status = env->disk->remove(env, ref);
    }
    env->disk->remove(env, lock);
    return status;
}

enum sq_status repository_forget(struct repository *repository, const char *ref)
{
    return repository->env->disk->remove(repository->env, ref);
}

static bool ends_with(const char *text, const char *end)
{
    size_t length = strlen(text);
    return length >= strlen(end) && strcmp(text + length - strlen(end), end) == 0;
}

/* Removes the leftovers of an earlier process: temporary files, and locks that would block git. */
static void unlock(struct repository *repository)
{
    struct sq_env *env = repository->env;
    uint32_t index = 0;
    char path[PATH_MAX_BYTES];
    const char *listed;
    while ((listed = env->disk->list(env, index)) != NULL) {
        bool is_lock = ends_with(listed, ".lock");
        snprintf(path, sizeof(path), "%s", listed);
        if ((is_lock || strstr(path, "/tmp_obj_") != NULL) &&
            env->disk->remove(env, path) == SQ_OK) {
            repository->stats.stale_locks += is_lock;
        } else {
            index++;
        }
    }
}

/* -------------------------------------------------------------------------------------------- open
 */

static void *allocate(void *context, uInt count, uInt size)
{
    struct sq_env *env = context;
    void *memory = env->mem->alloc(env, (size_t)count * size);
    memset(memory, 0, (size_t)count * size);
    return memory;
}

static void release(void *context, void *memory)
{
    struct sq_env *env = context;
    env->mem->free(env, memory);
}

/* The zlib streams use the node's heap. They are small, because stored blocks need no match
 * search. */
static bool open_streams(struct repository *repository)
{
    z_stream stream = {.zalloc = allocate, .zfree = release, .opaque = repository->env};
    repository->deflater = stream;
    repository->inflater = stream;
    return deflateInit2(&repository->deflater, Z_NO_COMPRESSION, Z_DEFLATED, 9, 1,
                        Z_DEFAULT_STRATEGY) == Z_OK &&
           inflateInit(&repository->inflater) == Z_OK;
}

static enum sq_status write_text(struct repository *repository, const char *path, const char *text)
{
    struct sq_env *env = repository->env;
    struct object content = {0};
    char lock[PATH_MAX_BYTES];
    if (env->disk->exists(env, path)) {
        return SQ_OK;
    }
    snprintf(lock, sizeof(lock), "%s.lock", path);
    object_append(env, &content, text, strlen(text));
    enum sq_status status = write_file(env, lock, &content, true);
    object_release(env, &content);
    return status == SQ_OK ? env->disk->rename(env, lock, path) : status;
}

enum sq_status repository_open(struct sq_env *env, const struct repository_options *options,
                               struct repository **repository)
{
    struct repository *opened = env->mem->alloc(env, sizeof(*opened));
    size_t cache_size = options->cached_count * sizeof(*opened->cache);
    *opened = (struct repository){.env = env, .options = *options};
    opened->cache = env->mem->alloc(env, cache_size);
    memset(opened->cache, 0, cache_size);
    *repository = opened;
    if (!open_streams(opened)) {
        return SQ_E_INVALID;
    }
    unlock(opened);
    enum sq_status status = read_cuts(opened);
    if (status == SQ_OK) {
        status = write_text(opened, "HEAD", "ref: " REPOSITORY_MAIN "\n");
    }
    if (status == SQ_OK) {
        status = write_text(opened, NAME_CONFIG,
                            "[core]\n\trepositoryformatversion = 0\n\tfilemode = true\n\tbare = "
                            "true\n\tlooseCompression = 0\n");
    }
    return status == SQ_OK ? env->disk->sync_dir(env) : status;
}

struct sq_env *repository_env(const struct repository *repository)
{
    return repository->env;
}

struct repository_stats repository_stats(const struct repository *repository)
{
    return repository->stats;
}
