/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A load in stages or from a log can contain a spike, and can fade out at its end. Recovery is
 * checked on its last steady stretch, and any higher rate before that stretch is a rise. A rise is
 * a trigger, like a fault that multiplies the load. The run without it has at most the steady rate,
 * and a longer run holds that rate. A load that still grows at its end is held at its last rate.
 * Once a load is back at its rate before the rise, a lower stretch only fades it out.
 *
 * Example: the stages go from 100/s to 400/s at 20 s, back to 100/s at 30 s, and from 60 s on down
 * to 0. The rise lasts from 20 s to 30 s, and the load is steady until 60 s. */
#include "sim/spec/load_shape.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/spec/verdict.h"

#define BINS_MAX 256
/* The least average count of a bin. Wide bins show a mild rise, and narrow ones a short burst. */
#define WIDE_BIN_REQUESTS   50
#define NARROW_BIN_REQUESTS 8

/* --------------------------------------------------------------------------------------- stages */

struct steady_stage {
    uint32_t count; /* of the stages up to and including it; 0: there is none */
    int64_t until_ns;
    int64_t highest; /* of its rates, or of its numbers of users */
};

static int64_t first_level(const struct spec_load *load)
{
    return spec_load_is_closed(load) ? load->vus : load->rate_per_1000s;
}

static bool is_alike(int64_t one, int64_t other)
{
    return VERDICT_CHANGE_ONE_IN * (max_i64(one, other) - min_i64(one, other)) <
           min_i64(one, other);
}

/* A stage that loses at most half of its rate does not fade out. */
static bool is_mild_decline(int64_t from, int64_t to, int64_t duration_ns)
{
    return to < from && 2 * to >= from && duration_ns >= VERDICT_LONG_GRACE_NS;
}

/* Only falling stages and a cool-down may follow the steady one. */
static struct steady_stage steady_stage_of(const struct spec_load *load, int64_t limit_ns)
{
    struct steady_stage steady = {0};
    bool is_growing = false;
    int64_t from = first_level(load);
    int64_t at_ns = load->start_ns;
    int64_t peak = from;
    int64_t usual = 0; /* the steady rate before the first rise */
    for (uint32_t i = 0; i < load->stage_count && at_ns < limit_ns; i++) {
        const struct spec_stage *stage = &load->stages[i];
        const int64_t to = stage->target_per_1000s;
        at_ns += stage->duration_ns;
        const bool has_steady = steady.count > 0 && !is_growing;
        usual = usual == 0 && has_steady && to > peak ? steady.highest : usual;
        peak = max_i64(peak, to);
        const bool is_back =
            has_steady && (steady.highest <= usual || is_alike(steady.highest, usual));
        const bool is_cool_down = is_back && to < steady.highest && !is_alike(to, steady.highest);
        const bool has_left_peak =
            !is_alike(from, peak) && (!has_steady || is_alike(steady.highest, peak));
        const bool is_steady = (is_alike(from, to) && stage->duration_ns >= VERDICT_RELAPSE_NS) ||
                               (has_left_peak && is_mild_decline(from, to, stage->duration_ns));
        if ((is_steady && !is_cool_down) || to > from) {
            steady = (struct steady_stage){i + 1, min_i64(at_ns, limit_ns), max_i64(from, to)};
            is_growing = !is_steady;
        } else if (is_growing && to < from) {
            steady = (struct steady_stage){0};
        }
        from = to;
    }
    return steady;
}

static struct load_shape shape_of_stages(const struct spec_load *load, int64_t limit_ns)
{
    const struct steady_stage steady = steady_stage_of(load, limit_ns);
    struct load_shape shape = {.steady_until_ns = steady.until_ns};
    int64_t from = first_level(load);
    int64_t at_ns = load->start_ns;
    for (uint32_t i = 0; i < steady.count; i++) {
        const struct spec_stage *stage = &load->stages[i];
        if (max_i64(from, stage->target_per_1000s) > steady.highest) {
            shape.rise.from_ns = shape.rise.until_ns == 0 ? at_ns : shape.rise.from_ns;
            shape.rise.until_ns = at_ns + stage->duration_ns;
        }
        at_ns += stage->duration_ns;
        from = stage->target_per_1000s;
    }
    shape.rate_per_1000s = steady.count > 0 && !spec_load_is_closed(load) ? from : 0;
    return shape;
}

