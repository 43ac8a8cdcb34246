package threatintel

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"

	match "fengsui/analyze/intel"
	"fengsui/analyze/intel/claim"
	"fengsui/analyze/intel/guard"
	"fengsui/analyze/intel/index"
	"fengsui/cascade/blob"
	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/docstore"
)

// bytesMax is the default and the maximum memory limit for all claims. A claim takes at least 27 bytes, so this also
// keeps their number within index.ClaimsMax.
const bytesMax = 800 << 20

// refresh builds a new view (the in-memory snapshot of the store) if sources, manual entries, catalogues or parts have
// changed. A catalogue is the policy that lists a site's sources, and a part is one file of a source's claims.
func (svc *Service) refresh() error {
	svc.loadMu.Lock()
	defer svc.loadMu.Unlock()
	sources, sourcesChange, sourcesErr := svc.sources.Read()
	manualEntries, manualChange, entriesErr := svc.manualEntries.Read()
	adopted, adoptedChange, adoptedErr := svc.adopted()
	documents, err := svc.policyStates(DocumentKind)
	if err = errors.Join(err, sourcesErr, entriesErr, adoptedErr); err != nil {
		return err
	}
	old := svc.view.Load()
	v := &view{
		versionKey:  fmt.Sprint(sourcesChange, manualChange, adoptedChange, versionKeyOf(documents)),
		replaced:    make(chan struct{}),
		manualGuard: guard.Guard{Private: true},
	}
	v.clock = svc.cfg.Docs.Clock
	// Keep the old view if the inputs are unchanged and no waiting source has received all its parts.
	becameComplete := func(s *source) bool { return s.waiting && !slices.ContainsFunc(s.wanted, svc.parts.isMissing) }
	if v.versionKey == old.versionKey && !slices.ContainsFunc(old.sources, becameComplete) {
		return nil
	}
	for _, s := range append(ownCatalogueSources(sources, manualEntries), adoptedCatalogueSources(adopted)...) {
		v.add(svc.loadSource(old, v, svc.cfg.Site, s))
	}
	for _, s := range sources {
		v.undoParts = append(v.undoParts, s.PreviousParts...)
	}
	for _, d := range documents {
		if issue.AppliesTo(svc.cfg.Tree, d.Newest, svc.cfg.Site) {
			v.reports = append(v.reports, svc.loadCatalogue(old, v, d))
		}
	}
	tables := make([][]*index.Table, len(v.sources))
	for i, s := range v.sources {
		tables[i] = s.tables
	}
	v.index = old.index
	if !v.index.BuiltFrom(tables) {
		v.index = index.New(svc.seed, tables)
	}
	// WithTexts keeps the partial matches of the patterns that remain, and counts those beyond the limit.
	v.patterns, v.unevaluated = old.patterns.WithTexts(v.patternsInForce())
	if v.unevaluated > old.unevaluated {
		svc.cfg.Logger.Warn("too many patterns: some are not evaluated", "left_out", v.unevaluated,
			"most", match.PatternsMax)
	}
	svc.view.Store(v)
	close(old.replaced)
	// The detector is installed only while the store has claims.
	if v.rows > 0 && old.rows == 0 {
		svc.cfg.SetDetector(detector{svc})
	} else if v.rows == 0 && old.rows > 0 {
		svc.cfg.SetDetector(nil)
	}
	return nil
}

// versionKeyOf returns a string that changes whenever the policies do.
func versionKeyOf(documents []issue.Standing) (key string) {
	for _, d := range documents {
		key += fmt.Sprintln(d.Key, d.Newest.GetVersion(), d.State, d.Reason, len(d.Versions))
	}
	return key
}

// loadCatalogue adds to v the sources of the first readable version of a catalogue, and returns the report for its
// issuer.
func (svc *Service) loadCatalogue(old, v *view, standing issue.Standing) issue.Report {
	r := issue.Report{
		Key:     standing.Key,
		Version: standing.Newest.GetVersion(),
		State:   cmp.Or(standing.State, wire.StateApplied),
		Reason:  standing.Reason,
	}
	for _, version := range standing.Versions {
		list, err := svc.parseCatalogue(version)
		if err != nil {
			r.State = wire.StateRefused
			r.Reason = cmp.Or(r.Reason, err.Error())
			continue
		}
		for _, s := range list {
			if standing.Issuer != svc.cfg.Site { // this site's own documents have the same content, and have it sooner
				v.add(svc.loadSource(old, v, standing.Issuer, s))
			}
		}
		r.InForce = version.GetHeader().GetVersion()
		break
	}
	for _, s := range v.sources {
		if s.site == standing.Issuer && s.loadError != "" {
			r.State = wire.StateRefused
			r.Reason = s.Name + ": " + s.loadError
			if s.waiting {
				r.State = wire.StateReceived
			}
		}
	}
	return r
}

