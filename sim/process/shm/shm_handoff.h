/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What a program needs to join its node after a real execve(2). It is the value of SHM_VARIABLE,
 * the last variable of the environment. The loader omits it from the program's stack. */
#ifndef SQUALL_PROCESS_SHM_HANDOFF_H
#define SQUALL_PROCESS_SHM_HANDOFF_H

#include "sim/host/fs/credentials.h"
#include "sim/process/shm/shm_layout.h"

#include <stddef.h>
#include <stdint.h>
#include <string.h>

#define SHM_VARIABLE "SQUALL_NODE"

#define PROGRAM_PATH     4096UL
#define PROGRAM_SEGMENTS 128 /* program headers of an ELF file */

/* The exit status of a process whose loader or library cannot initialize. start_failure.c has the
 * messages. */
enum start_failure {
    START_BUG = 110,
    START_NO_PARENT, /* squall has ended */
    START_NO_SECCOMP,
    START_NO_COUNTER, /* PR_SET_TSC */
    START_NO_PROC,    /* the shared memory cannot be opened through /proc */
    START_NO_MEMORY,
    START_NO_EXECUTE, /* the file system forbids executable mappings */
    START_NO_LINKER,  /* the dynamic linker cannot be opened */
    START_NO_LIBRARY, /* the dynamic linker has failed, and has written to `start_message` */
    START_BAD_FILE,   /* the ELF file is damaged */
    START_BAD_VERSION,
};

/* The size of the first member of struct shm. */
#define START_MESSAGE_SIZE 512

struct handoff {
    uint64_t random[2];   /* AT_RANDOM, from which libc takes the stack canary */
    uint64_t stack_limit; /* the soft RLIMIT_STACK that the program sees */
    uint64_t cpu;         /* the features that it sees (sim/base/virtual_cpu.h) */
    int32_t squall;       /* its real pid */
    int32_t memory;       /* squall's descriptor of the shared memory */
    /* Descriptors that are positioned at the start of an ELF file, or -1. */
    int32_t program;
    int32_t linker;
    int32_t padding;
    int32_t tid;                    /* of the main thread, as the program sees it */
    uint32_t slot;                  /* of the main thread */
    struct credentials credentials; /* the real ids */
    struct credentials effective;
    bool is_exec;     /* the process has called execve(2); false: squall has started it */
    bool is_filtered; /* the seccomp filter is installed */
    bool unused[2];
};

#define HANDOFF_START  sizeof(SHM_VARIABLE)
#define HANDOFF_LENGTH (HANDOFF_START + 2 * sizeof(struct handoff))
#define HANDOFF_SIZE   (HANDOFF_LENGTH + PROGRAM_PATH)

/* Writes the first HANDOFF_LENGTH characters of the variable. */
static inline void handoff_write(const struct handoff *handoff, char *variable)
{
    const uint8_t *bytes = (const uint8_t *)handoff;
    for (size_t i = 0; i < HANDOFF_START; i++) {
        variable[i] = (SHM_VARIABLE "=")[i];
    }
    for (size_t i = 0; i < 2 * sizeof(*handoff); i++) {
        variable[HANDOFF_START + i] = (char)('a' + (bytes[i / 2] >> i % 2 * 4 & 15));
    }
}

/* Writes the whole variable: the handoff and the name of the program. */
static inline void handoff_build(char variable[HANDOFF_SIZE], const struct handoff *handoff,
                                 const char *name)
{
    const size_t length = strnlen(name, PROGRAM_PATH - 1);
    handoff_write(handoff, variable);
    memcpy(variable + HANDOFF_LENGTH, name, length);
    variable[HANDOFF_LENGTH + length] = '\0';
}

static inline const char *handoff_name(const char *variable)
{
    return variable + HANDOFF_LENGTH;
}

/* False: it is another variable. */
static inline bool handoff_read(const char *variable, struct handoff *handoff)
{
    uint8_t *bytes = (uint8_t *)handoff;
    for (size_t i = 0; i < HANDOFF_LENGTH; i++) {
        if (i < HANDOFF_START ? variable[i] != (SHM_VARIABLE "=")[i] : variable[i] == '\0') {
            return false;
        }
    }
    for (size_t i = 0; i < sizeof(*handoff); i++) {
        const char *digits = variable + HANDOFF_START + 2 * i;
        bytes[i] = (uint8_t)((digits[0] - 'a') | (digits[1] - 'a') << 4);
    }
    return true;
}

#endif
