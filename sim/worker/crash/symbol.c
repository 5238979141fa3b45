/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The dynamic linker supplies the file and its exported functions. Other functions, such as a
 * plugin's static ones, come from the file's symbol table, unless it was stripped. */
#include "sim/worker/crash/symbol.h"

#include <dlfcn.h>
#include <fcntl.h>
#include <link.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

/* The bounds of the section in which the Makefile puts the code of squall, as the linker names
 * them. */
extern const char text_start[] __asm__("__start_squall_text") __attribute__((visibility("hidden")));
extern const char text_stop[] __asm__("__stop_squall_text") __attribute__((visibility("hidden")));

static bool is_among(const char *file, const char *const *prefixes)
{
    while (*prefixes != NULL && strncmp(file, *prefixes, strlen(*prefixes)) != 0) {
        prefixes++;
    }
    return *prefixes != NULL;
}

static const char *const system_files[] = {"libc.so",     "ld-linux",   "libpthread.so",
                                           "libgcc_s.so", "linux-vdso", NULL};
/* The Makefile's LIBS, without the Raft libraries, which only models call. */
static const char *const dependencies[] = {
    "libyaml",    "libgsl",          "libsqlite3.", "libnettle.",    "libhogweed.", "libz.",
    "libxxhash.", "libhttp_parser.", "libgumbo.",   "libunistring.", "libresolv.",  "libm.",
    NULL};

/* Finds the function that contains the address in a symbol table. The address is relative to the
 * file's base. */
static const char *find_in_table(const char *image, const ElfW(Shdr) * table, const char *names,
                                 uint64_t address)
{
    const ElfW(Sym) *symbols = (const ElfW(Sym) *)(const void *)(image + table->sh_offset);
    const uint64_t count = table->sh_size / sizeof(*symbols);
    for (uint64_t i = 0; i < count; i++) {
        const bool is_function = (symbols[i].st_info & 0xf) == STT_FUNC;
        if (is_function && address >= symbols[i].st_value &&
            address < symbols[i].st_value + symbols[i].st_size) {
            return names + symbols[i].st_name;
        }
    }
    return NULL;
}

static void find_in_image(const char *image, size_t size, uint64_t address, struct symbol *symbol)
{
    const ElfW(Ehdr) *header = (const ElfW(Ehdr) *)(const void *)image;
    if (size < sizeof(*header) || memcmp(image, ELFMAG, SELFMAG) != 0 ||
        header->e_shoff + (uint64_t)header->e_shnum * sizeof(ElfW(Shdr)) > size) {
        return;
    }
    const ElfW(Shdr) *sections = (const ElfW(Shdr) *)(const void *)(image + header->e_shoff);
    for (uint32_t i = 0; i < header->e_shnum; i++) {
        const ElfW(Shdr) *table = &sections[i];
        if (table->sh_type != SHT_SYMTAB || table->sh_link >= header->e_shnum) {
            continue;
        }
        const char *names = image + sections[table->sh_link].sh_offset;
        const char *name = find_in_table(image, table, names, address);
        if (name != NULL) {
            /* "f.cold", "f.part.0": parts that the compiler has moved out of f. */
            snprintf(symbol->function, sizeof(symbol->function), "%.*s", (int)strcspn(name, "."),
                     name);
        }
    }
}

/* Uses raw system calls, because the C library's functions are simulated while a node runs
 * (interpose_file.c). */
static void find_in_file(const char *path, uint64_t address, struct symbol *symbol)
{
    const long file = syscall(SYS_openat, AT_FDCWD, path, O_RDONLY | O_CLOEXEC);
    const long size = file < 0 ? 0 : syscall(SYS_lseek, file, 0L, SEEK_END);
    if (size > 0) {
        void *image = mmap(NULL, (size_t)size, PROT_READ, MAP_PRIVATE, (int)file, 0);
        if (image != MAP_FAILED) {
            find_in_image(image, (size_t)size, address, symbol);
            munmap(image, (size_t)size);
        }
    }
    if (file >= 0) {
        syscall(SYS_close, file);
    }
}

void symbol_find(uintptr_t address, struct symbol *symbol)
{
    Dl_info info;
    struct link_map *object = NULL;
    *symbol = (struct symbol){.owner = SYMBOL_CODE};
    if (dladdr1((const void *)address, &info, (void **)&object, RTLD_DL_LINKMAP) == 0 ||
        info.dli_fname == NULL || object == NULL) {
        return;
    }
    const char *slash = strrchr(info.dli_fname, '/');
    const uint64_t place = address - object->l_addr;
    snprintf(symbol->file, sizeof(symbol->file), "%s", slash == NULL ? info.dli_fname : slash + 1);
    symbol->is_program = object->l_name[0] == '\0';
    symbol->is_dependency = is_among(symbol->file, dependencies);
    if (address >= (uintptr_t)text_start && address < (uintptr_t)text_stop) {
        symbol->owner = SYMBOL_SQUALL;
    } else if (is_among(symbol->file, system_files)) {
        symbol->owner = SYMBOL_SYSTEM;
    }
    snprintf(symbol->function, sizeof(symbol->function), "+0x%llx", (unsigned long long)place);
    if (info.dli_sname != NULL) {
        snprintf(symbol->function, sizeof(symbol->function), "%s", info.dli_sname);
    } else if (symbol->owner != SYMBOL_SYSTEM) {
        find_in_file(symbol->is_program ? "/proc/self/exe" : info.dli_fname, place, symbol);
    }
}
