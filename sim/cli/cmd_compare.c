/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall compare: reports whether one build is better or worse than another. It is the same as
 * `squall gate` with a baseline. */
#include "sim/cli/cli.h"
#include "sim/cli/gate.h"

static const char doc[] =
    "Says what got worse or better from one build to the next, run against run on the same "
    "seeds.\v"
    "OLD and NEW are results as `squall gate` takes them; the same as `squall gate NEW --baseline "
    "OLD`, so NEW is judged by itself, too.\n\n" BASELINE_PROMISE "\n\n"
    "Exit status: as that of `squall run`; 99 where something got worse by more than `baseline` in "
    "the scenario allows (`squall explain baseline`), 3 where there is too little to compare.";

static error_t parse(int key, char *argument, struct argp_state *state)
{
    struct gate_arguments *arguments = state->input;
    switch (key) {
    case ARGP_KEY_INIT:
        state->child_inputs[0] = arguments;
        return 0;
    case ARGP_KEY_ARG:
        if (state->arg_num > 1) {
            argp_error(state, "two results are compared, OLD and NEW, and no more");
        }
        *(state->arg_num == 0 ? &arguments->baseline : &arguments->results) = argument;
        return 0;
    case ARGP_KEY_END:
        if (state->arg_num < 2) {
            argp_error(state, "two results are compared, OLD and NEW");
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
