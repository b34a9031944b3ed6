"""Sends and reads records with librdkafka. open-drivers.ts describes the works, the input and the output."""

import json
import sys
from functools import cache, partial
from time import perf_counter_ns

from confluent_kafka import Consumer, Producer, TopicPartition

VALUE = b"x" * 100


@cache
def producer_of(server, linger_ms):
    settings = {"bootstrap.servers": server, "acks": "all", "linger.ms": linger_ms}
    return Producer({**settings, "queue.buffering.max.messages": 2_000_000})


def open_consumer(server, topic):
    settings = {"bootstrap.servers": server, "group.id": "bench", "enable.auto.commit": False}
    # Otherwise the client pauses for a second when the server is faster than this program.
    consumer = Consumer({**settings, "fetch.queue.backoff.ms": 1})
    consumer.assign([TopicPartition(topic, 0, 0)])
    return consumer


waiting_consumer_of = cache(open_consumer)


def receive(consumer, count):
    records = consumer.consume(count, 30)
    if len(records) < count or records[-1].error():
        raise RuntimeError("no records arrive")


def note_latency(latencies, start, error, _record):
    latencies.append(-1 if error else perf_counter_ns() - start)


def produce(server, topic, count):
    producer, latencies = producer_of(server, 5), []
    for _ in range(count // 100):
        producer.produce(topic, VALUE, partition=0, on_delivery=partial(note_latency, latencies, perf_counter_ns()))
        for _ in range(99):
            producer.produce(topic, VALUE, partition=0)
        producer.poll(0)
    producer.flush()
    return latencies


def send(server, topic, count):
    producer, latencies = producer_of(server, 0), []
    for _ in range(count):
        producer.produce(topic, VALUE, partition=0, on_delivery=partial(note_latency, latencies, perf_counter_ns()))
        producer.flush()
    return latencies


def consume(server, topic, count):
    # A consumer that stays open would fetch ahead during the round of the other server.
    consumer, latencies = open_consumer(server, topic), []
    receive(consumer, 1)
    for _ in range(count // 10_000):
        start = perf_counter_ns()
        receive(consumer, 10_000)
        latencies.append(perf_counter_ns() - start)
    consumer.close()
    return latencies


def deliver(server, topic, count):
    consumer, latencies = waiting_consumer_of(server, topic), []
    for _ in range(count):
        start = perf_counter_ns()
        send(server, topic, 1)
        receive(consumer, 1)
        latencies.append(perf_counter_ns() - start)
    return latencies


for line in sys.stdin:
    work, server, topic, count = line.split()
    run = {"produce": produce, "send": send, "consume": consume, "deliver": deliver}[work]
    print(json.dumps(run(server, topic, int(count))), flush=True)
