/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The files of hits are neither mapped nor kept open, because a shared boot copies the process. */
#include "sim/process/preload/core/coverage.h"

#include "sim/process/preload/core/code.h"
#include "sim/process/preload/core/kernel.h"

#include <fcntl.h>

/* The latest entry for a header counts, because libraries can be unloaded. */
static struct measured {
    uint64_t header;
    uint64_t number;
} measured[SHM_CODES];
static uint32_t measured_count;

static struct measured *find(uint64_t header)
{
    struct measured *at = measured;
    while (at < measured + measured_count && at->header != header) {
        at++;
    }
    return at;
}

static long open_hits(uint64_t number)
{
    char path[SHM_COVERAGE_PATH + 24];
    append_decimal(stpcpy(path, shm->coverage.directory), number);
    const long file = limits_open(path, O_RDWR);
    if (file < 0) {
        shm->host_errno = (int32_t)-file;
    }
    return file;
}

static void arm(struct shm_code *code, struct shm_functions *functions)
{
    struct measured *own = find(code->header);
    if (own == measured + SHM_CODES) {
        return;
    }
    shm->coverage.header = code->header;
    scheduler_request(REQUEST_CODE);
    *own = (struct measured){code->header, shm->coverage.number};
    measured_count += own == measured + measured_count ? 1 : 0;
    const long file = own->number != 0 ? open_hits(own->number) : -1;
    uint8_t hits[PAGE_BYTES];
    uint64_t page = UINT64_MAX;
    if (file < 0) {
        return;
    }
    for (struct shm_function function; shm_functions_next(functions, &function);) {
        const uint64_t address = functions->bias + function.address;
        const uint64_t offset = address - code->header;
        if (function.go_name != NULL && shm_functions_is_go_library(function.go_name)) {
            continue;
        }
        if (page != offset / PAGE_BYTES) {
            page = offset / PAGE_BYTES;
            memset(hits, 0, sizeof(hits));
            REAL(SYS_pread64, file, ARG(hits), sizeof(hits), (long)(page * PAGE_BYTES));
        }
        if (hits[offset % PAGE_BYTES] == 0) {
            (void)breakpoint_set(code, address, BREAKPOINT_COVERAGE);
        }
    }
    REAL(SYS_close, file);
}

void coverage_update(void)
{
    if (shm->coverage.directory[0] != '\0') {
        code_visit_new(BREAKPOINT_COVERAGE, arm);
    }
}

void coverage_on_hit(uint64_t address)
{
    const uint64_t header = code_find(address)->header;
    const struct measured *own = find(header);
    SHM_ASSERT(own < measured + measured_count);
    const long file = open_hits(own->number);
    if (file >= 0) {
        host_checked(REAL(SYS_pwrite64, file, ARG("\1"), 1, (long)(address - header)));
        REAL(SYS_close, file);
    }
}
