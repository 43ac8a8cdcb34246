package sitetable

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/cascade/acts/actlog"
	"fengsui/cascade/wire"
	"fengsui/federation/topology"
	"fengsui/gmcrypto"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/ctxsync"
	"fengsui/node/api"
	"fengsui/node/storage/docstore"
)

// InviteStore is this site's register of invites and children. [tree.Tree] implements it.
type InviteStore interface {
	AddInvite(context.Context, *wire.Invite) error
	WithdrawInvite(ctx context.Context, id []byte) error
	ListStoredInvites() ([]*wire.Invite, error)
	ListAddresses() []string
	Topology(context.Context) (api.TopologySite, error)
}

// Policies issues the policy of settings that each listed site has to itself.
type Policies interface {
	// Read returns the text of a site's policy, or "" if it has none.
	Read(site identity.Site) (string, error)
	// Replace issues a new text. An empty one withdraws the policy.
	Replace(ctx context.Context, site identity.Site, text string) error
	// ListOutcomes returns what has become of each site's policy.
	ListOutcomes(context.Context) (map[identity.Site]Outcome, error)
}

// Outcome is the state of a site's policy.
type Outcome struct {
	State  string // as in [Site.Settings]
	Reason string
}

// Config holds the dependencies of a Service. All fields are required.
type Config struct {
	Site     identity.Site
	Tree     *topology.Lineage
	Register InviteStore
	Policies Policies
	Docs     *docstore.Store
	Log      actlog.Log // the expiring log of acts
	Root     func() gmcrypto.Fingerprint
	Now      func() time.Time
}

// Service keeps the list of sites. It is safe for concurrent use.
type Service struct {
	cfg     Config
	entries *docstore.Collection[*entry]
	changes ctxsync.Mutex // lets one import or withdrawal run at a time
}

// entry is a listed site. Its ID is the site's code.
type entry struct {
	docstore.Head
	Name       string        `json:"name"`
	Parent     identity.Site `json:"parent"`
	Addresses  []string      `json:"addresses,omitempty"`
	Invitation invitation    `json:"invitation,omitzero"`
}

// invitation is the latest invitation of a listed site.
type invitation struct {
	ID        []byte        `json:"id"`
	Secret    []byte        `json:"secret"`
	Parent    identity.Site `json:"parent"`
	Expires   time.Time     `json:"expires"`
	By        string        `json:"by"`
	Withdrawn bool          `json:"withdrawn,omitempty"`
}

// New returns the Service of a site.
func New(cfg Config) *Service {
	return &Service{cfg: cfg, entries: docstore.Open[*entry](cfg.Docs, "listed sites", MaxSites)}
}

// State says how far a site has come.
type State string

// These are the states.
const (
	StateListed    State = "listed"   // it has no invitation
	StateSent      State = "sent"     // its parent has not confirmed the invitation
	StateInvited   State = "invited"  // its parent would admit it now
	StateEnrolled  State = "enrolled" // its node has not connected yet
	StateJoined    State = "joined"
	StateUsed      State = "used" // the invitation is used, but the site is not in the tree
	StateExpired   State = "expired"
	StateWithdrawn State = "withdrawn"
	StateRefused   State = "refused" // by its parent
)

func (s State) isOpen() bool { return s == StateSent || s == StateInvited }

// Site is a site that was listed or invited.
type Site struct {
	Site   string `json:"site"`
	Name   string `json:"name"`
	Parent string `json:"parent"`
	//nolint:lll // A struct tag cannot be wrapped.
	State    State     `json:"state" enum:"listed,sent,invited,enrolled,joined,used,expired,withdrawn,refused" doc:"sent: its parent has not confirmed the invitation; enrolled: its node has never connected; used: it has enrolled, but is not in the tree"`
	Expires  time.Time `json:"expires,omitzero" doc:"of an invitation that is open or has expired"`
	Settings string    `json:"settings,omitempty" enum:"issued,applied,refused" doc:"of the table's ranges and settings"`
	Note     string    `json:"note,omitempty"`
}

