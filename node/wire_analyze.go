package node

import (
	"cmp"
	"errors"
	"net/netip"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/capture/pipeline"
	"fengsui/cascade/issue"
	"fengsui/node/api"
	"fengsui/node/builtin"
	"fengsui/node/enforce"
	"fengsui/node/policy"
	"fengsui/node/policy/keeper"
	"fengsui/node/rules/trial"
	"fengsui/node/sigma"
	"fengsui/node/watch"
)

// detection is what judges traffic on this node and what is enforced: the engine, and the documents of the site put into it.
type detection struct {
	n        *Node
	rules    *ruleBook // the engine and what it is made of: engine.go
	enforcer *enforce.Enforcer
	applier  *policy.Applier
	keeper   *keeper.Keeper
	reporter *issue.Reporter
	bench    *trial.Bench // where drafts of rules are tried

	suppressions *policy.Suppressions
	watch        *watch.Book
	builtin      *builtin.Service

	closeOnce sync.Once
}

// openDetection makes the engine and puts into force what the ledger holds, before the first packet is read.
func openDetection(n *Node) (*detection, error) {
	d := &detection{n: n, rules: newRuleBook(n.cfg), suppressions: &policy.Suppressions{Site: n.cfg.Site}}
	d.bench = &trial.Bench{Options: d.rules.opt, HomeNet: n.settings.HomeNet}
	d.bench.Options.Names = nil
	port := uint16(0)
	if ap, err := netip.ParseAddrPort(n.mesh.link.Addr().String()); err == nil {
		port = ap.Port()
	}
	var err error
	if file := n.cfg.SigmaValuesFile; file != "" {
		if d.rules.values, err = sigma.ReadValues(file); err != nil {
			return nil, err
		}
	}
	d.watch = &watch.Book{
		HomeNet: n.cfg.HomeNet, Vars: n.cfg.Vars, Values: d.rules.values, Places: n.known.places,
		File: filepath.Join(n.cfg.Data, "baselines"), Sealer: n.cred.Sealer, Use: func(scenarios engine.Detector) { d.rules.use("scenarios", scenarios) },
	}
	if err := d.watch.Restore(); err != nil {
		n.log.Warn("baselines have to be learnt again", "error", err)
	}
	if d.enforcer, err = enforce.New(enforce.Config{
		Mode: n.cfg.Enforce.Mode, Namespace: n.cfg.Enforce.Namespace, Site: n.cfg.Site, Node: n.cfg.Node, MeshPort: port, Logger: n.log.With("part", "enforce"),
	}); err != nil {
		return nil, err
	}
	d.builtin = d.openBuiltin()
	d.applier = policy.New(map[string]policy.Builder{
		policy.KindBuiltin:    d.builtin,
		policy.KindOverrides:  overridesBuilder{d},
		policy.KindRuleset:    d.rules.signatures(),
		policy.KindSigma:      d.rules.sigmaRules(),
		policy.KindScenario:   watch.Scenarios{Book: d.watch},
		policy.KindModel:      watch.Models{Book: d.watch},
		policy.KindTraits:     n.specimens,
		policy.KindBusiness:   n.openBusiness(d.rules),
		policy.KindWebsites:   n.websites,
		policy.KindPacks:      n.packs,
		policy.KindIndicators: d.rules.indicators(),
		policy.KindBlocklist:  &policy.Blocklists{Site: n.cfg.Site, Enforcer: d.enforcer, Protected: d.protected, Logger: n.log},
		policy.KindMasking:    n.private,
		policy.KindClasses:    n.data,
		policy.KindSuppress:   d.suppressions,
		policy.KindPlan:       n.cases.Plans.Plans(),
		policy.KindCalendar:   n.cases.Plans.Calendars(),
		policy.KindCatalog:    n.risk.Weaknesses,
	}, n.log.With("part", "documents"))
	if d.reporter, err = issue.NewReporter(issue.ReporterConfig{
		Site: n.site, Node: n.cfg.Node, Ledger: n.table(tableIssue), Sealer: n.cred.Sealer,
	}); err != nil {
		return nil, errors.Join(err, d.close())
	}
	d.keeper = d.openKeeper()
	return d, nil
}

// worker makes the judge of one pipeline.
func (d *detection) worker(emit func(*alert.Alert)) pipeline.Inspector {
	return d.rules.worker(d.suppressions.Gate(emit))
}

// raise sends an alert that no packet or event has set off the way of all others: suppressed, folded, labelled. It never waits.
func (n *Node) raise(a *alert.Alert) {
	a.Time, a.Action, a.Count = cmp.Or(a.Time, time.Now()), cmp.Or(a.Action, "allowed"), max(a.Count, 1)
	a.First, a.Last = cmp.Or(a.First, a.Time), cmp.Or(a.Last, a.Time)
	n.detect.suppressions.Gate(n.sensor.Raise)(a)
}

// protected lists the addresses no block list may name.
func (d *detection) protected() []netip.Addr {
	more := slices.Clone(d.n.live.Load().Parent.Via)
	more = append(more, addresses(d.n.home())...)
	for _, way := range d.n.lineage.Chart().Ways(d.n.site) {
		more = append(more, d.n.find(way.Site).Addrs...)
	}
	return d.n.mesh.protected(more)
}

// close releases what talks to the kernel. A second call does nothing.
func (d *detection) close() error {
	var err error
	d.closeOnce.Do(func() {
		if d.enforcer != nil {
			err = d.enforcer.Close()
		}
	})
	return err
}

// status tells what judges traffic now.
func (d *detection) status() api.Detection {
	sum := d.applier.Summary()
	out := api.Detection{
		Generation: d.rules.generation(), Scenarios: d.watch.Running(), Builtin: d.builtin.State(),
		Indicators: sum.Sizes[policy.KindIndicators],
		Blocked:    sum.Sizes[policy.KindBlocklist], Documents: []api.AppliedDocument{},
	}
	out.Signatures, out.Sigma, out.Web = d.rules.inForce()
	for _, v := range sum.Verdicts {
		state := "refused"
		if v.Applied {
			state = "applied"
		}
		out.Documents = append(out.Documents, api.AppliedDocument{Issuer: v.Issuer, Kind: v.Kind, Name: v.Name, Version: v.Version, State: state, Reason: v.Reason})
	}
	return out
}

// enforcement tells what the block lists do.
func (d *detection) enforcement() api.Enforcement {
	st := d.enforcer.Status()
	out := api.Enforcement{Mode: st.Mode, State: st.State, Reason: st.Reason, Entries: []string{}, Packets: st.Packets, Bytes: st.Bytes, Since: st.Since}
	for _, p := range st.Entries {
		out.Entries = append(out.Entries, p.String())
	}
	return out
}
