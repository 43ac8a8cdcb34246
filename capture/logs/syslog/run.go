package syslog

import (
	"context"
	"errors"
	"io"
	"net"
	"time"

	"fengsui/capture/logs"
)

// serveTCP reads plain syslog from a TCP connection. A truncated message is still stored, and Sender.Cut counts it.
// With logs.Wait, a full queue blocks the reader rather than dropping lines.
func serveTCP(_ context.Context, in logs.Intake, conn net.Conn, from *logs.Sender) error {
	out := in.Open(logs.Wait)
	// With logs.Unknown, the framing (RFC 6587) is detected from the data.
	frames := logs.NewFrames(conn, logs.Unknown)
	for {
		line, truncated, err := frames.Next()
		switch {
		case errors.Is(err, logs.ErrFrame):
			from.Malformed("frame", line, time.Now())
			continue
		case errors.Is(err, io.EOF):
			return nil
		case errors.Is(err, net.ErrClosed):
			return err
		case err != nil:
			return errors.Join(err, keepUnfinished(out, from, line, err))
		}
		if truncated {
			from.Cut()
		}
		if err := out.Line(from, line); err != nil {
			return err
		}
	}
}

// keepUnfinished accounts for the message that was being read when the connection broke with cause. An unterminated
// line is stored and counted as truncated. A message that is shorter than its stated length is counted as malformed.
func keepUnfinished(out logs.Out, from *logs.Sender, line []byte, cause error) error {
	if len(line) > 0 {
		from.Cut()
		return out.Line(from, line)
	}
	if errors.Is(cause, io.ErrUnexpectedEOF) {
		from.Malformed("frame", []byte(cause.Error()), time.Now())
	}
	return nil
}

// maxPendingAcks bounds the messages that wait for one commit.
const maxPendingAcks = 1024

// serveRELP runs a RELP session. Messages are acknowledged in batches, once they are on disk.
func serveRELP(ctx context.Context, in logs.Intake, conn net.Conn, from *logs.Sender) error {
	out := in.Open(logs.Wait)
	r := newReader(conn)
	var acks []byte
	pending := 0
	flush := func() error {
		if pending == 0 {
			return nil
		}
		if err := out.Commit(ctx); err != nil {
			return err // without an acknowledgement, the sender resends the messages
		}
		_, err := conn.Write(acks)
		acks = acks[:0]
		pending = 0
		return err
	}
	for {
		if r.buffered() == 0 || pending >= maxPendingAcks {
			if err := flush(); err != nil {
				return err
			}
		}
		f, err := r.next()
		switch {
		case errors.Is(err, io.EOF):
			return flush()
		case err != nil:
			from.Malformed("RELP", []byte(err.Error()), time.Now())
			return err
		}
		switch f.command {
		case "syslog":
			if f.truncated {
				from.Cut()
			}
			if len(f.data) > 0 {
				if err := out.Line(from, f.data); err != nil {
					return err
				}
			}
			acks = appendResponse(acks, f.number, "200 OK")
			pending++
		case "open":
			if _, err := conn.Write(appendResponse(nil, f.number,
				"200 OK\nrelp_version=0\nrelp_software=fengsui\ncommands=syslog")); err != nil {
				return err
			}
		case "close":
			if err := flush(); err != nil {
				return err
			}
			_, err := conn.Write(append(appendResponse(nil, f.number, ""), "0 serverclose 0\n"...))
			return err
		default:
			if _, err := conn.Write(appendResponse(nil, f.number, "500 unknown command")); err != nil {
				return err
			}
		}
	}
}
