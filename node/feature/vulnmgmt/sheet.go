package vulnmgmt

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"fengsui/analyze/vuln"
	"fengsui/analyze/vuln/catalog"
	"fengsui/gmcrypto"
	"fengsui/node/storage/lwwstore"
)

// sheet is the vulnerabilities of one host.
type sheet struct {
	Name     string `json:"name,omitempty"`
	Zone     string `json:"zone,omitempty"`
	Surveyed int64  `json:"surveyed,omitempty"`
	Lines    []line `json:"lines,omitempty"`
}

type line struct {
	Flaw
	course
	Basis string `json:"basis,omitempty"` // digest of the product and version from which alone it was concluded
}

// Kinds of flaws.
const (
	KindFlaw          = "flaw"
	KindConfiguration = vuln.TagConfiguration
	KindPassword      = vuln.TagPassword
)

// Flaw is the part of a vulnerability that many hosts have alike.
type Flaw struct {
	Number    string        `json:"number,omitempty" doc:"CVE, CNVD or CNNVD"`
	Title     string        `json:"title"`
	TitleZH   string        `json:"title_zh,omitempty"`
	Kind      string        `json:"kind" enum:"flaw,configuration,password"`
	Severity  vuln.Severity `json:"severity" enum:"unrated,info,low,medium,high,critical"`
	Port      uint16        `json:"port,omitempty"`
	Protocol  string        `json:"protocol,omitempty"`
	Component string        `json:"component,omitempty" doc:"with its version"`
	FixedIn   string        `json:"fixed_in,omitempty"`
	Tools     string        `json:"tools" doc:"who has found it, with spaces between"`
	Potential bool          `json:"potential,omitempty" doc:"concluded from a version, not tried"`
	Exploit   bool          `json:"exploit,omitempty" doc:"a tool knows of one"`
	Local     bool          `json:"local,omitempty" doc:"it gives no foothold over the network"`
}

// course is the part that is one host's own. Times are milliseconds since 1970.
type course struct {
	ID       string `json:"id"`
	First    int64  `json:"first"`
	Seen     int64  `json:"seen"` // 0: no source names it any more, and any that does brings it back
	Mended   int64  `json:"mended,omitempty"`
	Accepted int64  `json:"accepted,omitempty"` // until when
	False    bool   `json:"false,omitempty"`
	Ticket   string `json:"ticket,omitempty"`
}

// An ID is so many letters for site, host and flaw, and so many for the port. It has no digits, which masking might take for a person's number.
const (
	flawLetters = 12
	portLetters = 4
)

func letters(n int, of ...string) string {
	sum := gmcrypto.SM3([]byte(strings.Join(of, "\x00")))
	for i := range n {
		sum[i] = 'a' + sum[i]%26
	}
	return string(sum[:n])
}

func portPart(port uint16, protocol string) string {
	n := int(port) + (1+slices.Index([]string{"tcp", "udp", "sctp"}, protocol))<<16
	return string([]byte{'a' + byte(n%26), 'a' + byte(n/26%26), 'a' + byte(n/26/26%26), 'a' + byte(n/26/26/26)})
}

// sourceAssets is the survey of banners. Like traffic it notices vulnerabilities, but has not looked for them.
const sourceAssets = "assets"

// reading is all statements about a host, held against the catalogue.
type reading struct {
	sheet    // as if nothing had been known before
	findings []vuln.Finding
	members  [][]int // the findings of each line
	products []vuln.Product
	sources  map[string]bool
}

func basisOf(p vuln.Product) string {
	return letters(8, strconv.Itoa(int(p.Port)), p.Name, p.Version, p.CPE)
}

