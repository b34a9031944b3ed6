"""Uses groups with group.protocol=consumer through librdkafka, and prints what it sees. Arguments: server and prefix of names."""

import sys
import time

from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewPartitions, NewTopic

servers, topic = sys.argv[1:3]
values, events = [], []


def consumer(group):
    settings = {"group.protocol": "consumer", "auto.offset.reset": "earliest", "enable.auto.commit": False}
    return Consumer({"bootstrap.servers": servers, "group.id": group, "fetch.wait.max.ms": 50, **settings})


def poll_until(is_done, *consumers):
    end = time.time() + 40
    while not is_done():
        assert time.time() < end, "timed out"
        for one in consumers:
            values.extend(message.value().decode() for message in one.consume(100, 0.05))


def note(name):
    return lambda _, partitions: partitions and events.append(f"{name} {len(partitions)}")


admin = AdminClient({"bootstrap.servers": servers})
admin.create_topics([NewTopic(topic, 4, 1)])[topic].result()
producer = Producer({"bootstrap.servers": servers})
for index in range(8):
    producer.produce(topic, f"v{index}", partition=index % 4)
producer.flush(20)

first = consumer(topic)
first.subscribe([topic], on_assign=note("assigned"), on_revoke=note("revoked"), on_lost=note("lost"))
poll_until(lambda: len(values) >= 8, first)
print("committed:", sorted(one.offset for one in first.commit(asynchronous=False)))

second = consumer(topic)
second.subscribe([topic])
poll_until(lambda: len(second.assignment()) == 2, first, second)
print("shared:", len(first.assignment()), "and", len(second.assignment()))
group = admin.describe_consumer_groups([topic])[topic].result()
print("described:", group.type, group.state, [len(member.assignment.topic_partitions) for member in group.members])
first.close()
poll_until(lambda: len(second.assignment()) == 4, second)
print("events of the first:", events)

admin.create_partitions([NewPartitions(topic, 6)])[topic].result()
poll_until(lambda: len(second.assignment()) == 6, second)
producer.produce(topic, "last", partition=0)
producer.flush(20)
poll_until(lambda: "last" in values, second)
second.commit(asynchronous=False)
print("read:", sorted(values))
print("committed again:", second.committed([TopicPartition(topic, 0)], 20)[0].offset)
second.close()

by_pattern = consumer(topic + "-pattern")
by_pattern.subscribe([f"^{topic[:-1]}[0-9]"])
poll_until(by_pattern.assignment, by_pattern)
print("by a pattern:", len(by_pattern.assignment()))
by_pattern.close()
