package issue

import (
	"context"
	"errors"
	"fmt"
	"time"

	"fengsui/cascade/wire"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
)

// ReporterConfig configures a Reporter. All fields are required.
type ReporterConfig struct {
	Site   identity.Site
	Node   string
	Ledger *ledger.Handle
	Sealer Sealer
}

// Report is the state of one version of a policy document on this node, such as applied, refused or held back.
type Report struct {
	Key
	Version uint64
	State   wire.State
	Reason  string    // for the states refused and held: one line of explanation for the operator of the issuing site
	At      time.Time // when it happened
	InForce uint64    // the version currently in force
	// for a version that is rolled out in stages: the node's alert rate, packet loss and CPU use before it came into
	// force
	Usual *wire.Usual
}

// Reporter commits this node's states to the ledger, from where they are forwarded up to the issuer.
type Reporter struct{ cfg ReporterConfig }

// NewReporter returns a Reporter.
func NewReporter(cfg ReporterConfig) (*Reporter, error) {
	if cfg.Site == "" || cfg.Node == "" || cfg.Ledger == nil || cfg.Sealer == nil {
		return nil, errors.New("issue reporter: site, node, ledger and sealer are required")
	}
	return &Reporter{cfg}, nil
}

// Report commits states of this node. It is idempotent.
func (r *Reporter) Report(ctx context.Context, reports ...Report) error {
	for len(reports) > 0 {
		batch := reports[:min(len(reports), wire.ReportStatesMax)]
		reports = reports[len(batch):]
		c := &wire.CommandStates{}
		for _, report := range batch {
			s := &wire.DocumentState{
				Issuer:  string(report.Issuer),
				Kind:    report.Kind,
				Name:    report.Name,
				Version: report.Version,
				Site:    string(r.cfg.Site),
				Node:    r.cfg.Node,
				State:   report.State,
				Reason:  wire.Clip(report.Reason),
				At:      report.At.UnixNano(),
				InForce: report.InForce,
				Usual:   report.Usual,
			}
			if err := s.Check(); err != nil {
				return fmt.Errorf("state of %s: %w", report.Key, err)
			}
			c.States = append(c.States, sealState(r.cfg.Sealer, s))
		}
		if err := proposeStates(ctx, r.cfg.Ledger, c); err != nil {
			return err
		}
	}
	return nil
}

func proposeStates(ctx context.Context, l *ledger.Handle, c *wire.CommandStates) error {
	if _, err := propose(ctx, l, KindStates, c); err != nil {
		return fmt.Errorf("committing %d states: %w", len(c.GetStates()), err)
	}
	return nil
}
