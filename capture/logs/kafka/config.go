package kafka

import (
	"crypto/tls"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"fengsui/capture/logs"
)

// Config configures a log input that reads Kafka topics.
type Config struct {
	Brokers  []string // host:port of some of the cluster's servers
	Topics   []string
	Group    string // consumer group; nodes in the same group divide the topics' records among themselves
	Start    string // "beginning" or "end": where to start if the group has no committed offset
	TLS      bool
	User     string // SASL user; empty means no authentication
	Password string // path of the file with the user's password
	Login    string // plain, scram-sha-256 or scram-sha-512
}

// New returns a Config with the default settings.
func New() *Config {
	return &Config{Group: "fengsui", Start: "beginning", TLS: true, Login: "scram-sha-512"}
}

// notEmpty rejects a blank setting. Like every logs.Setting.Check function, it returns a description of the problem, or
// "" if the value is valid.
func notEmpty(s string) string {
	if strings.TrimSpace(s) == "" {
		return "is empty; give a value or remove the key"
	}
	return ""
}

func oneOf(allowed ...string) func(string) string {
	return func(s string) string {
		if slices.Contains(allowed, s) {
			return ""
		}
		return "is not one of " + strings.Join(allowed, ", ")
	}
}

// Settings implements logs.Input. It lists the configuration keys, each with the field that receives its value (To).
func (c *Config) Settings() []logs.Setting {
	return []logs.Setting{
		{Name: "brokers", Doc: "some of the cluster's servers, host:port", To: &c.Brokers, Check: logs.CheckReach},
		{Name: "topics", Doc: "what to read", To: &c.Topics, Check: notEmpty},
		{
			Name:  "group",
			Doc:   "consumer group; the nodes of a site share topics if they have one",
			To:    &c.Group,
			Check: notEmpty,
		},
		{
			Name:  "start",
			Doc:   "beginning or end: where a new group begins",
			To:    &c.Start,
			Check: oneOf("beginning", "end"),
		},
		{Name: "tls", Doc: "false: the cluster speaks no TLS", To: &c.TLS},
		{Name: "user", Doc: "to log in as; left out: no login", To: &c.User, Check: notEmpty},
		{Name: "password_file", Doc: "of that user", To: &c.Password, File: true},
		{
			Name:  "login",
			Doc:   "plain, scram-sha-256 or scram-sha-512",
			To:    &c.Login,
			Check: oneOf("plain", "scram-sha-256", "scram-sha-512"),
		},
	}
}

// Check implements logs.Input.
func (c *Config) Check() string {
	switch {
	case len(c.Brokers) == 0:
		return "brokers is not given"
	case len(c.Topics) == 0:
		return "topics is not given"
	case (c.User == "") != (c.Password == ""):
		return "user and password_file go together"
	}
	return ""
}

// options converts the settings to options of the Kafka client.
func (c *Config) options() ([]kgo.Opt, error) {
	start := kgo.NewOffset().AtStart()
	if c.Start == "end" {
		start = kgo.NewOffset().AtEnd()
	}
	opts := []kgo.Opt{
		kgo.SeedBrokers(c.Brokers...), kgo.ConsumeTopics(c.Topics...), kgo.ConsumerGroup(c.Group),
		// If the committed offset has expired, reading restarts at the oldest remaining record.
		kgo.ConsumeStartOffset(start), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		// Offsets are committed explicitly, after the polled records have been stored. A rebalance waits until then.
		kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll(), kgo.FetchMaxBytes(fetchBytes), kgo.ClientID("fengsui"),
	}
	if c.TLS {
		opts = append(opts, kgo.DialTLSConfig(&tls.Config{MinVersion: tls.VersionTLS12}))
	}
	if c.User == "" {
		return opts, nil
	}
	text, err := os.ReadFile(c.Password)
	if err != nil {
		return nil, fmt.Errorf("read the password for Kafka: %w", err)
	}
	password := strings.TrimSpace(string(text))
	var mechanism sasl.Mechanism
	switch c.Login {
	case "plain":
		mechanism = plain.Auth{User: c.User, Pass: password}.AsMechanism()
	case "scram-sha-256":
		mechanism = scram.Auth{User: c.User, Pass: password}.AsSha256Mechanism()
	default:
		mechanism = scram.Auth{User: c.User, Pass: password}.AsSha512Mechanism()
	}
	return append(opts, kgo.SASL(mechanism)), nil
}
