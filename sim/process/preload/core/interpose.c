/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Interposes the few library functions that squall must see although they make no system call. It
 * changes their entries in the symbol table of the first library that defines them, before the
 * dynamic linker resolves any symbol. The wrappers run on the program's stack. */
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/locks.h"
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

enum hook_kind {
    HOOK_LOCK,   /* it takes or releases its first argument */
    HOOK_WAIT,   /* it releases its second argument */
    HOOK_OUTPUT, /* it holds a lock of its own while it writes */
    HOOK_SPIN,
};

/* These are wrapped only for measured time on several CPUs (locks.h). */
static const struct {
    const char *name;
    enum hook_kind kind;
} hooked[] = {
    {"pthread_mutex_trylock", HOOK_LOCK},
    {"pthread_mutex_timedlock", HOOK_LOCK},
    {"pthread_mutex_clocklock", HOOK_LOCK},
    {"pthread_rwlock_tryrdlock", HOOK_LOCK},
    {"pthread_rwlock_trywrlock", HOOK_LOCK},
    {"pthread_rwlock_timedrdlock", HOOK_LOCK},
    {"pthread_rwlock_timedwrlock", HOOK_LOCK},
    {"pthread_rwlock_clockrdlock", HOOK_LOCK},
    {"pthread_rwlock_clockwrlock", HOOK_LOCK},
    {"sem_wait", HOOK_LOCK},
    {"sem_trywait", HOOK_LOCK},
    {"sem_timedwait", HOOK_LOCK},
    {"sem_clockwait", HOOK_LOCK},
    {"sem_post", HOOK_LOCK},
    {"mtx_lock", HOOK_LOCK},
    {"mtx_trylock", HOOK_LOCK},
    {"mtx_timedlock", HOOK_LOCK},
    {"mtx_unlock", HOOK_LOCK},
    {"flockfile", HOOK_LOCK},
    {"ftrylockfile", HOOK_LOCK},
    {"funlockfile", HOOK_LOCK},
    {"pthread_cond_wait", HOOK_WAIT},
    {"pthread_cond_timedwait", HOOK_WAIT},
    {"pthread_cond_clockwait", HOOK_WAIT},
    {"cnd_wait", HOOK_WAIT},
    {"cnd_timedwait", HOOK_WAIT},
    {"fputs", HOOK_OUTPUT},
    {"puts", HOOK_OUTPUT},
    {"fwrite", HOOK_OUTPUT},
    {"fflush", HOOK_OUTPUT},
    {"printf", HOOK_OUTPUT},
    {"fprintf", HOOK_OUTPUT},
    {"vprintf", HOOK_OUTPUT},
    {"vfprintf", HOOK_OUTPUT},
    {"__printf_chk", HOOK_OUTPUT},
    {"__fprintf_chk", HOOK_OUTPUT},
    {"__vprintf_chk", HOOK_OUTPUT},
    {"__vfprintf_chk", HOOK_OUTPUT},
    {"syslog", HOOK_OUTPUT},
    {"__syslog_chk", HOOK_OUTPUT},
    {"pthread_spin_lock", HOOK_SPIN},
    {"pthread_spin_trylock", HOOK_SPIN},
};

#define HOOKED_COUNT (sizeof(hooked) / sizeof(hooked[0]))
static_assert(HOOKED_COUNT <= ARCH_HOOKS, "each needs a stub");

struct interpose_found interpose_found;
static uintptr_t originals[WRAPPED_COUNT + HOOKED_COUNT];

/* ------------------------------------------------------------------------------------ wrappers */

#define CALLER ((uintptr_t)__builtin_return_address(0))

static void pay_before(const void *lock)
{
    if (locks_are_timed) {
        locks_on_call(lock);
    }
}

__attribute__((noinline)) static int count_and_take(enum wrapped kind, void *lock, uintptr_t caller)
{
    pay_before(lock);
    if (pause_locks_left != 0) {
        pause_count_lock(arch_find_call(caller));
    }
    return POINTER(lock_function, originals[kind])(lock);
}

