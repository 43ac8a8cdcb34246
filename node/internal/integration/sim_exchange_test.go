package integration

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/feature/doctor/coverage"
	"fengsui/node/feature/threatintel/sharing"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/feature/vulnmgmt/posture"
	"fengsui/node/site/thirdparty"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/exchange"
	"fengsui/node/soc/stats"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore"
)

// simPlatform calls a node's API with a platform's token.
type simPlatform struct {
	*simDesk
	secret string
}

func (d *simDesk) platform(code string) simPlatform {
	ctx, g := d.n.s.t.Context(), d.n.node.tree.Hooks.Platforms
	return simPlatform{
		d,
		sure(g.Register(ctx, thirdparty.Registration{Invitation: sure(g.Invite(ctx, code, code)), Nonce: "one"})),
	}
}

func (p simPlatform) call(status int, route string, in, out any) {
	t := p.n.s.t
	t.Helper()
	method, path, _ := strings.Cut(route, " ")
	ctx := api.WithCaller(t.Context(), &api.Caller{Anonymous: true, Secret: p.secret})
	r, w := httptest.NewRequestWithContext(ctx, method, api.Prefix+"/platform"+path,
		bytes.NewReader(sure(json.Marshal(in)))), httptest.NewRecorder()
	r.Header.Set("Content-Type", "application/json")
	if p.api.ServeHTTP(w, r); w.Code != status || out != nil && json.Unmarshal(w.Body.Bytes(), out) != nil {
		t.Fatalf("%s %+v: %d %s, want %d", route, in, w.Code, w.Body, status)
	}
}

// issueWarning fills every field of a warning's notice with one text, and issues it.
func (n *simNode) issueWarning(o cases.OpenRequest, text string) string {
	o.Kind, o.Colour, o.Text = cases.KindWarning, "blue", "assessed"
	o.Verified = true
	number, form := n.openCase(o), map[string]string{}
	for _, name := range n.enterCase(number, "warning proposed").Forms[0].Missing {
		form[name] = text
	}
	sure(n.node.cases().Engine.Enter(n.s.t.Context(), onDuty, number,
		cases.Entry{What: "warning issued", Fields: form}))
	return number
}

func TestPlatformsExchangeIncidentsAndWarnings(t *testing.T) {
	bubble(t, func(s *sim) {
		t, city := s.t, s.add("440100", "n1", "")
		county, operator := city.child("440106"), city.operatorDesk()
		nansha, other := operator.platform("440115"), operator.platform("440117")

		var first, again, foreign exchange.ReportedCase
		incident := exchange.IncidentReport{
			Report:  exchange.Report{ID: "INC-7", Title: "ransomware", Text: "three servers"},
			Address: "10.15.0.8",
		}
		future, nowhere := incident, incident
		future.Occurred, nowhere.Address = time.Now().Add(time.Hour), "portal"
		nansha.call(400, "POST /incidents", future, nil)
		nansha.call(400, "POST /incidents", nowhere, nil)
		nansha.call(422, "POST /incidents", exchange.IncidentReport{}, nil)
		simPlatform{operator, "fsp_440115_wrong"}.call(401, "POST /incidents", incident, nil)
		nansha.call(200, "POST /incidents", incident, &first)
		nansha.call(200, "POST /incidents", incident, &again)
		if other.call(200, "POST /incidents", incident, &foreign); first.Repeated ||
			again != (exchange.ReportedCase{Number: first.Number, Repeated: true}) || foreign.Number == first.Number {
			t.Errorf("receipts: %+v, %+v; of another platform %+v", first, again, foreign)
		}
		if v := city.awaitCase(first.Number,
			"three servers"); v.Informant != "platform 440115 INC-7" || v.Address != "10.15.0.8" {
			t.Errorf("the incident: %+v", v)
		}
		city.forgetNumbersOfReports()
		if nansha.call(200, "POST /incidents", incident, &again); again.Number != first.Number {
			t.Errorf("after a crash between case and receipt: %+v", again)
		}

		nansha.call(200, "POST /alerts", map[string]any{
			"batch":  1,
			"alerts": []thirdparty.ForeignAlert{{Time: time.Now(), Msg: "worm", Severity: 1}},
		}, nil)
		var groups triage.Listing
		operator.call("", "GET /triage/groups", nil, &groups)
		worm := []string{string(groups.Groups[0].ID)}
		for _, site := range []identity.Site{"", "440115"} {
			if v := city.awaitCase(city.openCase(cases.OpenRequest{
				Kind:   cases.KindTicket,
				Site:   site,
				Unit:   "档案馆",
				Groups: worm,
			}), "worm"); v.Site != "440100" {
				t.Errorf("a ticket from a platform's alerts, with site %q, is of %s", site, v.Site)
			}
		}
		city.openCase(cases.OpenRequest{Kind: cases.KindIncident, Groups: worm})
		city.openCase(cases.OpenRequest{Kind: cases.KindIncident, Title: "none of its business"})
		city.enterCase(first.Number, "verified", "level", "III")
		var incidents []exchange.SharedIncident
		if nansha.call(200, "GET /incidents", nil, &incidents); len(incidents) != 2 ||
			!strings.HasSuffix(incidents[0].Title, "worm") || incidents[1].ID != "INC-7" || incidents[1].Level != 3 {
			t.Errorf("the platform is told %+v", incidents)
		}

		nansha.call(200, "POST /warnings", exchange.WarningReport{
			Report: exchange.Report{ID: "INC-7", Title: "Log4j", Text: "seen in the wild"},
			Colour: "yellow",
		}, &first)
		if v := city.awaitCase(first.Number, "yellow",
			"seen in the wild"); v.Kind != cases.KindWarning || v.Active || v.Text != "" {
			t.Errorf("a platform's warning is more than a draft: %+v", v)
		}
		s.until("the county in the tree", func() error {
			return sameText(sure(city.node.tree.Topology(t.Context())).Find("440106").Link, "online", nil)
		})
		county.awaitCase(city.issueWarning(cases.OpenRequest{
			Title:   "for one county",
			Targets: []identity.Site{"440106"},
		},
			"-"), "blue")
		city.issueWarning(cases.OpenRequest{Title: "a drill", Drill: true}, "-")
		targeted := city.issueWarning(cases.OpenRequest{Title: "for one platform", Targets: []identity.Site{"440115"}},
			"-")
		var warnings []exchange.SharedWarning
		if nansha.call(200, "GET /warnings", nil, &warnings); len(warnings) != 1 || warnings[0].Number != targeted {
			t.Errorf("the platform that a warning names is told %+v", warnings)
		}
		number := city.issueWarning(cases.OpenRequest{Title: "for all"}, "call 13812345678")
		other.call(200, "GET /warnings", nil, &warnings)
		if told := fmt.Sprint(warnings); len(warnings) != 1 || warnings[0].Number != number ||
			!strings.Contains(told, "138****5678") || strings.Contains(told, "13812345678") {
			t.Errorf("the platform is warned of %s", told)
		}

		for i := range 19 {
			incident.ID = fmt.Sprint(i)
			if i == 18 {
				nansha.call(429, "POST /incidents", incident, nil)
				city.enterCase(again.Number, cases.Dismissed, "outcome", "false alarm", "reason", "a test")
			}
			nansha.call(200, "POST /incidents", incident, nil)
		}
	})
}

