/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Builds a pack. Contents go straight to the pack's file, and only names and attributes stay in
 * memory. A content that a later layer removes remains in the file, without a name. */
#ifndef SQUALL_IMAGE_TREE_H
#define SQUALL_IMAGE_TREE_H

#include "sim/base/map.h"
#include "sim/base/text.h"
#include "sim/base/vec.h"
#include "sim/image/pack_format.h"

/* The limits count all layers. */
#define TREE_GIB_MAX      32
#define TREE_BYTES_MAX    ((uint64_t)TREE_GIB_MAX << 30)
#define TREE_FILES_MAX    2000000
#define TREE_NAME_MIB_MAX 128

struct tree {
    int file;
    uint64_t size;  /* of the file so far */
    uint32_t layer; /* from 1 */
    struct vec inodes;
    struct vec entries;
    struct map by_name; /* indexes of entries */
    struct text strings;
    struct pack_header header; /* the caller sets `digest` and `numbers` */
};

/* `file` is empty, and stays the caller's. The tree begins with a root directory. */
void tree_init(struct tree *tree, int file);
void tree_release(struct tree *tree);

/* Fails if a limit is exceeded, or would be by a content of this size. Call it before each file. */
[[nodiscard]] bool tree_check_limits(const struct tree *tree, uint64_t size, struct err *err);
/* Creates an inode without a name. `target` is that of a symbolic link, else NULL. Its mode, owner
 * and time are taken from `attributes`. */
uint32_t tree_create(struct tree *tree, const struct pack_inode *attributes, const char *target);
/* Appends to the newest inode, which is a regular file. */
[[nodiscard]] bool tree_append(struct tree *tree, const void *data, size_t size, struct err *err);
/* The pointer is valid until the next tree_create. */
struct pack_inode *tree_inode(const struct tree *tree, uint32_t inode);
const char *tree_target(const struct tree *tree, uint32_t inode);

uint32_t tree_lookup(const struct tree *tree, uint32_t directory, const char *name);
/* Sets or replaces a name, or removes it with PACK_NONE. It and the directories above it then
 * belong to the current layer. */
void tree_link(struct tree *tree, uint32_t directory, const char *name, uint32_t inode);
/* Removes what lower layers have put at or below a name, or below the directory if `name` is
 * NULL. */
void tree_white_out(struct tree *tree, uint32_t directory, const char *name);

/* Appends a string to a field of the configuration. Complete one field before the next. */
void tree_add_to_field(struct tree *tree, enum pack_field field, const char *text);
/* Writes the index and the header. `root` is a directory or a regular file. */
[[nodiscard]] bool tree_finish(struct tree *tree, uint32_t root, struct err *err);

#endif
