/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The Linux Standard Base describes .eh_frame. Go's tables are pcHeader, functab, _func and
 * moduledata in its package runtime. */
#include "sim/process/shm/shm_functions.h"

#include <string.h>

#define EH_HEADER     0x1b01      /* version 1, and a relative pointer of 32 bits to .eh_frame */
#define GO_MAGIC      0xfffffff0U /* its lowest 4 bits give the version */
#define GO_SIZES      0x08000000U /* of a pointer, and of the shortest instruction, */
#define GO_SIZES_MASK 0xfffaffffU /* which has 1 or 4 bytes */
#define GO_BUILD_INFO "\xff Go buildinf:"

#define LINKER_CODE_MAX  512 /* bytes */
#define DATA_LIBRARY_MIN (1 << 20)

enum go_version {
    GO_1_18 = 0,
    GO_1_20 = 1,
    GO_1_16 = 10,
    GO_1_2 = 11,
};

/* Offsets in pcHeader and in moduledata. */
enum {
    GO_COUNT = 8,
    GO_NAMES = 32,
    GO_ROWS = 64,
    GO_1_16_NAMES = 24,
    GO_1_16_ROWS = 56,
    GO_1_2_ROWS = 16, /* the rows themselves */
    MODULE_NAMES = 8,
    MODULE_TEXT = 176,
};

/* Bytes outside the span read as 0. */
static uint32_t read32(struct shm_span span, uint64_t offset)
{
    uint32_t value = 0;
    if (offset < span.size && span.size - offset >= sizeof(value)) {
        memcpy(&value, span.data + offset, sizeof(value));
    }
    return value;
}

static uint64_t read64(struct shm_span span, uint64_t offset)
{
    return read32(span, offset) | (uint64_t)read32(span, offset + 4) << 32;
}

static uint64_t read_relative(struct shm_span span, uint64_t offset)
{
    return span.address + offset + (uint64_t)(int64_t)(int32_t)read32(span, offset);
}

static struct shm_span skip(struct shm_span span, uint64_t size)
{
    return size < span.size
               ? (struct shm_span){span.data + size, span.address + size, span.size - size}
               : (struct shm_span){0};
}

static const char *read_text(struct shm_span span, uint64_t offset)
{
    const struct shm_span rest = skip(span, offset);
    return rest.size > 0 && memchr(rest.data, '\0', rest.size) != NULL ? (const char *)rest.data
                                                                       : "";
}

/* ------------------------------------------------------------------------------------ segments */

/* Empty unless the segment is loaded, and has the flags. */
static struct shm_span segment_at(const struct shm_functions *list, uint32_t index, uint32_t flags)
{
    const Elf64_Phdr *own = &list->segments[index];
    const size_t size = list->file_size;
    if (own->p_type != PT_LOAD || (own->p_flags & flags) != flags ||
        (size != 0 && (own->p_offset > size || own->p_filesz > size - own->p_offset))) {
        return (struct shm_span){0};
    }
    const uintptr_t data =
        size != 0 ? (uintptr_t)list->elf + own->p_offset : list->bias + own->p_vaddr;
    return (struct shm_span){(const uint8_t *)data, own->p_vaddr, own->p_filesz};
}

static struct shm_span span_at(const struct shm_functions *list, uint64_t address, uint32_t flags)
{
    struct shm_span found = {0};
    for (uint32_t i = 0; i < list->segment_count && found.size == 0; i++) {
        const struct shm_span segment = segment_at(list, i, flags);
        found = skip(segment, address - segment.address);
    }
    return found;
}

static struct shm_span span_of_type(const struct shm_functions *list, uint32_t type)
{
    for (uint32_t i = 0; i < list->segment_count; i++) {
        if (list->segments[i].p_type == type) {
            return span_at(list, list->segments[i].p_vaddr, PF_R);
        }
    }
    return (struct shm_span){0};
}

struct search {
    uint32_t flags;     /* of the segments */
    uint32_t alignment; /* a power of 2 */
    bool (*matches)(const struct shm_functions *list, struct shm_span at, uint64_t value);
    uint64_t value;
    uint32_t ones; /* bits that the first word of a match has. They speed up long searches. */
};

