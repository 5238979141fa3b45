/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The threads of a process share one kernel thread, and thus one CPU clock. At most one of them is
 * being timed.
 *
 * A run measures even while it follows the recording. It notices a different history only at the
 * next entry, and then still charges the time in between. */
#include "sim/process/preload/core/slice.h"

#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/core/loop.h"
#include "sim/process/preload/core/preempt.h"

#define TRAP_NS        1000 /* about what Linux needs to deliver a signal */
#define READING_STRIDE 32   /* slices between two measurements of a clock reading */
#define READING_WEIGHT 32   /* of the earlier measurements in the mean */
#define SAMPLES        1024

static int64_t resumed_ns; /* the CPU clock when the program's code was resumed; 0: it is not */

/* The end of the latest slice, if a clock call has ended it. */
static struct lap {
    int64_t clock_ns; /* 0: there is none */
    int64_t now_ns;
    uint64_t calls;
} lap;

/* The latest samples of this slice. */
static struct {
    uint64_t instruction;
    int64_t clock_ns;
} samples[SAMPLES];
static uint32_t sample_count;

/* An interrupt must not distort the mean. */
static void time_reading(void)
{
    int64_t *mean_ns = &shm->recording.reading_ns;
    const int64_t before_ns = meter_clock();
    resumed_ns = meter_clock();
    const int64_t ns = resumed_ns - before_ns;
    const int64_t capped_ns = ns < 4 * *mean_ns || *mean_ns == 0 ? ns : 4 * *mean_ns;
    *mean_ns += (capped_ns - *mean_ns) / (*mean_ns == 0 ? 1 : READING_WEIGHT);
}

/* Programs read the clock very often, and squall answers about as fast as Linux. The next slice
 * therefore begins with the reading that has ended the previous one, unless the thread has waited.
 */
void slice_resume(void)
{
    static uint32_t resumptions;
    if (!shm->recording.is_on) {
        return;
    }
    if (shm->recording.is_preemptive) {
        preempt_arm();
    }
    if (resumptions++ % READING_STRIDE == 0) {
        time_reading();
    } else if (lap.clock_ns != 0 && lap.now_ns == shm->now_ns && lap.calls + 1 == shm->calls) {
        resumed_ns = lap.clock_ns;
    } else {
        resumed_ns = meter_clock();
    }
    lap.clock_ns = 0;
    sample_count = 0;
}

/* Negative times are noise of the readings. They count, so that the sum has no bias. */
static void suspend_at(int64_t clock_ns)
{
    struct shm_recording *recording = &shm->recording;
    int64_t *unpaid_ns = &recording->unpaid_ns[self];
    const int64_t ns = clock_ns - resumed_ns - recording->reading_ns;
    *unpaid_ns += (int64_t)((__int128)ns * recording->scale / RECORDING_SCALE_ONE);
    *unpaid_ns = *unpaid_ns > -CPU_QUANTUM_NS ? *unpaid_ns : -CPU_QUANTUM_NS;
    resumed_ns = 0;
}

void slice_suspend(bool has_trapped)
{
    if (resumed_ns != 0) {
        const int64_t clock_ns = meter_clock();
        suspend_at(clock_ns - (has_trapped ? TRAP_NS : 0));
        lap = (struct lap){is_clock_call() && !has_trapped ? clock_ns : 0, shm->now_ns, shm->calls};
    }
}

void slice_on_sample(uint64_t instruction)
{
    if (resumed_ns != 0) {
        samples[sample_count % SAMPLES].instruction = instruction;
        samples[sample_count++ % SAMPLES].clock_ns = meter_clock();
    }
}

static bool is_in_loop(const struct loop *loop, uint64_t instruction)
{
    uint32_t step = 0;
    while (step < loop->period && loop->steps[step].instruction != instruction) {
        step++;
    }
    return step < loop->period;
}

/* The thread has worked at least until the last sample outside the loop. */
void slice_suspend_in_loop(const struct loop *loop)
{
    for (uint32_t age = 1; resumed_ns != 0 && age <= sample_count && age <= SAMPLES; age++) {
        const uint32_t index = (sample_count - age) % SAMPLES;
        if (!is_in_loop(loop, samples[index].instruction)) {
            suspend_at(samples[index].clock_ns);
        }
    }
    resumed_ns = 0;
}

/* ------------------------------------------------------------------------------- the recording */

static uint64_t hash_state(uint64_t start)
{
    uint64_t state = start ^ shm->history;
    state = shm_random(&state) ^ (uint64_t)shm->now_ns;
    return shm_random(&state);
}

static uint32_t check_of_state(void)
{
    return (uint32_t)(hash_state(0) & 127);
}

static void change_segment(void)
{
    struct shm_recording *recording = &shm->recording;
    recording->next_key = hash_state(recording->segment.key + recording->slice);
    scheduler_request(REQUEST_SEGMENT);
    SHM_ASSERT(recording->segment.key == recording->next_key && recording->slice == 0);
}

/* False: the entry belongs to a run with another history. */
static bool follow(uint32_t *quanta)
{
    struct shm_recording *recording = &shm->recording;
    struct cpu_entry entry;
    uint32_t at = recording->at;
    if (!cpu_segment_get(&recording->segment, &at, &entry) || entry.gap != recording->gap) {
        return true;
    }
    if (entry.check != check_of_state()) {
        return false;
    }
    recording->at = at;
    recording->unpaid_ns[self] = 0;
    *quanta = entry.quanta;
    return true;
}

/* The rest of a quantum stays unpaid until a later slice. */
static uint32_t take_quanta(void)
{
    int64_t *unpaid_ns = &shm->recording.unpaid_ns[self];
    const int64_t quanta = *unpaid_ns > 0 ? *unpaid_ns / CPU_QUANTUM_NS : 0;
    *unpaid_ns -= quanta * CPU_QUANTUM_NS;
    return (uint32_t)quanta;
}

/* False: the segment is full. */
static bool extend(uint32_t *quanta)
{
    struct shm_recording *recording = &shm->recording;
    if (cpu_segment_is_full(&recording->segment)) {
        return false;
    }
    SHM_ASSERT(recording->at == recording->segment.size);
    recording->segment.slices++;
    *quanta = take_quanta();
    if (*quanta > 0) {
        cpu_segment_put(&recording->segment,
                        (struct cpu_entry){recording->gap, *quanta, check_of_state()});
        recording->at = recording->segment.size;
    }
    return true;
}

static uint32_t recorded_quanta(void)
{
    struct shm_recording *recording = &shm->recording;
    uint32_t quanta = 0;
    while (!(recording->slice < recording->segment.slices ? follow(&quanta) : extend(&quanta))) {
        change_segment();
    }
    recording->slice++;
    recording->gap = quanta > 0 ? 0 : recording->gap + 1;
    return quanta;
}

void slice_pay(void)
{
    if (!shm->recording.is_on) {
        return;
    }
    SHM_ASSERT(resumed_ns == 0);
    const uint32_t call = shm->call;
    const uint32_t quanta = shm->recording.is_preemptive ? take_quanta() : recorded_quanta();
    compute_spend((int64_t)quanta * CPU_QUANTUM_NS);
    shm->call = call; /* other threads may have run */
}

void slice_split(void)
{
    const int64_t clock_ns = meter_clock();
    if (resumed_ns != 0) {
        suspend_at(clock_ns);
    }
    lap = (struct lap){clock_ns, shm->now_ns, shm->calls - 1};
    slice_pay();
}
