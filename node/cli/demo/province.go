package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/feature/remotemgmt"
	"fengsui/node/feature/remotemgmt/remotemgmtmod"
	"fengsui/node/infra/i18n"
	"fengsui/node/infra/sampledata"
)

const (
	queryDeadline = 5 * time.Second
	idleDuration  = 10 * time.Second // the time of five heartbeats
	// a smaller reserve of free disk, because the default reserves of 144 sites would take 18 GB of one disk
	smallReserve = "limits.free_disk=16MiB"
	killOneIn    = 12 // the demo kills one county in this many: ten of 122
)

// provinceScenario is the scenario for --shape. It runs as many sites as a real province has, each as a process with
// its own ledger, the store for the site's alerts and state. Unless the option Stores is set, only the province
// has an event store.
//
// The scenario's lab holds these processes. The reconciler counts the alerts that the sites raise, and checks that they
// reach the ledgers of the sites above.
type provinceScenario struct {
	*scenario
	began        time.Time
	provinceNode *Node
	counties     []*Node
	reconciler   *reconciler
	peakMemory   uint64 // highest total memory of all processes, sampled between steps
}

func (s *scenario) provinceSteps() []step {
	p := &provinceScenario{scenario: s, began: time.Now(), reconciler: &reconciler{lab: s.lab}}
	// There are far more processes than CPUs, so spinning threads in one process would only slow the others.
	s.lab.environ = append(s.lab.environ, "GOMAXPROCS=1")
	steps := []step{
		{"start", p.startSites},
		{"idle", p.measureIdle},
		{"policy", p.issuePolicies},
		{"alerts", p.attack},
		{"dark", p.killCounties},
		{"account", p.compareLedgers},
	}
	// Wrap each step to give it a timeout and to sample the memory in use.
	for i, st := range steps {
		steps[i].run = func(ctx context.Context) error {
			extraTimePerCounty := 3 * time.Second
			if s.opts.Stores {
				extraTimePerCounty *= 3
			}
			ctx, cancel := context.WithTimeout(ctx, stepTimeout+time.Duration(s.opts.Shape.Counties)*extraTimePerCounty)
			defer cancel()
			// proportional is the PSS: resident memory, with shared pages counted once across all processes.
			p.peakMemory = max(p.peakMemory, measureUsage(s.lab.Nodes...).proportional)
			return st.run(ctx)
		}
	}
	return steps
}

// forEachNode calls do for every node. It runs twice as many calls at once as there are CPUs, because the calls mostly
// wait.
func forEachNode(ctx context.Context, nodes []*Node, do func(context.Context, *Node) error) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(2 * runtime.GOMAXPROCS(0))
	for _, n := range nodes {
		g.Go(func() error {
			if ctx.Err() != nil {
				return context.Cause(ctx)
			}
			return do(ctx, n)
		})
	}
	return g.Wait()
}

func (p *provinceScenario) startSites(ctx context.Context) error {
	l, shape := p.lab, p.opts.Shape
	// beginStep takes the step's name, a Chinese character as its symbol, and its headings in English and Chinese.
	p.out.beginStep("start",
		"起", fmt.Sprintf("%d sites start, and earn their place in the tree", 1+shape.Cities+shape.Counties),
		"建站：邀请、登记、审批、入网")
	// Start one tier after another: the province, the cities and the counties.
	tierNames := []string{"province", "cities", "counties"}
	tierCodes := [][]string{{province}, cities()[:shape.Cities], counties(shape.Cities)[:shape.Counties]}
	for i, codes := range tierCodes {
		firstOfTier := len(l.Nodes)
		for _, code := range codes {
			// Give the site one node, named n1. This appends the node to l.Nodes, but does not start it.
			if _, err := l.ReserveNodes(code, "n1"); err != nil {
				return err
			}
		}
		p.provinceNode = l.Nodes[0]
		// The counties are the last tier, so after the loop p.counties holds their nodes.
		p.counties = l.Nodes[firstOfTier:]
		err := forEachNode(ctx, l.Nodes[firstOfTier:], func(ctx context.Context, n *Node) error {
			if n == p.provinceNode {
				return l.startFirstNode(ctx, n, nil /* parent */)
			}
			return p.startSite(ctx, n, tierNames[i] == "counties")
		})
		if err != nil {
			return err
		}
		p.out.row(tierNames[i], p.out.sprintf("%d running", len(codes)),
			formatDuration(time.Since(p.began)))
	}
	if err := p.awaitOnlineSites(ctx, len(l.Nodes)-1); err != nil {
		return err
	}
	language := cmp.Or(p.out.lang.Language, i18n.English)
	tree, err := l.runBinary(ctx, "" /* stdin */, "topology", "show",
		"--data", p.provinceNode.Data, "--lang", string(language))
	if err != nil {
		return err
	}
	if !p.opts.JSON {
		p.out.write("\n" + indent + strings.ReplaceAll(strings.TrimSpace(string(tree)), "\n", "\n"+indent))
	}
	p.out.endStep(map[string]any{"sites": len(l.Nodes), "dir": l.Dir})
	return nil
}

