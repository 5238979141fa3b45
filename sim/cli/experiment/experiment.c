/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The command line of experiments: options that all of them take, and the order of opening, running
 * and ending. */
#include "reports/text/wrap.h"
#include "sim/base/base.h"
#include "sim/cli/experiment/experiment.h"

#include <string.h>

enum { KEY_RESTART = 512, KEY_QUICK };

static const struct argp_option options_of_all[] = {
    {"seeds", 's', "SEEDS", 0, "seeds to run at each point (default: the scenario's)", 0},
    {"seed", 's', NULL, OPTION_ALIAS | OPTION_HIDDEN, NULL, 0},
    {"restart", KEY_RESTART, NULL, 0, "discard earlier results", 0},
    {"out", 'o', "DIR", 0, "directory for the results and the report (default out/NAME-COMMAND)",
     0},
    {"quick", KEY_QUICK, NULL, 0, "run only the first 10 seeds", 0},
    {"quiet", 'q', NULL, 0, "do not show progress", 0},
    {0},
};

static error_t parse_all(int key, char *argument, struct argp_state *state)
{
    struct experiment_options *options = state->input;
    switch (key) {
    case 's':
        options->seeds = argument;
        return 0;
    case KEY_RESTART:
        options->is_restart = true;
        return 0;
    case 'o':
        options->out = argument;
        return 0;
    case KEY_QUICK:
        options->is_quick = true;
        return 0;
    case 'q':
        options->is_quiet = true;
        return 0;
    case ARGP_KEY_ARG:
        if (options->scenario != NULL) {
            usage_error(state, MISTAKE_TOO_MANY_ARGUMENTS, "more than one scenario");
        }
        options->scenario = argument;
        return 0;
    case ARGP_KEY_END:
        if (options->scenario == NULL) {
            usage_error(state, MISTAKE_MISSING_ARGUMENT, "no scenario given");
        }
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static void parse_arms(struct argp_state *state, const char *text)
{
    bool is_stuck = strcmp(text, "stuck") == 0;
    if (!is_stuck && strcmp(text, "all") != 0) {
        usage_error(state, MISTAKE_UNKNOWN_VALUE, "--arms takes 'all' or 'stuck', not '%s'", text);
    }
    if (is_stuck) {
        add_setting(state, "metastability.probe=none");
    }
}

error_t experiment_parse(int key, char *argument, struct argp_state *state)
{
    struct experiment_options *options = state->input;
    switch (key) {
    case ARGP_KEY_INIT:
        state->child_inputs[0] = options;
        return 0;
    case EXPERIMENT_KEY_LOAD:
        options->load = argument;
        return 0;
    case EXPERIMENT_KEY_TRIGGER:
        options->trigger = argument;
        return 0;
    case EXPERIMENT_KEY_ARMS:
        parse_arms(state, argument);
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

int experiment_command(const struct experiment_command *command, void *arguments, int argc,
                       char **argv)
{
    static const struct argp_child children_of_all[] = {
        {.argp = &set_argp}, {.argp = &workers_argp}, {0}};
    static const struct argp all = {options_of_all,  parse_all, NULL, NULL,
                                    children_of_all, NULL,      NULL};
    const struct argp_child children[] = {
        {&all, 0, "Options of all experiments:", 1}, {.argp = &trust_argp}, {0}};
    const struct argp argp = {command->options, command->parse, "SCENARIO", command->doc,
                              children,         NULL,           NULL};
    struct experiment_options *options = arguments;
    text_init(&options->command_line);
    add_command_line(&options->command_line, command->kind.name, argv);
    argp_parse(&argp, argc, argv, 0, NULL, arguments);
    static_assert(SETS_MAX == EXPERIMENT_SETS_MAX, "an experiment takes every --set");
    memcpy(options->sets, shared_options.sets, sizeof(shared_options.sets));
    options->set_count = shared_options.set_count;
    options->jobs = shared_options.jobs;
    options->deadline_ns = shared_options.deadline_ns;
    struct experiment experiment;
    int status = experiment_begin(&experiment, &command->kind, options);
    if (status == EXIT_HELD) {
        status = command->run(&experiment, arguments);
        experiment_end(&experiment);
    }
    text_release(&options->command_line);
    return status;
}

void experiment_answer(struct experiment *experiment, struct text *sentences)
{
    const double none = __builtin_nan("");
    ASSERT(sentences->length > 0);
    const char *answer = arena_strndup(&experiment->arena, sentences->data, sentences->length - 1);
    text_release(sentences);
    wrap_paragraph(stdout, 2, answer);
    experiment_point(experiment, "answer", none, none, (struct interval){none, none}, answer);
}
