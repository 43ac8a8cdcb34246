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

// headroom returns how much of the remaining time a site reserves so that its answer arrives before the requester's
// deadline: a tenth, within bounds.
func headroom(remaining time.Duration) time.Duration {
	return min(max(remaining/10, 20*time.Millisecond), 250*time.Millisecond)
}

// Ask answers q from this site's own records and from every site below it that is in scope. It returns by ctx's
// deadline or after q.RemainingMs, whichever comes first.
//
// An error concerns only the query itself: it is malformed, its scope is unknown, or this site does not understand its
// expression. Failures of single sites are reported in Answer.Sites.
//
// Each site returns only its own most frequent values, so their merged counts may be too low. If the query comes from a
// user of this site, follow-up queries make these counts exact.
func (h *Hub) Ask(ctx context.Context, q *wire.Query) (*Answer, error) {
	return h.AskWithCopies(ctx, q, nil)
}

// ask runs one round of q: it queries this site and its children in parallel and merges their results. If copies is not
// nil, it also searches the local copies of the alerts of sites below.
func (h *Hub) ask(callerCtx context.Context, q *wire.Query, copies Copies) (*Answer, error) {
	start := time.Now()
	h.stats.asked.Add(1)
	if err := q.Check(); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(callerCtx, time.Duration(q.GetRemainingMs())*time.Millisecond)
	defer cancel()
	m := newMerger(q, h.cfg.Tree)
	includeSelf, subtrees, err := h.resolveScope(q, m.filter)
	if err != nil {
		return nil, err
	}
	m.statistics, err = h.newAccumulator(q)
	if err != nil {
		return nil, err
	}
	// template is the basis of the queries for the children. withVia returns a copy of q with the given Via. Via is set
	// only on a query that is forwarded between the nodes of one site, so it is empty in all other copies. The Only
	// list, which restricts a query to certain sites, is cleared here and refilled for each subtree.
	template := withVia(q, "")
	template.Only = nil

	var wg task.Group
	var refused error
	if includeSelf {
		wg.Go(func() {
			refused = h.askOwnSite(ctx, q, m)
			if wire.CodeOf(refused) == wire.CodeQuery {
				cancel() // the expression is invalid, so the other sites would only repeat the error
			}
		})
	}
	for _, subtree := range subtrees {
		wg.Go(func() {
			childQuery := queryForSubtree(template, m.filter, subtree, len(subtrees))
			result := h.askChild(ctx, childQuery, subtree.child)
			m.add(result, subtree.sites, subtree.child)
		})
	}
	wg.Wait()
	// This site's refusal fails the whole query only if there is no other site to query or the expression is invalid.
	if refused != nil && (len(subtrees) == 0 || wire.CodeOf(refused) == wire.CodeQuery) {
		return nil, refused
	}
	if copies != nil && !isNodeLocal(q.GetStore()) {
		h.addCopies(callerCtx, q, m, copies, start)
	}
	answer := m.answer()
	answer.Took = time.Since(start)
	h.countMissingSites(answer)
	return answer, nil
}

// askOwnSite adds the results of this node and of the site's other nodes to m. It returns an error if this node refuses
// the query.
func (h *Hub) askOwnSite(ctx context.Context, q *wire.Query, m *merger) error {
	// Choose which other nodes of this site to query. Usually these are the nodes that store their own events
	// (cfg.Others). A query about the nodes themselves goes to all other live nodes (cfg.Living).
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
		peerQuery := h.withRemainingTime(ctx, q)
		peerQuery.NodeLocal = q.GetStore() == StoreAll // every node has all alerts, and they must be counted once
		wg.Go(func() { peerResults[i] = h.forward(ctx, peerQuery, h.cfg.Site, node) })
	}
	own, refused := h.search(ctx, q)
	wg.Wait()
	m.add(own, []identity.Site{h.cfg.Site}, h.cfg.Site)
	for _, p := range peerResults {
		m.addPeerNode(p, h.cfg.Site)
	}
	return refused
}

// budgetBytesPerRow sets the minimum byte budget of a child: this many bytes for each requested row. The minimum does
// not shrink with the number of children, because all of the newest rows may come from one child.
const budgetBytesPerRow = 8 << 10

