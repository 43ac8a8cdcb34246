package wef

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
	"fengsui/capture/logs/wef/internal/kerberos"
)

const (
	bodyMax               = 2 * envelopeBytes
	maxHeaderBytes        = 64 << 10 // Windows allows tickets of 48,000 bytes, which are sent in Base64
	bookmarkMax           = 16 << 10
	maxConcurrentMessages = 32 // messages in memory at once
	requestTimeout        = 30 * time.Second
)

// Run implements logs.Input.
func (c *Config) Run(ctx context.Context, in logs.Intake) error {
	handler := &collector{intake: in, channels: c.Channels, messageSlots: make(chan struct{}, maxConcurrentMessages)}
	var tlsConfig *tls.Config
	var err error
	if c.Keytab != "" {
		handler.acceptor, err = kerberos.LoadAcceptor(c.Keytab)
	} else {
		tlsConfig, err = logs.ServerTLS(in, c.Clients)
	}
	if err != nil {
		return err
	}
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", c.Listen)
	if err != nil {
		return fmt.Errorf("listen for Windows hosts: %w", err)
	}
	in.Listening(l.Addr())
	server := &http.Server{
		Handler:        handler,
		BaseContext:    func(net.Listener) context.Context { return ctx },
		ConnContext:    withPeer,
		ReadTimeout:    requestTimeout,
		WriteTimeout:   2 * requestTimeout,
		MaxHeaderBytes: maxHeaderBytes,
		ErrorLog:       slog.NewLogLogger(in.Log().Handler(), slog.LevelDebug),
	}
	stopWatching := context.AfterFunc(ctx, func() { _ = l.Close() })
	defer stopWatching()
	limited := logs.LimitConnections(in, l)
	if tlsConfig != nil {
		limited = tls.NewListener(limited, tlsConfig)
	}
	err = server.Serve(limited)
	// Let the requests that are being stored finish, so that their hosts do not send the same events again.
	handler.requests.Stop(ctx, server)
	if ctx.Err() != nil {
		return nil
	}
	return fmt.Errorf("serve Windows hosts: %w", err)
}

// collector serves Windows Event Forwarding. It handles at most one message from each host at a time.
type collector struct {
	intake       logs.Intake
	channels     []string
	acceptor     *kerberos.Acceptor // nil if hosts have certificates
	messageSlots chan struct{}
	requests     logs.Requests
	activeHosts  sync.Map // for each host that holds or waits for a message slot, a channel that is closed afterwards
}

func (c *collector) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	host := c.authenticate(w, r)
	if host == nil {
		return
	}
	endTurn, ok := c.waitForTurn(r.Context(), host.name)
	if !ok {
		http.Error(w, "the collector is busy or stopping", http.StatusServiceUnavailable)
		return
	}
	defer endTurn()
	sender := c.intake.Sender(host.name, remoteAddr(r))
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, bodyMax))
	if err == nil && len(body) == 0 { // Windows first authenticates with an empty request
		return
	}
	var e envelope
	if err == nil {
		e, err = host.readMessage(body)
	}
	if err != nil {
		sender.Malformed(faultKind(err, "envelope"), []byte(err.Error()), time.Now())
		http.Error(w, "that is no message of WS-Management", http.StatusBadRequest)
		return
	}
	response, err := c.handleMessage(r, host, sender, e)
	switch {
	case err != nil:
		http.Error(w, "the events cannot be stored now", http.StatusServiceUnavailable)
	case response == "":
		w.WriteHeader(http.StatusNoContent)
	default:
		host.writeMessage(w, response)
	}
}

// waitForTurn waits until the host has no other message in progress and a slot is free. A second message must not be
// refused: Windows enumerates subscriptions on one connection while it delivers events on another.
func (c *collector) waitForTurn(ctx context.Context, host string) (endTurn func(), ok bool) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	done := make(chan struct{})
	for {
		other, isBusy := c.activeHosts.LoadOrStore(host, done)
		if !isBusy {
			break
		}
		select {
		case <-other.(chan struct{}):
		case <-ctx.Done():
			return nil, false
		}
	}
	releaseHost := func() {
		c.activeHosts.Delete(host)
		close(done)
	}
	select {
	case c.messageSlots <- struct{}{}:
		return func() {
			<-c.messageSlots
			releaseHost()
		}, true
	case <-ctx.Done():
		releaseHost()
		return nil, false
	}
}

// handleMessage handles one WS-Management message and returns the response, or "" if the message needs none.
func (c *collector) handleMessage(r *http.Request, host *peer, sender *logs.Sender, e envelope) (string, error) {
	switch e.Action {
	case actionEnumerate: // the host asks which events it should send
		// The bookmark tells the host where to resume sending. storeEvents has saved it as the host's read position.
		bookmark, err := c.intake.Position(host.name)
		// host.issuer is the CA of the host's certificate, or nil with Kerberos.
		body := enumerateResponse(r.Host, host.issuer, c.channels, string(bookmark))
		return reply(e, actionEnumerate+"Response", body), err
	case actionEvents:
		ack := reply(e, actionAck, "")
		// requests.Store delays a shutdown until the events are written.
		return ack, c.requests.Store(func() error { return c.storeEvents(r.Context(), host.name, sender, e) })
	case actionHeartbeat:
		// A heartbeat has no events. Record only the time of the contact.
		sender.RecordLookup(time.Now())
	case actionDroppedEvents: // the host reports that it has lost events
		sender.CountDropped(1)
	default: // the WS-Management actions End and SubscriptionEnd need no response
		return "", nil
	}
	return reply(e, actionAck, ""), nil
}

// storeEvents writes the events and the bookmark of a message. If the event store is overloaded, it refuses the message
// before writing anything. Once it has begun to write, it waits instead of refusing. Otherwise the host would resend
// the whole message and duplicate the events already written.
func (c *collector) storeEvents(ctx context.Context, host string, sender *logs.Sender, e envelope) error {
	// An empty commit with the policy logs.Refuse fails if the event store is overloaded, and writes nothing.
	if err := cmp.Or(ctx.Err(), c.intake.Open(logs.Refuse).Commit(ctx)); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*requestTimeout)
	defer cancel()
	out := c.intake.Open(logs.Wait)
	for _, text := range e.Events {
		if err := storeEvent(out, host, sender, strings.TrimSpace(text)); err != nil {
			return err
		}
	}
	if err := out.Commit(ctx); err != nil {
		return err
	}
	if e.Bookmark.XML == "" || len(e.Bookmark.XML) > bookmarkMax {
		return nil
	}
	// Save the bookmark as the host's read position.
	return c.intake.Keep(host, []byte(e.Bookmark.XML))
}

// tagOtherComputer marks an event that names another computer than the authenticated host that sent it.
const tagOtherComputer = "wef-other-computer"

// storeEvent writes one event. An event of another computer is counted and tagged, but kept, because the host will not
// send it again. It may come from an intermediate collector, or from a host that was renamed.
func storeEvent(out logs.Out, host string, sender *logs.Sender, text string) error {
	if isFromHost(text, host) {
		return out.Line(sender, []byte(text))
	}
	sender.Malformed("computer", []byte(text), time.Now())
	return out.Event(sender, func(e *event.Event) error {
		e.Str(event.EventOriginal, text)
		e.Str(event.Tags, tagOtherComputer)
		return nil
	})
}