/* Searches the last segment first, because the tables follow the code. */
static struct shm_span find(const struct shm_functions *list, struct search search)
{
    for (uint32_t i = list->segment_count; i-- > 0;) {
        const struct shm_span segment = segment_at(list, i, search.flags);
        for (uint64_t at = -segment.address & (search.alignment - 1); at < segment.size;
             at += search.alignment) {
            if ((read32(segment, at) & search.ones) == search.ones &&
                search.matches(list, skip(segment, at), search.value)) {
                return skip(segment, at);
            }
        }
    }
    return (struct shm_span){0};
}

/* ----------------------------------------------------------------------------------- .eh_frame */

/* A CIE of version 1 with the augmentation "zR", and then an FDE that refers to it. */
static bool starts_frames(const struct shm_functions *, struct shm_span at, uint64_t)
{
    return read64(at, 4) == UINT64_C(0x00527a0100000000) &&
           read32(at, (uint64_t)read32(at, 0) + 8) == read32(at, 0) + 8;
}

/* A library of tables, such as libicudata, has megabytes of data and only the linker's code. */
static bool is_data_library(const struct shm_functions *list)
{
    uint64_t code_size = 0;
    uint64_t size = 0;
    for (uint32_t i = 0; i < list->segment_count; i++) {
        code_size += segment_at(list, i, PF_X).size;
        size += segment_at(list, i, PF_R).size;
    }
    return code_size <= LINKER_CODE_MAX && size >= DATA_LIBRARY_MIN;
}

/* GCC links static programs, and musl-gcc all programs, without .eh_frame_hdr. */
static struct shm_span find_frames(const struct shm_functions *list)
{
    const struct shm_span header = span_of_type(list, PT_GNU_EH_FRAME);
    if ((read32(header, 0) & 0xffff) == EH_HEADER) {
        return span_at(list, read_relative(header, 4), PF_R);
    }
    return list->go.size == 0 && !is_data_library(list)
               ? find(list, (struct search){PF_R, 4, starts_frames, .ones = 0})
               : (struct shm_span){0};
}

/* Compilers write relative addresses of 32 bits. The caller rejects what other formats give. */
static bool next_frame(struct shm_functions *list, struct shm_function *function)
{
    while (read32(list->frames, 0) != 0) {
        const struct shm_span entry = list->frames;
        list->frames = skip(entry, (uint64_t)read32(entry, 0) + 4);
        if (read32(entry, 4) != 0) {
            *function = (struct shm_function){read_relative(entry, 8), read32(entry, 12), NULL};
            return true;
        }
    }
    return false;
}

/* ------------------------------------------------------------------------------------------ Go */

static bool is_build_info(const struct shm_functions *, struct shm_span at, uint64_t)
{
    return at.size >= strlen(GO_BUILD_INFO) &&
           memcmp(at.data, GO_BUILD_INFO, strlen(GO_BUILD_INFO)) == 0;
}

static uint32_t go_version_of(struct shm_span table)
{
    return read32(table, 0) - GO_MAGIC;
}

static uint64_t go_rows_of(struct shm_span table)
{
    const uint32_t version = go_version_of(table);
    return version == GO_1_2 ? GO_1_2_ROWS
                             : read64(table, version == GO_1_16 ? GO_1_16_ROWS : GO_ROWS);
}

/* Before Go 1.18, a row has an address, which only the files at fixed addresses contain. */
static bool is_go_table(const struct shm_functions *list, struct shm_span at, uint64_t)
{
    const uint32_t version = go_version_of(at);
    const uint64_t rows = go_rows_of(at);
    if ((read32(at, 4) & GO_SIZES_MASK) != GO_SIZES || read64(at, GO_COUNT) >= at.size / 8 ||
        rows >= at.size) {
        return false;
    }
    if (version == GO_1_2 || version == GO_1_16) {
        return ((const Elf64_Ehdr *)(const void *)list->elf)->e_type == ET_EXEC &&
               span_at(list, read64(at, rows), PF_X).size > 0;
    }
    return version <= GO_1_20 && read64(at, GO_NAMES) != 0 && read64(at, GO_NAMES) < rows;
}

static bool is_module(const struct shm_functions *list, struct shm_span at, uint64_t table)
{
    const uint64_t pointer = read64(at, 0);
    return (pointer == table || pointer == table + list->bias) &&
           read64(at, MODULE_NAMES) == pointer + read64(list->go, GO_NAMES);
}

