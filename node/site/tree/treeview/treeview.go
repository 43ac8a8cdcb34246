package treeview

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"fengsui/federation/topology"
	"fengsui/node/api"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/i18n"
	"fengsui/node/infra/terminal"
)

const (
	collapseAbove    = 40   // a tree with more sites does not fit on a screen, and is collapsed
	normalBacklogMax = 1000 // records that may be in transit on a healthy link
)

type printer struct {
	*terminal.Table
	tr          i18n.Printer
	rootVersion string // version of the site at the top
	collapse    bool
}

// translator returns the printer for the topology commands' terms, in the language of w's reader.
func translator(w io.Writer) i18n.Printer {
	return i18n.Printer{Language: cmp.Or(terminal.PrinterOf(w).Language, i18n.English), Context: "topology"}
}

// Print writes the tree and its summary. Unless all is set, a large tree is collapsed: it omits those leaf sites that
// need no attention. The root's own children are always shown.
func Print(w io.Writer, root api.TopologySite, all bool) error {
	sites := slices.Collect(root.All())
	p := printer{
		// A ">" after a heading aligns the column to the right.
		Table: terminal.NewTable("site", "name", "link", "since", "offset>", "backlog>", "alerts>", "version", "nodes",
			"health", "sources>", "blocks", "notes"),
		tr: translator(w), rootVersion: root.Version, collapse: !all && len(sites) > collapseAbove,
	}
	p.addSite(root, "", "")
	if err := p.Print(w); err != nil || len(sites) == 1 && len(root.Lacks) == 0 {
		return err
	}
	line := treeSummary(p.tr, sites) + "\n" + healthSummary(p.tr, sites) + summarizeLevels(p.tr, sites)
	if hidden := len(sites) - p.Len(); hidden > 0 {
		line += p.tr.Sprintf("\n%d are counted in their parents' rows: name a site, or add --all", hidden)
	}
	_, err := fmt.Fprintf(w, "\n%s\n", line)
	return err
}

// addSite adds the rows of a site and its subtree. rowPrefix holds the tree lines that are drawn before the site's
// code, and is empty for the root. childPrefix holds the tree lines that the rows of its children begin with.
func (p *printer) addSite(s api.TopologySite, rowPrefix, childPrefix string) {
	shown := s.Children
	notes := notesOf(p.tr, s)
	isRoot := rowPrefix == ""
	if p.collapse && !isRoot {
		shown = slices.DeleteFunc(slices.Clone(shown), p.isUnremarkable)
	}
	// Count the omitted children in this site's notes. If this site is offline, their state has been unknown since it
	// went offline.
	if hidden := len(s.Children) - len(shown); hidden > 0 && s.IsReachable() {
		notes = append(notes, p.tr.Sprintf("+%d online", hidden))
	} else if hidden > 0 {
		notes = append(notes, p.tr.Sprintf("+%d unknown since then", hidden))
	}
	since := "-"
	if !s.Since.IsZero() {
		since = beijing.Format(s.Since, "01-02 15:04:05")
	}
	// The most severe alerts are counted in the separate record class "alarm".
	alerts := s.Counts["alert"] + s.Counts["alarm"]
	// The cells follow the headings in Print. terminal.Word marks a cell for translation. "sources" counts the capture
	// sources and log inputs, and "blocks" shows how the site enforces blocks. statOrDash gives "-" instead of the
	// count if the site has not reported its health.
	p.Row(rowPrefix+s.Site, s.Name, terminal.Word(s.Link), since, formatOffset(s.ClockOffset), s.Backlog, alerts,
		s.Version,
		formatNodes(p.tr, s),
		terminal.Word(s.Health.State), statOrDash(s.Health, s.Health.Captures+s.Health.Inputs),
		terminal.Word(s.Health.Enforcement), strings.Join(notes, "; "))
	for i, child := range shown {
		if i < len(shown)-1 {
			p.addSite(child, childPrefix+"├ ", childPrefix+"│ ")
		} else {
			p.addSite(child, childPrefix+"└ ", childPrefix+"  ")
		}
	}
}

