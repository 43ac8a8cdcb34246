package datasec

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/analyze/vuln"
	"fengsui/federation/topology"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/scanpermit"
	"fengsui/node/infra/background"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore/docstoretest"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

// site is a running catalogue, and what it has told others.
type site struct {
	*Catalog
	told     sync.Mutex
	tap      engine.Detector
	alerts   []*alert.Alert
	findings []vuln.Finding
}

func (s *site) locked(f func()) {
	s.told.Lock()
	defer s.told.Unlock()
	f()
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func same(t *testing.T, got, want string) {
	t.Helper()
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func until(t *testing.T, what string, done func() bool) {
	t.Helper()
	for end := time.After(2 * time.Minute); !done(); {
		select {
		case <-time.After(10 * time.Millisecond):
		case <-end:
			t.Fatal("waited in vain for " + what)
		}
	}
}

func start(t *testing.T, code identity.Site, changes ...func(*Config)) *site {
	s := new(site)
	cfg := Config{
		Docs:         docstoretest.New(t),
		Observations: lwwstoretest.New(t, code),
		Tree:         new(topology.Lineage),
		Mounts:       []string{t.TempDir()},
		Jobs:         &background.Runner{},
		Logger:       slog.New(slog.NewTextHandler(t.Output(), nil)),
		SetDetector:  func(d engine.Detector) { s.locked(func() { s.tap = d }) },
		Raise:        func(a *alert.Alert) { s.locked(func() { s.alerts = append(s.alerts, a) }) },
		SubmitFindings: func(_ context.Context, v vuln.Survey) error {
			s.locked(func() { s.findings = append(s.findings, v.Findings...) })
			return nil
		},
	}
	for _, change := range changes {
		change(&cfg)
	}
	var err error
	s.Catalog, err = New(cfg)
	check(t, err)
	var running sync.WaitGroup
	running.Go(func() { _ = s.Run(t.Context()) })
	t.Cleanup(running.Wait)
	return s
}

func (s *site) authorise(t *testing.T) {
	_, err := s.permits.Save(t.Context(), scanpermit.Permit{
		Reference: "12 号",
		GrantedBy: "何俊杰",
		Targets:   []string{"127.0.0.1"},
		Purposes:  []string{scanpermit.Data},
		Until:     time.Now().Add(day),
	})
	check(t, err)
}

func (s *site) posture(t *testing.T) Posture {
	p, err := s.Posture("", triage.Listing{})
	check(t, err)
	return p
}

// await waits for the end of the round over the only source.
func (s *site) await(t *testing.T, state string) (sum Summary) {
	t.Helper()
	until(t, "the end of a round", func() bool {
		sum = s.posture(t).Sources[0]
		return sum.State != Waiting && sum.State != Scanning
	})
	if sum.State != state {
		t.Fatalf("%+v, want %s", sum, state)
	}
	return sum
}

func (s *site) again(t *testing.T, source string) {
	t.Helper()
	check(t, s.StartScan(t.Context(), source))
	s.await(t, Scanned)
}

// listed prints the assets with a text in their names, a line each.
func (s *site) listed(t *testing.T, text string) string {
	list, err := s.Assets(Filter{Text: text, Limit: 100})
	check(t, err)
	var lines []string
	for _, a := range list.Assets {
		lines = append(lines,
			strings.TrimSpace(fmt.Sprint(a.Name, " ", a.Grade, " ", a.Classes, " ", a.UnreadableReason)))
	}
	slices.Sort(lines)
	return strings.Join(lines, "\n")
}

// raised returns the types and levels of the alerts since it was last asked.
func (s *site) raised() string {
	var list []string
	s.locked(func() {
		for _, a := range s.alerts {
			list = append(list, a.Rule+" "+a.Level().String())
		}
		s.alerts = nil
	})
	slices.Sort(list)
	return strings.Join(slices.Compact(list), ", ")
}

func TestBadSourcesAreRefusedAndPasswordsStay(t *testing.T) {
	s := start(t, "440106")
	good := Source{Kind: "mysql", Address: "10.0.0.1", User: "reader", Password: "tide-Lantern-48"}
	good.ID = "社保库"
	check(t, s.Save(t.Context(), good))
	list, err := s.Sources()
	check(t, err)
	same(t, list[0].Address+list[0].Password, "10.0.0.1:3306")
	for want, spoil := range map[string]func(*Source){
		"password again": func(s *Source) { s.Address = "10.6.6.6" },
		"not an address": func(s *Source) { s.Address = "10.0.0.1,10.6.6.6:3306" },
		"already":        func(s *Source) { s.Version = 0 },
		"everything":     func(s *Source) { s.Exclude = []string{"*.*"} },
		"too broad":      func(s *Source) { s.Kind, s.Address = API, "0.0.0.0/0" },
		"mounted below":  func(bad *Source) { bad.Kind, bad.Address = Folder, s.cfg.Mounts[0]+"/../etc" },
		"letters":        func(s *Source) { s.ID = "a/b" },
	} {
		bad := list[0]
		spoil(&bad)
		if err := s.Save(t.Context(), bad); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", want, err)
		}
	}
	check(t, s.Save(t.Context(), list[0]))
	kept, err := s.sources.Get(good.ID)
	check(t, err)
	same(t, kept.Password, good.Password)
}
