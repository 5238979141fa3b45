/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The state that the files share which generate the faults of the mix. */
#ifndef SQUALL_SIM_MIXER_H
#define SQUALL_SIM_MIXER_H

#include "sim/base/vec.h"
#include "sim/input/build/build_mix_plan.h"
#include "sim/input/mix.h"

#define PERCENT 100

enum aim {
    AIM_ANY,
    AIM_LEADER,
    AIM_LEADER_OR_ANY, /* any node in a system without leaders */
    AIM_NEW_LEADER,    /* the node whose election triggers the fault */
    AIM_SOURCE,        /* the node whose I/O triggers the fault */
    AIM_INSTALLER,     /* the node that starts to install a snapshot, if its model reports that */
    AIM_RECEIVER,      /* likewise for a program with the probe snapshot.started */
    AIM_REPLICA,       /* the same node of a replicated group throughout the run */
    AIM_MEMBER,        /* one of spec_mix.replicas */
    AIM_OTHER_MEMBERS, /* those that the first fault of the set has spared */
    AIM_PRESENT,       /* the programs other than the member that is away in a tour */
    AIM_FOLLOWER,      /* any member in a system without leaders */
    AIM_PEER,          /* a program other than the one whose event triggers the fault */
    AIM_PROGRAM,
    AIM_STEP,        /* the program whose message triggers the fault */
    AIM_POD,         /* one that a controller replaces */
    AIM_OLD_VERSION, /* a program that declares an upgrade, outside a pod */
    AIM_OLD_POD,     /* likewise, in a pod that a controller replaces */
    AIM_MODEL,       /* a built-in model or a plugin */
    AIM_PLUGIN,
    AIM_TCP, /* any node, if the network has connections */
    AIM_LOADS,
    AIM_PROGRAM_LOADS, /* the loads of a system with real programs */
};

struct row {
    const char *kind; /* not NULL: the row starts a kind, and is no fault */
    const char *name;
    const char *set;  /* NULL: the name */
    const char *also; /* a second kind that its nodes must tolerate, or NULL */
    const char *like; /* not NULL: the fault is planned */
    const char *keys;
    enum aim aim;
    uint32_t every;
    uint32_t lasts;
    enum plan_kind plan;
    enum spec_seed_kind seeds;
    uint32_t period; /* as in struct spec_mixed */
    uint32_t turn;
    bool is_action;
    bool has_schedule; /* among its keys */
    bool is_default;
    bool aims_at_storage;
    bool is_repair; /* it happens once, at the start of the quiet period */
};

struct mixer {
    struct build *build;
    struct view view;
    struct spec_mix *mix;
    struct view *models; /* the fault model of each entry */
    int64_t timeout_ns;
    int64_t from_ns;
    int64_t quiet_from_ns;
    struct vec faults; /* struct spec_fault */
    struct vec words;  /* const char *: what `skip` may name */
};

/* A row, applied to the system. */
struct draft {
    struct row row;
    const char *groups;   /* "group: [a, b]"; "": all nodes but clients */
    const char *selector; /* its other keys, or "" */
};

static inline const struct spec_group *mixer_group(const struct mixer *mixer, uint32_t entry)
{
    return &mixer->build->spec->groups[mixer->build->entries[entry].first];
}

static inline bool mixer_skips(struct mixer *mixer, const char *word)
{
    vec_append(&mixer->words, (const void *)&word);
    return mix_skips(mixer->build, word);
}

/* Adds the fault (mixer.c). NULL: it does not apply to this system, and `why` has the reader's
 * message. */
struct spec_mixed *mixer_add_fault(struct mixer *mixer, const struct draft *draft,
                                   const char **why);
/* Starts the names of an entry's own faults. They allow fewer characters than a group's name. */
const char *mixer_prefix(const struct mixer *mixer, uint32_t entry);
/* Adds the operator's actions of the entry's fault model (build_mix_actions.c). */
void mixer_add_actions(struct mixer *mixer, uint32_t entry);

#endif
