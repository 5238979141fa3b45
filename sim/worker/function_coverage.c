/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Instrumented code calls a hook with the address of each function that it enters. The file's
 * symbol table lists all its functions. Only some may be instrumented, as in squall's own file.
 * Those are the ones that contain a call to the same target as the call that reached the hook. */
#include "sim/worker/function_coverage.h"

#include "sim/base/base.h"
#include "sim/base/map.h"
#include "sim/base/probe_name.h"

#include <dlfcn.h>
#include <fcntl.h>
#include <link.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#define CALL_SIZE_MAX 6

struct function {
    uintptr_t address;
    uintptr_t base; /* base address of its file */
    char name[PROBE_NAME_SIZE];
};

/* The hook has no context, so the state belongs to the process. */
static struct {
    bool is_ready;
    struct map entered;   /* address -> 1, in this run */
    struct vec calls;     /* struct call, the same in order of entry */
    struct map bases;     /* address of a function -> base of its file, once that is read */
    struct vec functions; /* struct function, of all files that were read */
} state;

struct call {
    const void *function;
    const uint8_t *after; /* the return address of the hook */
};

__attribute__((visibility("default"), noinline)) void
function_coverage_enter(void *function, void *caller) __asm__("__cyg_profile_func_enter");

void function_coverage_enter(void *function, void *)
{
    if (state.is_ready && map_find(&state.entered, (uintptr_t)function) == NULL) {
        map_put(&state.entered, (uintptr_t)function, 1);
        vec_append(&state.calls, &(struct call){function, __builtin_return_address(0)});
    }
}

void function_coverage_begin(void)
{
    if (!state.is_ready) {
        map_init(&state.entered);
        map_init(&state.bases);
        vec_init(&state.calls, sizeof(struct call), UINT32_MAX);
        vec_init(&state.functions, sizeof(struct function), UINT32_MAX);
        state.is_ready = true;
    }
    if (state.calls.count > 0) {
        map_clear(&state.entered);
        vec_clear(&state.calls);
    }
}

/* The target, or its slot in the offset table, of a call instruction that ends at `after`. 0: there
 * is no such instruction. */
static uintptr_t call_target(const uint8_t *after)
{
    int32_t word = 0;
    memcpy(&word, after - sizeof(word), sizeof(word));
#ifdef __x86_64__
    const bool is_call = after[-5] == 0xe8 || (after[-6] == 0xff && after[-5] == 0x15);
    return is_call ? (uintptr_t)after + (uintptr_t)(intptr_t)word : 0;
#elifdef __aarch64__
    const bool is_call = (uint32_t)word >> 26 == 0x25; /* bl, with a signed offset of 26 bits */
    const intptr_t words = ((word & 0x3ffffff) ^ 0x2000000) - 0x2000000;
    return is_call ? (uintptr_t)after - sizeof(word) + (uintptr_t)(words * 4) : 0;
#else
    return 0;
#endif
}

/* If the target is unknown, every function counts. */
static bool calls(const uint8_t *code, size_t size, uintptr_t target)
{
    for (size_t end = CALL_SIZE_MAX; end <= size && target != 0; end++) {
        if (call_target(code + end) == target) {
            return true;
        }
    }
    return target == 0;
}

struct file {
    const char *image;
    uintptr_t base;
    uintptr_t hook; /* see call_target */
};

/* Local functions follow the symbol of their source file, which distinguishes equal names. */
static void read_table(const struct file *file, const ElfW(Shdr) * table, const char *names)
{
    const ElfW(Sym) *symbols = (const ElfW(Sym) *)(const void *)(file->image + table->sh_offset);
    const char *source = "";
    for (uint64_t i = 0; i < table->sh_size / sizeof(*symbols); i++) {
        const ElfW(Sym) *symbol = &symbols[i];
        const char *name = names + symbol->st_name;
        const uintptr_t address = file->base + symbol->st_value;
        source = ELF64_ST_TYPE(symbol->st_info) == STT_FILE ? name : source;
        /* A name with a dot is a part or a copy that the compiler made. */
        if (ELF64_ST_TYPE(symbol->st_info) != STT_FUNC || symbol->st_size == 0 ||
            symbol->st_shndx == SHN_UNDEF || strchr(name, '.') != NULL ||
            map_find(&state.bases, address) != NULL ||
            !calls((const uint8_t *)address, symbol->st_size, file->hook)) {
            continue;
        }
        const bool has_source = ELF64_ST_BIND(symbol->st_info) == STB_LOCAL && *source != '\0';
        char text[1024];
        (void)snprintf(text, sizeof(text), has_source ? "%s (%s)" : "%s%.0s", name, source);
        struct function *function = vec_push(&state.functions);
        *function = (struct function){.address = address, .base = file->base};
        probe_name_make(PROBE_NAME_FUNCTION, text, function->name);
        map_put(&state.bases, address, file->base);
    }
}

