/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/plugin/shared_objects.h"

#include "sim/base/base.h"
#include "sim/base/vec.h"

#include <elf.h>
#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

/* ElfW(Addr): the objects that existed when the last plugin was loaded. */
static struct vec known;
static uint32_t squall_count; /* number of them that were loaded before any plugin */

static bool find_known(ElfW(Addr) address, uint32_t *index)
{
    for (*index = 0; *index < known.count; (*index)++) {
        if (*(ElfW(Addr) *)vec_at(&known, *index) == address) {
            return true;
        }
    }
    return false;
}

static int remember(struct dl_phdr_info *info, size_t, void *)
{
    uint32_t index = 0;
    if (!find_known(info->dlpi_addr, &index)) {
        vec_append(&known, &info->dlpi_addr);
    }
    return 0;
}

void shared_objects_remember(void)
{
    const bool is_first = known.item_size == 0;
    if (is_first) {
        vec_init(&known, sizeof(ElfW(Addr)), UINT32_MAX);
    }
    dl_iterate_phdr(remember, NULL);
    squall_count = is_first ? known.count : squall_count;
}

struct visitor {
    void (*visit)(void *context, const struct object *object);
    void *context;
};

static int visit_object(struct dl_phdr_info *info, size_t, void *context)
{
    const struct visitor *visitor = context;
    uint32_t index = 0;
    const bool is_new = !find_known(info->dlpi_addr, &index);
    if (index >= squall_count && strstr(info->dlpi_name, "/libgcc_s.so") == NULL) {
        visitor->visit(
            visitor->context,
            &(struct object){info, is_new, strstr(info->dlpi_name, "/libstdc++.so") != NULL});
    }
    return 0;
}

void shared_objects_each(void (*visit)(void *context, const struct object *object), void *context)
{
    dl_iterate_phdr(visit_object, &(struct visitor){visit, context});
}

/* ----------------------------------------------------------------------------------- references */

static const ElfW(Sxword) tables[][2] = {{DT_JMPREL, DT_PLTRELSZ}, {DT_RELA, DT_RELASZ}};

/* Returns an entry of the dynamic section. The linker has added the base address. */
static uintptr_t entry_of(const struct dl_phdr_info *info, ElfW(Sxword) tag)
{
    for (uint32_t i = 0; i < info->dlpi_phnum; i++) {
        if (info->dlpi_phdr[i].p_type != PT_DYNAMIC) {
            continue;
        }
        const uintptr_t table = info->dlpi_addr + info->dlpi_phdr[i].p_vaddr;
        for (const ElfW(Dyn) *entry = (const ElfW(Dyn) *)table; entry->d_tag != DT_NULL; entry++) {
            if (entry->d_tag == tag) {
                return entry->d_un.d_val;
            }
        }
    }
    return 0;
}

void shared_objects_each_reference(const struct object *object,
                                   void (*visit)(void *context, const struct reference *reference),
                                   void *context)
{
    const struct dl_phdr_info *info = object->info;
    const ElfW(Sym) *symbols = (const ElfW(Sym) *)entry_of(info, DT_SYMTAB);
    const char *strings = (const char *)entry_of(info, DT_STRTAB);
    for (uint32_t i = 0; i < ARRAY_COUNT(tables); i++) {
        const ElfW(Rela) *first = (const ElfW(Rela) *)entry_of(info, tables[i][0]);
        const size_t count = entry_of(info, tables[i][1]) / sizeof(*first);
        for (size_t j = 0; symbols != NULL && first != NULL && j < count; j++) {
            const ElfW(Sym) *symbol = &symbols[ELF64_R_SYM(first[j].r_info)];
            const bool is_own = symbol->st_shndx != SHN_UNDEF;
            const int type = ELF64_ST_TYPE(symbol->st_info);
            /* Weak symbols, such as C++ inline functions, are shared by all objects. */
            const bool is_bound = ELF64_ST_BIND(symbol->st_info) == STB_GLOBAL &&
                                  (type == STT_FUNC || type == STT_OBJECT);
            if (symbol->st_name != 0 && (!is_own || is_bound)) {
                visit(context, &(struct reference){
                                   .name = strings + symbol->st_name,
                                   .place = (void **)(info->dlpi_addr + first[j].r_offset),
                                   .own = is_own ? (void *)(info->dlpi_addr + symbol->st_value +
                                                            (uintptr_t)first[j].r_addend)
                                                 : NULL,
                               });
            }
        }
    }
}

/* --------------------------------------------------------------------------------- constructors */

