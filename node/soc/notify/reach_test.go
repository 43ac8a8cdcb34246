package notify

import (
	"errors"
	"testing"
	"time"

	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify/gateway"
	"fengsui/node/storage/docstore"
)

func (r *room) stopAccounts(names ...string) {
	stopped := map[string]bool{}
	for _, name := range names {
		stopped[name] = true
	}
	r.cfg.Duty.ListInactive = func() map[string]bool { return stopped }
}

func TestAStoppedAccountIsNeitherOnDutyNorNotified(t *testing.T) {
	r := newRoom(t, sms)
	r.stopAccounts("chen")
	if officer := sure(r.cfg.Duty.At(time.Now())).Holder(duty.Officer); officer != "zheng" {
		t.Errorf("%q is on duty, want the deputy", officer)
	}
	for key, to := range map[string]Address{
		"post": {Post: duty.Officer}, "person": {Person: "chen"},
		"account": {Account: "chen"}, "unit": {Unit: "office"},
	} {
		r.send(Message{Key: key, Kind: KindAlert, Urgent: true, NeedsConfirmation: true}, to)
		rounds := r.notice(key).Rounds
		if rounds[0].People[0].Person != "zheng" {
			t.Errorf("a message to the %s goes to %v first, want the deputy", key, rounds[0].People)
		}
		for _, round := range rounds {
			if round.People[0].Person == "chen" {
				t.Errorf("a message to the %s goes to the stopped account", key)
			}
		}
	}

	r.stopAccounts("chen", "zheng", "luo")
	if reach := sure(r.Reach()); reach != (Reach{Channels: 1}) {
		t.Errorf("with all accounts stopped, Reach() = %+v, want nobody", reach)
	}
}

func TestAWaitingMessageSkipsAnAccountThatIsStoppedMeanwhile(t *testing.T) {
	story(t, func(r *room) {
		r.stop()
		r.send(Message{Key: "k", Kind: KindAlert, Urgent: true}, Address{Person: "chen"})
		r.stopAccounts("chen")
		r.lead()
		r.within(time.Minute)
	}, sms)
}

func TestAPersonWithoutANumberIsNotReached(t *testing.T) {
	r := newRoom(t, gateway.Gateway{Kind: gateway.Mail, Address: "smtp://mail.example:25", From: "soc@example.cn"})
	r.stopAccounts("chen") // his deputy has no mail address
	if reach := sure(r.Reach()); reach != (Reach{OnDuty: true, Channels: 1}) {
		t.Errorf("Reach() = %+v, want somebody on duty and no delivery", reach)
	}
}

func TestAChannelThatCouldNeverSendIsRefused(t *testing.T) {
	r := newRoom(t, hook)
	for _, g := range []gateway.Gateway{
		{Kind: gateway.Webhook, Address: "http://127.0.0.1/hook"},
		{Kind: gateway.Webhook, Address: "http://localhost/hook"},
		{Kind: gateway.Webhook, Address: hook.Address, Proxy: "http://[::1]:3128"},
	} {
		c := Channel{Head: docstore.Head{ID: "near"}, Gateway: g}
		if err := r.SetChannel(t.Context(), c, true); !errors.Is(err, docstore.ErrInvalid) {
			t.Errorf("SetChannel(%s through %q) = %v, want ErrInvalid", g.Address, g.Proxy, err)
		}
	}
	err := r.SetChannel(t.Context(), Channel{Head: docstore.Head{ID: hook.Kind}, Gateway: hook}, false)
	const want = "that name is taken: choose another, or change the entry that has it"
	if !errors.Is(err, docstore.ErrChanged) || err.Error() != want {
		t.Errorf("a second channel of one name gives %v, want %q", err, want)
	}
}
