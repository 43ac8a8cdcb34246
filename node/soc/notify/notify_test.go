package notify

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/internal/chinatime"
	"fengsui/node/soc/directory/directorytest"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify/gateway"
	"fengsui/node/soc/notify/gateway/gatewaytest"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/docstore/docstoretest"
)

func sure[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// room is a county with chen on duty, zheng behind him and luo in charge.
type room struct {
	*Notifier
	t    *testing.T
	stop func()

	mu     sync.Mutex
	posted []string
}

func newRoom(t *testing.T, gateways ...gateway.Gateway) *room {
	s := docstoretest.New(t)
	people := directorytest.County(t, s).View
	members := func() map[string][]string { return map[string][]string{"teachers": {"wang", "chen"}} }
	r := &room{
		t: t,
		Notifier: New(Config{
			Site:    "天河区",
			Docs:    s,
			People:  people,
			Duty:    duty.New(s, people),
			Members: members,
			Logger:  slog.New(slog.DiscardHandler),
		}),
	}
	turns := []duty.Assignment{
		{Post: duty.Officer, Persons: []string{"chen"}},
		{Post: duty.Backup, Persons: []string{"zheng"}},
		{Post: duty.Leader, Persons: []string{"luo"}},
	}
	sure(0, r.cfg.Duty.SetRoster(t.Context(), duty.Roster{
		From:   time.Now().AddDate(0, 0, -3).Format(time.DateOnly),
		Shifts: []duty.Shift{{Start: "08:00", Assignments: turns}},
	}))
	for _, g := range gateways {
		sure(0, r.SetChannel(t.Context(), Channel{Head: docstore.Head{ID: g.Kind}, Gateway: g}, true))
	}
	return r
}

// lead starts a node that knows nothing but the ledger.
func (r *room) lead() {
	ctx, cancel := context.WithCancel(r.t.Context())
	var running sync.WaitGroup
	node := New(r.cfg)
	running.Go(func() { sure(0, node.Run(ctx)) })
	r.stop = func() { cancel(); running.Wait() }
	r.t.Cleanup(r.stop)
}

var (
	sms = gateway.Gateway{
		Kind:    gateway.SMS,
		Address: "https://sms.example/?key=k&to={phone}&text={text}",
		Secret:  "open sesame",
		Expect:  "OK",
	}
	hook = gateway.Gateway{Kind: gateway.Webhook, Address: "https://hook.example/"}
)

// story plays in a room from 08:00 on. Its webhook, if it has one, hangs for ten seconds and fails.
func story(t *testing.T, play func(*room), gateways ...gateway.Gateway) {
	synctest.Test(t, func(t *testing.T) {
		r := newRoom(t, gateways...)
		r.cfg.Post = func(g *gateway.Gateway, _ context.Context, l gateway.Message) error {
			if g.Kind == gateway.Webhook {
				<-time.After(10 * time.Second)
				return errors.New("no answer")
			}
			r.mu.Lock()
			defer r.mu.Unlock()
			r.posted = append(r.posted, time.Now().In(chinatime.Zone()).Format("15:04:05 ")+l.To[0].Name+" "+l.Text)
			return nil
		}
		r.lead()
		play(r)
	})
}

func (r *room) send(m Message, to ...Address) {
	m.Title, m.To = Text{ZH: "事", EN: "matter"}, to
	sure(0, r.Send(r.t.Context(), m))
}

func (r *room) notice(key string) *Notice { return sure(r.notices.Get(r.noticeID(key, 0))) }

// within lets time pass, in which just these letters must go out.
func (r *room) within(d time.Duration, want ...string) {
	r.t.Helper()
	<-time.After(d)
	synctest.Wait()
	r.mu.Lock()
	defer r.mu.Unlock()
	if slices.Sort(r.posted); !slices.Equal(r.posted, want) {
		r.t.Errorf("got  %q\nwant %q", r.posted, want)
	}
	r.posted = nil
}

func receipt(n *Notice) string {
	text := n.State
	for _, d := range n.deliveries {
		text += strings.TrimSpace(fmt.Sprint("; ", d.Channel, " ", d.State, " ", d.Error))
	}
	return text
}

func TestOfTwoRealGatewaysOneFailsTheOtherDeliversAndTheReceiptSaysSo(t *testing.T) {
	mail, web := gatewaytest.SMTP(t), gatewaytest.HTTP(t, gateway.SMS, "OK")
	r := newRoom(t, mail.Gateway, web.Gateway)
	r.lead()
	for _, c := range []struct {
		down, up    *gatewaytest.Server
		code        int32
		taken, want string
	}{
		{
			mail,
			web,
			550,
			`{"to":"10000000001","text":"【天河区】事"}`,
			"told; mail failed refused: the server answers the recipient with 550; sms accepted",
		},
		{web, mail, 503, "To: chen@example.cn", "told; mail accepted; sms waiting the gateway answers 503"},
	} {
		c.down.Refuse.Store(c.code)
		c.up.Refuse.Store(0)
		r.send(Message{Key: c.want, Urgent: true}, Address{Post: duty.Officer})
		for changed := r.notices.Watch(); r.notice(c.want).HasUnattemptedDelivery(); changed = r.notices.Watch() {
			<-changed
		}
		got := receipt(r.notice(c.want))
		if t.Log(got); got != c.want {
			t.Fatalf("want %s", c.want)
		}
		if taken := <-c.up.Accepted; !strings.Contains(taken.Body, c.taken) {
			t.Errorf("%s has %s", c.up.Kind, taken.Body)
		}
	}
}

// The gateway says yes every time, as one does that accepts and forgets.
func TestAnUnansweredCallGoesToTheNextAlsoUnderANewLeader(t *testing.T) {
	story(t, func(r *room) {
		call := Message{Key: "a", Urgent: true, NeedsConfirmation: true}
		r.send(call, Address{Post: duty.Officer})
		r.within(time.Minute, "08:00:00 陈志远 【天河区】事")
		r.stop()
		r.lead()
		r.send(call, Address{Post: duty.Officer})
		r.within(59*time.Minute, "08:02:00 郑凯 [天河区] matter", "08:04:00 罗文斌 【天河区】事")
		if got := r.notice("a").State; got != Unanswered {
			r.t.Error(got)
		}

		call.Key = "b"
		r.send(call, Address{Post: duty.Officer})
		sure(0, r.MarkRead(r.t.Context(), "chen", []string{r.notice("b").ID}))
		r.within(3*time.Minute, "09:00:00 陈志远 【天河区】事", "09:02:00 郑凯 [天河区] matter")
		if _, err := r.Confirm(r.t.Context(), r.notice("b").ID, "luo", Answer{}); !errors.Is(err, docstore.ErrUnknown) {
			r.t.Errorf("confirmed by who was not told: %v", err)
		}
		sure(r.Confirm(r.t.Context(), r.notice("b").ID, "zheng", Answer{By: "郑凯"}))
		r.within(time.Hour)
		if box := sure(r.Inbox("chen")); len(box.Items) != 2 || box.Unread != 1 || box.Awaited != 1 ||
			box.Items[0].Answer.By != "郑凯" {
			r.t.Errorf("%+v", box)
		}
	}, sms)
}

func TestOnlyWhatIsUrgentBreaksTheQuietHours(t *testing.T) {
	story(t, func(r *room) {
		r.within(14 * time.Hour)
		r.send(Message{Key: "a", NeedsConfirmation: true}, Address{Role: "member unit"}, Address{Account: "lin"})
		r.send(Message{Key: "b", Urgent: true, Drill: true}, Address{Role: "county government"})
		r.send(Message{Key: "c"}, Address{Role: "county police"})
		if sure(r.Inbox("wang")).Unread != 1 || sure(r.Inbox("chen")).Unread != 0 ||
			r.notice("c").State != NoRecipient {
			r.t.Error("want it in the inbox of the unit's own account at once, and a receipt for the role that nobody holds")
		}
		r.within(time.Hour, "22:00:00 罗文斌 【演练】【天河区】事")
		r.within(10*time.Hour, "07:00:00 林楚珊 【天河区】事", "07:30:00 周建民 【天河区】事")
	}, sms)
}

func TestAChannelThatHangsDelaysNoOtherAndIsGivenUp(t *testing.T) {
	story(t, func(r *room) {
		r.send(Message{Key: "a"}, Address{Person: "chen"})
		r.within(time.Second, "08:00:00 陈志远 【天河区】事")
		r.send(Message{Key: "b"}, Address{Person: "chen"})
		r.within(2*time.Hour, "08:00:01 陈志远 【天河区】事")
		if n := r.notice("a"); receipt(n) != "told; sms accepted; webhook failed no answer" ||
			n.Rounds[0].Deliveries[1].Tries != maxAttempts {
			r.t.Errorf("%+v", n)
		}
	}, sms, hook)
}

func TestSettingsThatAreRefused(t *testing.T) {
	r, ctx := newRoom(t, sms), t.Context()
	shown := sure(r.Channels())[0].Channel
	if text := fmt.Sprint(shown); strings.Contains(text, "sesame") || strings.Contains(text, "key=") {
		t.Error(text)
	}
	stolen, local, lonely := shown, Channel{Head: docstore.Head{ID: "x"}, Gateway: hook}, defaultRules()
	stolen.Body, local.Local, lonely.ChannelKinds[KindAlert] = "to={phone}&text={text}{secret}", true, nil
	for i, err := range []error{
		r.SetChannel(ctx, stolen, false), r.SetChannel(ctx, local, false), r.SetRules(ctx, *lonely),
	} {
		if !errors.Is(err, docstore.ErrInvalid) {
			t.Errorf("%d: %v", i, err)
		}
	}
	shown.Off = true
	sure(0, r.SetChannel(ctx, shown, false))
	if kept := sure(r.channels.Get(gateway.SMS)); kept.Gateway != sms || !kept.Off {
		t.Errorf("%+v", kept)
	}
}

func TestAStoredSMSChannelWithoutExpectSendsButIsNeverAccepted(t *testing.T) {
	web, r, ctx := gatewaytest.HTTP(t, gateway.SMS, "余额不足"), newRoom(t), t.Context()
	web.Expect = ""
	stored := Channel{Head: docstore.Head{ID: "sms"}, Gateway: web.Gateway, Off: true}
	if err := r.SetChannel(ctx, stored, true); !errors.Is(err, docstore.ErrInvalid) {
		t.Errorf("a new one: %v", err)
	}
	sure(0, r.cfg.Docs.Commit(ctx, "channel sms", "saved by an earlier release", r.channels.Put(&stored)))
	shown := sure(r.Channels())[0].Channel
	shown.Off = false
	sure(0, r.SetChannel(ctx, shown, false))
	r.lead()
	r.send(Message{Key: "a", Urgent: true}, Address{Post: duty.Officer})
	for changed := r.notices.Watch(); r.notice("a").HasUnattemptedDelivery(); changed = r.notices.Watch() {
		<-changed
	}
	if n, s := r.notice("a"),
		sure(r.Channels())[0]; receipt(n) != "told; sms unchecked" || !n.HasUncheckedDelivery() || s.Accepted != 0 ||
		s.Unchecked != 1 || len(web.Accepted) != 1 {
		t.Errorf("%s; %+v", receipt(n), s)
	}
}
