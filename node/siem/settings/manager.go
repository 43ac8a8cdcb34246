package settings

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"

	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/storage/docstore"
)

// Hooks apply settings to the sensor and the log collector. A source captures packets, and an input receives logs. If
// AddSource or AddInput returns an error, the item is added nevertheless, and opening it is retried until it is
// removed.
type Hooks struct {
	AddSource    func(context.Context, config.Capture) error
	RemoveSource func(config.Capture)
	Sources      func() []api.CaptureStatus

	CheckInput  func(config.Input) error // checks that need more than the configuration
	AddInput    func(context.Context, config.Input) error
	RemoveInput func(name string)
	Inputs      func() []api.InputStatus

	SetHomeNet   func(rule string) // rule is the value of HOME_NET, in the syntax of signature rules
	KeepEvidence func(keep bool)
}

// Manager holds the settings of one node. They have two origins: the configuration file, and the stored settings, which
// are made through the API. A state combines both. Its items are the sources and inputs. A stored item that is invalid
// stays listed but does not run, and its disabledErr says why.
type Manager struct {
	dir     string
	log     *slog.Logger
	hooks   Hooks
	current atomic.Pointer[state] // the settings in force; readers never wait for a change

	changeMu sync.Mutex

	// docs and homes are nil unless the home networks are shared with a site.
	docs   *docstore.Store
	homes  *docstore.Collection[*siteHome]
	homeMu sync.Mutex // taken before changeMu

	periods   *docstore.Collection[*sitePeriods]
	periodsMu sync.Mutex // taken before changeMu
}

// Open reads the stored settings, those made through the API, from the data directory that the configuration file
// names.
func Open(file *config.Config, log *slog.Logger) (*Manager, error) {
	s, err := readStored(file.Data)
	if err != nil {
		return nil, err
	}
	m := &Manager{dir: file.Data, log: log}
	m.current.Store(m.buildState(file, s))
	return m, nil
}

// Attach passes all sources and inputs to the hooks. The components behind the hooks must not be running yet, and must
// have been created with the values of HomeNet and KeepsEvidence. Attach fails only if an input in the configuration
// file is invalid. An invalid stored source or input is logged and not used.
func (m *Manager) Attach(newHooks Hooks) error {
	m.hooks = newHooks
	previous := m.current.Load()
	if err := m.checkInputs(previous.file); err != nil {
		return err
	}
	next := m.buildState(previous.file, previous.stored)
	// Start from a state without sources and inputs, so that apply adds all of them.
	empty := *next
	empty.sources = nil
	empty.inputs = nil
	m.current.Store(&empty)
	m.apply(context.Background(), next, "" /* exclusiveLabel */)
	for _, it := range slices.Concat(next.sources, next.inputs) {
		if it.disabledErr != nil {
			m.log.Error("a stored source or input is not used", "name", it.name, "error", it.disabledErr)
		}
	}
	return nil
}

// HasInput reports whether an input of that name is configured, even if it cannot run.
func (m *Manager) HasInput(name string) bool {
	return slices.ContainsFunc(m.current.Load().inputs, func(it item) bool { return it.name == name })
}

func (m *Manager) checkInputs(file *config.Config) error {
	for _, in := range file.Inputs {
		if err := m.hooks.CheckInput(in); err != nil {
			return fmt.Errorf("input %s: %w", in.Name, err)
		}
	}
	return nil
}

// Reload applies a configuration file that has been read again. It returns the errors of the sources and inputs that
// could not be opened. If err is not nil, nothing has changed.
func (m *Manager) Reload(ctx context.Context, file *config.Config) (failed []string, err error) {
	m.changeMu.Lock()
	defer m.changeMu.Unlock()
	if err := m.checkInputs(file); err != nil {
		return nil, err
	}
	if file.Store.Off && len(file.Inputs) > 0 {
		return nil, errors.New("inputs: this node was started with store.off, and keeps no logs until it is restarted")
	}
	for _, err := range m.apply(ctx, m.buildState(file, m.current.Load().stored), "" /* exclusiveLabel */) {
		failed = append(failed, err.Error())
	}
	slices.Sort(failed)
	return failed, nil
}

