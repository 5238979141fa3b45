/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Changes to the host that `squall doctor` makes for a scenario with programs. None of them is
 * visible outside the process that replays the run. */
#ifndef SQUALL_CLI_DOCTOR_HOST_H
#define SQUALL_CLI_DOCTOR_HOST_H

#include <limits.h>

struct doctor_host {
    const char *scenario;   /* an absolute path */
    const char *directory;  /* an empty temporary directory, also absolute */
    char program[PATH_MAX]; /* the file of squall; a change may replace it */
};

/* Keeps this process and its children on one CPU core, so that only a variation changes it. */
void doctor_keep_core(void);

/* Runs in a child, before it executes squall. Returns NULL, or why the change is not possible. */
typedef const char *doctor_change(struct doctor_host *host);

/* The control: a run that differs here differs for no reason of the host. */
doctor_change doctor_change_nothing;
doctor_change doctor_change_directory;
doctor_change doctor_change_core;
/* Mounts a copy of the scenario's directory on tmpfs over the original. */
doctor_change doctor_change_file_system;
/* Mounts /usr, which has the programs and libraries, through overlayfs, as in a container. */
doctor_change doctor_change_to_overlay;
/* Refuses the system calls that a container's default seccomp profile refuses. */
doctor_change doctor_change_filter;
doctor_change doctor_change_user;
/* Uses a copy of squall whose squall-load is larger, in the file and in memory. */
doctor_change doctor_change_library;

#endif