// queryForSubtree returns the copy of q to send to subtree, which is one of subtreeCount subtrees. The byte budget
// limits the size of an answer. Each subtree gets twice an even share of it, because few subtrees use all of theirs.
func queryForSubtree(q *wire.Query, only siteFilter, subtree childSubtree, subtreeCount int) *wire.Query {
	down := withVia(q, "")
	doubleShare := 2 * q.BudgetBytes / uint64(subtreeCount)
	minBudget := max(uint64(q.Limit)*budgetBytesPerRow, wire.RecordPayloadBytesMax)
	down.BudgetBytes = min(q.BudgetBytes, max(doubleShare, minBudget))
	if len(only) > 0 {
		for _, site := range subtree.sites {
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

// childSubtree is a child to query and the sites in scope that are reached through it.
type childSubtree struct {
	child identity.Site
	sites []identity.Site
}

// resolveScope reports whether this site is in the scope of q, and returns the children to query.
func (h *Hub) resolveScope(q *wire.Query, only siteFilter) (includeSelf bool, subtrees []childSubtree, err error) {
	scope := identity.Site(q.GetScope())
	wanted := func(s identity.Site) bool {
		inScope := s == scope || (q.GetSubtree() && h.cfg.Tree.Contains(scope, s))
		return inScope && only.allows(s.String())
	}
	// A query that started at this site may cover only this site and the sites below it.
	if identity.Site(q.GetAsker()) == h.cfg.Site && !h.cfg.Tree.Contains(h.cfg.Site, scope) {
		where := "beside"
		if h.cfg.Tree.Above(scope, h.cfg.Site) {
			where = "above"
		}
		return false, nil, wire.Refuse(wire.CodeOutOfScope,
			"%s is not %s or below it, but %s it, and questions only go down: ask there, or ask here for less",
			scope, h.cfg.Site, where)
	}
	includeSelf = wanted(h.cfg.Site)
	// Known lists every site below this one. A site's Via, unlike a query's, is the child through which it is reached.
	known, err := h.cfg.Known()
	if err != nil {
		return false, nil, err
	}
	byChild := map[identity.Site][]identity.Site{}
	for _, descendant := range known {
		if wanted(descendant.Site) {
			byChild[descendant.Via] = append(byChild[descendant.Via], descendant.Site)
		}
	}
	if !includeSelf && len(byChild) == 0 {
		return false, nil, wire.Refuse(wire.CodeNotFound, "scope %s: %s knows no such site below it", scope, h.cfg.Site)
	}
	for child, sites := range byChild {
		subtrees = append(subtrees, childSubtree{child: child, sites: sites})
	}
	slices.SortFunc(subtrees, func(a, b childSubtree) int { return cmp.Compare(a.child, b.child) })
	return includeSelf, subtrees, nil
}

// siteFilter is the set of sites to which a query is restricted. An empty set allows all sites.
type siteFilter map[string]bool

func newSiteFilter(q *wire.Query) siteFilter {
	only := make(siteFilter, len(q.GetOnly()))
	for _, site := range q.GetOnly() {
		only[site] = true
	}
	return only
}

func (s siteFilter) allows(site string) bool { return len(s) == 0 || s[site] }

// search returns this site's own partial result.
func (h *Hub) search(ctx context.Context, q *wire.Query) (*partialResult, error) {
	return h.searchSite(ctx, q, h.cfg.Site, h.cfg.Searcher)
}

// searchSite returns the partial result of a site whose records this node searches through s.
func (h *Hub) searchSite(ctx context.Context, q *wire.Query, site identity.Site, s Searcher) (*partialResult, error) {
	start := time.Now()
	p := newPartialResult(q)
	matched, aggregates, err := s.Search(ctx, q, p.addRow)
	status := &wire.SiteAnswer{
		Site: string(site), Completeness: wire.Answered, Matched: matched, TookMs: milliseconds(time.Since(start)),
	}
	// When a site above queries this site's alerts, report the holdings: how many of its own alerts this site still
	// holds. If this site lost alerts in a restore from backup, the requester can then add them from its own copy.
	askedFromAbove := site == h.cfg.Site && identity.Site(q.GetAsker()) != site
	isAlertQuery := !isNodeLocal(q.GetStore())
	if h.cfg.Holdings != nil && askedFromAbove && isAlertQuery {
		status.Holdings = h.cfg.Holdings() // read after the search, so that the holdings cover every counted alert
	}
	var gaps GapError
	if errors.As(err, &gaps) {
		err = nil
	}
	var refusal *wire.Error
	switch {
	case err == nil && p.overBudget && isNodeLocal(q.GetStore()):
		// Node-local stores are read in pages, and a page must have no gaps. Dropping a row for its size therefore
		// makes the answer partial.
		status.Completeness = wire.Partial
		status.Code = wire.CodeTooLarge
		status.Text = overBudgetText
	case err == nil:
		// The search is complete, so the status stays Answered unless the store has gaps.
		setGaps(status, gaps)
	// The site is a child that is a third-party platform, and its search timed out.
	case site != h.cfg.Site && errors.Is(err, context.DeadlineExceeded):
		status.Completeness = wire.Late
		status.Code = wire.CodeDeadline
		status.Text = "it did not answer in time"
	// The site has accepted events that cannot be searched yet.
	case errors.Is(err, ErrBehind):
		status.Completeness, status.Code, status.Text = wire.Partial, wire.CodeUnavailable, wire.Clip(err.Error())
	// The search stopped early.
	case errors.Is(err, ErrTruncated) || ctx.Err() != nil:
		status.Completeness = wire.Partial
		status.Code = wire.CodeDeadline
		status.Text = "not all records were looked through"
	case errors.As(err, &refusal):
		status.Completeness = wire.Refused
		status.Code = refusal.Code
		status.Text = refusal.Text
	default:
		h.cfg.Logger.Error("query: own records cannot be searched", "err", err)
		status.Completeness = wire.Refused
		status.Code = wire.CodeInternal
		status.Text = "its own records cannot be searched"
		err = wire.Refuse(wire.CodeInternal, "searching the records of %s: %w", h.cfg.Site, err)
	}
	// The field Figures carries the aggregates of the search.
	p.addPage(&wire.AnswerPage{Last: true, Sites: []*wire.SiteAnswer{status}, Figures: aggregates})
	// Only a refusal is returned as an error. A late or partial search is described by its status alone.
	if status.Completeness != wire.Refused {
		err = nil
	}
	return p, err
}

// askChild queries a child over its session on this node, or through the node that holds the session.
func (h *Hub) askChild(ctx context.Context, q *wire.Query, child identity.Site) *partialResult {
	if p := h.askAttachedChild(ctx, h.withRemainingTime(ctx, q), child); p != nil {
		return p
	}
	if h.cfg.IsByFiles != nil && h.cfg.IsByFiles(child) {
		return newPartialResult(q).end(wire.Offline, wire.CodeUnavailable,
			"it is linked by files, which carry no queries: ask at that site")
	}
	// Unless another node reaches the child, the result is empty and reports the child's sites as offline.
	p := newPartialResult(q).end(wire.Offline, wire.CodeUnavailable, "no link with it")
	if h.cfg.Locate == nil || h.cfg.Forward == nil {
		return p
	}
	// Try each node of this site that may hold the child's session, until one of them reaches the child.
	for _, node := range h.cfg.Locate(child) {
		p = h.forward(ctx, h.withRemainingTime(ctx, q), child, node)
		if !p.isUnreachable(child) || ctx.Err() != nil {
			break
		}
	}
	return p
}

// isUnreachable reports whether p has no results from child because child could not be reached.
func (p *partialResult) isUnreachable(child identity.Site) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, s := range p.sites {
		// A query for a site further down need not concern the child, but any answer has come through it.
		if s.GetCompleteness() != wire.Offline {
			return false
		}
		if s.GetSite() == string(child) {
			return true
		}
	}
	// p does not list the child. p.missingCompleteness is the status of the sites that it does not list.
	return p.missingCompleteness == wire.Offline && len(p.rows) == 0
}

// askAttachedChild queries a child that is attached to this node. It returns nil if the child is not attached.
func (h *Hub) askAttachedChild(ctx context.Context, q *wire.Query, child identity.Site) *partialResult {
	if s := h.session(child); s != nil {
		// The query and its answer spend a round trip on their way, which the child must not use for its search.
		q.RemainingMs -= min(milliseconds(s.conn.PathDelay()), q.RemainingMs/4*3)
		return s.ask(ctx, q)
	}
	// A child that is a third-party platform has no session. Foreign returns its Searcher, and nil for any other child.
	if h.cfg.Foreign == nil {
		return nil
	}
	s := h.cfg.Foreign(child)
	if s == nil {
		return nil
	}
	if !canPlatformAnswer(q) {
		return newPartialResult(q).end(wire.Refused, wire.CodeRejected, foreignText)
	}
	p, _ := h.searchSite(ctx, q, child, s) // p records any refusal
	return p
}

// isNodeLocal reports whether each node holds only the part of the store that it received itself. Alerts are in the
// ledger, which is the same on all nodes.
func isNodeLocal(store string) bool { return store != "" && store != "alerts" }

// withRemainingTime returns a copy of q with the time that remains for the next hop.
func (h *Hub) withRemainingTime(ctx context.Context, q *wire.Query) *wire.Query {
	deadline, _ := ctx.Deadline() // Hub.ask always sets a deadline
	remaining := time.Until(deadline)
	down := withVia(q, "")
	down.RemainingMs = uint32(max(1, (remaining - headroom(remaining)).Milliseconds()))
	return down
}

// forward sends q to another node of this site. via is the child whose session that node holds, or this site to search
// that node's own data.
func (h *Hub) forward(ctx context.Context, q *wire.Query, via identity.Site, node string) *partialResult {
	conn, err := h.cfg.Forward(ctx, node)
	if err != nil {
		return newPartialResult(q).end(wire.Offline, wire.CodeUnavailable,
			"node "+node+" of "+string(h.cfg.Site)+" cannot be reached")
	}
	hop, cancel := context.WithCancel(ctx)
	defer cancel()
	// Bind closes conn when hop ends. release closes it at once, which ends the session below.
	release := wire.Bind(hop, conn)
	s := newSession(wire.NewSmallConn(conn))
	var wg task.Group
	wg.Go(func() { _ = s.run(hop) }) // a failed session is recorded in the partial result
	p := s.ask(ctx, withVia(q, string(via)))
	release()
	wg.Wait()
	return p
}
