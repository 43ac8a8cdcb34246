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

// These are the kind and name of the catalogue, the policy in which a site describes its intelligence to the sites
// below.
const (
	DocumentKind = "library"
	DocumentName = "intel"
)

// catalogueSource is a source of intelligence as it is distributed to the sites below, without its URL and credentials.
// A catalogue is a gzipped JSON list of these. A source consists of claims, each of which is a statement about one
// value, such as an address or a domain.
type catalogueSource struct {
	Name string `json:"name"`
	Kind string `json:"kind"`
	// Trust is the source's reliability in percent.
	Trust      int       `json:"trust"`
	LastUpdate time.Time `json:"heard,omitzero"`
	// Parts lists the files that hold the source's claims.
	Parts []part `json:"parts,omitempty"`
	// ProtectedValues lists the organization's own names and networks, which are never treated as indicators.
	ProtectedValues []string `json:"own,omitempty"`
	// InlineClaims are the claims that are stored in the catalogue itself, such as manual entries, oldest first.
	InlineClaims []datedClaim `json:"notes,omitempty"`

	// UnconfirmedClaims replaces InlineClaims in the serialized form of SourceUnconfirmed, the source for indicators
	// that only one site has reported. Such claims may raise alerts, but must not trigger a block. Older releases do
	// not know that rule. They do not read this field either, so they never see the claims.
	UnconfirmedClaims []datedClaim `json:"alert_only,omitempty"`

	// A private source is left out of the catalogue. Cloud reputation services, which are queried for one value at a
	// time, always count as private.
	private bool
}

// datedClaim is a claim with the time at which it was added to its site's store.
type datedClaim struct {
	claim.Claim
	Added time.Time `json:"added"`
}

// ownCatalogueSources returns the site's own sources, starting with the manual entries.
func ownCatalogueSources(
	sources map[string]*sourceDoc, manualEntries map[string]*manualEntry,
) (list []catalogueSource) {
	if len(manualEntries) > 0 {
		manual := catalogueSource{Name: claim.ManualSource, Kind: claim.ManualSource, Trust: 100}
		for _, id := range slices.Sorted(maps.Keys(manualEntries)) {
			manual.InlineClaims = append(manual.InlineClaims, manualEntries[id].OwnClaim)
		}
		slices.SortStableFunc(manual.InlineClaims, func(a, b datedClaim) int { return a.Added.Compare(b.Added) })
		list = append(list, manual)
	}
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		s := sources[name]
		list = append(list, catalogueSource{
			Name:            name,
			Kind:            s.Kind,
			Trust:           s.Trust,
			LastUpdate:      s.LastUpdate,
			Parts:           s.Parts,
			ProtectedValues: s.Own,
			private:         s.Private || s.isCloud(),
		})
	}
	return list
}

func (svc *Service) policyText(d *wire.StoredDocument) (string, error) {
	body, err := svc.cfg.Documents.Body(d)
	if err != nil {
		return "", err
	}
	return policy.Text(body)
}

// policyStates returns the state at this site of every policy of the given kind.
func (svc *Service) policyStates(kind string) ([]issue.Standing, error) {
	// An issue.Place is the site and time for which the conditions of policies are evaluated. Its Runs function returns
	// the version of a policy that is in force. This service does not track those versions, so the function always
	// returns 0.
	thisSite := issue.Place{
		Site: svc.cfg.Site,
		Tree: svc.cfg.Tree,
		Now:  svc.cfg.Docs.Clock.Now(),
		Runs: func(issue.Key) uint64 { return 0 },
	}
	return svc.cfg.Documents.EvaluateTerms(thisSite, func(other string) bool { return other == kind })
}

func (svc *Service) parseCatalogue(d *wire.StoredDocument) ([]catalogueSource, error) {
	body, err := svc.cfg.Documents.Body(d)
	if err != nil {
		return nil, fmt.Errorf("read the catalogue: %w", err)
	}
	return decodeCatalogue(body)
}

