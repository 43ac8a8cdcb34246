package vulnmgmt

import (
	"cmp"
	"iter"
	"sync"
	"time"
	"unique"

	"fengsui/analyze/vuln"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/strutil"
	"fengsui/node/feature/assets/lookup"
)

// Ranking is a snapshot of the vulnerabilities at a selection of sites, called a scope. It computes the priority of
// each vulnerability, so that callers can rank them. It is not safe for concurrent use.
type Ranking struct {
	Hosts  []*Host // sorted by site
	Assets lookup.View

	catalog  *activeCatalog
	now      int64
	enriched map[unique.Handle[Definition]]*EnrichedDefinition
	websites func() map[string][]registeredWebsite // by host name; read on first use
}

// Ranking returns a snapshot for querying a scope.
func (svc *Service) Ranking(scope string) (*Ranking, error) {
	view, err := svc.cfg.View()
	if err := cmp.Or(err, svc.loadIndex()); err != nil {
		return nil, err
	}
	return &Ranking{
		Hosts:    svc.index.hostsOf(func(site identity.Site) bool { return svc.cfg.Covers(scope, site) }),
		Assets:   view,
		catalog:  svc.catalog.Load(),
		now:      time.Now().UnixMilli(),
		enriched: map[unique.Handle[Definition]]*EnrichedDefinition{},
		websites: sync.OnceValue(func() map[string][]registeredWebsite {
			if svc.cfg.Websites == nil {
				return nil
			}
			return indexWebsites(svc.cfg.Websites())
		}),
	}, nil
}

// EnrichedDefinition is a Definition, the part of a vulnerability that all affected hosts share, with additional data
// from the catalogue of known vulnerabilities. Alias is the number of the CVE in a Chinese national database. Exploited
// means that the vulnerability has been exploited in the wild.
type EnrichedDefinition struct {
	Definition
	Alias     string  `json:"alias,omitempty" doc:"the national number of a CVE"`
	Exploited bool    `json:"exploited,omitempty" doc:"attacks on it have been seen in the world"`
	EPSS      float64 `json:"epss,omitempty"`

	priorities [2][2]uint8 // indexed by [exposed][on an important asset]
	alertLevel uint8       // severity on the scale of alerts and tickets
	facetBits  uint16      // one bit for each listing filter that the definition matches
	// missingWords has a bit for each word of a text search that the definition does not contain. It holds the
	// special value unsearched until the search has examined this definition.
	missingWords wordMask
}

// points returns the terms whose sum is the priority. exposed and important describe the affected asset.
func (d *EnrichedDefinition) points(exposed, important bool) vuln.Points {
	// Exploit means only that a scanner knows of an exploit, whereas Exploited means that attacks have been observed.
	v := vuln.Vulnerability{Severity: d.Severity, Exploit: d.Exploit}
	// Potential means that the vulnerability was inferred from a product version, and not confirmed by a test.
	if d.Potential {
		v.Status = vuln.Potential
	}
	return v.Points(vuln.Circumstances{Exploited: d.Exploited, EPSS: d.EPSS, Exposed: exposed, Important: important})
}

// IsSevere reports whether the severity is high or critical.
func (d *EnrichedDefinition) IsSevere() bool { return d.Severity >= vuln.High }

// GivesRemoteAccess reports whether the vulnerability lets an attacker take over a machine over the network. It must
// not be limited to local access. It must also either be severe and affect a listening port, or have been exploited in
// the wild.
func (d *EnrichedDefinition) GivesRemoteAccess() bool {
	severeOnOpenPort := d.IsSevere() && d.Port != 0
	return !d.Local && (d.Exploited || severeOnOpenPort)
}

// enrich adds the catalogue's data to a definition, and caches the result.
func (r *Ranking) enrich(handle unique.Handle[Definition]) *EnrichedDefinition {
	def := r.enriched[handle]
	if def != nil {
		return def
	}
	def = &EnrichedDefinition{Definition: handle.Value(), missingWords: unsearched}
	catalogEntry := r.catalog.Entry(def.Number)
	def.Alias = catalogEntry.Alias
	def.Exploited = catalogEntry.Exploited
	def.EPSS = catalogEntry.EPSS
	def.TitleZH = cmp.Or(def.TitleZH, catalogEntry.TitleZH)
	def.Severity = cmp.Or(def.Severity, catalogEntry.Severity)
	// Local is also set if the CVSS vector requires local or physical access, or affects only availability.
	def.Local = def.Local || givesNoFoothold(catalogEntry.Vector)
	// Number is a CVE, CNVD or CNNVD identifier. Replace a title that only repeats it.
	if def.Title == def.Number {
		def.Title = cmp.Or(catalogEntry.Title, strutil.Shorten(catalogEntry.Description, 120), def.Title)
	}
	// Precompute the priority for each combination of exposed and important.
	for _, exposed := range []bool{false, true} {
		for _, important := range []bool{false, true} {
			def.priorities[boolToInt(exposed)][boolToInt(important)] = uint8(def.points(exposed, important).Sum())
		}
	}
	// alertLevel runs from 1 (critical) to 4 (low).
	def.alertLevel = uint8(Level(def.Severity))
	// A listing can be filtered by a facet: a severity, a kind, or "exploited". A severity below low counts as low.
	def.facetBits = facetBit(max(def.Severity, vuln.Low).String()) | facetBit(def.Kind)
	if def.Exploited {
		def.facetBits |= facetBit("exploited")
	}
	r.enriched[handle] = def
	return def
}

