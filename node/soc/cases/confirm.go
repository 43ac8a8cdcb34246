package cases

import (
	"cmp"
	"slices"
	"time"
)

// Addressee is a person to whom a notice has gone: one of the directory, an account, or both.
type Addressee struct {
	ID, Account string
	Name, Unit  string
}

// code is how a confirmation by telephone names the person. No site's code and no unit's ID begins so.
func (a Addressee) code() string { return "@" + cmp.Or(a.ID, a.Account) }

// Confirmation says whether one person has confirmed the last announcement.
type Confirmation struct {
	Code      string    `json:"code" doc:"for to of a confirmation by telephone"`
	Name      string    `json:"name"`
	Unit      string    `json:"unit,omitempty" doc:"its name; absent: the site's staff"`
	Confirmed time.Time `json:"confirmed,omitzero"`
	Via       string    `json:"via,omitempty" doc:"absent: on the platform"`

	addressee Addressee
}

// ownConfirmations returns those of the last announcement that were entered at this site.
func (c *course) ownConfirmations() []*event {
	id := c.announcement().id()
	return slices.DeleteFunc(c.all(confirmed), func(e *event) bool { return e.origin() != c.here || e.Said["event"] != id })
}

// hasConfirmed tells whether a person has, for a unit or with "" for the site.
func (c *course) hasConfirmed(who Person, unit string) bool {
	id := c.announcement().id()
	return c.lastThat(func(e *event) bool {
		return e.What == confirmed && e.Who.Name == who.Name && e.Unit == unit && len(e.To) == 0 && e.origin() == c.here && e.Said["event"] == id
	}) != nil
}

// confirmations lists who was notified of the last announcement at this site, and who else has confirmed it here.
func (c *course) confirmations() (list []Confirmation) {
	a := c.announcement()
	if a == nil || c.notified == nil {
		return nil
	}
	people, _ := c.notified(c.number + "/news/" + a.id()) // without them, those who have confirmed are still shown
	byCode, byAccount := map[string]int{}, map[string]int{}
	add := func(p Addressee) int {
		if _, twice := byCode[p.code()]; !twice {
			byCode[p.code()] = len(list)
			list = append(list, Confirmation{Code: p.code(), Name: p.Name, Unit: p.Unit, addressee: p})
		}
		if p.Account != "" {
			byAccount[p.Account] = byCode[p.code()]
		}
		return byCode[p.code()]
	}
	for _, p := range people {
		add(p)
	}
	note := func(i int, at time.Time, via string) {
		if list[i].Confirmed.IsZero() {
			list[i].Confirmed, list[i].Via = at, via
		}
	}
	units := c.directory.Units(c.here)
	for _, e := range c.ownConfirmations() {
		for _, to := range e.To {
			if i, ok := byCode[to]; ok {
				note(i, e.At, cmp.Or(e.Said["via"], byPhone))
			}
		}
		if len(e.To) == 0 {
			i, ok := byAccount[e.Who.Name]
			if !ok {
				unit, _ := findUnit(units, e.Unit)
				i = add(Addressee{Account: e.Who.Name, Name: cmp.Or(e.Who.Full, e.Who.Name), Unit: unit.Name})
			}
			note(i, e.At, "")
		}
	}
	return list
}

// silent returns who was notified and has not confirmed.
func (c *course) silent() (list []Addressee) {
	for _, p := range c.confirmations() {
		if p.Confirmed.IsZero() {
			list = append(list, p.addressee)
		}
	}
	return list
}
