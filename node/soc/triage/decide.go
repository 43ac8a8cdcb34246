package triage

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/cascade/acts"
	"fengsui/gmcrypto/identity"
	"fengsui/node/infra/beijing"
)

// ErrInvalid is wrapped by errors that say what is wrong with a request as a whole.
var ErrInvalid = errors.New("that cannot be done")

// Decision is what somebody wants done with groups.
type Decision struct {
	Verb     Verb     `json:"verb" enum:"take,hand,false,close,reopen,block,isolate,note"`
	Groups   []ID     `json:"groups" minItems:"1" maxItems:"500"`
	Text     string   `json:"text,omitempty" maxLength:"1000" doc:"the note, or the reason; false needs one"`
	To       *Person  `json:"to,omitempty" doc:"hand: somebody of this site, or a site that has the group"`
	Suppress string   `json:"suppress,omitempty" enum:"pair,source,target" doc:"false: also silence the rule at the group's site, for both its ends or for one"`
	Hours    int      `json:"hours,omitempty" minimum:"1" maximum:"2160" doc:"how long a block (24) or a suppression (720) lasts"`
	Over     bool     `json:"over,omitempty" doc:"also where somebody else has the group, or has ended it"`
	Address  string   `json:"address,omitempty" maxLength:"64" doc:"block, isolate: this end of the groups; without it, the attacker or the victim"`
	Confirm  []string `json:"confirm,omitempty" maxItems:"500" doc:"block, isolate: the site's own addresses that may be dropped; any other is refused with the code confirm"`
}

// Orders tells whether a decision becomes a policy.
func (d Decision) Orders() bool { return d.Verb.cuts() || d.Suppress != "" }

// How long orders last unless somebody says.
const (
	BlockHours    = 24
	SuppressHours = 30 * 24
)

// Outcome says what became of each group. Those that were as wanted already are in neither list.
type Outcome struct {
	Done    []Receipt `json:"done"`
	Refused []Refusal `json:"refused"`
}

// Receipt names an act, so that it can be undone.
type Receipt struct {
	Group   ID     `json:"group" maxLength:"64"`
	Act     string `json:"act" maxLength:"32"`
	Address string `json:"address,omitempty" maxLength:"64" doc:"that is blocked or isolated, or whose block is undone"`
}

// Refusal is why one group was left as it is.
type Refusal struct {
	Group   ID      `json:"group"`
	Code    string  `json:"code" enum:"unknown,held,address,broad,foreign,site,above,old,confirm,victim,no_attacker,no_victim"`
	Text    string  `json:"text"`
	Holder  *Person `json:"holder,omitempty" doc:"held: by whom"`
	Address string  `json:"address,omitempty" doc:"confirm, victim: which"`
	Asset   string  `json:"asset,omitempty" doc:"and what stands there"`
}

func refuse(code, format string, args ...any) *Refusal {
	return &Refusal{Code: code, Text: fmt.Sprintf(format, args...)}
}

// Decide does the same to each group that allows it, in one commit.
func (d *Service) Decide(ctx context.Context, by Person, want Decision) (Outcome, error) {
	if err := d.complete(&want); err != nil {
		return Outcome{}, err
	}
	ids := slices.Compact(slices.Sorted(slices.Values(want.Groups)))
	groups := make([]*Group, len(ids))
	for i, id := range ids {
		var err error
		if groups[i], err = d.find(ctx, id); err != nil && !errors.Is(err, ErrUnknown) {
			return Outcome{}, err
		}
	}
	return d.enter(ctx, want.Verb, ids, func(i int, c course) (*Deed, *Refusal) {
		if groups[i] == nil {
			return nil, refuse("unknown", "%v", ErrUnknown)
		}
		return d.judge(by, &want, groups[i], c.standing.at(time.Now(), groups[i]))
	})
}

// complete checks what does not depend on the group, and fills in the receiver's name.
func (d *Service) complete(want *Decision) error {
	want.Text = strings.TrimSpace(want.Text)
	if err := want.checkAddresses(); err != nil {
		return err
	}
	switch {
	case want.Text == "" && (want.Verb == False || want.Verb == Note):
		return fmt.Errorf("%w: %q needs a text", ErrInvalid, want.Verb)
	case want.Suppress != "" && want.Verb != False:
		return fmt.Errorf("%w: only what is marked false is suppressed", ErrInvalid)
	case (want.To != nil) != (want.Verb == Hand):
		return fmt.Errorf("%w: %q, and nothing else, says to whom", ErrInvalid, Hand)
	case want.To == nil:
		return nil
	case want.To.Name == "":
		site, err := identity.ParseSite(want.To.Site.String())
		if err != nil {
			return fmt.Errorf("%w: %w", ErrInvalid, err)
		}
		want.To = &Person{Site: site}
		return nil
	}
	people, err := d.cfg.People()
	if err != nil {
		return err
	}
	i := slices.IndexFunc(people, Person{Site: cmp.Or(want.To.Site, d.cfg.Log.Site), Name: want.To.Name}.covers)
	if i < 0 {
		return fmt.Errorf("%w: nobody called %q takes alerts at this site", ErrInvalid, want.To.Name)
	}
	want.To = &people[i]
	return nil
}

