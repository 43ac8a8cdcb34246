package hosts

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"time"

	"fengsui/node/feature/agent/baseline"
	"fengsui/node/feature/agent/integrity"
	"fengsui/node/feature/agent/inventory"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/infra/paging"
	"fengsui/node/storage/docstore"
)

// Row is the summary of a host in a list. The state "waiting" means that its agent has not reported yet. "loose" means
// that the host should be isolated, but the isolation failed or was ended on the host. A host's findings are the
// results of its agent's scan, and the baseline is the set of configuration checks that the agent runs.
type Row struct {
	Name  string `json:"name"`
	Group string `json:"group,omitempty"`
	State string `json:"state" enum:"waiting,online,silent,isolating,isolated,releasing,loose,revoked,agentless"`
	// Address is the address that the host connects from or, behind NAT, the first one that it reports.
	Address string    `json:"address,omitempty" doc:"the one it comes from or, behind a translator, the first it says it has"`
	OS      string    `json:"os,omitempty"`
	Seen    time.Time `json:"seen,omitzero"`
	// Scored is false before the host's first findings, and after it is revoked.
	Scored bool `json:"scored" doc:"not before its first findings, nor once it is revoked"`
	Score  int  `json:"score" doc:"100 is best"`
	// Penalties holds the points that are deducted from the score.
	Penalties Costs `json:"costs"`
	// MissingUpdates counts the updates that the host needs, and InUse those whose vulnerable code is running.
	// FailedChecks counts failed baseline checks, and UnreviewedChanges the file changes that no user has accepted.
	MissingUpdates    int     `json:"lacks" doc:"updates"`
	InUse             int     `json:"in_use" doc:"of those, the ones whose weakness is in a running program"`
	FailedChecks      int     `json:"failed" doc:"checks of the baseline"`
	UnreviewedChanges int     `json:"changed" doc:"changes of files that nobody has accepted"`
	Trend             []Point `json:"trend,omitempty"`

	Unknown []string `json:"unknown,omitempty" enum:"updates,baseline,files,logs" doc:"what the score cannot count"`

	IsolatedUntil time.Time `json:"isolated_until,omitzero" doc:"the end that its agent has reported"`
	Forgotten     bool      `json:"forgotten,omitempty" doc:"it is isolated, and the site has no order for that, as after a restore"`
	Clones        []string  `json:"clones,omitempty" doc:"the addresses of the machines that share its key, if there are several"`
}

// rowOf summarizes a host from its enrolment record m and its reported status s. In each of s.MissingUpdates,
// Programs names running programs that still use the vulnerable code.
//
// s.RemoteAddress is the address from which the host connects. s.Address is the same, but is set only if the host
// reports it as its own. s.ClaimedAddress is the first address that the host reports.
func (all agentOrders) rowOf(m *Member, s *Status) Row {
	r := Row{
		Name:              m.ID,
		Group:             m.Group,
		Clones:            s.listCloneAddresses(),
		Address:           cmp.Or(s.Address, s.ClaimedAddress, s.RemoteAddress),
		OS:                s.OS,
		Seen:              s.LastSeen,
		Penalties:         s.costs(m),
		Scored:            len(s.Trend) > 0 && m.RevokeReason == "",
		MissingUpdates:    len(s.MissingUpdates),
		FailedChecks:      len(s.Failed),
		UnreviewedChanges: s.unreviewed(m),
		Trend:             s.Trend,
	}
	r.setState(new(all.stateOf(m, s)))
	if r.Clones != nil {
		r.Address = r.Clones[0] // rather than that of whichever has checked in last
	}
	for _, gap := range s.MissingUpdates {
		if len(gap.Programs) > 0 {
			r.InUse++
		}
	}
	// A host that has stopped reporting loses points from the time at which it counts as silent.
	if r.State == Silent {
		r.Penalties.Silence = silenceCost
		r.Trend = extendTrend(r.Trend, s.LastSeen.Add(silentAfter), r.Penalties.score())
	}
	if r.Scored {
		r.Score = r.Penalties.score()
	}
	return r
}

func (r *Row) setState(st *machineState) {
	r.State, r.Forgotten, r.IsolatedUntil = st.name, st.isForgotten(), time.Time{}
	if st.isIsolated() {
		r.IsolatedUntil = st.Until
	}
}

// Filter selects hosts.
type Filter struct {
	Text          string `query:"q" maxLength:"100" doc:"part of the name, group, address or system"`
	State         string `query:"state" enum:",waiting,online,silent,isolating,isolated,releasing,loose,revoked,agentless"`
	MissingUpdate string `query:"lacks" maxLength:"64" doc:"the ID of an update"`
	FailedCheck   string `query:"fails" maxLength:"64" doc:"the ID of a check"`
	Offset        int    `query:"offset" minimum:"0"`
	Limit         int    `query:"limit" minimum:"0" maximum:"20000" doc:"0: 100"`
}

