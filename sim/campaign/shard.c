/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Detects the shard from a job scheduler's environment. Schedulers start one command many times and
 * identify each process by variables. Some start a job on many machines, and others many processes
 * within a job. If both apply, a job's part is divided among its processes. GitHub sets no such
 * variable. The variables are read only for "auto", because a multi-node job may instead run a
 * different scenario on each node.
 *
 * Sources: sbatch(1) and srun(1), "output environment variables"; Kubernetes, "Indexed Job";
 * GitLab, "Predefined CI/CD variables"; CircleCI, "Project values and variables"; Buildkite,
 * "Environment variables"; Open MPI, "Environment variables set for MPI applications"; Hydra's
 * proxy for PMI_RANK. */
#include "sim/campaign/shard.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/mistakes.h"
#include "sim/base/units.h"
#include "sim/spec/boot.h"

#include <stdlib.h>
#include <string.h>

struct engine {
    const char *name;
    const char *index;
    const char *count; /* NULL: the scheduler gives no count */
    uint64_t first;    /* index of the first process */
};

static const struct engine machines[] = {
    {"a Slurm array", "SLURM_ARRAY_TASK_ID", "SLURM_ARRAY_TASK_COUNT", 0},
    {"a Kubernetes job", "JOB_COMPLETION_INDEX", NULL, 0},
    {"GitLab", "CI_NODE_INDEX", "CI_NODE_TOTAL", 1},
    {"CircleCI", "CIRCLE_NODE_INDEX", "CIRCLE_NODE_TOTAL", 0},
    {"Buildkite", "BUILDKITE_PARALLEL_JOB", "BUILDKITE_PARALLEL_JOB_COUNT", 0},
};
/* The processes of mpirun inherit its Slurm variables. */
static const struct engine processes[] = {
    {"Open MPI", "OMPI_COMM_WORLD_RANK", "OMPI_COMM_WORLD_SIZE", 0},
    {"MPI", "PMI_RANK", "PMI_SIZE", 0},
    {"srun", "SLURM_PROCID", "SLURM_STEP_NUM_TASKS", 0},
};

/* One process of `count`, from 0. */
struct place {
    uint64_t index;
    uint64_t count; /* 0: not known */
};

/* Returns false if the variable is set but is not a number. */
static bool read_variable(const char *name, uint64_t *value, bool *is_set, struct err *err)
{
    const char *text = name == NULL ? NULL : getenv(name);
    *is_set = text != NULL && text[0] != '\0';
    return !*is_set || units_u64(text, value, NULL) ||
           err_input(err, MISTAKE_UNKNOWN_SHARD,
                     "--shard auto: %s is '%.100s', which is not a number", name, text);
}

/* Tasks of an array are numbered as its user likes, in equal steps or not: "--array=10-40:10". */
static bool number_task(struct place *place, struct err *err)
{
    uint64_t first = 0;
    uint64_t last = 0;
    uint64_t step = 1;
    bool is_set;
    if (!read_variable("SLURM_ARRAY_TASK_MIN", &first, &is_set, err) ||
        !read_variable("SLURM_ARRAY_TASK_MAX", &last, &is_set, err) ||
        !read_variable("SLURM_ARRAY_TASK_STEP", &step, &is_set, err)) {
        return false;
    }
    step = step == 0 ? 1 : step;
    if (place->index < first || last < first || (last - first) / step + 1 != place->count ||
        (place->index - first) % step != 0) {
        return err_input(
            err, MISTAKE_UNKNOWN_SHARD,
            "--shard auto: the task IDs of this Slurm array are not evenly spaced; use "
            "--shard I/N");
    }
    place->index = (place->index - first) / step;
    return true;
}

static bool take(const struct engine *engine, struct place *place, struct err *err)
{
    if (engine == &machines[0]) {
        return number_task(place, err);
    }
    if (place->index < engine->first ||
        (place->count > 0 && place->index - engine->first >= place->count)) {
        return err_input(err, MISTAKE_UNKNOWN_SHARD, "--shard auto: %s is %llu, and %s is %llu",
                         engine->index, (unsigned long long)place->index, engine->count,
                         (unsigned long long)place->count);
    }
    place->index -= engine->first;
    return true;
}

/* Finds the first scheduler whose variables are set. If there is none, `place` is unchanged. A
 * scheduler that starts a single process need not number it. */
