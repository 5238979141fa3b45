/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The settings with which processes start in a node's container image. squall writes them at boot
 * (host/container.c), and each new process applies them (preload/core/enter.c). */
#ifndef SQUALL_PROCESS_SHM_CONTAINER_H
#define SQUALL_PROCESS_SHM_CONTAINER_H

#include <stdint.h>

#define CONTAINER_PID       1
#define CONTAINER_INIT      "/sbin/docker-init" /* argv[0] of process 1 with the option `init` */
#define CONTAINER_SHELL     "/bin/sh"
#define CONTAINER_NAME_SIZE 256

/* Variables that replace `user` and `directory` for one process. Its program does not see them. */
#define CONTAINER_EXEC_USER      "SQUALL_EXEC_USER="
#define CONTAINER_EXEC_DIRECTORY "SQUALL_EXEC_DIRECTORY="

/* Docker's default set: CHOWN, DAC_OVERRIDE, FOWNER, FSETID, KILL, SETGID, SETUID, SETPCAP,
 * NET_BIND_SERVICE, NET_RAW, SYS_CHROOT, MKNOD, AUDIT_WRITE and SETFCAP. */
#define CONTAINER_CAPABILITIES 0xa80425fbU

struct shm_container {
    char user[CONTAINER_NAME_SIZE]; /* USER or USER:GROUP; "": root */
    char groups[4096];              /* `extraGroups`, each with a NUL; "" ends the list */
    char directory[4096];
    uint64_t capabilities; /* of root */
    bool is_stdin_open;
    bool adopts_all;  /* process 1 also gets the orphans of squall's commands */
    bool is_confined; /* by Docker's default seccomp profile */
    /* The pipes behind the standard output and error of the main program. */
    struct shm_container_pipe {
        uint32_t description; /* 0: there is none yet */
        uint32_t user;
        uint32_t group;
        uint32_t mode;
    } pipes[2];
    char failure[384]; /* why a required process cannot start; "": none has failed */
};

#endif
