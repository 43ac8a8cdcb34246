package agent

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// ErrToken means that an agent's token is unknown. The agent gets no reply, only the end of the stream.
var ErrToken = errors.New("the agent's token is not known")

// serve authenticates one agent and stores the batches that it sends.
func serve(ctx context.Context, in logs.Intake, conn net.Conn, authenticate func(token []byte) (string, bool)) error {
	token, err := readToken(conn)
	if err != nil {
		return err
	}
	host, known := authenticate(token)
	if !known {
		// Count the failure against a placeholder sender. "token" names the malformed item, and nil means that no
		// sample of it is kept.
		in.Sender("(unknown)", netip.Addr{}).Malformed("token", nil, time.Now())
		return ErrToken
	}
	from := in.Sender(host, netip.Addr{})
	// With logs.Wait, a full queue blocks this goroutine, which in turn slows the agent down.
	out := in.Open(logs.Wait)
	var r event.Reader
	for {
		text, err := readEvents(conn)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			from.Malformed("events", []byte(err.Error()), time.Now())
			return err
		}
		if err := storeBatch(&r, out, from, text); err != nil {
			return err
		}
		if err := out.Commit(ctx); err != nil {
			return err
		}
		// A single byte tells the agent that the batch has been committed.
		if _, err := conn.Write([]byte{1}); err != nil {
			return fmt.Errorf("answer agent %s: %w", host, err)
		}
	}
}

// storeBatch passes the events of one batch to out.
func storeBatch(r *event.Reader, out logs.Out, from *logs.Sender, text []byte) error {
	for line := range bytes.SplitSeq(text, []byte("\n")) {
		if len(line) == 0 {
			continue
		}
		var parseErr error
		err := out.Event(from, func(e *event.Event) error {
			parseErr = parseEvent(r, e, line, from)
			return parseErr
		})
		if parseErr != nil {
			from.Malformed("event", line, time.Now())
		} else if err != nil {
			return err
		}
	}
	return nil
}
