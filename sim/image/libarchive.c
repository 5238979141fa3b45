/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The library's ABI has had the number 13 since version 3.1. */
#include "sim/image/libarchive.h"

#include "sim/base/base.h"
#include "sim/base/library.h"
#include "sim/base/mistakes.h"

#define LIBRARY "libarchive.so.13"

struct libarchive libarchive;

bool libarchive_load(struct err *err)
{
    static const struct library_function functions[] = {
#define ROW(name) {"archive_" #name, &libarchive.name},
        LIBARCHIVE_FUNCTIONS(ROW)
#undef ROW
    };
    static bool is_loaded;
    const char *failure =
        is_loaded ? NULL : library_load(LIBRARY, functions, ARRAY_COUNT(functions));
    is_loaded = failure == NULL;
    return is_loaded ||
           err_system(err, MISTAKE_SYSTEM_ERROR,
                      "cannot load libarchive: %s. Install the package libarchive13", failure);
}

static struct archive *new_reader(void)
{
    struct archive *reader = libarchive.read_new();
    if (reader == NULL) {
        machine_refused("out of memory for reading an archive");
    }
    (void)libarchive.read_support_format_empty(reader);
    return reader;
}

struct archive *libarchive_new_tar(void)
{
    struct archive *reader = new_reader();
    (void)libarchive.read_support_format_tar(reader);
    return reader;
}

struct archive *libarchive_new_decompressor(void)
{
    struct archive *reader = new_reader();
    (void)libarchive.read_support_format_raw(reader);
    (void)libarchive.read_support_filter_gzip(reader);
    (void)libarchive.read_support_filter_zstd(reader);
    return reader;
}

const char *libarchive_error(struct archive *reader)
{
    const char *text = libarchive.error_string(reader);
    return text != NULL ? text : "the data is damaged";
}
