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

	"fengsui/analyze/document"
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
	}
	svc.Units = newList(svc, "unit", unitsMax, func(v *View) []*Unit { return v.Units })
	svc.Persons = newList(svc, "person", personsMax, func(v *View) []*Person { return v.Persons })
	svc.Assets = newList(svc, "asset", assetsMax, func(v *View) []*Asset { return v.Assets })
	return svc
}

// AssetCount returns the number of assets that this site has registered.
func (s *Service) AssetCount() uint64 { return s.Assets.collection.Len() }

func mapValues[T any](m map[string]T) []T {
	return slices.AppendSeq(make([]T, 0, len(m)), maps.Values(m))
}

// WatchAssets returns a channel that is closed at the next change of the site's assets.
func (s *Service) WatchAssets() <-chan struct{} { return s.Assets.collection.Watch() }

// View returns a snapshot of the site's own directory. The snapshot is cached until the change number of one of the
// three collections advances.
func (s *Service) View() (*View, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	units, unitChange, errUnits := s.Units.collection.Read()
	persons, personChange, errPersons := s.Persons.collection.Read()
	assets, assetChange, errAssets := s.Assets.collection.Read()
	if err := errors.Join(errUnits, errPersons, errAssets); err != nil {
		return nil, err
	}
	changeNumbers := [3]uint64{unitChange, personChange, assetChange}
	if s.view == nil || changeNumbers != s.viewChangeNumbers {
		s.view = (&View{Units: mapValues(units), Persons: mapValues(persons), Assets: mapValues(assets)}).index()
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

// Pointer constrains a type to be a pointer to E that implements Entry.
type Pointer[E any] interface {
	*E
	Entry
}

// List saves and removes the entries of one kind: units, persons or assets. importUndo stores the values that imports
// have replaced, so that an import can be undone.
type List[E any, P Pointer[E]] struct {
	service    *Service
	kind       string
	maxEntries int
	collection *docstore.Collection[P]
	importUndo *docstore.Collection[*undoPart]
	entriesOf  func(*View) []P
	mu         sync.Mutex // held from validating an entry until it is committed
}

// The three lists.
type (
	Units   = List[Unit, *Unit]
	Persons = List[Person, *Person]
	Assets  = List[Asset, *Asset]
)

func newList[E any, P Pointer[E]](svc *Service, kind string, maxEntries int, entriesOf func(*View) []P) *List[E, P] {
	return &List[E, P]{
		service:    svc,
		kind:       kind,
		maxEntries: maxEntries,
		entriesOf:  entriesOf,
		collection: docstore.Open[P](svc.cfg.Docs, kind+"s", maxEntries),
		importUndo: docstore.Open[*undoPart](svc.cfg.Docs, kind+" imports", undoPartsMax),
	}
}

// keyIndex maps each unique key to the ID of the entry that has it.
type keyIndex map[uniqueKey]string

func newKeyIndex[P Entry](list []P) keyIndex {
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

// Save creates or updates an entry, and returns it as stored. Units, persons and roles in it may be given by name.
func (l *List[E, P]) Save(ctx context.Context, entry E) (P, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	refs, err := l.service.loadReferences()
	if err != nil {
		return nil, err
	}
	e := P(&entry)
	head := e.Heading()
	head.ID = cmp.Or(head.ID, docstore.NewID())
	// Normalize a person's name. A name with control characters is passed to the check unchanged.
	if p, ok := Entry(e).(*Person); ok && !strings.ContainsFunc(p.Name, unicode.IsControl) {
		p.Name = document.FoldName(p.Name)
	}
	if f := refs.check(e, newKeyIndex(l.entriesOf(refs.View))); f != nil {
		return nil, f
	}
	if err := l.put(ctx, e); err != nil {
		return nil, err
	}
	return l.collection.Get(head.ID)
}

func (l *List[E, P]) put(ctx context.Context, entries ...P) error {
	object, action, changes := l.putChanges(entries)
	return l.service.cfg.Docs.Commit(ctx, object, action, changes...)
}

// putChanges returns the changes that store entries, with the object and action for the audit record.
func (l *List[E, P]) putChanges(entries []P) (object, action string, changes []docstore.Change) {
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

// Remove removes an entry to which no other refers.
func (l *List[E, P]) Remove(ctx context.Context, id string) error {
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
