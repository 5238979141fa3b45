/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The structs follow pcHeader, functab and _func in Go's package runtime. */
#include "sim/process/host/stack/go_symbols.h"

#include <elf.h>
#include <string.h>

#define MAGIC_1_18 0xfffffff0U
#define MAGIC_1_20 0xfffffff1U

struct bytes {
    const char *data;
    uint64_t size;
};

/* The last five members are offsets from its start. */
struct header {
    uint32_t magic;
    uint8_t padding[2];
    uint8_t quantum; /* the smallest size of an instruction */
    uint8_t pointer_size;
    uint64_t function_count;
    uint64_t file_count;
    uint64_t text; /* the address of the first function; 0: that of the section .text */
    uint64_t names;
    uint64_t units;
    uint64_t files;
    uint64_t values;
    uint64_t functions;
};

struct function {
    uint32_t entry;
    uint32_t name;
    uint32_t unused[3];
    uint32_t files;
    uint32_t lines;
    uint32_t data_count;
    uint32_t unit;
};

/* Bytes outside the range read as 0. */
static void read_at(struct bytes bytes, uint64_t offset, void *out, size_t size)
{
    memset(out, 0, size);
    if (offset <= bytes.size && size <= bytes.size - offset) {
        memcpy(out, bytes.data + offset, size);
    }
}

static uint32_t word_at(struct bytes bytes, uint64_t offset)
{
    uint32_t word = 0;
    read_at(bytes, offset, &word, sizeof(word));
    return word;
}

static const char *text_at(struct bytes bytes, uint64_t offset)
{
    return offset < bytes.size && memchr(bytes.data + offset, '\0', bytes.size - offset) != NULL
               ? bytes.data + offset
               : "";
}

/* A zeroed header if there is none. The name of a section may have a prefix, such as .data.rel.ro.
 */
static Elf64_Shdr find_section(struct bytes file, const char *suffix)
{
    Elf64_Ehdr header;
    Elf64_Shdr names;
    Elf64_Shdr section;
    read_at(file, 0, &header, sizeof(header));
    read_at(file, header.e_shoff + header.e_shstrndx * sizeof(names), &names, sizeof(names));
    for (uint32_t i = 0; i < header.e_shnum; i++) {
        read_at(file, header.e_shoff + i * sizeof(section), &section, sizeof(section));
        const char *name = text_at(file, names.sh_offset + section.sh_name);
        if (strlen(name) >= strlen(suffix) &&
            strcmp(name + strlen(name) - strlen(suffix), suffix) == 0 &&
            section.sh_offset <= file.size && section.sh_size <= file.size - section.sh_offset) {
            return section;
        }
    }
    return (Elf64_Shdr){0};
}

static uint32_t read_varint(struct bytes bytes, uint64_t *offset)
{
    uint32_t value = 0;
    uint8_t byte = 0x80;
    for (uint32_t shift = 0; shift < 32 && (byte & 0x80) != 0; shift += 7) {
        read_at(bytes, (*offset)++, &byte, 1);
        value |= (uint32_t)(byte & 0x7f) << shift;
    }
    return value;
}

/* A list has pairs of a change of the value and a length of code. UINT32_MAX: it ends earlier. */
static uint32_t find_value(struct bytes table, const struct header *header, uint32_t list,
                           uint64_t code_offset)
{
    uint64_t at = header->values + list;
    uint32_t value = UINT32_MAX;
    for (uint64_t end = 0; end <= code_offset;) {
        const uint32_t change = read_varint(table, &at);
        const uint64_t length = (uint64_t)read_varint(table, &at) * header->quantum;
        if (list == 0 || length == 0 || (change == 0 && end > 0)) {
            return UINT32_MAX;
        }
        value += (change & 1) != 0 ? ~(change >> 1) : change >> 1;
        end += length;
    }
    return value;
}

bool go_symbols_find(const char *data, size_t size, uint64_t address, struct go_symbol *symbol)
{
    const struct bytes file = {data, size};
    const Elf64_Shdr section = find_section(file, ".gopclntab");
    const struct bytes table = {data + section.sh_offset, section.sh_size};
    struct header header;
    struct function function;
    read_at(table, 0, &header, sizeof(header));
    const uint64_t offset =
        address - (header.text != 0 ? header.text : find_section(file, ".text").sh_addr);
    uint64_t low = 0;
    uint64_t high = header.function_count; /* each has an entry and an offset, and an end follows */
    if ((header.magic != MAGIC_1_18 && header.magic != MAGIC_1_20) || high > table.size ||
        offset < word_at(table, header.functions) ||
        offset >= word_at(table, header.functions + 8 * high)) {
        return false;
    }
    while (low + 1 < high) {
        const uint64_t middle = (low + high) / 2;
        *(word_at(table, header.functions + 8 * middle) <= offset ? &low : &high) = middle;
    }
    read_at(table, header.functions + word_at(table, header.functions + 8 * low + 4), &function,
            sizeof(function));
    const uint64_t index = find_value(table, &header, function.files, offset - function.entry);
    const uint32_t line = find_value(table, &header, function.lines, offset - function.entry);
    const uint32_t name = word_at(table, header.units + 4 * (function.unit + index));
    const bool has_line = index != UINT32_MAX && line != UINT32_MAX;
    *symbol = (struct go_symbol){text_at(table, header.names + function.name),
                                 has_line ? text_at(table, header.files + name) : "",
                                 has_line ? line : 0};
    return true;
}
