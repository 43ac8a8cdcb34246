package orders

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/cascade/acts/actlog"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/background"
)

const (
	idLength = 12
	// maxChanges stays far below the log's limit for one case, so that the order can always be lifted.
	maxChanges      = 1000
	maxAuditTargets = 20
)

// Log is the lasting log. acts.Log implements it, and documents the methods.
type Log interface {
	actlog.Log
	Release(context.Context, []actlog.Act) error
	Released(lastCount uint64, inspect func(held func(place uint64) bool)) (uint64, error)
}

// Triage is the history of the alert groups on which orders were given.
type Triage interface {
	// ListOrders reads the whole history for the orders that its acts mention. Of each it sets ID, Terms, Site and History.
	ListOrders() ([]Order, error)
	// UndoOrder undoes the act that gave an order, if the history still has it.
	UndoOrder(ctx context.Context, o *Order, lift Change) error
}

// Config configures a Store. All fields but Tree and OnChange are required.
type Config struct {
	Site        identity.Site
	Tree        *topology.Lineage
	Log         Log
	Triage      func() Triage
	Now         func() time.Time // the time by which orders expire
	WaitApplied func(context.Context)
	// DropActor makes a change the node's own in the audit. Programs that link no ledger use this package too.
	DropActor func(context.Context) context.Context
	// Mask hides personal data in a reason, which other sites read. It may be nil.
	Mask func(string) string
	// OnChange is called after this node has stored a change.
	OnChange func(context.Context, *Order, Change)
}

// Store holds the orders that concern a site and the sites below it. It is safe for concurrent use.
type Store struct {
	cfg Config

	mu            sync.Mutex
	records       map[actlog.Case]*record
	index         *Index
	stale         map[actlog.Case]*record // those that have changed since index was made
	notes         map[actlog.Case][]note  // by the case of their order
	departures    int
	logPosition   uint64
	releasedCount uint64
}

// record holds what is known about one order.
type record struct {
	order  *Order
	stored []storedEntry
}

type storedEntry struct {
	entry
	act actlog.Act // without its body
}

// NewStore returns a Store, which reads the logs when it is first used.
func NewStore(cfg Config) *Store {
	return &Store{cfg: cfg, records: map[actlog.Case]*record{}, index: newIndex()}
}

// Watches returns the sources of changes to the orders.
func (s *Store) Watches() []background.Watch {
	return []background.Watch{s.cfg.Log.Watch}
}

// ReadIndex returns the present orders.
func (s *Store) ReadIndex() (*Index, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	err := errors.Join(s.dropReleasedLocked(), s.readLogLocked())
	if s.stale != nil {
		s.updateIndexLocked()
	}
	if err != nil {
		return nil, fmt.Errorf("read the orders: %w", err)
	}
	return s.index, nil
}

// updateIndexLocked derives the orders whose records have changed.
func (s *Store) updateIndexLocked() {
	removed := map[*Order]bool{}
	var added []*Order
	for c, r := range s.stale {
		if r.order != nil {
			removed[r.order] = true
		}
		var entries []entry
		for _, e := range r.stored {
			entries = append(entries, e.entry)
		}
		if len(entries) == 0 {
			delete(s.records, c)
			delete(s.notes, c)
			continue
		}
		r.order = deriveOrder(c, entries)
		s.applyNotes(r.order, s.notes[c])
		added = append(added, r.order)
	}
	s.index = s.index.replace(removed, added)
	s.stale = nil
}

// List returns [Index.All].
func (s *Store) List() ([]*Order, error) {
	index, err := s.ReadIndex()
	if err != nil {
		return nil, err
	}
	return slices.Clip(index.All), nil
}

// ListHistory is like List, and adds the ended orders that only the log of triage still has. It reads that whole log.
func (s *Store) ListHistory() ([]*Order, error) {
	fromTriage, errTriage := s.cfg.Triage().ListOrders()
	all, err := s.List()
	all = slices.Clone(all)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, o := range fromTriage {
		entries := listEntries(&o)
		if len(entries) > 0 && !entries[0].Until.After(s.cfg.Now()) && s.records[o.asCase()] == nil {
			all = append(all, deriveOrder(o.asCase(), entries))
		}
	}
	return all, errors.Join(errTriage, err)
}

func (s *Store) dropReleasedLocked() (err error) {
	s.releasedCount, err = s.cfg.Log.Released(s.releasedCount, func(isHeld func(uint64) bool) {
		isReleased := func(e storedEntry) bool { return !isHeld(e.act.Place) }
		for c, r := range s.records {
			if slices.ContainsFunc(r.stored, isReleased) {
				s.updateLocked(c, func(r *record) { r.stored = slices.DeleteFunc(r.stored, isReleased) })
			}
		}
	})
	return err
}

