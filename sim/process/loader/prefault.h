/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Saves page faults in a program's new mappings. A page costs about half as much if the host
 * populates it in advance, and even less as part of a huge page. Nothing depends on whether the
 * host follows this advice. The advice for huge pages does keep a mapping from merging with its
 * neighbors, which sys_mremap and the simulated /proc/PID/maps hide. */
#ifndef SQUALL_LOADER_PREFAULT_H
#define SQUALL_LOADER_PREFAULT_H

/* Takes the arguments of a successful mmap(2), with the final address. */
void prefault_mapping(const long *arg);

#endif
