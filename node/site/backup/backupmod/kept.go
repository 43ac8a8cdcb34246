package backupmod

import (
	"context"
	"net"
	"path/filepath"
	"time"

	"fengsui/federation/link"
	"fengsui/node/config"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/backup/eventbackup"
	"fengsui/node/site/backup/keptcopy"
	"fengsui/node/storage/format"
)

// openMirror creates the service for the second copies of packets and files.
func (m *Module) openMirror() {
	m.mirror = &eventbackup.Mirror{
		Dir:   filepath.Join(m.Config.Data, format.KeptCopiesDir),
		Node:  m.Config.Node,
		Vault: m.events.Vault,
		Peers: m.OtherNodes,
		Dial: func(ctx context.Context, node string) (net.Conn, error) {
			return m.mesh.OpenNode(ctx, node, link.KindKeptCopy)
		},
		Disabled: m.Config.Store.CopyOff,
		Adopt:    m.Config.Store.Adopt,
		Logger:   m.Log.With("part", "kept copies"),
	}
	m.mesh.Link.Handle(link.KindKeptCopy, func(ctx context.Context, s *link.Stream) { m.mirror.Serve(ctx, s.Peer().Node, s) })
}

// Keep gives a store of packets or files a backup and a second copy. Call it from a module's Open method.
func (m *Module) Keep(source keptcopy.Source) {
	period, _ := config.FindPeriod(source.Class) // each class of package keptcopy has one
	m.events.Kept = append(m.events.Kept, eventbackup.Kept{
		Source: source,
		Period: func() time.Duration { return period.Duration(m.ConfigInForce()) },
		Age:    m.Clock.SpanAge,
	})
	m.mirror.Kept = m.events.Kept
}

// CheckSecondCopy returns the problems of the second copy of packets and files.
func (m *Module) CheckSecondCopy() []telemetry.Problem { return m.mirror.Check() }
