/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * No system call is patched on arm64, so all of them trap. That affects only the speed. */
#include "sim/process/arch/arch.h"

bool (*arch_patched_call)(long number, const struct syscall_args *args, long *result);

void arch_patch_add_object(uintptr_t, const Elf64_Phdr *, size_t)
{
}

void arch_patch(const ucontext_t *)
{
}
