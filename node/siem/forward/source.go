package forward

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync/atomic"

	"fengsui/capture/event"
	"fengsui/federation/durable"
	"fengsui/node/siem/alertfeed"
	"fengsui/node/siem/records"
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

// maxBatchAlerts limits the alerts that are sent at once.
const maxBatchAlerts = 256

// FromLedger returns a Source of the alerts of the whole site and of the sites below. It resumes at the position saved
// in file, or else starts with the next new alert.
func FromLedger(from *alertfeed.Follower, file string) Source {
	return &ledgerSource{follower: from, file: file}
}

type ledgerSource struct {
	follower *alertfeed.Follower // its checkpoint is the acknowledged position
	file     string
	hasBegun bool
	portion  records.Portion // of the batch that awaits Ack
	missed   atomic.Uint64
}

func (s *ledgerSource) Next(ctx context.Context, b *event.Batch) (err error) {
	if !s.hasBegun {
		from, err := s.loadPosition()
		if err != nil {
			return fmt.Errorf("find the resume position for alerts: %w", err)
		}
		s.follower.SetCheckpoint(from)
		s.hasBegun = true
	}
	b.Reset()
	if !s.follower.AwaitAlerts(ctx) {
		return ctx.Err()
	}
	var e event.Event
	span := records.Span{From: s.follower.Checkpoint(), Limit: maxBatchAlerts}
	s.portion, err = s.follower.Read(ctx, span, func(a *alertfeed.Alert) {
		a.FillEvent(&e)
		e.Str(event.Node, a.Origin+"/"+a.Sensor)
		b.Add(&e)
	})
	return err
}

func (s *ledgerSource) loadPosition() (records.Position, error) {
	content, err := os.ReadFile(s.file)
	text := strings.TrimSpace(string(content))
	switch {
	case errors.Is(err, os.ErrNotExist):
		end, err := s.follower.EndPosition()
		if err != nil {
			return end, err
		}
		return end, s.savePosition(end)
	case err != nil || text == "":
		return records.Start(), err
	}
	return records.ParsePosition(text)
}

func (s *ledgerSource) savePosition(p records.Position) error {
	return durable.WriteFile(s.file, []byte(p.String()+"\n"), 0o600)
}

func (s *ledgerSource) Ack(uint64, uint64) error {
	s.missed.Add(s.portion.CountMissed())
	s.follower.SetCheckpoint(s.portion.Next)
	return s.savePosition(s.portion.Next)
}

// Missed returns the number of alerts that the archive had deleted, or could not read, when their turn came.
func (s *ledgerSource) Missed() uint64 { return s.missed.Load() }
