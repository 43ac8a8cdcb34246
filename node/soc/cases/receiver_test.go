package cases

import (
	"slices"
	"testing"
	"time"
)

func TestASiteAnswersATicketFromAbove(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		home.delivers(&Outcome{}) // nobody is on duty
		hosts := []CampaignHost{{Site: home.Log.Site, Address: "10.0.0.8"}}
		request := ticket()
		request.Site = home.Log.Site
		request.Incident = above.open(OpenRequest{Kind: KindIncident, Title: "跨站点入侵", CampaignHosts: hosts})
		request.CampaignHosts = hosts
		number := above.open(request)
		pass(time.Minute)

		received := home.view(number)
		if received.Delivery.Missed() || len(received.Offers) != 1 || received.Offers[0].Entry.What != retestAsked {
			t.Fatalf("the receiver got the delivery %+v and the offers %+v, want only its answer", received.Delivery, received.Offers)
		}
		toldBefore := len(above.told(number))
		home.enter(officer, number, received.Offers[0].Entry.saying("已重装"))
		pass(time.Minute)

		if offers := home.view(number).Offers; len(offers) != 0 {
			t.Errorf("after its answer the receiver got the offers %+v, want none", offers)
		}
		sent := above.view(number)
		offersRetest := slices.ContainsFunc(sent.Offers, func(o Offer) bool { return o.Entry.What == retested })
		if sent.line(retestAsked).Text != "已重装" || !offersRetest || len(above.told(number)) != toldBefore+1 {
			t.Errorf("the sender got %+v and the notices %+v, want the answer, one notice and the retest", sent, above.told(number))
		}

		above.enter(officer, number, entry(retested, "result", "failed"))
		pass(time.Minute)
		if offers := home.view(number).Offers; len(offers) != 1 {
			t.Errorf("after a failed retest the receiver got the offers %+v, want to answer again", offers)
		}
	})
}

func openSiteTicket(above, home *site, hosts ...CampaignHost) string {
	request := ticket()
	request.Site = home.Log.Site
	request.Incident = above.open(OpenRequest{Kind: KindIncident, Title: "跨站点入侵", CampaignHosts: hosts})
	request.CampaignHosts = hosts
	request.Until = time.Now().Add(time.Hour)
	return above.open(request)
}

func TestAnAnswerCoversOnlyTheHostsThatItsSiteKnew(t *testing.T) {
	inTree(t, func(t *testing.T, above, home *site) {
		home.delivers(&Outcome{}) // nobody is on duty
		first := CampaignHost{Site: home.Log.Site, Address: "10.0.0.8", Evidence: []string{"a"}}
		number := openSiteTicket(above, home, first)
		pass(time.Minute)
		is(t, "answer", home.view(number).NextDeadline.ID)

		// The sender gives the host again, and the answer crosses that on its way.
		answer := Entry{What: retestAsked, Hosts: map[string]string{"10.0.0.8": "harmless"}}
		first.Evidence = []string{"a", "b"}
		home.line.Cut()
		if err := above.AddCampaignHosts(t.Context(), systemCaller, number, Entry{Text: "b"}, []CampaignHost{first}); err != nil {
			t.Fatal(err)
		}
		pass(time.Minute)
		home.enter(officer, number, answer)
		is(t, "retest", home.view(number).Stage.EN)
		home.mend()
		for _, s := range []*site{above, home} {
			if v := s.view(number); v.Stage.EN != "fix" || v.CampaignHosts[0].Outcome != "" {
				t.Errorf("%s: got the stage %s and %+v, want the host as new work", s.Log.Site, v.Stage.EN, v.CampaignHosts)
			}
		}

		home.enter(officer, number, answer)
		pass(time.Minute)
		v := above.view(number)
		is(t, "retest harmless reached", v.Stage.EN, v.CampaignHosts[0].Outcome, v.Delivery.State)
		above.enter(officer, number, entry(retested, "result", "passed"))
		is(t, "待办结", above.view(number).Stage.ZH)
	})
}
