/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the disk operation that caused a lost write or the death of a node, and confirms it with
 * reruns in which only that operation is repaired. */
#ifndef SQUALL_WORKER_DISK_CAUSE_H
#define SQUALL_WORKER_DISK_CAUSE_H

#include "sim/worker/story/failure_trace.h"
#include "sim/worker/story/symptom.h"

#define DISK_CAUSES_MAX  2
#define DISK_CAUSE_CPU_S 60 /* no rerun begins once the reruns have used this much CPU time */

struct disk_cause {
    const struct survey_damage *damage;
    /* CURED: it is confirmed. Otherwise it is a suspect, and this says why. */
    enum symptom_outcome outcome;
    uint32_t companions;        /* earlier operations that the confirming rerun also repaired */
    uint32_t others;            /* other operations that the same incident damaged */
    bool has_succeeded;         /* the failed call succeeded in that rerun */
    bool is_incident_confirmed; /* a repair of the whole incident has cured the symptom */
};

struct disk_causes {
    struct symptom symptom;        /* in the original run, or in `shortened` */
    struct disk_survey *shortened; /* NULL: the reruns are compared with the original run */
    struct survey_damage exposed;  /* storage for a cause */
    struct disk_cause items[DISK_CAUSES_MAX]; /* in order of time */
    uint32_t count;
    uint32_t ruled_out; /* incidents */
    uint32_t reruns;
    bool is_incomplete; /* a limit ended the search */
};

/* The reruns use the world of `telling`. */
void disk_causes_find(const struct seed_request *telling, const struct symptom *symptom,
                      uint32_t reruns_max, struct disk_causes *causes);
void disk_causes_release(struct disk_causes *causes);

#endif
