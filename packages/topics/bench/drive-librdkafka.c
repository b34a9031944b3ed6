// Sends and reads records with librdkafka. open-drivers.ts describes the works, the input and the output.
// In C, because a binding for a script language is slower than either server.
#include <librdkafka/rdkafka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { wait_ms_max = 30000, clients_max = 64, received_max = 500 };

static char value[100];
// The arguments of the current work.
static char server[128], topic[128];
static long *latencies;
static int latency_count;

static void fail(const char *reason) {
  fprintf(stderr, "%s, %s: %s\n", server, topic, reason);
  exit(1);
}

static long now_ns(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * 1000000000L + time.tv_nsec;
}

static void note_latency(long start_ns) { latencies[latency_count++] = now_ns() - start_ns; }

static void on_acknowledged(rd_kafka_t *producer, const rd_kafka_message_t *record, void *unused) {
  if (record->err) fail(rd_kafka_message_errstr(record));
  if (record->_private) note_latency((long)record->_private);
}

// `settings` has names and values in turn, and ends with NULL.
static rd_kafka_t *open_client(rd_kafka_type_t type, const char **settings) {
  char reason[512];
  rd_kafka_conf_t *conf = rd_kafka_conf_new();
  for (; *settings; settings += 2) {
    if (rd_kafka_conf_set(conf, settings[0], settings[1], reason, sizeof reason)) fail(reason);
  }
  if (type == RD_KAFKA_PRODUCER) rd_kafka_conf_set_dr_msg_cb(conf, on_acknowledged);
  rd_kafka_t *client = rd_kafka_new(type, conf, reason, sizeof reason);
  if (!client) fail(reason);
  return client;
}

// Returns the place of a client that stays open for the current server and topic. A new place has NULL.
static rd_kafka_t **kept_client(rd_kafka_type_t type) {
  static char keys[clients_max][300];
  static rd_kafka_t *clients[clients_max];
  char key[300];
  snprintf(key, sizeof key, "%s %s %d", server, topic, type);
  int index = 0;
  while (index < clients_max && clients[index] && strcmp(keys[index], key)) index++;
  if (index == clients_max) fail("too many clients");
  strcpy(keys[index], key);
  return &clients[index];
}

static rd_kafka_t *producer_of(const char *linger_ms) {
  const char *settings[] = {"bootstrap.servers", server, "acks", "all", "linger.ms", linger_ms, NULL};
  rd_kafka_t **producer = kept_client(RD_KAFKA_PRODUCER);
  if (!*producer) *producer = open_client(RD_KAFKA_PRODUCER, settings);
  return *producer;
}

static rd_kafka_t *open_consumer(void) {
  // With the default backoff, the client pauses for a second when the server is faster than this program.
  const char *settings[] = {"bootstrap.servers",  server,  "group.id",               "bench",
                            "enable.auto.commit", "false", "fetch.queue.backoff.ms", "1",     NULL};
  rd_kafka_t *consumer = open_client(RD_KAFKA_CONSUMER, settings);
  rd_kafka_topic_partition_list_t *partitions = rd_kafka_topic_partition_list_new(1);
  rd_kafka_topic_partition_list_add(partitions, topic, 0)->offset = 0;
  rd_kafka_assign(consumer, partitions);
  rd_kafka_topic_partition_list_destroy(partitions);
  return consumer;
}

// Queues a record. Its acknowledgement notes the time since `start_ns`, unless that is 0.
static void enqueue(rd_kafka_t *producer, long start_ns) {
  for (;;) {
    rd_kafka_resp_err_t error =
        rd_kafka_producev(producer, RD_KAFKA_V_TOPIC(topic), RD_KAFKA_V_PARTITION(0),
                          RD_KAFKA_V_VALUE(value, sizeof value), RD_KAFKA_V_OPAQUE((void *)start_ns), RD_KAFKA_V_END);
    if (!error) return;
    if (error != RD_KAFKA_RESP_ERR__QUEUE_FULL) fail(rd_kafka_err2str(error));
    rd_kafka_poll(producer, wait_ms_max);
  }
}

static void flush(rd_kafka_t *producer) {
  if (rd_kafka_flush(producer, wait_ms_max)) fail("records are not acknowledged");
}

static void receive(rd_kafka_t *consumer, int count) {
  rd_kafka_queue_t *queue = rd_kafka_queue_get_consumer(consumer);
  rd_kafka_message_t *records[received_max];
  while (count > 0) {
    int found = rd_kafka_consume_batch_queue(queue, wait_ms_max, records, count < received_max ? count : received_max);
    if (found <= 0) fail("no records arrive");
    for (int index = 0; index < found; index++) {
      if (records[index]->err) fail(rd_kafka_message_errstr(records[index]));
      rd_kafka_message_destroy(records[index]);
    }
    count -= found;
  }
  rd_kafka_queue_destroy(queue);
}

static void produce(int count) {
  rd_kafka_t *producer = producer_of("5");
  for (int index = 0; index < count / 100; index++) {
    enqueue(producer, now_ns());
    for (int other = 1; other < 100; other++) enqueue(producer, 0);
    rd_kafka_poll(producer, 0);
  }
  flush(producer);
}

// `consumer` receives each record, unless it is NULL.
static void send_each(int count, rd_kafka_t *consumer) {
  rd_kafka_t *producer = producer_of("0");
  for (int index = 0; index < count; index++) {
    long start_ns = now_ns();
    enqueue(producer, 0);
    flush(producer);
    if (consumer) receive(consumer, 1);
    note_latency(start_ns);
  }
}

static void consume(int count) {
  // A consumer that stays open would fetch ahead during the round of the other server.
  rd_kafka_t *consumer = open_consumer();
  receive(consumer, 1);
  for (int index = 0; index < count / 10000; index++) {
    long start_ns = now_ns();
    receive(consumer, 10000);
    note_latency(start_ns);
  }
  rd_kafka_consumer_close(consumer);
  rd_kafka_destroy(consumer);
}

static void deliver(int count) {
  rd_kafka_t **consumer = kept_client(RD_KAFKA_CONSUMER);
  if (!*consumer) *consumer = open_consumer();
  send_each(count, *consumer);
}

int main(void) {
  memset(value, 'x', sizeof value);
  char work[16];
  int count;
  while (scanf("%15s %127s %127s %d", work, server, topic, &count) == 4) {
    latencies = calloc(count, sizeof *latencies);
    latency_count = 0;
    if (!strcmp(work, "produce")) produce(count);
    else if (!strcmp(work, "send")) send_each(count, NULL);
    else if (!strcmp(work, "consume")) consume(count);
    else if (!strcmp(work, "deliver")) deliver(count);
    else fail("unknown work");
    printf("[");
    for (int index = 0; index < latency_count; index++) printf(index == 0 ? "%ld" : ",%ld", latencies[index]);
    printf("]\n");
    fflush(stdout);
    free(latencies);
  }
}
