package node

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"path/filepath"
	"strings"
	"time"

	"fengsui/analyze/business"
	"fengsui/analyze/engine"
	"fengsui/capture/event"
	"fengsui/cascade/journal"
	"fengsui/cascade/proof/bag"
	"fengsui/gmcrypto/identity"
	"fengsui/node/answer"
	"fengsui/node/api"
	"fengsui/node/monitor"
	"fengsui/node/privacy"
	"fengsui/node/soc/triage"
	"fengsui/node/soc/user"
	"fengsui/node/watch/systems"
	"fengsui/node/watch/trace"
)

// openBusiness opens the watch over business systems. Their documents are put into force while detection opens, so it is given the rules.
func (n *Node) openBusiness(rules *ruleBook) *systems.Book {
	n.business = systems.New(systems.Config{
		Site: business.Site{
			Worked: func(day time.Time) bool { return n.cases.Plans.Calendar().Worked(day) },
			Mask:   func(account string) string { return covered(n.private.answers(), event.UserName, account) },
			Table:  n.data.Table,
		},
		Node: n.cfg.Node, Shelves: n.shelves, File: filepath.Join(n.cfg.Data, "business"), Sealer: n.cred.Sealer, Logger: n.log.With("part", "business"),
		Use: func(d engine.Detector) { rules.use(business.Name, d) },
	})
	n.addNumber(monitor.Counter, "fengsui_business_crowded_total", "Accounts and days of business systems that were forgotten for want of room.", n.business.Memory.Crowded.Load)
	n.addNumber(monitor.Counter, "fengsui_business_withheld_total", "Alerts beyond what one check raises for one system in an hour.", n.business.Memory.Withheld.Load)
	return n.business
}

// covered is what a field reads on a way out.
func covered(w *privacy.Ways, field event.Name, text string) string {
	return w.Map(map[string]string{field.String(): text})[field.String()]
}

type businessPort struct{ n *Node }

// shown is what people of this site read: what a search would show them, and names masked.
func (p businessPort) shown() func(event.Name, string) string {
	masks, sealing := p.n.private.builtin.Ways(privacy.Answers, p.n.private.seals), p.n.private.seals.Sealing()
	return func(field event.Name, text string) string {
		if field == event.UserName && text != "" && p.n.private.seals.Sealed(field) {
			return string(sealing.Text(nil, field, []byte(text)))
		}
		return covered(masks, field, text)
	}
}

// Systems lists those of this site and below.
func (p businessPort) Systems(_ context.Context, days int) ([]*systems.System, error) {
	return p.n.business.List(time.Now(), days)
}

// Graph tells who read what.
func (p businessPort) Graph(_ context.Context, site, name string, days int) (systems.Graph, error) {
	g, err := p.n.business.Graph(cmp.Or(identity.Site(site), p.n.site), name, time.Now(), days)
	if errors.Is(err, systems.ErrUnknown) {
		return g, api.Problemf(api.CodeNotFound, "`fengsui business list` shows them", "%v", err)
	}
	shown := p.shown()
	for i, u := range g.Uses {
		g.Uses[i].Account, g.Uses[i].Resource = shown(event.UserName, u.Account), shown(event.URLPath, u.Resource)
	}
	return g, err
}

// Trace follows a question to sessions, people and machines.
func (p businessPort) Trace(ctx context.Context, q trace.Question) (*trace.Trace, error) {
	t, _, err := p.trace(ctx, q)
	if err != nil {
		return nil, err
	}
	t.Cover(p.shown())
	return t, nil
}

