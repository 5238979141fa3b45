/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The command line of experiments (sim/campaign/points.h): `squall map` and similar commands. */
#ifndef SQUALL_CLI_EXPERIMENT_H
#define SQUALL_CLI_EXPERIMENT_H

#include "sim/campaign/points.h"
#include "sim/cli/cli.h"

#include <argp.h>

/* Rows for a command's option table, for options that several commands share with their own help
 * text. A command's own keys begin at EXPERIMENT_KEY_OWN. --arms is 'all', or 'stuck', which
 * disables the probe by a setting. */
enum { EXPERIMENT_KEY_LOAD = 256, EXPERIMENT_KEY_TRIGGER, EXPERIMENT_KEY_ARMS, EXPERIMENT_KEY_OWN };
#define EXPERIMENT_LOAD(about) {"load", EXPERIMENT_KEY_LOAD, "[PATH=]FROM..TO[/COUNT]", 0, about, 0}
#define EXPERIMENT_TRIGGER(form, about) {"trigger", EXPERIMENT_KEY_TRIGGER, form, 0, about, 0}
#define EXPERIMENT_ARMS                                                                            \
    {"arms",                                                                                       \
     EXPERIMENT_KEY_ARMS,                                                                          \
     "all|stuck",                                                                                  \
     0,                                                                                            \
     "stuck: skip the mitigation run; faster, but metastable and permanent failures are "          \
     "not distinguished (default all)",                                                            \
     0}
/* Parses the shared options. A command with its own options calls it for all other keys. The
 * parser's input is the command's arguments, which begin with a struct experiment_options. */
error_t experiment_parse(int key, char *argument, struct argp_state *state);

struct experiment_command {
    struct experiment_kind kind;
    const char *doc;
    const struct argp_option *options;
    error_t (*parse)(int key, char *argument, struct argp_state *state);
    /* Called once the scenario is open and its theory inputs are read. Returns the exit status. */
    int (*run)(struct experiment *experiment, void *arguments);
};
/* Runs a whole command: parses the command line into `arguments`, opens the scenario and runs it.
 * `arguments` must begin with a zeroed struct experiment_options. Returns the exit status. */
int experiment_command(const struct experiment_command *command, void *arguments, int argc,
                       char **argv);

/* Prints the sentences that answer the experiment, each of which ends with a space, and keeps them
 * for its report. Releases the text. */
void experiment_answer(struct experiment *experiment, struct text *sentences);

#endif
