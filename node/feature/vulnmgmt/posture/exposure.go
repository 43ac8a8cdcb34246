package posture

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/risk"
	"fengsui/node/feature/vulnmgmt"
	"fengsui/node/soc/triage"
	"fengsui/node/storage/docstore"
)

// Query asks who is exposed. What its parts name is taken together.
type Query struct {
	Scope   string `query:"scope" pattern:"^[0-9]{6,12}!?$"`
	Package string `query:"package" maxLength:"100" doc:"the name of a warning's package that is in force"`
	Warning string `query:"warning" maxLength:"40" doc:"the number of a warning: its packages, and the flaws that its text names"`
	Text    string `query:"q" maxLength:"2000" doc:"any text with numbers of CVE, CNVD or CNNVD"`
}

// Exposure is whom some flaws concern, and how that has gone.
type Exposure struct {
	Numbers    []string  `json:"numbers"`
	Assets     []Exposed `json:"assets" doc:"the first 500, the greatest risk first"`
	Total      int       `json:"total"`
	Now        Hour      `json:"now"`
	Hours      []Hour    `json:"hours" doc:"since the first asset was concerned: from one day to seven"`
	Unsurveyed int       `json:"unsurveyed" doc:"assets at which nobody has lately looked: they may be exposed too"`
	Partial    bool      `json:"partial,omitempty" doc:"some of the week's alerts could not be counted"`
}

// Exposed is an asset that has one of the flaws, or was attacked for it.
type Exposed struct {
	Who
	Weakness *vulnmgmt.Row `json:"weakness,omitempty"`
	Fate
}

// Fate says since when each thing is so.
type Fate struct {
	Weak     time.Time `json:"weak,omitzero"`
	Attacked time.Time `json:"attacked,omitzero"`
	Fell     time.Time `json:"fell,omitzero"`
	Mended   time.Time `json:"mended,omitzero" doc:"the last of the flaws"`
}

// Hour counts assets by how they stood at its end.
type Hour struct {
	At       time.Time `json:"at"`
	Weak     int       `json:"weak" doc:"and not yet mended"`
	Attacked int       `json:"attacked"`
	Fallen   int       `json:"fallen"`
	Mended   int       `json:"mended"`
}

const exposedMax = 500

var publicNumber = regexp.MustCompile(`(CVE|CNVD|CNNVD)-\d{4,6}-\d{3,8}`)

// subject is the numbers of flaws, and the rules and indicators by which attacks on them are known.
type subject struct{ numbers, signs []string }

func (d *Service) subjectOf(ctx context.Context, q Query) (s subject, err error) {
	texts, found := []string{q.Text}, q.Package == ""
	if q.Warning != "" {
		v, err := d.cfg.Cases.View(ctx, staff, q.Warning)
		if err != nil {
			return s, err
		}
		texts = append(texts, v.Title, v.Text)
		for _, report := range v.Reports {
			for _, f := range report.Fields {
				texts = append(texts, f.Value)
			}
		}
	}
	s.numbers = append([]string{}, publicNumber.FindAllString(strings.ToUpper(strings.Join(texts, " ")), 1000)...)
	for _, p := range d.cfg.Weaknesses.Packages() {
		if p.Name == q.Package || q.Warning != "" && p.Warning == q.Warning {
			found, s.signs = true, slices.Concat(s.signs, p.Rules, p.Indicators)
			for _, f := range p.Flaws {
				s.numbers = append(s.numbers, f.ID)
			}
		}
	}
	if !found {
		return s, fmt.Errorf("%w: no package %q is in force here", docstore.ErrUnknown, q.Package)
	}
	slices.Sort(s.numbers)
	slices.Sort(s.signs)
	s.numbers = slices.Compact(s.numbers)
	return s, nil
}

func among(sorted []string, texts ...string) bool {
	return slices.ContainsFunc(texts, func(text string) bool {
		_, found := slices.BinarySearch(sorted, text)
		return found && text != ""
	})
}

