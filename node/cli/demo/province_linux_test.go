package demo

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"fengsui/analyze/sigma"
	"fengsui/node/api"
	"fengsui/node/cli/demo/day"
	"fengsui/node/infra/sampledata"
	"fengsui/node/site/sitehealth"
	"fengsui/node/site/tree/treemod"
)

// testProvince is the province of `fengsui demo --shape … --stores`, which a test runs from its top site.
type testProvince struct {
	*provinceScenario
	t   *testing.T
	ctx context.Context
}

// TestProvinceIsRunFromAbove gives all counties a syslog input with one command, plants five faults, and expects one
// row for each in the list of actions. FENGSUI_SHAPE needs at least eight counties.
func TestProvinceIsRunFromAbove(t *testing.T) {
	s := built(t, "e2e NAME=province").scenario
	ctx, cancel := context.WithTimeout(t.Context(), 25*time.Minute)
	defer cancel()
	p := &testProvince{provinceScenario: &provinceScenario{scenario: s, began: time.Now()}, t: t, ctx: ctx}
	s.opts = Options{Stores: true, Bare: true, JSON: true}
	s.lab.environ = []string{"GOMAXPROCS=1"}
	p.must(s.opts.Shape.Set(os.Getenv("FENGSUI_SHAPE")))

	smallDisk := filepath.Join(s.lab.Dir, counties(s.opts.Shape.Cities)[0]+"-n1")
	p.must(os.Mkdir(smallDisk, 0o700))
	p.must(syscall.Mount("fengsui-test", smallDisk, "tmpfs", 0, "size=2g,mode=0700"))
	defer func() { p.must(syscall.Unmount(smallDisk, syscall.MNT_DETACH)) }()

	p.must(p.startSites(ctx))
	p.setUpSites()
	p.addSyslogInputs()
	p.awaitActions(map[string]string{}, time.Now())

	c := p.counties
	p.removeSyslogInput(c[4])
	p.must(fill(filepath.Join(smallDisk, "ballast"), 1<<20))
	planted := time.Now()
	p.must(errors.Join(c[1].Kill(), c[2].Kill(), c[3].Kill()))
	p.runAt(c[5], "input", "add", "syslog", "name=silent", "listen=127.0.0.2:0")
	p.runAt(c[6], "channel", "remove", "交换目录", "--yes")
	faults := map[string]string{
		"disk":            joinSites(c[0].Site),
		"offline":         joinSites(c[1].Site, c[2].Site, c[3].Site),
		"no_source":       joinSites(c[4].Site),
		"no_traffic":      joinSites(c[5].Site),
		"no_notification": joinSites(c[6].Site),
	}
	p.awaitActions(faults, time.Now())
	t.Logf("%d sites: five faults are five rows after %v", len(s.lab.Nodes), time.Since(planted).Round(time.Second))
	// The later effects of a fault must not become rows of their own.
	p.awaitActions(faults, planted.Add(time.Minute))
	t.Logf("\n%s", p.runAt(p.provinceNode, "topology", "actions"))
	t.Logf("all sites hold %d MB", measureUsage(s.lab.Nodes...).proportional>>20)
}

func (p *testProvince) must(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *testProvince) runAt(n *Node, args ...string) []byte {
	p.t.Helper()
	out, err := p.lab.command(append(args, "--data", n.Data)...).CombinedOutput()
	if err != nil {
		p.t.Fatalf("%v at %s: %v\n%s", args, n.Site, err, out)
	}
	return out
}

// setUpSites gives every site the rules, staff, backup and logs without which it would need action.
func (p *testProvince) setUpSites() {
	rules := sigma.Bundle([]sigma.File{{Name: "demo.yml", Text: sampledata.Sigma()}})
	_, err := p.issue(p.ctx, kindSigma, rules, nil /* all sites */, "applied")
	p.must(err)
	_, err = p.provinceNode.Client().AddUser(p.ctx, adminAccount())
	p.must(err)
	p.must(forEachNode(p.ctx, p.lab.Nodes, func(ctx context.Context, n *Node) error {
		_, err := p.lab.runBinary(ctx, "", "node", "backup", "--data", n.Data, "--to", n.Data+"-backup")
		return errors.Join(err, p.setUpStaff(ctx, n))
	}))
	for _, code := range cities()[:p.opts.Shape.Cities] {
		if !p.hasCounties(code) {
			p.must(addSyslogInput(p.ctx, p.lab.RunningNode(code)))
		}
	}
	p.t.Logf("the sites are set up after %v", time.Since(p.began).Round(time.Second))
}

