package triagemod

import (
	"cmp"
	"context"
	"errors"
	"net/netip"
	"time"

	"fengsui/cascade/acts"
	"fengsui/cascade/journal"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/timeutil"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/infra/limits"
	"fengsui/node/siem/alertfeed"
	"fengsui/node/siem/blocking/blockstate"
	"fengsui/node/siem/forensics"
	"fengsui/node/site/policy"
	"fengsui/node/site/reparent"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/feed"
	"fengsui/node/soc/triage/grouping"
	"fengsui/node/storage/schema"
)

// clockOffsets returns the known clock offsets of the sites in the tree.
func (m *Module) clockOffsets() triage.ClockOffsets {
	view, _ := m.tree.View() // On error the view of the tree is empty, and no offsets are known.
	return reparent.ClockOffsets(view)
}

// systemLookupFor returns a function that finds the business system of an address in a site's asset directory. If the
// directory cannot be read, the function finds no system. The error is not reported here, because the directory's own
// service reports it.
func (m *Module) systemLookupFor(site identity.Site) func(netip.Addr) string {
	// Below returns the directory that a lower site has reported, or the local directory for this site.
	view, err := m.dispatch.Service.Directory.Below(site)
	return func(a netip.Addr) string {
		if err == nil {
			if asset := view.AssetAt(a); asset != nil {
				return asset.System
			}
		}
		return ""
	}
}

// Adapter connects the triage service to this node's accounts, records and evidence.
type Adapter struct {
	*triage.Service
	m      *Module
	actLog *acts.Log
	rules  *forensics.Rules
}

// openTriage creates the triage service, with the log of acts in which it stores its decisions. An act is one recorded
// action of an analyst, such as closing a group of alerts.
func (m *Module) openTriage() error {
	adapter := &Adapter{
		m: m,
		rules: &forensics.Rules{
			// EligibleVersions lists the policies that should be in force, with their usable versions.
			ListPolicies: func() ([]policy.DocumentVersions, error) { return m.policy.Reconciler.EligibleVersions() },
			Options:      m.detection.Rules.Options,
		},
	}
	// m.Lineage is the tree of sites, along which the acts are replicated.
	adapter.actLog = &acts.Log{
		Site:   m.Site,
		Tree:   &m.Lineage,
		Ledger: m.Table(schema.TableActs),
		Sealer: m.Cred.Sealer,
		Logger: m.Log.With("part", "triage"),

		QuotaBytes: m.HistoryBytes,
	}
	adapter.actLog.Signatures = m.tree.Signatures // the service that signs and verifies acts
	m.openDecisions(adapter.actLog)
	alerts := m.NewFeed(m.records.Feed.Follow("the list of alerts", nil))
	alerts.BacklogMax = m.Limits.Value(limits.TriageBacklog)
	// Watch registers the function that reports the current usage of a limit.
	m.Limits.Watch(limits.TriageBacklog, alerts.Backlog)
	adapter.Service = triage.New(triage.Config{
		Mask:               m.masking.MaskText,
		Site:               m.Site,
		Tree:               adapter.actLog.Tree,
		Logger:             adapter.actLog.Logger,
		Log:                m.Decisions,
		FollowUnbundled:    m.Decisions.FollowUnbundled,
		History:            m.Decisions.History,
		Alerts:             alerts,
		CountStored:        alerts.CountStored,
		WaitApplied:        m.WaitApplied, // waits until this node has applied all committed ledger entries
		Blockable:          m.checkBlockable,
		FindProtected:      m.findProtected,
		BeginAdmission:     func(ctx context.Context) (triage.Admission, error) { return m.blocking.Service.BeginAdmission(ctx) },
		RecordOrders:       m.blocking.Orders.Record,
		Owner:              adapter.lookUpAsset,
		IsRelay:            adapter.isRelay,
		HasIsolationFailed: m.hasIsolationFailed,
		People:             adapter.triagePeople,
		Clocks:             m.clockOffsets,
		Systems:            m.systemLookupFor,
		MatchHost:          m.Hooks.MatchHost,
		FindSites:          m.tree.FindSiteCodes,
		GroupsMax:          m.Limits.Value(limits.AlertGroups),
		StoredBytes:        m.Limits.Value(limits.ReportMemory),
	})
	m.Limits.Watch(limits.AlertGroups, adapter.Service.CacheStats)
	m.Service = adapter
	m.Counter("fengsui_alerts_suppressed_total", "Alerts that a suppression has held back.",
		m.detection.Suppressions.SuppressedCount)
	m.Counter("fengsui_acts_refused_total", "Acts and sessions of other sites that were not believed.",
		adapter.actLog.Refused)
	m.Counter("fengsui_acts_shed_total", "Acts that found no room, or gave way before their time.",
		adapter.actLog.Dropped)
	return nil
}

