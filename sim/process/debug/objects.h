/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The program and its libraries, as the dynamic linker lists them in the process's memory. */
#ifndef SQUALL_PROCESS_DEBUG_OBJECTS_H
#define SQUALL_PROCESS_DEBUG_OBJECTS_H

#include "sim/base/text.h"
#include "sim/process/debug/tracee.h"

#include <elf.h>

#define OBJECTS_VECTOR_MAX 64
/* The name under which gdb reads the node's kernel, whose frames it must unwind. */
#define OBJECTS_KERNEL "/squall-load"

/* Reads the auxiliary vector without the vDSO, and returns its size in bytes. */
size_t objects_read_vector(const struct tracee *tracee, Elf64_auxv_t vector[OBJECTS_VECTOR_MAX]);
/* True if gdb can open the host's files by itself, which avoids a message for each file. */
bool objects_are_local(const struct tracee *tracee);
/* Adds the name under which gdb opens a file. */
void objects_add_name(const struct tracee *tracee, const char *path, struct text *name);
/* Adds the XML document of qXfer:libraries-svr4. */
void objects_list(const struct tracee *tracee, struct text *xml);
/* An address inside the program or library with this path; 0: it is not loaded. */
uint64_t objects_find(const struct tracee *tracee, const char *path);
/* The address of a thread's TLS block for the object with this link map; 0: it is unknown. */
uint64_t objects_find_tls(const struct tracee *tracee, const struct debug_registers *registers,
                          uint64_t link_map);
void objects_add_xml(struct text *xml, const char *string);

#endif
