package sharing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/threat"
	"fengsui/gmcrypto"
	"fengsui/node/feature/threatintel"
	"fengsui/node/infra/paging"
	"fengsui/node/storage/docstore"
)

const (
	outboxMax     = 20_000
	outboxReserve = 1000 // the part of outboxMax that only withdrawals may fill
	inactiveMax   = 5000 // expired and automatically withdrawn items that a site remembers
	// resendInterval is how often the whole outbox is sent again, to replace records that a full or damaged archive
	// lost in transit.
	resendInterval = 30 * claim.Day
)

// outgoing is an item in this site's outbox, the collection of intelligence that it shares with the sites above. An
// item is either an indicator, or a lesson (the write-up of a closed incident). It is live until it is withdrawn or
// expires.
type outgoing struct {
	docstore.Head
	Item   item      `json:"item"`
	Since  time.Time `json:"since"`            // when it was first shared
	ByUser bool      `json:"person,omitempty"` // a user shared or withdrew it, so no automatic step may undo that
}

// outboxEdit is a set of pending changes to the outbox.
type outboxEdit struct {
	s               *Service
	now             time.Time
	stored, pending map[string]*outgoing
	// liveCounts counts the live items under two sorts of key: the ID prefix of their kind, and their basis. The basis
	// is the origin of an item, such as a manual entry, an import or an alert.
	liveCounts map[string]int
}

func (s *Service) beginEdit() (*outboxEdit, error) {
	stored, err := s.outbox.All()
	e := &outboxEdit{
		s:          s,
		now:        s.cfg.Docs.Clock.Now().UTC(),
		stored:     stored,
		pending:    map[string]*outgoing{},
		liveCounts: map[string]int{},
	}
	for _, o := range stored {
		e.adjustLiveCounts(o, 1)
	}
	return e, err
}

// adjustLiveCounts adds n to the counts that include o, if o is live. The first character of an ID identifies its kind.
func (e *outboxEdit) adjustLiveCounts(o *outgoing, n int) {
	if o.Item.isLive(e.now) {
		e.liveCounts[o.ID[:1]] += n
		e.liveCounts[o.Item.Evidence.Basis] += n
	}
}

// get returns the current version of an item, or an empty item if there is none.
func (e *outboxEdit) get(id string) *outgoing {
	return cmp.Or(e.pending[id], e.stored[id], &outgoing{Head: docstore.Head{ID: id}})
}

// set queues o as the next version of old. Versions are timestamps, and always increase.
func (e *outboxEdit) set(old *outgoing, o outgoing) {
	o.Head = old.Head
	o.Item.ID = old.ID
	o.Item.Version = max(e.now.UnixNano(), old.Item.Version+1)
	e.pending[o.ID] = &o
	e.adjustLiveCounts(old, -1)
	e.adjustLiveCounts(&o, 1)
}

// put masks the personal data and secrets in an item, and stores the item as its next version, unless nothing has
// changed.
func (e *outboxEdit) put(k kind, o outgoing) error {
	old := e.get(k.id(o.Item.key()))
	o.Item.ID = old.ID
	// Keep the old version, so that an unchanged item compares equal below; e.set assigns the new one. Item.check
	// requires a version of at least 1.
	o.Item.Version = max(old.Item.Version, 1)
	if c := o.Item.Indicator; c != nil && c.Kind == threat.URL && e.s.cfg.Mask(c.Value) != c.Value {
		return docstore.Invalidf("the URL holds personal data or a secret, and stays at this site")
	}
	o.Item.rewriteTexts(e.s.cfg.Mask)
	if err := o.Item.check(k, e.s.cfg.Site); err != nil {
		return docstore.Invalidf("%v", err)
	}
	if !old.Item.isLive(e.now) && e.liveCounts[k.idPrefix] >= k.maxOwn {
		return fmt.Errorf("%w: a site shares at most %d of these; withdraw some", docstore.ErrFull, k.maxOwn)
	}
	if e.stored[old.ID] == nil && len(e.stored)+len(e.pending) >= outboxMax-outboxReserve {
		return fmt.Errorf("%w: a site keeps at most %d shared and withdrawn items", docstore.ErrFull, outboxMax-outboxReserve)
	}
	if o.ByUser != old.ByUser || !sameJSON(o.Item, old.Item) {
		e.set(old, o)
	}
	return nil
}

func (e *outboxEdit) withdraw(id string, byUser bool) {
	e.set(e.get(id), outgoing{Item: item{Withdrawn: true}, ByUser: byUser})
}

func (e *outboxEdit) changes() (list []docstore.Change) {
	for _, id := range slices.Sorted(maps.Keys(e.pending)) {
		list = append(list, e.s.outbox.Put(e.pending[id]))
	}
	return list
}

