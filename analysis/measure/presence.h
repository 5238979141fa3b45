/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Compares each node's view of online users with the users actually present (SQ_SEE_PRESENT). A
 * user is present while any running node of the group reports them. Whenever a node reports the
 * gauge PRESENCE_SHOWN, two more are added for it:
 *
 *   PRESENCE_GHOSTS   absent users that it shows
 *   PRESENCE_MISSING  present users that it does not show
 * They are computed for models that declare the first gauge, and where a threshold uses them. */
#ifndef SQUALL_ANALYSIS_PRESENCE_H
#define SQUALL_ANALYSIS_PRESENCE_H

#define PRESENCE_SHOWN   "presence.online"
#define PRESENCE_GHOSTS  "presence.ghosts"
#define PRESENCE_MISSING "presence.missing"

#endif
