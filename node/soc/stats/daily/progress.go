package daily

import (
	"cmp"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/siem/records"
)

const (
	// checkpointInterval is the least by which a new leader goes back. It covers a node whose observations lag, and a
	// backup whose ledger is older than its observations.
	checkpointInterval = time.Hour
	maxLosses          = 1000
)

// position is a place in the ledger's alerts and in the decisions of analysts.
type position struct {
	Alerts    records.Position `json:"alerts"`
	Decisions uint64           `json:"decisions"`
}

// Loss is a range of days of which some alerts were gone before they were counted.
type Loss struct {
	Site  identity.Site `json:"site,omitempty"` // empty for any site
	First Day           `json:"first"`
	Last  Day           `json:"last"`
}

// progress says which alerts the stored days hold: those from Oldest up to Next.
type progress struct {
	Oldest records.Position `json:"oldest"`
	Next   position         `json:"next"`
	// CountedFrom is the first day that reading back has completed, and 0 once it has ended.
	CountedFrom Day `json:"counted_from,omitempty"`
	// ReadUntil is when the newest alert before Next arrived. HasBacklog means that more were waiting behind it.
	ReadUntil  time.Time `json:"read_until,omitzero"`
	HasBacklog bool      `json:"has_backlog,omitempty"`

	Checkpoints  [2]position `json:"checkpoints"` // earlier values of Next, the older first
	CheckpointAt time.Time   `json:"checkpoint_at"`

	Sites       []identity.Site `json:"sites"` // all that have had alerts, sorted
	Losses      []Loss          `json:"losses,omitempty"`
	AttackBytes map[Day]int64   `json:"attack_bytes"`
	GroupBytes  map[Day]int64   `json:"group_bytes"`
}

func newProgress(end position) progress {
	return progress{
		Oldest:      end.Alerts,
		Next:        end,
		CountedFrom: DayOf(time.Now()) + 1,
		Checkpoints: [2]position{end, end},
		AttackBytes: map[Day]int64{},
		GroupBytes:  map[Day]int64{},
	}
}

// rewind goes back to the older checkpoint, and to no position that the ledger lacks after a restore.
func (p *progress) rewind(end position) {
	p.Next = p.Checkpoints[0]
	p.Next.Decisions = min(p.Next.Decisions, end.Decisions)
	for i := range end.Alerts {
		p.Next.Alerts[i] = min(p.Next.Alerts[i], end.Alerts[i])
		p.Oldest[i] = min(p.Oldest[i], end.Alerts[i])
	}
	p.Checkpoints = [2]position{p.Next, p.Next}
}

func (p *progress) updateCheckpoints() {
	now := time.Now()
	if now.Sub(p.CheckpointAt).Abs() >= checkpointInterval {
		p.Checkpoints = [2]position{p.Checkpoints[1], p.Next}
		p.CheckpointAt = now
	}
}

func (p *progress) addSite(site identity.Site) {
	if i, found := slices.BinarySearch(p.Sites, site); !found {
		p.Sites = slices.Insert(p.Sites, i, site)
	}
}

// addLosses joins adjacent losses. If they are still too many, the oldest become one that covers them all.
func (p *progress) addLosses(added []records.Gap) {
	all := p.Losses
	for _, l := range added {
		all = append(all, Loss{Site: l.Site, First: DayOf(l.From), Last: DayOf(l.To)})
	}
	slices.SortFunc(all, func(a, b Loss) int { return cmp.Compare(a.First, b.First) })
	p.Losses = nil
	newest := map[identity.Site]int{}
	for _, l := range all {
		if i, found := newest[l.Site]; found && l.First <= p.Losses[i].Last+1 {
			p.Losses[i].Last = max(p.Losses[i].Last, l.Last)
			continue
		}
		newest[l.Site] = len(p.Losses)
		p.Losses = append(p.Losses, l)
	}
	for len(p.Losses) > maxLosses {
		p.Losses[1] = Loss{First: p.Losses[0].First, Last: max(p.Losses[0].Last, p.Losses[1].Last)}
		p.Losses = p.Losses[1:]
	}
}
