package tree

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"fengsui/cascade/acts"
	"fengsui/cascade/register"
	"fengsui/cascade/wire"
	"fengsui/gmcrypto/identity"
	"fengsui/internal/ability"
	"fengsui/node/api"
)

// Only a site's parent can cut it off. A site further up therefore writes an order into the lasting log, and the parent
// answers with a confirmation. The home of both acts is the revoked site, so they reach every site that may carry its
// data, and a restored site gets them back from its neighbours.
const revocationTopic = "site-revocation"

const (
	// revocationPause limits the passes of the job, which every act of the lasting log wakes.
	revocationPause = 200 * time.Millisecond
	// oldParentInterval is how often the reports are read while an order of this site waits.
	oldParentInterval = 2 * time.Second
)

// revocationAct is the body of an act. Fields may only be added.
type revocationAct struct {
	Order *revocationOrder `json:"order,omitempty"`
	// Confirmed lists the keys that the parent no longer admits.
	Confirmed []string `json:"confirmed,omitempty"`
}

// revocationOrder describes the site as it was known when the order was given.
type revocationOrder struct {
	Key    string        `json:"key"`
	Name   string        `json:"name"`
	Parent identity.Site `json:"parent"`
	By     string        `json:"by"`
	Reason string        `json:"reason,omitempty"`
}

// revocation is what the acts of one case add up to. Its Parent follows later moves of the site.
type revocation struct {
	revocationOrder
	subject   acts.Case
	origin    identity.Site
	ordered   time.Time
	confirmed time.Time // zero until then
	keys      []string
}

// revocationIndex remembers which cases of the lasting log are revocations.
type revocationIndex struct {
	mu       sync.Mutex
	position uint64
	cases    map[acts.Case]bool
	// everRevoked holds the sites that any site above them has revoked, also one that lies below this site.
	everRevoked map[identity.Site]bool
}

func (t *Tree) listRevocationCases() (_ []acts.Case, err error) {
	index := &t.revocations
	index.mu.Lock()
	defer index.mu.Unlock()
	if index.cases == nil {
		index.cases = map[acts.Case]bool{}
		index.everRevoked = map[identity.Site]bool{}
	}
	index.position, err = t.LastingLog.Changes(index.position, func(c acts.Case, origin identity.Site) {
		if c.Topic != revocationTopic || c.Home == t.Site {
			return
		}
		if t.Lineage.Contains(origin, t.Site) {
			index.cases[c] = true
		}
		if t.Lineage.Above(origin, c.Home) {
			index.everRevoked[c.Home] = true
		}
	})
	return slices.Collect(maps.Keys(index.cases)), err
}

// ListRevokedBelow returns the sites at any tier below that were revoked and have not joined again, in order.
func (t *Tree) ListRevokedBelow() ([]identity.Site, error) {
	_, err := t.listRevocationCases()
	t.revocations.mu.Lock()
	sites := slices.Sorted(maps.Keys(t.revocations.everRevoked))
	t.revocations.mu.Unlock()
	if err != nil || len(sites) == 0 {
		return nil, err
	}
	view, err := t.View()
	isInTree := func(site identity.Site) bool { return view.Find(site.String()).Site != "" }
	return slices.DeleteFunc(sites, isInTree), err
}

// readRevocations returns the revocations that this site or one above it has ordered, oldest first.
func (t *Tree) readRevocations() (list []revocation, _ error) {
	cases, err := t.listRevocationCases()
	if err != nil || len(cases) == 0 {
		return nil, err
	}
	histories, err := t.LastingLog.Read(cases...)
	for _, history := range histories {
		if r := t.foldRevocation(history); r.origin != "" {
			list = append(list, r)
		}
	}
	slices.SortFunc(list, func(a, b revocation) int { return a.ordered.Compare(b.ordered) })
	return list, err
}

// foldRevocation trusts only the orders of this site and those above it, and only the parent's confirmation. The site
// that gave the order stands in for a parent that cannot confirm.
func (t *Tree) foldRevocation(history []acts.Act) (r revocation) {
	for _, act := range history {
		var body revocationAct
		if json.Unmarshal(act.Body, &body) != nil {
			continue
		}
		switch {
		case body.Order != nil && r.origin == "" && t.Lineage.Contains(act.Origin, t.Site):
			r = revocation{revocationOrder: *body.Order, subject: act.Case, origin: act.Origin, ordered: act.At}
			r.keys = []string{r.Key}
			r.Parent = cmp.Or(t.Lineage.Document().Place(act.Case.Home).Parent, r.Parent)
		case len(body.Confirmed) > 0 && r.confirmed.IsZero() && t.mayConfirm(act.Origin, r):
			r.confirmed = act.At
			r.keys = append(r.keys, body.Confirmed...)
		}
	}
	return r
}

