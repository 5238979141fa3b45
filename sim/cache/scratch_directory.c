/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * exit(3) removes the directory. For every other end, a child process waits until a pipe closes. */
#include "sim/cache/scratch_directory.h"

#include "sim/base/base.h"
#include "sim/base/directory.h"
#include "sim/base/mistakes.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>
#include <sys/wait.h>
#include <unistd.h>

#define NAME "/squall-bundle-XXXXXX"

static char directory[PATH_MAX + sizeof(NAME)];
static pid_t owner;
static pid_t remover;

static void remove_at_exit(void)
{
    if (getpid() == owner) {
        directory_remove(directory);
        (void)kill(remover, SIGKILL);
        (void)waitpid(remover, NULL, 0);
    }
}

/* It leaves the terminal's session, so that Ctrl-C does not end it. */
[[noreturn]] static void remove_after(int pipe_end)
{
    char byte = 0;
    (void)setsid();
    (void)dup2(pipe_end, STDIN_FILENO);
    closefrom(STDIN_FILENO + 1);
    while (read(STDIN_FILENO, &byte, 1) < 0 && errno == EINTR) {
    }
    directory_remove(directory);
    _exit(0);
}

static bool create_in(const char *parent, size_t length_max)
{
    struct statvfs system;
    if (parent == NULL || realpath(parent, directory) == NULL ||
        strlen(directory) + strlen(NAME) > length_max || statvfs(directory, &system) != 0 ||
        (system.f_flag & ST_NOEXEC) != 0) {
        return false;
    }
    memcpy(directory + (directory[1] != '\0' ? strlen(directory) : 0), NAME, sizeof(NAME));
    return mkdtemp(directory) != NULL;
}

const char *scratch_directory_create(size_t length_max, struct err *err)
{
    const char *const parents[] = {getenv("TMPDIR"), "/var/tmp", "/tmp", "/dev/shm",
                                   getenv("HOME")};
    int ends[2];
    uint32_t i = 0;
    ASSERT(owner == 0);
    while (i < ARRAY_COUNT(parents) && !create_in(parents[i], length_max)) {
        i++;
    }
    if (i == ARRAY_COUNT(parents)) {
        err_system(err, MISTAKE_UNWRITABLE_FILE,
                   "cannot create a temporary directory. Set TMPDIR to a writable directory on a "
                   "file system without the option noexec");
        return NULL;
    }
    owner = getpid();
    remover = pipe2(ends, O_CLOEXEC) == 0 ? fork() : -1;
    if (remover == 0) {
        remove_after(ends[0]);
    }
    if (remover < 0) {
        err_system(err, MISTAKE_SYSTEM_ERROR, "cannot start a process: %s", strerror(errno));
        directory_remove(directory);
        return NULL;
    }
    close(ends[0]);
    (void)atexit(remove_at_exit);
    return directory;
}