func (m *Module) checkBlockable(at identity.Site, address string) error {
	return m.blocking.Service.CheckBlockable(at, address, true /* isConfirmed */)
}

// findProtected says what a block of the address would cut off at a site, or returns "".
func (m *Module) findProtected(at identity.Site, address string) string {
	err := m.blocking.Service.CheckBlockable(at, address, false /* isConfirmed */)
	if conflict, ok := errors.AsType[*api.Problem](err); ok {
		return conflict.Message
	}
	return ""
}

// NewFeed returns the alerts of a follower and of this node's event store, as groups.
func (m *Module) NewFeed(follower *alertfeed.Follower) *feed.Feed {
	return &feed.Feed{
		Tree:     &m.Lineage,
		Records:  m.records.Reader,
		Follower: follower,
		Store:    m.events.Store,
		Node:     m.Site.String() + "/" + m.Config.Node,
		Unseal:   m.masking.Seals.OpenValue, // decrypts the sensitive values that the event store keeps encrypted
	}
}

// evidenceSearcher returns the handler for queries from other sites. It answers queries for an alert's evidence itself,
// and passes all other queries to the tree's searcher.
func (m *Module) evidenceSearcher() *forensics.Searcher {
	return &forensics.Searcher{
		Site: m.Site.String(), Next: m.tree.Hooks.Searcher, Packets: m.sensor.Evidence, Rules: m.Service.rules,
		AuditDisclosure: func(ctx context.Context, alert, user, reason string) error {
			// The audit entry's actor is the requesting site. The name of that site's user is stored encrypted.
			return m.AuditDisclosure(ledger.WithActor(ctx, ledger.Actor{Type: ledger.ActorSite},
				m.records.Reader.SealActor(user)), alert, "evidence given out", reason)
		},
	}
}

// Caller returns the person who made the request. A request without a session comes from the node's local operator.
func (ad *Adapter) Caller(ctx context.Context) triage.Person {
	if c := api.CallerOf(ctx); c != nil && c.Session != nil {
		return triage.Person{Site: ad.m.Site, Name: c.Session.Account.Name, FullName: c.Session.Account.FullName}
	}
	return triage.Person{Site: ad.m.Site, Name: "(operator)"}
}

// triagePeople returns the active accounts that may triage alerts.
func (ad *Adapter) triagePeople() ([]triage.Person, error) {
	accounts, err := ad.m.Users.Accounts()
	list := []triage.Person{}
	for _, a := range accounts {
		enabled := a.Stopped == "" // Stopped is the reason why an account is disabled
		unexpired := a.Until.IsZero() || a.Until.After(time.Now())
		if a.HasRight(user.RightTriage) && enabled && unexpired {
			list = append(list, triage.Person{Site: ad.m.Site, Name: a.Name, FullName: a.FullName})
		}
	}
	return list, err
}

