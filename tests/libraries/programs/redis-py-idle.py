# SPDX-License-Identifier: GPL-3.0-or-later
"""A subscriber waits on a channel that stays quiet, unless somebody requests /announce."""
import os
import sys
import time

import redis
import waitress

client = redis.Redis('db')


def page(request, respond):
    if request['PATH_INFO'] == '/announce':
        client.publish('settings', 'changed')
    banner = client.get('banner')
    respond('200 OK', [])
    return [banner or b'welcome']


if sys.argv[1] == 'app':
    waitress.serve(page, port=8000)
else:
    subscription = client.pubsub()
    subscription.subscribe('settings')
    while True:
        try:
            for message in subscription.listen():
                if message['type'] == 'message':
                    print('work done')
        except redis.RedisError as error:
            print(error)
            if os.environ['BROKEN'] == '1':
                subscription.reset()
        time.sleep(1)
