# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests and a job that runs every 2 s use pooled connections with TLS."""
import os
import sys
import time

import psycopg2.pool
import waitress

pool = psycopg2.pool.ThreadedConnectionPool(1, 4, 'postgres://postgres@db/postgres?sslmode=require')


def query(statement, leaks=False):
    connection = pool.getconn()
    try:
        with connection, connection.cursor() as cursor:
            cursor.execute(statement)
    finally:
        if not (leaks and connection.closed):
            pool.putconn(connection)


def page(request, respond):
    query('SELECT now()')
    respond('200 OK', [])
    return [b'welcome']


if sys.argv[1] == 'app':
    waitress.serve(page, port=8000)
else:
    pool.maxconn = 1
    while True:
        try:
            query('SELECT count(*) FROM pg_database', leaks=os.environ['BROKEN'] == '1')
            print('work done')
        except psycopg2.Error as error:
            print(error)
        time.sleep(2)