// lookUpAsset returns the asset name of an address, and whether the address belongs to site. It consults that site's
// asset directory and, for the local site, also the home network and the asset file.
func (ad *Adapter) lookUpAsset(site identity.Site, address string) (asset string, own bool) {
	registered := ad.m.dispatch.Service.Asset(site, address)
	asset = registered.Name
	// The address is the site's own if the directory assigns it to a unit, an organisation that the site looks after.
	own = registered.Unit != ""
	if a, err := netip.ParseAddr(address); err == nil && site == ad.m.Site {
		listed, _ := ad.m.enrich.Assets.Find(a)
		asset = cmp.Or(asset, listed.Name)
		own = own || ad.m.enrich.BelongsToSite(a)
	}
	return asset, own
}

// isRelay reports whether address has been declared a relay, such as a proxy or load balancer. Only the local site's
// declarations are known, so it returns false for any other site.
func (ad *Adapter) isRelay(site identity.Site, address string) bool {
	addr, err := netip.ParseAddr(address)
	return err == nil && site == ad.m.Site && ad.m.enrich.Relays.KindOf(addr).IsRelay()
}

// Open returns a group of alerts together with one of its alerts. If id is the ID of an alert, it returns that alert
// and its group. If id is the ID of a group, it returns that group and its newest alert.
func (ad *Adapter) Open(ctx context.Context, id string) (out AlertGroup, err error) {
	out.Parent = ad.m.Parent().GetSite()
	if record, parseErr := journal.ParseID(id); parseErr == nil {
		out.Alert, err = ad.m.records.Reader.ByID(ctx, record)
		if err != nil {
			return out, err
		}
		if out.Alert != nil {
			// Continue with the ID of the alert's group. grouping.FromAlert builds a group that holds only this alert, and
			// such a group has the same ID as the complete one.
			id = string(grouping.FromAlert(&out.Alert.Alert).ComputeID())
		}
	}
	out.Group, out.Acts, err = ad.Group(ctx, triage.ID(id))
	if err != nil || out.Alert != nil {
		return out, err
	}
	newest, err := ad.m.records.Reader.ByNumber(ctx, out.Group.Newest)
	// The group comes from the event store, which may hold record numbers from an earlier ledger. Such a number can now
	// refer to a different alert, so check that the alert belongs to this group.
	if newest != nil && grouping.FromAlert(&newest.Alert).ComputeID() == out.Group.ID {
		out.Alert = newest
	}
	return out, err
}

// alertByID returns the alert with the given ID or, for the ID of a group, the group's newest alert.
func (ad *Adapter) alertByID(ctx context.Context, id string) (*api.Alert, error) {
	g, err := ad.Open(ctx, id)
	if err != nil {
		return nil, err
	}
	if g.Alert == nil {
		return nil, api.Problemf(api.CodeNotFound, "", "the ledger keeps the alerts of %s no longer", id)
	}
	return &g.Alert.Alert, nil
}

// Rule returns the text of an alert's rule from this site's policies.
func (ad *Adapter) Rule(ctx context.Context, id string) (out AlertRule, err error) {
	a, err := ad.alertByID(ctx, id)
	if err == nil {
		out.Text, err = ad.rules.Text(ctx, forensics.RuleOf(a))
	}
	return out, err
}

func (m *Module) hasIsolationFailed(at identity.Site, address string) bool {
	isolations, _ := m.blocking.Service.Isolations() // without an answer, the earlier order stands
	return isolations[blockstate.Key{Site: at, Target: address}].HasFailed()
}

// NoteOrders sets in a group the active orders on its attacker and its own host, wherever they were given.
func (ad *Adapter) NoteOrders(g *triage.Group) error {
	account, err := ad.m.blocking.Service.ReadAccount()
	if err != nil {
		return err
	}
	if until := account.WantedUntil(blockstate.Block, g.Origin, g.Attacker); !until.IsZero() {
		g.BlockedAddress, g.BlockedUntil = g.Attacker, until
	}
	g.IsolatedUntil = timeutil.Later(g.IsolatedUntil, account.WantedUntil(blockstate.Isolate, g.Origin, g.OwnHost()))
	return nil
}