// apply makes next the current state, and restarts only the sources and inputs that changed. It returns the errors of
// those that could not be opened, keyed by label (an item's kind and name).
//
// The input that exclusiveLabel names, if any, fails if its UDP port is already in use. Other inputs are not checked,
// and may share a port.
func (m *Manager) apply(ctx context.Context, next *state, exclusiveLabel string) map[string]error {
	previous := m.current.Swap(next)
	before := previous.enabledItems()
	after := next.enabledItems()
	for _, it := range before {
		if slices.ContainsFunc(after, it.sameConfig) {
			continue // the item is unchanged and keeps running
		}
		if it.isSource() {
			m.hooks.RemoveSource(it.source)
		} else {
			m.hooks.RemoveInput(it.name)
		}
	}
	if next.homeNet() != previous.homeNet() {
		m.hooks.SetHomeNet(next.homeNet())
	}
	if keep := next.evidence().Keep; keep != previous.evidence().Keep {
		m.hooks.KeepEvidence(keep)
	}
	failed := map[string]error{}
	for _, it := range after {
		if slices.ContainsFunc(before, it.sameConfig) {
			continue
		}
		var err error
		if it.isSource() {
			err = m.hooks.AddSource(ctx, it.source)
		} else {
			if it.label() == exclusiveLabel {
				err = checkPortFree(it.input)
			}
			if err == nil {
				err = m.hooks.AddInput(ctx, it.input)
			}
		}
		if err != nil {
			failed[it.label()] = fmt.Errorf("%s: %w", it.label(), err)
		}
	}
	return failed
}

// change edits the stored settings, applies them and saves them. edit returns the label of the source or input that
// must open successfully, or "" if there is none. If that item fails to open, or the settings cannot be saved, change
// restores the original state.
func (m *Manager) change(ctx context.Context, edit func(previous *state, s *stored) (label string, err error)) error {
	m.changeMu.Lock()
	defer m.changeMu.Unlock()
	// Whatever the outcome, delete the uploaded tokens and certificates that no stored input refers to.
	defer func() { m.current.Load().stored.removeUnusedFiles(m.dir) }()
	ctx = context.WithoutCancel(ctx) // a change is always completed or rolled back; each wait has its own timeout
	original := m.current.Load()
	s := original.stored
	label, err := edit(original, &s)
	if err != nil {
		return err
	}
	next := m.buildState(original.file, s)
	for _, it := range slices.Concat(next.sources, next.inputs) {
		if it.label() == label && it.origin == api.OriginAPI && it.disabledErr != nil {
			return api.Problemf(api.CodeRefused, "", "%s: %v", label, it.disabledErr)
		}
	}
	errByLabel := m.apply(ctx, next, label)
	if err = errByLabel[label]; err != nil {
		err = api.Problemf(api.CodeRefused, "nothing was changed", "%v", err)
	} else {
		err = s.write(m.dir)
	}
	if err != nil {
		m.apply(ctx, original, "" /* exclusiveLabel */)
	}
	return err
}

// HomeNet returns the value of HOME_NET that is in force.
func (m *Manager) HomeNet() string { return m.current.Load().homeNet() }

// KeepsEvidence reports whether the packets behind alerts are to be stored.
func (m *Manager) KeepsEvidence() bool { return m.current.Load().evidence().Keep }

// Settings returns the current settings, with the state of each source and input.
func (m *Manager) Settings() api.Settings {
	current := m.current.Load()
	out := api.Settings{
		Node:           current.file.Node,
		Sources:        []api.CollectorItem{},
		Inputs:         []api.CollectorItem{},
		HomeNetworks:   current.homeNetworks(),
		Evidence:       current.evidence(),
		LogDirectories: append([]string{}, current.file.Console.LogDirectories...),
	}
	sources := m.hooks.Sources()
	inputs := m.hooks.Inputs()
	for _, it := range current.sources {
		entry := it.toAPI()
		if i := slices.IndexFunc(sources, func(s api.CaptureStatus) bool {
			return s.Name == it.name
		}); i >= 0 && it.disabledErr == nil {
			entry.State = sources[i].State
			entry.Error = sources[i].Error
			entry.Count = sources[i].Packets
			// use each status only once, because the configuration file may give two sources the same name
			sources = slices.Delete(sources, i, i+1)
		}
		out.Sources = append(out.Sources, entry)
	}
	for _, it := range current.inputs {
		entry := it.toAPI()
		if i := slices.IndexFunc(inputs, func(s api.InputStatus) bool {
			return s.Name == it.name
		}); i >= 0 && it.disabledErr == nil {
			entry.State = inputs[i].State
			entry.Error = inputs[i].Error
			entry.Count = inputs[i].Lines
			entry.Listens = inputs[i].Listens
		}
		out.Inputs = append(out.Inputs, entry)
	}
	return out
}

