package node

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"net/netip"
	"strings"
	"time"

	"fengsui/cascade/acts"
	"fengsui/cascade/journal"
	"fengsui/federation/ledger"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/audit"
	"fengsui/node/exhibit"
	"fengsui/node/monitor"
	"fengsui/node/policy"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/triage/feed"
	"fengsui/node/soc/user"
	"fengsui/node/state"
)

// triagePort is what people do about alerts at this node.
type triagePort struct {
	*triage.Desk
	n     *Node
	acts  *acts.Log
	rules *exhibit.Rules
}

func (n *Node) openTriage() error {
	p := &triagePort{n: n, rules: &exhibit.Rules{Heads: n.detect.keeper.Heads, Options: n.detect.rules.options}}
	p.acts = &acts.Log{Site: n.site, Tree: &n.lineage, Ledger: n.table(state.TableActs), Sealer: n.cred.Sealer, Logger: n.log.With("part", "triage")}
	p.Desk = triage.New(triage.Config{Log: p.acts, Alerts: n.alertFeed(), Settle: n.settle, Blockable: p.blockable, Owner: p.owner, People: p.people, Clocks: n.clocks})
	n.triage = p
	n.addNumber(monitor.Counter, "fengsui_alerts_suppressed_total", "Alerts that a suppression has held back.", n.detect.suppressions.Held)
	n.addNumber(monitor.Counter, "fengsui_acts_refused_total", "Acts and sessions of other sites that were not believed.", p.acts.Refused)
	n.addNumber(monitor.Counter, "fengsui_acts_shed_total", "Acts that found no room, or gave way before their time.", p.acts.Shed)
	return nil
}

func (n *Node) alertFeed() *feed.Feed {
	return &feed.Feed{Tree: &n.lineage, Records: n.records, Store: n.store, Node: n.site.String() + "/" + n.cfg.Node, Unseal: n.private.seals.OpenValue}
}

// keeper answers the tree's questions, those for evidence among them.
func (n *Node) keeper() *exhibit.Keeper {
	return &exhibit.Keeper{
		Site: n.site.String(), Next: n.answers(), Packets: n.evidence, Rules: n.triage.rules,
		Disclose: func(ctx context.Context, alert, user, why string) error {
			return n.disclose(ledger.By(ctx, ledger.Actor{Type: ledger.ActorSite}, n.records.SealActor(user)), alert, "evidence given out", why)
		},
	}
}

// Me is who calls.
func (p *triagePort) Me(ctx context.Context) triage.Person {
	if c := api.CallerOf(ctx); c != nil && c.Session != nil {
		return triage.Person{Site: p.n.site, Name: c.Session.Account.Name, Full: c.Session.Account.Full}
	}
	return triage.Person{Site: p.n.site, Name: "(operator)"}
}

func (p *triagePort) people() ([]triage.Person, error) {
	accounts, err := p.n.people.Accounts()
	list := []triage.Person{}
	for _, a := range accounts {
		if user.May(a.Roles, user.RightTriage) && a.Stopped == "" && (a.Until.IsZero() || a.Until.After(time.Now())) {
			list = append(list, triage.Person{Site: p.n.site, Name: a.Name, Full: a.Full})
		}
	}
	return list, err
}

// blockable refuses what a site would refuse, and its other blocks with it: among that the addresses of the nodes on the way down to it.
func (p *triagePort) blockable(at identity.Site, address string) error {
	sum, err := p.n.tree.subtree()
	if err != nil {
		return err
	}
	var nodes []string
	for _, s := range sum.GetSites() {
		for _, node := range s.GetNodes() {
			if p.n.lineage.Carries(identity.Site(s.GetSite()), at) {
				nodes = append(nodes, node.GetAddress())
			}
		}
	}
	return policy.Blockable(address, append(p.n.detect.protected(), p.n.mesh.protected(nodes)...))
}

// owner asks the directory of a site, and of this one also its home network and its file of assets.
func (p *triagePort) owner(at identity.Site, address string) (asset string, own bool) {
	registered := p.n.office.Asset(at, address)
	asset, own = registered.Name, registered.Unit != ""
	if a, err := netip.ParseAddr(address); err == nil && at == p.n.site {
		listed, _ := p.n.known.assets.Find(a)
		asset, own = cmp.Or(asset, listed.Name), own || p.n.known.inside(a)
	}
	return asset, own
}

