/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The story of a failure that no single operation proves, such as a crossed threshold or a failed
 * command check. It follows one request hop by hop, and shows the faults that were active. That is
 * the first failed or repeated request, or else the slowest one. */
#ifndef SQUALL_WORKER_REQUEST_STORY_H
#define SQUALL_WORKER_REQUEST_STORY_H

#include "sim/spec/threshold.h"
#include "sim/worker/story/failure_trace.h"

/* All members may be zero. */
struct request_question {
    int64_t from_ns;     /* only requests that start in this time are candidates */
    int64_t until_ns;    /* 0: until the end */
    const char *finding; /* the text of a last line at `finding_ns` */
    int64_t finding_ns;
    /* Selects the request that fits this threshold: a slow one, one on its hop, and so on. */
    const struct spec_threshold *threshold;
};

/* Fills an initialised story, whose explanation stands alone. The world must hold the whole run
 * with all its operations. The run is repeated once, and the world then holds a part of it. */
void request_story_make(const struct seed_request *run, const struct request_question *question,
                        struct story *story);
/* The same for a threshold that the run crosses. */
void request_story_of_threshold(const struct seed_request *run, const struct run_result *result,
                                const struct spec_threshold *threshold, struct story *story);
/* True if both thresholds select the same request in any run. */
bool request_story_is_shared(const struct spec_threshold *one, const struct spec_threshold *other);

#endif
