package threatintel

import (
	"crypto/md5"
	"encoding/binary"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"testing"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/analyze/intel/claim"
	"fengsui/capture/file"
	"fengsui/capture/packet"
	"fengsui/capture/packettest"
	"fengsui/capture/pipeline"
	captured "fengsui/capture/source"
	"fengsui/cascade/issue"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/node/infra/background"
	"fengsui/node/storage/docstore/docstoretest"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

// site is a library that does not run: tests do its chores themselves.
type site struct {
	*Service
	t      testing.TB
	engine *engine.Engine
	alerts []*alert.Alert
}

func newSite(t testing.TB) *site {
	s, cards := &site{t: t, engine: engine.New(nil)}, docstoretest.New(t)
	documents := fsmtest.OpenTable(t, fsm.Spec{Name: "issue", Kinds: issue.Kinds(), Table: issue.NewTable()})
	s.Service = must(Open(Config{
		Site:         "440000",
		Node:         "n1",
		Dir:          t.TempDir(),
		Docs:         cards,
		Observations: lwwstoretest.New(t, "440000"),
		Logger:       slog.New(slog.DiscardHandler),
		Documents:    issue.Store{Ledger: documents.Handle, Sealer: cards.Sealer},
		Jobs:         &background.Runner{},
		Raise:        s.raise,
		SetDetector:  func(d engine.Detector) { s.engine.Swap(&engine.Ruleset{Detectors: []engine.Detector{d}}) },
		OwnHosts:     func() []string { return []string{"192.0.2.80"} },
	}))
	return s
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func (s *site) raise(a *alert.Alert) { s.alerts = append(s.alerts, a) }

func (s *site) decide(act, value string, p claim.Profile) string {
	return must(s.Decide(s.t.Context(), Decision{Act: act, Claim: claim.Claim{Value: value, Profile: p}}))
}

func (s *site) take(source, content string, replace bool) Update {
	return must(s.Import(s.t.Context(), Import{Source: source, Content: []byte(content), Replace: replace}))
}

// is checks the state of a value; "" for one that the intelligence store does not have.
func (s *site) is(value, want string) {
	s.t.Helper()
	if got := append(s.Lookup(value), Entry{})[0]; got.State != want {
		s.t.Errorf("%s is %+v, want %q", value, got, want)
	}
}

// request plays one through decoders and detectors, and returns the alerts. It is answered with the file "evil".
func (s *site) request(server, host, uri string) []*alert.Alert {
	c := packettest.NewCapture()
	c.TCP(netip.MustParseAddrPort("10.0.0.1:40000"), netip.MustParseAddrPort(server)).Handshake().
		Send(packet.ToServer, []byte("GET "+uri+" HTTP/1.1\r\nHost: "+host+"\r\n\r\n")).
		Send(packet.ToClient, []byte("HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nevil")).Close()
	path := filepath.Join(s.t.TempDir(), "a.pcap")
	check(os.WriteFile(path, c.Pcap(binary.LittleEndian, false), 0o600))
	s.alerts = nil
	files := &file.Config{Digests: []file.Digest{{Name: "md5", New: md5.New}}}
	p := pipeline.New(pipeline.Config{Files: files}, []pipeline.Inspector{s.engine.NewWorker(s.raise)},
		s.engine.NewEvaluator(s.raise))
	check(p.Run(s.t.Context(), captured.PcapFile(path, captured.FileOptions{})))
	p.Close()
	return s.alerts
}
