package sitehealth

import (
	"cmp"
	"slices"
	"time"

	"fengsui/internal/timeutil"
	"fengsui/node/api"
)

// These limits say when an age needs action.
const (
	BackupAgeMax           = 7 * 24 * time.Hour
	RulesAgeMax            = 31 * 24 * time.Hour
	CertificateValidityMin = 14 * 24 * time.Hour // certificates that renew automatically do so much earlier
)

// These are the IDs of causes that are not simply those of a reported problem.
const (
	causeBacklog     = "backlog"
	causeFlood       = "alert_flood"
	causeOffline     = "offline"
	causeClock       = "clock"
	causeNoQuorum    = "no_quorum"
	causeDisk        = "disk"
	causeOldBackup   = "old_backup"
	causeOldRules    = "old_rules"
	causeCertificate = "certificate"
)

// explainedBy lists, for a cause, those that make it redundant at the same site.
var explainedBy = map[string][]string{
	causeOffline:    {causeNoQuorum, causeDisk, DiskWrites, Ledger, KeyRefused},
	Jobs:            {causeNoQuorum, causeDisk, Ledger},
	Followers:       {causeNoQuorum, causeDisk, Ledger},
	PoliciesOverdue: {causeNoQuorum, causeDisk, Ledger, OldRelease},
	causeBacklog:    {causeNoQuorum, Ledger, OldRelease},
	NodeDown:        {causeNoQuorum},
	BlockLists:      {Firewall},
	causeOldBackup:  {"backup"},
	causeOldRules:   {"no_rules"},
}

// failedWrites lists the codes that a full disk explains. A loss is never among them.
var failedWrites = []Code{EventsFailed, EventsWaiting, HistoryFailed, IntakeWaiting, StateFailed, backlogStalled}

// ListActions returns what needs action in a tree: each cause once, with its sites. The worst comes first, and among
// equals the oldest.
func ListActions(tree api.TopologySite, now time.Time) []api.SiteAction {
	actions := []api.SiteAction{}
	indexByID := map[string]int{}
	outageStarts := map[string]time.Time{}
	for site := range tree.All() {
		if site.Link == "unknown" {
			site.Since = outageStarts[site.Parent]
		}
		outageStarts[site.Site] = site.Since
		for _, cause := range listCauses(site, now) {
			i, isListed := indexByID[cause.ID]
			if !isListed {
				i = len(actions)
				indexByID[cause.ID] = i
				actions = append(actions, api.SiteAction{
					ID: cause.ID, Level: cause.Level, Title: titleOfCause(cause.ID), Remedy: remedyFor(cause.ID),
				})
			}
			addSite(&actions[i], site, cause)
		}
	}
	slices.SortFunc(actions, func(a, b api.SiteAction) int {
		return cmp.Or(cmp.Compare(rank(a.Level), rank(b.Level)), timeutil.Compare(a.Since, b.Since), cmp.Compare(a.ID, b.ID))
	})
	return actions
}

// AddProblems returns a copy of a tree in which the sites have further problems, which they have not reported themselves.
func AddProblems(tree api.TopologySite, bySite map[string][]api.SiteProblem) api.TopologySite {
	tree.Health.Problems = slices.Concat(tree.Health.Problems, bySite[tree.Site])
	tree.Children = slices.Clone(tree.Children)
	for i, child := range tree.Children {
		tree.Children[i] = AddProblems(child, bySite)
	}
	return tree
}

func addSite(action *api.SiteAction, site api.TopologySite, cause api.SiteProblem) {
	if rank(cause.Level) < rank(action.Level) {
		action.Level = cause.Level
	}
	if timeutil.Compare(cause.Since, action.Since) < 0 {
		action.Since = cause.Since
	}
	// A site may report one cause at two levels. The worse one comes first.
	if n := len(action.Sites); n > 0 && action.Sites[n-1].Site == site.Site {
		return
	}
	action.Sites = append(action.Sites, api.AffectedSite{
		Site: site.Site, Name: site.Name, Node: cause.Node, Since: cause.Since, Detail: cause.Detail,
		HealthCode: cause.HealthCode, Text: cause.Text,
	})
}

// listCauses returns what needs action at one site. Of an offline site it takes only what that site still reports, and
// of the sites behind it only that they are cut off, because their last reports may be out of date.
func listCauses(site api.TopologySite, now time.Time) (causes []api.SiteProblem) {
	if site.Link == "unknown" {
		args := []string{site.Parent}
		text := offlineBehind.describe(args)
		return []api.SiteProblem{{
			ID: causeOffline, Level: api.SiteUnknown, Since: site.Since, Detail: text.EN, Text: text,
			HealthCode: api.HealthCode{Code: string(offlineBehind), Args: args},
		}}
	}
	isDiskFull := slices.ContainsFunc(site.Health.Problems, func(p api.SiteProblem) bool { return Code(p.Code) == LedgerDiskFull })
	for _, p := range site.Health.Problems {
		if isDiskFull && slices.Contains(failedWrites, Code(p.Code)) {
			continue
		}
		if site.IsReachable() || p.Level == api.SiteStuck {
			p.ID = Code(cmp.Or(p.Code, p.ID)).cause()
			causes = append(causes, p)
		}
	}
	switch {
	case site.IsReachable():
		causes = append(causes, listUnreportedCauses(site, now)...)
	case site.TooOld:
		causes = append(causes, api.SiteProblem{ID: OldRelease, Level: api.SiteStuck, Since: site.Since})
	default:
		causes = append(causes, api.SiteProblem{ID: causeOffline, Level: api.SiteUnknown, Since: site.Since})
	}
	present := map[string]bool{}
	for _, c := range causes {
		present[c.ID] = true
	}
	return slices.DeleteFunc(causes, func(c api.SiteProblem) bool {
		return slices.ContainsFunc(explainedBy[c.ID], func(id string) bool { return present[id] })
	})
}

// listUnreportedCauses returns the causes that follow from a site's dates and its link, and not from its problems.
func listUnreportedCauses(site api.TopologySite, now time.Time) (causes []api.SiteProblem) {
	addIf := func(applies bool, id, level string, since time.Time) {
		if applies {
			causes = append(causes, api.SiteProblem{ID: id, Level: level, Since: since})
		}
	}
	isPast := func(t time.Time, by time.Duration) bool { return !t.IsZero() && now.Sub(t) > by }
	h := site.Health
	addIf(site.TooOld, OldRelease, api.SiteStuck, time.Time{})
	addIf(site.ClockSkewed, causeClock, api.SiteDegraded, time.Time{})
	addIf(h.NoBackup || isPast(h.LastBackup, BackupAgeMax), causeOldBackup, api.SiteWarning, h.LastBackup)
	addIf(isPast(h.RulesIssued, RulesAgeMax), causeOldRules, api.SiteWarning, h.RulesIssued)
	addIf(isPast(h.CertificateExpiry, -CertificateValidityMin), causeCertificate, api.SiteWarning,
		h.CertificateExpiry.Add(-CertificateValidityMin))
	return causes
}
