"""LIBRARY DIR MECHANISM@ADDR...: see security_clients_test.go."""
import logging
import sys
import time

library, directory, *targets = sys.argv[1:]
ca, keys, token = directory + "/ca.pem", directory + "/alice.pem", open(directory + "/token").read()
errors = []  # the libraries retry after a failed handshake, and report its reason separately


def librdkafka(protocol, mechanism, addr, count):
    from confluent_kafka import Producer

    config = {"bootstrap.servers": addr, "security.protocol": protocol, "ssl.ca.location": ca,
              "error_cb": errors.append, "log_level": 0}
    if mechanism == "SSL":
        config |= {"ssl.key.location": keys, "ssl.certificate.location": keys}
    elif mechanism == "OAUTHBEARER":
        config |= {"sasl.mechanism": mechanism, "oauth_cb": lambda _: (token, time.time() + 3600)}
    else:
        config |= {"sasl.mechanism": mechanism, "sasl.username": "alice", "sasl.password": "alice-secret"}
    producer = Producer(config)
    for _ in range(count):
        producer.produce("logins", b"librdkafka", on_delivery=lambda error, _: error and errors.append(error))
        while producer.flush(0.1) and not errors:
            pass
        if errors:
            raise RuntimeError()
        time.sleep(0.1)


def kafka_python(protocol, mechanism, addr, count):
    from kafka import KafkaProducer
    from kafka.net.sasl.oauth import AbstractTokenProvider

    class Tokens(AbstractTokenProvider):
        def token(self):
            return token

    config = dict(ssl_certfile=keys, ssl_keyfile=keys) if mechanism == "SSL" else dict(
        sasl_mechanism=mechanism, sasl_plain_username="alice", sasl_plain_password="alice-secret",
        sasl_oauth_token_provider=Tokens())
    producer = KafkaProducer(bootstrap_servers=addr, security_protocol=protocol, ssl_cafile=ca, **config)
    for _ in range(count):
        producer.send("logins", b"kafka-python").get(30)
        time.sleep(0.1)
    producer.close()


class Collector(logging.Handler):
    def emit(self, record):
        errors.append(record.getMessage())


logging.getLogger("kafka").addHandler(Collector())
for target in targets:
    mechanism, addr = target.split("@")
    errors.clear()
    try:
        globals()[library]("SSL" if mechanism == "SSL" else "SASL_SSL", mechanism, addr, 60 if mechanism == "PLAIN" else 1)
        print("ok")
    except Exception as error:
        print(repr(error), errors[:2])