// snapshot is what one call knows of the tree, the list and the register.
type snapshot struct {
	tree    map[identity.Site]api.TopologySite
	entries map[string]*entry
	invites map[string]*wire.Invite // this site's own, by ID
}

func (s *Service) takeSnapshot(ctx context.Context) (*snapshot, error) {
	top, treeErr := s.cfg.Register.Topology(ctx)
	entries, entriesErr := s.entries.All()
	invites, invitesErr := readInvites(s.cfg.Register)
	snap := &snapshot{tree: map[identity.Site]api.TopologySite{}, entries: entries, invites: invites}
	for site := range top.All() {
		snap.tree[identity.Site(site.Site)] = site
	}
	return snap, errors.Join(treeErr, entriesErr, invitesErr)
}

func readInvites(register InviteStore) (map[string]*wire.Invite, error) {
	list, err := register.ListStoredInvites()
	invites := map[string]*wire.Invite{}
	for _, invite := range list {
		if invite.GetPurpose() == wire.PurposeSite {
			invites[hex.EncodeToString(invite.GetId())] = invite
		}
	}
	return invites, err
}

// readState returns the state of an invite in this site's register.
func readState(invite *wire.Invite, now time.Time) State {
	switch {
	case len(invite.GetUsedBy()) > 0:
		return StateUsed
	case invite.GetWithdrawn():
		return StateWithdrawn
	case now.UnixNano() >= invite.GetExpires():
		return StateExpired
	}
	return StateInvited
}

// traceInvitation returns what has become of a site's invitation, and a note if the state does not say it all.
func (s *Service) traceInvitation(snap *snapshot, e *entry) (State, string, error) {
	inv := e.Invitation
	switch {
	case inv.ID == nil:
		return StateListed, "", nil
	case inv.Parent == s.cfg.Site:
		return readState(snap.invites[hex.EncodeToString(inv.ID)], s.cfg.Now()), "", nil
	}
	history, err := readHistory(s.cfg.Log, s.cfg.Tree, caseOf(identity.Site(e.ID), inv.ID), inv.Parent)
	report := history.report
	parent, hasJoined := snap.tree[inv.Parent]
	switch {
	case err != nil:
		return "", "", err
	case report.State == StateRefused:
		return StateRefused, report.Reason, nil
	case report.State == StateUsed, report.State == StateWithdrawn:
		return report.State, "", nil
	case !s.cfg.Now().Before(inv.Expires):
		return StateExpired, "", nil
	case inv.Withdrawn && hasJoined:
		note := fmt.Sprintf("%s has not confirmed the withdrawal yet, and may still admit it", inv.Parent)
		return StateWithdrawn, note, nil
	case inv.Withdrawn:
		return StateWithdrawn, "", nil
	case report.State == StateInvited:
		return StateInvited, "", nil
	case history.offer.ID == nil: // the log has lost it
		return StateListed, "", nil
	}
	return StateSent, explainDelay(inv.Parent, parent, s.cfg.Now().Sub(history.offered)), nil
}

// explainDelay says why a parent has not confirmed an invitation. parent is zero if it has not joined.
func explainDelay(code identity.Site, parent api.TopologySite, age time.Duration) string {
	const usualDelay = time.Minute
	switch {
	case parent.Site == "":
		return fmt.Sprintf("it waits for %s to join", code)
	case !parent.IsReachable():
		return fmt.Sprintf("it waits for %s to be online", code)
	case min(age, time.Since(parent.Since)) > usualDelay && parent.Carrier != api.CarrierFiles:
		return fmt.Sprintf("%s does not confirm it: check the health of that site, or invite there", code)
	}
	return ""
}

// describe returns the state of a listed site, without that of its settings.
func (s *Service) describe(snap *snapshot, e *entry) (site Site, err error) {
	site = Site{Site: e.ID, Name: e.Name, Parent: e.Parent.String()}
	if member, isMember := snap.tree[identity.Site(e.ID)]; isMember {
		site.Name = cmp.Or(member.Name, e.Name)
		site.State = StateJoined
		if len(member.Nodes) == 0 && member.Link != "online" && member.Link != "offline" {
			site.State = StateEnrolled
		}
		return site, nil
	}
	site.State, site.Note, err = s.traceInvitation(snap, e)
	if site.State.isOpen() || site.State == StateExpired {
		site.Expires = e.Invitation.Expires
	}
	return site, err
}

