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

// Beginnings of topics that say how far the acts of a lasting log travel. Those of other topics are held from their home up.
const (
	Local = "local." // they never leave their origin
	Down  = "down."  // every site below their home gets them too
)

// ErrQuotaExceeded says that a lasting log holds as much of this site as it may. Nothing was written.
var ErrQuotaExceeded = errors.New("the ledger holds as much of open cases as it may: close what is done")

func (l *Log) hasScope(a *wire.Act, prefix string) bool {
	return l.Lasting && strings.HasPrefix(a.GetTopic(), prefix)
}

// belongsAt tells whether a site is to hold an act that its parent has.
func (s *session) belongsAt(a *wire.Act, site identity.Site) bool {
	home := identity.Site(a.GetHome())
	return s.topology.Carries(site, home) || s.hasScope(a, Down) && s.topology.Contains(home, site)
}

// Release takes acts out of a lasting log. The caller has put them somewhere else, and has asked Passed.
func (l *Log) Release(ctx context.Context, list []Act) error {
	command := &wire.CommandActs{}
	for _, a := range list {
		id, err := hex.DecodeString(a.ID)
		if err != nil {
			return fmt.Errorf("release act %q: %w", a.ID, err)
		}
		command.Acts = append(command.Acts, &wire.StoredAct{Id: id, Act: a.storageKey()})
	}
	return l.propose(ctx, KindRelease, command)
}

// Passed tells whether each neighbour has committed all of the acts that concern it.
func (l *Log) Passed(list []Act, neighbours []identity.Site) (bool, error) {
	for _, peer := range neighbours {
		taken, err := l.position(prefixAcked + peer.String())
		if err != nil {
			return false, err
		}
		s := l.session(nil, peer)
		for _, a := range list {
			if a.Place > taken.GetSeq() && a.via != peer && s.concerns(a.storageKey()) {
				return false, nil
			}
		}
	}
	return true, nil
}

// acknowledge tells the peer how far its log is committed here, unless it was told.
func (s *session) acknowledge() error {
	held, err := s.position(prefixHeld + s.peer.String())
	if err != nil || bytes.Equal(held.GetHead(), s.ackedHead) {
		return err
	}
	s.ackedHead = held.GetHead()
	return s.conn.Write(helloFrame(s.maskPosition(held)))
}

// recordAck writes down how far the peer has committed this site's log.
func (s *session) recordAck(ctx context.Context, held *wire.LogPlace) error {
	known, err := s.position(prefixAcked + s.peer.String())
	if err != nil {
		return err
	}
	after, err := s.resumePosition(s.peer, held)
	if err != nil || after == known.GetSeq() {
		return err
	}
	return s.propose(ctx, KindTaken, &wire.CommandActs{Via: s.peer.String(), Reached: &wire.LogPlace{Seq: after, Head: held.GetHead()}})
}
