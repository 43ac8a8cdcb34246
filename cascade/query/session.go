package query

import (
	"context"
	"errors"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/task"
)

// session is the querying side of a stream, over which a site asks one of its child sites. It sends queries and
// receives the answers in pages, for many queries at once.
type session struct {
	conn *wire.Conn
	out  chan *wire.QueryDown // buffered, so that a peer that does not read blocks only writeLoop
	done chan struct{}        // closed when the session is over

	mu      sync.Mutex
	pending map[[wire.IDBytes]byte]*partialResult

	breaker breaker
}

func newSession(conn *wire.Conn) *session {
	return &session{
		conn: conn, out: make(chan *wire.QueryDown, 2*wire.QueriesOpenMax), done: make(chan struct{}),
		pending: map[[wire.IDBytes]byte]*partialResult{},
	}
}

// run sends queries and reads answers until the stream ends.
func (s *session) run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	wg := task.Group{Stop: func() { _ = s.conn.Close() }}
	defer wg.Wait()
	defer cancel()
	defer close(s.done)
	wg.Go(func() { s.writeLoop(ctx) })
	for {
		var up wire.QueryUp
		if err := s.conn.Read(&up); err != nil {
			return err
		}
		switch body := up.GetBody().(type) {
		case *wire.QueryUp_Page:
			s.handlePage(body.Page)
		case *wire.QueryUp_End:
			return body.End.Err()
		default:
			// The only other message is the hello, which was read before the session began.
			return wire.Refuse(wire.CodeMalformed, "hello: a second one")
		}
	}
}

func (s *session) writeLoop(ctx context.Context) {
	for {
		select {
		case m := <-s.out:
			if s.conn.Write(m) != nil {
				_ = s.conn.Close() // ends the reader, so that the child opens another session
				return
			}
		case <-ctx.Done():
			return
		}
	}
}

// handlePage adds a page to the result of its query. It drops the page if the query is no longer pending.
func (s *session) handlePage(page *wire.AnswerPage) {
	s.breaker.reset()
	s.mu.Lock()
	result := s.pending[[wire.IDBytes]byte(page.GetId())]
	s.mu.Unlock()
	if result != nil {
		result.addPage(page)
	}
}

// ask sends a query and returns the results received until the answer is complete, the session ends or ctx ends.
func (s *session) ask(ctx context.Context, q *wire.Query) *partialResult {
	p := newPartialResult(q)
	sentAt := time.Now()
	// The circuit breaker skips a peer that left the latest queries unanswered. Its sites get the status wire.Late, as
	// if they had missed this query's deadline too.
	if !s.breaker.allow(sentAt) {
		return p.end(wire.Late, wire.CodeBusy,
			"not asked: it left the last questions unanswered, and is tried again every "+breakerCooldown.String())
	}
	id := [wire.IDBytes]byte(q.GetId())
	s.mu.Lock()
	if len(s.pending) >= wire.QueriesOpenMax || s.pending[id] != nil {
		s.mu.Unlock()
		return p.end(wire.Refused, wire.CodeBusy, "too many questions under way")
	}
	s.pending[id] = p
	s.mu.Unlock()
	defer func() {
		s.mu.Lock()
		delete(s.pending, id)
		s.mu.Unlock()
	}()
	select {
	case s.out <- &wire.QueryDown{Body: &wire.QueryDown_Query{Query: q}}:
	default:
		return p.end(wire.Late, wire.CodeBusy, "it does not take questions")
	}
	select {
	case <-p.complete:
		return p
	case <-s.done:
		return p.end(wire.Offline, wire.CodeUnavailable, "the link broke while it was asked")
	case <-ctx.Done():
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			s.breaker.recordTimeout(sentAt, time.Now())
		}
		select {
		case s.out <- &wire.QueryDown{Body: &wire.QueryDown_Cancel{Cancel: &wire.QueryCancel{Id: q.GetId()}}}:
		default: // the peer stops at its own deadline
		}
		return p.end(wire.Late, wire.CodeDeadline, "no answer before the deadline")
	}
}

// partialResult is one source's contribution to an answer, such as that of one child and its subtree. sites holds the
// status of each site that the source reports on.
type partialResult struct {
	mu         sync.Mutex
	maxRows    int
	maxBytes   uint64
	rows       []*wire.Row
	bytes      uint64
	sites      []*wire.SiteAnswer
	aggregates *wire.Aggregates
	state      []byte // the parts of aggregates.State received so far
	ended      bool
	overBudget bool          // a row within the row limit exceeded the byte budget
	complete   chan struct{} // closed with the last page

	// missingCompleteness, missingCode and missingText are the status to report for any site that should have answered
	// but is missing from sites.
	missingCompleteness wire.Completeness
	missingCode         wire.Code
	missingText         string
}

func newPartialResult(q *wire.Query) *partialResult {
	return &partialResult{
		maxRows:             int(q.GetLimit()),
		maxBytes:            q.GetBudgetBytes(),
		complete:            make(chan struct{}),
		missingCompleteness: wire.Offline,
		missingCode:         wire.CodeUnavailable,
		missingText:         "not in the answer of the site above it",
	}
}

// addPage adds a page's rows up to the query's limits, however many the peer sends.
func (p *partialResult) addPage(page *wire.AnswerPage) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ended {
		return
	}
	for _, r := range page.GetRows() {
		if !p.addRowLocked(r) {
			break
		}
	}
	// A state that is too long is kept to one byte over the limit, so that the merger refuses it.
	part := page.GetStatePart()
	p.state = append(p.state, part[:min(len(part), wire.AggregateStateBytesMax+1-len(p.state))]...)
	if page.GetLast() {
		p.sites = page.GetSites()
		p.aggregates = page.GetFigures()
		if len(p.state) > 0 {
			p.aggregates = &wire.Aggregates{State: p.state}
		}
		p.ended = true
		close(p.complete)
	}
}

// addRowLocked adds one row and returns true, unless that would exceed a limit.
func (p *partialResult) addRowLocked(r *wire.Row) bool {
	size := uint64(len(r.GetPayload()))
	if len(p.rows) >= p.maxRows || p.bytes+size > p.maxBytes {
		p.overBudget = len(p.rows) < p.maxRows
		return false
	}
	p.rows = append(p.rows, r)
	p.bytes = p.bytes + size
	return true
}

// addRow is like addRowLocked, but locks p.
func (p *partialResult) addRow(r *wire.Row) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.addRowLocked(r)
}

// end closes p to further pages, and sets the status of the sites that p does not list.
func (p *partialResult) end(c wire.Completeness, code wire.Code, text string) *partialResult {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.ended {
		p.ended = true
		p.missingCompleteness = c
		p.missingCode = code
		p.missingText = text
	}
	return p
}

// Clone returns a deep copy of q, for a Searcher that derives other queries from it.
func Clone(q *wire.Query) *wire.Query { return proto.CloneOf(q) }

// withVia returns a copy of q with Via set to via. Via is used between the nodes of one site. It names the child whose
// session the receiving node must hand the query to.
func withVia(q *wire.Query, via string) *wire.Query {
	c := proto.CloneOf(q)
	c.Via = via
	return c
}
