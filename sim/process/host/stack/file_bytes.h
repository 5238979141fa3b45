/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads from the content of a file, which may be damaged. */
#ifndef SQUALL_PROCESS_FILE_BYTES_H
#define SQUALL_PROCESS_FILE_BYTES_H

#include <stdint.h>
#include <string.h>

struct file_bytes {
    const char *data;
    uint64_t size;
};

/* A value that lies partly outside the bytes reads as 0. */
static inline void file_bytes_read(struct file_bytes bytes, uint64_t offset, void *out, size_t size)
{
    memset(out, 0, size);
    if (offset <= bytes.size && size <= bytes.size - offset) {
        memcpy(out, bytes.data + offset, size);
    }
}

/* A text that does not end within the bytes reads as "". */
static inline const char *file_bytes_text(struct file_bytes bytes, uint64_t offset)
{
    return offset < bytes.size && memchr(bytes.data + offset, '\0', bytes.size - offset) != NULL
               ? bytes.data + offset
               : "";
}

#endif
