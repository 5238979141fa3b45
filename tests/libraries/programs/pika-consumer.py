# SPDX-License-Identifier: GPL-3.0-or-later
"""Each request publishes an order, which a consumer acknowledges. Pika leaves reconnecting to its user."""
import functools
import os
import sys
import time

import pika
import waitress


@functools.cache
def channel():
    opened = pika.BlockingConnection(pika.ConnectionParameters('db')).channel()
    opened.queue_declare('orders', durable=True)
    opened.confirm_delivery()
    return opened


def page(request, respond):
    try:
        channel().basic_publish('', 'orders', b'placed')
    except pika.exceptions.AMQPError:
        channel.cache_clear()
        raise
    respond('200 OK', [])
    return [b'queued']


def handle(source, delivery, properties, body):
    source.basic_ack(delivery.delivery_tag)
    print('work done')


if sys.argv[1] == 'app':
    waitress.serve(page, port=8000, threads=1)  # a connection is not thread-safe
else:
    is_consuming = False
    while True:
        try:
            if not is_consuming:
                channel().basic_consume('orders', handle)
                is_consuming = True
            channel().connection.process_data_events(None)
        except (pika.exceptions.AMQPError, OSError) as error:
            print(repr(error))
            channel.cache_clear()
            if os.environ['BROKEN'] != '1':
                is_consuming = False
            time.sleep(2)
