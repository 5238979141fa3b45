/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Output formats of a story. Its strings come from users and models, so each writer escapes them
 * for its format. */
#ifndef SQUALL_REPORTS_WRITE_STORY_H
#define SQUALL_REPORTS_WRITE_STORY_H

#include "analysis/story/story.h"

/* A line for each event, with times as everywhere else. */
void story_write_text(const struct story *story, struct text *out);
/* A sequence diagram for Mermaid, as GitHub and GitLab draw it in a ticket. */
void story_write_mermaid(const struct story *story, struct text *out);

#define STORY_LABEL "Sequence of events, from top to bottom"

enum story_form { STORY_WIDE, STORY_NARROW };
extern const char story_style[];
uint32_t story_width(enum story_form form);
/* Adds the elements of a space-time diagram, for an SVG element of the class "story". Time goes
 * down, not to scale, and details are only counted. Returns the height; 0: there is no event. */
uint32_t story_draw(const struct story *whole, enum story_form form, struct text *out);
/* The wide diagram as a file, with light and dark themes. */
void story_write_svg(const struct story *story, struct text *out);

/* Chrome's JSON, which ui.perfetto.dev reads: a process is a node or a load. */
void story_write_perfetto(const struct story *story, struct text *out);

#define STORY_SHIVIZ_MAX 2000 /* the most events that the ShiViz page can draw */
/* Writes a ShiViz log with vector clocks, of the first STORY_SHIVIZ_MAX events. Returns the number
 * of events. */
uint32_t story_write_shiviz(const struct story *story, struct text *out);

/* "FAIL", "CROSSED" or "IN DOUBT (unknown-cpus)" */
void story_add_verdict(const struct story *story, const struct story_event *finding,
                       struct text *out);

/* Appends how the event ended, to follow its text: ", until 7s", ": in flight". An event that is
 * open when the story stops may still end before the run does. */
void story_add_end(const struct story_event *event, struct text *out);
/* "events not shown: 12 operations, 31 messages"; "" when nothing is. */
void story_add_left_out(const struct story *story, struct text *out);

#endif