// isUnremarkable reports whether a site's row may be omitted. The site must have no children. It must be connected to
// its regular parent, and not be moving to another one. It must also be healthy, or in an unknown state only because a
// site above it is offline.
func (p *printer) isUnremarkable(s api.TopologySite) bool {
	isDownOrOtherVersion := func(n api.TopologyNode) bool { return !n.Alive || n.Version != p.rootVersion }
	if len(s.Children) > 0 {
		return false
	}
	// The topology document assigns each site its parent. Place is this site's entry in that document, or nil if it has
	// none. Role names the uplink that the site is using now: topology.Parent for its regular parent, topology.Backup
	// for its backup parent, or topology.Direct for the top site.
	staysWithParent := s.Place == nil || (s.Place.NotMoving() && s.Role == topology.Parent)
	if !staysWithParent {
		return false
	}
	// The link is "unknown" if a site above this one is offline.
	if s.Link == "unknown" {
		return true
	}
	// A third-party platform counts as healthy. TooOld means that the site's release is too old for this tree.
	reportsOK := s.Health.State == api.SiteOK || s.ThirdParty
	lacksUDP := s.Carrier == "tcp" || s.Carrier == "proxy"
	hasProblem := lacksUDP || s.ClockSkewed || s.TooOld || s.Backlog >= normalBacklogMax ||
		slices.ContainsFunc(s.Nodes, isDownOrOtherVersion)
	return s.Link == "online" && reportsOK && !hasProblem && s.Carrier != api.CarrierFiles
}

func formatOffset(d *time.Duration) string {
	switch {
	case d == nil:
		return "-"
	case d.Abs() < time.Second:
		return fmt.Sprintf("%+dms", d.Milliseconds())
	case *d > 0:
		return "+" + d.Round(time.Second).String()
	}
	return d.Round(time.Second).String()
}

// formatNodes lists a site's nodes. It marks the leader with "*", and notes each node that is down or runs another
// version than the site.
func formatNodes(tr i18n.Printer, s api.TopologySite) string {
	var list []string
	for _, n := range s.Nodes {
		if n.Leader {
			n.Name += "*"
		}
		if !n.Alive {
			n.Name += tr.T(" (down)")
		} else if n.Version != s.Version {
			n.Name += " (" + n.Version + ")"
		}
		list = append(list, n.Name)
	}
	return strings.Join(list, " ")
}

// notesOf lists the special conditions of a site.
func notesOf(tr i18n.Printer, s api.TopologySite) (list []string) {
	addIf := func(cond bool, format string, args ...any) {
		if cond {
			list = append(list, tr.Sprintf(format, args...))
		}
	}
	addIf(s.TooOld, "too old: upgrade it")
	addIf(s.ClockSkewed, "clock is off")
	addIf(s.Carrier == "tcp", "over TCP")
	addIf(s.Carrier == "proxy", "over TCP, through a proxy")
	addIf(s.Probe, "probe") // a site of one node that can have no children
	list = append(list, fileLinkNotes(tr, s)...)
	addIf(s.Limits.DeclinesBlocking, "does not block, by choice")
	addIf(s.ThirdParty, "third-party")
	// During a move, Next is the future parent. Former is the previous parent, which is still forwarding the site's
	// data ("hands over"). Direct allows the site to send urgent data to the top site when no parent answers. A drained
	// site accepts no children, and the key of a retired site is no longer accepted.
	if p := s.Place; p != nil {
		addIf(s.Role == topology.Backup, "here while %s is offline", p.Parent)
		addIf(s.Role == topology.Direct, "urgent only, while %s is offline", p.Parent)
		addIf(p.Next != "", "moving to %s", p.Next)
		addIf(s.MoveError != "", "%s", tr.Message(s.MoveError))
		addIf(p.Former != "", "%s hands over", p.Former)
		addIf(p.Backup != "" && s.Role != topology.Backup, "backup %s", p.Backup)
		addIf(p.Direct && p.IsOrdered() && s.Role != topology.Direct, "may report directly")
		addIf(p.Drained, "drained")
		addIf(p.Retired, "retired")
	}
	// Add the site's health problems that have one of these states. A stuck site cannot store or deliver its alerts,
	// and attacks go unnoticed at a blind one.
	text := problems(tr, s, api.SiteStuck, api.SiteBlind, api.SiteDegraded, api.SiteUnknown)
	addIf(text != "", "%s", text)
	return list
}

func treeSummary(tr i18n.Printer, sites []api.TopologySite) string {
	links := map[string]int{}
	versions := map[string]int{}
	var backlog uint64
	for _, s := range sites {
		// This site's own link state is "self", which counts as online.
		links[strings.Replace(s.Link, "self", "online", 1)]++
		backlog += s.Backlog
		if s.Version != "" {
			versions[terminal.Clean(s.Version)]++
		}
	}
	return tr.Sprintf("%d sites: %s; %s; backlog %d", len(sites), tally(tr, "%d %s", links),
		tally(tr, "%d on %s", versions), backlog)
}

// tally lists counts, the largest first.
func tally(tr i18n.Printer, format string, counts map[string]int) string {
	labels := slices.Sorted(maps.Keys(counts))
	slices.SortStableFunc(labels, func(a, b string) int { return counts[b] - counts[a] })
	for i, word := range labels {
		labels[i] = tr.Sprintf(format, counts[word], tr.T(word))
	}
	return strings.Join(labels, tr.T(", "))
}
