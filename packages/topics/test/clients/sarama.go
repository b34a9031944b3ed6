// Uses a server with Sarama, and prints what it sees. Arguments: version of Kafka, server and prefix of names.
// Sarama does not negotiate: it sends the versions of requests that the given release has.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sort"
	"strings"
	"time"

	"github.com/IBM/sarama"
)

var servers = []string{os.Args[2]}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func newConfig() *sarama.Config {
	config := sarama.NewConfig()
	config.Version = must(sarama.ParseKafkaVersion(os.Args[1]))
	config.Net.MaxOpenRequests = 1
	config.Metadata.Retry.Max = 20
	config.Producer.Idempotent = true
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Return.Successes = true
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.IsolationLevel = sarama.ReadCommitted
	config.Consumer.MaxWaitTime = 100 * time.Millisecond
	config.Consumer.Group.Rebalance.Retry.Backoff = 200 * time.Millisecond
	config.Consumer.Group.Rebalance.Retry.Max = 50
	return config
}

// A reader passes the values of a group's records to a channel.
type reader chan string

func (reader) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (reader) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (values reader) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		session.MarkMessage(message, "")
		values <- string(message.Value)
	}
	return nil
}

// read returns the first values of a topic in sorted order, and commits them for a group with the topic's name.
func read(topic string, count int) string {
	group := must(sarama.NewConsumerGroup(servers, topic, newConfig()))
	timeout, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	received := make(reader, 1000)
	go func() {
		check(group.Consume(timeout, []string{topic}, received))
		close(received)
	}()
	var values []string
	for value := range received {
		if values = append(values, value); len(values) == count {
			cancel()
		}
	}
	cancel()
	check(group.Close())
	sort.Strings(values)
	return strings.Join(values, " ")
}

func send(producer sarama.SyncProducer, topic string, key int, value string) {
	message := &sarama.ProducerMessage{Topic: topic, Key: sarama.StringEncoder(fmt.Sprint(key)), Value: sarama.StringEncoder(value)}
	_, _, err := producer.SendMessage(message)
	check(err)
}

func transact(topic string) {
	config := newConfig()
	config.Producer.Transaction.ID = topic
	producer := must(sarama.NewSyncProducer(servers, config))
	check(producer.BeginTxn())
	send(producer, topic, 0, "aborted")
	check(producer.AbortTxn())
	check(producer.BeginTxn())
	send(producer, topic, 0, "committed")
	check(producer.CommitTxn())
	check(producer.Close())
	fmt.Println("read committed:", read(topic, 1))
}

func main() {
	topic, startMs := os.Args[3], time.Now().UnixMilli()
	client := must(sarama.NewClient(servers, newConfig()))
	admin := must(sarama.NewClusterAdminFromClient(client))
	detail, lz4 := &sarama.TopicDetail{NumPartitions: 2, ReplicationFactor: 1}, "lz4"
	check(admin.CreateTopic(topic, detail, false))
	fmt.Println("the same topic again:", errors.Is(admin.CreateTopic(topic, detail, false), sarama.ErrTopicAlreadyExists))
	detail.ConfigEntries = map[string]*string{"compression.type": &lz4}
	check(admin.CreateTopic(topic+"-out", detail, false))

	for codec := sarama.CompressionNone; codec <= sarama.CompressionZSTD; codec++ {
		config := newConfig()
		config.Producer.Compression = codec
		producer := must(sarama.NewSyncProducer(servers, config))
		for key := 0; key < 4; key++ {
			send(producer, topic, key, fmt.Sprint(codec, key))
		}
		check(producer.Close())
	}
	fmt.Println("partitions:", len(must(client.Partitions(topic))))
	fmt.Println("read:", read(topic, 20))
	offsets := must(admin.ListConsumerGroupOffsets(topic, map[string][]int32{topic: {0, 1}}))
	fmt.Println("committed:", offsets.GetBlock(topic, 0).Offset, offsets.GetBlock(topic, 1).Offset)
	// This version leaves the greatest timestamp of a batch at -1.
	fmt.Println("first offset since the start:", must(client.GetOffset(topic, 0, startMs)))
	fmt.Println("state of the group:", must(admin.DescribeConsumerGroups([]string{topic}))[0].State)
	transact(topic + "-out")
	fmt.Println("deleted:", admin.DeleteTopic(topic) == nil)
	check(admin.Close())
}
