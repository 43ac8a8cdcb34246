package directory

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"unicode"

	"fengsui/analyze/document/usertext"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/plan"
	"fengsui/node/storage/docstore"
)

// Bounds of one site's directory.
const (
	unitsMax   = 5_000
	personsMax = 20_000
	assetsMax  = 50_000
	depthMax   = 8 // nesting depth of units
)

// Config holds the dependencies of a Service.
type Config struct {
	Site     identity.Site
	Tree     *topology.Lineage // nil derives the hierarchy from site codes
	Docs     *docstore.Store
	Plan     func() (*plan.Plan, error) // returns the emergency plan in force, which defines the roles
	Accounts func() ([]string, error)   // returns the account names
	Logger   *slog.Logger
}

// Service manages a site's directory of units (organisations), persons and assets. It also keeps read-only copies of
// the entries that the sites below have filed, that is, reported to this site.
type Service struct {
	Units   *Units
	Persons *Persons
	Assets  *Assets

	cfg            Config
	copies         *docstore.Collection[*entryCopy] // the entries that the sites below have filed
	bookmarks      *docstore.Collection[*bookmark]
	claims         *docstore.Collection[*claimHistory]
	refusedFilings atomic.Uint64

	mu                sync.Mutex
	view              *View                   // cached snapshot of this site's own entries
	viewChangeNumbers [3]uint64               // change numbers (versions) of the units, persons and assets in view
	viewsBelow        map[identity.Site]*View // cached snapshots of copies, one for each site
	belowChangeNumber uint64                  // change number of copies when viewsBelow was built
}

// New returns a Service. Data is loaded on first use.
//
// A bookmark is a stored position. There are two of them. One records up to which change this site has filed its
// entries with its parent. The other records how far this site has read the filings from below.
func New(cfg Config) *Service {
	svc := &Service{
		cfg:       cfg,
		copies:    docstore.Open[*entryCopy](cfg.Docs, "filed entries", copiesMax),
		bookmarks: docstore.Open[*bookmark](cfg.Docs, "bookmarks", 2),
		claims:    docstore.Open[*claimHistory](cfg.Docs, "owners of addresses", claimsMax),
	}
	svc.Units = &Units{newEntryList(svc, "unit", unitsMax, func() Entry { return &Unit{} })}
	svc.Persons = &Persons{newEntryList(svc, "person", personsMax, func() Entry { return &Person{} })}
	svc.Assets = &Assets{newEntryList(svc, "asset", assetsMax, func() Entry { return &Asset{} })}
	return svc
}

// AssetCount returns the number of assets that this site has registered.
func (s *Service) AssetCount() uint64 { return s.Assets.entries.collection.Len() }

func mapValues[T any](m map[string]T) []T {
	return slices.AppendSeq(make([]T, 0, len(m)), maps.Values(m))
}

// WatchAssets returns a channel that is closed at the next change of the site's assets.
func (s *Service) WatchAssets() <-chan struct{} { return s.Assets.entries.collection.Watch() }

// View returns a snapshot of the site's own directory. The snapshot is cached until the change number of one of the
// three collections advances.
func (s *Service) View() (*View, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	units, unitChange, errUnits := s.Units.entries.collection.Read()
	persons, personChange, errPersons := s.Persons.entries.collection.Read()
	assets, assetChange, errAssets := s.Assets.entries.collection.Read()
	if err := errors.Join(errUnits, errPersons, errAssets); err != nil {
		return nil, err
	}
	changeNumbers := [3]uint64{unitChange, personChange, assetChange}
	if s.view == nil || changeNumbers != s.viewChangeNumbers {
		view := &View{Units: valuesAs[*Unit](units), Persons: valuesAs[*Person](persons), Assets: valuesAs[*Asset](assets)}
		s.view = view.index()
		s.viewChangeNumbers = changeNumbers
	}
	return s.view, nil
}

// loadReferences returns everything that entries may refer to. Its View is a copy to which the caller may add entries.
func (s *Service) loadReferences() (*references, error) {
	v, err := s.View()
	if err != nil {
		return nil, err
	}
	refs := &references{View: new(*v), unitNames: make(map[string]string, len(v.Units))}
	for _, u := range v.Units {
		refs.addUnitName(u)
	}
	refs.units = maps.Clone(v.units)
	refs.persons = maps.Clone(v.persons)
	refs.plan, err = s.cfg.Plan()
	if err == nil {
		refs.accounts, err = s.cfg.Accounts()
	}
	return refs, err
}

// entryList implements [List]. importUndo stores the values that imports have replaced, so that an import can be undone.
type entryList struct {
	service    *Service
	kind       string
	newEntry   func() Entry // returns an empty entry of this kind
	maxEntries int
	collection *docstore.Collection[Entry]
	importUndo *docstore.Collection[*undoPart]
	mu         sync.Mutex // held from validating an entry until it is committed
}

func newEntryList(svc *Service, kind string, maxEntries int, newEntry func() Entry) *entryList {
	return &entryList{
		service:    svc,
		kind:       kind,
		newEntry:   newEntry,
		maxEntries: maxEntries,
		collection: docstore.OpenFunc(svc.cfg.Docs, kind+"s", maxEntries, newEntry),
		importUndo: docstore.Open[*undoPart](svc.cfg.Docs, kind+" imports", undoPartsMax),
	}
}

// entriesOf returns the entries of the list's kind in v, as a new slice.
func (l *entryList) entriesOf(v *View) []Entry {
	switch l.newEntry().(type) {
	case *Unit:
		return asEntries(v.Units)
	case *Person:
		return asEntries(v.Persons)
	}
	return asEntries(v.Assets)
}

