/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The structs follow pcHeader, functab and _func in Go's package runtime. shm_functions.c lists the
 * functions of a loaded image too, which has no sections, but it must search for the table. */
#include "sim/process/host/stack/go_symbols.h"

#include "sim/process/shm/shm_functions.h"

#include <elf.h>
#include <string.h>

#define MAGIC_1_18    0xfffffff0U
#define MAGIC_1_20    0xfffffff1U
#define LIST_INLINING 2 /* PCDATA_InlTreeIndex */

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

static uint32_t word_at(struct file_bytes bytes, uint64_t offset)
{
    uint32_t word = 0;
    file_bytes_read(bytes, offset, &word, sizeof(word));
    return word;
}

/* Returns a zeroed header if there is none. A name may have a prefix, such as .data.rel.ro. */
static Elf64_Shdr find_section(struct file_bytes file, const char *suffix)
{
    Elf64_Ehdr header;
    Elf64_Shdr names;
    Elf64_Shdr section;
    file_bytes_read(file, 0, &header, sizeof(header));
    file_bytes_read(file, header.e_shoff + header.e_shstrndx * sizeof(names), &names,
                    sizeof(names));
    for (uint32_t i = 0; i < header.e_shnum; i++) {
        file_bytes_read(file, header.e_shoff + i * sizeof(section), &section, sizeof(section));
        const char *name = file_bytes_text(file, names.sh_offset + section.sh_name);
        if (strlen(name) >= strlen(suffix) &&
            strcmp(name + strlen(name) - strlen(suffix), suffix) == 0 &&
            section.sh_offset <= file.size && section.sh_size <= file.size - section.sh_offset) {
            return section;
        }
    }
    return (Elf64_Shdr){0};
}

static uint32_t read_varint(struct file_bytes bytes, uint64_t *offset)
{
    uint32_t value = 0;
    uint8_t byte = 0x80;
    for (uint32_t shift = 0; shift < 32 && (byte & 0x80) != 0; shift += 7) {
        file_bytes_read(bytes, (*offset)++, &byte, 1);
        value |= (uint32_t)(byte & 0x7f) << shift;
    }
    return value;
}

/* A list has pairs of a change of the value and a length of code. */
static struct go_values values_at(const struct header *header, uint32_t list)
{
    return (struct go_values){.at = list != 0 ? header->values + list : 0, .value = UINT32_MAX};
}

/* Advances to the value at an offset in the function. UINT32_MAX: the list ends earlier. */
static uint32_t advance(const struct go_table *table, struct go_values *values, uint64_t offset)
{
    while (values->at != 0 && values->end <= offset) {
        const uint32_t change = read_varint(table->bytes, &values->at);
        const uint64_t length = (uint64_t)read_varint(table->bytes, &values->at) * table->quantum;
        values->at = length == 0 || (change == 0 && values->end > 0) ? 0 : values->at;
        values->value += (change & 1) != 0 ? ~(change >> 1) : change >> 1;
        values->end += length;
    }
    return values->at != 0 ? values->value : UINT32_MAX;
}

static struct header header_of(struct file_bytes bytes)
{
    struct header header;
    file_bytes_read(bytes, 0, &header, sizeof(header));
    return header;
}

/* Since Go 1.26 the header lacks this address. With cgo, C code precedes it in .text. */
static uint64_t find_text(struct file_bytes file)
{
    struct shm_functions functions;
    return shm_functions_of_file(&functions, file.data, file.size) && functions.go_text != 0
               ? functions.go_text
               : find_section(file, ".text").sh_addr;
}

struct go_table go_symbols_table(const char *data, size_t size)
{
    const struct file_bytes file = {data, size};
    const Elf64_Shdr section = find_section(file, ".gopclntab");
    const struct file_bytes bytes = {data + section.sh_offset, section.sh_size};
    const struct header header = header_of(bytes);
    const bool is_valid = (header.magic == MAGIC_1_18 || header.magic == MAGIC_1_20) &&
                          header.function_count <= bytes.size;
    return (struct go_table){.bytes = bytes,
                             .text = is_valid && header.text == 0 ? find_text(file) : header.text,
                             .count = is_valid ? header.function_count : 0,
                             .quantum = header.quantum};
}

/* Each function has a row with an entry and an offset. The end of the last one follows. */
bool go_symbols_function(const struct go_table *table, uint64_t index, struct go_function *function)
{
    const struct header header = header_of(table->bytes);
    const uint64_t at = header.functions + word_at(table->bytes, header.functions + 8 * index + 4);
    /* Go 1.20 has added the first line. A word with the kind follows, and then the lists. */
    const uint64_t kind = at + sizeof(struct function) + (header.magic == MAGIC_1_20 ? 4 : 0);
    const uint64_t inlining = kind + sizeof(uint32_t) * (1 + LIST_INLINING);
    struct function own;
    file_bytes_read(table->bytes, at, &own, sizeof(own));
    *function = (struct go_function){
        .name = file_bytes_text(table->bytes, header.names + own.name),
        .address = table->text + own.entry,
        .is_special = (word_at(table->bytes, kind) & 0xff) != 0,
        .lines = {.table = table,
                  .unit = own.unit,
                  .files = values_at(&header, own.files),
                  .numbers = values_at(&header, own.lines),
                  .inlining = values_at(&header, own.data_count > LIST_INLINING
                                                     ? word_at(table->bytes, inlining)
                                                     : 0)}};
    return index < table->count;
}

static bool find_line(struct go_lines *lines, uint64_t offset, struct go_line *line)
{
    const struct go_table *table = lines->table;
    const struct header header = header_of(table->bytes);
    const uint64_t index = advance(table, &lines->files, offset);
    const uint32_t number = advance(table, &lines->numbers, offset);
    const uint32_t name = word_at(table->bytes, header.units + 4 * (lines->unit + index));
    const bool has_line = index != UINT32_MAX && number != UINT32_MAX;
    *line = (struct go_line){has_line ? file_bytes_text(table->bytes, header.files + name) : "",
                             has_line ? number : 0,
                             advance(table, &lines->inlining, offset) != UINT32_MAX};
    return has_line;
}

bool go_symbols_next_line(struct go_lines *lines, struct go_line *line)
{
    return find_line(lines, lines->numbers.end, line);
}

bool go_symbols_function_at(const struct go_table *table, uint64_t address,
                            struct go_function *function)
{
    const uint64_t rows = header_of(table->bytes).functions;
    const uint64_t offset = address - table->text;
    uint64_t low = 0;
    uint64_t high = table->count;
    if (offset < word_at(table->bytes, rows) || offset >= word_at(table->bytes, rows + 8 * high)) {
        return false;
    }
    while (low + 1 < high) {
        const uint64_t middle = (low + high) / 2;
        *(word_at(table->bytes, rows + 8 * middle) <= offset ? &low : &high) = middle;
    }
    return go_symbols_function(table, low, function);
}

bool go_symbols_find(const char *data, size_t size, uint64_t address, struct go_symbol *symbol)
{
    const struct go_table table = go_symbols_table(data, size);
    struct go_function function;
    struct go_line line;
    if (!go_symbols_function_at(&table, address, &function)) {
        return false;
    }
    (void)find_line(&function.lines, address - function.address, &line);
    *symbol = (struct go_symbol){function.name, line.file, line.number};
    return true;
}
