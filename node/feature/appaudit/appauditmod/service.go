package appauditmod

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
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/appaudit"
	"fengsui/node/feature/appaudit/trace"
	"fengsui/node/infra/limits"
	"fengsui/node/infra/privacy"
	"fengsui/node/siem/masking"
	"fengsui/node/siem/search"
	"fengsui/node/soc/triage"
)

// openBusiness creates the service that audits how business systems (the organization's applications) are used. Its
// Memory holds the learnt behaviour of each actor, which is a person or program that uses a system.
func (m *Module) openBusiness() {
	m.svc = appaudit.New(appaudit.Config{
		Site: business.Site{
			// Worked reports whether day is a working day.
			Worked: func(day time.Time) bool { return m.cases.Engine.Plans.Calendar().IsWorkday(day) },
			Mask: func(account string) string {
				// Answers returns the masking rules for search results.
				return masking.MaskField(m.masking.Answers(), event.UserName, account)
			},
			// Table returns the data asset that a database table belongs to, and how sensitive that asset is.
			Table: m.data.Catalog.Table,
		},
		Node:         m.Config.Node,
		Observations: m.Observations, // the store for observed data, which is written without a quorum
		File:         filepath.Join(m.Config.Data, "business"),
		Sealer:       m.Cred.Sealer,
		Logger:       m.Log.With("part", "business"),
		// A damaged file is moved aside. If that fails, the file is overwritten later.
		OnDamaged:       func() { _ = m.Inventory.Quarantine("business") },
		InstallDetector: func(d engine.Detector) { m.detection.Rules.Use(business.Name, d) },
	})
	memory := &m.svc.Memory
	memory.ActorsMax = m.Limits.Value(limits.BusinessActors)
	// Crowded counts the actors and days of statistics that were evicted because of size limits.
	m.Limits.Watch(limits.BusinessActors, func() (int64, uint64) {
		return int64(memory.Actors()), memory.Crowded.Load()
	})
	m.BackupFiles = append(m.BackupFiles, m.svc.BackupFiles)
	m.Counter("fengsui_business_crowded_total",
		"Accounts and days of business systems that were forgotten for want of room.", m.svc.Memory.Crowded.Load)
	// Withheld counts the alerts that were suppressed by a check's hourly quota.
	m.Counter("fengsui_business_withheld_total", "Alerts beyond what one check raises for one system in an hour.",
		m.svc.Memory.Withheld.Load)
}

// displayMasker returns a function that prepares a field's value for display to this site's users. It applies the same
// masking as a search. If the event store encrypts user names, the function returns a user name in that encrypted form
// instead.
func (m *Module) displayMasker() func(event.Name, string) string {
	// privacy.Answers selects the rules for search results. Seals encrypts and decrypts personal data in fields.
	masks := m.masking.Builtin.Transforms(privacy.Answers, m.masking.Seals)
	sealing := m.masking.Seals.Sealing()
	return func(field event.Name, text string) string {
		// Sealed reports whether the event store encrypts the field. sealing.Text appends the encrypted value to its
		// first argument.
		if field == event.UserName && text != "" && m.masking.Seals.Sealed(field) {
			return string(sealing.Text(nil, field, []byte(text)))
		}
		return masking.MaskField(masks, field, text)
	}
}

// Systems lists the business systems of this site and the sites below.
func (m *Module) Systems(_ context.Context, days int) ([]*appaudit.System, error) {
	return m.svc.List(time.Now(), days)
}

// Graph returns the usage of one system, with accounts and resources masked.
func (m *Module) Graph(_ context.Context, site, name string, days int) (appaudit.Graph, error) {
	g, err := m.svc.Graph(cmp.Or(identity.Site(site), m.Site), name, time.Now(), days)
	if errors.Is(err, appaudit.ErrUnknown) {
		return g, api.Problemf(api.CodeNotFound, "`fengsui business list` shows them", "%v", err)
	}
	mask := m.displayMasker()
	for i, u := range g.Uses {
		g.Uses[i].Account, g.Uses[i].Resource = mask(event.UserName, u.Account), mask(event.URLPath, u.Resource)
	}
	return g, err
}

// Trace follows an alert, account, address or leaked value to the sessions, people and machines behind it, and masks
// the result.
func (m *Module) Trace(ctx context.Context, q trace.Query) (*trace.Trace, error) {
	t, _, err := m.unmaskedTrace(ctx, q)
	if err != nil {
		return nil, err
	}
	t.MaskFields(m.displayMasker())
	return t, nil
}