// runOrders issues blocks and suppressions until ctx ends.
func (n *Node) runOrders(ctx context.Context) error {
	orders := triage.Orders{Log: n.triage.acts, Leads: n.mesh.cluster.IsLeader, Publisher: &triage.Policies{
		Site: n.site, Ledger: n.table(tableIssue), Sealer: n.cred.Sealer, Publisher: n.tree.publisher, Subtree: n.tree.subtree,
	}}
	return orders.Run(ctx)
}

// Open returns a group with one of its alerts: the one that id names, or the newest.
func (p *triagePort) Open(ctx context.Context, id string) (out api.AlertGroup, err error) {
	out.Parent = p.n.parent().GetSite()
	if record, wrong := journal.ParseID(id); wrong == nil {
		if out.Alert, err = p.n.records.ByID(ctx, record); err != nil {
			return out, err
		}
		if out.Alert != nil {
			id = string(feed.Part(&out.Alert.Alert).Identify())
		}
	}
	if out.Group, out.Acts, err = p.Group(ctx, triage.ID(id)); err != nil || out.Alert != nil {
		return out, err
	}
	newest, err := p.n.records.ByNumber(ctx, out.Group.Newest)
	if newest != nil && feed.Part(&newest.Alert).Identify() == out.Group.ID { // a store may have numbered by an earlier ledger
		out.Alert = newest
	}
	return out, err
}

func (p *triagePort) alert(ctx context.Context, id string) (*api.Alert, error) {
	g, err := p.Open(ctx, id)
	if err != nil {
		return nil, err
	}
	if g.Alert == nil {
		return nil, api.Problemf(api.CodeNotFound, "", "the ledger keeps the alerts of %s no longer", id)
	}
	return &g.Alert.Alert, nil
}

// Rule returns the rule of an alert as this site's policies have it.
func (p *triagePort) Rule(ctx context.Context, id string) (out api.AlertRule, err error) {
	a, err := p.alert(ctx, id)
	if err == nil {
		out.Text, err = p.rules.Text(ctx, exhibit.RuleOf(a))
	}
	return out, err
}

// Exhibit fetches an alert's evidence. It is shown only when both audits say so.
func (p *triagePort) Exhibit(ctx context.Context, id, why string) (api.Exhibit, error) {
	a, err := p.alert(ctx, id)
	if err != nil {
		return api.Exhibit{}, err
	}
	e, err := exhibit.Fetch(ctx, p.n.tree.hub, exhibit.Asker{Site: p.n.site.String(), User: p.n.by(ctx), Why: strings.TrimSpace(why)}, a)
	if err == nil {
		err = p.n.disclose(ctx, a.ID, "evidence from "+a.Origin, why)
	}
	if err != nil {
		return api.Exhibit{}, problem(err)
	}
	return e, nil
}

// disclose writes down who is shown what, and why. Nothing is shown when that fails.
func (n *Node) disclose(ctx context.Context, object, what, why string) error {
	body, err := (&audit.Disclosure{Object: object, What: what, Why: why}).Encode()
	if err != nil {
		return api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	if _, err := n.table(state.TableAudit).Propose(ctx, ledger.Command{Kind: audit.KindDisclosure, Body: body}); err != nil {
		return problem(err)
	}
	return nil
}

type evidencePort struct{ n *Node }

// digestDigits is how long the name of a kept file is.
const digestDigits = 64

// Open opens what was recorded: the packets behind an alert, or a file that was kept.
func (p evidencePort) Open(ctx context.Context, r api.EvidenceRequest) (found io.ReadCloser, err error) {
	what := "packets"
	switch {
	case len(r.Name) == digestDigits:
		if what = "file"; p.n.kept == nil {
			return nil, api.Problemf(api.CodeNotFound, "set files.store to keep files from now on", "this node keeps no files")
		}
		found, err = p.n.kept.Open(r.Name)
	default:
		if found, err = p.n.evidence.Open(r.Name); errors.Is(err, fs.ErrNotExist) && !p.n.settings.Evidence() {
			return nil, api.Problemf(api.CodeNotFound, "to keep them from now on: fengsui capture evidence on", "this node keeps no packets")
		}
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil, api.Problemf(api.CodeNotFound, "ask the node that saw it; the oldest files give way to new ones", "nothing under the name %q is on this node", r.Name)
	}
	if err != nil {
		return nil, err
	}
	if err := p.n.disclose(ctx, r.Name, what, r.Why); err != nil {
		return nil, errors.Join(err, found.Close())
	}
	return found, nil
}
