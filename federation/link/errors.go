package link

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"

	"github.com/quic-go/quic-go"
)

// These errors appear as the Reason of a DialError, or are returned by operations on a stream or datagram. Test for
// them with errors.Is.
var (
	// ErrUnreachable means that the address does not resolve or does not answer.
	ErrUnreachable = errors.New("peer unreachable")
	// ErrTimeout means that the peer answered but did not finish in time, or that the caller's deadline passed.
	ErrTimeout = errors.New("timed out")
	// ErrUntrusted means that we do not accept the peer's identity: its issuer is unknown, it has expired, or it does
	// not match the target.
	ErrUntrusted = errors.New("peer identity not trusted")
	// ErrRefused means that the peer does not accept our identity.
	ErrRefused = errors.New("peer refused our identity")
	// ErrRevoked means that the peer verified our identity but does not admit it, or no longer does.
	ErrRevoked = errors.New("peer has revoked this identity, or never enrolled it")
	// ErrHandshake means that the handshake failed for another reason, such as a malformed message or tampering with
	// the QUIC connection.
	ErrHandshake = errors.New("handshake failed")
	// ErrBusy means that the peer has reached one of its limits. Retry later, or try another node.
	ErrBusy = errors.New("peer is at its limit")
	// ErrNotReady means that the peer cannot make admission decisions yet. Other nodes of its site may be ready.
	// Config.Admit may also return this error.
	ErrNotReady = errors.New("peer is still catching up with its site")
	// ErrCopy means that the peer keeps its link to another running copy of this node or site.
	ErrCopy = errors.New("another running copy of this site holds the link: stop one of the two")
	// ErrSelf means that the address belongs to this node.
	ErrSelf = errors.New("address is this node's own")
	// ErrNotConnected means that the target has no address and is not connected to this node.
	ErrNotConnected = errors.New("not connected")
	// ErrKindRefused means that the peer does not allow us to open streams of this kind. A stream's kind is sent at its
	// start, and selects the peer's handler.
	ErrKindRefused = errors.New("stream kind refused by peer")
	// ErrKindUnknown means that the peer has no handler for this kind.
	ErrKindUnknown = errors.New("stream kind unknown to peer")
	// ErrStreamReset means that the peer aborted the stream.
	ErrStreamReset = errors.New("stream reset by peer")
	// ErrDatagramDropped means that a queue was full. Datagrams are best effort.
	ErrDatagramDropped = errors.New("datagram dropped")
	// ErrDatagramSize means that the payload exceeds 1100 bytes.
	ErrDatagramSize = errors.New("datagram payload too long")
)

// Two nodes (a pair) may have several connections to each other. A connection that they stop using is retired: it takes
// no new streams, and closes once its streams have drained. errRetired is the internal result of opening a stream on
// such a connection. If opening finally fails for that reason, the caller gets a ClosedError whose cause is
// errSuperseded.
var (
	errRetired    = errors.New("connection retired")
	errSuperseded = errors.New("superseded by another connection of the pair")
)

// DialError describes a failure to connect to a peer. It unwraps to Reason, which is one of this package's Err values,
// and to the underlying error.
type DialError struct {
	Target Target
	Reason error
	Err    error
}

// Error returns the target, the reason and the underlying error.
func (e *DialError) Error() string {
	if e.Err == nil || errors.Is(e.Reason, e.Err) {
		return fmt.Sprintf("link to %s: %v", e.Target, e.Reason)
	}
	return fmt.Sprintf("link to %s: %v: %v", e.Target, e.Reason, e.Err)
}

// Unwrap returns the reason and the underlying error.
func (e *DialError) Unwrap() []error { return []error{e.Reason, e.Err} }

// Timeout reports whether waiting longer might have helped; DialError satisfies net.Error.
func (e *DialError) Timeout() bool {
	return errors.Is(e.Reason, ErrTimeout) || errors.Is(e.Reason, ErrUnreachable)
}

// Temporary implements net.Error. It reports whether the dial timed out, or the peer was busy or not ready.
func (e *DialError) Temporary() bool {
	return e.Timeout() || errors.Is(e.Reason, ErrBusy) || errors.Is(e.Reason, ErrNotReady)
}

// ClosedError is the error that streams return after their connection has ended. It unwraps to net.ErrClosed and to the
// cause.
type ClosedError struct {
	Reason string
	Err    error
}

// Error returns the reason why the connection ended.
func (e *ClosedError) Error() string { return "link connection closed: " + e.Reason }

// Unwrap returns net.ErrClosed and the cause, so that callers can test for one standard sentinel.
func (e *ClosedError) Unwrap() []error { return []error{net.ErrClosed, e.Err} }

