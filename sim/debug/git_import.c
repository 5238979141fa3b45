/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs `git fast-import`. An empty repository is three files and two directories, so it is created
 * without `git init`, whose templates and defaults depend on the user. For the same reason, the
 * variables that select a repository (set inside hooks) are removed from git's environment. */
#include "sim/debug/git_import.h"

#include "sim/base/base.h"
#include "sim/base/mistakes.h"
#include "sim/base/outfile.h"
#include "sim/base/vec.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <spawn.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define VARIABLES_MAX 100000
#define PIPE_BYTES    (1 << 20)

static bool write_file(const char *folder, const char *name, const char *text)
{
    char path[PATH_MAX];
    (void)snprintf(path, sizeof(path), "%s/%s", folder, name);
    return outfile_write(path, OUTFILE_NEW, text, strlen(text), NULL);
}

static bool make_empty(const char *folder)
{
    char objects[PATH_MAX];
    char refs[PATH_MAX];
    (void)snprintf(objects, sizeof(objects), "%s/objects", folder);
    (void)snprintf(refs, sizeof(refs), "%s/refs", folder);
    return mkdir(folder, 0777) == 0 && mkdir(objects, 0777) == 0 && mkdir(refs, 0777) == 0 &&
           write_file(folder, "HEAD", "ref: refs/heads/main\n") &&
           write_file(folder, "config", "[core]\n\trepositoryformatversion = 0\n\tbare = true\n");
}

/* Starts git. If it has no input pipe, its stderr goes to /dev/null. Returns an errno. */
static int start(pid_t *pid, char *const *arguments, const int *from)
{
    struct vec variables;
    vec_init(&variables, sizeof(char *), VARIABLES_MAX);
    for (char **at = environ; *at != NULL; at++) {
        if (strncmp(*at, "GIT_", 4) != 0 || strncmp(*at, "GIT_EXEC_PATH=", 14) == 0) {
            vec_append(&variables, at);
        }
    }
    vec_push(&variables);
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    posix_spawn_file_actions_init(&actions);
    if (from != NULL) {
        posix_spawn_file_actions_adddup2(&actions, *from, STDIN_FILENO);
    } else {
        posix_spawn_file_actions_addopen(&actions, STDERR_FILENO, "/dev/null", O_WRONLY, 0);
    }
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP); /* only squall gets Ctrl-C */
    /* While real programs run, reading the timestamp counter traps. git would inherit that. */
    int counter = PR_TSC_ENABLE;
    prctl(PR_GET_TSC, &counter);
    prctl(PR_SET_TSC, PR_TSC_ENABLE);
    const int error = posix_spawnp(pid, "git", &actions, &attributes, arguments, variables.items);
    prctl(PR_SET_TSC, counter);
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&actions);
    vec_release(&variables);
    return error;
}

/* Returns false if git failed. */
static bool wait_for(pid_t pid)
{
    int status = 0;
    pid_t waited;
    do {
        waited = waitpid(pid, &status, 0);
    } while (waited < 0 && errno == EINTR);
    return waited > 0 && status == 0;
}

void git_import_prune(const char *folder)
{
    char option[PATH_MAX + 16];
    (void)snprintf(option, sizeof(option), "--git-dir=%s", folder);
    char *arguments[] = {(char[]){"git"}, option, (char[]){"prune"}, (char[]){"--expire=now"},
                         NULL};
    pid_t pid;
    if (start(&pid, arguments, NULL) == 0) {
        (void)wait_for(pid);
    }
}

bool git_import_begin(struct git_import *import, const char *folder, struct err *err)
{
    import->to = NULL;
    if (!make_empty(folder)) {
        return err_system(err, MISTAKE_UNWRITABLE_FILE, "cannot create repository '%s': %s", folder,
                          strerror(errno));
    }
    return git_import_resume(import, folder, err);
}

bool git_import_resume(struct git_import *import, const char *folder, struct err *err)
{
    int ends[2];
    import->to = NULL;
    if (pipe2(ends, O_CLOEXEC) != 0) {
        return err_system(err, MISTAKE_MISSING_TOOL, "cannot start git: %s", strerror(errno));
    }
    char option[PATH_MAX + 16];
    (void)snprintf(option, sizeof(option), "--git-dir=%s", folder);
    char *arguments[] = {(char[]){"git"},         option,
                         (char[]){"-c"},          (char[]){"pack.compression=1"},
                         (char[]){"fast-import"}, (char[]){"--quiet"},
                         (char[]){"--done"},      NULL};
    const int error = start(&import->pid, arguments, &ends[0]);
    close(ends[0]);
    if (error != 0) {
        close(ends[1]);
        return err_system(err, MISTAKE_MISSING_TOOL,
                          error == ENOENT
                              ? "git is not installed. Install it with `apt-get install git`"
                              : "cannot start git: %s",
                          strerror(error));
    }
    import->to = fdopen(ends[1], "w");
    ASSERT(import->to != NULL);
    setvbuf(import->to, NULL, _IOFBF, PIPE_BYTES); /* a context switch costs more than a copy */
    fcntl(ends[1], F_SETPIPE_SZ, PIPE_BYTES);
    return true;
}

void git_import_data(const struct git_import *import, const void *data, size_t size)
{
    (void)fprintf(import->to, "data %zu\n", size);
    if (size > 0) {
        (void)fwrite(data, size, 1, import->to);
    }
    (void)fputc('\n', import->to);
}

void git_import_give_up(const struct git_import *import)
{
    if (import->to != NULL) {
        kill(import->pid, SIGKILL);
    }
}

bool git_import_end(struct git_import *import, struct err *err)
{
    if (import->to == NULL) {
        return true;
    }
    const bool is_sent = fputs("done\n", import->to) >= 0 && ferror(import->to) == 0;
    const bool is_closed = fclose(import->to) == 0;
    import->to = NULL;
    const bool has_ended = wait_for(import->pid);
    return (is_sent && is_closed && has_ended) ||
           err_system(err, MISTAKE_TOOL_FAILED, "git failed to import the data");
}
