package register

import (
	"context"
	"net"
	"time"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

// About is the earlier name of [DescribeCommand].
//
// Deprecated: Use [DescribeCommand].
func About(kind uint16, body, value []byte) (object, action string, outcome *wire.Outcome) {
	return DescribeCommand(kind, body, value)
}

// SignChart is the earlier name of [SignTopology].
//
// Deprecated: Use [SignTopology].
func SignChart(document *topology.Chart, signer Signer) (*wire.SignedChart, error) {
	return SignTopology(document, signer)
}

// OpenChart is the earlier name of [VerifyTopology].
//
// Deprecated: Use [VerifyTopology].
func OpenChart(signed *wire.SignedChart, trust Trust, now time.Time) (*topology.Chart, *identity.Certificate, error) {
	return VerifyTopology(signed, trust, now)
}

// FormatChart is the earlier name of [FormatTopology].
//
// Deprecated: Use [FormatTopology].
func FormatChart(signed *wire.SignedChart) (string, error) {
	return FormatTopology(signed)
}

// ParseChart is the earlier name of [ParseTopology].
//
// Deprecated: Use [ParseTopology].
func ParseChart(text string) (*wire.SignedChart, error) {
	return ParseTopology(text)
}

// Chart is the earlier name of [LoadTopology].
//
// Deprecated: Use [LoadTopology].
func Chart(l *ledger.Handle) (*topology.Chart, *wire.SignedChart, error) {
	return LoadTopology(l)
}

// Follow is the earlier name of [ActivateTopology].
//
// Deprecated: Use [ActivateTopology].
func Follow(l *ledger.Handle, tree *topology.Lineage) error {
	return ActivateTopology(l, tree)
}

// TakeChart is the earlier name of [Server.CommitTopology].
//
// Deprecated: Use [Server.CommitTopology].
func (s *Server) TakeChart(ctx context.Context, signed *wire.SignedChart) error {
	return s.CommitTopology(ctx, signed)
}

// ServeChart is the earlier name of [Server.ServeTopology].
//
// Deprecated: Use [Server.ServeTopology].
func (s *Server) ServeChart(ctx context.Context, conn net.Conn, peer identity.Peer) error {
	return s.ServeTopology(ctx, conn, peer)
}

// Knock is the earlier name of [Server.CheckUplink].
//
// Deprecated: Use [Server.CheckUplink].
func (s *Server) Knock(ctx context.Context, conn net.Conn) error {
	return s.CheckUplink(ctx, conn)
}

// KeepChart is the earlier name of [Server.WatchTopology].
//
// Deprecated: Use [Server.WatchTopology].
func (s *Server) KeepChart(ctx context.Context, open func(context.Context) (net.Conn, error)) error {
	return s.WatchTopology(ctx, open)
}

// Node is the earlier name of [CheckNode].
//
// Deprecated: Use [CheckNode].
func Node(l *ledger.Handle, peer identity.Peer) error {
	return CheckNode(l, peer)
}

// Child is the earlier name of [CheckChild].
//
// Deprecated: Use [CheckChild].
func Child(l *ledger.Handle, peer identity.Peer) error {
	return CheckChild(l, peer)
}

// Renewable is the earlier name of [CheckRenewer].
//
// Deprecated: Use [CheckRenewer].
func Renewable(l *ledger.Handle, peer identity.Peer) error {
	return CheckRenewer(l, peer)
}

// Above is the earlier name of [CheckAncestor].
//
// Deprecated: Use [CheckAncestor].
func Above(l *ledger.Handle, topo *topology.Chart, here identity.Site, peer identity.Peer) error {
	return CheckAncestor(l, topo, here, peer)
}

// Shows is the earlier name of [RecordParentKey].
//
// Deprecated: Use [RecordParentKey].
func Shows(p *wire.Parent, node identity.Peer) {
	RecordParentKey(p, node)
}

// Roll is the earlier name of [NodeKeys].
//
// Deprecated: Use [NodeKeys].
func Roll(l *ledger.Handle) (map[string]gmcrypto.Fingerprint, error) {
	return NodeKeys(l)
}

// Lists is the earlier name of [Shared.HasNode].
//
// Deprecated: Use [Shared.HasNode].
func (s *Shared) Lists(node string) bool {
	return s.HasNode(node)
}

// Met is the earlier name of [Server.ChildConnectedAfter].
//
// Deprecated: Use [Server.ChildConnectedAfter].
func (s *Server) Met(after time.Time) bool {
	return s.ChildConnectedAfter(after)
}

// KindChart is the earlier name of [KindTopology].
//
// Deprecated: Use [KindTopology].
const KindChart = KindTopology
