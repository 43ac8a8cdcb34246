package duty

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"fengsui/analyze/document/usertext"
	"fengsui/internal/chinatime"
	"fengsui/node/soc/directory"
	"fengsui/node/storage/docstore"
)

// These are the posts, or duty positions, of a shift.
const (
	Leader  = "leader"  // 带班领导
	Officer = "officer" // 值班员
	Analyst = "analyst" // 分析员
	Backup  = "backup"  // 备班
)

// Posts lists the posts in the order in which a roster prints them.
func Posts() []string { return []string{Leader, Officer, Analyst, Backup} }

const (
	day        = 24 * time.Hour
	rostersMax = 1000
	swapsMax   = 10_000
	retention  = 400 * day // so that an annual inspection can see who was on duty
)

// Roster is a duty schedule. It applies from the date From until a later roster begins.
type Roster struct {
	docstore.Head
	From   string  `json:"from" format:"date-only"`
	Shifts []Shift `json:"shifts" minItems:"1" maxItems:"6"`
}

// Shift defines a shift that recurs every day. It lasts until the next shift begins. Its occurrence on one particular
// day is a Watch.
type Shift struct {
	Name        string       `json:"name" minLength:"1" maxLength:"32"`
	Start       string       `json:"start" format:"clock" doc:"08:00, Beijing time"`
	Assignments []Assignment `json:"turns" maxItems:"4" doc:"the posts that must be filled"`
}

// Assignment lists the persons who take a post in rotation.
type Assignment struct {
	Post string `json:"post" enum:"leader,officer,analyst,backup"`
	// Persons take one day each from the roster's first day, and then repeat. An empty ID leaves that day vacant.
	Persons []string `json:"persons" maxItems:"62" doc:"one a day from the roster's first day on, then again; an empty one leaves the day open"`
}

// Swap assigns one post of one watch to another person. Start may be any time within the watch. An empty Person leaves
// the post vacant.
type Swap struct {
	Start  time.Time `json:"start" format:"future-time" doc:"any moment of the watch"`
	Post   string    `json:"post" enum:"leader,officer,analyst,backup"`
	Person string    `json:"person,omitempty" maxLength:"64" doc:"none: the post is open"`
}

type storedSwap struct {
	docstore.Head
	Swap
}

func swapID(start time.Time, post string) string {
	return start.In(chinatime.Zone()).Format("2006-01-02 15:04 ") + post
}

// Watch is one occurrence of a shift, on one day.
type Watch struct {
	Shift   string       `json:"shift"`
	Start   time.Time    `json:"start"`
	End     time.Time    `json:"end"`
	Holders []PostHolder `json:"seats"`
}

// PostHolder is a post of a Watch with the person who holds it. Without a person, the post is vacant.
type PostHolder struct {
	Post   string `json:"post" enum:"leader,officer,analyst,backup"`
	Person string `json:"person,omitempty"`
	Name   string `json:"name,omitempty"`
	// Substitute means that the holder is not the planned person, but took the post by a swap or as a deputy.
	Substitute bool `json:"instead,omitempty" doc:"by a swap, or as a deputy"`
}

// Holder returns the ID of the person who holds a post, or "" if the post is vacant or w is nil.
func (w *Watch) Holder(post string) string {
	if w != nil {
		for _, holder := range w.Holders {
			if holder.Post == post {
				return holder.Person
			}
		}
	}
	return ""
}

// Service stores the rosters and the duty log of a site.
type Service struct {
	// ListInactive returns the names of the accounts that are stopped or have expired.
	ListInactive func() map[string]bool

	store         *docstore.Store
	loadDirectory func() (*directory.View, error)
	rosters       *docstore.Collection[*Roster]
	swaps         *docstore.Collection[*storedSwap]
	notes         *docstore.Collection[*Note]
}

// New returns a Service.
func New(s *docstore.Store, people func() (*directory.View, error)) *Service {
	return &Service{
		ListInactive:  func() map[string]bool { return nil },
		store:         s,
		loadDirectory: people,
		rosters:       docstore.Open[*Roster](s, "rosters", rostersMax),
		swaps:         docstore.Open[*storedSwap](s, "swaps", swapsMax),
		notes:         docstore.OpenRolling[*Note](s, "duty notes", notesMax),
	}
}

func formatDate(t time.Time) string { return t.In(chinatime.Zone()).Format(time.DateOnly) }

// timeAt returns a time of day on a date, or zero if either is invalid.
func timeAt(date, timeOfDay string) time.Time {
	t, _ := time.ParseInLocation("2006-01-02 15:04", date+" "+timeOfDay, chinatime.Zone())
	return t
}

// NewLeftCheck returns a function that reports whether a person's account is stopped or has expired. Such a person
// takes no shift, and must learn of no host or address. The function reads the accounts once, when it first needs them.
func (svc *Service) NewLeftCheck() func(*directory.Person) bool {
	listInactive := sync.OnceValue(svc.ListInactive)
	return func(p *directory.Person) bool { return p != nil && p.Account != "" && listInactive()[p.Account] }
}

