/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The file calls bypass libc, whose functions would reach the disk of a running node. */
#include "sim/process/host/stack/threads.h"

#include <fcntl.h>
#include <linux/futex.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#define HALT_WAIT_NS  1000000
#define HALT_ATTEMPTS 1000

bool threads_open(struct threads *threads, const struct shm *shm, uint32_t process)
{
    SHM_ASSERT(process < SHM_PROCESSES);
    char path[32];
    (void)snprintf(path, sizeof(path), "/proc/%d/mem", (int)shm->process[process].real_pid);
    *threads = (struct threads){shm, process,
                                (int)syscall(SYS_openat, AT_FDCWD, path, O_RDONLY | O_CLOEXEC)};
    return threads->memory >= 0;
}

void threads_close(struct threads *threads)
{
    if (threads->memory >= 0) {
        syscall(SYS_close, threads->memory);
    }
    threads->memory = -1;
}

bool threads_has(const struct threads *threads, uint32_t slot)
{
    const struct shm *shm = threads->shm;
    return slot < shm->threads && shm_is_visible(&shm->thread[slot]) &&
           shm->thread[slot].process == threads->process;
}

size_t threads_read(const struct threads *threads, uint64_t address, void *data, size_t size)
{
    const long count = syscall(SYS_pread64, threads->memory, data, size, address);
    return count > 0 ? (size_t)count : 0;
}

bool threads_registers(const struct threads *threads, uint32_t slot, struct registers *registers)
{
    SHM_ASSERT(threads_has(threads, slot));
    const struct shm_thread *thread = &threads->shm->thread[slot];
    const struct registers_place place = registers_locate(&thread->entry);
    uint8_t saved[REGISTERS_SAVED_MAX];
    if (place.size == 0 || threads_read(threads, place.address, saved, place.size) != place.size) {
        return false;
    }
    registers_decode(&thread->entry, saved, thread->thread_pointer, registers);
    return true;
}

uint64_t threads_caller(const struct threads *threads, const struct registers *registers)
{
    uint64_t caller = registers_link(registers);
    if (!REGISTERS_HAVE_LINK) {
        (void)threads_read(threads, registers_stack_pointer(registers), &caller, sizeof(caller));
    }
    return caller;
}

/* A signal has no effect while the turn moves, or at the edge of the node's kernel. */
uint32_t threads_halt(struct shm *shm)
{
    __atomic_store_n(&shm->halt, HALT_ASKED, __ATOMIC_SEQ_CST);
    for (uint32_t attempt = 0; attempt < HALT_ATTEMPTS; attempt++) {
        const uint32_t holder = __atomic_load_n(&shm->holder, __ATOMIC_SEQ_CST);
        if (holder >= SHM_THREADS || __atomic_load_n(&shm->halt, __ATOMIC_SEQ_CST) != HALT_ASKED) {
            break;
        }
        const pid_t pid = shm->process[shm->thread[holder].process].real_pid;
        /* Before its first entry, a process may not have its handler yet. */
        if (shm->thread[holder].entry.kind != ENTRY_NONE || shm->running != 0) {
            syscall(SYS_tgkill, pid, pid, SHM_SAMPLE_SIGNAL);
        }
        syscall(SYS_futex, &shm->halt, FUTEX_WAIT, HALT_ASKED, &(struct timespec){0, HALT_WAIT_NS},
                NULL, 0);
    }
    uint32_t found = HALT_ASKED;
    return __atomic_compare_exchange_n(&shm->halt, &found, HALT_NONE, false, __ATOMIC_SEQ_CST,
                                       __ATOMIC_SEQ_CST)
               ? SHM_THREADS
               : shm->holder;
}

void threads_resume(struct shm *shm)
{
    __atomic_store_n(&shm->halt, HALT_NONE, __ATOMIC_SEQ_CST);
    syscall(SYS_futex, &shm->halt, FUTEX_WAKE, 1, NULL, NULL, 0);
}