func decodeCatalogue(body []byte) (list []catalogueSource, err error) {
	text, err := policy.Text(body)
	if err == nil {
		err = json.Unmarshal([]byte(text), &list)
	}
	if err != nil {
		return nil, fmt.Errorf("read the catalogue: %w", err)
	}
	// In addition to the configured sources, a catalogue may have the manual entries and two sources for indicators
	// reported by the sites below: SourceAdopted and SourceUnconfirmed.
	const extraSources = 3
	isInvalid := func(s catalogueSource) bool { return s.Trust < 0 || s.Trust > 100 || len(s.Parts) > partsMax }
	if len(list) > sourcesMax+extraSources || slices.ContainsFunc(list, isInvalid) {
		return nil, errors.New("the catalogue has too many sources or parts, or a trust that is not 0 to 100")
	}
	for i := range list {
		// Move the unconfirmed claims back from their serialized form.
		if s := &list[i]; s.Name == SourceUnconfirmed {
			s.InlineClaims = s.UnconfirmedClaims
			s.UnconfirmedClaims = nil
		}
	}
	return list, nil
}

// publishCatalogue signs the catalogue if it has changed. It is a backgroundTask.
func (svc *Service) publishCatalogue(ctx context.Context, _ *view) (time.Duration, error) {
	return 0, svc.signCatalogue(ctx)
}

func (svc *Service) signCatalogue(ctx context.Context) error {
	issued, err := svc.cfg.Documents.DocumentInfo(issue.Key{
		Issuer: svc.cfg.Site,
		Kind:   DocumentKind,
		Name:   DocumentName,
	})
	if err != nil {
		return err
	}
	// First says that no version exists yet, and Replaces names the newest one. Either makes Issue fail if another
	// version has been issued in the meantime.
	draft := issue.Draft{Kind: DocumentKind, Name: DocumentName, First: len(issued.Versions) == 0}
	previousText := "[]"
	if !draft.First {
		draft.Replaces = issued.Newest().GetVersion()
		// Versions[0] is the newest version. Newest returns only its header.
		previousText, _ = svc.policyText(issued.Versions[0]) // an unreadable catalogue is replaced
	}
	// Read the sources only after the issued catalogue. In the opposite order, stale sources could replace a newer
	// catalogue.
	text, err := svc.renderCatalogue()
	if err != nil || string(text) == previousText {
		return err
	}
	draft.Body, err = Compress(text)
	if err == nil {
		_, err = svc.cfg.Issue(ctx, draft)
	}
	return err
}

// renderCatalogue returns the text of the catalogue for what the store holds now.
func (svc *Service) renderCatalogue() ([]byte, error) {
	sources, sourcesErr := svc.sources.All()
	manualEntries, entriesErr := svc.manualEntries.All()
	// Adopted indicators are those that this site has accepted from the sites below.
	adopted, _, adoptedErr := svc.adopted()
	shared := []catalogueSource{}
	for _, s := range append(ownCatalogueSources(sources, manualEntries), adoptedCatalogueSources(adopted)...) {
		if s.Name == SourceUnconfirmed {
			// Hide these claims from older releases; see UnconfirmedClaims.
			s.InlineClaims, s.UnconfirmedClaims = nil, s.InlineClaims
		}
		// Claims marked TLP:RED never leave the site.
		s.InlineClaims = slices.DeleteFunc(s.InlineClaims, func(d datedClaim) bool {
			return d.EffectiveTLP() == claim.Red
		})
		if !s.private {
			shared = append(shared, s)
		}
	}
	text, err := json.MarshalIndent(shared, "", " ")
	return text, errors.Join(err, sourcesErr, entriesErr, adoptedErr)
}

// Compress turns the text of a generated policy into its body.
func Compress(text []byte) ([]byte, error) {
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	_, err := z.Write(text)
	err = errors.Join(err, z.Close())
	return packed.Bytes(), err
}

// newReportTask returns a task that tells each higher site whether this node has applied that site's catalogue. The
// task takes the reports from the view, the current snapshot of the intelligence store. A report is sent again only if
// it has changed.
func (svc *Service) newReportTask() backgroundTask {
	reported := map[issue.Key]issue.Report{}
	return func(ctx context.Context, v *view) (time.Duration, error) {
		for _, r := range v.catalogueReports {
			if reported[r.Key] == r {
				continue
			}
			stamped := r
			stamped.At = time.Now()
			if err := svc.cfg.Report(ctx, stamped); err != nil {
				return 0, err
			}
			reported[r.Key] = r
		}
		return 0, nil
	}
}
