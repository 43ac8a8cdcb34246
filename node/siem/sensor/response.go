package sensor

import (
	"slices"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/analyze/webattack"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
	"fengsui/capture/proto/http"
)

const (
	// responseWait is how long, by the packets' clock, an alert about an HTTP request waits for the status of the
	// response.
	responseWait = time.Second
	// waitingMax limits the alerts that wait in one worker. Further ones are forwarded at once.
	waitingMax = 256
	statusOK   = 200
)

// forwardOrHold forwards an alert, or holds it until the server has responded. The HTTP status of the response
// distinguishes a failed attack from one that may have worked. an.raise forwards an alert, and an.waiting holds it.
func (an *annotator) forwardOrHold(a raisedAlert) {
	if an.flow != nil && len(an.waiting) < waitingMax && correlate.AwaitsResponse(a.Alert) {
		// Start collecting the alert's evidence packets while it waits. They form a draft, which can still be discarded
		// when the alert is forwarded.
		if pending := a.packets; pending != nil {
			pending.draft = pending.rec.Draft(pending.request(a.Alert))
		}
		an.waiting = append(an.waiting, a)
		return
	}
	an.raise(a)
}

// release forwards the waiting alerts for which done returns true.
func (an *annotator) release(done func(*alert.Alert) bool) {
	an.waiting = slices.DeleteFunc(an.waiting, func(a raisedAlert) bool {
		if !done(a.Alert) {
			return false
		}
		an.raise(a)
		return true
	})
}

// applyResponse sets a response's status on the alerts about its request, and forwards them. An alert that matched the
// raw stream is not tied to a request, so it gets the status of the next response in its flow.
func (an *annotator) applyResponse(f *flow.Flow, tx proto.Transaction) {
	t, ok := tx.(*http.Transaction)
	if !ok || t.Response.Status < 200 { // no final status yet
		return
	}
	an.release(func(a *alert.Alert) bool {
		aboutOtherRequest := a.HasTx && a.TxID != t.ID()
		if a.FlowID != f.ID || aboutOtherRequest {
			return false
		}
		a.Status = t.Response.Status
		if a.Status != statusOK || !correlate.DrivesWebShell(a) {
			return true
		}
		// The request sent a command to a web shell. Only the response body shows whether the command ran.
		body := &t.Response.Body
		if webattack.IsShellOutput(t.Response.Get("Content-Type"), body.Data) {
			a.Outcome = alert.OutcomeSucceeded
			return true
		}
		// The body may arrive after the header, so keep waiting until it is complete or long enough to check.
		return body.Done || len(body.Data) >= webattack.ShellOutputBytes
	})
}

// expire passes on the alerts whose wait is over. Those in an.unattributed wait up to clientWait for the real client
// behind a proxy to become known, and those in an.waiting wait up to responseWait for a response. A clock that jumps
// back also ends a wait.
func (an *annotator) expire(now time.Time) {
	if len(an.unattributed) > 0 && now.Sub(an.unattributed[0].alert.Time).Abs() >= clientWait {
		an.retryAttribution(func(a *alert.Alert) bool { return now.Sub(a.Time).Abs() >= clientWait })
	}
	if len(an.waiting) > 0 && now.Sub(an.waiting[0].Time).Abs() >= responseWait {
		an.release(func(a *alert.Alert) bool { return now.Sub(a.Time).Abs() >= responseWait })
	}
}
