package mesh

import (
	"sync"
	"time"

	"fengsui/federation/link"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// agentsMax bounds how many agents with a failed handshake are remembered. Beyond it all are forgotten, and each needs
// one more attempt.
const agentsMax = 16384

// formerAgents keeps agents connected that pin the root which the site had before it joined a parent. A handshake does
// not reveal which root the client pins, so an agent that aborted its last handshake is presented with the node's chain
// under the former root.
type formerAgents struct {
	chain []*identity.Certificate

	mu         sync.Mutex
	unfinished map[gmcrypto.Fingerprint]bool
}

// withFormerAgents adds formerAgents to a link's checks, if the site has a former root.
func (m *Mesh) withFormerAgents(cfg link.Config) link.Config {
	joined := m.Cred.Member.Joined
	if joined == nil || joined.Chain == "" {
		return cfg
	}
	chain, err := identity.ParsePEM([]byte(joined.Chain))
	if err != nil {
		m.Log.Warn("agents that pin the site's former root cannot connect", "error", err)
		return cfg
	}
	a := &formerAgents{chain: chain, unfinished: map[gmcrypto.Fingerprint]bool{}}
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
func (a *formerAgents) beginHandshake(key gmcrypto.Fingerprint) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.unfinished[key] {
		delete(a.unfinished, key)
		return time.Now().Before(a.chain[0].NotAfter())
	}
	if len(a.unfinished) >= agentsMax {
		clear(a.unfinished)
	}
	a.unfinished[key] = true
	return false
}

func (a *formerAgents) finishHandshake(key gmcrypto.Fingerprint) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.unfinished, key)
}
