package demo

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"fengsui/analyze/sigma"
	"fengsui/node/api"
	"fengsui/node/soc/report"
	"fengsui/node/soc/report/reportmod"
	"fengsui/node/soc/stats"
)

// yearsSite is a site of one node, with the test's own record of what has happened there.
type yearsSite struct {
	*Node
	parent         *yearsSite
	scannersPerDay int
	recoveryKey    string
	officer        linkedAccount
	isDown         bool

	alerts         []expectedAlert // those that the generator has caused here
	platformAlerts []expectedAlert // those that this site and the sites below have raised about themselves
	platformRules  map[string]int  // their number, by rule
	incidents      []time.Time
	cleanedHosts   []cleanedHost
	reports        []report.View

	lossCounters map[string]float64 // as last read from the running process
	losses       map[string]float64 // over all processes
	warningDays  map[string]int     // by health check
	footprints   []footprint        // one for each month
}

// contains reports whether other is this site or one below it.
func (s *yearsSite) contains(other *yearsSite) bool {
	return other != nil && (other == s || s.contains(other.parent))
}

// startSites builds the tree. The busy county blocks with nftables. The small one blocks on a device, and has a disk of
// its own.
func (y *yearsTest) startSites() {
	y.province = y.reserveSite(province, nil)
	y.city = y.reserveSite(city, y.province)
	y.busy = y.reserveSite(county, y.city)
	y.small = y.reserveSite(siblingCounty, y.city)
	// A working day stands for a week with 5,000 or 500 scanners a day.
	y.busy.scannersPerDay = 7 * 5000 / loadDivisor
	y.small.scannersPerDay = 7 * 500 / loadDivisor

	y.must(os.Mkdir(y.small.Data, 0o700))
	y.mountDisk(y.small, 0, emptyDiskBytes)
	y.t.Cleanup(func() { y.must(syscall.Unmount(y.small.Data, syscall.MNT_DETACH)) })
	for _, s := range y.sites {
		y.initSite(s)
		y.must(y.start(s))
		y.setUpOffice(s)
	}
	y.addDevice(y.small)
	y.mustRun(y.small, "input", "add", "syslog", "name=udp", "protocol=udp", "listen=127.0.0.1:0")
	for _, s := range []*yearsSite{y.busy, y.small} {
		y.mustRun(s, "directory", "set", "units", "name=民政局", "networks=10.200.0.0/16")
		y.mustRun(s, "input", "add", "syslog", "name=tcp", "protocol=tcp", "listen=127.0.0.1:0")
	}
	ctx, cancel := context.WithTimeout(y.ctx, *yearsPatience)
	defer cancel()
	scanRule := sigma.Bundle([]sigma.File{{Name: "scan.yml", Text: []byte(scanRuleText)}})
	y.must(errorOnly(y.issue(ctx, kindSigma, scanRule, nil /* all sites */, "applied")))
	y.must(errorOnly(y.issue(ctx, kindRules, []byte(trojanRuleText), nil /* all sites */, "applied")))
	y.giveOrder(y.province, y.province, 1100*oneDay)
}

func (y *yearsTest) reserveSite(code string, parent *yearsSite) *yearsSite {
	nodes, err := y.lab.ReserveNodes(code, "n1")
	y.must(err)
	s := &yearsSite{Node: nodes[0], parent: parent, losses: map[string]float64{}, warningDays: map[string]int{}}
	s.platformRules = map[string]int{}
	y.sites = append(y.sites, s)
	return s
}

func (y *yearsTest) initSite(s *yearsSite) {
	args := []string{
		"node", "init", "--json", "--builtin=false", "--site", s.Site, "--name", siteName(s.Site), "--node", s.Name, "--listen", s.Addr,
	}
	if s.parent != nil {
		invitation := s.Data + ".invitation"
		y.must(os.WriteFile(invitation, y.mustRun(s.parent, "site", "invite", s.Site, "--name", siteName(s.Site), "--approve"), 0o600))
		args = append(args, "--invite", invitation)
	}
	settings := []string{
		"console.listen=127.0.0.1:0", "console.plain=true", "capture.home_net=[10.0.0.0/8]",
		"backup.every=720h", "backup.dir=" + s.Data + "-backups",
		smallReserve, fmt.Sprintf("limits.raft_log=%dMiB", maxRaftLogBytes/mebibyte), fmt.Sprint("limits.alert_groups=", 240_000/loadDivisor),
	}
	if s == y.busy {
		settings = append(settings, enforcementSettings(s.Node)...)
	}
	for _, setting := range settings {
		args = append(args, "--set", setting)
	}
	var result struct {
		RecoveryKey string `json:"recovery_key"`
	}
	y.must(json.Unmarshal(y.mustRun(s, args...), &result))
	s.recoveryKey = result.RecoveryKey
}

