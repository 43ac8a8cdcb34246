package mesh

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"

	"fengsui/cascade/register"
	"fengsui/federation/cluster"
	"fengsui/federation/durable"
	"fengsui/gmcrypto/identity"
	"fengsui/node/storage/datadir"
	"fengsui/node/storage/format"
	"fengsui/node/storage/schema"
)

// These names are used both here and in the inventory, which watches the files of the data directory and records each
// missing or damaged one as a loss.
const (
	KindLedger = "ledger" // the kind of loss for the Raft log, snapshots and state
	StartsFile = "starts" // the file that counts this node's starts
)

func (m *Mesh) raftDir() string { return filepath.Join(m.Config.Data, format.RaftDir) }

// offlineClusterConfig returns the configuration for working on the files of a closed cluster.
func (m *Mesh) offlineClusterConfig() cluster.Config {
	cfg := cluster.Config{
		Node:         m.Cred.Member.Node,
		Dir:          m.raftDir(),
		Advertise:    m.Link.Advertise(),
		FSM:          m.State,
		FreeBytesMin: uint64(m.Config.Limits.FreeBytes),
		Logger:       m.Log.With("part", "raft"),
	}
	// Tests and simulations use this hook to adjust the configuration.
	if m.opt.Raft != nil {
		m.opt.Raft(&cfg)
	}
	return cfg
}

// openRepaired opens the Raft cluster. A damaged log is moved aside. If files are damaged or missing and this is the
// site's only node, the cluster is rebuilt from the node's own state (the database that the log is applied to) and
// opened again. If the site has other nodes, openRepaired returns the error, and the caller must use Mesh.refetchState.
func (m *Mesh) openRepaired() (*cluster.Cluster, error) {
	c, err := m.openCluster()
	switch {
	case errors.Is(err, cluster.ErrLogDamaged):
		m.Log.Error("the ledger's log is damaged and is put aside", "error", err)
		movedTo, repairErr := cluster.DropLog(m.raftDir())
		if repairErr != nil {
			return nil, errors.Join(err, repairErr)
		}
		m.Inventory.Report(datadir.Loss{
			File:    format.RaftDir + "/log",
			Kind:    KindLedger,
			Problem: datadir.Unreadable,
			MovedTo: movedTo,
		})
		// From here on, treat the log as lost.
		err = cluster.ErrLogLost
	case errors.Is(err, cluster.ErrMissing):
		// Files are missing. Report the loss, unless an earlier report of it has not been resolved yet.
		alreadyReported := slices.ContainsFunc(m.Inventory.Losses(), func(l datadir.Loss) bool {
			return l.Kind == KindLedger && l.Restored.IsZero()
		})
		if !alreadyReported {
			m.Inventory.Report(datadir.Loss{File: format.RaftDir, Kind: KindLedger, Problem: datadir.Unreadable})
		}
	default:
		// The cluster has opened, or has failed for a reason other than lost files.
		return c, err
	}
	// Only a node that is certain to be alone may rebuild the cluster from its own state. Reseed does that, and its nil
	// argument means that there is no other member.
	if others, known := m.otherNodes(); !known || len(others) > 0 {
		return nil, err
	}
	if repairErr := cluster.Reseed(m.offlineClusterConfig(), nil); repairErr != nil {
		return nil, fmt.Errorf("%w; %w", err, repairErr)
	}
	return m.openCluster()
}

// otherNodes lists the site's other nodes according to this node's replicated state. The list includes every voter,
// because a node is enrolled before it gets a vote. known is false if the state is empty, unreadable or too old for the
// list to be reliable.
func (m *Mesh) otherNodes() (others []string, known bool) {
	nodeKeys, err := register.NodeKeys(m.Table(schema.TableRegister))
	for node := range nodeKeys {
		if node != m.Cred.Member.Node {
			others = append(others, node)
		}
	}
	applied, _ := m.State.Applied()
	// The list is reliable if it includes this node, or if this is the site's first node, which does not enrol.
	includesThisNode := len(others) < len(nodeKeys)
	hasState := err == nil && applied > 0
	return others, hasState && (includesThisNode || m.Cred.Member.First)
}

// refetchState fetches the state from another node. After a lost log, it must be the leader's state, because only that
// is certain to hold every entry that this node has acknowledged.
func (m *Mesh) refetchState(ctx context.Context) error {
	if !cluster.LogLost(m.raftDir()) {
		return m.fetchState(ctx, m.raftDir())
	}
	others, known := m.otherNodes()
	if known && len(others) == 0 { // openRepaired could not reseed, perhaps on a full disk, so retry
		return cluster.Reseed(m.offlineClusterConfig(), nil)
	}
	// Try to rejoin through each live node. forward opens a connection to that node.
	for _, member := range m.Gossip.Members() {
		if !member.Alive || member.Name == m.Cred.Member.Node {
			continue
		}
		conn, err := m.forward(ctx, member.Name)
		if err == nil {
			err = cluster.Rejoin(ctx, m.offlineClusterConfig(), conn)
		}
		// In a site of two nodes, the other one cannot become leader alone. Rebuild the cluster from this node's own
		// state instead, with the other node as a member.
		if errors.Is(err, cluster.ErrNoLeader) && known && slices.Equal(others, []string{member.Name}) {
			err = cluster.Reseed(m.offlineClusterConfig(), &cluster.Server{Node: member.Name, Address: member.Addr})
		}
		if err == nil {
			return nil
		}
		m.Log.Info("asking for the leader's state", "asked", member.Name, "error", err)
	}
	return fmt.Errorf("%w, and no leader answers: start the other nodes; if they are lost too, run fengsui node recover on the best one, or fengsui node restore",
		cluster.ErrLogLost)
}

// repairStartCount repairs the count of this node's starts if StartsFile was lost or restored from an older copy. It
// raises the count to the value that is recorded in this node's replicated state. If the count stayed below that value,
// the node would conclude that its whole disk is an old copy, and stop.
func (m *Mesh) repairStartCount() error {
	// Repair the count only if this process has found its file damaged.
	if !slices.ContainsFunc(m.Inventory.Losses(), func(l datadir.Loss) bool {
		return l.File == StartsFile && !l.Found.Before(m.Started)
	}) {
		return nil
	}
	recordedStarts, err := register.Starts(m.Table(schema.TableRegister), identity.Peer{
		Site: m.Site,
		Node: m.Cred.Member.Node,
		Key:  m.Cred.NodeKey.Public(),
	})
	if err != nil || recordedStarts <= m.starts {
		return err
	}
	m.starts = recordedStarts
	return durable.WriteFile(filepath.Join(m.Config.Data, StartsFile), strconv.AppendUint(nil, recordedStarts, 10),
		0o600)
}
