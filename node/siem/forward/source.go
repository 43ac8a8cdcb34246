package forward

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"fengsui/capture/event"
	"fengsui/federation/durable"
	"fengsui/node/storage/eventstore/wal"
)

// FromJournal returns a Source that reads the events of one class from this node's write-ahead journal. It resumes at
// the position saved for name and class, or else starts with the next new event.
func FromJournal(j *wal.Journal, name string, class event.Class) (Source, error) {
	r, err := j.Reader(wal.ReaderConfig{Name: fmt.Sprintf("share-%s-%d", name, class), Class: &class, StartAtEnd: true})
	if err != nil {
		return nil, err
	}
	return &journalSource{from: r}, nil
}

type journalSource struct {
	from *wal.Reader
	at   wal.Position
}

func (s *journalSource) Next(ctx context.Context, b *event.Batch) (err error) {
	s.at, err = s.from.Next(ctx, b)
	return err
}

// Ack saves the position after the last batch, with the numbers of its events that the receiver accepted and rejected.
func (s *journalSource) Ack(delivered, refused uint64) error {
	return s.from.Acknowledge(s.at, delivered, refused)
}

// Missed returns the number of events that were deleted from the journal before they could be read.
func (s *journalSource) Missed() uint64 {
	_, outcomes := s.from.Reconcile()
	return outcomes.Missed
}

// Alerts reads the alerts in the ledger, the site's replicated database.
type Alerts interface {
	// End returns the position after the newest alert.
	End() (string, error)
	// Events adds the alerts that follow a position to b, and returns the position after them. It blocks until there
	// are some.
	Events(ctx context.Context, after string, b *event.Batch) (string, error)
}

// FromLedger returns a Source of the alerts of the whole site and of the sites below. It resumes at the position saved
// in file, or else starts with the next new alert.
func FromLedger(from Alerts, file string) Source { return &ledgerSource{from: from, file: file} }

type ledgerSource struct {
	from     Alerts
	file     string
	at, next string // the acknowledged position, and the position after the batch that awaits Ack
}

func (s *ledgerSource) Next(ctx context.Context, b *event.Batch) (err error) {
	if s.at == "" {
		s.at, err = s.initialPosition()
		if err != nil {
			return fmt.Errorf("find the resume position for alerts: %w", err)
		}
	}
	b.Reset()
	s.next, err = s.from.Events(ctx, s.at, b)
	return err
}

func (s *ledgerSource) initialPosition() (string, error) {
	text, err := os.ReadFile(s.file)
	if !errors.Is(err, os.ErrNotExist) {
		return strings.TrimSpace(string(text)), err
	}
	at, err := s.from.End()
	if err == nil {
		err = durable.WriteFile(s.file, []byte(at+"\n"), 0o600)
	}
	return at, err
}

func (s *ledgerSource) Ack(uint64, uint64) error {
	s.at = s.next
	return durable.WriteFile(s.file, []byte(s.at+"\n"), 0o600)
}

func (s *ledgerSource) Missed() uint64 {
	return 0 // the ledger does not delete alerts that are recent enough to await forwarding
}
