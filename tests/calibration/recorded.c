/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall-recorded is squall with these wrappers (ld --wrap). Its command `calibrate` counts the
 * events of real programs, but takes their CPU times from the constants below. Its results
 * therefore do not depend on the host's speed or load. */
#include "models/models.h"
#include "sim/worker/calibrate/kernel_costs.h"

/* In ns, rounded from a calibration of tests/process/costs.c. */
static const double recorded_kernel_ns[COST_COUNT] = {[COST_CALL] = 2900,
                                                      [COST_SEND] = 8700,
                                                      [COST_WAKEUP] = 25000,
                                                      [COST_KIB] = 250,
                                                      [COST_CONNECTION] = 22000};
static const int64_t recorded_request_ns = 63000;
static const int64_t recorded_wakeup_ns = 2600;
static const int64_t recorded_start_ns = 7100000;

/* NOLINTBEGIN(*-reserved-identifier) */
__typeof__(models_meter_read) __real_models_meter_read, __wrap_models_meter_read;
__typeof__(kernel_costs_measure) __wrap_kernel_costs_measure;

const struct meter_totals *__wrap_models_meter_read(const struct sq_env *env)
{
    static struct meter_totals totals;
    totals = *__real_models_meter_read(env);
    totals.start_ns = totals.starts * recorded_start_ns;
    totals.own_ns = totals.start_ns + (totals.count[COST_REQUEST] * recorded_request_ns) +
                    (totals.count[COST_WAKEUP] * recorded_wakeup_ns);
    totals.start_ns += totals.start_requests * (recorded_request_ns + recorded_wakeup_ns);
    return &totals;
}

bool __wrap_kernel_costs_measure(double cost_ns[COST_COUNT], struct err *err)
{
    (void)err;
    memcpy(cost_ns, recorded_kernel_ns, sizeof(recorded_kernel_ns));
    return true;
}
/* NOLINTEND(*-reserved-identifier) */
