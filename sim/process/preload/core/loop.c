/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The proof is an induction. Values that differ between periods pass only through copies, additions
 * and subtractions, so a period is an affine map of them. If two periods add the same amounts, all
 * later ones do. */
#include "sim/process/preload/core/loop.h"

#define INCREMENT_MAX (UINT64_C(1) << 16)
/* A 64-bit counter continues to the next of marks that are 2^MARK_BITS increments apart, which is a
 * minute of the fastest loop. MARK_OFFSET keeps the marks away from round numbers. */
#define MARK_BITS   38
#define MARK_OFFSET UINT64_C(0xaaaaaaaaaaaaaaaa)

/* A bit for each value that differs. */
static uint64_t find_changes(const struct step *step, uint32_t period)
{
    uint64_t changes = 0;
    for (uint32_t i = 0; i < STEP_VALUES; i++) {
        changes |= step[0].value[i] != step[period].value[i] ? UINT64_C(1) << i : 0;
    }
    return changes;
}

static uint64_t magnitude(uint64_t number)
{
    return (int64_t)number < 0 ? -number : number;
}

static bool grows_steadily(const struct step *step, uint32_t period)
{
    const struct step *second = step + period;
    for (uint32_t i = 0; i < STEP_VALUES; i++) {
        const uint64_t increment = second->value[i] - step->value[i];
        if (second[period].value[i] - second->value[i] != increment ||
            magnitude(increment) > INCREMENT_MAX) {
            return false;
        }
    }
    return true;
}

static bool add_cell(struct loop *loop, const struct step *step)
{
    uint32_t at = 0;
    while (at < loop->cell_count && loop->cells[at].address < step->address) {
        at++;
    }
    if (at < loop->cell_count && loop->cells[at].address == step->address) {
        return true;
    }
    if (loop->cell_count == LOOP_CELLS_MAX) {
        return false;
    }
    for (uint32_t i = loop->cell_count++; i > at; i--) {
        loop->cells[i] = loop->cells[i - 1];
    }
    loop->cells[at].address = step->address;
    loop->cells[at].size = step->size;
    return true;
}

/* The upper bytes of a counter look constant, so no step may access them alone. */
static bool has_whole_cells(const struct loop *loop)
{
    for (const struct step *step = loop->steps; step < loop->steps + loop->period; step++) {
        for (uint32_t i = 0; i < loop->cell_count && step->size != 0; i++) {
            const uint64_t start = loop->cells[i].address;
            const bool overlaps =
                step->address < start + loop->cells[i].size && start < step->address + step->size;
            if (overlaps && (step->address != start || step->size != loop->cells[i].size)) {
                return false;
            }
        }
    }
    return true;
}

/* The second period shows a branch on flags that the first one has left. */
static bool prove(const struct step *first, struct loop *loop)
{
    const uint32_t period = loop->period;
    bool have_flags_changed = false;
    uint64_t all_changes = 0;
    for (const struct step *step = first; step < loop->steps; step++) {
        if (step->instruction != step[period].instruction ||
            (step < first + period && !grows_steadily(step, period))) {
            return false;
        }
        const uint64_t changes = find_changes(step, period);
        const bool counts = (changes & step->moved) != 0;
        if ((changes & (step->used | UINT64_C(1) << STEP_VECTORS)) != 0 ||
            (have_flags_changed && (step->flags & STEP_READS_FLAGS) != 0) ||
            (counts && step->width != 0 && loop->width != 0 && step->width != loop->width) ||
            ((changes & UINT64_C(1) << STEP_STORED) != 0 && !add_cell(loop, step))) {
            return false;
        }
        all_changes |= changes;
        loop->width = counts && step->width != 0 ? step->width : loop->width;
        have_flags_changed = (have_flags_changed && (step->flags & STEP_REPLACES_FLAGS) == 0) ||
                             (counts && (step->flags & STEP_CHANGES_FLAGS) != 0);
    }
    return (all_changes == 0 || loop->width != 0) && has_whole_cells(loop);
}

/* Orders two steps of the period by their addresses, and then by their constant values. */
static int compare(const struct loop *loop, uint32_t left, uint32_t right)
{
    const struct step *one = &loop->steps[left % loop->period];
    const struct step *other = &loop->steps[right % loop->period];
    if (one->instruction != other->instruction) {
        return one->instruction < other->instruction ? -1 : 1;
    }
    const uint64_t changes = find_changes(one - loop->period, loop->period);
    const uint64_t other_changes = find_changes(other - loop->period, loop->period);
    if (changes != other_changes) {
        return changes < other_changes ? -1 : 1;
    }
    for (uint32_t i = 0; i < STEP_VALUES; i++) {
        if ((changes & UINT64_C(1) << i) == 0 && one->value[i] != other->value[i]) {
            return one->value[i] < other->value[i] ? -1 : 1;
        }
    }
    return 0;
}

/* The start of the least rotation of the period. A mismatch rules out every start before it. */
static uint32_t find_origin(const struct loop *loop)
{
    uint32_t starts[2] = {0, 1};
    for (uint32_t equal = 0;
         starts[0] < loop->period && starts[1] < loop->period && equal < loop->period;) {
        const int order = compare(loop, starts[0] + equal, starts[1] + equal);
        if (order != 0) {
            uint32_t *greater = &starts[order > 0 ? 0 : 1];
            *greater += equal + 1;
            *greater += starts[0] == starts[1] ? 1 : 0;
        }
        equal = order == 0 ? equal + 1 : 0;
    }
    return starts[0] < starts[1] ? starts[0] : starts[1];
}

bool loop_find(const struct step *trace, uint32_t count, struct loop *loop)
{
    for (uint32_t period = 1; period <= count / LOOP_PERIODS; period++) {
        *loop = (struct loop){.steps = trace + count - period, .period = period};
        if (prove(trace + count - ((uint64_t)LOOP_PERIODS * period), loop)) {
            loop->origin = find_origin(loop);
            return true;
        }
    }
    return false;
}

/* A 32-bit counter may already have wrapped around, so it wraps around to a fixed value. That value
 * grows with `number`, so that a counter which several loops share keeps growing. */
uint64_t loop_count_periods(const struct loop *loop, struct loop_counter counter, uint32_t number)
{
    if (loop->width == sizeof(uint32_t)) {
        const int zeros = __builtin_ctzll(counter.increment);
        const uint32_t odd = (uint32_t)((int64_t)counter.increment >> zeros);
        const uint32_t target = (number % INT16_MAX + 1) << 16;
        uint32_t inverse = odd; /* each step of Newton's method doubles its 3 correct bits */
        for (int i = 0; i < 4; i++) {
            inverse *= 2 - odd * inverse;
        }
        const uint32_t steps = ((target >> zeros) - ((uint32_t)counter.value >> zeros)) * inverse;
        return steps;
    }
    const uint64_t stride = magnitude(counter.increment);
    const uint64_t spacing = UINT64_C(1) << (MARK_BITS + 63 - __builtin_clzll(stride));
    const uint64_t position = stride == counter.increment ? counter.value : -counter.value;
    return ((spacing - 1 - ((position + MARK_OFFSET) % spacing)) / stride) + 1;
}
