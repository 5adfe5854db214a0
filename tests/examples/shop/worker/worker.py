# SPDX-License-Identifier: Apache-2.0
"""Relays the outbox of PostgreSQL to a Redis stream, at least once."""
import logging
import os
import time

import psycopg2
import redis

logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(message)s")
stream = redis.Redis.from_url(os.environ["REDIS_URL"], socket_timeout=1, socket_connect_timeout=1)


def relay(db):
    with db, db.cursor() as cursor:
        cursor.execute("UPDATE outbox SET sent_at = now() WHERE sent_at IS NULL RETURNING topic, order_id")
        rows = cursor.fetchall()
    for topic, order in rows:
        stream.xadd(topic, {"order": order})
        logging.info("published %s", order)


db = None
logging.info("worker started")
while True:
    try:
        if db is None or db.closed:
            db = psycopg2.connect(os.environ["DATABASE_URL"], connect_timeout=2)
        relay(db)
    except (psycopg2.Error, redis.RedisError) as error:
        logging.warning("relay failed: %s", str(error).strip())
    time.sleep(0.2)
