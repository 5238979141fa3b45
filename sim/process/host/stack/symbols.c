/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reading debug information can take a second, and many runs of a campaign crash in one place. Each
 * worker therefore remembers its results. */
#include "sim/process/host/stack/symbols.h"

#include "sim/base/arena.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/host/program/program.h"
#include "sim/process/host/stack/go_symbols.h"

#include <dwarf.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define TEXT_MAX    300 /* bytes; names of templates can be much longer */
#define NESTING_MAX 128 /* of namespaces, blocks and inlined calls */

struct known {
    uint32_t count;
    struct symbols_place places[];
};

static struct {
    bool is_initialized;
    struct arena arena;
    struct map texts;  /* hash -> const char * */
    struct map places; /* hash of a module's identity and an offset -> struct known * */
} cache;

static void init_cache(void)
{
    if (!cache.is_initialized) {
        arena_init(&cache.arena);
        map_init(&cache.texts);
        map_init(&cache.places);
        cache.is_initialized = true;
    }
}

const char *symbols_keep(const char *text)
{
    char escaped[PROGRAM_ESCAPED_SIZE(TEXT_MAX)];
    init_cache();
    program_escape(text, text != NULL ? strnlen(text, TEXT_MAX) : 0, escaped);
    const uint64_t *found = map_find(&cache.texts, hash_text(escaped));
    if (found != NULL) {
        return (const char *)(uintptr_t)*found;
    }
    const char *copy = arena_strdup(&cache.arena, escaped);
    map_put(&cache.texts, hash_text(escaped), (uintptr_t)copy);
    return copy;
}

/* A symbol may end in a version, as in pthread_kill@@GLIBC_2.34. */
const char *symbols_keep_symbol(const char *symbol)
{
    char *plain = strndup(symbol, strcspn(symbol, "@"));
    SHM_ASSERT(plain != NULL);
    char *readable = elfutils_demangle(plain);
    const char *kept = symbols_keep(readable != NULL ? readable : plain);
    free(readable);
    free(plain);
    return kept;
}

/* Without a size, a symbol may lie far before the address, as in a stripped file. */
static const char *find_symbol(Dwfl_Module *handle, uint64_t address, GElf_Off *offset)
{
    GElf_Sym symbol;
    const char *name =
        elfutils.dwfl_module_addrinfo(handle, address, offset, &symbol, NULL, NULL, NULL);
    return name != NULL && (*offset < symbol.st_size ||
                            (symbol.st_size == 0 && GELF_ST_TYPE(symbol.st_info) == STT_FUNC))
               ? symbols_keep_symbol(name)
               : "";
}

const char *symbols_find_variable(Dwfl_Module *handle, uint64_t address)
{
    GElf_Off offset = 0;
    char text[TEXT_MAX];
    const char *name = find_symbol(handle, address, &offset);
    if (name[0] == '\0' || offset == 0) {
        return name;
    }
    (void)snprintf(text, sizeof(text), "%.250s+0x%" PRIx64, name, offset);
    return symbols_keep(text);
}

/* --------------------------------------------------------------------------------------- DWARF */

/* Clang and Go write no index of addresses. */
static bool find_unit(Dwarf *dwarf, uint64_t address, Dwarf_Die *unit)
{
    Dwarf_Off next = 0;
    size_t header_size = 0;
    if (elfutils.dwarf_addrdie(dwarf, address, unit) != NULL) {
        return true;
    }
    for (Dwarf_Off at = 0;
         elfutils.dwarf_nextcu(dwarf, at, &next, &header_size, NULL, NULL, NULL) == 0; at = next) {
        if (elfutils.dwarf_offdie(dwarf, at + header_size, unit) != NULL &&
            elfutils.dwarf_haspc(unit, address) > 0) {
            return true;
        }
    }
    return false;
}

static bool may_hold_functions(int tag)
{
    return tag == DW_TAG_namespace || tag == DW_TAG_module || tag == DW_TAG_class_type ||
           tag == DW_TAG_structure_type;
}

/* Lists the functions that contain the address, the outermost first. */
static uint32_t find_functions(Dwarf_Die *unit, uint64_t address,
                               Dwarf_Die functions[SYMBOLS_DEPTH_MAX])
{
    Dwarf_Die path[NESTING_MAX];
    uint32_t count = 0;
    uint32_t depth = elfutils.dwarf_child(unit, &path[0]) == 0 ? 1 : 0;
    while (depth > 0 && count < SYMBOLS_DEPTH_MAX) {
        Dwarf_Die own = path[depth - 1];
        const int tag = elfutils.dwarf_tag(&own);
        const bool is_function = tag == DW_TAG_subprogram || tag == DW_TAG_inlined_subroutine;
        const bool contains =
            (is_function || tag == DW_TAG_lexical_block) && elfutils.dwarf_haspc(&own, address) > 0;
        if (contains && is_function) {
            functions[count++] = own;
        }
        if (contains) { /* only its children remain to be searched */
            depth = 0;
        } else if (elfutils.dwarf_siblingof(&own, &path[depth - 1]) != 0) {
            depth--;
        }
        if ((contains || may_hold_functions(tag)) && depth < NESTING_MAX &&
            elfutils.dwarf_child(&own, &path[depth]) == 0) {
            depth++;
        }
    }
    return count;
}

static const char *text_of_attribute(Dwarf_Die *entry, unsigned int name)
{
    Dwarf_Attribute attribute;
    return elfutils.dwarf_formstring(elfutils.dwarf_attr_integrate(entry, name, &attribute));
}

