/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * System call dispatch and the seccomp(2) filter. The filter raises SIGSYS for every call in
 * syscalls.def, whether libc or other code makes it. It exempts only the instruction in
 * real_syscall. A program cannot remove the filter, so no call escapes. */
#include "fd.h"

#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <time.h>
#include <ucontext.h>
#include <unistd.h>

#define CODE_MAX    300
#define NUMBERS_MAX 1024 /* limit of system call numbers */
/* A thread yields after this many calls. Otherwise threads that nothing waits for, such as a
 * JVM's compiler threads, would starve. */
#define CALLS_IN_A_ROW 64
#define MAPPING_SIZE   4 /* instructions from add_mapping */
#define STACK_SIZE     (1U << 18)
#define FOREIGN_CALLS  0x40000000 /* first number of the x32 ABI */

/* ---------------------------------------------------------------------------------- real calls */

/* The linker defines the bounds of the section. */
extern const char real_start[] __asm__("__start_real_calls");
extern const char real_stop[] __asm__("__stop_real_calls");

__attribute__((section("real_calls"), noinline)) long real_syscall(long number,
                                                                   const struct syscall_args *args)
{
    register long fourth __asm__("r10") = args->arg[3];
    register long fifth __asm__("r8") = args->arg[4];
    register long sixth __asm__("r9") = args->arg[5];
    long result = number;
    __asm__ volatile("syscall"
                     : "+a"(result)
                     : "D"(args->arg[0]), "S"(args->arg[1]), "d"(args->arg[2]), "r"(fourth),
                       "r"(fifth), "r"(sixth)
                     : "rcx", "r11", "memory");
    return result;
}

/* The data that a call read or wrote, or its path. `size` is 0 if it has neither. */
static const char *text_of(long number, const long *arg, long result, size_t *size)
{
    const char *name = NULL;
    switch (number) {
    case SYS_open:
    case SYS_creat:
    case SYS_unlink:
    case SYS_rename:
        name = POINTER(const char, arg[0]);
        break;
    case SYS_openat:
    case SYS_unlinkat:
    case SYS_renameat:
        name = POINTER(const char, arg[1]);
        break;
    case SYS_read:
    case SYS_write:
    case SYS_pread64:
    case SYS_pwrite64:
    case SYS_recvfrom:
    case SYS_sendto:
        *size = result > 0 ? (size_t)result : 0;
        return POINTER(const char, arg[1]);
    default:
        break;
    }
    *size = name != NULL ? strlen(name) : 0;
    return name;
}

/* True if the first argument of the call is a tid. */
static bool is_about_thread(long number)
{
    return (number >= SYS_sched_setparam && number <= SYS_sched_getscheduler) ||
           number == SYS_sched_getaffinity || number == SYS_sched_setaffinity;
}

static void trace_call(long number, const long *arg, long result)
{
    struct shm_call traced = {.arg = {arg[0], arg[1], arg[2]}, .result = result};
    traced.arg[0] = is_about_thread(number) ? task_tid(arg[0]) : arg[0];
    traced.arg[1] = number == SYS_tgkill ? task_tid(arg[1]) : arg[1];
    size_t size;
    const char *text = text_of(number, arg, result, &size);
    traced.size = (uint32_t)(size < sizeof(traced.text) ? size : sizeof(traced.text));
    if (traced.size > 0) {
        memcpy(traced.text, text, traced.size);
    }
    outbox_add(&(struct shm_record){.kind = RECORD_CALL,
                                    .socket = (uint32_t)number,
                                    .size = sizeof(traced)},
               &traced);
}

long syscall_dispatch(long number, const struct syscall_args *args)
{
    if (shm == NULL || self < 0 || number < 0 || number >= syscall_count ||
        syscall_handlers[number] == NULL) {
        return real_syscall(number, args);
    }
    SHM_ASSERT(has_turn());
    const uint32_t running = shm->running;
    shm->running = 0;
    shm->call = (uint32_t)number;
    const uint32_t mark = fd_call_begin();
    long result = syscall_handlers[number](args->arg);
    fd_call_end(mark);
    result = result == RESTART_CALL ? -EINTR : result;
    const bool is_long = ++shm->calls % CALLS_IN_A_ROW == 0;
    shm->history = (shm->history ^ (uint64_t)number << 48 ^ (uint64_t)result) * 0x9e3779b97f4a7c15;
    if (shm->is_tracing != 0) {
        trace_call(number, args->arg, result);
    }
    if (is_long) {
        scheduler_yield();
    }
    shm->running = running;
    return result;
}

