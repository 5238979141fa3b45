/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The start of the kernel in a new program (loader/loader.h). */
#include "sim/process/preload/core/fd.h"
#include "sim/process/preload/core/kernel.h"

#include <linux/futex.h>
#include <sys/mman.h>
#include <sys/prctl.h>

#define START_NS_MAX 100000

const Elf64_auxv_t *auxv_vector;

/* `to` is volatile so that the compiler cannot turn the loop into a call of libc. */
static void copy_text(volatile char *to, size_t size, const char *from)
{
    size_t i = 0;
    for (; i + 1 < size && from[i] != '\0'; i++) {
        to[i] = from[i];
    }
    to[i] = '\0';
}

/* Records the failure, wakes squall and exits. It neither allocates nor calls libc. */
void shm_assert_failed(const char *condition, const char *file, uint32_t line)
{
    if (shm != NULL) {
        copy_text(shm->assertion.file, sizeof(shm->assertion.file), file);
        copy_text(shm->assertion.condition, sizeof(shm->assertion.condition), condition);
        shm->assertion.line = line;
        shm_give(&shm->squall);
        REAL(SYS_futex, ARG(&shm->squall), FUTEX_WAKE, 1);
    }
    for (;;) {
        REAL(SYS_exit_group, START_BUG);
    }
}

/* squall's two variables are the last ones. Their pointers become an AT_IGNORE entry, so that the
 * auxiliary vector still follows the environment directly. Returns the original vector, or NULL if
 * squall did not start this program. */
static Elf64_auxv_t *hide_variables(char **variables)
{
    size_t count = 0;
    while (variables[count] != NULL) {
        count++;
    }
    if (count < 2 || strcmp(variables[count - 1], RESIDENT_VARIABLE) != 0) {
        return NULL;
    }
    variables[count - 2] = NULL;
    variables[count - 1] = POINTER(char, AT_IGNORE);
    return (Elf64_auxv_t *)&variables[count + 1];
}

static void require(bool condition, enum start_failure cause)
{
    if (!condition) {
        REAL(SYS_exit_group, cause);
        __builtin_trap();
    }
}

static struct shm *map_shm(void)
{
    const long file = resident_open_shm();
    require(file >= 0, START_NO_PROC);
    const long address = REAL(SYS_mmap, SHM_ADDRESS, sizeof(*shm), PROT_READ | PROT_WRITE,
                              MAP_SHARED | MAP_FIXED_NOREPLACE, file, 0);
    REAL(SYS_close, file);
    require(address == SHM_ADDRESS, START_NO_MEMORY);
    require(POINTER(struct shm, address)->version == SHM_VERSION, START_BAD_VERSION);
    return POINTER(struct shm, address);
}

bool preload_join(char **variables, void (*add_libraries)(void))
{
    siginfo_t info;
    Elf64_auxv_t *vector = hide_variables(variables);
    if (vector == NULL) {
        return false;
    }
    const struct handoff *handoff = &RESIDENT->handoff;
    require(trap_begin(handoff->slot), START_NO_MEMORY);
    require(REAL(SYS_prctl, PR_SET_TSC, PR_TSC_SIGSEGV) == 0, START_NO_COUNTER);
    REAL(SYS_close, handoff->program);
    REAL(SYS_close, handoff->linker);
    shm = map_shm();
    if (handoff->is_exec) {
        task_finish_exec();
    } else {
        scheduler_enter(handoff->slot);
        limits_begin();
        fd_begin();
        file_task_ops.begin();
    }
    arch_begin(vector);
    vdso_install(vector);
    auxv_vector = vector;
    task_begin();
    memory_begin();
    arch_patch_add_program(vector);
    if (add_libraries != NULL) {
        add_libraries();
    }
    for (size_t at = 0; at < RESIDENT->paths_size; at += strlen(RESIDENT->paths + at) + 1) {
        outbox_input(RESIDENT->paths + at, false);
    }
    /* Programs seed generators with the time and their pid. If nodes started at one instant, their
     * randomized timeouts would be equal, and elections would always end in split votes. */
    scheduler_delay((int64_t)(shm_random(&shm->entropy) % START_NS_MAX));
    if (signal_interrupts()) { /* no signal has a handler yet, so it ends the process */
        const int fatal = own_process()->fatal_signal;
        task_end(CLD_KILLED, fatal != 0 ? fatal : signal_take(~thread_self()->blocked, &info));
    }
    return true;
}

static void preload_start(void)
{
    long *stack = RESIDENT->stack;
    require(preload_join((char **)stack + stack[0] + 2, NULL), START_BUG);
    shm->running = (uint32_t)self + 1;
    if (RESIDENT->handoff.program < 0) {
        container_enter((char **)stack + 1, (char **)stack + stack[0] + 2);
    }
    arch_enter_program(stack, RESIDENT->entry);
}

const struct loader_start_ops loader_start_ops = {preload_start};
