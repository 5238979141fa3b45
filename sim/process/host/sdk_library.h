/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds squall's libvoidstar.so (voidstar/voidstar.h), which every container mounts. */
#ifndef SQUALL_PROCESS_SDK_LIBRARY_H
#define SQUALL_PROCESS_SDK_LIBRARY_H

#include "sim/image/pack.h"

/* The first call imports the file, and workers inherit the result. A missing file is a host error,
 * which does not return. */
const struct pack *sdk_library_pack(void);
/* Mixes the file into `hash`. */
uint64_t sdk_library_hash(uint64_t hash);

#endif
