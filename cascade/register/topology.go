package register

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net"
	"reflect"
	"time"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/federation/task"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
)

const topologyLabel gmcrypto.Label = "fengsui chart v1"

// Trust verifies a certificate chain, leaf first, against this site's trust anchors.
type Trust interface {
	Verify(chain []*identity.Certificate, now time.Time) (identity.Peer, error)
}

// Signer signs with the site's key. Chain returns the site's certificate and those of its issuers.
type Signer interface {
	Sign(label gmcrypto.Label, msg []byte) ([]byte, error)
	Chain() [][]byte
}

// SignTopology signs a topology document, which describes the tree of sites. The wire types and the error messages call
// this document a chart. Verifiers accept only the signature of the top site, the root of the tree.
func SignTopology(doc *topology.Document, signer Signer) (*wire.SignedChart, error) {
	body, err := json.Marshal(doc)
	if err != nil {
		return nil, fmt.Errorf("write the topology document: %w", err)
	}
	signature, err := signer.Sign(topologyLabel, body)
	if err != nil {
		return nil, fmt.Errorf("sign the topology document: %w", err)
	}
	return &wire.SignedChart{Body: body, Signature: signature, Chain: signer.Chain()}, nil
}

// VerifyTopology checks that the top site signed the topology document. It returns the document and the root
// certificate that signed it.
func VerifyTopology(
	signed *wire.SignedChart, trust Trust, now time.Time,
) (*topology.Document, *identity.Certificate, error) {
	chain, err := parseChain(signed.GetChain())
	if err != nil {
		return nil, nil, err
	}
	signer, err := trust.Verify(chain, now)
	if err == nil {
		err = signer.Key.Verify(topologyLabel, signed.GetBody(), signed.GetSignature())
	}
	if err != nil {
		return nil, nil, wire.Refuse(wire.CodeIssuer, "the chart's signature: %w", err)
	}
	doc, err := topology.Parse(signed.GetBody())
	if err != nil {
		return nil, nil, wire.Refuse(wire.CodeMalformed, "%w", err)
	}
	// The signer must be a site key with no site above it, and must be the site that the document names as the top.
	if signer.Role != identity.RoleSite || len(signer.Path()) > 1 || signer.Site != doc.Top {
		return nil, nil, wire.Refuse(wire.CodeIssuer, "the chart is signed by %s, not by the topmost site", signer)
	}
	return doc, chain[0], nil
}

const topologyPEMType = "FENGSUI CHART"

// FormatTopology encodes a signed topology document as PEM text.
func FormatTopology(signed *wire.SignedChart) (string, error) {
	b, err := encode(signed)
	return string(pem.EncodeToMemory(&pem.Block{Type: topologyPEMType, Bytes: b})), err
}

// ParseTopology decodes the output of FormatTopology. It does not verify the signature.
func ParseTopology(text string) (*wire.SignedChart, error) {
	signed := &wire.SignedChart{}
	block, _ := pem.Decode([]byte(text))
	isTopologyBlock := block != nil && block.Type == topologyPEMType
	if !isTopologyBlock || proto.Unmarshal(block.Bytes, signed) != nil {
		return nil, wire.Refuse(wire.CodeMalformed, "this is not what fengsui topology export writes")
	}
	return signed, nil
}

// LoadTopology returns this replica's topology document in parsed and in signed form. Both are nil if there is none.
func LoadTopology(l *ledger.Handle) (*topology.Document, *wire.SignedChart, error) {
	stored, err := readTopologyRecord(l)
	if err != nil || stored.Chart == nil {
		return nil, nil, err
	}
	doc, err := topology.Parse(stored.Chart.GetBody())
	return doc, stored.Chart, err
}

// ActivateTopology sets this replica's topology document on tree, unless tree already has it.
func ActivateTopology(l *ledger.Handle, tree *topology.Lineage) error {
	doc, _, err := LoadTopology(l)
	if err == nil && !reflect.DeepEqual(doc, tree.Document()) {
		tree.Set(doc)
	}
	return err
}

// CommitTopology verifies and commits a topology document from any source. CodeStaleVersion means that a newer
// document, or a different one of the same version, is already stored.
func (s *Server) CommitTopology(ctx context.Context, signed *wire.SignedChart) error {
	stored, err := readTopologyRecord(s.cfg.Ledger)
	if err != nil || signed == nil || proto.Equal(signed, stored.Chart) {
		return err
	}
	doc, root, err := VerifyTopology(signed, s.cfg.Trust, s.cfg.Now())
	if err != nil {
		return err
	}
	// Rooted is the start date of the root certificate that signed the document. Documents are compared by that date
	// first and by version second, so that a stolen key of an earlier root cannot win with a high version.
	cmd := &wire.CommandChart{Site: string(s.cfg.Site), Rooted: root.NotBefore().Unix(), Version: doc.Version}
	if !isNewerTopology(cmd, stored) {
		return wire.Refuse(wire.CodeStaleVersion, "this chart is version %d, and %d is held", doc.Version,
			stored.GetVersion())
	}
	// Copy only the known fields, to drop any that a relaying site added.
	cmd.Chart = &wire.SignedChart{Body: signed.Body, Signature: signed.Signature, Chain: signed.Chain}
	_, err = s.propose(ctx, KindTopology, cmd)
	return err
}

