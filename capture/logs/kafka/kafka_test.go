package kafka

import (
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"fengsui/capture/logs/logstest"
)

func TestEachRecordOnce(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "audit"))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	producer, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.DefaultProduceTopic("audit"))
	if err != nil {
		t.Fatal(err)
	}
	defer producer.Close()
	say := func(lines ...string) {
		for _, l := range lines {
			if err := producer.ProduceSync(t.Context(), kgo.StringRecord(l)).FirstErr(); err != nil {
				t.Fatal(err)
			}
		}
	}
	c := New()
	c.Brokers, c.Topics = cluster.ListenAddrs(), []string{"audit"}
	if !c.TLS {
		t.Error("a new input does not use TLS")
	}
	c.TLS = false
	in := logstest.New(t)
	say("one", "二")
	in.Start(c)
	in.Committed(2)
	in.Stop() // leaves the group, after its position was moved or not
	say("three")
	in.Start(c)
	got := in.Lines(3)
	if !slices.Equal(got[:2], []string{"audit|one", "audit|二"}) || got[len(got)-1] != "audit|three" {
		t.Errorf("got %q", got)
	}
}

func TestASourceThatCannotBeReadIsAnError(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "audit"))
	if err != nil {
		t.Fatal(err)
	}
	c := New()
	c.Brokers, c.Topics = cluster.ListenAddrs(), []string{"adit"}
	c.TLS = false
	if err := c.Run(t.Context(), logstest.New(t)); err == nil || !strings.Contains(err.Error(), `topic "adit"`) {
		t.Errorf("a misspelt topic: %v", err)
	}
	cluster.Close()
	if err := c.Run(t.Context(),
		logstest.New(t)); err == nil || !strings.Contains(err.Error(), "cannot reach Kafka at "+c.Brokers[0]) {
		t.Errorf("no broker: %v", err)
	}
}

func TestAnExpiredPositionGoesOnWithTheOldestRecord(t *testing.T) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "audit"))
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Close()
	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.DefaultProduceTopic("audit"))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	say := func(line string) {
		if err := client.ProduceSync(t.Context(), kgo.StringRecord(line)).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	say("read")
	say("expired")
	say("kept")
	topics, err := kmsg.NewPtrMetadataRequest().RequestWith(t.Context(), client)
	if err != nil {
		t.Fatal(err)
	}
	commit, expire := kmsg.NewPtrOffsetCommitRequest(), kmsg.NewPtrDeleteRecordsRequest()
	commit.Group = "fengsui"
	commit.Topics = []kmsg.OffsetCommitRequestTopic{
		{
			Topic:      "audit",
			TopicID:    topics.Topics[0].TopicID,
			Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: 1, LeaderEpoch: -1}},
		},
	}
	expire.Topics = []kmsg.DeleteRecordsRequestTopic{
		{Topic: "audit", Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Offset: 2}}},
	}
	for _, request := range []kmsg.Request{commit, expire} {
		if _, err := client.Request(t.Context(), request); err != nil {
			t.Fatal(err)
		}
	}
	c := New()
	c.Brokers, c.Topics, c.Start = cluster.ListenAddrs(), []string{"audit"}, "end"
	c.TLS = false
	in := logstest.New(t)
	in.Start(c)
	if got := in.Lines(1); got[0] != "audit|kept" {
		t.Errorf("got %q", got)
	}
}
