package notify

import (
	"cmp"
	"slices"
	"time"

	"fengsui/node/soc/directory"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify/gateway"
)

// peopleMax is the maximum number of recipients in one round.
const peopleMax = 20

// party is an addressee who is responsible for a notice, such as a person, a unit or a duty post. A notice is one
// message to one party. It escalates in rounds, each of which notifies further people.
type party struct {
	address Address
	rounds  []Round
}

// addRound appends a round with those of the given people who are not in any round yet. If there are none, it adds no
// round. capacity is the role in which they are notified, such as "deputy". It is "" for the addressees themselves.
func (p *party) addRound(capacity string, people ...Recipient) {
	r := Round{As: capacity}
	for _, person := range people {
		containsPerson := func(r Round) bool { return slices.Contains(r.People, person) }
		if !containsPerson(r) && !slices.ContainsFunc(p.rounds, containsPerson) && len(r.People) < peopleMax {
			r.People = append(r.People, person)
		}
	}
	if r.People != nil {
		p.rounds = append(p.rounds, r)
	}
}

// snapshot is the state that decides, at one point in time, who is notified and how.
type snapshot struct {
	now             time.Time
	directory       *directory.View
	shift           *duty.Watch
	groupMembers    func() map[string][]string // returns the account names in each account group
	hasLeft         func(*directory.Person) bool
	rules           *Rules
	channels        []*Channel
	escalationPosts []string // the posts to which the emergency plan escalates after the duty officer
}

// parties resolves an address to at least one party. A role of the emergency plan gives one party for each person and
// each unit (organization) that has the role. Any other address gives a single party. A party may have no recipients.
func (s *snapshot) parties(a Address) (list []party) {
	p := party{address: a}
	switch person := cmp.Or(s.directory.Person(a.Person), s.directory.ByAccount(a.Account)); {
	case a.Role != "":
		for _, holder := range s.directory.PersonsOf(a.Role) {
			list = append(list, s.parties(Address{Person: holder.ID})...)
		}
		for _, u := range s.directory.UnitsOf(a.Role) {
			list = append(list, s.parties(Address{Unit: u.ID})...)
		}
	case a.Post != "":
		// A post is a position on the duty roster. Escalate from the addressed post to the duty officer, then to the
		// further posts of the emergency plan, the backup and the leader on duty.
		for _, post := range slices.Concat([]string{a.Post, duty.Officer}, s.escalationPosts,
			[]string{duty.Backup, duty.Leader}) {
			p.addRound(post, s.actingRecipients(s.directory.Person(s.shift.Holder(post)))...)
		}
	case s.directory.Unit(a.Unit) != nil:
		s.addUnitRounds(&p, s.directory.Unit(a.Unit))
	case a.Unit != "" && len(s.directory.Units) == 0: // if the directory has no units, account groups act as units
		s.addUnitRounds(&p, &directory.Unit{Name: a.Unit, Group: a.Unit})
	case person != nil:
		// Acting returns the person, or their deputy while they are away. If neither is available, the person is
		// notified anyway.
		if acting := cmp.Or(s.directory.Acting(person.ID, s.now, s.hasLeft), person); !s.hasLeft(acting) {
			p.addRound("", personRecipient(acting))
		}
		p.addRound("deputy", s.actingRecipients(s.directory.Person(person.Deputy))...)
	case a.Account != "":
		p.addRound("", s.accountRecipient(a.Account))
	}
	if list == nil {
		return []party{p}
	}
	return list
}

// addUnitRounds adds the rounds for a unit: first the people whom the directory lists as its responders, or all its
// staff if it has none; then their deputies; and then the unit's leaders.
func (s *snapshot) addUnitRounds(p *party, u *directory.Unit) {
	p.address.Unit = u.Name
	firstContacts := s.directory.FiledAs(u.ID, directory.FiledResponder)
	if len(firstContacts) == 0 {
		firstContacts = s.directory.Staff(u.ID)
	}
	people := s.actingRecipients(firstContacts...)
	var deputies []*directory.Person
	for _, person := range firstContacts {
		deputies = append(deputies, s.directory.Person(person.Deputy))
	}
	// Add the members of the unit's account group whom the directory does not assign to a unit.
	if u.Group != "" {
		for _, name := range s.groupMembers()[u.Group] {
			if person := s.directory.ByAccount(name); person == nil || person.Unit == "" {
				people = append(people, s.accountRecipient(name))
			}
		}
	}
	p.addRound("", people...)
	p.addRound("deputy", s.actingRecipients(deputies...)...)
	p.addRound("head", s.actingRecipients(s.directory.FiledAs(u.ID, directory.FiledLeader)...)...)
}

func personRecipient(p *directory.Person) Recipient {
	return Recipient{Person: p.ID, Account: p.Account, Name: p.Name}
}

func (s *snapshot) accountRecipient(name string) Recipient {
	if person := s.directory.ByAccount(name); person != nil {
		return personRecipient(person)
	}
	return Recipient{Account: name, Name: name}
}

// actingRecipients returns the people as recipients, replacing those who are away with their deputies. It skips nil
// entries.
func (s *snapshot) actingRecipients(people ...*directory.Person) (list []Recipient) {
	for _, p := range people {
		if p == nil {
			continue
		}
		if acting := s.directory.Acting(p.ID, s.now, s.hasLeft); acting != nil {
			list = append(list, personRecipient(acting))
		}
	}
	return list
}

// startNextRound starts the next round of a notice, or marks the notice unanswered if no round is left.
func (s *snapshot) startNextRound(n *Notice) {
	// A round that has not started has no start time.
	i := slices.IndexFunc(n.Rounds, func(r Round) bool { return r.At.IsZero() })
	if i < 0 {
		n.State = Unanswered
		n.NextRoundAt = time.Time{}
		return
	}
	r := &n.Rounds[i]
	sendAt := s.rules.earliestSendTime(&n.Message, s.now)
	r.At = s.now
	for _, c := range s.channels {
		d := Delivery{Channel: c.ID, Kind: c.Kind, State: Waiting, At: sendAt}
		// Skip channels that the rules or the emergency plan do not select for this message.
		if !s.rules.uses(&n.Message, c) || !s.planAllows(&n.Message, c) {
			continue
		}
		// A channel such as SMS or mail delivers to each person separately. The other channels, such as chat robots,
		// are shared.
		switch {
		case c.IsPerRecipient():
			for _, person := range r.People {
				d.Person = person.Person
				// A test of a channel is attempted even for a person who has no phone number or mail address.
				if canReach(c, s.directory.Person(person.Person)) || n.TestChannel != "" {
					r.Deliveries = append(r.Deliveries, d)
				}
			}
		// A shared channel gets no drills, and only the first notice of each message. Copy marks the later notices.
		case !n.Copy && !n.Drill:
			r.Deliveries = append(r.Deliveries, d)
		}
	}
	// In the state Calling, the notice waits for a confirmation. Without one, it escalates to its next round after the
	// configured number of minutes.
	if n.State == Calling {
		wait := s.rules.NonUrgentWait
		if n.Urgent {
			wait = s.rules.Wait
		}
		n.NextRoundAt = sendAt.Add(time.Duration(wait) * time.Minute)
	}
}

func canReach(c *Channel, p *directory.Person) bool {
	if p == nil {
		return false
	}
	return (c.Kind == gateway.SMS && p.Phone != "") || (c.Kind == gateway.Mail && p.Mail != "")
}