// startSite enrols and starts a site below the province. A county then lets the sites above change its settings.
func (p *provinceScenario) startSite(ctx context.Context, n *Node, isCounty bool) error {
	settings := append(enforcementSettings(n), smallReserve)
	if !p.opts.Stores || p.hasCounties(n.Site) {
		settings = append(settings, "store.off=true")
	}
	if err := p.lab.enrol(ctx, n, p.lab.RunningNode(parentOf(n.Site)), settings...); err != nil {
		return err
	}
	if err := n.Start(ctx); err != nil || !isCounty {
		return err
	}
	_, err := remotemgmtmod.SetRemoteAccess.Call(ctx, n.Client(), api.BodyOf(remotemgmtmod.RemoteAccess{Access: remotemgmt.AccessChange}))
	return err
}

// hasCounties reports whether counties report to a site. A city without any, such as Dongguan, collects logs itself.
func (p *provinceScenario) hasCounties(site string) bool {
	codes := counties(p.opts.Shape.Cities)[:p.opts.Shape.Counties]
	return slices.ContainsFunc(codes, func(code string) bool { return parentOf(code) == site })
}

// awaitOnlineSites waits until the province's topology shows want sites online.
func (p *provinceScenario) awaitOnlineSites(ctx context.Context, want int) error {
	seen := 0
	err := poll(ctx, func() (bool, error) {
		tree, err := p.provinceNode.Client().Topology(ctx)
		seen = countOnline(tree)
		return seen == want, err
	})
	if err != nil {
		return fmt.Errorf("wait until the province sees %d sites online, not %d: %w", want, seen, err)
	}
	return nil
}

func countOnline(site api.TopologySite) (n int) {
	for _, child := range site.Children {
		if child.Link == "online" {
			n += 1 + countOnline(child)
		}
	}
	return n
}

// measureIdle measures the CPU and memory use of an idle province node and county node.
func (p *provinceScenario) measureIdle(ctx context.Context) error {
	p.out.beginStep("idle", "静", "Nothing happens; what does that cost?", "空闲：处理器与内存")
	nodes := []*Node{p.provinceNode, p.counties[0]}
	before := []resourceUsage{measureUsage(nodes[0]), measureUsage(nodes[1])}
	if !task.Sleep(ctx, idleDuration) {
		return context.Cause(ctx)
	}
	fields := map[string]any{}
	for i, name := range []string{"province", "county"} {
		now := measureUsage(nodes[i])
		// Compute the use of one core in whole hundredths of a percent, and convert that to percent.
		cpuPercent := float64(10_000*(now.cpu-before[i].cpu)/idleDuration) / 100
		p.out.row(siteLabel(nodes[i].Site), p.out.sprintf("%d MB resident, and of a core", now.resident>>20),
			fmt.Sprintf("%.1f %%", cpuPercent))
		fields[name+"_cpu_percent"] = cpuPercent
		fields[name+"_resident_mb"] = now.resident >> 20
		fields[name+"_private_mb"] = now.private >> 20
	}
	p.out.endStep(fields)
	return nil
}

// issuePolicies issues rules to every site, and then a block list.
func (p *provinceScenario) issuePolicies(ctx context.Context) error {
	p.out.beginStep("policy", "令", "The province issues rules and a block list to all", "政令下达：签发、中继、生效")
	rules, err := p.issue(ctx, kindRules, p.rules, nil /* all sites */, "applied")
	if err != nil {
		return err
	}
	p.out.row(rules.label(), p.out.sprintf("applied by the last of %d sites after", len(rules.states)),
		formatDuration(rules.maxDelay))
	block, err := p.issue(ctx, kindBlock, sampledata.BlockList(), nil /* all sites */, "" /* any final state */)
	if err != nil {
		return err
	}
	enforced := 0
	for _, n := range p.counties {
		// blockedEntries fails unless the node's kernel is enforcing a block list.
		if _, err := p.blockedEntries(ctx, n.ID()); err == nil {
			enforced++
		}
	}
	p.out.row(block.label(),
		p.out.sprintf("in the kernels of %d of %d counties; the last had dealt with it after",
			enforced, len(p.counties)),
		formatDuration(block.maxDelay))
	p.out.endStep(map[string]any{
		"ruleset_ms":         ms(rules.maxDelay),
		"blocklist_ms":       ms(block.maxDelay),
		"counties_enforcing": enforced,
	})
	return nil
}

