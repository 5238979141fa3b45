/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The program of the golden digests. It has no libc, so this file alone decides its system calls,
 * whichever compiler builds it. It appends what it observes to a file, and the digest covers that
 * data. Its argument selects a test by the first letter. */
#include <fcntl.h>
#include <linux/futex.h>
#include <linux/sched.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdint.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>

#define CALL(number, ...) call(number, (const long[6]){__VA_ARGS__})
#define ARG(pointer)      ((long)(uintptr_t)(pointer))
#define THREADS           3
#define STACK_BYTES       16384
#define PORT              7000
#define FIRST_NODE        0x0a000001

long call(long number, const long *arg);
/* clone(2) for a thread that runs the function. */
long start_thread(long flags, void *stack, void (*function)(void));
void begin(const long *stack);
__asm__(".globl _start; _start: mov %rsp, %rdi; call begin\n"
        "call: mov %rdi, %rax; mov (%rsi), %rdi; mov 16(%rsi), %rdx; mov 24(%rsi), %r10\n"
        "    mov 32(%rsi), %r8; mov 40(%rsi), %r9; mov 8(%rsi), %rsi; syscall; ret\n"
        "start_thread: mov %rdx, %r9; mov $56, %eax; syscall; test %eax, %eax; jz 1f; ret\n"
        "1:  call *%r9; mov $60, %eax; xor %edi, %edi; syscall\n"
        ".globl memset; memset:\n"
        "    mov %rdi, %r8; mov %esi, %eax; mov %rdx, %rcx; rep stosb; mov %r8, %rax; ret\n");

static long record;
static char buffer[4096];

static void keep(const void *data, long size)
{
    CALL(SYS_write, record, ARG(data), size > 0 ? size : 0);
}

static void keep_number(long number)
{
    keep(&number, sizeof(number));
}

static void sleep_ms(long ms)
{
    const struct timespec delay = {ms / 1000, ms % 1000 * 1000000};
    CALL(SYS_nanosleep, ARG(&delay));
    CALL(SYS_clock_gettime, CLOCK_REALTIME, ARG(buffer));
    keep(buffer, sizeof(struct timespec));
}

static void keep_content(const char *path, long reader)
{
    const long file = CALL(SYS_open, ARG(path), O_RDONLY);
    keep(buffer, CALL(reader, file, ARG(buffer), sizeof(buffer)));
    CALL(SYS_close, file);
}

/* Replaces files until the power fails, and looks at what is left. */
static void test_files(void)
{
    keep_content("data", SYS_getdents64);
    keep_content("data/a", SYS_read);
    keep_number(CALL(SYS_mkdir, ARG("data"), 0700));
    for (long round = 0;; round++) {
        const char name[] = {'d', 'a', 't', 'a', '/', (char)('a' + round % 4), '\0'};
        const long file = CALL(SYS_open, ARG("new"), O_WRONLY | O_CREAT | O_TRUNC, 0600);
        CALL(SYS_write, file, ARG(buffer), CALL(SYS_getrandom, ARG(buffer), 100));
        CALL(round % 3 == 0 ? SYS_fsync : SYS_getpid, file);
        CALL(SYS_fstat, file, ARG(buffer));
        keep(buffer, sizeof(struct stat));
        CALL(SYS_close, file);
        CALL(SYS_rename, ARG("new"), ARG(name));
        sleep_ms(20);
    }
}

static uint32_t finished;

static void run_thread(void)
{
    for (int i = 0; i < 50; i++) {
        keep_number(CALL(SYS_gettid, 0));
        CALL(SYS_sched_yield, 0);
    }
    __atomic_add_fetch(&finished, 1, __ATOMIC_SEQ_CST);
    CALL(SYS_futex, ARG(&finished), FUTEX_WAKE, 1);
}

static void test_threads(void)
{
    static _Alignas(16) char stacks[THREADS][STACK_BYTES];
    static int ends[2];
    for (int i = 0; i < THREADS; i++) {
        start_thread(CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD,
                     stacks[i] + STACK_BYTES, run_thread);
    }
    for (uint32_t seen = 0; seen < THREADS; seen = __atomic_load_n(&finished, __ATOMIC_SEQ_CST)) {
        CALL(SYS_futex, ARG(&finished), FUTEX_WAIT, seen);
    }
    CALL(SYS_pipe, ARG(ends));
    const long child = CALL(SYS_fork, 0);
    while (child == 0 && CALL(SYS_write, ends[1], ARG("child"), 5) > 0) {
    }
    keep(buffer, CALL(SYS_read, ends[0], ARG(buffer), sizeof(buffer)));
    CALL(SYS_kill, child, SIGTERM);
    keep_number(CALL(SYS_wait4, child, ARG(buffer)));
    keep(buffer, sizeof(int));
}

