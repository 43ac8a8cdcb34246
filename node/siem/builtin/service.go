// Package builtin enables the program's built-in detections according to the policies of the kind "builtin".
//
// A detection runs if some policy switches it on and none switches it off, so a site and every site above it each have
// a veto. At its first start, a new site issues itself the policy "on all", which switches every detection on. So does
// a site of an early release that has none. A site that was made without it runs no detection, and the state is "offered"
// until an operator decides.
package builtin

import (
	"context"
	"log/slog"
	"slices"
	"sync"

	"fengsui/analyze/builtin"
	"fengsui/analyze/builtin/catalog"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/rollout"
)

// These are the names of the policies that Service.Switch writes. A policy named NameSite applies only at the site that
// issued it. Other sites ignore it even if they receive it.
const (
	NameSite    = "site"
	NameSubtree = "subtree"
)

// Config configures a Service.
type Config struct {
	Site    identity.Site
	Version string // of the program
	Data    string // the node's data directory
	Founder bool   // this node was the first of its site
	// IsOldSite means that the site was set up before these defaults existed. It gets them unless it has made a choice.
	IsOldSite bool
	Install   func(catalog.Set) error // installs detections, replacing the previous ones
	Policies  func() *rollout.Service // not called before Run
	Logger    *slog.Logger
	// SetUpNewSite stores the other defaults of a new site. It is called until it succeeds, and also after a restart
	// that interrupted the first start.
	SetUpNewSite func(context.Context) error
}

// Service keeps built-in detection in force on one node.
type Service struct {
	cfg Config

	mu              sync.Mutex
	isNew           bool // the site is new, and its own policy is not in the ledger yet
	policies        []activePolicy
	policiesChanged chan struct{} // closed and replaced each time that policies is set

	findDisabled func() map[string]string // see disabledByOverrides; nil until SetOverrides is called
}

// activePolicy is a parsed policy document that is in force.
type activePolicy struct {
	policy.Key
	version  uint64
	switches builtin.Switches
}

// New returns a Service. No detection runs until the result of the first Build has been installed. The site counts as
// new if this node founded it and the data directory still holds the marker file of a new site.
func New(cfg Config) *Service {
	return &Service{cfg: cfg, isNew: cfg.Founder && isMarkedNew(cfg.Data), policiesChanged: make(chan struct{})}
}

func (s *Service) key(name string) policy.Key {
	return policy.Key{Issuer: s.cfg.Site.String(), Kind: policy.KindBuiltin, Name: name}
}

// Check validates a document before it is signed. Each line is a switch, whose selector names one detection, a group of
// them, or all. Check refuses a selector that matches nothing, which is most likely a typo.
func Check(body []byte) error {
	text, err := policy.Text(body)
	var list builtin.Switches
	if err == nil {
		list, err = builtin.ParseSwitches(text)
	}
	if err == nil {
		err = list.Check(catalog.Detections())
	}
	return badRequest(err)
}

func badRequest(err error) error {
	if err == nil {
		return nil
	}
	return api.Problemf(api.CodeBadRequest, "see: fengsui builtin list", "%v", err)
}

// Build implements policy.Builder. It parses the policy documents. It returns a function that puts them into force, and
// the reason for each document that it refuses.
func (s *Service) Build(docs []policy.Document) (func(context.Context) (int, error), map[policy.Key]string) {
	var parsed []activePolicy
	refused := map[policy.Key]string{}
	for _, d := range docs {
		list, err := builtin.ParseSwitches(string(d.Body))
		if err != nil {
			refused[d.Key] = err.Error()
			continue
		}
		// The "site" policies of other issuers are ignored.
		if d.Name != NameSite || d.Key == s.key(NameSite) {
			parsed = append(parsed, activePolicy{Key: d.Key, version: d.Version, switches: list})
		}
	}
	return func(context.Context) (int, error) { return s.install(parsed) }, refused
}

// install puts the policies into force, and returns the number of detections that now run.
func (s *Service) install(policies []activePolicy) (running int, err error) {
	s.mu.Lock()
	hasOwnPolicy := slices.ContainsFunc(policies, func(d activePolicy) bool { return d.Key == s.key(NameSite) })
	if hasOwnPolicy {
		s.isNew = false
	}
	// A new site acts as if it had already issued "on all", because the first packet must not wait for the ledger.
	if s.isNew {
		policies = append(policies, activePolicy{Key: s.key(NameSite), switches: allOn()})
	}
	s.mu.Unlock()

	var set catalog.Set
	if len(policies) > 0 { // without any policy nothing runs, so the cost of loading the catalog is avoided
		set = catalog.Select(func(d *builtin.Detection) bool {
			on, _ := decide(policies, d)
			if on {
				running++
			}
			return on
		})
	}
	if err := s.cfg.Install(set); err != nil {
		return 0, err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	close(s.policiesChanged)
	s.policies = policies
	s.policiesChanged = make(chan struct{})
	return running, nil
}

func allOn() builtin.Switches { return builtin.Switches{{On: true, Selector: builtin.All}} }

// decide reports whether a detection runs, and returns the policy that switches it off, if any.
func decide(policies []activePolicy, d *builtin.Detection) (on bool, offBy string) {
	for _, doc := range policies {
		switch switchedOn, matched := doc.switches.Lookup(d); {
		case matched && !switchedOn:
			return false, doc.String()
		case matched:
			on = true
		}
	}
	return on, ""
}

// inForce returns the policies in force, and a channel that is closed when they are replaced.
func (s *Service) inForce() ([]activePolicy, <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.policies, s.policiesChanged
}

// State returns api.BuiltinOn, api.BuiltinOff or api.BuiltinOffered.
func (s *Service) State() string {
	policies, _ := s.inForce()
	return state(policies)
}

// state returns api.BuiltinOffered while no decision has been made. A policy makes the decision by switching some
// detection on, or all detections off. After that, state returns api.BuiltinOn if any detection runs, and
// api.BuiltinOff otherwise.
func state(policies []activePolicy) string {
	decided := slices.ContainsFunc(policies, func(d activePolicy) bool {
		return slices.ContainsFunc(d.switches, func(s builtin.Switch) bool { return s.On || s.Selector == builtin.All })
	})
	if !decided {
		return api.BuiltinOffered
	}
	all := catalog.Detections()
	for i := range all {
		if on, _ := decide(policies, &all[i]); on {
			return api.BuiltinOn
		}
	}
	return api.BuiltinOff
}
