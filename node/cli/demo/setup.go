package demo

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"fengsui/node/api"
	"fengsui/node/cli/demo/day"
	"fengsui/node/config"
	"fengsui/node/infra/sampledata"
	"fengsui/node/siem/blocking"
	"fengsui/node/siem/blocking/blockingmod"
	"fengsui/node/siem/collector/collectormod"
	"fengsui/node/site/sitehealth"
)

const (
	// routineLogInterval is far below the pause after which a node reports that a sender of logs has gone silent.
	routineLogInterval = time.Minute
	// healthReportDelay is how long a solved problem may stay in the health reports, because sites limit their rate.
	healthReportDelay = 40 * time.Second
)

// firstNodes returns the first node of each site, which serves its console and receives its logs.
func (l *Lab) firstNodes() (nodes []*Node) {
	for _, n := range l.Nodes {
		if n == l.Site(n.Site)[0] {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// setUpSites sets up the running sites, and then adds the cities that the options ask for.
func (s *scenario) setUpSites(ctx context.Context) error {
	if err := s.narrowBlockList(ctx); err != nil {
		return err
	}
	if err := forEachNode(ctx, s.lab.firstNodes(), s.setUpSite); err != nil {
		return err
	}
	for _, code := range cities()[:max(1, s.opts.Cities)] {
		if len(s.lab.Site(code)) > 0 {
			continue
		}
		if err := s.addCity(ctx, code); err != nil {
			return err
		}
	}
	return nil
}

func (s *scenario) addCity(ctx context.Context, code string) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	if err := s.lab.addSite(ctx, code); err != nil {
		return err
	}
	return s.setUpSite(ctx, s.lab.Site(code)[0])
}

// setUpSite configures data collection and staff at n's site as an operator would, so that the site reports no gaps in
// its monitoring.
func (s *scenario) setUpSite(ctx context.Context, n *Node) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	err := errors.Join(s.widenHomeNetwork(ctx, n), setUpCollection(ctx, n), setUpBlocking(ctx, n), addAdmin(ctx, n), s.setUpStaff(ctx, n))
	if err != nil {
		return fmt.Errorf("set up the demo's site %s: %w", siteLabel(n.Site), err)
	}
	return nil
}

// widenHomeNetwork gives a site the network of the whole province, so that the main county's capture can be replayed
// there. That county keeps the range by which its portal is known as the attacker of another.
func (s *scenario) widenHomeNetwork(ctx context.Context, n *Node) error {
	if n.Site == county && s.campaign.ID != "" {
		return nil
	}
	home := collectormod.HomeNetworksRequest{Networks: []string{"10.0.0.0/8"}}
	return collectormod.SetHomeNetworks.Do(ctx, n.Client(), api.BodyOf(home))
}

func addAdmin(ctx context.Context, n *Node) error {
	if n.Site == province {
		return nil // openConsole creates the province's administrator
	}
	return errorOnly(n.Client().AddUser(ctx, adminAccount()))
}

// setUpBlocking chooses not to block at a site that has no private network namespace for it. The demo must leave the
// firewall of this machine alone.
func setUpBlocking(ctx context.Context, n *Node) error {
	setting, err := blockingmod.GetBlocking.Call(ctx, n.Client(), api.NoInput{})
	if err != nil || setting.Method != blocking.Unset {
		return err
	}
	return blockingmod.SetBlocking.Do(ctx, n.Client(), api.BodyOf(blocking.Choice{Method: blocking.None}))
}

// setUpCollection completes the steps of the setup checklist that concern traffic and logs.
func setUpCollection(ctx context.Context, n *Node) error {
	c := n.Client()
	// county is the site code of the demo's main county. That site got its inputs and built-in detection earlier in the
	// demo, for the simulated intrusion.
	if n.Site != county {
		if err := errors.Join(enableBuiltin(ctx, n), addSyslogInput(ctx, n)); err != nil {
			return err
		}
	}
	// Only the province needs this setting, because the sites below it are already configured to keep evidence.
	if n.Site == province {
		keep := collectormod.KeepEvidenceRequest{Keep: true}
		if err := collectormod.KeepEvidence.Do(ctx, c, api.BodyOf(keep)); err != nil {
			return err
		}
	}
	// Skip the checklist step that chooses a capture interface. The demo replays its traffic. It has no mirror port,
	// and must not read the interfaces of this machine.
	skip := collectormod.SkipRequest{Skipped: true}
	skipStep := func(step string) error {
		return errorOnly(api.Call[api.Setup](ctx, c, http.MethodPut, collectormod.RouteSetup+"/"+step, nil, skip))
	}
	if n.Site == province { // the demo downloads nothing
		return errors.Join(skipStep("interface"), skipStep("community_rules"))
	}
	return skipStep("interface")
}

// deviceAlertLine lets the demo's sites list a security device. Its level is too low to enter the list of alerts.
const deviceAlertLine = "CEF:0|Demo|WAF|1|1001|Crawler blocked|2|src=198.51.100.7 dst=10.0.8.11 act=blocked\n"

// addSyslogInput adds an input on loopback, and sends it its first lines.
func addSyslogInput(ctx context.Context, n *Node) error {
	input := api.CollectRequest{
		Settings: config.Values{"type": "syslog", "name": "hosts", "listen": "127.0.0.1:0", "protocol": "tcp"},
	}
	if err := collectormod.InputEndpoints.Add.Do(ctx, n.Client(), api.BodyOf(input)); err != nil {
		return err
	}
	return n.sendSyslog(ctx, append(day.RoutineLog(time.Now()), deviceAlertLine...))
}

// awaitHealthReports waits until the province no longer shows the problems that the sites had before they were set up.
// It gives up without an error after healthReportDelay, because a problem that lasts longer is real and should be seen.
func (s *scenario) awaitHealthReports(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, healthReportDelay)
	defer cancel()
	_ = poll(ctx, func() (bool, error) {
		tree, err := s.lab.Site(province)[0].Client().Topology(ctx)
		return !lacksSetup(tree), err
	})
}