func asEntries[P Entry](list []P) []Entry {
	entries := make([]Entry, len(list))
	for i, e := range list {
		entries[i] = e
	}
	return entries
}

// valuesAs returns the values of entries, which must all have the type P.
func valuesAs[P Entry](entries map[string]Entry) []P {
	list := make([]P, 0, len(entries))
	for _, e := range entries {
		list = append(list, e.(P))
	}
	return list
}

// keyIndex maps each unique key to the ID of the entry that has it.
type keyIndex map[uniqueKey]string

func newKeyIndex(list []Entry) keyIndex {
	index := keyIndex{}
	for _, e := range list {
		index.add(e)
	}
	return index
}

func (i keyIndex) add(e Entry) {
	for _, k := range e.keys() {
		if k.value != "" {
			i[k] = e.Heading().ID
		}
	}
}

// check validates an entry, and converts its values to their stored form. taken holds the unique keys of the existing
// entries. If the entry is invalid or conflicts with others, check returns a Fault. The arguments of faultf are the
// column, its value, an error code and the message.
func (r *references) check(e Entry, taken keyIndex) *Fault {
	id := e.Heading().ID
	if !idPattern.MatchString(id) {
		return faultf("id", id, "malformed", "want up to 32 letters, digits and hyphens")
	}
	if f := checkMissing(e); f != nil {
		return f
	}
	// A column is a field of the entry. Setting it to its own values validates them, and converts names to IDs.
	for _, c := range e.columns() {
		if f := c.set(r, c.values()); f != nil {
			return f
		}
	}
	for _, key := range e.keys() {
		if other, ok := taken[key]; ok && other != id {
			return faultf(key.column, key.value, "twice", "the entry %s has %q already", other, key.value)
		}
	}
	switch e := e.(type) {
	case *Unit:
		// Walk up the unit's ancestors, to find a cycle or excessive nesting.
		depth := 0
		for ancestor := r.Unit(e.Parent); ancestor != nil; ancestor = r.Unit(ancestor.Parent) {
			depth++
			if ancestor.ID == id || depth == depthMax {
				return faultf("parent", ancestor.Name, "circle", "the unit would lie within itself, or %d deep",
					depthMax)
			}
		}
	case *Person:
		if e.Deputy == id {
			return faultf("deputy", e.Name, "circle", "nobody is their own deputy")
		}
	case *Asset:
		e.Importance = cmp.Or(e.Importance, General)
	}
	return nil
}

// checkMissing returns one fault that names all empty required columns, if there are several. If only one is empty, it
// returns nil, and column.set later reports that column.
func checkMissing(e Entry) *Fault {
	var names []string
	for _, c := range e.columns() {
		if c.required && strings.TrimSpace(strings.Join(c.values(), "")) == "" {
			names = append(names, c.name)
		}
	}
	if len(names) < 2 {
		return nil
	}
	return faultf(names[0], "", "missing", "it must not be empty, nor must %s", strings.Join(names[1:], ", "))
}

func (l *entryList) save(ctx context.Context, e Entry) (Entry, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	refs, err := l.service.loadReferences()
	if err != nil {
		return nil, err
	}
	head := e.Heading()
	head.ID = cmp.Or(head.ID, docstore.NewID())
	// Normalize a person's name. A name with control characters is passed to the check unchanged.
	if p, ok := e.(*Person); ok && !strings.ContainsFunc(p.Name, unicode.IsControl) {
		p.Name = usertext.FoldName(p.Name)
	}
	if f := refs.check(e, newKeyIndex(l.entriesOf(refs.View))); f != nil {
		return nil, f
	}
	if err := l.put(ctx, e); err != nil {
		return nil, err
	}
	return l.collection.Get(head.ID)
}

func (l *entryList) put(ctx context.Context, entries ...Entry) error {
	object, action, changes := l.putChanges(entries)
	return l.service.cfg.Docs.Commit(ctx, object, action, changes...)
}

// putChanges returns the changes that store entries, with the object and action for the audit record.
func (l *entryList) putChanges(entries []Entry) (object, action string, changes []docstore.Change) {
	for _, e := range entries {
		changes = append(changes, l.collection.Put(e))
	}
	if len(entries) == 1 {
		return l.kind + " " + entries[0].Heading().ID, "saved" + describePrivileges(entries[0]), changes
	}
	return l.kind + "s", fmt.Sprintf("imported: %d", len(entries)), changes
}

// describePrivileges returns the audit text for the fields of an entry that grant authority.
func describePrivileges(e Entry) (text string) {
	for _, c := range e.columns() {
		value := strings.Join(c.values(), ", ")
		grantsAuthority := slices.Contains([]string{"unit", "roles", "deputy", "group"}, c.name)
		if value != "" && grantsAuthority {
			text += "; " + c.name + ": " + value
		}
	}
	return text
}

func (l *entryList) remove(ctx context.Context, id string) error {
	e, err := l.collection.Get(id)
	if err != nil {
		return err
	}
	v, err := l.service.View()
	if err != nil {
		return err
	}
	if n := v.countReferences(e); n > 0 {
		return fmt.Errorf("%w: %d other entries name this %s: change them first", docstore.ErrInvalid, n, l.kind)
	}
	return l.service.cfg.Docs.Commit(ctx, l.kind+" "+id, "removed", l.collection.Remove(e))
}

func (v *View) countReferences(e Entry) int {
	switch e := e.(type) {
	case *Unit:
		return len(v.staff[e.ID]) + len(filterSlice(v.Units, func(u *Unit) bool { return u.Parent == e.ID })) +
			len(filterSlice(v.Assets, func(a *Asset) bool { return a.Unit == e.ID }))
	case *Person:
		return len(filterSlice(v.Persons, func(p *Person) bool { return p.Deputy == e.ID }))
	}
	return 0
}
