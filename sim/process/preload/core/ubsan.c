/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/preload/core/ubsan.h"

#include "sim/process/preload/core/code.h"
#include "sim/process/preload/core/kernel.h"

#define PART_BYTES 1024

/* The runtimes make their system calls themselves, and these always trap. */
static bool is_called_by_libubsan(void)
{
    const ucontext_t *context = private_self()->context;
    struct shm_functions functions;
    if (thread_self()->entry.kind != ENTRY_CONTEXT || context == NULL) {
        return false;
    }
    const struct shm_code *code = code_find(arch_instruction_pointer(&context->uc_mcontext));
    return code != NULL && shm_functions_of_image(&functions, POINTER(const void, code->header)) &&
           path_begins(shm_functions_soname(&functions), "libubsan.");
}

bool ubsan_take_report(const char *text, size_t size)
{
    if (!interpose_found.has_sanitizer || !is_called_by_libubsan()) {
        return false;
    }
    struct shm_record record = {.kind = RECORD_LOG,
                                .log = {{own_process()->pid, SHM_WRITER_SANITIZER}, false}};
    for (size_t done = 0; done < size; done += PART_BYTES) {
        record.size = size - done < PART_BYTES ? (uint32_t)(size - done) : PART_BYTES;
        outbox_add(&record, text + done);
    }
    return true;
}
