package cases

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"fengsui/gmcrypto/identity"
	"fengsui/node/soc/plan"
)

// hopsOfGroups returns one attack step (Hop) for each alert group, the earliest first. It also returns the site that
// groups[0] came from. It fails if a group is outside the subtree of the site root. An alert group combines the similar
// alerts of one site and one day.
func (e *Engine) hopsOfGroups(
	ctx context.Context, root identity.Site, groups []string,
) (hops []Hop, firstSite identity.Site, err error) {
	for _, id := range groups {
		hop, site, err := e.Alerts(ctx, id)
		if err != nil {
			return nil, "", err
		}
		if !e.Lineage.Contains(root, site) {
			return nil, "", invalidf("the alerts %s are not of %s or below it", id, root)
		}
		// hop.Asset must name the target of the attack. The alert, however, names the site's own asset, which may be
		// the attacker. Drop the name in that case.
		hop.OwnAddress = affectedAddress(e.Directory, site, hop)
		if hop.OwnAddress != hop.Target {
			hop.Asset = ""
		}
		hop.Asset = cmp.Or(e.Directory.Asset(site, hop.Target).Name, hop.Asset)
		// The description may leave the site, so personal data in it is masked.
		hop.Description = e.Mask(hop.Description)
		hop.Activity = describeActivity(hop).predicate.ZH
		hop.Proves = hop.Evidence.Strength
		hops = append(hops, hop)
		firstSite = cmp.Or(firstSite, site)
	}
	slices.SortStableFunc(hops, func(a, b Hop) int { return a.At.Compare(b.At) })
	return hops, firstSite, nil
}

// affectedAddress returns the site's own address in an attack. If the alerts do not identify it, it is the target,
// unless only the source is a known asset.
func affectedAddress(d Directory, site identity.Site, hop Hop) string {
	if hop.OwnAddress != "" {
		return hop.OwnAddress
	}
	isKnownAsset := func(address string) bool { return d.Asset(site, address) != Asset{} }
	if isKnownAsset(hop.Source) && !isKnownAsset(hop.Target) {
		return hop.Source
	}
	return hop.Target
}

// addHops adds an event for each attack step. A new step is dated at the time of its alerts. A step that the case
// already has is recorded as an update with its new count.
func (ch *change) addHops(hops []Hop) {
	for _, hop := range hops {
		e := &event{
			What: AlertsAdded,
			Hop:  &hop,
			eventTexts: eventTexts{
				Text:  hop.Description,
				Attrs: map[string]string{"source": hop.Source, "target": hop.Target},
			},
		}
		if slices.ContainsFunc(ch.attackPath(), func(h Hop) bool { return h.Group == hop.Group }) {
			e.Text = fmt.Sprintf("%s ×%d", hop.Description, hop.Count)
		} else if isPlausibleTime(hop.At) {
			// A time in the future is not recorded.
			e.At = ch.zeroIfFuture(hop.At)
		}
		ch.add(e)
	}
}

// maxGroupAge is how long an alert group can grow. Each group covers one day.
const maxGroupAge = 24 * time.Hour

// followAlerts records continuing attacks on the timelines of this site's open incidents. It adds an event each time
// the alert count of a step has doubled.
func (e *Engine) followAlerts(ctx context.Context) error {
	var numbers []string
	err := e.withFreshIndex(ctx, func(i *index) {
		for _, entry := range i.entries {
			r := entry.row // the case's row in lists; nil if this site does not show the case
			isOwnOpenIncident := r != nil && r.Kind == KindIncident && r.Site == e.Log.Site && r.Closed.IsZero()
			if isOwnOpenIncident && len(r.Groups) > 0 && time.Since(r.Changed) < maxGroupAge {
				numbers = append(numbers, entry.number)
			}
		}
	})
	for _, number := range numbers {
		// Staff may see the cases of all units.
		c, loadErr := e.load(ctx, Caller{Staff: true}, number)
		if loadErr != nil {
			return loadErr
		}
		ch := &change{caseState: c}
		for _, known := range c.attackPath() {
			if known.Group == "" || time.Since(known.At) > maxGroupAge {
				continue
			}
			current, _, hopsErr := e.hopsOfGroups(ctx, c.Site, []string{known.Group})
			hasDoubled := hopsErr == nil && current[0].Count >= 2*max(1, known.Count)
			if hasDoubled {
				ch.addHops(current)
			}
		}
		err = errors.Join(err, e.commitChanges(ctx, []*change{ch}))
	}
	return err
}

