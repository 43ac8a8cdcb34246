package storagemod

import (
	"context"
	"net"
	"path/filepath"
	"time"

	"fengsui/cascade/journal"
	"fengsui/federation/archive"
	"fengsui/federation/archive/fetch"
	"fengsui/federation/durable"
	"fengsui/federation/link"
	"fengsui/node/storage/archiver"
	"fengsui/node/storage/format"
	"fengsui/node/storage/schema"
)

const (
	// segmentBlockPause is the pause after writing each block of a segment (an archive file). It leaves disk and CPU
	// time for commits.
	segmentBlockPause = 10 * time.Millisecond
	// maxWaitingRunsForPause is the largest backlog at which the archiver still pauses. The backlog is counted in runs,
	// the sequences of records that each become one segment. With a larger backlog, freeing space in the ledger takes
	// priority.
	maxWaitingRunsForPause = 2
	// fetchBytesPerSecond limits the bandwidth for fetching whole segments from another node.
	fetchBytesPerSecond = 50 << 20
	// defaultQuotaPercent is the part of its volume that the archive may use, unless history.quota is set.
	defaultQuotaPercent = 70
)

// openHistory opens the archive, serves it to the site's other nodes, and creates the archiver. The archiver moves
// finished runs from the database of the ledger, the site's replicated state, into archive segments. The records are
// those of the journal, the ledger's log of alerts and other records. A run is finished once it takes no more of them.
func (m *Module) openHistory() (err error) {
	m.Codec, err = journal.NewCodec() // compresses and decompresses batches of records
	if err != nil {
		return err
	}
	client := fetch.NewClient(fetch.Config{
		BytesPerSecond: fetchBytesPerSecond,
		Nodes:          m.mesh.LivePeers,
		Open: func(ctx context.Context, node string) (net.Conn, error) {
			return m.mesh.OpenNode(ctx, node, link.KindSegment)
		},
	})
	m.Archive, err = archive.Open(archive.Config{
		Dir:    filepath.Join(m.Config.Data, format.ArchiveDir),
		Sealer: m.Cred.Sealer, // encrypts and decrypts the segments
		Source: client,        // fetches locally missing data from the site's other nodes
		Rest:   m.blockPause,
	})
	if err != nil {
		return err
	}
	server := fetch.NewServer(m.Archive)
	m.mesh.Link.Handle(link.KindSegment, func(ctx context.Context, s *link.Stream) {
		if err := server.Serve(ctx, s); err != nil {
			m.Log.Debug("a node's segment request failed", "peer", s.Peer().String(), "error", err)
		}
	})
	quota := uint64(m.Config.History.QuotaBytes)
	if quota == 0 {
		size, err := durable.VolumeSize(m.Config.Data)
		if err != nil {
			return err
		}
		quota = size / 100 * defaultQuotaPercent
	}
	// Voters lists the site's voting Raft nodes. A majority of them must hold a segment before its records leave the
	// ledger. Child maps the site that produced a record to the direct child whose quota the record counts against.
	// ReadBarrier waits until this node has applied all earlier commits.
	m.History = archiver.New(archiver.Config{
		Site:        m.Site,
		Node:        m.Config.Node,
		Ledger:      m.Table(schema.TableJournal),
		Archive:     m.Archive,
		Sealer:      m.Cred.Sealer,
		Codec:       m.Codec,
		Jobs:        m.Jobs,
		Voters:      m.mesh.Voters,
		IsTop:       func() bool { return m.Parent() == nil },
		Child:       m.mesh.ChildOf,
		ReadBarrier: m.Cluster.Catchup,
		Retention:   archiver.Retention{Days: func() int { return m.ConfigInForce().History.Days }, Bytes: quota},
		Clock:       m.Clock,
		Logger:      m.Log.With("part", "history"),
	})
	return nil
}

func (m *Module) blockPause() time.Duration {
	if m.History.Stats().Waiting > maxWaitingRunsForPause {
		return 0
	}
	return segmentBlockPause
}
