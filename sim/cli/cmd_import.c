/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall import: converts another tool's file to a scenario, on standard output. */
#include "sim/cli/cli.h"

#include "sim/base/base.h"
#include "sim/import/import.h"

#include <argp.h>
#include <inttypes.h>

static const char doc[] =
    "Writes a scenario from a file of another tool: its faults, loads, policies or measured times. "
    "What could not be taken over stands in remarks at its beginning. The kind is told by the "
    "content.\v"
    "  squall import chaos.yaml >chaos-here.yaml\n"
    "  squall import --part envoy.yaml    (only what comes from the file)\n\n"
    "Exit status 0: it is written; 2: the file cannot be read as one of these.";

static const struct argp_option options[] = {
    {"part", 'p', NULL, 0, "only what the file says, to be put into a scenario of your own", 0},
    {0},
};

struct arguments {
    const char *kind;
    const char *file;
    bool is_part;
};

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct arguments *arguments = state->input;
    switch (key) {
    case 'p':
        arguments->is_part = true;
        return 0;
    case ARGP_KEY_ARG:
        if (state->arg_num > 1) {
            argp_error(state, "one file at a time");
        }
        arguments->kind = arguments->file;
        arguments->file = argument;
        return 0;
    case ARGP_KEY_NO_ARGS:
        argp_error(state, "no file given");
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

/* The kinds are those of the table. */
static char *add_kinds(int key, const char *text, void *input)
{
    (void)input;
    if (key != ARGP_KEY_HELP_POST_DOC) {
        return (char *)(uintptr_t)text; /* argp frees only what is new */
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

int cmd_import(int argc, char **argv)
{
    static const struct argp argp = {options, parse, "[KIND] FILE", doc, NULL, add_kinds, NULL};
    struct arguments arguments = {0};
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    struct diag diag;
    struct text out;
    uint32_t missed = 0;
    diag_init(&diag);
    text_init(&out);
    const bool is_fine =
        import_file(arguments.kind, arguments.file, arguments.is_part, &out, &missed, &diag);
    if (is_fine) {
        fputs(text_of(&out), stdout);
    }
    if (is_fine && missed > 0) {
        fprintf(stderr, "squall: %" PRIu32 " %s not taken over; the first lines say which\n",
                missed, missed == 1 ? "thing was" : "things were");
    }
    diag_print(&diag, stderr);
    diag_release(&diag);
    text_release(&out);
    return is_fine ? EXIT_HELD : EXIT_USAGE;
}
