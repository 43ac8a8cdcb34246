package acts

import (
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
)

// These topic prefixes set how far the acts of a lasting log (one whose acts never expire) are replicated. Acts of
// other topics are stored at their home site and the sites above it.
const (
	Local = "local." // acts never leave their origin
	Down  = "down."  // acts also go to every site below their home
)

// ErrQuotaExceeded means that this site has used up its quota in a lasting log. Nothing was written.
var ErrQuotaExceeded = errors.New("the ledger holds as much of open cases as it may: close what is done")

// hasScope reports whether this is a lasting log and the act's topic has the given prefix, Local or Down.
func (l *Log) hasScope(a *wire.Act, prefix string) bool {
	return l.Lasting && strings.HasPrefix(a.GetTopic(), prefix)
}

// belongsAt reports whether site should store an act that its parent has.
func (s *session) belongsAt(a *wire.Act, site identity.Site) bool {
	home := identity.Site(a.GetHome())
	return s.topology.Carries(site, home) || s.hasScope(a, Down) && s.topology.Contains(home, site)
}

// Release removes acts from a lasting log. The caller must have stored them elsewhere and checked [Log.Passed].
func (l *Log) Release(ctx context.Context, list []Act) error {
	command := &wire.CommandActs{}
	for _, a := range list {
		id, err := hex.DecodeString(a.ID)
		if err != nil {
			return fmt.Errorf("release action record %q: %w", a.ID, err)
		}
		command.Acts = append(command.Acts, &wire.StoredAct{Id: id, Act: a.storageKey()})
	}
	return l.propose(ctx, KindRelease, command)
}

// Passed reports whether each neighbour has committed all acts in list that concern it.
func (l *Log) Passed(list []Act, neighbours []identity.Site) (bool, error) {
	for _, peer := range neighbours {
		acked, err := l.position(prefixAcked + peer.String())
		if err != nil {
			return false, err
		}
		s := l.session(nil, peer)
		for _, a := range list {
			// The peer lacks an act that lies after its acknowledged position, unless the act came from that peer.
			if a.Place > acked.GetSeq() && a.via != peer && s.concerns(a.storageKey()) {
				return false, nil
			}
		}
	}
	return true, nil
}

// acknowledge sends the peer the position up to which its log is committed here, unless that position was already sent.
func (s *session) acknowledge() error {
	held, err := s.position(prefixPeerPosition + s.peer.String())
	if err != nil || bytes.Equal(held.GetHead(), s.ackedHead) {
		return err
	}
	s.ackedHead = held.GetHead()
	return s.conn.Write(helloFrame(s.togglePositionMask(held)))
}

// recordAck stores the position up to which the peer has committed this site's log.
func (s *session) recordAck(ctx context.Context, held *wire.LogPlace) error {
	known, err := s.position(prefixAcked + s.peer.String())
	if err != nil {
		return err
	}
	after, err := s.resumePosition(s.peer, held)
	if err != nil || after == known.GetSeq() {
		return err
	}
	return s.propose(ctx, KindAcknowledged, &wire.CommandActs{
		Via:     s.peer.String(),
		Reached: &wire.LogPlace{Seq: after, Head: held.GetHead()},
	})
}
