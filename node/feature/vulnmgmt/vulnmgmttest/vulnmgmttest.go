// Package vulnmgmttest sets up vulnerability management for tests, without running a node. It provides one site with a
// directory of assets, an engine for cases (such as tickets to fix a vulnerability) and the stores for vulnerabilities.
package vulnmgmttest

import (
	"context"
	"fmt"
	"log/slog"
	"net/netip"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/analyze/vuln"
	"fengsui/cascade/acts"
	"fengsui/federation/fsm"
	"fengsui/federation/fsm/fsmtest"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/assets/lookup"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/infra/background"
	"fengsui/node/site/policy"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/cases/activeplan"
	"fengsui/node/soc/cases/archive"
	"fengsui/node/soc/directory/directorytest"
	"fengsui/node/soc/dispatch"
	"fengsui/node/storage/docstore/docstoretest"
	"fengsui/node/storage/lwwstore/lwwstoretest"
)

// These are the addresses of the site's assets. All belong to the unit (organisation) whose ID is "school".
const (
	Portal   = "10.1.0.1" // reachable from the Internet
	Database = "10.1.0.2" // important, and holds sensitive data
	Printer  = "10.1.9.3"
)

// Log4Shell is the body of a catalog policy, which is a document that lists known vulnerabilities. It warns of the
// Log4Shell vulnerability.
const Log4Shell = `{"title":"Log4Shell","rules":["9001"],"flaws":[{"id":"CVE-2021-44228","alias":"CNNVD-202112-799","title_zh":"Log4j 远程执行代码",
"severity":"critical","exploited":true,"affects":[{"product":"log4j","from":"2.0","before":"2.15.0"}]}]}`

// defaultPlans loads the built-in default response plan once. The case engine needs it.
var defaultPlans = sync.OnceValues(func() (*activeplan.Service, error) { return activeplan.Open("") })

// Must returns v, and panics if err is not nil.
func Must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// AssertPrints checks that the values, printed with spaces between them, equal want.
func AssertPrints(t testing.TB, want string, got ...any) {
	t.Helper()
	if text := strings.TrimSpace(fmt.Sprintln(got...)); text != want {
		t.Errorf("got  %s\nwant %s", text, want)
	}
}

// Config returns the configuration of vulnerability management for the leader node of a site.
func Config(t testing.TB, site identity.Site) vulnmgmt.Config {
	docs := docstoretest.New(t)
	log := slog.New(slog.DiscardHandler)
	dir := directorytest.Empty(docs, site)
	mask := strings.NewReplacer("13812345678", "138****5678").Replace
	Must(dir.Units.Import(t.Context(), directorytest.Rows("id,name", "school,教育局"), false /* dryRun */))
	Must(dir.Assets.Import(t.Context(), directorytest.Rows("ip,name,type,system,place,owner,unit,importance,data,tags",
		Portal+",门户,server,学籍,cloud,lin,教育局,,,internet", Database+",学籍库,server,学籍,cloud,lin,教育局,important,sensitive",
		Printer+",打印机,device,办公,office,lin,教育局"),
		false /* dryRun */))
	// The case engine stores acts, the actions that people take on cases. The "lasting" ledger table is the one whose
	// acts never expire.
	table := fsmtest.OpenTable(t, fsm.Spec{Name: "cases", Kinds: acts.LastingKinds(), Table: acts.NewLastingTable()})
	engine := cases.New(cases.Config{
		Log:         &acts.Log{Site: site, Ledger: table.Handle, Sealer: docs.Sealer, Logger: log, Lasting: true},
		Vault:       archive.New(filepath.Join(t.TempDir(), "cases.db"), noArchive{}, docs.Sealer),
		Plans:       Must(defaultPlans()),
		Directory:   &dispatch.Service{Directory: dir},
		Jobs:        &background.Runner{},
		WaitApplied: docs.WaitApplied,
		ClockOffset: func() time.Duration { return 0 },
		Mask:        mask,
		Tree:        func() (cases.Tree, error) { return cases.Tree{Sites: []identity.Site{site}}, nil },
	})
	t.Cleanup(func() { _ = engine.Vault.Close() })
	return vulnmgmt.Config{
		Context:       &lookup.Context{Site: site, Directories: dir.Views},
		Observations:  lwwstoretest.New(t, site),
		Docs:          docs,
		Cases:         engine,
		IsSiteAddress: netip.Addr.IsPrivate,
		ZoneOf:        func(a netip.Addr) string { return map[string]string{Portal: "dmz"}[a.String()] },
		Mask:          mask,
		Jobs:          &background.Runner{},
		Logger:        log,
	}
}

// noArchive is an archive journal that has no records.
type noArchive struct{ archive.Journal }

func (noArchive) Read(_ context.Context, from uint64, _ func(uint64, []byte) bool) (uint64, error) {
	return from, nil
}

// Run runs a service until the test ends.
func Run(t testing.TB, run func(context.Context) error) {
	var running sync.WaitGroup
	running.Go(func() { _ = run(t.Context()) })
	t.Cleanup(running.Wait)
}

// AdvanceTime advances the clock of a synctest bubble, and waits until its goroutines are idle.
func AdvanceTime(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

// InstallCatalogs puts one catalog policy into force for each of bodies. The policies are named "0", "1" and so on.
func InstallCatalogs(t testing.TB, svc *vulnmgmt.Service, bodies ...string) {
	t.Helper()
	var docs []policy.Document
	for i, body := range bodies {
		docs = append(docs, policy.Document{Key: policy.Key{Name: fmt.Sprint(i)}, Body: []byte(body)})
	}
	install, refused := svc.Build(docs)
	// No policy may be refused, so the map of errors must be empty.
	AssertPrints(t, "map[]", refused)
	Must(install(t.Context()))
}

// Scan returns a full scan of a host that finds high-severity vulnerabilities with the given IDs on port 443.
func Scan(tool, host string, ids ...string) vuln.Survey {
	s := vuln.Survey{Source: tool, Covered: []vuln.Host{{Address: host}}}
	for _, id := range ids {
		s.Findings = append(s.Findings, vuln.Finding{
			Host:     s.Covered[0],
			Port:     443,
			Title:    id,
			IDs:      []string{id},
			Severity: vuln.High,
		})
	}
	return s
}

// Log4j returns a full scan of a host that runs the given version of Log4j.
func Log4j(host, version string) vuln.Survey {
	s := Scan("agent", host)
	s.Products = []vuln.Product{{Host: s.Covered[0], Port: 8080, Name: "log4j", Version: version}}
	return s
}