static Dwarf_Word number_of_attribute(Dwarf_Die *entry, unsigned int name)
{
    Dwarf_Attribute attribute;
    Dwarf_Word number = 0;
    (void)elfutils.dwarf_formudata(elfutils.dwarf_attr_integrate(entry, name, &attribute), &number);
    return number;
}

/* A mangled name includes the class and the namespace. */
static const char *name_of(Dwarf_Die *function)
{
    const char *linked = text_of_attribute(function, DW_AT_linkage_name);
    return linked != NULL && strncmp(linked, "_Z", 2) == 0
               ? symbols_keep_symbol(linked)
               : symbols_keep(text_of_attribute(function, DW_AT_name));
}

/* The attribute may be inherited from another unit, which has other numbers for its files. */
struct symbols_place symbols_declaration(Dwarf_Die *function)
{
    Dwarf_Attribute attribute;
    Dwarf_Die unit;
    Dwarf_Files *files = NULL;
    const bool has_file =
        elfutils.dwarf_attr_integrate(function, DW_AT_decl_file, &attribute) != NULL &&
        elfutils.dwarf_cu_die(attribute.cu, &unit, NULL, NULL, NULL, NULL, NULL, NULL) != NULL &&
        elfutils.dwarf_getsrcfiles(&unit, &files, NULL) == 0;
    const Dwarf_Word index = number_of_attribute(function, DW_AT_decl_file);
    const char *file = has_file ? elfutils.dwarf_filesrc(files, index, NULL, NULL) : NULL;
    const char *directory =
        file != NULL && file[0] != '/' ? text_of_attribute(&unit, DW_AT_comp_dir) : NULL;
    char path[TEXT_MAX + 1];
    if (directory != NULL && directory[0] == '/') {
        (void)snprintf(path, sizeof(path), "%.150s/%.149s", directory, file);
        file = path;
    }
    return (struct symbols_place){name_of(function), symbols_keep(file),
                                  (uint32_t)number_of_attribute(function, DW_AT_decl_line)};
}

static struct symbols_place call_site_of(Dwarf_Die *unit, Dwarf_Die *inlined)
{
    Dwarf_Files *files = NULL;
    const char *file = elfutils.dwarf_getsrcfiles(unit, &files, NULL) == 0
                           ? elfutils.dwarf_filesrc(
                                 files, number_of_attribute(inlined, DW_AT_call_file), NULL, NULL)
                           : NULL;
    return (struct symbols_place){"", symbols_keep(file),
                                  (uint32_t)number_of_attribute(inlined, DW_AT_call_line)};
}

static uint32_t find_in_dwarf(Dwfl_Module *handle, uint64_t address, struct symbols_place *places)
{
    Dwarf_Addr bias = 0;
    Dwarf *dwarf = elfutils.dwfl_module_getdwarf(handle, &bias);
    Dwarf_Die unit;
    Dwarf_Die functions[SYMBOLS_DEPTH_MAX];
    int number = 0;
    if (dwarf == NULL || !find_unit(dwarf, address - bias, &unit)) {
        return 1;
    }
    Dwarf_Line *line = elfutils.dwarf_getsrc_die(&unit, address - bias);
    if (line != NULL && elfutils.dwarf_lineno(line, &number) == 0) {
        places[0].file = symbols_keep(elfutils.dwarf_linesrc(line, NULL, NULL));
        places[0].line = (uint32_t)number;
    }
    const uint32_t count = find_functions(&unit, address - bias, functions);
    for (uint32_t i = 0; i < count; i++) {
        if (i > 0) {
            places[i] = call_site_of(&unit, &functions[count - i]);
        }
        places[i].function = name_of(&functions[count - 1 - i]);
    }
    return count > 0 ? count : 1;
}

static uint32_t look_up(const struct module *module, Dwfl_Module *handle, uint64_t address,
                        struct symbols_place *places)
{
    GElf_Off offset = 0;
    struct go_symbol go;
    places[0] = (struct symbols_place){"", "", 0};
    const uint32_t count = find_in_dwarf(handle, address, places);
    struct symbols_place *outermost = &places[count - 1];
    const char *symbol = find_symbol(handle, address, &offset);
    if (outermost->function[0] == '\0' ||
        (strstr(symbol, "::") != NULL && strstr(outermost->function, "::") == NULL)) {
        outermost->function = symbol;
    }
    if (outermost->function[0] == '\0' &&
        go_symbols_find(module->data, module->size, address - module->bias, &go)) {
        *outermost =
            (struct symbols_place){symbols_keep(go.function), symbols_keep(go.file), go.line};
    }
    return count;
}

uint32_t symbols_find(const struct module *module, Dwfl_Module *handle, uint64_t address,
                      struct symbols_place places[SYMBOLS_DEPTH_MAX])
{
    init_cache();
    const uint64_t key = hash_mix(module->identity, address - module->bias);
    const uint64_t *found = module->identity != 0 ? map_find(&cache.places, key) : NULL;
    if (found != NULL) {
        const struct known *known = (const struct known *)(uintptr_t)*found;
        memcpy(places, known->places, known->count * sizeof(*places));
        return known->count;
    }
    const uint32_t count = look_up(module, handle, address, places);
    if (module->identity != 0) {
        struct known *known = arena_alloc(&cache.arena, sizeof(*known) + count * sizeof(*places));
        known->count = count;
        memcpy(known->places, places, count * sizeof(*places));
        map_put(&cache.places, key, (uintptr_t)known);
    }
    return count;
}