// unmaskedTrace returns an unmasked trace and, if the query names an alert, that alert. The query is recorded in the
// audit log like any search of logs.
func (m *Module) unmaskedTrace(ctx context.Context, q trace.Query) (t *trace.Trace, a *api.PlacedAlert, err error) {
	tracer, err := m.newTracer(ctx)
	if err != nil {
		return nil, nil, err
	}
	// The audit log records the non-empty parts of the query, separated by spaces. Clue is a value from a leaked
	// record, such as an identity number.
	terms := strings.Fields(fmt.Sprintln(q.Alert, q.System, q.Account, q.Address, q.Clue))
	m.search.AuditSearch(ctx, "traced", &api.QueryRequest{Store: search.Logs, Expr: strings.Join(terms, " ")})
	if q.Alert == "" {
		// The account may be given in the encrypted form that displayMasker shows, so decrypt it. WithoutRaw keeps Open
		// from also revealing an encrypted password or excerpt that is passed as the account.
		q.Account = m.masking.Seals.WithoutRaw().Open(q.Account)
		t, err = tracer.FromQuery(ctx, q, time.Now())
	} else if a, err = m.localAlert(ctx, q.Alert); err == nil {
		t, err = tracer.FromAlert(ctx, alertOrigin(&a.Alert))
	}
	if errors.Is(err, trace.ErrNothingToTrace) {
		err = api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	return t, a, err
}

// localAlert returns the alert whose ID is text. It refuses an alert that another site raised.
func (m *Module) localAlert(ctx context.Context, text string) (*api.PlacedAlert, error) {
	id, err := journal.ParseID(text)
	if err != nil {
		return nil, api.Problemf(api.CodeBadRequest, "`fengsui alert list --json` shows ids", "alert: %v", err)
	}
	a, err := m.records.Reader.ByID(ctx, id)
	switch {
	case err != nil:
		return nil, api.LedgerProblem(err)
	case a == nil:
		return nil, api.Problemf(api.CodeNotFound, "", "there is no alert %s", text)
	case a.Origin != m.Site.String():
		return nil, api.Problemf(api.CodeRefused,
			"trace it there", "the events of this alert, and the people involved, are stored at %s", a.Origin)
	}
	return a, nil
}

// alertOrigin extracts the starting point of a trace from an alert: its system, time, addresses and last event.
func alertOrigin(a *api.Alert) trace.AlertOrigin {
	origin := trace.AlertOrigin{System: strings.Join(a.Metadata[business.LabelSystem], ""), At: a.Time}
	for i, address := range []string{a.SrcIP, a.DestIP} {
		origin.Addresses[i], _ = netip.ParseAddr(address) // an alert may lack either
	}
	if len(a.Events) > 0 {
		// An event is identified by its site, its node and its sequence number.
		origin.Event = fmt.Sprintf("%s/%s/%d", a.Origin, a.Sensor, a.Events[len(a.Events)-1])
	}
	return origin
}

// newTracer returns a Tracer that reads this site's events with the caller's rights. It looks up names in the
// directory, which lists the site's people, organizations (units) and assets.
func (m *Module) newTracer(ctx context.Context) (*trace.Tracer, error) {
	directory, err := m.dispatch.Service.Directory.View()
	if err != nil {
		return nil, err
	}
	// Seals decrypts personal data. For a caller without the right to see raw data, it hides passwords and excerpts.
	seals := m.masking.Seals
	if !api.CallerOf(ctx).HasRight(user.RightRaw) {
		seals = seals.WithoutRaw()
	}
	return &trace.Tracer{
		Systems: m.svc.Systems(),
		Search: func(ctx context.Context, s trace.Search) (rows []trace.Row, all bool, err error) {
			r := api.QueryRequest{
				Store:    s.Store,
				Expr:     s.Expr,
				Since:    s.Since,
				Until:    s.Until,
				Limit:    s.Limit,
				Deadline: search.InteractiveLimits().Deadline,
			}
			page, err := m.search.NextPage(ctx, r)
			for _, e := range page.Events {
				rows = append(rows, m.search.Unseal(e, seals))
			}
			return rows, page.Complete && !page.Truncated, err
		},
		Person: func(system, account string) (name, unit string) {
			if person := directory.ByLogin(system, account); person != nil {
				return person.Name, directory.UnitName(person.Unit)
			}
			return "", ""
		},
		Machine: func(address netip.Addr) (name, place string) {
			if a := directory.AssetAt(address); a != nil {
				return a.Name, a.Place
			}
			return "", ""
		},
	}, nil
}

// Evidence returns a signed package of a trace and its events. The package's digest is recorded in the audit log before
// the package is returned.
func (m *Module) Evidence(ctx context.Context, r TraceEvidenceRequest) ([]byte, error) {
	if r.Unmasked && !api.CallerOf(ctx).HasRight(user.RightRaw) {
		return nil, api.Problemf(api.CodeNotAllowed,
			"", "unmasked evidence requires the permission %q, which none of your roles has", user.RightRaw)
	}
	t, sourceAlert, err := m.unmaskedTrace(ctx, r.Query)
	if err != nil {
		return nil, err
	}
	if t.Events == 0 {
		return nil, api.Problemf(api.CodeNotFound, "look at the trace first",
			"no stored event matches: cannot create an evidence package")
	}
	var mask func(trace.Row) trace.Row
	maskingState := "in clear"
	// Exports returns the masking rules for data that is exported.
	if rules := m.masking.Exports(); !r.Unmasked {
		maskingState = "masked"
		mask = rules.MaskMap
		t.MaskFields(func(field event.Name, text string) string { return masking.MaskField(rules, field, text) })
	}
	files, err := t.Files(mask)
	if sourceAlert != nil && err == nil {
		// Remove the alert's fields that identify the person. The package then identifies the person only in the trace,
		// to which the export masking rules have been applied. Entity is the alert's subject, such as a user, and Line
		// is the text of its last event. Roles names the attacker and the victim, so only its outcome is kept.
		if !r.Unmasked {
			sourceAlert.Entity = ""
			sourceAlert.Line = ""
			sourceAlert.SrcIP = ""
			sourceAlert.Roles = triage.Roles{Outcome: sourceAlert.Outcome}
		}
		files["alert.json"], err = json.MarshalIndent(sourceAlert, "", "  ")
	}
	if err != nil {
		return nil, err
	}
	// bag.Seal packs the files into a ZIP archive, and signs it with the site's key.
	archive, digest, err := bag.Seal(bag.Label{Site: m.Site, At: time.Now(), By: m.ActorName(ctx), Why: r.Why}, files,
		m.Cred.SiteKey(), m.Cred.SiteChain())
	if err != nil {
		return nil, err
	}
	if err := m.AuditDisclosure(ctx, digest.String(),
		fmt.Sprintf("evidence package of %s, %d events %s", t.System, t.Events, maskingState), r.Why); err != nil {
		return nil, err
	}
	return archive, nil
}
