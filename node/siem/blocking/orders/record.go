package orders

import (
	"context"
	"slices"
)

// Record stores orders that are decided in a step with an audit record of its own, such as a triage act or an approval.
// Each needs its ID, Terms, Site and History. Changes that are stored already are skipped, so a call can be repeated.
func (s *Store) Record(ctx context.Context, list []Order) error {
	index, err := s.ReadIndex()
	if err != nil {
		return err
	}
	missing := map[Verb][]pendingChange{}
	for i := range list {
		for _, change := range s.listMissing(index, &list[i]) {
			missing[change.Verb] = append(missing[change.Verb], pendingChange{&list[i], change})
		}
	}
	ctx = s.cfg.DropActor(ctx)
	// Lifts come first, so that an order which was undone is never in force.
	for _, verb := range []Verb{Lift, Give} {
		for batch := range slices.Chunk(missing[verb], batchSize) {
			var changed []*Order
			for _, c := range batch {
				changed = append(changed, c.order)
			}
			if err := s.appendChanges(ctx, describeForAudit(Change{Verb: verb}, changed), batch); err != nil {
				return err
			}
		}
	}
	return nil
}

// listMissing returns the changes of an order that are this site's to store, and that the log lacks.
func (s *Store) listMissing(index *Index, o *Order) (missing []Change) {
	entries := listEntries(o)
	if len(entries) == 0 || !s.cfg.Tree.Contains(s.cfg.Site, o.Site) {
		return nil
	}
	known := &Order{Until: entries[0].Until}
	for _, stored := range index.FindByID(o.ID) {
		if stored.Site == o.Site {
			known = stored
		}
	}
	// An order whose end has passed may have been trimmed, and must not come back.
	if !known.Until.After(s.cfg.Now()) {
		return nil
	}
	// The site that gave an order also stores a lift from above, which releases before 0.6.0 left to it.
	isOwn := isSameTier(entries[0].By.Site, s.cfg.Site)
	for _, e := range entries {
		isStored := slices.ContainsFunc(known.History, func(c Change) bool { return c.Verb == e.Verb })
		mayLift := e.Verb != Lift || known.Owner == "" || known.MayBeChangedBy(s.cfg.Site)
		if !isStored && mayLift && (isOwn || isSameTier(e.By.Site, s.cfg.Site)) {
			missing = append(missing, e.Change)
		}
	}
	return missing
}

// migrate stores the orders that earlier releases have left only as triage acts.
func (s *Store) migrate(ctx context.Context) error {
	s.cfg.WaitApplied(ctx)
	list, err := s.cfg.Triage().ListOrders()
	if err != nil {
		return err
	}
	return s.Record(ctx, list)
}

// listEntries returns the valid changes in the history of an order that may not be stored.
func listEntries(o *Order) (entries []entry) {
	for _, change := range o.History {
		e := entry{o.Terms, change}
		if e.isValid(o.asCase()) {
			entries = append(entries, e)
		}
	}
	return entries
}
