/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * glibc and musl both publish a struct r_debug through the program's DT_DEBUG. The program may have
 * corrupted it, so every loop has a limit. */
#include "sim/process/debug/objects.h"

#include "sim/base/host_view.h"
#include "sim/process/host/paths.h"

#include <limits.h>
#include <link.h>
#include <unistd.h>

#define OBJECTS_MAX 4096
#define VDSO_NAME   "linux-vdso.so.1"
#define MUSL_VDSO   "linux-gate.so.1"

/* The public part of a struct link_map, and its address. */
struct object {
    struct {
        uint64_t base;
        uint64_t name;
        uint64_t dynamic;
        uint64_t next;
    } map;
    uint64_t address;
    uint32_t number; /* 1 is the program */
    char path[PATH_MAX];
};

static const struct shm_process *process_in(const struct tracee *tracee)
{
    return &tracee->threads.shm->process[tracee->threads.process];
}

size_t objects_read_vector(const struct tracee *tracee, Elf64_auxv_t vector[OBJECTS_VECTOR_MAX])
{
    const size_t count = tracee_read(tracee, process_in(tracee)->auxiliary_vector, vector,
                                     OBJECTS_VECTOR_MAX * sizeof(*vector)) /
                         sizeof(*vector);
    size_t kept = 0;
    for (size_t i = 0; i < count && (kept == 0 || vector[kept - 1].a_type != AT_NULL); i++) {
        vector[kept] = vector[i];
        kept += vector[i].a_type != AT_SYSINFO_EHDR ? 1 : 0;
    }
    return kept * sizeof(*vector);
}

static uint64_t auxiliary_value(const struct tracee *tracee, uint64_t type)
{
    Elf64_auxv_t vector[OBJECTS_VECTOR_MAX];
    const size_t count = objects_read_vector(tracee, vector) / sizeof(*vector);
    for (size_t i = 0; i < count; i++) {
        if (vector[i].a_type == type) {
            return vector[i].a_un.a_val;
        }
    }
    return 0;
}

/* Finds a segment of the program, or of a library if `object` is one. */
static bool find_segment(const struct tracee *tracee, const struct object *object, uint32_t type,
                         Elf64_Phdr *segment)
{
    uint64_t table = auxiliary_value(tracee, AT_PHDR);
    uint64_t count = auxiliary_value(tracee, AT_PHNUM);
    if (object != NULL && object->number > 1) {
        Elf64_Ehdr header = {.e_phnum = 0};
        (void)tracee_read(tracee, object->map.base, &header, sizeof(header));
        table = object->map.base + header.e_phoff;
        count = header.e_phnum;
    }
    for (uint64_t i = 0; i < count && i < PROGRAM_SEGMENTS; i++) {
        if (tracee_read(tracee, table + i * sizeof(*segment), segment, sizeof(*segment)) ==
                sizeof(*segment) &&
            segment->p_type == type) {
            return true;
        }
    }
    return false;
}

/* The address of the struct r_debug, or 0. */
static uint64_t find_list(const struct tracee *tracee)
{
    Elf64_Phdr table;
    Elf64_Phdr dynamic;
    if (!find_segment(tracee, NULL, PT_PHDR, &table) ||
        !find_segment(tracee, NULL, PT_DYNAMIC, &dynamic)) {
        return 0;
    }
    const uint64_t start = auxiliary_value(tracee, AT_PHDR) - table.p_vaddr + dynamic.p_vaddr;
    for (uint64_t i = 0; i < dynamic.p_memsz / sizeof(Elf64_Dyn) && i < OBJECTS_MAX; i++) {
        const uint64_t entry = start + i * sizeof(Elf64_Dyn);
        if (tracee_read_word(tracee, entry) == DT_DEBUG) {
            return tracee_read_word(tracee, entry + offsetof(Elf64_Dyn, d_un));
        }
    }
    return 0;
}

static uint64_t find_first_map(const struct tracee *tracee)
{
    return tracee_read_word(tracee, find_list(tracee) + offsetof(struct r_debug, r_map));
}

/* Advances to the next object. `number` is 0 before the first call. */
static bool next_object(const struct tracee *tracee, struct object *object)
{
    object->address = object->number++ == 0 ? find_first_map(tracee) : object->map.next;
    if (object->number > OBJECTS_MAX || tracee_read(tracee, object->address, &object->map,
                                                    sizeof(object->map)) != sizeof(object->map)) {
        return false;
    }
    object->path[tracee_read(tracee, object->map.name, object->path, PATH_MAX - 1)] = '\0';
    paths_to_host(tracee->threads.shm, object->path, object->path);
    return true;
}