// gatherMarked synchronizes the outbox with the indicators that are marked for sharing in the intelligence store.
func (l *leader) gatherMarked(ctx context.Context) error {
	_, latestChange, err := l.outbox.Read()
	if err != nil {
		return err
	}
	// Run only if the outbox or the intelligence store has changed, or if a new hour has begun. expiryCheckTick counts
	// minutes, so the third value changes hourly.
	return l.runIfChanged("marked", [...]any{latestChange, l.cfg.Intel.Changed(), expiryCheckTick() / 60},
		func() error {
			// Writers change the intelligence store before the outbox. Reading in the opposite order ensures that the
			// marks are no older than the outbox.
			e, err := l.beginEdit()
			marked, unreadableSources, readErr := l.cfg.Intel.Marked()
			if err = errors.Join(err, readErr); err != nil {
				return err
			}
			marked = marked[:min(len(marked), threatintel.MarkedMax)]
			e.withdrawUnmarked(marked, unreadableSources)
			for _, m := range marked {
				// A manual entry is always stored. An imported one does not override what a user has shared or
				// withdrawn.
				if o := outgoingOf(m); m.Source == claim.ManualSource || !e.get(indicatorKind.id(m.Key())).ByUser {
					_ = e.put(indicatorKind, o) // ignored: Service.Shared reports the indicator in LeftOut
				}
			}
			return l.commit(ctx, "shared intelligence", "updated", append(e.pruneInactive(), e.changes()...))
		})
}

// outgoingOf returns the outbox item for a marked indicator. m.Seen is when its source last asserted it, and m.Since is
// when a manual entry was marked.
func outgoingOf(m threatintel.Marked) outgoing {
	evidence := threatintel.Evidence{Basis: BasisImport, Source: m.Source, First: m.Seen, Last: m.Seen}
	if m.Source == claim.ManualSource {
		evidence = threatintel.Evidence{Basis: BasisManual, First: m.Seen, Last: m.Since}
	}
	return outgoing{Item: item{Indicator: &m.Claim, Evidence: evidence}, Since: evidence.Last}
}

// withdrawUnmarked withdraws the indicators that are no longer marked for sharing. A manual or imported indicator is
// withdrawn for that reason alone. An indicator with any other basis is withdrawn only if it has also become private,
// or if sharing its value is forbidden. A value is private if it is TLP:RED here, or is listed by a private source.
func (e *outboxEdit) withdrawUnmarked(marked []threatintel.Marked, unreadableSources []string) {
	markedKeys := map[string]bool{}
	for _, m := range marked {
		markedKeys[m.Key()] = true
	}
	// forbiddenReason returns the reason why a value must not be shared, or "" if it may be.
	forbiddenReason := e.s.cfg.Intel.GuardFunc()
	for id, o := range e.stored {
		c := o.Item.Indicator
		basis := o.Item.Evidence.Basis
		switch {
		case c == nil || !o.Item.isLive(e.now) || markedKeys[c.Key()]:
			continue // a lesson, already inactive, or still marked
		// Keep the indicator. Its source could not be read, so it may still be marked.
		case basis == BasisImport && slices.Contains(unreadableSources, o.Item.Evidence.Source):
		case basis == BasisManual || basis == BasisImport || e.s.cfg.Intel.IsPrivate(c.Key()) ||
			forbiddenReason(c) != "":
			// This withdrawal is automatic, not by a user.
			e.withdraw(id, false)
		}
	}
}

// pruneInactive returns the changes that remove the oldest withdrawn or expired items beyond inactiveMax. A user's
// withdrawal stays, or the next import or finding would share its item again.
func (e *outboxEdit) pruneInactive() (list []docstore.Change) {
	if len(e.stored) <= inactiveMax {
		return nil
	}
	inactive := slices.DeleteFunc(slices.Collect(maps.Values(e.stored)), func(o *outgoing) bool {
		return o.Item.isLive(e.now) || e.pending[o.ID] != nil || o.ByUser && o.Item.Withdrawn
	})
	slices.SortFunc(inactive, func(a, b *outgoing) int { return cmp.Compare(a.Item.Version, b.Item.Version) })
	for _, o := range inactive[:max(0, len(inactive)-inactiveMax)] {
		list = append(list, e.s.outbox.Remove(o))
	}
	return list
}

// send appends the outbox's changes to the ledger, which delivers them to the sites above. The outbox numbers its
// changes from 1, and a stored bookmark records the number of the last change sent. The whole outbox is sent again
// after the parent or this site's key has changed, and after resendInterval.
func (l *leader) send(ctx context.Context) error {
	progress, err := l.bookmark("sent")
	_, latestChange, readErr := l.outbox.Read()
	if err = errors.Join(err, readErr); err != nil || latestChange == 0 {
		return err
	}
	parent := l.cfg.Parent()
	if parent == "" {
		return nil
	}
	// route identifies the current parent and this site's certificate chain, so that a change of either is noticed.
	route := fmt.Sprintf("%s %.8x", parent, gmcrypto.SM3(l.cfg.Signer.Chain()...))
	if route != progress.Route || time.Since(progress.LastFullSend).Abs() > resendInterval {
		progress.Position = 0
		progress.Route = route
		progress.LastFullSend = time.Now()
	}
	if latestChange == progress.Position {
		return nil
	}
	diff, err := l.outbox.Since(progress.Position)
	if err != nil {
		return err
	}
	for _, k := range []kind{indicatorKind, lessonKind} {
		var withdrawn, live []item // withdrawals go first, because they free quota at the sites above
		for _, doc := range diff.Put {
			o := doc.(*outgoing)
			if k.ownsID(o.ID) && o.Item.Withdrawn {
				withdrawn = append(withdrawn, o.Item)
			} else if k.ownsID(o.ID) {
				live = append(live, o.Item)
			}
		}
		records, err := pack(l.cfg.Site, l.cfg.Signer, append(withdrawn, live...))
		if err == nil && len(records) > 0 {
			err = l.cfg.Ledger.Append(ctx, k.class, records)
		}
		if err != nil {
			return fmt.Errorf("send shared intelligence: %w", err)
		}
	}
	progress.Position = diff.Change
	return l.cfg.Docs.Commit(ctx, "shared intelligence", "sent", l.bookmarks.Put(&progress))
}