func (r *Service) read(host string, k *knowledge) (*reading, error) {
	statements, err := r.statementsOf(host)
	if err != nil || len(statements) == 0 {
		return nil, err
	}
	all := &reading{sources: map[string]bool{}}
	if addr, err := netip.ParseAddr(host); err == nil {
		all.Zone = r.cfg.Zone(addr)
	}
	for _, it := range statements {
		st := it.Value
		if all.sources[st.Source] = true; !passive(st.Source) {
			all.Surveyed = max(all.Surveyed, st.At.UnixMilli())
		}
		all.Name, all.findings, all.products = cmp.Or(all.Name, st.Name), append(all.findings, st.Findings...), append(all.products, st.Products...)
		for _, p := range st.Products {
			for _, f := range k.Affecting(p) {
				f.Title, f.Check, f.Seen, f.Evidence = f.IDs[0], basisOf(p), st.At, st.Source+": "+f.Evidence
				all.findings = append(all.findings, f)
			}
			if len(all.findings) > 10*perHostMax {
				r.dropped.Add(1)
				break
			}
		}
	}
	for _, f := range all.findings {
		for i, id := range f.IDs {
			f.IDs[i] = k.Canonical(id)
		}
	}
	for _, w := range vuln.Merge(all.findings) {
		l := lineOf(w, all.findings)
		l.ID = letters(flawLetters, r.cfg.Site.String(), host, w.ID, w.Subject) + portPart(w.Port, w.Protocol)
		if l.Number == "" { // the others are titled after a public flaw
			l.Title, l.TitleZH, l.Component = r.cfg.Mask(l.Title), r.cfg.Mask(l.TitleZH), r.cfg.Mask(l.Component)
		}
		all.Lines, all.members = append(all.Lines, l), append(all.members, w.Findings)
	}
	return all, nil
}

func lineOf(w vuln.Vulnerability, findings []vuln.Finding) line {
	l := line{Flaw: Flaw{
		Number: cut(w.ID, 40), Title: cut(w.Title, 200), Kind: KindFlaw, Severity: w.Severity, Port: w.Port, Protocol: w.Protocol,
		Tools: cut(strings.Join(w.Tools, " "), 200), Potential: w.Status == vuln.Potential, Exploit: w.Exploit,
	}}
	for _, i := range w.Findings {
		f := &findings[i]
		l.TitleZH, l.FixedIn = cmp.Or(l.TitleZH, cut(f.TitleZH, 200)), cmp.Or(l.FixedIn, cut(f.FixedIn, 100))
		l.Component, l.Local = cmp.Or(l.Component, cut(strings.TrimSpace(f.Component+" "+f.Version), 100)), l.Local || givesNoFoothold(f.Vector)
		first := notAfter(f.FirstSeen, f.Seen).UnixMilli()
		l.First, l.Seen = min(cmp.Or(l.First, first), first), max(l.Seen, f.Seen.UnixMilli())
		for _, kind := range []string{KindConfiguration, KindPassword} {
			if slices.Contains(f.Tags, kind) {
				l.Kind = kind
			}
		}
		if l.Tools == catalog.Tool {
			l.Basis = f.Check
		}
	}
	return l
}

// givesNoFoothold reads a CVSS vector: the flaw takes a seat at the machine, or only stops it.
func givesNoFoothold(vector string) bool {
	return strings.Contains(vector, "AV:L") || strings.Contains(vector, "AV:P") || strings.Contains(vector, "/C:N/I:N") || strings.Contains(vector, "/VC:N/VI:N")
}

// pair gives each line that goes on an old one that one's ID, and returns the old ones by ID. A flaw stays the same vulnerability when a second tool says
// on which port it is.
func (all *reading) pair(old []line) map[string]line {
	byID, orphans, present := make(map[string]line, len(old)), map[string]line{}, make(map[string]bool, len(all.Lines))
	for _, l := range all.Lines {
		present[l.ID] = true
	}
	for _, l := range old {
		if byID[l.ID] = l; !present[l.ID] {
			orphans[l.ID[:flawLetters]] = l
		}
	}
	for i, l := range all.Lines {
		if o, ok := orphans[l.ID[:flawLetters]]; ok && byID[l.ID].ID == "" && (o.Port == 0 || l.Port == 0 || o.Port == l.Port) {
			all.Lines[i].ID = o.ID
			delete(orphans, l.ID[:flawLetters])
		}
	}
	return byID
}

