package eventstore

import (
	"fengsui/capture/event"
	"fengsui/node/storage/eventstore/wal"
)

// Account counts the outcomes of the events of one class since the journal, their write-ahead log, was created. The
// counts should satisfy Journaled = Delivered + Waiting + Refused + Missed. Refused events were rejected by the store,
// and Missed events could no longer be read from the journal.
type Account struct {
	Class     string
	Journaled uint64 // written to the journal
	wal.Reconciliation
	Err error // why delivery to the store is stalled; nil if it is not
}

// Balanced reports whether every event is accounted for.
func (a Account) Balanced() bool { return a.Journaled == a.Delivered+a.Waiting+a.Refused+a.Missed }

// Accounts returns the Account of each class, indexed by class. With a mirrored store, an event counts as delivered
// once either copy has it.
func (p *Pump) Accounts() []Account {
	list := make([]Account, 0, len(p.primary))
	// p.primary has one feeder for each class, which delivers its events to the first copy. mostAdvanced returns the
	// feeder of whichever copy has more events of the class on disk.
	for _, f := range p.primary {
		a := Account{Class: f.name}
		a.Journaled, a.Reconciliation = f.mostAdvanced().reader.Reconcile()
		a.Err = f.stallError()
		list = append(list, a)
	}
	return list
}

// StalledCount returns how many events of a class are waiting for a stalled store, or 0 if the store accepts events.
func (p *Pump) StalledCount(c event.Class) uint64 {
	if a := p.Accounts()[c]; a.Err != nil {
		return a.Waiting
	}
	return 0
}

// Settled returns the delivery position of a class. An event is settled once the store has accepted or rejected it.
// next is the sequence number of the first event that is not settled yet. acknowledged is the number of earlier events
// of the class that the store has accepted.
func (p *Pump) Settled(c event.Class) (next, acknowledged uint64) {
	at := p.primary[c].mostAdvanced().reader.SettledAt()
	return at.Next, at.Delivered
}
