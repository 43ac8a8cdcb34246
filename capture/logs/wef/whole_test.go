package wef

import (
	"cmp"
	"context"
	"net/netip"
	"testing"

	"fengsui/capture/logs"
	"fengsui/capture/logs/logstest"
)

// interrupted fills up and stops behind the first line.
type interrupted struct {
	*logstest.Intake
	logs.Out
	stop func()
}

func (i interrupted) Open(when logs.Full) logs.Out {
	i.Out = i.Intake.Open(when)
	return i
}

func (i interrupted) Line(from *logs.Sender, raw []byte) error {
	defer i.stop()
	defer i.SetFull(true)
	return i.Out.Line(from, raw)
}

func (i interrupted) Commit(ctx context.Context) error { return cmp.Or(ctx.Err(), i.Out.Commit(ctx)) }

func TestAMessageIsStoredWholeOrNotAtAll(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	in := interrupted{Intake: logstest.New(t), stop: stop}
	c, from, e := &collector{intake: in}, in.Sender("pc1", netip.Addr{}),
		must(parse(sent(actionEvents, "pc1", "pc1", "pc1")))
	if err := c.storeEvents(ctx, "pc1", from, e); err != nil || len(in.Lines(0)) != 3 {
		t.Errorf("%d of 3 events: %v", len(in.Lines(0)), err)
	}
	in.SetFull(false)
	if err := c.storeEvents(ctx, "pc1", from, e); err == nil || len(in.Lines(0)) != 3 {
		t.Errorf("%d events after the stop: %v", len(in.Lines(0)), err)
	}
}