// judge returns the deed that a decision is for one group, or why there is none; neither when the group is as wanted.
func (d *Service) judge(by Person, want *Decision, g *Group, s Standing) (*Deed, *Refusal) {
	deed := &Deed{Verb: want.Verb, By: by, Text: want.Text, To: want.To}
	if s.Holder != nil && !s.Holder.covers(by) && want.Verb != Note && !want.Verb.cuts() {
		if deed.Over = want.Over; !want.Over {
			return nil, &Refusal{Code: "held", Text: fmt.Sprintf("%s was first: it is %s", s.Holder, s.State), Holder: s.Holder}
		}
	}
	lasts := func(hours int) time.Time {
		return time.Now().Add(time.Duration(cmp.Or(want.Hours, hours)) * time.Hour).UTC().Truncate(time.Second)
	}
	switch {
	case want.Verb == Take && s.State == StateTaken && !deed.Over, want.Verb == Reopen && s.State == StateOpen, want.Verb == Close && s.State == StateDone:
		return nil, nil
	case want.Verb == Hand && !d.cfg.Log.Tree.Contains(want.To.Site, g.Origin):
		return nil, refuse("site", "%s does not see alerts of %s", want.To.Site, g.Origin)
	case want.Verb == Close:
		deed.UpTo, deed.Count = g.Last, g.Count
	case want.Verb.cuts():
		address, refusal := d.aim(want, g)
		if refusal != nil {
			return nil, refusal
		}
		if want.Hours == 0 && (want.Verb == Block && s.BlockedAddress == address || want.Verb == Isolate && !s.Isolated.IsZero() && want.Address == "") {
			return nil, nil
		}
		if refusal := d.unconfirmed(want, g, address); refusal != nil {
			return nil, refusal
		}
		deed.Verb, deed.Isolate, deed.Order = Block, want.Verb == Isolate, &Order{Likeness{Source: address}, lasts(BlockHours)}
	case want.Suppress != "" && g.Detector == "platform":
		return nil, refuse("foreign", "a foreign platform has raised it, and takes no suppressions: change the rule there")
	case want.Suppress != "":
		like, ok := g.widen(want.Suppress)
		if !ok {
			return nil, refuse("broad", "it names no rule or no such end, so more than its like would be suppressed: change the rule instead")
		}
		deed.Order = &Order{like, lasts(SuppressHours)}
	}
	return deed, nil
}

// widen leaves out the end that a suppression is not to look at; false when what remains does not tell the like from others.
func (l Likeness) widen(keep string) (Likeness, bool) {
	switch keep {
	case "source":
		l.Target, l.Entity = "", ""
	case "target":
		l.Source = ""
	}
	cut := slices.ContainsFunc([]string{l.Rule, l.Indicator, l.Entity}, func(s string) bool { return strings.HasSuffix(s, cutMark) })
	return l, l.Rule+l.Indicator != "" && l.Source+l.Target+l.Entity != "" && !cut
}

// Undo takes acts back: groups stand as if those had not been, and their orders end.
func (d *Service) Undo(ctx context.Context, by Person, receipts []Receipt) (Outcome, error) {
	ids := make([]ID, len(receipts))
	for i, r := range receipts {
		if slices.Contains(ids, r.Group) {
			return Outcome{}, fmt.Errorf("%w: name each group once", ErrInvalid)
		}
		ids[i] = r.Group
	}
	return d.enter(ctx, Undo, ids, func(i int, c course) (*Deed, *Refusal) {
		switch a := c.find(receipts[i].Act); {
		case a == nil || a.Verb == Undo:
			return nil, refuse("unknown", "it has no such act that could be undone")
		case !mayUndo(d.cfg.Log.Site, a):
			return nil, refuse("above", "that was done at %s: ask there", a.By.Site)
		case a.Undone:
			return nil, nil
		}
		return &Deed{Verb: Undo, By: by, Undoes: receipts[i].Act}, nil
	})
}

// attemptsMax bounds how often others may come between reading groups and acting on them.
const attemptsMax = 8

// enter has each group judged and commits the deeds. When somebody was faster, all is judged again by what they did.
func (d *Service) enter(ctx context.Context, verb Verb, ids []ID, judge func(i int, c course) (*Deed, *Refusal)) (Outcome, error) {
	for range attemptsMax {
		out, drafts, err := d.draft(ids, judge)
		if err != nil || len(drafts) == 0 {
			return out, err
		}
		made, err := d.cfg.Log.Append(ctx, audited(verb, out.Done), drafts...)
		if err != nil && !errors.Is(err, acts.ErrChanged) {
			return Outcome{}, err
		}
		if d.cfg.Settle(ctx); err != nil {
			continue
		}
		for i, act := range made {
			out.Done[i].Act = act
		}
		return out, nil
	}
	return Outcome{}, acts.ErrChanged
}

func (d *Service) draft(ids []ID, judge func(i int, c course) (*Deed, *Refusal)) (out Outcome, drafts []acts.Draft, err error) {
	out = Outcome{Done: []Receipt{}, Refused: []Refusal{}}
	for i, id := range ids {
		read, err := d.cfg.Log.Read(id.asCase())
		if err != nil {
			return out, nil, err
		}
		course := derive(read[0])
		deed, refusal := judge(i, course)
		began, _ := id.day()
		expires := began.Add(kept)
		if deed != nil && !expires.After(deed.Order.outlasts(time.Now())) {
			refusal = refuse("old", "what is decided about it is kept until %s only", beijing.Format(expires, time.DateOnly))
		}
		switch {
		case refusal != nil:
			refusal.Group = id
			out.Refused = append(out.Refused, *refusal)
		case deed != nil:
			body, err := json.Marshal(deed)
			if err != nil {
				return out, nil, fmt.Errorf("write an act: %w", err)
			}
			receipt := Receipt{Group: id}
			if deed.Verb == Block {
				receipt.Address = deed.Order.Source
			} else if undone := course.find(deed.Undoes); undone != nil && undone.Verb == Block && undone.Order != nil {
				receipt.Address = undone.Order.Source
			}
			out.Done = append(out.Done, receipt)
			drafts = append(drafts, acts.Draft{Case: id.asCase(), Seen: read[0], Body: body, Expires: expires})
		}
	}
	return out, drafts, nil
}
