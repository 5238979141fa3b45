/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Among recent lines, the first with the highest rank wins, because later ones report consequences.
 * Servers also log FATAL for a single refused session, so of those lines the latest wins. The same
 * holds for a Java exception that a server logs as an error before it exits. */
#include "sim/process/deploy/fatal_line.h"
#include "sim/base/json.h"

#include <stdio.h>

#define RECENT_NS        INT64_C(1000000000)
#define PYTHON_LINES_MAX 10 /* after an exception: the rest of its message, and exit handlers */

enum { RANK_FATAL = 1, RANK_SIGNAL, RANK_PANIC };
enum {
    AWAIT_NOTHING,
    AWAIT_MESSAGE,
    AWAIT_WHAT,
    AWAIT_GOROUTINE,
    AWAIT_GO_FRAME,
    AWAIT_JAVA_FRAME,
    AWAIT_DOTNET_FRAME,
    AWAIT_JS_SOURCE,
    AWAIT_JS_ERROR,
    AWAIT_JS_FRAME
};
enum { TRACE_NONE, TRACE_AFTER_ERROR, TRACE_OPEN };
enum { PYTHON_NONE, PYTHON_OPEN, PYTHON_IGNORED };

static const struct {
    const char *text;
    uint32_t rank;
    bool is_start; /* the explanation begins with this text */
} markers[] = {
    {"panic: ", RANK_PANIC, true},                 /* Go */
    {"fatal error: ", RANK_PANIC, true},           /* Go's runtime */
    {"panicked at ", RANK_PANIC, true},            /* Rust */
    {"Assertion `", RANK_PANIC, true},             /* glibc */
    {"Assertion failed", RANK_PANIC, true},        /* musl */
    {"AssertionError", RANK_PANIC, true},          /* Python, Java */
    {"Exception in thread ", RANK_PANIC, true},    /* Java */
    {"terminate called ", RANK_PANIC, true},       /* C++ */
    {"PANIC: ", RANK_PANIC, true},                 /* PostgreSQL */
    {"TRAP: ", RANK_PANIC, true},                  /* PostgreSQL */
    {"Guru Meditation: ", RANK_PANIC, true},       /* redis-server */
    {"' is not true", RANK_PANIC, false},          /* redis-server */
    {"\"level\":\"panic\"", RANK_PANIC, false},    /* zap, logrus */
    {"\"level\":\"fatal\"", RANK_SIGNAL, false},   /* zap, logrus */
    {"crashed by signal", RANK_SIGNAL, true},      /* redis-server */
    {"[FTL] ", RANK_SIGNAL, true},                 /* NATS */
    {"Error creating agent: ", RANK_SIGNAL, true}, /* Consul */
    {"Error starting agent: ", RANK_SIGNAL, true}, /* Consul */
    {"FATAL", RANK_FATAL, true},
};

/* A JSON line has its timestamp and fields around the message. */
static void keep(struct fatal_line *fatal, const char *line)
{
    const char *message = *line == '{' && json_is_valid(line) ? json_find(line, "msg") : NULL;
    const char *error = message != NULL ? json_find(line, "error") : NULL;
    if (message == NULL) {
        size_t length = strnlen(line, sizeof(fatal->text) - 1);
        while (length > 0 && ((unsigned char)line[length] & 0xc0) == 0x80) {
            length--; /* do not split a character */
        }
        (void)snprintf(fatal->text, sizeof(fatal->text), "%.*s", (int)length, line);
        return;
    }
    json_display(message, fatal->text, sizeof(fatal->text));
    const size_t length = strlen(fatal->text);
    if (error != NULL && length + 16 < sizeof(fatal->text)) {
        memcpy(fatal->text + length, ": ", sizeof(": "));
        json_display(error, fatal->text + length + 2, sizeof(fatal->text) - length - 2);
    }
}

static bool starts(const char *line, const char *prefix)
{
    return strncmp(line, prefix, strlen(prefix)) == 0;
}

static void append(struct fatal_line *fatal, const char *separator, const char *text, size_t length)
{
    const size_t used = strlen(fatal->text) + strlen(separator);
    fatal->awaited = AWAIT_NOTHING;
    if (used + 1 >= sizeof(fatal->text)) {
        return;
    }
    length = length < sizeof(fatal->text) - 1 - used ? length : sizeof(fatal->text) - 1 - used;
    while (length > 0 && ((unsigned char)text[length] & 0xc0) == 0x80) {
        length--; /* do not split a character */
    }
    memcpy(fatal->text + used - strlen(separator), separator, strlen(separator));
    memcpy(fatal->text + used, text, length);
    fatal->text[used + length] = '\0';
}