// forgetNumbersOfReports leaves the receipts as a node does that dies just after it has opened a case.
func (n *simNode) forgetNumbersOfReports() {
	type receipt struct {
		docstore.Head
		Platform, Reference string
		First               time.Time
	}
	store := n.node.Documents()
	receipts := docstore.Open[*receipt](store, "platform-reports", 1000)
	for _, r := range sure(receipts.All()) {
		sure(0, store.Commit(n.s.t.Context(), "test", "test", receipts.Put(r)))
	}
}

// The county is switched off before the city is asked for the last time: what the city shows then, it has stored.
func TestTenKindsOfDataAreStoredAndShownAbove(t *testing.T) {
	bubble(t, func(s *sim) {
		ctx, city := s.t.Context(), s.add("440100", "n1", "")
		county := city.child("440106")
		above, below := city.operatorDesk(), county.operatorDesk()
		const line = "sshd[7]: Accepted publickey for root"
		book := county.node.dispatch().Service.Directory
		sure(book.Units.Save(ctx, directory.Unit{Name: "档案馆"}))
		sure(book.Assets.Save(ctx, directory.Asset{Name: "门户", IP: "10.1.0.8", System: "政务服务"}))
		county.node.Alerts.Raise(&alert.Alert{
			Time:     time.Now(),
			Count:    1,
			Detector: alert.Sigma,
			Rule:     "r1",
			Msg:      "root came in",
			Severity: 1,
			Line:     line,
			Dst:      netip.MustParseAddrPort("10.1.0.8:22"),
		})
		below.call("", "POST /weaknesses/import", vulnmgmt.Upload{Content: []byte(scanReport)}, nil)
		below.hire("chen", user.RoleDuty)
		sure(0, county.intelShare("203.0.113.150"))
		warning := county.openCase(cases.OpenRequest{Kind: cases.KindWarning, Title: "Log4j", Colour: "blue"})
		ticket := county.openCase(cases.OpenRequest{Kind: cases.KindTicket, Title: "patch it", Unit: "档案馆"})
		incident := county.openCase(cases.OpenRequest{Kind: cases.KindIncident, Title: "web shell"})
		county.enterCase(incident, cases.Dismissed, "outcome", "false alarm", "reason", "a test")
		below.call("", "POST /lessons", sharing.Lesson{Case: incident, Advice: "announce tests"}, nil)

		hasCase := func(number string) func() bool {
			return func() bool {
				var l cases.Listing
				above.call("", "GET /cases?scope=440106", nil, &l)
				return slices.ContainsFunc(l.Rows, func(r cases.Row) bool { return r.Number == number })
			}
		}
		hasAlert := func(is func(api.Alert) bool) func() bool {
			return func() bool {
				return slices.ContainsFunc(sure(city.node.records.Reader.Alerts(ctx,
					api.AlertFilter{Origin: "440106", Limit: 10})).Alerts, is)
			}
		}
		kinds := map[string]func() bool{
			"alerts":     hasAlert(func(a api.Alert) bool { return a.Msg == "root came in" }),
			"alert logs": hasAlert(func(a api.Alert) bool { return a.Line == line }),
			"warnings":   hasCase(warning),
			"incidents":  hasCase(incident),
			"tickets":    hasCase(ticket),
			"intel":      func() bool { return city.intelLists("440106 203.0.113.150") == nil },
			"statistics": func() bool {
				var f stats.Summary
				above.call("",
					"GET /statistics?scope=440106&period="+time.Now().UTC().Add(triage.DayOffset).Format("2006-01"),
					nil, &f)
				var alerts api.Situation
				above.call("", "GET /situation", nil, &alerts)
				return f.Total[stats.Tickets] == 1 && f.Total[stats.Alerts] > 0 &&
					alerts.Sites["440106"].Day != api.Levels{}
			},
			"case knowledge": func() bool {
				var page sharing.LessonPage
				above.call("", "GET /lessons", nil, &page)
				return page.Total == 1 && page.Rows[0].Origin == "440106" && page.Rows[0].Advice == "announce tests"
			},
			"posture": func() bool {
				var here, there posture.Overview
				if above.call("", "GET /risk/posture?scope=440106", nil, &here); county.node != nil {
					below.call("", "GET /risk/posture", nil, &there)
				}
				return len(here.Sites) == 1 && here.Score != nil && *here.Score < 100 &&
					(there.Score == nil || *there.Score == *here.Score)
			},
			"authentication": func() bool {
				return slices.ContainsFunc(city.auditOf("440106", time.Time{}), func(l string) bool {
					return strings.Contains(l, "logged in")
				})
			},
		}
		awaitAll := func(when string) {
			for kind, shown := range kinds {
				s.until(kind+when, func() error {
					if shown() {
						return nil
					}
					s.pass(time.Second) // asking costs more than waiting
					return errors.New("not shown")
				})
			}
		}
		awaitAll(" at the city")
		county.off()
		city.off()
		city.on()
		above = city.operatorDesk()
		awaitAll(" without the county")
		var bySystem triage.Distribution
		if above.call("", "GET /triage/systems?target=10.1.0.8", nil,
			&bySystem); len(bySystem.Systems) != 1 || bySystem.Systems[0].System != "政务服务" {
			s.t.Errorf("the county's alerts by its business systems, at the city: %+v", bySystem)
		}
	})
}

