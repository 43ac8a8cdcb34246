package eventstore

import (
	"fengsui/capture/event"
	"fengsui/node/storage/eventstore/wal"
)

// Account says what became of the events of one class, since the journal began: taken = kept + waiting + refused + missed.
type Account struct {
	Class string
	Taken uint64 // into the journal
	wal.Reconciliation
	Err error // why nothing moves to the store; nil when it does
}

// Balanced tells whether every event is accounted for.
func (a Account) Balanced() bool { return a.Taken == a.Kept+a.Waiting+a.Refused+a.Missed }

// Accounts returns the books of all classes. An event counts as kept when one copy has it.
func (p *Pump) Accounts() []Account {
	list := make([]Account, 0, len(p.primary))
	for _, l := range p.primary {
		a := Account{Class: l.name}
		a.Taken, a.Reconciliation = l.mostAdvanced().reader.Account()
		a.Err = l.stallError()
		list = append(list, a)
	}
	return list
}

// Stuck returns how many events of a class wait for a store that does not take them; 0 while it does.
func (p *Pump) Stuck(c event.Class) uint64 {
	if a := p.Accounts()[c]; a.Err != nil {
		return a.Waiting
	}
	return 0
}

// Settled tells how many events of a class the store has acknowledged of those before the sequence number next.
func (p *Pump) Settled(c event.Class) (next, kept uint64) {
	at := p.primary[c].mostAdvanced().reader.SettledAt()
	return at.Next, at.Kept
}