/* Unrelated bugs share these first lines. The message or the function tells them apart. */
static void await_rest(struct fatal_line *fatal)
{
    const char *text = fatal->text;
    const bool is_open = starts(text, "panicked at ") && text[strlen(text) - 1] == ':';
    fatal->awaited = is_open                                ? AWAIT_MESSAGE
                     : starts(text, "terminate called ")    ? AWAIT_WHAT
                     : starts(text, "panic: runtime error") ? AWAIT_GOROUTINE
                     : starts(text, "Exception in thread ") ? AWAIT_JAVA_FRAME
                                                            : AWAIT_NOTHING;
    if (starts(text, "AssertionError") && fatal->frame[0] != '\0') {
        append(fatal, " in ", fatal->frame, strlen(fatal->frame));
    }
}

static void read_rest(struct fatal_line *fatal, const char *line)
{
    const char *text = line + strspn(line, " \t");
    const char *call = strrchr(text, '(');
    if (fatal->awaited == AWAIT_MESSAGE ||
        (fatal->awaited == AWAIT_WHAT && starts(text, "what():"))) {
        append(fatal, " ", text, strlen(text));
    } else if (fatal->awaited == AWAIT_GOROUTINE && starts(line, "goroutine ")) {
        fatal->awaited = AWAIT_GO_FRAME;
    } else if (fatal->awaited == AWAIT_GO_FRAME && text == line && call != NULL &&
               !starts(text, "runtime.") && !starts(text, "panic(")) {
        for (const char *at = text; at < call; at++) {
            text = *at == '/' ? at + 1 : text; /* the import path is long */
        }
        append(fatal, " in ", text, (size_t)(call - text));
    } else if (fatal->awaited == AWAIT_JAVA_FRAME && starts(text, "at ") && call != NULL &&
               !starts(text, "at java.") && !starts(text, "at jdk.") && !starts(text, "at sun.")) {
        append(fatal, " in ", text + strlen("at "), (size_t)(call - text) - strlen("at "));
    } else if (fatal->awaited == AWAIT_DOTNET_FRAME && starts(text, "at ") &&
               !starts(text, "at System.") && !starts(text, "at Microsoft.") &&
               !starts(text, "at Interop.")) {
        append(fatal, " in ", text + strlen("at "), strcspn(text + strlen("at "), "("));
    } else if (fatal->awaited == AWAIT_JS_FRAME && starts(text, "at ") && call != NULL &&
               call > text + strlen("at ") && !starts(call, "(node:") && !starts(call, "(<")) {
        append(fatal, " in ", text + strlen("at "), (size_t)(call - 1 - text) - strlen("at "));
    }
}

/* Does the text start with a class name such as java.io.EOFException? */
static bool is_java_exception(const char *text)
{
    const size_t length = strcspn(text, ": \t");
    return (text[length] == '\0' || text[length] == ':') && memchr(text, '.', length) != NULL &&
           ((length > 9 && starts(text + length - 9, "Exception")) ||
            (length > 5 && starts(text + length - 5, "Error")));
}

/* A logged stack trace follows its ERROR line, and ends with the root cause. */
static void read_logged_trace(struct fatal_line *fatal, const char *line, sq_time now)
{
    const bool is_cause = fatal->trace == TRACE_OPEN && starts(line, "Caused by: ");
    const char *exception = is_cause ? line + strlen("Caused by: ") : line;
    if (is_cause || (fatal->trace == TRACE_AFTER_ERROR && is_java_exception(line))) {
        fatal->trace = TRACE_OPEN;
        if (fatal_line_of(fatal, now) == NULL || fatal->rank == RANK_FATAL) {
            keep(fatal, exception);
            fatal->rank = RANK_FATAL;
            fatal->time = now;
            fatal->awaited = AWAIT_JAVA_FRAME;
        }
    } else if (fatal->trace != TRACE_OPEN || *line != '\t') {
        const bool is_error = strstr(line, "ERROR") != NULL || strstr(line, "SEVERE") != NULL;
        fatal->trace = is_error ? TRACE_AFTER_ERROR : TRACE_NONE;
    }
}

