/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The start of the preloaded library. Its constructor runs before all others (-z initfirst), so the
 * constructors of the program's libraries are simulated too. libc is relocated by then, but not
 * initialized. */
#include "sim/process/preload/core/kernel.h"

#include <link.h>

#define SCRUB_BYTES 65536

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

static void add_libraries(void)
{
    dl_iterate_phdr(report_library, NULL);
}

/* The dynamic linker has left real times and addresses of squall on the stack. */
__attribute__((noinline)) static void scrub_stack(void)
{
    char area[SCRUB_BYTES];
    memset(area, 0, sizeof(area));
    __asm__ volatile("" : : "r"(area) : "memory");
}

__attribute__((constructor)) static void begin(int count, char **words, char **variables)
{
    (void)count, (void)words;
    if (preload_join(variables, add_libraries)) {
        scrub_stack();
        shm->running = (uint32_t)self + 1;
    }
}
