/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes assertions as the Antithesis SDK for C++ does: to a stream that it opens from a
 * constructor and never flushes. It builds as a plugin and, with -DPROGRAM, as a program. With
 * -DBROKEN, an assertion fails and the process then crashes. */
#include "squall.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

static FILE *output;

static void report(const char *type, const char *message, bool is_hit, bool condition)
{
    if (output != NULL) {
        (void)fprintf(output,
                      "{\"antithesis_assert\":{\"hit\":%s,\"must_hit\":true,\"assert_type\":\"%s\","
                      "\"message\":\"%s\",\"condition\":%s,\"details\":{\"total\":7},"
                      "\"location\":{\"file\":\"bank.c\",\"begin_line\":12}}}\n",
                      is_hit ? "true" : "false", type, message, condition ? "true" : "false");
    }
}

__attribute__((constructor)) static void open_output(void)
{
    const char *path = getenv("ANTITHESIS_SDK_LOCAL_OUTPUT");
    output = path != NULL ? fopen(path, "w") : NULL;
    if (output != NULL &&
        (fchmod(fileno(output), 0644) != 0 || ftruncate(fileno(output), 0) != 0)) {
        output = NULL;
    }
    report("always", "balances add up", false, false);
    report("sometimes", "a transfer is refused", false, false);
}

static void work(void)
{
    report("always", "balances add up", true, true);
    report("sometimes", "a transfer is refused", true, false);
#ifdef BROKEN
    report("always", "balances add up", true, false);
    abort();
#endif
}

#ifdef PROGRAM
int main(void)
{
    work();
    return pause();
}
#else
static enum sq_status boot(struct sq_env *env)
{
    (void)env;
    work();
    return SQ_OK;
}

static void never_called(struct sq_env *env, uint64_t tag)
{
    env->clock->start(env, 1, tag);
}

const struct sq_model *squall_plugin_v1(void);

const struct sq_model *squall_plugin_v1(void)
{
    static const struct sq_model model = {.abi_version = SQ_ABI_VERSION,
                                          .size = sizeof(model),
                                          .name = "asserts",
                                          .version = "1",
                                          .description = "reports assertions",
                                          .boot = boot,
                                          .timer = never_called};
    return &model;
}
#endif
