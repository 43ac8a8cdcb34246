package integration

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/federation/task"
	"fengsui/node"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/siem/eventsmod"
	"fengsui/node/soc/stats"
	"fengsui/node/soc/triage"
)

var (
	provincePercent    = flag.Int("province-percent", 10, "size of the province in BenchmarkAgedProvince")
	provinceDir        = flag.String("province-dir", "", "where BenchmarkAgedProvince keeps its province for further runs")
	provinceOnlyReport = flag.Bool("province-only-report", false, "BenchmarkAgedProvince measures only the report")
)

// agedProvince is a real node with an event store that holds half a year of its counties' work. The sites below do not
// run while it is measured, so it answers for all of them from its copies.
type agedProvince struct {
	*portal
	node        *Node
	size        provinceSize
	recoveryKey string
	scratchDir  string // for the backups and the restored node
}

// newAgedProvince starts the province in the world's directory, and adds what earlier runs have not.
func newAgedProvince(w *world, size provinceSize) *agedProvince {
	p := &agedProvince{portal: &portal{testNode: w.plan("440000", "n1"), t: w.t}, size: size, scratchDir: w.t.TempDir()}
	p.cfg.Console.Listen = "127.0.0.1:0"
	p.cfg.Console.Rate = 1e6
	keyFile := filepath.Join(w.dir, "recovery-key")
	key, err := os.ReadFile(keyFile)
	p.recoveryKey = string(key)
	if errors.Is(err, fs.ErrNotExist) {
		keepKey := func(key string) { p.recoveryKey = key }
		p.check(node.Init(w.t.Context(), p.cfg, node.InitOptions{Logger: w.log, Recovery: keepKey}))
		p.check(os.WriteFile(keyFile, []byte(p.recoveryKey), 0o600))
	}
	p.startNode()
	w.t.Cleanup(func() { p.check(p.node.Stop()) })
	p.fill()
	return p
}

// startNode returns when the node commits and its console answers.
func (p *agedProvince) startNode() {
	engine := []string{sure(os.Executable()), engineWord}
	p.node = sure(open(&p.cfg, node.Options{Version: "bench", Engine: engine, Logger: p.w.log}))
	p.node.Start()
	p.w.until("a leader", func() error { return checkIsLeader(p.node) })
	p.w.until("the event store", p.storeListens)
	p.opened()
}

func (p *agedProvince) fill() {
	defer debug.SetGCPercent(debug.SetGCPercent(400))
	counties := planCounties(p.size)
	p.timeStep("adding the alerts", func() { p.commitAlertHistory(counties) })
	p.timeStep("adding the hosts and incidents", func() {
		for _, c := range counties[:p.size.cities] {
			p.addCity(c.city, counties)
		}
	})
	p.timeStep("waiting for the event store", p.awaitEventStore)
}

func (p *agedProvince) awaitEventStore() {
	p.w.waitAtMost(2*time.Hour, "the alerts in the event store", func() error {
		if !moduleOf[*eventsmod.Module](p.node).Index.IsUpToDate(p.t.Context()) {
			task.Sleep(p.t.Context(), time.Second)
			return errors.New("it is behind the ledger")
		}
		return nil
	})
}

func (p *agedProvince) timeStep(name string, step func()) {
	began := time.Now()
	step()
	p.t.Logf("%-44s %9.1f s", name, time.Since(began).Seconds())
}

const alertListRequest = "/triage/groups?limit=200&fold=true&round_bars=true&no_wait=true"

// listProvinceRequests returns what the console's pages ask for when they are opened.
func listProvinceRequests() []string {
	return []string{
		// The frame and the home page.
		"/triage/waiting", "/me/inbox", "/modules", "/topology", "/health", "/sites", "/reports", "/policies", "/feeds",
		"/situation", "/risk/posture", "/coverage", "/weaknesses?limit=3", "/triage/systems",
		"/compromised/summary", "/compromised/attackers?limit=5", "/triage/groups?limit=1&round_bars=true",
		"/cases?kind=incident&state=open&limit=200", "/cases?kind=incident&state=closed&limit=4",
		// The lists.
		"/compromised/hosts", alertListRequest, "/cases?kind=incident", "/inventory",
		"/alerts?newest=true&limit=100",
	}
}

// listProvinceSearches returns searches of the last day, as the page of that name sends them.
func listProvinceSearches() map[string]api.QueryRequest {
	since := time.Now().Add(-24 * time.Hour)
	return map[string]api.QueryRequest{
		"own alerts":      {Expr: "*", Since: since},
		"one county":      {Expr: "*", Since: since, Scope: "440101"},
		"all counties":    {Expr: "*", Since: since, Scope: "subtree"},
		"one victim":      {Expr: "destination.ip:10.100.6.105", Since: since, Scope: "subtree"},
		"one attacker":    {Expr: "source.ip:198.18.7.7", Since: since, Scope: "subtree"},
		"top ten victims": {Expr: "*", Since: since, Scope: "subtree", Top: "destination.ip", Limit: 10},
	}
}

// timeCalls logs the median and the longest time of a call.
func (p *agedProvince) timeCalls(name string, rounds int, call func()) {
	took := make([]time.Duration, rounds)
	for i := range took {
		began := time.Now()
		call()
		took[i] = time.Since(began)
	}
	slices.Sort(took)
	p.t.Logf("  %-50.50s %7d ms, at most %d", name, took[rounds/2].Milliseconds(), took[rounds-1].Milliseconds())
}

