/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A pack is a read-only file tree in one file: a container image with its layers merged, or a copy
 * of a host file or directory. pack_open validates the whole index, so the other functions cannot
 * fail. The same source gives the same pack for every user and host.
 *
 * An inode is a file, and an entry is one of its names. Hard links are entries with the same inode.
 * Directories form a tree. */
#ifndef SQUALL_IMAGE_PACK_H
#define SQUALL_IMAGE_PACK_H

#include "sim/base/err.h"

#include <stddef.h>
#include <stdint.h>

#define PACK_NONE        0    /* no inode has this number */
#define PACK_ROOT        1    /* a directory, or a regular file in the pack of a host file */
#define PACK_PAGE_BYTES  4096 /* the alignment of contents */
#define PACK_NAME_MAX    255
#define PACK_PATH_MAX    4095 /* also of a symbolic link's target */
#define PACK_DIGEST_SIZE 72   /* "sha256:", 64 digits and a NUL */
#define PACK_EFFECTIVE   (UINT32_C(1) << 31)

struct pack_inode {
    /* A regular file's content begins at this multiple of PACK_PAGE_BYTES in the pack's file. Zeros
     * fill its last page. For other types, use pack_target and pack_entry. */
    uint64_t offset;
    uint64_t size; /* bytes of the content or of the link's target; entries of a directory */
    int64_t modified_s;
    uint32_t mode; /* S_IFREG, S_IFDIR, S_IFLNK or S_IFIFO, and 07777; devices are left out */
    uint32_t user;
    uint32_t group;
    uint32_t links; /* as st_nlink: for a directory, 2 plus its subdirectories */
    union {
        uint32_t parent; /* of a directory; the root is its own parent */
        /* Of a regular file: its permitted capabilities below number 31, and PACK_EFFECTIVE. */
        uint32_t capabilities;
    };
    /* Not 0: the mode of a host file, which `mode` replaces. Programs must then see neither this
     * nor `user` and `group`, and the digest does not cover them. */
    uint32_t host_mode;
};

struct pack_entry {
    const char *name;
    uint32_t inode;
};

/* `count` consecutive NUL-terminated strings, as in a list option. `text` is never NULL. */
struct pack_list {
    uint32_t count;
    const char *text;
};

/* The image's configuration. An unset string is "", and an unset number is 0. */
struct pack_config {
    struct pack_list entrypoint;
    struct pack_list command;
    struct pack_list environment; /* NAME=VALUE */
    struct pack_list volumes;     /* paths, sorted */
    struct pack_list ports;       /* ExposedPorts, such as "5432/tcp", sorted */
    const char *user;
    const char *working_directory;
    const char *stop_signal;      /* as written: "SIGINT", "INT" or "2" */
    struct pack_list health_test; /* [CMD, a, b], [CMD-SHELL, text], [NONE] or empty */
    int64_t health_interval_ns;
    int64_t health_timeout_ns;
    int64_t health_start_period_ns;
    int64_t health_start_interval_ns;
    int64_t health_retries;
};

struct pack {
    /* "sha256:...". An image has its image ID, which is the digest of its configuration. */
    char digest[PACK_DIGEST_SIZE];
    struct pack_config config;
    int file;            /* read-only and close-on-exec; an image's file allows PROT_EXEC */
    const uint8_t *data; /* the whole file, mapped */
    uint64_t size;
    uint32_t inode_count; /* inode numbers are PACK_ROOT to inode_count */
    /* Private. */
    const struct pack_inode *inodes;
    const struct pack_stored_entry *entries;
    const char *strings;
};

/* Maps and validates a pack. The pack owns `file`, which is closed after a failure. */
[[nodiscard]] bool pack_open(struct pack *pack, int file, struct err *err);
void pack_close(struct pack *pack);

const struct pack_inode *pack_inode(const struct pack *pack, uint32_t inode);
/* A directory's entries are sorted by strcmp, without "." and "..". `index` is below its size. */
struct pack_entry pack_entry(const struct pack *pack, const struct pack_inode *directory,
                             uint64_t index);
/* Finds a name of `length` bytes in a directory. PACK_NONE: there is no such entry. */
uint32_t pack_lookup(const struct pack *pack, uint32_t directory, const char *name, size_t length);
/* Resolves a path from the root and follows all symbolic links, as after chroot(2). PACK_NONE: the
 * path does not exist. */
uint32_t pack_resolve(const struct pack *pack, const char *path);
/* The content of a regular file. */
const uint8_t *pack_content(const struct pack *pack, const struct pack_inode *file);
/* The NUL-terminated target of a symbolic link. */
const char *pack_target(const struct pack *pack, const struct pack_inode *link);

#endif
