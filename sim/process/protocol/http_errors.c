/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The error codes are those that botocore's retries/standard.py lists. */
#include "sim/process/protocol/http_errors.h"

#include "sim/base/json.h"
#include "sim/base/units.h"
#include "sim/spec/http.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define DIGITS_MAX  9
#define CODE_SIZE   160
#define DELAY_S_MAX INT64_C(999999999)

static sq_time read_number(const char *value, sq_time unit)
{
    const size_t digits = strspn(value, "0123456789");
    const bool is_valid =
        digits > 0 && digits <= DIGITS_MAX && (value[digits] == '\0' || value[digits] == ' ');
    return is_valid ? strtoll(value, NULL, 10) * unit : -1;
}

sq_time http_errors_retry_after(const char *value, sq_time now)
{
    /* A recipient must also accept the two obsolete formats (RFC 9110, 5.6.7). */
    static const char *const formats[] = {"%a, %d %b %Y %T", "%a, %d-%b-%y %T", "%a %b %d %T %Y"};
    for (size_t i = 0; i < sizeof(formats) / sizeof(formats[0]); i++) {
        struct tm date = {0};
        if (strptime(value, formats[i], &date) != NULL) {
            const int64_t delay_s = timegm(&date) - now / NS_PER_S;
            return delay_s <= 0 ? -1
                                : (delay_s < DELAY_S_MAX ? delay_s : DELAY_S_MAX) * NS_PER_S -
                                      now % NS_PER_S;
        }
    }
    return read_number(value, NS_PER_S);
}

sq_time http_errors_aws_retry_after(const char *value)
{
    return read_number(value, NS_PER_MS);
}

/* Finds the code in the header, in a JSON body or in an XML body. */
static void find_code(const char *type, const char *body, char code[CODE_SIZE])
{
    static const char *const members[] = {"__type", "code", "Code"};
    const char *json = body + strspn(body, " \t\r\n");
    const char *element = strstr(body, "<Code>");
    (void)snprintf(code, CODE_SIZE, "%s", type);
    if (*json == '{' && json_is_valid(json)) {
        for (size_t i = 0; code[0] == '\0' && i < sizeof(members) / sizeof(members[0]); i++) {
            const char *value = json_find(json, members[i]);
            if (value != NULL && *value == '"') {
                json_display(value, code, CODE_SIZE);
            }
        }
    } else if (code[0] == '\0' && element != NULL) {
        (void)snprintf(code, CODE_SIZE, "%.*s", CODE_SIZE - 1, element + strlen("<Code>"));
    }
    code[strcspn(code, ":< ")] = '\0'; /* a URL may follow, and a namespace may precede */
    const char *name = strrchr(code, '#');
    if (name != NULL) {
        memmove(code, name + 1, strlen(name));
    }
}

enum sq_status http_errors_aws(uint32_t status, const char *type, const char *body)
{
    static const char *const throttling[] = {"BandwidthLimitExceeded",
                                             "EC2ThrottledException",
                                             "LimitExceededException",
                                             "PriorRequestNotComplete",
                                             "ProvisionedThroughputExceededException",
                                             "RequestLimitExceeded",
                                             "RequestThrottled",
                                             "RequestThrottledException",
                                             "SlowDown",
                                             "ThrottledException",
                                             "Throttling",
                                             "ThrottlingException",
                                             "TooManyRequestsException",
                                             "TransactionInProgressException"};
    char code[CODE_SIZE];
    find_code(type, body, code);
    for (size_t i = 0; i < sizeof(throttling) / sizeof(throttling[0]); i++) {
        if (strcasecmp(code, throttling[i]) == 0) {
            return SQ_E_OVERLOADED;
        }
    }
    if (status == 503 || strcasecmp(code, "RequestTimeout") == 0 ||
        strcasecmp(code, "RequestTimeoutException") == 0) {
        return SQ_E_UNAVAILABLE;
    }
    return status == 408 || status == 429 ? SQ_E_MALFORMED : spec_http_error(status);
}
