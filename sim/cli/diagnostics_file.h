/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The file that the environment variable SQUALL_DIAGNOSTICS names. It receives the exit status and
 * the errors and warnings of any command as JSON, even if the command line is invalid. */
#ifndef SQUALL_CLI_DIAGNOSTICS_FILE_H
#define SQUALL_CLI_DIAGNOSTICS_FILE_H

/* Arranges for the file to be written when this process exits. */
void diagnostics_file_watch(void);

#endif
