package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
)

var (
	// A pool is suspect from the time that it may have lost events until it has been checked and refilled.
	errSuspect = errors.New("the storage nodes may lack events, and are being checked and refilled")
	errBehind  = errors.New("the storage nodes are catching up with the journal")
)

// Copies routes the searches of one class of data (events, logs or alerts) to a pool that has all of it.
//
// A pool is a set of storage nodes that together hold one full copy. "Node" alone means a member of the site that
// receives events and sends them to the storage nodes. Each pool is filled by its own reader of the journal, which is
// this node's local log of events. A copy has a gap if a search of it may miss events.
type Copies struct {
	pools []*Pool
	// Behind reports whether a copy has yet to get events from this node's journal. It is set before the pools run.
	Behind func(copyIndex int) bool
	// IsMember reports whether a node, as site/node, still belongs to the site. It is set before the pools run.
	IsMember func(node string) bool
}

// NewCopies combines one or two pools, which must not be running yet.
func NewCopies(pools ...*Pool) *Copies {
	c := &Copies{pools: pools, Behind: func(int) bool { return false }, IsMember: func(string) bool { return true }}
	for _, p := range pools {
		p.lackingMask = c.lackingMask
	}
	return c
}

// localGapReason returns the reason why a copy may lack events from this node, or nil.
func (c *Copies) localGapReason(copyIndex int) error {
	switch {
	case c.pools[copyIndex].SuspectToken() != "": // a pool has this token only while it is suspect
		return errSuspect
	case c.Behind(copyIndex):
		return errBehind
	}
	return nil
}

// lackingMask returns a bit for each copy that may lack events from this node. The storage nodes relay the mask to the
// site's other nodes, which search the same copies.
func (c *Copies) lackingMask() (mask uint8) {
	for i := range c.pools {
		if c.localGapReason(i) != nil {
			mask |= 1 << i
		}
	}
	return mask
}

// ReportedBy returns another node of the site that has reported that a copy may lack its events, or "" if there is
// none.
func (c *Copies) ReportedBy(copyIndex int) string {
	// A sender is a process that sends events to the storage nodes. The first word of its name is its node.
	self, _, _ := strings.Cut(c.pools[0].cfg.Sender, " ")
	for _, p := range c.pools {
		for sender, mask := range p.lackingReports() {
			node, _, _ := strings.Cut(sender, " ")
			reportsGap := mask&(1<<copyIndex) != 0
			if reportsGap && node != self && c.IsMember(node) {
				return node
			}
		}
	}
	return ""
}

// Lacking returns the reason why a copy may lack events even if all its storage nodes are up. It returns nil if the
// copy is complete.
func (c *Copies) Lacking(copyIndex int) error {
	if err := c.localGapReason(copyIndex); err != nil {
		return err
	}
	if node := c.ReportedBy(copyIndex); node != "" {
		return fmt.Errorf("the storage nodes do not have all events of node %s yet", node)
	}
	return nil
}

// gapReason returns the reason why a search of a copy would be partial, or nil.
func (c *Copies) gapReason(copyIndex int) error {
	if err := c.pools[copyIndex].Unreachable(); err != nil {
		return err
	}
	return c.Lacking(copyIndex)
}

// combinedGapReason returns an error that explains why no copy is complete.
func (c *Copies) combinedGapReason() error {
	gaps := make([]error, len(c.pools))
	for i := range gaps {
		gaps[i] = c.gapReason(i)
		if gaps[i] == nil {
			// This copy has no known gap, so the reason must be that it did not answer.
			gaps[i] = errSilent
		}
	}
	if len(gaps) == 1 {
		return gaps[0]
	}
	return fmt.Errorf("neither copy is complete (first: %w; second: %w)", gaps[0], gaps[1])
}

