/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The layout of a pack's file: a header page, the contents, and the index. The index consists of
 * the inodes, the entries of all directories, and the strings. Numbers have the host's byte
 * order. */
#ifndef SQUALL_IMAGE_PACK_FORMAT_H
#define SQUALL_IMAGE_PACK_FORMAT_H

#include "sim/image/pack.h"

/* Increment the revision when the same source gives another pack, and the version when earlier
 * packs can no longer be read. Both are part of the file's name. */
#define PACK_VERSION  "1"
#define PACK_REVISION "1"
#define PACK_MAGIC    "squall pack " PACK_VERSION

/* The lists of struct pack_config. Each of its strings is stored as a list of one. */
enum pack_field {
    PACK_ENTRYPOINT,
    PACK_COMMAND,
    PACK_ENVIRONMENT,
    PACK_VOLUMES,
    PACK_PORTS,
    PACK_USER,
    PACK_WORKING_DIRECTORY,
    PACK_STOP_SIGNAL,
    PACK_HEALTH_TEST,
    PACK_FIELD_COUNT,
};

enum pack_number {
    PACK_HEALTH_INTERVAL,
    PACK_HEALTH_TIMEOUT,
    PACK_HEALTH_START_PERIOD,
    PACK_HEALTH_START_INTERVAL,
    PACK_HEALTH_RETRIES,
    PACK_NUMBER_COUNT,
};

struct pack_stored_list {
    uint32_t count;
    uint32_t text; /* an offset in the strings */
};

/* A directory's `offset` is the number of its first entry. A link's is an offset in the strings. */
struct pack_stored_entry {
    uint32_t name; /* an offset in the strings */
    uint32_t inode;
};

struct pack_header {
    char magic[16];
    char digest[PACK_DIGEST_SIZE];
    uint64_t index; /* its offset */
    uint32_t inode_count;
    uint32_t entry_count;
    uint64_t string_bytes;
    struct pack_stored_list fields[PACK_FIELD_COUNT];
    int64_t numbers[PACK_NUMBER_COUNT];
    uint64_t checksum; /* see pack_checksum */
};

uint64_t pack_checksum(const struct pack_header *header, const void *index, size_t size);

#endif
