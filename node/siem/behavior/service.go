package behavior

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"fengsui/analyze/dnswatch"
	"fengsui/analyze/engine"
	"fengsui/analyze/scenario"
	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/analyze/signature/address"
	"fengsui/capture/place"
	"fengsui/federation/durable"
	"fengsui/gmcrypto"
	"fengsui/node/site/policy"
)

const (
	// SaveInterval is how often a node calls [Service.Save].
	SaveInterval = 15 * time.Minute
	sealContext  = "baselines"
)

// Service holds the scenarios (rules that detect behaviour over time) that are in force, and the model that recognises
// algorithmically generated domain names. Set its fields before first use. After that it is safe for concurrent use.
type Service struct {
	HomeNet         string              // the site's addresses, in rule syntax
	Vars            map[string]string   // variables that HomeNet may refer to
	Values          map[string][]string // values of the placeholders in rules, such as administrators' names
	Places          *place.Table        // maps addresses to geographic locations; may be nil
	File            string              // stores the baselines, the normal behaviour that scenarios have learnt
	Sealer          *gmcrypto.Sealer
	InstallDetector func(engine.Detector) // installs the detector; called with nil when no scenario is on

	memory scenario.Memory // the scenarios' counts and baselines, which are kept when the detector is rebuilt

	mu sync.Mutex
	// issued holds the scenarios from policy documents, which this site or a higher one in the tree of sites issues. It
	// includes the disabled ones, because they too replace built-in scenarios of the same name.
	issued  []*scenario.Scenario
	builtin []*scenario.Scenario
	model   *dnswatch.Model // nil means the built-in model
	running []*scenario.Scenario
	// No detector is built before the issued scenarios are known, because a detector without them would discard their
	// baselines.
	issuedLoaded bool // Scenarios.Build has set issued
}

// SetHomeNet changes HomeNet for the scenarios that are built from now on.
func (svc *Service) SetHomeNet(homeNet string) {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	svc.HomeNet = homeNet
}

func (svc *Service) homeNet() string {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	return svc.HomeNet
}

// Read appends the scenarios in files to list. A scenario whose name is already taken is refused.
func Read(
	list []*scenario.Scenario, files []sigma.File, options rule.Options,
) (_ []*scenario.Scenario, refused []string) {
	for _, f := range files {
		parsed, errs := scenario.Read(f.Name, f.Text, options)
		for _, err := range errs {
			refused = append(refused, err.Error())
		}
		for _, s := range parsed {
			switch {
			case len(list) == scenario.Max:
				return list, append(refused,
					fmt.Sprintf("%s: there are more than %d scenarios in all", f.Name, scenario.Max))
			case slices.ContainsFunc(list, func(other *scenario.Scenario) bool { return other.Name == s.Name }):
				refused = append(refused, fmt.Sprintf(
					"%s: another file or document has a scenario %q: give this one another name", f.Name, s.Name))
			default:
				list = append(list, s)
			}
		}
	}
	return list, refused
}

// Scenarios is the policy.Builder for policy documents of the kind "scenario".
type Scenarios struct{ *Service }

// Build implements policy.Builder. It returns a function that installs the scenarios and returns how many are enabled,
// and the reason for each document that is refused. If two documents have a scenario of the same name, the higher
// site's wins. An invalid home network causes every document to be refused.
func (s Scenarios) Build(docs []policy.Document) (func(context.Context) (int, error), map[policy.Key]string) {
	var list []*scenario.Scenario
	refused := map[policy.Key]string{}
	_, homeNetErr := address.HomeNetMatcher(s.homeNet(), s.Vars)
	for _, d := range sortHighestFirst(docs) {
		var reasons []string
		list, reasons = Read(list, sigma.Unbundle(d.Name, d.Body), rule.Options{Values: s.Values})
		if homeNetErr != nil {
			reasons = append(reasons, homeNetErr.Error())
		}
		if len(reasons) > 0 {
			refused[d.Key] = policy.JoinReasons(reasons)
		}
	}
	if len(list) == scenario.Max {
		if excess := s.refuseExcess(docs); excess != nil {
			refused = excess
		}
	}
	install := func(context.Context) (int, error) {
		enabled := len(scenario.Enabled(list))
		return enabled, s.rebuild(func() {
			s.issued = list
			s.issuedLoaded = true
		})
	}
	return install, refused
}

// refuseExcess refuses the first document for which those in force leave no room, or returns nil.
func (s Scenarios) refuseExcess(docs []policy.Document) map[policy.Key]string {
	total := 0
	for _, d := range policy.SortInForceFirst(sortHighestFirst(docs)) {
		for _, f := range sigma.Unbundle(d.Name, d.Body) {
			parsed, _ := scenario.Read(f.Name, f.Text, rule.Options{Values: s.Values}) // Build reports the errors
			total += len(parsed)
			if total > scenario.Max {
				return map[policy.Key]string{d.Key: fmt.Sprintf("%s: there are more than %d scenarios in all", f.Name, scenario.Max)}
			}
		}
	}
	return nil
}

