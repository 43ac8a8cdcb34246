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

// bytesMax is the default and the largest bound of the memory of all claims. At 27 bytes a claim or more, that also keeps them within index.ClaimsMax.
const bytesMax = 800 << 20

// refresh makes the next view, if cards, catalogues or parts have changed.
func (l *Service) refresh() error {
	l.loading.Lock()
	defer l.loading.Unlock()
	sources, sourcesChange, badSources := l.sources.Read()
	notes, notesChange, badNotes := l.notes.Read()
	adopted, adoptedChange, badAdopted := l.adopted()
	documents, err := l.standings(DocumentKind)
	if err = errors.Join(err, badSources, badNotes, badAdopted); err != nil {
		return err
	}
	old := l.view.Load()
	v := &view{mark: fmt.Sprint(sourcesChange, notesChange, adoptedChange, markOf(documents)), replaced: make(chan struct{}), handGuard: guard.Guard{Private: true}}
	v.clock = l.cfg.Docs.Clock
	if v.mark == old.mark && !slices.ContainsFunc(old.sources, func(s *source) bool { return s.waiting && !slices.ContainsFunc(s.wanted, l.parts.lacks) }) {
		return nil
	}
	for _, s := range append(stocks(sources, notes), adoptedStocks(adopted)...) {
		v.add(l.load(old, v, l.cfg.Site, s))
	}
	for _, s := range sources {
		v.spare = append(v.spare, s.Before...)
	}
	for _, d := range documents {
		if issue.AppliesTo(l.cfg.Tree, d.Newest, l.cfg.Site) {
			v.reports = append(v.reports, l.loadCatalogue(old, v, d))
		}
	}
	tables := make([][]*index.Table, len(v.sources))
	for i, s := range v.sources {
		tables[i] = s.tables
	}
	if v.index = old.index; !v.index.Of(tables) {
		v.index = index.New(l.seed, tables)
	}
	if v.patterns, v.unevaluated = old.patterns.With(v.patternsInForce()); v.unevaluated > old.unevaluated {
		l.cfg.Logger.Warn("there are more patterns than are evaluated", "left_out", v.unevaluated, "most", match.PatternsMax)
	}
	l.view.Store(v)
	close(old.replaced)
	if v.rows > 0 && old.rows == 0 {
		l.cfg.Use(detector{l})
	} else if v.rows == 0 && old.rows > 0 {
		l.cfg.Use(nil)
	}
	return nil
}

// markOf changes when the documents do.
func markOf(documents []issue.Standing) (mark string) {
	for _, d := range documents {
		mark += fmt.Sprintln(d.Key, d.Newest.GetVersion(), d.State, d.Reason, len(d.Versions))
	}
	return mark
}

func (l *Service) loadCatalogue(old, v *view, d issue.Standing) issue.Report {
	r := issue.Report{Key: d.Key, Version: d.Newest.GetVersion(), State: cmp.Or(d.State, wire.StateApplied), Reason: d.Reason}
	for _, version := range d.Versions {
		list, err := l.catalogue(version)
		if err != nil {
			r.State, r.Reason = wire.StateRefused, cmp.Or(r.Reason, err.Error())
			continue
		}
		for _, s := range list {
			if d.Issuer != l.cfg.Site { // the cards say the same, and sooner
				v.add(l.load(old, v, d.Issuer, s))
			}
		}
		r.InForce = version.GetHeader().GetVersion()
		break
	}
	for _, s := range v.sources {
		if s.site == d.Issuer && s.fault != "" {
			if r.State, r.Reason = wire.StateRefused, s.Name+": "+s.fault; s.waiting {
				r.State = wire.StateReceived
			}
		}
	}
	return r
}

// load brings a source into memory. Where it cannot, what it held before stays.
func (l *Service) load(old, v *view, site identity.Site, next stock) *source {
	s := &source{stock: next, site: site, wanted: next.Parts}
	_, before := old.source(site, next.Name)
	err := l.read(s, before, l.cfg.BytesMax-v.bytes)
	if err == nil {
		return s
	}
	if errors.Is(err, docstore.ErrFull) && before.fault != err.Error() { // once, not with every view
		l.unfit.Add(1)
	}
	if s.fault, s.waiting = err.Error(), slices.ContainsFunc(s.wanted, l.parts.lacks); s.waiting {
		s.fault = "its parts have not all come yet"
	}
	s.Parts, s.Notes = before.Parts, before.Notes
	if s.Kind != before.Kind || l.read(s, before, l.cfg.BytesMax-v.bytes) != nil {
		s.Parts, s.Notes, s.tables = nil, nil, nil
	}
	return s
}

// read takes from before what is in memory already.
func (l *Service) read(s, before *source, room int) error {
	s.tables, s.list = nil, nil
	if slices.ContainsFunc(s.Parts, l.parts.lacks) && !sameParts(s.Parts, before.Parts) {
		return errors.New("a part is missing")
	}
	if s.Kind == KindWarnings {
		return l.readList(s, before)
	}
	loaded := map[blob.Ref]*index.Table{}
	for i, t := range before.tables {
		loaded[before.Parts[i].Ref] = t
	}
	get := l.parts.get
	if s.Kind == claim.ManualSource {
		body, _ := packNotes(s.Notes)
		s.Parts, get = []part{{Ref: refOf(body)}}, func(blob.Ref) ([]byte, error) { return body, nil }
	}
	for _, p := range s.Parts {
		t := loaded[p.Ref]
		if t == nil {
			body, err := get(p.Ref)
			if err == nil {
				t, err = index.Load(l.seed, body)
			}
			if err != nil {
				return err
			}
		}
		if s.tables, room = append(s.tables, t), room-t.Bytes; room < 0 {
			return l.noRoom()
		}
	}
	return nil
}

func (l *Service) readList(s, before *source) error {
	if len(s.Parts) == 0 {
		return nil
	}
	if sameParts(s.Parts, before.Parts) {
		s.list = before.list
		return nil
	}
	body, err := l.parts.get(s.Parts[0].Ref)
	if err != nil {
		return err
	}
	s.list = &guard.Guard{}
	return s.list.Read(s.Name, bytes.NewReader(body))
}

func (v *view) add(s *source) {
	v.sources = append(v.sources, s)
	for _, t := range s.tables {
		v.rows, v.bytes = v.rows+t.Len(), v.bytes+t.Bytes
	}
	for _, value := range s.Own {
		_, _ = v.guard.Own(value), v.handGuard.Own(value) // they were checked where they were entered
	}
	if s.list != nil {
		v.guard.Join(s.list)
	}
}

// patternsInForce lists what people have entered first, and of the rest the newest.
func (v *view) patternsInForce() (texts []string) {
	listed, now := map[string]bool{}, v.clock.Now()
	for _, hand := range []bool{true, false} {
		for _, s := range v.sources {
			for _, t := range slices.Backward(s.tables) {
				for _, text := range t.Patterns {
					if (s.Kind == claim.ManualSource) == hand && !listed[text] && v.byKey(claim.KindPattern+":"+text, now).inForce() {
						listed[text], texts = true, append(texts, text)
					}
				}
			}
		}
	}
	return texts
}
