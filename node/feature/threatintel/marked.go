package threatintel

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"fengsui/analyze/intel/claim"
	"fengsui/node/storage/docstore"
)

const (
	// MarkedMax is how many manual and imported indicators a site shares.
	MarkedMax      = 3000
	sharedBytesMax = 1024 // of a value
)

// Marked is an indicator of this site that is marked for the sites above.
type Marked struct {
	claim.Claim
	Source string    // claim.ManualSource, or the name of an imported source
	Since  time.Time // when a manual entry was marked
}

// Shareable says why an indicator never goes up.
func Shareable(c *claim.Claim) error {
	switch {
	case c.EffectiveTLP() == claim.Red:
		return errors.New("TLP:RED stays at its site")
	case c.Kind == "email":
		return errors.New("a mail address is personal data, and is not shared")
	case c.Kind == claim.KindPattern:
		return errors.New("patterns are not shared")
	case len(c.Value) > sharedBytesMax:
		return fmt.Errorf("a shared value has at most %d bytes", sharedBytesMax)
	case c.Benign || c.Revoked || c.Confidence <= 0:
		return errors.New("only what is called malicious is shared")
	}
	return nil
}

// follow sets the mark of a note after a decision. Editing keeps it, as long as the note may be shared.
func (n *note) follow(d Decision) error {
	switch err := Shareable(&n.Said.Claim); {
	case err != nil && d.Share:
		return docstore.Invalidf("%v", err)
	case err != nil:
		n.Shared = time.Time{}
	case d.Share:
		n.Shared = d.Seen
	}
	return nil
}

// share marks a source that brings so many claims.
func (c *sourceCard) share(claims int) error {
	switch {
	case c.Kind != KindFile:
		return docstore.Invalidf("%s is a source of the kind %s: only imported indicators are shared", c.Name, c.Kind)
	case c.Private:
		return docstore.Invalidf("%s is a private source, and stays at this site", c.Name)
	case claims > MarkedMax:
		return fmt.Errorf("%w: a site shares %d manual and imported indicators, and %s has %d", docstore.ErrFull, MarkedMax, c.Name, claims)
	}
	c.Shared = true
	return nil
}

// Mark marks a manual entry for the sites above, or takes the mark away. The error wraps docstore.ErrUnknown when there is no such entry or mark.
func (l *Service) Mark(ctx context.Context, key string, shared bool) error {
	return docstore.Retry(func() error {
		notes, err := l.notes.All()
		if err != nil {
			return err
		}
		old := notes[idOf(key)]
		if old == nil || old.Said.Freshness(time.Now()) == 0 || !shared && old.Shared.IsZero() {
			return fmt.Errorf("%w: nobody at this site has entered %.200s", docstore.ErrUnknown, key)
		}
		n, what := *old, "no longer shared"
		if n.Shared = (time.Time{}); shared {
			what, err = "shared", n.follow(Decision{Share: true, Claim: claim.Claim{Seen: time.Now().UTC()}})
		}
		if err != nil {
			return err
		}
		return l.commit(ctx, fmt.Sprintf("indicator %.200s", key), what, l.notes.Put(&n))
	})
}

// MarkSource is Mark for all indicators of an imported source, present and future.
func (l *Service) MarkSource(ctx context.Context, name string, shared bool) error {
	return docstore.Retry(func() error {
		old, err := l.sources.Get(name)
		if err != nil {
			return err
		}
		c, what := *old, "no longer shared"
		if c.Shared = false; shared {
			what, err = "shared", c.share(l.count(l.view.Load()).bySource[l.cfg.Site.String()+"/"+name])
		}
		if err != nil {
			return err
		}
		return l.commit(ctx, "intelligence source "+name, what, l.sources.Put(&c))
	})
}

// Marked lists what is marked and may go up, manual entries first. It stops after MarkedMax+1. unread names the marked sources that this node cannot read now.
func (l *Service) Marked() (list []Marked, unread []string, err error) {
	err = l.refresh()
	notes, badNotes := l.notes.All()
	sources, badSources := l.sources.All()
	if err = errors.Join(err, badNotes, badSources); err != nil {
		return nil, nil, err
	}
	v, now, listed := l.view.Load(), l.cfg.Docs.Clock.Now(), map[string]bool{}
	add := func(m Marked) bool {
		if key := m.Key(); len(list) <= MarkedMax && !listed[key] && Shareable(&m.Claim) == nil && m.Freshness(now) > 0 {
			listed[key], list = true, append(list, m)
		}
		return len(list) <= MarkedMax
	}
	marked := slices.DeleteFunc(slices.Collect(maps.Values(notes)), func(n *note) bool { return n.Shared.IsZero() })
	slices.SortFunc(marked, func(a, b *note) int { return cmp.Or(a.Shared.Compare(b.Shared), cmp.Compare(a.ID, b.ID)) })
	for _, n := range marked {
		add(Marked{n.Said.Claim, claim.ManualSource, n.Shared})
	}
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		c := sources[name]
		if !c.Shared || c.Private {
			continue
		}
		i, s := v.source(l.cfg.Site, name)
		if !sameParts(s.Parts, c.Parts) || l.reader(v).since(i, time.Time{}, func(d dated) bool {
			if e := v.byKey(d.Key(), now); !e.inForce() || l.stays(v, e) {
				return true
			}
			d.Seen, d.Confidence = cmp.Or(d.Seen, s.Heard).Truncate(claim.Day), d.Confidence*s.Trust/100
			return add(Marked{Claim: d.Claim, Source: name})
		}) != nil {
			unread = append(unread, name)
		}
	}
	return list, unread, nil
}

// Stays tells whether a value is TLP:RED here, or is listed by a private source.
func (l *Service) Stays(key string) bool {
	v := l.view.Load()
	return l.stays(v, v.byKey(key, l.cfg.Docs.Clock.Now()))
}

func (l *Service) stays(v *view, e *Entry) bool {
	return e != nil && (e.private() || slices.ContainsFunc(e.Voices, func(voice claim.Voice) bool {
		_, s := v.source(l.cfg.Site, voice.Source)
		return s.private && voice.Site == l.cfg.Site.String()
	}))
}
