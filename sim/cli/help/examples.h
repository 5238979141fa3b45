/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The example scenarios: those in ./scenarios or, without that directory, the installed ones. */
#ifndef SQUALL_CLI_EXAMPLES_H
#define SQUALL_CLI_EXAMPLES_H

#include "sim/base/arena.h"
#include "sim/base/vec.h"

/* No text is NULL. Those from the file are "" if it is not valid YAML. */
struct example {
    const char *path;
    const char *name;  /* the file name without ".yaml", which `squall run` accepts */
    const char *topic; /* the name of its directory */
    const char *former_name;
    const char *summary;
    const char *description;
    bool is_summary_derived; /* the summary is the description's first sentence */
    bool is_recommended;     /* it has the label `recommended: "yes"`, and is in the gallery */
    bool runs_programs;      /* it has the label `tier: server` or the model `process` */
};

/* Reads one scenario file, without validating it. */
struct example example_read(const char *path, struct arena *arena);
/* Initializes `examples` (struct example) with all examples but aliases, in order of path. */
void examples_read(struct vec *examples, struct arena *arena);
/* Appends the examples whose images must be built first: TOPIC/NAME/NAME.yml, which is also their
 * name. */
void examples_add_deployments(struct vec *examples, struct arena *arena);
/* Sorts them by topic, in reading order. The order within a topic is kept. */
void examples_sort_by_topic(struct vec *examples);
/* The heading of a topic. */
const char *examples_title(const char *topic);

#endif
