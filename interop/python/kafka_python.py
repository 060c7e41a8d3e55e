"""follow ADDR TOPIC OFFSET FETCH_BYTES ISOLATION with kafka-python: see doc.go."""

import sys

from kafka import KafkaConsumer, TopicPartition


def follow(addr, topic, offset, fetch_bytes, isolation):
    consumer = KafkaConsumer(bootstrap_servers=addr, auto_offset_reset="none", enable_auto_commit=False,
                             max_partition_fetch_bytes=int(fetch_bytes), fetch_max_wait_ms=50,
                             isolation_level=isolation)
    partitions = [TopicPartition(topic, p) for p in consumer.partitions_for_topic(topic)]
    consumer.assign(partitions)
    for p in partitions:
        consumer.seek(p, int(offset))
    for m in consumer:
        print(m.partition, m.offset, sep="\t", flush=True)


if __name__ == "__main__":
    {"follow": follow}[sys.argv[1]](*sys.argv[2:])
