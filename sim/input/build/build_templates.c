/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Only a run looks into the images, so every scenario with an image gets these settings. */
#include "sim/input/build/build_templates.h"

#include "sim/base/units.h"
#include "sim/input/language.h"
#include "sim/spec/cluster.h"
#include "sim/spec/program.h"
#include "sim/spec/templates.h"

#include <string.h>

static const struct schema_key templates_keys[] = {
    {.name = "name",
     .type = SCHEMA_TEXT,
     .initial = "all",
     .description = "The template to run. With 'all', the seeds take turns with the templates. "
                    "With 'none', squall runs no test command and does not wait for setup_complete",
     .example = "main"},
    {.name = "interval",
     .type = SCHEMA_DURATION,
     .initial = "1s",
     .min = 1000000,
     .max = DAY,
     .description = "Mean time between the starts of two test commands",
     .example = "200ms"},
    {.name = "timeout",
     .type = SCHEMA_DURATION,
     .initial = "5m",
     .min = 1000000,
     .max = DAY,
     .description = "Limit on the wait for setup_complete, and on each command with the prefix "
                    "first_, eventually_ or finally_. If it is exceeded, the result is 'unknown'",
     .example = "20m"},
};
const struct schema_object templates_object = {.name = "testTemplates",
                                               .keys = templates_keys,
                                               .key_count = ARRAY_COUNT(templates_keys),
                                               .short_key = "name"};

/* A group whose model is unknown counts too, because its error is already reported. */
static bool has_image(const struct run_spec *spec)
{
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        if (at.part->model == NULL || spec_has_image(spec_program_of(at.part))) {
            return true;
        }
    }
    return false;
}

void build_templates(struct build *build)
{
    const struct view view = view_at(build->root, "testTemplates");
    if (!has_image(build->spec)) {
        if (view.node != NULL) {
            build_complain(build, build->root, "testTemplates", MISTAKE_UNSUPPORTED_BY_MODEL,
                           "test templates are part of container images: remove 'testTemplates', "
                           "or set the option 'image'");
        }
        return;
    }
    const char *name = view_has(view, "name") ? view_text(view, "name") : "all";
    const struct spec_templates templates = {.name = strcmp(name, "all") == 0 ? NULL : name,
                                             .interval_ns = view_number(view, "interval", NS_PER_S),
                                             .timeout_ns =
                                                 view_number(view, "timeout", 300 * NS_PER_S)};
    if (strcmp(name, "none") != 0) {
        build->spec->templates = arena_memdup(build->arena, &templates, sizeof(templates));
    }
}
