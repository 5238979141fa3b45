/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lists the functions of an ELF file from the tables that stripping keeps: .eh_frame, and the
 * pclntab of Go 1.13 and later. It needs no section headers, allocates nothing, and accepts damaged
 * files. A file and its loaded image give the same functions in the same order, which is not the
 * order of their addresses. */
#ifndef SQUALL_PROCESS_SHM_FUNCTIONS_H
#define SQUALL_PROCESS_SHM_FUNCTIONS_H

#include <elf.h>
#include <stddef.h>
#include <stdint.h>

struct shm_function {
    uint64_t address; /* as in the file's symbol table */
    uint64_t size;
    const char *go_name; /* NULL: it is from .eh_frame */
};

/* Bytes of the file, up to the end of their segment. */
struct shm_span {
    const uint8_t *data;
    uint64_t address;
    uint64_t size;
};

/* A position in the list. A copy continues independently. */
struct shm_functions {
    const uint8_t *elf;
    size_t file_size; /* 0: `elf` is the header of a loaded image */
    uint64_t bias;    /* of a loaded image: added to the addresses in the file */
    const Elf64_Phdr *segments;
    uint32_t segment_count;
    struct shm_span frames; /* the rest of .eh_frame */
    struct shm_span go;
    uint64_t go_text; /* the address of Go's first function */
    uint64_t go_next;
};

/* For the content of a file, which must be aligned to 8 bytes. False: it is no ELF file. */
bool shm_functions_of_file(struct shm_functions *list, const void *data, size_t size);
/* The same for an image whose segments are all mapped. It need not be relocated yet. */
bool shm_functions_of_image(struct shm_functions *list, const void *header);
/* False: the list has ended. */
bool shm_functions_next(struct shm_functions *list, struct shm_function *function);

/* True for the name of a function in Go's standard library, or one that Go's compiler generates. */
bool shm_functions_is_go_library(const char *go_name);
/* The DT_SONAME of a library, or "". */
const char *shm_functions_soname(const struct shm_functions *list);

/* Visits the slots of the global offset table that get the addresses of other files' symbols. */
typedef void shm_import_visitor(const void *context, uint64_t slot, const char *name);
void shm_functions_visit_imports(const struct shm_functions *list, shm_import_visitor *visitor,
                                 const void *context);

#endif
