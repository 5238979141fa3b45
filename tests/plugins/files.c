/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A store on ordinary files that never calls env->disk. Each value has a fixed offset in one file,
 * which is written with pwrite or a stream, and synced if the scenario specifies it. At first boot
 * it tries other file operations and reports deviations from POSIX. */
#include "squall.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

enum { OPTION_WITH, OPTION_SYNC };

static const struct sq_option options[] = {
    {"with", SQ_OPTION_CHOICE, "descriptor", "descriptor|stream", "how the file is written"},
    {"sync", SQ_OPTION_BOOLEAN, "true", NULL, "fsync before the answer"},
};

struct store {
    int file;
    FILE *stream;
};

#define HOLDS(condition) env->trace->always(env, (condition), "files", #condition)

static void try_descriptors(struct sq_env *env)
{
    char text[16] = "";
    struct stat status;
    const struct iovec parts[] = {{(char *)"ab", 2}, {(char *)"cde", 3}};
    HOLDS(open("/data/none", O_RDONLY) == -1 && errno == ENOENT);
    const int file = open("/data/a", O_CREAT | O_RDWR | O_EXCL, 0600);
    HOLDS(file > 2);
    HOLDS(open("/data/a", O_CREAT | O_EXCL | O_RDWR, 0600) == -1 && errno == EEXIST);
    HOLDS(writev(file, parts, 2) == 5);
    HOLDS(lseek(file, -2, SEEK_END) == 3 && read(file, text, sizeof(text)) == 2);
    HOLDS(memcmp(text, "de", 2) == 0);
    HOLDS(pwrite(file, "X", 1, 1) == 1 && pread(file, text, 3, 0) == 3);
    HOLDS(memcmp(text, "aXc", 3) == 0);
    HOLDS(fstat(file, &status) == 0 && S_ISREG(status.st_mode) && status.st_size == 5);
    const ino_t number = status.st_ino;
    HOLDS(rename("/data/a", "/data/b") == 0 && access("data/a", F_OK) == -1);
    HOLDS(stat("./data/../data//b", &status) == 0 && status.st_ino == number);
    HOLDS(ftruncate(file, 2) == 0 && lseek(file, 0, SEEK_END) == 2);
    HOLDS(unlink("/data/b") == 0 && stat("/data/b", &status) == -1);
    HOLDS(pread(file, text, 3, 0) == 2 && fstat(file, &status) == 0 && status.st_nlink == 0);
    HOLDS(close(file) == 0);
    HOLDS(close(file) == -1 && errno == EBADF);
    const int log = open("/log", O_CREAT | O_WRONLY | O_APPEND, 0600);
    HOLDS(write(log, "1", 1) == 1 && lseek(log, 0, SEEK_SET) == 0 && write(log, "2", 1) == 1);
    HOLDS(read(log, text, 1) == -1 && errno == EBADF);
    HOLDS(fstat(log, &status) == 0 && status.st_size == 2);
    HOLDS(close(log) == 0 && remove("/log") == 0);
}

static void try_directories(struct sq_env *env)
{
    int files = 0;
    int directories = 0;
    HOLDS(mkdir("/tree", 0700) == 0);
    HOLDS(mkdir("/tree", 0700) == -1 && errno == EEXIST);
    HOLDS(mkdir("/tree/sub", 0700) == 0);
    HOLDS(close(creat("/tree/one", 0600)) == 0 && close(creat("/tree/sub/two", 0600)) == 0);
    HOLDS(rmdir("/tree/sub") == -1 && errno == ENOTEMPTY);
    DIR *tree = opendir("/tree");
    HOLDS(tree != NULL);
    if (tree == NULL) {
        return;
    }
    for (const struct dirent *entry = readdir(tree); entry != NULL; entry = readdir(tree)) {
        files += entry->d_type == DT_REG && strcmp(entry->d_name, "one") == 0 ? 1 : 0;
        directories += entry->d_type == DT_DIR && strcmp(entry->d_name, "sub") == 0 ? 1 : 0;
    }
    HOLDS(files == 1 && directories == 1);
    HOLDS(fsync(dirfd(tree)) == 0 && closedir(tree) == 0);
    HOLDS(rename("/tree", "/moved") == 0 && access("/moved/sub/two", F_OK) == 0);
    HOLDS(opendir("/tree") == NULL && errno == ENOENT);
    HOLDS(unlink("/moved/sub/two") == 0 && rmdir("/moved/sub") == 0);
    HOLDS(unlink("/moved/one") == 0 && remove("/moved") == 0);
}

