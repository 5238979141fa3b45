/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The process's list of errors and warnings, stored as the text of a JSON array. */
#include "sim/base/diagnostics.h"

#include "sim/base/base.h"
#include "sim/base/json_writer.h"

#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

static struct text list; /* empty, or a complete array */
static bool has_error;

void diagnostics_record(const struct diagnostic *diagnostic)
{
    ASSERT(diagnostic->id != NULL && diagnostic->id[0] != '\0');
    ASSERT(diagnostic->message != NULL);
    has_error = has_error || !diagnostic->is_warning;
    if (list.length == 0) {
        text_add(&list, "[");
    } else {
        list.length--; /* removes the closing bracket */
    }
    json_add_line(&list, NULL, "{");
    json_add_string(&list, "severity", diagnostic->is_warning ? "warning" : "error");
    json_add_string(&list, "id", diagnostic->id);
    json_add_string(&list, "message", diagnostic->message);
    json_add_string(&list, "file", diagnostic->file);
    json_add_optional(&list, "line", diagnostic->line, 0);
    json_add_optional(&list, "column", diagnostic->line == 0 ? 0 : diagnostic->column, 0);
    json_add_string(&list, "suggestion", diagnostic->suggestion);
    text_add(&list, "}]");
}

struct style {
    FILE *out;
    const char *prefix;
    bool is_warning;
};

__attribute__((format(printf, 3, 0))) static void print(struct style style, struct err_kind kind,
                                                        const char *format, va_list arguments)
{
    char *message = NULL;
    const char *text = vasprintf(&message, format, arguments) >= 0 ? message : strerror(ENOMEM);
    (void)fprintf(style.out, "%s%s\n", style.prefix, text);
    diagnostics_record(&(struct diagnostic){.is_warning = style.is_warning,
                                            .id = kind.id,
                                            .message = text + strspn(text, " "),
                                            .suggestion = kind.suggestion});
    free(text == message ? message : NULL);
}

void diagnostics_error(struct err_kind kind, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    print((struct style){stderr, "squall: ", false}, kind, format, arguments);
    va_end(arguments);
}

void diagnostics_warn(struct err_kind kind, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    print((struct style){stderr, "squall: ", true}, kind, format, arguments);
    va_end(arguments);
}

void diagnostics_print(FILE *out, struct err_kind kind, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    print((struct style){out, "", true}, kind, format, arguments);
    va_end(arguments);
}

bool diagnostics_have_error(void)
{
    return has_error;
}

const char *diagnostics_json(void)
{
    return list.length == 0 ? "[]" : text_of(&list);
}