// continues carries over what was known, and says what has become of the lines that nobody names any more.
func (all *reading) continues(old []line, k *knowledge, now time.Time, out *Outcome) {
	rest := all.pair(old)
	for i := range all.Lines {
		l := &all.Lines[i]
		o, known := rest[l.ID]
		if delete(rest, l.ID); known && (o.Mended == 0 || l.Seen <= o.Mended && o.Seen != 0) {
			l.First, l.Mended, l.Ticket = min(o.First, l.First), o.Mended, o.Ticket
		} else {
			out.New++
		}
	}
	var runs map[string]bool
	for _, o := range old {
		if _, gone := rest[o.ID]; !gone {
			continue
		}
		if o.Basis != "" && runs == nil {
			runs = map[string]bool{}
			for _, p := range all.products {
				runs[basisOf(p)] = true
			}
		}
		switch {
		case o.Mended != 0 && now.Sub(time.UnixMilli(o.Mended)) > mendedFor:
			continue
		case o.Mended != 0:
			o.Seen = 0
		case all.evicted(o):
			continue
		case k.edition == 0 && runs[o.Basis]:
		case runs[o.Basis], k.Canonical(o.Number) != o.Number: // the catalogue has changed its mind, or its name for it: nobody has mended anything
			continue
		default:
			o.Mended, o.Seen = now.UnixMilli(), 0
			out.Mended++
		}
		all.Lines = append(all.Lines, o)
	}
}

// rewrite makes the sheets of some hosts anew, lets edit change their lines, and writes those that differ. The caller holds r.writing.
func (r *Service) rewrite(hosts []string, edit func(*course), out *Outcome) error {
	decisions, err := r.decisions.All()
	if err != nil {
		return err
	}
	k, now, changed := r.known.Load(), time.Now(), map[string]sheet{}
	for _, host := range hosts {
		old, had, errOld := r.sheets.Get(r.cfg.Site, host)
		all, err := r.read(host, k)
		if err := cmp.Or(errOld, err); err != nil {
			return fmt.Errorf("read what is known of %s: %w", host, err)
		}
		if all == nil {
			continue
		}
		all.continues(old.Lines, k, now, out)
		for i := range all.Lines {
			c := &all.Lines[i].course
			if decisions[c.ID].apply(c); edit != nil {
				edit(c)
			}
		}
		out.Dropped += all.fit()
		if !had || all.Name != old.Name || all.Zone != old.Zone || all.Surveyed != old.Surveyed || !slices.Equal(all.Lines, old.Lines) {
			changed[host] = all.sheet
		}
	}
	if k.edition == 0 {
		r.blind.Store(true)
	}
	if len(changed) == 0 {
		return nil
	}
	return r.sheets.PutAll(changed)
}

// revise is rewrite for those who have nothing to file.
func (r *Service) revise(edit func(*course), hosts ...string) error {
	r.writing.Lock()
	defer r.writing.Unlock()
	return r.rewrite(hosts, edit, &Outcome{})
}

// fit puts the gravest that stand first, and cuts off those for which there is no room.
func (s *sheet) fit() (dropped int) {
	slices.SortFunc(s.Lines, func(a, b line) int {
		return cmp.Or(cmp.Compare(min(a.Mended, 1), min(b.Mended, 1)), cmp.Compare(b.Severity, a.Severity), cmp.Compare(a.ID, b.ID))
	})
	const surelyFit = 300
	if len(s.Lines) <= surelyFit {
		return 0
	}
	dropped = max(0, len(s.Lines)-perHostMax)
	s.Lines = s.Lines[:len(s.Lines)-dropped]
	return dropped + shrink(&s.Lines, lwwstore.ValueMax*7/8)
}
