package threatintel

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"sync"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/guard"
	"fengsui/node/feature/threatintel/client"
	"fengsui/node/feature/threatintel/reputation"
	"fengsui/node/storage/docstore"
)

const (
	sourcesMax = 200
	trustUsual = 90
	hoursUsual = 6
)

// Kinds of sources, beside the services of package cloud.
const (
	KindFile     = "file"        // people import it
	KindURL      = "url"         // one file that lists all there is
	KindTAXII    = "taxii"       // a collection
	KindMISP     = "misp-feed"   // a manifest and its events
	KindWarnings = "warninglist" // imported, or at a URL
	KindOwn      = "own"         // names and networks that are never indicators
)

// Source is where intelligence comes from.
type Source struct {
	Name    string   `json:"name" maxLength:"48"`
	Kind    string   `json:"kind,omitempty" enum:",file,url,taxii,misp-feed,warninglist,own,threatbook,virustotal,hand"`
	Trust   int      `json:"trust,omitempty" minimum:"0" maximum:"100" doc:"how often it is right, of 100; none: 90"`
	Private bool     `json:"private,omitempty" doc:"neither sent down nor served by TAXII"`
	Hours   int      `json:"hours,omitempty" minimum:"0" maximum:"23" doc:"between two pulls; none: 6"`
	Own     []string `json:"own,omitempty" maxItems:"2000"`
	client.Endpoint
}

func (s *Source) isCloud() bool { return reputation.Home(s.Kind) != "" }

func (s *Source) pulled() bool { return s.URL != "" && !s.isCloud() }

type sourceCard struct {
	docstore.Head
	Source
	Since   time.Time  `json:"since"` // it is there
	Heard   time.Time  `json:"heard,omitzero"`
	Tried   time.Time  `json:"tried,omitzero"`
	Alarmed time.Time  `json:"alarmed,omitzero"`
	Error   string     `json:"error,omitempty"`
	Cursor  string     `json:"cursor,omitempty"` // how far the feed was read
	More    bool       `json:"more,omitempty"`   // … and that this was not its end
	Events  mispEvents `json:"events,omitzero"`  // which of a MISP feed were read; void without a cursor
	Parts   []part     `json:"parts,omitempty"`
	Before  []part     `json:"before,omitempty"` // the last update that changed anything
	Last    *Update    `json:"last,omitempty"`
	Shared  bool       `json:"shared,omitempty"` // with the sites above
}

