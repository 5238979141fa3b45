/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The files of memfd_create(2) are real files without a description, like those of the host. These
 * functions hide what the host's kernel and file systems add to Linux 6.1, or lack. */
#ifndef SQUALL_PRELOAD_MEMFD_H
#define SQUALL_PRELOAD_MEMFD_H

/* fcntl(2) with F_GET_SEALS or F_ADD_SEALS, for any descriptor without a description. */
long memfd_control_seals(const long *arg);
/* Older kernels refuse even a read-only shared mapping of a file with F_SEAL_WRITE, unless the
 * descriptor is read-only too. Returns such a descriptor if mmap(2) needs one, or else -1. */
long memfd_reopen_sealed(const long *arg);

#endif
