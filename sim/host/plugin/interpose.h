/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Macros for symbol interposition. They redefine a C library function so that shared libraries and
 * plugins find the new definition first. It has its own name in C, and the library's name for the
 * linker. */
#ifndef SQUALL_SIM_INTERPOSE_H
#define SQUALL_SIM_INTERPOSE_H

#include <string.h>

/* Sets the linker name. Put it after a declaration. */
#define AS(name) __asm__(#name) __attribute__((visibility("default")))
/* Makes `other` an alias of the function `name`. Offsets have 64 bits on all supported machines, so
 * the large-file variants are the same functions. */
#define ALSO(other, name)                                                                          \
    __asm__(".globl " #other "\n.type " #other ", @function\n.set " #other ", " #name)

/* The C library's own definition of `name`. */
#define REAL(name)                                                                                 \
    __extension__({                                                                                \
        static typeof(&(name)) function;                                                           \
        if (function == NULL) {                                                                    \
            void *const symbol = interpose_find(#name);                                            \
            memcpy(&function, &symbol, sizeof(function));                                          \
        }                                                                                          \
        function;                                                                                  \
    })

void *interpose_find(const char *name);

#endif
