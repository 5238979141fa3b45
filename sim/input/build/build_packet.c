/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the packet effects of network faults. Key names follow Chaos Mesh, and their meaning
 * follows Linux (tc-netem(8)). */
#include "sim/input/build/build.h"

#include "sim/input/language.h"

#define CORRELATION                                                                                \
    {.name = "correlation",                                                                        \
     .type = SCHEMA_PERCENT,                                                                       \
     .example = "25%",                                                                             \
     .description = "Correlation between the fault's effects on consecutive messages of a "        \
                    "link. With a correlation, the affected messages come in bursts. As in "       \
                    "Linux netem, a correlation also distorts the rate: a fault configured "       \
                    "for 5% of the messages affects less than 5%"}

static const struct schema_key reorder_keys[] = {
    {.name = "reorder",
     .type = SCHEMA_PERCENT,
     .is_required = true,
     .description = "Percentage of messages that skip the delay which this network fault adds. "
                    "These messages can overtake earlier, delayed messages, and so arrive out of "
                    "order",
     .example = "25%"},
    {.name = "gap",
     .type = SCHEMA_COUNT,
     .min = 1,
     .max = 1000000,
     .description = "Limit on reordering: with 'gap: N', at most one in N messages is "
                    "reordered. Default: 1",
     .example = "5"},
    CORRELATION,
};
static const struct schema_object reorder_object = OBJECT_SHORT("reorder", reorder_keys, "reorder");

static const struct schema_key delay_keys[] = {
    {.name = "latency",
     .type = SCHEMA_DURATION,
     .is_required = true,
     .max = HOUR,
     .description = "Added latency",
     .example = "90ms"},
    {.name = "jitter",
     .type = SCHEMA_DURATION,
     .initial = "0s",
     .max = HOUR,
     .description = "Scale of the random variation in the added latency. With the default "
                    "distribution, the latency varies by up to this much in either direction",
     .example = "20ms"},
    {.name = "distribution",
     .type = SCHEMA_CHOICE,
     .choices = JITTER_DISTRIBUTIONS,
     .initial = "uniform",
     .description = "Distribution of the jitter. See 'network.default.distribution'",
     .example = "exponential"},
    CORRELATION,
    {.name = "reorder",
     .form = SCHEMA_EITHER,
     .type = SCHEMA_PERCENT,
     .object = &reorder_object,
     .description = "Percentage of messages that skip the delay which this network fault adds "
                    "(action delay). These messages overtake earlier, delayed messages on links "
                    "that allow reordering ('order: any'). UDP datagrams of real programs overtake "
                    "on every link",
     .example = "{reorder: 25%, gap: 5}"},
};
const struct schema_object delay_object = OBJECT_SHORT("delay", delay_keys, "latency");

static const struct schema_key bursts_keys[] = {
    {.name = "pg",
     .type = SCHEMA_PERCENT,
     .is_required = true,
     .description = "Probability per message that the link moves from the good state to the bad "
                    "(lossy) state",
     .example = "1%"},
    {.name = "pb",
     .type = SCHEMA_PERCENT,
     .initial = "100%",
     .description = "Probability per message that the link moves from the bad (lossy) state to "
                    "the good state",
     .example = "20%"},
    {.name = "oneH",
     .type = SCHEMA_PERCENT,
     .initial = "100%",
     .description = "Percentage of messages lost while the link is in the bad (bursty) state of "
                    "the Gilbert-Elliott loss model",
     .example = "70%"},
    {.name = "oneK",
     .type = SCHEMA_PERCENT,
     .initial = "0%",
     .description = "Percentage of messages lost while the link is in the good state of the "
                    "Gilbert-Elliott loss model",
     .example = "0.1%"},
};
static const struct schema_object bursts_object = OBJECT("gemodel", bursts_keys);

static const struct schema_key fault_loss_keys[] = {
    {.name = "loss",
     .type = SCHEMA_PERCENT,
     .description = "Percentage of messages lost",
     .example = "10%"},
    CORRELATION,
    {.name = "gemodel",
     .form = SCHEMA_OBJECT,
     .object = &bursts_object,
     .description =
         "Lose messages in bursts according to the Gilbert-Elliott model, instead of at the fixed "
         "percentage 'loss'. The network emulator pumba calls this model 'loss-gemodel', and netem "
         "calls it 'loss gemodel'. With a 1% chance per message of entering a loss burst ('pg') "
         "and a 20% chance of leaving it ('pb'), bursts average 5 messages",
     .example = "{pg: 1%, pb: 20%}"},
};
const struct schema_object fault_loss_object = OBJECT_SHORT("faultLoss", fault_loss_keys, "loss");

