package verify

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"fengsui/analyze/builtin"
	"fengsui/analyze/builtin/catalog"
	"fengsui/analyze/engine"
	"fengsui/analyze/override"
	"fengsui/analyze/signature/address"
	"fengsui/capture/normalize"
	"fengsui/node/config"
	"fengsui/node/siem/behavior"
	"fengsui/node/siem/detection"
	"fengsui/node/site/policy"
)

const privateNetworks = "[10.0.0.0/8,172.16.0.0/12,192.168.0.0/16]"

var builtinPacks = sync.OnceValues(func() (*normalize.Set, error) { return normalize.Compile(normalize.Builtin()) })

// site is the detection of a node, assembled from the parts that a node uses.
type site struct {
	t            *testing.T
	homeNet      string
	rules        *detection.Rules
	scenarios    *behavior.Service
	suppressions policy.Suppressions
	web          engine.Detector
	on           map[string]bool
	indicators   []Indicator
}

// newSite switches on the built-in detections of the samples for which isOn is true.
func newSite(t *testing.T, homeNet string, isOn func(sample) bool) *site {
	s := &site{
		t:         t,
		homeNet:   homeNet,
		rules:     detection.NewRules(&config.Config{HomeNet: homeNet, ExternalNet: "!$HOME_NET"}),
		scenarios: &behavior.Service{HomeNet: homeNet, InstallDetector: func(engine.Detector) {}},
		on:        map[string]bool{},
	}
	for _, attack := range attackSamples() {
		s.on[attack.builtin] = isOn(attack)
	}
	set := catalog.Select(func(d *builtin.Detection) bool { return s.on[d.ID] })
	s.rules.SetBuiltin(set)
	s.web = set.Web
	s.issue(behavior.Scenarios{Service: s.scenarios}, "")
	if err := s.scenarios.SetBuiltin(set.Scenarios); err != nil {
		t.Fatal(err)
	}
	return s
}

func only(ids ...string) func(sample) bool {
	return func(s sample) bool { return slices.Contains(ids, s.id) }
}

func (s *site) issue(builder policy.Builder, body string) {
	s.t.Helper()
	var docs []policy.Document
	if body != "" {
		docs = append(docs, policy.Document{Body: []byte(body)})
	}
	install, refused := builder.Build(docs)
	if _, err := install(s.t.Context()); err != nil || len(refused) > 0 {
		s.t.Fatal(err, refused)
	}
}

func (s *site) config() Config {
	s.t.Helper()
	packs, errPacks := builtinPacks()
	detectors, err := s.scenarios.IsolatedDetectors()
	if err = errors.Join(err, errPacks); err != nil {
		s.t.Fatal(err)
	}
	if s.web != nil {
		detectors = append(detectors, s.web)
	}
	return Config{
		Node:       "440106/n1",
		Detectors:  append(detectors, s.rules.IsolatedDetectors()...),
		Allows:     s.suppressions.Allows,
		IsOn:       func(id string) bool { return s.on[id] },
		Indicators: s.indicators,
		HomeNet:    s.homeNet,
		Packs:      normalize.NewPacks(packs),
	}
}

func (s *site) verify() Verification {
	s.t.Helper()
	result, err := Run(s.t.Context(), s.config())
	if err != nil {
		s.t.Fatal(err)
	}
	return result
}

func wantStates(t *testing.T, result Verification, want map[string]SampleState) {
	t.Helper()
	got := map[string]SampleState{}
	for _, s := range result.Samples {
		got[s.ID] = s.State
	}
	for id, state := range want {
		if got[id] != state {
			t.Errorf("%s is %q, want %q", id, got[id], state)
		}
	}
}

func TestEverySampleIsDetectedByItsBuiltinDetection(t *testing.T) {
	for _, homeNet := range []string{privateNetworks, "[2001:db8:5::/48]"} {
		s := newSite(t, homeNet, func(sample) bool { return true })
		result := s.verify()
		for _, r := range result.Samples {
			if r.State != Detected || r.Title.ZH == "" || (r.Builtin != "" && !slices.Contains(r.Rules, r.Builtin)) {
				t.Errorf("in %s: %+v", homeNet, r)
			}
		}
		if result.Attacks.Percent != 100 || len(result.Records) != 1 || result.Records[0]["检出率"] != "100" {
			t.Errorf("%+v %v", result.Attacks, result.Records)
		}
		if hits := s.rules.Engine.Hits(); len(hits) > 0 {
			t.Errorf("the live engine has counted %v", hits)
		}
		if keys, _ := s.scenarios.Keys(); keys > 0 {
			t.Errorf("the live scenarios have %d keys", keys)
		}
	}
}

