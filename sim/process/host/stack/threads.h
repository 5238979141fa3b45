/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the registers of simulated threads and the memory of their processes, without changing the
 * run. It needs no ptrace(2): squall is the parent of every process, so it may read /proc/PID/mem.
 *
 * No thread may run meanwhile. That holds while squall has the turn, as between two events, and
 * after threads_halt. shm->thread lists the threads. */
#ifndef SQUALL_PROCESS_THREADS_H
#define SQUALL_PROCESS_THREADS_H

#include "sim/process/arch/registers.h"
#include "sim/process/shm/shm.h"

/* The memory of one process. It must be opened again after execve(2). */
struct threads {
    const struct shm *shm;
    uint32_t process; /* index in shm->process */
    int memory;
};

/* False: the host has refused, and errno has the cause. */
bool threads_open(struct threads *threads, const struct shm *shm, uint32_t process);
void threads_close(struct threads *threads);
/* True if the slot has a thread of this process. */
bool threads_has(const struct threads *threads, uint32_t slot);
/* Returns the number of bytes that it has read, which is lower at an unmapped address. */
size_t threads_read(const struct threads *threads, uint64_t address, void *data, size_t size);
/* The registers of the program. In a system call, the instruction pointer follows the instruction
 * that made it. After a call of the vDSO, it lies in squall-load, whose frames can be unwound.
 * False: the loader has not started the program yet, or the process has died. */
bool threads_registers(const struct threads *threads, uint32_t slot, struct registers *registers);
/* The return address of a thread whose function has no frame, or 0. */
uint64_t threads_caller(const struct threads *threads, const struct registers *registers);

/* While a program has the turn: halts the thread that runs, and returns its slot. SHM_THREADS: the
 * turn has returned to squall, or no thread has reacted within a second. */
uint32_t threads_halt(struct shm *shm);
/* Lets a halted thread continue. */
void threads_resume(struct shm *shm);

#endif
