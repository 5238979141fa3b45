/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Maps the segments of an ELF file, as execve(2) does. */
#include "sim/process/loader/loader.h"

#include <string.h>
#include <sys/mman.h>

static uint64_t page_start(uint64_t address)
{
    return address & ~(uint64_t)(PAGE_BYTES - 1);
}

static void read_at(long file, void *data, size_t size, uint64_t offset)
{
    if (REAL(SYS_pread64, file, ARG(data), (long)size, (long)offset) != (long)size) {
        loader_fail(START_BAD_FILE);
    }
}

long loader_protection(const Elf64_Phdr *segment)
{
    return ((segment->p_flags & PF_R) != 0 ? PROT_READ : 0) |
           ((segment->p_flags & PF_W) != 0 ? PROT_WRITE : 0) |
           ((segment->p_flags & PF_X) != 0 ? PROT_EXEC : 0);
}

/* `relocated` is the size of the data that only relocations change. */
static void map_segment(long file, const struct elf_image *image, const Elf64_Phdr *segment,
                        uint64_t relocated)
{
    const uint64_t base = image->base;
    const long protection = loader_protection(segment);
    const uint64_t data_end = base + segment->p_vaddr + segment->p_filesz;
    const uint64_t end = page_end(base + segment->p_vaddr + segment->p_memsz);
    uint64_t at = page_start(base + segment->p_vaddr);
    if (segment->p_filesz > 0) {
        /* As from the dynamic linker, MAP_DENYWRITE tells prefault.c to expect relocations. */
        const bool is_relocated = base != 0 && relocated >= segment->p_filesz / 8;
        const long flags = MAP_PRIVATE | MAP_FIXED | (is_relocated ? MAP_DENYWRITE : 0);
        loader_map(SPACE_PROGRAM,
                   (const long[]){(long)at, (long)(data_end - at), protection, flags, file,
                                  (long)page_start(image->offset + segment->p_offset)});
        at = page_end(data_end);
        if (segment->p_memsz > segment->p_filesz && (protection & PROT_WRITE) != 0) {
            memset(POINTER(void, data_end), 0, at - data_end);
        }
    }
    if (at < end) {
        loader_map(SPACE_PROGRAM, (const long[]){(long)at, (long)(end - at), protection,
                                                 MAP_PRIVATE | MAP_FIXED | MAP_ANONYMOUS, -1, 0});
    }
}

/* Reserves the addresses of all segments, and returns the base. */
static uint64_t reserve(const Elf64_Ehdr *header, const Elf64_Phdr *segments, uint64_t address)
{
    uint64_t low = UINT64_MAX;
    uint64_t high = 0;
    for (const Elf64_Phdr *segment = segments; segment < segments + header->e_phnum; segment++) {
        if (segment->p_type == PT_LOAD) {
            const uint64_t end = page_end(segment->p_vaddr + segment->p_memsz);
            low = page_start(segment->p_vaddr) < low ? page_start(segment->p_vaddr) : low;
            high = end > high ? end : high;
            address &= segment->p_align > PAGE_BYTES ? ~(segment->p_align - 1) : UINT64_MAX;
        }
    }
    const uint64_t wanted = header->e_type == ET_EXEC ? low : address != 0 ? address + low : 0;
    const long flags = MAP_PRIVATE | MAP_ANONYMOUS | (wanted != 0 ? MAP_FIXED_NOREPLACE : 0);
    return loader_map(SPACE_PROGRAM,
                      (const long[]){(long)wanted, (long)(high - low), PROT_NONE, flags, -1, 0}) -
           low;
}

struct elf_image elf_map(long file, uint64_t address)
{
    static Elf64_Phdr segments[PROGRAM_SEGMENTS];
    static char interpreter[PROGRAM_PATH];
    static Elf64_Ehdr header;
    const uint64_t start = (uint64_t)REAL(SYS_lseek, file, 0, SEEK_CUR);
    SHM_ASSERT(start % PAGE_BYTES == 0);
    read_at(file, &header, sizeof(header), start);
    if (header.e_phnum > PROGRAM_SEGMENTS) {
        loader_fail(START_BAD_FILE);
    }
    read_at(file, segments, header.e_phnum * sizeof(*segments), start + header.e_phoff);
    const uint64_t base = reserve(&header, segments, address);
    struct elf_image image = {.offset = start,
                              .base = base,
                              .entry = base + header.e_entry,
                              .segment_count = header.e_phnum};
    uint64_t relocated = 0;
    for (const Elf64_Phdr *segment = segments; segment < segments + header.e_phnum; segment++) {
        relocated += segment->p_type == PT_GNU_RELRO ? segment->p_memsz : 0;
    }
    for (const Elf64_Phdr *segment = segments; segment < segments + header.e_phnum; segment++) {
        if (segment->p_type == PT_LOAD) {
            map_segment(file, &image, segment, relocated);
            image.end =
                base + segment->p_vaddr + segment->p_memsz; /* segments are in address order */
            if (header.e_phoff - segment->p_offset < segment->p_filesz) {
                image.segments = base + segment->p_vaddr + header.e_phoff - segment->p_offset;
            }
        } else if (segment->p_type == PT_INTERP && segment->p_filesz < sizeof(interpreter)) {
            read_at(file, interpreter, segment->p_filesz, start + segment->p_offset);
            interpreter[segment->p_filesz] = '\0';
            image.interpreter = interpreter;
        } else if (segment->p_type == PT_GNU_STACK) {
            image.has_executable_stack = (segment->p_flags & PF_X) != 0;
        }
    }
    return image;
}
