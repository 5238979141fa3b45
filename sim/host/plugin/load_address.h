/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Makes dlopen load a plugin at the same address in every process, although the kernel randomizes
 * addresses. A plugin may then hash or order pointers to its static data and functions.
 *
 * The address depends on the plugin's file name. Under an emulator, valgrind or `ulimit -v`, the
 * kernel chooses the address as usual. */
#ifndef SQUALL_SIM_LOAD_ADDRESS_H
#define SQUALL_SIM_LOAD_ADDRESS_H

#include "sim/base/vec.h"

struct load_address {
    struct vec blocks; /* the reserved ranges */
};

/* Until load_address_release, new mappings go to the address range of the plugin `path`. */
void load_address_init(struct load_address *address, const char *path);
void load_address_release(struct load_address *address);
/* From now on the kernel chooses the addresses. `squall doctor` uses this to vary them. */
void load_address_leave_to_kernel(void);

#endif
