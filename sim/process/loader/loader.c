/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The start of the loader: it reads the handoff, maps the program and jumps to a dynamic linker. */
#include "sim/process/loader/loader.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>

struct initial initial;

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

size_t text_length(const char *text)
{
    size_t length = 0;
    while (text[length] != '\0') {
        length++;
    }
    return length;
}

bool text_begins(const char *text, const char *prefix)
{
    while (*prefix != '\0' && *text == *prefix) {
        text++;
        prefix++;
    }
    return *prefix == '\0';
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
    initial.words = (char **)(stack + 1);
    initial.variables = initial.words + stack[0] + 1;
    char **end = initial.variables;
    while (*end != NULL) {
        end++;
    }
    if (end - initial.variables < 2 || !handoff_read(end[-1], &RESIDENT->handoff)) {
        static const char text[] = "squall-load is a part of squall, and does not run alone\n";
        REAL(SYS_write, 2, ARG(text), sizeof(text) - 1);
        loader_fail(START_BUG);
    }
    initial.variable = end[-1];
    initial.preloads = end[-2] + sizeof("LD_PRELOAD");
    initial.vector = (Elf64_auxv_t *)(end + 1);
    for (const Elf64_auxv_t *entry = initial.vector; entry->a_type != AT_NULL; entry++) {
        if (entry->a_type == AT_EXECFN) {
            initial.loader = POINTER(const char, entry->a_un.a_val);
        }
    }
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
static struct image map_linker(const char *path)
{
    struct handoff *handoff = &RESIDENT->handoff;
    if (handoff->linker < 0) {
        handoff->linker = (int32_t)REAL(SYS_openat, AT_FDCWD, ARG(path), O_RDONLY);
    }
    if (handoff->linker < 0) {
        loader_explain(path, text_length(path));
        loader_fail(START_NO_LINKER);
    }
    return elf_map(handoff->linker, 0);
}

void loader_main(long *stack)
{
    arch_stub = (void (*)(void))STUB_ADDRESS;
    early_begin();
    begin_space();
    read_stack(stack);
    struct handoff *handoff = &RESIDENT->handoff;
    /* Only the first thread of a process has this setting, and any thread may call execve. */
    if (REAL(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL) != 0 || REAL(SYS_getppid) != handoff->squall) {
        loader_fail(START_NO_PARENT);
    }
    if (!handoff->is_filtered && !filter_begin()) {
        loader_fail(START_NO_SECCOMP);
    }
    handoff->is_filtered = true;
    REAL(SYS_prctl, PR_SET_TSC, PR_TSC_ENABLE); /* the dynamic linker times itself */
    REAL(SYS_prctl, PR_SET_NAME, ARG(base_name(handoff_name(initial.variable))));
    const struct image program =
        handoff->program >= 0 ? elf_map(handoff->program, PROGRAM_ADDRESS) : (struct image){0};
    const bool has_glibc =
        program.interpreter != NULL && text_begins(base_name(program.interpreter), ARCH_LINKER);
    handoff->is_hosted =
        handoff->is_hosted || !has_glibc || REAL(SYS_lseek, handoff->program, 0, SEEK_CUR) != 0;
    const struct image first = program.interpreter != NULL ? map_linker(program.interpreter)
                                                           : (struct image){.entry = program.entry};
    stack_build(&program, first.base);
    RESIDENT->entry = first.entry;
    RESIDENT->linker = (struct space_range){first.base, has_glibc ? first.end : 0};
    if (handoff->is_hosted) {
        loader_start_ops.enter();
    }
    arch_enter_program(RESIDENT->stack, first.entry);
}