void fatal_line_read(struct fatal_line *fatal, const char *line, sq_time now)
{
    if (fatal->awaited != AWAIT_NOTHING && fatal_line_of(fatal, now) != NULL) {
        read_rest(fatal, line);
    }
    read_logged_trace(fatal, line, now);
    const char *function = starts(line, "  File \"") ? strstr(line, ", in ") : NULL;
    if (function != NULL) {
        (void)snprintf(fatal->frame, sizeof(fatal->frame), "%s", function + strlen(", in "));
    }
    for (size_t i = 0; i < sizeof(markers) / sizeof(markers[0]); i++) {
        const char *at = strstr(line, markers[i].text);
        if (at == NULL) {
            continue;
        }
        if (fatal_line_of(fatal, now) == NULL || markers[i].rank > fatal->rank ||
            fatal->rank == RANK_FATAL) {
            keep(fatal, markers[i].is_start && *line != '{' ? at : line);
            fatal->rank = markers[i].rank;
            fatal->time = now;
            await_rest(fatal);
        }
        return;
    }
}

const char *fatal_line_of(const struct fatal_line *fatal, sq_time now)
{
    return fatal->rank > 0 && now - fatal->time <= RECENT_NS ? fatal->text : NULL;
}

void fatal_line_explain(const struct fatal_line *fatal, const char *last_line, sq_time now,
                        char text[FATAL_LINE_SIZE])
{
    const char *line = fatal_line_of(fatal, now);
    const size_t length = strcspn(last_line, ": ");
    const char *name = memrchr(last_line, '.', length);
    name = name != NULL ? name + 1 : last_line;
    if (line == NULL && fatal->frame[0] != '\0' && last_line[length] != ' ' && *name >= 'A' &&
        *name <= 'Z') {
        (void)snprintf(text, FATAL_LINE_SIZE, "%.*s in %s", (int)length, last_line, fatal->frame);
    } else {
        (void)snprintf(text, FATAL_LINE_SIZE, "%s", line != NULL ? line : "");
    }
}

/* ------------------------------------------------------------------------------ uncaught errors */

/* RANK_PANIC: the runtime ends the program after this report. RANK_FATAL: it may be a consequence,
 * or the program may have handled the error. */
static void find(struct uncaught_line *uncaught, const char *line, uint32_t rank, uint32_t awaited,
                 sq_time now)
{
    if (fatal_line_of(&uncaught->found, now) == NULL || rank >= uncaught->found.rank) {
        uncaught->found = (struct fatal_line){.rank = rank, .time = now, .awaited = awaited};
        uncaught->lines_after = 0;
        keep(&uncaught->found, line);
    }
}

/* Is it a place such as /app/main.js:12 or node:fs:573? */
static bool is_js_place(const char *line)
{
    if (*line != '/' && !starts(line, "node:") && !starts(line, "file://") &&
        !starts(line, "[eval") && !starts(line, "[stdin]") && !starts(line, "<anonymous")) {
        return false;
    }
    const char *colon = strrchr(line, ':');
    return colon != NULL && colon[1] != '\0' && colon[1 + strspn(colon + 1, "0123456789")] == '\0';
}

/* Node.js prints the place, its source line, a caret, the error, the stack and its version. */
static void read_node_js(struct uncaught_line *uncaught, const char *line, sq_time now)
{
    struct fatal_line *error = &uncaught->node_js;
    if (starts(line, "Node.js v") && fatal_line_of(error, now) != NULL) {
        find(uncaught, error->text, RANK_PANIC, AWAIT_NOTHING, now);
    } else if (is_js_place(line)) {
        *error = (struct fatal_line){.awaited = AWAIT_JS_SOURCE};
    } else if (error->awaited == AWAIT_JS_SOURCE) {
        error->awaited = AWAIT_JS_ERROR;
    } else if (error->awaited == AWAIT_JS_ERROR && line[strspn(line, " \t^")] != '\0') {
        *error = (struct fatal_line){.rank = RANK_PANIC, .time = now, .awaited = AWAIT_JS_FRAME};
        keep(error, line);
    } else if (error->awaited == AWAIT_JS_FRAME) {
        read_rest(error, line);
    }
}

static bool is_log_record(const char *line)
{
    return (*line >= '0' && *line <= '9') || strstr(line, "INFO") != NULL ||
           strstr(line, "WARN") != NULL || strstr(line, "ERROR") != NULL ||
           strstr(line, "CRITICAL") != NULL;
}

