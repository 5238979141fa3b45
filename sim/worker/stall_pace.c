/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/stall_pace.h"

#include "sim/base/units.h"
#include "sim/host/program/pauses.h"
#include "sim/worker/catalog.h"
#include "sim/worker/cpu_reference.h"

#define STANDARD_NS (20 * NS_PER_MS) /* the standard machine's time for the reference benchmark */
#define MARGIN      16

static bool is_set;

static void set_pace(int64_t standard_ns)
{
    pauses_set_pace(1 + (PAUSES_PACE_ONE * standard_ns / cpu_reference_measure(1).median_ns));
    is_set = true;
}

bool stall_pace_is_needed(const struct run_spec *spec)
{
    uint32_t i = 0;
    while (i < spec->fault_count && spec->faults[i].action != SPEC_ACTION_STALL) {
        i++;
    }
    return i < spec->fault_count && catalog_runs_programs(spec);
}

void stall_pace_prepare(const struct run_spec *spec)
{
    if (!is_set && stall_pace_is_needed(spec)) {
        set_pace(STANDARD_NS);
    }
}

void stall_pace_keep_verdict(bool has_failed)
{
    set_pace(has_failed ? STANDARD_NS / MARGIN : STANDARD_NS * MARGIN);
}