func TestTheAreasOfAProbeAreAssignedAndAudited(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		probe := s.enrol("440106",
			"n1", city.invite(api.InviteRequest{Purpose: "site", Site: "440106", Approve: true}), "")
		probe.cfg.Probe = true
		probe.on()
		city.shows("440106", "as a probe", func(s api.TopologySite) bool { return s.Probe && s.Health.Reported })
		operator := city.operatorDesk()
		expect := func(want string) {
			var r coverage.ProbeCoverage
			if operator.call("", "GET /coverage", nil, &r); fmt.Sprint(r.Probes[0].State, r.Regions[1]) != want {
				s.t.Errorf("got %+v, want %s", r, want)
			}
		}
		operator.call(api.CodeNotFound, "PUT /coverage", coverage.ProbeAreas{Probe: "n1/eth9", Areas: []string{"man"}},
			nil)
		operator.call(api.CodeBadRequest,
			"PUT /coverage", coverage.ProbeAreas{Probe: "440106", Areas: []string{"wan"}}, nil)
		operator.call("", "PUT /coverage", coverage.ProbeAreas{Probe: "440106", Areas: []string{"man"}}, nil)
		operator.call("",
			"PUT /coverage", coverage.ProbeAreas{Probe: "440106", Areas: []string{"man", "cloud", "man"}}, nil)
		expect("idle{440106 [{man missing [440106]} {cloud missing [440106]}]}")
		operator.call("", "PUT /coverage", coverage.ProbeAreas{Probe: "440106", Areas: []string{}}, nil)
		expect("idle{440106 [{man missing []} {cloud missing []}]}")
		if lines := city.auditOf("440100",
			time.Time{}); !strings.Contains(fmt.Sprint(lines), "probe 440106|areas set to [cloud man]") {
			s.t.Errorf("the audit: %q", lines)
		}
		var d api.Diagnosis
		if operator.call("", "GET /doctor", nil, &d); len(d.Modules) != 7 {
			s.t.Errorf("modules: %+v", d.Modules)
		}
	})
}
