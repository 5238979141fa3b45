/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The constructor of the library: it maps the shared memory, installs the seccomp filter and waits
 * for the first turn. */
#include "fd.h"
#include "file.h"

#include <fcntl.h>
#include <link.h>
#include <linux/futex.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

/* The shared memory. Unlike `shm`, it is set before the library is initialized. */
static struct shm *mapped;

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
    scheduler_check_caller();
    if (mapped == NULL || mapped->is_untracked != 0) {
        return;
    }
    copy_text(mapped->assertion.file, sizeof(mapped->assertion.file), file);
    copy_text(mapped->assertion.condition, sizeof(mapped->assertion.condition), condition);
    mapped->assertion.line = line;
    shm_give(&mapped->squall);
    REAL(SYS_futex, ARG(&mapped->squall), FUTEX_WAKE, 1);
    REAL(SYS_exit_group, 125);
}

/* The dynamic linker loaded these before any call was trapped. */
static int report_library(struct dl_phdr_info *object, size_t size, void *context)
{
    (void)size, (void)context;
    if (object->dlpi_name[0] == '/' && strstr(object->dlpi_name, "/squall-node.so") == NULL) {
        file_report_input(AT_FDCWD, object->dlpi_name, false);
    }
    return 0;
}

__attribute__((constructor)) static void begin(void)
{
    const char *number = getenv(SHM_FILE);
    if (number == NULL) {
        return;
    }
    const int file = (int)strtol(number, NULL, 10);
    struct shm *memory = mmap(NULL, sizeof(*memory), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (memory == MAP_FAILED || memory->version != SHM_VERSION) {
        _exit(125);
    }
    mapped = memory;
    syscall(SYS_close_range, file, ~0U, 0); /* leave no other descriptor open */
    unsetenv(SHM_FILE);
    unsetenv(SHM_PAD);
    unsetenv("LD_PRELOAD");
    task_begin();
    libc_begin();
    seccomp_begin();
    memory->has_begun = 1;
    scheduler_begin(memory);
    fd_begin();
    file_begin();
    dl_iterate_phdr(report_library, NULL);
}
