/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Prints what a program can learn about an x86-64 CPU. With the argument `hidden`, it executes a
 * cpuid that squall cannot prove. With `mapped`, it prints only the answer to a cpuid that it
 * generates. With `untrapped COMMAND...`, it runs a command as if the host could not make cpuid
 * fault. */
#include <asm/prctl.h>
#include <cpuid.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <ucontext.h>
#include <unistd.h>

/* push %rbx; mov $1, %eax; cpuid; pop %rbx; ret */
#define VERSION_CODE "\x53\xb8\x01\x00\x00\x00\x0f\xa2\x5b\xc3"

typedef uint32_t query(void);

/* Without `-z separate-code`, this constant is in the executable segment. */
static const volatile uint8_t constant[] = VERSION_CODE;
#ifdef HIDDEN
extern const volatile uint8_t hidden[];
__asm__(".pushsection .text; .fill 200, 1, 0x90\n"
        "hidden: push %rbx; mov $1, %eax; cpuid; pop %rbx; ret; .popsection");
#endif

static char *inner;
static uint32_t state_bytes;

static void on_signal(int number, siginfo_t *info, void *context)
{
    (void)number, (void)info;
    inner = (char *)context;
    memcpy(&state_bytes, (char *)((ucontext_t *)context)->uc_mcontext.fpregs + 468, 4);
}

static void print_frame(void)
{
    uint64_t upper[4] = {1, 2, 3, 4};
    sigaction(SIGUSR1, &(struct sigaction){.sa_sigaction = on_signal, .sa_flags = SA_SIGINFO},
              NULL);
    long call = SYS_kill;
    if (__builtin_cpu_supports("avx")) {
        __asm__ volatile("vmovdqu %1, %%ymm5; syscall; vmovdqu %%ymm5, %1"
                         : "+a"(call), "+m"(upper)
                         : "D"((long)getpid()), "S"((long)SIGUSR1)
                         : "rcx", "r11", "xmm5", "memory");
    } else {
        raise(SIGUSR1);
    }
    printf("state %u, kept %d\n", state_bytes, upper[3] == 4);
    printf("frame at %p\n", (void *)inner);
}

/* The second query has the form of HotSpot's, which is entered without a fault. */
static void print_generated(void)
{
    static const char hotspot[] = "\x53\x33\xc0\x0f\xa2\x0b\xc0\x74\x00\x5b\xc3";
    uint8_t *code =
        mmap(NULL, 1 << 20, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    code[0] = 0xc3;
    ((query *)(uintptr_t)code)();
    const long size = read(open("/etc/passwd", O_RDONLY), code + 8192, 1);
    memcpy(code + 64, VERSION_CODE VERSION_CODE, sizeof(VERSION_CODE VERSION_CODE));
    memcpy(code + 4096, hotspot, sizeof(hotspot));
    const uint32_t version = ((query *)(uintptr_t)(code + 64))();
    printf("generated %x %u, unused %x, read %ld\n", version, ((query *)(uintptr_t)(code + 4096))(),
           code[64 + 17], size);
}

/* squall does not search memory that mprotect(2) makes executable. ebx has the core's APIC id. */
static int print_mapped(void)
{
    static const char ebx[] = "\x53\xb8\x01\x00\x00\x00\x0f\xa2\x89\xd8\x5b\xc3";
    void *code = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    memcpy(code, ebx, sizeof(ebx));
    mprotect(code, 4096, PROT_READ | PROT_EXEC);
    printf("mapped %x\n", ((query *)(uintptr_t)code)());
    return fflush(stdout);
}

/* Only a jump table leads to this cpuid. */
__attribute__((noinline)) static unsigned query_in_case(int choice)
{
    unsigned word[4];
    switch (choice) {
    case 0:
        return (unsigned)getpid();
    case 1:
        __cpuid(1, word[0], word[1], word[2], word[3]);
        return word[0];
    case 2:
        return (unsigned)getppid();
    case 3:
        return getuid();
    case 4:
        return getgid();
    default:
        return 0;
    }
}

static int run_untrapped(char **command)
{
    struct sock_filter code[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_arch_prctl, 0, 3),
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, args)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ARCH_SET_CPUID, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | ENODEV),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)};
    const struct sock_fprog filter = {sizeof(code) / sizeof(code[0]), code};
    if (prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
        prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) == 0) {
        execvp(command[0], command);
    }
    return 2;
}

int main(int count, char **words)
{
    unsigned name[5] = {0};
    unsigned word[4];
    if (count > 2 && strcmp(words[1], "untrapped") == 0) {
        return run_untrapped(words + 2);
    }
    if (count > 1 && strcmp(words[1], "mapped") == 0) {
        return print_mapped();
    }
#ifdef HIDDEN
    query *volatile function = (query *)(uintptr_t)hidden;
    printf("hidden %x, byte %x\n", count > 1 ? function() : 0, hidden[7]);
#endif
    __cpuid(0x80000002, name[0], name[1], name[2], name[3]);
    __cpuid(1, word[0], word[1], word[2], word[3]);
    printf("name %s, version %x, core %u\n", (char *)name, word[0], word[1] >> 24);
    if ((word[2] & bit_OSXSAVE) != 0) {
        __asm__ volatile("xgetbv" : "=a"(word[0]), "=d"(word[1]) : "c"(0));
        printf("registers %x\n", word[0]);
    }
    printf("avx2 %d, avx512 %d, hwcap2 %lx, constant %x\n", __builtin_cpu_supports("avx2") != 0,
           __builtin_cpu_supports("avx512f") != 0, getauxval(AT_HWCAP2), constant[7]);
    printf("cache %ld\n", sysconf(_SC_LEVEL3_CACHE_SIZE));
    printf("case %x\n", query_in_case(count));
    print_frame();
    print_generated();
    return fflush(stdout);
}
