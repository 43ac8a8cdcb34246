// Package feedtest provides a ledger of alerts with its feed, without Raft.
package feedtest

import (
	"encoding/binary"
	"slices"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/cascade/journal"
	"fengsui/cascade/wire"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
	"fengsui/node/siem/alertcodec"
	"fengsui/node/siem/alertfeed"
	"fengsui/node/siem/records"
)

// Site is the code of the site whose ledger it is.
const Site = "440106"

// Ledger holds a site's own alerts. Their rules are numbered from 1 in the order in which they are raised.
type Ledger struct {
	Reader *records.Reader
	Feed   *alertfeed.Feed
	Age    time.Duration // how long ago the next batches arrive

	t       testing.TB
	table   *fsmtest.Table
	codec   *journal.Codec
	sealer  *gmcrypto.Sealer
	alerts  uint64
	batches map[wire.Class]uint64
	runs    map[wire.Class]uint64 // that have been discarded
}

// New returns an empty ledger.
func New(t testing.TB) *Ledger {
	t.Helper()
	l := &Ledger{t: t, batches: map[wire.Class]uint64{}, runs: map[wire.Class]uint64{}}
	l.table = fsmtest.OpenTable(t, fsm.Spec{Name: "journal", Kinds: journal.Kinds(), Table: journal.NewTable()})
	l.table.Site.Clock = func() time.Time { return time.Now().Add(-l.Age) }
	var err error
	l.sealer, err = gmcrypto.NewSealer(make([]byte, gmcrypto.DataKeySize))
	l.check(err)
	l.codec, err = journal.NewCodec()
	l.check(err)
	l.Reader, err = records.New(records.Config{Site: Site, Ledger: l.table.Handle, Codec: l.codec, Sealer: l.sealer})
	l.check(err)
	l.Feed = alertfeed.New(l.Reader)
	return l
}

func (l *Ledger) check(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatal(err)
	}
}

func (l *Ledger) propose(kind uint16, body []byte) {
	l.t.Helper()
	_, err := l.table.Propose(l.t.Context(), ledger.Command{Kind: kind, Body: body})
	l.check(err)
}

// Raise commits alerts in as few batches as possible. Each edit is applied to each alert.
func (l *Ledger) Raise(class wire.Class, count int, edits ...func(*wire.Alert)) {
	l.t.Helper()
	list := make([]journal.Record, count)
	for i := range list {
		list[i] = l.newRecord(edits)
	}
	for batch := range slices.Chunk(list, journal.BatchRecordsMax) {
		formed, err := l.codec.Form(batch)
		l.check(err)
		l.batches[class]++
		body := journal.Formed{
			Origin: Site, Class: class, Process: journal.Process{1}, Number: l.batches[class],
			Outline: formed.Outline, Sealed: formed.Seal(l.sealer, class),
		}
		l.propose(journal.KindAppend, body.Encode())
	}
}

func (l *Ledger) newRecord(edits []func(*wire.Alert)) journal.Record {
	l.t.Helper()
	l.alerts++
	var id journal.ID
	binary.BigEndian.PutUint64(id[8:], l.alerts)
	at := time.Now().Add(-l.Age).UnixNano()
	a := &wire.Alert{
		Id: id[:], Timestamp: at, Detected: at, Detector: "signature", SignatureId: l.alerts, Severity: 2, Node: "n1", Count: 1,
	}
	for _, edit := range edits {
		edit(a)
	}
	payload, err := alertcodec.EncodeAlert(a)
	l.check(err)
	return journal.Record{ID: id, Type: alertcodec.TypeAlert, At: at, Parts: []journal.Part{{Tag: journal.TagEvent, Data: payload}}}
}

// Discard deletes the alerts of a class, as a full archive does.
func (l *Ledger) Discard(class wire.Class) {
	l.t.Helper()
	l.runs[class]++
	run := journal.RunRef{Class: class, Number: l.runs[class]}
	l.propose(journal.KindClose, journal.CloseBody(run))
	l.propose(journal.KindShed, journal.ShedBody(run, Site, "the archive is full", nil))
}

// ReadEvents returns all alerts of a ledger as the event store gets them.
func ReadEvents(t testing.TB, reader *records.Reader) *event.Batch {
	t.Helper()
	var b event.Batch
	var e event.Event
	_, err := alertfeed.New(reader).Follow("test", nil).Read(t.Context(), records.Span{}, func(a *alertfeed.Alert) {
		a.FillEvent(&e)
		e.Sequence = a.Number
		b.Add(&e)
	})
	if err != nil {
		t.Fatal(err)
	}
	return &b
}
