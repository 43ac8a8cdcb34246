package integration

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/node/auth/user"
	"fengsui/node/siem/alertcodec/alertrecord"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/directory"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/ingest"
)

// staffed puts somebody on duty, with a cap of two alerts and one minute for the tier below.
func (n *simNode) staffed(name string) *user.Account {
	ctx, o := n.s.t.Context(), n.node.dispatch().Service
	account, _, err := n.node.Users.Add(ctx, user.Profile{Name: name}, []user.Role{user.RoleDuty}, time.Time{})
	sure(o.Directory.Persons.Save(ctx, directory.Person{
		Name:      name,
		Account:   sure(account, err).Name,
		Phone:     "10000000001",
		FiledRole: directory.FiledResponder,
	}))
	shift := duty.Shift{
		Start:       "08:00",
		Assignments: []duty.Assignment{{Post: duty.Officer, Persons: []string{name}}, {Post: duty.Analyst}},
	}
	sure(0, o.Duty.SetRoster(ctx, duty.Roster{
		From:   time.Now().AddDate(0, 0, -3).Format(time.DateOnly),
		Shifts: []duty.Shift{shift},
	}))
	rules := sure(o.Notifier.Rules())
	rules.IndividualAlertsMax, rules.EscalateMinutes = 2, 1
	sure(0, o.Notifier.SetRules(ctx, *rules))
	return &user.Account{Profile: account.Profile, Roles: account.Roles}
}

func (n *simNode) alarm(level alert.Level, msg string) {
	n.s.raised++
	a := &alert.Alert{
		ID:       n.node.Intake.NewID(),
		Time:     time.Now(),
		Detector: "signature",
		SID:      uint32(n.s.raised),
		Msg:      msg,
		Grade:    level,
	}
	class, r, err := alertrecord.Encode(a, n.node.Site, n.cfg.Node, time.Now())
	if err != nil || !n.node.Intake.Offer(ingest.Record{Class: class, Record: r}) {
		n.s.t.Fatalf("the alert was not taken: %v", err)
	}
}

// called waits until just these alerts await somebody's confirmation, and returns the first.
func (n *simNode) called(who *user.Account, want ...string) (first notify.Item) {
	n.s.t.Helper()
	n.s.until("the inbox of "+who.Name, func() error {
		var got []string
		for _, item := range sure(n.node.dispatch().Service.Notifier.Inbox(who.Name)).Items {
			if item.Awaited {
				got, first = append(got,
					strings.TrimLeft(item.Title.EN[strings.Index(item.Title.EN, ":"):], ": 0123456789")), item
			}
		}
		if slices.Sort(got); !slices.Equal(got, want) {
			return fmt.Errorf("it has %q, want %q", got, want)
		}
		return nil
	})
	return first
}

// told waits until somebody's inbox has such an item.
func (n *simNode) told(who *user.Account, such func(notify.Item) bool) {
	n.s.t.Helper()
	n.s.until("the inbox of "+who.Name, func() error {
		if box := sure(n.node.dispatch().Service.Notifier.Inbox(who.Name)); !slices.ContainsFunc(box.Items, such) {
			return fmt.Errorf("it has %+v", box)
		}
		return nil
	})
}

func TestGraveAlertsCallTheDutyRoomAndThenTheTierAbove(t *testing.T) {
	bubble(t, func(s *sim) {
		city := s.add("440100", "n1", "")
		county := city.child("440106")
		county.ready()
		ctx, chen, feng := s.t.Context(), county.staffed("chen"), city.staffed("feng")
		var broken notify.Channel
		broken.ID, broken.Kind, broken.Address = "drop", "file", "/dev/null/drop"
		sure(0, county.node.dispatch().Service.Notifier.SetChannel(ctx, broken, true))

		county.alarm(alert.Medium, "medium")
		county.alarm(alert.Critical, "answered")
		sure(0, county.node.dispatch().Service.Confirm(ctx, county.called(chen, "answered").ID, chen))
		for range 30 {
			county.alarm(alert.High, "flood")
		}
		county.called(chen, "flood", "flood", "more groups (flood)")
		county.alarm(alert.Critical, "overslept")
		county.called(chen, "flood", "flood", "more groups (flood)", "overslept")
		city.called(feng)

		s.pass(time.Minute)
		sure(0, city.node.dispatch().Service.Confirm(ctx, city.called(feng, "overslept").ID, feng))
		county.called(chen, "flood", "flood", "more groups (flood)")
		if taken := sure(county.node.triage().Service.List(ctx, triage.Person{},
			triage.Filter{States: []string{"taken"}, Limit: 5})); taken.Total != 2 {
			s.t.Errorf("%d groups were taken by confirming", taken.Total)
		}
		county.told(chen, func(i notify.Item) bool { return strings.HasPrefix(i.Title.EN, "A gap in the roster") })
		county.told(chen, func(i notify.Item) bool { return i.Title.EN == "The channel drop fails" })
	})
}

