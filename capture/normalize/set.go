package normalize

import (
	"cmp"
	"embed"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
)

// Source is the text of a pack and what errors call it.
type Source struct {
	File string
	Text []byte
}

//go:embed packs
var packs embed.FS

// tablesFile has the tables that every pack can name.
const tablesFile = "packs/tables.yaml"

// Builtin returns the packs that come with the program.
func Builtin() []Source {
	var list []Source
	names, _ := fs.Glob(packs, "packs/*.yaml") // the pattern is good, and embedded files can be read
	for _, name := range names {
		if text, err := packs.ReadFile(name); err == nil && name != tablesFile {
			list = append(list, Source{path.Base(name), text})
		}
	}
	return list
}

// Directory returns the packs of a directory: its files that end in .yaml.
func Directory(dir string) ([]Source, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("read mapping packs: %w", err)
	}
	var list []Source
	for _, e := range entries {
		if filepath.Ext(e.Name()) != ".yaml" {
			continue
		}
		name := filepath.Join(dir, e.Name())
		text, err := os.ReadFile(name)
		if err != nil {
			return nil, fmt.Errorf("read pack: %w", err)
		}
		list = append(list, Source{name, text})
	}
	return list, nil
}

// Set is a number of packs, compiled. It never changes, so any number of goroutines read lines with it.
type Set struct {
	packs         []*pack
	programs      map[string][]*pack
	markers       markerFinder
	guessingPacks []*pack
}

// Compile makes a set of packs. A later pack takes the place of an earlier one of the same name. All that is wrong is reported at once, each
// with file, line and column.
func Compile(sources []Source) (*Set, error) {
	shared, err := sharedTables()
	if err != nil {
		return nil, err
	}
	s := &Set{programs: map[string][]*pack{}}
	texts, errs := parseAll(sources)
	for _, n := range texts {
		p, err := compilePack(n, texts, shared)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		if i := slices.IndexFunc(s.packs, func(q *pack) bool { return q.name == p.name }); i >= 0 {
			s.packs[i] = p
		} else {
			s.packs = append(s.packs, p)
		}
	}
	for _, p := range s.packs {
		for _, name := range p.programs {
			s.programs[name] = append(s.programs[name], p)
		}
		for _, m := range p.markers {
			s.markers.add(m, p)
		}
		if p.guess {
			s.guessingPacks = append(s.guessingPacks, p)
		}
	}
	// Packs that know what they look for guess before those that take anything.
	slices.SortStableFunc(s.guessingPacks, func(a, b *pack) int { return cmp.Compare(a.generality(), b.generality()) })
	return s, errors.Join(errs...)
}

// CompileOverBuiltin makes a set of the packs that come with the program and more, which take the place of those of their names.
func CompileOverBuiltin(more []Source) (*Set, error) {
	if len(more) == 0 {
		return builtinSet()
	}
	return Compile(append(Builtin(), more...))
}

// builtinSet takes 40 ms to compile, and is never written.
var builtinSet = sync.OnceValues(func() (*Set, error) { return Compile(Builtin()) })

// parseAll reads the texts of packs.
func parseAll(sources []Source) (list []yamlNode, errs []error) {
	for _, source := range sources {
		n, err := parse(source.File, source.Text)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		list = append(list, n...)
	}
	return list, errs
}

// generality is 1 for a pack that has neither programs nor markers.
func (p *pack) generality() int {
	if len(p.programs)+len(p.markers) == 0 {
		return 1
	}
	return 0
}

// sharedTables compiles the tables that every pack can name, once.
var sharedTables = sync.OnceValues(func() (map[string]*table, error) {
	text, err := packs.ReadFile(tablesFile)
	if err != nil {
		return nil, err
	}
	n, err := parse(path.Base(tablesFile), text)
	if err != nil {
		return nil, err
	}
	c := &compiler{tables: map[string]*table{}}
	c.compileTables(n[0])
	return c.tables, errors.Join(c.errs...)
})

