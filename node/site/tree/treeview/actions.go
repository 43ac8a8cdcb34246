package treeview

import (
	"io"
	"strings"

	"fengsui/node/api"
	"fengsui/node/infra/i18n"
	"fengsui/node/infra/terminal"
)

// namedSitesMax is how many sites of a cause are listed, unless all are wanted.
const namedSitesMax = 5

// PrintActions writes a paragraph for each cause that needs action.
func PrintActions(w io.Writer, actions []api.SiteAction, all bool) error {
	tr := translator(w)
	paragraphs := make([]string, len(actions))
	for i, action := range actions {
		paragraphs[i] = describeAction(tr, action, all)
	}
	if len(actions) == 0 {
		paragraphs = []string{tr.T("nothing needs action")}
	}
	_, err := io.WriteString(w, strings.Join(paragraphs, "\n\n")+"\n")
	return err
}

func describeAction(tr i18n.Printer, action api.SiteAction, all bool) string {
	language := string(tr.Language)
	lines := []string{tr.Sprintf("%s (%s); sites: %d", action.Title.In(language), tr.T(action.Level), len(action.Sites))}
	sites := action.Sites
	if !all {
		sites = sites[:min(len(sites), namedSitesMax)]
	}
	for _, s := range sites {
		lines = append(lines, "  "+describeAffectedSite(tr, s))
	}
	if more := len(action.Sites) - len(sites); more > 0 {
		lines = append(lines, "  "+tr.Sprintf("and %d more: add --all", more))
	}
	lines = append(lines, "  → "+action.Remedy.In(language))
	for i, line := range lines {
		lines[i] = terminal.Clean(line)
	}
	return strings.Join(lines, "\n")
}

func describeAffectedSite(tr i18n.Printer, s api.AffectedSite) string {
	parts := []string{strings.TrimSuffix(s.Site+"/"+s.Node, "/")}
	if s.Name != "" && s.Name != s.Site {
		parts = append(parts, s.Name)
	}
	if !s.Since.IsZero() {
		parts = append(parts, tr.Sprintf("since %s", formatMinute(s.Since)))
	}
	if text := s.Text.In(string(tr.Language)); text != "" {
		parts = append(parts, text)
	} else if s.Detail != "" {
		parts = append(parts, tr.Message(s.Detail))
	}
	return strings.Join(parts, "  ")
}
