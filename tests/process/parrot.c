/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An HTTP server for tests/cli/readers/secrets.sh, which prints each request and returns it in its
 * response. /login issues a token and a cookie, and only requests with a secret succeed. It exits
 * after 20 other POST requests. */
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define HEAD  "HTTP/1.1 %d Status\r\nConnection: close\r\nContent-Length: %zu\r\n"
#define TOKEN "{\"token\":\"Zq4711.issued.Zq9\"}"

int main(void)
{
    const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(80)};
    const int listener = socket(AF_INET, SOCK_STREAM, 0);
    if (bind(listener, (const struct sockaddr *)&address, sizeof(address)) != 0 ||
        listen(listener, 128) != 0) {
        return 2;
    }
    for (int posts = 0; posts < 20;) {
        char request[4096] = "";
        const int peer = accept(listener, NULL, NULL);
        if (read(peer, request, sizeof(request) - 1) <= 0) {
            close(peer);
            continue;
        }
        (void)fprintf(stderr, "%s\n", request);
        if (strncmp(request, "POST /login ", strlen("POST /login ")) == 0) {
            dprintf(peer, HEAD "Set-Cookie: session=Zq0815-cookie-Zq9\r\n\r\n" TOKEN, 200,
                    strlen(TOKEN));
        } else {
            dprintf(peer, HEAD "\r\n%s", strstr(request, "Zq") != NULL ? 200 : 404, strlen(request),
                    request);
            posts += *request == 'P';
        }
        close(peer);
    }
    return 0;
}
