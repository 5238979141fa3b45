/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Constants that decide verdicts, each with its reason. */
#ifndef SQUALL_SPEC_VERDICT_H
#define SQUALL_SPEC_VERDICT_H

#include "sim/base/units.h"

/* ------------------------------------------------------------------------------------ recovery */

/* A system gets at least this long to recover from a fault, which covers a usual election. */
#define VERDICT_GRACE_NS (3 * NS_PER_S)
/* The same where the user could not plan for it: after a fault at a time that squall chose, and for
 * traffic that clients do not see. It covers the usual delays before a reconnection. */
#define VERDICT_LONG_GRACE_NS (8 * NS_PER_S)
/* A shorter series of failures after a recovery, such as that of a leader transfer, is no relapse.
 * Likewise, a shorter uptime or time without faults shows no recovery. */
#define VERDICT_RELAPSE_NS NS_PER_S
/* The share of its good requests that a system may lose. It is well below 5%, so that one dead
 * connection in a pool of 20 stands out. */
#define VERDICT_MARGIN_MILLIONTHS 20000
/* Fewer failures can come from a single event, such as a closed connection. */
#define VERDICT_FAILURES_MIN 3
/* Levels of significance, as reciprocals. The first is for an outage anywhere in a run, and allows
 * for the search. The second is for a total outage that begins with the faults, and needs no
 * search. The third is for the end of an outage, and for a fault that hit nothing. */
#define VERDICT_ODDS_OUTAGE 1000000
#define VERDICT_ODDS_DEAD   1000
#define VERDICT_ODDS_ENDED  100
/* The first two grow with the square of the seed, up to this seed. The risks of 100 million seeds
 * then add up to less than three times that of seed 1, and any seed can still prove an outage. */
#define VERDICT_STRICTEST_SEED 10000
/* A latency or a burst of failures is unusual if it exceeds that of the reference by this factor.
 */
#define VERDICT_UNUSUAL_FACTOR 2
/* A hop's rate or the length of a stop or a recovery has changed if it differs by one part in this
 * many. Timers with the usual jitter of 20% stay below that. */
#define VERDICT_CHANGE_ONE_IN 4
/* Added to an unusual latency. It covers one retransmission of TCP. */
#define VERDICT_SLOW_NS (250 * NS_PER_MS)
/* The same if most requests are slow. It covers a heartbeat for which each of them waits. */
#define VERDICT_SLOWER_NS (150 * NS_PER_MS)
/* Unless the scenario sets a tolerance, goodput has returned at this share of its usual level. */
#define VERDICT_GOODPUT_MILLIONTHS 950000
/* Recovery times are multiples of this. */
#define VERDICT_TIME_STEP_NS (10 * NS_PER_MS)
/* A hop has stopped after this multiple of its longest pause. Random traffic with N messages pauses
 * for that long with a probability of about 6 / N^3. */
#define VERDICT_SILENCE_FACTOR 3
/* A count that lacks fewer standard deviations is no cause for a longer look. */
#define VERDICT_DEVIATIONS 3
/* A change of a replayed load needs more, because every period of a log can show one. */
#define VERDICT_DROP_DEVIATIONS 4
/* The pings of Redis, AMQP, NATS, MQTT, HTTP/2 and SQL drivers are no larger, even with TLS. */
#define VERDICT_KEEP_ALIVE_BYTES 64
/* This many attempts tell something that hardly works from a usual error rate, without a reference.
 */
#define VERDICT_SAMPLE_MIN 20
/* Fewer requests are no baseline, and show no drop in goodput. */
#define VERDICT_REQUESTS_MIN 10
/* Fewer failures of one kind of request can all have met a fault at random. */
#define VERDICT_KIND_FAILURES_MIN 5
/* The loss of up to one part in this many is mild, be it of packets, of a timeout or of requests.
 * Any change of timing can cause it. Traffic that loses more without faults shows no recovery. */
#define VERDICT_MILD_ONE_IN 10
/* A service or container loops from this many failures on, and its further starts move no deadline.
 * The first may be a late effect of a fault. */
#define VERDICT_LOOP_FAILURES 2
/* From this many on, a container's further starts are no progress. The kubelet's backoffs have then
 * given it over 2 minutes. */
#define VERDICT_LOOP_FAILURES_MAX 5

/* ------------------------------------------------------------------------ time for observation */

/* The least time for recovery with `outages.within: auto`. Docker backs off for up to 60 s. */
#define VERDICT_WITHIN_NS (75 * NS_PER_S)
/* A longer run multiplies the time since the faults by this. A dead connection in a pool of 20 is
 * then significant at 2 requests per second. */
#define VERDICT_LONGER_FACTOR 4
/* Unless the user wrote a limit, a failure that no client sees must last this long. Workers that
 * back off rarely wait for more than 5 minutes. */
