/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Names the cause and the remedy when a process exits before it has joined its node. */
#include "sim/base/bug.h"
#include "sim/process/arch/arch.h"
#include "sim/process/host/paths.h"
#include "sim/process/host/process.h"

#include <stdio.h>
#include <sys/resource.h>

/* NULL: the host is not the cause. */
static const char *describe(enum start_failure cause)
{
    switch (cause) {
    case START_NO_PARENT:
        return "the host refuses prctl(PR_SET_PDEATHSIG). Allow prctl in the container's seccomp "
               "profile";
    case START_NO_SECCOMP:
        return "the host refuses to install a seccomp filter. Allow the system call seccomp in the "
               "container's profile, and do not run squall under a CPU emulator";
    case START_NO_COUNTER:
        return "the host refuses prctl(PR_SET_TSC), which hides the CPU's clock. Allow prctl in "
               "the container's seccomp profile";
    case START_NO_PROC:
        return "it cannot open squall's descriptors in /proc. Mount the /proc of squall's PID "
               "namespace";
    case START_NO_MEMORY:
        return "the host has too little memory for it. Raise the host's `ulimit -v` and "
               "`ulimit -d`, or lower --jobs";
    case START_NO_EXECUTE:
        return "it or one of its libraries is on a file system that is mounted with noexec. Move "
               "the file to another file system";
    case START_NO_LINKER:
        return "its dynamic linker is missing. Install the C library that provides ";
    case START_NO_LIBRARY:
        return "a shared library cannot be loaded. Install it for " ARCH_TITLE
               ". The dynamic linker says: ";
    case START_BAD_FILE:
        return "its ELF file is damaged. Reinstall the program";
    case START_BAD_VERSION:
        return "squall-load belongs to another version of squall. Reinstall squall";
    case START_BUG:
        break;
    }
    return NULL;
}

void start_failure_report(struct process *process, const struct shm_process *failed, int status)
{
    const uint64_t data_limit = failed->limit[RLIMIT_DATA].soft;
    const char *message = process->shm->start_message;
    const bool has_message = status == START_NO_LINKER || status == START_NO_LIBRARY;
    const int length = has_message ? (int)strnlen(message, START_MESSAGE_SIZE) : 0;
    char text[START_MESSAGE_SIZE + 256];
    if (describe((enum start_failure)status) == NULL) {
        launch_stop(process);
        bug_report("the loader has failed on %s%s%.80s", process->env->name,
                   message[0] != '\0' ? ": " : "", message);
    }
    if (status == START_NO_MEMORY && data_limit != 0 && data_limit != RLIM_INFINITY) {
        (void)snprintf(text, sizeof(text),
                       "its own data limit of %llu KiB is too low, because squall's loader counts "
                       "toward it. Raise the `ulimit -d` in its command",
                       (unsigned long long)data_limit / 1024);
    } else {
        (void)snprintf(text, sizeof(text), "%s%.*s", describe((enum start_failure)status), length,
                       message);
    }
    text[strcspn(text, "\n")] = '\0';
    note_host_error(process, "cannot start the program", paths_restore(process, text));
}
