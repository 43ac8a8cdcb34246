package response

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/node/feature/agent/protocol"
	"fengsui/node/feature/hosts"
	"fengsui/node/soc/plan"
	"fengsui/node/storage/docstore"
)

// slowHost hears of an isolation at its next visit.
type slowHost struct{ from, until time.Time }

func (h *slowHost) Hold(_ context.Context, _ string, i hosts.Isolation) error {
	if time.Until(i.Until) > protocol.IsolationMax {
		return docstore.ErrInvalid
	}
	h.from, h.until = time.Now().Add(50*time.Second), i.Until
	return nil
}

func (h *slowHost) ReleaseHold(context.Context, string) error {
	h.until = time.Now()
	return nil
}

func (h *slowHost) IsHeld(host string) (bool, error) {
	if host != server {
		return false, docstore.ErrUnknown
	}
	return time.Now().After(h.from) && time.Now().Before(h.until), nil
}

func TestAnAgentIsolatesItsHostForAStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		s.stop()
		s.cfg.Agents = Agents(&slowHost{})
		s.start(s.cfg)
		s.add("hosts", Device{Profile: "agent"})
		_, tick := s.incident("后门植入事件", false)
		must(0, tick(1, 2))
		id := s.reaches("", Active).ID
		must(0, tick(3, 4, 5, 6))
		s.reaches(id, Ended)
		s.reaches(s.ask(plan.Isolate, "10.0.0.3", time.Hour), Failed)
	})
}
