/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An arm64 process cannot single-step itself, so its steps are interpreted. An unknown instruction
 * ends the stepping, and the CPU executes it. No known one touches the vector registers. */
#include "sim/process/arch/aarch64/interpret.h"
#include "sim/process/arch/arch.h"

#include <string.h>

#define READ_TPIDR 0xd53bd040
#define CLREX      0xd5033f5f

static bool is_stepping;
static uint64_t exclusive; /* any interruption may clear it, as it clears the CPU's monitor */

void arch_set_stepping(mcontext_t *, bool is_on)
{
    is_stepping = is_on;
    exclusive = 0;
}

bool arch_is_stepping(const mcontext_t *)
{
    return is_stepping;
}

uint64_t *arch_step_register(mcontext_t *machine, uint32_t index)
{
    return (uint64_t *)(index == DECODE_SP ? &machine->sp : &machine->regs[index]);
}

static bool is_taken(struct interpreter *own)
{
    const uint32_t word = own->word;
    if (decode_is_conditional(word)) {
        return interpret_holds(own, decode_bits(word, 3, 0));
    }
    const uint64_t value = interpret_get(own, 0);
    const uint32_t bit = decode_bits(word, 31, 31) << 5 | decode_bits(word, 23, 19);
    const uint64_t tested = decode_is_bit_test(word)
                                ? value >> bit & 1
                                : interpret_cut(value, decode_bit(word, 31) ? 64 : 32);
    return (tested != 0) == decode_bit(word, 24);
}

static bool branch(struct interpreter *own)
{
    const uint32_t word = own->word;
    const uint64_t after = own->next;
    const uint64_t target = own->step->instruction + (uint64_t)decode_distance(word);
    bool is_call = false;
    if (decode_is_branch(word)) {
        own->next = target;
        is_call = decode_bit(word, 31);
    } else if (decode_is_conditional(word) || decode_is_zero_test(word) ||
               decode_is_bit_test(word)) {
        own->next = is_taken(own) ? target : after;
    } else if ((word & 0xff9ffc1f) == 0xd61f0000 && decode_bits(word, 22, 21) != 3) {
        own->next = interpret_get(own, 5);
        is_call = decode_bit(word, 21);
    } else {
        return false;
    }
    own->registers[DECODE_LINK] = is_call ? after : own->registers[DECODE_LINK];
    return own->next % ARM_INSTRUCTION_BYTES == 0 && own->next >> 48 == 0;
}

/* Programs run without pointer authentication, so its hints do nothing. */
static bool has_no_effect(uint32_t word)
{
    const uint32_t hint = decode_bits(word, 11, 5);
    const uint32_t barrier = decode_bits(word, 7, 5);
    return ((word & 0xfffff01f) == 0xd503201f && (hint <= 5 || (hint >= 20 && hint < 40))) ||
           ((word & 0xfffff01f) == 0xd503301f && barrier >= 4 && barrier <= 6) || /* dsb to isb */
           (word & 0xffc00000) == 0xf9800000;                                     /* prfm */
}

static bool run(struct interpreter *own, const mcontext_t *machine)
{
    struct step *step = own->step;
    *step = (struct step){.instruction = machine->pc};
    memcpy(step->value, machine->regs, sizeof(machine->regs));
    step->value[DECODE_SP] = machine->sp;
    memcpy(own->registers, step->value, sizeof(own->registers));
    own->word = arm_read_word(POINTER(const uint8_t, machine->pc));
    own->next = machine->pc + ARM_INSTRUCTION_BYTES;
    own->flags = (uint32_t)machine->pstate & DECODE_FLAGS;
    own->exclusive = own->word == CLREX ? 0 : exclusive;
    if ((own->word & ~31U) == READ_TPIDR) {
        interpret_set(own, 0, (uintptr_t)__builtin_thread_pointer());
        return true;
    }
    return own->word == CLREX || has_no_effect(own->word) ||
           (decode_is_access(own->word) ? interpret_access(own)
                                        : interpret_arithmetic(own) || branch(own));
}

/* STEP_VECTORS must never change in a loop, so it can stand for the second word of a pair. */
bool arch_describe_step(const mcontext_t *machine, struct step *step)
{
    struct interpreter own = {.step = step};
    const bool is_known = run(&own, machine);
    if (is_known && is_stepping && own.second != 0) {
        memcpy(&step->value[STEP_VECTORS], POINTER(const void, own.second), step->size);
    }
    return is_known;
}

bool arch_take_step(mcontext_t *machine)
{
    struct step step;
    struct interpreter own = {.step = &step, .is_real = true};
    if (!run(&own, machine)) {
        return false;
    }
    memcpy(machine->regs, own.registers, sizeof(machine->regs));
    machine->sp = own.registers[DECODE_SP];
    machine->pc = own.next;
    machine->pstate =
        (machine->pstate & ~(uint64_t)(DECODE_FLAGS | DECODE_BRANCH_TYPE)) | own.flags;
    exclusive = own.exclusive;
    return true;
}
