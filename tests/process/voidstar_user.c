/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Uses libvoidstar.so as the Antithesis SDKs do. With an argument, it reports setup_complete.
 * Otherwise it prints a random number, and asserts that the variable BROKEN is unset. */
#include <dlfcn.h>
#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void (*find(const char *name))(void)
{
    void *library = dlopen("/usr/lib/libvoidstar.so", RTLD_NOW);
    void *symbol = library != NULL ? dlsym(library, name) : NULL;
    void (*function)(void) = NULL;
    if (symbol == NULL) {
        (void)fprintf(stderr, "%s\n", dlerror());
        exit(1);
    }
    memcpy((void *)&function, (const void *)&symbol, sizeof(function));
    return function;
}

/* A lease of the current generation saves further calls. */
static bool has_leases(void)
{
    const uint64_t version =
        ((uint64_t (*)(uint64_t))find("instrumentation_request_abi_version"))(2);
    const uint64_t lease = ((uint64_t (*)(size_t, uint64_t))find("notify_coverage_v2"))(1, 0);
    const uint64_t *generation =
        ((const uint64_t *(*)(void))find("coverage_lease_generation_addr"))();
    return version == 2 && lease >> 40 == *generation && (lease & 0xfffff) > 0;
}

static void emit(const char *message)
{
    ((void (*)(const char *, size_t))find("fuzz_json_data"))(message, strlen(message));
    find("fuzz_flush")();
}

int main(int count, char **words)
{
    if (!has_leases()) {
        return 1;
    }
    char message[4096];
    uint32_t guards[2] = {1, 1};
    (void)words;
    if (count > 1) {
        emit("{\"antithesis_setup\": {\"status\": \"complete\", \"details\": null}}");
        return 0;
    }
    size_t (*add_module)(size_t, const char *) =
        (size_t (*)(size_t, const char *))find("init_coverage_module");
    const size_t first = add_module(10, "first.sym.tsv");
    const size_t second = add_module(5, "second.sym.tsv");
    ((void (*)(uint32_t *, uint32_t *))find("__sanitizer_cov_trace_pc_guard_init"))(guards,
                                                                                    guards + 2);
    ((void (*)(uint32_t *))find("__sanitizer_cov_trace_pc_guard"))(guards);
    if (second != first + 10 || ((bool (*)(size_t))find("notify_coverage"))(second)) {
        return 1;
    }
    printf("drew %" PRIu64 "\n", ((uint64_t (*)(void))find("fuzz_get_random"))());
    /* The message has a line break, and is longer than the library's buffer. */
    (void)snprintf(message, sizeof(message),
                   "{\"antithesis_assert\": {\n%3000s\"message\": \"intact\", \"hit\": true, "
                   "\"must_hit\": true, \"assert_type\": \"always\", \"condition\": %s}}",
                   "", getenv("BROKEN") == NULL ? "true" : "false");
    emit(message);
    return 0;
}
