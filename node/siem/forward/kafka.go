package forward

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Kafka returns a Transport that writes to a topic. A message counts as sent once all in-sync replicas have it.
func Kafka(brokers []string, topic string, tlsConfig *tls.Config) Transport {
	return &kafka{brokers: brokers, topic: topic, tls: tlsConfig}
}

type kafka struct {
	brokers []string
	topic   string
	tls     *tls.Config
	client  *kgo.Client
}

// Send implements Transport.
func (k *kafka) Send(ctx context.Context, messages [][]byte) (undelivered [][]byte, err error) {
	if k.client == nil {
		options := []kgo.Opt{
			kgo.SeedBrokers(k.brokers...),
			kgo.DefaultProduceTopic(k.topic),
			kgo.ProducerBatchCompression(kgo.ZstdCompression()),
			kgo.RecordDeliveryTimeout(sendTimeout),
		}
		if k.tls != nil {
			options = append(options, kgo.DialTLSConfig(k.tls))
		}
		client, err := kgo.NewClient(options...)
		if err != nil {
			return messages, fmt.Errorf("reach Kafka: %w", err)
		}
		k.client = client
	}
	records := make([]*kgo.Record, len(messages))
	for i, m := range messages {
		records[i] = &kgo.Record{Value: m}
	}
	for _, r := range k.client.ProduceSync(ctx, records...) {
		if r.Err == nil {
			continue
		}
		undelivered = append(undelivered, r.Record.Value)
		// A retryable error takes precedence, so ErrRefused is returned only if every failure is permanent.
		refused := errors.Is(r.Err, kerr.MessageTooLarge) || errors.Is(r.Err, kerr.InvalidRecord)
		switch {
		case !refused:
			err = fmt.Errorf("write to topic %s: %w", k.topic, r.Err)
		case err == nil:
			err = fmt.Errorf("topic %s: %w: %w", k.topic, ErrRefused, r.Err)
		}
	}
	return undelivered, err
}

// Close implements Transport.
func (k *kafka) Close() {
	if k.client != nil {
		k.client.Close()
	}
}
