package posture

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/risk"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/assets/lookup"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/infra/paging"
	"fengsui/node/storage/docstore"
)

// Filter selects assets. Scope is a site code. It includes the sites below that site, unless it ends in "!". Text is
// searched for in each asset's address, name, system and unit (organisation).
type Filter struct {
	Scope string `query:"scope" pattern:"^[0-9]{6,12}!?$" doc:"a site and all below it; with ! behind the code, that site alone"`
	Text  string `query:"q" maxLength:"256" doc:"in address, name, system or unit"`
	// Only restricts the result to one group of assets. It may name a risk mark, which is a flag of an asset such as
	// "exposed" or "attacked". It may instead name one of the measures from which the security posture score is
	// computed. It then selects the assets that the measure counts.
	Only   string `query:"only" maxLength:"32" doc:"a mark, or the name of an input of the posture"`
	Offset int    `query:"offset" minimum:"0"`
	Limit  int    `query:"limit" default:"100" minimum:"1" maximum:"1000"`
}

// AssetRef identifies an asset, with its label and risk marks.
type AssetRef struct {
	Site identity.Site `json:"site"`
	Host string        `json:"host"`
	lookup.Label
	Marks []string `json:"marks"`
}

func (s *assetState) ref() AssetRef {
	return AssetRef{Site: s.site, Host: s.host(), Label: s.Label(), Marks: s.marks.Names()}
}

// Asset is an asset with its risk and its attack surface. Worst is its most urgent vulnerability, and Alerts is the
// number of its alert groups in the last 7 days.
type Asset struct {
	AssetRef
	// Rating is zero if no risk is known.
	Rating risk.Rating `json:"rating,omitzero" doc:"absent: nothing is known against it"`
	// Levels counts the asset's vulnerabilities by level, critical first.
	Levels   [4]int           `json:"levels" doc:"its weaknesses, critical first"`
	Worst    *vulnmgmt.Row    `json:"worst,omitempty" doc:"the most urgent of them"`
	Alerts   int              `json:"alerts" doc:"groups of the last 7 days"`
	Services []ExposedService `json:"services,omitempty"`

	factors risk.Factors
}

// ExposedService is an open port.
type ExposedService struct {
	Port     string `json:"port"`
	Software string `json:"software,omitempty"`
	Exposed  bool   `json:"exposed,omitempty"`
}

// Assets is a page of assets, with the greatest risk first. Total and Grades cover all matching assets, not only this
// page. Grades counts them by risk grade, from 1 to 5. Method holds the matrices with which risk is computed, for
// display.
type Assets struct {
	Rows   []Asset     `json:"rows" doc:"the greatest risk first"`
	Total  int         `json:"total"`
	Grades [5]int      `json:"grades" doc:"how many have a risk of each grade, the lowest first"`
	At     time.Time   `json:"at"`
	Method risk.Method `json:"method"`
}

// Assets returns a page of assets, ranked by risk.
func (svc *Service) Assets(ctx context.Context, f Filter) (Assets, error) {
	isSelected, known := risk.Selector(f.Only)
	if !known {
		allMarks := ^risk.Marks(0)
		return Assets{}, docstore.Invalidf("%q is neither an input of the posture nor one of %s", f.Only,
			strings.Join(allMarks.Names(), ", "))
	}
	snap, err := svc.getSnapshot(ctx, f.Scope)
	if err != nil {
		return Assets{}, err
	}
	out := Assets{Rows: []Asset{}, At: snap.at, Method: risk.Matrices()}
	text := strings.ToLower(strings.TrimSpace(f.Text))
	for _, state := range snap.assets {
		if !isSelected(state.marks) {
			continue
		}
		if text != "" && !state.matches(text) {
			continue
		}
		if grade := state.rating.Risk.Grade; grade > 0 {
			out.Grades[grade-1]++
		}
		if paging.Contains(out.Total, f.Offset, f.Limit) {
			out.Rows = append(out.Rows, snap.asset(state))
		}
		out.Total++
	}
	return out, nil
}

func (s *assetState) matches(text string) bool {
	l := s.Label()
	return strings.Contains(strings.ToLower(s.host()+" "+l.Name+" "+l.System+" "+l.Unit), text)
}