static void flatten_stages(struct spec_load *load, int64_t limit_ns, struct arena *arena)
{
    const struct steady_stage steady = steady_stage_of(load, limit_ns);
    struct spec_stage *stages =
        arena_memdup(arena, load->stages, load->stage_count * sizeof(*stages));
    for (uint32_t i = 0; i < steady.count; i++) {
        stages[i].target_per_1000s = min_i64(stages[i].target_per_1000s, steady.highest);
    }
    load->stages = stages;
    if (spec_load_is_closed(load)) {
        load->vus = (uint32_t)min_i64(load->vus, steady.highest);
    } else {
        load->rate_per_1000s = min_i64(load->rate_per_1000s, steady.highest);
    }
}

static void hold_stages(struct spec_load *load, struct steady_stage steady, struct arena *arena)
{
    struct spec_stage *stages = arena_alloc_array(arena, steady.count + 1, sizeof(*stages));
    load->duration_ns = LOAD_STAGE_NS_MAX;
    for (uint32_t i = 0; i < steady.count; i++) {
        stages[i] = load->stages[i];
        load->duration_ns += stages[i].duration_ns;
    }
    stages[steady.count] =
        (struct spec_stage){LOAD_STAGE_NS_MAX, stages[steady.count - 1].target_per_1000s};
    load->stages = stages;
    load->stage_count = steady.count + 1;
}

/* ----------------------------------------------------------------------------------------- logs */

/* The requests of a log, counted in equal periods since the load's start. */
struct bins {
    int64_t width_ns;
    uint32_t count;
    uint32_t starts[BINS_MAX + 1]; /* the index of each one's first request */
    uint32_t usual;                /* the median count */
    uint32_t first_high;
    uint32_t first_steady; /* after the last high one; 0: none is high */
    uint32_t steady_end;   /* after the last one that is not low */
};

/* A shorter stretch shows no rate. That of a single request would be one per nanosecond. */
static bool has_steady_stretch(const struct bins *bins)
{
    return ((int64_t)bins->steady_end - bins->first_steady) * bins->width_ns >= VERDICT_RELAPSE_NS;
}

static uint32_t requests_before(const struct spec_load *load, int64_t at_ns)
{
    uint32_t low = 0;
    uint32_t high = load->access_count;
    while (low < high) {
        const uint32_t middle = low + ((high - low) / 2);
        low = load->accesses[middle].at_ns < at_ns ? middle + 1 : low;
        high = load->accesses[middle].at_ns < at_ns ? high : middle;
    }
    return low;
}

static uint32_t requests_in(const struct bins *bins, uint32_t bin)
{
    return bins->starts[bin + 1] - bins->starts[bin];
}

static uint32_t median_of(const struct bins *bins)
{
    uint32_t median = UINT32_MAX;
    for (uint32_t i = 0; i < bins->count; i++) {
        uint32_t at_most = 0;
        for (uint32_t k = 0; k < bins->count; k++) {
            at_most += requests_in(bins, k) <= requests_in(bins, i) ? 1 : 0;
        }
        if (2 * at_most >= bins->count && requests_in(bins, i) < median) {
            median = requests_in(bins, i);
        }
    }
    return median;
}

/* True if neither chance nor a small change explains the difference. Small counts exceed their mean
 * more often than a normal distribution predicts, which the allowance corrects. */
static bool is_unusual(int64_t count, int64_t usual)
{
    const int64_t limit = (int64_t)VERDICT_DROP_DEVIATIONS * VERDICT_DROP_DEVIATIONS;
    const int64_t excess = count > usual ? max_i64(count - usual - (limit / 4), 0) : usual - count;
    return !is_alike(count, usual) && excess * excess > usual * limit;
}

