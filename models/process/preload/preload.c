/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The constructor of the library: it maps the shared memory, installs the seccomp filter and waits
 * for the first turn. */
#include "preload.h"

#include <fcntl.h>
#include <link.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

static void learn_console(const struct shm *memory)
{
    descriptors[0].kind = memory->has_console != 0 ? FD_SOCKET : FD_EMPTY;
    descriptors[1].kind = memory->has_console != 0 ? FD_SOCKET : FD_LOG;
    descriptors[2].kind = FD_LOG;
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
    dup2(open(memory->folder, O_PATH | O_CLOEXEC), HOME_FILE);
    syscall(SYS_close_range, file, HOME_FILE - 1, 0); /* nothing else is open */
    unsetenv(SHM_FILE);
    unsetenv(SHM_PAD);
    unsetenv("LD_PRELOAD");
    learn_console(memory);
    task_begin();
    libc_begin();
    seccomp_begin();
    memory->has_begun = 1;
    scheduler_begin(memory);
    dl_iterate_phdr(report_library, NULL);
}
