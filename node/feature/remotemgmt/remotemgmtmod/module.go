// Package remotemgmtmod joins remote management to the node: reports for the sites above, and their policies of settings.
package remotemgmtmod

import (
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"fengsui/cascade/issue"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/feature/remotemgmt"
	"fengsui/node/infra/lifecycle"
	"fengsui/node/module"
	"fengsui/node/module/command"
	"fengsui/node/siem/blocking/blockingmod"
	"fengsui/node/siem/sensor/sensormod"
	"fengsui/node/siem/settings"
	"fengsui/node/siem/settings/settingsmod"
	"fengsui/node/site/policy"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/site/tree"
	"fengsui/node/soc/dispatch/dispatchmod"
)

// Module implements module.Module.
type Module struct {
	*module.Host
	tree     *tree.Tree
	policy   *policymod.Module
	settings *settingsmod.Module
	blocking *blockingmod.Module
	sensor   *sensormod.Module
	dispatch *dispatchmod.Module
	node     api.Node

	Hooks Hooks

	access  *remotemgmt.AccessStore
	isReady bool
	running chan struct{} // closed once the node's sources and inputs run
}

// Hooks holds the dependencies that other modules provide after this one was created.
type Hooks struct {
	// Package node sets this to a method of doctormod.
	Diagnose func(context.Context) (api.Diagnosis, error)
}

// New returns the module, not yet open.
func New(
	tree *tree.Tree, policy *policymod.Module, settings *settingsmod.Module, blocking *blockingmod.Module,
	sensor *sensormod.Module, dispatch *dispatchmod.Module, node api.Node,
) *Module {
	return &Module{tree: tree, policy: policy, settings: settings, blocking: blocking, sensor: sensor, dispatch: dispatch, node: node}
}

// Spec implements module.Module.
func (m *Module) Spec() module.Spec {
	return module.Spec{
		Name:     "remote management",
		Hooks:    &m.Hooks,
		Routes:   m.routes,
		Commands: commands,
		Open:     m.open,
		Ready:    m.ready,
	}
}

func commands() []command.Command {
	return append(command.WithOrder(20, nodeSettingsCommand()), command.WithOrder(150, siteConfigureCommand(), uplinkAllowCommand())...)
}

func (m *Module) open(h *module.Host) error {
	m.Host = h
	m.access = remotemgmt.OpenAccess(m.Documents())
	// The first block lists are applied before any policy of settings.
	choice, _ := remotemgmt.BlockingChoice(m.settings.Manager.Issued())
	m.blocking.Service.Preset(choice)
	m.policy.Handle(policy.KindSettings, &remotemgmt.Builder{
		Site:        m.Config.Site,
		Access:      m.access.Get,
		Scopes:      m.access.Scopes,
		Notifier:    m.dispatch.Service.Notifier,
		Settings:    m.settings.Manager,
		Blocker:     m.blocking.Service,
		LastPackets: m.lastPackets,
		WaitRunning: m.waitRunning,
		IsLinkUp:    m.isLinkUp,
		Rebuild:     m.rebuild,
		IsObsolete:  m.isObsolete,
	})
	m.policy.Normalize(policy.KindSettings, remotemgmt.Normalize)
	m.policy.Check(policy.KindSettings, checkSyntax)
	m.running = make(chan struct{})
	markRunning := sync.OnceFunc(func() { close(m.running) })
	m.Lifecycle.Add(lifecycle.Service{
		Name:   "remote management",
		Order:  385,
		Budget: time.Second,
		Why:    "settings from above are tried on running sources and inputs",
		Run: func(ctx context.Context) error {
			markRunning()
			m.followAccess(ctx)
			return nil
		},
	})
	return nil
}

func (m *Module) ready() error {
	m.isReady = true
	m.tree.Hooks.Searcher = remotemgmt.Searcher{
		Site:    m.Site,
		Tree:    &m.Lineage,
		Access:  m.access.Get,
		Collect: m.collect,
		Audit:   m.auditRequest,
		Next:    m.tree.Hooks.Searcher,
	}
	return nil
}

