package assets

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/analyze/asset"
	"fengsui/analyze/document/uservalue"
	"fengsui/node/feature/scanpermit"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/lwwstore"
)

const (
	scansMax     = 200
	addressBits  = 16
	addressesMax = 1 << addressBits // per scan
)

// Scan is a stored request to scan networks. A round is one pass over all of its targets. Each time the scan is saved
// it gets a new version, which starts a round at once.
type Scan struct {
	docstore.Head
	Targets []string `json:"targets" format:"scan-targets" maxItems:"256" doc:"networks and addresses, 65536 addresses in all"`
	// Ports defaults to "common".
	Ports asset.Ports `json:"ports,omitempty" maxLength:"256" doc:"such as common,8000-8100; common without it"`
	// IntervalHours is the number of hours between rounds; 0 scans once. In a key period, a time of heightened
	// protection, the interval is a seventh of that.
	IntervalHours int  `json:"every,omitempty" format:"hours" minimum:"0" maximum:"2160" doc:"0: once; a key period divides it by 7"`
	Nmap          bool `json:"nmap,omitempty" doc:"through nmap, which has to be installed"`
}

// States of a round.
const (
	Queued  = "queued"
	Running = "running"
	Waiting = "waiting" // outside the hours that its authorisation allows
	Done    = "done"
	Failed  = "failed"
)

// Round is the progress of the latest run of a scan. A new leader resumes from it.
type Round struct {
	ScanVersion uint32 `json:"of" doc:"the version of the scan"`
	State       string `json:"state" enum:"queued,running,waiting,done,failed"`
	// Reason explains the state, for example with the error of a failed round.
	Reason string    `json:"why,omitempty"`
	Began  time.Time `json:"began,omitzero"`
	Ended  time.Time `json:"ended,omitzero"`
	Total  int       `json:"total" doc:"addresses"`
	// Processed counts the addresses, out of Total, that the round has dealt with. Of those, Excluded were skipped
	// because they are excluded from scanning, and Answered replied to a probe.
	Processed int `json:"passed"`
	Excluded  int `json:"excluded"`
	Answered  int `json:"answered"`
	New       int `json:"new" doc:"machines that were not known"`
}

// Progress is a scan with the state of its latest round.
type Progress struct {
	Scan  *Scan     `json:"scan"`
	Round Round     `json:"round"`
	Next  time.Time `json:"next,omitzero"`
}

// Scans manages and runs the scans of a site.
type Scans struct {
	service  *Service
	scanDocs *docstore.Collection[*Scan]
	rounds   *lwwstore.Collection[Round]

	mu        sync.Mutex
	nextProbe time.Time // earliest time at which this node may send the next probe
}

func newScans(svc *Service) *Scans {
	return &Scans{
		service:  svc,
		scanDocs: docstore.Open[*Scan](svc.cfg.Docs, "scans", scansMax),
		rounds:   lwwstore.NewCollection[Round](svc.cfg.Observations, lwwstore.Options{Name: "scan rounds"}),
	}
}

// addresses lists the targets' addresses in order, without the network and broadcast addresses of IPv4 networks.
func (s *Scan) addresses() (list []netip.Addr, err error) {
	for _, text := range s.Targets {
		p, err := uservalue.ParsePrefix(text)
		if err != nil {
			return nil, err
		}
		p = p.Masked()
		hostBits := p.Addr().BitLen() - p.Bits()
		if hostBits > addressBits || len(list)+(1<<hostBits) > addressesMax {
			return nil, fmt.Errorf("a scan covers at most %d addresses: split it", addressesMax)
		}
		for a := p.Addr(); p.Contains(a); a = a.Next() {
			// The first and last address are skipped, except in IPv6 and in /31 and /32 networks.
			isFirstOrLast := a == p.Addr() || !p.Contains(a.Next())
			reserved := isFirstOrLast && !a.Is6() && hostBits >= 2
			if !reserved {
				list = append(list, a)
			}
		}
	}
	if len(list) == 0 {
		return nil, errors.New("name a network or an address")
	}
	slices.SortFunc(list, netip.Addr.Compare)
	return slices.Compact(list), nil
}

