/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decoding x86-64 code, and finding its sensitive instructions. */
#include "sim/process/arch/cpu.h"
#include "sim/process/arch/x86_64/decode.h"
#include "tests/unit/harness.h"

#include <string.h>
#include <sys/mman.h>

#define PAGE 4096UL
#define NOP  0x90

#define BYTES(text) {text, sizeof(text) - 1}

struct bytes {
    const char *data;
    size_t size;
};

/* From the GNU assembler. */
static const struct bytes samples[] = {
    BYTES("\x31\xc0"),                                 /* xor %eax, %eax */
    BYTES("\x4c\x89\x5c\x24\x08"),                     /* mov %r11, 8(%rsp) */
    BYTES("\x80\x3d\x31\x33\x0e\x00\x00"),             /* cmpb $0, 0xe3331(%rip) */
    BYTES("\x64\x8b\x04\x25\x18\x00\x00\x00"),         /* mov %fs:0x18, %eax */
    BYTES("\x48\xb8\x01\x02\x03\x04\x05\x06\x07\x08"), /* movabs */
    BYTES("\x66\xc7\x45\xb8\x01\x00"),                 /* movw $1, -0x48(%rbp) */
    BYTES("\xf6\x07\x08"),                             /* testb $8, (%rdi) */
    BYTES("\xf7\xd8"),                                 /* neg %eax */
    BYTES("\x0f\x85\xd5\x4b\xff\xff"),                 /* jne */
    BYTES("\x66\x0f\x3a\x0f\xc1\x08"),                 /* palignr $8, %xmm1, %xmm0 */
    BYTES("\xc5\xf8\x77"),                             /* vzeroupper */
    BYTES("\xc4\xe2\x7d\x78\xc0"),                     /* vpbroadcastb %xmm0, %ymm0 */
    BYTES("\x62\xe1\xfe\x28\x6f\x46\x01"),             /* vmovdqu64 32(%rsi), %ymm16 */
    BYTES("\x0f\x05"),                                 /* syscall */
};
#define SAMPLES (sizeof(samples) / sizeof(samples[0]))

TEST(instructions, each_form_has_its_size)
{
    for (size_t i = 0; i < SAMPLES; i++) {
        uint8_t code[DECODE_READ_MAX] = {0};
        memcpy(code, samples[i].data, samples[i].size);
        CHECK_EQUAL(decode_instruction(code).size, samples[i].size);
        CHECK_EQUAL(decode_instruction(code).is_rip_relative, i == 2);
    }
}

TEST(instructions, a_found_start_is_a_boundary)
{
    static uint8_t code[PAGE + DECODE_READ_MAX];
    static bool is_start[PAGE];
    uint32_t state = 1;
    for (size_t at = 0; at < PAGE;) {
        state = state * 1103515245 + 12345;
        const struct bytes sample = samples[(state >> 16) % SAMPLES];
        is_start[at] = true;
        memcpy(code + at, sample.data, sample.size);
        at += sample.size;
    }
    for (size_t at = 0; at < PAGE; at++) {
        const uint8_t *start = decode_find_start(code, code + at);
        REQUIRE(start != NULL && start <= code + at);
        CHECK(is_start[start - code]);
    }
}

/* Puts a function at an offset of a page between two inaccessible ones, and searches the page.
 * Without `is_listed`, no table has the function. */
