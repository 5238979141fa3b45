/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes the results of `squall calibrate` to the file that `system.cpuCosts` names
 * (sim/input/cpu_costs.h). */
#ifndef SQUALL_CLI_COST_FILE_H
#define SQUALL_CLI_COST_FILE_H

#include "analysis/statistics/cost_fit.h"
#include "sim/base/arena.h"
#include "sim/base/err.h"
#include "sim/input/yaml.h"

enum cost_state {
    COST_STATE_IDLE,     /* the group did too little work to be measured */
    COST_STATE_REJECTED, /* the measurement is too uncertain */
    COST_STATE_MEASURED,
};

/* Of one group of the spec. */
struct cost_result {
    enum cost_state state;
    struct cost_fit fit;
};

struct cost_file {
    const struct run_spec *spec;
    const struct yaml_node *scenario;
    const char *folder;
    const char *path;            /* NULL: the scenario names no file */
    const struct yaml_node *old; /* the file's present content; NULL: it has none */
    struct arena *arena;
};

/* False: the path names a file that must not be replaced. */
[[nodiscard]] bool cost_file_init(struct cost_file *file, const struct run_spec *spec,
                                  struct arena *arena, struct err *err);
/* `results` is indexed by group. A rejected group keeps its present entry. */
[[nodiscard]] bool cost_file_write(const struct cost_file *file, const struct cost_result *results,
                                   struct err *err);
/* A duration with three significant digits. */
const char *cost_file_format_ns(double ns, char text[32]);

#endif
