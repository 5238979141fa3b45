/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * No function calls an exported one. Such a call needs a relocation, and nothing applies
 * relocations when the file runs as a program. */
#include "sim/process/voidstar/voidstar.h"

#include "sim/host/program/assertions_names.h"
#include "sim/process/arch/standalone.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/syscall.h>
#include <time.h>

#define CALL(number, ...) standalone_call(number, (const long[3]){__VA_ARGS__})
#define ADDRESS(pointer)  ((long)(uintptr_t)(pointer))

#define STANDARD_ERROR 2
#define CHUNK_SIZE     1024
#define DIGITS_MAX     9 /* of whole seconds */
#define EXIT_USAGE     2
#define ABI_VERSION    2
#define LEASE_BITS     20 /* of the remaining hits, and of the granted ones above them */

static size_t length_of(const char *text)
{
    size_t length = 0;
    while (text[length] != '\0') {
        length++;
    }
    return length;
}

static void write_all(long file, const char *data, size_t size)
{
    while (size > 0) {
        const long written = CALL(SYS_write, file, ADDRESS(data), (long)size);
        if (written < 0 && written != -EINTR) {
            return;
        }
        data += written > 0 ? written : 0;
        size -= written > 0 ? (size_t)written : 0;
    }
}

/* A line break inside a JSON object is white space, so a space can replace it. */
static void write_line(long file, const char *data, size_t size)
{
    char chunk[CHUNK_SIZE];
    size_t used = 0;
    for (size_t i = 0; i < size; i++) {
        chunk[used++] = (char)(data[i] == '\n' ? ' ' : data[i]);
        if (used == CHUNK_SIZE) {
            write_all(file, chunk, used);
            used = 0;
        }
    }
    chunk[used++] = '\n';
    write_all(file, chunk, used);
}

[[noreturn]] static void leave(int status)
{
    for (;;) {
        CALL(SYS_exit_group, status);
    }
}

/* A lost assertion could turn a failure into a pass, so the program must not continue. */
static void send_message(const char *data, size_t size)
{
    static const char failure[] = "libvoidstar.so of squall cannot open " ASSERTIONS_PATH;
#ifdef SYS_open
    const long file = CALL(SYS_open, ADDRESS(ASSERTIONS_PATH), O_WRONLY | O_CLOEXEC);
#else
    const long file = CALL(SYS_openat, AT_FDCWD, ADDRESS(ASSERTIONS_PATH), O_WRONLY | O_CLOEXEC);
#endif
    if (file < 0) {
        write_line(STANDARD_ERROR, failure, sizeof(failure) - 1);
        leave(1);
    }
    write_line(file, data, size);
    CALL(SYS_close, file);
}

static uint64_t draw(void)
{
    uint64_t value = 0;
    CALL(SYS_getrandom, ADDRESS(&value), sizeof(value));
    return value;
}

/* ---------------------------------------------------------------------------------- the SDKs */

void fuzz_json_data(const char *data, size_t size)
{
    send_message(data, size);
}

void fuzz_json_data_unfilterable(const char *data, size_t size)
{
    send_message(data, size);
}

void fuzz_flush(void)
{
}

uint64_t fuzz_get_random(void)
{
    return draw();
}

int fuzz_getchar(void)
{
    return (int)(draw() & UINT8_MAX);
}

bool fuzz_coin_flip(void)
{
    return (draw() & 1) != 0;
}

void fuzz_info_message(const char *message)
{
    write_line(STANDARD_ERROR, message, length_of(message));
}

void fuzz_error_message(const char *message)
{
    write_line(STANDARD_ERROR, message, length_of(message));
}

void fuzz_set_source_name(const char *)
{
}

void fuzz_exit(int status)
{
    leave(status);
}

/* ----------------------------------------------------------------------------------- coverage */

size_t init_coverage_module(size_t edge_count, const char *)
{
    static _Atomic size_t edges;
    return (edges += edge_count) - edge_count;
}

bool notify_coverage(size_t)
{
    return false;
}

uint64_t instrumentation_max_abi_version(void)
{
    return ABI_VERSION;
}

uint64_t instrumentation_request_abi_version(uint64_t requested)
{
    return requested == 1 ? 1 : ABI_VERSION;
}

/* Grants the largest lease of the generation 0. */
uint64_t notify_coverage_v2(size_t, uint64_t)
{
    return (UINT64_C(1) << (2 * LEASE_BITS)) - 1;
}

const uint64_t *coverage_lease_generation_addr(void)
{
    static const uint64_t generation = 0;
    return &generation;
}

/* NOLINTBEGIN(*-reserved-identifier,cert-dcl*) */
void __sanitizer_cov_pcs_init(const uintptr_t *, const uintptr_t *)
{
}

void __sanitizer_cov_trace_pc_guard_init(uint32_t *first, const uint32_t *end)
{
    for (; first < end; first++) {
        *first = 0;
    }
}

void __sanitizer_cov_trace_pc_guard(uint32_t *guard)
{
    *guard = 0;
}

void __sanitizer_cov_trace_pc_guard_internal(uint32_t *guard, uint64_t)
{
    *guard = 0;
}
/* NOLINTEND(*-reserved-identifier,cert-dcl*) */

/* -------------------------------------------------------------------- $ANTITHESIS_STOP_FAULTS */

static bool is_digit(char character)
{
    return character >= '0' && character <= '9';
}

/* Converts seconds, such as "30" or "0.5", to milliseconds. -1: the text is no such number. */
static long parse_ms(const char *text)
{
    const char *at = text;
    long ms = 0;
    for (; is_digit(*at) && at - text < DIGITS_MAX; at++) {
        ms = (ms * 10) + (1000L * (*at - '0'));
    }
    if (at > text && *at == '.') {
        at++;
        for (long unit = 100; is_digit(*at); at++, unit /= 10) {
            ms += unit * (*at - '0');
        }
    }
    return at > text && *at == '\0' ? ms : -1;
}

void standalone_main(const long *stack)
{
    static const char usage[] = "usage: $ANTITHESIS_STOP_FAULTS SECONDS";
    const long ms = stack[0] == 2 ? parse_ms(((const char *const *)stack)[2]) : -1;
    if (ms < 0) {
        write_line(STANDARD_ERROR, usage, sizeof(usage) - 1);
        leave(EXIT_USAGE);
    }
    char message[] = "{\"" ASSERTIONS_STOP_FAULTS "\":           0}";
    char *digit = &message[sizeof(message) - sizeof("0}")];
    for (long rest = ms; rest > 0; rest /= 10) {
        *digit-- = (char)('0' + (rest % 10));
    }
    send_message(message, sizeof(message) - 1);
    /* squall ends the faults in an event of its own. The caller must continue after that. */
    const struct timespec pause = {.tv_nsec = 1000000};
    CALL(SYS_nanosleep, ADDRESS(&pause));
    leave(0);
}
