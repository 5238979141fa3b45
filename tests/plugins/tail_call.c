/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A model that crashes in the last call of a callback. With -O2, that call is a jump, so the plugin
 * has no frame on the stack. -DIN_LIBC selects a crash in libc instead of at address 0. */
#include "squall.h"

static void *volatile nowhere;
static void (*volatile nothing)(void);

static enum sq_status boot(struct sq_env *env)
{
    (void)env;
    return SQ_OK;
}

static void request(struct sq_env *env, const struct sq_request *request)
{
    (void)env, (void)request, (void)nowhere, (void)nothing;
#ifdef IN_LIBC
    memcpy(nowhere, request->data, request->size);
#else
    nothing();
#endif
}

__attribute__((visibility("default"))) const struct sq_model *squall_plugin_v1(void);

const struct sq_model *squall_plugin_v1(void)
{
    static const struct sq_model model = {.abi_version = SQ_ABI_VERSION,
                                          .size = sizeof(model),
                                          .name = "tail-call",
                                          .version = "1",
                                          .description = "crashes in a tail call",
                                          .boot = boot,
                                          .request = request};
    return &model;
}
