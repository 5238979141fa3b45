/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The AWS SDKs classify an HTTP response by its error code, and not only by its status. Two members
 * of spec_client.retry_on_http that are no statuses select this behavior. */
#ifndef SQUALL_SPEC_HTTP_AWS_H
#define SQUALL_SPEC_HTTP_AWS_H

/* Only an error code means throttling, and x-amz-retry-after takes the place of Retry-After. */
#define SPEC_HTTP_AWS_ERRORS 0
/* The error codes for throttling and for transient failures are retried with any status. */
#define SPEC_HTTP_AWS_RETRIES 1

#endif
