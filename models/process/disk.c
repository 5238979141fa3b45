/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The disk of a node. The simulated disk holds the files, under the same names. The program
 * opens them in a host directory, which is refilled at every boot. Each disk request runs on its
 * own fiber, so one thread can block on the disk while the others run. */
#include "process.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define FOLDERS_OPEN 16
#define PATH_LENGTH  160 /* length of the path of a node's directory */
#define REMOVALS_MAX 3   /* a program that is being killed may still create a file */

/* Returns 0 or -errno. */
static int32_t error_of(enum sq_status status)
{
    return status == SQ_OK          ? 0
           : status == SQ_E_NOSPC   ? -ENOSPC
           : status == SQ_E_NOENT   ? -ENOENT
           : status == SQ_E_EXIST   ? -EEXIST
           : status == SQ_E_INVALID ? -EINVAL
                                    : -EIO;
}

/* -------------------------------------------------------------------------- the host directory */

static int remove_entry(const char *path, const struct stat *status, int kind, struct FTW *place)
{
    (void)status, (void)kind, (void)place;
    return remove(path);
}

static void remove_tree(const char *folder)
{
    struct stat status;
    for (int i = 0; i < REMOVALS_MAX && lstat(folder, &status) == 0 && S_ISDIR(status.st_mode) &&
                    status.st_uid == getuid();
         i++) {
        nftw(folder, remove_entry, FOLDERS_OPEN, FTW_DEPTH | FTW_PHYS);
    }
}

/* Removes the directories of dead processes, and those of the pid `own` unless it is 0. */
static void clean(long own)
{
    DIR *folder = opendir(temporary_directory());
    const struct dirent *entry = folder == NULL ? NULL : readdir(folder);
    while (entry != NULL) {
        static const char stem[] = "squall."; /* then a pid of ten digits and a node of five */
        char path[PATH_SIZE + SHM_NAME];
        const char *name = entry->d_name;
        const size_t start = strlen(stem);
        const bool is_ours = strncmp(name, stem, start) == 0 &&
                             strspn(name + start, "0123456789") == 10 && name[start + 10] == '.' &&
                             strspn(name + start + 11, "0123456789") == 5 &&
                             name[start + 16 + strspn(name + start + 16, "_")] == '\0';
        const long owner = is_ours ? strtol(name + start, NULL, 10) : 0;
        if (owner > 0 && (owner == own || (kill((pid_t)owner, 0) != 0 && errno == ESRCH))) {
            snprintf(path, sizeof(path), "%s/%s", temporary_directory(), name);
            remove_tree(path);
        }
        entry = readdir(folder);
    }
    if (folder != NULL) {
        closedir(folder);
    }
}

void disk_clean(void)
{
    clean(0);
}

void disk_clean_own(void)
{
    clean(getpid());
}

static _Noreturn void fail_directory(struct process *process, int error)
{
    char what[SHM_NAME];
    snprintf(what, sizeof(what), "cannot write its directory in '%.120s' (set TMPDIR to change it)",
             temporary_directory());
    note_host_error(process, what, strerror(error));
}

/* A program can learn the real path, and the sizes of its writes enter the digest. So the path is
 * padded to the same length wherever the temporary directory is. */
static void make_folder(struct process *process)
{
    char parent[PATH_MAX];
    char path[PATH_MAX + PATH_LENGTH];
    if (realpath(temporary_directory(), parent) == NULL) {
        fail_directory(process, errno);
    }
    int length = snprintf(path, sizeof(path), "%s/squall.%010ld.%05u",
                          parent[1] == '\0' ? "" : parent, (long)getpid(), process->env->self);
    while (length < PATH_LENGTH) {
        path[length++] = '_';
    }
    path[length] = '\0';
    if (length >= SHM_NAME) {
        fail_directory(process, ENAMETOOLONG);
    }
    memcpy(process->folder, path, (size_t)length + 1);
    remove_tree(process->folder);
    if (mkdir(process->folder, 0700) != 0) {
        fail_directory(process, errno);
    }
}

void disk_release(struct process *process)
{
    if (process->folder[0] != '\0') {
        remove_tree(process->folder);
    }
}

