package collectormod

import (
	"context"
	"slices"
	"strings"
	"time"

	"fengsui/capture/event"
	"fengsui/node/api"
	"fengsui/node/auth/audit"
	"fengsui/node/auth/user"
	"fengsui/node/config"
	"fengsui/node/infra/privacy"
	"fengsui/node/siem/search"
	"fengsui/node/siem/sensor/sensormod"
	"fengsui/node/siem/settings"
	"fengsui/node/site/policy"
)

// attachSettings lets the settings manager add and remove the sensor's packet capture sources and the collector's log
// inputs. m.svc is the collector.
func (m *Module) attachSettings() error {
	return m.settings.Manager.Attach(settings.Hooks{
		AddSource: func(ctx context.Context, c config.Capture) error {
			return m.sensor.Service.Add(ctx, sensormod.SensorSource(c))
		},
		RemoveSource: func(c config.Capture) { m.sensor.Service.Remove(sensormod.SensorSource(c)) },
		Sources:      m.sensor.Service.Sources,
		CheckInput:   m.checkInput, AddInput: m.addInput, RemoveInput: m.svc.Remove, Inputs: m.InputsStatus,
		SetHomeNet: m.setHomeNet, KeepEvidence: m.sensor.Service.KeepEvidence,
	})
}

// setHomeNet updates every component that depends on the home networks, which homeNet gives as the value of HOME_NET.
// Rules are recompiled in the background.
func (m *Module) setHomeNet(homeNet string) {
	// homeNet was validated when it was set, so no error is expected.
	if err := m.enrich.SetHome(homeNet, m.Config.Vars); err != nil {
		m.Log.Error("the home network could not be updated and is unchanged", "error", err)
		return
	}
	m.detection.Rules.HomeNet.Store(&homeNet)
	m.detection.Watch.SetHomeNet(homeNet)
	m.policy.Reconciler.Rebuild(policy.KindRuleset, policy.KindScenario, policy.KindBlocklist)
}

// settingsHandler serves the settings API. It adds to the manager the calls that need the running sensor and collector.
type settingsHandler struct {
	*settings.Manager
	m *Module
}

// LastPackets returns the headers of a source's newest packets, to show that it works.
func (h settingsHandler) LastPackets(name string) ([]api.LastPacket, error) {
	list, ok := h.m.sensor.Service.Last(name)
	if !ok {
		return nil, api.Problemf(api.CodeNotFound, "", "this node has no source %q", name)
	}
	return list, nil
}

// lineRunesMax is the maximum length of a log in the result of LastLines.
const lineRunesMax = 2000

// LastLines returns the newest logs of an input, to show that it works. The logs are masked, and their personal data is
// encrypted as in search results. The call is audited like a search.
func (h settingsHandler) LastLines(ctx context.Context, name string) ([]LastLine, error) {
	events, ok := h.m.svc.Last(name)
	if !ok {
		return nil, api.Problemf(api.CodeNotFound, "", "this node has no input %q", name)
	}
	h.m.Recorder.RecordSearch(ctx, audit.Search{
		Where: search.Logs,
		What:  "read the last lines of",
		Query: h.m.masking.QuoteForAudit(name),
	})
	// Answers returns the masking rules for query results. The encrypter then encrypts the personal data that remains.
	masker := privacy.NewMasker(h.m.masking.Answers())
	encrypter := h.m.masking.Seals.Sealing()
	out := []LastLine{}
	for _, e := range events {
		// Start collects the event's sensitive values, so that Text can also find them inside other text.
		masker.Start(e)
		encrypter.Start(e)
		protect := func(name event.Name, text string) string {
			masked := masker.Text(nil, name, []byte(text))
			encrypted := encrypter.Text(nil, name, masked)
			return strings.ToValidUTF8(string(encrypted), "\ufffd")
		}
		text := protect(event.EventOriginal, e.Text(event.EventOriginal))
		if text == "" { // a structured event, such as a flow record
			text = flowText(e)
		}
		if runes := []rune(text); len(runes) > lineRunesMax {
			text = string(runes[:lineRunesMax]) + "…"
		}
		out = append(out, LastLine{
			Time:   time.Unix(0, e.Ingest),
			Sender: protect(event.Sender, e.Text(event.Sender)),
			Text:   text,
		})
	}
	return out, nil
}

// flowText describes an event by its source and destination addresses, or by its kind if either is missing.
func flowText(e *event.Event) string {
	from := e.Find(event.SourceIP)
	to := e.Find(event.DestinationIP)
	if from == nil || to == nil {
		return e.Kind
	}
	return e.Address(from).String() + " → " + e.Address(to).String()
}

// Setup returns the progress of the initial setup.
func (h settingsHandler) Setup() (api.Setup, error) {
	accounts, err := h.m.Users.Accounts()
	if err != nil {
		return api.Setup{}, err
	}
	// The site has the required staff if each of these rights is held by some enabled account. Stopped holds the reason
	// why an account is disabled, and is empty otherwise. RightIssue is the right to issue policies, such as rule sets.
	hasRequiredStaff := true
	for _, right := range []user.Right{user.RightSystem, user.RightIssue, user.RightTriage} {
		hasRequiredStaff = hasRequiredStaff &&
			slices.ContainsFunc(accounts, func(a user.Account) bool { return a.Stopped == "" && a.HasRight(right) })
	}
	// CanNotify reports whether an alert would notify any person.
	canNotify, err := h.m.Hooks.CanNotify()
	if err != nil {
		return api.Setup{}, err
	}
	return h.Manager.Setup(settings.SiteSetup{
		HasAccounts:       hasRequiredStaff,
		HasNotifications:  canNotify,
		HasBlocking:       h.m.Hooks.HasBlocking(),
		IsTop:             h.m.Parent().GetSite() == "",
		HasCommunityRules: h.m.detection.Rules.HasCommunityRules(),
	}), nil
}
