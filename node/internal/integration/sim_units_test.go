package integration

import (
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/node/api"
	"fengsui/node/api/alertview"
	"fengsui/node/auth/user"
	"fengsui/node/siem/alertcodec/alertrecord"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/dispatch"
	"fengsui/node/soc/dispatch/dispatchmod"
	"fengsui/node/soc/notify"
	"fengsui/node/storage/ingest"
)

// offerAlert hands an alert to a node's intake.
func offerAlert(t testing.TB, n *Node, a *alert.Alert) {
	t.Helper()
	a.ID = n.Intake.NewID()
	a.Detector = alert.Signature
	a.Severity = 3
	class, record, err := alertrecord.Encode(a, n.Site, "n1", time.Now())
	if err != nil || !n.Intake.Offer(ingest.Record{Class: class, Record: record}) {
		t.Fatal("an alert was not taken: ", err)
	}
}

// attack raises an alert from outside against each target, and waits until they are committed.
func (n *simNode) attack(msg string, targets ...string) {
	n.s.t.Helper()
	for _, target := range targets {
		dst := netip.AddrPortFrom(netip.MustParseAddr(target), 80)
		offerAlert(n.s.t, n.node, &alert.Alert{
			Time: time.Now(),
			Msg:  msg,
			Src:  netip.MustParseAddrPort("203.0.113.9:4000"),
			Dst:  dst,
		})
	}
	n.s.pass(time.Second)
}

func (d *simDesk) importRows(kind string, rows ...string) {
	d.n.s.t.Helper()
	var done directory.Imported
	table := dispatchmod.TableImport{Content: []byte(strings.Join(rows, "\n") + "\n"), Overwrite: true}
	d.call("", "POST /directory/"+kind+"/import", table, &done)
	if done.Bad > 0 {
		d.n.s.t.Fatalf("bad rows: %+v", done.Faults[0])
	}
}

// ownTargets reads all pages of the user's own alerts, and returns their targets, sorted.
func (d *simDesk) ownTargets(search string) []string {
	d.n.s.t.Helper()
	var targets []string
	after := ""
	for {
		var page api.OwnAlerts
		d.call("", "GET /me/alerts?"+url.Values{"q": {search}, "after": {after}, "limit": {"40"}}.Encode(), nil, &page)
		for _, a := range page.Alerts {
			targets = append(targets, a.Target)
		}
		after = page.Next
		if after != "" {
			continue
		}
		if page.Partial || page.Truncated || page.Total != len(targets) {
			d.n.s.t.Errorf("after %d alerts, the last page is %+v", len(targets), page)
		}
		slices.Sort(targets)
		return targets
	}
}

func (d *simDesk) wantOwnTargets(search string, want ...string) {
	d.n.s.t.Helper()
	got := d.ownTargets(search)
	if !slices.Equal(got, slices.Sorted(slices.Values(want))) {
		d.n.s.t.Errorf("%s searches for %q and sees %v, want %v", d.name, search, got, want)
	}
}

// twoUnits makes a unit with a /24 and another with the upper half of it, and returns a user of each.
func twoUnits(operator *simDesk) (first, second *simDesk) {
	first = operator.hire("he", user.RoleUnit)
	second = operator.hire("xu", user.RoleUnit)
	operator.importRows("units", "id,name,networks", "one,第01局,10.60.1.0/24", "two,第02局,10.60.1.128/25")
	operator.importRows("persons", "id,name,unit,account,filed", "he,何,第01局,he,responder", "xu,徐,第02局,xu,responder")
	return first, second
}

func TestAUnitPagesAndSearchesTheAlertsOfAllItsAssets(t *testing.T) {
	bubble(t, func(s *sim) {
		county := s.add("440106", "n1", "")
		operator := county.operatorDesk()
		member, other := twoUnits(operator)
		rows := []string{"name,ip,unit"}
		var assets []string
		for i := range 150 {
			assets = append(assets, fmt.Sprint("172.16.0.", i+1))
			rows = append(rows, fmt.Sprintf("host%d,%s,第01局", i, assets[i]))
		}
		operator.importRows("assets", rows...)
		county.attack("Port scan", assets...)
		county.attack("SQL 注入", "10.60.1.5", "10.60.1.200")
		all := slices.Concat(assets, []string{"10.60.1.5"})

		member.wantOwnTargets("", all...)
		member.wantOwnTargets("sql 注入", "10.60.1.5")
		member.wantOwnTargets("172.16.0.15", "172.16.0.15")
		member.wantOwnTargets("scan 172.16.0.148/30", "172.16.0.148", "172.16.0.149", "172.16.0.150")
		member.wantOwnTargets("10.60.1.200")
		member.wantOwnTargets(`") OR *`)
		other.wantOwnTargets("", "10.60.1.200")
		member.call(api.CodeBadRequest, "GET /me/alerts?after=nonsense", nil, nil)

		county.off()
		county.on()
		member.api = county.operatorDesk().api
		s.pass(time.Minute) // for a new one-time code
		member.login()
		member.wantOwnTargets("", all...)
	})
}

