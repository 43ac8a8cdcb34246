package directory

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/docstore"
)

// RecordType is the journal record type of filings. The directory lists a site's units (organisations), persons and
// assets. To file a change of the directory is to report it to the sites above, and a filing is the record that does
// so.
const RecordType = "directory"

const (
	copiesMax = 500_000 // maximum number of copied entries, over all sites below
	// siteCopiesMax is the quota of copied entries for one county; see reserveSlot.
	siteCopiesMax  = unitsMax + personsMax + assetsMax
	filingBytesMax = 16 << 10
	// fullFilingInterval is how often the whole directory is filed again. This repairs the copy at a site above that
	// was restored from a backup or has missed discarded records.
	fullFilingInterval = 7 * 24 * time.Hour
)

// emptyAttributePlaceholder is what releases up to 0.7.0 file in place of an empty asset attribute.
const emptyAttributePlaceholder = "（未填写）"

// filing is the JSON record that is sent to the sites above. It holds an entry, a removal, or the end of a round. A
// round begins by sending every entry of the directory, followed by an End record. Later changes carry the same round
// ID until the next round begins.
//
// For compatibility between releases, fields may only be added.
type filing struct {
	Round   string  `json:"round"` // random ID, new for each round
	Unit    *Unit   `json:"unit,omitempty"`
	Person  *Person `json:"person,omitempty"`
	Asset   *Asset  `json:"asset,omitempty"`
	Removed string  `json:"removed,omitempty"` // the removed entry, as kind/ID
	End     bool    `json:"end,omitempty"`     // the receiver deletes the entries that were not sent in this round
}

// entryCopy is the local copy of an entry of a site below. Its ID is site/kind/ID.
type entryCopy struct {
	docstore.Head
	Site   identity.Site `json:"site"`
	Filing filing        `json:"filing"`
}

// bookmark is a stored record of progress. There are two bookmarks, and each uses different fields.
//
// The bookmark "filed" tracks what this site has sent. It uses Changes, Parent (the site that the filings were sent
// to), Round (the ID of the current round) and Began (the start of that round).
//
// The bookmark "read" tracks the filings received from below. It uses only Position, the next journal position to read.
type bookmark struct {
	docstore.Head
	// Changes holds the last filed change number of the units, the persons and the assets, in that order. The store
	// numbers the changes of each collection consecutively.
	Changes  [3]uint64 `json:"changes"`
	Parent   string    `json:"parent,omitempty"`
	Round    string    `json:"round,omitempty"`
	Began    time.Time `json:"began,omitzero"`
	Position uint64    `json:"position,omitempty"`
}

// bookmark returns a copy of the named bookmark, or a new one: "filed" for this site's changes, "read" for the filings
// from below.
func (s *Service) bookmark(id string) (bookmark, error) {
	all, err := s.bookmarks.All()
	return *cmp.Or(all[id], &bookmark{Head: docstore.Head{ID: id}}), err
}

// File calls send with a record for each change since its last successful call. If the parent is new or
// fullFilingInterval has passed, it starts a new round and sends every entry. mask masks the name of an asset's owner.
func (s *Service) File(
	ctx context.Context,
	parent string,
	mask func(string) string,
	send func(context.Context, [][]byte) error,
) error {
	progress, err := s.bookmark("filed")
	if err != nil {
		return err
	}
	previousChanges := progress.Changes
	newRound := parent != progress.Parent || time.Since(progress.Began).Abs() > fullFilingInterval
	if newRound {
		// Start a new round, which files every entry from the first change on.
		previousChanges = [3]uint64{}
		progress.Parent = parent
		progress.Round = docstore.NewID()
		progress.Began = time.Now()
	}
	units, errUnits := s.Units.entries.collection.Since(previousChanges[0])
	persons, errPersons := s.Persons.entries.collection.Since(previousChanges[1])
	assets, errAssets := s.Assets.entries.collection.Since(previousChanges[2])
	progress.Changes = [3]uint64{units.Change, persons.Change, assets.Change}
	if err := errors.Join(errUnits, errPersons, errAssets); err != nil {
		return err
	}
	if progress.Changes == previousChanges {
		return nil // there are no changes to send
	}
	list := slices.Concat(buildFilings("unit", units, mask), buildFilings("person", persons, mask),
		buildFilings("asset", assets, mask))
	if newRound {
		list = append(list, filing{End: true})
	} else if units.Full || persons.Full || assets.Full {
		// Since sets Full if the store no longer knows all removals since the last call, so the changes would be
		// incomplete. Send nothing now, and clear the parent, so that the next call starts a new round.
		list = nil
		progress.Parent = ""
	}
	records := make([][]byte, len(list))
	for i, f := range list {
		f.Round = progress.Round
		records[i], err = json.Marshal(f)
		if err != nil {
			return fmt.Errorf("file the directory: %w", err)
		}
	}
	if err := send(ctx, records); err != nil {
		return fmt.Errorf("file the directory: %w", err)
	}
	// "directory" and "filed" are the object and the action that the audit trail shows.
	return s.cfg.Docs.Commit(ctx, "directory", "filed", s.bookmarks.Put(&progress))
}

