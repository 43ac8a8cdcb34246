package demo

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/infra/sampledata"
)

// Kinds and name of the policies that the demo issues.
const (
	kindRules      = "ruleset"
	kindIndicators = "indicators"
	kindSigma      = "sigma"
	kindBlock      = "blocklist"
	policyName     = "demo"
)

// issueRulesStep issues rules and indicators at the province, the top site of the demo's tree. It waits until every
// node has applied them.
func (s *scenario) issueRulesStep(ctx context.Context) error {
	// The arguments are the step's name, its symbol, and its English and Chinese headings.
	s.out.beginStep("policy", "令", "The province issues rules; every node of the tree applies them", "政令下达：签发、中继、生效")
	rules, err := s.issue(ctx, kindRules, s.rules, nil, "applied")
	if err != nil {
		return err
	}
	indicators, err := s.issue(ctx, kindIndicators, sampledata.Indicators(), nil, "applied")
	if err != nil {
		return err
	}
	status, err := s.lab.Node(county + "/n1").Client().Status(ctx)
	if err != nil {
		return fmt.Errorf("ask %s for its detection status: %w", county, err)
	}
	if status.Detection.Signatures == 0 {
		return fmt.Errorf("%s says the rules are applied and has none", county)
	}
	fields := map[string]any{"signatures": status.Detection.Signatures, "indicators": status.Detection.Indicators}
	for _, issued := range []*issuedPolicy{rules, indicators} {
		s.out.row(issued.label(), issued.formatDelays(), formatDuration(issued.maxDelay))
		fields[issued.kind+"_ms"] = issued.delaysMS()
	}
	s.summary.PolicyMS = ms(rules.maxDelay)
	s.out.note("%d signatures and %d indicators judge the traffic now. A rule set that could not be honoured whole would be refused by name and reason.",
		status.Detection.Signatures, status.Detection.Indicators)
	s.out.endStep(fields)
	return nil
}

// issuedPolicy records how and when each node processed one policy.
type issuedPolicy struct {
	kind     string
	states   []api.PolicyState
	began    time.Time
	maxDelay time.Duration // time until the last node had processed it
}

func (p *issuedPolicy) label() string {
	switch p.kind {
	case kindRules:
		return "rule set"
	case kindIndicators:
		return "indicators"
	case kindSigma:
		return "rules for logs"
	}
	return "block list"
}

// delayBySite returns, for each site, the time from issuing the policy until the site's last node had processed it.
func (p *issuedPolicy) delayBySite() (codes []string, delays map[string]time.Duration) {
	delays = map[string]time.Duration{}
	for _, n := range p.states {
		if !slices.Contains(codes, n.Site) {
			codes = append(codes, n.Site)
		}
		delays[n.Site] = max(delays[n.Site], n.At.Sub(p.began))
	}
	slices.Sort(codes)
	return codes, delays
}

func (p *issuedPolicy) formatDelays() string {
	codes, delays := p.delayBySite()
	parts := make([]string, len(codes))
	for i, c := range codes {
		parts[i] = siteName(c) + " " + formatDuration(delays[c])
	}
	return strings.Join(parts, " · ")
}

func (p *issuedPolicy) delaysMS() map[string]float64 {
	codes, delays := p.delayBySite()
	out := map[string]float64{}
	for _, c := range codes {
		out[c] = ms(delays[c])
	}
	return out
}

// issue issues a policy at the province and waits until every targeted node has applied or refused it. Empty targets
// means all sites. If requiredState is "applied", a refusal is an error. If it is "", either outcome is accepted.
func (s *scenario) issue(
	ctx context.Context, kind string, body []byte, targets []string, requiredState string,
) (*issuedPolicy, error) {
	client := s.lab.Node(province + "/n1").Client()
	issued := &issuedPolicy{kind: kind, began: time.Now()}
	p, err := client.IssuePolicy(ctx, api.PolicyRequest{
		Kind: kind, Name: policyName, Targets: targets, AllSites: len(targets) == 0, Widen: true, Body: body,
	})
	if err != nil {
		return nil, fmt.Errorf("issue the demo's policy of kind %s: %w", kind, err)
	}
	expected := 0
	for _, n := range s.lab.Nodes {
		if len(targets) == 0 || slices.Contains(targets, n.Site) {
			expected++
		}
	}
	err = poll(ctx, func() (bool, error) {
		st, err := client.PolicyStatus(ctx, p.Issuer, kind, policyName)
		if err != nil {
			return false, err
		}
		issued.states = issued.states[:0]
		for _, n := range st.Nodes {
			if n.Version == p.Version && (n.State == "applied" || n.State == "refused") {
				issued.states = append(issued.states, n)
			}
			if n.Version == p.Version && n.State == "refused" && requiredState == "applied" {
				return false, fmt.Errorf("%s/%s refused it: %s", n.Site, n.Node, n.Reason)
			}
		}
		return len(issued.states) >= expected, nil
	})
	if err != nil {
		return nil, fmt.Errorf("the policy of kind %s reached %d of %d nodes: %w",
			kind, len(issued.states), expected, err)
	}
	for _, n := range issued.states {
		issued.maxDelay = max(issued.maxDelay, n.At.Sub(issued.began))
	}
	return issued, nil
}

// blockAttackersStep issues a block list against the attackers. Nodes with the necessary privileges enforce it, and the
// others refuse it with a reason.
func (s *scenario) blockAttackersStep(ctx context.Context) error {
	s.out.beginStep("block", "禁", "The province blocks the attackers; who may, enforces", "封禁：有权者执行，无权者说明理由")
	issued, err := s.issue(ctx, kindBlock, sampledata.BlockList(), []string{county, siblingCounty}, "")
	if err != nil {
		return err
	}
	type nodeOutcome struct {
		Site   string   `json:"site"`
		Node   string   `json:"node"`
		State  string   `json:"state"`
		Reason string   `json:"reason,omitempty"`
		MS     float64  `json:"ms"`
		Kernel []string `json:"kernel,omitempty"` // the blocked entries, as read back from the node's kernel
	}
	var outcomes []nodeOutcome
	for _, n := range issued.states {
		outcome := nodeOutcome{n.Site, n.Node, n.State, n.Reason, ms(n.At.Sub(issued.began)), nil}
		if n.State == "applied" {
			outcome.Kernel, err = s.blockedEntries(ctx, n.Site+"/"+n.Node)
			if err != nil {
				return err
			}
			s.out.row(siteLabel(n.Site), s.out.sprintf("enforced; the kernel holds %d entries", len(outcome.Kernel)),
				formatDuration(n.At.Sub(issued.began)))
			s.out.note("%s", strings.Join(outcome.Kernel, "  "))
			s.blocked = outcome.Kernel
		} else {
			s.out.row(siteLabel(n.Site), "refused, and the province knows why:", formatDuration(n.At.Sub(issued.began)))
			s.out.note("%s", s.out.lang.Message(n.Reason))
		}
		outcomes = append(outcomes, outcome)
	}
	s.out.endStep(map[string]any{"nodes": outcomes})
	return nil
}

// blockedEntries reads back from a node's kernel the entries that it blocks.
func (s *scenario) blockedEntries(ctx context.Context, id string) ([]string, error) {
	e, err := s.lab.Node(id).Client().Enforcement(ctx)
	if err != nil {
		return nil, fmt.Errorf("ask %s what it blocks: %w", id, err)
	}
	if e.State != "in force" || len(e.Entries) == 0 {
		return nil, fmt.Errorf("%s says it enforces, its kernel does not: %s, %s", id, e.State, e.Reason)
	}
	return e.Entries, nil
}
