/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The functions of libdw and libelf that squall uses. None of them asks a debuginfod server.
 *
 * The libraries are loaded at their first use, so that they do not slow down the start of every
 * command. */
#ifndef SQUALL_PROCESS_ELFUTILS_H
#define SQUALL_PROCESS_ELFUTILS_H

#include <elfutils/libdwfl.h>

#define ELFUTILS_FUNCTIONS(X)                                                                      \
    X(dwarf_addrdie)                                                                               \
    X(dwarf_attr_integrate)                                                                        \
    X(dwarf_begin_elf)                                                                             \
    X(dwarf_child)                                                                                 \
    X(dwarf_cu_die)                                                                                \
    X(dwarf_end)                                                                                   \
    X(dwarf_filesrc)                                                                               \
    X(dwarf_formstring)                                                                            \
    X(dwarf_formudata)                                                                             \
    X(dwarf_getsrc_die)                                                                            \
    X(dwarf_getsrcfiles)                                                                           \
    X(dwarf_haspc)                                                                                 \
    X(dwarf_lineno)                                                                                \
    X(dwarf_linesrc)                                                                               \
    X(dwarf_nextcu)                                                                                \
    X(dwarf_offdie)                                                                                \
    X(dwarf_ranges)                                                                                \
    X(dwarf_siblingof)                                                                             \
    X(dwarf_tag)                                                                                   \
    X(dwfl_attach_state)                                                                           \
    X(dwfl_begin)                                                                                  \
    X(dwfl_end)                                                                                    \
    X(dwfl_frame_pc)                                                                               \
    X(dwfl_getthread_frames)                                                                       \
    X(dwfl_module_addrinfo)                                                                        \
    X(dwfl_module_build_id)                                                                        \
    X(dwfl_module_getdwarf)                                                                        \
    X(dwfl_module_info)                                                                            \
    X(dwfl_report_end)                                                                             \
    X(dwfl_report_module)                                                                          \
    X(dwfl_thread_state_register_pc)                                                               \
    X(dwfl_thread_state_registers)                                                                 \
    X(elf_end)                                                                                     \
    X(elf_memory)                                                                                  \
    X(elf_version)

extern struct elfutils {
#define ELFUTILS_MEMBER(name) typeof(name) *(name);
    ELFUTILS_FUNCTIONS(ELFUTILS_MEMBER)
#undef ELFUTILS_MEMBER
} elfutils;

/* Fills `elfutils`, once. False: libdw is not installed. */
bool elfutils_load(void);
/* The readable form of a C++ or Rust symbol, which the caller frees. NULL: it is another symbol, or
 * libstdc++ is not installed. */
char *elfutils_demangle(const char *symbol);

#endif
