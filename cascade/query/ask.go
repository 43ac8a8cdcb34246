package query

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/gmcrypto/identity"
)

// headroom is what a site keeps of the time it was given, so that its answer is back before
// the one who asked gives up: a tenth, within bounds.
func headroom(left time.Duration) time.Duration {
	return min(max(left/10, 20*time.Millisecond), 250*time.Millisecond)
}

// Ask answers q from this site's own records and from every site below it that is in scope,
// by ctx's deadline or Query.remaining_ms, whichever comes first. The error is about the
// question alone (malformed, scope unknown, expression not understood here); what a site
// could not answer is in the answer's list. Where a person asks for the most frequent values, further questions make their counts exact.
func (h *Hub) Ask(ctx context.Context, q *wire.Query) (*Answer, error) {
	return h.AskWithCopies(ctx, q, nil)
}

func (h *Hub) ask(caller context.Context, q *wire.Query, copies Copies) (*Answer, error) {
	start := time.Now()
	h.stats.asked.Add(1)
	if err := q.Check(); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(caller, time.Duration(q.GetRemainingMs())*time.Millisecond)
	defer cancel()
	m := newMerger(q, h.cfg.Tree)
	here, below, err := h.resolveScope(q, m.only)
	if err != nil {
		return nil, err
	}
	template := withVia(q, "") // each branch gets a copy, which names only its own sites
	template.Only = nil

	var wg task.Group
	var refused error
	if here {
		wg.Go(func() {
			if refused = h.askOwnSite(ctx, q, m); wire.CodeOf(refused) == wire.CodeQuery {
				cancel() // nobody else needs to tell the one who asked about a slip of the pen
			}
		})
	}
	for _, b := range below {
		wg.Go(func() {
			m.add(h.askChild(ctx, queryForSubtree(template, m.only, b, len(below)), b.child), b.sites, b.child)
		})
	}
	wg.Wait()
	if refused != nil && (len(below) == 0 || wire.CodeOf(refused) == wire.CodeQuery) {
		return nil, refused
	}
	if copies != nil && !isNodeLocal(q.GetStore()) {
		h.addCopies(caller, q, m, copies, start)
	}
	answer := m.answer()
	answer.Took = time.Since(start)
	h.countMissingSites(answer)
	return answer, nil
}

// askOwnSite adds what this node and the others of its site have. The error is this node's refusal.
func (h *Hub) askOwnSite(ctx context.Context, q *wire.Query, m *merger) error {
	others := h.cfg.Others
	if q.GetStore() == StoreNodes {
		others = h.cfg.Living
	}
	var nodes []string
	if others != nil && h.cfg.Forward != nil && isNodeLocal(q.GetStore()) {
		nodes = others()
	}
	var wg task.Group
	peerResults := make([]*partialResult, len(nodes))
	for i, node := range nodes {
		wg.Go(func() { peerResults[i] = h.forward(ctx, h.withRemainingTime(ctx, q), h.cfg.Site, node) })
	}
	own, refused := h.search(ctx, q)
	wg.Wait()
	m.add(own, []identity.Site{h.cfg.Site}, h.cfg.Site)
	for _, p := range peerResults {
		m.addPeerNode(p, h.cfg.Site)
	}
	return refused
}

// budgetBytesPerRow is what a child may spend on each row that is asked for, however many children there are: all of the newest rows may be its own.
const budgetBytesPerRow = 8 << 10

// queryForSubtree is q for one of so many branches. Each gets twice an even share of the budget, for few use theirs.
func queryForSubtree(q *wire.Query, only siteFilter, b childSubtree, branches int) *wire.Query {
	down := withVia(q, "")
	down.BudgetBytes = min(q.BudgetBytes, max(2*q.BudgetBytes/uint64(branches), uint64(q.Limit)*budgetBytesPerRow, wire.RecordPayloadBytesMax))
	if len(only) > 0 {
		for _, site := range b.sites {
			down.Only = append(down.Only, site.String())
		}
	}
	return down
}

