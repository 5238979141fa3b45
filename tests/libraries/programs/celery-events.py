# SPDX-License-Identifier: GPL-3.0-or-later
"""Each request queues a task. Like Flower, a monitor receives the worker's events, and enables them every 5 s."""
import os
import sys
import threading
import time

import celery
import waitress

queue = celery.Celery('shop', broker='redis://db')


@queue.task(name='total')
def total(prices):
    return sum(prices)


def page(request, respond):
    total.delay([2, 3])
    respond('200 OK', [])
    return [b'queued']


def receive_events():
    while True:
        try:
            with queue.connection() as connection:
                queue.events.Receiver(connection, handlers={'task-succeeded': lambda _: print('work done')}).capture()
        except Exception as error:
            if os.environ['BROKEN'] == '1':
                raise
            print(error)
            time.sleep(2)


if sys.argv[1] == 'app':
    waitress.serve(page, port=8000)
elif sys.argv[1] == 'worker':
    # With its defaults, Celery 5.2 stops consuming after some restarts of Redis (celery/celery#8030), so that no single
    # verdict would be right.
    queue.worker_main(['worker', '--without-mingle', '--without-gossip'])
else:
    threading.Thread(target=receive_events).start()
    while True:
        try:
            queue.control.enable_events()
        except Exception as error:
            print(error)
        time.sleep(5)
