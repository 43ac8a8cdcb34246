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

// challengeTTL is how long a user has to answer a challenge, such as the request for a second factor.
const challengeTTL = 5 * time.Minute

// linkTTL is how long a login link is valid. Such a link lets a new account log in once without its first password.
const linkTTL = time.Hour

// challengeStore holds this node's unanswered login challenges, such as CAPTCHAs and requests for a second factor.
type challengeStore struct {
	mu      sync.Mutex
	pending map[string]pendingChallenge
}

// purpose is the kind of a challenge. An ID is valid only for its own purpose.
type purpose uint8

const (
	forCaptcha purpose = iota + 1
	forFactor
	forLink
	forPasskey
	forProvider
)

type pendingChallenge struct {
	purpose purpose
	from    netip.Prefix // the network that the client connects from, while the user is unknown
	user    uint32       // the account number, once it is known
	// sessionEpoch is the account's SessionEpoch when the challenge was issued. That counter increases when the
	// password or the roles change, which invalidates the challenge.
	sessionEpoch uint32
	answer       string            // the CAPTCHA text
	firstFactor  string            // the factor used in the first step
	ceremony     *passkey.Ceremony // forPasskey: the state of the WebAuthn exchange
	flow         *idp.Flow         // forProvider: the state of the login at an external identity provider
	expiresAt    time.Time
}

// maxChallenges limits all pending challenges. At that limit, new challenges are refused until old ones end.
//
// maxChallengesPerClient limits the challenges of one source network or user. At that limit, a new challenge replaces
// the one that expires first.
const (
	maxChallenges          = 1 << 14
	maxChallengesPerClient = 64
)

// ErrBusy means that the node has reached its limit of logins in progress.
var ErrBusy = errors.New("too many people are logging in: try again in a minute")

// add stores a challenge under a new random ID, and returns the ID. It returns ErrBusy if the store is full.
func (s *challengeStore) add(challenge pendingChallenge, now time.Time) (string, error) {
	id := rand.Text()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.pending == nil {
		s.pending = map[string]pendingChallenge{}
	}
	s.evictIfClientFull(challenge.from, challenge.user)
	if len(s.pending) >= maxChallenges {
		for k, challenge := range s.pending {
			if now.After(challenge.expiresAt) {
				delete(s.pending, k)
			}
		}
		if len(s.pending) >= maxChallenges {
			return "", ErrBusy
		}
	}
	challenge.expiresAt = now.Add(challengeTTL)
	if challenge.purpose == forLink {
		challenge.expiresAt = now.Add(linkTTL)
	}
	s.pending[id] = challenge
	return id, nil
}

// evictIfClientFull drops one challenge of a source network or user that has reached maxChallengesPerClient. It drops
// the one that expires first.
func (s *challengeStore) evictIfClientFull(from netip.Prefix, user uint32) {
	n := 0
	firstToExpire := ""
	earliestExpiry := time.Time{}
	for k, challenge := range s.pending {
		if challenge.from != from || challenge.user != user {
			continue
		}
		n++
		if firstToExpire == "" || challenge.expiresAt.Before(earliestExpiry) {
			firstToExpire = k
			earliestExpiry = challenge.expiresAt
		}
	}
	if n >= maxChallengesPerClient {
		delete(s.pending, firstToExpire)
	}
}

// redeem returns the challenge with the given ID, and reports whether it is still valid. It removes the challenge
// unless keep is set.
func (s *challengeStore) redeem(id string, now time.Time, keep bool) (pendingChallenge, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	challenge, ok := s.pending[id]
	if !keep {
		delete(s.pending, id)
	}
	return challenge, ok && now.Before(challenge.expiresAt)
}

// NewCaptcha creates a CAPTCHA image, and stores its answer under the returned ID.
func (svc *Service) NewCaptcha(from netip.Addr) (id string, png []byte, err error) {
	text, png := drawCaptcha()
	id, err = svc.challenges.add(pendingChallenge{purpose: forCaptcha, answer: text, from: sourcePrefix(from)},
		time.Now())
	return id, png, err
}

// accountForTicket returns the account that a ticket or login link belongs to. A ticket is the ID of a challenge for
// the second factor. The call consumes the ticket or link unless keep is set. Both are invalid if the password or the
// roles have changed since they were issued.
func (svc *Service) accountForTicket(id string, p purpose, keep bool) (*storedAccount, pendingChallenge, error) {
	now := time.Now()
	challenge, ok := svc.challenges.redeem(id, now, keep)
	if !ok || challenge.purpose != p {
		return nil, challenge, ErrNoSession
	}
	a, err := svc.loadAccount(challenge.user)
	if err == nil && (a.SessionEpoch != challenge.sessionEpoch || checkActive(a, now) != nil) {
		return nil, challenge, ErrNoSession
	}
	return a, challenge, err
}
