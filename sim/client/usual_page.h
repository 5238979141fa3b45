/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Many applications report a failure in a page with the status 200. This compares the words of a
 * response with those that the same request got before the first fault. */
#ifndef SQUALL_SIM_USUAL_PAGE_H
#define SQUALL_SIM_USUAL_PAGE_H

#include "sim/base/map.h"

enum page_match {
    PAGE_USUAL,
    PAGE_OTHER, /* it lacks many of the words that all usual pages have */
    PAGE_ERROR, /* it has a new class of status, or a new word such as "failed" */
};

struct usual_page {
    uint64_t samples;
    uint32_t classes;  /* a bit for each first digit of their statuses */
    struct map common; /* hashes of the words that all samples have, to their latest scan */
    struct map alarms; /* hashes of the words for errors that any sample has */
    uint64_t scans;
    bool has_varied; /* a sample had a word that another lacked */
};

void usual_page_init(struct usual_page *usual);
void usual_page_release(struct usual_page *usual);
void usual_page_learn(struct usual_page *usual, uint32_t status, const char *text);
/* Without samples, every page is usual. */
enum page_match usual_page_match(struct usual_page *usual, uint32_t status, const char *text);
/* A message in any language adds or removes a word. Returns the text from its first uncommon word
 * on, or all of it if it has none. NULL: the page differs no more than the samples did. */
const char *usual_page_difference(struct usual_page *usual, const char *text);

#endif
