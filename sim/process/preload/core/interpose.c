/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Interposes the few library functions that squall must see although they make no system call. It
 * changes their entries in the symbol table of the first library that defines them, before the
 * dynamic linker resolves any symbol. The wrappers run on the program's stack. */
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/pause.h"

#include <sys/mman.h>

enum wrapped {
    WRAPPED_MUTEX,
    WRAPPED_RWLOCK,
    WRAPPED_MUTEX_LOCK,
    WRAPPED_READ_LOCK,
    WRAPPED_WRITE_LOCK,
    WRAPPED_MALLCTL,
    WRAPPED_COUNT,
};

typedef int lock_function(void *lock);
typedef int mallctl_function(const char *name, void *old, size_t *old_size, void *new, size_t size);

struct interpose_found interpose_found;
static uintptr_t originals[WRAPPED_COUNT];

/* ------------------------------------------------------------------------------------ wrappers */

#define CALLER ((uintptr_t)__builtin_return_address(0))

__attribute__((noinline)) static int count_and_take(enum wrapped kind, void *lock, uintptr_t caller)
{
    pause_count_lock(arch_find_call(caller));
    return POINTER(lock_function, originals[kind])(lock);
}

/* Without a planned pause, this is only a jump. */
static int take(enum wrapped kind, void *lock, uintptr_t caller)
{
    return pause_locks_left != 0 ? count_and_take(kind, lock, caller)
                                 : POINTER(lock_function, originals[kind])(lock);
}

static int lock_mutex(void *lock)
{
    return take(WRAPPED_MUTEX_LOCK, lock, CALLER);
}

static int lock_for_reading(void *lock)
{
    return take(WRAPPED_READ_LOCK, lock, CALLER);
}

static int lock_for_writing(void *lock)
{
    return take(WRAPPED_WRITE_LOCK, lock, CALLER);
}

/* Unlocks reveal polling loops. */
static int unlock(enum wrapped kind, void *lock, uintptr_t caller)
{
    const int error = POINTER(lock_function, originals[kind])(lock);
    if (pause_locks_left != 0) {
        pause_count_lock(caller);
    }
    scheduler_count_unlock();
    return error;
}

static int unlock_mutex(void *lock)
{
    return unlock(WRAPPED_MUTEX, lock, CALLER);
}

static int unlock_rwlock(void *lock)
{
    return unlock(WRAPPED_RWLOCK, lock, CALLER);
}

/* jemalloc's background thread only returns memory to the system earlier. It stays disabled,
 * because its wakeups would slow the simulation. */
static int control_jemalloc(const char *name, void *old, size_t *old_size, void *new, size_t size)
{
    mallctl_function *original = POINTER(mallctl_function, originals[WRAPPED_MALLCTL]);
    return strcmp(name, "background_thread") == 0 ? original(name, old, old_size, NULL, 0)
                                                  : original(name, old, old_size, new, size);
}

/* ------------------------------------------------------------------------------- symbol tables */

struct library {
    uintptr_t base;
    const Elf64_Phdr *segments;
    size_t segment_count;
    Elf64_Sym *symbols;
    const char *names;
    const struct {
        uint32_t bucket_count;
        uint32_t first_symbol;
        uint32_t filter_words;
        uint32_t filter_shift;
        uint64_t filter[]; /* the buckets and the chains follow it */
    } * hash;              /* DT_GNU_HASH */
};

/* Some versions of glibc's dynamic linker have already added the base to the addresses. */
static void read_dynamic(struct library *library, const Elf64_Dyn *entry)
{
    for (; entry->d_tag != DT_NULL; entry++) {
        const uintptr_t value = entry->d_un.d_ptr;
        void *table = POINTER(void, value < library->base ? library->base + value : value);
        library->symbols = entry->d_tag == DT_SYMTAB ? table : library->symbols;
        library->names = entry->d_tag == DT_STRTAB ? table : library->names;
        library->hash = entry->d_tag == DT_GNU_HASH ? table : library->hash;
    }
}

/* The next function with this name after `previous`, which may be NULL. A function has one symbol
 * for each of its versions. */
