/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decoding arm64 code. The interpreter of steps is compared with the CPU. */
#include "sim/process/arch/cpu.h"
#include "sim/process/arch/flow.h"
#include "sim/process/arch/step.h"
#include "tests/unit/harness.h"

#include <string.h>
#include <sys/mman.h>

#define PAGE         65536UL
#define REACH        (256UL << 20) /* more than that of any branch */
#define TRIALS       600           /* for each class */
#define FLAGS        0xf0000000U
#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

#define NOP    0xd503201f
#define RET    0xd65f03c0
#define CNTVCT 0xd53be043 /* mrs x3, cntvct_el0 */
#define DCZID  0xd53b00e5 /* mrs x5, dczid_el0 */

static uint64_t draw(void)
{
    static uint64_t state;
    uint64_t value = state += 0x9e3779b97f4a7c15;
    value = (value ^ value >> 30) * 0xbf58476d1ce4e5b9;
    value = (value ^ value >> 27) * 0x94d049bb133111eb;
    return value ^ value >> 31;
}

/* ------------------------------------------------------------------------------ the interpreter */

struct outcome {
    mcontext_t machine;
    alignas(16) uint64_t memory[8];
};

static alignas(16) uint64_t memory[8];
static mcontext_t *native; /* the registers before the instruction, and then after it */
static mcontext_t suspended;

static void copy_registers(mcontext_t *to, const mcontext_t *from)
{
    memcpy(to->regs, from->regs, sizeof(to->regs));
    to->sp = from->sp;
    to->pc = from->pc;
    to->pstate = (to->pstate & ~(uint64_t)FLAGS) | (from->pstate & FLAGS);
}

/* SIGUSR1 enters the instruction. Whatever follows it faults. */
static void on_signal(int number, siginfo_t *, void *context)
{
    mcontext_t *machine = &((ucontext_t *)context)->uc_mcontext;
    copy_registers(number == SIGUSR1 ? &suspended : native, machine);
    copy_registers(machine, number == SIGUSR1 ? native : &suspended);
}

static bool run(struct outcome *outcome, bool is_native)
{
    bool is_known = true;
    memcpy(memory, outcome->memory, sizeof(memory));
    native = &outcome->machine;
    arch_set_stepping(native, false);
    if (is_native) {
        (void)raise(SIGUSR1);
    } else {
        is_known = arch_take_step(native);
    }
    memcpy(outcome->memory, memory, sizeof(memory));
    return is_known;
}

static uint64_t draw_operand(void)
{
    static const uint64_t edges[] = {0, 1, 4, 31, INT32_MAX, 1U << 31, UINT32_MAX, INT64_MAX};
    const uint64_t edge = edges[draw() % COUNT(edges)];
    const uint64_t kind = draw() % 3;
    return kind == 0 ? draw() : kind == 1 ? edge : ~edge;
}

/* False: the interpreter does not know the instruction, or the trial would be unsafe. */
static bool prepare(struct outcome *start, const uint32_t *code, struct step *step)
{
    mcontext_t *machine = &start->machine;
    const uintptr_t wanted = (uintptr_t)&memory[2];
    *start = (struct outcome){.machine = {.pc = (uintptr_t)code, .pstate = draw() & FLAGS}};
    for (uint32_t i = 0; i < STEP_REGISTERS; i++) {
        *arch_step_register(machine, i) = draw_operand();
        start->memory[i % COUNT(memory)] = draw_operand();
    }
    uint64_t *base = arch_step_register(machine, *code >> 5 & 31);
    if ((*code & 0x0a000000) == 0x08000000) {
        *base = wanted;
        (void)arch_describe_step(machine, step);
        *base += wanted - step->address;
    }
    struct outcome after = *start;
    return arch_describe_step(machine, step) && (step->size == 0 || step->address == wanted) &&
           run(&after, false) && after.machine.pc != machine->pc;
}

