/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The constructor of the library. It runs before all others (-z initfirst), so the constructors of
 * the program's libraries are simulated too. libc is relocated by then, but not initialized. */
#include "fd.h"
#include "file.h"
#include "kernel.h"

#include <fcntl.h>
#include <link.h>
#include <linux/futex.h>
#include <sys/mman.h>

#define SCRUB_BYTES  65536
#define START_NS_MAX 100000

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
        REAL(SYS_exit_group, START_FAILED);
    }
}

/* The dynamic linker loaded these before any call was trapped. */
static int report_library(struct dl_phdr_info *object, size_t size, void *context)
{
    (void)size, (void)context;
    if (object->dlpi_name[0] == '/' && strstr(object->dlpi_name, "/squall-node.so") == NULL) {
        host_report_input(object->dlpi_name, false);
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
    if (count < 2 || strncmp(variables[count - 1], SHM_VARIABLE "=", sizeof(SHM_VARIABLE)) != 0) {
        return NULL;
    }
    variables[count - 2] = NULL;
    variables[count - 1] = POINTER(char, AT_IGNORE);
    return (Elf64_auxv_t *)&variables[count + 1];
}

/* The dynamic linker has left random bytes and real times on the stack. */
__attribute__((noinline)) static void scrub_stack(void)
{
    char area[SCRUB_BYTES];
    memset(area, 0, sizeof(area));
    __asm__ volatile("" : : "r"(area) : "memory");
}

__attribute__((constructor)) static void begin(int count, char **words, char **variables)
{
    Elf64_auxv_t *vector = hide_variables(variables);
    (void)count, (void)words;
    if (vector == NULL) {
        return;
    }
    const long address = REAL(SYS_mmap, SHM_ADDRESS, sizeof(*shm), PROT_READ | PROT_WRITE,
                              MAP_SHARED | MAP_FIXED_NOREPLACE, SHM_DESCRIPTOR, 0);
    struct shm *memory = POINTER(struct shm, address);
    REAL(SYS_close_range, SHM_DESCRIPTOR, UINT32_MAX);
    if (address != SHM_ADDRESS || memory->version != SHM_VERSION || !trap_begin() ||
        !filter_begin()) {
        REAL(SYS_exit_group, START_FAILED);
    }
    shm = memory;
    scheduler_enter(0);
    shm->has_begun = 1;
    auxv_rewrite(vector);
    task_begin();
    limits_begin();
    fd_begin();
    file_begin();
    dl_iterate_phdr(report_library, NULL);
    /* Programs seed generators with the time and their pid. If nodes started at one instant, their
     * randomized timeouts would be equal, and elections would always end in split votes. */
    scheduler_delay((int64_t)(shm_random(&shm->entropy) % START_NS_MAX));
    scrub_stack();
    shm->running = 1;
}
