/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall compare: reports whether one build is better or worse than another. It is the same as
 * `squall gate` with a baseline. */
#include "sim/cli/cli.h"
#include "sim/cli/gate.h"

static const char doc[] =
    "Reports regressions and improvements between two builds, by comparing runs with the same "
    "seed.\v"
    "OLD and NEW are results, as for `squall gate`. This command equals `squall gate NEW "
    "--baseline OLD`, so the checks and thresholds of NEW are evaluated too.\n\n" BASELINE_PROMISE
    "\n\n"
    "Exit status: the same as for `squall run`. It is 99 if a regression exceeds the scenario's "
    "`baseline` limits (`squall explain baseline`), and 3 if there is too little data to compare.";

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct gate_arguments *arguments = state->input;
    switch (key) {
    case ARGP_KEY_INIT:
        state->child_inputs[0] = arguments;
        return 0;
    case ARGP_KEY_ARG:
        if (state->arg_num > 1) {
            usage_error(state, MISTAKE_TOO_MANY_ARGUMENTS,
                        "too many arguments: give two results, OLD and NEW");
        }
        *(state->arg_num == 0 ? &arguments->baseline : &arguments->results) = argument;
        return 0;
    case ARGP_KEY_END:
        if (state->arg_num < 2) {
            usage_error(state, MISTAKE_MISSING_ARGUMENT, "give two results, OLD and NEW");
        }
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

int cmd_compare(int argc, char **argv)
{
    static const struct argp_child children[] = {{&gate_argp, 0, NULL, 0}, {0}};
    static const struct argp argp = {NULL, parse, "OLD NEW", doc, children, NULL, NULL};
    struct gate_arguments arguments = {.results = NULL};
    argp_parse(&argp, argc, argv, 0, NULL, &arguments);
    return gate_results(&arguments);
}