static bool is_relocation_to(const struct shm_functions *list, struct shm_span at, uint64_t target)
{
    return read64(at, offsetof(Elf64_Rela, r_addend)) == target &&
           read64(at, offsetof(Elf64_Rela, r_info)) <= UINT16_MAX &&
           span_at(list, read64(at, 0), PF_W).size > 0;
}

static bool is_relocation_of(const struct shm_functions *list, struct shm_span at, uint64_t place)
{
    return read64(at, 0) == place &&
           span_at(list, read64(at, offsetof(Elf64_Rela, r_addend)), PF_X).size > 0;
}

/* Some linkers store the pointers of moduledata only in relocations. */
static uint64_t find_go_text(const struct shm_functions *list)
{
    const uint64_t table = list->go.address;
    const struct shm_span module = find(list, (struct search){PF_W, 8, is_module, .value = table});
    if (module.size > 0) {
        return read64(module, MODULE_TEXT) - (read64(module, 0) - table);
    }
    const uint64_t place =
        read64(find(list, (struct search){PF_R, 8, is_relocation_to, .value = table}), 0);
    return read64(
        find(list, (struct search){PF_R, 8, is_relocation_of, .value = place + MODULE_TEXT}),
        offsetof(Elf64_Rela, r_addend));
}

static struct shm_function read_old_go(struct shm_span table, uint64_t index)
{
    const bool is_oldest = go_version_of(table) == GO_1_2;
    const uint64_t row = go_rows_of(table) + 16 * index;
    const uint64_t details = (is_oldest ? 0 : go_rows_of(table)) + read64(table, row + 8);
    const uint64_t names = is_oldest ? 0 : read64(table, GO_1_16_NAMES);
    return (struct shm_function){read64(table, row), read64(table, row + 16) - read64(table, row),
                                 read_text(table, names + read32(table, details + 8))};
}

static struct shm_function read_go(struct shm_span table, uint64_t text, uint64_t index)
{
    const uint64_t row = go_rows_of(table) + 8 * index;
    const uint64_t details = go_rows_of(table) + read32(table, row + 4);
    return (struct shm_function){
        text + read32(table, row), read32(table, row + 8) - read32(table, row),
        read_text(table, read64(table, GO_NAMES) + read32(table, details + 4))};
}

static bool next_of_go(struct shm_functions *list, struct shm_function *function)
{
    const bool is_old = go_version_of(list->go) > GO_1_20;
    if (list->go_next >= read64(list->go, GO_COUNT) || (!is_old && list->go_text == 0)) {
        return false;
    }
    const uint64_t index = list->go_next++;
    *function = is_old ? read_old_go(list->go, index) : read_go(list->go, list->go_text, index);
    return true;
}

bool shm_functions_is_go_library(const char *go_name)
{
    static const char roots[] =
        " archive bufio bytes cmp compress container context crypto database debug embed encoding"
        " errors expvar flag fmt go hash html image index internal io iter log maps math mime net"
        " os path plugin reflect regexp runtime slices sort strconv strings structs sync syscall"
        " testing text time type unicode unique vendor weak ";
    char root[16] = " ";
    const size_t length = strcspn(go_name, "./:");
    if (go_name[length] == '\0') { /* assembly code of the runtime has no package */
        return true;
    }
    /* The path of a module may begin with such a word, as in go.uber.org/zap. */
    const bool is_domain = go_name[length] == '.' && go_name[strcspn(go_name, "/([")] == '/';
    if (length + 3 > sizeof(root) || (is_domain && strncmp(go_name, "type.", 5) != 0)) {
        return false;
    }
    memcpy(root + 1, go_name, length);
    root[length + 1] = ' ';
    return strstr(roots, root) != NULL;
}

/* ------------------------------------------------------------------------------------ interface */

