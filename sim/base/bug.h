/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Ends squall after a failure of its own code, which is never a finding about the tested code. */
#ifndef SQUALL_BASE_BUG_H
#define SQUALL_BASE_BUG_H

/* Ends the process as machine_refused does, with exit status 5. The text says what failed. */
[[noreturn]] void bug_report(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* For assert_context.on_refusal: true if bug_report has called it. */
bool bug_is_reported(void);

#endif
