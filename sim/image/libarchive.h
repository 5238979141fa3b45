/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The functions of libarchive that squall uses.
 *
 * The library is loaded at its first use. It brings libxml2, ICU and libstdc++ with it, which would
 * slow down the start of every command and the fork of every run. */
#ifndef SQUALL_IMAGE_LIBARCHIVE_H
#define SQUALL_IMAGE_LIBARCHIVE_H

#include "sim/base/err.h"

#include <archive.h>
#include <archive_entry.h>

/* Each name follows "archive_". */
#define LIBARCHIVE_FUNCTIONS(X)                                                                    \
    X(entry_free)                                                                                  \
    X(entry_gid)                                                                                   \
    X(entry_hardlink)                                                                              \
    X(entry_mode)                                                                                  \
    X(entry_mtime)                                                                                 \
    X(entry_new)                                                                                   \
    X(entry_pathname)                                                                              \
    X(entry_set_hardlink)                                                                          \
    X(entry_set_mode)                                                                              \
    X(entry_set_mtime)                                                                             \
    X(entry_set_pathname)                                                                          \
    X(entry_set_size)                                                                              \
    X(entry_set_symlink)                                                                           \
    X(entry_size)                                                                                  \
    X(entry_sparse_count)                                                                          \
    X(entry_symlink)                                                                               \
    X(entry_uid)                                                                                   \
    X(entry_xattr_next)                                                                            \
    X(entry_xattr_reset)                                                                           \
    X(error_string)                                                                                \
    X(filter_bytes)                                                                                \
    X(read_data)                                                                                   \
    X(read_free)                                                                                   \
    X(read_new)                                                                                    \
    X(read_next_header)                                                                            \
    X(read_open)                                                                                   \
    X(read_open_fd)                                                                                \
    X(read_support_filter_bzip2)                                                                   \
    X(read_support_filter_gzip)                                                                    \
    X(read_support_filter_xz)                                                                      \
    X(read_support_filter_zstd)                                                                    \
    X(read_support_format_empty)                                                                   \
    X(read_support_format_raw)                                                                     \
    X(read_support_format_tar)                                                                     \
    X(write_add_filter_gzip)                                                                       \
    X(write_close)                                                                                 \
    X(write_data)                                                                                  \
    X(write_free)                                                                                  \
    X(write_header)                                                                                \
    X(write_new)                                                                                   \
    X(write_open_fd)                                                                               \
    X(write_set_format_gnutar)                                                                     \
    X(write_set_options)

extern struct libarchive {
#define LIBARCHIVE_MEMBER(name) typeof(archive_##name) *(name);
    LIBARCHIVE_FUNCTIONS(LIBARCHIVE_MEMBER)
#undef LIBARCHIVE_MEMBER
} libarchive;

/* Fills `libarchive`, once. */
[[nodiscard]] bool libarchive_load(struct err *err);
/* A new reader of uncompressed tar archives, which is not open yet. */
struct archive *libarchive_new_tar(void);
/* A new reader that decompresses gzip and zstd, and passes other data unchanged. After it is open,
 * read one header and then the data. Empty input has no header. */
struct archive *libarchive_new_decompressor(void);
/* The reader's last error. Never NULL. */
const char *libarchive_error(struct archive *reader);

#endif