static enum arch_certainty find(struct bytes function, size_t offset, bool is_listed)
{
    uint8_t *area = mmap(NULL, 3 * PAGE, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    const struct arch_code code = {area + PAGE, PAGE};
    const struct arch_function bounds = {offset, is_listed ? offset + function.size : offset};
    mprotect(area + PAGE, PAGE, PROT_READ | PROT_WRITE);
    memset(area + PAGE, NOP, PAGE);
    memcpy(area + PAGE + offset, function.data, function.size);
    const size_t at = arch_find_sensitive(code, 0);
    const enum arch_certainty found =
        at < PAGE ? arch_prove_sensitive(code, at, bounds, (struct arch_constants){0})
                  : CERTAINTY_NONE;
    munmap(area, 3 * PAGE);
    return found;
}

TEST(instructions, rdrand_is_found_at_every_offset)
{
    const struct bytes tested = BYTES("\x48\x0f\xc7\xf0"); /* rdrand %rax */
    for (size_t offset = 0; offset + tested.size <= PAGE;
         offset += offset % 3900 < 200 ? 1 : 3700) {
        CHECK_EQUAL(find(tested, offset, true), CERTAINTY_PROVEN);
    }
}

TEST(instructions, only_reachable_instructions_are_proven)
{
    static const struct {
        struct bytes bytes;
        bool is_listed;
        enum arch_certainty certainty;
    } cases[] = {
        {BYTES("\x31\xc0\x0f\xa2\xc3"), true, CERTAINTY_PROVEN},     /* xor; cpuid; ret */
        {BYTES("\x31\xc9\x0f\x01\xd0\xc3"), true, CERTAINTY_PROVEN}, /* xgetbv */
        {BYTES("\x0f\xc7\xf8\xc3"), true, CERTAINTY_PROVEN},         /* rdseed */
        {BYTES("\xeb\x01\x06\x0f\xa2\xc3"), true, CERTAINTY_PROVEN}, /* after a jump over data */
        {BYTES("\xe8\x01\0\0\0\xc3\x31\xc0\x0f\xa2\xc3"), false, CERTAINTY_PROVEN}, /* called */
        {BYTES("\x31\xc0\x0f\xa2\xc3"), false, CERTAINTY_POSSIBLE},
        {BYTES("\x0f\xc7\xf0\x72\x00"), false, CERTAINTY_POSSIBLE},
        {BYTES("\xeb\x04\x31\xc0\x0f\xa2\xc3"), true, CERTAINTY_POSSIBLE}, /* jumped over */
        {BYTES("\xc3\x31\xc0\x0f\xa2\xc3"), true, CERTAINTY_POSSIBLE},     /* after the return */
        {BYTES("\xc3\x07\x0f\xa2\x07"), true, CERTAINTY_NONE},             /* among data */
        {BYTES("\x31\xc0\xb9\x00\x0f\xa2\x00\xc3"), true, CERTAINTY_NONE}, /* in an immediate */
        {BYTES("\xf3\x0f\xc7\xf8\x72\x00"), true, CERTAINTY_NONE},         /* rdpid */
        {BYTES("\x48\x0f\xc7\x0f\x72\x00"), true, CERTAINTY_NONE},         /* cmpxchg16b */
        /* After a call: code, a table, and two tables whose address the callee pops. */
        {BYTES("\xff\xd3\x31\xc0\x0f\xa2\xc3"), true, CERTAINTY_PROVEN},
        {BYTES("\xff\xd3\x0f\xa2\x07\x07"), true, CERTAINTY_POSSIBLE},
        {BYTES("\xe8\x02\0\0\0\x0f\xa2\x58\xc3"), true, CERTAINTY_NONE},
        {BYTES("\xe8\x05\0\0\0\x31\xc0\x0f\xa2\xc3\x58\xc3"), true, CERTAINTY_POSSIBLE},
        /* A table that looks like code: lea and cmpb refer to it, and the constant of cmp does not.
         */
        {BYTES("\x48\x8d\x3d\x02\0\0\0\xff\xd3\x31\xc0\x0f\xa2\xc3"), true, CERTAINTY_POSSIBLE},
        {BYTES("\x80\x3d\x02\0\0\0\x07\xff\xd3\x31\xc0\x0f\xa2\xc3"), true, CERTAINTY_POSSIBLE},
        {BYTES("\x3d\x02\0\0\0\xff\xd3\x31\xc0\x0f\xa2\xc3"), true, CERTAINTY_PROVEN},
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        CHECK_EQUAL(find(cases[i].bytes, PAGE / 2, cases[i].is_listed), cases[i].certainty);
    }
}

/* As in the dynamic linker of glibc 2.41: lea table(%rip), %rcx; jmp *%rax; and two cases. */
TEST(instructions, a_case_of_a_jump_table_is_reachable)
{
    static const uint8_t bytes[] = "\x48\x8d\x0d\xf9\x0f\0\0\xff\xe0\xc3\x31\xc0\x0f\xa2\xc3";
    static const struct {
        int32_t entries[2];
        enum arch_certainty certainty;
    } tables[] = {
        {{9 - 0x1000, 10 - 0x1000}, CERTAINTY_PROVEN},
        {{9 - 0x1000, 14 - 0x1000}, CERTAINTY_POSSIBLE}, /* no case has it */
        {{1, 10 - 0x1000}, CERTAINTY_POSSIBLE},          /* the constants are no such table */
    };
    const struct arch_code code = {bytes, sizeof(bytes)};
    REQUIRE(arch_find_sensitive(code, 0) == 12);
    for (size_t i = 0; i < sizeof(tables) / sizeof(tables[0]); i++) {
        const struct arch_constants constants = {(const uint8_t *)tables[i].entries,
                                                 sizeof(tables[i].entries), 0x1000};
        CHECK_EQUAL(arch_prove_sensitive(code, 12, (struct arch_function){0, code.size}, constants),
                    tables[i].certainty);
    }
}

/* From glibc's _dl_tlsdesc_dynamic_xsave: mov $mask, %eax; xor %edx, %edx; xsave 64(%rsp). */
TEST(instructions, a_mask_for_xsave_loses_amx)
{
    uint8_t bytes[] = "\xb8\xee\x00\x0e\x00\x31\xd2\x0f\xae\x64\x24\x40\xc3";
    const struct arch_code code = {bytes, sizeof(bytes)};
    REQUIRE(arch_find_sensitive(code, 0) == 0);
    CHECK_EQUAL(arch_prove_sensitive(code, 0, (struct arch_function){0, code.size},
                                     (struct arch_constants){0}),
                CERTAINTY_PROVEN);
    arch_replace_sensitive(bytes);
    CHECK(memcmp(bytes, "\xb8\xee\x00\x08\x00\x31\xd2", 7) == 0);
    CHECK_EQUAL(arch_find_sensitive(code, 0), code.size);
}