func checkSyntax(_ string, body []byte) error {
	text, err := policy.Text(body)
	if err == nil {
		_, err = remotemgmt.Parse([]byte(text))
	}
	if err != nil {
		return api.Problemf(api.CodeBadRequest, "nothing was signed", "%v", err)
	}
	return nil
}

func (m *Module) rebuild() { m.policy.Reconciler.Rebuild(policy.KindSettings) }

func (m *Module) isObsolete(failure settings.TakenBack) bool {
	issuer, name, _ := strings.Cut(failure.Policy, "/"+policy.KindSettings+"/")
	history, err := m.PolicyStore().DocumentInfo(issue.Key{Issuer: identity.Site(issuer), Kind: policy.KindSettings, Name: name})
	return err == nil && history.Version(failure.Version) == nil
}

// isLinkUp counts a link of files as up, because a trial is too short to watch one.
func (m *Module) isLinkUp() bool {
	parent := m.tree.ParentStatus()
	return parent == nil || m.tree.SendsFiles() || parent.DisconnectedSince.IsZero()
}

// waitRunning fails while the node opens, because nothing runs before that is over. The policies are applied again then.
func (m *Module) waitRunning(ctx context.Context) error {
	if !m.isReady {
		return errors.New("the node is still starting")
	}
	select {
	case <-m.running:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// followAccess has the policies applied again whenever the site changes what it allows.
func (m *Module) followAccess(ctx context.Context) {
	for ctx.Err() == nil {
		changed := m.access.Watch()
		m.rebuild()
		select {
		case <-ctx.Done():
		case <-changed:
		}
	}
}

func (m *Module) lastPackets() (all []api.LastPacket) {
	for _, source := range m.sensor.Service.Sources() {
		packets, _ := m.sensor.Service.Last(source.Name) // none if the source has just been removed
		all = append(all, packets...)
	}
	return all
}

// auditRequest also works while the ledger takes no writes, which is when a diagnosis is needed most.
func (m *Module) auditRequest(ctx context.Context, user string, section remotemgmt.Section, refused string) {
	ctx = m.Recorder.WithActor(ctx, ledger.Actor{Type: ledger.ActorSite}, user)
	m.Recorder.RecordCall(ctx, auditedCall(section), m.Site.String()+"/"+m.Config.Node, refused)
}

func auditedCall(section remotemgmt.Section) string { return "read-site-" + string(section) }

func (m *Module) collect(ctx context.Context, section remotemgmt.Section) remotemgmt.NodeReport {
	report := remotemgmt.NodeReport{Node: m.Config.Node, Version: m.Version}
	succeeded := func(err error) bool {
		if err != nil {
			report.Errors = append(report.Errors, err.Error())
		}
		return err == nil
	}
	if section.Includes(remotemgmt.SectionStatus) {
		if status, err := m.node.Status(ctx); succeeded(err) {
			for i := range status.Inputs {
				status.Inputs[i].Senders = nil // they may be people's own machines, and would fill the report
			}
			report.Status = &status
		}
	}
	if section.Includes(remotemgmt.SectionDoctor) {
		if diagnosis, err := m.Hooks.Diagnose(ctx); succeeded(err) {
			report.Diagnosis = &diagnosis
		}
	}
	if section.Includes(remotemgmt.SectionSettings) {
		report.Settings = new(m.settings.Manager.Settings())
		if setting, err := m.blocking.Service.Setting(); succeeded(err) {
			report.Blocking = &setting
		}
		if access, err := m.access.Get(); succeeded(err) {
			report.Access = access
		}
		if scopes, err := m.access.Scopes(); succeeded(err) {
			report.Scopes = scopes
		}
		report.IssuedKeys = m.settings.Manager.IssuedKeys()
		report.IssuedChannels = map[string]string{}
		for _, c := range m.dispatch.Service.Notifier.IssuedChannels() {
			report.IssuedChannels[c.ID] = remotemgmt.DescribeChannel(c)
		}
	}
	if section == remotemgmt.SectionSupport {
		var err error
		report.Configuration, err = remotemgmt.ConfigurationLines(m.Live.Load())
		succeeded(err)
		report.Log = m.RecentLog.Lines()
	}
	return report
}
