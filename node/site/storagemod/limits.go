package storagemod

import (
	"fengsui/node/auth/user"
	"fengsui/node/infra/limits"
)

// listFixedLimits returns the usage of the accounts, and of every collection of documents and observations. A new
// collection thus gets its warning without further code.
func (m *Module) listFixedLimits() []limits.Fixed {
	list := []limits.Fixed{{Name: "user accounts", Used: int64(m.Users.NumbersUsed()), Max: user.MaxAccounts}}
	for _, u := range m.DocumentRegistry.ListUsage() {
		list = append(list, limits.Fixed{Name: u.Name, Used: u.Docs, Max: u.MaxDocs, Lost: u.Refused, Rolling: u.Rolling})
	}
	// checkObservations reports the observations that were refused.
	for _, u := range m.Observations.ListKeyLimits() {
		list = append(list, limits.Fixed{Name: "observations/" + u.Collection, Used: u.Keys, Max: u.MaxKeys})
	}
	return list
}