static void try_streams(struct sq_env *env)
{
    char line[32];
    char name[] = "/tmp/squall-XXXXXX";
    FILE *file = fopen("/notes", "w+");
    HOLDS(file != NULL && fopen("/none", "r") == NULL);
    HOLDS(fprintf(file, "line %d\nline %d\n", 1, 2) == 14);
    HOLDS(fseek(file, 7, SEEK_SET) == 0 && fgets(line, sizeof(line), file) != NULL);
    HOLDS(strcmp(line, "line 2\n") == 0 && ftell(file) == 14);
    HOLDS(fflush(file) == 0 && fsync(fileno(file)) == 0 && fclose(file) == 0);
    const int temporary = mkstemp(name);
    HOLDS(temporary > 2 && access(name, F_OK) == 0 && unlink(name) == 0);
    file = fdopen(temporary, "w");
    HOLDS(fputs("x", file) >= 0 && fclose(file) == 0 && close(temporary) == -1);
}

static enum sq_status boot(struct sq_env *env)
{
    struct store *store = env->mem->alloc(env, sizeof(*store));
    if (env->incarnation == 1) {
        try_descriptors(env);
        try_directories(env);
        try_streams(env);
    }
    const int root = open("/", O_RDONLY | O_DIRECTORY);
    store->file = open("/store", O_CREAT | O_RDWR, 0600);
    store->stream = fdopen(dup(store->file), "r+");
    env->state = store;
    env->trace->role(env, SQ_ROLE_LEADER);
    return store->file < 0 || fsync(root) != 0 || close(root) != 0 ? SQ_E_IO : SQ_OK;
}

static bool write_value(const struct sq_env *env, const struct store *store, off_t place,
                        const uint64_t *value)
{
    if (env->options[OPTION_WITH].number == 0) {
        return pwrite(store->file, value, sizeof(*value), place) == sizeof(*value);
    }
    return fseek(store->stream, place, SEEK_SET) == 0 &&
           fwrite(value, sizeof(*value), 1, store->stream) == 1 && fflush(store->stream) == 0;
}

static void request(struct sq_env *env, const struct sq_request *request)
{
    const struct store *store = env->state;
    struct sq_kv_request operation;
    struct sq_kv_reply reply = {0};
    enum sq_status status = SQ_OK;
    if (!sq_kv_decode(request->data, request->size, &operation)) {
        status = SQ_E_MALFORMED;
    } else if (operation.kind == SQ_KV_READ) {
        pread(store->file, &reply.value, sizeof(reply.value), (off_t)operation.key * 8);
    } else if (!write_value(env, store, (off_t)operation.key * 8, &operation.value) ||
               (env->options[OPTION_SYNC].number != 0 && fsync(store->file) != 0)) {
        status = SQ_E_IO;
    }
    env->call->reply(env, request->reply_to, status, SQ_NODE_NONE, &reply, sizeof(reply));
}

static const struct sq_model model = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "files",
    .version = "1",
    .description = "a store on ordinary files",
    .options = options,
    .option_count = sizeof(options) / sizeof(options[0]),
    .boot = boot,
    .request = request,
};

__attribute__((visibility("default"))) const struct sq_model *squall_plugin_v1(void);

const struct sq_model *squall_plugin_v1(void)
{
    return &model;
}
