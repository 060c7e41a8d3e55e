"""Writes an invoice for each order: billing.py BOOTSTRAP_SERVERS [PRODUCER_PROPERTY=VALUE ...]

The mistake is what it does not set: librdkafka retries without idempotence unless it gets enable.idempotence=true.
"""

import sys

from confluent_kafka import Consumer, KafkaException, Producer


def raise_on_error(error, _):
    if error is not None:
        raise KafkaException(error)


def bill(servers, properties):
    consumer = Consumer({"bootstrap.servers": servers, "group.id": "billing", "auto.offset.reset": "earliest",
                         "enable.auto.commit": False})
    producer = Producer({"bootstrap.servers": servers, **properties})
    consumer.subscribe(["orders"])
    while True:
        order = consumer.poll(1)
        if order is None:
            continue
        raise_on_error(order.error(), order)
        producer.produce("invoices", order.value(), order.key(), on_delivery=raise_on_error)
        producer.flush()
        consumer.commit(order)


if __name__ == "__main__":
    bill(sys.argv[1], dict(argument.split("=", 1) for argument in sys.argv[2:]))