// trace is in clear. It stands in the audit like any search of logs.
func (p businessPort) trace(ctx context.Context, q trace.Question) (t *trace.Trace, a *api.PlacedAlert, err error) {
	tracer, err := p.tracer(ctx)
	if err != nil {
		return nil, nil, err
	}
	asked := strings.Fields(fmt.Sprintln(q.Alert, q.System, q.Account, q.Address, q.Clue))
	queryPort(p).note(ctx, "traced", &api.QueryRequest{Store: answer.Logs, Expr: strings.Join(asked, " ")})
	if q.Alert == "" {
		q.Account = p.n.private.seals.WithoutRaw().Open(q.Account)
		t, err = tracer.FromQuestion(ctx, q, time.Now())
	} else if a, err = p.alert(ctx, q.Alert); err == nil {
		t, err = tracer.FromAlert(ctx, leadOf(&a.Alert))
	}
	if errors.Is(err, trace.ErrQuestion) {
		err = api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	return t, a, err
}

func (p businessPort) alert(ctx context.Context, text string) (*api.PlacedAlert, error) {
	id, err := journal.ParseID(text)
	if err != nil {
		return nil, api.Problemf(api.CodeBadRequest, "`fengsui alert list --json` shows ids", "alert: %v", err)
	}
	a, err := p.n.records.ByID(ctx, id)
	switch {
	case err != nil:
		return nil, problem(err)
	case a == nil:
		return nil, api.Problemf(api.CodeNotFound, "", "there is no alert %s", text)
	case a.Origin != p.n.site.String():
		return nil, api.Problemf(api.CodeRefused, "trace it there", "the events of this alert, and the people behind it, are known at %s", a.Origin)
	}
	return a, nil
}

func leadOf(a *api.Alert) trace.Lead {
	l := trace.Lead{System: strings.Join(a.Metadata[business.LabelSystem], ""), At: a.Time}
	for i, end := range []string{a.SrcIP, a.DestIP} {
		l.Ends[i], _ = netip.ParseAddr(end) // an alert may lack either
	}
	if len(a.Events) > 0 {
		l.Event = fmt.Sprintf("%s/%s/%d", a.Origin, a.Sensor, a.Events[len(a.Events)-1])
	}
	return l
}

func (p businessPort) tracer(ctx context.Context) (*trace.Tracer, error) {
	known, err := p.n.office.Directory.View()
	if err != nil {
		return nil, err
	}
	seals := p.n.private.seals
	if !api.CallerOf(ctx).May(user.RightRaw) {
		seals = seals.WithoutRaw()
	}
	return &trace.Tracer{
		Systems: p.n.business.Systems(),
		Search: func(ctx context.Context, s trace.Search) (rows []trace.Row, all bool, err error) {
			r := api.QueryRequest{Store: s.Store, Expr: s.Expr, Since: s.Since, Until: s.Until, Limit: s.Limit, Deadline: answer.Person().Deadline}
			page, err := queryPort(p).turn(ctx, r)
			for _, e := range page.Events {
				rows = append(rows, queryPort(p).open(e, seals))
			}
			return rows, page.Complete && !page.Truncated, err
		},
		Person: func(system, account string) (name, unit string) {
			if who := known.ByLogin(system, account); who != nil {
				return who.Name, known.UnitName(who.Unit)
			}
			return "", ""
		},
		Machine: func(address netip.Addr) (name, place string) {
			if a := known.AssetAt(address); a != nil {
				return a.Name, a.Place
			}
			return "", ""
		},
	}, nil
}

// Evidence seals a trace with its events. The audit has the package's digest before anybody has the package.
func (p businessPort) Evidence(ctx context.Context, r api.TraceEvidenceRequest) ([]byte, error) {
	if r.Clear && !api.CallerOf(ctx).May(user.RightRaw) {
		return nil, api.Problemf(api.CodeNotAllowed, "", "evidence in clear takes the right %q, which none of your roles has", user.RightRaw)
	}
	t, a, err := p.trace(ctx, r.Question)
	if err != nil {
		return nil, err
	}
	if t.Events == 0 {
		return nil, api.Problemf(api.CodeNotFound, "look at the trace first", "no stored event fits: there is nothing to seal")
	}
	var mask func(trace.Row) trace.Row
	how := "in clear"
	if ways := p.n.private.exports(); !r.Clear {
		how, mask = "masked", ways.Map
		t.Cover(func(field event.Name, text string) string { return covered(ways, field, text) })
	}
	files, err := t.Files(mask)
	if a != nil && err == nil {
		if !r.Clear { // the trace says who it was, as the rules for exports allow
			a.Entity, a.Line, a.SrcIP, a.Roles = "", "", "", triage.Roles{Outcome: a.Outcome}
		}
		files["alert.json"], err = json.MarshalIndent(a, "", "  ")
	}
	if err != nil {
		return nil, err
	}
	archive, digest, err := bag.Seal(bag.Label{Site: p.n.site, At: time.Now(), By: p.n.by(ctx), Why: r.Why}, files, p.n.cred.SiteKey(), p.n.cred.SiteChain())
	if err != nil {
		return nil, err
	}
	if err := p.n.disclose(ctx, digest.String(), fmt.Sprintf("evidence package of %s, %d events %s", t.System, t.Events, how), r.Why); err != nil {
		return nil, err
	}
	return archive, nil
}
