package kafka

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"fengsui/capture/logs"
)

const (
	fetchBytes          = 16 << 20
	maxRecordsPerCommit = 4096 // also the limit of one poll
	pollTimeout         = 15 * time.Second
	metadataTimeout     = 10 * time.Second
)

// checkTopics checks that the cluster is reachable and has at least one of the topics.
func (c *Config) checkTopics(ctx context.Context, client *kgo.Client) error {
	reqCtx, cancel := context.WithTimeout(ctx, metadataTimeout)
	defer cancel()
	request := kmsg.NewPtrMetadataRequest()
	for _, name := range c.Topics {
		request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	var answer *kmsg.MetadataResponse
	err := client.Ping(reqCtx) // fails at once, whereas a request would be retried
	if err == nil {
		answer, err = request.RequestWith(reqCtx, client)
	}
	if ctx.Err() != nil {
		return nil
	}
	if err != nil {
		return fmt.Errorf("cannot reach Kafka at %s: %w", strings.Join(c.Brokers, ", "), err)
	}
	var errs []error
	for _, topic := range answer.Topics {
		if err := kerr.ErrorForCode(topic.ErrorCode); err != nil && topic.Topic != nil {
			errs = append(errs, fmt.Errorf("read topic %q: %w", *topic.Topic, err))
		}
	}
	if len(errs) < len(answer.Topics) { // one missing topic must not stop the others
		return nil
	}
	return errors.Join(errs...)
}

// Run implements logs.Input.
func (c *Config) Run(ctx context.Context, in logs.Intake) error {
	options, err := c.options()
	if err != nil {
		return err
	}
	client, err := kgo.NewClient(options...)
	if err != nil {
		return fmt.Errorf("reach Kafka: %w", err)
	}
	defer client.CloseAllowingRebalance()
	if err := c.checkTopics(ctx, client); err != nil {
		return err
	}
	// With logs.Wait, writing a line blocks while the intake is full.
	out := in.Open(logs.Wait)
	for {
		// Each poll blocks rebalancing of the consumer group until AllowRebalance is called.
		poll, cancel := context.WithTimeout(ctx, pollTimeout)
		fetches := client.PollRecords(poll, maxRecordsPerCommit)
		cancel()
		if ctx.Err() != nil {
			return nil
		}
		// The poll timed out. The topics may be idle, but the library also retries a dead broker silently, so check the
		// connection.
		if errors.Is(fetches.Err0(), context.DeadlineExceeded) {
			client.AllowRebalance()
			if err := c.checkTopics(ctx, client); err != nil {
				return err
			}
			continue
		}
		var errs []error
		fetches.EachError(func(topic string, _ int32, err error) {
			errs = append(errs, fmt.Errorf("read topic %q: %w", topic, err))
		})
		if err := errors.Join(errs...); err != nil {
			return err
		}
		for records := fetches.RecordIter(); !records.Done(); {
			r := records.Next()
			// The topic counts as the sender, and has no address.
			from := in.Sender(r.Topic, netip.Addr{})
			line := r.Value
			if len(line) > logs.FrameMax {
				// Count the truncation in the sender's statistics.
				from.Cut()
				line = line[:logs.FrameMax]
			}
			if len(line) == 0 { // a tombstone
				continue
			}
			if err := out.Line(from, line); err != nil {
				return err
			}
		}
		// Wait until the lines are on disk before committing their offsets to Kafka.
		if err := out.Commit(ctx); err != nil {
			return err
		}
		if err := client.CommitRecords(ctx, fetches.Records()...); err != nil && ctx.Err() == nil {
			return fmt.Errorf("commit the consumer group offset: %w", err)
		}
		client.AllowRebalance()
	}
}
