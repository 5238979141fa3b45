/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Several processes may create the same directory simultaneously, so EEXIST is no error. */
#include "sim/base/directory.h"

#include "sim/base/base.h"
#include "sim/base/mistakes.h"

#include <errno.h>
#include <ftw.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define OPEN_DIRECTORIES 32

bool directory_create(const char *path, mode_t mode, struct err *err)
{
    bool is_fine = true;
    size_t length = 0;
    do {
        length += strspn(path + length, "/");
        length += strcspn(path + length, "/");
        char *part = strndup(path, length);
        ASSERT(part != NULL);
        is_fine = mkdir(part, mode) == 0 || errno == EEXIST ||
                  err_system(err, MISTAKE_UNWRITABLE_FILE, "cannot create directory '%s': %s", part,
                             strerror(errno));
        free(part);
    } while (is_fine && path[length] != '\0');
    return is_fine;
}

static int remove_entry(const char *path, const struct stat *, int, struct FTW *)
{
    (void)remove(path);
    return 0;
}

void directory_remove(const char *path)
{
    (void)nftw(path, remove_entry, OPEN_DIRECTORIES, FTW_DEPTH | FTW_PHYS);
}