func (s subject) shownBy(g *triage.Group) bool {
	return among(s.signs, g.Rule, g.Indicator, g.Source, g.Target) || among(s.numbers, publicNumber.FindAllString(g.Msg, 8)...)
}

// Exposure holds flaws against the assets of a scope.
func (d *Service) Exposure(ctx context.Context, q Query) (Exposure, error) {
	about, err := d.subjectOf(ctx, q)
	out := Exposure{Numbers: about.numbers, Assets: []Exposed{}, Hours: []Hour{}}
	if err != nil || len(about.numbers) == 0 {
		return out, err
	}
	p, err := d.picture(ctx, q.Scope)
	if err != nil {
		return out, err
	}
	var fates []Fate
	began, bearing := p.at.Add(-day), map[*standing]bool{}
	for h := range p.ranking.HostsWith(func(k *vulnmgmt.EnrichedDefinition) bool { return among(about.numbers, k.Number, k.Alias) }) {
		bearing[p.find(h.Site, h.Host)] = true
	}
	for _, s := range p.assets {
		if !bearing[s] && len(s.alerts) == 0 {
			continue
		}
		fate, w := p.fate(s, about)
		if fate == (Fate{}) {
			continue
		}
		if fates, began = append(fates, fate), earlier(began, earlier(fate.Weak, fate.Attacked)); len(fates) <= exposedMax {
			e := Exposed{Who: s.who(), Fate: fate}
			if w.EnrichedDefinition != nil {
				e.Weakness = new(p.ranking.Row(w))
			}
			out.Assets = append(out.Assets, e)
		}
	}
	for at := p.at.Add(-min(p.at.Sub(began), alertsOf)).Truncate(time.Hour); at.Before(p.at) && len(fates) > 0; at = at.Add(time.Hour) {
		out.Hours = append(out.Hours, tally(fates, at))
	}
	out.Total, out.Now, out.Unsurveyed, out.Partial = len(fates), tally(fates, p.at), len(p.assets)-p.count(risk.Surveyed), p.partial
	out.Hours = append(out.Hours, out.Now)
	return out, nil
}

// fate also returns the vulnerability that matters most. No moment of it is later than the picture, whatever the clock of a site below says.
func (p *picture) fate(s *standing, about subject) (f Fate, worst vulnmgmt.Ranked) {
	for w := range p.weaknesses(s) {
		if w.State == vulnmgmt.FalsePositive || !among(about.numbers, w.Number, w.Alias) {
			continue
		}
		first, mended := w.Span()
		if f.Weak = earlier(f.Weak, earlier(first, p.at)); mended.After(f.Mended) {
			f.Mended = earlier(mended, p.at)
		}
		if worst.EnrichedDefinition == nil || w.State.Exists() && (!worst.State.Exists() || w.Priority > worst.Priority) {
			worst = w
		}
	}
	if worst.State != vulnmgmt.Fixed {
		f.Mended = time.Time{}
	}
	for _, g := range s.alerts {
		if about.shownBy(g) {
			f.Attacked = earlier(f.Attacked, earlier(g.First, p.at))
		}
	}
	for _, g := range s.alerts {
		if !f.Attacked.IsZero() && !g.First.Before(f.Attacked) && breach(g, p.find(g.Origin, g.Source) == s) {
			f.Fell = earlier(f.Fell, earlier(g.First, p.at))
		}
	}
	return f, worst
}

// earlier takes a missing moment for never.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

func tally(fates []Fate, at time.Time) Hour {
	h := Hour{At: at}
	by := func(t time.Time) int {
		if t.IsZero() || t.After(at) {
			return 0
		}
		return 1
	}
	for _, f := range fates {
		h.Weak, h.Mended = h.Weak+max(0, by(f.Weak)-by(f.Mended)), h.Mended+by(f.Mended)
		h.Attacked, h.Fallen = h.Attacked+by(f.Attacked), h.Fallen+by(f.Fell)
	}
	return h
}