func (s *Store) readLogLocked() (err error) {
	isNote := func(topic string) bool { return topic == reasonTopic || topic == departureTopic }
	isOrderTopic := func(topic string) bool { return topic == siteTopic || topic == subtreeTopic || isNote(topic) }
	s.logPosition, err = s.cfg.Log.Follow(s.logPosition, isOrderTopic, func(act actlog.Act) {
		if isNote(act.Case.Topic) {
			s.readNoteLocked(act)
		} else if e, ok := decodeEntry(act); ok {
			act.Body = nil
			s.updateLocked(act.Case, func(r *record) { r.stored = append(r.stored, storedEntry{e, act}) })
		}
	})
	return err
}

// updateLocked changes the record of an order. The next ReadIndex derives the order again.
func (s *Store) updateLocked(c actlog.Case, change func(*record)) {
	r := cmp.Or(s.records[c], &record{})
	change(r)
	if s.stale == nil {
		s.stale = map[actlog.Case]*record{}
	}
	s.records[c], s.stale[c] = r, r
}

// NewID returns the ID for a new order.
func NewID() string { return strings.ToLower(rand.Text()[:idLength]) }

// ErrTooManyChanges means that an order can only be lifted as a whole.
var ErrTooManyChanges = errors.New("the order has been extended too often: give a new one")

// Commit stores one change to each of the orders in one step, and returns the changed orders. A new order needs its ID,
// Terms, Site and Subtree. A change without an end takes that of each order.
func (s *Store) Commit(ctx context.Context, change Change, list ...*Order) ([]*Order, error) {
	change.By.Site = s.cfg.Site
	change.At = time.Now().UTC()
	if s.cfg.Mask != nil {
		change.Reason = s.cfg.Mask(change.Reason)
	}
	changes := make([]pendingChange, len(list))
	for i, o := range list {
		if (change.Verb == Extend || change.Verb == Remove) && !o.CanBeExtended() {
			return nil, ErrTooManyChanges
		}
		changes[i] = pendingChange{o, change}
		if change.Verb.isLift() || change.Until.IsZero() {
			changes[i].change.Until = o.Until
		}
	}
	if err := s.appendChanges(ctx, describeForAudit(change, list), changes); err != nil {
		return nil, err
	}
	var errUndo error
	for _, o := range list {
		if change.Verb == Lift && o.Group != "" {
			errUndo = cmp.Or(errUndo, s.cfg.Triage().UndoOrder(ctx, o, change))
		}
	}
	if errUndo != nil {
		return nil, fmt.Errorf("the order is lifted, but its alert still shows it: %w", errUndo)
	}
	return s.readAgain(list)
}

// readAgain returns the present form of each order.
func (s *Store) readAgain(list []*Order) ([]*Order, error) {
	if _, err := s.List(); err != nil {
		return nil, err
	}
	changed := make([]*Order, len(list))
	s.mu.Lock()
	defer s.mu.Unlock()
	for i, o := range list {
		changed[i] = o
		if r := s.records[o.asCase()]; r != nil {
			changed[i] = r.order
		}
	}
	return changed, nil
}

type pendingChange struct {
	order  *Order
	change Change
}

func (s *Store) appendChanges(ctx context.Context, auditLabel string, changes []pendingChange) error {
	if len(changes) == 0 {
		return nil
	}
	var drafts []actlog.Draft
	for _, c := range changes {
		if c.change.Verb == Exclude && c.change.Reason != "" {
			reason := note{Order: c.order.asCase(), Change: c.change}
			draft, err := reason.asDraft(reasonTopic)
			if err != nil {
				return err
			}
			drafts = append(drafts, draft)
			c.change.Reason = ""
		}
		body, err := json.Marshal(entry{c.order.Terms, c.change})
		if err != nil {
			return fmt.Errorf("write an act: %w", err)
		}
		// Changes commute, so they need no lock. An order on an alert group has its act already, and must be kept.
		usesReserve := c.change.Verb.isLift() || c.change.Verb == Give && c.order.Group != ""
		drafts = append(drafts, actlog.Draft{Case: c.order.asCase(), Body: body, Unjudged: true, UsesReserve: usesReserve})
	}
	if _, err := s.cfg.Log.Append(ctx, auditLabel, drafts...); err != nil {
		return err
	}
	s.cfg.WaitApplied(ctx)
	if s.cfg.OnChange != nil {
		for _, c := range changes {
			s.cfg.OnChange(ctx, c.order, c.change)
		}
	}
	return nil
}

func describeForAudit(change Change, list []*Order) string {
	targets := map[string]bool{}
	for _, o := range list[:min(len(list), maxAuditTargets)] {
		targets[fmt.Sprintf("%s:%s@%s", o.Action, cmp.Or(change.Removed, o.Label(), o.ID), cmp.Or(change.Excluded.Site, o.Site))] = true
	}
	text := strings.Join(slices.Sorted(maps.Keys(targets)), " ")
	if more := len(list) - maxAuditTargets; more > 0 {
		text += fmt.Sprint(" +", more)
	}
	switch change.Verb {
	case Give:
		return "order given: " + text
	case Extend:
		return "order extended: " + text
	}
	return "order lifted: " + text
}
