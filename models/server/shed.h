/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Load shedding by priority: the fuller a server is, the more important a request must be. */
#ifndef SQUALL_MODELS_SERVER_SHED_H
#define SQUALL_MODELS_SERVER_SHED_H

#include "squall.h"

#define SHED_ALL 1000000

enum shed_law { /* in the order of the choices of the option shedLaw */
                SHED_CUBIC,
                SHED_LINEAR,
};

struct shedding {
    enum shed_law law;
    uint32_t from;  /* requests in the server at which shedding starts; <= until */
    uint32_t until; /* requests at which all new ones are rejected; 0: no shedding */
};

/* The importance, in millionths, that a request must exceed to be admitted; -1: any is admitted. */
int32_t shed_bar(const struct shedding *shedding, uint32_t in_system);
/* Is a request rejected if `in_system` requests are in the server when it arrives? */
bool shed_refuses(const struct shedding *shedding, uint32_t in_system, enum sq_priority priority);

#endif