/* A stripped file still names the functions that it exports. */
static void read_image(const struct file *file, size_t size)
{
    const ElfW(Ehdr) *header = (const ElfW(Ehdr) *)(const void *)file->image;
    if (size < sizeof(*header) || header->e_shoff + header->e_shnum * sizeof(ElfW(Shdr)) > size) {
        return;
    }
    const ElfW(Shdr) *sections = (const ElfW(Shdr) *)(const void *)(file->image + header->e_shoff);
    for (uint32_t i = header->e_shnum; i-- > 0;) {
        const ElfW(Shdr) *table = &sections[i];
        if ((table->sh_type == SHT_SYMTAB || table->sh_type == SHT_DYNSYM) &&
            table->sh_link < header->e_shnum) {
            read_table(file, table, file->image + sections[table->sh_link].sh_offset);
        }
    }
}

static void read_file(const struct link_map *object, const struct call *call)
{
    const char *path = object->l_name[0] == '\0' ? "/proc/self/exe" : object->l_name;
    const int descriptor = open(path, O_RDONLY | O_CLOEXEC);
    struct stat status;
    if (descriptor < 0) {
        return;
    }
    void *image = fstat(descriptor, &status) != 0
                      ? MAP_FAILED
                      : mmap(NULL, (size_t)status.st_size, PROT_READ, MAP_PRIVATE, descriptor, 0);
    if (image != MAP_FAILED) {
        read_image(&(struct file){image, object->l_addr, call_target(call->after)},
                   (size_t)status.st_size);
        (void)munmap(image, (size_t)status.st_size);
    }
    (void)close(descriptor);
}

/* The file is that of the calling code. An inlined function's own address may be in another. */
static uintptr_t base_of(const struct call *call)
{
    const uint64_t *known = map_find(&state.bases, (uintptr_t)call->after);
    Dl_info info;
    struct link_map *object = NULL;
    if (known != NULL) {
        return *known;
    }
    if (dladdr1(call->after, &info, (void **)&object, RTLD_DL_LINKMAP) == 0 || object == NULL) {
        return UINTPTR_MAX;
    }
    if (map_find(&state.bases, (uintptr_t)object) == NULL) {
        map_put(&state.bases, (uintptr_t)object, object->l_addr);
        read_file(object, call);
    }
    map_put(&state.bases, (uintptr_t)call->after, object->l_addr);
    return object->l_addr;
}

static int compare_probes(const void *left, const void *right)
{
    return strcmp(((const struct result_probe *)left)->name,
                  ((const struct result_probe *)right)->name);
}

/* Functions of the same name, in two files, share a probe. */
static void merge_equal_names(struct vec *probes)
{
    struct result_probe *items = probes->items;
    uint32_t count = 0;
    vec_sort(probes, compare_probes);
    for (uint32_t i = 0; i < probes->count; i++) {
        if (count > 0 && strcmp(items[count - 1].name, items[i].name) == 0) {
            items[count - 1].hits += items[i].hits;
        } else {
            items[count++] = items[i];
        }
    }
    probes->count = count;
}

void function_coverage_export(struct run_result *result)
{
    static_assert(PROBE_NAME_SIZE == RESULT_NAME_SIZE, "a name is copied whole");
    if (state.calls.count == 0) {
        return;
    }
    struct map files;
    map_init(&files);
    for (uint32_t i = 0; i < state.calls.count; i++) {
        map_put(&files, base_of(vec_at(&state.calls, i)), 1);
    }
    for (uint32_t i = 0; i < state.functions.count && result->probes.count < RESULT_PROBES_MAX;
         i++) {
        const struct function *function = vec_at(&state.functions, i);
        if (map_find(&files, function->base) != NULL) {
            struct result_probe *probe = vec_push(&result->probes);
            *probe =
                (struct result_probe){.hits = map_find(&state.entered, function->address) != NULL};
            memcpy(probe->name, function->name, sizeof(probe->name));
        }
    }
    map_release(&files);
    merge_equal_names(&result->probes);
}
