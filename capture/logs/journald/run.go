package journald

import (
	"context"
	"io"
	"net/netip"
	"time"

	"github.com/valyala/fastjson"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

const maxEntriesPerCommit = 4096

// readEntries reads the journal from a stream of JSON until it ends.
func readEntries(ctx context.Context, in logs.Intake, r io.Reader) error {
	// With logs.Wait, the output blocks when it is full instead of dropping entries.
	out := in.Open(logs.Wait)
	lines := logs.NewFrames(r, logs.Lines)
	var p fastjson.Parser
	var cursor []byte
	// The journal is local, so its sender has no address.
	from := in.Sender("journal", netip.Addr{})
	uncommitted := 0
	for {
		// Commit before a read that may block, or when the batch is full. Then save the cursor, from which reading
		// resumes after a restart.
		if uncommitted > 0 && (lines.Buffered() == 0 || uncommitted >= maxEntriesPerCommit) {
			if err := out.Commit(ctx); err != nil {
				return err
			}
			if err := in.Keep(positionKey, cursor); err != nil {
				return err
			}
			uncommitted = 0
		}
		line, truncated, err := lines.Next()
		if err != nil {
			return err
		}
		v, err := p.ParseBytes(line)
		if err != nil || truncated {
			from.Malformed("journal", line, time.Now())
			continue
		}
		if err := out.Event(from, func(e *event.Event) error { logs.JournalEntry(e, v); return nil }); err != nil {
			return err
		}
		cursor = append(cursor[:0], v.GetStringBytes("__CURSOR")...)
		uncommitted++
	}
}
