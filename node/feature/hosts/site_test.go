package hosts

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/vuln"
	"fengsui/cascade/blob"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/agent"
	"fengsui/node/feature/agent/agenttest"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/infra/background"
	"fengsui/node/siem/blocking/orders/orderstest"
	"fengsui/node/storage/docstore/docstoretest"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

// site is a fleet whose hosts come through pipes, in a bubble of time.
type site struct {
	*Service
	t    *testing.T
	key  *gmcrypto.PrivateKey
	root *identity.Certificate
	stop func()
	cut  atomic.Bool
	pins string // the file of the packages that the hosts' owners accept

	hasOldNodes atomic.Bool

	seen    sync.Mutex
	alerts  []string
	samples []string
	surveys map[string]vuln.Survey
}

func (s *site) SiteKey() *gmcrypto.PrivateKey      { return s.key }
func (s *site) SiteChain() []*identity.Certificate { return []*identity.Certificate{s.root} }
func (s *site) Root() *identity.Certificate        { return s.root }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (s *site) ok(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) locked(f func()) {
	s.seen.Lock()
	defer s.seen.Unlock()
	f()
}

func play(t *testing.T, story func(*testing.T, *site)) {
	synctest.Test(t, func(t *testing.T) {
		s := &site{t: t, key: must(gmcrypto.GenerateKey()), surveys: map[string]vuln.Survey{}}
		s.root = must(identity.NewRoot(s.key, "440106", "", time.Now().Add(-day), 3650*day))
		cards, quiet, leads := docstoretest.New(t), slog.New(slog.DiscardHandler), func() bool { return true }
		s.Service = must(Open(Config{
			Site:         "440106",
			Docs:         cards,
			Observations: lwwstoretest.New(t, "440106"),
			Orders:       orderstest.New(t, "440106", nil, nil),
			LiftHold:     func(context.Context, string) error { return nil },
			OnIsolated:   func() {},
			HasOldNodes:  s.hasOldNodes.Load,
			Authority:    s,
			Jobs:         &background.Runner{},
			Logger:       quiet,
			Nodes:        func() []string { return []string{"192.0.2.1:7400"} },
			Blobs: must(blob.NewStore(blob.Config{
				Site:    "440106",
				Dir:     t.TempDir(),
				Sealer:  cards.Sealer,
				Leads:   leads,
				Sources: func() []blob.Source { return nil },
				Logger:  quiet,
			})),
			Raise:  func(a *alert.Alert) { s.locked(func() { s.alerts = append(s.alerts, a.Rule+" "+a.Entity) }) },
			Sample: func(_ string, v *protocol.Sample) { s.locked(func() { s.samples = append(s.samples, v.Path) }) },
			AddSurvey: func(_ context.Context, v vuln.Survey) error {
				s.locked(func() { s.surveys[v.Scope] = v })
				return nil
			},
		}))
		s.stop = s.start(s.Run)
		story(t, s)
	})
}

func (s *site) start(run func(context.Context) error) (stop func()) {
	ctx, cancel := context.WithCancel(s.t.Context())
	ended := make(chan error, 1)
	go func() { ended <- run(ctx) }()
	stop = sync.OnceFunc(func() {
		cancel()
		s.ok(<-ended)
		synctest.Wait()
	})
	s.t.Cleanup(stop)
	return stop
}

func pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

// alarmed checks the alerts since the last call.
func (s *site) alarmed(want ...string) {
	s.t.Helper()
	var got []string
	s.locked(func() { got, s.alerts = s.alerts, nil })
	if slices.Sort(got); !slices.Equal(got, want) {
		s.t.Errorf("alerts %q, want %q", got, want)
	}
}

func (s *site) is(host, state string) *Host {
	s.t.Helper()
	h := must(s.Host(host))
	if h.State != state {
		s.t.Fatalf("%s is %s, want %s; its agent: %+v", host, h.State, state, h.Agent)
	}
	return h
}

func (s *site) dial(_ context.Context, _ agent.Home, key *gmcrypto.PrivateKey, _ string) (net.Conn, error) {
	return s.dialFrom("198.51.100.7", key)
}