#define VERDICT_PROOF_NS (VERDICT_LONGER_FACTOR * VERDICT_WITHIN_NS)
/* The time for recovery after the last node has started. Usual clients retry within 30 s. */
#define VERDICT_RECONNECT_NS (40 * NS_PER_S)
/* Docker regards a start as successful after this time. */
#define VERDICT_STABLE_NS (10 * NS_PER_S)
/* How long the end of a run awaits a retry in the background: Docker's restart of a program that a
 * looping pod needs, or a queue's redelivery of a missing element. These take up to 60 and 30 s. */
#define VERDICT_RETRY_NS (60 * NS_PER_S)
/* A case may end once all has worked for this long. It covers two usual health checks. */
#define VERDICT_HOLD_NS (2 * VERDICT_STABLE_NS)
/* After a split vote, a Sentinel with the default settings tries again 6 minutes later. */
#define VERDICT_SENTINEL_NS (360 * NS_PER_S)
/* A failover may take this many times as long as the detection of a failure. */
#define VERDICT_FAILOVER_TIMEOUTS 25
/* The most that squall adds to a run. It covers a chain of three of the kubelet's longest backoffs,
 * with their starts. */
#define VERDICT_PATIENCE_NS (1200 * NS_PER_S)

/* ----------------------------------------------------------------------- limits and thresholds */

/* A search may lose one run in this many to its own random faults. With more, it tests too little.
 */
#define VERDICT_INCONCLUSIVE_ONE_IN 10

/* Hosts differ in speed, so a cost covers this many times its own time. Verdicts with derived costs
 * are confirmed at twice the cost. */
#define VERDICT_DERIVED_COST_COVERS 2
#define VERDICT_WRITTEN_COST_COVERS 4

/* Uncharged CPU time may prevent a recovery if it fills a node's CPUs for a second. A recovery test
 * provokes retries and lost work, so it must leave room for this factor. */
#define VERDICT_CPU_HEADROOM_RECOVERY_TEST 2

/* A host.cpu.perMessage from here on is a chosen capacity. It is 10 times the default. */
#define VERDICT_COSTLY_MESSAGE_NS (100 * NS_PER_US)

/* The speeds that favor a failure and a pass, in percent of the scenario's speed. The timer of
 * preemption can itself add a third to the measured time. */
#define VERDICT_SLOWER_PERCENT 80
#define VERDICT_FASTER_PERCENT 160
/* Two runs with measured CPU time can differ by one in this many requests at the same speed. */
#define VERDICT_GOODPUT_NOISE_ONE_IN 20

/* A smaller error in an estimate of memory use is not worth a control run. */
#define VERDICT_SIZE_ERROR_KIB 65536

/* Two downtimes are equal if they differ by less than one part in this many. Exact estimates have
 * no interval, and their rounding errors depend on the build. */
#define VERDICT_DOWNTIME_RESOLUTION 1000000

/* From this delay under a lock on, a process has needed more than one CPU for a lasting time. */
#define VERDICT_SATURATED_LOCK_NS (100 * NS_PER_MS)

/* ---------------------------------------------------------------------- availability estimates */

/* This many episodes of a class test a quorum or a role, because one can meet an election. */
#define VERDICT_EPISODE_PROBES 2
/* Up to this many machines, programs have episodes for each number of running ones, however rare.
 * It is the largest size in an imported curve. */
#define VERDICT_SMALL_FLEET 5
/* A success rate this low violates `availability.up` without a test of significance, which the few
 * requests of a light load could not pass. */
#define VERDICT_DOWN_PERCENT 50
/* An episode starts later unless this last part of `episodes.settle` meets `availability.up`. The
 * rest is for the failover of the nodes that are already down. */
#define VERDICT_CALM_THIRDS 2
/* A validation agrees with an estimate that is within one part in this many. That is the rounding
 * error of the answer's two digits, and a system without randomness has narrower intervals. */
#define VERDICT_VALIDATION_RESOLUTION 200

/* --------------------------------------------------------------------------------------- loops */

/* Work is large from this multiple of its usual rate on, and has ended below half of that. One
 * node of two that takes over the other's share stays below it. */
#define VERDICT_WORK_FACTOR 3
/* Heartbeats and their retries send or write less. */
#define VERDICT_WORK_BYTES_PER_S 10000
/* A replica lags if it lacks a write of this age. */
#define VERDICT_LAG_NS NS_PER_S
/* The resolution of a measured lag. */
#define VERDICT_LAG_STEP_NS (250 * NS_PER_MS)
/* The arm without a mitigation gets this percentage of the time that the other took to recover. A
 * timer with the usual jitter of 20% ends within it. */
#define VERDICT_FAIR_PERCENT 150

#endif
