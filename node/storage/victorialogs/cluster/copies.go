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
	errSuspect = errors.New("the storage nodes may lack events, and are being checked and refilled")
	errBehind  = errors.New("the storage nodes are catching up with the journal")
)

// Copies sends each search of one class to a pool that has all events. Each pool is a full copy, and is written by its own reader of the journal.
type Copies struct {
	pools []*Pool
	// Behind reports whether a copy has yet to get events from this node's journal. It is set before the pools run.
	Behind func(copyIndex int) bool
	// IsMember reports whether a node, as site/node, still belongs to the site. It is set before the pools run.
	IsMember func(node string) bool
}

// NewCopies joins one or two pools that do not run yet.
func NewCopies(pools ...*Pool) *Copies {
	c := &Copies{pools: pools, Behind: func(int) bool { return false }, IsMember: func(string) bool { return true }}
	for _, p := range pools {
		p.lacking = c.lackingMask
	}
	return c
}

// localGapReason says why a copy may lack events of this node.
func (c *Copies) localGapReason(copyIndex int) error {
	switch {
	case c.pools[copyIndex].Suspicion() != "":
		return errSuspect
	case c.Behind(copyIndex):
		return errBehind
	}
	return nil
}

// lackingMask has a bit for each copy that may lack events of this node. The storage nodes pass it on to the site's other nodes, which search the same copies.
func (c *Copies) lackingMask() (mask uint8) {
	for i := range c.pools {
		if c.localGapReason(i) != nil {
			mask |= 1 << i
		}
	}
	return mask
}

// ReportedBy names another node of the site whose events a copy may lack, or returns "".
func (c *Copies) ReportedBy(copyIndex int) string {
	self, _, _ := strings.Cut(c.pools[0].cfg.Sender, " ")
	for _, p := range c.pools {
		for sender, mask := range p.lackingReports() {
			node, _, _ := strings.Cut(sender, " ")
			if mask&(1<<copyIndex) != 0 && node != self && c.IsMember(node) {
				return node
			}
		}
	}
	return ""
}

// Lacking says why a copy may lack events even if all its storage nodes are up. It returns nil if it lacks none.
func (c *Copies) Lacking(copyIndex int) error {
	if err := c.localGapReason(copyIndex); err != nil {
		return err
	}
	if node := c.ReportedBy(copyIndex); node != "" {
		return fmt.Errorf("the storage nodes do not have all events of node %s yet", node)
	}
	return nil
}

// gapReason says why an answer from a copy would be partial.
func (c *Copies) gapReason(copyIndex int) error {
	if err := c.pools[copyIndex].Unreachable(); err != nil {
		return err
	}
	return c.Lacking(copyIndex)
}

// combinedGapReason says why no copy is complete.
func (c *Copies) combinedGapReason() error {
	gaps := make([]error, len(c.pools))
	for i := range gaps {
		gaps[i] = c.gapReason(i)
		if gaps[i] == nil {
			gaps[i] = errSilent
		}
	}
	if len(gaps) == 1 {
		return gaps[0]
	}
	return fmt.Errorf("neither copy is complete (first: %w; second: %w)", gaps[0], gaps[1])
}

// RoundTrip answers the requests that a single engine would.
func (c *Copies) RoundTrip(r *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(r.Body)
	if err := errors.Join(err, r.Body.Close()); err != nil {
		return nil, err
	}
	if r.URL.Path == pathInsert {
		return c.insert(r, body)
	}
	strict := context.WithValue(r.Context(), gapKey{}, nil)
	var failure error
	for i, p := range c.pools {
		if err := await(strict, p.firstCheckDone); err != nil {
			return nil, err
		}
		if c.gapReason(i) != nil {
			continue
		}
		answer, err := c.sendToCopy(strict, i, r, body)
		if err != nil {
			failure = err
			continue
		}
		// The pool may have found a loss while it answered.
		lastChance := i == len(c.pools)-1 && c.gapReason(i) == nil
		if c.Lacking(i) == nil && (answer.StatusCode < http.StatusInternalServerError || lastChance) {
			return answer, nil
		}
		_ = answer.Body.Close() // only read
	}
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

// searchPartially asks the copy that probably has most, if the caller allows a partial answer.
func (c *Copies) searchPartially(r *http.Request, body []byte) (*http.Response, error) {
	gap := c.combinedGapReason()
	gapNote, allowed := r.Context().Value(gapKey{}).(*atomic.Value)
	if !allowed || r.URL.Path == pathFlush {
		return nil, gap
	}
	best := c.pools[0]
	for _, p := range c.pools[1:] {
		if p.usableShare() > best.usableShare() {
			best = p
		}
	}
	answer, err := best.RoundTrip(withBody(r.Context(), r, body))
	if gapNote.Load() == "" || len(c.pools) > 1 {
		gapNote.Store(gap.Error())
	}
	return answer, err
}

// usableShare estimates how much of its events a pool would find: the share of its storage nodes that are up, and half of that while it is suspect.
func (p *Pool) usableShare() float64 {
	up, _ := p.sessions()
	share := float64(len(up)) / float64(max(len(p.listMembers()), 1))
	if p.Suspicion() != "" {
		share /= 2
	}
	return share
}

// insert takes events that do not come through the journal, such as restored logs. They go to the copy that was asked what it lacks, and the other is then
// refilled from that one.
func (c *Copies) insert(r *http.Request, body []byte) (*http.Response, error) {
	if len(c.pools) == 1 {
		return c.pools[0].RoundTrip(withBody(r.Context(), r, body))
	}
	for i, p := range c.pools {
		if c.gapReason(i) != nil {
			continue
		}
		other := c.pools[1-i]
		if err := other.Suspect(); err != nil {
			return nil, err
		}
		answer, err := p.RoundTrip(withBody(r.Context(), r, body))
		if err := other.Suspect(); err != nil { // a check that began meanwhile has not seen these events
			p.cfg.Logger.Error("the other copy could not be marked for a check", "error", err)
		}
		return answer, err
	}
	return nil, c.combinedGapReason()
}

// Unreachable says why some of the pool's events cannot be searched now. It returns nil if all can.
func (p *Pool) Unreachable() error {
	_, gap := p.sessions()
	return gap
}

// lackingReports joins what the storage nodes that are up have heard from each sender.
func (p *Pool) lackingReports() map[string]uint8 {
	p.mu.Lock()
	defer p.mu.Unlock()
	all := map[string]uint8{}
	for _, m := range p.members {
		if m.token == "" {
			continue
		}
		for sender, mask := range m.status.Lacking {
			all[sender] |= mask
		}
	}
	return all
}

// ExpiredBefore returns the first day (20060102, UTC) that no storage node has deleted on purpose, or "" if none says.
func (p *Pool) ExpiredBefore() (day string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range p.members {
		day = max(day, m.status.ExpiredBefore)
	}
	return day
}
