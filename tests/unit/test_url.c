/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Resolves each kind of reference against one base. */
#include "tests/unit/harness.h"

#include "sim/base/base.h"
#include "sim/base/url.h"

TEST(url, resolves_references)
{
    static const char *const cases[][2] = {
        {"", "/shop/cart/list?page=1"},
        {"#top", "/shop/cart/list?page=1"},
        {"?page=2", "/shop/cart/list?page=2"},
        {"item#top", "/shop/cart/item"},
        {"red hat?size=x l", "/shop/cart/red%20hat?size=x%20l"},
        {".", "/shop/cart/"},
        {"..", "/shop/"},
        {"..?page=2", "/shop/?page=2"},
        {"..item", "/shop/cart/..item"},
        {"./old/../item", "/shop/cart/item"},
        {"../../../item", "/item"},
        {"old//item", "/shop/cart/old//item"},
        {"/old/./../item?next=/../x", "/item?next=/../x"},
        {"login?next=http://web/", "/shop/cart/login?next=http://web/"},
        {"//web", "/"},
        {"http://web:8080?page=2", "/?page=2"},
        {"https://user@web/old/../item", "/item"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct text line;
        text_init(&line);
        text_add(&line, "GET ");
        url_add_target(&line, cases[i][0], "/shop/cart/list?page=1");
        CHECK_TEXT(text_of(&line) + strlen("GET "), cases[i][1]);
        CHECK_EQUAL(line.length, strlen(text_of(&line)));
        text_release(&line);
    }
}
