/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * DNS names as text. Case is ignored as in RFC 4343, whatever the locale. */
#ifndef SQUALL_BASE_DNS_NAME_H
#define SQUALL_BASE_DNS_NAME_H

#include <stddef.h>

#define DNS_NAME_MAX 253 /* characters, without a final dot */

/* Converts a name to lower case, and removes its final dot. */
void dns_name_normalize(char *name);
/* True if a normalized name consists of labels of 1 to 63 letters, digits, '-' and '_'. */
bool dns_name_is_valid(const char *name);
/* True if two names differ only in case. */
bool dns_name_equals(const char *one, const char *other);
/* The length of the name without the suffix ".DOMAIN", or its whole length if it lacks the suffix.
 * `domain` has `domain_length` characters. */
size_t dns_name_host_length(const char *name, const char *domain, size_t domain_length);

#endif
