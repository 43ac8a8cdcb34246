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

const chartLabel gmcrypto.Label = "fengsui chart v1"

// Trust checks a chain of certificates, leaf first, against this site's trust anchors.
type Trust interface {
	Verify(chain []*identity.Certificate, now time.Time) (identity.Peer, error)
}

// Signer signs with the site's key; Chain is the site's certificate and those above it.
type Signer interface {
	Sign(label gmcrypto.Label, msg []byte) ([]byte, error)
	Chain() [][]byte
}

// SignChart signs a chart. Only the topmost site's signature is believed.
func SignChart(c *topology.Chart, by Signer) (*wire.SignedChart, error) {
	body, err := json.Marshal(c)
	if err != nil {
		return nil, fmt.Errorf("write the chart: %w", err)
	}
	signature, err := by.Sign(chartLabel, body)
	if err != nil {
		return nil, fmt.Errorf("sign the chart: %w", err)
	}
	return &wire.SignedChart{Body: body, Signature: signature, Chain: by.Chain()}, nil
}

// OpenChart returns a chart that the topmost site has signed, and the root by which it did.
func OpenChart(signed *wire.SignedChart, trust Trust, now time.Time) (*topology.Chart, *identity.Certificate, error) {
	chain, err := parseChain(signed.GetChain())
	if err != nil {
		return nil, nil, err
	}
	signer, err := trust.Verify(chain, now)
	if err == nil {
		err = signer.Key.Verify(chartLabel, signed.GetBody(), signed.GetSignature())
	}
	if err != nil {
		return nil, nil, wire.Refuse(wire.CodeIssuer, "the chart's signature: %w", err)
	}
	c, err := topology.Parse(signed.GetBody())
	if err != nil {
		return nil, nil, wire.Refuse(wire.CodeMalformed, "%w", err)
	}
	if signer.Role != identity.RoleSite || len(signer.Path()) > 1 || signer.Site != c.Top {
		return nil, nil, wire.Refuse(wire.CodeIssuer, "the chart is signed by %s, not by the topmost site", signer)
	}
	return c, chain[0], nil
}

const chartPEM = "FENGSUI CHART"

// FormatChart writes a signed chart as text.
func FormatChart(signed *wire.SignedChart) (string, error) {
	b, err := encode(signed)
	return string(pem.EncodeToMemory(&pem.Block{Type: chartPEM, Bytes: b})), err
}

// ParseChart reads what FormatChart wrote; it believes nothing.
func ParseChart(text string) (*wire.SignedChart, error) {
	signed := &wire.SignedChart{}
	if block, _ := pem.Decode([]byte(text)); block == nil || block.Type != chartPEM || proto.Unmarshal(block.Bytes, signed) != nil {
		return nil, wire.Refuse(wire.CodeMalformed, "this is not what fengsui topology export writes")
	}
	return signed, nil
}

// Chart returns the chart that this replica holds, read and as it was signed; nil when there is none.
func Chart(l *ledger.Handle) (*topology.Chart, *wire.SignedChart, error) {
	held, err := readChart(l)
	if err != nil || held.Chart == nil {
		return nil, nil, err
	}
	c, err := topology.Parse(held.Chart.GetBody())
	return c, held.Chart, err
}

// Follow puts the chart that this replica holds into force, unless it is already.
func Follow(l *ledger.Handle, tree *topology.Lineage) error {
	c, _, err := Chart(l)
	if err == nil && !reflect.DeepEqual(c, tree.Chart()) {
		tree.Set(c)
	}
	return err
}

