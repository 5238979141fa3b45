/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Prints the results of rdrand and rdseed in each width. With UNTESTED, its only such instruction
 * follows an indirect jump, so squall cannot prove that it is code. */
#include <inttypes.h>
#include <stdio.h>

#ifdef UNTESTED
#define DRAW(instruction)                                                                          \
    "lea 1f(%%rip), %%rcx; jmp *%%rcx; .fill 200, 1, 0x90; 1: " instruction "; mov $1, %1"
#else
#define DRAW(instruction) instruction "; setc %1"
#endif

int main(void)
{
    uint64_t wide = UINT64_MAX;
    uint8_t succeeded = 0;
    __asm__ volatile(DRAW("rdrand %0") : "+S"(wide), "=d"(succeeded) : : "rcx", "cc");
    printf("drawn %016" PRIx64 "\n", wide);
#ifndef UNTESTED
    uint64_t half = UINT64_MAX;
    uint64_t quarter = UINT64_MAX;
    uint8_t flags[2] = {0, 0};
    __asm__ volatile("mov %0, %%r9; " DRAW("rdseed %%r9d") "; mov %%r9, %0"
                     : "+r"(half), "=d"(flags[0])
                     :
                     : "r9", "cc");
    __asm__ volatile(DRAW("rdrand %w0") : "+b"(quarter), "=d"(flags[1]) : : "cc");
    printf("widths %016" PRIx64 " %016" PRIx64 " %d\n", half, quarter,
           succeeded + flags[0] + flags[1]);
#endif
    return fflush(stdout);
}
