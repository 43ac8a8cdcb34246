package triage

import (
	"cmp"
	"context"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/gmcrypto/identity"
)

const (
	similarMax = 20
	// commonRulesMin prevents two sources from being similar only because they triggered a few rules that every source
	// triggers.
	commonRulesMin = 3
)

// Reasons for which two groups are similar, the strongest first.
const (
	ByPayload = "payload"
	ByTool    = "tool"
	ByRules   = "rules"
)

// SimilarGroup is a group of alerts that resembles the queried group, but has another source. The source of a group is
// its attacker or, if none is known, its source address or entity.
type SimilarGroup struct {
	Group      Group  `json:"group"`
	Source     string `json:"source" doc:"its attacker; where none is known, its source or entity"`
	Reason     string `json:"reason" enum:"payload,tool,rules" doc:"a similar payload, the same tool, malware or file, or much the same set of rules from both sources"`
	Similarity int    `json:"similarity" doc:"in percent"`
	Tool       string `json:"tool,omitempty"`
}

// Similar lists the groups of other sources that resemble a group. Groups has the best match of each source, for at
// most similarMax sources. Sources counts all sources that have a match.
type Similar struct {
	Groups  []SimilarGroup `json:"groups" doc:"the best of each source, at most 20"`
	Sources int            `json:"sources" doc:"how many there are in all"`
}

// actor identifies the source of a group. It includes the site for a private address or a host name, which is unique
// only within a site.
type actor struct {
	site identity.Site
	name string
}

func (g *Group) actor() actor {
	name := cmp.Or(g.Attacker, g.Source, g.Entity, g.Target)
	if a, err := netip.ParseAddr(name); err == nil && a.IsGlobalUnicast() && !a.IsPrivate() {
		return actor{name: name}
	}
	return actor{g.Origin, name}
}

// toolIndicators are the indicator kinds that identify a file or a client program rather than an address.
var toolIndicators = []string{"yara", "md5", "sha1", "sha256", "sha512", "sm3", "ja3", "ja4", "hassh"}

// tool returns the attacker's tool. That is the group's indicator if it identifies a tool, or else the malware family
// that the rule names, or else a tool that the rule's title (Msg) mentions. byTitle caches the lookups by title.
func (g *Group) tool(byTitle map[string]string) string {
	if kind, _, _ := strings.Cut(g.Indicator, ":"); slices.Contains(toolIndicators, kind) {
		return g.Indicator
	}
	if g.Family != "" {
		return g.Family
	}
	name, known := byTitle[g.Msg]
	if !known {
		name = correlate.ToolOf(g.Msg)
		byTitle[g.Msg] = name
	}
	return name
}

// Similar finds the groups of other sources that resemble the given group. It searches the recent groups, which are in
// memory, except for false positives. Each group is compared only with the given one, so the time is linear.
func (svc *Service) Similar(ctx context.Context, id ID) (Similar, error) {
	g, err := svc.find(ctx, id)
	if err != nil {
		return Similar{}, err
	}
	all, _, err := svc.recent.all(ctx)
	if err != nil {
		return Similar{}, err
	}
	statuses, err := svc.statusesOf(all)
	if err != nil {
		return Similar{}, err
	}
	now := time.Now()
	rows := make([]row, 0, len(all))
	for i, other := range all {
		if state := statuses[i].current(now, other).State; state != StateFalsePositive {
			rows = append(rows, row{group: other, status: statuses[i], state: state})
		}
	}
	best := bestMatches(g, rows)
	out := Similar{Groups: []SimilarGroup{}, Sources: len(best)}
	for _, r := range best[:min(len(best), similarMax)] {
		found := SimilarGroup{
			Group:      *r.group,
			Source:     r.group.actor().name,
			Reason:     r.reason,
			Similarity: r.similarity,
			Tool:       r.tool,
		}
		found.Group.Status = r.status.current(now, r.group)
		out.Groups = append(out.Groups, found)
	}
	return out, nil
}

// resemblance is a group that matches the queried one, with the reason and the similarity in percent.
type resemblance struct {
	row
	reason, tool string
	similarity   int
}

// compare sorts the better match first: by the strength of the reason, then by similarity, and then the newest.
func (r resemblance) compare(b resemblance) int {
	reasons := []string{ByPayload, ByTool, ByRules}
	return cmp.Or(
		slices.Index(reasons, r.reason)-slices.Index(reasons, b.reason), b.similarity-r.similarity,
		b.group.Last.Compare(r.group.Last), cmp.Compare(r.group.ID, b.group.ID),
	)
}

// bestMatches returns the most similar group of each other actor, best first.
func bestMatches(g *Group, rows []row) []resemblance {
	ownActor := g.actor()
	toolByTitle := map[string]string{}
	best := map[actor]resemblance{}
	tool := g.tool(toolByTitle)
	overlapByActor := ruleOverlaps(ownActor, rows)
	// A Sketch is a fingerprint of a payload, from which the similarity of two payloads is estimated.
	var payload, otherPayload correlate.Sketch
	payload.Set(g.Payload)
	for _, r := range rows {
		otherActor := r.group.actor()
		found := resemblance{row: r}
		if otherActor == ownActor || otherActor.name == "" {
			continue
		}
		if g.Payload != "" && r.group.Payload != "" {
			otherPayload.Set(r.group.Payload)
			found.similarity = payload.Similarity(&otherPayload)
		}
		switch {
		// SimilarFrom is the lowest percentage that counts as similar.
		case found.similarity >= correlate.SimilarFrom:
			found.reason = ByPayload
		case tool != "" && r.group.tool(toolByTitle) == tool:
			found.reason = ByTool
			found.similarity = 100
			found.tool = tool
		// The other actor has triggered nearly the same rules. Of its groups, choose one with the same rule as g.
		case overlapByActor[otherActor] > 0 && r.group.Detector == g.Detector && r.group.Rule == g.Rule:
			found.reason = ByRules
			found.similarity = overlapByActor[otherActor]
		default:
			continue
		}
		if previousBest, ok := best[otherActor]; !ok || found.compare(previousBest) < 0 {
			best[otherActor] = found
		}
	}
	return slices.SortedFunc(maps.Values(best), resemblance.compare)
}

// ruleOverlaps returns the actors that triggered nearly the same signatures and Sigma rules as ownActor, each with the
// overlap in percent. Two runs of one tool overlap like that. Other detectors have too few rules to distinguish tools.
func ruleOverlaps(ownActor actor, rows []row) map[actor]int {
	type hit struct {
		actor
		rule string
	}
	type tally struct{ all, common int }
	hits := map[hit]bool{}
	tallies := map[actor]tally{}
	out := map[actor]int{}
	for _, r := range rows {
		if g := r.group; g.Detector == alert.Signature || g.Detector == alert.Sigma {
			hits[hit{g.actor(), g.Rule}] = true
		}
	}
	for h := range hits {
		t := tallies[h.actor]
		t.all++
		if hits[hit{ownActor, h.rule}] {
			t.common++
		}
		tallies[h.actor] = t
	}
	for otherActor, t := range tallies {
		overlap := correlate.Overlap(t.common, t.all, tallies[ownActor].all)
		if t.common >= commonRulesMin && overlap >= correlate.SimilarFrom {
			out[otherActor] = overlap
		}
	}
	return out
}