// IncidentGroups returns the IDs of the alert groups that belong to the stored incidents.
func (e *Engine) IncidentGroups(ctx context.Context) (groups []string, err error) {
	err = e.withFreshIndex(ctx, func(i *index) {
		for _, entry := range i.entries {
			if r := entry.row; r != nil && r.Kind == KindIncident {
				groups = append(groups, r.Groups...)
			}
		}
	})
	return groups, err
}

// GroupQuery selects alert groups of this site and the sites below it.
type GroupQuery struct {
	From, To     time.Time
	Severities   []int
	UnclaimedFor time.Duration // if set, only this site's groups that have been unclaimed for this long
}

// systemCaller is the caller of actions that the program takes by itself. Staff gives it access to all of the site's
// cases.
var systemCaller = Caller{Staff: true}

// draftsMax limits the unsent tickets drafted from alerts. Once it is reached no more are drafted, so a flood of alerts
// cannot cause a flood of tickets.
const draftsMax = 50

// draftTickets opens tickets for alerts that have been unclaimed for as long as a notification rule of the emergency
// plan specifies. It opens one ticket per address, and only if a unit (an organization that the site serves) owns the
// address. A ticket is not sent to the unit until a person has verified it.
func (e *Engine) draftTickets(ctx context.Context) (err error) {
	// e.Groups is the optional function that searches alert groups.
	if e.Groups == nil || len(e.Directory.Units(e.Log.Site)) == 0 {
		return nil
	}
	for _, rule := range e.Plans.InForce().Notify.Rules {
		// Ticket is how long alerts may stay unclaimed before they get a ticket. A rule with 0 drafts none.
		if rule.Ticket > 0 {
			err = errors.Join(err, e.draftTicketsForRule(ctx, rule))
		}
	}
	return err
}

func (e *Engine) draftTicketsForRule(ctx context.Context, rule plan.NotifyRule) error {
	site := e.Log.Site
	// An alert group can grow for maxGroupAge, so the search begins that much earlier.
	since := time.Now().Add(-rule.Ticket - maxGroupAge)
	unclaimed, err := e.Groups(ctx, GroupQuery{From: since, Severities: rule.Severities, UnclaimedFor: rule.Ticket})
	if err != nil || len(unclaimed) == 0 {
		return err
	}
	// drafts counts the unsent tickets. hasCase holds the IDs of the alert groups that belong to a case, and the
	// addresses that have an open ticket from alerts. Drills are ignored.
	drafts, hasCase := 0, map[string]bool{}
	if err := e.withFreshIndex(ctx, func(i *index) {
		for _, entry := range i.entries {
			r := entry.row
			if r == nil || r.Drill {
				continue
			}
			for _, group := range r.Groups {
				hasCase[group] = true
			}
			if r.Kind == KindTicket && r.Site == site && r.Source == "alert" && r.Closed.IsZero() {
				hasCase[r.Address] = true
				if r.Sent.IsZero() {
					drafts++
				}
			}
		}
	}); err != nil {
		return err
	}
	for _, attack := range unclaimed {
		address := affectedAddress(e.Directory, site, attack)
		if drafts >= draftsMax || hasCase[attack.Group] || hasCase[address] ||
			e.Directory.Asset(site, address).Unit == "" {
			continue
		}
		_, openErr := e.Open(ctx, systemCaller, OpenRequest{
			Kind:       KindTicket,
			Groups:     []string{attack.Group},
			Unverified: true,
		})
		err = errors.Join(err, openErr)
		hasCase[address] = true
		drafts++
	}
	return err
}
