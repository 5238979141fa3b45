/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What happens when an assertion fails: one line with the place and the expression, then what the
 * context of this thread adds, then abort. The context is taken away before it is asked, so that a
 * context whose own assertion fails cannot go in circles. The context is the one variable of the
 * base layer that outlives a call; it never decides anything in a run, it only says where the run
 * was. */
#include "sim/base/base.h"

#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static _Thread_local struct assert_context *current_context;

/* Allocations of a few bytes are followed by no more than ASSERT(pointer != NULL). */
static bool is_memory_refused(const char *expression)
{
    const char *end = strstr(expression, " != NULL");
    return errno == ENOMEM && end != NULL && end[strlen(" != NULL")] == '\0';
}

void assert_failed(const char *expression, const char *file, int line)
{
    if (is_memory_refused(expression)) {
        machine_refused("out of memory (%s:%d)", file, line);
    }
    struct assert_context *context = current_context;
    current_context = NULL;
    fflush(stdout);
    fprintf(stderr, "%s:%d: assertion failed: %s\n", file, line, expression);
    if (context != NULL && context->print != NULL) {
        context->print(context->user, stderr);
    }
    fflush(stderr);
    current_context = context; /* the handler of SIGABRT reports through it */
    abort();
}

void machine_refused(const char *format, ...)
{
    ASSERT(format != NULL);
    char text[256];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    struct assert_context *context = current_context;
    current_context = NULL;
    if (context != NULL && context->on_refusal != NULL) {
        context->on_refusal(context->user, text);
    }
    fflush(stdout);
    fprintf(stderr, "squall: %s\n", text);
    _exit(MACHINE_REFUSED); /* what runs at exit may need what is refused */
}

struct assert_context *assert_context_set(struct assert_context *context)
{
    struct assert_context *before = current_context;
    current_context = context;
    return before;
}