/* True if the names on the simulated disk caused the error, and not the host. */
static bool is_bad_name(int error)
{
    return error == ENOTDIR || error == EISDIR || error == ENAMETOOLONG;
}

/* Creates the parent directories of a file. */
static void make_parents(struct process *process, char *path, size_t from)
{
    for (char *at = path + from; *at != '\0'; at++) {
        if (*at == '/') {
            *at = '\0';
            if (mkdir(path, 0700) != 0 && errno != EEXIST && !is_bad_name(errno)) {
                fail_directory(process, errno);
            }
            *at = '/';
        }
    }
}

static void copy_out(struct process *process, const char *name, int target)
{
    struct sq_env *env = process->env;
    static char chunk[SHM_CHUNK];
    sq_file file = 0;
    size_t got = 1;
    enum sq_status status = env->disk->open(env, name, 0, &file);
    for (uint64_t at = 0; status == SQ_OK && got > 0; at += got) {
        status = env->disk->read(env, file, chunk, sizeof(chunk), at, &got);
        const ssize_t wrote = status == SQ_OK ? write(target, chunk, got) : 0;
        if (status == SQ_OK && wrote != (ssize_t)got) {
            fail_directory(process, wrote < 0 ? errno : ENOSPC);
        }
    }
    uint64_t size = 0;
    if (file != 0 && env->disk->size(env, file, &size) == SQ_OK) {
        /* Unreadable data keeps its size. The program gets the error when it reads. */
        (void)syscall(SYS_ftruncate, target, size);
    }
    if (file != 0) {
        env->disk->close(env, file);
    }
}

/* Sets the timestamps of a file to the virtual time of this boot. */
static void date(const struct process *process, const char *path)
{
    const sq_time now = process->env->clock->realtime(process->env);
    const struct timespec moment = {now / 1000000000, now % 1000000000};
    const struct timespec times[] = {moment, moment};
    syscall(SYS_utimensat, AT_FDCWD, path, times, 0);
}

static bool restore_file(struct process *process, const char *name)
{
    char path[PATH_SIZE + SHM_NAME];
    const size_t length = strlen(process->folder);
    snprintf(path, sizeof(path), "%s/%s", process->folder, name);
    if (strstr(path + length, "/../") != NULL) { /* a stored scenario is not validated again */
        return false;
    }
    make_parents(process, path, length + 1);
    const int target = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0600);
    if (target < 0 && !is_bad_name(errno)) {
        fail_directory(process, errno);
    }
    if (target >= 0) {
        copy_out(process, name, target);
        close(target);
        date(process, path);
    }
    return target >= 0;
}

/* -------------------------------------------------------------------------- the simulated disk */

static void put_file(struct sq_env *env, const char *name, const char *content)
{
    sq_file file = 0;
    if (env->disk->open(env, name, SQ_OPEN_CREATE, &file) == SQ_OK) {
        env->disk->write(env, file, content, strlen(content), 0);
        env->disk->sync(env, file);
        env->disk->close(env, file);
    }
}

bool disk_restore(struct process *process)
{
    struct sq_env *env = process->env;
    const struct sq_value *files = &env->options[OPTION_FILES];
    const char *name = files->text;
    for (int64_t i = 0; env->incarnation == 1 && i < files->number; i += 2) {
        const char *content = name + strlen(name) + 1;
        put_file(env, name, content);
        name = content + strlen(content) + 1;
    }
    if (env->incarnation == 1 && files->number > 0) {
        env->disk->sync_dir(env);
    }
    make_folder(process);
    bool is_fine = true;
    for (uint32_t i = 0; is_fine && env->disk->list(env, i) != NULL; i++) {
        char own[SHM_NAME];
        snprintf(own, sizeof(own), "%s", env->disk->list(env, i));
        is_fine = restore_file(process, own);
    }
    date(process, process->folder);
    if (!is_fine) {
        env->trace->always(env, false, "process.runs",
                           "a name on its disk cannot be a file in its directory");
    }
    return is_fine;
}

static int32_t write_chunk(struct sq_env *env, sq_file file, const struct shm_disk *disk)
{
    size_t wrote = 0;
    const enum sq_status status =
        env->disk->write_some(env, file, disk->data, disk->size, disk->offset, &wrote);
    return status == SQ_OK ? (int32_t)wrote : error_of(status);
}

