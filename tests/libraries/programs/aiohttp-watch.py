# SPDX-License-Identifier: GPL-3.0-or-later
"""The app loads feature flags, and follows their changes by long polling. A restart invalidates the cursors."""
import asyncio
import os
import random
import sys
import uuid

import aiohttp
from aiohttp import web

EPOCH = uuid.uuid4().hex
flags = {'rollout': 0}


async def snapshot(request):
    return web.json_response({'cursor': {'epoch': EPOCH, 'after': 0}, 'flags': flags})


async def changes(request):
    if request.query.get('epoch') != EPOCH:
        raise web.HTTPGone()
    await asyncio.sleep(random.uniform(1, 8))
    flags['rollout'] = random.randrange(100)
    return web.json_response({'cursor': {'epoch': EPOCH, 'after': int(request.query['after']) + 1}, 'flags': flags})


async def watch():
    cursor = None
    async with aiohttp.ClientSession('http://flags:9000') as session:
        while True:
            try:
                async with session.get('/v1/changes' if cursor else '/v1/flags', params=cursor) as reply:
                    if reply.status == 410 and os.environ['BROKEN'] != '1':
                        cursor = None
                    reply.raise_for_status()
                    update = await reply.json()
                cursor = update['cursor']
                flags.update(update['flags'])
                print('work done')
            except (aiohttp.ClientError, asyncio.TimeoutError) as error:
                print(error)
                await asyncio.sleep(5)


async def start_watching(app):
    app['watcher'] = asyncio.create_task(watch())


async def page(request):
    return web.Response(text='welcome', headers={'X-Rollout': str(flags['rollout'])})


app = web.Application()
if sys.argv[1] == 'app':
    app.router.add_get('/', page)
    app.on_startup.append(start_watching)
    web.run_app(app, port=8000)
else:
    app.add_routes([web.get('/v1/flags', snapshot), web.get('/v1/changes', changes)])
    web.run_app(app, port=9000)
