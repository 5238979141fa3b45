/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The models that are built in. The roof hands this table to the input layer; nothing else reads
 * it. */
#ifndef SQUALL_MODELS_MODELS_H
#define SQUALL_MODELS_MODELS_H

#include "squall.h"

#include <stdio.h>

/* NULL-terminated, in the order in which they are listed to users. Names are unique. */
extern const struct sq_model *const models_builtin[];

/* Those that this build lacks, each with the reason and the remedy; the last has no name. */
struct models_absent {
    const char *name;
    const char *reason;
};
extern const struct models_absent models_absent[];

/* Those whose groups are smaller than a world may be; the last has no name. */
struct models_limit {
    const char *name;
    uint32_t nodes;
};
extern const struct models_limit models_limits[];

/* Prints the reference page of the system calls of model `process`, as Markdown. */
void models_print_system_calls(FILE *out);
struct spec_program;
/* Checks the options of model `process` that do not depend on the host, such as patterns. Returns
 * NULL if they are valid, else the reason. The text is valid until the next call. */
const char *models_check_program(const struct spec_program *options);
/* The same for the volumes that two groups with valid options share. Both may be one group. */
const char *models_check_volumes(const struct spec_program *one, const struct spec_program *other);
/* These stand for sq_model.refuse and sq_model.code. The first one also examines the host. */
const char *models_refuse_program(const struct spec_program *options);
uint64_t models_hash_program(const struct spec_program *options);

/* The directories in which model `process` looks for a program after those of `programPath`. */
#define MODELS_SYSTEM_PATH "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

/* A program or file that the options of model `process` name. */
struct models_program {
    const char *name;
    const char *path;       /* "": it is not installed; valid only during the callback */
    const char *to_install; /* its value in `requires`; NULL: another option names it */
    bool is_selected;       /* the options give its path or its directory */
};
void models_list_programs(const struct spec_program *options,
                          void (*on_program)(void *context, const struct models_program *program),
                          void *context);

/* An image or a bind mount that the options of model `process` name. */
struct models_image {
    const char *name; /* the option `image`, or the mount's path in the container */
    const char *digest;
    bool is_mount;
};
struct err;
/* Imports them. This may run `docker` and `podman`. */
bool models_load_images(const struct spec_program *options, struct err *err);
/* Lists only what has been imported. */
void models_list_images(const struct spec_program *options,
                        void (*on_image)(void *context, const struct models_image *image),
                        void *context);

struct meter_totals;
/* Starts measuring a running node of model `process`, and turns its CPU costs off. From now on,
 * only models_meter_release notifies the program of requests. False: the node runs a client, which
 * is not measured. */
bool models_meter_begin(struct sq_env *env);
/* Notifies the program of the requests on at most `*count` sockets, and runs it. `count` points to
 * a uint32_t. Post this function to the node. */
void models_meter_release(struct sq_env *env, void *count);
const struct meter_totals *models_meter_read(const struct sq_env *env);

#define MODEL(name) extern const struct sq_model name;
#include "models.def"
#undef MODEL

#endif
