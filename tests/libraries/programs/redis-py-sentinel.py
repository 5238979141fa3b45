# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests and a job use the primary that Sentinel names. The replica listens on another port."""
import os
import sys
import time

import redis
import waitress

sentinel = redis.Sentinel([('sentinel', 26379)])
primary = sentinel.master_for('main')


def page(request, respond):
    primary.incr('views')
    respond('200 OK', [])
    return [b'counted']


if sys.argv[1] == 'app':
    waitress.serve(page, port=8000)
else:
    if os.environ['BROKEN'] == '1':
        primary = redis.Redis(*sentinel.discover_master('main'))
    while True:
        try:
            primary.set('report', time.time())
            print('work done')
        except redis.RedisError as error:
            print(error)
        time.sleep(1)
