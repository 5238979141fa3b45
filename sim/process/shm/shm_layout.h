/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The address space of a program. squall chooses every address, so that a run does not depend on
 * address randomization, the kernel's version or the file system.
 *
 * With vm.mmap_rnd_bits=32, the kernel can put the loader's first stack and the vDSO anywhere from
 * KERNEL_START on, and starts the loader's unused heap within 1 GiB after the loader. Under an
 * unlimited stack or the legacy layout, the vDSO lies below 0x3b0000000000, and the loader unmaps
 * it. The fixed addresses are in a range that ThreadSanitizer, MemorySanitizer and AddressSanitizer
 * all leave to the program. The Makefile repeats LOADER_ADDRESS. */
#ifndef SQUALL_PROCESS_SHM_LAYOUT_H
#define SQUALL_PROCESS_SHM_LAYOUT_H

#define PAGE_BYTES 4096

/* The program's part. Mappings take the highest free addresses below MAPPINGS_END. */
#define MAPPINGS_START      0x100080000000L
#define PROGRAM_ADDRESS     0x555555554000L /* of a position-independent program, as in Linux */
#define HEAP_ADDRESS        0x556000000000L /* brk(2) */
#define HEAP_END            0x557000000000L
#define MAPPINGS_END        0x566000000000L
#define TRAMPOLINES_ADDRESS MAPPINGS_END    /* squall's, but a jump from libc must reach them */
#define STACK_START         0x566800000000L /* MAP_GROWSDOWN mappings lie below the main stack */
#define STACK_END           0x566ffffff000L

/* squall's part. The program's addresses do not depend on the sizes of these mappings. */
#define OWN_START          0x567000000000L
#define LOADER_ADDRESS     OWN_START
#define RESIDENT_ADDRESS   0x567100000000L /* loader/resident.h */
#define STACKS_ADDRESS     0x567120000000L /* on which the kernel runs */
#define SHM_ADDRESS        0x567200000000L
#define TRACE_ADDRESS      0x5676f0000000L /* preload/core/spin.c */
#define STORES_ADDRESS     0x567700000000L /* preload/core/stores.c */
#define OWN_MAPPINGS_START 0x567800000000L
#define OWN_END            0x568000000000L

#define KERNEL_START 0x6f0000000000L
#define USER_END     0x7ffffffff000L

#endif
