package threatintel

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/node/site/policy"
)

// The document in which a site tells those below what its library holds.
const (
	DocumentKind = "library"
	DocumentName = "intel"
)

// stock is a source as it descends: no address, no secret. A catalogue is a list of them as JSON, packed with gzip.
type stock struct {
	Name  string    `json:"name"`
	Kind  string    `json:"kind"`
	Trust int       `json:"trust"`
	Heard time.Time `json:"heard,omitzero"`
	Parts []part    `json:"parts,omitempty"`
	Own   []string  `json:"own,omitempty"`
	Notes []dated   `json:"notes,omitempty"` // the oldest first

	// AlertOnly carries the Notes of SourceUnconfirmed. Releases that would let them trigger a block do not read it.
	AlertOnly []dated `json:"alert_only,omitempty"`

	private bool
}

// dated is a claim with when it came into its library.
type dated struct {
	claim.Claim
	Added time.Time `json:"added"`
}

// stocks are the site's own sources.
func stocks(sources map[string]*sourceCard, notes map[string]*note) (list []stock) {
	if len(notes) > 0 {
		hand := stock{Name: claim.ManualSource, Kind: claim.ManualSource, Trust: 100}
		for _, id := range slices.Sorted(maps.Keys(notes)) {
			hand.Notes = append(hand.Notes, notes[id].Said)
		}
		slices.SortStableFunc(hand.Notes, func(a, b dated) int { return a.Added.Compare(b.Added) })
		list = append(list, hand)
	}
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		s := sources[name]
		list = append(list, stock{Name: name, Kind: s.Kind, Trust: s.Trust, Heard: s.Heard, Parts: s.Parts, Own: s.Own, private: s.Private || s.isCloud()})
	}
	return list
}

func (l *Service) text(d *wire.StoredDocument) (string, error) {
	body, err := l.cfg.Documents.Body(d)
	if err != nil {
		return "", err
	}
	return policy.Text(body)
}

func (l *Service) standings(kind string) ([]issue.Standing, error) {
	here := issue.Place{Site: l.cfg.Site, Tree: l.cfg.Tree, Now: l.cfg.Docs.Clock.Now(), Runs: func(issue.Key) uint64 { return 0 }}
	return l.cfg.Documents.Standings(here, func(other string) bool { return other == kind })
}

func (l *Service) catalogue(d *wire.StoredDocument) (list []stock, err error) {
	text, err := l.text(d)
	if err == nil {
		err = json.Unmarshal([]byte(text), &list)
	}
	if err != nil {
		return nil, fmt.Errorf("read the catalogue: %w", err)
	}
	if len(list) > sourcesMax+3 || slices.ContainsFunc(list, func(s stock) bool { return s.Trust < 0 || s.Trust > 100 || len(s.Parts) > partsMax }) {
		return nil, errors.New("the catalogue has too many sources or parts, or a trust that is not 0 to 100")
	}
	for i := range list {
		if s := &list[i]; s.Name == SourceUnconfirmed {
			s.Notes, s.AlertOnly = s.AlertOnly, nil
		}
	}
	return list, nil
}

// publish signs the catalogue when it is not what was signed last.
func (l *Service) publish(ctx context.Context, _ *view) (time.Duration, error) {
	if !l.cfg.Leads() {
		return 0, nil
	}
	return 0, l.sign(ctx, false)
}

// Republish signs the catalogue even if it has not changed: after a restore, sites below may hold a version that this site has forgotten.
func (l *Service) Republish(ctx context.Context) error { return l.sign(ctx, true) }

func (l *Service) sign(ctx context.Context, always bool) error {
	signed, err := l.cfg.Documents.DocumentInfo(issue.Key{Issuer: l.cfg.Site, Kind: DocumentKind, Name: DocumentName})
	if err != nil {
		return err
	}
	draft, before := issue.Draft{Kind: DocumentKind, Name: DocumentName, First: len(signed.Versions) == 0}, "[]"
	if !draft.First {
		draft.Replaces = signed.Newest().GetVersion()
		before, _ = l.text(signed.Versions[0]) // one that cannot be read is replaced
	}
	sources, badSources := l.sources.All() // after the document, or older cards could replace a newer one
	notes, badNotes := l.notes.All()
	adopted, _, badAdopted := l.adopted()
	shared := []stock{}
	for _, s := range append(stocks(sources, notes), adoptedStocks(adopted)...) {
		if s.Name == SourceUnconfirmed {
			s.Notes, s.AlertOnly = nil, s.Notes
		}
		if s.Notes = slices.DeleteFunc(s.Notes, func(d dated) bool { return d.EffectiveTLP() == claim.Red }); !s.private {
			shared = append(shared, s)
		}
	}
	text, err := json.MarshalIndent(shared, "", " ")
	if err = errors.Join(err, badSources, badNotes, badAdopted); err != nil || string(text) == before && !always {
		return err
	}
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, err = z.Write(text)
	if err = errors.Join(err, z.Close()); err == nil {
		draft.Body = packed.Bytes()
		_, err = l.cfg.Issue(ctx, draft)
	}
	return err
}

// reporter tells the issuers what has become of their catalogues on this node.
func (l *Service) reporter() chore {
	told := map[issue.Key]issue.Report{}
	return func(ctx context.Context, v *view) (time.Duration, error) {
		for _, r := range v.reports {
			if told[r.Key] == r {
				continue
			}
			stamped := r
			stamped.At = time.Now()
			if err := l.cfg.Report(ctx, stamped); err != nil {
				return 0, err
			}
			told[r.Key] = r
		}
		return 0, nil
	}
}
