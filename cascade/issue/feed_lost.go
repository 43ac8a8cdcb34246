package issue

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"fengsui/cascade/ferry/feed"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// SelectLost implements feed.Returner.
func (f DocumentFeeds) SelectLost(period feed.Period) feed.Source {
	return lostFeeds{all: f, period: period}
}

// lostFeeds hands the parent the last version of each policy that it signed in a period.
type lostFeeds struct {
	all    DocumentFeeds
	period feed.Period
}

// findLost returns those versions by the name of their feed, each after its predecessors.
func (f lostFeeds) findLost(parent identity.Site) (map[string][]*wire.StoredDocument, error) {
	cfg := f.all.Server.cfg
	store := Store{Ledger: cfg.Ledger, Sealer: cfg.Sealer}
	documents, err := f.all.listDocuments()
	lost := map[string][]*wire.StoredDocument{}
	isLost := func(v *wire.StoredDocument) bool { return f.period.Contains(v.GetHeader().GetCreated()) }
	for _, d := range documents {
		key := KeyOf(d.GetHeader())
		if key.Issuer != parent || d.GetHeader().GetCreated() <= f.period.From {
			continue
		}
		info, err := store.DocumentInfo(key)
		if err != nil {
			return nil, err
		}
		i := slices.IndexFunc(info.Versions, isLost)
		if i < 0 {
			continue
		}
		predecessors, err := store.ListPredecessors(info.Versions[i].GetHeader())
		if err != nil {
			return nil, err
		}
		lost[key.String()] = append(predecessors, info.Versions[i])
	}
	return lost, err
}

// Feeds implements feed.Source.
func (f lostFeeds) Feeds(to identity.Site, _ func(string) bool) (list []feed.Feed, _ error) {
	lost, err := f.findLost(to)
	for name, versions := range lost {
		list = append(list, feed.Feed{Name: name, End: versions[len(versions)-1].GetHeader().GetVersion()})
	}
	return list, err
}

// Read implements feed.Source. The frames are those in which the versions came down.
func (f lostFeeds) Read(_ context.Context, to identity.Site, name string, _, _ uint64) (feed.Part, error) {
	lost, err := f.findLost(to)
	ss, out := f.all.Server.newPartSession(to, nil)
	part := feed.Part{First: 1}
	for _, d := range lost[name] {
		if err := ss.sendDocument(d); err != nil {
			return feed.Part{}, err
		}
		part.Last = d.GetHeader().GetVersion()
	}
	part.Data = out.Written()
	return part, err
}

// Apply implements feed.Source. The collector verifies each version.
func (f lostFeeds) Apply(ctx context.Context, from identity.Peer, _ string, data []byte) error {
	cfg := f.all.Server.cfg
	if cfg.Collector == nil || !cfg.Tree.Above(cfg.Site, from.Site) {
		return fmt.Errorf("%s is not below %s", from.Site, cfg.Site)
	}
	ss, _ := f.all.Server.newPartSession(from.Site, data)
	readChunk := func() (*wire.DocumentChunk, error) {
		var frame wire.IssueDown
		err := ss.conn.Read(&frame)
		return frame.GetChunk(), err
	}
	for {
		var frame wire.IssueDown
		err := ss.conn.Read(&frame)
		if errors.Is(err, io.EOF) {
			return nil
		}
		d := frame.GetDocument()
		if err != nil || d == nil {
			return cmp.Or(err, io.ErrUnexpectedEOF)
		}
		if uint64(len(d.GetBody())) != d.GetBodySize() {
			d.Body, err = readChunks(d, readChunk)
			if err != nil {
				return err
			}
		}
		isWanted, err := cfg.Collector.Wants(ctx, VersionOf(d))
		if err == nil && isWanted {
			err = cfg.Collector.Collect(ctx, from.Site, d)
		}
		if err != nil {
			return feed.Classify(err)
		}
	}
}
