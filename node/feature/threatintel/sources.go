package threatintel

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/guard"
	"fengsui/internal/lazyregexp"
	"fengsui/node/feature/threatintel/client"
	"fengsui/node/feature/threatintel/reputation"
	"fengsui/node/storage/docstore"
)

const (
	sourcesMax       = 200
	defaultTrust     = 90
	defaultPullHours = 6
)

// These are the kinds of sources, besides the cloud services of package reputation.
const (
	KindFile     = "file"        // imported by users
	KindURL      = "url"         // one file with the complete list
	KindTAXII    = "taxii"       // a TAXII collection
	KindMISP     = "misp-feed"   // a MISP feed: a manifest and its events
	KindWarnings = "warninglist" // a list of known harmless values, imported or at a URL
	KindOwn      = "own"         // names and networks that are never indicators
)

// Source is the configuration of an intelligence source. A source supplies claims, which are statements about values
// such as addresses and names.
type Source struct {
	Name string `json:"name" maxLength:"48"`
	// Kind is one of the constants above, or a cloud service. The source of manual entries has the kind "hand".
	Kind string `json:"kind,omitempty" enum:",file,url,taxii,misp-feed,warninglist,own,threatbook,virustotal,hand"`
	// Trust is the source's reliability in percent. It defaults to 90.
	Trust int `json:"trust,omitempty" minimum:"0" maximum:"100" doc:"how often it is right, of 100; none: 90"`
	// Private keeps the source's claims at this site. They are neither sent to other sites nor served over TAXII.
	Private bool `json:"private,omitempty" doc:"neither sent down nor served by TAXII"`
	// PullHours is the interval between two downloads of the source, in hours. It defaults to 6.
	PullHours int `json:"hours,omitempty" format:"hours" minimum:"0" maximum:"23" doc:"between two pulls; none: 6"`
	// Own lists the site's own names and networks. Only a source of KindOwn has them.
	Own []string `json:"own,omitempty" format:"hosts" maxItems:"2000"`
	client.Endpoint
}

func (s *Source) isCloud() bool { return reputation.DefaultURL(s.Kind) != "" }

func (s *Source) isPulled() bool { return s.URL != "" && !s.isCloud() }

// sourceDoc is the stored form of a source: its configuration, the state of its downloads (pulls), and its parts. A
// part is one of the files that hold the source's claims.
type sourceDoc struct {
	docstore.Head
	Source
	CreatedAt    time.Time `json:"since"` // when the source was created
	LastUpdate   time.Time `json:"heard,omitzero"`
	LastAttempt  time.Time `json:"tried,omitzero"`
	LastAlert    time.Time `json:"alarmed,omitzero"` // last alert that the source is silent or has lost parts
	Error        string    `json:"error,omitempty"`
	Cursor       string    `json:"cursor,omitempty"` // how far the feed was read
	HasMorePages bool      `json:"more,omitempty"`   // the feed has more after Cursor
	// Events records which events of a MISP feed were read. It is ignored if Cursor is empty.
	Events        mispEvents `json:"events,omitzero"`
	Parts         []part     `json:"parts,omitempty"`
	PreviousParts []part     `json:"before,omitempty"` // Parts before the last update that changed anything
	LastResult    *Update    `json:"last,omitempty"`
	Shared        bool       `json:"shared,omitempty"` // shared with the sites above, unless Private is set

	// Statements records which STIX object or MISP attribute states which value. It is nil for a source of lists, and
	// after an older release has written the document. PreviousStatements goes with PreviousParts.
	Statements         *statementFiles `json:"statements,omitempty"`
	PreviousStatements *statementFiles `json:"statements_before,omitempty"`
}

// sourceName matches a valid name of a source.
var sourceName = lazyregexp.New(`^[\pL\pN][\pL\pN._-]{0,47}$`)

// sourceDocOrNew validates a source's name, and returns a copy of its stored document. If there is none, it returns a
// new document, whose Kind is empty.
func (svc *Service) sourceDocOrNew(name string) (sourceDoc, error) {
	const nameBytesMax = 96 // the pattern limits only the number of characters
	if !sourceName.MatchString(name) || len(name) > nameBytesMax || name == claim.ManualSource {
		return sourceDoc{}, docstore.Invalidf(
			"a source cannot be called %.60q: take up to 48 letters, digits, dots and dashes, and not %q", name,
			claim.ManualSource)
	}
	all, err := svc.sources.All()
	return *cmp.Or(all[name], &sourceDoc{
		Head:      docstore.Head{ID: name},
		Source:    Source{Name: name, Trust: defaultTrust},
		CreatedAt: time.Now(),
	}), err
}

