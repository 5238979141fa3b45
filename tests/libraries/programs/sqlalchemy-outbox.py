# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests add rows to an outbox. APScheduler sends them every 10 s, and deletes the sent ones every 20 s."""
import os
import sys
import uuid

import waitress
from apscheduler.schedulers.blocking import BlockingScheduler
from apscheduler.triggers.interval import IntervalTrigger
from sqlalchemy import Boolean, Column, Integer, String, create_engine
from sqlalchemy.orm import declarative_base, sessionmaker

engine = create_engine('mysql+pymysql://root@db/app')
Session = sessionmaker(engine)
Base = declarative_base()


class Mail(Base):
    __tablename__ = 'outbox'
    id = Column(Integer, primary_key=True)
    recipient = Column(String(80))
    is_sent = Column(Boolean, default=False)


def send(session):
    try:
        for mail in session.query(Mail).filter_by(is_sent=False).limit(100):
            mail.is_sent = True
        session.commit()
        print('work done')
    except Exception as error:
        print(error)
        if os.environ['BROKEN'] != '1':
            session.rollback()


def purge():
    with Session.begin() as session:
        session.query(Mail).filter_by(is_sent=True).delete()


def page(request, respond):
    with Session.begin() as session:
        session.add(Mail(recipient=f'{uuid.uuid4()}@example.com'))
    respond('200 OK', [])
    return [b'invited']


if sys.argv[1] == 'app':
    Base.metadata.create_all(engine)
    waitress.serve(page, port=8000)
else:
    scheduler = BlockingScheduler(timezone='UTC')
    scheduler.add_job(send, IntervalTrigger(seconds=10, timezone='UTC'), [Session(bind=create_engine(engine.url))])
    scheduler.add_job(purge, IntervalTrigger(seconds=20, timezone='UTC'))
    scheduler.start()