// TakeChart commits a chart, whoever brings it. CodeStaleVersion means that a newer one is held, or another of that version.
func (s *Server) TakeChart(ctx context.Context, signed *wire.SignedChart) error {
	held, err := readChart(s.cfg.Ledger)
	if err != nil || signed == nil || proto.Equal(signed, held.Chart) {
		return err
	}
	c, root, err := OpenChart(signed, s.cfg.Trust, s.cfg.Now())
	if err != nil {
		return err
	}
	cmd := &wire.CommandChart{Site: string(s.cfg.Site), Rooted: root.NotBefore().Unix(), Version: c.Version}
	if !newer(cmd, held) {
		return wire.Refuse(wire.CodeStaleVersion, "this chart is version %d, and %d is held", c.Version, held.GetVersion())
	}
	cmd.Chart = &wire.SignedChart{Body: signed.Body, Signature: signed.Signature, Chain: signed.Chain} // without what a relay has added
	_, err = s.propose(ctx, KindChart, cmd)
	return err
}

// hear takes a peer's chart. One that is older or not believed costs nothing but itself: the peer may be the one who has to learn.
func (s *Server) hear(ctx context.Context, offer *wire.ChartOffer) error {
	switch err := s.TakeChart(ctx, offer.GetChart()); wire.CodeOf(err) {
	case wire.CodeOK, wire.CodeStaleVersion:
	case wire.CodeUnavailable, wire.CodeInternal:
		return err
	default:
		s.ends.Refuse()
		s.cfg.Logger.Warn("register: a chart is not believed", "err", err)
	}
	return nil
}

// ServeChart tells a site below the chart, now and whenever it changes, and whether it may hold its line here. It closes conn. A site that was moved away
// is told too: it may not have heard.
func (s *Server) ServeChart(ctx context.Context, conn net.Conn, peer identity.Peer) error {
	return s.serve(ctx, conn, peer, func(ctx context.Context, c *wire.Conn, up *wire.RegisterUp) error {
		if up.GetChart() == nil {
			return errOtherBody("the chart")
		}
		if err := s.hear(ctx, up.GetChart()); err != nil {
			return err
		}
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		reader := task.Group{Stop: cancel}
		reader.Go(func() {
			_ = c.Read(&wire.RegisterUp{}) // nothing more is to come but the end
			cancel()
		})
		err := s.tellChart(ctx, c, peer, up.GetChart().GetChart())
		_ = conn.Close() // ends the reader
		reader.Wait()
		return err
	})
}

func (s *Server) tellChart(ctx context.Context, c *wire.Conn, peer identity.Peer, theirs *wire.SignedChart) error {
	for {
		changed := s.cfg.Tree.Changed()
		held, err := readChart(s.cfg.Ledger)
		if err != nil {
			return err
		}
		offer := &wire.ChartOffer{}
		if !proto.Equal(held.Chart, theirs) {
			offer.Chart, theirs = held.Chart, held.Chart
		}
		if err := Child(s.cfg.Ledger, peer); err != nil {
			offer.Refusal = wire.StatusOf(err).GetText()
		} else if s.cfg.Tree.Chart().RoleOf(s.cfg.Site, peer.Site) == "" {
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

// Knock compares charts with a site above over conn, which it closes, and is nil when this site may hold its line there.
func (s *Server) Knock(ctx context.Context, conn net.Conn) error { return s.askChart(ctx, conn, true) }

// KeepChart hears of charts from the site at which the line is held, until ctx ends, and then returns nil.
func (s *Server) KeepChart(ctx context.Context, open func(context.Context) (net.Conn, error)) error {
	wire.Keep(ctx, func(ctx context.Context) (bool, error) {
		conn, err := open(ctx)
		if err != nil {
			return false, err
		}
		return false, s.askChart(ctx, conn, false)
	}, func(err error) {
		s.cfg.Logger.Debug("register: the chart's session ended, will open another", "err", err)
	})
	return nil
}

func (s *Server) askChart(ctx context.Context, conn net.Conn, once bool) error {
	defer wire.Bind(ctx, conn)()
	held, err := readChart(s.cfg.Ledger)
	if err != nil {
		return err
	}
	c := wire.NewSmallConn(conn)
	if err := c.Write(&wire.RegisterUp{Body: &wire.RegisterUp_Chart{Chart: &wire.ChartOffer{Chart: held.Chart}}}); err != nil {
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
			return errOtherBody("the chart")
		}
		if err := s.hear(ctx, offer); err != nil {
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