// List returns the listed sites, and those that have an open invite here for another reason, sorted by code.
func (s *Service) List(ctx context.Context) ([]Site, error) {
	snap, err := s.takeSnapshot(ctx)
	if err != nil {
		return nil, err
	}
	outcomes, err := s.cfg.Policies.ListOutcomes(ctx)
	if err != nil {
		return nil, err
	}
	sites := map[string]Site{}
	for code, e := range snap.entries {
		site, err := s.describe(snap, e)
		if err != nil {
			return nil, err
		}
		outcome := outcomes[identity.Site(code)]
		site.Settings = outcome.State
		site.Note = cmp.Or(site.Note, outcome.Reason)
		sites[code] = site
	}
	for _, invite := range snap.invites {
		site := sites[invite.GetSite()]
		expires := time.Unix(0, invite.GetExpires())
		_, isMember := snap.tree[identity.Site(invite.GetSite())]
		isSuperseded := site.State == StateInvited && site.Expires.After(expires)
		if isMember || isSuperseded || readState(invite, s.cfg.Now()) != StateInvited {
			continue
		}
		site.Site = invite.GetSite()
		site.Name = cmp.Or(invite.GetName(), site.Name)
		site.Parent = s.cfg.Site.String()
		site.State = StateInvited
		site.Expires = expires
		site.Note = ""
		sites[site.Site] = site
	}
	list := make([]Site, 0, len(sites))
	for _, site := range sites {
		list = append(list, site)
	}
	slices.SortFunc(list, func(a, b Site) int { return cmp.Compare(a.Site, b.Site) })
	return list, nil
}

// Withdraw cancels a site's open invitations: that of the table, and all at this site.
func (s *Service) Withdraw(ctx context.Context, code identity.Site) (Site, error) {
	if err := s.changes.Lock(ctx); err != nil {
		return Site{}, err
	}
	defer s.changes.Unlock()
	snap, err := s.takeSnapshot(ctx)
	if err != nil {
		return Site{}, err
	}
	site := Site{Site: code.String(), Parent: s.cfg.Site.String(), State: StateWithdrawn}
	wasOpen := false
	if stored := snap.entries[code.String()]; stored != nil {
		e := *stored
		wasOpen, err = s.withdrawInvitation(ctx, snap, &e)
		if err == nil && wasOpen {
			err = s.cfg.Docs.Commit(ctx, e.ID, "invitation withdrawn", s.entries.Put(&e))
		}
		if err != nil {
			return Site{}, err
		}
		site.Name = e.Name
		site.Parent = e.Parent.String()
		if _, site.Note, err = s.traceInvitation(snap, &e); err != nil {
			return Site{}, err
		}
	}
	for _, invite := range snap.invites {
		if invite.GetSite() != code.String() || readState(invite, s.cfg.Now()) != StateInvited {
			continue
		}
		if err := s.cfg.Register.WithdrawInvite(ctx, invite.GetId()); err != nil {
			return Site{}, err
		}
		site.Name = cmp.Or(site.Name, invite.GetName())
		wasOpen = true
	}
	if !wasOpen {
		return Site{}, api.Problemf(api.CodeNotFound,
			"a site that has joined is removed at its parent: fengsui site revoke", "%s has no open invitation", code)
	}
	return site, nil
}

// withdrawInvitation cancels the invitation of an entry if it is open, and notes that in the entry and the snapshot.
func (s *Service) withdrawInvitation(ctx context.Context, snap *snapshot, e *entry) (wasOpen bool, err error) {
	state, _, err := s.traceInvitation(snap, e)
	if err != nil || !state.isOpen() {
		return false, err
	}
	e.Invitation.Withdrawn = true
	if e.Invitation.Parent != s.cfg.Site {
		return true, s.sendOffer(ctx, e)
	}
	snap.invites[hex.EncodeToString(e.Invitation.ID)].Withdrawn = true
	return true, s.cfg.Register.WithdrawInvite(ctx, e.Invitation.ID)
}
