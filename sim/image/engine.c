/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A tool's output goes to a pipe, because a confined tool, such as Docker's snap, may not write to
 * squall's files. Its messages go to a file in memory, which never blocks it. */
#include "sim/image/engine.h"

#include "sim/base/mistakes.h"
#include "sim/image/archive.h"
#include "sim/image/name.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#define INSPECT_TIMEOUT_S 60

struct tool {
    pid_t pid;
    int output;
    int messages;
};

/* Returns 0 or an error number. */
static int start(struct tool *tool, const char *const *words)
{
    posix_spawn_file_actions_t actions;
    int ends[2] = {-1, -1};
    *tool = (struct tool){.messages = memfd_create("squall-messages", MFD_CLOEXEC)};
    int error = tool->messages < 0 || pipe2(ends, O_CLOEXEC) != 0 ? errno : 0;
    if (error == 0) {
        (void)posix_spawn_file_actions_init(&actions);
        (void)posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
        (void)posix_spawn_file_actions_adddup2(&actions, tool->messages, STDERR_FILENO);
        (void)posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
        error = posix_spawnp(&tool->pid, words[0], &actions, NULL, (char *const *)(uintptr_t)words,
                             environ);
        (void)posix_spawn_file_actions_destroy(&actions);
    }
    close(ends[1]);
    tool->output = ends[0];
    if (error != 0) {
        close(tool->output);
        close(tool->messages);
    }
    return error;
}

/* The tool's last line names the cause. Warnings come before it. */
static void report(const struct tool *tool, struct err *err)
{
    char text[300];
    const off_t size = lseek(tool->messages, 0, SEEK_END);
    const off_t room = sizeof(text) - 1;
    ssize_t length = pread(tool->messages, text, room, size > room ? size - room : 0);
    while (length > 0 && (unsigned char)text[length - 1] <= ' ') {
        length--;
    }
    text[length > 0 ? length : 0] = '\0';
    const char *line = strrchr(text, '\n');
    err_input(err, MISTAKE_TOOL_FAILED, "%s",
              line != NULL ? line + 1
              : length > 0 ? text
                           : "it failed without a message");
}

/* Waits for the tool. False: it has failed, and `err` has its message. */
static bool finish(struct tool *tool, struct err *err)
{
    int status = 0;
    close(tool->output);
    while (waitpid(tool->pid, &status, 0) < 0 && errno == EINTR) {
    }
    if (status != 0) {
        report(tool, err);
    }
    close(tool->messages);
    return status == 0;
}

/* Reads the first line of the output. False: the tool has not finished in time. */
static bool read_line(const struct tool *tool, char *line, size_t room)
{
    size_t size = 0;
    ssize_t got = 1;
    while (got > 0 && size + 1 < room) {
        if (poll(&(struct pollfd){tool->output, POLLIN, 0}, 1, INSPECT_TIMEOUT_S * 1000) <= 0) {
            return false;
        }
        got = read(tool->output, line + size, room - size - 1);
        size += got > 0 ? (size_t)got : 0;
    }
    line[size] = '\0';
    line[strcspn(line, "\n")] = '\0';
    return true;
}

enum engine_answer engine_inspect(const char *tool, const char *name, char id[PACK_DIGEST_SIZE],
                                  struct err *err)
{
    struct tool running;
    char line[1024];
    ASSERT(image_name_is_valid(name));
    const int error = start(&running, (const char *const[]){tool, "image", "inspect", "--format",
                                                            "{{.Id}}", name, NULL});
    if (error != 0) {
        err_input(err, MISTAKE_MISSING_TOOL, "%s", strerror(error));
        return error == ENOENT || error == EACCES ? ENGINE_NOT_INSTALLED : ENGINE_NOT_FOUND;
    }
    if (!read_line(&running, line, sizeof(line))) {
        (void)kill(running.pid, SIGKILL);
        (void)finish(&running, NULL);
        err_input(err, MISTAKE_TOOL_FAILED, "it did not answer within %d seconds",
                  INSPECT_TIMEOUT_S);
        return ENGINE_NOT_FOUND;
    }
    if (!finish(&running, err)) {
        return ENGINE_NOT_FOUND;
    }
    const char *hex = line + (strncmp(line, "sha256:", 7) == 0 ? 7 : 0); /* Podman has no prefix */
    (void)snprintf(id, PACK_DIGEST_SIZE, "sha256:%.64s", hex);
    if (strlen(hex) != 64 || !image_name_is_digest(id)) {
        err_input(err, MISTAKE_TOOL_FAILED, "it printed no image ID");
        return ENGINE_NOT_FOUND;
    }
    return ENGINE_FOUND;
}

bool engine_save(const char *tool, const char *id, const char *name, int file, struct err *err)
{
    struct tool running;
    const int error = start(&running, (const char *const[]){tool, "save", id, NULL});
    if (error != 0) {
        return err_input(err, MISTAKE_MISSING_TOOL, "cannot run %s: %s", tool, strerror(error));
    }
    if (!image_archive_spool(running.output, file, name, err)) {
        (void)kill(running.pid, SIGTERM);
        (void)finish(&running, NULL);
        return false;
    }
    return finish(&running, err) || err_wrap(err, "`%s save` failed", tool);
}
