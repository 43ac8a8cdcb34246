package dispatch

import (
	"fmt"
	"log/slog"
	"slices"
	"testing"

	"fengsui/node/auth/user"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/directory/directorytest"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify"
	"fengsui/node/soc/notify/gateway"
	"fengsui/node/soc/plan"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/docstore/docstoretest"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// underPlan returns a county with an SMS and a webhook channel, whose plan has this chapter over that of the default
// one.
func underPlan(t *testing.T, chapter string) *Service {
	p, err := plan.Read("own.yaml", []byte("id: own\nplan: 区预案 | own\nbased_on: default\ntake: all\n"+chapter),
		plan.Load)
	check(t, err)
	docs := docstoretest.New(t)
	o := &Service{Directory: directorytest.County(t, docs), cfg: Config{
		Site: "440106", Plan: func() (*plan.Plan, error) { return p, nil },
		Accounts: func() ([]user.Account, error) {
			return []user.Account{{Profile: user.Profile{Name: "wang"}, Groups: []string{"teachers"}}}, nil
		},
	}}
	o.Duty = duty.New(docs, o.Directory.View)
	o.Notifier = notify.New(notify.Config{
		Docs:    docs,
		People:  o.Directory.View,
		Duty:    o.Duty,
		Members: o.accountsByGroup,
		Plan:    o.notifyPlan,
		Logger:  slog.New(slog.DiscardHandler),
	})
	for _, g := range []gateway.Gateway{
		{Kind: gateway.SMS, Address: "https://sms.example/?to={phone}&text={text}", Expect: "OK"},
		{Kind: gateway.Webhook, Address: "https://hook.example/"},
	} {
		check(t, o.Notifier.SetChannel(t.Context(), notify.Channel{Head: docstore.Head{ID: g.Kind}, Gateway: g}, true))
	}
	return o
}

func TestThePlanSaysWhoIsNotifiedAndHow(t *testing.T) {
	o := underPlan(t, `notify:
  rules:
    - {id: alert, for: 告警, severity: [危急, 中危], to: 值班人员}
    - {for: 时限, left: 一半, via: 平台}
    - {for: 时限, left: 0分钟, to: 县政府, via: 短信}
    - {for: 工单, via: 邮件}
  unanswered: {ring: 5分钟}
  quiet: {from: "23:00", until: "06:00", except: 时限}
`)
	sent := func(key string, n cases.Notice) string {
		n.Key, n.People = key, []cases.Addressee{{ID: "chen"}}
		check(t, o.Notify(t.Context(), []cases.Notice{n}))
		notices, err := o.Notifier.NoticesByKey(caseKeyPrefix + key)
		check(t, err)
		var ways []string
		for _, d := range notices[0].Rounds[0].Deliveries {
			ways = append(ways, d.Kind)
		}
		byRole := slices.Contains(o.messageOf(&n).To, notify.Address{Role: "county government"})
		return fmt.Sprint(ways, notices[0].Urgent, byRole)
	}
	var called []string
	for _, l := range alertClasses() {
		if l.shouldNotify(o.notifyPlan()) {
			called = append(called, l.name)
		}
	}
	rules, err := o.Notifier.Rules()
	check(t, err)
	half := cases.Notice{IsDeadline: true, TimeLeft: plan.HalfLeft}
	for _, c := range [][2]string{
		{fmt.Sprint(called, rules.Wait, " ", rules.QuietFrom), "[critical below medium] 5 23:00"},
		{sent("half", half), "[] true false"},
		{sent("over", cases.Notice{IsDeadline: true, TimeLeft: plan.NoneLeft}), "[sms] true true"},
		{sent("no mail channel", cases.Notice{Case: cases.Row{Kind: cases.KindTicket}}), "[sms webhook] false false"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %s, want %s", c[0], c[1])
		}
	}
	check(t, o.Notifier.SetRules(t.Context(), *rules))
	if got := sent("saved rules", half); got != "[sms webhook] true false" {
		t.Errorf("with the site's own rules: %s", got)
	}
}

func TestAMessageToAWholeUnitReachesEachOfItsPeople(t *testing.T) {
	o := underPlan(t, "")
	check(t, o.Notify(t.Context(),
		[]cases.Notice{
			{Key: "k", Case: cases.Row{Title: "secret"}, Units: []string{"school"}, ToWholeUnits: true, Text: "请勿打开附件"},
		}))
	people, err := o.Notified("k")
	check(t, err)
	staff := o.directoryOf("440106").Staff("school")
	if len(staff) == 0 || len(people) != len(staff)+1 ||
		!slices.ContainsFunc(people, func(p cases.Addressee) bool { return p.Account == "wang" }) {
		t.Errorf("notified: %v, of %d persons and one account", people, len(staff))
	}
	if notices, _ := o.Notifier.NoticesByKey(caseKeyPrefix + "k"); notices[0].Body.ZH != "请勿打开附件" ||
		notices[0].Link != "" {
		t.Errorf("the message: %+v", notices[0].Message)
	}
}

func TestAMessageAboutATicketHasItsTitle(t *testing.T) {
	o := underPlan(t, "")
	n := cases.Notice{Title: cases.Word{ZH: "发出通告", EN: "notice sent"}, Case: cases.Row{Kind: cases.KindTicket, Title: "后台弱口令"}}
	if got := o.messageOf(&n).Title.ZH; got != "后台弱口令（发出通告）" {
		t.Errorf("got the title %q, want that of the ticket", got)
	}
}
