/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads what an HTTP error response tells a client that may retry. */
#ifndef SQUALL_PROCESS_HTTP_ERRORS_H
#define SQUALL_PROCESS_HTTP_ERRORS_H

#include "squall.h"

#define HTTP_ERRORS_BODY_MAX 4096 /* bytes of a body in which an error code is found */

/* The delay that a value of Retry-After asks for, as seconds or as a date (RFC 9110, 10.2.3). -1:
 * the value is invalid, or the date has passed. `now` is a wall clock time. */
sq_time http_errors_retry_after(const char *value, sq_time now);
/* The same for x-amz-retry-after, which has milliseconds. */
sq_time http_errors_aws_retry_after(const char *value);
/* The error that a response stands for in an AWS SDK. It is SQ_E_OVERLOADED only for a throttling
 * error, and SQ_E_UNAVAILABLE only for one that the SDK retries. `type` is the value of
 * x-amzn-ErrorType, or "". */
enum sq_status http_errors_aws(uint32_t status, const char *type, const char *body);

#endif
