/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Cells: the working copies of the values that a batch of requests accesses. Each comes from its
 * path in a git tree, or from the `read` callback. Cells are read once, modified in memory step by
 * step, and written together. */
#ifndef SQUALL_MODELS_SHARED_CELLS_H
#define SQUALL_MODELS_SHARED_CELLS_H

#include "merge/merge.h"
#include "objects/draft.h"

#define CELL_NAMES_MAX 21
#define CELL_NAME_SIZE 21 /* 20 digits and the NUL */

/* The path of a value: the names of the enclosing trees, then its own. */
struct cell_path {
    uint32_t count;
    char names[CELL_NAMES_MAX][CELL_NAME_SIZE];
};

struct cell {
    uint64_t key;
    struct object value;  /* empty: the key has no value */
    struct object before; /* value before the current request */
    uint64_t request;     /* the last request that accessed the cell */
    bool is_changed;
};

/* Initialise the first five fields, and the next two unless they are 0. For a store without a
 * repository, initialise env, type, read and store. */
struct cells {
    struct sq_env *env;
    struct repository *repository;
    const struct merge_type *type; /* type of all values */
    void (*locate)(const struct sq_env *env, uint64_t key, struct cell_path *path);
    struct object_name tree; /* the tree that values are read from */
    uint32_t keys;           /* keys that share one value; 0: one value per key */
    sq_time step_time;       /* delay between two steps of a request */
    enum sq_status (*read)(void *store, uint64_t key, struct object *value);
    void *store;
    struct cell *items;
    uint32_t count;
    uint32_t capacity;
    uint64_t requests;
};

/* The bytes of a value, as its type takes them. */
struct merge_bytes cells_bytes(const struct object *value);
void cells_release(struct cells *cells);
/* Finds the key's cell. The pointer is valid until another cell is looked up. */
enum sq_status cells_find(struct cells *cells, uint64_t key, struct cell **found);
void cells_set(struct cells *cells, struct cell *cell, const void *data, size_t size);
/* Applies the request and appends the response to `reply`. If a step fails, all cells are rolled
 * back. `steps` are the steps that follow the request. */
enum sq_status cells_apply(struct cells *cells, const struct sq_kv_request *request,
                           const void *steps, struct object *reply);
/* Writes the modified trees. Without changes, *tree is the original tree. */
enum sq_status cells_write(const struct cells *cells, struct object_name *tree);
/* Reads a key's value from any tree. The result is empty if the key has no value. */
enum sq_status cells_read(const struct cells *cells, const struct object_name *tree, uint64_t key,
                          struct object *value);

#endif
