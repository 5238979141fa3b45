/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The start of the loader: it reads the handoff, and maps the program. */
#include "sim/process/loader/loader.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>

struct host_stack host_stack;

void loader_fail(enum start_failure cause)
{
    for (;;) {
        REAL(SYS_exit_group, cause);
    }
}

void loader_explain(const char *text, size_t size)
{
    static size_t used;
    const bool ends_line = size > 0 && text[size - 1] == '\n';
    size = size < START_MESSAGE_SIZE - 1 - used ? size : START_MESSAGE_SIZE - 1 - used;
    const long file = resident_open_shm();
    REAL(SYS_pwrite64, file, ARG(text), (long)size, (long)used);
    REAL(SYS_pwrite64, file, ARG(""), 1, (long)(used + size));
    REAL(SYS_close, file);
    used = ends_line ? 0 : used + size;
}

uint64_t loader_map(enum space_part part, const long *arg)
{
    const long address = space_map(&RESIDENT->space, part, arg);
    if (address < 0) {
        loader_fail(RESIDENT->space.refused_bytes != 0               ? START_NO_MEMORY
                    : address == -EPERM && (arg[2] & PROT_EXEC) != 0 ? START_NO_EXECUTE
                                                                     : START_BAD_FILE);
    }
    return (uint64_t)address;
}

static const char *base_name(const char *path)
{
    const char *name = path;
    for (; *path != '\0'; path++) {
        name = *path == '/' ? path + 1 : name;
    }
    return name;
}

static void read_stack(long *stack)
{
    host_stack.words = (char **)(stack + 1);
    host_stack.variables = host_stack.words + stack[0] + 1;
    char **end = host_stack.variables;
    while (*end != NULL) {
        end++;
    }
    if (end == host_stack.variables || !handoff_read(end[-1], &RESIDENT->handoff)) {
        static const char text[] = "squall-load is a part of squall, and does not run alone\n";
        REAL(SYS_write, 2, ARG(text), sizeof(text) - 1);
        loader_fail(START_BUG);
    }
    host_stack.variable = end[-1];
    host_stack.vector = (Elf64_auxv_t *)(end + 1);
}

/* Of the kernel's mappings, only the vDSO can lie among the program's addresses. */
static void begin_space(void)
{
    REAL(SYS_munmap, 0, LOADER_ADDRESS);
    if (REAL(SYS_mmap, RESIDENT_ADDRESS, sizeof(struct resident), PROT_READ | PROT_WRITE,
             MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0) != RESIDENT_ADDRESS) {
        loader_fail(START_NO_MEMORY);
    }
    space_init(&RESIDENT->space);
}

/* A program that squall starts from the host has no descriptor of its dynamic linker yet. */
static struct elf_image map_linker(const char *path)
{
    struct handoff *handoff = &RESIDENT->handoff;
    if (handoff->linker < 0) {
        handoff->linker = (int32_t)REAL(SYS_openat, AT_FDCWD, ARG(path), O_RDONLY);
    }
    if (handoff->linker < 0) {
        loader_explain(path, strlen(path));
        loader_fail(START_NO_LINKER);
    }
    return elf_map(handoff->linker, 0);
}

void loader_begin(long *stack)
{
    begin_space();
    read_stack(stack);
}

void loader_load(void)
{
    struct resident *resident = RESIDENT;
    const struct handoff *handoff = &resident->handoff;
    /* Only the first thread of a process has this setting, and any thread may call execve. */
    if (REAL(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL) != 0 || REAL(SYS_getppid) != handoff->squall) {
        loader_fail(START_NO_PARENT);
    }
    if (!handoff->is_filtered && !filter_begin()) {
        loader_fail(START_NO_SECCOMP);
    }
    if (!arch_hide_counter(handoff->is_filtered)) {
        loader_fail(START_NO_COUNTER);
    }
    REAL(SYS_prctl, PR_SET_NAME, ARG(base_name(handoff_name(host_stack.variable))));
    if (handoff->program >= 0) {
        resident->program = elf_map(handoff->program, PROGRAM_ADDRESS);
    }
    const char *interpreter = resident->program.interpreter;
    if (interpreter != NULL) {
        const bool is_glibc = strcmp(base_name(interpreter), ARCH_LINKER) == 0;
        resident->linker = map_linker(interpreter);
        resident->glibc_linker =
            (struct space_range){resident->linker.base, is_glibc ? resident->linker.end : 0};
    }
    stack_build();
}
