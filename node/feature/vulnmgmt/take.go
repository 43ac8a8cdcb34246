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
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

// statement is what one source says of one host. Its key is host, source and scope, a line each.
type statement struct {
	Source   string         `json:"source"`
	Name     string         `json:"name,omitempty"` // of the host
	At       time.Time      `json:"at"`
	Covered  time.Time      `json:"covered,omitzero"` // when it last saw the host in full
	Findings []vuln.Finding `json:"findings,omitempty"`
	Products []vuln.Product `json:"products,omitempty"`
}

// Outcome is what a survey has changed.
type Outcome struct {
	Hosts       int `json:"hosts"`
	Findings    int `json:"findings"`
	New         int `json:"new" doc:"weaknesses, also those that are back"`
	Mended      int `json:"mended"`
	Information int `json:"information" doc:"findings that are no weakness, such as an open port: only their products are kept"`
	Stale       int `json:"stale" doc:"findings that are older than the last retest by the same tool"`
	Dropped     int `json:"dropped" doc:"findings without a host, or beyond what one host may have"`
}

// hostsAtOnce are written with one flush of the disk.
const hostsAtOnce = 500

// Take keeps a survey. After an error a part of it may be kept; taking it again does no harm.
func (r *Service) Take(ctx context.Context, s vuln.Survey) (Outcome, error) {
	return r.take(ctx, s, nil)
}

// take is Take; beside lists hosts that were looked at, though not in full.
func (r *Service) take(ctx context.Context, s vuln.Survey, beside []vuln.Host) (out Outcome, err error) {
	if !isName(s.Source) {
		return out, docstore.Invalidf("a survey wants the name of its source")
	}
	if err := r.load(); err != nil {
		return out, err
	}
	defer func() { r.dropped.Add(uint64(out.Dropped)) }()
	said := r.sortOut(s, beside, &out)
	out.Hosts, out.Findings = len(said), len(s.Findings)
	for hosts := range slices.Chunk(slices.Sorted(maps.Keys(said)), hostsAtOnce) {
		if err := ctx.Err(); err != nil {
			return out, err
		}
		if err := r.file(hosts, said, &out); err != nil {
			return out, fmt.Errorf("keep what %s has found: %w", s.Source, err)
		}
	}
	return out, nil
}

func isName(s string) bool {
	return s != "" && len(s) <= 255 && !strings.ContainsFunc(s, unicode.IsControl)
}

// hostName spells a host as sheets are called.
func hostName(s string) string {
	if addr, err := netip.ParseAddr(s); err == nil {
		return addr.Unmap().String()
	}
	return strings.ToLower(s)
}

// sortOut divides a survey into statements, by host and key.
func (r *Service) sortOut(s vuln.Survey, beside []vuln.Host, out *Outcome) map[string]map[string]*statement {
	said, at, resolve := map[string]map[string]*statement{}, notAfter(s.At, time.Now()), r.index.resolver()
	about := func(h vuln.Host) *statement {
		called := hostName(h.String())
		if !isName(called) {
			out.Dropped++
			return &statement{}
		}
		host := resolve(called)
		key := host + "\n" + s.Source + "\n" + letters(12, s.Scope, called) // two websites of one machine do not speak for each other
		if said[host] == nil {
			said[host] = map[string]*statement{}
		}
		if said[host][key] == nil {
			said[host][key] = &statement{Source: s.Source, Name: cut(hostName(h.Name), 255), At: at}
		}
		return said[host][key]
	}
	for _, h := range beside {
		about(h)
	}
	for _, h := range s.Covered {
		about(h).Covered = at
	}
	products := slices.Clip(s.Products)
	for _, f := range s.Findings {
		f.Tool, f.Status, f.Seen = cmp.Or(f.Tool, s.Source), cmp.Or(f.Status, vuln.Open), notAfter(f.Seen, at)
		if products = append(products, f.Products()...); f.Severity == vuln.Info && len(f.IDs) == 0 && f.Status.Stands() {
			out.Information++
			continue
		}
		st := about(f.Host)
		st.Findings = append(st.Findings, shortened(f))
	}
	listed := map[vuln.Product]bool{}
	for _, p := range products {
		if st := about(p.Host); !listed[p] {
			listed[p] = true
			st.Products = append(st.Products, vuln.Product{Port: p.Port, Protocol: transport(p.Port, p.Protocol), Name: cut(p.Name, 100), Version: cut(p.Version, 100), CPE: cut(p.CPE, 200)})
		}
	}
	return said
}

// notAfter is t, unless that is missing or beyond a limit.
func notAfter(t, limit time.Time) time.Time {
	if t.Unix() <= 0 || t.After(limit) {
		t = limit
	}
	return t.UTC()
}

func transport(port uint16, protocol string) string {
	if port == 0 {
		return ""
	}
	return cmp.Or(cut(strings.ToLower(protocol), 8), "tcp")
}

func cut(s string, bytes int) string {
	if len(s) <= bytes {
		return s
	}
	return strings.ToValidUTF8(s[:bytes], "") + "…"
}

func shortened(f vuln.Finding) vuln.Finding {
	f.Host, f.CPEs, f.Protocol, f.Severity = vuln.Host{}, nil, transport(f.Port, f.Protocol), min(max(f.Severity, vuln.Unrated), vuln.Critical)
	f.Title, f.Description, f.Solution, f.Evidence = cut(f.Title, 1000), cut(f.Description, 2000), cut(f.Solution, 1000), cut(f.Evidence, 1000)
	f.URLs, f.References = f.URLs[:min(len(f.URLs), 10)], f.References[:min(len(f.References), 5)]
	return f
}

