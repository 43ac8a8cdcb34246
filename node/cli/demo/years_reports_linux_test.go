package demo

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"fengsui/internal/chinatime"
	"fengsui/node/api"
	"fengsui/node/auth/approval"
	"fengsui/node/soc/report"
	"fengsui/node/soc/report/reportmod"
	"fengsui/node/soc/stats"
	"fengsui/node/soc/triage/grouping"
)

// reportCounts holds the numbers of a report that the test counts itself.
type reportCounts struct {
	alerts, highAlerts, groups, criticalGroups, attackers, blocked, incidents int64
}

func readReportCounts(summary *stats.Summary) reportCounts {
	counts := reportCounts{
		alerts:         summary.Total[stats.Alerts],
		highAlerts:     summary.Total[stats.High],
		groups:         summary.Total[stats.Groups],
		criticalGroups: summary.Total[stats.CriticalGroups],
		incidents:      summary.Total[stats.Incidents],
	}
	if summary.Attacks != nil {
		counts.attackers = summary.Attacks.AttackerCount
		counts.blocked = summary.Attacks.Blocked
	}
	return counts
}

// countExpected counts what has happened at a site and below it in a period.
func (y *yearsTest) countExpected(s *yearsSite, from, to time.Time) (want reportCounts) {
	isInPeriod := func(at time.Time) bool { return !at.Before(from) && at.Before(to) }
	alerts := slices.Clone(s.platformAlerts)
	for _, below := range y.sites {
		if !s.contains(below) {
			continue
		}
		alerts = append(alerts, below.alerts...)
		for _, opened := range below.incidents {
			if isInPeriod(opened) {
				want.incidents++
			}
		}
	}
	groups, criticalGroups, attackers := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, a := range alerts {
		if !isInPeriod(a.at) || a.lostAt == s {
			continue
		}
		want.alerts++
		groups[a.group] = true
		if a.level <= 2 {
			want.highAlerts++
		}
		if a.level == 1 {
			criticalGroups[a.group] = true
		}
		if a.attacker != "" {
			attackers[a.attacker] = true
		}
	}
	want.groups = int64(len(groups))
	want.criticalGroups = int64(len(criticalGroups))
	want.attackers = int64(len(attackers))
	for _, order := range y.orders {
		if isInPeriod(order.at) && (order.scope.contains(s) || s.contains(order.scope)) {
			want.blocked++
		}
	}
	return want
}

func (y *yearsTest) compareReport(s *yearsSite, summary *stats.Summary) error {
	got, want := readReportCounts(summary), y.countExpected(s, summary.Period.From, summary.Period.To)
	if got != want {
		return fmt.Errorf("%s: got %+v, want %+v", summary.Period.Name, got, want)
	}
	return nil
}

// checkCoverage checks that a report claims data for each day with a generated alert and for no day that the clock has
// skipped, and that it admits a loss only after a restore.
func (y *yearsTest) checkCoverage(s *yearsSite, summary *stats.Summary) error {
	if summary.Coverage == nil {
		return errors.New("got no coverage")
	}
	from, to := summary.Period.From.In(chinatime.Zone()), summary.Period.To
	hasAlerts, wantLoss := map[string]bool{}, false
	for _, below := range y.sites {
		for _, a := range below.alerts {
			if s.contains(below) && !a.at.Before(from) && a.at.Before(to) {
				hasAlerts[a.at.Format(time.DateOnly)] = a.lostAt != s
				wantLoss = wantLoss || a.lostAt == s
			}
		}
	}
	for day := from; day.Before(to); day = day.AddDate(0, 0, 1) {
		date := day.Format(time.DateOnly)
		got := slices.ContainsFunc(summary.Coverage.Days, func(d stats.Dates) bool { return d.From <= date && date <= d.To })
		if got && !y.steppedDays[date] || !got && hasAlerts[date] {
			return fmt.Errorf("%s has data: got %v, want %v", date, got, !got)
		}
	}
	if summary.Coverage.HasGap(stats.GapLost, stats.GapCounting, stats.GapGroups) != wantLoss {
		return fmt.Errorf("%s: got the gaps %+v, want a loss among them: %v", summary.Period.Name, summary.Coverage.Gaps, wantLoss)
	}
	return nil
}

// readLedger checks that a site holds each generated alert of a month once. It notes the alerts that the nodes have raised
// about themselves, as for a silent sender, because reports count those too.
func (y *yearsTest) readLedger(s *yearsSite, month time.Time) error {
	filter := api.AlertFilter{Since: month, Until: month.AddDate(0, 1, 0), Limit: 1000}
	var got int64
	for more := true; more; {
		page, err := s.Client().Alerts(y.ctx, filter)
		if err != nil {
			return err
		}
		for _, a := range page.Alerts {
			got++
			if group := grouping.FromAlert(&a); group.Rule != scanRuleID && group.Rule != trojanRuleID {
				s.platformAlerts = append(s.platformAlerts, expectedAlert{at: a.Time, level: a.Level, group: string(group.ComputeID())})
				s.platformRules[group.Rule]++
			}
		}
		filter.After = page.Next
		more = page.Next != ""
	}
	if want := y.countExpected(s, filter.Since, filter.Until).alerts; got != want {
		return fmt.Errorf("got %d alerts, want %d", got, want)
	}
	return nil
}