static int32_t read_chunk(struct sq_env *env, sq_file file, struct shm_disk *disk)
{
    size_t got = 0;
    const enum sq_status status =
        env->disk->read(env, file, disk->data, disk->size, disk->offset, &got);
    return status == SQ_OK ? (int32_t)got : error_of(status);
}

/* Serves a request that needs the file open. */
static int32_t use(struct sq_env *env, struct shm_disk *disk)
{
    const bool is_open = disk->request == DISK_OPEN;
    const uint32_t flags =
        (is_open && (disk->word & O_TRUNC) != 0 ? SQ_OPEN_TRUNCATE : 0) |
        (disk->request == DISK_SYNC || disk->request == DISK_READ ? 0 : SQ_OPEN_CREATE);
    sq_file file = 0;
    int32_t result = error_of(env->disk->open(env, disk->name, flags, &file));
    if (result != 0) {
        return disk->request == DISK_SYNC && result == -ENOENT ? 0 : result;
    }
    if (disk->request == DISK_WRITE) {
        result = write_chunk(env, file, disk);
    } else if (disk->request == DISK_READ) {
        result = read_chunk(env, file, disk);
    } else if (disk->request == DISK_SYNC) {
        result = error_of(env->disk->sync(env, file));
    } else if (disk->request == DISK_RESIZE) {
        result = error_of(env->disk->truncate(env, file, disk->offset));
    }
    env->disk->close(env, file);
    return result;
}

/* Syncs every file, and then the names. The files are opened first, because other threads may
 * rename or remove them during a sync. Returns the first error. */
static int32_t sync_all(struct sq_env *env)
{
    uint32_t count = 0;
    while (env->disk->list(env, count) != NULL) {
        count++;
    }
    sq_file *files = env->mem->alloc(env, count * sizeof(*files));
    int32_t first_error = 0;
    for (uint32_t i = 0; i < count; i++) {
        const char *name = env->disk->list(env, i);
        files[i] = 0;
        const int32_t error = name == NULL ? 0 : error_of(env->disk->open(env, name, 0, &files[i]));
        first_error = first_error != 0 ? first_error : error;
    }
    for (uint32_t i = 0; i < count; i++) {
        if (files[i] != 0) {
            const int32_t error = error_of(env->disk->sync(env, files[i]));
            first_error = first_error != 0 ? first_error : error;
            env->disk->close(env, files[i]);
        }
    }
    env->mem->free(env, files);
    const int32_t error = error_of(env->disk->sync_dir(env));
    return first_error != 0 ? first_error : error;
}

static int32_t serve(struct sq_env *env, struct shm_disk *disk)
{
    SHM_ASSERT(disk->size <= SHM_CHUNK);
    switch ((enum shm_disk_request)disk->request) {
    case DISK_NONE:
        return 0;
    case DISK_OPEN:
    case DISK_WRITE:
    case DISK_READ:
    case DISK_SYNC:
    case DISK_RESIZE:
        return use(env, disk);
    case DISK_REMOVE:
        return error_of(env->disk->remove(env, disk->name));
    case DISK_RENAME:
        return error_of(env->disk->rename(env, disk->name, disk->other));
    case DISK_SYNC_ALL:
        return sync_all(env);
    case DISK_SYNC_NAMES:
        return error_of(env->disk->sync_dir(env));
    }
    return -EINVAL;
}

static void answer(struct sq_env *env, void *argument)
{
    struct shm_thread *thread = argument;
    thread->awaits_disk = 0;
    run_until_idle(process_of(env));
}

static void ask(struct sq_env *env, void *argument)
{
    struct shm_thread *thread = argument;
    struct shm *shm = process_of(env)->shm;
    struct shm_disk *disk = &shm->files.disk[thread - shm->thread];
    disk->result = serve(env, disk);
    env->fiber->post(env, answer, thread);
}

void disk_record(struct process *process, uint32_t thread)
{
    SHM_ASSERT(thread < process->shm->threads);
    process->env->fiber->spawn(process->env, ask, &process->shm->thread[thread]);
}