const syslogSetting = "input syslog name=devices protocol=tcp listen=127.0.0.1:0"

// addSyslogInputs issues the input while one county allows no changes and one is down. Both get it afterwards.
func (p *testProvince) addSyslogInputs() {
	readOnly, down := p.counties[len(p.counties)-1], p.counties[len(p.counties)-2]
	p.runAt(readOnly, "uplink", "allow", "read")
	p.must(down.Kill())
	p.must(p.awaitOnlineSites(p.ctx, len(p.lab.Nodes)-2))

	began := time.Now()
	configure := p.lab.command("site", "configure", "syslog", syslogSetting,
		"--tier", "county", "--yes", "--json", "--data", p.provinceNode.Data)
	configure.Stderr = p.t.Output()
	out, err := configure.Output()
	if code := configure.ProcessState.ExitCode(); code != 1 {
		p.t.Fatalf("site configure: got exit code %d (%v), want 1", code, err)
	}
	var status api.PolicyStatus
	p.must(json.Unmarshal(out, &status))
	var failed []string
	for _, site := range status.Sites {
		if site.State != "applied" {
			failed = append(failed, site.Site)
			p.t.Logf("%s: %s: %s", site.Site, site.State, site.Reason)
		}
	}
	if want := joinSites(readOnly.Site, down.Site); joinSites(failed...) != want || len(status.Sites) != len(p.counties) {
		p.t.Fatalf("site configure names %v of %d counties, want %s of %d; the roll-out is %+v",
			failed, len(status.Sites), want, len(p.counties), status.Policy.Rollout)
	}
	p.t.Logf("one command added the input at %d of %d counties in %v", len(status.Sites)-len(failed), len(status.Sites),
		time.Since(began).Round(time.Second))

	p.runAt(readOnly, "uplink", "allow", "change")
	p.must(down.Start(p.ctx))
	p.must(forEachNode(p.ctx, p.counties, func(ctx context.Context, n *Node) error {
		if err := n.awaitPolicy(ctx, "syslog"); err != nil {
			return err
		}
		return n.sendSyslog(ctx, day.RoutineLog(time.Now()))
	}))
}

// removeSyslogInput takes a county's only input, by issuing the settings again for all the others.
func (p *testProvince) removeSyslogInput(county *Node) {
	args := []string{"site", "configure", "syslog", syslogSetting, "--shrink", "--yes"}
	for _, n := range p.counties {
		if n != county {
			args = append(args, "--site", n.Site)
		}
	}
	p.runAt(p.provinceNode, args...)
}

// awaitActions waits until the province lists exactly these causes, each with its sites, at or after notBefore.
func (p *testProvince) awaitActions(want map[string]string, notBefore time.Time) {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.ctx, stepTimeout)
	defer cancel()
	err := poll(ctx, func() (bool, error) {
		actions, err := treemod.ListActions.Call(ctx, p.provinceNode.Client(), treemod.ActionsInput{})
		got := map[string]string{}
		for _, action := range actions {
			var sites []string
			for _, site := range action.Sites {
				sites = append(sites, site.Site)
			}
			got[action.ID] = joinSites(sites...)
		}
		delete(got, sitehealth.Calendar) // it depends on today's date
		return maps.Equal(got, want) && !time.Now().Before(notBefore), err
	})
	if err != nil {
		p.must(fmt.Errorf("%w: got %s, want %v", err, p.runAt(p.provinceNode, "topology", "actions", "--json"), want))
	}
}

func joinSites(sites ...string) string { return strings.Join(slices.Sorted(slices.Values(sites)), " ") }