/* Without a planned pause or measured time, this is only a jump. */
static int take(enum wrapped kind, void *lock, uintptr_t caller)
{
    return pause_locks_left != 0 || locks_are_timed ? count_and_take(kind, lock, caller)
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
    pay_before(lock);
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

/* Samples cannot prove a loop through a wrapper, so these calls count like unlocks. */
static uintptr_t on_hooked_call(void *first, void *second, uint32_t index)
{
    switch (hooked[index].kind) {
    case HOOK_LOCK:
        pay_before(first);
        scheduler_count_unlock();
        break;
    case HOOK_WAIT:
        pay_before(second);
        break;
    case HOOK_OUTPUT:
        pay_before(NULL);
        break;
    case HOOK_SPIN:
        locks_on_spin_lock();
        scheduler_count_unlock();
        break;
    }
    return originals[WRAPPED_COUNT + index];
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

#define SANITIZER_FUNCTION "__sanitizer_set_report_path"
#define VERSION_HIDDEN     0x8000 /* the symbol is not the default version */

struct library {
    uintptr_t base;
    const Elf64_Phdr *segments;
    size_t segment_count;
    const Elf64_Dyn *dynamic;
    Elf64_Sym *symbols;
    const Elf64_Half *versions; /* by symbol; may be NULL */
    const char *names;
    const struct {
        uint32_t bucket_count;
        uint32_t first_symbol;
        uint32_t filter_words;
        uint32_t filter_shift;
        uint64_t filter[]; /* the buckets and the chains follow it */
    } *hash;               /* DT_GNU_HASH */
};

/* Some versions of glibc's dynamic linker have already added the base to the addresses. */
static void read_dynamic(struct library *library, const Elf64_Dyn *entry)
{
    library->dynamic = entry;
    for (; entry->d_tag != DT_NULL; entry++) {
        const uintptr_t value = entry->d_un.d_ptr;
        void *table = POINTER(void, value < library->base ? library->base + value : value);
        library->symbols = entry->d_tag == DT_SYMTAB ? table : library->symbols;
        library->names = entry->d_tag == DT_STRTAB ? table : library->names;
        library->versions = entry->d_tag == DT_VERSYM ? table : library->versions;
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

static void wrap(const struct library *library, uint32_t kind, const char *name, uintptr_t wrapper)
{
    Elf64_Sym *symbol = originals[kind] == 0 ? find_function(library, name, NULL) : NULL;
    const uint64_t value = wrapper - library->base;
    for (const Elf64_Sym *at = symbol; at != NULL; at = find_function(library, name, at)) {
        if (at == symbol || (library->versions != NULL &&
                             (library->versions[at - library->symbols] & VERSION_HIDDEN) == 0)) {
            originals[kind] = library->base + at->st_value;
        }
    }
    for (; symbol != NULL; symbol = find_function(library, name, symbol)) {
        if (library->base + symbol->st_value == originals[kind]) {
            memory_overwrite(&symbol->st_value, &value, sizeof(value),
                             protection_at(library, symbol));
        }
    }
}

static bool has_symbols(const struct library *library)
{
    return library->hash != NULL && library->hash->bucket_count != 0 && library->symbols != NULL &&
           library->names != NULL;
}

static bool defines(const struct library *library, const char *name)
{
    return find_function(library, name, NULL) != NULL;
}

static void find_runtimes(const struct library *library)
{
    interpose_found.has_virtual_machine |=
        defines(library, "JNI_CreateJavaVM") || defines(library, "coreclr_initialize");
    interpose_found.has_node |= defines(library, "napi_module_register");
    interpose_found.has_interpreter |=
        defines(library, "PyEval_SaveThread") || defines(library, "rb_thread_call_without_gvl");
    interpose_found.is_free_threaded |= defines(library, "_Py_DecRefShared");
}

/* squall does not see the libraries that musl loads, so their names must suffice. */
static void find_needed_runtimes(const struct library *library)
{
    for (const Elf64_Dyn *entry = library->dynamic; entry->d_tag != DT_NULL; entry++) {
        const char *name = entry->d_tag == DT_NEEDED ? library->names + entry->d_un.d_val : "";
        const bool is_python = path_begins(name, "libpython");
        interpose_found.has_virtual_machine |= path_begins(name, "libjli.");
        interpose_found.has_node |= path_begins(name, "libnode.");
        interpose_found.has_interpreter |= is_python || path_begins(name, "libruby");
        interpose_found.is_free_threaded |=
            is_python && strchr(name + strlen("libpython"), 't') != NULL;
    }
}

static struct library read_program(void)
{
    const struct elf_image *program = &RESIDENT->program;
    struct library library = {.base = program->base};
    const Elf64_Phdr *segments = POINTER(const Elf64_Phdr, program->segments);
    for (size_t i = 0; segments != NULL && i < program->segment_count; i++) {
        if (segments[i].p_type == PT_DYNAMIC) {
            read_dynamic(&library, POINTER(const Elf64_Dyn, library.base + segments[i].p_vaddr));
        }
    }
    return library;
}

bool interpose_has_sanitizer(void)
{
    const struct library program = read_program();
    return interpose_found.has_sanitizer ||
           (has_symbols(&program) && defines(&program, SANITIZER_FUNCTION));
}

void interpose_examine_program(void)
{
    const struct library library = read_program();
    if (library.names != NULL) {
        find_needed_runtimes(&library);
    }
    if (has_symbols(&library)) {
        find_runtimes(&library);
    }
}

bool interpose_program_contains(const char *text)
{
    const struct elf_image *program = &RESIDENT->program;
    const Elf64_Phdr *segments = POINTER(const Elf64_Phdr, program->segments);
    const size_t length = strlen(text);
    for (size_t i = 0; segments != NULL && i < program->segment_count; i++) {
        if (segments[i].p_type != PT_LOAD || (segments[i].p_flags & (PF_R | PF_W)) != PF_R) {
            continue;
        }
        const char *data = POINTER(const char, program->base + segments[i].p_vaddr);
        for (size_t at = 0; at + length <= segments[i].p_filesz; at++) {
            if (data[at] == text[0] && memcmp(data + at, text, length) == 0) {
                return true;
            }
        }
    }
    return false;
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
    if (!has_symbols(&library)) {
        return;
    }
    wrap(&library, WRAPPED_MUTEX, "pthread_mutex_unlock", (uintptr_t)unlock_mutex);
    wrap(&library, WRAPPED_RWLOCK, "pthread_rwlock_unlock", (uintptr_t)unlock_rwlock);
    wrap(&library, WRAPPED_MUTEX_LOCK, "pthread_mutex_lock", (uintptr_t)lock_mutex);
    wrap(&library, WRAPPED_READ_LOCK, "pthread_rwlock_rdlock", (uintptr_t)lock_for_reading);
    wrap(&library, WRAPPED_WRITE_LOCK, "pthread_rwlock_wrlock", (uintptr_t)lock_for_writing);
    wrap(&library, WRAPPED_MALLCTL, "mallctl", (uintptr_t)control_jemalloc);
    if (shm->recording.is_on && shm->files.cpus > 1) {
        arch_hook = on_hooked_call;
        for (uint32_t i = 0; i < HOOKED_COUNT; i++) {
            wrap(&library, WRAPPED_COUNT + i, hooked[i].name, arch_hook_stub(i));
        }
    }
    find_runtimes(&library);
    interpose_found.has_lock_functions = originals[WRAPPED_MUTEX] != 0;
    interpose_found.has_sanitizer |= defines(&library, SANITIZER_FUNCTION);
    interpose_found.has_leak_checker |= defines(&library, "__lsan_do_leak_check");
    if (defines(&library, "__errno_location")) { /* libc is never unloaded */
        arch_patch_add_object(base, library.segments, library.segment_count);
    }
}