// handleTopologyOffer commits the topology document that a peer offers. An older or untrusted document is ignored and
// the session continues, because the peer may be the side that is out of date.
func (s *Server) handleTopologyOffer(ctx context.Context, offer *wire.ChartOffer) error {
	switch err := s.CommitTopology(ctx, offer.GetChart()); wire.CodeOf(err) {
	case wire.CodeOK, wire.CodeStaleVersion:
		return nil
	case wire.CodeUnavailable, wire.CodeInternal:
		return err // this site has failed, rather than the document
	default:
		s.sessionEnds.CountRefused()
		s.cfg.Logger.Warn("register: a topology document is not trusted", "err", err)
		s.keepUntrustedTopology(offer.GetChart())
	}
	return nil
}

func (s *Server) keepUntrustedTopology(signed *wire.SignedChart) {
	doc, err := topology.Parse(signed.GetBody())
	if err != nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if doc.Version > s.untrustedTopology.Number() {
		s.untrustedTopology = doc
	}
}

// UntrustedTopology returns the latest document that a peer has offered to this node without a trusted signature, or
// nil. A restored top site sees from it whether its backup lacks any orders. Nothing in it may be put into force.
func (s *Server) UntrustedTopology() *topology.Document {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.untrustedTopology
}

// ServeTopology sends the topology document to a site below, at once and after every change, together with whether that
// site may use this one as its uplink. It closes conn. A site that was moved to another parent is served too, because
// it may not know of the move yet.
func (s *Server) ServeTopology(ctx context.Context, conn net.Conn, peer identity.Peer) error {
	return s.serve(ctx, conn, peer, func(ctx context.Context, c *wire.Conn, up *wire.RegisterUp) error {
		// The message's Chart field holds the peer's offer, and the offer's Chart field holds the signed document.
		if up.GetChart() == nil {
			return errWrongStream("the chart")
		}
		if err := s.handleTopologyOffer(ctx, up.GetChart()); err != nil {
			return err
		}
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		reader := task.Group{Stop: cancel}
		reader.Go(func() {
			_ = c.Read(&wire.RegisterUp{}) // only the end of the stream is expected
			cancel()
		})
		err := s.sendTopologyUpdates(ctx, c, peer, up.GetChart().GetChart())
		_ = conn.Close() // ends the reader
		reader.Wait()
		return err
	})
}

// sendTopologyUpdates sends an offer at once and after every change, until ctx ends. peerDocument is the document that
// the peer holds. An offer includes the stored document only if the two differ. It includes a refusal unless the peer
// is an approved child, and the active document allows it to use this site as its uplink.
func (s *Server) sendTopologyUpdates(
	ctx context.Context, c *wire.Conn, peer identity.Peer, peerDocument *wire.SignedChart,
) error {
	for {
		changed := s.cfg.Tree.Changed()
		stored, err := readTopologyRecord(s.cfg.Ledger)
		if err != nil {
			return err
		}
		offer := &wire.ChartOffer{}
		if !proto.Equal(stored.Chart, peerDocument) {
			offer.Chart = stored.Chart
			peerDocument = stored.Chart
		}
		if err := CheckChild(s.cfg.Ledger, peer); err != nil {
			offer.Refusal = wire.StatusOf(err).GetText()
		} else if s.cfg.Tree.Document().RoleOf(s.cfg.Site, peer.Site) == "" {
			offer.Refusal = "the chart is not in force here yet"
		}
		if err := c.Write(&wire.RegisterDown{Body: &wire.RegisterDown_Chart{Chart: offer}}); err != nil {
			return err
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil
		}
	}
}

// CheckUplink exchanges topology documents with a site above over conn, which it closes. It returns nil if this site
// may use that site as its uplink.
func (s *Server) CheckUplink(ctx context.Context, conn net.Conn) error {
	return s.exchangeTopology(ctx, conn, true /* once */)
}

// WatchTopology receives topology updates from the uplink site until ctx ends, and then returns nil.
func (s *Server) WatchTopology(ctx context.Context, open func(context.Context) (net.Conn, error)) error {
	// Keep runs one session after another, with backoff. Each session returns false to Keep, so that the backoff is
	// reset only after a session that lasted long.
	wire.Keep(ctx, func(ctx context.Context) (bool, error) {
		conn, err := open(ctx)
		if err != nil {
			return false, err
		}
		return false, s.exchangeTopology(ctx, conn, false /* once */)
	}, func(err error) {
		s.cfg.Logger.Debug("register: the topology session ended, will open another", "err", err)
	})
	return nil
}

// exchangeTopology offers this site's document to a site above and commits the documents that it receives. If once is
// set, it returns after the first reply, with an error if that site refuses to be the uplink.
func (s *Server) exchangeTopology(ctx context.Context, conn net.Conn, once bool) error {
	// Close conn when ctx ends or this function returns.
	defer wire.Bind(ctx, conn)()
	stored, err := readTopologyRecord(s.cfg.Ledger)
	if err != nil {
		return err
	}
	c := wire.NewSmallConn(conn)
	if err := c.Write(&wire.RegisterUp{
		Body: &wire.RegisterUp_Chart{Chart: &wire.ChartOffer{Chart: stored.Chart}},
	}); err != nil {
		return err
	}
	for {
		var down wire.RegisterDown
		if err := c.Read(&down); err != nil {
			return err
		}
		offer := down.GetChart()
		switch {
		case down.GetEnd() != nil:
			return down.GetEnd().Err()
		case offer == nil:
			return errWrongStream("the chart")
		}
		if err := s.handleTopologyOffer(ctx, offer); err != nil {
			return err
		}
		if once && offer.Refusal != "" {
			return wire.Refuse(wire.CodeForbidden, "%s", offer.Refusal)
		}
		if once {
			return nil
		}
	}
}
