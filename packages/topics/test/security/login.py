"""Sends a record for each line of a file with librdkafka. check-logins.ts describes the arguments."""

import os
import sys
import time

from confluent_kafka import Producer

for line in open(sys.argv[1]).read().splitlines():
    name, address, mechanism, password, ca, identity = line.split("\t")
    outcomes = []
    settings = {
        "bootstrap.servers": address,
        "security.protocol": ("SASL_" if mechanism else "") + ("SSL" if ca else "PLAINTEXT"),
        "error_cb": lambda error, found=outcomes: found.append(f"rejected {error.str()}"),
        "log_level": 0,
    }
    if ca:
        settings["ssl.ca.location"] = ca
    if identity:
        settings.update({"ssl.certificate.location": identity, "ssl.key.location": identity})
    if mechanism:
        settings.update({"sasl.mechanism": mechanism, "sasl.username": "ada", "sasl.password": password})
    producer = Producer(settings)
    producer.produce(sys.argv[2], name, on_delivery=lambda error, _, found=outcomes: found.append(error or "stored"))
    end = time.time() + 15
    while not outcomes and time.time() < end:
        producer.poll(0.05)
    print(str(outcomes[0] if outcomes else "no result").replace("\n", " "))
    producer.purge()

# The binding can crash if it reports an error while Python shuts down.
sys.stdout.flush()
os._exit(0)
