package issue

import (
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/time/rate"

	"fengsui/cascade/wire"
)

func TestDocumentsToManyChildrenArePaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &Server{limiter: rate.NewLimiter(sendBytesPerSecond, burstBytes)}
		list := &wire.StoredDocument{Header: &wire.Document{BodySize: 12 << 10}}
		var last time.Duration
		for child := range 2000 {
			if last = s.reserveSend(list); child < 70 && last > 0 {
				t.Fatalf("child %d of a small tree waits %v", child, last)
			}
		}
		if last < 2*time.Second || last > 3*time.Second {
			t.Errorf("the last of 2000 waits %v, want 2 to 3 s", last)
		}
	})
}
