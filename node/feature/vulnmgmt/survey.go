package vulnmgmt

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"
	"unicode"

	"fengsui/analyze/vuln"
	"fengsui/internal/strutil"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

// sourceReport holds the findings of one source, such as a scanner, for one host. Its key is the host, the source and a
// hash of the scan's scope, separated by newlines. All source reports of a host are merged into one host record, which
// is rebuilt whenever one of them changes.
type sourceReport struct {
	Source       string          `json:"source"`
	Name         string          `json:"name,omitempty"` // the host's name
	At           time.Time       `json:"at"`
	LastFullScan time.Time       `json:"covered,omitzero"`  // when the source last scanned the host completely
	Retests      []pastRetest    `json:"retests,omitempty"` // those that covered only a part of the host
	Findings     []storedFinding `json:"findings,omitempty"`
	Products     []vuln.Product  `json:"products,omitempty"`
	// HasWebsites is false in a report that was stored before findings had websites.
	HasWebsites bool `json:"has_websites,omitempty"`
}

// reportUpdate is the part of a survey that goes into one source report.
type reportUpdate struct {
	sourceReport
	coverage []vuln.Coverage
	isRetest bool
	// onlyIfStored means that the survey has nothing to add, and only retests what is stored under this key.
	onlyIfStored bool
}

// Outcome counts the changes made by a survey, which is a set of findings from one source.
//
// Informational counts the findings that are not vulnerabilities, such as open ports. Stale counts the findings that
// were ignored because the source has since reported a newer full scan. Dropped counts the findings that have no valid
// host, or that exceed the size limit of a host's report.
type Outcome struct {
	Hosts    int `json:"hosts"`
	Findings int `json:"findings"`
	// New counts new and reopened vulnerabilities.
	New           int `json:"new" doc:"weaknesses, also those that are back"`
	Fixed         int `json:"mended"`
	Informational int `json:"information" doc:"findings that are no weakness, such as an open port: only their products are kept"`
	Stale         int `json:"stale" doc:"findings that are older than the last retest by the same tool"`
	Dropped       int `json:"dropped" doc:"findings without a host, or beyond what one host may have"`
	// Uncovered counts the source's earlier findings that stay open, although their hosts were part of a retest.
	Uncovered int `json:"uncovered,omitempty" doc:"earlier findings whose website, port or check the retest left out"`
}

// hostsPerBatch is how many hosts are written with one disk flush.
const hostsPerBatch = 500

// Ingest stores a survey. After an error it may be partly stored, and it is safe to retry.
func (svc *Service) Ingest(ctx context.Context, s vuln.Survey) (Outcome, error) {
	return svc.ingest(ctx, s, nil)
}

// ingest is like Ingest. partlyScanned lists hosts whose scan was incomplete. Each gets a source report even if it has
// no findings, but does not count as fully scanned.
func (svc *Service) ingest(ctx context.Context, s vuln.Survey, partlyScanned []vuln.Host) (out Outcome, err error) {
	if !isValidName(s.Source) {
		return out, docstore.Invalidf("a scan result requires the name of its source")
	}
	if err := svc.loadIndex(); err != nil {
		return out, err
	}
	defer func() { svc.dropped.Add(uint64(out.Dropped)) }()
	reports := svc.splitSurvey(s, partlyScanned, &out)
	for hosts := range slices.Chunk(slices.Sorted(maps.Keys(reports)), hostsPerBatch) {
		if err := ctx.Err(); err != nil {
			return out, err
		}
		if err := svc.storeReports(hosts, reports, &out); err != nil {
			return out, fmt.Errorf("save the findings of %s: %w", s.Source, err)
		}
	}
	return out, nil
}

func isValidName(s string) bool {
	return s != "" && len(s) <= 255 && !strings.ContainsFunc(s, unicode.IsControl)
}

// normalizeHost returns the form of a host that is used as the key of host records.
func normalizeHost(s string) string {
	if addr, err := netip.ParseAddr(s); err == nil {
		return addr.Unmap().String()
	}
	return strings.ToLower(s)
}

// surveySplitter splits a survey into the updates of source reports.
type surveySplitter struct {
	source, scope string
	at            time.Time
	isRetest      bool
	names         nameResolver
	out           *Outcome
	// updates is indexed by the key of the host record, and then by the key of the source report.
	updates map[string]map[string]*reportUpdate
}

