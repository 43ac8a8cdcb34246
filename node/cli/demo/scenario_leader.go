package demo

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// killLeader kills the leader node of the province in the middle of a burst of alerts. The demo has three tiers of
// sites: the county raises the alerts, and they travel through the city to the province. killLeader then checks that
// the ledgers, the sites' replicated databases, all hold the same alerts. Finally it checks that the restarted node
// catches up.
func (s *scenario) killLeader(ctx context.Context) error {
	// The arguments are the step's name, a one-character symbol, and the headings in English and Chinese.
	s.out.beginStep("leader", "折", "The province's leader is killed in the middle of a burst", "折将：省级主节点被杀，不丢不重")
	// A pass is one replay of the capture file. Use enough passes to raise minBurstAlerts alerts.
	passes := min(maxBurstPasses, minBurstAlerts/max(1, s.alertsPerPass)+1)
	countBefore, _ := s.watcher.count(tierProvince)
	began := time.Now()
	burstResult := make(chan error, 1)
	// Replay in the background. Speed 0 means as fast as possible. Every return below waits for the replay to end, by
	// receiving from burstResult.
	go func() { _, err := s.replay(ctx, passes, 0); burstResult <- err }()
	// Let a quarter of the burst arrive before killing the leader.
	err := s.watcher.wait(ctx, tierProvince, countBefore+max(1, passes*s.alertsPerPass/4))
	if err != nil {
		return errors.Join(fmt.Errorf("wait for the burst to reach the province: %w", err), <-burstResult)
	}
	leader, err := s.leaderOf(ctx, province, nil)
	if err != nil {
		return errors.Join(err, <-burstResult)
	}
	countAtKill, _ := s.watcher.count(tierProvince)
	if err := leader.Kill(); err != nil {
		return errors.Join(err, <-burstResult)
	}
	killed := time.Now()
	newLeader, err := s.leaderOf(ctx, province, leader)
	if err != nil {
		return errors.Join(err, <-burstResult)
	}
	electionTime := time.Since(killed)
	s.out.row(leader.ID(),
		s.out.sprintf("killed (-9) with %d of the burst's alerts at the province", countAtKill-countBefore), "")
	s.out.row(newLeader.ID(), "leads after", formatDuration(electionTime))
	if err := s.watcher.wait(ctx, tierProvince, countAtKill+1); err != nil {
		return errors.Join(fmt.Errorf("wait for records after the election: %w", err), <-burstResult)
	}
	if err := <-burstResult; err != nil {
		return err
	}
	ledgers, err := s.awaitEqualLedgers(ctx)
	if err != nil {
		return err
	}
	burstTime := time.Since(began)
	burstAlerts := ledgers.province - countBefore
	s.out.row(s.out.sprintf("%d alerts", burstAlerts),
		s.out.sprintf("raised and carried up two tiers through it: %.0f a second",
			float64(burstAlerts)/burstTime.Seconds()),
		formatDuration(burstTime))
	s.printLedgersEqual(ledgers)
	// A smaller burst is acceptable only if the number of passes was capped.
	if burstAlerts < minBurstAlerts && passes < maxBurstPasses {
		return fmt.Errorf("the burst was %d alerts, want %d", burstAlerts, minBurstAlerts)
	}
	restarted := time.Now()
	if err := leader.Start(ctx); err != nil {
		return err
	}
	err = poll(ctx, func() (bool, error) {
		ids, err := s.countyAlertIDs(ctx, leader)
		return len(ids) == ledgers.province, err
	})
	if err != nil {
		return fmt.Errorf("wait until %s has caught up: %w", leader.ID(), err)
	}
	catchUpTime := time.Since(restarted)
	s.out.row(leader.ID(), "started again, and holds everything after", formatDuration(catchUpTime))
	s.out.endStep(map[string]any{
		"killed":      leader.ID(),
		"leads":       newLeader.ID(),
		"election_ms": ms(electionTime),
		"burst":       burstAlerts,
		"burst_ms":    ms(burstTime),
		"rejoin_ms":   ms(catchUpTime),
		"county":      ledgers.county,
		"city":        ledgers.city,
		"province":    ledgers.province,
	})
	return nil
}

// leaderOf waits until a node of the site other than exclude is the leader, and returns it.
func (s *scenario) leaderOf(ctx context.Context, site string, exclude *Node) (*Node, error) {
	var found *Node
	err := poll(ctx, func() (bool, error) {
		for _, n := range s.lab.Site(site) {
			if n == exclude {
				continue
			}
			st, err := n.Client().Status(ctx)
			if err != nil {
				return false, err
			}
			if st.Cluster.IsLeader {
				found = n
				return true, nil
			}
		}
		return false, nil
	})
	if err != nil {
		return nil, fmt.Errorf("find the leader of %s: %w", site, err)
	}
	return found, nil
}

// checkReconciliation checks that the ledgers are equal, and that the counts of every stream add up. At the county and
// at the city, each record that was produced must be either delivered to the parent or pending. It waits until no
// record is pending.
func (s *scenario) checkReconciliation(ctx context.Context) error {
	s.out.beginStep("account", "账", "The books are closed", "对账：产生 = 已上报 + 待上报")
	ledgers, err := s.awaitEqualLedgers(ctx)
	if err != nil {
		return err
	}
	var streams []map[string]any
	for _, site := range []string{county, city} {
		var siteStreams []map[string]any
		err := poll(ctx, func() (bool, error) {
			// Balance returns the counts of each stream, which is the sequence of records of one class from one site.
			b, err := s.lab.RunningNode(site).Client().Balance(ctx)
			if err != nil {
				return false, err
			}
			// Discard the results of the previous poll.
			siteStreams = nil
			s.reconciledAlerts = 0
			for _, stream := range b.Streams {
				if stream.Produced != stream.Delivered+stream.Pending {
					return false, fmt.Errorf(
						"the counts of %s do not add up: %s %s produced %d, delivered %d, pending %d", site,
						stream.Origin,
						stream.Class, stream.Produced, stream.Delivered, stream.Pending)
				}
				if stream.Pending > 0 {
					return false, nil
				}
				if stream.Origin == county {
					siteStreams = append(siteStreams, map[string]any{
						"site":      site,
						"origin":    stream.Origin,
						"class":     stream.Class,
						"produced":  stream.Produced,
						"delivered": stream.Delivered,
						"pending":   stream.Pending,
					})
					// Alerts have two record classes: "alarm" for urgent ones, and "alert" for the rest.
					if stream.Class == "alert" || stream.Class == "alarm" { // other classes are not counted
						s.reconciledAlerts += stream.Produced
					}
				}
			}
			return len(siteStreams) > 0, nil
		})
		if err != nil {
			return fmt.Errorf("reconcile the counts of %s: %w", site, err)
		}
		streams = append(streams, siteStreams...)
		s.out.row(siteLabel(site),
			s.out.sprintf("produced %d = delivered %d + pending 0", s.reconciledAlerts, s.reconciledAlerts),
			"balanced")
	}
	s.printLedgersEqual(ledgers)
	s.summary.Detected = ledgers.county
	s.summary.City = ledgers.city
	s.summary.Province = ledgers.province
	s.summary.Lost = ledgers.lost
	s.summary.Duplicated = ledgers.duplicated
	s.out.endStep(map[string]any{"lanes": streams})
	return nil
}
