package tail

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"fengsui/capture/logs"
	"fengsui/capture/logs/logstest"
	"fengsui/internal/evtxtest"
)

// stoppingIntake stops its input at the first line.
type stoppingIntake struct {
	*logstest.Intake
	stop context.CancelFunc
}

func (in stoppingIntake) Open(whenFull logs.Full) logs.Out {
	return stoppingOut{in.Intake.Open(whenFull), in.stop}
}

type stoppingOut struct {
	logs.Out
	stop context.CancelFunc
}

func (o stoppingOut) Line(from *logs.Sender, raw []byte) error {
	o.stop()
	return o.Out.Line(from, raw)
}

// runUntilFirstLine runs an input that is told to stop at its first line, and returns how many lines it delivered.
func runUntilFirstLine(t *testing.T, in *logstest.Intake, c *Config) int {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	if err := c.Run(ctx, stoppingIntake{in, stop}); err != nil {
		t.Fatal(err)
	}
	return len(in.Lines(0))
}

func TestAStopDoesNotWaitForABacklog(t *testing.T) {
	const lineBytes = 32 << 10
	f := folder{t, t.TempDir()}
	var want []string
	for _, name := range []string{"a.log", "b.log", "c.log"} {
		for i := range 3 * readBytes / lineBytes {
			line := fmt.Sprint(name, i, strings.Repeat("x", lineBytes))
			f.add(name, line+"\n")
			want = append(want, line)
		}
	}
	in := logstest.New(t)
	if got, most := runUntilFirstLine(t, in, config(f, nil)), readBytes/lineBytes; got > most {
		t.Errorf("got %d lines after the stop, want at most the %d of one read", got, most)
	}

	in.Start(config(f, nil))
	in.Committed(len(want))
	in.Stop()
	got := texts(in.Lines(0))
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("got %d lines after a restart, want each of the %d once", len(got), len(want))
	}
}

func TestAStopDoesNotWaitForEventLogs(t *testing.T) {
	f := newEventLogFolder(t)
	f.write("a.log", evtxtest.File(chunkOfRecords("a", 1, 1), chunkOfRecords("a", 2, 2)))
	f.write("b.log", evtxtest.File(chunkOfRecords("b", 1, 1)))
	f.seen = runUntilFirstLine(t, f.intake, config(f.folder, nil))
	if f.seen != 1 {
		t.Errorf("got %d records after the stop, want the one of the first chunk", f.seen)
	}
	f.restart()
	f.expect("restarted", "a2", "b1")
}
