/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A copy is named after its content, so the scenario's directory does not reach the digest. */
#include "sim/process/deploy/scripts.h"

#include "sim/base/hash.h"
#include "sim/base/host_view.h"
#include "sim/base/script_mark.h"
#include "sim/host/fs/fs.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define MARK       SCRIPT_MARK "'/"
#define QUOTE      "'\\''" /* a single quote inside single quotes */
#define DIRECTORY  "/.squall/%016" PRIx64
#define GROWTH     32 /* of one path */
#define SCRIPT_MAX (64 << 20)

/* Reads a quoted path. Returns the address of its closing quote. */
static const char *read_path(const char *at, char path[PATH_SIZE])
{
    size_t length = 0;
    for (bool is_quote = false; *at != '\0'; at += is_quote ? strlen(QUOTE) : 1) {
        is_quote = strncmp(at, QUOTE, strlen(QUOTE)) == 0;
        if (*at == '\'' && !is_quote) {
            break;
        }
        path[length] = *at;
        length += length + 1 < PATH_SIZE;
    }
    path[length] = '\0';
    return at;
}

/* Returns the hash in the name of the copy's directory. */
static uint64_t copy_script(struct process *process, const char *input)
{
    struct sq_env *env = process->env;
    char name[PATH_SIZE];
    const char *path = spec_paths_locate(program_paths(env), input, name);
    struct stat status;
    const long file = syscall(SYS_openat, AT_FDCWD, host_view_read(path), O_RDONLY | O_CLOEXEC);
    if (file < 0 || syscall(SYS_fstat, file, &status) != 0) {
        note_host_error(process, path, strerror(errno));
    }
    const size_t size = status.st_size <= SCRIPT_MAX ? (size_t)status.st_size : 0;
    char *data = env->mem->alloc(env, size + 1);
    const bool is_read = syscall(SYS_read, file, data, size) == status.st_size;
    syscall(SYS_close, file);
    if (!is_read) {
        note_host_error(process, path,
                        "squall cannot copy it into the container, because it is unreadable or "
                        "exceeds 64 MiB. Add it to the option 'mounts'");
    }
    env->trace->input(env, SQ_INPUT_FILE, input);
    const uint64_t hash = hash_bytes(data, size);
    const uint32_t mode = S_IFREG | ((status.st_mode & S_IXUSR) != 0 ? 0755 : 0644);
    (void)snprintf(name, sizeof(name), DIRECTORY "%s", hash, strrchr(input, '/'));
    /* It may exist from an earlier command. After another error, the shell reports the file. */
    (void)fs_install(env,
                     &(struct fs_content){.path = name, .mode = mode, .data = data, .size = size});
    env->mem->free(env, data);
    return hash;
}

char *scripts_install(struct process *process, const char *command)
{
    const size_t room = strlen(command) + (strlen(command) / strlen(MARK) + 1) * GROWTH;
    char *result = process->env->mem->alloc(process->env, room);
    char *end = result;
    char path[PATH_SIZE];
    for (const char *at = strstr(command, MARK); at != NULL && process->shm->has_image;
         at = strstr(command, MARK)) {
        const char *start = at + strlen(MARK) - 1;
        const char *name = read_path(start, path);
        while (*name != '/') {
            name--;
        }
        end = mempcpy(end, command, (size_t)(start - command));
        end += snprintf(end, GROWTH, DIRECTORY, copy_script(process, path));
        command = name;
    }
    stpcpy(end, command);
    return result;
}
