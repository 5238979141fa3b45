/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The tables of functions are not sorted, so one pass through them serves a batch of candidates. */
#include "sim/process/preload/core/scan.h"

#include "sim/process/arch/cpu.h"

#include <string.h>

#define UNSIZED_BYTES 4096 /* assumed for a function whose symbol has no size */

struct candidate {
    uint64_t address; /* as in the file's tables; 0: it has none */
    struct arch_function function;
    uint32_t at;
};

struct batch {
    uint32_t count;
    struct candidate candidate[SHM_SCAN_SITES];
};

/* NULL: the table is damaged. */
static const void *table_at(const struct scan_file *file, uint64_t offset, uint64_t size)
{
    return offset != 0 && offset % 8 == 0 && offset <= file->size && size <= file->size - offset
               ? file->bytes + offset
               : NULL;
}

static uint32_t find_sections(const struct scan_file *file, const Elf64_Shdr **sections)
{
    const Elf64_Ehdr *header = (const void *)file->bytes;
    *sections = file->functions.segment_count > 0
                    ? table_at(file, header->e_shoff, header->e_shnum * sizeof(Elf64_Shdr))
                    : NULL;
    return *sections != NULL ? header->e_shnum : 0;
}

static uint64_t address_of(const struct scan_file *file, uint64_t offset)
{
    for (uint32_t i = 0; i < file->functions.segment_count; i++) {
        const Elf64_Phdr *segment = &file->functions.segments[i];
        if (segment->p_type == PT_LOAD && (segment->p_flags & PF_X) != 0 &&
            offset - segment->p_offset < segment->p_filesz) {
            return segment->p_vaddr + offset - segment->p_offset;
        }
    }
    return 0;
}

/* Gives a function to the candidates in it, unless they have one that starts later. */
static void offer(struct batch *batch, struct shm_function function)
{
    for (struct candidate *own = batch->candidate; own < batch->candidate + batch->count; own++) {
        const uint64_t distance = own->address - function.address;
        if (own->address != 0 && distance < function.size && distance <= own->at &&
            own->at - distance >= own->function.start) {
            own->function.start = own->at - distance;
            own->function.end = own->function.start + (uint32_t)function.size;
        }
    }
}

static void offer_symbols(const struct scan_file *file, struct batch *batch)
{
    const Elf64_Shdr *sections = NULL;
    const uint32_t count = find_sections(file, &sections);
    for (uint32_t i = 0; i < count; i++) {
        const Elf64_Sym *symbols = table_at(file, sections[i].sh_offset, sections[i].sh_size);
        const bool has_symbols = symbols != NULL && (sections[i].sh_type == SHT_SYMTAB ||
                                                     sections[i].sh_type == SHT_DYNSYM);
        for (size_t k = 0; has_symbols && k < sections[i].sh_size / sizeof(*symbols); k++) {
            const Elf64_Sym *symbol = &symbols[k];
            if (ELF64_ST_TYPE(symbol->st_info) == STT_FUNC && symbol->st_shndx != SHN_UNDEF) {
                offer(batch, (struct shm_function){.address = symbol->st_value,
                                                   .size = symbol->st_size != 0 ? symbol->st_size
                                                                                : UNSIZED_BYTES});
            }
        }
    }
}

static void find_functions(struct scan_file *file, struct batch *batch)
{
    if (!file->has_functions) {
        (void)shm_functions_of_file(&file->functions, file->bytes, file->size);
        file->has_functions = true;
    }
    for (uint32_t i = 0; i < batch->count; i++) {
        batch->candidate[i].address = address_of(file, file->code_offset + batch->candidate[i].at);
    }
    struct shm_functions list = file->functions;
    struct shm_function function;
    while (shm_functions_next(&list, &function)) {
        offer(batch, function);
    }
    for (uint32_t i = 0; i < batch->count; i++) {
        if (batch->candidate[i].function.end == 0) {
            offer_symbols(file, batch);
            return;
        }
    }
}

/* Linkers put the read-only data into the segment that has the index of the unwind tables. A static
 * program of GNU ld has no index, and there it is the last segment that is not writable. */
static struct arch_constants constants_of(const struct scan_file *file,
                                          const struct candidate *candidate)
{
    const Elf64_Phdr *segments = file->functions.segments;
    uint64_t index_offset = UINT64_MAX;
    struct arch_constants constants = {0};
    for (uint32_t i = 0; i < file->functions.segment_count; i++) {
        index_offset = segments[i].p_type == PT_GNU_EH_FRAME ? segments[i].p_offset : index_offset;
    }
    for (uint32_t i = 0; i < file->functions.segment_count; i++) {
        const Elf64_Phdr *own = &segments[i];
        if (own->p_type == PT_LOAD && (own->p_flags & PF_W) == 0 && own->p_offset <= index_offset &&
            own->p_offset <= file->size && own->p_filesz <= file->size - own->p_offset) {
            constants =
                (struct arch_constants){file->bytes + own->p_offset, own->p_filesz,
                                        own->p_vaddr - (candidate->address - candidate->at)};
        }
    }
    return constants;
}

/* Some linkers put constants into the segment of the code, and these may be whole programs. Outside
 * the known functions, only a section can tell them apart. */
static enum arch_certainty decide(const struct scan_file *file, struct arch_code code,
                                  const struct candidate *candidate)
{
    const Elf64_Shdr *sections = NULL;
    const uint32_t count = find_sections(file, &sections);
    const uint64_t offset = file->code_offset + candidate->at;
    bool is_in_text = false;
    for (uint32_t i = 0; i < count; i++) {
        is_in_text = is_in_text || ((sections[i].sh_flags & SHF_EXECINSTR) != 0 &&
                                    offset - sections[i].sh_offset < sections[i].sh_size);
    }
    if (count > 0 && !is_in_text) {
        return CERTAINTY_NONE;
    }
    const enum arch_certainty found = arch_prove_sensitive(code, candidate->at, candidate->function,
                                                           constants_of(file, candidate));
    return found == CERTAINTY_PROVEN && !is_in_text && candidate->function.end == 0
               ? CERTAINTY_POSSIBLE
               : found;
}

struct shm_scan scan_file_next(struct scan_file *file, uint32_t from)
{
    const struct arch_code code = {file->bytes + file->code_offset, file->code_size};
    struct batch batch = {0};
    size_t at = arch_find_sensitive(code, from);
    for (; at < code.size && batch.count < SHM_SCAN_SITES; at = arch_find_sensitive(code, at + 1)) {
        batch.candidate[batch.count++].at = (uint32_t)at;
    }
    struct shm_scan scan = {.end = (uint32_t)at};
    if (batch.count > 0) {
        find_functions(file, &batch);
    }
    for (uint32_t i = 0; i < batch.count; i++) {
        const enum arch_certainty certainty = decide(file, code, &batch.candidate[i]);
        if (certainty != CERTAINTY_NONE) {
            scan.proven |= (uint32_t)(certainty == CERTAINTY_PROVEN) << scan.count;
            scan.site[scan.count++] = batch.candidate[i].at;
        }
    }
    return scan;
}
