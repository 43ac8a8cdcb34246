package user

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// Rules are what a site asks of passwords and logins.
type Rules struct {
	Length          int             `json:"length"`   // least letters
	Classes         int             `json:"classes"`  // of small and capital letters, digits, others, how many must be there
	PasswordHistory int             `json:"past"`     // earlier passwords that may not come again
	PasswordDays    int             `json:"days"`     // after which one must be changed
	Failures        int             `json:"failures"` // in a row that lock an account
	LockoutMinutes  int             `json:"locked"`   // minutes it stays locked
	IdleMinutes     int             `json:"idle"`     // minutes after which a session waits for a factor
	SessionHours    int             `json:"hours"`    // a session lasts in all
	DormantDays     int             `json:"unused"`   // days without a login after which an account is locked
	Second          []ApprovalClass `json:"second"`   // what nobody does alone
}

const (
	day            = 24 * time.Hour
	idleMinutesMax = 10
)

// DefaultRules are those of 等保 level 3 as inspectors read it.
func DefaultRules() Rules {
	return Rules{Length: 12, Classes: 3, PasswordHistory: 5, PasswordDays: 90, Failures: 5, LockoutMinutes: 10, IdleMinutes: 10, SessionHours: 12, DormantDays: 60, Second: []ApprovalClass{}}
}

// Bound is the range within which a site may choose one number of its rules.
type Bound struct {
	Name  string `json:"name"`
	Min   int    `json:"least"`
	Max   int    `json:"most"`
	Value *int   `json:"-"`
}

// Bounds lists the numbers of the rules. The lax end of each range is what an inspection still lets pass.
func (r *Rules) Bounds() []Bound {
	return []Bound{
		{"length", 8, 64, &r.Length},
		{"classes", 3, 4, &r.Classes},
		{"past", 1, maxPasswordHistory, &r.PasswordHistory},
		{"days", 1, 90, &r.PasswordDays},
		{"failures", 3, 5, &r.Failures},
		{"locked", 10, 24 * 60, &r.LockoutMinutes},
		{"idle", 1, idleMinutesMax, &r.IdleMinutes},
		{"hours", 1, 24, &r.SessionHours},
		{"unused", 7, 180, &r.DormantDays},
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
	ApproveRules    ApprovalClass = "rules"    // the rules themselves; see NeedsApproval
)

// ApprovalClasses lists those that a site chooses from.
func ApprovalClasses() []ApprovalClass {
	return []ApprovalClass{ApprovePolicies, ApproveSites, ApproveSystem, ApproveUsers, ApproveRaw}
}

// NeedsApproval tells whether a matter takes two people. The rules do as soon as anything does, or one person could lift them and go on alone.
func (r Rules) NeedsApproval(m ApprovalClass) bool {
	return slices.Contains(r.Second, m) || m == ApproveRules && len(r.Second) > 0
}

// InvalidError says what is wrong with what was asked for.
type InvalidError struct{ Why string }

// Error says it.
func (e *InvalidError) Error() string { return e.Why }

func invalidf(format string, args ...any) error { return &InvalidError{fmt.Sprintf(format, args...)} }

// Rules returns what is asked of passwords and logins now.
func (svc *Service) Rules() Rules {
	r := svc.cfg.Rules
	r.Second = append([]ApprovalClass{}, r.Second...)
	if err := svc.loadSetting(keyRules, &r); err != nil {
		svc.log.Error("the site's rules for logins cannot be read: the defaults hold, and nobody acts alone", "error", err)
		r.Second = ApprovalClasses()
	}
	return r
}

// SetRules changes them at every node of the site.
func (svc *Service) SetRules(ctx context.Context, r Rules) error {
	for _, n := range r.Bounds() {
		if *n.Value < n.Min || *n.Value > n.Max {
			return invalidf("%s is %d, want %d to %d", n.Name, *n.Value, n.Min, n.Max)
		}
	}
	for _, m := range r.Second {
		if !slices.Contains(ApprovalClasses(), m) {
			return invalidf("there is no matter %q for a second person: want %s", m, joinWithCommas(ApprovalClasses()))
		}
	}
	r.Second = append([]ApprovalClass{}, union(r.Second)...)
	return svc.setSetting(ctx, KindRules, r, r.auditText())
}

// union returns what is in any of the lists, sorted, each once.
func union[T ~string](lists ...[]T) []T {
	all := slices.Concat(lists...)
	slices.Sort(all)
	return slices.Compact(all)
}