func (sn *snapshot) asset(s *assetState) Asset {
	a := Asset{AssetRef: s.ref(), Rating: s.rating, Levels: s.levels, Alerts: len(s.alerts), factors: s.factors()}
	// s.mostUrgent is the zero value, without a definition, if the asset has no vulnerability.
	if s.mostUrgent.EnrichedDefinition != nil {
		a.Worst = new(sn.ranking.Row(s.mostUrgent))
	}
	if s.Machine != nil {
		for _, service := range s.Machine.Services {
			a.Services = append(a.Services, ExposedService{
				Port:     service.Name(),
				Software: service.Software(),
				Exposed:  s.Exposed(service.Port),
			})
		}
	}
	return a
}

// Step is a machine on an attack path, and how the attacker gets there. Vulnerability is the one through which the
// attacker enters. OtherVulnerabilities counts the machine's further vulnerabilities that give remote access. Paths
// counts the attack paths through the machine.
type Step struct {
	AssetRef
	// How is the way in which the attacker reaches the machine: from "outside", as a "client" of a vulnerable service,
	// as a "neighbour" in the same subnet, or with the "access" credentials of the previous machine. "fallen" means
	// that the machine is already compromised.
	How                  string        `json:"how" enum:"outside,fallen,client,neighbour,access"`
	Port                 uint16        `json:"port,omitempty"`
	Vulnerability        *vulnmgmt.Row `json:"weakness,omitempty"`
	OtherVulnerabilities int           `json:"others,omitempty" doc:"further weaknesses by which the machine can be taken"`
	Paths                int           `json:"paths" doc:"how many go through it"`
}

// Graph holds the attack paths to important assets. Total counts all paths, including those that are not listed.
// Important counts all important assets, whether or not they are reachable.
type Graph struct {
	// Paths holds one shortest path to each reachable important asset, at most 100. Paths whose first machine lies on
	// the most paths come first.
	Paths     [][]Step `json:"paths" doc:"to each a shortest; the first 100, by how many paths their first machine opens"`
	Total     int      `json:"total"`
	Important int      `json:"important"`
	// Unscanned counts the assets without a recent vulnerability scan. There may be unknown paths through them.
	Unscanned int       `json:"unsurveyed" doc:"assets at which nobody has lately looked: there may be paths through them"`
	At        time.Time `json:"at"`
}

const pathsMax = 100

// Paths lists the attack paths of a scope.
func (svc *Service) Paths(ctx context.Context, scope string) (Graph, error) {
	snap, err := svc.getSnapshot(ctx, scope)
	if err != nil {
		return Graph{}, err
	}
	graph := Graph{
		Paths:     [][]Step{},
		Total:     len(snap.paths),
		Important: snap.count(risk.Important),
		Unscanned: len(snap.assets) - snap.count(risk.Scanned),
		At:        snap.at,
	}
	pathsThrough := map[*assetState]int{}
	for _, path := range snap.paths {
		for _, h := range path {
			pathsThrough[h.assetState]++
		}
	}
	// Compare paths hop by hop. The machine that lies on more paths comes first.
	paths := slices.SortedFunc(slices.Values(snap.paths), func(a, b []hop) int {
		return slices.CompareFunc(a, b, func(x, y hop) int {
			return cmp.Or(pathsThrough[y.assetState]-pathsThrough[x.assetState], x.compare(y.assetKey))
		})
	})
	for _, path := range paths[:min(len(paths), pathsMax)] {
		steps := make([]Step, len(path))
		for i, h := range path {
			steps[i] = Step{AssetRef: h.ref(), How: h.How, Port: h.Port, Paths: pathsThrough[h.assetState]}
			for vulnerability := range snap.vulnerabilities(h.assetState) {
				// h.Opening is the ID of the vulnerability through which the attacker enters this machine.
				if vulnerability.ID() == h.Opening {
					steps[i].Vulnerability = new(snap.ranking.Row(vulnerability))
					steps[i].OtherVulnerabilities = len(h.remoteAccessVulns) - 1
				}
			}
		}
		graph.Paths = append(graph.Paths, steps)
	}
	return graph, nil
}

// count returns the number of assets that have the given risk marks. Each of sn.censuses holds counts of assets by
// their marks.
func (sn *snapshot) count(marks risk.Marks) (n int) {
	for _, c := range sn.censuses {
		n += c.Count(marks)
	}
	return n
}
