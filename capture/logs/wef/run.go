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
	"net/netip"
	"strings"
	"sync"
	"time"

	"golang.org/x/text/encoding/unicode"

	"fengsui/capture/logs"
)

const (
	bodyMax               = 2 * envelopeBytes
	bookmarkMax           = 16 << 10
	maxConcurrentMessages = 32 // messages in memory at once
	requestTimeout        = 30 * time.Second
)

// Run implements logs.Input.
func (c *Config) Run(ctx context.Context, in logs.Intake) error {
	tlsConfig, err := logs.ServerTLS(in, c.Clients)
	if err != nil {
		return err
	}
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", c.Listen)
	if err != nil {
		return fmt.Errorf("listen for Windows hosts: %w", err)
	}
	in.Listening(l.Addr())
	handler := &collector{intake: in, channels: c.Channels, messageSlots: make(chan struct{}, maxConcurrentMessages)}
	server := &http.Server{
		Handler:        handler,
		BaseContext:    func(net.Listener) context.Context { return ctx },
		ReadTimeout:    requestTimeout,
		WriteTimeout:   2 * requestTimeout,
		MaxHeaderBytes: 16 << 10,
		ErrorLog:       slog.NewLogLogger(in.Log().Handler(), slog.LevelDebug),
	}
	stopWatching := context.AfterFunc(ctx, func() { _ = l.Close() })
	defer stopWatching()
	err = server.Serve(tls.NewListener(logs.LimitConnections(in, l), tlsConfig))
	// Let the requests that are being stored finish, so that their hosts do not send the same events again.
	handler.requests.Stop(ctx, server)
	if ctx.Err() != nil {
		return nil
	}
	return fmt.Errorf("serve Windows hosts: %w", err)
}

// collector serves Windows Event Forwarding over HTTPS. It identifies each host by its client certificate, and handles
// one message of a host at a time.
type collector struct {
	intake       logs.Intake
	channels     []string
	messageSlots chan struct{}
	requests     logs.Requests
	activeHosts  sync.Map // hosts that hold or wait for one of the messageSlots
}

func (c *collector) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	leaf := r.TLS.VerifiedChains[0][0]
	host := leaf.Subject.CommonName
	if len(leaf.DNSNames) > 0 {
		host = leaf.DNSNames[0]
	}
	if _, busy := c.activeHosts.LoadOrStore(host, true); busy {
		http.Error(w, "one message at a time", http.StatusServiceUnavailable)
		return
	}
	defer c.activeHosts.Delete(host)
	select {
	case c.messageSlots <- struct{}{}:
		defer func() { <-c.messageSlots }()
	case <-r.Context().Done():
		http.Error(w, "the collector stops", http.StatusServiceUnavailable)
		return
	}
	host = strings.ToLower(host)
	remote, _ := netip.ParseAddrPort(r.RemoteAddr) // a TCP address always parses
	sender := c.intake.Sender(host, remote.Addr().Unmap())
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, bodyMax))
	if err == nil && len(body) == 0 { // Windows first probes authentication with an empty request
		return
	}
	var e envelope
	if err == nil {
		e, err = parse(body)
	}
	if err != nil {
		sender.Malformed("envelope", []byte(err.Error()), time.Now())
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
		// encoding to UTF-16 cannot fail
		encoded, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(response)
		w.Header().Set("Content-Type", "application/soap+xml;charset=UTF-16")
		_, _ = io.WriteString(w, encoded) // a host that gets no response resends
	}
}

// handleMessage handles one WS-Management message and returns the response, or "" if the message needs none.
func (c *collector) handleMessage(r *http.Request, host string, sender *logs.Sender, e envelope) (string, error) {
	switch e.Action {
	case actionEnumerate: // the host asks which events it should send
		chain := r.TLS.VerifiedChains[0]
		issuer := chain[min(1, len(chain)-1)] // the second certificate of the chain, or the only one
		// The bookmark tells the host where to resume sending. storeEvents has saved it as the host's read position.
		bookmark, err := c.intake.Position(host)
		body := enumerateResponse(r.Host, issuer, c.channels, string(bookmark))
		return reply(e, actionEnumerate+"Response", body), err
	case actionEvents:
		ack := reply(e, actionAck, "")
		// requests.Store delays a shutdown until the events are written.
		return ack, c.requests.Store(func() error { return c.storeEvents(r.Context(), host, sender, e) })
	case actionHeartbeat:
		// A heartbeat has no events. Record only the time of the contact.
		sender.RecordLookup(time.Now())
	case actionDroppedEvents: // the host reports that it has lost events
		sender.CountDropped(1)
	default: // End or SubscriptionEnd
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
		// Reject an event that names another computer than the authenticated host.
		if !isFromHost(text, host) {
			sender.Malformed("computer", []byte(text), time.Now())
		} else if err := out.Line(sender, []byte(strings.TrimSpace(text))); err != nil {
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
