/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs a command under the restrictions of Docker's default seccomp profile. Build it with
 * sim/cli/doctor/container_filter.c. REFUSE=NUMBER or REFUSE=NUMBER,FIRST_ARGUMENT refuses one more
 * call.
 */
#include "sim/cli/doctor/container_filter.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static bool refuse(const char *text)
{
    char *end = NULL;
    const int number = (int)strtol(text, &end, 10);
    return container_filter_refuse(number, *end == ',' ? (int)strtol(end + 1, NULL, 10) : -1);
}

int main(int count, char **words)
{
    const char *refused = getenv("REFUSE");
    if (count > 1 && container_filter_install() && (refused == NULL || refuse(refused))) {
        execvp(words[1], words + 1);
    }
    perror("like-docker");
    return 125;
}