// buildFilings converts changes to filings. It omits data that is private to the site: login accounts and account
// groups, and persons without a FiledRole, the role in which a person is reported to the sites above.
func buildFilings(kind string, d docstore.Difference, mask func(string) string) (list []filing) {
	for _, id := range d.Removed {
		list = append(list, filing{Removed: kind + "/" + id})
	}
	for _, e := range d.Put {
		switch e := e.(type) {
		case *Unit:
			e.Group = ""
			list = append(list, filing{Unit: e})
		case *Asset:
			if e.Owner != "" {
				e.Owner = cmp.Or(mask(e.Owner), "***")
			}
			list = append(list, filing{Asset: e})
		case *Person:
			e.Account = ""
			e.Logins = nil
			if e.FiledRole != "" {
				list = append(list, filing{Person: e})
			} else if e.Version > 1 {
				// An earlier version may have been filed, so the sites above must remove it.
				list = append(list, filing{Removed: kind + "/" + e.ID})
			}
		}
	}
	return list
}

// readFiling decodes a filing and returns it with its kind/ID. Another site's entries must have the same formats as
// local ones, but their references are not checked.
func readFiling(record []byte) (f filing, entryKey string, err error) {
	if len(record) > filingBytesMax {
		return f, "", fmt.Errorf("it has %d bytes", len(record))
	}
	if err := json.Unmarshal(record, &f); err != nil {
		return f, "", err
	}
	var e Entry
	switch {
	case len(f.Round) > maxValueRunes:
		return f, "", errors.New("its sync round name is too long")
	case f.End || f.Removed != "":
		return f, f.Removed, nil
	case f.Unit != nil:
		e = f.Unit
		entryKey = "unit/"
		// Only one entry is validated, so drop any others that the record holds. The case for assets need not do this,
		// because it is reached only if there is no unit and no person.
		f = filing{Round: f.Round, Unit: f.Unit}
	case f.Person != nil:
		e = f.Person
		entryKey = "person/"
		f = filing{Round: f.Round, Person: f.Person}
	case f.Asset != nil:
		e = f.Asset
		entryKey = "asset/"
		for _, detail := range f.Asset.optionalAttributes() {
			if *detail == emptyAttributePlaceholder {
				*detail = ""
			}
		}
	}
	if e == nil || !idPattern.MatchString(e.Heading().ID) {
		return f, "", errors.New("it names no entry")
	}
	// Validate each field (column) by setting it to its own value. References to other entries are not resolved. The
	// parser of a reference is therefore removed, and set gets nil for the table of references.
	for _, c := range e.columns() {
		if c.isReference {
			c.parse = nil
		}
		if invalid := c.set(nil, c.values()); invalid != nil {
			return f, "", invalid
		}
	}
	_, err = json.Marshal(f) // some times can be decoded but not encoded
	return f, entryKey + e.Heading().ID, err
}

// Journal calls show for up to limit filings, starting at position from. It passes each filing with its origin, the
// site that the upload protocol has established as its producer. It returns the next position.
type Journal func(
	ctx context.Context, from uint64, limit int, show func(origin identity.Site, record []byte),
) (next uint64, err error)

// Collect copies the filings of the sites below until none are left.
func (s *Service) Collect(ctx context.Context, read Journal) error {
	for {
		mark, err := s.bookmark("read")
		if err != nil {
			return err
		}
		batchOfCopies := &copyBatch{pending: map[string]*entryCopy{}}
		batchOfCopies.stored, err = s.copies.All()
		if err != nil {
			return err
		}
		var lastErr error
		from := max(mark.Position, 1)
		mark.Position, err = read(ctx, from, batchMax, func(origin identity.Site, record []byte) {
			if origin == s.cfg.Site {
				return
			}
			if err := batchOfCopies.addFiling(origin, record); err != nil {
				s.refusedFilings.Add(1)
				lastErr = fmt.Errorf("of %s: %w", origin, err)
			}
		})
		if err != nil || mark.Position == from {
			return err
		}
		if lastErr != nil {
			s.cfg.Logger.Warn("directory entries submitted by a site below are skipped", "last", lastErr)
		}
		// The bookmark is committed last, so that an interrupted run reads the same filings again. A commit has space
		// for batchMax entries and the bookmark.
		changes := append(batchOfCopies.changes(s.copies), s.bookmarks.Put(&mark))
		for batch := range slices.Chunk(changes, batchMax+1) {
			if err := s.cfg.Docs.Commit(ctx, "directory", "collected", batch...); err != nil {
				return err
			}
		}
	}
}