static const struct schema_key corrupt_keys[] = {
    {.name = "corrupt",
     .type = SCHEMA_PERCENT,
     .is_required = true,
     .description = "Percentage of messages with a flipped bit",
     .example = "1%"},
    CORRELATION,
};
const struct schema_object corrupt_object = OBJECT_SHORT("corrupt", corrupt_keys, "corrupt");

static const struct schema_key fault_duplicate_keys[] = {
    {.name = "duplicate",
     .type = SCHEMA_PERCENT,
     .is_required = true,
     .description = "Percentage of messages duplicated",
     .example = "1%"},
    CORRELATION,
};
const struct schema_object fault_duplicate_object =
    OBJECT_SHORT("faultDuplicate", fault_duplicate_keys, "duplicate");

/* ---------------------------------------------------------------------------------- the reader */

static void read_loss(struct build *build, struct view view, struct spec_fault *fault)
{
    struct view bursts = view_at(view, "gemodel");
    if (view_has(view, "loss") == (bursts.node != NULL)) {
        build_complain(build, view, NULL, MISTAKE_MISSING_KEY,
                       "write either a loss percentage or 'gemodel' for burst loss: 'loss: "
                       "{gemodel: {pg: 1%%, pb: 20%%}}'");
        return;
    }
    if (bursts.node == NULL) {
        return;
    }
    if (view_has(view, "correlation")) {
        build_complain(
            build, view, "correlation", MISTAKE_CONFLICTING_KEYS,
            "'correlation' cannot be combined with 'gemodel': 'pg' and 'pb' define the bursts");
    }
    fault->bursts = (struct spec_bursts){
        .to_bad = (uint64_t)view_number(bursts, "pg", 0),
        .to_good = (uint64_t)view_number(bursts, "pb", (int64_t)RNG_ALWAYS),
        .loss_bad = (uint64_t)view_number(bursts, "oneH", (int64_t)RNG_ALWAYS),
        .loss_good = (uint64_t)view_number(bursts, "oneK", 0),
    };
    if (fault->bursts.loss_bad == 0) {
        build_complain(build, bursts, "oneH", MISTAKE_TOO_SMALL,
                       "the loss rate in the bad state must be above 0%%");
    }
}

void build_delayed(struct build *build, struct view view, struct spec_fault *fault)
{
    struct view delay = view_at(view, "delay");
    if (delay.node == NULL) {
        return;
    }
    if (delay.node->kind == YAML_SCALAR) {
        fault->delay = (struct dist){.kind = DIST_CONSTANT, .a = view_number(delay, "latency", 0)};
        return;
    }
    build_delay(build, delay, &fault->delay);
    struct view reorder = view_at(delay, "reorder");
    if (fault->action != SPEC_ACTION_DELAY &&
        (view_has(delay, "correlation") || reorder.node != NULL)) {
        build_complain(build, delay, reorder.node != NULL ? "reorder" : "correlation",
                       MISTAKE_INAPPLICABLE_KEY,
                       "'reorder' and 'correlation' apply only to network messages");
        return;
    }
    fault->correlation = (uint64_t)view_number(delay, "correlation", 0);
    fault->reorder = (struct spec_reorder){
        .probability = (uint64_t)view_number(reorder, "reorder", 0),
        .correlation = (uint64_t)view_number(reorder, "correlation", 0),
        .gap = (uint64_t)view_number(reorder, "gap", 1),
    };
}

void build_packets(struct build *build, struct view view, struct spec_fault *fault)
{
    static const char *const keys[] = {"loss", "corrupt", "duplicate"};
    for (uint32_t i = 0; i < ARRAY_COUNT(keys); i++) {
        struct view packets = view_at(view, keys[i]);
        if (packets.node != NULL) {
            fault->probability = (uint64_t)view_number(packets, keys[i], 0);
            fault->correlation = (uint64_t)view_number(packets, "correlation", 0);
        }
    }
    if (fault->action == SPEC_ACTION_LOSS) {
        read_loss(build, view_at(view, "loss"), fault);
    }
}
