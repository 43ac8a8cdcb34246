package vulnmgmt

import (
	"cmp"
	"iter"
	"time"
	"unique"

	"fengsui/analyze/vuln"
	"fengsui/gmcrypto/identity"
	"fengsui/node/feature/assets/lookup"
)

// Ranking is the vulnerabilities of a scope at one moment, for one goroutine.
type Ranking struct {
	Hosts  []*Host // by site
	Estate lookup.View

	known *knowledge
	now   int64
	flaws map[unique.Handle[Flaw]]*Known
}

// Ranking begins a question about a scope.
func (r *Service) Ranking(scope string) (*Ranking, error) {
	view, err := r.cfg.View()
	if err := cmp.Or(err, r.load()); err != nil {
		return nil, err
	}
	return &Ranking{
		Hosts: r.index.of(func(site identity.Site) bool { return r.cfg.Covers(scope, site) }), Estate: view,
		known: r.known.Load(), now: time.Now().UnixMilli(), flaws: map[unique.Handle[Flaw]]*Known{},
	}, nil
}

// Known is a flaw with what the catalogue says of it.
type Known struct {
	Flaw
	Alias     string  `json:"alias,omitempty" doc:"the national number of a CVE"`
	Exploited bool    `json:"exploited,omitempty" doc:"attacks on it have been seen in the world"`
	EPSS      float64 `json:"epss,omitempty"`

	priorities [2][2]uint8 // by whether it is exposed, and on an important asset
	level      uint8
	facets     uint16
	lacks      words // of a search
}

func (k *Known) points(exposed, important bool) vuln.Points {
	w := vuln.Vulnerability{Severity: k.Severity, Exploit: k.Exploit}
	if k.Potential {
		w.Status = vuln.Potential
	}
	return w.Points(vuln.Circumstances{Exploited: k.Exploited, EPSS: k.EPSS, Exposed: exposed, Important: important})
}

// Grave tells that it is high or critical.
func (k *Known) Grave() bool { return k.Severity >= vuln.High }

// Opens tells that a machine can be taken by it over the network. Of a package that is not known to listen this is believed only when it has been done.
func (k *Known) Opens() bool { return !k.Local && (k.Exploited || k.Grave() && k.Port != 0) }

func (g *Ranking) flaw(handle unique.Handle[Flaw]) *Known {
	k := g.flaws[handle]
	if k != nil {
		return k
	}
	k = &Known{Flaw: handle.Value(), lacks: unsearched}
	e := g.known.Entry(k.Number)
	k.Alias, k.Exploited, k.EPSS, k.TitleZH = e.Alias, e.Exploited, e.EPSS, cmp.Or(k.TitleZH, e.TitleZH)
	if k.Severity, k.Local = cmp.Or(k.Severity, e.Severity), k.Local || givesNoFoothold(e.Vector); k.Title == k.Number {
		k.Title = cmp.Or(e.Title, cut(e.Description, 120), k.Title)
	}
	for i := range 4 {
		k.priorities[i/2][i%2] = uint8(k.points(i/2 == 1, i%2 == 1).Sum())
	}
	k.level = uint8(Level(k.Severity))
	k.facets = facet(max(k.Severity, vuln.Low).String()) | facet(k.Kind) | facet("exploited")*bit(k.Exploited)
	g.flaws[handle] = k
	return k
}

// Ranked is one vulnerability in its circumstances. A list makes a million, so it is small and stays off the heap.
type Ranked struct {
	*Known
	State              State
	Priority           int
	Exposed, important bool

	host   *Host
	course *course
}

// ID names it at every site.
func (w *Ranked) ID() string { return w.course.ID }

// Span says when it was first seen, and when mended.
func (w *Ranked) Span() (first, mended time.Time) {
	return moment(w.course.First), moment(w.course.Mended)
}

// Of yields the vulnerabilities of a host, which is that asset.
func (g *Ranking) Of(h *Host, a *lookup.Asset) iter.Seq[Ranked] {
	return func(yield func(Ranked) bool) {
		important, exposed := a.Important(), a.Exposed(0)
		for i := range h.items {
			it := &h.items[i]
			w := Ranked{Known: g.flaw(it.flaw), State: it.state(g.now), important: important, host: h, course: &it.course}
			w.Exposed = exposed && a.Exposed(w.Port)
			if w.Priority = int(w.priorities[bit(w.Exposed)][bit(important)]); !yield(w) {
				return
			}
		}
	}
}

func bit(so bool) uint16 {
	if so {
		return 1
	}
	return 0
}

// Bearing returns the hosts that have a certain flaw, mended or not.
func (g *Ranking) Bearing(wanted func(*Known) bool) map[*Host]bool {
	hosts, verdicts := map[*Host]bool{}, map[unique.Handle[Flaw]]bool{}
	for _, h := range g.Hosts {
		for i := range h.items {
			flaw := h.items[i].flaw
			is, judged := verdicts[flaw]
			if !judged {
				is = wanted(g.flaw(flaw))
				verdicts[flaw] = is
			}
			if is {
				hosts[h] = true
			}
		}
	}
	return hosts
}

// Row is a vulnerability in a list.
type Row struct {
	ID    string        `json:"id"`
	Site  identity.Site `json:"site"`
	Host  string        `json:"host"`
	Asset lookup.Label  `json:"asset"`
	Zone  string        `json:"zone,omitempty"`
	Known
	Priority int         `json:"priority" doc:"0 to 100: the sum of its points"`
	Points   vuln.Points `json:"points"`
	State    State       `json:"state" enum:"open,ticketed,accepted,false,mended"`
	Ticket   string      `json:"ticket,omitempty"`
	First    time.Time   `json:"first"`
	Seen     time.Time   `json:"seen,omitzero"`
	Mended   time.Time   `json:"mended,omitzero"`
	Until    time.Time   `json:"until,omitzero" doc:"it is accepted"`
}

// Row spells a vulnerability out.
func (g *Ranking) Row(w Ranked) Row {
	a, c := g.Estate.At(w.host.Site, w.host.Addr), w.course
	return Row{
		ID: c.ID, Site: w.host.Site, Host: w.host.Host, Asset: a.Label(), Zone: zoneOf(w.host, &a), Known: *w.Known,
		Priority: w.Priority, Points: w.points(w.Exposed, w.important),
		State: w.State, Ticket: c.Ticket, First: moment(c.First), Seen: moment(c.Seen), Mended: moment(c.Mended), Until: moment(c.Accepted),
	}
}

func zoneOf(h *Host, a *lookup.Asset) string {
	if h.Zone == "" && a.Machine != nil {
		return a.Machine.Zone
	}
	return h.Zone
}
