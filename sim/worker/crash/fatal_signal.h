/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Contains crashes of the code under test. A fatal signal, abort, exit or failed assertion ends the
 * simulated process, and not the real one. With a sanitizer, whose own report is better, it ends
 * the real process too. */
#ifndef SQUALL_WORKER_FATAL_SIGNAL_H
#define SQUALL_WORKER_FATAL_SIGNAL_H

#include <stdint.h>

/* Installs the handlers permanently. Returns false with a sanitizer. A crash in squall's own code
 * ends in bug_report. `otherwise` is called for signals that were sent, and for crashes of a plugin
 * while no node runs, and must not return; NULL: the default action. */
bool fatal_signal_watch(void (*otherwise)(int number));
/* The number of processes that died this way. They leave residue: leaked or corrupted C library
 * memory, and half-updated variables. */
uint32_t fatal_signal_count(void);

#endif
