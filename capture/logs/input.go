package logs

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"slices"

	"fengsui/capture/event"
)

// Input is a configured log source.
type Input interface {
	// Settings lists the input's configuration keys. Each points to a field of the input.
	Settings() []Setting
	// Check validates the settings as a whole. It returns a description of the problem, or "" if there is none.
	Check() string
	// Run receives logs until ctx ends. It returns an error if it cannot continue, and the caller retries later.
	Run(ctx context.Context, in Intake) error
}

// Puller is an Input that fetches logs from a remote source, and would fetch them twice if two nodes ran it.
type Puller interface {
	Input
	// Pulls does nothing. It marks the type.
	Pulls()
}

// Listens reports whether an input has a port of its own, to which senders push their logs.
func Listens(in Input) bool {
	return slices.ContainsFunc(in.Settings(), func(s Setting) bool { return s.Name == "listen" })
}

// Transport is one type of Input.
type Transport struct {
	Name string
	New  func() Input // returns an input with default settings
}

// Setting is one key of an input in the configuration file.
type Setting struct {
	Name  string
	Doc   string
	To    any                 // *string, *bool, *int, *int64 (a size), *time.Duration, *[]string or *map[string]string
	Check func(string) string // validates a value; returns "" or the problem and how to fix it
	File  bool                // the value names a file: relative names are relative to the configuration
}

// Intake is the interface through which an input delivers logs and uses the node's services.
type Intake interface {
	// Open returns an Out for use by one goroutine.
	Open(when Full) Out
	// Sender returns this input's unique Sender with the given name. addr is optional.
	Sender(name string, addr netip.Addr) *Sender
	// Position returns the position last stored with Keep under key, or nil if there is none.
	Position(key string) ([]byte, error)
	// Keep stores a read position on disk. All data before the position must already be committed.
	Keep(key string, position []byte) error
	// Listening reports the address on which the input listens.
	Listening(at net.Addr)
	// TLS returns the TLS configuration that authenticates this site to senders.
	TLS() (*tls.Config, error)
	// Log returns the input's own logger. Senders' lines are never written to it.
	Log() *slog.Logger
}

// LocalKeyPrefix begins the key of a position that another node does not need in order to take the input over.
const LocalKeyPrefix = "local/"

// Full is the backpressure policy of an Out, which applies when it cannot accept more lines.
type Full uint8

// Backpressure policies.
const (
	Wait   Full = iota // the caller blocks, which eventually stops the sender
	Refuse             // the caller gets ErrFull and tells the sender to come back later
	Shed               // the newest lines are dropped and counted; for senders that cannot be slowed down
)

// ErrFull is returned by an Out that was opened with Refuse.
var ErrFull = errors.New("cannot accept more logs now: the event store is backlogged")

// Out receives the logs read by one goroutine. Errors other than ErrFull mean that the program is stopping.
type Out interface {
	// Line accepts a raw line, and copies it.
	Line(from *Sender, raw []byte) error
	// Event accepts a log that arrives as fields, which fill adds to the event. If fill fails, Event stores nothing and
	// returns its error. An event.original added by fill is parsed like a line.
	Event(from *Sender, fill func(*event.Event) error) error
	// Commit returns nil once everything given to this Out is on disk. Concurrent commits share one flush.
	Commit(ctx context.Context) error
}