// Refused returns the number of filings from below that this node has rejected.
func (s *Service) Refused() uint64 { return s.refusedFilings.Load() }

// copyBatch accumulates filings before they are committed to the collection of copies.
type copyBatch struct {
	// stored holds the committed copies and pending the changes. A nil value in pending is a removal.
	stored, pending map[string]*entryCopy
	counts          map[identity.Site]int
}

func (c *copyBatch) addFiling(origin identity.Site, record []byte) error {
	f, entryKey, err := readFiling(record)
	id := origin.String() + "/" + entryKey
	switch {
	case err != nil:
		return err
	case f.End:
		// The round is complete, so remove the origin's entries that it did not include. First overlay the pending
		// changes on the stored copies, to get the latest state of each entry.
		all := maps.Clone(c.pending)
		for id, e := range c.stored {
			if _, newer := all[id]; !newer && e.Site == origin {
				all[id] = e
			}
		}
		for id, e := range all {
			if e != nil && e.Site == origin && e.Filing.Round != f.Round {
				c.pending[id] = nil
			}
		}
	case f.Removed != "":
		c.pending[id] = nil
	case c.stored[id] != nil:
		c.pending[id] = &entryCopy{Head: c.stored[id].Head, Site: origin, Filing: f}
	case c.reserveSlot(origin):
		c.pending[id] = &entryCopy{Head: docstore.Head{ID: id}, Site: origin, Filing: f}
	default:
		return docstore.ErrFull
	}
	return nil
}

// reserveSlot counts one entry against the quota of the origin's county, and reports whether it fits. A county shares
// its quota with all sites below it, so it cannot gain space by inventing sites.
func (c *copyBatch) reserveSlot(origin identity.Site) bool {
	// A county's code has six digits, which also begin the codes of the sites below it.
	county := func(s identity.Site) identity.Site { return s[:min(len(s), len("440106"))] }
	if c.counts == nil {
		c.counts = map[identity.Site]int{}
		for _, e := range c.stored {
			c.counts[county(e.Site)]++
		}
	}
	c.counts[county(origin)]++
	return c.counts[county(origin)] <= siteCopiesMax && len(c.stored)+len(c.pending) < copiesMax
}

func (c *copyBatch) changes(collection *docstore.Collection[*entryCopy]) (list []docstore.Change) {
	for _, id := range slices.Sorted(maps.Keys(c.pending)) {
		if e := c.pending[id]; e != nil {
			list = append(list, collection.Put(e))
		} else if old := c.stored[id]; old != nil {
			list = append(list, collection.Remove(old))
		}
	}
	return list
}

func emptyView() *View { return &View{Units: []*Unit{}, Persons: []*Person{}} }

// Views returns the directories of this site and of all below it that have filed theirs.
func (s *Service) Views() (map[identity.Site]*View, error) {
	own, err := s.View()
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	copies, changeNumber, err := s.copies.Read()
	if s.viewsBelow == nil || changeNumber != s.belowChangeNumber {
		s.viewsBelow = viewsOf(copies)
		s.belowChangeNumber = changeNumber
	}
	all := maps.Clone(s.viewsBelow)
	// Leave out the sites that are not below this one: they have moved elsewhere in the tree, or their records are only
	// relayed here.
	maps.DeleteFunc(all, func(site identity.Site, _ *View) bool { return !s.cfg.Tree.Above(s.cfg.Site, site) })
	all[s.cfg.Site] = own
	return all, err
}

func viewsOf(copies map[string]*entryCopy) map[identity.Site]*View {
	views := map[identity.Site]*View{}
	for _, e := range copies {
		if views[e.Site] == nil {
			views[e.Site] = emptyView()
		}
		switch v, f := views[e.Site], e.Filing; {
		case f.Unit != nil:
			v.Units = append(v.Units, f.Unit)
		case f.Person != nil:
			v.Persons = append(v.Persons, f.Person)
		case f.Asset != nil:
			v.Assets = append(v.Assets, f.Asset)
		}
	}
	for _, v := range views {
		v.index()
	}
	return views
}

// Below returns the directory that a site has filed, which may be empty. For this site or "", it returns the local
// directory.
func (s *Service) Below(site identity.Site) (*View, error) {
	if site == "" || site == s.cfg.Site {
		return s.View()
	}
	all, err := s.Views()
	return cmp.Or(all[site], emptyView()), err
}