// updateFor returns the update for a host, and creates it if necessary. For an invalid host it returns an update that
// is not stored.
func (sp *surveySplitter) updateFor(h vuln.Host) *reportUpdate {
	reportedHost := normalizeHost(h.String())
	if !isValidName(reportedHost) {
		sp.out.Dropped++
		return &reportUpdate{}
	}
	update := sp.existingUpdateFor(sp.names.resolve(reportedHost), reportedHost)
	if update.onlyIfStored {
		update.onlyIfStored = false
		update.Name = strutil.Shorten(normalizeHost(h.Name), 255)
	}
	return update
}

// existingUpdateFor is like updateFor, but its update applies only if the source report exists.
func (sp *surveySplitter) existingUpdateFor(hostKey, reportedHost string) *reportUpdate {
	// The key ends in a 12-letter hash of the survey's scope and the host as reported. The scope says which part of
	// the host was scanned.
	reportKey := hostKey + "\n" + sp.source + "\n" + hashLetters(12, sp.scope, reportedHost)
	if sp.updates[hostKey] == nil {
		sp.updates[hostKey] = map[string]*reportUpdate{}
	}
	if sp.updates[hostKey][reportKey] == nil {
		sp.updates[hostKey][reportKey] = &reportUpdate{
			sourceReport: sourceReport{Source: sp.source, At: sp.at},
			isRetest:     sp.isRetest,
			onlyIfStored: true,
		}
	}
	return sp.updates[hostKey][reportKey]
}

// splitSurvey splits a survey into the updates of source reports, and counts its hosts and findings. The outer map is
// indexed by the key of the host record, and the inner map by the key of the source report.
func (svc *Service) splitSurvey(
	s vuln.Survey, partlyScanned []vuln.Host, out *Outcome,
) map[string]map[string]*reportUpdate {
	at := clampTime(s.At, time.Now())
	sp := surveySplitter{
		source:   s.Source,
		scope:    s.Scope,
		at:       at,
		isRetest: s.Examined != nil,
		names:    nameResolver{index: &svc.index},
		out:      out,
		updates:  map[string]map[string]*reportUpdate{},
	}
	for _, h := range partlyScanned {
		sp.updateFor(h)
	}
	for _, h := range s.Covered {
		sp.updateFor(h).LastFullScan = at
	}
	products := slices.Clip(s.Products)
	for _, f := range s.Findings {
		f.Tool = cmp.Or(f.Tool, s.Source)
		f.Status = cmp.Or(f.Status, vuln.Open)
		f.Seen = clampTime(f.Seen, at)
		products = append(products, f.Products()...)
		// A finding that is only informational, such as an open port, contributes nothing but its products. NeedsFix
		// reports whether the finding's status means that it is still present.
		if f.Severity == vuln.Info && len(f.IDs) == 0 && f.Status.NeedsFix() {
			out.Informational++
			continue
		}
		report := sp.updateFor(f.Host)
		report.Findings = append(report.Findings, storedFinding{Finding: trimFinding(f)})
	}
	seenProducts := map[vuln.Product]bool{}
	for _, p := range products {
		if report := sp.updateFor(p.Host); !seenProducts[p] {
			seenProducts[p] = true
			report.Products = append(report.Products, vuln.Product{
				Website:  strutil.Shorten(p.Website, 255),
				Port:     p.Port,
				Protocol: normalizeProtocol(p.Port, p.Protocol),
				Name:     strutil.Shorten(p.Name, 100),
				Version:  strutil.Shorten(p.Version, 100),
				CPE:      strutil.Shorten(p.CPE, 200),
			})
		}
	}
	out.Hosts = len(sp.updates)
	out.Findings = len(s.Findings)
	sp.addCoverage(s)
	return sp.updates
}

// clampTime returns t in UTC, or limit if t is unset or later than limit.
func clampTime(t, limit time.Time) time.Time {
	if t.Unix() <= 0 || t.After(limit) {
		t = limit
	}
	return t.UTC()
}

func normalizeProtocol(port uint16, protocol string) string {
	if port == 0 {
		return ""
	}
	return cmp.Or(strutil.Shorten(strings.ToLower(protocol), 8), "tcp")
}

