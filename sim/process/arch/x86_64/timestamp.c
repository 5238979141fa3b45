/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Programs run with PR_TSC_SIGSEGV, so that the node's kernel can emulate rdtsc. Whenever the
 * kernel switches between tasks that differ in this setting, it writes a control register. In a
 * virtual machine, that write exits to the hypervisor and makes passing the turn about 40% slower.
 * squall therefore uses the same setting while it has programs. It does so for the trapping of
 * cpuid (cpu.c) too, which costs a write to a model-specific register.
 *
 * squall reads its clocks with system calls (sim/host/plugin/interpose.c). A plugin or library may
 * still execute rdtsc or cpuid. The first SIGSEGV therefore enables both and restores the previous
 * handler. The instruction then runs again, and a real fault reaches that handler. */
#include "sim/base/virtual_cpu.h"
#include "sim/process/arch/timestamp.h"
#include "sim/process/shm/shm_base.h"

#include <asm/prctl.h>
#include <errno.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

static uint32_t nodes;
static volatile sig_atomic_t is_disabled;
static struct sigaction previous;

static void enable(void)
{
    if (is_disabled) {
        is_disabled = 0;
        prctl(PR_SET_TSC, PR_TSC_ENABLE);
        syscall(SYS_arch_prctl, ARCH_SET_CPUID, 1);
        sigaction(SIGSEGV, &previous, NULL);
    }
}

static void on_fault(int number, siginfo_t *info, void *)
{
    const int saved_errno = errno;
    enable();
    if (info->si_code <= 0) { /* a process sent it, so it does not repeat */
        (void)raise(number);
    }
    errno = saved_errno;
}

void timestamp_disable(void)
{
    const struct sigaction action = {.sa_sigaction = on_fault, .sa_flags = SA_SIGINFO | SA_ONSTACK};
    if (nodes++ == 0 && sigaction(SIGSEGV, &action, &previous) == 0) {
        (void)virtual_cpu_host(); /* it executes cpuid only once */
        is_disabled = 1;
        prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
        syscall(SYS_arch_prctl, ARCH_SET_CPUID, 0);
    }
}

void timestamp_restore(void)
{
    SHM_ASSERT(nodes > 0);
    if (--nodes == 0) {
        enable();
    }
}
