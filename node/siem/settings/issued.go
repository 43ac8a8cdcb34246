package settings

import (
	"context"
	"errors"
	"fmt"
	"net"
	"reflect"
	"slices"
	"time"

	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/siem/collector"
)

// A source or input that receives something within observationPeriod counts as live. Its replacement must then receive
// something within trialPeriod.
const (
	observationPeriod = time.Minute
	trialPeriod       = 2 * time.Minute
	trafficPollPeriod = time.Second
)

// Issued holds the settings of one policy from a site above. They take the place of those made through the API, but not
// of those in the configuration file.
type Issued struct {
	Policy       string          `json:"policy"`
	Sources      []config.Values `json:"sources,omitempty"`
	Inputs       []config.Values `json:"inputs,omitempty"`
	HomeNetworks []string        `json:"home_networks,omitempty"`
	Evidence     *bool           `json:"evidence,omitempty"`
	// The Manager only stores the blocking method, so that it is known at the next start.
	BlockingMethod string `json:"blocking_method,omitempty"`
	BlockingDevice string `json:"blocking_device,omitempty"`

	Retention config.IssuedKeys `json:"retention,omitempty"`
	Backup    config.IssuedKeys `json:"backup,omitempty"`
}

// IssuedError says which policy could not be applied.
type IssuedError struct {
	Policy string
	Err    error
}

func (e *IssuedError) Error() string { return e.Err.Error() }

func (e *IssuedError) Unwrap() error { return e.Err }

// Issued returns the policies' settings that have passed their trial.
func (m *Manager) Issued() []Issued { return m.current.Load().stored.Issued }

// CheckIssued returns the reason why this node cannot apply a policy beside the others. It changes nothing.
func (m *Manager) CheckIssued(policy Issued, others []Issued) error {
	current := m.current.Load()
	s := current.stored
	s.inForce = others
	without := m.buildState(current.file, s)
	s.inForce = append(slices.Clone(others), policy)
	next := m.buildState(current.file, s)
	if err := checkIssuedOptions(without, policy); err != nil {
		return err
	}
	if err := checkIssuedStorage(current, policy, others); err != nil {
		return err
	}
	if len(next.sources) > sourcesMax || len(next.inputs) > inputsMax {
		return fmt.Errorf("a node has at most %d sources and %d inputs", sourcesMax, inputsMax)
	}
	for _, it := range slices.Concat(next.sources, next.inputs) {
		if it.policy != policy.Policy {
			continue
		}
		if err := checkIssuedItem(current, next, it); err != nil {
			return fmt.Errorf("%s: %w", it.label(), err)
		}
	}
	return nil
}

// checkIssuedOptions refuses an option that the configuration file or another policy sets.
func checkIssuedOptions(without *state, policy Issued) error {
	isTaken := func(origin string) bool { return origin == api.OriginFile || origin == api.OriginPolicy }
	if policy.HomeNetworks != nil && isTaken(without.homeNetworks().Origin) {
		return errors.New("the configuration file or another policy sets the home networks")
	}
	evidence := without.evidence()
	if policy.Evidence != nil && isTaken(evidence.Origin) && *policy.Evidence != evidence.Keep {
		return errors.New("the configuration file or another policy says whether evidence is kept")
	}
	setsBlocking := func(other Issued) bool { return other.BlockingMethod != "" }
	if setsBlocking(policy) && slices.ContainsFunc(without.stored.inForce, setsBlocking) {
		return errors.New("another policy sets the blocking method")
	}
	return nil
}

func checkIssuedItem(current, next *state, it item) error {
	if it.disabledErr != nil {
		return it.disabledErr
	}
	if err := checkName(nil, it.kind, "", it.name, 1); err != nil {
		return err
	}
	if !it.isSource() && checkRemoteInput(current, api.CollectorChange{}, it.input) != nil {
		return errors.New("a site above cannot make a node connect to other machines, or read files outside console.log_directories")
	}
	if slices.ContainsFunc(current.enabledItems(), it.sameConfig) {
		return nil // a passing fault must not end a policy that is in force
	}
	if it.isSource() {
		if _, err := net.InterfaceByName(it.source.Interface); err != nil {
			return fmt.Errorf("this machine has no interface %s", it.source.Interface)
		}
		return nil
	}
	if err := checkReadable(current.file, it.input, true /* confined */); err != nil {
		return err
	}
	freesPort := func(old item) bool { return portOf(old) == portOf(it) }
	if portOf(it) == "" || slices.ContainsFunc(stoppedItems(current, next), freesPort) {
		return nil
	}
	return checkCanListen(it.input)
}

func portOf(it item) string {
	_, port, _ := net.SplitHostPort(it.values.Text("listen")) // "" for an item that does not listen
	return port
}

func checkCanListen(in config.Input) error {
	if listensOnUDP(in) {
		return checkPortFree(in)
	}
	listener, err := net.Listen("tcp", in.Values().Text("listen"))
	if err != nil {
		return collector.Explain(err)
	}
	return listener.Close()
}

