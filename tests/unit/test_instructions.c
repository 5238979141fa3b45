/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decoding x86-64 code, and finding its random number instructions. */
#include "sim/process/arch/arch.h"
#include "sim/process/arch/x86_64/decode.h"
#include "tests/unit/harness.h"

#include <string.h>
#include <sys/mman.h>

#define PAGE 4096UL
#define NOP  0x90

#define BYTES(text)                                                                                \
    {                                                                                              \
        text, sizeof(text) - 1                                                                     \
    }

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

/* Puts the bytes at an offset of a page between two inaccessible ones, and searches the page. */
static struct arch_entropy find(uint8_t filler, struct bytes bytes, size_t offset)
{
    uint8_t *area = mmap(NULL, 3 * PAGE, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    mprotect(area + PAGE, PAGE, PROT_READ | PROT_WRITE);
    memset(area + PAGE, filler, PAGE);
    memcpy(area + PAGE + offset, bytes.data, bytes.size);
    const struct arch_entropy found = arch_find_entropy(area + PAGE, PAGE, 0, PAGE);
    munmap(area, 3 * PAGE);
    return found;
}

TEST(instructions, rdrand_is_found_at_every_offset)
{
    const struct bytes tested = BYTES("\x48\x0f\xc7\xf0\x72\x00"); /* rdrand %rax; jc */
    for (size_t offset = 0; offset + tested.size <= PAGE; offset++) {
        const struct arch_entropy found = find(NOP, tested, offset);
        CHECK(found.kind == ENTROPY_CERTAIN && found.at == offset + 1);
    }
}

TEST(instructions, only_a_certain_rdrand_is_changed)
{
    const uint8_t invalid = 0x06;
    static const struct {
        struct bytes bytes;
        enum arch_entropy_kind kind;
    } cases[] = {
        {BYTES("\x0f\xc7\xf8\x89\x07\x0f\x92\xc0"), ENTROPY_CERTAIN}, /* rdseed; mov; setc */
        {BYTES("\x89\xc1\x89\xc1\x89\xc1\x89\xc1\x89\xc1\x89\xc1\x0f\xc7\xf0"), ENTROPY_CERTAIN},
        {BYTES("\x0f\xc7\xf0"), ENTROPY_POSSIBLE},
        {BYTES("\x06\x0f\xc7\xf0\x72\x00"), ENTROPY_POSSIBLE}, /* after data */
        {BYTES("\xb8\x00\x0f\xc7\xf0\x72\x00"), ENTROPY_NONE}, /* within an immediate */
        {BYTES("\xf3\x0f\xc7\xf8\x72\x00"), ENTROPY_NONE},     /* rdpid */
        {BYTES("\x48\x0f\xc7\x0f\x72\x00"), ENTROPY_NONE},     /* cmpxchg16b */
    };
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        CHECK_EQUAL(find(NOP, cases[i].bytes, PAGE / 2).kind, cases[i].kind);
    }
    CHECK_EQUAL(find(invalid, cases[0].bytes, PAGE / 2).kind, ENTROPY_NONE);
}