// Save stores a scan, which starts a round. If a stored scan has the same ID, or scan has no ID and a stored scan has
// the same targets and ports, Save updates that scan. It fails unless the stored scan authorisations cover every
// target.
func (s *Scans) Save(ctx context.Context, scan Scan) (*Scan, error) {
	scans, err := s.scanDocs.All()
	if err != nil {
		return nil, err
	}
	scan.Ports = cmp.Or(scan.Ports, asset.CommonPorts)
	for _, existing := range scans {
		if scan.ID == "" && existing.Ports == scan.Ports && slices.Equal(existing.Targets, scan.Targets) {
			scan.Head = existing.Head
			scan.IntervalHours = cmp.Or(scan.IntervalHours, existing.IntervalHours)
		}
	}
	scan.ID = cmp.Or(scan.ID, docstore.NewID())
	_, errPorts := scan.Ports.List()
	if _, err := scan.addresses(); err != nil || errPorts != nil {
		return nil, docstore.Invalidf("%v", cmp.Or(err, errPorts))
	}
	// A target that is authorised only at other times of day is accepted. The round then waits until the authorised
	// hours begin.
	for _, target := range scan.Targets {
		_, err := s.service.Permits.Allows(scanpermit.Inventory, target, time.Now())
		if err != nil && !errors.Is(err, scanpermit.ErrNotNow) {
			return nil, err
		}
	}
	description := fmt.Sprintf("ordered: %.300s, ports %s", strings.Join(scan.Targets, " "), scan.Ports)
	if err := s.service.cfg.Docs.Commit(ctx, "scan "+scan.ID, description, s.scanDocs.Put(&scan)); err != nil {
		return nil, err
	}
	return s.scanDocs.Get(scan.ID)
}

// Remove deletes a scan, even in the middle of a round. Its results are kept.
func (s *Scans) Remove(ctx context.Context, id string) error {
	scan, err := s.scanDocs.Get(id)
	if err == nil {
		err = s.service.cfg.Docs.Commit(ctx, "scan "+id, "removed", s.scanDocs.Remove(scan))
	}
	if err != nil {
		return err
	}
	return s.rounds.Delete(id)
}

// List returns all scans, the most recently saved first.
func (s *Scans) List() ([]Progress, error) {
	scans, err := s.scanDocs.All()
	list := []Progress{}
	for _, scan := range scans {
		// If no round is recorded, r is the zero Round, whose ScanVersion is 0.
		r, _, err := s.rounds.Get(s.service.cfg.Site, scan.ID)
		if err != nil {
			return nil, err
		}
		switch {
		case r.ScanVersion == 0 && scan.IntervalHours == 0 && s.service.cfg.Docs.Clock.Age(scan.Changed) > day:
			// This is a one-off scan that is over a day old and has no recorded round. Backups hold scans but not their
			// rounds, and such a scan must not run again after a restore.
			r = Round{
				ScanVersion: scan.Version,
				State:       Failed,
				Ended:       scan.Changed,
				Reason:      "nothing is known of its round, as after a restore: order it again if it is still wanted",
			}
		// No round has started since the scan was last saved.
		case r.ScanVersion != scan.Version:
			r = Round{ScanVersion: scan.Version, State: Queued}
		}
		p := Progress{Scan: scan, Round: r}
		if every := time.Duration(scan.IntervalHours) * time.Hour; every > 0 && !r.Ended.IsZero() {
			if s.service.cfg.InKeyPeriod != nil && s.service.cfg.InKeyPeriod() {
				every = max(every/7, time.Hour)
			}
			p.Next = r.Began.Add(every)
			if time.Until(r.Began) > every {
				// The last round began more than one interval in the future, so it ran while the clock was ahead. Make
				// the next round due now, instead of waiting for that date.
				p.Next = time.Now().Add(-time.Second)
			}
		}
		list = append(list, p)
	}
	slices.SortFunc(list, func(a, b Progress) int {
		return cmp.Or(b.Scan.Changed.Compare(a.Scan.Changed), cmp.Compare(a.Scan.ID, b.Scan.ID))
	})
	return list, err
}