func (h *Hub) countMissingSites(a *Answer) {
	for _, s := range a.Sites {
		switch s.GetCompleteness() {
		case wire.Offline:
			h.stats.offline.Add(1)
		case wire.Late:
			h.stats.late.Add(1)
		}
	}
}

// childSubtree is a child to be asked, and the sites in scope behind it.
type childSubtree struct {
	child identity.Site
	sites []identity.Site
}

// resolveScope tells whether this site itself is asked, and which children are.
func (h *Hub) resolveScope(q *wire.Query, only siteFilter) (here bool, below []childSubtree, err error) {
	scope := identity.Site(q.GetScope())
	wanted := func(s identity.Site) bool {
		return (s == scope || q.GetSubtree() && h.cfg.Tree.Contains(scope, s)) && only.has(s.String())
	}
	if identity.Site(q.GetAsker()) == h.cfg.Site && !h.cfg.Tree.Contains(h.cfg.Site, scope) { // asked here, not by a site above
		where := "beside"
		if h.cfg.Tree.Above(scope, h.cfg.Site) {
			where = "above"
		}
		return false, nil, wire.Refuse(wire.CodeOutOfScope, "%s is not %s or below it, but %s it, and questions only go down: ask there, or ask here for less",
			scope, h.cfg.Site, where)
	}
	here = wanted(h.cfg.Site)
	known, err := h.cfg.Known()
	if err != nil {
		return false, nil, err
	}
	byChild := map[identity.Site][]identity.Site{}
	for _, p := range known {
		if wanted(p.Site) {
			byChild[p.Via] = append(byChild[p.Via], p.Site)
		}
	}
	if !here && len(byChild) == 0 {
		return false, nil, wire.Refuse(wire.CodeNotFound, "scope %s: %s knows no such site below it", scope, h.cfg.Site)
	}
	for child, sites := range byChild {
		below = append(below, childSubtree{child, sites})
	}
	slices.SortFunc(below, func(a, b childSubtree) int { return cmp.Compare(a.child, b.child) })
	return here, below, nil
}

// siteFilter is the sites to which a question is restricted; empty when it is not.
type siteFilter map[string]bool

func newSiteFilter(q *wire.Query) siteFilter {
	only := make(siteFilter, len(q.GetOnly()))
	for _, site := range q.GetOnly() {
		only[site] = true
	}
	return only
}

func (s siteFilter) has(site string) bool { return len(s) == 0 || s[site] }

// search is this site's own part.
func (h *Hub) search(ctx context.Context, q *wire.Query) (*partialResult, error) {
	return h.searchSite(ctx, q, h.cfg.Site, h.cfg.Searcher)
}

// searchSite is the part of a site whose records are searched from this node.
func (h *Hub) searchSite(ctx context.Context, q *wire.Query, site identity.Site, s Searcher) (*partialResult, error) {
	start := time.Now()
	p := newPartialResult(q)
	matched, aggregates, err := s.Search(ctx, q, p.addRow)
	own := &wire.SiteAnswer{
		Site: string(site), Completeness: wire.Answered, Matched: matched, TookMs: milliseconds(time.Since(start)),
	}
	if h.cfg.Holdings != nil && site == h.cfg.Site && identity.Site(q.GetAsker()) != site && !isNodeLocal(q.GetStore()) {
		own.Holdings = h.cfg.Holdings() // after the search, so that they cover all that it counted
	}
	var refusal *wire.Error
	switch {
	case err == nil && p.overBudget && isNodeLocal(q.GetStore()): // pages of these have no holes
		own.Completeness, own.Code, own.Text = wire.Partial, wire.CodeTooLarge, overBudgetText
	case err == nil:
	case site != h.cfg.Site && errors.Is(err, context.DeadlineExceeded):
		own.Completeness, own.Code, own.Text = wire.Late, wire.CodeDeadline, "it did not answer in time"
	case errors.Is(err, ErrBehind):
		own.Completeness, own.Code, own.Text = wire.Partial, wire.CodeUnavailable, wire.Clip(err.Error())
	case errors.Is(err, ErrCut) || ctx.Err() != nil:
		own.Completeness, own.Code, own.Text = wire.Partial, wire.CodeDeadline, "not all records were looked through"
	case errors.As(err, &refusal):
		own.Completeness, own.Code, own.Text = wire.Refused, refusal.Code, refusal.Text
	default:
		h.cfg.Logger.Error("query: own records cannot be searched", "err", err)
		own.Completeness, own.Code, own.Text = wire.Refused, wire.CodeInternal, "its own records cannot be searched"
		err = wire.Refuse(wire.CodeInternal, "searching the records of %s: %w", h.cfg.Site, err)
	}
	p.addPage(&wire.AnswerPage{Last: true, Sites: []*wire.SiteAnswer{own}, Figures: aggregates})
	if own.Completeness != wire.Refused {
		err = nil
	}
	return p, err
}

