/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * GCC links libubsan next to libasan or libtsan. Its call that sets `log_path` then binds to the
 * other library, so it keeps writing its reports to standard error. */
#ifndef SQUALL_PRELOAD_UBSAN_H
#define SQUALL_PRELOAD_UBSAN_H

#include <stddef.h>

/* Sends a write of libubsan to the node's log. False: the current call comes from other code. */
bool ubsan_take_report(const char *text, size_t size);

#endif
