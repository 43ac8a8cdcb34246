package cases

import (
	"testing"
	"time"
)

func (s *site) delivers(o *Outcome) { defer s.locked()(); s.outcome = o }

func (s *site) row(number string) Row {
	return must(s.List(s.t.Context(), officer, Filter{Text: number})).Rows[0]
}

func TestATicketSaysWhenItHasReachedNobody(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		home.delivers(&Outcome{People: []Recipient{{Name: "周建民"}}})
		answer := must(home.Open(t.Context(), officer, ticket()))
		is(t, "nobody true", answer.Delivery.State, answer.Stages[1].Missed)
		pass(time.Minute)
		n := answer.Number
		is(t, "{nobody [{周建民 [] [] []}]} {nobody []} true", home.row(n).Delivery, above.row(n).Delivery,
			above.view(n).Stages[1].Missed)
		is(t, "未通知到任何人：该单位没有可通知的人员", home.view(n).line(deliveryTexts[DeliveryNobody].EN).What.ZH)

		home.enter(officer, n, entry(Called, "answered", "周建民").saying("已告知"))
		is(t, "{reached [{周建民 [phone] [] []}]} false", home.row(n).Delivery, home.view(n).Stages[1].Missed)
	})
}

func TestATicketFollowsItsDeliveriesToTheirEnd(t *testing.T) {
	sms := []string{"sms"}
	for want, end := range map[string]*Outcome{
		"{reached [{李敏 [sms] [] []}]} reached": {People: []Recipient{{Name: "李敏", Accepted: sms}}},
		"{failed [{李敏 [] [] [sms]}]} failed":   {People: []Recipient{{Name: "李敏", Failed: sms}}},
		"{ []}":                                nil, // forgotten
	} {
		inTree(t, func(t *testing.T, above, home *site) {
			home.delivers(&Outcome{People: []Recipient{{Name: "李敏", Waiting: sms}}, Next: time.Now().Add(time.Hour)})
			unsent := home.view(home.open(OpenRequest{Kind: KindTicket, Title: "not sent yet", Unit: "档案馆"}))
			is(t, "{ []} {pending [{李敏 [] [sms] []}]}", unsent.Delivery, unsent.DeliveryPreview)

			n := home.open(ticket())
			pass(2 * time.Hour)
			is(t, "pending pending", home.row(n).Delivery.State, above.row(n).Delivery.State)
			home.delivers(end)
			pass(time.Minute)
			is(t, want, home.row(n).Delivery, above.row(n).Delivery.State)
			pass(time.Hour)
			is(t, "2", len(must(home.load(t.Context(), officer, n)).all(delivered)))

			is(t, "{ []}", must(home.View(t.Context(), archives, n)).Delivery)
			home.enter(archives, n, entry(Noted).saying("收到"))
			is(t, DeliveryReached, above.row(n).Delivery.State)
		})
	}
}
