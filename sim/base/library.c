/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A library stays loaded until the process ends. */
#include "sim/base/library.h"

#include <dlfcn.h>
#include <string.h>

const char *library_load(const char *file, const struct library_function *functions, uint32_t count)
{
    void *library = dlopen(file, RTLD_LAZY | RTLD_LOCAL);
    void *found = library;
    for (uint32_t i = 0; i < count && found != NULL; i++) {
        found = dlsym(library, functions[i].name);
        memcpy(functions[i].pointer, (const void *)&found, sizeof(found));
    }
    return found != NULL ? NULL : dlerror();
}
