package notice

import (
	"net/netip"
	"slices"
	"strings"
	"sync"
)

// listSharedNetworks returns those of the large content delivery networks, where one address serves thousands of sites:
// Cloudflare, Fastly, GitHub Pages, Vercel, Akamai and CloudFront.
var listSharedNetworks = sync.OnceValue(func() (networks []netip.Prefix) {
	for text := range strings.FieldsSeq(`104.16.0.0/13 104.24.0.0/14 172.64.0.0/13 162.158.0.0/15 188.114.96.0/20 198.41.128.0/17
		141.101.64.0/18 108.162.192.0/18 173.245.48.0/20 190.93.240.0/20 103.21.244.0/22 103.22.200.0/22 103.31.4.0/22
		131.0.72.0/22 197.234.240.0/22 2606:4700::/32 2400:cb00::/32 2803:f800::/32 2a06:98c0::/29
		151.101.0.0/16 199.232.0.0/16 146.75.0.0/17 2a04:4e42::/32
		185.199.108.0/22 76.76.21.0/24
		2.16.0.0/13 23.32.0.0/11 23.192.0.0/11 104.64.0.0/10 184.24.0.0/13
		13.32.0.0/15 13.224.0.0/14 52.84.0.0/15 54.230.0.0/16 99.84.0.0/16 143.204.0.0/16 2600:9000::/28`) {
		networks = append(networks, netip.MustParsePrefix(text))
	}
	return networks
})

// isShared reports whether a block of an address, or of the network that it begins, would cut off many unrelated sites.
func isShared(host string) bool {
	address, err := netip.ParseAddr(cutBeforeFirst(host, "/"))
	return err == nil && slices.ContainsFunc(listSharedNetworks(), func(network netip.Prefix) bool { return network.Contains(address) })
}
