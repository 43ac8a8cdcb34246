package sensor

import (
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/http"
)

const (
	// responseWait is how long, by the packets' clock, an alert about an HTTP request waits for the status of the response.
	responseWait = time.Second
	// waitingMax bounds the alerts that wait in one worker; further ones go on at once.
	waitingMax = 256
)

// pass hands an alert on, or keeps it back until the server has answered: the status tells a failed attack from one that may have worked.
func (g *guard) pass(a raised) {
	if g.flow != nil && len(g.waiting) < waitingMax && correlate.AwaitsResponse(a.Alert) {
		if x := a.packets; x != nil {
			x.draft = x.rec.Draft(x.request(a.Alert))
		}
		g.waiting = append(g.waiting, a)
		return
	}
	g.raise(a)
}

// release hands on the waiting alerts that are done.
func (g *guard) release(done func(*alert.Alert) bool) {
	g.waiting = slices.DeleteFunc(g.waiting, func(a raised) bool {
		if !done(a.Alert) {
			return false
		}
		g.raise(a)
		return true
	})
}

// answered gives a response's status to the alerts about its request. One that matched the bytes of the stream takes the next response.
func (g *guard) answered(f *flow.Flow, tx proto.Transaction) {
	t, ok := tx.(*http.Transaction)
	if !ok || t.Response.Status < 200 {
		return
	}
	g.release(func(a *alert.Alert) bool {
		if a.FlowID != f.ID || a.HasTx && a.TxID != t.ID() {
			return false
		}
		a.Status = t.Response.Status
		return true
	})
}

// expire hands on what has waited long enough. A clock that jumps back ends the wait too.
func (g *guard) expire(now time.Time) {
	if len(g.waiting) > 0 && now.Sub(g.waiting[0].Time).Abs() >= responseWait {
		g.release(func(a *alert.Alert) bool { return now.Sub(a.Time).Abs() >= responseWait })
	}
}