// About says by what a pack is chosen.
type About struct {
	Name     string   `json:"name"`
	Programs []string `json:"programs"` // in the header
	Markers  []string `json:"markers"`  // anywhere in the line
	Guesses  bool     `json:"guesses"`  // when no other pack reads the line
}

// About lists the packs by name.
func (s *Set) About() []About {
	list := make([]About, 0, len(s.packs))
	for _, p := range s.packs {
		list = append(list, About{p.name, p.programs, p.markers, p.guess})
	}
	slices.SortFunc(list, func(a, b About) int { return cmp.Compare(a.Name, b.Name) })
	return list
}

// Names returns the names of the packs in their order.
func (s *Set) Names() []string {
	var names []string
	for _, p := range s.packs {
		names = append(names, p.name)
	}
	slices.Sort(names)
	return names
}

// Has tells whether there is a pack of that name.
func (s *Set) Has(name string) bool { return s.packByName(name) != nil }

func (s *Set) packByName(name string) *pack {
	for _, p := range s.packs {
		if p.name == name {
			return p
		}
	}
	return nil
}

// byProgram returns the packs of a program: of postfix/smtpd those of postfix, too.
func (s *Set) byProgram(program []byte) []*pack {
	if list := s.programs[string(program)]; list != nil {
		return list
	}
	if i := strings.IndexByte(unsafeString(program), '/'); i > 0 {
		return s.programs[string(program[:i])]
	}
	return nil
}

// Packs is where a running node keeps its set: readers take up a new one between two lines.
type Packs struct{ set atomic.Pointer[Set] }

// NewPacks returns a place that holds a set. Nil stands for the built-in one, here and in Use.
func NewPacks(s *Set) *Packs {
	p := &Packs{}
	p.set.Store(s)
	return p
}

// current is the set in use. Where that is nil, it is the built-in one, which is compiled when it is first needed.
func (p *Packs) current() *Set {
	if s := p.set.Load(); s != nil {
		return s
	}
	s, err := builtinSet()
	if err != nil {
		panic(fmt.Errorf("the built-in packs: %w", err)) // they are part of the program, and tested
	}
	return s
}

// Has tells whether the set in use has a pack of that name.
func (p *Packs) Has(name string) bool { return p.current().Has(name) }

// Use puts another set in the place of the one in use.
func (p *Packs) Use(s *Set) { p.set.Store(s) }

// markerMin is the shortest marker.
const markerMin = 4

// markerFinder finds the first of many markers in a line, in one pass.
type markerFinder struct {
	buckets [1 << 12]uint8 // by four bytes: one more than the place in lists
	lists   [][]markerEntry
}

type markerEntry struct {
	text string
	pack *pack
}

func hashPrefix(prefix uint32) uint32 { return prefix * 2654435761 >> 20 }

func (f *markerFinder) add(text string, p *pack) {
	h := &f.buckets[hashPrefix(binary.LittleEndian.Uint32(unsafeBytes(text)))]
	if *h == 0 {
		if len(f.lists) == 255 { // more share a list: slower, not wrong
			*h = 255
		} else {
			f.lists = append(f.lists, nil)
			*h = uint8(len(f.lists))
		}
	}
	// The longest of those that stand at one place knows best.
	list := append(f.lists[*h-1], markerEntry{text, p})
	slices.SortStableFunc(list, func(a, b markerEntry) int { return cmp.Compare(len(b.text), len(a.text)) })
	f.lists[*h-1] = list
}

// next returns the packs whose markers stand at the first place from at on that has one, and that place; -1 when there is none.
func (f *markerFinder) next(line []byte, at int, found []*pack) ([]*pack, int) {
	found = found[:0]
	for ; at+4 <= len(line); at++ {
		h := f.buckets[hashPrefix(binary.LittleEndian.Uint32(line[at:]))]
		if h == 0 {
			continue
		}
		for _, m := range f.lists[h-1] {
			if strings.HasPrefix(unsafeString(line[at:]), m.text) {
				found = append(found, m.pack)
			}
		}
		if len(found) > 0 {
			return found, at
		}
	}
	return found, -1
}
