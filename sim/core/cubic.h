/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The congestion window of a TCP connection: slow start (RFC 5681) and CUBIC (RFC 9438). Sizes are
 * in segments. */
#ifndef SQUALL_SIM_CUBIC_H
#define SQUALL_SIM_CUBIC_H

#include <stdint.h>

#define CUBIC_WINDOW_INITIAL 10 /* RFC 6928 */

struct cubic {
    uint32_t window;
    uint32_t threshold;   /* slow start ends here */
    uint32_t window_max;  /* before the last loss */
    uint32_t credit;      /* acknowledged segments that have not yet enlarged the window */
    uint32_t reno_window; /* what Reno would have reached; 0: congestion avoidance has not begun */
    uint32_t reno_credit;
    int64_t plateau_ns; /* when the curve reaches window_max */
    int64_t ack_ns;     /* the last acknowledgement */
};

struct cubic_ack {
    uint32_t segments;
    uint32_t in_flight_max; /* in this round trip; a window that is not used does not grow */
    int64_t at_ns;
    int64_t round_trip_ns;
};

void cubic_init(struct cubic *cubic);
void cubic_on_ack(struct cubic *cubic, struct cubic_ack ack);
/* Call it once for all the losses of one round trip. */
void cubic_on_loss(struct cubic *cubic);
/* Follows cubic_on_loss if the retransmission timer has expired. */
void cubic_on_timeout(struct cubic *cubic);
/* The sender was idle for this many retransmission timeouts (RFC 2861). */
void cubic_on_idle(struct cubic *cubic, int64_t timeouts);

#endif