func (s *site) dialFrom(address string, key *gmcrypto.PrivateKey) (net.Conn, error) {
	if s.cut.Load() {
		return nil, errors.New("no line")
	}
	near, far := net.Pipe()
	go func() {
		defer far.Close()
		_ = s.Serve(s.t.Context(), far, Client{
			Key:               key.Public().Fingerprint(),
			From:              netip.MustParseAddr(address),
			MarkAuthenticated: func() {},
		})
	}()
	return near, nil
}

func (s *site) token() protocol.Token {
	return must(protocol.ParseToken(must(s.Invite(s.t.Context(), "", 1, time.Hour)).Token))
}

// wall stands in for the kernel, which package enforce tries.
type wall struct{ until atomic.Int64 }

func (w *wall) Isolate(_ []netip.AddrPort, _ []netip.Prefix, lasts time.Duration) error {
	w.until.Store(time.Now().Add(lasts).UnixNano())
	return nil
}
func (w *wall) Isolated() bool { return time.Now().UnixNano() < w.until.Load() }
func (w *wall) Release() error { w.until.Store(0); return nil }

func (w *wall) Remaining() time.Duration { return max(0, time.Until(time.Unix(0, w.until.Load()))) }

// computer is the real agent on a system of its own, which has portal 1.0.
type computer struct {
	agent.Options
	stop func()
}

func (s *site) machine(name string, allow ...string) *computer {
	m := &computer{Options: agent.Options{
		Data:           s.t.TempDir(),
		RootDir:        agenttest.System(s.t, "portal", "1.0"),
		Libraries:      s.t.TempDir(),
		Allow:          allow,
		Watch:          []string{"/usr/sbin"},
		ActivitySource: "off",
		ScanInterval:   10 * day,
		Dial:           s.dial,
		Firewall:       &wall{},
		Logger:         s.cfg.Logger,
	}, stop: func() {}}
	if slices.Contains(allow, protocol.DoPatch) {
		m.Patches.Pins = s.pin("")
	}
	s.ok(agent.Enrol(s.t.Context(), s.dial, m.Data, name, s.token()))
	s.restart(m)
	return m
}

// pin adds a line to the pins of all hosts, and returns their file.
func (s *site) pin(line string) string {
	if s.pins == "" {
		s.pins = filepath.Join(s.t.TempDir(), "pins")
	}
	s.ok(os.WriteFile(s.pins, []byte(read(s.pins)+line+"\n"), 0o600))
	return s.pins
}

func (s *site) restart(m *computer) {
	m.stop()
	terms := m.Options
	m.stop = s.start(func(ctx context.Context) error { return agent.RunEnrolled(ctx, terms) })
	pass(5 * time.Second)
}

// puppet is a host that says what the test wants.
type puppet struct {
	site *site
	name string
	key  *gmcrypto.PrivateKey
	from string
}

func (s *site) puppet(name string) puppet {
	p := puppet{s, name, must(gmcrypto.GenerateKey()), "198.51.100.7"}
	_, err := p.visit(protocol.Hello{Host: name, Invitation: s.token().Secret}, nil)
	s.ok(err)
	return p
}

func (p puppet) visit(hello protocol.Hello, report any) (a protocol.Answer, err error) {
	conn := must(p.site.dialFrom(p.from, p.key))
	defer synctest.Wait()
	defer conn.Close()
	var w protocol.Welcome
	if err = errors.Join(protocol.Write(conn, hello), protocol.Read(conn, protocol.HelloMax, &w)); w.Refusal != "" {
		return a, refusal(w.Refusal)
	}
	if err == nil && report != nil {
		err = errors.Join(protocol.Write(conn, report), protocol.Read(conn, protocol.FrameMax, &a))
	}
	return a, err
}

func (p puppet) say(r protocol.Report) protocol.Answer {
	r.Digest, r.Condition.Allows = protocol.Digest(r.Findings), []string{protocol.DoPatch}
	return must(p.visit(protocol.Hello{Host: p.name}, r))
}
