#!/bin/sh
# A web server with one page.
echo up >index.html
exec busybox httpd -f