func TestTheMostSpecificOwnerGetsAnAlert(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		operator := city.operatorDesk()
		first, second := twoUnits(operator)
		operator.importRows("assets", "name,ip,unit", "HOSTED,10.60.1.77,第02局", "NO-UNIT,10.60.1.6")
		city.attack("probe", "10.60.1.5", "10.60.1.6", "10.60.1.77", "10.60.1.200", "10.60.2.1")
		county.ready()
		county.attack("the same private address at another site", "10.60.1.5")
		s.pass(10 * time.Second)

		first.wantOwnTargets("", "10.60.1.5", "10.60.1.6")
		second.wantOwnTargets("", "10.60.1.77", "10.60.1.200")

		operator.importRows("assets", "name,ip,unit", "HOSTED,10.60.1.77,第01局", "NEW,10.60.2.1,第02局")
		s.pass(2 * time.Second)
		city.attack("after the handover", "10.60.1.77")
		first.wantOwnTargets("probe", "10.60.1.5", "10.60.1.6")
		first.wantOwnTargets("handover", "10.60.1.77")
		second.wantOwnTargets("probe", "10.60.1.77", "10.60.1.200", "10.60.2.1")
		second.wantOwnTargets("handover")
	})
}

func TestAUnitSeesTheTimeOfAReplay(t *testing.T) {
	bubble(t, func(s *sim) {
		county := s.add("440106", "n1", "")
		operator := county.operatorDesk()
		member, _ := twoUnits(operator)
		replayed := time.Now()
		offerAlert(s.t, county.node, &alert.Alert{
			Time: replayed.AddDate(-5, 0, 0), Msg: "old capture", Dst: netip.MustParseAddrPort("10.60.1.5:80"),
			Metadata: map[string][]string{alertview.LabelReplay: {"old.pcap"}},
		})
		s.pass(time.Second)

		var own api.OwnAlerts
		member.call("", "GET /me/alerts", nil, &own)
		if len(own.Alerts) != 1 || !own.Alerts[0].Time.Equal(replayed) {
			s.t.Errorf("the unit sees %+v, want one alert at %v", own.Alerts, replayed)
		}
	})
}

func TestTestCallsNeedARightAndAreLimited(t *testing.T) {
	bubble(t, func(s *sim) {
		operator := s.add("440106", "n1", "").operatorDesk()
		twoUnits(operator)
		operator.call("", "POST /roles", user.SiteRole{Role: "viewer", Rights: []user.Right{user.RightViewSite}}, nil)
		viewer, duty, system := operator.hire("wu", "viewer"), operator.hire("chen", user.RoleDuty),
			operator.hire("liu", user.RoleSystem)
		const route = "POST /notify/tests"
		toUnit := dispatch.TestRequest{To: []notify.Address{{Unit: "one"}}}

		viewer.call(api.CodeNotAllowed, route, toUnit, nil)
		duty.withToken(user.RightViewSite).call(api.CodeNotAllowed, route, toUnit, nil)
		duty.call("", route, toUnit, nil)
		system.call("", route, toUnit, nil)
		program := system.withToken(user.RightSystem)
		program.call("", route, toUnit, nil)

		duty.call(api.CodeRefused, route, toUnit, nil)
		duty.call(api.CodeRefused, route, dispatch.TestRequest{To: []notify.Address{{Person: "he"}}}, nil)
		duty.call("", route, dispatch.TestRequest{To: []notify.Address{{Unit: "two"}}}, nil)
		s.pass(11 * time.Minute)
		program.call("", route, toUnit, nil)
	})
}

func TestAUnitsReportKeepsItsOwnAddressAndRefusesOthers(t *testing.T) {
	bubble(t, func(s *sim) {
		operator := s.add("440106", "n1", "").operatorDesk()
		member, _ := twoUnits(operator)
		operator.importRows("assets", "name,ip,unit", "门户,192.168.10.50,第01局", "HOSTED,10.60.1.77,第02局")
		report := func(address string) cases.OpenRequest {
			return cases.OpenRequest{Kind: cases.KindIncident, Title: "网页被篡改", Address: address}
		}

		for address, asset := range map[string]string{"192.168.10.50": "门户", "10.60.1.5": "", "": ""} {
			var opened, read cases.View
			member.call("", "POST /cases", report(address), &opened)
			operator.call("", "GET /cases/"+opened.Number, nil, &read)
			if read.Address != address || read.Asset.Name != asset || read.Unit.ID != "one" {
				s.t.Errorf("reported %q; the operator reads the address %q, the asset %+v and the unit %+v", address,
					read.Address, read.Asset, read.Unit)
			}
		}
		for _, address := range []string{"10.60.1.77", "10.60.1.200", "198.51.100.1"} {
			member.call(api.CodeRefused, "POST /cases", report(address), nil)
		}
		member.call(api.CodeBadRequest, "POST /cases", report("10.60.1"), nil)
		member.call(api.CodeRefused, "POST /cases", cases.OpenRequest{
			Kind:  cases.KindIncident,
			Title: "t",
			Unit:  "第02局",
		},
			nil)
		member.call(api.CodeRefused, "POST /cases", cases.OpenRequest{
			Kind:  cases.KindIncident,
			Title: "t",
			Drill: true,
		},
			nil)
	})
}