#ifdef __aarch64__
#define RELATIVE R_AARCH64_RELATIVE
#else
#define RELATIVE R_X86_64_RELATIVE
#endif

/* Applies the relocations, which depend on the object's address. Addresses in other objects keep
 * their current values, because only an assignment changes them. */
static void relocate(const struct dl_phdr_info *info, const char *start, char *fresh, size_t size)
{
    for (uint32_t i = 0; i < ARRAY_COUNT(tables); i++) {
        const ElfW(Rela) *first = (const ElfW(Rela) *)entry_of(info, tables[i][0]);
        const size_t count = entry_of(info, tables[i][1]) / sizeof(*first);
        for (size_t j = 0; first != NULL && j < count; j++) {
            const char *place = (const char *)(info->dlpi_addr + first[j].r_offset);
            uintptr_t value = info->dlpi_addr + (uintptr_t)first[j].r_addend;
            if (place < start || place + sizeof(value) > start + size) {
                continue;
            }
            if (ELF64_R_TYPE(first[j].r_info) != RELATIVE) {
                memcpy(&value, place, sizeof(value));
            }
            memcpy(fresh + (place - start), &value, sizeof(value));
        }
    }
}

bool shared_objects_read_fresh(const struct object *object, const char *start, char *fresh,
                               size_t size)
{
    const struct dl_phdr_info *info = object->info;
    bool is_read = false;
    const int file =
        entry_of(info, DT_RELR) != 0 ? -1 : open(info->dlpi_name, O_RDONLY | O_CLOEXEC);
    memset(fresh, 0, size);
    for (uint32_t i = 0; file >= 0 && i < info->dlpi_phnum; i++) {
        const ElfW(Phdr) *header = &info->dlpi_phdr[i];
        const char *segment = (const char *)(info->dlpi_addr + header->p_vaddr);
        if (header->p_type != PT_LOAD || start < segment || start >= segment + header->p_memsz) {
            continue;
        }
        const size_t before = (size_t)(start - segment);
        const size_t there = before < header->p_filesz ? header->p_filesz - before : 0;
        const size_t wanted = there < size ? there : size;
        is_read = pread(file, fresh, wanted, (off_t)(header->p_offset + before)) == (ssize_t)wanted;
    }
    if (file >= 0) {
        close(file);
    }
    if (is_read) {
        relocate(info, start, fresh, size);
    }
    return is_read;
}

void shared_objects_construct(const struct dl_phdr_info *info)
{
    typedef void (*constructor)(int count, char **words, char **variables);
    static char *none[] = {NULL};
    constructor run = NULL;
    const uintptr_t first = entry_of(info, DT_INIT);
    if (first != 0) {
        const uintptr_t address = info->dlpi_addr + first;
        memcpy(&run, &address, sizeof(run));
        run(0, none, none);
    }
    const uintptr_t list = entry_of(info, DT_INIT_ARRAY);
    const size_t count = entry_of(info, DT_INIT_ARRAYSZ) / sizeof(run);
    for (size_t i = 0; list != 0 && i < count; i++) {
        memcpy(&run, (const char *)(info->dlpi_addr + list) + i * sizeof(run), sizeof(run));
        run(0, none, none);
    }
}

bool shared_objects_protected(const struct object *object, char **start, char **end)
{
    const struct dl_phdr_info *info = object->info;
    const uintptr_t page = (uintptr_t)sysconf(_SC_PAGESIZE);
    for (uint32_t i = 0; i < info->dlpi_phnum; i++) {
        const ElfW(Phdr) *header = &info->dlpi_phdr[i];
        if (header->p_type == PT_GNU_RELRO) {
            const uintptr_t from = info->dlpi_addr + header->p_vaddr;
            *start = (char *)(from / page * page);
            *end = (char *)((from + header->p_memsz) / page * page);
            return *start < *end;
        }
    }
    return false;
}

struct change {
    void (*visit)(void *object, const struct reference *reference);
};

static void change_object(void *context, const struct object *object)
{
    const struct change *change = context;
    char *start = NULL;
    char *end = NULL;
    if (!object->is_new) {
        return;
    }
    const bool has_protected = shared_objects_protected(object, &start, &end);
    if (has_protected && mprotect(start, (size_t)(end - start), PROT_READ | PROT_WRITE) != 0) {
        return;
    }
    shared_objects_each_reference(object, change->visit, (void *)(uintptr_t)object);
    if (has_protected) {
        mprotect(start, (size_t)(end - start), PROT_READ);
    }
}

void shared_objects_change(void (*visit)(void *object, const struct reference *reference))
{
    struct change change = {visit};
    shared_objects_each(change_object, &change);
}