var sourceName = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^[\pL\pN][\pL\pN._-]{0,47}$`) }) // a megabyte, which an agent must not pay

// card returns a copy of a source's document, or a new one without a kind.
func (l *Service) card(name string) (sourceCard, error) {
	if !sourceName().MatchString(name) || len(name) > 96 || name == claim.ManualSource {
		return sourceCard{}, docstore.Invalidf("a source cannot be called %.60q: take up to 48 letters, digits, dots and dashes, and not %q", name, claim.ManualSource)
	}
	all, err := l.sources.All()
	return *cmp.Or(all[name], &sourceCard{Head: docstore.Head{ID: name}, Source: Source{Name: name, Trust: trustUsual}, Since: time.Now()}), err
}

// SetSource enters a source, or changes one; without a URL its endpoint stays. A secret is never sent to another place than the one that it was given for.
// Only the operator may point a source at the node's own machine.
func (l *Service) SetSource(ctx context.Context, s Source, operator bool) error {
	if s.Local && !operator {
		return docstore.Invalidf("only the node's operator may point a source at the node's own machine")
	}
	return docstore.Retry(func() error {
		c, err := l.card(s.Name)
		if err != nil {
			return err
		}
		s := s
		s.Kind, s.Trust, s.Hours = cmp.Or(s.Kind, c.Kind), cmp.Or(s.Trust, c.Trust), cmp.Or(s.Hours, c.Hours, hoursUsual)
		if s.URL == "" && c.URL != "" {
			c.Secret = cmp.Or(s.Secret, c.Secret)
			s.Endpoint = c.Endpoint
		}
		if s.URL = cmp.Or(s.URL, reputation.Home(s.Kind)); s.URL != c.URL {
			c.Cursor = ""
		}
		if c.Kind != "" && c.Kind != s.Kind {
			return docstore.Invalidf("%s is of the kind %s: remove it first", s.Name, c.Kind)
		}
		if err := s.check(); err != nil {
			return docstore.Invalidf("%v", err)
		}
		c.Source, c.Tried = s, time.Time{}
		return l.commit(ctx, "intelligence source "+s.Name, fmt.Sprintf("set: %s, trust %d", s.Kind, s.Trust), l.sources.Put(&c))
	})
}

func (s *Source) check() error {
	for _, value := range s.Own {
		if err := new(guard.Guard).Own(value); err != nil {
			return err
		}
	}
	switch {
	case (s.Kind == KindOwn) != (len(s.Own) > 0):
		return fmt.Errorf("a source of the kind %s has names and networks, and no other has", KindOwn)
	case s.URL == "" && slices.Contains([]string{KindFile, KindWarnings, KindOwn}, s.Kind):
		return nil
	case s.isCloud() || slices.Contains([]string{KindURL, KindTAXII, KindMISP, KindWarnings}, s.Kind):
		return s.Check()
	}
	return fmt.Errorf("the kind is %q: want url, taxii, misp-feed, warninglist, threatbook or virustotal; without a URL also file or own", s.Kind)
}

// RemoveSource forgets a source with all that it has said.
func (l *Service) RemoveSource(ctx context.Context, name string) error {
	c, err := l.sources.Get(name)
	if err != nil {
		return err
	}
	return l.commit(ctx, "intelligence source "+name, "removed", l.sources.Remove(c))
}

// Undo takes back the last update of a source. A second Undo brings it again.
func (l *Service) Undo(ctx context.Context, name string) error {
	old, err := l.sources.Get(name)
	if err != nil {
		return err
	}
	c := *old
	c.Parts, c.Before, c.Last = c.Before, c.Parts, nil
	return l.commit(ctx, "intelligence source "+name, "last update taken back", l.sources.Put(&c))
}

// SourceState is a source without its secrets, and how it fares.
type SourceState struct {
	Source
	Site   string    `json:"site"`
	Mine   bool      `json:"mine,omitempty" doc:"of this site"`
	Claims int       `json:"claims" doc:"that have not expired"`
	Parts  int       `json:"parts"`
	Bytes  int64     `json:"bytes"`
	Heard  time.Time `json:"heard,omitzero" doc:"its last update"`
	Silent bool      `json:"silent,omitempty" doc:"a feed for 24 hours, a file for a month"`
	Error  string    `json:"error,omitempty"`
	Last   *Update   `json:"last,omitempty"`
	Shared bool      `json:"shared,omitempty" doc:"its indicators are reported to the sites above"`
}

// Sources lists those of this site, then those from above.
func (l *Service) Sources() ([]SourceState, error) {
	cards, err := l.sources.All()
	v, list := l.view.Load(), []SourceState{}
	for _, s := range v.sources {
		c := &sourceCard{Source: Source{Name: s.Name, Kind: s.Kind, Trust: s.Trust, Own: s.Own}, Heard: s.Heard, Since: time.Now()}
		if s.site == l.cfg.Site {
			c = cmp.Or(cards[s.Name], c)
		}
		state := SourceState{
			Source: c.Source, Site: s.site.String(), Mine: s.site == l.cfg.Site, Claims: l.count(v).bySource[s.id()], Parts: len(s.wanted),
			Heard: cmp.Or(c.Heard, s.newest()), Silent: c.silent(l.cfg.Docs.Clock), Error: cmp.Or(s.fault, c.Error), Last: c.Last, Shared: c.Shared && !c.Private,
		}
		state.Endpoint = c.Shown()
		for _, p := range s.wanted {
			state.Bytes += p.Ref.Size
		}
		list = append(list, state)
	}
	return list, err
}
