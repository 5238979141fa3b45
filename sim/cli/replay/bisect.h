/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Exit statuses for `git bisect run`: 0 is a good commit, 1 a bad one, and 125 one that cannot be
 * tested. */
#ifndef SQUALL_CLI_BISECT_H
#define SQUALL_CLI_BISECT_H

/* Is --bisect among the options? */
bool bisect_is_asked(char **argv);
/* Runs the command without that option in a child process, and maps any way of ending to a status.
 * A wrong option or a scenario that this commit cannot read does not make a commit bad. Ctrl-C
 * gives 130, which ends the bisection. */
int bisect_run(int argc, char **argv, int (*command)(int argc, char **argv));

#endif
