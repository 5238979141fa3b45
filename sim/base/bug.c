/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/base/bug.h"

#include "sim/base/base.h"

#include <stdarg.h>
#include <unistd.h>

static bool is_reported;

void bug_report(const char *format, ...)
{
    if (is_reported) { /* the report itself has crashed */
        _exit(MACHINE_REFUSED);
    }
    is_reported = true;
    char text[176];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    machine_refused("internal error: %s. This is a bug in squall. Please report it", text);
}

bool bug_is_reported(void)
{
    return is_reported;
}
