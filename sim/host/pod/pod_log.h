/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Parts of the kubelet's lines in a container's log, by which a story finds them. */
#ifndef SQUALL_SIM_POD_LOG_H
#define SQUALL_SIM_POD_LOG_H

#define POD_LOG_FAILURE " probe failed "
#define POD_LOG_KILL    "stopping the container, because it "

#endif
