/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/last_output.h"

#include "sim/core/world.h"
#include "sim/host/node.h"
#include "sim/host/program/recurring.h"
#include "sim/host/program/work.h"

#include <string.h>

static void keep(struct output_line *line, const char *text, int64_t now_ns)
{
    const size_t size = strlen(text) + 1;
    ASSERT(size <= sizeof(line->text));
    memcpy(line->text, text, size);
    line->time_ns = now_ns;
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
    struct last_output *output = services_last_output(node);
    output->previous = output->last;
    keep(&output->last, news.line, now_ns);
    if (news.error != NULL) {
        keep(&output->error, news.error, now_ns);
    }
}
