/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * String functions that system call handlers may use. They neither allocate nor use a locale. */
#ifndef SQUALL_PROCESS_SHM_TEXT_H
#define SQUALL_PROCESS_SHM_TEXT_H

#include <stdint.h>
#include <string.h>

/* Appends a decimal number and a NUL, and returns the address of the NUL. */
static inline char *append_decimal(char *at, uint64_t number)
{
    char *end = at + 1;
    for (uint64_t rest = number / 10; rest > 0; rest /= 10) {
        end++;
    }
    *end = '\0';
    for (char *digit = end; digit > at; number /= 10) {
        *--digit = (char)('0' + number % 10);
    }
    return end;
}

static inline bool path_begins(const char *path, const char *prefix)
{
    return strncmp(path, prefix, strlen(prefix)) == 0;
}

#endif