// attack replays the sample capture of attacks at every county, waits until the alerts have reached the province, and
// then queries the whole tree.
func (p *provinceScenario) attack(ctx context.Context) error {
	p.out.beginStep("alerts", "烽", "Every county is attacked", "烽火传警：县区发现，省市即知")
	if err := forEachNode(ctx, p.counties, p.detect); err != nil {
		return err
	}
	totals, err := p.reconciler.reconcile(ctx)
	if err != nil {
		return err
	}
	p.out.row(p.out.sprintf("%d alerts", totals.Detected), "found in the traffic, and all at the province after",
		formatDuration(time.Since(p.out.stepStart)))
	queryTime, err := p.querySubtree(ctx, len(p.lab.Nodes))
	if err != nil {
		return err
	}
	p.out.endStep(map[string]any{"alerts": totals.Detected, "query_ms": ms(queryTime)})
	return nil
}

// detect replays the capture at n, which makes it raise alerts.
func (p *provinceScenario) detect(ctx context.Context, n *Node) error {
	return p.reconciler.replay(ctx, n, p.pcap)
}

// querySubtree queries the whole tree, checks that exactly wantAnswers sites answer, and returns the query's duration.
func (p *provinceScenario) querySubtree(ctx context.Context, wantAnswers int) (time.Duration, error) {
	r, err := p.provinceNode.Client().Query(ctx, api.QueryRequest{
		Expr:     "*",
		Scope:    "subtree",
		Deadline: queryDeadline,
		Limit:    10,
	})
	if err != nil {
		return 0, fmt.Errorf("query the subtree: %w", err)
	}
	silent := slices.DeleteFunc(slices.Clone(r.Sites), func(a api.SiteAnswer) bool { return a.Status == "answered" })
	listsAllSites := len(r.Sites) == len(p.lab.Nodes)
	answers := len(r.Sites) - len(silent)
	if !listsAllSites || answers != wantAnswers {
		return 0, fmt.Errorf(
			"query the subtree: %d of %d sites live, and the answer names %d, of which %d were silent: %v", wantAnswers,
			len(p.lab.Nodes), len(r.Sites), len(silent), silent[:min(len(silent), 12)])
	}
	p.out.row("query the subtree",
		p.out.sprintf("%d sites answered, %d are named as silent; the deadline was %v", wantAnswers, len(silent),
			queryDeadline),
		formatDuration(r.Elapsed))
	return r.Elapsed, nil
}

// killCounties kills some counties right after they have detected more alerts. It queries the tree before the province
// has noticed the failures, waits until they show as offline, and restarts them. The step is named "dark".
func (p *provinceScenario) killCounties(ctx context.Context) error {
	dead := p.counties[:max(1, len(p.counties)/killOneIn)]
	p.out.beginStep("dark",
		"断", fmt.Sprintf("%d of %d counties killed; the others answer", len(dead), len(p.counties)), "失联：谁没有回答，一目了然")
	err := forEachNode(ctx, dead, func(ctx context.Context, n *Node) error {
		return errors.Join(p.detect(ctx, n), n.Kill())
	})
	if err != nil {
		return err
	}
	killed := time.Now()
	living := len(p.lab.Nodes) - len(dead)
	queryTime, err := p.querySubtree(ctx, living)
	if err != nil {
		return err
	}
	// The count of online sites excludes the province itself.
	if err := p.awaitOnlineSites(ctx, living-1); err != nil {
		return err
	}
	offlineAfter := time.Since(killed)
	p.out.row(siteLabel(province), "shows them offline after", formatDuration(offlineAfter))
	if err := forEachNode(ctx, dead, func(ctx context.Context, n *Node) error { return n.Start(ctx) }); err != nil {
		return err
	}
	p.out.endStep(map[string]any{
		"dead":            len(dead),
		"answered":        living,
		"query_ms":        ms(queryTime),
		"deadline_ms":     ms(queryDeadline),
		"offline_seen_ms": ms(offlineAfter),
	})
	return nil
}

// compareLedgers compares every county's ledger with its city's and the province's, record by record. The step is named
// "account".
func (p *provinceScenario) compareLedgers(ctx context.Context) error {
	p.out.beginStep("account", "账", "They are back, and the books are closed", "对账：产生 = 已上报")
	totals, err := p.reconciler.reconcile(ctx)
	if err != nil {
		return err
	}
	p.out.row(p.out.sprintf("%d sites", len(p.lab.Nodes)),
		p.out.sprintf("held %d MB of memory together at most, and all this took", p.peakMemory>>20),
		formatDuration(time.Since(p.began)))
	p.out.endStep(map[string]any{
		"sites":     len(p.lab.Nodes),
		"memory_mb": p.peakMemory >> 20,
		"total_ms":  ms(time.Since(p.began)),
	})
	// totals is passed twice, as the text summary and as the JSON summary.
	p.out.printSummary(totals, totals)
	return nil
}
