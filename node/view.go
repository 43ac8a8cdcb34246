package node

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"go.etcd.io/bbolt"

	"fengsui/cascade/journal"
	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/federation/fsm"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/auth/enrol"
	"fengsui/node/config"
	"fengsui/node/site/backup"
	"fengsui/node/site/backup/nodefiles"
	"fengsui/node/storage/format"
	"fengsui/node/storage/schema"
)

// recoveryCommands returns the ledger commands that begin a new epoch and revoke the site's other nodes. It also lists
// the revoked nodes in r.Revoked. f is the site's replicated state.
//
// An epoch is a generation of the site's record numbering. With a new epoch, the parent never mistakes a new record for
// an old one with the same number.
func (r *RecoveryResult) recoveryCommands(
	cfg *config.Config, f *fsm.FSM, reason string,
) (list []ledger.Command, err error) {
	now := time.Now()
	add := func(kind uint16, at time.Time, body []byte) {
		// Version is the version of the body's layout.
		c := ledger.Command{Kind: kind, Version: 1, At: at, Body: body}
		_, _ = rand.Read(c.ID[:]) // never fails
		list = append(list, c)
	}
	err = f.View(func(tx *bbolt.Tx) error {
		// The epoch comes first. An audit record in the old one would fork a stream that went on after the backup.
		_, epoch, _, err := journal.Own(tx.Bucket([]byte(schema.TableJournal)))
		if err != nil {
			return err
		}
		// An epoch is numbered by its second, and the lost node may have begun one in this second.
		add(journal.KindNewEpoch, now.Add(time.Second), journal.NewEpochBody(r.Site, epoch))
		// The register is the table of the site's enrolled nodes and child sites.
		nodes, err := register.Members(tx.Bucket([]byte(schema.TableRegister)), wire.PurposeNode)
		if err != nil {
			return err
		}
		for _, m := range nodes {
			if m.Node == cfg.Node || m.State != wire.EnrolApproved {
				continue
			}
			body, err := register.RevokeBody(m, cfg.Node, reason)
			if err != nil {
				return err
			}
			// KindDecide is the command that approves, rejects or, as here, revokes a member.
			add(register.KindDecide, now, body)
			r.Revoked = append(r.Revoked, m.Node)
		}
		return nil
	})
	return list, err
}

// noteTreePosition reads the restored site's parent, child sites and other nodes from state. It records the parent in
// r, and adds to r the notes about the data that may be missing since the backup.
func (r *RecoveryResult) noteTreePosition(
	state *fsm.FSM, cfg *config.Config, restoredBackup *backup.Copy, sealer *gmcrypto.Sealer,
) error {
	addresses := nodefiles.Addresses(restoredBackup, sealer)
	position := nodefiles.TreePosition{Address: cmp.Or(addresses["advertise"], addresses["listen"])}
	err := state.View(func(tx *bbolt.Tx) error {
		b := tx.Bucket([]byte(schema.TableRegister))
		parent, errParent := register.ParentOf(b)
		nodes, errNodes := register.Members(b, wire.PurposeNode)
		sites, errSites := register.Members(b, wire.PurposeSite)
		for _, m := range append(nodes, sites...) {
			if m.State != wire.EnrolApproved || m.Standby {
				continue
			}
			if m.Purpose == wire.PurposeSite {
				position.Children = append(position.Children, m.Site)
			} else if m.Node != restoredBackup.Node {
				position.Others = append(position.Others, m.Node)
			}
		}
		position.Parent = parent.GetSite()
		return errors.Join(errParent, errNodes, errSites)
	})
	r.Parent = position.Parent
	r.AddMissingSinceBackup(position, cfg)
	return err
}

