/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The start of the library. Its constructor runs before all others (-z initfirst), so the
 * constructors of the program's libraries are simulated too. libc is relocated by then, but not
 * initialized. For a hosted program (loader/loader.h), the library has an entry point instead. */
#include "sim/process/preload/core/fd.h"
#include "sim/process/preload/core/kernel.h"

#include <link.h>
#include <linux/futex.h>
#include <sys/mman.h>
#include <sys/prctl.h>

#define SCRUB_BYTES  65536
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

/* The dynamic linker loaded these before the library had started. */
static int report_library(struct dl_phdr_info *object, size_t size, void *context)
{
    (void)size, (void)context;
    if (object->dlpi_name[0] == '/' && strstr(object->dlpi_name, "/squall-node.so") == NULL) {
        outbox_input(object->dlpi_name, false);
    }
    if (strstr(object->dlpi_name, "/libc.so.6") != NULL) {
        arch_patch_add_object(object->dlpi_addr, object->dlpi_phdr, object->dlpi_phnum);
    }
    return 0;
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

/* The dynamic linker has left real times and addresses of squall on the stack. */
__attribute__((noinline)) static void scrub_stack(void)
{
    char area[SCRUB_BYTES];
    memset(area, 0, sizeof(area));
    __asm__ volatile("" : : "r"(area) : "memory");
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

/* Joins the node, and waits for the turn. False: squall did not start this program. */
__attribute__((noinline)) static bool join(char **variables)
{
    siginfo_t info;
    Elf64_auxv_t *vector = hide_variables(variables);
    if (vector == NULL) {
        return false;
    }
    const struct handoff *handoff = &RESIDENT->handoff;
    require(trap_begin(handoff->slot), START_NO_MEMORY);
    require(REAL(SYS_prctl, PR_SET_TSC, PR_TSC_SIGSEGV) == 0, START_NO_COUNTER);
    require(handoff->program < 0 || REAL(SYS_close, handoff->program) == 0, START_BUG);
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
    dl_iterate_phdr(report_library, NULL);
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

__attribute__((constructor)) static void begin(int count, char **words, char **variables)
{
    (void)count, (void)words;
    if (join(variables)) {
        scrub_stack();
        shm->running = (uint32_t)self + 1;
    }
}

/* The Makefile makes this the entry point. */
_Noreturn void begin_hosted(void);
ARCH_ALIGNS_STACK void begin_hosted(void)
{
    long *stack = RESIDENT->stack;
    require(join((char **)stack + stack[0] + 2), START_BUG);
    shm->running = (uint32_t)self + 1;
    if (RESIDENT->handoff.program < 0) {
        container_enter((char **)stack + 1, (char **)stack + stack[0] + 2);
    }
    arch_enter_program(stack, RESIDENT->entry);
}