// mayConfirm also accepts a former parent, so that a confirmation outlasts a move of the site's successor.
func (t *Tree) mayConfirm(site identity.Site, r revocation) bool {
	isPast := slices.Contains(t.Lineage.Document().Place(r.subject.Home).Past, site)
	return site == r.Parent || site == r.origin || isPast
}

// covers reports whether a member is the enrolment that was revoked, and not one that came with a new invitation.
func (r revocation) covers(m *wire.Member) bool {
	if slices.ContainsFunc(listKeys(m), func(key string) bool { return slices.Contains(r.keys, key) }) {
		return true
	}
	// The site may have changed its key while the order was on its way.
	isChild := m.GetState() == wire.EnrolApproved && !m.GetStandby()
	return r.confirmed.IsZero() && isChild && m.GetDecidedAt() < r.ordered.UnixNano()
}

// listKeys returns the fingerprints of a member's present and previous key.
func listKeys(m *wire.Member) (keys []string) {
	for _, key := range [][]byte{m.GetKey(), m.GetPrevious()} {
		if len(key) > 0 {
			keys = append(keys, hex.EncodeToString(key))
		}
	}
	return keys
}

// revoke revokes a child at once, and orders the revocation of a site further down.
func (t *Tree) revoke(ctx context.Context, d register.Decision) error {
	view, err := t.View()
	if err != nil {
		return err
	}
	member, err := t.readChild(d.Site)
	if err != nil {
		return err
	}
	revocations, err := t.readRevocations()
	if err != nil {
		return err
	}
	site := view.Find(d.Site.String())
	parent := cmp.Or(t.Lineage.Document().Place(d.Site).Parent, identity.Site(site.Parent))
	isOrdered := slices.ContainsFunc(revocations, func(r revocation) bool {
		return r.subject.Home == d.Site && r.Parent != t.Site && (site.Site == "" || r.Key == site.Key)
	})
	isChild := member.GetState() == wire.EnrolApproved && !member.GetStandby()
	switch {
	case d.Site == t.Site:
		return api.Problemf(api.CodeRefused, "", "%s is this site: only a site above can revoke it", d.Site)
	case site.ThirdParty:
		return api.Problemf(api.CodeRefused, "",
			"%[1]s is a third-party platform: run `fengsui platform revoke %[1]s` at %[2]s", d.Site, parent)
	case isOrdered && !isChild:
		return nil
	case isChild:
		return t.revokeChild(ctx, d, member)
	case parent == "", parent == t.Site:
		return t.Register.Revoke(ctx, d)
	case site.Site == "" || !t.Lineage.Above(t.Site, d.Site):
		return api.Problemf(api.CodeRefused, "",
			"%[1]s belongs to %[2]s: run `fengsui site revoke %[1]s` there", d.Site, parent)
	}
	order := revocationOrder{Key: site.Key, Name: site.Name, Parent: parent, By: d.By, Reason: wire.Clip(d.Reason)}
	subject := acts.Case{Topic: revocationTopic, Home: d.Site, Key: site.Key}
	return t.appendRevocationAct(ctx, "revocation ordered", subject, revocationAct{Order: &order})
}

// revokeChild also tells the sites above, to which a revoked site would look like one that is moving.
func (t *Tree) revokeChild(ctx context.Context, d register.Decision, member *wire.Member) error {
	if err := t.Register.Revoke(ctx, d); err != nil || t.Parent() == nil {
		return err
	}
	subject := acts.Case{Topic: revocationTopic, Home: d.Site, Key: hex.EncodeToString(member.GetKey())}
	return t.appendRevocationAct(ctx, "revocation confirmed", subject, revocationAct{Confirmed: listKeys(member)})
}

func (t *Tree) appendRevocationAct(ctx context.Context, label string, subject acts.Case, act revocationAct) error {
	body, err := json.Marshal(act)
	if err != nil {
		return err
	}
	seen, err := t.LastingLog.Read(subject) // the new act must sort after these, whatever the clocks say
	if err != nil {
		return err
	}
	draft := acts.Draft{Case: subject, Seen: seen[0], Body: body, Unjudged: true, UsesReserve: true}
	_, err = t.LastingLog.Append(ctx, label, draft)
	return err
}

// carryOutRevocations is the job that cuts off the revoked sites which are admitted here, and confirms that.
func (t *Tree) carryOutRevocations(ctx context.Context) (next time.Duration, _ error) {
	revocations, err := t.readRevocations()
	errs := []error{err}
	var awaited []revocation
	for _, r := range revocations {
		errs = append(errs, t.carryOutRevocation(ctx, r))
		if r.origin == t.Site && r.Parent != t.Site && r.confirmed.IsZero() {
			awaited = append(awaited, r)
		}
	}
	if len(awaited) > 0 {
		next = oldParentInterval
		errs = append(errs, t.confirmForOldParents(ctx, awaited))
	}
	return next, errors.Join(errs...)
}

