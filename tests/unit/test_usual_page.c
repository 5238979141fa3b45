/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/client/usual_page.h"
#include "tests/unit/harness.h"

/* The samples have 8 words in common. */
static enum page_match match_after(uint32_t samples, uint32_t status, const char *text)
{
    static const char *const pages[] = {
        "<p class=error>Saved note 71 on web-7f-abc in Jan. kqzx Warning",
        "<p class=error>Saved note 72 on web-7f-abc in Jan. mwvb",
        "<p class=error>Saved note 73 on web-7f-abc in Jan. rtyp"};
    struct usual_page usual;
    usual_page_init(&usual);
    for (uint32_t i = 0; i < samples; i++) {
        usual_page_learn(&usual, 200, pages[i]);
    }
    const enum page_match match = usual_page_match(&usual, status, text);
    CHECK_EQUAL(usual_page_match(&usual, status, text), match);
    usual_page_release(&usual);
    return match;
}

TEST(usual_page, a_page_may_lack_a_quarter_of_the_common_words)
{
    CHECK_EQUAL(match_after(3, 201, "<p class=error>Saved note 9 on web-8-x, Feb."), PAGE_USUAL);
    CHECK_EQUAL(match_after(3, 200, "<p class=error>No note, note on Feb."), PAGE_OTHER);
    CHECK_EQUAL(match_after(3, 200, ""), PAGE_OTHER);
}

TEST(usual_page, only_a_new_word_or_status_reports_an_error)
{
    CHECK_EQUAL(match_after(3, 200, "<p class=error>Saved note on in Warning"), PAGE_USUAL);
    CHECK_EQUAL(match_after(3, 200, "<p class=error>Saved note on in IOError"), PAGE_ERROR);
    CHECK_EQUAL(match_after(3, 404, "<p class=error>Saved note on in Jan."), PAGE_ERROR);
}

TEST(usual_page, few_samples_require_no_words)
{
    CHECK_EQUAL(match_after(2, 200, "Done"), PAGE_USUAL);
    CHECK_EQUAL(match_after(1, 200, "Failed"), PAGE_ERROR);
    CHECK_EQUAL(match_after(0, 200, "Failed"), PAGE_USUAL);
}
