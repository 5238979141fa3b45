/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses, names and compares sets of CPU features. */
#include "sim/worker/software/cpu_features.h"

#include "sim/base/base.h"
#include "sim/spec/program.h"

static const char *const names[] = {
#define FEATURE(name, ...) #name,
#include "sim/base/virtual_cpu.def"
};

uint64_t cpu_features_of_run(const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const struct spec_program *program = spec->groups[i].program;
        if (program != NULL && program->cpu_model == SPEC_CPU_HOST) {
            return virtual_cpu_host();
        }
    }
    return virtual_cpu_current();
}

uint64_t cpu_features_like(uint64_t stored)
{
    return (stored & VIRTUAL_CPU) != 0 ? virtual_cpu_current() : virtual_cpu_host();
}

const char *cpu_features_name(uint32_t bit)
{
    return bit < ARRAY_COUNT(names) ? names[bit] : NULL;
}

static void add_names(struct text *text, const char *separator, uint64_t features)
{
    for (uint32_t i = 0; i < ARRAY_COUNT(names); i++) {
        if ((features >> i & 1) != 0) {
            text_printf(text, "%s%s", separator, names[i]);
            separator = ", ";
        }
    }
}

void cpu_features_describe(uint64_t stored, uint64_t current, struct text *text)
{
    const uint64_t lacking = stored & ~current;
    if (((stored ^ current) & VIRTUAL_CPU) != 0) {
        text_printf(text, "this CPU is '%s' instead of '%s'", virtual_cpu_title(current),
                    virtual_cpu_title(stored));
        return;
    }
    text_add(text, "this CPU");
    add_names(text, " lacks ", lacking);
    add_names(text, lacking != 0 ? " and adds " : " adds ", current & ~stored);
}