// loadSource loads a source into memory. If that fails, the source keeps its previous content.
func (svc *Service) loadSource(old, v *view, site identity.Site, next catalogueSource) *source {
	s := &source{catalogueSource: next, site: site, wanted: next.Parts}
	_, previous := old.source(site, next.Name)
	err := svc.loadTables(s, previous, svc.cfg.BytesMax-v.bytes)
	if err == nil {
		return s
	}
	if errors.Is(err, docstore.ErrFull) && previous.loadError != err.Error() { // count it once, not for every view
		svc.overLimit.Add(1)
	}
	s.loadError = err.Error()
	s.waiting = slices.ContainsFunc(s.wanted, svc.parts.isMissing)
	if s.waiting {
		s.loadError = "its parts have not all come yet"
	}
	// Fall back to the previous content or, if that cannot be loaded either, to an empty source.
	s.Parts = previous.Parts
	s.InlineClaims = previous.InlineClaims
	restored := false
	if s.Kind == previous.Kind {
		restored = svc.loadTables(s, previous, svc.cfg.BytesMax-v.bytes) == nil
	}
	if !restored {
		s.Parts = nil
		s.InlineClaims = nil
		s.tables = nil
	}
	return s
}

// loadTables loads the parts of s, reusing those that previous already has in memory.
func (svc *Service) loadTables(s, previous *source, freeBytes int) error {
	s.tables = nil
	s.list = nil
	if slices.ContainsFunc(s.Parts, svc.parts.isMissing) && !sameParts(s.Parts, previous.Parts) {
		return errors.New("a part is missing")
	}
	if s.Kind == KindWarnings {
		return svc.loadWarningList(s, previous)
	}
	loaded := map[blob.Ref]*index.Table{}
	for i, t := range previous.tables {
		loaded[previous.Parts[i].Ref] = t
	}
	get := svc.parts.get
	// Manual entries have no file, so pack them into one part in memory.
	if s.Kind == claim.ManualSource {
		body, _ := packClaims(s.InlineClaims)
		s.Parts = []part{{Ref: refOf(body)}}
		get = func(blob.Ref) ([]byte, error) { return body, nil }
	}
	for _, p := range s.Parts {
		t := loaded[p.Ref]
		if t == nil {
			body, err := get(p.Ref)
			if err == nil {
				t, err = index.Load(svc.seed, body)
			}
			if err != nil {
				return err
			}
		}
		s.tables = append(s.tables, t)
		freeBytes = freeBytes - t.Bytes
		if freeBytes < 0 {
			return svc.storeFullError()
		}
	}
	return nil
}

func (svc *Service) loadWarningList(s, previous *source) error {
	if len(s.Parts) == 0 {
		return nil
	}
	if sameParts(s.Parts, previous.Parts) {
		s.list = previous.list
		return nil
	}
	body, err := svc.parts.get(s.Parts[0].Ref)
	if err != nil {
		return err
	}
	s.list = &guard.Guard{}
	return s.list.Read(s.Name, bytes.NewReader(body))
}

func (v *view) add(s *source) {
	v.sources = append(v.sources, s)
	for _, t := range s.tables {
		v.rows = v.rows + t.Len()
		v.bytes = v.bytes + t.Bytes
	}
	for _, value := range s.Own {
		// Own lists names and networks that are never indicators. The errors are ignored, because the values were
		// validated when they were entered.
		_ = v.guard.Protect(value)
		_ = v.manualGuard.Protect(value)
	}
	if s.list != nil {
		v.guard.Join(s.list)
	}
}

// patternsInForce lists the active patterns: manual entries first, then the others, newest first.
func (v *view) patternsInForce() (texts []string) {
	listed := map[string]bool{}
	now := v.clock.Now()
	for _, manual := range []bool{true, false} {
		for _, s := range v.sources {
			if isManual := s.Kind == claim.ManualSource; isManual != manual {
				continue
			}
			for _, t := range slices.Backward(s.tables) {
				for _, text := range t.Patterns {
					if !listed[text] && v.byKey(claim.KindPattern+":"+text, now).inForce() {
						listed[text] = true
						texts = append(texts, text)
					}
				}
			}
		}
	}
	return texts
}
