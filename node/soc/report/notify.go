package report

import (
	"context"
	"errors"
	"fmt"
	"time"

	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify"
)

// notifyWindow is how long after a report's last workflow step, such as submitting or issuing it, notifications are
// still sent. A report that reaches this site later than that causes no notification, and only appears in the list as
// unread.
const notifyWindow = 7 * 24 * time.Hour

// NotifyWaiting notifies users of the reports that wait for them. send must deduplicate messages by their key.
func (svc *Service) NotifyWaiting(ctx context.Context, send func(context.Context, ...notify.Message) error) error {
	list, err := svc.pendingNotifications()
	if len(list) > 0 {
		err = errors.Join(err, send(ctx, list...))
	}
	return err
}

// pendingNotifications returns a message for each report that waits for an action. An issued report goes to its
// receiving units, and to the duty officer if this site is a receiver. A submitted or reviewed report goes to the duty
// leader for signature. A draft that was returned for revision goes to the duty officer.
func (svc *Service) pendingNotifications() (list []notify.Message, _ error) {
	own, err := svc.listOwn()
	others, errReceived := svc.listReceived()
	officer := notify.Address{Post: duty.Officer}
	leader := notify.Address{Post: duty.Leader}
	for _, w := range append(own, others...) {
		last := w.lastStep()
		if time.Since(last.At).Abs() > notifyWindow {
			continue
		}
		m := notify.Message{
			Key:  fmt.Sprint("report/", w.ID, "/", w.State, "/", last.At.Unix()),
			Kind: "report",
			Body: notify.Text(w.Title),
			Link: "/reports/" + w.ID,
		}
		switch {
		case w.State == Issued:
			m.Title = notify.Text{ZH: w.Issuer + "发来报告，阅后回执", EN: "A report of " + w.Issuer + " asks for your receipt"}
			for _, r := range w.Receivers {
				if r.Unit != "" {
					m.To = append(m.To, notify.Address{Unit: r.Unit})
				} else if r.Site == svc.Site {
					m.To = append(m.To, officer)
				}
			}
		case w.State != Draft:
			m.Title = notify.Text{ZH: "报告等待审签", EN: "A report waits for a signature"}
			m.To = []notify.Address{leader}
		case last.Action == Return:
			m.Title = notify.Text{ZH: "报告被退回", EN: "A report was returned"}
			m.To = []notify.Address{officer}
		}
		if m.To != nil {
			list = append(list, m)
		}
		// The duty leader learns of every approval that was given in somebody's name.
		if last.Approval != nil {
			m.Key += "/recorded"
			m.Title = notify.Text{
				ZH: "报告已按" + last.Approval.By + "的审批补录签发",
				EN: "A report was issued on a recorded approval by " + last.Approval.By,
			}
			m.To = []notify.Address{leader}
			list = append(list, m)
		}
	}
	return list, errors.Join(err, errReceived)
}

// lastStep returns the latest step of the report's workflow. If there are no steps, it returns the step that sent the
// report back to the draft state, which is zero for a new draft.
func (w *workflow) lastStep() Step {
	if len(w.Steps) == 0 {
		return w.Returned
	}
	return w.Steps[len(w.Steps)-1]
}
