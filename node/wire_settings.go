package node

import (
	"context"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/node/answer"
	"fengsui/node/api"
	"fengsui/node/audit"
	"fengsui/node/config"
	"fengsui/node/policy"
	"fengsui/node/privacy"
	"fengsui/node/settings"
	"fengsui/node/soc/notify"
	"fengsui/node/soc/user"
	"fengsui/node/watch"
)

// evidenceDir holds the packets behind alerts where the configuration names no other place.
const evidenceDir = "evidence"

// readSettings reads what was set through the API. Parts open with the home network that is in force.
func (n *Node) readSettings() (err error) {
	file := *n.cfg
	n.live.Store(&file)
	if n.settings, err = settings.Open(&file, n.log.With("part", "settings")); err != nil {
		return err
	}
	n.cfg.HomeNet = n.settings.HomeNet()
	return nil
}

// attachSettings gives the sensor and the collector their sources and inputs.
func (n *Node) attachSettings() error {
	return n.settings.Attach(settings.Parts{
		AddSource:    func(ctx context.Context, c config.Capture) error { return n.sensor.Add(ctx, sensorSource(c)) },
		RemoveSource: func(c config.Capture) { n.sensor.Remove(sensorSource(c)) },
		Sources:      n.sensor.Sources,
		CheckInput:   n.checkInput, AddInput: n.addInput, RemoveInput: n.logs.Remove, Inputs: n.inputsStatus,
		HomeNet: n.setHomeNet, Evidence: n.sensor.KeepEvidence,
	})
}

// setHomeNet tells everything that asks which addresses are inside. Rules are compiled anew in the background.
func (n *Node) setHomeNet(rule string) {
	if err := n.known.setHome(rule, n.cfg.Vars); err != nil { // it was checked
		n.log.Error("the home network stays as it was", "error", err)
		return
	}
	n.detect.rules.home.Store(&rule)
	n.detect.watch.SetHomeNet(rule)
	n.detect.keeper.Rebuild(policy.KindRuleset, policy.KindScenario)
}

// setHome changes which addresses are the site's own.
func (k *enrichment) setHome(rule string, vars map[string]string) error {
	inside, err := watch.Inside(rule, vars)
	if err != nil {
		return err
	}
	if inside(netip.IPv4Unspecified()) { // "any" suits rules, and does not say whose an address is
		inside = netip.Addr.IsPrivate
	}
	k.homeNet.Store(&inside)
	return nil
}

// home tells whether an address is of the home network.
func (k *enrichment) home(a netip.Addr) bool { return (*k.homeNet.Load())(a) }

type settingsPort struct {
	*settings.Manager
	n *Node
}

// LastPackets shows that a source works.
func (p settingsPort) LastPackets(name string) ([]api.LastPacket, error) {
	list, ok := p.n.sensor.Last(name)
	if !ok {
		return nil, api.Problemf(api.CodeNotFound, "", "this node has no source %q", name)
	}
	return list, nil
}

// lineRunesMax is how much of a log is shown among the last.
const lineRunesMax = 2000

// LastLines shows that an input works. They are masked as alerts quote them, sealed as searches show them, and noted in the audit like a search.
func (p settingsPort) LastLines(ctx context.Context, name string) ([]api.LastLine, error) {
	events, ok := p.n.logs.Last(name)
	if !ok {
		return nil, api.Problemf(api.CodeNotFound, "", "this node has no input %q", name)
	}
	p.n.recorder.Searched(ctx, audit.Search{Where: answer.Logs, What: "read the last lines of", Query: p.n.private.quote(name)})
	masks, seals := privacy.NewCover(p.n.private.answers()), p.n.private.seals.Sealing()
	out := []api.LastLine{}
	for _, e := range events {
		masks.Start(e)
		seals.Start(e)
		show := func(name event.Name, text string) string {
			return strings.ToValidUTF8(string(seals.Text(nil, name, masks.Text(nil, name, []byte(text)))), "\ufffd")
		}
		text := show(event.EventOriginal, e.Text(event.EventOriginal))
		if text == "" { // it came in fields, as a flow record does
			text = flowText(e)
		}
		if runes := []rune(text); len(runes) > lineRunesMax {
			text = string(runes[:lineRunesMax]) + "…"
		}
		out = append(out, api.LastLine{Time: time.Unix(0, e.Ingest), Sender: show(event.Sender, e.Text(event.Sender)), Text: text})
	}
	return out, nil
}

func flowText(e *event.Event) string {
	from, to := e.Find(event.SourceIP), e.Find(event.DestinationIP)
	if from == nil || to == nil {
		return e.Kind
	}
	return e.Address(from).String() + " → " + e.Address(to).String()
}

// Setup tells how far the first steps are.
func (p settingsPort) Setup() (api.Setup, error) {
	accounts, err := p.n.people.Accounts()
	if err != nil {
		return api.Setup{}, err
	}
	staffed := true
	for _, right := range []user.Right{user.RightSystem, user.RightIssue, user.RightTriage} {
		staffed = staffed && slices.ContainsFunc(accounts, func(a user.Account) bool { return a.Stopped == "" && user.May(a.Roles, right) })
	}
	channels, err := p.n.office.Notifier.Channels()
	if err != nil {
		return api.Setup{}, err
	}
	roster, err := p.n.office.Duty.Latest()
	if err != nil {
		return api.Setup{}, err
	}
	return p.Manager.Setup(staffed, roster != nil && slices.ContainsFunc(channels, func(s notify.Standing) bool { return !s.Channel.Off })), nil
}
