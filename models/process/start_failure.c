/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Names the cause and the remedy when a process exits before it has joined its node. */
#include "process.h"

#include <stdio.h>
#include <sys/resource.h>

static const char *const causes[START_FAILURE_END - START_BUG] = {
    [START_NO_PARENT - START_BUG] =
        "the host refuses prctl(PR_SET_PDEATHSIG). Allow prctl in the container's seccomp profile",
    [START_NO_SECCOMP - START_BUG] =
        "the host refuses to install a seccomp filter. Allow the system call seccomp in the "
        "container's profile, and do not run squall under a CPU emulator",
    [START_NO_COUNTER - START_BUG] =
        "the host refuses prctl(PR_SET_TSC), which hides the CPU's clock. Allow prctl in the "
        "container's seccomp profile",
    [START_NO_PROC - START_BUG] =
        "it cannot open squall's descriptors in /proc. Mount the /proc of squall's PID namespace",
    [START_NO_MEMORY - START_BUG] =
        "the host has too little memory for it. Raise `ulimit -v` and `ulimit -d`, or lower --jobs",
    [START_NO_EXECUTE - START_BUG] =
        "it is on a file system that is mounted with noexec. Move it to another file system",
    [START_NO_LINKER - START_BUG] = "its dynamic linker is missing. Install the C library that has",
    [START_NO_LIBRARY - START_BUG] =
        "a shared library cannot be loaded. Install it. The dynamic linker says:",
    [START_BAD_FILE - START_BUG] = "its ELF file is damaged. Reinstall the program",
    [START_BAD_VERSION - START_BUG] =
        "squall-node.so belongs to another version of squall. Reinstall squall",
};

void start_failure_report(struct process *process, const struct shm_process *failed, int status)
{
    const bool is_known = status > START_BUG && status < START_FAILURE_END;
    const uint64_t data_limit = failed->limit[RLIMIT_DATA].soft;
    const char *message = process->shm->start_message;
    const bool has_message = status == START_NO_LINKER || status == START_NO_LIBRARY;
    const int length = has_message ? (int)strnlen(message, START_MESSAGE_SIZE) : 0;
    char text[START_MESSAGE_SIZE + 256];
    if (status == START_NO_MEMORY && data_limit != 0 && data_limit != RLIM_INFINITY) {
        (void)snprintf(text, sizeof(text),
                       "its own data limit of %llu KiB is too low, because squall's library counts "
                       "toward it. Raise the `ulimit -d` in its command",
                       (unsigned long long)data_limit / 1024);
    } else if (is_known) {
        (void)snprintf(text, sizeof(text), "%s%s%.*s", causes[status - START_BUG],
                       length > 0 ? " " : "", length, message);
    } else {
        (void)snprintf(text, sizeof(text), "squall's loader exited with status %d, which is a bug",
                       status);
    }
    text[strcspn(text, "\n")] = '\0';
    note_host_error(process, "cannot start the program", text);
}
