/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The packs of images in the user's cache. A pack gets its name only when it is complete and
 * verified, so an interrupted import leaves nothing. Without a writable cache, each command imports
 * into a temporary file. */
#ifndef SQUALL_IMAGE_PACK_CACHE_H
#define SQUALL_IMAGE_PACK_CACHE_H

#include "sim/image/manifest.h"

/* False: the cache has no valid pack for this image ID. */
bool pack_cache_open(const char *id, struct pack *pack);
/* Opens the image's pack, and creates it first if necessary. Of several processes, one creates it
 * while the others wait. `name` is for messages. */
[[nodiscard]] bool pack_cache_import(const struct manifest *manifest, struct image_archive *archive,
                                     const char *name, struct pack *pack, struct err *err);

/* An alias is a short text under a key. Reading a missing one gives "". */
void pack_cache_read_alias(uint64_t key, char text[PACK_DIGEST_SIZE]);
void pack_cache_write_alias(uint64_t key, const char *text);

/* Returns a temporary file without a name, or -1. */
int pack_cache_scratch(struct err *err);
/* Opens the pack in `file` through a new, read-only descriptor. */
[[nodiscard]] bool pack_cache_reopen(int file, struct pack *pack, struct err *err);
/* Replaces a pack on a `noexec` file system by a copy in memory. A failure closes the pack. */
[[nodiscard]] bool pack_cache_allow_execution(struct pack *pack, struct err *err);

#endif