// SetBuiltin puts built-in scenarios into force beside the issued ones.
func (svc *Service) SetBuiltin(list []*scenario.Scenario) error {
	return svc.rebuild(func() { svc.builtin = list })
}

// Running counts the scenarios in force.
func (svc *Service) Running() int {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	return len(svc.running)
}

// Learning counts the scenarios in force that learn baselines.
func (svc *Service) Learning() (n int) {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	for _, s := range svc.running {
		if s.Learns() {
			n++
		}
	}
	return n
}

// Models is the policy.Builder for policy documents of the kind "model", which hold domain name models.
type Models struct{ *Service }

// Build implements policy.Builder. A node uses only the model of the highest site.
func (mo Models) Build(docs []policy.Document) (func(context.Context) (int, error), map[policy.Key]string) {
	var model *dnswatch.Model
	var chosen policy.Key
	refused := map[policy.Key]string{}
	for _, d := range sortHighestFirst(docs) {
		if model != nil {
			refused[d.Key] = fmt.Sprintf("a node has one model, and that is %s", chosen)
		} else if m, err := dnswatch.ReadModel(d.Body); err != nil {
			refused[d.Key] = err.Error()
		} else {
			model = m
			chosen = d.Key
		}
	}
	install := func(context.Context) (int, error) {
		return len(docs), mo.rebuild(func() { mo.model = model })
	}
	return install, refused
}

// sortHighestFirst orders documents by key. A key begins with the issuer's site code, so higher sites come first.
func sortHighestFirst(docs []policy.Document) []policy.Document {
	return slices.SortedFunc(slices.Values(docs), func(a, b policy.Document) int {
		return cmp.Compare(a.String(), b.String())
	})
}

// rebuild calls update while holding the lock, and then rebuilds the detector. If no scenario is enabled, it removes
// the detector instead, so that no model is unpacked and no event is examined.
func (svc *Service) rebuild(update func()) (err error) {
	svc.mu.Lock()
	defer svc.mu.Unlock()
	update()
	if !svc.issuedLoaded {
		return nil
	}
	replaced := func(s *scenario.Scenario) bool {
		return slices.ContainsFunc(svc.issued, func(issued *scenario.Scenario) bool { return issued.Name == s.Name })
	}
	list := scenario.Enabled(slices.Concat(svc.issued, slices.DeleteFunc(slices.Clone(svc.builtin), replaced)))
	if len(list) == 0 {
		if len(svc.running) > 0 {
			svc.InstallDetector(nil)
		}
		svc.running = nil
		return nil
	}
	inside, err := address.HomeNetMatcher(svc.HomeNet, svc.Vars)
	if err != nil {
		return err
	}
	model := svc.model
	if model == nil {
		model, err = dnswatch.Shipped()
		if err != nil {
			return err
		}
	}
	svc.running = list
	svc.InstallDetector(scenario.NewDetector(list, scenario.Site{Inside: inside, Places: svc.Places}, model,
		&svc.memory))
	return nil
}

// EvictedKeys returns the number of keys (tracked entities, such as hosts) that scenarios have dropped for lack of
// capacity.
func (svc *Service) EvictedKeys() uint64 { return svc.memory.Evicted() }

// Backdated returns how often scenarios counted a log event separately, because it was dated long before the newest
// event of its key.
func (svc *Service) Backdated() uint64 { return svc.memory.Backdated() }

// CommonDomains returns the domains that many of this node's hosts have used for some days.
func (svc *Service) CommonDomains() []string { return svc.memory.CommonDomains() }

// Restore loads the baselines of an earlier run. Call it before the first document is built.
func (svc *Service) Restore() error {
	text, err := os.ReadFile(svc.File)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err == nil {
		text, err = svc.Sealer.Open(nil, text, []byte(sealContext))
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", svc.File, err)
	}
	return svc.memory.Restore(text)
}

// Save writes the baselines to their encrypted file. If there are none, it leaves the file as it is.
func (svc *Service) Save() error {
	text, err := svc.memory.Save()
	if text != nil {
		err = durable.WriteFile(svc.File, svc.Sealer.Seal(nil, text, []byte(sealContext)), 0o600)
	}
	if err != nil {
		return fmt.Errorf("save the baselines: %w", err)
	}
	return nil
}

// SetMaxKeys sets how many keys (tracked entities, such as hosts) all scenarios together may hold. Call it before the
// first scenario is built.
func (svc *Service) SetMaxKeys(keys int) { svc.memory.KeysMax = keys }

// Keys returns how many keys the scenarios hold, and how many they have dropped.
func (svc *Service) Keys() (held int64, evicted uint64) {
	return int64(svc.memory.Keys()), svc.memory.EvictedStepKeys()
}

// SetMaxServers limits the servers that beacon detection knows.
func (svc *Service) SetMaxServers(servers int) { svc.memory.SetMaxServers(servers) }

// Servers returns the usage of that limit.
func (svc *Service) Servers() (held int64, lost uint64) { return svc.memory.Servers() }
