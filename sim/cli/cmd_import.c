/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall import: converts another tool's file to a scenario, on standard output. */
#include "sim/cli/cli.h"

#include "sim/cli/import_survey.h"
#include "sim/import/import.h"
#include "sim/input/secret_places.h"

#include <argp.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

static const char doc[] =
    "Converts another tool's faults, load, client policy or measurements to a scenario. For a "
    "Compose file or Kubernetes manifests, it writes an outage test that refers to them. Comments "
    "in the scenario list every value that was not used, with its line. If the file omits a "
    "setting, the other tool's default applies. If KIND is omitted, squall detects it from the "
    "file's structure.\v"
    "Examples:\n"
    "  squall import chaos.yaml >scenario.yaml\n"
    "  squall import compose.yaml --allow-processes >scenario.yaml\n"
    "  squall import a.yaml b.yaml --allow-processes --curl write.txt >test.yaml\n"
    "  squall import manifests.yaml --allow-processes >scenario.yaml\n"
    "  squall import --part envoy.yaml\n\n"
    "Exit status: 0 on success; 2 if the file cannot be read, is not of a supported kind, or "
    "contains nothing that can be imported.";

#define REPEATS_MAX 256

enum {
    KEY_HTTP = 256,
    KEY_IMAGE_PATH,
    KEY_VARIABLE,
    KEY_CURVE,
    KEY_ALLOW_PROCESSES,
    KEY_CURL,
    KEY_OPENAPI
};

static const struct argp_option options[] = {
    {"part", 'p', NULL, 0, "print only the converted keys, for pasting into your own scenario", 0},
    {"http", KEY_HTTP, NULL, 0,
     "keep the methods, paths, headers and bodies of a k6 script's requests, for a program with "
     "'protocol: http'",
     0},
    {"image-path", KEY_IMAGE_PATH, "PATH", 0,
     "look for a deployment's images in this archive or OCI layout; may be repeated", 0},
    {"variable", KEY_VARIABLE, "NAME=VALUE", 0, "set a variable of a Compose file; may be repeated",
     0},
    {"curve", KEY_CURVE, "SERVICE", 0,
     "estimate the downtime with 1 to 5 replicas of a deployment's service, instead of testing "
     "outages",
     0},
    {"allow-processes", KEY_ALLOW_PROCESSES, NULL, 0,
     "run a deployment without faults, to find its ports, its jobs and requests that reach its "
     "stores",
     0},
    {"curl", KEY_CURL, "FILE", 0,
     "take a write, and optionally its login and its read, from the commands of a browser's 'Copy "
     "as cURL'. FILE may also be a command itself, or '-' for standard input; may be repeated",
     0},
    {"openapi", KEY_OPENAPI, "FILE", 0,
     "try the requests of this OpenAPI document. FILE may also be a path that a service serves", 0},
    {0},
};

struct arguments {
    const char *words[REPEATS_MAX]; /* the kind and the files */
    uint32_t word_count;
    const char *curls[REPEATS_MAX];
    uint32_t curl_count;
    const char *openapi;
    const char *curve;
    bool is_part;
    bool is_http;
    const char *image_paths[REPEATS_MAX];
    uint32_t image_path_count;
    const char *variables[REPEATS_MAX];
    uint32_t variable_count;
};