func TestTheDirectoryNamesAddressesAndClimbsAfterACut(t *testing.T) {
	bubble(t, func(s *sim) {
		province := s.add("440000", "n1", "")
		city := province.child("440100")
		county := city.child("440106")
		county.ready()
		ctx, book := s.t.Context(), county.node.dispatch().Service.Directory
		shows := func(want string, look func() string) {
			s.until(want, func() error {
				if got := look(); got != want {
					return fmt.Errorf("it is %q", got)
				}
				return nil
			})
		}
		above := func() (text string) {
			for _, f := range sure(province.node.dispatch().Service.Directory.Search(directory.Filter{Limit: 5},
				time.Now())).Assets {
				text += fmt.Sprint(f.Site, " ", f.Asset.Name, " ", f.Asset.Owner, " v", f.Asset.Version)
			}
			return text
		}
		server := *sure(book.Assets.Save(ctx, directory.Asset{
			Name:   "门户",
			Type:   "服务器",
			IP:     "10.6.8.11",
			System: "政务服务",
			Place:  "机房",
			Owner:  "何俊杰",
		}))
		shows("440106 门户 何*** v1", above)

		s.net.SetCut(county.cfg.Listen, city.cfg.Listen, true)
		server.Name = "新门户"
		sure(book.Assets.Save(ctx, server))
		shows("新门户", func() string {
			known, _ := county.node.enrich().Assets.Find(netip.MustParseAddr(server.IP))
			return known.Name
		})
		s.net.SetCut(county.cfg.Listen, city.cfg.Listen, false)
		shows("440106 新门户 何*** v2", above)
		sure(0, book.Assets.Remove(ctx, server.ID))
		shows("", above)
	})
}

func TestCasesAreGradedAndAddressedByTheDirectory(t *testing.T) {
	bubble(t, func(s *sim) {
		county := s.add("440106", "n1", "")
		county.ready()
		ctx, o, chen := s.t.Context(), county.node.dispatch().Service, county.staffed("chen")
		school := sure(o.Directory.Units.Save(ctx, directory.Unit{Name: "教育局", Group: "teachers"}))
		units, _, err := o.UnitsAndRoles(&user.Account{Groups: []string{"teachers"}})
		teacher := cases.Caller{Person: cases.Person{Name: "lin"}, Units: sure(units, err)}
		server := directory.Asset{
			Name:   "网站",
			Type:   "服务器",
			IP:     "10.6.8.12",
			System: "教育",
			Place:  "机房",
			Owner:  "林",
			Unit:   "教育局",
			Data:   []string{"key_data"},
		}
		for _, want := range []string{"III", "II"} {
			server = *sure(o.Directory.Assets.Save(ctx, server))
			v := sure(county.node.cases().Engine.Open(ctx, cases.Caller{Staff: true}, cases.OpenRequest{
				Kind:    cases.KindIncident,
				Title:   "篡改",
				Address: server.IP,
				Facts:   map[string]string{"loss": "severe"},
			}))
			if v.Advice.Level.Key != want || v.Unit.ID != school.ID || v.Facts["data.kind"] != "key data" {
				s.t.Errorf("CII %v: %+v of %v, %v", server.CII, v.Advice, v.Unit, v.Facts)
			}
			server.CII = true
		}
		v := sure(county.node.cases().Engine.Open(ctx, teacher,
			cases.OpenRequest{Kind: cases.KindIncident, Title: "首页被改了"}))
		county.told(chen, func(i notify.Item) bool { return i.Awaited && i.Link == "/incidents/"+v.Number })
		for group, want := range map[string]int{"teachers": 1, "others": 0} {
			if own := sure(o.OwnAssets(&user.Account{
				Groups: []string{group},
			})); own.Total != want || own.Counts["all"] != want {
				s.t.Errorf("the assets of %s: %+v", group, own)
			}
		}
	})
}
