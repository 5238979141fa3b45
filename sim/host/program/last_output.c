/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/last_output.h"

#include "sim/base/secrets.h"
#include "sim/core/world.h"
#include "sim/host/node.h"
#include "sim/host/program/new_lines.h"
#include "sim/host/program/recurring.h"
#include "sim/host/program/work.h"
#include "sim/base/units.h"
#include "sim/host/program/program_load.h"

#include <string.h>

#define SAMPLES_MAX 1024

static void keep(struct output_line *line, const char *text, int64_t now_ns)
{
    const size_t size = strlen(text) + 1;
    ASSERT(size <= sizeof(line->text));
    memcpy(line->text, text, size);
    line->time_ns = now_ns;
}

static void sample_error(struct sq_env *env, struct last_output *output)
{
    const struct output_sample *latest = output->samples;
    const bool is_due = latest == NULL || output->last.time_ns - latest->line.time_ns >= NS_PER_S;
    if (is_due && output->sample_count < SAMPLES_MAX && program_has_had_fault(env) &&
        recurring_is_error(output->last.text)) {
        const struct output_sample sample = {output->last, latest};
        output->samples = arena_memdup(&node_of(env)->world->arena, &sample, sizeof(sample));
        output->sample_count++;
    }
}

const struct output_line *last_output_error_since(const struct last_output *output,
                                                  int64_t since_ns)
{
    const struct output_line *found = NULL;
    for (const struct output_sample *at = output->samples;
         at != NULL && at->line.time_ns >= since_ns; at = at->earlier) {
        found = &at->line;
    }
    return found;
}

/* At the time limit, squall restarts the nodes that are down, whose new lines explain nothing. */
void last_output_add(struct sq_env *env, struct output_news news)
{
    const struct node *node = node_of(env);
    const struct world *world = node->world;
    const int64_t now_ns = world_now(world);
    if (world->services == NULL || world->startup != NULL) {
        return;
    }
    if (now_ns >= world->limit_ns) {
        recurring_add(node, news.line);
        return;
    }
    work_add_line(node, news);
    new_lines_add(node, news);
    struct last_output *output = services_last_output(node);
    output->previous = output->last;
    keep(&output->last, news.line, now_ns);
    sample_error(env, output);
    if (news.error != NULL) {
        keep(&output->error, secrets_mask(news.error), now_ns);
    }
}
