/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Errors of the user's input or of the real machine, as text for a person.
 *
 * `bool f(..., struct err *err)`: false means that `err` holds a code and a text. Grammar: lower
 * case, no full stop, what failed first, the subject in single quotes. Callers add context in front
 * with err_wrap and return false. */
#ifndef SQUALL_BASE_ERR_H
#define SQUALL_BASE_ERR_H

#include <stdbool.h>

enum err_code {
    ERR_NONE,
    ERR_INPUT,  /* the scenario or the command line is wrong: exit 2 */
    ERR_SYSTEM, /* the real machine failed (disk full, file unreadable, ...): exit 5 */
};

/* A kind of mistake. It lets tools and tests recognize an error without reading its text. */
struct err_kind {
    const char *id;         /* a string literal that never changes, such as "unknown-key" */
    const char *suggestion; /* the name that the user probably meant; NULL: none */
};

struct err {
    enum err_code code;
    const char *id;       /* set by err_input and err_system; NULL after err_set */
    char suggestion[128]; /* set by err_input; "": none */
    char text[1024];
};

/* Both return false so that `return err_set(...)` reads well. `err` may be NULL: then nothing is
 * stored. */
bool err_set(struct err *err, enum err_code code, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Like err_set with ERR_INPUT, and also stores the kind of mistake. */
bool err_input(struct err *err, struct err_kind kind, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Like err_set with ERR_SYSTEM, and also stores the kind of failure. */
bool err_system(struct err *err, struct err_kind kind, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* `kind` with a suggested name, which may be NULL. */
struct err_kind err_suggest(struct err_kind kind, const char *suggestion);
/* The kind that is stored in `err`, or `otherwise`. It points into `err`. */
struct err_kind err_kind_or(const struct err *err, struct err_kind otherwise);
/* Puts "<context>: " in front of the text. */
bool err_wrap(struct err *err, const char *format, ...) __attribute__((format(printf, 2, 3)));

#endif