static Elf64_Sym *find_function(const struct library *library, const char *name,
                                const Elf64_Sym *previous)
{
    const uint32_t *buckets =
        (const uint32_t *)(library->hash->filter + library->hash->filter_words);
    const uint32_t *chains = buckets + library->hash->bucket_count;
    uint32_t hash = 5381;
    for (const char *at = name; *at != '\0'; at++) {
        hash = hash * 33 + (uint8_t)*at;
    }
    uint32_t index = buckets[hash % library->hash->bucket_count];
    for (uint32_t link = 0; index != 0 && (link & 1) == 0; index++) {
        Elf64_Sym *symbol = &library->symbols[index];
        link = chains[index - library->hash->first_symbol];
        if ((link | 1) == (hash | 1) && (previous == NULL || symbol > previous) &&
            ELF64_ST_TYPE(symbol->st_info) == STT_FUNC && symbol->st_shndx != SHN_UNDEF &&
            strcmp(library->names + symbol->st_name, name) == 0) {
            return symbol;
        }
    }
    return NULL;
}

static long protection_at(const struct library *library, const void *address)
{
    for (size_t i = 0; i < library->segment_count; i++) {
        const Elf64_Phdr *segment = &library->segments[i];
        if (segment->p_type == PT_LOAD &&
            (uintptr_t)address - library->base - segment->p_vaddr < segment->p_memsz) {
            return loader_protection(segment);
        }
    }
    return PROT_READ;
}

static void wrap(const struct library *library, enum wrapped kind, const char *name,
                 uintptr_t wrapper)
{
    Elf64_Sym *symbol = originals[kind] == 0 ? find_function(library, name, NULL) : NULL;
    const uint64_t value = wrapper - library->base;
    if (symbol != NULL) {
        originals[kind] = library->base + symbol->st_value;
    }
    for (; symbol != NULL; symbol = find_function(library, name, symbol)) {
        if (library->base + symbol->st_value == originals[kind]) {
            memory_overwrite(&symbol->st_value, &value, sizeof(value),
                             protection_at(library, symbol));
        }
    }
}

void interpose_library(uintptr_t base)
{
    const Elf64_Ehdr *header = POINTER(const Elf64_Ehdr, base);
    struct library library = {.base = base,
                              .segments = POINTER(const Elf64_Phdr, base + header->e_phoff),
                              .segment_count = header->e_phnum};
    for (size_t i = 0; i < library.segment_count; i++) {
        const Elf64_Phdr *segment = &library.segments[i];
        if (segment->p_type == PT_LOAD && segment->p_offset == 0 && segment->p_vaddr != 0) {
            return; /* it is prelinked, so `base` is not its base */
        }
        if (segment->p_type == PT_DYNAMIC) {
            read_dynamic(&library, POINTER(const Elf64_Dyn, base + segment->p_vaddr));
        }
    }
    if (library.hash == NULL || library.hash->bucket_count == 0 || library.symbols == NULL ||
        library.names == NULL) {
        return;
    }
    wrap(&library, WRAPPED_MUTEX, "pthread_mutex_unlock", (uintptr_t)unlock_mutex);
    wrap(&library, WRAPPED_RWLOCK, "pthread_rwlock_unlock", (uintptr_t)unlock_rwlock);
    wrap(&library, WRAPPED_MUTEX_LOCK, "pthread_mutex_lock", (uintptr_t)lock_mutex);
    wrap(&library, WRAPPED_READ_LOCK, "pthread_rwlock_rdlock", (uintptr_t)lock_for_reading);
    wrap(&library, WRAPPED_WRITE_LOCK, "pthread_rwlock_wrlock", (uintptr_t)lock_for_writing);
    wrap(&library, WRAPPED_MALLCTL, "mallctl", (uintptr_t)control_jemalloc);
    interpose_found.has_sanitizer |=
        find_function(&library, "__sanitizer_set_report_path", NULL) != NULL;
    interpose_found.has_leak_checker |=
        find_function(&library, "__lsan_do_leak_check", NULL) != NULL;
    if (find_function(&library, "__errno_location", NULL) != NULL) { /* libc is never unloaded */
        arch_patch_add_object(base, library.segments, library.segment_count);
    }
}