static struct bins count_bins(const struct spec_load *load, int64_t length_ns, int64_t width_ns)
{
    ASSERT(width_ns > 0);
    struct bins bins = {width_ns,
                        .count = (uint32_t)max_i64((length_ns + width_ns - 1) / width_ns, 1)};
    ASSERT(bins.count <= BINS_MAX);
    for (uint32_t i = 1; i <= bins.count; i++) {
        bins.starts[i] = requests_before(load, min_i64(i * bins.width_ns, length_ns));
    }
    bins.usual = median_of(&bins);
    /* A bump at the very end must not hide the stretch after an earlier rise. */
    uint32_t earlier_first = 0;
    uint32_t earlier_end = 0;
    for (uint32_t i = 0; i < bins.count; i++) {
        const uint32_t own = requests_in(&bins, i);
        if (!is_unusual(own, bins.usual)) {
            bins.steady_end = i + 1;
        } else if (own > bins.usual) {
            if (bins.first_steady > 0 && has_steady_stretch(&bins)) {
                earlier_first = bins.first_steady;
                earlier_end = bins.steady_end;
            }
            bins.first_high = bins.first_steady == 0 ? i : bins.first_high;
            bins.first_steady = i + 1;
        }
    }
    if (earlier_end > 0 && !has_steady_stretch(&bins)) {
        bins.first_steady = earlier_first;
        bins.steady_end = earlier_end;
    }
    return bins;
}

static int64_t width_for(int64_t length_ns, int64_t total, int64_t requests)
{
    const int64_t count = min_i64(min_i64(length_ns / NS_PER_S, total / requests), BINS_MAX);
    return count > 0 ? (length_ns + count - 1) / count : max_i64(length_ns, 1);
}

/* Many logs have only whole seconds, so a narrow bin must not cut one. */
static struct bins bins_of(const struct spec_load *load, int64_t limit_ns)
{
    const int64_t length_ns = min_i64(spec_load_end(load), limit_ns) - load->start_ns;
    const int64_t total = requests_before(load, length_ns);
    const struct bins wide_bins =
        count_bins(load, length_ns, width_for(length_ns, total, WIDE_BIN_REQUESTS));
    if (wide_bins.first_steady > 0 || total < WIDE_BIN_REQUESTS) {
        return wide_bins;
    }
    const int64_t steady_ns = min_i64(wide_bins.steady_end * wide_bins.width_ns, length_ns);
    const int64_t width_s = max_i64(width_for(length_ns, total, NARROW_BIN_REQUESTS) / NS_PER_S,
                                    (length_ns / NS_PER_S / BINS_MAX) + 1);
    const struct bins narrow_bins = count_bins(load, steady_ns, width_s * NS_PER_S);
    const bool has_burst = narrow_bins.usual > 0 && narrow_bins.first_steady > 0 &&
                           narrow_bins.steady_end > narrow_bins.first_steady;
    return has_burst ? narrow_bins : wide_bins;
}

static struct load_shape shape_of_log(const struct spec_load *load, int64_t limit_ns)
{
    const struct bins bins = bins_of(load, limit_ns);
    struct load_shape shape = {0};
    if (bins.usual == 0 || !has_steady_stretch(&bins)) {
        return shape;
    }
    shape.steady_until_ns = min_i64(load->start_ns + (bins.steady_end * bins.width_ns), limit_ns);
    shape.rate_per_1000s = (int64_t)((__int128)bins.usual * 1000 * NS_PER_S / bins.width_ns);
    if (bins.first_steady > 0) {
        shape.rise = (struct spec_rise){load->start_ns + (bins.first_high * bins.width_ns),
                                        load->start_ns + (bins.first_steady * bins.width_ns)};
    }
    return shape;
}

/* Each period of the rise keeps the usual number of requests, evenly chosen. */
static void flatten_log(struct spec_load *load, int64_t limit_ns, struct arena *arena)
{
    const struct bins bins = bins_of(load, limit_ns);
    struct spec_access *kept = arena_alloc_array(arena, load->access_count, sizeof(*kept));
    uint32_t count = 0;
    for (uint32_t i = 0, bin = 0; i < load->access_count; i++) {
        while (bin < bins.count && i >= bins.starts[bin + 1]) {
            bin++;
        }
        const bool is_in_rise = bin >= bins.first_high && bin < bins.first_steady;
        if (!is_in_rise ||
            (uint64_t)(i - bins.starts[bin]) * bins.usual % requests_in(&bins, bin) < bins.usual) {
            kept[count++] = load->accesses[i];
        }
    }
    load->accesses = kept;
    load->access_count = count;
}

