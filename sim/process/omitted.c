/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Replaces sim/process in a build that omits it. No node can have this model, because the
 * catalog refuses its name. Stored results of programs are still read with it. */
#include "models/models.h"
#include "sim/process/debug/debugger.h"
#include "sim/process/host/coverage/coverage.h"
#include "sim/host/program/exchange.h"
#include "sim/base/mistakes.h"
#include "sim/host/program/snapshot.h"
#include "sim/image/run_bundle.h"

#include <stdlib.h>

static void take_signal(struct sq_env *, const char *, int64_t)
{
    abort();
}

/* Version 0 marks a placeholder, whose options are not validated. */
const struct sq_model model_process = {
    .abi_version = 0,
    .size = sizeof(struct sq_model),
    .name = "process",
    .version = "",
    .description = "placeholder for a model that is not available",
    .signal = take_signal,
};

void exchange_open(struct sq_env *, void *)
{
    abort();
}

void exchange_close(struct sq_env *, void *)
{
    abort();
}

const char *models_check_program(const struct spec_program *)
{
    abort();
}

const char *models_check_volumes(const struct spec_program *, const struct spec_program *)
{
    abort();
}

const char *models_refuse_program(const struct spec_program *)
{
    abort();
}

uint64_t models_hash_program(const struct spec_program *)
{
    abort();
}

void models_list_programs(const struct spec_program *options,
                          void (*on_program)(void *context, const struct models_program *program),
                          void *context)
{
    (void)options, (void)on_program, (void)context;
}

bool models_load_images(const struct spec_program *, struct err *)
{
    return true;
}

void models_list_images(const struct spec_program *options,
                        void (*on_image)(void *context, const struct models_image *image),
                        void *context)
{
    (void)options, (void)on_image, (void)context;
}

/* Bundles need libarchive, which comes with sim/image. */
static bool refuse_bundle(struct err *err)
{
    return err_input(err, MISTAKE_BUNDLE_VERSION,
                     "this build of squall omits real programs, and with them bundles");
}

bool run_bundle_write(int, const struct run_bundle *, const struct run_bundle_sources *,
                      struct arena *, struct run_bundle_contents *, struct err *err)
{
    return refuse_bundle(err);
}

bool run_bundle_read(const char *, struct arena *, struct run_bundle *, struct err *err)
{
    return refuse_bundle(err);
}

void models_print_system_calls(FILE *)
{
    abort();
}

bool models_meter_begin(struct sq_env *)
{
    abort();
}

void models_meter_release(struct sq_env *, void *)
{
    abort();
}

const struct meter_totals *models_meter_read(const struct sq_env *)
{
    abort();
}

bool coverage_begin(const char *, struct err *)
{
    abort();
}

bool coverage_end(struct text *, struct err *)
{
    abort();
}

void debugger_begin_survey(struct world *, const char *)
{
    abort();
}

void debugger_end_survey(void)
{
    abort();
}

bool debugger_find_crash(const struct debugger_failure *)
{
    abort();
}

void debugger_begin(struct world *, const struct debugger_order *)
{
    abort();
}

void debugger_stop(void)
{
    abort();
}

bool debugger_end(struct err *)
{
    abort();
}

bool debugger_has_changed_run(void)
{
    abort();
}

void debugger_close(void)
{
    abort();
}

sq_node debugger_find_hang(void)
{
    return SQ_NODE_NONE;
}

/* Only runs with real programs have a snapshot. */
struct snapshot *snapshot_new(void)
{
    abort();
}

bool snapshot_free(struct snapshot *)
{
    abort();
}

enum snapshot_obstacle snapshot_add_node(struct snapshot *, struct sq_env *)
{
    abort();
}

bool snapshot_save(struct snapshot *)
{
    abort();
}

bool snapshot_copy(struct snapshot *)
{
    abort();
}

void snapshot_adopt(const struct snapshot *)
{
    abort();
}

int snapshot_socket(const struct snapshot *)
{
    abort();
}

void snapshot_serve(const struct snapshot *)
{
    abort();
}

bool snapshot_restore(struct snapshot *)
{
    abort();
}
