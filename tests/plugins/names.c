/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Creates files whose names are valid on a simulated disk but must never reach git or a
 * checkout. */
#include "squall.h"

#ifndef MEBIBYTES
#define MEBIBYTES 0
#endif

static const char *const names[] = {
    "../../above", ".git/config", "git~1", "/root//file", "100%", "two\nlines", "\"quoted\"", ".",
#ifdef CLASH
    "both",        "both/below",
#endif
};

static enum sq_status boot(struct sq_env *env)
{
    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        sq_file file;
        if (env->disk->open(env, names[i], SQ_OPEN_CREATE, &file) != SQ_OK ||
            env->disk->write(env, file, names[i], 1, 0) != SQ_OK ||
            env->disk->truncate(env, file, 1 + ((uint64_t)MEBIBYTES << 20)) != SQ_OK) {
            return SQ_E_IO;
        }
        env->disk->close(env, file);
    }
    return SQ_OK;
}

static void request(struct sq_env *env, const struct sq_request *request)
{
    env->call->reply(env, request->reply_to, SQ_E_UNAVAILABLE, SQ_NODE_NONE, NULL, 0);
}

static const struct sq_model model = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(struct sq_model),
    .name = "names",
    .version = "1",
    .description = "files with odd names",
    .boot = boot,
    .request = request,
};

__attribute__((visibility("default"))) const struct sq_model *squall_plugin_v1(void);

const struct sq_model *squall_plugin_v1(void)
{
    return &model;
}
