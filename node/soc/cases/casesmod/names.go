package casesmod

import (
	"sync"
	"time"

	"fengsui/gmcrypto/identity"
)

// Cached site names are reloaded after siteNamesTTL, or sooner when a site is missing from them.
const (
	siteNamesTTL          = time.Minute
	missingNameRetryDelay = 5 * time.Second
)

// siteNames caches the names of sites. A case refers to many government offices, and each is displayed with the name of
// its site. Without the cache, the list of sites would be read again for every office.
type siteNames struct {
	load func() map[identity.Site]string

	mu       sync.Mutex
	names    map[identity.Site]string
	loadedAt time.Time
}

func (n *siteNames) lookup(site identity.Site) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	age := time.Since(n.loadedAt)
	retryMissingName := n.names[site] == "" && age > missingNameRetryDelay
	if age > siteNamesTTL || retryMissingName {
		n.names = n.load()
		n.loadedAt = time.Now()
	}
	return n.names[site]
}

// siteNames returns the names of this site and of the sites above and below it.
func (m *Module) siteNames() map[identity.Site]string {
	names := map[identity.Site]string{}
	for _, c := range m.Cred.SiteChain() {
		names[c.Site()] = c.Name()
	}
	subtree, _ := m.tree.Subtree() // on error, the offices of lower sites are shown only by their tier, such as county
	for _, s := range subtree.GetSites() {
		names[identity.Site(s.GetSite())] = s.GetName()
	}
	return names
}
