/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Container engines clean a member's path in the same way before they follow links. */
#include "sim/image/path.h"

#include <string.h>

bool image_path_clean(const char *path, char clean[PACK_PATH_MAX + 1])
{
    size_t size = 0;
    while (*(path += strspn(path, "/")) != '\0') {
        const size_t length = strcspn(path, "/");
        if (length == 2 && strncmp(path, "..", 2) == 0) {
            const char *slash = memrchr(clean, '/', size);
            size = slash != NULL ? (size_t)(slash - clean) : 0;
        } else if (length > PACK_NAME_MAX || size + 1 + length > PACK_PATH_MAX) {
            clean[0] = '\0';
            return false;
        } else if (length > 1 || *path != '.') {
            if (size > 0) {
                clean[size++] = '/';
            }
            memcpy(clean + size, path, length);
            size += length;
        }
        path += length;
    }
    clean[size] = '\0';
    return true;
}