// matches reports whether the filter selects the host that has the given row and status.
func (f *Filter) matches(r *Row, s *Status) bool {
	if f.State != "" && f.State != r.State {
		return false
	}
	if f.MissingUpdate != "" && s.missingUpdate(f.MissingUpdate) == nil {
		return false
	}
	if f.FailedCheck != "" && !slices.Contains(s.Failed, f.FailedCheck) {
		return false
	}
	searchable := strings.ToLower(r.Name + " " + r.Group + " " + r.Address + " " + r.OS + " " + strings.Join(r.Clones, " "))
	return strings.Contains(searchable, strings.ToLower(f.Text))
}

// Page is one page of the hosts that match a filter.
type Page struct {
	Total int   `json:"total"`
	Rows  []Row `json:"rows"`
}

// Hosts lists hosts, the worst first.
func (svc *Service) Hosts(filter Filter) (Page, error) {
	members, errMembers := svc.members.All()
	all, err := svc.readOrders()
	rows := []Row{}
	for _, m := range members {
		s := svc.statusOf(m)
		r := all.rowOf(m, s)
		if filter.matches(&r, s) {
			rows = append(rows, r)
		}
	}
	agentless, agentlessErr := svc.listAgentless()
	for _, r := range agentless {
		if filter.matches(&r, &Status{}) {
			rows = append(rows, r)
		}
	}
	sortKey := func(r Row) int {
		if !r.Scored {
			// Hosts without a score sort after the best score, 100.
			return 101
		}
		return r.Score
	}
	slices.SortFunc(rows, func(a, b Row) int {
		return cmp.Or(cmp.Compare(sortKey(a), sortKey(b)), cmp.Compare(a.Name, b.Name))
	})
	page, total := paging.Slice(rows, filter.Offset, cmp.Or(filter.Limit, paging.DefaultLimit))
	return Page{total, page}, errors.Join(errMembers, err, agentlessErr)
}

// Host holds all details of one host. From is the address from which the site sees the host connect. Revoked is the
// reason if the host was revoked. Isolation is set while the host is ordered to be isolated. Libraries lists the files
// of signatures that the site has sent to the host's agent. Key is the fingerprint of the host's key, which after
// KeyUntil is valid only for its own renewal.
type Host struct {
	Row
	From           string                   `json:"from,omitempty" doc:"the address that the site sees"`
	Enrolled       time.Time                `json:"enrolled"`
	Key            string                   `json:"key"`
	KeyUntil       time.Time                `json:"key_until"`
	Revoked        string                   `json:"revoked,omitempty" doc:"why"`
	Isolation      *Isolation               `json:"isolation,omitempty" doc:"while one is ordered"`
	IsolationError string                   `json:"trouble,omitempty" doc:"why it could not be isolated"`
	Agent          protocol.Condition       `json:"agent"`
	Inventory      *inventory.Inventory     `json:"inventory,omitempty"`
	Libraries      []protocol.SignatureFile `json:"libraries,omitempty"`
	Missing        []Missing                `json:"missing,omitempty"`
	Checks         []Checked                `json:"checks,omitempty"`
	Changes        []integrity.Change       `json:"changes,omitempty" doc:"the newest first"`
	// TotalChanges counts all file changes on the host that no package explains, including those already accepted. To
	// accept changes, a client sends this number back, so that changes that it has not seen yet stay open.
	TotalChanges int `json:"counted" doc:"changes ever: who accepts them sends this back"`
}

// SplitChanges separates the file changes that are still open from those that were accepted or are explained by a
// package. Both lists are newest first.
func (h *Host) SplitChanges() (open, accepted []integrity.Change) {
	for _, c := range h.Changes {
		if c.Package == "" && len(open) < h.UnreviewedChanges { // the newest unexplained changes are the open ones
			open = append(open, c)
		} else {
			accepted = append(accepted, c)
		}
	}
	return open, accepted
}

// Missing is an update that a host lacks. MissingUpdate says how the host is affected, and Notice describes the update.
type Missing struct {
	MissingUpdate
	Notice
}

// Checked is a baseline check together with its result on a host.
type Checked struct {
	baseline.Check
	State string `json:"state" enum:"passed,failed,absent,unreadable"`
	Found string `json:"found,omitempty"`
}