/* The exception is the first line without an indent after a traceback. A program that continues
 * logging has handled it. */
static void read_python(struct uncaught_line *uncaught, const char *line, sq_time now)
{
    if (uncaught->found.rank == RANK_FATAL &&
        (++uncaught->lines_after > PYTHON_LINES_MAX || is_log_record(line))) {
        uncaught->found.rank = 0;
    }
    if (strcmp(line, "Traceback (most recent call last):") == 0) {
        uncaught->python =
            starts(uncaught->previous, "Exception ignored ") ? PYTHON_IGNORED : PYTHON_OPEN;
    } else if (uncaught->python != PYTHON_NONE && *line != ' ') {
        if (uncaught->python == PYTHON_OPEN) {
            find(uncaught, line, RANK_FATAL, AWAIT_NOTHING, now);
        }
        uncaught->python = PYTHON_NONE;
    }
}

/* glibc writes "PROGRAM: FILE:LINE: FUNCTION: Assertion `...' failed.". In C++, the function has
 * its type and parameters. It comes first here, because a signature cuts a long expression. */
static void read_assertion(struct uncaught_line *uncaught, const char *line, sq_time now)
{
    const char *assertion = strstr(line, ": Assertion `");
    const bool is_later =
        uncaught->found.rank == RANK_PANIC && fatal_line_of(&uncaught->found, now) != NULL;
    if (assertion == NULL || is_later) {
        return;
    }
    const char *start = assertion;
    while (start > line && !starts(start - 1, ": ")) {
        start--;
    }
    const char *parameters = memchr(start, '(', (size_t)(assertion - start));
    const char *end = parameters != NULL ? parameters : assertion;
    const char *space = memrchr(start, ' ', (size_t)(end - start));
    if (space != NULL) {
        find(uncaught, "", RANK_PANIC, AWAIT_NOTHING, now);
        append(&uncaught->found, "", space + 1, (size_t)(end - space - 1));
        append(&uncaught->found, "", assertion, strlen(assertion));
    }
}

void uncaught_line_read(struct uncaught_line *uncaught, const char *line, sq_time now)
{
    const char *previous = uncaught->previous;
    if (uncaught->found.awaited != AWAIT_NOTHING && fatal_line_of(&uncaught->found, now) != NULL) {
        read_rest(&uncaught->found, line);
    }
    read_node_js(uncaught, line, now);
    read_python(uncaught, line, now);
    read_assertion(uncaught, line, now);
    if (strcmp(line, "Process terminated.") == 0) { /* .NET */
        find(uncaught, line, RANK_PANIC, AWAIT_MESSAGE, now);
    } else if (starts(line, "Unhandled exception. ") || starts(line, "Process terminated. ") ||
               strcmp(line, "Stack overflow.") == 0) {
        find(uncaught, line, RANK_PANIC, AWAIT_DOTNET_FRAME, now);
    } else if (starts(line, "escript: exception ")) { /* Erlang */
        find(uncaught, line, RANK_PANIC, AWAIT_NOTHING, now);
    } else if (starts(line, "Crash dump is being written") && *previous != '\0') {
        find(uncaught, previous, RANK_PANIC, AWAIT_NOTHING, now);
    } else if (starts(line, "PC=0x") && starts(previous, "SIG")) { /* Go */
        find(uncaught, previous, RANK_SIGNAL, AWAIT_NOTHING, now);
    }
    size_t length = strnlen(line, sizeof(uncaught->previous) - 1);
    while (length > 0 && ((unsigned char)line[length] & 0xc0) == 0x80) {
        length--; /* do not split a character */
    }
    memcpy(uncaught->previous, line, length);
    uncaught->previous[length] = '\0';
}

const char *uncaught_line_of(const struct uncaught_line *uncaught, const struct fatal_line *fatal,
                             sq_time now)
{
    const char *other = fatal_line_of(fatal, now);
    /* Unlike Java, Python names only the thread in this line, and without quotes. */
    const bool is_python_thread = other != NULL && starts(other, "Exception in thread ") &&
                                  !starts(other, "Exception in thread \"");
    return uncaught->found.rank == RANK_PANIC || other == NULL || is_python_thread
               ? fatal_line_of(&uncaught->found, now)
               : NULL;
}