/* ------------------------------------------------------------------------------- watched calls
 * The kernel handles these, and they are not part of the digest. They are trapped only under
 * a memory limit, to see whether the program hits it. */

static bool has_memory_limit;

static bool is_allocation(long number, const struct syscall_args *args)
{
    return number == SYS_mremap ||
           (number == SYS_mmap && (args->arg[3] & (MAP_SHARED | MAP_ANONYMOUS)) != MAP_SHARED);
}

/* mremap also fails with ENOMEM when a mapping that may not move has no room to grow. */
static long watch_allocation(long number, const struct syscall_args *args)
{
    const long result = real_syscall(number, args);
    const bool is_pinned = number == SYS_mremap && (args->arg[3] & MREMAP_MAYMOVE) == 0;
    return is_pinned ? result : host_checked(result);
}

/* ----------------------------------------------------------------------------- signal handlers */

_Thread_local ucontext_t *seccomp_context;

static void on_trap(int signal, siginfo_t *info, void *context)
{
    ucontext_t *own = context;
    greg_t *registers = own->uc_mcontext.gregs;
    (void)signal;
    const struct syscall_args args = {{registers[REG_RDI], registers[REG_RSI], registers[REG_RDX],
                                       registers[REG_R10], registers[REG_R8], registers[REG_R9]}};
    if (is_allocation(info->si_syscall, &args)) { /* inside malloc: avoid thread-local variables */
        registers[REG_RAX] = watch_allocation(info->si_syscall, &args);
        return;
    }
    ucontext_t *outer = seccomp_context;
    seccomp_context = own;
    /* A thread without a slot has a signal mask too. */
    registers[REG_RAX] = info->si_syscall == SYS_rt_sigprocmask
                             ? sys_sigprocmask(args.arg)
                             : syscall_dispatch(info->si_syscall, &args);
    seccomp_context = outer;
}

/* Handles SHM_SAMPLE_SIGNAL. It runs on an alternate stack, because the time of a sample is not
 * deterministic and a conservative garbage collector, such as Ruby's, may read stale data on the
 * program's stack. */
static void on_sample(int signal, siginfo_t *info, void *context)
{
    const greg_t *registers = ((const ucontext_t *)context)->uc_mcontext.gregs;
    uint64_t state = 0;
    (void)signal, (void)info;
    for (int i = REG_R8; i <= REG_RIP; i++) {
        state = (state ^ (uint64_t)registers[i]) * 0x9e3779b97f4a7c15;
    }
    scheduler_sample(state);
}

/* Handles SIGSEGV. PR_TSC_SIGSEGV makes rdtsc and rdtscp fault. They are emulated with a
 * time-stamp counter that counts virtual nanoseconds. */
static void on_fault(int signal, siginfo_t *info, void *context)
{
    greg_t *registers = ((ucontext_t *)context)->uc_mcontext.gregs;
    const uint8_t *code = POINTER(const uint8_t, registers[REG_RIP]);
    const bool is_instruction = info->si_code == SI_KERNEL && code[0] == 0x0f;
    const bool is_long = is_instruction && code[1] == 0x01 && code[2] == 0xf9;
    struct timespec now = {0, 0};
    (void)signal;
    if (!is_long && (!is_instruction || code[1] != 0x31)) {
        signal_segv(info, context);
        return;
    }
    syscall_dispatch(SYS_clock_gettime, &(struct syscall_args){{CLOCK_MONOTONIC, ARG(&now)}});
    const uint64_t ns = (uint64_t)(now.tv_sec * NS_PER_S + now.tv_nsec);
    registers[REG_RAX] = (greg_t)(ns & UINT32_MAX);
    registers[REG_RDX] = (greg_t)(ns >> 32);
    registers[REG_RCX] = is_long ? 0 : registers[REG_RCX];
    registers[REG_RIP] += is_long ? 3 : 2;
}

/* ---------------------------------------------------------------------------------- the filter */