// Host returns the details of the host with the given name or address.
func (svc *Service) Host(host string) (*Host, error) {
	m, err := svc.findMember(host)
	if errors.Is(err, docstore.ErrUnknown) {
		if h, agentlessErr := svc.findAgentless(host); h != nil || agentlessErr != nil {
			return h, agentlessErr
		}
	}
	if err != nil {
		return nil, err
	}
	hostPolicy, errPolicy := svc.currentPolicy()
	findings, _, errFindings := svc.findings.Get(svc.cfg.Site, m.ID)
	changes, _, errChanges := svc.fileChanges.Get(svc.cfg.Site, m.ID)
	if err := errors.Join(errPolicy, errFindings, errChanges); err != nil {
		return nil, err
	}
	slices.Reverse(changes)
	s := svc.statusOf(m)
	h := &Host{
		Row:          hostPolicy.orders.rowOf(m, s),
		From:         s.RemoteAddress,
		Enrolled:     m.Enrolled,
		Key:          m.Key.String(),
		KeyUntil:     m.KeySince.Add(keyExpiryAge),
		Revoked:      m.RevokeReason,
		Agent:        s.Condition,
		Changes:      changes,
		TotalChanges: s.Changes,
	}
	state := hostPolicy.orders.stateOf(m, s)
	// The address of a clone means that machine alone.
	for _, clone := range hostPolicy.orders.listStates(m, s) {
		if clone.IsClone && clone.From == host {
			state = clone
			h.Address = host
			h.setState(&clone)
		}
	}
	h.Agent.Isolated = state.isIsolated()
	if state.wanted.isActive() {
		h.Isolation = state.wanted
		if outcome := s.outcome(state.wanted.orderID()); outcome != nil {
			h.IsolationError = outcome.Error
		}
	}
	for _, gap := range s.MissingUpdates {
		if u := hostPolicy.updates[gap.Update]; u != nil {
			h.Missing = append(h.Missing, Missing{gap, u.Notice})
		}
	}
	if findings != nil {
		h.Inventory = &findings.Inventory
		h.Libraries = findings.Libraries
		for _, c := range hostPolicy.checks {
			r := resultOf(findings, c.ID)
			h.Checks = append(h.Checks, Checked{Check: c, State: r.State, Found: r.Found})
		}
	}
	return h, nil
}

// Progress is an update together with its roll-out counts.
type Progress struct {
	Update
	// Pending counts the hosts that need the update and let the agent install it. Declined counts the hosts that need
	// it, but whose owners install updates themselves.
	Pending  int       `json:"pending" doc:"hosts that lack it and would take it"`
	Declined int       `json:"declines" doc:"that lack it, and whose owners install by themselves"`
	Done     int       `json:"done"`
	Failed   int       `json:"failed"`
	Failures []Failure `json:"failures,omitempty" doc:"the first 20"`
}

// Failure describes why an update failed on one host.
type Failure struct {
	Host  string `json:"host"`
	Error string `json:"error"`
}

// Updates lists the updates with their progress, newest first.
func (svc *Service) Updates() ([]*Progress, error) {
	hostPolicy, err := svc.currentPolicy()
	if err != nil {
		return nil, err
	}
	list := []*Progress{}
	progress := svc.progressByUpdate(hostPolicy.members, hostPolicy.updates)
	for _, u := range slices.Backward(hostPolicy.updatesInOrder()) {
		list = append(list, progress[u.ID])
	}
	return list, nil
}

func (svc *Service) progressByUpdate(members map[string]*Member, updates map[string]*Update) map[string]*Progress {
	progress := map[string]*Progress{}
	for id, u := range updates {
		progress[id] = &Progress{Update: *u}
	}
	for _, m := range members {
		s := svc.statusOf(m)
		for _, p := range progress {
			state := p.stateOn(s)
			if m.RevokeReason != "" {
				continue // revoked hosts are not counted
			}
			switch state {
			case pending:
				p.Pending++
			case declined:
				p.Declined++
			case done:
				p.Done++
			case failed:
				p.Failed++
				p.Failures = append(p.Failures, Failure{Host: m.ID, Error: p.failure(s)})
			}
		}
	}
	for _, p := range progress {
		slices.SortFunc(p.Failures, func(a, b Failure) int { return cmp.Compare(a.Host, b.Host) })
		const maxFailuresListed = 20
		p.Failures = p.Failures[:min(len(p.Failures), maxFailuresListed)]
	}
	return progress
}

// Baseline holds the current checks and their results over all hosts. Own holds the site's changes to the built-in
// checks. Failing and Checked are keyed by check ID: they count the hosts on which the check failed, and the hosts on
// which it ran.
type Baseline struct {
	Own     OwnChecks        `json:"own"`
	Checks  []baseline.Check `json:"checks"`
	Failing map[string]int   `json:"failing" doc:"hosts, by check"`
	Checked map[string]int   `json:"checked" doc:"hosts on which a check passed or failed, by check"`
}

// Baseline returns the checks, and how many hosts fail each.
func (svc *Service) Baseline() (*Baseline, error) {
	hostPolicy, err := svc.currentPolicy()
	if err != nil {
		return nil, err
	}
	b := &Baseline{
		Own:     *hostPolicy.ownChecks,
		Checks:  hostPolicy.checks,
		Failing: map[string]int{},
		Checked: map[string]int{},
	}
	for _, m := range hostPolicy.members {
		if m.RevokeReason != "" {
			continue
		}
		s := svc.statusOf(m)
		for _, id := range s.Failed {
			b.Failing[id]++
		}
		for _, c := range hostPolicy.checks {
			// A host has a score trend only once it has reported findings.
			if len(s.Trend) > 0 && !slices.Contains(s.NotRun, c.ID) {
				b.Checked[c.ID]++
			}
		}
	}
	return b, nil
}