// file writes the statements about some hosts, and then their sheets.
func (r *Service) file(hosts []string, said map[string]map[string]*statement, out *Outcome) error {
	r.writing.Lock()
	defer r.writing.Unlock()
	all, grows := map[string]statement{}, false
	for _, host := range hosts {
		for key, news := range said[host] {
			st, _, err := r.statements.Get(r.cfg.Site, key)
			if err != nil {
				return err
			}
			before := len(st.Findings)
			st.amend(news, out)
			all[key], grows = st, grows || len(st.Findings) > before
		}
	}
	if grows && r.index.full() {
		return fmt.Errorf("%w: a site keeps %d vulnerabilities; forget hosts that are gone", docstore.ErrFull, weaknessesMax)
	}
	if err := r.statements.PutAll(all); err != nil {
		return err
	}
	return r.rewrite(hosts, nil, out)
}

// amend adds what the source says now. Reports may come in any order: an older one neither mends nor brings back.
func (st *statement) amend(news *statement, out *Outcome) {
	if time.Until(st.At) > 0 { // written by a clock that was ahead, which must not shut out all that comes after
		st.At, st.Covered = news.At, time.Time{}
		for i := range st.Findings {
			st.Findings[i].Seen = notAfter(st.Findings[i].Seen, news.At)
		}
	}
	if news.At.Before(st.Covered) {
		out.Stale += len(news.Findings)
		return
	}
	whole, repeated, newer := !news.Covered.IsZero(), map[string]bool{}, map[string]bool{}
	for i := range news.Findings {
		repeated[findingKey(&news.Findings[i])] = true
	}
	st.Findings = slices.DeleteFunc(st.Findings, func(f vuln.Finding) bool {
		if f.Seen.After(news.At) {
			newer[findingKey(&f)] = true
			return false
		}
		return whole || repeated[findingKey(&f)]
	})
	for _, f := range news.Findings {
		if f.Status.Stands() && (len(newer) == 0 || !newer[findingKey(&f)]) {
			st.Findings = append(st.Findings, f)
		}
	}
	if !news.At.Before(st.At) {
		for _, p := range news.Products {
			repeated[productKey(p)] = true
		}
		st.Products = append(slices.DeleteFunc(st.Products, func(p vuln.Product) bool { return whole || repeated[productKey(p)] }), news.Products...)
		st.At = news.At
	}
	st.Source, st.Name, st.Covered = news.Source, cmp.Or(news.Name, st.Name), cmp.Or(news.Covered, st.Covered)
	out.Dropped += st.fit()
}

func findingKey(f *vuln.Finding) string {
	return fmt.Sprintln(f.Port, f.Protocol, f.Check, f.Title, f.IDs, f.Path, f.URLs[:min(len(f.URLs), 1)], f.Component)
}

// productKey leaves the version out.
func productKey(p vuln.Product) string {
	fields := strings.Split(strings.Replace(p.CPE, ":2.3:", ":/", 1), ":")
	return fmt.Sprint(p.Port, p.Protocol, p.Name, fields[:min(len(fields), 4)])
}

// fit makes a statement small enough for its shelf: first prose goes, then the mildest findings. It returns how many entries have gone.
func (st *statement) fit() (dropped int) {
	if fits(st, lwwstore.ValueMax) {
		return 0
	}
	for i := range st.Findings {
		f := &st.Findings[i]
		f.Description, f.Evidence, f.References, f.Solution = "", "", nil, cut(f.Solution, 200)
	}
	slices.SortStableFunc(st.Findings, func(a, b vuln.Finding) int { return cmp.Compare(b.Severity, a.Severity) })
	return shrink(&st.Findings, lwwstore.ValueMax*5/8) + shrink(&st.Products, lwwstore.ValueMax/4)
}

func fits(v any, bytes int) bool {
	text, err := json.Marshal(v)
	return err == nil && len(text) <= bytes
}

// shrink cuts the end off a list until it fits.
func shrink[T any](list *[]T, bytes int) (dropped int) {
	before := len(*list)
	for !fits(*list, bytes) {
		*list = (*list)[:len(*list)*3/4]
	}
	return before - len(*list)
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// Forget removes all that is kept about a host of this site, for one that has been taken out of service.
func (r *Service) Forget(host string) error {
	r.writing.Lock()
	defer r.writing.Unlock()
	host = hostName(host)
	statements, err := r.statementsOf(host)
	if err != nil {
		return err
	}
	if !isName(host) {
		return fmt.Errorf("%w: %.80q is no host", docstore.ErrUnknown, host)
	}
	if len(statements) == 0 { // mistyped, or lost in a restore
		if err := r.sheets.Withdraw(host); err != nil {
			return err
		}
		return fmt.Errorf("%w: no source of this site has said anything about %.80q; sites above that still list it are told to forget it", docstore.ErrUnknown, host)
	}
	var keys []string
	for _, st := range statements {
		keys = append(keys, st.Key)
	}
	if err := r.sheets.Delete(host); err != nil {
		return err
	}
	return r.statements.Delete(keys...)
}

func (r *Service) statementsOf(host string) (list []lwwstore.Item[statement], err error) {
	err = r.statements.Each(r.cfg.Site, host+"\n", func(it lwwstore.Item[statement]) bool {
		list = append(list, it)
		return true
	})
	return list, err
}