func (y *yearsTest) setUpOffice(s *yearsSite) {
	created, err := s.Client().AddUser(y.ctx, adminAccount())
	y.must(err)
	s.officer.number = created.User.Number
	y.must(y.setUpStaff(y.ctx, s.Node))
	y.must(setUpBlocking(y.ctx, s.Node))
	for _, every := range []string{stats.Month, stats.Year} {
		y.must(reportmod.SetSchedule.Do(y.ctx, s.Client(), api.BodyOf(report.ScheduleRequest{Every: every, Time: "00:05"})))
	}
}

// deviceScript keeps a file for each blocked address. It ends no block by itself.
const deviceScript = `#!/bin/sh
entry="$0.blocked/$2"
case $1 in
block) : >"$entry" ;;
unblock) rm -f "$entry" ;;
*) if [ -e "$entry" ]; then echo yes; else echo no; fi ;;
esac
`

func (y *yearsTest) devicePath() string { return filepath.Join(y.lab.Dir, "firewall") }

func (y *yearsTest) addDevice(s *yearsSite) {
	y.must(os.Mkdir(y.devicePath()+".blocked", 0o700))
	y.must(os.WriteFile(y.devicePath(), []byte(deviceScript), 0o700))
	y.mustRun(s, "response", "set", "border", "--profile", "script", "--at", y.devicePath())
	y.mustRun(s, "enforce", "method", "device", "border", "--yes")
}

func (y *yearsTest) run(s *yearsSite, args ...string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(y.ctx, *yearsPatience)
	defer cancel()
	return y.lab.runBinary(ctx, "" /* stdin */, append(args, "--data", s.Data)...)
}

func (y *yearsTest) mustRun(s *yearsSite, args ...string) []byte {
	y.t.Helper()
	out, err := y.run(s, args...)
	y.must(err)
	return out
}

// launch starts a node, and waits longer for it than [Node.Start] does.
func (y *yearsTest) launch(s *yearsSite) error {
	process, err := s.launch()
	if err != nil {
		return err
	}
	select {
	case <-process.ready:
		s.isDown = false
		s.lossCounters = map[string]float64{}
		return nil
	case <-process.exited:
		return s.failure(exitError(process.err))
	case <-time.After(*yearsPatience):
		return errors.Join(s.failure(errors.New("is not ready")), s.Kill())
	}
}

// start starts a node, and waits until it has a leader and its parent.
func (y *yearsTest) start(s *yearsSite) error {
	err := y.launch(s)
	if err == nil {
		y.awaitLink(s)
	}
	return err
}

func (y *yearsTest) stop(s *yearsSite, crash bool) {
	s.isDown = true
	if !crash {
		process, err := s.signal(syscall.SIGTERM, true /* expectExit */)
		y.must(err)
		select {
		case <-process.exited:
			err = process.err
		case <-time.After(*yearsPatience):
			err = s.failure(errors.New("still runs"))
		}
		y.assert("a node stops cleanly", s, err)
	}
	y.must(s.Kill())
	// The kernel has dated the spool by the real clock, so the node would take it for years old.
	segments, err := filepath.Glob(filepath.Join(s.Data, "spool*", "*.seg"))
	y.must(err)
	for _, segment := range segments {
		y.must(os.Chtimes(segment, time.Time{}, time.Now()))
	}
}

func (y *yearsTest) restart(s *yearsSite, crash bool) {
	y.stop(s, crash)
	y.must(y.start(s))
}

// awaitLink waits until a site takes changes and, if its parent runs, is connected to it.
func (y *yearsTest) awaitLink(s *yearsSite) {
	y.await("a site has its leader and its link", s, func() error {
		status, err := s.Client().Status(y.ctx)
		switch {
		case err != nil:
			return err
		case status.State != "running" || status.Cluster.Leader == "" || status.ClockProblem != "":
			return fmt.Errorf("got state %s, leader %q and clock %q", status.State, status.Cluster.Leader, status.ClockProblem)
		case s.parent != nil && !s.parent.isDown && !status.Parent.Connected:
			return fmt.Errorf("got %+v, want a connection", status.Parent)
		}
		return nil
	})
}

// awaitDelivery waits until all alerts have reached the province, unless the city is down.
func (y *yearsTest) awaitDelivery() {
	if y.city.isDown {
		return
	}
	for _, s := range []*yearsSite{y.small, y.busy, y.city} {
		y.await("alerts are delivered", s, func() error {
			balance, err := s.Client().Balance(y.ctx)
			for _, stream := range balance.Streams {
				if stream.Pending > 0 && (stream.Class == "alert" || stream.Class == "alarm") {
					return fmt.Errorf("got %+v, want nothing pending", stream)
				}
			}
			return err
		})
	}
}
