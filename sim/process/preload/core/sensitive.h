/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Makes the sensitive instructions (arch/cpu.h) fault in the code that a program maps from files.
 * The fault handler (trap.c) then emulates them. */
#ifndef SQUALL_PRELOAD_SENSITIVE_H
#define SQUALL_PRELOAD_SENSITIVE_H

/* Where the file that is being mapped begins in its real file, such as an image's pack. Reset it to
 * 0 after the call. */
extern long sensitive_file_start;

/* Takes the arguments of an mmap(2) that has succeeded, with the resulting address, and with a real
 * descriptor and offset. */
void sensitive_replace(const long *arg);
/* Warns if sensitive_replace has left what may be an instruction. The warning names the file of a
 * descriptor, or with -1 the program. */
void sensitive_report(long descriptor);

#endif