static bool open_list(struct shm_functions *list, const void *elf, size_t file_size)
{
    const Elf64_Ehdr *header = elf;
    const size_t size = file_size != 0 ? file_size : 4096; /* an image has its first page */
    *list = (struct shm_functions){.elf = elf, .file_size = file_size};
    if (size < sizeof(*header) || memcmp(header->e_ident, ELFMAG, SELFMAG) != 0 ||
        header->e_ident[EI_CLASS] != ELFCLASS64 || header->e_phoff % 8 != 0 ||
        header->e_phoff > size || header->e_phnum > (size - header->e_phoff) / sizeof(Elf64_Phdr)) {
        return false;
    }
    list->segments = (const void *)(list->elf + header->e_phoff);
    list->segment_count = header->e_phnum;
    for (uint32_t i = list->segment_count; file_size == 0 && i-- > 0;) {
        const Elf64_Phdr *own = &list->segments[i];
        list->bias =
            own->p_type == PT_LOAD ? (uintptr_t)elf + own->p_offset - own->p_vaddr : list->bias;
    }
    if (find(list, (struct search){PF_W, 16, is_build_info, .ones = 0xff}).size > 0) {
        list->go = find(list, (struct search){PF_R, 8, is_go_table, .ones = GO_MAGIC});
        list->go_text = go_version_of(list->go) <= GO_1_20 ? find_go_text(list) : 0;
    }
    list->frames = find_frames(list);
    return true;
}

bool shm_functions_of_file(struct shm_functions *list, const void *data, size_t size)
{
    *list = (struct shm_functions){0};
    return size != 0 && open_list(list, data, size);
}

bool shm_functions_of_image(struct shm_functions *list, const void *header)
{
    return open_list(list, header, 0);
}

bool shm_functions_next(struct shm_functions *list, struct shm_function *function)
{
    while (next_frame(list, function) || next_of_go(list, function)) {
        if (function->size > 0 && span_at(list, function->address, PF_X).size >= function->size) {
            return true;
        }
    }
    return false;
}

/* ----------------------------------------------------------------------------- dynamic section */

/* 0: the file has no such entry. */
static uint64_t dynamic_value(const struct shm_functions *list, uint64_t tag)
{
    for (struct shm_span at = span_of_type(list, PT_DYNAMIC); read64(at, 0) != DT_NULL;
         at = skip(at, sizeof(Elf64_Dyn))) {
        if (read64(at, 0) == tag) {
            return read64(at, 8);
        }
    }
    return 0;
}

/* glibc's dynamic linker may have added the bias to the address. */
static struct shm_span dynamic_table(const struct shm_functions *list, uint64_t tag)
{
    const uint64_t address = dynamic_value(list, tag);
    return address != 0
               ? span_at(list, address >= list->bias ? address - list->bias : address, PF_R)
               : (struct shm_span){0};
}

/* A table of strings begins with an empty one. */
const char *shm_functions_soname(const struct shm_functions *list)
{
    return read_text(dynamic_table(list, DT_STRTAB), dynamic_value(list, DT_SONAME));
}

static bool fills_slot(uint32_t type)
{
    return type == R_X86_64_GLOB_DAT || type == R_X86_64_JUMP_SLOT || type == R_AARCH64_GLOB_DAT ||
           type == R_AARCH64_JUMP_SLOT;
}

void shm_functions_visit_imports(const struct shm_functions *list, shm_import_visitor *visitor,
                                 const void *context)
{
    const struct shm_span symbols = dynamic_table(list, DT_SYMTAB);
    const struct shm_span names = dynamic_table(list, DT_STRTAB);
    for (int is_plt = 0; is_plt <= 1; is_plt++) {
        const struct shm_span table = dynamic_table(list, is_plt ? DT_JMPREL : DT_RELA);
        const uint64_t size = dynamic_value(list, is_plt ? DT_PLTRELSZ : DT_RELASZ);
        const uint64_t nameless = is_plt ? 0 : dynamic_value(list, DT_RELACOUNT);
        for (uint64_t at = nameless * sizeof(Elf64_Rela); at < size && at < table.size;
             at += sizeof(Elf64_Rela)) {
            const uint64_t info = read64(table, at + offsetof(Elf64_Rela, r_info));
            const struct shm_span symbol = skip(symbols, ELF64_R_SYM(info) * sizeof(Elf64_Sym));
            if (fills_slot(ELF64_R_TYPE(info)) &&
                (uint16_t)read32(symbol, offsetof(Elf64_Sym, st_shndx)) == SHN_UNDEF) {
                visitor(context, read64(table, at), read_text(names, read32(symbol, 0)));
            }
        }
    }
}
