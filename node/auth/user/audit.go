package user

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"fengsui/internal/timeutil"
)

// AuditProofUsed is the audit text for the use of a one-time proof of identity, such as a login code. In the audit
// trail, it immediately precedes the entry for the login.
const AuditProofUsed = "one-time proof used"

// auditObject returns the name of an account in the audit trail. It uses the account number, because names are
// encrypted.
func auditObject(number uint32) string { return fmt.Sprintf("user %d", number) }

// AuditNameResolver returns a function that maps an audit object to the user's name, or to "" if the object is not an
// account. The function caches results, and is not safe for concurrent use.
func (svc *Service) AuditNameResolver() func(object string) string {
	names := map[uint32]string{}
	return func(object string) string {
		var n uint32
		if _, err := fmt.Sscanf(object, "user %d", &n); err == nil && names[n] == "" {
			a, _ := svc.Account(n) // a refused command may name an account that never existed
			names[n] = strings.TrimSpace(a.Name + " " + a.FullName)
		}
		return names[n]
	}
}

// DescribeCommand returns the audit object and the audit text for a command to the ledger, the site's replicated state.
// The object names the subject of the change, and the text describes the change. Every replica stores these strings, so
// they are part of the on-disk format and must never change. A body that cannot be decoded gets no text.
func DescribeCommand(kind uint16, body, result []byte) (object, text string) {
	var request struct{ Number uint32 }
	_ = json.Unmarshal(body, &request) // a refused command has no result, but its body may name the account
	if n := cmp.Or(decodeNumber(result), request.Number); n != 0 {
		object = auditObject(n)
	}
	switch kind {
	case KindAccount:
		var c accountCommand
		if json.Unmarshal(body, &c) == nil {
			text = c.auditText()
		}
	case KindCredentials:
		var c credentialCommand
		if json.Unmarshal(body, &c) == nil {
			text = c.auditText()
		}
	case KindSession:
		var c sessionCommand
		if json.Unmarshal(body, &c) != nil {
			return object, ""
		}
		switch {
		case c.Renewed:
			text = "session renewed"
		case c.Begin != nil:
			text = "logged in with " + c.Begin.Factors
		// User names an account whose sessions all end.
		case c.User != 0:
			text = "all sessions ended"
		default:
			text = "logged out"
		}
	case KindLock:
		var c lockCommand
		if json.Unmarshal(body, &c) != nil {
			return object, ""
		}
		switch {
		case c.Until == 0:
			text = "unlocked"
		default:
			text = fmt.Sprintf("locked until %s after %d failures", time.Unix(0, c.Until).UTC().Format(time.RFC3339),
				c.Failures)
		}
	case KindToken:
		var c tokenCommand
		if json.Unmarshal(body, &c) != nil {
			return object, ""
		}
		switch {
		case c.Create != nil:
			text = fmt.Sprintf("token %s made for %s", c.Create.Name, joinWithCommas(c.Create.Rights))
		default:
			text = "token ended"
		}
	case KindRules, KindDirectories:
		var c settingCommand
		if json.Unmarshal(body, &c) == nil {
			text = c.AuditText
		}
	case KindGroup:
		var c groupCommand
		if json.Unmarshal(body, &c) == nil {
			object, text = "group "+c.Group.Name, c.auditText()
		}
	case KindAdmission:
		var c admissionCommand
		if json.Unmarshal(body, &c) == nil {
			object, text = "admission "+c.Admission.ID, c.auditText()
		}
	}
	return object, text
}

// auditText lists the numeric login settings, and the kinds of operation that need a second person's approval.
func (r *Rules) auditText() string {
	var parts []string
	for _, n := range r.Bounds() {
		parts = append(parts, fmt.Sprint(n.Name, " ", *n.Value))
	}
	return "login rules: " + joinWithCommas(parts) +
		"; second person: " + cmp.Or(joinWithCommas(r.RequireApproval), "none")
}

func (c *groupCommand) auditText() string {
	if c.Remove {
		return "removed"
	}
	text := "roles " + cmp.Or(joinWithCommas(c.Group.Roles), "none")
	if c.Group.External != "" {
		text += "; members of " + c.Group.External
	}
	if len(c.Group.Networks) > 0 {
		text += "; networks " + joinWithCommas(c.Group.Networks)
	}
	return text
}

// auditText describes a change to an admission, which lets users of a site above log in here. An admission either names
// one person, or has no Name and leaves the choice of people to that site.
func (c *admissionCommand) auditText() string {
	if c.End {
		return "ended"
	}
	a, who := &c.Admission, "one person of"
	if a.Name == nil {
		who = "delegated to"
	}
	return fmt.Sprintf("%s %s until %s, roles %s", who, a.Site, timeutil.FromNanos(a.Until).Format(time.RFC3339),
		joinWithCommas(a.Roles))
}

func (c *accountCommand) auditText() string {
	var parts []string
	// A command without an account number creates the account.
	if c.Number == 0 {
		parts = append(parts, "account made")
	}
	if c.Roles != nil {
		parts = append(parts, "roles "+cmp.Or(joinWithCommas(c.Roles), "none"))
	}
	if c.Groups != nil {
		parts = append(parts, "groups "+cmp.Or(joinWithCommas(c.Groups), "none"))
	}
	// Source names the external authenticator of an account that has no local password.
	if c.Source != "" {
		parts = append(parts, "from "+c.Source)
	}
	// DisabledReason is nil if the command leaves it unchanged, and points to "" if the command enables the account.
	if c.DisabledReason != nil && *c.DisabledReason != "" {
		parts = append(parts, "stopped: "+*c.DisabledReason)
	} else if c.DisabledReason != nil {
		// The account was enabled again.
		parts = append(parts, "goes on")
	}
	if c.Until != nil {
		// The account's expiry time was changed.
		parts = append(parts, "another end")
	}
	if len(parts) == 0 {
		parts = []string{"name or unit changed"}
	}
	return strings.Join(parts, ", ")
}

// auditText describes a change to an account's credentials, or the use of a one-time proof.
func (c *credentialCommand) auditText() string {
	switch {
	case c.Reset:
		return "reset"
	case c.Password != nil && c.MustChangePassword:
		return "first password given"
	case c.Password != nil:
		return "password changed"
	case c.Add != nil:
		return "second factor added: " + c.Add.Kind
	case c.RemoveFactorID != "":
		return "second factor removed"
	case c.RecoveryCodes != nil:
		return "new recovery codes"
	case c.SigningKey != nil:
		return "signing key made"
	case c.UsedRecoveryCode != nil:
		return "recovery code used"
	}
	return AuditProofUsed
}

func joinWithCommas[T ~string](list []T) string {
	words := make([]string, len(list))
	for i, w := range list {
		words[i] = string(w)
	}
	return strings.Join(words, ", ")
}
