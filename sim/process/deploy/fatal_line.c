/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Among recent lines, the first with the highest rank wins, because later ones report consequences.
 * Servers also log FATAL for a single refused session, so of those lines the latest wins. The same
 * holds for a Java exception that a server logs as an error before it exits. */
#include "sim/process/deploy/fatal_line.h"
#include "sim/base/json.h"

#include <stdio.h>

#define RECENT_NS INT64_C(1000000000)

enum { RANK_FATAL = 1, RANK_SIGNAL, RANK_PANIC };
enum {
    AWAIT_NOTHING,
    AWAIT_MESSAGE,
    AWAIT_WHAT,
    AWAIT_GOROUTINE,
    AWAIT_GO_FRAME,
    AWAIT_JAVA_FRAME
};
enum { TRACE_NONE, TRACE_AFTER_ERROR, TRACE_OPEN };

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
