package collector

import (
	"net/netip"
	"strconv"
	"testing"
	"time"

	"fengsui/capture/logs"
)

func TestSendersBeyondTheLimitShareAName(t *testing.T) {
	m := &memory{}
	cfg := collector(m, nil).cfg
	cfg.SendersMax = 2
	c := New(cfg)
	o := c.open(logs.Wait, 0)
	for i := range 5 {
		noError(t, o.Line(c.inputs[0].Sender(strconv.Itoa(i), netip.Addr{}), []byte("x")))
	}
	noError(t, o.Commit(t.Context()))
	events, _ := m.counts()
	most, unnamed := c.Senders()
	if first := c.Status()[0].Senders[0]; most != 2 || unnamed != 3 || events != 5 || first.Name != overflowSender ||
		first.Lines != 3 {
		t.Errorf("%d senders, %d unnamed, %d events, %+v", most, unnamed, events, first)
	}
}

func TestLinesBeyondTheLimitAreStoredUnjoined(t *testing.T) {
	m := &memory{}
	cfg := collector(m, nil).cfg
	cfg.MultilineMax = 2
	c := New(cfg)
	o := c.open(logs.Wait, 0)
	expect := func(wantWaiting int64, wantUnjoined uint64) {
		t.Helper()
		noError(t, c.flushBatches())
		events, _ := m.counts()
		if waiting, unjoined := c.Multiline(); waiting != wantWaiting || unjoined != wantUnjoined ||
			events != int(wantUnjoined) {
			t.Errorf("%d wait, %d were not joined, %d events", waiting, unjoined, events)
		}
	}
	for i := range 3 {
		noError(t, o.Line(c.inputs[0].Sender(strconv.Itoa(i), netip.Addr{}),
			[]byte("2020-11-12T02:00:01Z stdout P the beginning")))
	}
	expect(2, 1)
	noError(t, c.flushFragments(time.Now().Add(-time.Hour))) // none is due, but half of the room is made free
	expect(1, 2)
}