// askChild asks over the session held here, or through the node that holds it.
func (h *Hub) askChild(ctx context.Context, q *wire.Query, child identity.Site) *partialResult {
	if p := h.askAttachedChild(ctx, h.withRemainingTime(ctx, q), child); p != nil {
		return p
	}
	p := newPartialResult(q).end(wire.Offline, wire.CodeUnavailable, "no link with it")
	if h.cfg.Locate == nil || h.cfg.Forward == nil {
		return p
	}
	for _, node := range h.cfg.Locate(child) {
		if p = h.forward(ctx, h.withRemainingTime(ctx, q), child, node); !p.isUnreachable(child) || ctx.Err() != nil {
			break
		}
	}
	return p
}

// isUnreachable tells that a part has nothing of a child because there was no way to it.
func (p *partialResult) isUnreachable(child identity.Site) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, s := range p.sites {
		if s.GetSite() == string(child) {
			return s.GetCompleteness() == wire.Offline
		}
	}
	return p.fallback == wire.Offline && len(p.rows) == 0
}

// askAttachedChild asks a child that is attached to this node; nil when it is not.
func (h *Hub) askAttachedChild(ctx context.Context, q *wire.Query, child identity.Site) *partialResult {
	if s := h.session(child); s != nil {
		return s.ask(ctx, q)
	}
	if h.cfg.Foreign == nil {
		return nil
	}
	s := h.cfg.Foreign(child)
	if s == nil {
		return nil
	}
	p, _ := h.searchSite(ctx, q, child, s) // a refusal stands in the part
	return p
}

// isNodeLocal tells whether each node has only what it took itself. Alerts are in the ledger, which is the same everywhere.
func isNodeLocal(store string) bool { return store != "" && store != "alerts" }

// withRemainingTime is q with the time that is left for whoever is asked next.
func (h *Hub) withRemainingTime(ctx context.Context, q *wire.Query) *wire.Query {
	deadline, _ := ctx.Deadline() // ask has set one
	left := time.Until(deadline)
	down := withVia(q, "")
	down.RemainingMs = uint32(max(1, (left - headroom(left)).Milliseconds()))
	return down
}

// forward asks by way of another node of this site.
func (h *Hub) forward(ctx context.Context, q *wire.Query, via identity.Site, node string) *partialResult {
	conn, err := h.cfg.Forward(ctx, node)
	if err != nil {
		return newPartialResult(q).end(wire.Offline, wire.CodeUnavailable, "node "+node+" of "+string(h.cfg.Site)+" cannot be reached")
	}
	hop, cancel := context.WithCancel(ctx)
	defer cancel()
	release := wire.Bind(hop, conn)
	s := newSession(wire.NewSmallConn(conn))
	var wg task.Group
	wg.Go(func() { _ = s.run(hop) }) // its end shows in the part
	p := s.ask(ctx, withVia(q, string(via)))
	release()
	wg.Wait()
	return p
}