// trimFinding prepares a finding for storage, and limits the size of its texts and lists. It clears the host and the
// CPEs, which the source report holds in its key and its products.
func trimFinding(f vuln.Finding) vuln.Finding {
	f.Host = vuln.Host{}
	f.CPEs = nil
	f.Website = strutil.Shorten(f.Website, 255)
	f.Protocol = normalizeProtocol(f.Port, f.Protocol)
	f.Severity = min(max(f.Severity, vuln.Unrated), vuln.Critical)
	f.Title = strutil.Shorten(f.Title, 1000)
	f.Description = strutil.Shorten(f.Description, 2000)
	f.Solution = strutil.Shorten(f.Solution, 1000)
	f.Evidence = strutil.Shorten(f.Evidence, 1000)
	f.URLs = f.URLs[:min(len(f.URLs), 10)]
	f.References = f.References[:min(len(f.References), 5)]
	return f
}

// storeReports writes the source reports of hosts, and then rebuilds their host records.
func (svc *Service) storeReports(hosts []string, reports map[string]map[string]*reportUpdate, out *Outcome) error {
	svc.hostRecordMu.Lock()
	defer svc.hostRecordMu.Unlock()
	merged := map[string]sourceReport{}
	addsFindings := false
	for _, host := range hosts {
		for key, update := range reports[host] {
			report, stored, err := svc.sourceReports.Get(svc.cfg.Site, key)
			if err != nil {
				return err
			}
			if update.onlyIfStored && !stored {
				continue
			}
			before := len(report.Findings)
			report.merge(update, out)
			merged[key] = report
			addsFindings = addsFindings || len(report.Findings) > before
		}
	}
	// When the site has reached its limit of vulnerabilities, accept only updates that add no findings.
	if addsFindings && svc.index.isFull() {
		return fmt.Errorf("%w: a site keeps %d vulnerabilities; forget hosts that are gone", docstore.ErrFull,
			vulnerabilitiesMax)
	}
	if err := svc.sourceReports.PutAll(merged); err != nil {
		return err
	}
	return svc.rebuildLocked(hosts, nil /* edit */, out)
}

// merge merges a new report from the same source. Reports may arrive in any order, and an older one neither fixes nor
// reopens a vulnerability.
func (st *sourceReport) merge(update *reportUpdate, out *Outcome) {
	st.inferWebsites()
	// A stored time in the future came from a clock that was ahead. Reset the stored times, or all updates would look
	// stale.
	if time.Until(st.At) > 0 {
		st.At = update.At
		st.LastFullScan = time.Time{}
		st.Retests = nil
		for i := range st.Findings {
			st.Findings[i].Seen = clampTime(st.Findings[i].Seen, update.At)
		}
	}
	if update.At.Before(st.LastFullScan) {
		out.Stale += len(update.Findings)
		return
	}
	st.mergeFindings(update, out)
	// An update that is older than the stored report leaves the products unchanged. Otherwise it replaces the products
	// that it covers or reports again.
	if !update.At.Before(st.At) {
		productInUpdate := map[string]bool{}
		for _, p := range update.Products {
			productInUpdate[productKey(p)] = true
		}
		st.Products = append(slices.DeleteFunc(st.Products, func(p vuln.Product) bool {
			return update.covers(asFinding(p)) || productInUpdate[productKey(p)]
		}), update.Products...)
		st.At = update.At
	}
	st.Source = update.Source
	st.Name = cmp.Or(update.Name, st.Name)
	st.LastFullScan = cmp.Or(update.LastFullScan, st.LastFullScan)
	out.Dropped += st.trimToFit()
}

// mergeFindings replaces the stored findings that an update covers or reports again, unless they are newer than it.
func (st *sourceReport) mergeFindings(update *reportUpdate, out *Outcome) {
	var current []storedFinding
	inUpdate := map[findingKey]bool{}
	onAnyWebsite := map[string]bool{}
	wordings := map[wording]bool{}
	st.adoptStoredWording(update.Findings)
	for _, f := range update.Findings {
		if st.isStale(&f.Finding, update.At) {
			out.Stale++
			continue
		}
		current = append(current, f)
		key := f.key()
		inUpdate[key] = true
		onAnyWebsite[key.rest] = true
		if f.Status.NeedsFix() {
			wordings[wording{sightingOf(&f.Finding), f.hasTitle()}] = true
		}
	}
	st.recordRetest(update)
	storedIsNewer := map[findingKey]bool{}
	st.Findings = slices.DeleteFunc(st.Findings, func(f storedFinding) bool {
		key := f.key()
		if f.Seen.After(update.At) {
			storedIsNewer[key] = true
			return false
		}
		repeated := inUpdate[key] || f.WebsiteUnknown && onAnyWebsite[key.rest]
		// If only one of two findings of a check has a title, they may be the same.
		mayBeRepeated := update.isRetest && wordings[wording{sightingOf(&f.Finding), !f.hasTitle()}]
		if repeated || update.covers(&f) && !mayBeRepeated {
			return true
		}
		if update.isRetest && !update.onlyIfStored {
			out.Uncovered++
		}
		return false
	})
	for _, f := range current {
		// Add the findings that are still present, unless a newer one is already stored.
		if f.Status.NeedsFix() && (len(storedIsNewer) == 0 || !storedIsNewer[f.key()]) {
			st.Findings = append(st.Findings, f)
		}
	}
}

