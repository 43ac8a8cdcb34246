package hosts

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/node/storage/lwwstore"
)

const (
	siteStatsKey     = "figures"
	maxSilenceAlerts = 10 // per call of alertSilentHosts; the last alert also counts the remaining hosts
)

// Tally counts a site's hosts by state and by security score. Revoked hosts are left out. A host is silent if its agent
// has stopped reporting.
type Tally struct {
	Hosts    int `json:"hosts"`
	Silent   int `json:"silent"`
	Isolated int `json:"isolated"`

	Agentless int `json:"agentless,omitempty" doc:"Windows hosts, which are among hosts"`
	// RunningVulnerable counts the hosts that run a program with a known vulnerability.
	RunningVulnerable int `json:"in_use" doc:"with a weakness in a running program"`
	// Good, Fair and Poor count the hosts whose score is at least 85, from 60 to 84, and below 60.
	Good  int `json:"sound" doc:"with a score of 85 or more"`
	Fair  int `json:"fair"`
	Poor  int `json:"poor" doc:"below 60"`
	Score int `json:"score" doc:"half the mean of all, half the mean of the worst tenth"`
}

// SiteStats holds the statistics of one site's hosts. It names no host, and is replicated to the sites above.
type SiteStats struct {
	Site string `json:"site"`
	Tally
	At    time.Time `json:"at"`
	Trend []Point   `json:"trend,omitempty"`
}

// Overview holds the host statistics of this site and of the sites below.
type Overview struct {
	Here  SiteStats   `json:"here"`
	Below []SiteStats `json:"below,omitempty"`
	// CheckInInterval is the interval between two check-ins of a host.
	CheckInInterval time.Duration `json:"pace_ns" doc:"between two visits of a host"`
	// Events is set if this node accepts the processes, connections and logs that hosts report.
	Events bool `json:"events" doc:"this node has an input of type agent, and takes processes, connections and logs"`
}

// Overview computes this site's current statistics, and adds the stored ones of the sites below.
func (svc *Service) Overview() (o Overview, err error) {
	o.Here, _, err = svc.currentStats()
	if err != nil {
		return o, err
	}
	o.CheckInInterval, o.Events = CheckInInterval(o.Here.Hosts-o.Here.Agentless), svc.acceptsEvents()
	// "" selects the stored statistics of all sites.
	err = svc.stats.Each("", siteStatsKey, func(it lwwstore.Item[SiteStats]) bool {
		if v := it.Value; it.Origin != svc.cfg.Site && v.Hosts > 0 {
			v.Site = it.Origin.String()
			v.At = it.At
			// Keep only as many of the newest trend points as this site would keep for itself.
			v.Trend = v.Trend[max(0, len(v.Trend)-trendDays-maxPointsToday):]
			o.Below = append(o.Below, v)
		}
		return true
	})
	return o, err
}

// currentStats computes this site's statistics from its members, the enrolled hosts. It also returns the statistics
// that were last stored.
func (svc *Service) currentStats() (current, stored SiteStats, err error) {
	members, errMembers := svc.members.All()
	all, err := svc.readOrders()
	if err := errors.Join(errMembers, err); err != nil {
		return current, stored, err
	}
	stored, _, err = svc.stats.Get(svc.cfg.Site, siteStatsKey)
	current = SiteStats{Site: svc.cfg.Site.String(), At: time.Now(), Trend: stored.Trend}
	agentless, agentlessErr := svc.listAgentless()
	err = errors.Join(err, agentlessErr)
	rows := slices.Clone(agentless)
	for _, m := range members {
		rows = append(rows, all.rowOf(m, svc.statusOf(m)))
	}
	var scores []int
	for _, summary := range rows {
		switch summary.State {
		case Agentless:
			current.Agentless++
		case Revoked:
			continue
		case Silent:
			current.Silent++
		case Isolated:
			current.Isolated++
		}
		current.Hosts++
		// InUse counts the host's missing updates that fix a vulnerability in a running program.
		if summary.InUse > 0 {
			current.RunningVulnerable++
		}
		if summary.Scored {
			scores = append(scores, summary.Score)
		}
	}
	if len(scores) > 0 {
		current.setScores(scores)
		current.Trend = extendTrend(current.Trend, current.At, current.Score)
	}
	return current, stored, err
}

