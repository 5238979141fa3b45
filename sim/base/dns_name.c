/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/base/dns_name.h"

#include <string.h>

#define LABEL_MAX 63

static char lower(char letter)
{
    return (char)(letter >= 'A' && letter <= 'Z' ? letter - 'A' + 'a' : letter);
}

void dns_name_normalize(char *name)
{
    for (; *name != '\0'; name++) {
        *name = (char)(name[0] == '.' && name[1] == '\0' ? '\0' : lower(*name));
    }
}

bool dns_name_is_valid(const char *name)
{
    for (const char *label = name;; label++) {
        const size_t length = strspn(label, "abcdefghijklmnopqrstuvwxyz0123456789-_");
        label += length;
        if (length == 0 || length > LABEL_MAX || *label != '.') {
            return length > 0 && length <= LABEL_MAX && *label == '\0' &&
                   label - name <= DNS_NAME_MAX;
        }
    }
}

bool dns_name_equals(const char *one, const char *other)
{
    while (*one != '\0' && lower(*one) == lower(*other)) {
        one++;
        other++;
    }
    return lower(*one) == lower(*other);
}

size_t dns_name_host_length(const char *name, const char *domain, size_t domain_length)
{
    const size_t length = strlen(name);
    if (domain_length == 0 || length < domain_length + 2) {
        return length;
    }
    const char *dot = name + length - domain_length - 1;
    bool is_inside = *dot == '.';
    for (size_t i = 0; i < domain_length && is_inside; i++) {
        is_inside = lower(dot[1 + i]) == lower(domain[i]);
    }
    return is_inside ? (size_t)(dot - name) : length;
}
