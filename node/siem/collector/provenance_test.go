package collector

import (
	"context"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/relay"
	"fengsui/capture/event"
	"fengsui/capture/logs/syslog"
	"fengsui/capture/logs/tail"
	"fengsui/capture/normalize"
	"fengsui/federation/task"
)

func TestAlertNamesItsSender(t *testing.T) {
	c := New(Config{Logger: slog.New(slog.DiscardHandler), Inputs: []Input{
		{Name: "devices", Kind: "syslog", Run: syslog.New()},
		{Name: "files", Kind: "file", Run: tail.New()},
		{Name: "agents", Kind: kindAgent},
	}})
	c.inputByName("devices").Sender("logstash", netip.MustParseAddr("10.0.0.9"))
	relays := relay.NewTable()
	relays.Replace(map[netip.Prefix]relay.Kind{
		netip.MustParsePrefix("10.0.0.9/32"): relay.LogRelay,
		netip.MustParsePrefix("10.0.0.8/32"): relay.Scanner,
	})
	for _, test := range []struct{ input, sender, want string }{
		{"devices", "10.0.0.66", "10.0.0.66 devices "},
		{"devices", "10.0.0.8", "10.0.0.8 devices "},
		{"devices", "10.0.0.9", "10.0.0.9 devices relay"},
		{"devices", "logstash", "logstash devices relay"},
		{"devices", overflowSender, "(others) devices "},
		{"files", "/var/log/secure", "/var/log/secure files fetched"},
		{"agents", "10.0.0.9", "web1 agents "}, // an agent cannot pose as a relay by the name of its file
		{"removed", "10.0.0.66", "10.0.0.66 removed "},
	} {
		var e event.Event
		e.Reset("sudo", time.Now())
		e.Str(event.Collector, test.input)
		e.Str(event.Sender, test.sender)
		e.Str(event.HostName, "web1")
		a := &alert.Alert{Metadata: map[string][]string{alert.LabelSenderTrust: {alert.TrustRelay}}}
		c.LabelSender(a, &e, relays)
		label := func(key string) string { return strings.Join(a.Metadata[key], ",") }
		got := label(alert.LabelSender) + " " + label(alert.LabelInput) + " " + label(alert.LabelSenderTrust)
		if got != test.want {
			t.Errorf("%s on %s: got %q, want %q", test.sender, test.input, got, test.want)
		}
	}
}

func TestAlertFromCapturedTrafficHasNoSender(t *testing.T) {
	c := New(Config{Logger: slog.New(slog.DiscardHandler), Inputs: []Input{{Name: "zeek", Kind: "file", Run: tail.New()}}})
	for source, want := range map[string]string{"eth0": "", "replay r1": "", "zeek": "zeek"} {
		var e event.Event
		e.Reset(event.KindFlow, time.Now())
		e.Str(event.Collector, source)
		var a alert.Alert
		c.LabelSender(&a, &e, relay.NewTable())
		if got := strings.Join(a.Metadata[alert.LabelSender], ","); got != want {
			t.Errorf("a flow from %s has the sender %q, want %q", source, got, want)
		}
	}
}

func TestInputTakesLogsOnlyFromAllowedNetworks(t *testing.T) {
	packs, err := normalize.CompileOverBuiltin(nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, protocol := range []string{syslog.UDP, syslog.TCP} {
		t.Run(protocol, func(t *testing.T) {
			c := New(Config{
				Packs: normalize.NewPacks(packs), Journal: &memory{}, Retention: day, Logger: slog.New(slog.DiscardHandler),
				Inputs: []Input{{
					Name: "in", Kind: "syslog", Run: &syslog.Config{Listen: "127.0.0.1:0", Protocol: protocol},
					Allow: []netip.Prefix{netip.MustParsePrefix("127.0.0.2/32")},
				}},
			})
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			var running sync.WaitGroup
			defer running.Wait()
			defer cancel()
			running.Go(func() { _ = c.Run(ctx) })
			waitFor := func(what string, isDone func(Status) bool) Status {
				for !isDone(c.Status()[0]) {
					if !task.Sleep(ctx, time.Millisecond) {
						t.Fatalf("got %+v, want %s", c.Status()[0], what)
					}
				}
				return c.Status()[0]
			}
			port := waitFor("a port", func(s Status) bool { return len(s.ListenAddrs) > 0 }).ListenAddrs[0]
			sendFrom(t, protocol, "127.0.0.3", port)
			sendFrom(t, protocol, "127.0.0.2", port)
			got := waitFor("a line and a refusal", func(s Status) bool {
				return s.Refused > 0 && len(s.Senders) > 0 && s.Senders[0].Lines > 0
			})
			if got.Refused != 1 || got.LastRefused.String() != "127.0.0.3" {
				t.Errorf("got %d refusals, the last of %s, want one of 127.0.0.3", got.Refused, got.LastRefused)
			}
			if len(got.Senders) != 1 || got.Senders[0].Name != "127.0.0.2" {
				t.Errorf("got the senders %+v, want only 127.0.0.2", got.Senders)
			}
		})
	}
}

func sendFrom(t *testing.T, protocol, from, to string) {
	t.Helper()
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}
	if protocol == syslog.UDP {
		dialer.LocalAddr = &net.UDPAddr{IP: net.ParseIP(from)}
	}
	conn, err := dialer.DialContext(t.Context(), protocol, to)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	_, _ = conn.Write([]byte("<13>hello\n")) // a refused connection may already be closed
}