func TestRulesThatAreOffOverriddenOrSuppressedLowerTheRate(t *testing.T) {
	s := newSite(t, privateNetworks, only("sqlmap", "mining", "log4shell", "mimikatz", "port-scan", "shiro"))
	before := s.verify()
	changes, problems := override.Parse("disable 9113001\n")
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	s.rules.SignatureSet.SetOverrides(changes)
	s.issue(&s.suppressions, policy.Suppression{Detector: "signature", Rule: "9103001"}.String()+"\n")
	after := s.verify()
	wantStates(t, after, map[string]SampleState{
		"sqlmap": NoMatch, "mining": Suppressed, "lsass-dump": SwitchedOff, "log4shell": Detected, "mimikatz": Detected,
	})
	if before.Attacks.Detected != 6 || after.Attacks.Detected != 4 || s.suppressions.SuppressedCount() != 0 {
		t.Errorf("%+v, then %+v; %d suppressed", before.Attacks, after.Attacks, s.suppressions.SuppressedCount())
	}
	record := after.Records[0]
	if record["检出率"] != "12.1" || !strings.Contains(record["结果"], after.Samples[0].Title.ZH) {
		t.Errorf("the record is %v", record)
	}
}

func TestOwnRulesCountUnlessTheyMatchHarmlessInput(t *testing.T) {
	s := newSite(t, privateNetworks, only())
	s.issue(s.rules.Signatures(), `
alert ip any any -> any any (msg:"all"; sid:1;)
alert http any any -> any any (msg:"web"; sid:2;)
alert http any any -> $HOME_NET any (msg:"dump"; http.uri; content:"heapdump"; dataset:set,seen,type string; sid:3;)
`)
	// The dataset makes rule 3 match only once, so a second run shows whether the first has changed the live rules.
	for range 2 {
		result := s.verify()
		wantStates(t, result, map[string]SampleState{"spring-heap-dump": Detected})
		if result.Attacks.Detected != 1 {
			t.Errorf("%+v", result.Attacks)
		}
	}
}

func TestIndicatorsInForceAreTestedWithoutNamingThem(t *testing.T) {
	s := newSite(t, privateNetworks, only())
	s.issue(s.rules.Indicators(), "# list\nip 198.51.100.77\nip 2001:db8::77\ncidr 198.18.0.0/24\n"+
		"domain bad.example\nurl https://cdn.example/a/b.exe?x=1\nmd5 0123456789abcdef0123456789abcdef\n")
	for _, listed := range s.rules.ListedIndicators() {
		s.indicators = append(s.indicators, Indicator(listed))
	}
	s.indicators = append(s.indicators, Indicator{"domain", "not-loaded.example"}, Indicator{"domain", "a b"})
	result := s.verify()
	wantStates(t, result, map[string]SampleState{
		"site-ip-2": Detected, "site-url-1": Detected, "site-domain-2": NoMatch, "site-domain-3": "",
	})
	if want := (DetectionRate{8, 9, 88.8}); result.Indicators != want || result.Records[1]["检出率"] != "88.8" {
		t.Errorf("%+v %v", result.Indicators, result.Records)
	}
	if result.Attacks.Detected != 0 || strings.Contains(fmt.Sprint(result), ".example") {
		t.Errorf("%+v", result)
	}
}

func TestTheVictimLiesInTheHomeNetworkAndTheAttackerOutside(t *testing.T) {
	vars := map[string]string{"OFFICE": "[59.255.8.0/22]"}
	for _, homeNet := range []string{
		privateNetworks, "19.16.0.7", "19.16.0.4/30", "19.16.0.9/32", "$OFFICE", "[19.0.0.0/8,!19.0.0.0/16]",
		"[2001:db8::/32,19.16.0.0/16]", "2001:db8::/32", "203.0.113.0/24",
	} {
		isHome, errHome := address.HomeNetMatcher(homeNet, vars)
		plan, err := planAddresses(homeNet, vars)
		if err = errors.Join(err, errHome); err != nil {
			t.Fatal(err)
		}
		attacker := plan.outsideAddress(40)
		if !isHome(plan.inside) || isHome(attacker) || attacker.Is4() != plan.inside.Is4() {
			t.Errorf("%s: %s attacks %s", homeNet, attacker, plan.inside)
		}
	}
}

func TestACancelledVerificationGivesNoRate(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Run(ctx, newSite(t, privateNetworks, only()).config()); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}
