/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Assertions: they abort, say where, and let the context add what it knows. */
#include "sim/base/base.h"
#include "tests/unit/harness.h"
#include "tests/unit/snapshot.h"

#include <setjmp.h>
#include <stdlib.h>
#include <string.h>

static void fail_an_assertion(void *user)
{
    const int *value = user;
    ASSERT(*value == 42);
}

static void reach_the_unreachable(void *user)
{
    (void)user;
    UNREACHABLE();
}

static void print_seed(void *user, FILE *out)
{
    fprintf(out, "seed %d\n", *(const int *)user);
}

static void print_and_fail(void *user, FILE *out)
{
    fprintf(out, "context ran\n");
    ASSERT(user == (void *)out);
}

static void fail_with_context(void *user)
{
    struct assert_context context = {.print = print_seed, .user = user};
    assert_context_set(&context);
    ASSERT(user == NULL);
}

static void fail_in_context(void *user)
{
    struct assert_context context = {.print = print_and_fail, .user = user};
    assert_context_set(&context);
    ASSERT(user != user);
}

TEST(base, a_false_assertion_aborts_with_expression_and_file)
{
    int value = 41;
    CHECK(unit_aborts(fail_an_assertion, &value, "*value == 42"));
    CHECK(unit_aborts(fail_an_assertion, &value, "test_base.c:"));
}

TEST(base, a_true_assertion_does_nothing)
{
    int value = 42;
    CHECK(!unit_aborts(fail_an_assertion, &value, ""));
}

TEST(base, unreachable_aborts)
{
    CHECK(unit_aborts(reach_the_unreachable, NULL, "unreachable"));
}

TEST(base, the_context_adds_its_text)
{
    int seed = 4711;
    CHECK(unit_aborts(fail_with_context, &seed, "seed 4711"));
}

TEST(base, a_context_that_fails_itself_does_not_go_in_circles)
{
    int unused = 0;
    CHECK(unit_aborts(fail_in_context, &unused, "context ran"));
}

static bool is_heard;

static void hear_refusal(void *user, const char *text)
{
    CHECK_MENTIONS(text, "tests/unit/test_base.c:");
    is_heard = true;
    siglongjmp(user, 1);
}

TEST(base, memory_that_is_refused_is_no_failed_assertion)
{
    sigjmp_buf back;
    struct assert_context context = {.on_refusal = hear_refusal, .user = &back};
    struct assert_context *before = assert_context_set(&context);
    is_heard = false;
    if (sigsetjmp(back, 0) == 0) {
        void *volatile block = malloc(SIZE_MAX / 2);
        ASSERT(block != NULL);
    }
    CHECK(is_heard);
    assert_context_set(before);
}

TEST(base, setting_a_context_returns_the_one_before)
{
    struct assert_context mine = {.print = print_seed};
    struct assert_context *before = assert_context_set(&mine);
    CHECK(assert_context_set(NULL) == &mine);
    CHECK(assert_context_set(before) == NULL);
}

TEST(base, container_of_finds_the_outer_struct)
{
    struct outer {
        int first;
        int inner;
    } outer = {1, 2};
    int *inner = &outer.inner;
    CHECK_EQUAL(CONTAINER_OF(inner, struct outer, inner)->first, 1);
    CHECK(CONTAINER_OF(inner, struct outer, inner) == &outer);
    int array[7];
    CHECK_EQUAL(ARRAY_COUNT(array), 7);
}
