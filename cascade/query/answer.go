package query

import (
	"context"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"fengsui/cascade/wire"
	"fengsui/federation/task"
	"fengsui/internal/ability"
)

// queryHandler answers one query. The result is partial because it covers only some of the sites that were asked.
type queryHandler func(ctx context.Context, q *wire.Query) (*partialResult, error)

// serveQueries runs the answering side of a stream. It reads queries and answers each in its own goroutine until the
// stream or ctx ends, and then waits for those goroutines.
func serveQueries(ctx context.Context, conn *wire.Conn, handle queryHandler) error {
	ctx, cancel := context.WithCancel(ctx)
	// The group calls Stop if one of its goroutines panics. Closing the connection ends the loop below.
	wg := task.Group{Stop: func() { _ = conn.Close() }}
	defer wg.Wait()
	defer cancel()
	var mu sync.Mutex
	cancelByID := map[[wire.IDBytes]byte]context.CancelFunc{}
	for {
		var message wire.QueryDown
		if err := conn.Read(&message); err != nil {
			return err
		}
		if c := message.GetCancel(); c != nil {
			mu.Lock()
			if stop := cancelByID[[wire.IDBytes]byte(c.GetId())]; stop != nil {
				stop()
			}
			mu.Unlock()
			continue
		}
		q := message.GetQuery()
		id := [wire.IDBytes]byte(q.GetId())
		mu.Lock()
		if len(cancelByID) >= wire.QueriesOpenMax || cancelByID[id] != nil {
			mu.Unlock()
			return wire.Refuse(wire.CodeMalformed, "query: more than %d under way, or one id twice",
				wire.QueriesOpenMax)
		}
		queryCtx, stop := context.WithTimeout(ctx, time.Duration(q.GetRemainingMs())*time.Millisecond)
		cancelByID[id] = stop
		mu.Unlock()
		wg.Go(func() {
			result, err := handle(queryCtx, q)
			mu.Lock()
			delete(cancelByID, id)
			mu.Unlock()
			stop()
			if writePages(conn, q, result, err) != nil {
				_ = conn.Close() // the peer has stopped reading; this ends the loop above
			}
		})
	}
}

// writePages sends a partial result as pages. The last page carries the list of sites and the aggregates. failure is
// the handler's error, if any; result may then be nil.
func writePages(conn *wire.Conn, q *wire.Query, result *partialResult, failure error) error {
	if result == nil {
		result = newPartialResult(q)
	}
	result.mu.Lock()
	rows := result.rows
	sites := result.sites
	aggregates := result.aggregates
	// The result is filled page by page from its source, such as a child site. result.complete is closed with the last
	// page. If the result ended before that, result.missingCode and result.missingText give the reason.
	//
	// A site's completeness is the outcome of asking it, such as answered, late or offline. result.missingCompleteness
	// (by default, Offline) is reported for a site that should have answered but is not listed.
	if failure == nil && !isClosed(result.complete) {
		failure = &wire.Error{Code: result.missingCode, Text: result.missingText}
	}
	completeness := result.missingCompleteness
	result.mu.Unlock()
	// If the result lists no site, report the failure as the status of one site. For a forwarded query, that is the
	// site named by Via, and it gets the fallback completeness. Otherwise it is the site that is the query's scope, and
	// it is reported as having refused the query.
	if failure != nil && len(sites) == 0 {
		site := q.GetVia()
		if site == "" {
			site = q.GetScope()
			completeness = wire.Refused
		}
		status := wire.StatusOf(failure)
		sites = []*wire.SiteAnswer{
			{Site: site, Completeness: completeness, Code: status.GetCode(), Text: status.GetText()},
		}
	}
	sites = truncateSites(sites)
	// The state of a grouped query may exceed a frame, so it precedes the other pages in parts.
	for part := range slices.Chunk(aggregates.GetState(), wire.PageBytesMax) {
		page := &wire.AnswerPage{Id: q.GetId(), StatePart: part}
		if err := conn.Write(&wire.QueryUp{Body: &wire.QueryUp_Page{Page: page}}); err != nil {
			return err
		}
	}
	if q.GetGrouped() {
		aggregates = nil
	}
	// Send at least one page, even if there are no rows.
	for {
		n := rowsInNextPage(rows)
		page := &wire.AnswerPage{Id: q.GetId(), Rows: rows[:n]}
		rows = rows[n:]
		if len(rows) == 0 {
			page.Last = true
			page.Sites = sites
			page.Revision = uint32(ability.Current) // release 0.7.0 discards statistics that come without it
			// Figures is the protocol's name for the aggregates.
			page.Figures = aggregates
		}
		if err := conn.Write(&wire.QueryUp{Body: &wire.QueryUp_Page{Page: page}}); err != nil {
			return err
		}
		if len(rows) == 0 {
			return nil
		}
	}
}

// rowsInNextPage returns how many of the leading rows fit into one page. A page takes its first row regardless of size.
func rowsInNextPage(rows []*wire.Row) int {
	n, size := 0, 0
	for n < len(rows) && n < wire.PageRowsMax {
		size += proto.Size(rows[n])
		if n > 0 && size > wire.PageBytesMax {
			break
		}
		n++
	}
	return n
}

// In a list of more than maxSitesWithFullText sites, each site's text is cut to truncatedTextBytes so that the list
// fits into a frame.
const (
	maxSitesWithFullText = 256
	truncatedTextBytes   = 48
)

// truncateSites shortens a long list of sites so that it fits into a frame. It cuts the sites' texts, and leaves out
// all sites after the first wire.SummarySitesMax. It does not modify its argument.
func truncateSites(sites []*wire.SiteAnswer) []*wire.SiteAnswer {
	if len(sites) <= maxSitesWithFullText {
		return sites
	}
	out := make([]*wire.SiteAnswer, 0, min(len(sites), wire.SummarySitesMax))
	for _, s := range sites[:min(len(sites), wire.SummarySitesMax)] {
		if len(s.GetText()) > truncatedTextBytes {
			s = proto.CloneOf(s)
			s.Gaps = nil // the site stays partial
			// The cut may split a character. Clip makes the text valid again.
			s.Text = wire.Clip(s.Text[:truncatedTextBytes])
		}
		out = append(out, s)
	}
	return out
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
