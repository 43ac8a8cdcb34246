package mesh

import (
	"sync"
	"time"

	"fengsui/federation/link"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// unfinishedHandshakesMax bounds how many agents with a failed handshake are remembered. Beyond it all are forgotten, and each needs
// one more attempt.
const unfinishedHandshakesMax = 16384

// formerRootFallback keeps agents connected that pin the root which the site had before it joined a parent. A handshake does
// not reveal which root the client pins, so an agent that aborted its last handshake is presented with the node's chain
// under the former root.
type formerRootFallback struct {
	chain []*identity.Certificate

	mu                   sync.Mutex
	unfinishedHandshakes map[gmcrypto.Fingerprint]bool
}

// withFormerRootFallback adds formerRootFallback to a link's checks, if the site has a former root.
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
		if err == nil && p.Role == identity.RoleEnrolling && p.Node == "agent" &&
			a.beginHandshake(p.Key.Fingerprint()) {
			p.Show = a.chain
		}
		return p, err
	}
	cfg.Admit = func(p identity.Peer, k link.Kind) error {
		if k == link.KindLink && p.Role == identity.RoleEnrolling {
			a.finishHandshake(p.Key.Fingerprint())
		}
		return admit(p, k)
	}
	return cfg
}

// beginHandshake records the start of an agent's handshake, and reports whether to present the former chain.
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
