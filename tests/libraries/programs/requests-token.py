# SPDX-License-Identifier: GPL-3.0-or-later
"""A thread reports to a collector every second. The collector forgets its tokens when it restarts."""
import os
import secrets
import sys
import threading
import time

import requests
import waitress

tokens = set()


def collect(request, respond):
    if request['PATH_INFO'] == '/login':
        token = secrets.token_hex()
        tokens.add(token)
        respond('200 OK', [])
        return [token.encode()]
    respond('200 OK' if request.get('HTTP_X_TOKEN') in tokens else '401 Unauthorized', [])
    return [b'{}']


def send_reports():
    session = requests.Session()
    while True:
        try:
            if 'X-Token' not in session.headers:
                session.headers['X-Token'] = session.post('http://collector:9000/login').text
            if session.post('http://collector:9000/samples', json={'time': time.time()}).ok:
                print('work done')
            elif os.environ['BROKEN'] != '1':
                del session.headers['X-Token']
        except requests.RequestException as error:
            print(error)
        time.sleep(1)


def page(request, respond):
    respond('200 OK', [])
    return [b'welcome']


if sys.argv[1] == 'app':
    threading.Thread(target=send_reports).start()
    waitress.serve(page, port=8000)
else:
    waitress.serve(collect, port=9000)
