/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An exit handler writes the file, because argp exits without returning to main. */
#include "sim/cli/diagnostics_file.h"

#include "sim/base/base.h"
#include "sim/base/diagnostics.h"
#include "sim/base/mistakes.h"
#include "sim/base/outfile.h"
#include "sim/campaign/open.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define VARIABLE "SQUALL_DIAGNOSTICS"

static char *path;
static pid_t owner; /* forked workers inherit the handler */

static void write_file(int status, void *)
{
    if (getpid() != owner) {
        return;
    }
    if (status == EXIT_USAGE && !diagnostics_have_error()) { /* argp has printed its own message */
        diagnostics_record(&(struct diagnostic){.id = MISTAKE_INVALID_USAGE.id,
                                                .message = "the command line is invalid"});
    }
    struct err err = {0};
    struct text out;
    text_init(&out);
    text_printf(&out, "{\"format\":1,\"status\":%d,\"diagnostics\":%s}\n", status,
                diagnostics_json());
    (void)fflush(stdout); /* the file may be /dev/stdout */
    if (!outfile_write(path, OUTFILE_OUTPUT, out.data, out.length, &err)) {
        _exit(exit_worse(status, fail(&err)));
    }
    text_release(&out);
}

void diagnostics_file_watch(void)
{
    const char *value = getenv(VARIABLE);
    if (value == NULL || value[0] == '\0') {
        return;
    }
    path = strdup(value);
    owner = getpid();
    ASSERT(path != NULL);
    unsetenv(VARIABLE); /* `squall doctor` starts squall again */
    const int result = on_exit(write_file, NULL);
    ASSERT(result == 0);
}
