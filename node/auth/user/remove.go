package user

import "context"

// RemovedReason is the reason for disabling that marks an account as removed. It is stored, and must not change.
//
// A removal uses only commands that every release applies alike. A node of an earlier release therefore holds the same
// state, and shows a removed account as a disabled one without roles.
const RemovedReason = "[account removed]"

// IsRemoved reports whether the account has been removed.
func (a *Account) IsRemoved() bool { return a.Stopped == RemovedReason }

// Remove removes a local account for good. It loses its roles, groups, sessions, credentials and personal details. Its
// number and login name stay reserved, because the audit and the cases refer to them.
func (svc *Service) Remove(ctx context.Context, number uint32) error {
	a, err := svc.Account(number)
	if err != nil {
		return err
	}
	// The name could never be used again, although its source would go on vouching for the person.
	if a.Source != "" {
		return invalidf("this account comes from a directory or a site above: remove it there, and disable it here")
	}
	// This command comes first, because the table refuses it for the last account that can manage accounts.
	_, err = svc.propose(ctx, KindAccount, accountCommand{
		Number:         number,
		Profile:        svc.encryptProfile(Profile{Name: a.Name}),
		Roles:          []Role{},
		Groups:         []string{},
		DisabledReason: new(RemovedReason),
		Constraints:    defaultConstraints(),
	})
	if err != nil {
		return err
	}
	// Nobody learns the new password.
	_, err = svc.Reset(ctx, number)
	return err
}