void objects_add_xml(struct text *xml, const char *string)
{
    for (; *string != '\0'; string++) {
        const uint8_t byte = (uint8_t)*string;
        if (strchr("<>&\"", byte) != NULL) {
            text_printf(xml, "&#%u;", byte);
        } else {
            text_add_bytes(xml, byte < ' ' || byte > '~' ? "?" : string, 1);
        }
    }
}

bool objects_are_local(const struct tracee *tracee)
{
    return !tracee->threads.shm->has_image && !host_view_is_rooted();
}

void objects_add_name(const struct tracee *tracee, const char *path, struct text *name)
{
    const bool is_on_host = path[0] == '/' && access(path, R_OK) == 0;
    text_add(name, objects_are_local(tracee) && !is_on_host ? "target:" : "");
    text_add(name, path);
}

static void add_library(const struct tracee *tracee, const struct object *object, uint64_t list,
                        struct text *xml)
{
    struct text name;
    text_init(&name);
    objects_add_name(tracee, object->path, &name);
    text_add(xml, "<library name=\"");
    objects_add_xml(xml, text_of(&name));
    text_release(&name);
    text_printf(xml, "\" lm=\"0x%llx\" l_addr=\"0x%llx\" l_ld=\"0x%llx\" lmid=\"0x%llx\"/>",
                (unsigned long long)object->address, (unsigned long long)object->map.base,
                (unsigned long long)object->map.dynamic, (unsigned long long)list);
}

void objects_list(const struct tracee *tracee, struct text *xml)
{
    static const struct object kernel = {.address = 1, .path = OBJECTS_KERNEL};
    struct object object = {.number = 0};
    const uint64_t list = find_list(tracee);
    const uint64_t first = find_first_map(tracee);
    text_add(xml, "<library-list-svr4 version=\"1.0\"");
    if (first != 0) {
        text_printf(xml, " main-lm=\"0x%llx\"", (unsigned long long)first);
    }
    text_add(xml, ">");
    while (next_object(tracee, &object)) {
        if (object.number > 1 && object.path[0] != '\0' && strcmp(object.path, VDSO_NAME) != 0 &&
            strcmp(object.path, MUSL_VDSO) != 0) {
            add_library(tracee, &object, list, xml);
        }
    }
    /* gdb adds the dynamic linker by itself only to an empty list. */
    if (first != 0 || auxiliary_value(tracee, AT_BASE) == 0) {
        add_library(tracee, &kernel, list, xml);
    }
    text_add(xml, "</library-list-svr4>");
}

/* The dynamic linker is needed before it has listed itself. */
static bool is_linker(const struct tracee *tracee, const char *path)
{
    char name[PATH_MAX];
    Elf64_Phdr table;
    Elf64_Phdr segment;
    if (!find_segment(tracee, NULL, PT_PHDR, &table) ||
        !find_segment(tracee, NULL, PT_INTERP, &segment)) {
        return false;
    }
    const uint64_t address = auxiliary_value(tracee, AT_PHDR) - table.p_vaddr + segment.p_vaddr;
    name[tracee_read(tracee, address, name, sizeof(name) - 1)] = '\0';
    return strcmp(name, path) == 0;
}

uint64_t objects_find(const struct tracee *tracee, const char *path)
{
    struct object object = {.number = 0};
    if (strcmp(path, process_in(tracee)->program) == 0) {
        return auxiliary_value(tracee, AT_ENTRY);
    }
    if (is_linker(tracee, path)) {
        return auxiliary_value(tracee, AT_BASE);
    }
    while (next_object(tracee, &object)) {
        if (object.number > 1 && strcmp(object.path, path) == 0) {
            return object.map.dynamic;
        }
    }
    return 0;
}

/* Objects with TLS are numbered in their order of loading. The entries in a thread's table of
 * blocks have two words in glibc and one in musl. */
uint64_t objects_find_tls(const struct tracee *tracee, const struct debug_registers *registers,
                          uint64_t link_map)
{
    struct object object = {.number = 0};
    Elf64_Phdr segment;
    uint64_t count = 0;
    uint64_t module = link_map == 0 ? 1 : 0; /* a static program has no link map */
    bool is_musl = false;
    while (next_object(tracee, &object)) {
        count += find_segment(tracee, &object, PT_TLS, &segment) ? 1 : 0;
        module = object.address == link_map ? count : module;
        is_musl = is_musl || strstr(object.path, "/ld-musl-") != NULL;
    }
    const uint64_t table = tracee_read_word(tracee, debug_locate_tls(registers, is_musl));
    const uint64_t block =
        tracee_read_word(tracee, table + module * sizeof(uint64_t) * (is_musl ? 1 : 2));
    return module == 0 || block == UINT64_MAX ? 0 : block;
}
