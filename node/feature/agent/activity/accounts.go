package activity

import (
	"os/user"
	"strconv"
	"time"
)

const (
	accountNameLifetime = time.Minute
	maxAccountNames     = 1024
)

// AccountNames caches the names of the host's accounts. The zero value is ready to use, by one goroutine.
type AccountNames struct {
	names   map[uint32]string
	expires time.Time
}

// Lookup returns the name of a user ID, or "" if it has none. The shipped program has no cgo, so it reads only
// /etc/passwd and never waits for a directory server.
func (a *AccountNames) Lookup(uid uint32, now time.Time) string {
	if now.After(a.expires) || len(a.names) >= maxAccountNames {
		a.names = map[uint32]string{}
		a.expires = now.Add(accountNameLifetime)
	}
	name, isCached := a.names[uid]
	if isCached {
		return name
	}
	if account, err := user.LookupId(strconv.FormatUint(uint64(uid), 10)); err == nil {
		name = account.Username
	}
	a.names[uid] = name
	return name
}