// lacksSetup reports whether site, or any site below it, has a problem that its setup should have solved. Problems of
// the level SiteDegraded are ignored, because the machine causes them, as with a filling disk. The exception is
// BlockLists, which means that a node has refused a block list; narrowBlockList solves that.
func lacksSetup(site api.TopologySite) bool {
	isOfSetup := func(p api.SiteProblem) bool { return p.Level != api.SiteDegraded || p.ID == sitehealth.BlockLists }
	return slices.ContainsFunc(site.Health.Problems, isOfSetup) || slices.ContainsFunc(site.Children, lacksSetup)
}

// narrowBlockList issues the block list again with the demo's main county as its only target. That withdraws it from
// the other counties, which have refused it because their nodes lack the privileges to enforce it.
func (s *scenario) narrowBlockList(ctx context.Context) error {
	// Shrink confirms that the new version is meant to apply to fewer sites.
	request := api.PolicyRequest{Kind: kindBlock, Name: policyName, Targets: []string{county}, Shrink: true}
	// s.blocked holds the entries that the main county's kernel enforces. If there are none, that county has refused
	// the list too, so issue a version without entries.
	if len(s.blocked) > 0 {
		request.Body = sampledata.BlockList()
	} else {
		request.Empty = true
	}
	if _, err := s.lab.RunningNode(province).Client().IssuePolicy(ctx, request); err != nil {
		return fmt.Errorf("take the block list back from the counties that refuse it: %w", err)
	}
	return nil
}

// sendRoutineLogs sends every site a log line, so that a site without simulated attacks does not go silent.
func (s *scenario) sendRoutineLogs(ctx context.Context, now time.Time) error {
	for _, n := range s.lab.firstNodes() {
		if err := n.sendSyslog(ctx, day.RoutineLog(now)); err != nil && !isTransient(err) {
			return err
		}
	}
	return nil
}
