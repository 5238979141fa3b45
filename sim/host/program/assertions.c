/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An SDK writes {"antithesis_assert": {...}} for the first true and the first false evaluation of a
 * site. A line with "hit": false only announces the site. The message identifies a site. */
#include "sim/host/program/assertions.h"

#include "sim/base/json.h"
#include "sim/base/probe_name.h"
#include "sim/base/secrets.h"
#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/host/program/program.h"
#include "sim/host/program/templates.h"
#include "sim/spec/judging.h"
#include "sim/spec/program.h"
#include "sim/spec/program_paths.h"

#include <stdio.h>

#define MESSAGE_SIZE 240
#define DETAILS_SIZE 200
#define TEXT_SIZE    (MESSAGE_SIZE + 2 * DETAILS_SIZE + 64)

static bool has_image(const struct sq_env *env)
{
    return spec_program_of(((const struct node *)env)->group)->image[0] != '\0';
}

const char *const *assertions_variables(const struct sq_env *env)
{
    static const char *const variables[] = {"ANTITHESIS_STOP_FAULTS",
                                            ASSERTIONS_LIBRARY,
                                            "ANTITHESIS_SDK_LOCAL_OUTPUT",
                                            ASSERTIONS_PATH,
                                            "ANTITHESIS_OUTPUT_DIR",
                                            "/dev",
                                            NULL};
    return has_image(env) ? variables : &variables[2];
}

void assertions_declare_probe(struct sq_env *env, const char *name)
{
    const struct sq_observer *observer = node_of(env)->world->observer;
    if (observer->on_declared != NULL) {
        observer->on_declared(observer->context, name);
    }
}

/* `name` identifies the cause. */
static void violate(struct sq_env *env, const char *name, const char *text)
{
    char escaped[PROGRAM_ESCAPED_SIZE(TEXT_SIZE)];
    program_escape(name, strnlen(name, TEXT_SIZE), escaped);
    const struct signature signature = signature_of_name(SPEC_ANTITHESIS, escaped, strlen(escaped));
    program_escape(text, strnlen(text, TEXT_SIZE), escaped);
    node_violate(node_of(env), (struct node_death){SPEC_ANTITHESIS, escaped, &signature});
}

static void display(const char *value, char *text, size_t room)
{
    text[0] = '\0';
    if (value != NULL && *value != 'n' && strncmp(value, "{}", 2) != 0) {
        char whole[4 * TEXT_SIZE]; /* a cut must not leave the start of a secret */
        json_display(value, whole, sizeof(whole));
        const char *masked = secrets_mask(whole);
        if (masked == whole) {
            json_display(value, text, room);
        } else {
            (void)snprintf(text, room, "%s", masked);
        }
    }
}

static void report_failure(struct sq_env *env, const char *assertion, const char *message)
{
    const char *location = json_find(assertion, "location");
    char file[DETAILS_SIZE];
    char room[ROOTED_PATH_SIZE];
    char line[24];
    char details[DETAILS_SIZE];
    char text[TEXT_SIZE];
    display(location != NULL ? json_find(location, "file") : NULL, file, sizeof(file));
    display(location != NULL ? json_find(location, "begin_line") : NULL, line, sizeof(line));
    display(json_find(assertion, "details"), details, sizeof(details));
    const char *path = spec_paths_locate(spec_paths_of(node_of(env)->world->spec), file, room);
    const bool has_file = file[0] != '\0';
    (void)snprintf(text, sizeof(text), "the assertion '%s' failed%s%.*s%s%s%s%s", message,
                   has_file ? " at " : "", DETAILS_SIZE, path,
                   has_file && line[0] != '\0' ? ":" : "", has_file ? line : "",
                   details[0] != '\0' ? ": " : "", details);
    char name[MESSAGE_SIZE]; /* released signatures end before these words */
    const char *end = strstr(message, PHRASE_NAME_END);
    (void)snprintf(name, sizeof(name), "%.*s", end != NULL ? (int)(end - message) : MESSAGE_SIZE,
                   message);
    violate(env, name, text);
}

static bool is_boolean(const char *value)
{
    return value != NULL && (*value == 't' || *value == 'f');
}

