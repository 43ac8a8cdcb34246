package node

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"fengsui/federation/link"
	"fengsui/node/api"
	"fengsui/node/doctor"
	"fengsui/node/feeds"
	"fengsui/node/member"
)

// openDoctor makes what inspects the node, and what watches its sensors and senders.
func (n *Node) openDoctor() error {
	c := n.cfg
	in := func(dir string) string { return filepath.Join(c.Data, dir) }
	n.doctor = &doctor.Doctor{
		Config: c, Version: n.opt.Version, Signer: signer{n.cred}, Node: n.tellDoctor, Peer: n.askVitals, VerifyAudit: booksPort{n}.VerifyAudit,
		Expires: func() time.Time { return n.cred.Certificate().NotAfter() },
		Shelves: []doctor.Shelf{
			{Kind: "store", Days: min(c.Store.EventDays, c.Store.LogDays), Dirs: []string{in(storeDir)}},
			{Kind: "archive", Days: c.History.Days, Dirs: []string{in(archiveDir)}},
			{Kind: "evidence", Dirs: []string{n.evidence.Dir(), c.Files.Store}},
			{Kind: "ledger", Dirs: []string{in(stateDir), in(raftDir)}},
			{Kind: "waiting", Dirs: []string{in(eventsDir), in(spoolDir)}},
		},
	}
	zones, err := readZones(c)
	if err != nil {
		return err
	}
	n.feeds = &feeds.Watch{Inputs: n.inputsStatus, Assets: n.known.assets, Sources: func() []api.CaptureStatus { return append(n.sensor.Sources(), n.sensor.Replayed()...) }}
	for _, z := range zones {
		n.feeds.Names = append(n.feeds.Names, z.Name)
	}
	n.feeds.Zones, err = openZones(c)
	return err
}

func (n *Node) tellDoctor(ctx context.Context) (doctor.Node, error) {
	out := doctor.Node{Rules: n.people.Rules(), Module: n.cred.SiteKey().Holder().Module(), Certificates: []api.Expiry{
		{Kind: "node", Until: n.cred.Certificate().NotAfter()}, {Kind: "site", Until: n.cred.SiteCertificate().NotAfter()}, {Kind: "root", Until: n.cred.Root().NotAfter()},
	}}
	if c := n.cfg.Console; c.Listen != "" && !c.Plain {
		if until, err := n.proofs.Expires(); err == nil { // else the node's health says why
			out.Certificates = append(out.Certificates, api.Expiry{Kind: "console", Until: until})
		}
	}
	if offset, known := n.tree.up.offset(); known {
		out.ParentOffset = &offset
	}
	var errs [7]error
	out.Status, errs[0] = nodePort{n}.Status(ctx)
	out.Health, errs[1] = nodePort{n}.Health(ctx)
	out.Tree, errs[2] = nodePort{n}.Topology(ctx)
	out.Books, errs[3] = nodePort{n}.Balance(ctx)
	out.Receipts, errs[4] = booksPort{n}.Receipts(ctx)
	out.Policies, errs[5] = policiesPort{n}.Policies(ctx)
	out.Accounts, errs[6] = n.people.Accounts()
	return out, errors.Join(errs[:]...)
}

func (n *Node) askVitals(ctx context.Context, node string) (api.Vitals, error) {
	conn, err := n.mesh.openNode(ctx, node, link.KindMember)
	if err != nil {
		return api.Vitals{}, err
	}
	return member.AskVitals(ctx, conn)
}

// leaderAway is how long a node may be without a leader before what it knows of others counts as old.
const leaderAway = 30 * time.Second

// keepReady opens the door to children once this node has caught up with its leader, and shuts it while there has been none for long: a child that
// was revoked meanwhile would be let in, and others find a better node.
func (m *mesh) keepReady(ctx context.Context) {
	for ctx.Err() == nil {
		if err := m.cluster.Catchup(ctx); err != nil {
			select {
			case <-ctx.Done():
			case <-time.After(joinRetryFirst):
			}
			continue
		}
		m.door.Ready(true)
		m.awaitAway(ctx)
		if ctx.Err() == nil {
			m.door.Ready(false)
			m.link.Readmit()
		}
	}
}

// awaitAway returns when there has been no leader for leaderAway, or ctx ends.
func (m *mesh) awaitAway(ctx context.Context) {
	var since time.Time
	for {
		changed := m.cluster.LeaderWatch()
		var late <-chan time.Time
		if _, ok := m.cluster.Leader(); ok {
			since = time.Time{}
		} else {
			if since.IsZero() {
				since = time.Now()
			}
			late = time.After(leaderAway - time.Since(since))
		}
		select {
		case <-ctx.Done():
			return
		case <-late:
			return
		case <-changed:
		}
	}
}
