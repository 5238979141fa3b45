/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A model that prints with every C output function, and leaves half a line before it sleeps. */
#include "squall.h"

#include <errno.h>
#include <stdio.h>
#include <unistd.h>

static enum sq_status boot(struct sq_env *env)
{
    int length = printf("printf of %s\n", env->name);
    fprintf(stderr, "half a");
    env->clock->sleep(env, 1000000);
    fputs(" line\n", stdout);
    puts("puts");
    putchar('c');
    putc('\n', stdout);
    length += (int)write(STDOUT_FILENO, "write\n", 6);
    errno = ENOENT;
    perror("perror");
    env->trace->log(env, "log");
    fputs("unended", stderr);
    return length == 19 ? SQ_OK : SQ_E_CRASH;
}

static void request(struct sq_env *env, const struct sq_request *request)
{
    struct sq_kv_reply reply = {0};
    env->call->reply(env, request->reply_to, SQ_OK, SQ_NODE_NONE, &reply, sizeof(reply));
}

const struct sq_model *squall_plugin_v1(void)
{
    static const struct sq_model model = {
        .abi_version = SQ_ABI_VERSION,
        .size = sizeof(struct sq_model),
        .name = "prints",
        .version = "1",
        .description = "a model that prints",
        .boot = boot,
        .request = request,
    };
    return &model;
}