/* A register that is no input may only keep its own value. */
static bool has_all_inputs(struct outcome start, const struct outcome *end, const struct step *step)
{
    for (uint32_t i = 0; i < STEP_REGISTERS; i++) {
        *arch_step_register(&start.machine, i) ^=
            ((step->used | step->moved) >> i & 1) != 0 ? 0 : ~15UL;
    }
    struct outcome other = start;
    mcontext_t expected = end->machine;
    bool is_equal = run(&other, false) && other.machine.pc == expected.pc &&
                    other.machine.pstate == expected.pstate &&
                    memcmp(other.memory, end->memory, sizeof(memory)) == 0;
    for (uint32_t i = 0; i < STEP_REGISTERS; i++) {
        const uint64_t value = *arch_step_register(&other.machine, i);
        const uint64_t own = *arch_step_register(&expected, i);
        is_equal &= value == own ||
                    (value == *arch_step_register(&start.machine, i) && own == step->value[i]);
    }
    return is_equal;
}

static bool is_same(const struct outcome *one, const struct outcome *other)
{
    return memcmp(one->machine.regs, other->machine.regs, sizeof(one->machine.regs)) == 0 &&
           one->machine.sp == other->machine.sp && one->machine.pc == other->machine.pc &&
           one->machine.pstate == other->machine.pstate &&
           memcmp(one->memory, other->memory, sizeof(memory)) == 0;
}

/* Returns how many of the instructions the interpreter knows. */
static uint32_t compare_class(uint32_t *code, uint32_t mask, uint32_t value)
{
    uint32_t known = 0;
    for (uint32_t i = 0; i < TRIALS; i++) {
        static struct outcome start;
        static struct outcome real;
        static struct outcome interpreted;
        struct step step;
        const uint32_t word = ((uint32_t)draw() & ~mask) | value;
        *code = word;
        __builtin___clear_cache((char *)code, (char *)(code + 1));
        if (!prepare(&start, code, &step)) {
            continue;
        }
        real = interpreted = start;
        known += run(&real, true) && run(&interpreted, false);
        const bool is_right =
            is_same(&real, &interpreted) && has_all_inputs(start, &interpreted, &step);
        CHECK_EQUAL(is_right ? 0 : word, 0);
    }
    return known;
}