// checkNodeNameUnused returns an error if the site has ever had a node with that name, because the restored node would
// have a different key.
func checkNodeNameUnused(f *fsm.FSM, site identity.Site, node string) error {
	return f.View(func(tx *bbolt.Tx) error {
		m, err := register.MemberOf(tx.Bucket([]byte(schema.TableRegister)), wire.PurposeNode, site, node)
		if err == nil && m != nil {
			err = fmt.Errorf("%s has had a node %s: give the restored one a name of its own (node: in %s)", site, node,
				config.FileName)
		}
		return err
	})
}

// Entries returns the journal entries (batches of records) of one class, oldest first, from the start of the journal.
// It stops at the first entry that has been archived.
func (n *Node) Entries(class wire.Class) (all []*journal.Entry, err error) {
	err = n.Table(schema.TableJournal).View(func(b *bbolt.Bucket) error {
		const pageBytes = 1 << 20
		from := uint64(1) // the first position in the journal
		for {
			page, err := journal.Read(b, class, from, pageBytes)
			if err != nil {
				return err
			}
			all = append(all, page.Entries...)
			from = page.Next
			// Away is set if the next entries are archived.
			if page.End || page.Away != nil {
				return nil
			}
		}
	})
	return all, err
}

// ClosedRuns returns the number of runs (ranges of journal entries, each archived as one segment) that are closed and
// wait to be archived.
func (n *Node) ClosedRuns() (count int) {
	runs, _ := n.mesh.Runs() // on error the count is 0; the next commit reports the unreadable state
	for _, r := range runs {
		// A run is Dropped from the state once it has been archived.
		if r.Closed && !r.Dropped {
			count++
		}
	}
	return count
}

// existingSite reads the state that a site must take into account when it joins a parent. The data directory must be
// locked.
func existingSite(cfg *config.Config) (site enrol.ExistingSite, err error) {
	dir := filepath.Join(cfg.Data, format.StateDir)
	if _, err := os.Stat(dir); errors.Is(err, os.ErrNotExist) { // it has never run
		return site, nil
	}
	f, err := fsm.Open(dir, tables(identity.Site(cfg.Site)))
	if err != nil {
		return site, err
	}
	err = f.View(func(tx *bbolt.Tx) error {
		b := tx.Bucket([]byte(schema.TableRegister))
		nodes, errNodes := register.Members(b, wire.PurposeNode)
		children, errChildren := register.Members(b, wire.PurposeSite)
		keys, errKeys := register.KeysOf(b)
		parent, errParent := register.ParentOf(b)
		topologyDoc, errTopology := register.TopologyOf(b)
		site.HasTopologyDocument = topologyDoc != nil
		// The chain stays empty until the parent has certified the site's key. In that state the site needs a new key.
		site.NeedsNewKey = keys != nil && len(keys.Chain) == 0
		for _, m := range nodes {
			if m.State == wire.EnrolApproved && m.Node != cfg.Node {
				site.OtherNodes = append(site.OtherNodes, m.Node)
			}
			// GetDrawn returns the time when the site's keys were last generated. A node that was revoked after that
			// time still knows the keys.
			if m.State == wire.EnrolRevoked && m.DecidedAt > keys.GetDrawn() {
				site.NeedsNewKey = true
			}
		}
		for _, m := range children {
			if m.State == wire.EnrolApproved && !m.Standby {
				site.Children = append(site.Children, m.Site)
			}
		}
		// A parent named by the topology document takes precedence over the registered one. Place returns a site's
		// position in the document, and Station its addresses.
		if place := topologyDoc.Place(identity.Site(cfg.Site)); place.IsOrdered() {
			site.Parent = &enrol.ParentSite{Site: place.Parent, Addrs: topologyDoc.Station(place.Parent).Addrs}
		} else if parent != nil {
			site.Parent = &enrol.ParentSite{Site: identity.Site(parent.Site)}
			for _, n := range parent.Nodes {
				site.Parent.Addrs = append(site.Parent.Addrs, n.Address)
			}
		}
		return errors.Join(errNodes, errChildren, errKeys, errParent, errTopology)
	})
	return site, errors.Join(err, f.Close())
}
