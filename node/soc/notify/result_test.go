package notify

import (
	"fmt"
	"testing"
	"time"
)

func TestAResultNamesWhoWasReachedAndHow(t *testing.T) {
	story(t, func(r *room) {
		is := func(want string, got *Result) {
			r.t.Helper()
			if text := fmt.Sprint(got.People, !got.Next.IsZero()); text != want {
				r.t.Errorf("got  %s\nwant %s", text, want)
			}
		}
		to := []Address{{Unit: "school"}, {Person: "zhou"}}
		is("[{林楚珊 [inbox] [sms webhook] []} {wang [inbox] [] []} {周建民 [] [sms] []}] true",
			sure(r.Preview(Message{Kind: "ticket", To: to})))
		if sure(r.Result("a")) != nil {
			r.t.Error("a preview was sent")
		}
		r.send(Message{Key: "a", Kind: "ticket"}, to...)
		r.send(Message{Key: "b", Kind: "ticket"}, Address{Unit: "区卫健局"})
		<-time.After(3 * time.Hour)
		is("[{林楚珊 [inbox sms] [] [webhook]} {wang [inbox] [] []} {周建民 [sms] [] []}] false", sure(r.Result("a")))
		is("[] false", sure(r.Result("b")))
	}, sms, hook)
}