// Latest returns the roster that begins last, or nil if there is none. The days of a deleted person are vacant in it.
func (svc *Service) Latest() (*Roster, error) {
	v, errPeople := svc.loadDirectory()
	all, err := svc.rosters.All()
	const farFuture = "9999-12-31"
	stored := inForce(all, farFuture)
	if err = errors.Join(err, errPeople); err != nil || stored == nil {
		return nil, err
	}
	latest := *stored
	latest.Shifts = slices.Clone(stored.Shifts)
	for i, shift := range stored.Shifts {
		latest.Shifts[i].Assignments = slices.Clone(shift.Assignments)
		for j, assignment := range shift.Assignments {
			latest.Shifts[i].Assignments[j].Persons = vacateUnknown(v, assignment.Persons)
		}
	}
	return &latest, nil
}

func vacateUnknown(v *directory.View, ids []string) []string {
	ids = slices.Clone(ids)
	for i, id := range ids {
		if v.Person(id) == nil {
			ids[i] = ""
		}
	}
	return ids
}

// inForce returns the last roster that begins on or before date, or nil. all is keyed by start date.
func inForce(all map[string]*Roster, date string) (r *Roster) {
	for from, other := range all {
		if from <= date && (r == nil || from > r.From) {
			r = other
		}
	}
	return r
}

// SetRoster puts a roster in force from its day on, replacing all that begin then or later. Persons may be given by
// name. Only a site's first roster may begin before today.
func (svc *Service) SetRoster(ctx context.Context, r Roster) error {
	v, errPeople := svc.loadDirectory()
	all, err := svc.rosters.All()
	if err = errors.Join(err, errPeople); err != nil {
		return err
	}
	if err := r.check(v, len(all) == 0); err != nil {
		return err
	}
	if r.ID != r.From { // r is not an edited copy of the roster stored for that day
		// A roster's ID is its start date. Use the version of the roster stored under that ID, or 0 if there is none,
		// so that the write passes the store's version check.
		r.Head = docstore.Head{ID: r.From}
		if stored := all[r.From]; stored != nil {
			r.Version = stored.Version
		}
	}
	var changes []docstore.Change
	// oldest is the roster that applied at the start of the retention period. Earlier rosters are removed.
	oldest := inForce(all, formatDate(svc.store.Clock.Now().Add(-retention)))
	for from, other := range all {
		pastRetention := oldest != nil && from < oldest.From
		if from > r.From || pastRetention {
			changes = append(changes, svc.rosters.Remove(other))
		}
	}
	// The two texts are the object and the action for the audit trail.
	return svc.store.Commit(ctx, "roster "+r.From, "saved", append(changes, svc.rosters.Put(&r))...)
}

