/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The windows are ordinary memory of the process, so fork(2) copies them and execve(2) clears them.
 */
#include "sim/process/preload/core/generated.h"

#include "sim/base/virtual_cpu.h"
#include "sim/process/arch/cpu.h"
#include "sim/process/preload/core/kernel.h"

#include <sys/mman.h>

#define WINDOW_BYTES (512L << 10)
#define WINDOWS_MAX  4 /* HotSpot has three heaps of code */
#define SEARCHES_MAX 128
#define WRITABLE     (PROT_READ | PROT_WRITE)
#define EXECUTABLE   (PROT_READ | PROT_EXEC)
#define UNWATCHED    (PROT_READ | PROT_WRITE | PROT_EXEC)

static struct window {
    long start;
    long size; /* 0: it is no longer watched */
    long protection;
} windows[WINDOWS_MAX];
static uint32_t window_count;
static uint32_t searches;

static void protect(struct window *window, long protection)
{
    window->protection = protection;
    if (REAL(SYS_mprotect, window->start, window->size, protection) != 0) {
        shm->host_errno = ENOMEM;
    }
}

static struct window *window_at(uintptr_t address)
{
    for (struct window *window = windows; window < windows + window_count; window++) {
        if (address - (uintptr_t)window->start < (uintptr_t)window->size) {
            return window;
        }
    }
    return NULL;
}

static void end_watch(void)
{
    generated_forget(0, USER_END);
    window_count = 0;
    searches = SEARCHES_MAX;
}

void generated_on_map(const long *arg)
{
    const long kind = arg[3] & (MAP_TYPE | MAP_ANONYMOUS | MAP_STACK | MAP_GROWSDOWN);
    if (arg[2] == UNWATCHED && kind == (MAP_PRIVATE | MAP_ANONYMOUS) &&
        (RESIDENT->handoff.cpu & VIRTUAL_CPU) != 0 && window_count < WINDOWS_MAX &&
        searches < SEARCHES_MAX) {
        struct window *window = &windows[window_count++];
        window->start = arg[0];
        window->size = arg[1] < WINDOW_BYTES ? (long)page_end((uint64_t)arg[1]) : WINDOW_BYTES;
        protect(window, WRITABLE);
    }
}

void generated_forget(long address, long size)
{
    const uint64_t start = (uint64_t)address;
    for (struct window *window = windows; window < windows + window_count; window++) {
        if (window->size != 0 && size != 0 && start < (uint64_t)(window->start + window->size) &&
            (uint64_t)window->start < start + (uint64_t)size) {
            protect(window, UNWATCHED);
            window->size = 0;
        }
    }
}

void generated_before_call(void)
{
    for (struct window *window = windows; window < windows + window_count; window++) {
        if (window->size != 0 && window->protection == EXECUTABLE) {
            protect(window, WRITABLE);
        }
    }
}

bool generated_handle_fault(const siginfo_t *info, const ucontext_t *context)
{
    const bool is_denied = info->si_signo == SIGSEGV && info->si_code == SEGV_ACCERR;
    struct window *window = is_denied ? window_at((uintptr_t)info->si_addr) : NULL;
    if (window == NULL) {
        return false;
    }
    if (window->protection == EXECUTABLE) {
        protect(window, WRITABLE);
        return true;
    }
    arch_replace_generated(POINTER(uint8_t, window->start), (size_t)window->size,
                           arch_instruction_pointer(&context->uc_mcontext) -
                               (uintptr_t)window->start);
    protect(window, EXECUTABLE);
    if (++searches == SEARCHES_MAX) {
        end_watch();
    }
    return true;
}

void generated_on_query(uintptr_t address)
{
    if (window_at(address) != NULL) {
        end_watch();
    }
}
