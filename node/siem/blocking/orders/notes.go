package orders

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/acts/actlog"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
)

// An order's own acts reach its whole scope, and only its site and those above can add any. A note is an act about an order
// whose home is the one site that it concerns.
const (
	// reasonTopic holds the reason for an exclusion, so that it goes only to the excluded site and those above.
	reasonTopic = "order-reason"
	// departureTopic holds a lift by a site that has left the tree.
	departureTopic = "down.order-departure"
	// listTopic stands for a block list where a note names the case of its order. No act has it.
	listTopic = "list"
)

// note is the body of such an act. Its Excluded is the scope for which it holds, and begins at the act's home.
type note struct {
	Order actlog.Case `json:"order"`
	Change
	Version uint64 `json:"version,omitempty"` // of a block list

	act actlog.Act // without its body
}

// InheritedList is a version of a block list from a site above.
type InheritedList struct {
	Issuer  identity.Site
	Name    string
	Version uint64
}

func (l InheritedList) asCase() actlog.Case {
	return actlog.Case{Topic: listTopic, Home: l.Issuer, Key: l.Name}
}

func (n *note) asDraft(topic string) (actlog.Draft, error) {
	body, err := json.Marshal(n)
	if err != nil {
		err = fmt.Errorf("write an act: %w", err)
	}
	subject := actlog.Case{Topic: topic, Home: n.Excluded.Site, Key: n.Order.Key}
	return actlog.Draft{Case: subject, Body: body, Unjudged: true, UsesReserve: true}, err
}

// readNoteLocked takes in a note, unless it is damaged or speaks for another site than its home.
func (s *Store) readNoteLocked(act actlog.Act) {
	var n note
	if json.Unmarshal(act.Body, &n) != nil || n.Excluded.Site != act.Case.Home {
		return
	}
	n.By.Site = act.Origin
	if _, err := json.Marshal(n); err != nil {
		return
	}
	act.Body = nil
	n.act = act
	if s.notes == nil {
		s.notes = map[actlog.Case][]note{}
	}
	s.notes[n.Order] = append(s.notes[n.Order], n)
	if act.Case.Topic == departureTopic {
		s.departures++
	}
	if s.records[n.Order] != nil {
		s.updateLocked(n.Order, func(*record) {})
	}
}

// applyNotes completes an order that has just been derived, and leaves out of its history what does not concern this site.
func (s *Store) applyNotes(o *Order, notes []note) {
	tree, site := s.cfg.Tree, s.cfg.Site
	for _, n := range notes {
		if n.act.Case.Topic == departureTopic {
			s.applyDeparture(o, n.Change)
			continue
		}
		for i, c := range o.History {
			if c.Verb == Exclude && c.Excluded == n.Excluded && c.By.Site == n.By.Site {
				o.History[i].Reason = n.Reason
			}
		}
	}
	o.History = slices.DeleteFunc(o.History, func(c Change) bool { return c.Verb == Exclude && !c.Excluded.concerns(tree, site) })
	for i, c := range o.History {
		if c.Verb == Exclude && !tree.Contains(site, c.Excluded.Site) {
			o.History[i].Reason = "" // release 0.6.0 wrote it into the order's own act
		}
	}
}

// applyDeparture ends an order for the scope of a lift. After the site has joined again, those above see an exclusion.
func (s *Store) applyDeparture(o *Order, lift Change) {
	scope := lift.Excluded
	coversOrder := scope.Contains(s.cfg.Tree, o.Site) && (scope.Subtree || !o.Subtree)
	coversThisTree := scope.Subtree && scope.Contains(s.cfg.Tree, s.cfg.Site)
	switch {
	case !o.Lifted.IsZero():
		return
	case lift.Removed != "" && (coversOrder || coversThisTree):
		lift.Verb, lift.Excluded = Remove, Scope{}
		o.prefixes = nil
	case lift.Removed != "":
		return // the site's reports say that it lacks the address
	case coversOrder || coversThisTree:
		lift.Verb, lift.Excluded = Lift, Scope{}
		o.Lifted = lift.At
	case o.Subtree && !slices.Contains(o.Excluded, scope):
		lift.Verb = Exclude
		o.Excluded = append(o.Excluded, scope)
	default:
		return
	}
	o.History = append(o.History, lift)
	o.prefixes = o.Prefixes()
	if lift.Verb == Remove && len(o.prefixes) == 0 {
		o.Lifted = lift.At
	}
}

// concerns reports whether a site is in the scope or above it.
func (s Scope) concerns(tree *topology.Lineage, site identity.Site) bool {
	return s.Contains(tree, site) || tree.Contains(site, s.Site)
}

// ListExcludedFor returns those exclusions that concern a site.
func (o *Order) ListExcludedFor(tree *topology.Lineage, site identity.Site) []Scope {
	return slices.DeleteFunc(slices.Clone(o.Excluded), func(s Scope) bool { return !s.concerns(tree, site) })
}

// LiftInherited ends orders and block lists from above for lift.Excluded, which lies within this site's subtree. It is for a
// site that has left the tree. With lift.Removed it ends only that part of them. It returns the changed orders.
func (s *Store) LiftInherited(ctx context.Context, lift Change, list []*Order, lists []InheritedList) ([]*Order, error) {
	lift.Verb, lift.By.Site, lift.At = Lift, s.cfg.Site, time.Now().UTC()
	var notes []note
	for _, o := range list {
		lift.Until = o.Until
		notes = append(notes, note{Order: o.asCase(), Change: lift})
	}
	label := describeForAudit(lift, list)
	for _, l := range lists {
		notes = append(notes, note{Order: l.asCase(), Change: lift, Version: l.Version})
		label += fmt.Sprintf(" blocklist:%s/%s", l.Issuer, l.Name)
	}
	if len(notes) == 0 {
		return nil, nil
	}
	drafts := make([]actlog.Draft, len(notes))
	for i := range notes {
		var err error
		if drafts[i], err = notes[i].asDraft(departureTopic); err != nil {
			return nil, err
		}
	}
	if _, err := s.cfg.Log.Append(ctx, label, drafts...); err != nil {
		return nil, err
	}
	s.cfg.WaitApplied(ctx)
	return s.readAgain(list)
}

// ListLiftedParts returns what has been lifted of a block list at this site: addresses, networks, or "" for all of it.
// A later version, which comes once the site has joined again, counts in full.
func (s *Store) ListLiftedParts(l InheritedList) (parts []string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, n := range s.notes[l.asCase()] {
		if n.act.Case.Topic == departureTopic && l.Version <= n.Version && n.Excluded.Contains(s.cfg.Tree, s.cfg.Site) {
			parts = append(parts, n.Removed)
		}
	}
	return parts
}

// ListLiftedSuppressions returns the lines by which policies mirror the suppressions that have been lifted.
func (s *Store) ListLiftedSuppressions() map[string]bool {
	all, _ := s.List() // an unreadable ledger has its own check
	isLifted := map[string]bool{}
	for _, o := range all {
		if o.Action == Suppress {
			isLifted[formatSuppression(o)] = !o.Lifted.IsZero() // of two with one line, the later counts
		}
	}
	return isLifted
}

// CountDepartures returns a number that grows with each lift by a site that has left the tree.
func (s *Store) CountDepartures() (int, error) {
	_, err := s.ReadIndex()
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.departures, err
}
