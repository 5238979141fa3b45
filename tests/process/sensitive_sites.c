/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Prints the sensitive instructions that squall finds in an ELF file, for sensitive_sites.py. Each
 * line has an address, the first byte, and 1 if squall would replace the instruction. */
#include "sim/process/preload/core/scan.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

static void print_sites(struct scan_file *file, uint64_t address)
{
    for (struct shm_scan scan = {0}; scan.end < file->code_size;) {
        scan = scan_file_next(file, scan.end);
        for (uint32_t i = 0; i < scan.count; i++) {
            printf("%" PRIx64 " %x %u\n", address + scan.site[i],
                   file->bytes[file->code_offset + scan.site[i]], scan.proven >> i & 1);
        }
    }
}

int main(int count, char **words)
{
    const int descriptor = count == 2 ? open(words[1], O_RDONLY) : -1;
    const size_t size = (size_t)lseek(descriptor, 0, SEEK_END);
    const uint8_t *bytes = mmap(NULL, size, PROT_READ, MAP_PRIVATE, descriptor, 0);
    struct shm_functions elf;
    if (bytes == MAP_FAILED || !shm_functions_of_file(&elf, bytes, size)) {
        return 1;
    }
    for (const Elf64_Phdr *own = elf.segments; own < elf.segments + elf.segment_count; own++) {
        if (own->p_type == PT_LOAD && (own->p_flags & PF_X) != 0 &&
            own->p_offset + own->p_filesz <= size) {
            print_sites(&(struct scan_file){bytes, size, own->p_offset,
                                            .code_size = (uint32_t)own->p_filesz},
                        own->p_vaddr);
        }
    }
    return 0;
}