// findingKey identifies a finding among those of one source report.
type findingKey struct{ website, rest string }

func (f *storedFinding) key() findingKey {
	firstURL := f.URLs[:min(len(f.URLs), 1)]
	rest := fmt.Sprintln(f.Port, f.Protocol, f.Check, f.Title, f.IDs, f.Path, firstURL, f.Component)
	return findingKey{website: f.Website, rest: rest}
}

// productKey identifies a product regardless of its version.
func productKey(p vuln.Product) string {
	// After converting CPE 2.3 to the URI form, the first four fields are "cpe", part, vendor and product.
	fields := strings.Split(strings.Replace(p.CPE, ":2.3:", ":/", 1), ":")
	return fmt.Sprintln(p.Website, p.Port, p.Protocol, p.Name, fields[:min(len(fields), 4)])
}

// trimToFit shrinks a report to the store's size limit, first by dropping descriptive text and then the least severe
// findings. It returns the number of findings and products dropped.
func (st *sourceReport) trimToFit() (dropped int) {
	if fitsAsJSON(st, lwwstore.ValueMax) {
		return 0
	}
	for i := range st.Findings {
		f := &st.Findings[i]
		f.Description = ""
		f.Evidence = ""
		f.References = nil
		f.Solution = strutil.Shorten(f.Solution, 200)
	}
	slices.SortStableFunc(st.Findings, func(a, b storedFinding) int { return cmp.Compare(b.Severity, a.Severity) })
	// Findings may take five eighths of the limit and products a quarter, which leaves an eighth for the other fields.
	return shrink(&st.Findings, lwwstore.ValueMax*5/8) + shrink(&st.Products, lwwstore.ValueMax/4)
}

func fitsAsJSON(v any, bytes int) bool {
	text, err := json.Marshal(v)
	return err == nil && len(text) <= bytes
}

// shrink truncates a list until its JSON fits in the given size.
func shrink[T any](list *[]T, bytes int) (dropped int) {
	before := len(*list)
	for !fitsAsJSON(*list, bytes) {
		*list = (*list)[:len(*list)*3/4]
	}
	return before - len(*list)
}

// Forget removes all data about a host of this site, such as one that was decommissioned.
func (svc *Service) Forget(host string) error {
	svc.hostRecordMu.Lock()
	defer svc.hostRecordMu.Unlock()
	host = normalizeHost(host)
	reports, err := svc.reportsOf(host)
	if err != nil {
		return err
	}
	if !isValidName(host) {
		return fmt.Errorf("%w: %.80q is not a host", docstore.ErrUnknown, host)
	}
	// No source has reported the host. Either the name is mistyped, or the reports were lost when this site was
	// restored from a backup. Delete the host record anyway, so that the sites above drop their copies. Unlike Delete,
	// ForceDelete replicates the deletion of a key that this site does not have.
	if len(reports) == 0 {
		if err := svc.hostRecords.ForceDelete(host); err != nil {
			return err
		}
		return fmt.Errorf("%w: no source of this site has reported %.80q; sites above that still list it are notified to remove it",
			docstore.ErrUnknown, host)
	}
	var keys []string
	for _, report := range reports {
		keys = append(keys, report.Key)
	}
	if err := svc.hostRecords.Delete(host); err != nil {
		return err
	}
	return svc.sourceReports.Delete(keys...)
}

func (svc *Service) reportsOf(host string) (list []lwwstore.Item[sourceReport], err error) {
	err = svc.sourceReports.Each(svc.cfg.Site, host+"\n", func(it lwwstore.Item[sourceReport]) bool {
		list = append(list, it)
		return true
	})
	return list, err
}