// check validates r. It also sorts the shifts and posts, and replaces the persons' names with their IDs.
func (r *Roster) check(v *directory.View, firstOfSite bool) error {
	// An invalid date yields the zero time, which is also too far from now.
	tooFarFromNow := time.Since(timeAt(r.From, "00:00")).Abs() > retention
	if tooFarFromNow || len(r.Shifts) == 0 {
		return docstore.Invalidf("a roster has shifts, and begins on a day like 2026-12-01 within a year from now")
	}
	if !firstOfSite && r.From < formatDate(time.Now()) {
		return docstore.Invalidf("shifts before today cannot be changed: start the roster today or later")
	}
	slices.SortFunc(r.Shifts, func(a, b Shift) int { return strings.Compare(a.Start, b.Start) })
	for i, shift := range r.Shifts {
		// A valid start time is unchanged by parsing and formatting it.
		validStart := timeAt(r.From, shift.Start).Format("15:04") == shift.Start
		duplicateStart := i > 0 && r.Shifts[i-1].Start == shift.Start
		if !validStart || duplicateStart {
			return docstore.Invalidf("the shift %q needs a start of its own, like 08:00", shift.Name)
		}
		slices.SortFunc(shift.Assignments, func(a, b Assignment) int {
			return slices.Index(Posts(), a.Post) - slices.Index(Posts(), b.Post)
		})
		for j, assignment := range shift.Assignments {
			duplicatePost := j > 0 && shift.Assignments[j-1].Post == assignment.Post
			if !slices.Contains(Posts(), assignment.Post) || duplicatePost {
				return docstore.Invalidf("the shift %q may have each of %s once", shift.Name,
					strings.Join(Posts(), ", "))
			}
			for k := range assignment.Persons {
				if err := resolvePersonID(v, &assignment.Persons[k]); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// resolvePersonID replaces a person's name with the ID. It looks up the name as given, and then in normalized form. An
// empty name stands for a vacancy, and is left unchanged.
func resolvePersonID(v *directory.View, person *string) error {
	if p := cmp.Or(v.Person(*person), v.Person(usertext.FoldName(*person))); p != nil {
		*person = p.ID
	} else if *person != "" {
		return docstore.Invalidf("%.64q is not one person of the directory", *person)
	}
	return nil
}

// Swap changes one post of a watch that has not ended.
func (svc *Service) Swap(ctx context.Context, s Swap) error {
	v, errPeople := svc.loadDirectory()
	w, errWatch := svc.At(s.Start)
	all, err := svc.swaps.All()
	if err = errors.Join(err, errPeople, errWatch); err != nil {
		return err
	}
	isCurrentOrUpcoming := w != nil && w.End.After(time.Now()) && time.Until(w.Start) <= retention
	isSwappedPost := func(holder PostHolder) bool { return holder.Post == s.Post }
	if !isCurrentOrUpcoming || !slices.ContainsFunc(w.Holders, isSwappedPost) {
		return docstore.Invalidf("no shift in the coming year has the post %q at that time", s.Post)
	}
	if err := resolvePersonID(v, &s.Person); err != nil {
		return err
	}
	var changes []docstore.Change
	for _, old := range all {
		if svc.store.Clock.Age(old.Start) > retention {
			changes = append(changes, svc.swaps.Remove(old))
		}
	}
	id := swapID(w.Start, s.Post)
	doc := &storedSwap{Head: docstore.Head{ID: id}, Swap: s}
	if existing := all[id]; existing != nil {
		doc.Version = existing.Version
	}
	return svc.store.Commit(ctx, "watch "+id, fmt.Sprintf("given to person %q", s.Person),
		append(changes, svc.swaps.Put(doc))...)
}

// Watches lists the watches that overlap the interval between from and to.
func (svc *Service) Watches(from, to time.Time) ([]Watch, error) {
	v, errPeople := svc.loadDirectory()
	swaps, errSwaps := svc.swaps.All()
	rosters, err := svc.rosters.All()
	if err = errors.Join(err, errPeople, errSwaps); err != nil {
		return nil, err
	}
	return watchesOf(staff{v, svc.NewLeftCheck()}, rosters, swaps, from, to), nil
}

// staff holds the persons who may take a shift.
type staff struct {
	*directory.View
	hasLeft func(*directory.Person) bool
}

func watchesOf(v staff, rosters map[string]*Roster, swaps map[string]*storedSwap, from, to time.Time) []Watch {
	list, now := []Watch{}, time.Now()
	// Look beyond both ends of the interval, because a shift can span midnight.
	for at := from.Add(-day); at.Before(to.Add(2 * day)); at = at.Add(day) {
		r := inForce(rosters, formatDate(at))
		if r == nil {
			continue
		}
		daysSinceStart := int(at.Sub(timeAt(r.From, "00:00")) / day)
		for i, shift := range r.Shifts {
			w := Watch{Shift: shift.Name, Start: timeAt(formatDate(at), shift.Start), Holders: []PostHolder{}}
			if i+1 == len(r.Shifts) {
				// The last shift of a day lasts until the first one of the next day, which may have another roster.
				next := formatDate(at.Add(day))
				w.End = timeAt(next, cmp.Or(inForce(rosters, next), r).Shifts[0].Start)
			} else {
				w.End = timeAt(formatDate(at), r.Shifts[i+1].Start)
			}
			if !w.End.After(from) || !w.Start.Before(to) {
				continue
			}
			for _, assignment := range shift.Assignments {
				w.Holders = append(w.Holders,
					w.resolveHolder(v, assignment, daysSinceStart, swaps[swapID(w.Start, assignment.Post)], now))
			}
			list = append(list, w)
		}
	}
	return list
}

// resolveHolder returns the holder of the assignment's post in w. That is the person whose turn it is, unless a swap or
// an absence applies.
func (w *Watch) resolveHolder(
	v staff, assignment Assignment, daysSinceStart int, swap *storedSwap, now time.Time,
) PostHolder {
	planned := ""
	if len(assignment.Persons) > 0 {
		planned = assignment.Persons[daysSinceStart%len(assignment.Persons)]
	}
	id := planned
	if swap != nil {
		id = swap.Person
	}
	p := v.Person(id)
	if w.End.After(now) { // current absences do not apply to past watches
		p = v.Acting(id, w.Start, v.hasLeft)
	}
	if p == nil {
		return PostHolder{Post: assignment.Post}
	}
	return PostHolder{Post: assignment.Post, Person: p.ID, Name: p.Name, Substitute: p.ID != planned}
}

// At returns the watch at time t, or nil if no roster applies then.
func (svc *Service) At(t time.Time) (*Watch, error) {
	list, err := svc.Watches(t, t.Add(time.Nanosecond))
	if len(list) == 0 {
		return nil, err
	}
	return &list[0], nil
}
