package logins

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"fengsui/capture/event"
)

func newLine(pack, text, user string) *event.Event {
	e := &event.Event{}
	e.Reset(pack, time.Time{})
	e.Str(event.EventOriginal, text)
	e.Str(event.UserName, user)
	return e
}

func TestNoLoginIsCountedTwiceAndMemoryIsBounded(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	texts := []string{"Failed password", "pam_unix(", "pam_sss(", "Invalid user ", "Failed none", "Connection closed"}
	var tracker Tracker
	ctx := Context{Host: "srv1", At: time.Unix(1_800_000_000, 0), Repeats: 1}
	counted := map[uint64]bool{}
	for i := range 5000 {
		ctx.Address = fmt.Sprint("10.0.0.", random.IntN(3))
		ctx.At = ctx.At.Add(time.Duration(random.IntN(20)) * time.Second)
		e := newLine("sshd", texts[random.IntN(len(texts))], fmt.Sprint("user", random.IntN(2)))
		e.Sequence = uint64(i)
		for _, f := range tracker.AddFailure(nil, e, &ctx) {
			if counted[f.Sequence] {
				t.Fatalf("got the login of line %d again, want it once", f.Sequence)
			}
			counted[f.Sequence] = f.Repetition == Guess
		}
		if got := len(tracker.findOrCreate(&ctx, "").logins); got > maxLogins {
			t.Fatalf("got %d logins, want at most %d", got, maxLogins)
		}
	}
	for i := range 2 * maxClients {
		tracker.findOrCreate(&Context{Address: fmt.Sprint(i)}, "")
	}
	if got := len(tracker.recent) + len(tracker.older); got > maxClients {
		t.Errorf("got %d clients, want at most %d", got, maxClients)
	}
}

func FuzzReadLine(f *testing.F) {
	f.Add("sshd", "PAM 2 more authentication failures")
	f.Add("auditd", " more authentication failure op=login")
	f.Fuzz(func(t *testing.T, pack, text string) {
		l := readLine(newLine(pack, text, text), &Context{Repeats: 1})
		if l.wording == 0 || l.count < 1 || len(l.user) > maxNameBytes {
			t.Errorf("got %+v, want a wording, a count and a short name", l)
		}
	})
}
