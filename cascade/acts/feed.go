package acts

import (
	"context"
	"encoding/hex"

	"fengsui/cascade/ferry/feed"
	"fengsui/cascade/ferry/memconn"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// Feed offers a log to package ferry. A part is one page of a session.
type Feed struct{ Log *Log }

// Feeds implements feed.Source. As on a link, the log is sent again from its start when the routing scope changes.
func (f Feed) Feeds(to identity.Site, _ func(string) bool) ([]feed.Feed, error) {
	end, err := f.Log.End()
	scope := gmcrypto.SM3(f.Log.session(nil, to).routingScope)
	return []feed.Feed{{Log: hex.EncodeToString(scope[:4]), End: end}}, err
}

// Read implements feed.Source. Acts that came from the neighbour are not sent back.
func (f Feed) Read(ctx context.Context, to identity.Site, _ string, first, last uint64) (feed.Part, error) {
	return f.readPage(ctx, to, first, last, func(a *wire.StoredAct) bool { return a.GetVia() != to.String() })
}

func (f Feed) readPage(ctx context.Context, to identity.Site, first, last uint64, wanted func(*wire.StoredAct) bool) (feed.Part, error) {
	out := memconn.New(nil)
	s := f.Log.session(wire.NewSmallConn(out), to)
	part := feed.Part{First: first, Last: last}
	var page []*wire.StoredAct
	var reached *wire.LogPlace
	size := 0
	err := s.walkForPeer(s.indexKeys(), first-1, func(seq uint64, a *wire.StoredAct) bool {
		if seq > last {
			return false
		}
		if !wanted(a) || !s.shouldSend(a.GetAct()) {
			return true
		}
		page = append(page, a)
		reached = &wire.LogPlace{Seq: seq, Head: a.GetHead()}
		size += len(a.GetAct().GetBody())
		if len(page) < wire.PageActsMax && size < wire.PageBytesMax {
			return true
		}
		part.Last = seq
		return false
	})
	if err == nil && len(page) > 0 {
		err = s.writePage(ctx, page, reached)
	}
	part.Data = out.Written()
	return part, err
}

// Apply implements feed.Source.
func (f Feed) Apply(ctx context.Context, from identity.Peer, _ string, data []byte) error {
	s := f.Log.session(wire.NewSmallConn(memconn.New(data)), from.Site)
	var frame wire.ActsFrame
	if err := s.conn.Read(&frame); err != nil {
		return err
	}
	if frame.GetPage() == nil {
		return unexpectedFrameError(&frame)
	}
	// Earlier pages may be missing, so the position from which a network session would resume stays as it is.
	held, err := s.position(prefixPeerPosition + from.Site.String())
	if err != nil {
		return feed.Classify(err)
	}
	if held == nil {
		held = unknownPosition(1)
	}
	return feed.Classify(s.commitPage(ctx, frame.GetPage(), held))
}

// unknownPosition returns a position whose digest matches no log. A session that is given it starts from the beginning.
func unknownPosition(seq uint64) *wire.LogPlace {
	return &wire.LogPlace{Seq: seq, Head: make([]byte, wire.DigestBytes)}
}

// Confirm implements feed.Confirmer. A lasting log may release only the acts that its neighbours have.
func (f Feed) Confirm(ctx context.Context, to identity.Site, _ string, through uint64) error {
	if !f.Log.Lasting {
		return nil
	}
	// If the act has been released, its digest is gone. The substitute must differ from that of unknownPosition.
	noHead := gmcrypto.SM3([]byte(keyReleased))
	reached := &wire.LogPlace{Seq: through, Head: noHead[:]}
	err := f.Log.walk(through-1, func(seq uint64, a *wire.StoredAct) bool {
		if seq == through {
			reached.Head = a.GetHead()
		}
		return false
	})
	if err != nil {
		return err
	}
	return f.Log.propose(ctx, KindAcknowledged, &wire.CommandActs{Via: to.String(), Reached: reached})
}

// SelectLost implements feed.Returner.
func (f Feed) SelectLost(period feed.Period) feed.Source {
	return lostFeed{Source: f, whole: f, period: period}
}

// lostFeed sends a neighbour its own acts of a period. It is no feed.Confirmer, because it skips all other acts.
type lostFeed struct {
	feed.Source
	whole  Feed
	period feed.Period
}

// Read implements feed.Source.
func (f lostFeed) Read(ctx context.Context, to identity.Site, _ string, first, last uint64) (feed.Part, error) {
	return f.whole.readPage(ctx, to, first, last, func(a *wire.StoredAct) bool {
		return a.GetAct().GetOrigin() == to.String() && f.period.Contains(a.GetAct().GetAt())
	})
}
