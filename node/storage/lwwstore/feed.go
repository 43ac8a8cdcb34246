package lwwstore

import (
	"bytes"
	"context"
	"encoding/hex"
	"fmt"
	"slices"

	"fengsui/cascade/ferry/feed"
	"fengsui/gmcrypto/identity"
)

// Feed offers the items that are replicated upward to package ferry. Its positions are change numbers, and a part is
// one signed page of a session. Change numbers belong to one file, so another node sends everything again.
type Feed struct {
	Store *Store
	// OnHandBack, if set, is called after the parent has returned items of this site.
	OnHandBack func(context.Context) error

	lost *feed.Period // if set, the feed returns a child's own items of this period instead
}

// SelectLost implements feed.Returner.
func (f Feed) SelectLost(period feed.Period) feed.Source {
	f.lost = &period
	return f
}

// flows reports whether the feed goes from one site to another.
func (f Feed) flows(from, to identity.Site) bool {
	if f.lost != nil {
		return f.Store.cfg.Tree.Above(from, to)
	}
	return f.Store.cfg.Tree.Above(to, from)
}

// Feeds implements feed.Source.
func (f Feed) Feeds(to identity.Site, _ func(string) bool) ([]feed.Feed, error) {
	s := f.Store
	file := s.file.Load()
	if file == nil || !f.flows(s.cfg.Site, to) {
		return nil, nil
	}
	changes := feed.Feed{Log: hex.EncodeToString(file.id[:])}
	err := s.view(func(t tables) { changes.End = t.log.Sequence() })
	return []feed.Feed{changes}, err
}

// Read implements feed.Source. An item that has changed again is no longer at its old position.
func (f Feed) Read(ctx context.Context, to identity.Site, _ string, first, last uint64) (feed.Part, error) {
	const upward = true
	entries, through, err := f.Store.changesSince(first-1, upward)
	if f.lost != nil {
		entries = slices.DeleteFunc(entries, func(e entry) bool { return e.origin != to || !f.lost.Contains(e.at) })
	}
	if through < first {
		through = last
	}
	part := feed.Part{First: first, Last: through}
	if err != nil || len(entries) == 0 {
		return part, err
	}
	chains, err := f.Store.sign(ctx, entries)
	part.Data = appendProofs(encodePage(entries, through), chains, entries)
	return part, err
}

// Apply implements feed.Source.
func (f Feed) Apply(ctx context.Context, from identity.Peer, _ string, data []byte) error {
	s := f.Store
	if !f.flows(from.Site, s.cfg.Site) {
		return fmt.Errorf("%s is not below %s", from.Site, s.cfg.Site)
	}
	in := bytes.NewReader(data)
	entries, _, err := readPage(in)
	if err != nil {
		return err
	}
	chains, err := readProofs(in, entries)
	if err != nil {
		return err
	}
	if f.lost != nil {
		_, err = s.storeHandedBack(ctx, from.Site, chains, entries)
		if err == nil && f.OnHandBack != nil {
			err = f.OnHandBack(ctx)
		}
		return feed.Classify(err)
	}
	entries = slices.DeleteFunc(entries, func(e entry) bool { return !s.acceptsFrom(from.Site, e) })
	entries, err = s.verify(ctx, from.Site, chains, entries)
	if err == nil {
		// Earlier pages may be missing, so this cursor is not one from which a network session resumes.
		err = s.write(entries, &peerCursor{peer: from.Site.String() + " by files", isChildSite: true})
	}
	return feed.Classify(err)
}
