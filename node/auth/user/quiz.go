package user

import (
	"crypto/rand"
	"errors"
	"net/netip"
	"sync"
	"time"

	"fengsui/node/auth/user/idp"
	"fengsui/node/auth/user/passkey"
)

// ticketTTL is how long somebody may look for their telephone.
const ticketTTL = 5 * time.Minute

// linkTTL is how long a link is good.
const linkTTL = time.Hour

// challengeStore is what this node waits for: answers to pictures, and codes after passwords.
type challengeStore struct {
	mu      sync.Mutex
	pending map[string]pendingChallenge
}

// purpose is what is waited for. An ID is good for its own purpose only.
type purpose uint8

const (
	forCaptcha purpose = iota + 1
	forFactor
	forLink
	forPasskey
	forProvider
)

type pendingChallenge struct {
	purpose     purpose
	from        netip.Prefix // who asked, while nobody knows who they are
	user        uint32       // … and afterwards
	epoch       uint32       // of that account
	answer      string       // of a picture
	firstFactor string       // how the first step was taken
	ceremony    *passkey.Ceremony
	flow        *idp.Flow
	until       time.Time
}

// maxChallenges bounds them; then the next to come have to wait for the first to end. maxChallengesPerClient is what one house may have of them: its oldest gives way.
const (
	maxChallenges          = 1 << 14
	maxChallengesPerClient = 64
)

// ErrBusy says that a node waits for as many logins as it can.
var ErrBusy = errors.New("too many people are logging in: try again in a minute")

func (s *challengeStore) add(w pendingChallenge, now time.Time) (string, error) {
	id := rand.Text()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.pending == nil {
		s.pending = map[string]pendingChallenge{}
	}
	s.evictOldest(w.from, w.user)
	if len(s.pending) >= maxChallenges {
		for k, w := range s.pending {
			if now.After(w.until) {
				delete(s.pending, k)
			}
		}
		if len(s.pending) >= maxChallenges {
			return "", ErrBusy
		}
	}
	w.until = now.Add(ticketTTL)
	if w.purpose == forLink {
		w.until = now.Add(linkTTL)
	}
	s.pending[id] = w
	return id, nil
}

// evictOldest drops the oldest of a house, or of a person, that has as many as it may.
func (s *challengeStore) evictOldest(from netip.Prefix, user uint32) {
	n, oldest, until := 0, "", time.Time{}
	for k, w := range s.pending {
		if w.from != from || w.user != user {
			continue
		}
		if n++; oldest == "" || w.until.Before(until) {
			oldest, until = k, w.until
		}
	}
	if n >= maxChallengesPerClient {
		delete(s.pending, oldest)
	}
}

// redeem returns what was asked under an ID, once; keep leaves it for another try.
func (s *challengeStore) redeem(id string, now time.Time, keep bool) (pendingChallenge, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	w, ok := s.pending[id]
	if !keep {
		delete(s.pending, id)
	}
	return w, ok && now.Before(w.until)
}

// NewCaptcha draws letters that a person can read, and remembers them under an ID.
func (svc *Service) NewCaptcha(from netip.Addr) (id string, png []byte, err error) {
	text, png := drawCaptcha()
	id, err = svc.challenges.add(pendingChallenge{purpose: forCaptcha, answer: text, from: sourcePrefix(from)}, time.Now())
	return id, png, err
}

// accountForTicket returns whose ticket or link it is. A change of the password or the roles since has ended it.
func (svc *Service) accountForTicket(id string, p purpose, keep bool) (*storedAccount, pendingChallenge, error) {
	now := time.Now()
	w, ok := svc.challenges.redeem(id, now, keep)
	if !ok || w.purpose != p {
		return nil, w, ErrNoSession
	}
	a, err := svc.loadAccount(w.user)
	if err == nil && (a.Epoch != w.epoch || checkActive(a, now) != nil) {
		return nil, w, ErrNoSession
	}
	return a, w, err
}