static bool find_place(const struct engine *engines, uint32_t count, struct place *place,
                       struct text *said, struct err *err)
{
    for (uint32_t i = 0; i < count; i++) {
        const struct engine *engine = &engines[i];
        struct place found = {engine->first, 0};
        bool has_index;
        bool has_count;
        if (!read_variable(engine->index, &found.index, &has_index, err) ||
            !read_variable(engine->count, &found.count, &has_count, err)) {
            return false;
        }
        if ((has_index && (has_count || engine->count == NULL)) ||
            (has_count && found.count == 1)) {
            text_printf(said, "%s%s", said->length > 0 ? " and " : "", engine->name);
            text_printf(said, " (%s", has_index ? engine->index : engine->count);
            text_printf(said, "=%s)", getenv(has_index ? engine->index : engine->count));
            *place = found;
            return take(engine, place, err);
        }
    }
    return true;
}

/* `of` is the shard count that the user gave. If it is 0, the scheduler supplies the count. */
static bool query_schedulers(uint64_t of, struct shard *shard, struct text *said, struct err *err)
{
    struct place machine = {0, 1};
    struct place process = {0, 1};
    if (!find_place(machines, ARRAY_COUNT(machines), &machine, said, err) ||
        !find_place(processes, ARRAY_COUNT(processes), &process, said, err)) {
        return false;
    }
    if (said->length == 0) {
        return err_input(
            err, MISTAKE_UNKNOWN_SHARD,
            "--shard auto: no job scheduler has set a shard index for this process; use "
            "--shard I/N%s",
            getenv("GITHUB_ACTIONS") == NULL
                ? ""
                : ", on GitHub --shard ${{ matrix.shard }}/${{ strategy.job-total }}");
    }
    if (machine.count == 0 && of % process.count == 0) {
        machine.count = of / process.count;
    }
    if (machine.count == 0) {
        return err_input(
            err, MISTAKE_UNKNOWN_SHARD,
            "--shard auto: %s does not provide the number of shards; use --shard auto/N",
            text_of(said));
    }
    const uint64_t count = machine.count > SHARDS_MAX || process.count > SHARDS_MAX
                               ? UINT64_MAX
                               : machine.count * process.count;
    if (of != 0 && of != count) {
        return err_input(err, MISTAKE_UNKNOWN_SHARD,
                         "--shard auto/%llu: there are %llu shards according to %s",
                         (unsigned long long)of, (unsigned long long)count, text_of(said));
    }
    if (count > SHARDS_MAX || machine.index >= machine.count) {
        return err_input(err, MISTAKE_UNKNOWN_SHARD,
                         "--shard auto: shard %llu of %llu is out of range (set by %s)",
                         (unsigned long long)machine.index + 1, (unsigned long long)count,
                         text_of(said));
    }
    shard->index = (uint32_t)(machine.index * process.count + process.index) + 1;
    shard->of = (uint32_t)count;
    return true;
}

bool shard_parse(const char *text, struct shard *shard, struct text *engine, struct err *err)
{
    ASSERT(text != NULL);
    const char *slash = strchr(text, '/');
    const size_t length = slash == NULL ? strlen(text) : (size_t)(slash - text);
    const bool is_auto = length == 4 && strncmp(text, "auto", 4) == 0;
    char first[24];
    uint64_t index = 1;
    uint64_t of = 0;
    snprintf(first, sizeof(first), "%.*s", length < sizeof(first) ? (int)length : 0, text);
    text_clear(engine);
    if ((!is_auto && (slash == NULL || !units_u64(first, &index, NULL))) ||
        (slash != NULL && (!units_u64(slash + 1, &of, NULL) || of == 0)) || of > SHARDS_MAX ||
        index < 1 || (!is_auto && index > of)) {
        return err_input(
            err, MISTAKE_INVALID_SHARD,
            "--shard takes I/N, from 1/N to N/N with N up to %d, or auto, not '%.100s'", SHARDS_MAX,
            text);
    }
    if (is_auto) {
        return query_schedulers(of, shard, engine, err);
    }
    *shard = (struct shard){(uint32_t)index, (uint32_t)of};
    return true;
}

uint32_t shard_of(const struct results_identity *identity, const struct run_spec *spec,
                  uint64_t seed, uint32_t count)
{
    ASSERT(count > 0);
    const uint64_t cell = hash_mix(hash_text(identity->spec), hash_text(identity->variant));
    const uint64_t place = (seed - 1) / spec_boot_size(spec); /* campaigns begin with seed 1 */
    const uint64_t first = hash_mix(cell, place / count) % count;
    return (uint32_t)((first + place % count) % count) + 1;
}
