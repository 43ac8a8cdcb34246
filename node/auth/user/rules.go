package user

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// Rules are what a site asks of passwords and logins.
type Rules struct {
	Length   int             `json:"length"`   // least letters
	Classes  int             `json:"classes"`  // of small and capital letters, digits, others, how many must be there
	Past     int             `json:"past"`     // earlier passwords that may not come again
	Days     int             `json:"days"`     // after which one must be changed
	Failures int             `json:"failures"` // in a row that lock an account
	Locked   int             `json:"locked"`   // minutes it stays locked
	Idle     int             `json:"idle"`     // minutes after which a session waits for a factor
	Hours    int             `json:"hours"`    // a session lasts in all
	Unused   int             `json:"unused"`   // days without a login after which an account is locked
	Second   []ApprovalClass `json:"second"`   // what nobody does alone
}

const (
	day            = 24 * time.Hour
	idleMinutesMax = 10
)

// DefaultRules are those of 等保 level 3 as inspectors read it.
func DefaultRules() Rules {
	return Rules{Length: 12, Classes: 3, Past: 5, Days: 90, Failures: 5, Locked: 10, Idle: 10, Hours: 12, Unused: 60, Second: []ApprovalClass{}}
}

// Bound is the range within which a site may choose one number of its rules.
type Bound struct {
	Name  string `json:"name"`
	Least int    `json:"least"`
	Most  int    `json:"most"`
	Value *int   `json:"-"`
}

// Bounds lists the numbers of the rules. The lax end of each range is what an inspection still lets pass.
func (r *Rules) Bounds() []Bound {
	return []Bound{
		{"length", 8, 64, &r.Length},
		{"classes", 3, 4, &r.Classes},
		{"past", 1, pastMax, &r.Past},
		{"days", 1, 90, &r.Days},
		{"failures", 3, 5, &r.Failures},
		{"locked", 10, 24 * 60, &r.Locked},
		{"idle", 1, idleMinutesMax, &r.Idle},
		{"hours", 1, 24, &r.Hours},
		{"unused", 7, 180, &r.Unused},
	}
}

// ApprovalClass is a kind of call for which a site may ask that an approver agrees.
type ApprovalClass string

// Matters.
const (
	ApprovePolicies ApprovalClass = "policies" // rules, indicators and blocks that go down the tree
	ApproveSites    ApprovalClass = "sites"    // revoking a site, a new root of trust
	ApproveSystem   ApprovalClass = "system"   // the site's nodes
	ApproveUsers    ApprovalClass = "users"    // accounts, groups, visitors
	ApproveRaw      ApprovalClass = "raw"      // packets, masked values, files of events
	ApproveRules    ApprovalClass = "rules"    // the rules themselves; see NeedsSecond
)

// Matters lists those that a site chooses from.
func Matters() []ApprovalClass {
	return []ApprovalClass{ApprovePolicies, ApproveSites, ApproveSystem, ApproveUsers, ApproveRaw}
}

// NeedsSecond tells whether a matter takes two people. The rules do as soon as anything does, or one person could lift them and go on alone.
func (r Rules) NeedsSecond(m ApprovalClass) bool {
	return slices.Contains(r.Second, m) || m == ApproveRules && len(r.Second) > 0
}

// Invalid says what is wrong with what was asked for.
type Invalid struct{ Why string }

// Error says it.
func (e *Invalid) Error() string { return e.Why }

func invalidf(format string, args ...any) error { return &Invalid{fmt.Sprintf(format, args...)} }

// Rules returns what is asked of passwords and logins now.
func (b *Service) Rules() Rules {
	r := b.cfg.Rules
	r.Second = append([]ApprovalClass{}, r.Second...)
	if err := b.setting(keyRules, &r); err != nil {
		b.log.Error("the site's rules for logins cannot be read: the defaults hold, and nobody acts alone", "error", err)
		r.Second = Matters()
	}
	return r
}

// SetRules changes them at every node of the site.
func (b *Service) SetRules(ctx context.Context, r Rules) error {
	for _, n := range r.Bounds() {
		if *n.Value < n.Least || *n.Value > n.Most {
			return invalidf("%s is %d, want %d to %d", n.Name, *n.Value, n.Least, n.Most)
		}
	}
	for _, m := range r.Second {
		if !slices.Contains(Matters(), m) {
			return invalidf("there is no matter %q for a second person: want %s", m, join(Matters()))
		}
	}
	r.Second = append([]ApprovalClass{}, union(r.Second)...)
	return b.set(ctx, KindRules, r, r.said())
}

// union returns what is in any of the lists, sorted, each once.
func union[T ~string](lists ...[]T) []T {
	all := slices.Concat(lists...)
	slices.Sort(all)
	return slices.Compact(all)
}
