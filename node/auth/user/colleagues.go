package user

import (
	"slices"
	"time"
)

// OtherActiveAccounts returns the accounts, except the one with the given number, that are neither disabled nor
// expired. An account that is only locked is included, because its owner still works at the site.
func (svc *Service) OtherActiveAccounts(number uint32) ([]Account, error) {
	all, err := svc.Accounts()
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(all, func(a Account) bool { return a.Number == number || !a.IsActive() }), nil
}

// IsActive reports whether the account is neither disabled nor expired.
func (a *Account) IsActive() bool {
	return a.Stopped == "" && (a.Until.IsZero() || a.Until.After(time.Now()))
}
