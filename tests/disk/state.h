/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Prints the files a, b and c of the working directory. In the line "STATE 7 a=A100,_28 b=", the
 * file a holds 100 times A and 28 zero bytes, b is empty, and c is missing. */
#ifndef SQUALL_TESTS_DISK_STATE_H
#define SQUALL_TESTS_DISK_STATE_H

#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#define FILES          3
#define FILE_BYTES_MAX 16384

static const char *const file_names[FILES] = {"a", "b", "c"};

static inline long must(long result, const char *what)
{
    if (result < 0) {
        err(2, "%s", what);
    }
    return result;
}

static inline void print_state(long number)
{
    printf("STATE %ld", number);
    for (int i = 0; i < FILES; i++) {
        const int file = open(file_names[i], O_RDONLY);
        if (file < 0 && errno == ENOENT) {
            continue;
        }
        char data[FILE_BYTES_MAX];
        const long size = must(read(file, data, sizeof(data)), file_names[i]);
        close(file);
        printf(" %s=", file_names[i]);
        for (long start = 0, end = 0; start < size; start = end) {
            while (end < size && data[end] == data[start]) {
                end++;
            }
            printf("%s%c%ld", start > 0 ? "," : "", data[start] != 0 ? data[start] : '_',
                   end - start);
        }
    }
    printf("\n");
    fflush(stdout);
}

#endif