// carryOutRevocation also ends a direct route, a standby at a backup parent, and a membership that a restore has
// brought back.
func (t *Tree) carryOutRevocation(ctx context.Context, r revocation) error {
	member, err := t.readChild(r.subject.Home)
	if err != nil {
		return err
	}
	// Another parent may have invited the site since, and did not have to ask for a new key.
	isInvitedHere := r.Parent != t.Site && !r.confirmed.IsZero() && len(member.GetInviteId()) > 0 && !member.GetStandby()
	isCovered := r.covers(member) && !isInvitedHere
	if isCovered && member.GetState() == wire.EnrolApproved {
		d := register.Decision{Purpose: wire.PurposeSite, Site: r.subject.Home, By: r.By, Reason: r.Reason}
		if err := t.Register.Revoke(ctx, d); err != nil {
			return err
		}
	}
	if r.Parent != t.Site || !r.confirmed.IsZero() {
		return nil
	}
	keys := []string{r.Key}
	if isCovered {
		keys = append(keys, listKeys(member)...)
	}
	return t.appendRevocationAct(ctx, "revocation confirmed", r.subject, revocationAct{Confirmed: keys})
}

// confirmForOldParents records that a parent which cannot confirm has stopped reporting the site, as it does once a
// person has revoked the site there.
func (t *Tree) confirmForOldParents(ctx context.Context, awaited []revocation) error {
	view, err := t.View()
	if err != nil {
		return err
	}
	for _, r := range awaited {
		parent := view.Find(r.Parent.String())
		if parent.AbilityLevel.Lacks(ability.ConfirmRevocations) && view.Find(r.subject.Home.String()).Site == "" {
			confirmation := revocationAct{Confirmed: []string{r.Key}}
			err = errors.Join(err, t.appendRevocationAct(ctx, "revocation confirmed", r.subject, confirmation))
		}
	}
	return err
}

// addRevocations adds to the register's list the sites further down whose revocation was ordered. It also corrects the
// entries that are revoked here although the site is at work below another parent.
func (t *Tree) addRevocations(list []api.Site) ([]api.Site, error) {
	revocations, err := t.readRevocations()
	hasRevoked := slices.ContainsFunc(list, func(s api.Site) bool { return s.State == "revoked" })
	if err != nil || len(revocations) == 0 && !hasRevoked {
		return list, err
	}
	view, err := t.View()
	if err != nil {
		return nil, err
	}
	byCode := map[string]api.Site{}
	for _, s := range list {
		if below := view.Find(s.Site); s.State == "revoked" && below.Site != "" && below.Parent != t.Site.String() {
			s.State = "moved"
		}
		byCode[s.Site] = s
	}
	for _, r := range revocations {
		code := r.subject.Home.String()
		below, parent := view.Find(code), view.Find(r.Parent.String())
		hasOtherKey := below.Site != "" && !slices.Contains(r.keys, below.Key)
		isOver := !r.confirmed.IsZero() && (hasOtherKey || parent.Site == "")
		// A request to join here, or an earlier order that still waits, says more about the site than r.
		isOvertaken := slices.Contains([]string{"pending", "approved", api.SiteRevoking}, byCode[code].State)
		if r.Parent != t.Site && !isOver && !isOvertaken {
			byCode[code] = r.describe(below, parent)
		}
	}
	return slices.SortedFunc(maps.Values(byCode), func(a, b api.Site) int { return cmp.Compare(a.Site, b.Site) }), nil
}

// describe says `revoked` only if the parent has confirmed it and no site below reports the site any more. A restored
// parent does so until it has the order again. site and parent are zero if they are not in the tree.
func (r revocation) describe(site, parent api.TopologySite) api.Site {
	s := api.Site{
		Site:        r.subject.Home.String(),
		Name:        r.Name,
		Parent:      r.Parent.String(),
		State:       "revoked",
		Reason:      r.Reason,
		Decided:     r.ordered,
		Fingerprint: r.Key,
		Link:        "offline",
		Since:       r.confirmed,
	}
	if site.Site == "" && !r.confirmed.IsZero() {
		if !parent.IsReachable() {
			s.Link = "unknown"
		}
		return s
	}
	s.State = api.SiteRevoking
	s.Link = cmp.Or(site.Link, "unknown")
	s.Since = site.Since
	s.WaitingFor = &api.AwaitedSite{Site: s.Parent, Name: parent.Name, Cause: api.AwaitedUnconfirmed}
	switch {
	case parent.AbilityLevel.Lacks(ability.ConfirmRevocations):
		s.WaitingFor.Cause = api.AwaitedOldRelease
	case parent.Limits.OneWay:
		s.WaitingFor.Cause = api.AwaitedOneWay
	case parent.Site == "" || !parent.IsReachable():
		s.WaitingFor.Cause = api.AwaitedOffline
	}
	return s
}
