package remotemgmt

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"slices"
	"time"

	"fengsui/cascade/query"
	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
)

const (
	askReport    = "report"
	fetchTimeout = 45 * time.Second
	reportsMax   = 16 // more than a site has nodes
)

// request is the expression of a query for reports. A node of an earlier release refuses an Ask that it does not know.
type request struct {
	Ask     string  `json:"ask"`
	Section Section `json:"section"`
}

// Searcher answers queries for this node's report, and passes all other queries to Next.
type Searcher struct {
	Site    identity.Site
	Tree    *topology.Lineage
	Access  func() (Access, error)
	Collect func(context.Context, Section) NodeReport
	// Audit records a request from above. refused is the reason why it gets no report, or "".
	Audit func(ctx context.Context, user string, section Section, refused string)
	Next  query.Searcher
}

// Search implements query.Searcher.
func (s Searcher) Search(ctx context.Context, q *wire.Query, found func(*wire.Row) bool) (uint64, *wire.Aggregates, error) {
	var r request
	isReport := q.GetStore() == query.StoreNodes && json.Unmarshal([]byte(q.GetExpr()), &r) == nil && r.Ask == askReport
	if !isReport {
		return s.Next.Search(ctx, q, found)
	}
	if !slices.Contains([]Section{SectionStatus, SectionDoctor, SectionSettings, SectionSupport}, r.Section) {
		return 0, nil, wire.Refuse(wire.CodeVersion, "it does not know the question %.40q: upgrade it", r.Section)
	}
	if err := s.authorize(ctx, q, r.Section); err != nil {
		return 0, nil, err
	}
	report := s.Collect(ctx, r.Section)
	payload, err := report.Encode()
	if err != nil {
		return 0, nil, err
	}
	if len(payload) > wire.RecordPayloadBytesMax {
		return 0, nil, wire.Refuse(wire.CodeTooLarge, "the report of node %s is larger than %d KiB", report.Node,
			wire.RecordPayloadBytesMax>>10)
	}
	id := gmcrypto.SM3([]byte(report.Node))
	found(&wire.Row{Origin: s.Site.String(), Id: id[:wire.IDBytes], Type: askReport, Payload: payload})
	return 1, nil, nil
}

func (s Searcher) authorize(ctx context.Context, q *wire.Query, section Section) error {
	asker := identity.Site(q.GetAsker())
	if asker == s.Site {
		return nil // the API has checked and audited the call
	}
	access, err := s.Access()
	if err != nil {
		return err
	}
	if !s.Tree.Above(asker, s.Site) || access != AccessRead && access != AccessChange {
		s.Audit(ctx, q.GetUser(), section, string(api.CodeNotAllowed))
		return wire.Refuse(wire.CodeForbidden, "it does not allow this; its operator can, with: fengsui uplink allow read")
	}
	s.Audit(ctx, q.GetUser(), section, "")
	return nil
}

// Fetch asks every live node of a site for its report. user is for the audit of that site.
func Fetch(ctx context.Context, hub *query.Hub, asker identity.Site, user, site string, section Section) (SiteReport, error) {
	expr, err := json.Marshal(request{Ask: askReport, Section: section})
	if err != nil {
		return SiteReport{}, err
	}
	q := &wire.Query{
		Id:          make([]byte, wire.IDBytes),
		Asker:       asker.String(),
		User:        user,
		Scope:       site,
		Store:       query.StoreNodes,
		Expr:        string(expr),
		Limit:       reportsMax,
		BudgetBytes: reportsMax * wire.RecordPayloadBytesMax,
		RemainingMs: uint32(fetchTimeout.Milliseconds()),
	}
	_, _ = rand.Read(q.Id) // never fails
	answer, err := hub.Ask(ctx, q)
	if err != nil {
		return SiteReport{}, api.Problemf(api.CodeRefused, "", "site %s gives no report: %v", site, wire.StatusOf(err).GetText())
	}
	out := SiteReport{Site: site}
	for _, row := range answer.Rows {
		var report NodeReport
		if row.GetOrigin() == site && row.GetType() == askReport && json.Unmarshal(row.GetPayload(), &report) == nil {
			out.Reports = append(out.Reports, report)
		}
	}
	slices.SortFunc(out.Reports, func(a, b NodeReport) int { return cmp.Compare(a.Node, b.Node) })
	code := api.CodeUnavailable
	for _, s := range answer.Sites {
		if s.GetSite() != site || s.GetCompleteness() == wire.Answered {
			continue
		}
		out.Missing = cmp.Or(s.GetText(), "no answer")
		if s.GetCompleteness() == wire.Refused {
			code = api.CodeRefused
		}
	}
	if len(out.Reports) == 0 {
		return out, api.Problemf(code, "", "site %s gives no report: %v", site, cmp.Or(out.Missing, "no answer"))
	}
	return out, nil
}
