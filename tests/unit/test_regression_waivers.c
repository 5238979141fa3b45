/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/doubt/interference.h"

#include "tests/unit/harness.h"

#include <string.h>

/* Shrinking leaves idle parts behind. Every other doubt says that the run itself is in question. */
static bool is_about_idle_part(enum interference_kind kind)
{
    const struct interference_row *row = interference_row_of(kind);
    const bool is_question =
        kind == INTERFERENCE_UNTESTED_REGRESSION || kind == INTERFERENCE_UNTESTED_THRESHOLD;
    return !is_question &&
           (row->family == FAMILY_UNTESTED || strstr(row->subject, "fault") != NULL);
}

static bool waives(const struct run_spec *spec, enum interference_kind kind, const char *fault)
{
    char subject[32];
    const bool has_prefix = strstr(interference_row_of(kind)->subject, "faults.NAME") != NULL;
    (void)snprintf(subject, sizeof(subject), "%s%s", has_prefix ? "faults." : "", fault);
    return regression_waives(spec, &(struct interference){kind, .subject = subject});
}

TEST(regression_waivers, each_kind_of_doubt_about_an_idle_part_is_waived)
{
    const char *listed[] = {"crash"};
    static struct run_spec spec;
    spec = (struct run_spec){.load_count = 1, .regression = {true, .faults = {listed, 1}}};
    for (enum interference_kind kind = 0; kind < INTERFERENCE_KIND_COUNT; kind++) {
        CHECK_EQUAL(waives(&spec, kind, "idle"), is_about_idle_part(kind));
    }
    CHECK(!waives(&spec, INTERFERENCE_REJECTED_TELL, "crash"));
    CHECK(!waives(&spec, INTERFERENCE_FAILED_COMMAND, "crash"));
    CHECK(!waives(&spec, INTERFERENCE_NO_CPU_COST, "crash"));
}