struct code {
    struct sock_filter items[CODE_MAX];
    uint16_t count;
};

static void add(struct code *code, struct sock_filter item)
{
    SHM_ASSERT(code->count < CODE_MAX);
    code->items[code->count++] = item;
}

#define LOAD(field)                                                                                \
    BPF_STMT(BPF_LD | BPF_W | BPF_ABS, (uint32_t)offsetof(struct seccomp_data, field))

/* True if the call is trapped regardless of its arguments. */
static bool is_trapped(uint32_t number)
{
    if (number == SYS_mmap || number == SYS_mremap) {
        return has_memory_limit;
    }
    return number < syscall_count && syscall_handlers[number] != NULL;
}

/* Traps mmap for shared file mappings only. */
static void add_mapping(struct code *code, uint8_t distance)
{
    add(code, (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_mmap, 0, 3));
    add(code, (struct sock_filter)LOAD(args[3]));
    add(code, (struct sock_filter)BPF_STMT(BPF_ALU | BPF_AND | BPF_K, MAP_SHARED | MAP_ANONYMOUS));
    add(code, (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, MAP_SHARED, distance, 0));
}

static void build(struct code *code)
{
    const uint64_t start = (uint64_t)(uintptr_t)real_start;
    const uint64_t stop = (uint64_t)(uintptr_t)real_stop;
    uint32_t left = 0;
    for (uint32_t number = 0; number < NUMBERS_MAX; number++) {
        left += is_trapped(number) ? 1 : 0;
    }
    SHM_ASSERT(left + MAPPING_SIZE <= UINT8_MAX);
    add(code, (struct sock_filter)LOAD(arch));
    add(code, (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, AUDIT_ARCH_X86_64, 1, 0));
    add(code, (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_KILL_PROCESS));
    add(code, (struct sock_filter)LOAD(nr));
    add(code, (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, FOREIGN_CALLS, 0, 1));
    add(code, (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_KILL_PROCESS));
    for (uint32_t number = 0; number < NUMBERS_MAX; number++) {
        if (is_trapped(number)) {
            add(code, (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, number,
                                                   (uint8_t)(left + MAPPING_SIZE), 0));
            left--;
        }
    }
    add_mapping(code, 1);
    add(code, (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
    add(code, (struct sock_filter)BPF_STMT(
                  BPF_LD | BPF_W | BPF_ABS,
                  (uint32_t)offsetof(struct seccomp_data, instruction_pointer) + 4));
    add(code,
        (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, (uint32_t)(start >> 32), 0, 4));
    add(code, (struct sock_filter)LOAD(instruction_pointer));
    add(code, (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JGE | BPF_K, (uint32_t)start, 0, 2));
    add(code, (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JGT | BPF_K, (uint32_t)stop, 1, 0));
    add(code, (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW));
    add(code, (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRAP));
}

static bool is_limited(int resource)
{
    struct rlimit limit;
    return getrlimit(resource, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY;
}

void seccomp_begin(void)
{
    static struct code code;
    const struct sigaction action = {.sa_sigaction = on_trap,
                                     .sa_flags = SA_SIGINFO | SA_NODEFER | SA_RESTART};
    const struct sigaction fault = {.sa_sigaction = on_fault,
                                    .sa_flags = SA_SIGINFO | SA_NODEFER | SA_RESTART | SA_ONSTACK};
    const struct sigaction look = {.sa_sigaction = on_sample,
                                   .sa_flags = SA_SIGINFO | SA_RESTART | SA_ONSTACK};
    static char memory[STACK_SIZE];
    const stack_t stack = {.ss_sp = memory, .ss_size = sizeof(memory)};
    has_memory_limit = is_limited(RLIMIT_AS) || is_limited(RLIMIT_DATA);
    build(&code);
    const struct sock_fprog program = {code.count, code.items};
    if (sigaltstack(&stack, NULL) != 0 || sigaction(SHM_SAMPLE_SIGNAL, &look, NULL) != 0 ||
        sigaction(SIGSYS, &action, NULL) != 0 || sigaction(SIGSEGV, &fault, NULL) != 0 ||
        prctl(PR_SET_TSC, PR_TSC_SIGSEGV) != 0 || prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 ||
        syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_TSYNC, &program) != 0) {
        _exit(125);
    }
}