// RoundTrip implements http.RoundTripper. It serves the same requests as a single VictoriaLogs server.
func (c *Copies) RoundTrip(r *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(r.Body)
	if err := errors.Join(err, r.Body.Close()); err != nil {
		return nil, err
	}
	if r.URL.Path == pathInsert {
		return c.insert(r, body)
	}
	// Try each complete copy in turn. If the caller has used AllowPartial, the context has a value under gapKey that
	// permits a partial result. Hide that value, so that a pool fails instead of returning a partial result.
	strictCtx := context.WithValue(r.Context(), gapKey{}, nil)
	var failure error
	for i, p := range c.pools {
		// A pool's gaps are not known until it has checked its storage nodes once.
		if err := await(strictCtx, p.firstCheckDone); err != nil {
			return nil, err
		}
		if c.gapReason(i) != nil {
			continue
		}
		resp, err := c.sendToCopy(strictCtx, i, r, body)
		if err != nil {
			failure = err
			continue
		}
		// A server error is passed on only if this is the last copy and it is still reachable and complete. Whatever
		// the status, check Lacking again, because the pool may have detected data loss during the request.
		isLastCandidate := i == len(c.pools)-1 && c.gapReason(i) == nil
		isServerError := resp.StatusCode >= http.StatusInternalServerError
		usable := !isServerError || isLastCandidate
		if c.Lacking(i) == nil && usable {
			return resp, nil
		}
		_ = resp.Body.Close() // nothing was written, so the error does not matter
	}
	// If the only copy is complete, a partial search would just repeat the request that has failed.
	if failure != nil && len(c.pools) == 1 && c.gapReason(0) == nil {
		return nil, failure
	}
	return c.searchPartially(r, body)
}

func withBody(ctx context.Context, r *http.Request, body []byte) *http.Request {
	clone := r.Clone(ctx)
	clone.Body = io.NopCloser(bytes.NewReader(body))
	return clone
}

// searchPartially searches the copy that probably has the most events, if the caller allows a partial result.
func (c *Copies) searchPartially(r *http.Request, body []byte) (*http.Response, error) {
	gap := c.combinedGapReason()
	// reportedGap holds a string: the reason why the result is partial, or "" if none is known yet.
	reportedGap, partialAllowed := r.Context().Value(gapKey{}).(*atomic.Value)
	if !partialAllowed || r.URL.Path == pathFlush {
		return nil, gap
	}
	best := c.pools[0]
	for _, p := range c.pools[1:] {
		if p.usableShare() > best.usableShare() {
			best = p
		}
	}
	resp, err := best.RoundTrip(withBody(r.Context(), r, body))
	// Tell the caller of AllowPartial why the result is incomplete. A single pool may already have stored its own
	// reason.
	if reportedGap.Load() == "" || len(c.pools) > 1 {
		reportedGap.Store(gap.Error())
	}
	return resp, err
}

// usableShare estimates the fraction of its events that a pool would find. It is the fraction of its storage nodes that
// are up, halved while the pool is suspect.
func (p *Pool) usableShare() float64 {
	up, _ := p.sessions()
	share := float64(len(up)) / float64(max(len(p.listMembers()), 1))
	if p.SuspectToken() != "" {
		share /= 2
	}
	return share
}

// insert stores events that do not come through the journal, such as restored logs. It writes them to the first
// complete copy, which is also the copy that the caller searched for existing events. It marks the other copy as
// suspect, so that the other copy is checked and receives the new events too.
func (c *Copies) insert(r *http.Request, body []byte) (*http.Response, error) {
	if len(c.pools) == 1 {
		return c.pools[0].RoundTrip(withBody(r.Context(), r, body))
	}
	for i, p := range c.pools {
		if c.gapReason(i) != nil {
			continue
		}
		// There are exactly two copies here. Mark the other copy both before and after the insert.
		other := c.pools[1-i]
		if err := other.MarkSuspect(); err != nil {
			return nil, err
		}
		resp, err := p.RoundTrip(withBody(r.Context(), r, body))
		// Mark it again, because a check that started in the meantime has not seen these events.
		if err := other.MarkSuspect(); err != nil {
			p.cfg.Logger.Error("the other copy could not be marked for a check", "error", err)
		}
		return resp, err
	}
	return nil, c.combinedGapReason()
}

// Unreachable returns the reason why some of the pool's events cannot be searched at the moment, or nil if all can.
func (p *Pool) Unreachable() error {
	_, gap := p.sessions()
	return gap
}

// lackingReports merges Status.Lacking from all storage nodes that are up. It maps each sender to its lackingMask.
func (p *Pool) lackingReports() map[string]uint8 {
	p.mu.Lock()
	defer p.mu.Unlock()
	all := map[string]uint8{}
	for _, m := range p.members {
		// A storage node without a session token is down.
		if m.token == "" {
			continue
		}
		for sender, mask := range m.status.Lacking {
			all[sender] |= mask
		}
	}
	return all
}

// ExpiredBefore returns the day (20060102, UTC) before which some storage node has deliberately deleted events, or ""
// if no storage node reports such a day.
func (p *Pool) ExpiredBefore() (day string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range p.members {
		day = max(day, m.status.ExpiredBefore)
	}
	return day
}