// SetSource creates or changes a source. If s has no URL, the stored endpoint is kept, and only its secret can be
// replaced. If s has a URL, the whole endpoint is replaced, so a stored secret is never sent to a new address.
//
// operator is true for the node's operator, who alone may point a source at the node's own machine.
func (svc *Service) SetSource(ctx context.Context, s Source, operator bool) error {
	if s.Local && !operator {
		return docstore.Invalidf("only the node's operator may point a source at the node's own machine")
	}
	return docstore.Retry(func() error {
		doc, err := svc.sourceDocOrNew(s.Name)
		if err != nil {
			return err
		}
		// Work on a copy, because Retry may call this function again.
		s := s
		s.Kind = cmp.Or(s.Kind, doc.Kind)
		s.Trust = cmp.Or(s.Trust, doc.Trust)
		s.PullHours = cmp.Or(s.PullHours, doc.PullHours, defaultPullHours)
		if s.URL == "" && doc.URL != "" {
			doc.Secret = cmp.Or(s.Secret, doc.Secret)
			s.Endpoint = doc.Endpoint
		}
		s.URL = cmp.Or(s.URL, reputation.DefaultURL(s.Kind))
		if s.URL != doc.URL {
			doc.Cursor = ""
		}
		if doc.Kind != "" && doc.Kind != s.Kind {
			return docstore.Invalidf("%s is of the kind %s: remove it first", s.Name, doc.Kind)
		}
		if err := s.check(); err != nil {
			return docstore.Invalidf("%v", err)
		}
		doc.Source = s
		// Clearing LastAttempt makes the next pull due at once.
		doc.LastAttempt = time.Time{}
		return svc.commit(ctx, "intelligence source "+s.Name, fmt.Sprintf("set: %s, trust %d", s.Kind, s.Trust),
			svc.sources.Put(&doc))
	})
}

func (s *Source) check() error {
	for _, value := range s.Own {
		// The temporary Guard only checks that the value is an address, a network or a domain.
		if err := new(guard.Guard).Protect(value); err != nil {
			return err
		}
	}
	switch {
	case (s.Kind == KindOwn) != (len(s.Own) > 0):
		return fmt.Errorf("a source of the kind %s requires names and networks; other kinds cannot have them", KindOwn)
	case s.URL == "" && slices.Contains([]string{KindFile, KindWarnings, KindOwn}, s.Kind):
		return nil
	case s.isCloud() || slices.Contains([]string{KindURL, KindTAXII, KindMISP, KindWarnings}, s.Kind):
		// Check belongs to the embedded Endpoint, and validates the connection settings.
		return s.Check()
	}
	return fmt.Errorf("the kind is %q: want url, taxii, misp-feed, warninglist, threatbook or virustotal; without a URL also file or own",
		s.Kind)
}

// RemoveSource removes a source and all its claims.
func (svc *Service) RemoveSource(ctx context.Context, name string) error {
	doc, err := svc.sources.Get(name)
	if err != nil {
		return err
	}
	return svc.commit(ctx, "intelligence source "+name, "removed", svc.sources.Remove(doc))
}

// Undo reverts the last update of a source. A second Undo restores the update.
func (svc *Service) Undo(ctx context.Context, name string) error {
	old, err := svc.sources.Get(name)
	if err != nil {
		return err
	}
	doc := *old
	doc.Parts, doc.PreviousParts, doc.LastResult = doc.PreviousParts, doc.Parts, nil
	doc.Statements, doc.PreviousStatements = doc.PreviousStatements, doc.Statements
	return svc.commit(ctx, "intelligence source "+name, "last update taken back", svc.sources.Put(&doc))
}

// SourceState is a source without its secrets, and with its status.
type SourceState struct {
	Source
	Site string `json:"site"`
	// Mine is true for a source of this site, and false for one of a site above.
	Mine bool `json:"mine,omitempty" doc:"of this site"`
	// Claims is the number of the source's claims that have not expired.
	Claims     int       `json:"claims" doc:"that have not expired"`
	Parts      int       `json:"parts"`
	Bytes      int64     `json:"bytes"`
	LastUpdate time.Time `json:"heard,omitzero" doc:"its last update"`
	// Silent is set if a source that is pulled from a URL has delivered nothing for 24 hours, or if an imported file
	// has not been updated for a month.
	Silent     bool    `json:"silent,omitempty" doc:"a feed for 24 hours, a file for a month"`
	Error      string  `json:"error,omitempty"`
	LastResult *Update `json:"last,omitempty"`
	Shared     bool    `json:"shared,omitempty" doc:"its indicators are reported to the sites above"`
}

// Sources lists the sources of this site, followed by those of the sites above.
func (svc *Service) Sources() ([]SourceState, error) {
	docs, err := svc.sources.All()
	// The view is an immutable snapshot of the intelligence store.
	view, list := svc.view.Load(), []SourceState{}
	for _, s := range view.sources {
		// Only this site's own sources have a stored document. Build a substitute for the others. Its CreatedAt is now,
		// so that a source that has had no update yet does not count as silent.
		doc := &sourceDoc{
			Source:     Source{Name: s.Name, Kind: s.Kind, Trust: s.Trust, Own: s.ProtectedValues},
			LastUpdate: s.LastUpdate,
			CreatedAt:  time.Now(),
		}
		if s.site == svc.cfg.Site {
			doc = cmp.Or(docs[s.Name], doc)
		}
		state := SourceState{
			Source:     doc.Source,
			Site:       s.site.String(),
			Mine:       s.site == svc.cfg.Site,
			Claims:     svc.cachedCounts(view).bySource[s.id()],
			Parts:      len(s.wantedParts), // all parts, whether or not they could be loaded
			LastUpdate: cmp.Or(doc.LastUpdate, s.lastAddedAt()),
			Silent:     doc.isSilent(svc.cfg.Docs.Clock),
			Error:      cmp.Or(s.loadError, doc.Error),
			LastResult: doc.LastResult,
			Shared:     doc.Shared && !doc.Private,
		}
		state.Endpoint = doc.Redacted()
		for _, p := range s.wantedParts {
			state.Bytes += p.Ref.Size
		}
		list = append(list, state)
	}
	return list, err
}
