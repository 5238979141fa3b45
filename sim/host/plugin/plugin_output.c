/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Redirects a plugin's output to the trace. The engine also prints while node code runs (a failed
 * assertion, the trace itself). So, as with malloc, only the plugin's references are patched: its
 * `stdout` and `stderr` are separate variables, and functions that print to an implicit stream are
 * replaced. libstdc++ captured the real streams when it was loaded, so its calls on them are
 * inspected. */
#include "sim/host/plugin/plugin_output.h"

#include "sim/base/base.h"
#include "sim/host/node.h"
#include "sim/host/plugin/shared_objects.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* The plugin's stdout and stderr. */
static FILE *output;
static FILE *errors;

static bool say(const char *data, size_t size)
{
    struct node *node = node_current();
    if (node != NULL) {
        node_say(node, data, size);
    }
    return node != NULL;
}

static ssize_t write_output(void *cookie, const char *data, size_t size)
{
    return say(data, size) ? (ssize_t)size
                           : (ssize_t)fwrite(data, 1, size, cookie == &output ? stdout : stderr);
}

/* The stream is unbuffered, because a buffer would mix the partial lines of several processes. */
static FILE *open_output(FILE **which)
{
    FILE *file = fopencookie((void *)which, "w", (cookie_io_functions_t){.write = write_output});
    ASSERT(file != NULL);
    setvbuf(file, NULL, _IONBF, 0);
    return file;
}

/* ---------------------------------------------------------------- functions that name no stream */

__attribute__((format(printf, 1, 0))) static int own_vprintf(const char *format, va_list arguments)
{
    return vfprintf(output, format, arguments);
}

__attribute__((format(printf, 1, 2))) static int own_printf(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    const int length = vfprintf(output, format, arguments);
    va_end(arguments);
    return length;
}

/* The variant for -D_FORTIFY_SOURCE. */
__attribute__((format(printf, 2, 0))) static int own_vprintf_checked(int, const char *format,
                                                                     va_list arguments)
{
    return vfprintf(output, format, arguments);
}

__attribute__((format(printf, 2, 3))) static int own_printf_checked(int, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    const int length = vfprintf(output, format, arguments);
    va_end(arguments);
    return length;
}

static int own_puts(const char *text)
{
    return fprintf(output, "%s\n", text);
}

static int own_putchar(int letter)
{
    return fputc(letter, output);
}

static void own_perror(const char *text)
{
    const char *error = strerror(errno);
    const bool has_text = text != NULL && text[0] != '\0';
    fprintf(errors, "%s%s%s\n", has_text ? text : "", has_text ? ": " : "", error);
}

/* ------------------------------------------------------ functions that receive the real streams */

static FILE *own_of(FILE *stream)
{
    return stream == stdout ? output : stream == stderr ? errors : stream;
}

static size_t own_fwrite(const void *data, size_t size, size_t count, FILE *stream)
{
    return fwrite(data, size, count, own_of(stream));
}

static int own_fputc(int letter, FILE *stream)
{
    return fputc(letter, own_of(stream));
}

static ssize_t own_write(int descriptor, const void *data, size_t size)
{
    const bool is_output = descriptor == STDOUT_FILENO || descriptor == STDERR_FILENO;
    return is_output && say(data, size) ? (ssize_t)size : write(descriptor, data, size);
}

/* ---------------------------------------------------------------------------------- redirection */

typedef void (*function)(void);

static void redirect(void *, const struct reference *reference)
{
    static const struct {
        const char *name;
        function own;
    } functions[] = {
        {"printf", (function)own_printf},
        {"vprintf", (function)own_vprintf},
        {"__printf_chk", (function)own_printf_checked},
        {"__vprintf_chk", (function)own_vprintf_checked},
        {"puts", (function)own_puts},
        {"putchar", (function)own_putchar},
        {"putchar_unlocked", (function)own_putchar},
        {"perror", (function)own_perror},
        {"fwrite", (function)own_fwrite},
        {"fputc", (function)own_fputc},
        {"putc", (function)own_fputc},
        {"write", (function)own_write},
    };
    if (reference->own != NULL) {
        return;
    }
    if (strcmp(reference->name, "stdout") == 0) {
        *reference->place = &output;
    } else if (strcmp(reference->name, "stderr") == 0) {
        *reference->place = &errors;
    }
    for (uint32_t i = 0; i < ARRAY_COUNT(functions); i++) {
        if (strcmp(functions[i].name, reference->name) == 0) {
            memcpy(reference->place, &functions[i].own, sizeof(void *));
        }
    }
}

void plugin_output_redirect(void)
{
    if (output == NULL) {
        output = open_output(&output);
        errors = open_output(&errors);
    }
    shared_objects_change(redirect);
}