// setScores computes the site's score from those of its hosts. It gives extra weight to the worst tenth, because an
// attacker picks the worst hosts, which a plain mean would hide.
func (t *Tally) setScores(scores []int) {
	slices.Sort(scores)
	poor, _ := slices.BinarySearch(scores, minFairScore)
	belowGood, _ := slices.BinarySearch(scores, minGoodScore)
	t.Poor = poor
	t.Fair = belowGood - poor
	t.Good = len(scores) - belowGood
	worstTenth := scores[:(len(scores)+9)/10] // rounded up
	t.Score = (mean(scores) + mean(worstTenth)) / 2
}

func mean(list []int) int {
	sum := 0
	for _, n := range list {
		sum += n
	}
	return sum / len(list)
}

// leaderMonitor runs on the leader. It stores the site's statistics and raises alerts for silent hosts.
type leaderMonitor struct {
	*Service
	started time.Time
	// alerted holds the IDs of the hosts that were silent at the last check, and so need no further alert.
	alerted map[string]bool
}

func (l *leaderMonitor) runOnce() error {
	current, stored, err := l.currentStats()
	if err != nil {
		return err
	}
	// Hosts look silent after the site itself was down. So ignore a rise in silent hosts until they have had time to
	// reconnect.
	if current.Silent > stored.Silent && time.Since(l.started) < silentAfter {
		return nil
	}
	// Limit how often the statistics are stored. With many hosts they change constantly, and they are replicated over
	// slow links. Unchanged statistics are stored hourly, and changed ones about once per check-in interval.
	// CheckInInterval(0), the minimum of 2 s, is subtracted so that a small site stores changes at once.
	age := current.At.Sub(stored.At).Abs()
	minAge := CheckInInterval(current.Hosts) - CheckInInterval(0)
	changeDue := current.Tally != stored.Tally && age >= minAge
	refreshDue := current.Hosts > 0 && age > time.Hour
	if changeDue || refreshDue {
		if err := l.stats.Put(siteStatsKey, current); err != nil {
			return err
		}
	}
	return l.alertSilentHosts()
}

// alertSilentHosts raises alerts for hosts that have stopped reporting. Each outage raises one alert, and another if
// this node restarts.
func (l *leaderMonitor) alertSilentHosts() error {
	members, err := l.members.All()
	if err != nil {
		return err
	}
	var newlySilent []*Member
	silent := map[string]bool{}
	for _, m := range members {
		if s := l.statusOf(m); m.RevokeReason == "" && !s.LastSeen.IsZero() && s.isSilent() {
			silent[m.ID] = true
			if !l.alerted[m.ID] {
				newlySilent = append(newlySilent, m)
			}
		}
	}
	l.alerted = silent
	for i, m := range newlySilent[:min(len(newlySilent), maxSilenceAlerts)] {
		status := l.statusOf(m)
		minutes := int(time.Since(status.LastSeen).Minutes())
		english := fmt.Sprintf("its agent has not reported for %d minutes", minutes)
		chinese := fmt.Sprintf("代理已有 %d 分钟没有上报", minutes)
		if i == maxSilenceAlerts-1 && len(newlySilent) > maxSilenceAlerts {
			english += fmt.Sprintf("; %d more hosts are silent", len(newlySilent)-maxSilenceAlerts)
			chinese += fmt.Sprintf("；另有 %d 台主机失联", len(newlySilent)-maxSilenceAlerts)
		}
		const severity = 3 // 1 is the highest
		l.raise(m.ID, status, "agent-silent", "" /* subject */, severity, english, chinese)
	}
	return nil
}
