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

// hostRecord holds the merged vulnerabilities of one host.
type hostRecord struct {
	Name     string  `json:"name,omitempty"`
	Zone     string  `json:"zone,omitempty"`
	Surveyed int64   `json:"surveyed,omitempty"`
	Entries  []entry `json:"lines,omitempty"`
}

type entry struct {
	Definition
	tracking
	// if it was inferred only from a product version: a digest of that product and version
	Basis string `json:"basis,omitempty"`
}

// Kinds of vulnerabilities.
const (
	KindSoftware      = "flaw"
	KindConfiguration = vuln.TagConfiguration
	KindPassword      = vuln.TagPassword
)

// Definition is the part of a vulnerability that is shared by all hosts that have it.
type Definition struct {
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

// tracking is the per-host state of a vulnerability. Times are Unix milliseconds.
type tracking struct {
	ID            string `json:"id"`
	First         int64  `json:"first"`
	Seen          int64  `json:"seen"` // 0: no source reports it any more; any new report reopens it
	Fixed         int64  `json:"mended,omitempty"`
	Accepted      int64  `json:"accepted,omitempty"` // accepted until this time
	FalsePositive bool   `json:"false,omitempty"`
	Ticket        string `json:"ticket,omitempty"`
}

// An ID has idPrefixLetters letters for the site, host and definition, and portLetters for the port. It has no digits,
// which masking might mistake for personal data.
const (
	idPrefixLetters = 12
	portLetters     = 4
)

func hashLetters(n int, of ...string) string {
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

// sourceAssets is the source of findings from service banners. Like traffic, it is passive.
const sourceAssets = "assets"

// mergedReports is all source reports about a host, matched against the catalogue.
type mergedReports struct {
	hostRecord // built without regard to the previous record
	findings   []vuln.Finding
	members    [][]int // indexes of each entry's findings
	products   []vuln.Product
	sources    map[string]bool
}

func basisOf(p vuln.Product) string {
	return hashLetters(8, strconv.Itoa(int(p.Port)), p.Name, p.Version, p.CPE)
}

func (svc *Service) mergeReports(host string, k *activeCatalog) (*mergedReports, error) {
	reports, err := svc.reportsOf(host)
	if err != nil || len(reports) == 0 {
		return nil, err
	}
	all := &mergedReports{sources: map[string]bool{}}
	if addr, err := netip.ParseAddr(host); err == nil {
		all.Zone = svc.cfg.Zone(addr)
	}
	for _, it := range reports {
		st := it.Value
		all.sources[st.Source] = true
		if !isPassive(st.Source) {
			all.Surveyed = max(all.Surveyed, st.At.UnixMilli())
		}
		all.Name, all.findings, all.products = cmp.Or(all.Name, st.Name), append(all.findings, st.Findings...),
			append(all.products, st.Products...)
		for _, p := range st.Products {
			for _, f := range k.Affecting(p) {
				f.Title, f.Check, f.Seen, f.Evidence = f.IDs[0], basisOf(p), st.At, st.Source+": "+f.Evidence
				all.findings = append(all.findings, f)
			}
			if len(all.findings) > 10*perHostMax {
				svc.dropped.Add(1)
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
		l := entryOf(w, all.findings)
		l.ID = hashLetters(idPrefixLetters, svc.cfg.Site.String(), host, w.ID, w.Subject) + portPart(w.Port, w.Protocol)
		if l.Number == "" { // numbered vulnerabilities have public titles and need no masking
			l.Title = svc.cfg.Mask(l.Title)
			l.TitleZH = svc.cfg.Mask(l.TitleZH)
			l.Component = svc.cfg.Mask(l.Component)
		}
		all.Entries, all.members = append(all.Entries, l), append(all.members, w.Findings)
	}
	return all, nil
}

func entryOf(w vuln.Vulnerability, findings []vuln.Finding) entry {
	l := entry{Definition: Definition{
		Number:    truncate(w.ID, 40),
		Title:     truncate(w.Title, 200),
		Kind:      KindSoftware,
		Severity:  w.Severity,
		Port:      w.Port,
		Protocol:  w.Protocol,
		Tools:     truncate(strings.Join(w.Tools, " "), 200),
		Potential: w.Status == vuln.Potential,
		Exploit:   w.Exploit,
	}}
	for _, i := range w.Findings {
		f := &findings[i]
		l.TitleZH = cmp.Or(l.TitleZH, truncate(f.TitleZH, 200))
		l.FixedIn = cmp.Or(l.FixedIn, truncate(f.FixedIn, 100))
		l.Component = cmp.Or(l.Component, truncate(strings.TrimSpace(f.Component+" "+f.Version), 100))
		l.Local = l.Local || givesNoFoothold(f.Vector)
		first := clampTime(f.FirstSeen, f.Seen).UnixMilli()
		l.First = min(cmp.Or(l.First, first), first)
		l.Seen = max(l.Seen, f.Seen.UnixMilli())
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

// givesNoFoothold reports whether a CVSS vector requires local or physical access, or affects only availability.
func givesNoFoothold(vector string) bool {
	return strings.Contains(vector, "AV:L") || strings.Contains(vector, "AV:P") ||
		strings.Contains(vector, "/C:N/I:N") || strings.Contains(vector, "/VC:N/VI:N")
}

// reuseIDs gives each entry that continues an old entry the old ID, and returns the old entries by ID. A vulnerability
// thus keeps its identity when a second tool adds its port.
func (r *mergedReports) reuseIDs(old []entry) map[string]entry {
	byID := make(map[string]entry, len(old))
	orphans := map[string]entry{}
	present := make(map[string]bool, len(r.Entries))
	for _, l := range r.Entries {
		present[l.ID] = true
	}
	for _, l := range old {
		byID[l.ID] = l
		if !present[l.ID] {
			orphans[l.ID[:idPrefixLetters]] = l
		}
	}
	for i, l := range r.Entries {
		if o, ok := orphans[l.ID[:idPrefixLetters]]; ok && byID[l.ID].ID == "" &&
			(o.Port == 0 || l.Port == 0 || o.Port == l.Port) {
			r.Entries[i].ID = o.ID
			delete(orphans, l.ID[:idPrefixLetters])
		}
	}
	return byID
}

// carryOver copies the tracking state from the old entries, and decides the outcome of those that no source reports any
// more.
func (r *mergedReports) carryOver(old []entry, k *activeCatalog, now time.Time, out *Outcome) {
	rest := r.reuseIDs(old)
	for i := range r.Entries {
		l := &r.Entries[i]
		o, known := rest[l.ID]
		delete(rest, l.ID)
		if known && (o.Fixed == 0 || l.Seen <= o.Fixed && o.Seen != 0) {
			l.First = min(o.First, l.First)
			l.Fixed = o.Fixed
			l.Ticket = o.Ticket
		} else {
			out.New++
		}
	}
	var installed map[string]bool
	for _, o := range old {
		if _, missing := rest[o.ID]; !missing {
			continue
		}
		if o.Basis != "" && installed == nil {
			installed = map[string]bool{}
			for _, p := range r.products {
				installed[basisOf(p)] = true
			}
		}
		switch {
		case o.Fixed != 0 && now.Sub(time.UnixMilli(o.Fixed)) > fixedRetention:
			continue
		case o.Fixed != 0:
			o.Seen = 0
		case r.wasEvicted(o):
			continue
		case k.edition == 0 && installed[o.Basis]:
		case installed[o.Basis], k.Canonical(o.Number) != o.Number:
			// the catalogue has dropped or renumbered it, so it does not count as fixed
			continue
		default:
			o.Fixed = now.UnixMilli()
			o.Seen = 0
			out.Fixed++
		}
		r.Entries = append(r.Entries, o)
	}
}

// rebuildLocked rebuilds the records of hosts, calls edit on each entry if edit is not nil, and writes the records that
// changed. The caller holds the writing mutex.
func (svc *Service) rebuildLocked(hosts []string, edit func(*tracking), out *Outcome) error {
	decisions, err := svc.decisions.All()
	if err != nil {
		return err
	}
	k := svc.catalog.Load()
	now := time.Now()
	changed := map[string]hostRecord{}
	for _, host := range hosts {
		old, had, errOld := svc.hostRecords.Get(svc.cfg.Site, host)
		all, err := svc.mergeReports(host, k)
		if err := cmp.Or(errOld, err); err != nil {
			return fmt.Errorf("read what is known of %s: %w", host, err)
		}
		if all == nil {
			continue
		}
		all.carryOver(old.Entries, k, now, out)
		for i := range all.Entries {
			c := &all.Entries[i].tracking
			decisions[c.ID].apply(c)
			if edit != nil {
				edit(c)
			}
		}
		out.Dropped += all.trimToFit()
		if !had || all.Name != old.Name || all.Zone != old.Zone || all.Surveyed != old.Surveyed ||
			!slices.Equal(all.Entries, old.Entries) {
			changed[host] = all.hostRecord
		}
	}
	if k.edition == 0 {
		svc.writtenWithoutCatalog.Store(true)
	}
	if len(changed) == 0 {
		return nil
	}
	return svc.hostRecords.PutAll(changed)
}

// rebuild takes the writing mutex and calls rebuildLocked, for callers that store no source reports.
func (svc *Service) rebuild(edit func(*tracking), hosts ...string) error {
	svc.writing.Lock()
	defer svc.writing.Unlock()
	return svc.rebuildLocked(hosts, edit, &Outcome{})
}

// trimToFit sorts the entries, unfixed and most severe first, and drops those beyond the count and size limits.
func (r *hostRecord) trimToFit() (dropped int) {
	slices.SortFunc(r.Entries, func(a, b entry) int {
		return cmp.Or(cmp.Compare(min(a.Fixed, 1), min(b.Fixed, 1)), cmp.Compare(b.Severity, a.Severity),
			cmp.Compare(a.ID, b.ID))
	})
	const surelyFit = 300
	if len(r.Entries) <= surelyFit {
		return 0
	}
	dropped = max(0, len(r.Entries)-perHostMax)
	r.Entries = r.Entries[:len(r.Entries)-dropped]
	return dropped + shrink(&r.Entries, lwwstore.ValueMax*7/8)
}
