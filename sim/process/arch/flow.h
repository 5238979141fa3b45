/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Where an instruction leads, which tells the code of a function from its data. */
#ifndef SQUALL_PROCESS_ARCH_FLOW_H
#define SQUALL_PROCESS_ARCH_FLOW_H

#include <stdint.h>

enum arch_target {
    ARCH_TARGET_NONE,
    ARCH_TARGET_JUMP,     /* a direct jump, which may be conditional */
    ARCH_TARGET_COMPUTED, /* an indirect jump, which has no offset */
    ARCH_TARGET_OPERAND,  /* memory that is addressed relative to the instruction */
};

struct arch_flow {
    enum arch_target target;
    int64_t offset; /* of the target, from the end of the instruction */
    bool is_last;   /* the thread never continues with the next instruction */
    bool is_call;
};

/* `code` has ARCH_WALK_BYTES bytes. */
struct arch_flow arch_flow_of(const uint8_t *code);
/* True if the instruction reads and writes memory in one step, as locks do. */
bool arch_is_atomic(const uint8_t *code);

#endif