// Codes with which a connection is closed. Numbers are wire format: append only.
const (
	codeShutdown   quic.ApplicationErrorCode = 0x10 // this node is stopping
	codeUntrusted  quic.ApplicationErrorCode = 0x11 // your identity is not accepted
	codeHandshake  quic.ApplicationErrorCode = 0x12 // the exchange failed
	codeTimeout    quic.ApplicationErrorCode = 0x13 // not authenticated in time
	codeProtocol   quic.ApplicationErrorCode = 0x14 // malformed or out of turn
	codeBusy       quic.ApplicationErrorCode = 0x15 // too many connections
	codeRetired    quic.ApplicationErrorCode = 0x16 // retired and drained; the pair uses another connection
	codeSuperseded quic.ApplicationErrorCode = 0x17 // a restarted peer or a newer connection replaced this one
	codeRevoked    quic.ApplicationErrorCode = 0x18 // your identity is no longer accepted
	codeSelf       quic.ApplicationErrorCode = 0x19 // the node dialled itself
	codeAbandoned  quic.ApplicationErrorCode = 0x1a // the dialler does not need the connection any more
	codeNotReady   quic.ApplicationErrorCode = 0x1b // this node cannot make admission decisions yet
	codeTunnelLost quic.ApplicationErrorCode = 0x1c // the TCP connection underneath has ended
	codePathBroken quic.ApplicationErrorCode = 0x1d // the path no longer carries full packets
	codeMoved      quic.ApplicationErrorCode = 0x1e // a connection over UDP has replaced this one
	codeCopy       quic.ApplicationErrorCode = 0x1f // another running copy of you holds the link
)

// Codes with which a stream is reset. Numbers are wire format: append only.
const (
	streamDone        quic.StreamErrorCode = 0x00 // the reader finished normally
	streamAborted     quic.StreamErrorCode = 0x20 // opener or handler gave up
	streamKindUnknown quic.StreamErrorCode = 0x21
	streamKindRefused quic.StreamErrorCode = 0x22
	streamBusy        quic.StreamErrorCode = 0x23
	streamInternal    quic.StreamErrorCode = 0x24 // handler failed
	streamBadRecord   quic.StreamErrorCode = 0x25 // the stream's kind could not be read, or not in time
)

// closeReason returns a human-readable description of a close code.
func closeReason(code quic.ApplicationErrorCode) string {
	switch code {
	case codeShutdown:
		return "node is stopping"
	case codeUntrusted:
		return "identity not accepted"
	case codeHandshake:
		return "handshake failed"
	case codeTimeout:
		return "not authenticated in time"
	case codeProtocol:
		return "protocol violation"
	case codeBusy:
		return "too many connections"
	case codeRetired:
		return "drained"
	case codeSuperseded:
		return "superseded"
	case codeRevoked:
		return "revoked: identity no longer let in"
	case codeSelf:
		return "connected to itself"
	case codeAbandoned:
		return "no longer needed"
	case codeNotReady:
		return "node is still catching up with its site"
	case codeTunnelLost:
		return "the TCP connection has ended"
	case codePathBroken:
		return "large UDP packets no longer get through"
	case codeCopy:
		return ErrCopy.Error()
	case codeMoved:
		return "moved back to UDP"
	}
	return fmt.Sprintf("code %#x", uint64(code))
}

// translateQUICError converts a stream or connection error of quic-go to this package's errors. io.EOF, deadline errors
// and context errors are returned unchanged.
func translateQUICError(err error) error {
	if err == nil {
		return nil
	}
	if se, ok := errors.AsType[*quic.StreamError](err); ok {
		if !se.Remote {
			return &ClosedError{Reason: "stream closed here", Err: err}
		}
		switch se.ErrorCode {
		case streamKindRefused:
			return fmt.Errorf("%w (%w)", ErrKindRefused, ErrStreamReset)
		case streamKindUnknown:
			return fmt.Errorf("%w (%w)", ErrKindUnknown, ErrStreamReset)
		case streamBusy:
			return fmt.Errorf("%w (%w)", ErrBusy, ErrStreamReset)
		case streamDone:
			return &ClosedError{Reason: "peer has finished with the stream", Err: err}
		}
		return fmt.Errorf("%w (code %#x)", ErrStreamReset, uint64(se.ErrorCode))
	}
	if ae, ok := errors.AsType[*quic.ApplicationError](err); ok {
		who := "here"
		if ae.Remote {
			who = "by peer"
		}
		return &ClosedError{Reason: who + ": " + closeReason(ae.ErrorCode), Err: err}
	}
	if _, ok := errors.AsType[*quic.StatelessResetError](err); ok {
		return &ClosedError{Reason: "peer has restarted", Err: err}
	}
	if _, ok := errors.AsType[*quic.IdleTimeoutError](err); ok {
		return &ClosedError{Reason: "nothing heard from peer", Err: err}
	}
	if errors.Is(err, quic.ErrStreamClosed) || errors.Is(err, net.ErrClosed) {
		return &ClosedError{Reason: err.Error(), Err: err}
	}
	return err
}

// isTimeout reports whether err is an expired deadline or a QUIC timeout.
func isTimeout(err error) bool {
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, os.ErrDeadlineExceeded) {
		return true
	}
	ne, ok := errors.AsType[net.Error](err)
	return ok && ne.Timeout()
}
