package treeview

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"fengsui/node/api"
	"fengsui/node/infra/i18n"
	"fengsui/node/infra/terminal"
	"fengsui/node/site/sitehealth"
)

// PrintHealth writes every site's figures and problems.
func PrintHealth(w io.Writer, root api.TopologySite) error {
	sites, say := slices.Collect(root.All()), translator(w)
	t := terminal.NewTable("site", "name", "link", "health", "waiting>", "captures>", "inputs>", "rules>", "indicators>", "blocks", "blocked>", "problems…")
	for _, s := range sites {
		h := s.Health
		t.Row(s.Site, s.Name, terminal.Word(s.Link), terminal.Word(h.State), figure(h, h.Waiting), figure(h, h.Captures), figure(h, h.Inputs), figure(h, h.Rules), figure(h, h.Indicators),
			terminal.Word(h.Enforcement), figure(h, h.Blocked), problems(say, s, api.SiteStuck, api.SiteBlind, api.SiteDegraded, api.SiteUnknown, api.SiteWarning))
	}
	if err := t.Print(w); err != nil {
		return err
	}
	_, err := fmt.Fprintf(w, "\n%s\n", sumHealth(say, sites))
	return err
}

// figure keeps a site that reports nothing from showing zeros.
func figure(h api.SiteHealth, n any) any {
	if !h.Reported {
		return "-"
	}
	return n
}

func problems(say i18n.Printer, s api.TopologySite, levels ...string) string {
	why := sitehealth.Describe(s.Health, sitehealth.AtLevel(levels...)).In(string(say.Language))
	switch {
	case why != "" && s.Health.Stale && s.Health.Reported:
		return say.Sprintf("last report: %s", why)
	case why == "" && !s.Health.Reported && s.Link == "online" && !s.ThirdParty && !s.TooOld:
		return say.T("reports no health")
	}
	return why
}

func sumHealth(say i18n.Printer, sites []api.TopologySite) string {
	states := map[string]int{}
	for _, s := range sites {
		states[cmp.Or(s.Health.State, api.SiteUnknown)]++ // an older node sends none
	}
	return say.Sprintf("health: %s", tally(say, "%d %s", states))
}