// issueReports checks and signs the report of a month that has just ended, and after December that of the year.
func (y *yearsTest) issueReports(s *yearsSite, month time.Time) {
	y.assert("the ledger holds every alert once", s, y.readLedger(s, month))
	y.issueReport(s, "monthly", month.Format("2006-01"))
	if month.Month() == time.December {
		y.issueReport(s, "yearly", month.Format("2006"))
	}
}

func (y *yearsTest) issueReport(s *yearsSite, kind, period string) {
	var draft report.View
	isDrafted := y.await("the schedule drafts a report", s, func() (err error) {
		draft, err = reportmod.Report.Call(y.ctx, s.Client(), reportmod.IDInput{ID: s.Site + "-" + period})
		return err
	})
	if !isDrafted {
		return
	}
	// The schedule counts at the step, while the links are down and the kernel still has the old expiry times.
	// Only a draft that says so is counted again.
	recount := reportmod.ActOnReportInput{ID: draft.ID, Body: report.Request{Action: report.Recount}}
	y.await("all sites answer for a report", s, func() error {
		if checkAnswers(&draft.Stats) == nil {
			return nil
		}
		recounted, err := reportmod.ActOnReport.Call(y.ctx, s.Client(), recount)
		if err != nil {
			return err
		}
		draft = recounted
		return checkAnswers(&draft.Stats)
	})
	y.assert("a "+kind+" report equals the generator's counts", s, y.compareReport(s, &draft.Stats))
	y.assert("a report names its days without data", s, y.checkCoverage(s, &draft.Stats))
	y.assert("a report is signed", s, y.signReport(s, &draft))
}

func checkAnswers(summary *stats.Summary) error {
	refused := listRefusedAtCounties(summary)
	if len(summary.Missing)+len(refused) == 0 {
		return nil
	}
	return fmt.Errorf("got no answer from %v, and the refused blocks %+v", summary.Missing, refused)
}

// listRefusedAtCounties leaves out the province and the city, which have chosen not to block.
func listRefusedAtCounties(summary *stats.Summary) (refused []stats.Block) {
	if summary.Attacks == nil {
		return nil
	}
	for _, block := range summary.Attacks.Blocks {
		if block.State == stats.BlockRefused && block.SiteName != siteName(province) && block.SiteName != siteName(city) {
			refused = append(refused, block)
		}
	}
	return refused
}

// signReport issues a report as a site's only officer does. A login with a password asks for the letters in a picture,
// so the officer gets a new link each time.
func (y *yearsTest) signReport(s *yearsSite, draft *report.View) error {
	console, err := newLoginProxy(y.ctx, s.Node)
	if err != nil {
		return err
	}
	if err := console.enrol(y.ctx, &s.officer); err != nil {
		return fmt.Errorf("log in: %w", err)
	}
	proof := map[string]string{"proof": s.officer.recovery.Codes[0]}
	if err := console.call(y.ctx, &s.officer, http.MethodPost, api.RouteUnlockSession, proof, nil); err != nil {
		return fmt.Errorf("unlock the signing key: %w", err)
	}
	digest := draft.Digest
	for _, section := range draft.Sections {
		if section.Incomplete.EN == "" {
			continue
		}
		edit := reportmod.WriteReportInput{ID: draft.ID, Section: section.ID, Body: report.Edit{Body: "已核对。"}}
		written, err := reportmod.WriteReport.Call(y.ctx, s.Client(), edit)
		if err != nil {
			return err
		}
		digest = written.Digest
	}
	var issued report.View
	request := report.Request{Action: report.Record, Digest: digest, Approval: &approval.OfflineApproval{By: "罗文斌", Via: "phone"}}
	path := strings.Replace(reportmod.RouteReportActions, "{id}", draft.ID, 1)
	if err := console.call(y.ctx, &s.officer, http.MethodPost, path, request, &issued); err != nil {
		return err
	}
	s.reports = append(s.reports, issued)
	return nil
}

// checkOldReports checks that every signed report still opens at its site and at the province, and that its period
// counts the same today, although its alerts may have expired.
func (y *yearsTest) checkOldReports(s *yearsSite) {
	for _, issued := range s.reports {
		id := reportmod.IDInput{ID: issued.ID}
		for _, reader := range []*yearsSite{s, y.province} {
			y.await("a signed report is kept", reader, func() error {
				got, err := reportmod.Report.Call(y.ctx, reader.Client(), id)
				if got.State != report.Issued || got.Digest != issued.Digest {
					err = errors.Join(err, fmt.Errorf("%s: got %q with digest %q, want issued with %s", id.ID, got.State, got.Digest, issued.Digest))
				}
				return err
			})
		}
		y.await("an old period counts the same", s, func() error {
			check, err := reportmod.CheckReport.Call(y.ctx, s.Client(), id)
			if len(check.Differences)+len(check.Missing) > 0 {
				return fmt.Errorf("%s: got %+v, want no difference", id.ID, check)
			}
			return err
		})
	}
}
