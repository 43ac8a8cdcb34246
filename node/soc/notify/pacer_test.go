package notify

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"
	"unicode/utf8"

	"fengsui/internal/chinatime"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify/gateway"
	"fengsui/node/soc/notify/gateway/gatewaytest"
	"fengsui/node/storage/docstore"
)

// group is a room with a robot that enforces its rate limit. The room's posted holds what the robot took.
type group struct {
	*room
	limit         *gatewaytest.Limit
	sent, refused int
}

func inGroup(t *testing.T, kind string, play func(*group)) {
	synctest.Test(t, func(t *testing.T) {
		g := &group{
			room:  newRoom(t, gateway.Gateway{Kind: kind, Address: "https://robot.example/?key=k"}),
			limit: &gatewaytest.Limit{Kind: kind},
		}
		g.cfg.Post = func(_ *gateway.Gateway, _ context.Context, l gateway.Message) error {
			g.mu.Lock()
			defer g.mu.Unlock()
			if strings.Contains(l.Text, "禁词") {
				return errors.New("the chat bot returned errcode 430102")
			} else if code := g.limit.Admit(); code != 0 {
				g.refused++
				return fmt.Errorf("%w: errcode %d", gateway.ErrRateLimited, code)
			}
			g.posted = append(g.posted, time.Now().In(chinatime.Zone()).Format("15:04:05 ")+l.Text)
			return nil
		}
		g.lead()
		play(g)
	})
}

var ordinary, urgent, alarm = Message{Kind: "ticket"}, Message{
	Kind:   "incident",
	Urgent: true,
}, Message{Kind: KindAlert, Urgent: true}

// burst sends so many messages at once. Their keys count up from 1.
func (g *group) burst(m Message, title string, count int) {
	var all []Message
	for range count {
		g.sent++
		m.Key, m.Title, m.To = fmt.Sprint(g.sent), Text{ZH: title}, []Address{{Post: duty.Officer}}
		all = append(all, m)
	}
	sure(0, g.Send(g.t.Context(), all...))
	synctest.Wait()
}

// after lets time pass, and returns what the robot took.
func (g *group) after(d time.Duration) (posted []string) {
	<-time.After(d)
	synctest.Wait()
	g.mu.Lock()
	defer g.mu.Unlock()
	posted, g.posted = g.posted, nil
	return posted
}

func (g *group) allAccepted(refused int) {
	g.t.Helper()
	accepted := 0
	for _, s := range sure(g.Channels()) {
		accepted += s.Accepted
	}
	if accepted != g.sent || g.refused != refused {
		g.t.Errorf("%d of %d accepted; the robot refused %d posts, want %d", accepted, g.sent, g.refused, refused)
	}
}

func TestTheNightsBacklogIsOneSummaryAndAnAlertFollowsAtOnce(t *testing.T) {
	inGroup(t, gateway.DingTalk, func(g *group) {
		g.after(15 * time.Hour)
		g.burst(ordinary, "工单：门户网站存在高危漏洞，请限期整改", 40)
		posted := g.after(8 * time.Hour)
		if len(posted) != 1 || !strings.HasPrefix(posted[0], "07:00:00 【天河区】40 条通知汇总\n· 工单：门户") ||
			!strings.HasSuffix(posted[0], "另有 19 条，请在平台查看") ||
			utf8.RuneCountInString(posted[0]) > len("07:00:00 ")+gateway.MaxRobotRunes ||
			!g.notice("40").Rounds[0].Deliveries[0].Summarized {
			g.t.Errorf("%q", posted)
		}
		g.burst(alarm, "危急", 1)
		g.within(0, "07:00:00 【天河区】危急")
		g.allAccepted(0)
	})
}

func TestRoomIsKeptForAlertsAlsoUnderANewLeader(t *testing.T) {
	inGroup(t, gateway.DingTalk, func(g *group) {
		for _, c := range []struct {
			m    Message
			want int
		}{{ordinary, 10}, {urgent, 4}, {alarm, 4}} {
			for range 12 {
				g.burst(c.m, "事", 1)
			}
			if posted := g.after(time.Second); len(posted) != c.want {
				g.t.Errorf("%s: %q, want %d", c.m.Kind, posted, c.want)
			}
			g.stop()
			g.lead()
		}
		g.after(3 * time.Minute)
		g.allAccepted(0)
	})
}

func TestAStormOfAlertsEndsInASummary(t *testing.T) {
	inGroup(t, gateway.WeCom, func(g *group) {
		g.burst(alarm, "危急", 25)
		g.burst(alarm, "又一条", 1)
		if posted := g.after(0); len(posted) != 17 || !strings.Contains(posted[15], "10 条通知汇总") ||
			!strings.HasSuffix(posted[16], "又一条") {
			g.t.Errorf("%q", posted)
		}
		g.allAccepted(0)
	})
}

func TestARobotThatSaysTooFastIsLeftAloneForItsCooldown(t *testing.T) {
	for kind, want := range map[string]string{gateway.DingTalk: "08:10:02", gateway.WeCom: "08:01:02"} {
		inGroup(t, kind, func(g *group) {
			for range 20 { // another program uses the same robot
				g.limit.Admit()
			}
			g.burst(alarm, "一", 1)
			g.after(30 * time.Second)
			g.stop()
			g.lead()
			g.burst(alarm, "二", 1)
			if n := g.notice("2"); n.HasUnattemptedDelivery() || !strings.Contains(receipt(n), "waiting rate limit") {
				g.t.Error(receipt(n))
			}
			g.within(time.Hour, want+" 【天河区】一", want+" 【天河区】二")
			g.allAccepted(1)
		})
	}
}

func TestATitleThatTheRobotRefusesDoesNotSinkItsSummary(t *testing.T) {
	inGroup(t, gateway.DingTalk, func(g *group) {
		g.after(15 * time.Hour)
		g.burst(ordinary, "禁词", 1)
		g.burst(ordinary, "事", 9)
		g.after(9 * time.Hour)
		g.allAccepted(0)
	})
}

func TestNoMixOfMessagesPassesTheLimitOfASharedRobot(t *testing.T) {
	for seed := range uint64(5) {
		inGroup(t, gateway.DingTalk, func(g *group) {
			twin := *sure(g.channels.Get(gateway.DingTalk))
			twin.Head = docstore.Head{ID: "twin"}
			sure(0, g.SetChannel(g.t.Context(), twin, true))
			random := rand.New(rand.NewPCG(seed, 7))
			for range 60 {
				g.burst([]Message{ordinary, urgent, alarm}[random.IntN(3)], "事", 1+random.IntN(8))
				g.after(time.Duration(random.IntN(6000)) * time.Millisecond)
			}
			g.after(20 * time.Minute)
			g.sent *= 2
			g.allAccepted(0)
		})
	}
}

func TestARateLimitIsKnownByItsCode(t *testing.T) {
	const legacyText = "rate limit: the gateway answers 429"
	for d, want := range map[Delivery]bool{
		{Error: "reworded", ErrorCode: codeRateLimited}: true,
		{Error: legacyText, ErrorCode: codeFailed}:      false,
		{Error: legacyText}:                             true,
		{}:                                              false,
	} {
		if got := d.isRateLimited(); got != want {
			t.Errorf("isRateLimited(%+v) = %t, want %t", d, got, want)
		}
	}
}
