package response

import (
	"testing"
	"time"

	"fengsui/node/soc/cases"
	"fengsui/node/soc/plan"
)

func TestNothingIsDoneToACustomerWithoutItsAuthorisation(t *testing.T) {
	withFirewall(t, func(t *testing.T, s *site) {
		record := func(who cases.Caller, id string, in cases.Entry) string {
			return must(s.cases.Record(t.Context(), who, id, in)).Records[0].ID
		}
		ask := func(act, target string) error {
			return second(s.Submit(t.Context(), officer, Request{
				Action:   act,
				Target:   target,
				Duration: time.Minute,
				Reason:   "a test",
			}))
		}
		customer := map[string]string{"单位": "档案馆", "签约时间": "1999-12-01"}
		record(officer, "customer", cases.Entry{Fields: customer})
		const why = "档案馆 has no authorisation"
		refused(t, ask(plan.Isolate, server), why)
		s.alert("intel", 1, server, attacker) // the plan's rule is held to it too
		s.after(3*time.Second, "")
		s.reaches("", Failed)

		leave := map[string]string{"单位": "档案馆", "操作": "隔离", "授权人": "李敏", "授权书": "SQ-1", "有效期": "2000-01-01 08:02"}
		id := record(officer, "authorisation", cases.Entry{Fields: leave})
		refused(t, ask(plan.Isolate, server), why)
		record(leader, "authorisation", cases.Entry{Attrs: map[string]string{"replaces": id, "approves": "true"}})
		s.ask(plan.Isolate, server, time.Minute)
		s.ask(plan.Block, attacker, time.Minute) // neither address nor device is a customer's
		s.after(time.Second, isolated+" "+blocked)

		customer["联动设备"] = "core、border"
		record(officer, "customer", cases.Entry{Fields: customer})
		refused(t, ask(plan.Block, attacker), why)
		s.after(2*time.Minute, "") // undoing needs none
		refused(t, ask(plan.Isolate, server), why)
	})
}