/* Returns what is wrong with the assertion, or NULL. */
static const char *evaluate(struct sq_env *env, const char *assertion)
{
    const char *hit = json_find(assertion, "hit");
    const char *must_hit = json_find(assertion, "must_hit");
    const char *condition = json_find(assertion, "condition");
    const char *type = json_find(assertion, "assert_type");
    const char *name = json_find(assertion, "message");
    if (!is_boolean(hit) || !is_boolean(must_hit) || !is_boolean(condition)) {
        return PHRASE_NOT_BOOLEAN;
    }
    if (name == NULL || *name != '"') {
        return PHRASE_NOT_STRING;
    }
    const bool is_always = type != NULL && json_is(type, "always");
    const bool is_sometimes = type != NULL && json_is(type, "sometimes");
    if (!is_always && !is_sometimes && (type == NULL || !json_is(type, "reachability"))) {
        return PHRASE_BAD_TYPE;
    }
    char message[MESSAGE_SIZE];
    char escaped[PROGRAM_ESCAPED_SIZE(MESSAGE_SIZE)];
    char probe[PROBE_NAME_SIZE];
    display(name, message, sizeof(message));
    program_escape(message, strlen(message), escaped);
    probe_name_make(SPEC_ANTITHESIS_PREFIX, escaped, probe);
    const bool is_probe = is_sometimes || json_is_true(must_hit);
    if (is_probe) {
        assertions_declare_probe(env, probe);
    }
    if (is_probe && json_is_true(hit) && (!is_sometimes || json_is_true(condition))) {
        env->trace->sometimes(env, probe);
    }
    env->trace->sometimes(env, PROBE_NAME_ASSERTIONS);
    /* An Unreachable holds as long as it is only announced. */
    const bool is_unreachable = !is_always && !is_probe;
    if (json_is_true(hit) && (is_unreachable || (is_always && !json_is_true(condition)))) {
        report_failure(env, assertion, message);
    } else if (is_unreachable || (is_always && json_is_true(hit))) {
        env->trace->always(env, true, SPEC_ANTITHESIS, NULL);
    }
    return NULL;
}

static void read_lifecycle(struct sq_env *env, const char *line)
{
    const char *setup = json_find(line, "antithesis_setup");
    const char *status = setup != NULL ? json_find(setup, "status") : NULL;
    const char *quiet = json_find(line, ASSERTIONS_STOP_FAULTS);
    uint64_t quiet_ms = 0;
    if (status != NULL && json_is(status, "complete")) {
        templates_complete_setup(env);
    }
    if (quiet != NULL && json_integer(quiet, &quiet_ms) && quiet_ms <= INT64_MAX / NS_PER_MS) {
        templates_stop_faults(env, (int64_t)quiet_ms * NS_PER_MS);
    }
}

/* Python's json.dumps writes these numbers, which JSON lacks, without quotes. */
static void quote_numbers(const char *line, struct text *quoted)
{
    static const char *const numbers[] = {"NaN", "Infinity", "-Infinity"};
    bool is_in_string = false;
    while (*line != '\0') {
        const char *number = NULL;
        for (size_t i = 0; !is_in_string && i < ARRAY_COUNT(numbers); i++) {
            number = strncmp(line, numbers[i], strlen(numbers[i])) == 0 ? numbers[i] : number;
        }
        if (number != NULL) {
            text_printf(quoted, "\"%s\"", number);
            line += strlen(number);
            continue;
        }
        const size_t length = *line == '\\' && line[1] != '\0' ? 2 : 1;
        is_in_string = is_in_string != (*line == '"');
        text_add_bytes(quoted, line, length);
        line += length;
    }
}

static void read_json(struct sq_env *env, const char *line)
{
    const bool is_object = *line == '{' && json_is_valid(line);
    const char *assertion = is_object ? json_find(line, "antithesis_assert") : NULL;
    const char *error = !is_object          ? PHRASE_NOT_OBJECT
                        : assertion != NULL ? evaluate(env, assertion)
                                            : NULL;
    if (error != NULL) {
        char text[TEXT_SIZE];
        char name[DETAILS_SIZE];
        (void)snprintf(name, sizeof(name), PHRASE_BAD_ASSERTION, error);
        (void)snprintf(text, sizeof(text), "%s (the line: %.300s)", name, line);
        violate(env, name, text);
    } else if (assertion == NULL) {
        read_lifecycle(env, line);
    }
}

void assertions_read_line(struct sq_env *env, const char *line)
{
    line += strspn(line, " \t\r");
    if (*line == '\0') {
        return;
    }
    if (strstr(line, "NaN") == NULL && strstr(line, "Infinity") == NULL) {
        read_json(env, line);
        return;
    }
    struct text quoted;
    text_init(&quoted);
    quote_numbers(line, &quoted);
    read_json(env, text_of(&quoted));
    text_release(&quoted);
}