// Share marks a manually added entry for sharing with the sites above, and returns its key.
func (s *Service) Share(ctx context.Context, value string) (string, error) {
	c, err := threatintel.ParseValue(value)
	if err != nil {
		return "", docstore.Invalidf("%v", err)
	}
	if err = s.cfg.Intel.Mark(ctx, c.Key(), true); errors.Is(err, docstore.ErrUnknown) {
		err = fmt.Errorf("%w; add it with --share", err)
	}
	return c.Key(), err
}

// Unshare withdraws an indicator from the sites above, and returns its key. Later imports and automatic findings do not
// share the indicator again.
func (s *Service) Unshare(ctx context.Context, value string) (string, error) {
	c, err := threatintel.ParseValue(value)
	if err != nil {
		return "", docstore.Invalidf("%v", err)
	}
	err = s.cfg.Intel.Mark(ctx, c.Key(), false)
	if err != nil && !errors.Is(err, docstore.ErrUnknown) {
		return "", err
	}
	// If the intelligence store has the entry, record the withdrawal even if it has not reached the outbox yet.
	isInStore := err == nil
	return c.Key(), s.withdraw(ctx, indicatorKind, c.Key(), "indicator", isInStore)
}

// withdraw withdraws an item on behalf of a user. With force, it does so even if the outbox does not have the item.
// noun names the kind of item in the description of the commit.
func (s *Service) withdraw(ctx context.Context, k kind, key, noun string, force bool) error {
	return docstore.Retry(func() error {
		e, err := s.beginEdit()
		if err != nil {
			return err
		}
		if !force && !e.get(k.id(key)).Item.isLive(e.now) {
			return fmt.Errorf("%w: this site does not share %.200s", docstore.ErrUnknown, key)
		}
		e.withdraw(k.id(key), true /* byUser */)
		return s.commit(ctx, fmt.Sprintf("%s %.200s", noun, key), "withdrawn from the sites above", e.changes())
	})
}

// SharedIndicator is an indicator that this site reports to the sites above.
type SharedIndicator struct {
	Key string `json:"key"`
	claim.Claim
	Evidence threatintel.Evidence `json:"evidence"`
}

// SharedPage is a page of shared indicators, newest first.
type SharedPage struct {
	Rows  []SharedIndicator `json:"rows"`
	Total int               `json:"total"`
	// Parent is empty if the site has no parent. The indicators are then sent once it has one.
	Parent string `json:"parent,omitempty" doc:"none: they are sent when the site has one"`
	// LeftOut is a lower bound on the number of indicators that are marked for sharing but not shared. Such an
	// indicator is over the limit, is a URL with personal data, or has not been processed yet.
	LeftOut int `json:"left_out,omitempty" doc:"at least so many are marked and not shared: over the limit, a URL with personal data, or not processed yet"`
}

// Shared lists the indicators that this site shares, in the form in which they are sent.
func (s *Service) Shared(f CandidateFilter) (SharedPage, error) {
	e, err := s.beginEdit()
	marked, _, readErr := s.cfg.Intel.Marked()
	p := SharedPage{Rows: []SharedIndicator{}, Parent: s.cfg.Parent()}
	for _, m := range marked {
		if o := e.get(indicatorKind.id(m.Key())); !o.Item.isLive(e.now) && !o.ByUser {
			p.LeftOut++
		}
	}
	for _, o := range e.stored {
		if c := o.Item.Indicator; c != nil && o.Item.isLive(e.now) &&
			matches(f.Text, c.Key(), c.Name, c.Family, c.Description) {
			p.Rows = append(p.Rows, SharedIndicator{c.Key(), *c, o.Item.Evidence})
		}
	}
	slices.SortFunc(p.Rows, func(a, b SharedIndicator) int {
		return cmp.Or(b.Evidence.Last.Compare(a.Evidence.Last), cmp.Compare(a.Key, b.Key))
	})
	p.Rows, p.Total = paging.Slice(p.Rows, f.Skip, cmp.Or(f.Limit, paging.DefaultLimit))
	return p, errors.Join(err, readErr)
}
