/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The notes that explain a run. They are no doubts. */
#ifndef SQUALL_SPEC_CAUSE_NOTE_H
#define SQUALL_SPEC_CAUSE_NOTE_H

#include "sim/spec/interference.h"

/* Its node is the service at fault, and its subject the kind of cause. Without a text, the
 * violation of process.runs says everything. */
#define NOTE_CAUSE      NOTE_KIND_COUNT
#define NOTE_CAUSE_WORD "cause"
#define NOTE_CAUSE_LOSS "lost-writes" /* a subject */
#define NOTE_CAUSE_LOOP "loop"        /* another */
/* A line that belongs to the cause. Its subject introduces it. */
#define NOTE_OUTPUT      (NOTE_CAUSE + 1)
#define NOTE_OUTPUT_WORD "cause-output"
/* Its node is the calling service, its subject the hop, and its count that of the attempts. */
#define NOTE_STORM      (NOTE_OUTPUT + 1)
#define NOTE_STORM_WORD "connection-storm"
/* The result is that of a repetition, whose number is the count. The subject is the start of the
 * signature of a known bug in the seed's first run, and the text is that run's digest. */
#define NOTE_SPOILED      (NOTE_STORM + 1)
#define NOTE_SPOILED_WORD "spoiled-run"
/* A field of the cause or storm with the same node. Its subject is that note's subject, a space and
 * the field's name, as in "missing-calls peer". Its text is the value. */
#define NOTE_FIELD      (NOTE_SPOILED + 1)
#define NOTE_FIELD_WORD "cause-field"
/* The server's own words in the server-error note with the same node and subject. */
#define NOTE_REPLY             (NOTE_FIELD + 1)
#define NOTE_REPLY_WORD        "server-reply"
#define NOTE_RESULT_KIND_COUNT (NOTE_REPLY + 1)

#endif
