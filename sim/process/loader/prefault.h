/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Saves page faults in a program's new mappings. A page costs about half as much if the host
 * populates it in advance, and even less as part of a huge page. Programs cannot observe either, so
 * nothing depends on whether the host follows this advice. */
#ifndef SQUALL_LOADER_PREFAULT_H
#define SQUALL_LOADER_PREFAULT_H

/* Takes the arguments of a successful mmap(2), with the final address. */
void prefault_mapping(const long *arg);

#endif