/* Repeats the steady stretch, which `bins` has found in the log as it was written. */
static void hold_log(struct spec_load *load, const struct bins *bins, int64_t until_ns,
                     struct arena *arena)
{
    const int64_t from_ns = bins->first_steady * bins->width_ns;
    const int64_t end_ns = bins->steady_end * bins->width_ns;
    const uint32_t first = requests_before(load, from_ns);
    const uint32_t end = requests_before(load, end_ns);
    ASSERT(first < end);
    const int64_t rounds = ((until_ns - load->start_ns - end_ns) / (end_ns - from_ns)) + 1;
    const uint32_t count = (uint32_t)min_i64(end + (rounds * (end - first)), INT32_MAX);
    struct spec_access *held = arena_alloc_array(arena, count, sizeof(*held));
    for (uint32_t i = 0; i < count; i++) {
        held[i] = i < end ? load->accesses[i] : held[i - (end - first)];
        held[i].at_ns += i < end ? 0 : end_ns - from_ns;
    }
    load->accesses = held;
    load->access_count = count;
    load->duration_ns = held[count - 1].at_ns + 1;
}

/* ---------------------------------------------------------------------------------------- loads */

struct load_shape load_shape_of(const struct run_spec *spec, const struct spec_load *load)
{
    if (load->executor == SPEC_BURST || load->start_ns >= spec->limit_ns ||
        load->duration_ns == 0) {
        return (struct load_shape){0};
    }
    if (load->stage_count > 0) {
        return shape_of_stages(load, spec->limit_ns);
    }
    if (load->access_count > 0) {
        return shape_of_log(load, spec->limit_ns);
    }
    return (struct load_shape){.steady_until_ns = min_i64(spec_load_end(load), spec->limit_ns),
                               .rate_per_1000s =
                                   spec_load_is_closed(load) ? 0 : load->rate_per_1000s};
}

static bool is_steady(const struct run_spec *spec, uint32_t load)
{
    return !spec_is_detector(spec, load) && !spec_load_is_temporary(spec, &spec->loads[load]) &&
           load_shape_of(spec, &spec->loads[load]).steady_until_ns > 0;
}

/* A log ends with its last request, which may come a little before the end of the other loads. */
bool load_shape_is_held(const struct run_spec *spec, uint32_t load)
{
    const int64_t end_ns = spec_load_end(&spec->loads[load]);
    for (uint32_t i = 0; i < spec->load_count && end_ns < spec->limit_ns; i++) {
        const int64_t other_ns = min_i64(spec_load_end(&spec->loads[i]), spec->limit_ns);
        if (other_ns - end_ns > VERDICT_RELAPSE_NS && is_steady(spec, i)) {
            return false;
        }
    }
    return is_steady(spec, load);
}

int64_t load_shape_steady_until_ns(const struct run_spec *spec)
{
    int64_t until_ns = INT64_MAX;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (load_shape_is_held(spec, i)) {
            until_ns = min_i64(until_ns, load_shape_of(spec, &spec->loads[i]).steady_until_ns);
        }
    }
    return until_ns < INT64_MAX ? until_ns : 0;
}

void load_shape_flatten(const struct run_spec *spec, struct arena *arena, struct run_spec *derived)
{
    for (uint32_t i = 0; i < spec->load_count; i++) {
        struct spec_load *load = &derived->loads[i];
        if (spec_load_has_rise(load)) {
            (load->stage_count > 0 ? flatten_stages : flatten_log)(load, spec->limit_ns, arena);
            load->rise = (struct spec_rise){0};
        }
    }
}

/* The rule for recovery may continue an arm further (recovery_prolong). */
void load_shape_hold(const struct run_spec *spec, struct arena *arena, struct run_spec *derived)
{
    const int64_t until_ns =
        derived->limit_ns + min_i64((VERDICT_LONGER_FACTOR * derived->limit_ns) + VERDICT_PROOF_NS,
                                    VERDICT_PATIENCE_NS);
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_load *written = &spec->loads[i];
        if (spec_load_end(written) == INT64_MAX || !load_shape_is_held(spec, i)) {
            continue;
        }
        if (derived->loads == spec->loads) {
            derived->loads = arena_memdup(arena, spec->loads, spec->load_count * sizeof(*written));
        }
        struct spec_load *load = &derived->loads[i];
        if (load->stage_count > 0) {
            hold_stages(load, steady_stage_of(written, spec->limit_ns), arena);
        } else if (load->access_count > 0) {
            const struct bins bins = bins_of(written, spec->limit_ns);
            hold_log(load, &bins, until_ns, arena);
        } else {
            load->duration_ns = INT64_MAX;
        }
    }
}
