/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/client/finder.h"

#include "sim/base/hash.h"
#include "sim/base/units.h"

#include <stdlib.h>

#define PAUSE_NS   (2 * NS_PER_S) /* between passes */
#define PAGES_MAX  10000          /* a longer list leaves its missing records undecided */
#define BARREN_MAX 20

void finder_init(struct finder *finder, const struct spec_http_session *spec)
{
    *finder = (struct finder){.spec = spec};
    map_init(&finder->seen);
    map_init(&finder->missed);
    text_init(&finder->next);
}

void finder_release(struct finder *finder)
{
    map_release(&finder->seen);
    map_release(&finder->missed);
    text_release(&finder->next);
}

enum finder_answer finder_ask(struct finder *finder, uint64_t value, bool has_fetched,
                              int64_t now_ns)
{
    const bool is_list = finder->spec->shape != SPEC_FIND_RECORD;
    if (map_find(&finder->seen, value) != NULL) {
        return FINDER_FOUND;
    }
    if (is_list ? finder->passes == 0 || finder->pages > 0 : !has_fetched) {
        return finder->pages < PAGES_MAX ? FINDER_FETCH : FINDER_PENDING;
    }
    map_put(&finder->missed, value, 1);
    finder->due_ns = finder->due_ns != 0 ? finder->due_ns : now_ns + finder->within_ns;
    if ((is_list ? finder->pass_ns : now_ns) >= finder->due_ns) {
        return FINDER_LOST;
    }
    return is_list && now_ns >= finder->page_ns + PAUSE_NS ? FINDER_FETCH : FINDER_PENDING;
}

static void note_seen(struct finder *finder, uint64_t value, int64_t now_ns)
{
    map_put(&finder->seen, value, finder->passes);
    if (map_remove(&finder->missed, value)) {
        finder->due_ns = now_ns + finder->within_ns;
    }
}

/* Notes the values in the body, or only `wanted` unless that is 0. True: one is new in this pass.
 */
static bool scan(struct finder *finder, uint64_t wanted, const struct capture_response *response,
                 int64_t now_ns)
{
    bool has_new = false;
    for (const char *at = response->body; at < response->body + response->size; at++) {
        const size_t length = strspn(at, "0123456789");
        /* An escape such as %20 may put its digits in front. */
        const uint64_t value = length >= 9 ? strtoull(at + length - 9, NULL, 10) : 0;
        const bool is_whole = length == 9 || (at > response->body && strchr("%u", at[-1]) != NULL);
        at += length;
        if (is_whole &&
            (wanted != 0 ? value == wanted : value - SPEC_RECORD_VALUES < SPEC_RECORDS_MAX)) {
            const uint64_t *pass = map_find(&finder->seen, value);
            has_new |= pass == NULL || *pass != finder->passes;
            note_seen(finder, value, now_ns);
        }
    }
    return has_new;
}

/* Numbered pages do not say where the list ends, and the first ones may hold only older data. */
static bool has_next_page(struct finder *finder, const struct capture_response *response)
{
    const uint64_t previous = finder->hash;
    finder->hash = hash_text(response->body);
    if (finder->spec->shape == SPEC_FIND_LIST || (finder->pages > 0 && finder->hash == previous)) {
        return false;
    }
    return finder->spec->shape == SPEC_FIND_NUMBERED
               ? finder->barren < BARREN_MAX
               : capture_value(&finder->spec->next_page, response, &(struct text){0},
                               &finder->next);
}

bool finder_take(struct finder *finder, uint64_t value, const struct capture_response *response,
                 int64_t now_ns)
{
    const bool is_list = finder->spec->shape != SPEC_FIND_RECORD;
    const bool is_past_end = finder->spec->shape == SPEC_FIND_NUMBERED && finder->pages > 0 &&
                             (response->status == 400 || response->status == 404);
    if (!response->is_expected && !is_past_end) {
        return false;
    }
    const char *unknown = finder->spec->unknown_id;
    if (unknown != NULL) {
        if (response->status < 400 &&
            (*unknown == '\0' || strstr(response->body, unknown) == NULL)) {
            note_seen(finder, value, now_ns);
        }
        return true;
    }
    const char *headers = response->headers;
    if (!is_list && response->status / 100 == 3 &&
        capture_header(&headers, "location", &finder->next)) { /* a short link */
        const struct capture_response target = {.body = text_of(&finder->next),
                                                .size = finder->next.length};
        (void)scan(finder, value, &target, now_ns);
    }
    /* An error may quote an id that is derived from the value. */
    const bool has_data = response->status / 100 == 2;
    const bool has_new = has_data && scan(finder, is_list ? 0 : value, response, now_ns);
    if (is_list) {
        finder->page_ns = now_ns;
        finder->pass_ns = finder->pages == 0 ? now_ns : finder->pass_ns;
        finder->barren = has_new || finder->pages == 0 ? 0 : finder->barren + 1;
        finder->pages = has_data && has_next_page(finder, response) ? finder->pages + 1 : 0;
        finder->passes += finder->pages == 0;
    }
    return true;
}
