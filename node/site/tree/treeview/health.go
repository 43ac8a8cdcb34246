package treeview

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"time"

	"fengsui/node/api"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/i18n"
	"fengsui/node/infra/terminal"
	"fengsui/node/site/sitehealth"
)

// PrintHealth writes every site's statistics and problems.
func PrintHealth(w io.Writer, root api.TopologySite) error {
	sites := slices.Collect(root.All())
	tr := translator(w)
	// A heading that ends in ">" aligns its column to the right, and one that ends in "…" may be truncated. "waiting"
	// counts the records that are not in the site's ledger yet. "blocks" is the state of block list enforcement.
	t := terminal.NewTable("site", "name", "link", "health", "waiting>", "captures>", "inputs>", "rules>",
		"indicators>", "blocks", "blocked>", "last backup", "problems…")
	for _, s := range sites {
		h := s.Health
		t.Row(s.Site, s.Name, terminal.Word(s.Link), terminal.Word(h.State), statOrDash(h, h.Waiting),
			statOrDash(h, h.Captures), statOrDash(h, h.Inputs), statOrDash(h, h.Rules), statOrDash(h, h.Indicators),
			terminal.Word(h.Enforcement), statOrDash(h, h.Blocked), formatLastBackup(tr, h),
			problems(tr, s, api.SiteStuck, api.SiteBlind, api.SiteDegraded, api.SiteUnknown, api.SiteWarning))
	}
	if err := t.Print(w); err != nil {
		return err
	}
	_, err := fmt.Fprintf(w, "\n%s\n", healthSummary(tr, sites))
	return err
}

func formatLastBackup(tr i18n.Printer, h api.SiteHealth) string {
	if h.NoBackup {
		return tr.T("no backup")
	}
	return formatMinute(h.LastBackup)
}

func formatMinute(t time.Time) string { return beijing.FormatMinute(t, "-") }

// statOrDash returns n, or "-" for a site that reports nothing, which would otherwise show zeros.
func statOrDash(h api.SiteHealth, n any) any {
	if !h.Reported {
		return "-"
	}
	return n
}

// problems describes those health problems of a site that have one of the given levels.
func problems(tr i18n.Printer, s api.TopologySite, levels ...string) string {
	text := sitehealth.Describe(s.Health, sitehealth.AtLevel(levels...)).In(string(tr.Language))
	switch {
	// The site is not online, so the problems are those of its last report.
	case text != "" && s.Health.Stale && s.Health.Reported:
		return tr.Sprintf("last report: %s", text)
	// An online site should report its health, unless it is a third-party platform or runs a release that is too old.
	case text == "" && !s.Health.Reported && s.Link == "online" && !s.ThirdParty && !s.TooOld:
		return tr.T("reports no health")
	}
	return text
}

func healthSummary(tr i18n.Printer, sites []api.TopologySite) string {
	states := map[string]int{}
	for _, s := range sites {
		states[cmp.Or(s.Health.State, api.SiteUnknown)]++
	}
	return tr.Sprintf("health: %s", tally(tr, "%d %s", states))
}
