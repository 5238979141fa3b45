/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/cli/replay/replay_recording.h"

#include "sim/base/cpu_recording.h"
#include "sim/base/diagnostics.h"
#include "sim/base/outfile.h"
#include "sim/campaign/recordings.h"
#include "sim/cli/given_recording.h"
#include "sim/worker/run/branches.h"
#include "sim/worker/software/inputs.h"

static struct inputs inputs;
static uint64_t measurements; /* before the run */

struct stored_question replay_stored_question(const struct replay_arguments *arguments,
                                              const struct plan *plan,
                                              char episode[EPISODE_LABEL_SIZE])
{
    episodes_label(&arguments->episode, arguments->episode_number, episode);
    return (struct stored_question){
        .cell = &plan->cells[arguments->cell],
        .cell_id = arguments->cell_id,
        .scenario = plan->scenario,
        .sets = arguments->sets,
        .set_count = arguments->set_count,
        .seed = arguments->seed,
        .arm = arguments->arm != ARM_TRIGGER ? arm_name(arguments->arm) : NULL,
        .episode = arguments->has_episode ? episode : NULL,
    };
}

int replay_recording_load(struct replay_arguments *arguments, const struct plan *plan)
{
    char episode[EPISODE_LABEL_SIZE];
    struct err err = {0};
    struct stored_question run = replay_stored_question(arguments, plan, episode);
    const bool is_measured = recordings_are_needed(&run.cell->spec);
    run.digest = arguments->expected;
    const int status = given_recording_load(plan, &run, arguments->out);
    if (is_measured) {
        arguments->recording_use = given_recording_is_loaded() ? "followed" : "missing";
    }
    measurements = cpu_recording_measurements();
    if (status != EXIT_HELD || arguments->saved_recording == NULL) {
        return status;
    }
    if (!is_measured) {
        diagnostics_error(MISTAKE_UNSUPPORTED_SCENARIO,
                          "--save-cpu-recording needs `system.cpuTime: measured`");
        return EXIT_USAGE;
    }
    inputs_init(&inputs);
    inputs_begin(&inputs, &run.cell->spec);
    return outfile_check(arguments->saved_recording, OUTFILE_OUTPUT, &err) ? EXIT_HELD : fail(&err);
}

void replay_recording_review(struct replay_arguments *arguments, const struct world *world,
                             struct run_result *result)
{
    if (given_recording_is_loaded() && cpu_recording_measurements() != measurements) {
        arguments->recording_use = "left";
        diagnostics_warn(MISTAKE_OUTDATED_RECORDING,
                         "the recording of CPU time does not cover all of this run, so the rest "
                         "was measured again");
    }
    if (arguments->saved_recording != NULL) {
        inputs_add(&inputs, &world->notes.inputs);
        inputs_finish(&inputs, result);
    }
}

int replay_recording_save(const struct replay_arguments *arguments, const struct run_spec *spec,
                          struct run_result *result, int status)
{
    struct err err = {0};
    struct vec kept;
    if (arguments->saved_recording == NULL) {
        return status;
    }
    vec_init(&kept, 1, UINT32_MAX);
    cpu_recording_save(&result->recording);
    recordings_pack(spec, result, &kept);
    const bool is_written =
        outfile_write(arguments->saved_recording, OUTFILE_OUTPUT, kept.items, kept.count, &err);
    vec_release(&kept);
    return is_written ? status : exit_worse(status, fail(&err));
}
