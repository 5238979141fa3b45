/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * libdw depends on libelf, so one handle finds the functions of both. */
#include "sim/process/host/stack/elfutils.h"

#include "sim/base/base.h"
#include "sim/base/library.h"

#include <string.h>

#define RUST_HASH_DIGITS 16

struct elfutils elfutils;

bool elfutils_load(void)
{
    static const struct library_function functions[] = {
#define ROW(name) {#name, &elfutils.name},
        ELFUTILS_FUNCTIONS(ROW)
#undef ROW
    };
    static bool is_loaded;
    is_loaded = is_loaded || library_load("libdw.so.1", functions, ARRAY_COUNT(functions)) == NULL;
    return is_loaded;
}

/* Rust ends each path with a hash, such as ::h0123456789abcdef. */
static void drop_rust_hash(char *name)
{
    char *last = strrchr(name, ':');
    if (last != NULL && last > name && last[1] == 'h' && strlen(last + 2) == RUST_HASH_DIGITS &&
        strspn(last + 2, "0123456789abcdef") == RUST_HASH_DIGITS) {
        last[-1] = '\0';
    }
}

char *elfutils_demangle(const char *symbol)
{
    static char *(*demangle)(const char *symbol, char *buffer, size_t *size, int *status);
    static bool has_tried;
    if (strncmp(symbol, "_Z", 2) != 0) {
        return NULL;
    }
    if (!has_tried) {
        const struct library_function function = {"__cxa_demangle", (void *)&demangle};
        (void)library_load("libstdc++.so.6", &function, 1);
        has_tried = true;
    }
    int status = 0;
    char *name = demangle != NULL ? demangle(symbol, NULL, NULL, &status) : NULL;
    if (name != NULL) {
        drop_rust_hash(name);
    }
    return name;
}
