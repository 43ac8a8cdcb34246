package notify

import (
	"slices"
	"sync"
	"testing"
	"time"

	"fengsui/node/soc/plan"
	"fengsui/node/storage/docstore"
)

func TestAChannelFromAboveDeliversUntilItEnds(t *testing.T) {
	story(t, func(r *room) {
		// The channels from above are not in the ledger, so the node that has them must deliver.
		r.stop()
		var running sync.WaitGroup
		running.Go(func() { sure(0, r.Run(r.t.Context())) })
		r.t.Cleanup(running.Wait)
		r.SetIssued([]IssuedChannel{{Policy: "p", Channel: Channel{Head: docstore.Head{ID: "city"}, Gateway: sms}}})
		r.send(Message{Key: "a"}, Address{Role: "county government"})
		r.within(time.Minute, "08:00:00 罗文斌 【天河区】事")
		r.SetIssued(nil)
		r.send(Message{Key: "b"}, Address{Role: "county government"})
		r.within(time.Minute)
	})
}

func TestAChannelFromAboveCannotReplaceAnOwnOne(t *testing.T) {
	r := newRoom(t, sms)
	issued := []IssuedChannel{{Policy: "p", Channel: Channel{Head: docstore.Head{ID: sms.Kind}, Gateway: sms}}}
	if err := r.CheckIssued(issued); err == nil {
		t.Error("CheckIssued = nil, want a conflict of names")
	}
	r.SetIssued(issued)
	if got := sure(r.Channels()); len(got) != 1 || got[0].Policy != "" {
		t.Errorf("got the channels %+v, want only the site's own", got)
	}
}

func TestAChannelFromAboveTakesNoMessageFromAnOwnOne(t *testing.T) {
	r := newRoom(t, hook)
	r.cfg.Plan = func() plan.Notify { return plan.Notify{Channels: []string{sms.Kind}} }
	r.SetIssued([]IssuedChannel{{Policy: "p", Channel: Channel{Head: docstore.Head{ID: "city"}, Gateway: sms}}})
	if got := sure(r.Rules()).ChannelKinds[KindAlert]; !slices.Contains(got, hook.Kind) || !slices.Contains(got, sms.Kind) {
		t.Errorf("alerts go by %v, want both channels", got)
	}
}