/* The first node echoes what the other one sends. */
static void test_network(void)
{
    static struct sockaddr_in address = {.sin_family = AF_INET};
    address.sin_port = __builtin_bswap16(PORT);
    address.sin_addr.s_addr = __builtin_bswap32(FIRST_NODE);
    long socket = CALL(SYS_socket, AF_INET, SOCK_STREAM);
    if (CALL(SYS_bind, socket, ARG(&address), sizeof(address)) == 0) {
        CALL(SYS_listen, socket, 1);
        socket = CALL(SYS_accept, socket);
    } else {
        sleep_ms(10);
        keep_number(CALL(SYS_connect, socket, ARG(&address), sizeof(address)));
        CALL(SYS_write, socket, ARG("ping"), 4);
    }
    for (int i = 0; i < 20; i++) {
        CALL(SYS_write, socket, ARG(buffer), CALL(SYS_read, socket, ARG(buffer), sizeof(buffer)));
        sleep_ms(1);
    }
}

/* A client whose store has no keys. Each reply starts with the first member of its request. */
static void test_client(void)
{
    static const char rest[] = ",\"type\":\"ok\",\"value\":null}\n";
    for (long size = 0; (size = CALL(SYS_read, 0, ARG(buffer), sizeof(buffer))) > 0;) {
        long comma = 0;
        while (comma < size && buffer[comma] != ',') {
            comma++;
        }
        keep(buffer, size);
        CALL(SYS_write, 1, ARG(buffer), comma);
        CALL(SYS_write, 1, ARG(rest), sizeof(rest) - 1);
    }
}

/* A slow HTTP server that closes each connection. */
static void test_server(void)
{
    static const char head[] = "HTTP/1.0 200 OK\r\n\r\n";
    static struct sockaddr_in address = {.sin_family = AF_INET};
    address.sin_port = __builtin_bswap16(PORT);
    const long listener = CALL(SYS_socket, AF_INET, SOCK_STREAM);
    CALL(SYS_bind, listener, ARG(&address), sizeof(address));
    CALL(SYS_listen, listener, 4);
    for (;;) {
        const long socket = CALL(SYS_accept, listener);
        keep(buffer, CALL(SYS_read, socket, ARG(buffer), sizeof(buffer)));
        sleep_ms(10);
        CALL(SYS_sendto, socket, ARG(head), sizeof(head) - 1, MSG_NOSIGNAL);
        keep_number(CALL(SYS_sendto, socket, ARG(buffer), sizeof(buffer), MSG_NOSIGNAL));
        CALL(SYS_close, socket);
    }
}

static void test_machine(void)
{
    const uint64_t cycles = __builtin_ia32_rdtsc();
    keep_number((long)(__builtin_ia32_rdtsc() - cycles));
    static const char *const paths[] = {"/etc/hosts",    "/etc/passwd",       "/etc/machine-id",
                                        "/proc/cpuinfo", "/proc/meminfo",     "/proc/stat",
                                        "/proc/uptime",  "/proc/self/status", "/proc/self/stat",
                                        "/dev/urandom",  "/proc/self/limits"};
    for (unsigned i = 0; i < sizeof(paths) / sizeof(paths[0]); i++) {
        keep_content(paths[i], SYS_read);
    }
    keep_content("/proc", SYS_getdents64);
    keep_content("/tmp", SYS_getdents64);
    CALL(SYS_stat, ARG("/usr"), ARG(buffer));
    keep(buffer, sizeof(struct stat));
}

void begin(const long *stack)
{
    const char test = *(const char *)(uintptr_t)stack[2];
    record = CALL(SYS_open, ARG("record"), O_WRONLY | O_CREAT | O_APPEND, 0600);
    (test == 'f'   ? test_files
     : test == 't' ? test_threads
     : test == 'n' ? test_network
     : test == 'c' ? test_client
     : test == 's' ? test_server
                   : test_machine)();
    CALL(SYS_pause, 0);
}