// stoppedItems returns the items that run in current, but not in next.
func stoppedItems(current, next *state) []item {
	remaining := next.enabledItems()
	return slices.DeleteFunc(current.enabledItems(), func(it item) bool { return slices.ContainsFunc(remaining, it.sameConfig) })
}

// ApplyIssued replaces the settings of all policies, each of which must have passed CheckIssued. If a source or input
// cannot be opened, or receives nothing although the one that it replaces did, the earlier settings are put back and the
// error is an *IssuedError. Finding that out can take minutes. Calls must not overlap.
//
// verify, if it is not nil, is called while the new settings are on trial. Its error puts the earlier ones back too.
func (m *Manager) ApplyIssued(ctx context.Context, policies []Issued, verify func() error) error {
	current := m.current.Load()
	earlier := current.stored.Issued
	if len(earlier)+len(policies) == 0 || reflect.DeepEqual(earlier, policies) {
		return nil
	}
	s := current.stored
	s.inForce = policies
	mustReceive := m.findReplacementsOfLiveItems(ctx, current, m.buildState(current.file, s))
	if ctx.Err() != nil {
		return ctx.Err()
	}
	err := m.switchIssued(ctx, policies)
	if err == nil {
		if silent := m.findSilent(ctx, mustReceive, trialPeriod); len(silent) > 0 {
			err = &IssuedError{silent[0].policy, fmt.Errorf(
				"%s was taken back: it received nothing in %v, unlike the one that it replaced", silent[0].label(), trialPeriod)}
		}
	}
	if err == nil && verify != nil {
		err = verify()
	}
	if err == nil {
		// Only now are the settings stored, so that a restart during the trial takes them back too.
		err = m.change(ctx, func(_ *state, toSave *stored) (string, error) {
			toSave.Issued = policies
			toSave.Retention = mergeRetention(toSave.Retention, policies)
			return "", nil
		})
	}
	if err == nil {
		return nil
	}
	if undoErr := m.switchIssued(ctx, earlier); undoErr != nil {
		m.log.Error("an earlier source or input does not open again yet", "error", undoErr)
	}
	return err
}

// switchIssued puts the policies in force without storing them. It returns the error of an item that cannot be opened.
func (m *Manager) switchIssued(ctx context.Context, policies []Issued) error {
	m.changeMu.Lock()
	defer m.changeMu.Unlock()
	current := m.current.Load()
	s := current.stored
	s.inForce = policies
	next := m.buildState(current.file, s)
	errByLabel := m.apply(context.WithoutCancel(ctx), next, "" /* exclusiveLabel */)
	for _, it := range next.enabledItems() {
		if err := errByLabel[it.label()]; err != nil && it.policy != "" {
			return &IssuedError{it.policy, err}
		}
	}
	return nil
}

// findReplacementsOfLiveItems returns the policies' items in next that take the place of one that receives something.
func (m *Manager) findReplacementsOfLiveItems(ctx context.Context, current, next *state) (found []item) {
	var replaced, replacements []item
	candidates := next.enabledItems()
	for _, old := range stoppedItems(current, next) {
		i := slices.IndexFunc(candidates, func(it item) bool {
			return it.policy != "" && it.kind == old.kind && checkConflict([]item{old}, it) != nil
		})
		if i >= 0 {
			replaced = append(replaced, old)
			replacements = append(replacements, candidates[i])
		}
	}
	silent := m.findSilent(ctx, replaced, observationPeriod)
	for i, old := range replaced {
		if !slices.ContainsFunc(silent, old.sameConfig) {
			found = append(found, replacements[i])
		}
	}
	return found
}

// findSilent returns the running items that receive nothing within the period. It returns as soon as there are none.
func (m *Manager) findSilent(ctx context.Context, items []item, period time.Duration) []item {
	ctx, cancel := context.WithTimeout(ctx, period)
	defer cancel()
	silent := slices.Clone(items)
	before := m.countsByLabel()
	for len(silent) > 0 && ctx.Err() == nil {
		task.Sleep(ctx, trafficPollPeriod)
		now := m.countsByLabel()
		silent = slices.DeleteFunc(silent, func(it item) bool { return now[it.label()] > before[it.label()] })
	}
	return silent
}

func (m *Manager) countsByLabel() map[string]uint64 {
	counts := map[string]uint64{}
	for _, source := range m.hooks.Sources() {
		counts[kindSource+" "+source.Name] += source.Packets
	}
	for _, input := range m.hooks.Inputs() {
		counts[kindInput+" "+input.Name] += input.Lines
	}
	return counts
}

func errFromPolicy() error {
	return api.Problemf(api.CodeConflict, "ask the site above, or end its changes with: fengsui uplink allow read",
		"a policy of a site above decides this setting")
}
