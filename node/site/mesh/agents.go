package mesh

import (
	"sync"
	"time"

	"fengsui/federation/link"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// unfinishedHandshakesMax limits how many agents with an unfinished handshake are remembered. At the limit all are
// forgotten, so each of them needs one more attempt to connect.
const unfinishedHandshakesMax = 16384

// formerRootFallback lets agents connect that still trust only the site's former root certificate. A site's root
// changes when the site joins a parent.
//
// A handshake does not reveal which root an agent has pinned. The node therefore presents its current chain first. If
// the agent aborts that handshake, the node presents its chain under the former root at the agent's next attempt.
type formerRootFallback struct {
	chain []*identity.Certificate

	mu                   sync.Mutex
	unfinishedHandshakes map[gmcrypto.Fingerprint]bool
}

// withFormerRootFallback wraps the Verify and Admit callbacks of cfg with a formerRootFallback, if the site has a
// former root.
func (m *Mesh) withFormerRootFallback(cfg link.Config) link.Config {
	joined := m.Cred.Member.Joined
	if joined == nil || joined.Chain == "" {
		return cfg
	}
	chain, err := identity.ParsePEM([]byte(joined.Chain))
	if err != nil {
		m.Log.Warn("agents that pin the site's former root cannot connect", "error", err)
		return cfg
	}
	a := &formerRootFallback{chain: chain, unfinishedHandshakes: map[gmcrypto.Fingerprint]bool{}}
	verify, admit := cfg.Verify, cfg.Admit
	cfg.Verify = func(chain []*identity.Certificate) (identity.Peer, error) {
		p, err := verify(chain)
		// An agent connects with an enrolment certificate whose node name is "agent".
		if err == nil && p.Role == identity.RoleEnrolling && p.Node == "agent" &&
			a.beginHandshake(p.Key.Fingerprint()) {
			// Show is the chain that the server presents to this peer instead of its usual one.
			p.Show = a.chain
		}
		return p, err
	}
	cfg.Admit = func(p identity.Peer, k link.Kind) error {
		// Admit is called with KindLink to accept the connection itself, so the handshake has succeeded.
		if k == link.KindLink && p.Role == identity.RoleEnrolling {
			a.finishHandshake(p.Key.Fingerprint())
		}
		return admit(p, k)
	}
	return cfg
}

// beginHandshake records the start of an agent's handshake, and reports whether to present the former chain. It returns
// true if the agent's previous handshake did not finish and the former chain has not expired. Failed attempts thus
// alternate between the two chains.
func (f *formerRootFallback) beginHandshake(key gmcrypto.Fingerprint) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.unfinishedHandshakes[key] {
		delete(f.unfinishedHandshakes, key)
		return time.Now().Before(f.chain[0].NotAfter())
	}
	if len(f.unfinishedHandshakes) >= unfinishedHandshakesMax {
		clear(f.unfinishedHandshakes)
	}
	f.unfinishedHandshakes[key] = true
	return false
}

func (f *formerRootFallback) finishHandshake(key gmcrypto.Fingerprint) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.unfinishedHandshakes, key)
}
