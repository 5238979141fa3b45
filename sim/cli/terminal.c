/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Both streams are replaced by guarded ones, so no table or message has to escape its text.
 * squall's own progress writes to the descriptor itself. */
#include "sim/cli/terminal.h"

#include "sim/base/guard.h"

#include <unistd.h>

void terminal_guard(void)
{
    static struct guard output = {.descriptor = STDOUT_FILENO};
    static struct guard errors = {.descriptor = STDERR_FILENO};
    stdout = guard_open(&output, isatty(STDOUT_FILENO) ? _IOLBF : _IOFBF);
    stderr = guard_open(&errors, _IONBF);
}