// errFromFile returns the error for an attempt to change a setting of the configuration file.
func errFromFile(what string) error {
	return api.Problemf(api.CodeConflict, "change it there, then: fengsui node reload",
		"%s is set in the configuration file", what)
}

// KeepEvidence sets whether the packets behind alerts are stored.
func (m *Manager) KeepEvidence(ctx context.Context, keep bool) (api.EvidenceSetting, error) {
	err := m.change(ctx, func(previous *state, s *stored) (string, error) {
		if previous.evidence().Origin == api.OriginFile {
			return "", api.Problemf(api.CodeConflict, "change it there, and restart the node",
				"evidence.dir is set in the configuration file")
		}
		if previous.evidence().Origin == api.OriginPolicy {
			return "", errFromPolicy()
		}
		s.Evidence = &keep
		return "", nil
	})
	return m.current.Load().evidence(), err
}

// Steps of the setup.
const (
	stepAccount        = "account"
	stepHome           = "home_networks"
	stepInterface      = "interface"
	stepInputs         = "inputs"
	stepEvidence       = "evidence"
	stepNotification   = "notification"
	stepBlocking       = "blocking"
	stepCommunityRules = "community_rules"
)

// SiteSetup holds the progress of the steps that concern the whole site.
type SiteSetup struct {
	HasAccounts, HasNotifications, HasBlocking bool
	// Only the top site is offered the community's rules, because the others get them from it.
	IsTop, HasCommunityRules bool
}

// Setup returns the progress of the initial setup.
func (m *Manager) Setup(site SiteSetup) api.Setup {
	current := m.current.Load()
	enabled := func(it item) bool { return it.disabledErr == nil }
	out := api.Setup{Complete: true}
	for _, step := range []struct {
		id   string
		done bool
	}{
		{stepAccount, site.HasAccounts},
		{stepHome, current.homeNetworks().Origin != api.OriginDefault},
		{stepInterface, slices.ContainsFunc(current.sources, enabled)},
		{stepInputs, slices.ContainsFunc(current.inputs, enabled)},
		{stepEvidence, true}, // packets are kept unless somebody has chosen otherwise
		{stepNotification, site.HasNotifications},
		{stepBlocking, site.HasBlocking},
		{stepCommunityRules, site.HasCommunityRules},
	} {
		if step.id == stepCommunityRules && !site.IsTop {
			continue
		}
		stepState := "done"
		if !step.done {
			stepState = "skipped"
			if !slices.Contains(current.stored.Skipped, step.id) {
				stepState = "open"
				out.Complete = false
			}
		}
		out.Steps = append(out.Steps, api.SetupStep{ID: step.id, State: stepState})
	}
	return out
}

// Skip sets whether a setup step is skipped at this node.
func (m *Manager) Skip(ctx context.Context, step string, skipped bool) error {
	if !slices.Contains([]string{stepInterface, stepInputs, stepNotification, stepCommunityRules}, step) {
		return api.Problemf(api.CodeBadRequest, "", "only %s, %s, %s and %s can be skipped", stepInterface, stepInputs,
			stepNotification, stepCommunityRules)
	}
	return m.change(ctx, func(_ *state, s *stored) (string, error) {
		s.Skipped = slices.DeleteFunc(slices.Clone(s.Skipped), func(other string) bool { return other == step })
		if skipped {
			s.Skipped = append(s.Skipped, step)
		}
		return "", nil
	})
}
