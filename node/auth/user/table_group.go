package user

import (
	"encoding/json"
	"errors"
	"slices"
	"time"

	"go.etcd.io/bbolt"
)

// roleConstraints holds the rules about roles that the user table enforces. The table is part of the ledger, the site's
// replicated state. The rules are sent in each command that needs them, because during an upgrade the nodes of a site
// run different code but must apply a command identically.
type roleConstraints struct {
	Exclusive [][2]Role `json:"apart"`    // pairs of roles that no account may hold together
	Managers  []Role    `json:"managers"` // at least one local account must keep one of these
}

// findConflict returns the first mutually exclusive pair among roles, or two empty roles if there is none.
func (c *roleConstraints) findConflict(roles []Role) (a, b Role) {
	for _, pair := range c.Exclusive {
		if slices.Contains(roles, pair[0]) && slices.Contains(roles, pair[1]) {
			return pair[0], pair[1]
		}
	}
	return "", ""
}

// check refuses roles that one person may not hold together.
func (c *roleConstraints) check(roles []Role) error {
	if a, b := c.findConflict(roles); a != "" {
		return refuse(codeConflict, "nobody may be %s and %s", a, b)
	}
	return nil
}

// isManager reports whether the site can rely on this account to manage its accounts. Disabled accounts never count.
// Neither do accounts with a Source, which an external system such as LDAP authenticates.
func (c *roleConstraints) isManager(a *storedAccount) bool {
	return a.DisabledReason == "" && a.Source == "" &&
		slices.ContainsFunc(a.Roles, func(r Role) bool { return slices.Contains(c.Managers, r) })
}

// admissionRecord is an Admission, which lets users of a site above log in here, as stored in the ledger.
type admissionRecord struct {
	ID    string `json:"id"`
	Site  string `json:"site"`
	Name  []byte `json:"name,omitempty"` // encrypted
	Roles []Role `json:"roles"`
	Until int64  `json:"until"`
}

// Bodies of the commands.
type (
	groupCommand struct {
		Group       Group           `json:"group"`
		Remove      bool            `json:"remove,omitempty"`
		Constraints roleConstraints `json:"charter"`
	}
	admissionCommand struct {
		Admission admissionRecord `json:"admission"`
		End       bool            `json:"end,omitempty"`
	}
	settingCommand struct {
		// stored verbatim, so that a node preserves fields that it does not know
		Value     json.RawMessage `json:"value"`
		AuditText string          `json:"said"`
	}
)

func textKey(prefix byte, text string) []byte { return append([]byte{prefix}, text...) }

func readGroups(b *bbolt.Bucket) map[string]*Group {
	all := map[string]*Group{}
	forEachRecord(b, prefixGroup, func(_ []byte, g *Group) { all[g.Name] = g })
	return all
}

// inheritRoles recomputes the roles that an account gets from its groups.
func inheritRoles(a *storedAccount, groups map[string]*Group, c *roleConstraints) error {
	a.InheritedRoles = nil
	for _, name := range a.Groups {
		if groups[name] == nil {
			return refuse(codeMissing, "there is no group %q", name)
		}
		a.InheritedRoles = union(a.InheritedRoles, groups[name].Roles)
	}
	return c.check(a.roles())
}

// applyGroup creates, changes or removes a group, and updates the inherited roles of its members. The numeric result is
// the command's result in the ledger, and is always 0 for the commands in this file.
func applyGroup(b *bbolt.Bucket, _ time.Time, c *groupCommand) (uint32, error) {
	groups, name := readGroups(b), c.Group.Name
	switch {
	case groups[name] == nil && c.Remove:
		return 0, refuse(codeMissing, "there is no group %q", name)
	case groups[name] == nil && len(groups) >= groupsMax:
		return 0, refuse(codeFull, "%d groups are as many as a site may have", groupsMax)
	}
	// Compute and check the new roles of all members first, so that a conflict is found before anything is written.
	groups[name] = &c.Group
	members := slices.DeleteFunc(readAccounts(b), func(a *storedAccount) bool {
		return !slices.Contains(a.Groups, name)
	})
	for _, a := range members {
		before := a.roles()
		if c.Remove {
			a.Groups = slices.DeleteFunc(a.Groups, func(g string) bool { return g == name })
		}
		if err := inheritRoles(a, groups, &c.Constraints); err != nil {
			return 0, err
		}
		// Incrementing SessionEpoch invalidates the account's current sessions.
		if !slices.Equal(before, a.roles()) {
			a.SessionEpoch++
		}
	}
	for _, a := range members {
		if err := writeAccount(b, a); err != nil {
			return 0, err
		}
	}
	if c.Remove {
		return 0, b.Delete(textKey(prefixGroup, name))
	}
	return 0, putJSON(b, textKey(prefixGroup, name), c.Group)
}

// applyAdmission stores or ends an admission. at is the command's time.
//
// When it stores an admission, it also deletes those that have expired by the time deleteBefore. That time normally
// equals at. If the command asks to keep expired entries, it is so early that nothing is deleted.
func applyAdmission(b *bbolt.Bucket, at, deleteBefore time.Time, c *admissionCommand) (uint32, error) {
	if c.End {
		return 0, endAdmission(b, at, c.Admission.ID)
	}
	var expired []string
	active := 0
	forEachRecord(b, prefixAdmission, func(_ []byte, r *admissionRecord) {
		if r.Until <= deleteBefore.UnixNano() {
			expired = append(expired, r.ID)
		} else {
			active++
		}
	})
	if active >= admissionsMax {
		return 0, refuse(codeFull, "%d admissions are as many as may stand: end one", admissionsMax)
	}
	var err error
	for _, id := range expired {
		err = errors.Join(err, b.Delete(textKey(prefixAdmission, id)))
	}
	return 0, errors.Join(err, putJSON(b, textKey(prefixAdmission, c.Admission.ID), c.Admission))
}

// endAdmission deletes an admission. It also expires the accounts that were admitted under it, and invalidates their
// sessions.
func endAdmission(b *bbolt.Bucket, at time.Time, id string) error {
	if b.Get(textKey(prefixAdmission, id)) == nil {
		return refuse(codeMissing, "there is no admission %q", id)
	}
	for _, a := range readAccounts(b) {
		if a.Admission != id {
			continue
		}
		a.ExpiresAt = at.UnixNano()
		a.SessionEpoch++
		if err := writeAccount(b, a); err != nil {
			return err
		}
	}
	return b.Delete(textKey(prefixAdmission, id))
}

// applySetting returns a function that stores a command's value under key.
func applySetting(key byte) func(*bbolt.Bucket, time.Time, *settingCommand) (uint32, error) {
	return func(b *bbolt.Bucket, _ time.Time, c *settingCommand) (uint32, error) {
		return 0, b.Put([]byte{key}, c.Value)
	}
}
