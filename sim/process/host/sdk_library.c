/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The library is installed in the directory of the loader. */
#include "sim/process/host/sdk_library.h"

#include "sim/base/base.h"
#include "sim/base/host_view.h"
#include "sim/process/host/images.h"
#include "sim/process/host/process.h"

#include <stdio.h>
#include <unistd.h>

#define LIBRARY "libvoidstar.so"

/* NULL: the file is missing. */
static const char *find_library(void)
{
    static char path[PATH_SIZE + sizeof(LIBRARY)];
    const char *directory = launch_own_directory();
    if (directory == NULL) {
        return NULL;
    }
    (void)snprintf(path, sizeof(path), "%s/" LIBRARY, directory);
    return access(host_view_examine(path), R_OK) == 0 ? path : NULL;
}

const struct pack *sdk_library_pack(void)
{
    const char *path = find_library();
    if (path == NULL) {
        machine_refused("%s is missing; reinstall squall",
                        launch_loader() != NULL ? LIBRARY : "squall-load");
    }
    return images_mount(path, false);
}

uint64_t sdk_library_hash(uint64_t hash)
{
    const char *path = find_library();
    return path != NULL ? elf_deps_hash(path, hash) : hash;
}
