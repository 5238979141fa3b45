/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A seccomp filter with the restrictions of a container, for `squall doctor` and the tests. */
#ifndef SQUALL_CLI_CONTAINER_FILTER_H
#define SQUALL_CLI_CONTAINER_FILTER_H

/* Makes this process and its descendants fail the calls that Docker's default profile refuses to a
 * container without added capabilities. It also turns address randomization on. False: errno has
 * the cause. */
bool container_filter_install(void);
/* Makes one more system call fail with EPERM. If `first` is not negative, only the calls with that
 * first argument fail. */
bool container_filter_refuse(int number, int first);

#endif
