/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/episode/long_outages.h"

#include "sim/base/order.h"
#include "sim/base/units.h"

#define HOUR_NS   3.6e12
#define TOLERANCE 0.1 /* of the estimate; a smaller error raises no doubt */

int64_t long_outages_phase_ns(const struct episodes *episodes, uint32_t index,
                              double unavailability)
{
    const struct spec_episodes *asked = &episodes->spec.fleet.episodes;
    const struct decompose_class *class_ = &episodes->fleet.classes[index];
    if (!asked->is_settle_automatic || class_->kind != DECOMPOSE_QUORUM_BACK ||
        class_->before == 0) {
        return 0;
    }
    const struct decompose_class loss = {.kind = DECOMPOSE_QUORUM_LOST,
                                         .before = class_->after,
                                         .after = class_->before,
                                         .group = class_->group};
    const int64_t stay_ns = fleet_stay_ns(&episodes->spec.fleet, &episodes->fleet, &loss);
    const double backoff_h = (double)min_i64(stay_ns, asked->wait_ns / 2) / HOUR_NS;
    const double least =
        unavailability > episodes->fleet.down ? unavailability : episodes->fleet.down;
    const bool may_matter = stay_ns > asked->settle_ns + asked->phase_ns &&
                            class_->rate * backoff_h > TOLERANCE * least;
    return may_matter ? 2 * stay_ns / NS_PER_S * NS_PER_S : 0;
}

/* The probes are evenly spaced over the phase. */
struct episode_id long_outages_probe(struct episode_id id, int64_t phase_ns)
{
    const int64_t step_ns = phase_ns / LONG_OUTAGE_PROBES;
    id.longer_ns = (id.number * step_ns) + (step_ns / 2);
    return id;
}

static double probe_outage_h(struct episodes *episodes, struct episode_id id, int64_t phase_ns)
{
    int64_t sum_ns = 0;
    for (id.number = 0; id.number < LONG_OUTAGE_PROBES; id.number++) {
        const struct episode_id probe = long_outages_probe(id, phase_ns);
        const struct run_result *record = episodes_fetch(episodes, &probe);
        sum_ns += record != NULL ? episodes_row(record)->outage_ns : 0;
    }
    return (double)sum_ns / LONG_OUTAGE_PROBES / HOUR_NS;
}

bool long_outages_find(struct episodes *episodes, uint64_t seed, struct long_outage *found)
{
    const double unavailability = episodes->estimate.unavailability;
    for (uint32_t i = 0; i < episodes->fleet.class_count; i++) {
        const struct decompose_sums *sums = &episodes->sums[i];
        const struct episode_id id = {EPISODE_MAIN, seed, .class_ = episodes->fleet.classes[i]};
        const int64_t phase_ns = long_outages_phase_ns(episodes, i, unavailability);
        if (phase_ns == 0 || sums->hits == 0) {
            continue;
        }
        *found = (struct long_outage){phase_ns, sums->outage_h / (double)sums->count,
                                      probe_outage_h(episodes, id, phase_ns)};
        if (found->longer_h > 2 * found->usual_h &&
            id.class_.rate * (found->longer_h - found->usual_h) > TOLERANCE * unavailability) {
            return true;
        }
    }
    return false;
}