// timeAlertList asks for the alert list of some days as the console does, until the node has loaded all its groups.
func (p *agedProvince) timeAlertList(days int) {
	path, query, _ := strings.Cut(alertListRequest, "?")
	query += "&from=" + time.Now().AddDate(0, 0, -days).UTC().Format(time.RFC3339)
	p.t.Logf("the alert list of %d days", days)
	p.timeLoadingPage(func() bool { return getAnswer[triage.Listing](p.testNode, path, query).Loading })
}

func (p *agedProvince) timeManagementView(period string) {
	p.t.Log("the management view of 30 days")
	p.timeLoadingPage(func() bool {
		return getAnswer[stats.Overview](p.testNode, "/statistics/overview", "no_wait=true&period="+period).Loading
	})
}

// timeLoadingPage times a page that answers before its alert groups are loaded, until they are and afterwards.
func (p *agedProvince) timeLoadingPage(request func() (isLoading bool)) {
	const pollInterval = 3 * time.Second
	isLoading := false
	call := func() { isLoading = request() }
	p.timeCalls("its first answers", 5, call)
	p.timeStep("  until its groups are loaded", func() {
		for isLoading && task.Sleep(p.t.Context(), pollInterval) {
			call()
		}
	})
	p.timeCalls("later answers", 5, call)
}

// timePages times each request of the console.
func (p *agedProvince) timePages(heading string, rounds int) {
	name := fmt.Sprint("duty", time.Now().UnixMilli())
	officer := p.enter(p.browser(), name, user.RoleDuty, user.RoleSystem)
	p.t.Log(heading)
	for _, request := range listProvinceRequests() {
		p.timeCalls(request, rounds, func() { p.call(officer, "GET", api.Prefix+request, nil, nil) })
	}
	for name, request := range listProvinceSearches() {
		p.timeCalls("search: "+name, rounds, func() { p.call(officer, "POST", api.RouteQuery, request, nil) })
	}
}

// awaitCounts waits until the home page has counted all of its 30 days.
func (p *agedProvince) awaitCounts() {
	p.w.waitAtMost(time.Hour, "the home page's counts", func() error {
		if getAnswer[api.Situation](p.testNode, "/situation", "").Counting {
			task.Sleep(p.t.Context(), time.Second)
			return errors.New("it is still counting")
		}
		return nil
	})
}

// timeLongPeriods drafts the report of 30 days, and asks for each page that reads many days of alerts.
func (p *agedProvince) timeLongPeriods() {
	period := p.timeReport().Period.Name
	halfYear := time.Now().Add(-historySpan).Format(time.DateOnly) + "_" + time.Now().Format(time.DateOnly)
	p.timeAlertList(7)
	for name, period := range map[string]string{"30 days": period, "half a year": halfYear} {
		p.timeCalls("the statistics of "+name, 5, func() { getAnswer[any](p.testNode, "/statistics", "period="+period) })
	}
	p.timeManagementView(period)
}

// backUpAndRestore restores a new backup into another directory, and leaves the province's own directory as it is.
func (p *agedProvince) backUpAndRestore() {
	request := api.BackupRequest{To: filepath.Join(p.scratchDir, "backups")}
	for _, name := range []string{"the first backup", "the next backup"} {
		task.Sleep(p.t.Context(), time.Second) // backups are named by the second
		p.timeStep(name, func() { sure(p.node.backups().Backup(p.t.Context(), request)) })
	}
	p.check(p.node.Stop())
	p.cfg.Node = "n2"
	p.cfg.Data = filepath.Join(p.scratchDir, "data")
	p.Client = api.NewClient(p.cfg.Socket())
	p.timeStep("a restore, until the console answers", func() {
		options := node.RestoreOptions{From: request.To, Key: p.recoveryKey, Logger: p.w.log, Progress: func(string) {}}
		sure(node.Restore(p.t.Context(), p.cfg, options))
		p.startNode()
	})
	var hosts, incidents int
	for _, c := range planCounties(p.size) {
		hosts += c.shareOf(p.size.hosts)
		incidents += c.shareOf(p.size.incidents)
	}
	p.w.until("all hosts and incidents at the restored node", func() error { return p.checkCounts("440000", hosts, incidents) })
}

// BenchmarkAgedProvince measures a province that holds half a year of 122 counties. Run it with make bench NAME=province.
func BenchmarkAgedProvince(b *testing.B) {
	w := newWorld(b)
	if *provinceDir != "" {
		w.dir = *provinceDir
		if err := os.MkdirAll(w.dir, 0o700); err != nil {
			b.Fatal(err)
		}
	}
	percent := *provincePercent
	p := newAgedProvince(w, provinceSize{
		cities:    21,
		counties:  122,
		alerts:    500_000 * percent,
		hosts:     2000 * percent,
		incidents: 200 * percent,
	})
	if *provinceOnlyReport {
		// A province that was kept has only just started, and has yet to check its daily totals.
		p.awaitCounts()
		p.timeReport()
		return
	}
	p.timeStep("a stop", func() { p.check(p.node.Stop()) })
	p.timeStep("a start, until the console answers", p.startNode)
	began := time.Now()
	p.timeAlertList(1)
	p.timePages("the first calls after it", 1)
	p.awaitCounts()
	b.Logf("the home page has counted 30 days after %.0f s", time.Since(began).Seconds())
	p.timePages("later calls", 5)
	p.timeLongPeriods()
	runtime.GC()
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	b.Logf("the live heap is %d MB", memory.HeapAlloc>>20)
	p.backUpAndRestore()
}
