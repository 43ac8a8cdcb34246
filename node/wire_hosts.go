package node

import (
	"context"
	"net/netip"
	"slices"

	"fengsui/federation/link"
	"fengsui/node/agent/visit"
	"fengsui/node/fleet"
	"fengsui/node/monitor"
	"fengsui/node/soc/specimens"
)

// openHosts lets enrolled hosts visit, and joins what they report to logs, alerts, weaknesses, assets and the judging of files.
func (n *Node) openHosts() (err error) {
	log := n.log.With("part", "hosts")
	cfg := fleet.Config{
		Site: n.site, Cabinet: n.cabinet(), Shelves: n.shelves, Blobs: n.tree.blobs,
		Authority: n.cred, Leads: n.mesh.cluster.IsLeader, Raise: n.raise, Survey: n.survey, Sighted: n.assets.Take, Logger: log,
		Nodes: func() (list []string) {
			for _, a := range n.mesh.addrs() {
				list = append(list, a.GetAddress())
			}
			slices.Sort(list) // the same from every node
			return list
		},
		Sample: func(host string, s *visit.Sample) {
			n.specimens.Offer(specimens.Sample{Name: s.Path, From: "host", Where: host, Data: s.Content})
		},
	}
	cfg.Takes = func() bool { return n.agentInput() != nil }
	cfg.Events = func(ctx context.Context, host string, batches []byte) error {
		if a := n.agentInput(); a != nil {
			return a.Take(ctx, host, batches)
		}
		return errNoAgents
	}
	if n.hosts, err = fleet.Open(cfg); err != nil {
		return err
	}
	n.mesh.link.Handle(link.KindHost, func(ctx context.Context, s *link.Stream) {
		from, _ := netip.ParseAddrPort(s.RemoteAddr().String()) // a guest's is where its packets come from
		if err := n.hosts.Serve(ctx, s, fleet.Guest{Key: s.Peer().Key.Fingerprint(), From: from.Addr().Unmap(), Vouch: s.Vouch}); err != nil {
			log.Debug("a host was not served to its end", "error", err) // anybody can cause that: it is counted, and the host logs it
		}
	})
	n.addFamily(monitor.Family{Name: "fengsui_host_visits_total", Help: "Visits of hosts' agents.", Kind: monitor.Counter, Labels: []string{"outcome"}, Read: func(emit func(float64, ...string)) {
		emit(float64(n.hosts.Visits()), "served")
		emit(float64(n.hosts.Refused()), "refused")
	}})
	return nil
}
