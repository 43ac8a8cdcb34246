package cluster

import (
	"context"
	"errors"
	"testing"
)

func TestACallWithAnEndedContextHasNoEffect(t *testing.T) {
	s := newSite(t, 3, nil)
	leader := s.leader()
	follower := s.others(leader)[0]
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	calls := map[string]func(c *Cluster) error{
		"Propose": func(c *Cluster) error {
			_, err := c.Propose(ended, record(1))
			return err
		},
		"ProposeAtPeers": func(c *Cluster) error {
			_, err := c.ProposeAtPeers(ended, record(2))
			return err
		},
		"AddVoter": func(c *Cluster) error { return c.AddVoter(ended, "new", "127.0.0.1:1") },
		"Remove":   func(c *Cluster) error { return c.Remove(ended, follower.name) },
		"HandOver": func(c *Cluster) error { return c.HandOver(ended, follower.name) },
	}
	for name, call := range calls {
		for _, node := range []*member{leader, follower} {
			// A select chooses at random among its ready cases, so one call would show little.
			for range 50 {
				err := call(node.cluster)
				if !errors.Is(err, context.Canceled) || errors.Is(err, ErrUnknownOutcome) {
					t.Errorf("%s on %s returns %v, want the context's error and a known outcome", name, node.name, err)
					break
				}
			}
		}
	}

	follower.persist(record(3))
	if recorded := s.converged(s.nodes...); len(recorded) != 1 {
		t.Errorf("the site has %d records, want only the one proposed afterwards", len(recorded))
	}
	if servers := leader.cluster.Servers(); len(servers) != 3 {
		t.Errorf("the site has the nodes %v, want its three", servers)
	}
}
