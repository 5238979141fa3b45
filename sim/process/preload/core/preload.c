/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The start of the kernel in a new program (loader/loader.h). */
#include "sim/process/preload/core/code.h"
#include "sim/process/preload/core/coverage.h"
#include "sim/process/preload/core/fd.h"
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/sensitive.h"

#include <linux/futex.h>
#include <sys/mman.h>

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
    } else {
        loader_explain(condition, strlen(condition));
    }
    loader_fail(START_BUG);
}

static void require(bool condition, enum start_failure cause)
{
    if (!condition) {
        loader_fail(cause);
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

/* Prepares the code of a file that the loader has mapped, as for a library. */
static void prepare_code(const struct elf_image *image, long file)
{
    const Elf64_Phdr *segments = POINTER(const Elf64_Phdr, image->segments);
    sensitive_file_start = (long)image->offset;
    for (size_t i = 0; segments != NULL && i < image->segment_count; i++) {
        const Elf64_Phdr *segment = &segments[i];
        if (segment->p_type == PT_LOAD) {
            sensitive_replace((const long[]){(long)(image->base + segment->p_vaddr),
                                             (long)segment->p_filesz, loader_protection(segment),
                                             MAP_PRIVATE, file,
                                             (long)(image->offset + segment->p_offset)});
        }
    }
    sensitive_file_start = 0;
    REAL(SYS_close, file);
}

static long interpose_linker(const long *)
{
    interpose_library(RESIDENT->linker.base);
    return 0;
}

static void prepare_program(void)
{
    const struct resident *resident = RESIDENT;
    const struct elf_image *program = &resident->program;
    prepare_code(program, resident->handoff.program);
    prepare_code(&resident->linker, resident->handoff.linker);
    code_begin();
    if (program->segments != 0) {
        arch_patch_add_object(program->base, POINTER(const Elf64_Phdr, program->segments),
                              program->segment_count);
    }
    linker_is_starting = resident->glibc_linker.end != 0;
    if (!linker_is_starting && resident->linker.base != 0) { /* musl's dynamic linker is its libc */
        trap_guarded(interpose_linker, NULL);
    }
}

/* Joins the node, and waits for the turn. */
static void join(void)
{
    const struct handoff *handoff = &RESIDENT->handoff;
    Elf64_auxv_t *vector = RESIDENT->vector;
    siginfo_t info;
    shm = map_shm();
    if (handoff->is_exec) {
        prepare_program();
        task_finish_exec();
    } else {
        scheduler_enter(handoff->slot);
        prepare_program();
        limits_begin();
        fd_begin();
        file_task_ops.begin();
    }
    arch_begin(host_stack.vector);
    vdso_install(vector);
    auxv_vector = vector;
    task_begin();
    memory_begin();
    shm->compute.process[process_self()].shares_locks = false;
    sensitive_report(-1);
    /* Programs seed generators with the time and their pid. If nodes started at one instant, their
     * randomized timeouts would be equal, and elections would always end in split votes. */
    scheduler_delay((int64_t)(shm_random(&shm->entropy) % START_NS_MAX));
    if (signal_interrupts()) { /* no signal has a handler yet, so it ends the process */
        const int fatal = own_process()->fatal_signal;
        task_end(CLD_KILLED, fatal != 0 ? fatal : signal_take(~thread_self()->blocked, &info));
    }
}

void loader_main(long *stack)
{
    const struct resident *resident = RESIDENT;
    require(trap_install(), START_BUG);
    loader_begin(stack);
    require(trap_begin(resident->handoff.slot), START_NO_MEMORY);
    loader_load();
    join();
    if (resident->handoff.program < 0) {
        thread_enter_program();
        arch_enter_program(resident->stack, (uintptr_t)container_enter);
    }
    const bool is_static = resident->program.interpreter == NULL;
    const uint64_t entry = is_static ? resident->program.entry : resident->linker.entry;
    own_process()->auxiliary_vector = (uintptr_t)resident->vector;
    coverage_update();
    report_send((struct shm_report){REPORT_START, (uint32_t)self, entry});
    thread_enter_program();
    arch_enter_program(resident->stack, entry);
}
