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

// FromJournal gives the events of a class that this node takes, from now on or from where it stopped.
func FromJournal(j *wal.Journal, name string, class event.Class) (Source, error) {
	r, err := j.Reader(wal.ReaderConfig{Name: fmt.Sprintf("share-%s-%d", name, class), Class: &class, Fresh: true})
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

func (s *journalSource) Settle(delivered, refused uint64) error {
	return s.from.Settle(s.at, delivered, refused)
}

func (s *journalSource) Missed() uint64 {
	_, b := s.from.Account()
	return b.Missed
}

// Alerts are those of the site's ledger.
type Alerts interface {
	// End is the position behind the newest.
	End() (string, error)
	// Events adds the next alerts behind a position to b, and returns the position behind them. It waits until there are some.
	Events(ctx context.Context, after string, b *event.Batch) (string, error)
}

// FromLedger gives the alerts of the whole site and of those below it, from now on or from the position that file holds.
func FromLedger(from Alerts, file string) Source { return &ledgerSource{from: from, file: file} }

type ledgerSource struct {
	from     Alerts
	file     string
	at, next string
}

func (s *ledgerSource) Next(ctx context.Context, b *event.Batch) (err error) {
	if s.at == "" {
		if s.at, err = s.initialPosition(); err != nil {
			return fmt.Errorf("find where to go on with alerts: %w", err)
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

func (s *ledgerSource) Settle(uint64, uint64) error {
	s.at = s.next
	return durable.WriteFile(s.file, []byte(s.at+"\n"), 0o600)
}

func (s *ledgerSource) Missed() uint64 { return 0 } // the ledger lets nothing go that young
