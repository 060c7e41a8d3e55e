"""A member of a share group: ADDRS TOPIC GROUP. queue_workers_test.go describes its output."""

import sys
import time

from confluent_kafka import AcknowledgeType, KafkaException, ShareConsumer


def report(event, m):
    print(event, m.partition(), m.offset(), m.value().decode(), time.time_ns() // 1000, flush=True)


addrs, topic, group = sys.argv[1:]
consumer = ShareConsumer({"bootstrap.servers": addrs, "group.id": group, "share.acknowledgement.mode": "explicit",
                          "fetch.wait.max.ms": 100, "reconnect.backoff.max.ms": 1000})
consumer.subscribe([topic])
while True:
    messages = consumer.poll(1)
    for m in messages:
        if m.error():
            raise KafkaException(m.error())
        fails = m.offset() % 7 == 0 and m.delivery_count() == 1
        report("release" if fails else "accept", m)
        consumer.acknowledge(m, AcknowledgeType.RELEASE if fails else AcknowledgeType.ACCEPT)
    confirmed = {p.partition for p, error in consumer.commit_sync(10).items() if error is None}
    for m in messages:
        if m.partition() in confirmed:
            report("confirmed", m)