// Ranked is one vulnerability of one host, with its priority. The priority depends on whether the affected port is
// exposed to the Internet, and on whether the host is an important asset. tracking holds the ID, times and ticket of
// the vulnerability on that host.
//
// A listing may create a million Ranked values, so the type is kept small and is passed by value to stay off the heap.
type Ranked struct {
	*EnrichedDefinition
	State              State
	Priority           int
	Exposed, important bool

	host     *Host
	tracking *tracking
}

// ID returns the vulnerability's ID, which is the same at every site.
func (r *Ranked) ID() string { return r.tracking.ID }

// FirstSeenAndFixed returns when the vulnerability was first seen, and when it was fixed.
func (r *Ranked) FirstSeenAndFixed() (first, fixed time.Time) {
	return timeFromMillis(r.tracking.FirstSeen), timeFromMillis(r.tracking.FixedAt)
}

// KnownSince returns the time from which the site could have acted on the vulnerability.
func (r *Ranked) KnownSince() time.Time {
	return timeFromMillis(max(r.tracking.FirstSeen, r.tracking.RecordedAt))
}

// VulnerabilitiesOf yields the vulnerabilities of host h, ranked in the context of its asset a.
func (r *Ranking) VulnerabilitiesOf(h *Host, a *lookup.Asset) iter.Seq[Ranked] {
	return func(yield func(Ranked) bool) {
		important := a.Important()
		// Port 0 asks whether the asset is exposed at all.
		exposed := a.Exposed(0)
		for i := range h.items {
			it := &h.items[i]
			ranked := Ranked{
				EnrichedDefinition: r.enrich(it.definition),
				State:              it.state(r.now),
				important:          important,
				host:               h,
				tracking:           &it.tracking,
			}
			ranked.Exposed = exposed && a.Exposed(ranked.Port)
			ranked.Priority = int(ranked.priorities[boolToInt(ranked.Exposed)][boolToInt(important)])
			if !yield(ranked) {
				return
			}
		}
	}
}

func boolToInt(set bool) uint16 {
	if set {
		return 1
	}
	return 0
}

// HostsWith returns the hosts that have a wanted vulnerability, whether or not it is fixed.
func (r *Ranking) HostsWith(wanted func(*EnrichedDefinition) bool) map[*Host]bool {
	hosts := map[*Host]bool{}
	cache := map[unique.Handle[Definition]]bool{}
	for _, h := range r.Hosts {
		for i := range h.items {
			definition := h.items[i].definition
			matches, cached := cache[definition]
			if !cached {
				matches = wanted(r.enrich(definition))
				cache[definition] = matches
			}
			if matches {
				hosts[h] = true
			}
		}
	}
	return hosts
}

// Row is a vulnerability in a list. Priority, from 0 to 100, is the sum of Points. First and Seen are the times at
// which the vulnerability was first and last seen. In State, "false" means a false positive and "mended" means fixed.
type Row struct {
	ID    string        `json:"id"`
	Site  identity.Site `json:"site"`
	Host  string        `json:"host"`
	Asset lookup.Label  `json:"asset"`
	Zone  string        `json:"zone,omitempty"`
	EnrichedDefinition
	Priority int         `json:"priority" doc:"0 to 100: the sum of its points"`
	Points   vuln.Points `json:"points"`
	State    State       `json:"state" enum:"open,ticketed,accepted,false,mended"`
	Ticket   string      `json:"ticket,omitempty"`
	First    time.Time   `json:"first"`
	Seen     time.Time   `json:"seen,omitzero"`
	Fixed    time.Time   `json:"mended,omitzero"`
	// Until is the end of a risk acceptance.
	Until time.Time `json:"until,omitzero" doc:"it is accepted"`
}

// Row expands a Ranked into a Row.
func (r *Ranking) Row(ranked Ranked) Row {
	a := r.Assets.At(ranked.host.Site, ranked.host.Addr)
	track := ranked.tracking
	return Row{
		ID:                 track.ID,
		Site:               ranked.host.Site,
		Host:               ranked.host.Host,
		Asset:              r.labelOf(ranked.host, &ranked.Definition, a.Label()),
		Zone:               zoneOf(ranked.host, &a),
		EnrichedDefinition: *ranked.EnrichedDefinition,
		Priority:           ranked.Priority,
		Points:             ranked.points(ranked.Exposed, ranked.important),
		State:              ranked.State,
		Ticket:             track.Ticket,
		First:              timeFromMillis(track.FirstSeen),
		Seen:               timeFromMillis(track.LastSeen),
		Fixed:              timeFromMillis(track.FixedAt),
		Until:              timeFromMillis(track.AcceptedUntil),
	}
}

func zoneOf(h *Host, a *lookup.Asset) string {
	if h.Zone == "" && a.Machine != nil {
		return a.Machine.Zone
	}
	return h.Zone
}