TEST(aarch64, steps_agree_with_the_cpu)
{
    static const int signals[] = {SIGUSR1, SIGILL, SIGSEGV, SIGBUS};
    static const uint32_t classes[][2] = {
        {0x1f000000, 0x10000000}, {0x1f000000, 0x11000000}, {0x1f000000, 0x12000000},
        {0x1f800000, 0x12000000}, {0x1f000000, 0x13000000}, {0x1f000000, 0x0a000000},
        {0x7fe0ffe0, 0x2a0003e0}, {0x1f000000, 0x0b000000}, {0x1f00fc00, 0x0b000000},
        {0x1fe00000, 0x0b200000}, {0x3fe00000, 0x3a400000}, {0x3fe00000, 0x1a800000},
        {0x7fe0c000, 0x1ac00000}, {0x7f000000, 0x1b000000}, {0x3f000000, 0x39000000},
        {0x3f000000, 0x38000000}, {0x3f200c00, 0x38200800}, {0x3f200c00, 0x38200000},
        {0x3e000000, 0x28000000}, {0x3f007c00, 0x08007c00}, {0x3f3f7c00, 0x081f7c00},
        {0x7c000000, 0x14000000}, {0xff000000, 0x54000000}, {0x7c000000, 0x34000000},
        {0xff9ffc1f, 0xd61f0000}, {0xffffffe0, 0xd53bd040}, {0x00000000, 0x00000000},
    };
    static char stack[4 * PAGE];
    struct sigaction previous[COUNT(signals)];
    stack_t previous_stack;
    char *region = mmap(NULL, 2 * REACH, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    CHECK(mprotect(region + REACH, PAGE, PROT_READ | PROT_WRITE | PROT_EXEC) == 0);
    sigaltstack(&(stack_t){.ss_sp = stack, .ss_size = sizeof(stack)}, &previous_stack);
    for (size_t i = 0; i < COUNT(signals); i++) {
        sigaction(
            signals[i],
            &(struct sigaction){.sa_sigaction = on_signal, .sa_flags = SA_SIGINFO | SA_ONSTACK},
            &previous[i]);
    }
    for (size_t i = 0; i < COUNT(classes); i++) {
        CHECK(compare_class((void *)(region + REACH), classes[i][0], classes[i][1]) > TRIALS / 20);
    }
    for (size_t i = 0; i < COUNT(signals); i++) {
        sigaction(signals[i], &previous[i], NULL);
    }
    sigaltstack(&previous_stack, NULL);
    munmap(region, 2 * REACH);
}

/* ----------------------------------------------------------------------------------- the search */

static enum arch_certainty prove(const uint32_t *words, size_t count, bool has_function)
{
    const struct arch_code code = {(const uint8_t *)words, count * sizeof(*words)};
    const size_t at = arch_find_sensitive(code, 0);
    CHECK(at < code.size);
    return arch_prove_sensitive(code, at, (struct arch_function){0, has_function ? code.size : 0},
                                (struct arch_constants){0});
}

TEST(aarch64, only_code_is_replaced)
{
    const uint32_t bare[] = {CNTVCT, RET};
    const uint32_t literal[] = {0x58000040, RET, 0, CNTVCT}; /* ldr x0, .+8 */
    uint32_t data[17];
    uint32_t proven = 0;
    CHECK_EQUAL(prove(bare, COUNT(bare), false), CERTAINTY_PROVEN);
    CHECK_EQUAL(prove(bare, COUNT(bare), true), CERTAINTY_PROVEN);
    CHECK_EQUAL(prove(literal, COUNT(literal), true), CERTAINTY_NONE);
    for (uint32_t trial = 0; trial < 1000; trial++) {
        for (size_t i = 0; i < COUNT(data); i++) {
            data[i] = i == COUNT(data) / 2 ? CNTVCT : (uint32_t)draw();
        }
        proven += prove(data, COUNT(data), false) == CERTAINTY_PROVEN;
    }
    CHECK_EQUAL(proven, 0);
}

TEST(aarch64, the_block_size_becomes_a_constant)
{
    uint32_t word = DCZID;
    arch_replace_sensitive((uint8_t *)&word);
    CHECK_EQUAL(word, 0xd2800285); /* mov x5, #0x14 */
}

TEST(aarch64, shared_and_atomic_instructions)
{
    static const struct {
        uint32_t word;
        bool is_shared;
        bool is_atomic;
    } cases[] = {
        {NOP, false, false},        {0xf94007e0, false, false}, /* ldr x0, [sp, 8] */
        {0xf94007a0, true, false},                              /* ldr x0, [x29, 8] */
        {0x910003fd, false, false},                             /* mov x29, sp */
        {0xf94007a0, false, false}, {0x94000001, true, false},  /* bl */
        {0xd63f0020, true, false},                              /* blr x1 */
        {0x88dffc20, true, false},                              /* ldar w0, [x1] */
        {0x885ffc20, true, true},                               /* ldaxr w0, [x1] */
        {0x8802fc20, false, true},                              /* stlxr w2, w0, [x1] */
        {0x88e0fc41, true, true},                               /* casal w0, w1, [x2] */
        {0xb8e00020, true, true},                               /* ldaddal w0, w0, [x1] */
    };
    struct arch_walk walk = {0};
    for (size_t i = 0; i < COUNT(cases); i++) {
        uint8_t code[ARCH_WALK_BYTES] = {0};
        memcpy(code, &cases[i].word, sizeof(cases[i].word));
        arch_walk(&walk, code);
        CHECK_EQUAL(walk.is_shared, cases[i].is_shared);
        CHECK_EQUAL(arch_is_atomic(code), cases[i].is_atomic);
    }
}
