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

// An act is one action that a person takes on a case, and the case's home is the site that it belongs to. A lasting log
// is a log whose acts never expire.
//
// These topic prefixes set how far the acts of a lasting log are replicated. Acts of other topics are stored at their
// home site and the sites above it.
const (
	Local = "local." // acts never leave the site that made them
	Down  = "down."  // acts also go to every site below their home
)

// ErrQuotaExceeded means that this site's acts have used up the bytes allowed to them in a lasting log. Nothing was
// written.
var ErrQuotaExceeded = errors.New("the ledger holds as much of open cases as it may: close what is done")

// hasScope reports whether this is a lasting log and the act's topic has the given prefix, Local or Down.
func (l *Log) hasScope(a *wire.Act, prefix string) bool {
	return l.Lasting && strings.HasPrefix(a.GetTopic(), prefix)
}

// belongsAt reports whether site should store an act. It should if the data of the act's home passes through site, or
// if the act has a Down topic and site is at or below its home.
//
// The receiver, a session, exchanges the acts of a log with one neighbouring site, the peer.
func (s *session) belongsAt(a *wire.Act, site identity.Site) bool {
	home := identity.Site(a.GetHome())
	return s.topology.Carries(site, home) || s.hasScope(a, Down) && s.topology.Contains(home, site)
}

// Release removes acts from a lasting log. The caller must have stored them elsewhere, and must have checked with
// [Log.Passed] that the neighbouring sites have them.
func (l *Log) Release(ctx context.Context, list []Act) error {
	command := &wire.CommandActs{}
	for _, a := range list {
		id, err := hex.DecodeString(a.ID)
		if err != nil {
			return fmt.Errorf("release action record %q: %w", a.ID, err)
		}
		// storageKey returns a wire.Act with only the fields that locate the act: its case and the site that made it.
		command.Acts = append(command.Acts, &wire.StoredAct{Id: id, Act: storageKey(a)})
	}
	return l.propose(ctx, KindRelease, command)
}

// Passed reports whether each neighbour (the parent or a child) has committed all acts in list that must be sent to it.
func (l *Log) Passed(list []Act, neighbours []identity.Site) (bool, error) {
	for _, peer := range neighbours {
		acked, err := l.position(prefixAcked + peer.String())
		if err != nil {
			return false, err
		}
		// This session has no connection. It serves only to ask which acts concern the peer.
		s := l.session(nil, peer)
		for _, a := range list {
			// a.Place is the act's position in this site's log. The peer lacks an act that lies after its acknowledged
			// position, unless the act came from that peer (a.Via).
			if a.Place > acked.GetSeq() && a.Via != peer && s.shouldSend(storageKey(a)) {
				return false, nil
			}
		}
	}
	return true, nil
}

// acknowledge sends the peer the position up to which its log is committed here, unless that position was already sent.
// A position is a sequence number and a head, which is the digest of the log up to that number.
func (s *session) acknowledge() error {
	held, err := s.position(prefixPeerPosition + s.peer.String())
	if err != nil || bytes.Equal(held.GetHead(), s.ackedHead) {
		return err
	}
	s.ackedHead = held.GetHead()
	// An acknowledgement reuses the hello frame that opens a session. togglePositionMask XORs the head with a digest of
	// the routing scope, which determines the acts that the two sites exchange. If that scope changes, the position
	// matches nothing, and the peer sends its log from the start.
	return s.conn.Write(helloFrame(s.togglePositionMask(held)))
}

// recordAck stores the position up to which the peer has committed this site's log. held is the position that the peer
// has reported.
func (s *session) recordAck(ctx context.Context, held *wire.LogPlace) error {
	known, err := s.position(prefixAcked + s.peer.String())
	if err != nil {
		return err
	}
	// after is the sequence number of held, or 0 if held does not match this site's log.
	after, err := s.resumePosition(s.peer, held)
	if err != nil || after == known.GetSeq() {
		return err
	}
	return s.propose(ctx, KindAcknowledged, &wire.CommandActs{
		Via:     s.peer.String(),
		Reached: &wire.LogPlace{Seq: after, Head: held.GetHead()},
	})
}
