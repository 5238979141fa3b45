# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests count a visit and read a product through a cache. After an error, they bypass the cache for 20 s."""
import math
import os
import random
import time

import redis
import waitress
from cachelib import RedisCache

cache = RedisCache('db')
counters = redis.Redis('db')
bypass_until = 0


def render(number):
    return f'<h1>Product</h1><p>{number:03}</p>'


def product(number):
    global bypass_until
    if time.time() >= bypass_until:
        try:
            text = cache.get(f'product:{number}')
            if text is None:
                text = render(number)
                cache.set(f'product:{number}', text)
            print('work done')
            return text
        except redis.RedisError as error:
            print(error)
            bypass_until = math.inf if os.environ['BROKEN'] == '1' else time.time() + 20
    return render(number)


def page(request, respond):
    text = product(random.randrange(60))
    counters.incr(time.strftime('visits:%Y-%m-%dT%H:%M'))
    respond('200 OK', [])
    return [text.encode()]


waitress.serve(page, port=8000)
