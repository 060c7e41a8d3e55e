"""The load of librdkafka with its default settings. bench/clients.go describes the arguments."""

import json
import random
import sys
import time

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

command, address, topic, seconds = *sys.argv[1:4], int(sys.argv[4]) / 1000
consumer = Consumer({"bootstrap.servers": address, "group.id": topic})
partitions = [TopicPartition(topic, p, 0) for p in consumer.list_topics(topic).topics[topic].partitions]


def count_stored():
    return sum(consumer.get_watermark_offsets(p)[1] for p in partitions)


def measure(work):
    print("start", flush=True)
    start = time.monotonic()
    records = work(start + seconds)
    print(json.dumps({"records": records, "records_per_second": records / (time.monotonic() - start)}), flush=True)
    return records


def produce(end):
    records, value = 0, random.randbytes(1000)
    while time.monotonic() < end:
        try:
            for _ in range(1000):
                producer.produce(topic, value)
                records += 1
            producer.poll(0)
        except BufferError:
            producer.poll(0.01)
    producer.flush()
    return records


def consume(end):
    consumer.assign(partitions)
    records = 0
    while records < total and time.monotonic() < end:
        messages = consumer.consume(min(1000, total - records), 0.1)
        if messages and messages[-1].error():
            raise KafkaException(messages[-1].error())
        records += len(messages)
    return records


if command == "produce":
    producer = Producer({"bootstrap.servers": address})
    sent = produce(time.monotonic() + 0.1) + measure(produce)
    # A callback for each record would slow Python down.
    if count_stored() != sent:
        sys.exit(f"{sent} records were sent, but the topic has {count_stored()}")
else:
    total = count_stored()
    measure(consume)
consumer.close()