static void add_value(struct argp_state *state, const char **values, uint32_t *count,
                      const char *value)
{
    if (*count == REPEATS_MAX) {
        usage_error(state, MISTAKE_TOO_MANY_ARGUMENTS, "an option can be given at most %d times",
                    REPEATS_MAX);
        return;
    }
    values[(*count)++] = value;
}

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    switch (key) {
    case 'p':
        arguments->is_part = true;
        return 0;
    case KEY_HTTP:
        arguments->is_http = true;
        return 0;
    case KEY_IMAGE_PATH:
        add_value(state, arguments->image_paths, &arguments->image_path_count, argument);
        return 0;
    case KEY_VARIABLE:
        if (argument[0] == '=' || strchr(argument, '=') == NULL) {
            usage_error(state, MISTAKE_INVALID_VALUE, "--variable takes NAME=VALUE, not '%s'",
                        argument);
        }
        add_value(state, arguments->variables, &arguments->variable_count, argument);
        return 0;
    case KEY_CURVE:
        arguments->curve = argument;
        return 0;
    case KEY_CURL:
        add_value(state, arguments->curls, &arguments->curl_count, argument);
        return 0;
    case KEY_OPENAPI:
        if (arguments->openapi != NULL) {
            usage_error(state, MISTAKE_TOO_MANY_ARGUMENTS, "--openapi can be given only once");
        }
        arguments->openapi = argument;
        return 0;
    case ARGP_KEY_END:
        if ((arguments->curl_count > 0 || arguments->openapi != NULL) &&
            (arguments->is_part || !catalog_allows_programs())) {
            usage_error(state, MISTAKE_CONFLICTING_OPTIONS,
                        "--curl and --openapi need a run that tries their requests: %s",
                        arguments->is_part ? "remove --part" : "add --allow-processes");
        }
        if (arguments->curve != NULL && arguments->is_part) {
            usage_error(state, MISTAKE_CONFLICTING_OPTIONS,
                        "--curve writes a whole scenario: remove --part");
        }
        return 0;
    case KEY_ALLOW_PROCESSES:
        catalog_allow_programs();
        return 0;
    case ARGP_KEY_ARG:
        add_value(state, arguments->words, &arguments->word_count, argument);
        return 0;
    case ARGP_KEY_NO_ARGS:
        usage_error(state, MISTAKE_MISSING_ARGUMENT, "no file given");
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

/* Adds the kinds in the table to the help text. */
static char *add_kinds(int key, const char *text, void *)
{
    if (key != ARGP_KEY_HELP_POST_DOC) {
        return (char *)(uintptr_t)text; /* argp frees only a new text */
    }
    struct text help;
    text_init(&help);
    text_add(&help, "Kinds:\n");
    for (const struct import_kind *kind = import_kinds; kind->name != NULL; kind++) {
        text_printf(&help, "  %-13s %s\n", kind->name, kind->summary);
    }
    text_printf(&help, "\n%s", text);
    return help.data;
}

/* A directory may have the name of a kind. A bare word that names no file is a misspelled kind. */
static bool is_kind(const char *word)
{
    bool is_found = strpbrk(word, "./") == NULL && access(word, F_OK) != 0;
    for (const struct import_kind *kind = import_kinds; kind->name != NULL; kind++) {
        is_found |= strcmp(kind->name, word) == 0;
    }
    return is_found;
}

int cmd_import(int argc, char **argv)
{
    static const struct argp argp = {options, parse, "[KIND] FILE...", doc, NULL, add_kinds, NULL};
    struct arguments arguments = {0};
    secret_places_ignore();
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    struct diag diag;
    struct text out;
    uint32_t missed = 0;
    diag_init(&diag);
    text_init(&out);
    if (!catalog_allows_programs()) {
        catalog_run_nothing();
    }
    const uint32_t first = arguments.word_count > 1 && is_kind(arguments.words[0]);
    const struct import_options request = {.kind = first > 0 ? arguments.words[0] : NULL,
                                           .path = arguments.words[first],
                                           .further_paths = arguments.words + first + 1,
                                           .further_path_count = arguments.word_count - first - 1,
                                           .curls = arguments.curls,
                                           .curl_count = arguments.curl_count,
                                           .openapi = arguments.openapi,
                                           .catalog = catalog_get(),
                                           .is_part = arguments.is_part,
                                           .is_http = arguments.is_http,
                                           .curve = arguments.curve,
                                           .image_paths = arguments.image_paths,
                                           .image_path_count = arguments.image_path_count,
                                           .variables = arguments.variables,
                                           .variable_count = arguments.variable_count,
                                           .run_survey =
                                               catalog_allows_programs() ? import_survey : NULL};
    const bool is_fine = import_file(&request, &out, &missed, &diag);
    if (is_fine) {
        fputs(text_of(&out), stdout);
    }
    if (is_fine && missed > 0) {
        fprintf(stderr, "squall: %" PRIu32 " %s not converted; see the comments at the top\n",
                missed, missed == 1 ? "setting was" : "settings were");
    }
    diag_print(&diag, stderr);
    diag_release(&diag);
    text_release(&out);
    return is_fine ? EXIT_HELD : EXIT_USAGE;
}
