package user

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// Rules are a site's password and login requirements.
type Rules struct {
	Length int `json:"length"` // minimum number of characters
	// Classes is the number of character classes that a password must use. The four classes are lower case, upper case,
	// digits and others.
	Classes         int             `json:"classes"`
	PasswordHistory int             `json:"past"`                    // earlier passwords that may not be reused
	PasswordDays    int             `json:"days" format:"days"`      // maximum age of a password
	Failures        int             `json:"failures"`                // consecutive failures that lock an account
	LockoutMinutes  int             `json:"locked" format:"minutes"` // how long an account stays locked
	IdleMinutes     int             `json:"idle" format:"minutes"`   // idle time after which a session is locked
	SessionHours    int             `json:"hours" format:"hours"`    // maximum lifetime of a session
	DormantDays     int             `json:"unused" format:"days"`    // days without a login after which an account is locked
	RequireApproval []ApprovalClass `json:"second"`                  // classes of action that need two-person approval
}

const (
	day            = 24 * time.Hour
	idleMinutesMax = 10
)

// DefaultRules returns the rules of MLPS (等保) level 3, as inspectors interpret it.
func DefaultRules() Rules {
	return Rules{
		Length:          12,
		Classes:         3,
		PasswordHistory: 5,
		PasswordDays:    90,
		Failures:        5,
		LockoutMinutes:  10,
		IdleMinutes:     10,
		SessionHours:    12,
		DormantDays:     60,
		RequireApproval: []ApprovalClass{},
	}
}

// Bound is the allowed range of one numeric rule. Value points to the rule's field in Rules.
type Bound struct {
	Name  string `json:"name"`
	Min   int    `json:"least"`
	Max   int    `json:"most"`
	Value *int   `json:"-"`
}

// Bounds lists the numeric rules, under their JSON names, with their allowed ranges. The less strict end of each range
// is the weakest value that still passes an MLPS inspection.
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

// ApprovalClass is a class of actions for which a site may require two-person approval.
type ApprovalClass string

// The approval classes.
const (
	ApprovePolicies ApprovalClass = "policies" // issuing rules, indicators and blocks, and whatever ends blocks
	ApproveSites    ApprovalClass = "sites"    // admitting, moving or revoking a site; a new root of trust
	ApproveSystem   ApprovalClass = "system"   // removing a node, replacing the program, and whatever can blind or silence the site
	ApproveUsers    ApprovalClass = "users"    // accounts, groups, logins of users from a site above
	ApproveRaw      ApprovalClass = "raw"      // access to packets, masked values and files of events
	ApproveRules    ApprovalClass = "rules"    // the login rules themselves; see NeedsApproval
)

// ApprovalClasses lists the classes that a site can choose from. ApproveRules is not among them, because it applies
// automatically once any other class is chosen.
func ApprovalClasses() []ApprovalClass {
	return []ApprovalClass{ApprovePolicies, ApproveSites, ApproveSystem, ApproveUsers, ApproveRaw}
}

// NeedsApproval reports whether actions of the class need two-person approval. Changing the rules needs it as soon as
// any class does, because one person could otherwise lift the requirement and then act alone.
func (r Rules) NeedsApproval(class ApprovalClass) bool {
	return slices.Contains(r.RequireApproval, class) || class == ApproveRules && len(r.RequireApproval) > 0
}

// NeedsApprovalFor is like NeedsApproval, for an action of one account. Somebody who can record an approval when no
// colleague is left must not be able to disable that colleague, or to create another one, alone. Such a person's changes
// to accounts therefore need approval even if the class ApproveUsers is not chosen.
func (r Rules) NeedsApprovalFor(a *Account, class ApprovalClass) bool {
	approvesRequests := a.HasRight(RightRoles) && r.NeedsApproval(ApproveRules)
	approvesIsolations := a.HasRight(RightCases) && r.NeedsApproval(ApprovePolicies)
	return r.NeedsApproval(class) || class == ApproveUsers && (approvesRequests || approvesIsolations)
}

// InvalidError reports an invalid request.
type InvalidError struct{ Reason string }

// Error implements error.
func (e *InvalidError) Error() string { return e.Reason }

func invalidf(format string, args ...any) error { return &InvalidError{fmt.Sprintf(format, args...)} }

// Rules returns the current password and login requirements.
func (svc *Service) Rules() Rules {
	r := svc.cfg.Rules
	// svc.cfg.Rules holds the defaults, which the stored rules overwrite. Copy the slice, so that decoding does not
	// modify the defaults.
	r.RequireApproval = append([]ApprovalClass{}, r.RequireApproval...)
	if err := svc.loadSetting(keyRules, &r); err != nil {
		svc.log.Error("the site's login rules cannot be read: using the defaults and requiring two-person approval",
			"error", err)
		r.RequireApproval = ApprovalClasses()
	}
	return r
}

// SetRules changes the rules on every node of the site.
func (svc *Service) SetRules(ctx context.Context, r Rules) error {
	for _, bound := range r.Bounds() {
		if *bound.Value < bound.Min || *bound.Value > bound.Max {
			return invalidf("%s is %d, want %d to %d", bound.Name, *bound.Value, bound.Min, bound.Max)
		}
	}
	for _, class := range r.RequireApproval {
		if !slices.Contains(ApprovalClasses(), class) {
			return invalidf("there is no matter %q for a second person: want %s", class,
				joinWithCommas(ApprovalClasses()))
		}
	}
	// Sort the classes and remove duplicates. Appending to an empty slice makes JSON encode no classes as [] and not as
	// null.
	r.RequireApproval = append([]ApprovalClass{}, union(r.RequireApproval)...)
	// KindRules is the kind of the ledger command that stores the rules under keyRules.
	return svc.setSetting(ctx, KindRules, r, r.auditText())
}

// union returns the sorted, deduplicated elements of all lists.
func union[T ~string](lists ...[]T) []T {
	all := slices.Concat(lists...)
	slices.Sort(all)
	return slices.Compact(all)
}
