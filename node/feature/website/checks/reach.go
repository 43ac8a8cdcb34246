package checks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/analyze/webpage"
	"fengsui/node/feature/website/fetch"
	"fengsui/node/infra/beijing"
)

// Kinds of signs (indications of a problem) in addition to those about page content.
const (
	Down         webpage.Kind = "down"
	ProbeRefused webpage.Kind = "turned-away"
	Slow         webpage.Kind = "slow"
	Certificate  webpage.Kind = "certificate"
	DNSFailure   webpage.Kind = "dns-failure"
	DNSHijack    webpage.Kind = "dns-hijack"
)

const (
	slowThreshold    = 10 * time.Second
	certExpiryNotice = 14 * 24 * time.Hour // how long before its expiry a certificate is reported
)

// ReachabilitySigns returns the problems with a response's connection, status, speed and certificate. Each sign has the
// weight webpage.Odd, which is suspicious but not conclusive.
func ReachabilitySigns(response *fetch.Answer, now time.Time) (signs []webpage.Sign) {
	add := func(kind webpage.Kind, why, whyZH string, subject any) {
		signs = append(signs, webpage.NewSign(kind, webpage.Odd, why, whyZH, fmt.Sprint(subject)))
	}
	switch netErr, isNetErr := errors.AsType[*net.OpError](response.Err); {
	case isNetErr:
		// The inner error omits the local port, which differs for each connection.
		add(Down, "the connection fails", "连接失败", netErr.Err)
	case response.Err != nil:
		add(Down, "no whole page comes", "取不到完整页面", response.Err)
	case slices.Contains([]int{401, 403, 412, 429, 521}, response.Status):
		// Web application firewalls use 412, 429 and 521 to challenge bots.
		add(ProbeRefused, "the probe is refused with status", "探测被拒绝，状态码", response.Status)
	case !response.OK():
		add(Down, "the server answers with status", "服务器返回状态码", response.Status)
	case response.Phases.Total() > slowThreshold:
		add(Slow, "the page takes longer than", "响应时间超过", slowThreshold)
	}
	c := response.Certificate
	if c == nil {
		return signs
	}
	switch {
	case c.InvalidReason != "":
		add(Certificate, "the certificate is not valid", "证书无效", c.InvalidReason)
	case c.Until.Sub(now) < certExpiryNotice:
		add(Certificate, "the certificate ends soon", "证书即将到期", beijing.Format(c.Until, time.DateOnly))
	}
	return signs
}

// Resolution is one resolver's answer for the website's name. An empty Resolver stands for the node's own resolver.
// Hijacked means that the addresses do not belong to the website.
type Resolution struct {
	Resolver  string   `json:"resolver,omitempty" doc:"none: the node's own"`
	Addresses []string `json:"addresses,omitempty"`
	Error     string   `json:"error,omitempty"`
	Hijacked  bool     `json:"wrong,omitempty"`
}

// KnownAddresses describes the addresses at which a website is legitimate. Learned holds the addresses that earlier
// checks have accepted, oldest first.
type KnownAddresses struct {
	Declared []netip.Prefix   `json:"-"` // declared by its owner; if set, no other address is legitimate
	Page     *webpage.Outline `json:"-"` // the website's page, used to recognise the website at a new address
	Learned  []netip.Addr     `json:"known,omitempty"`
	// HadValidCert means that the website has presented a valid certificate before.
	HadValidCert bool `json:"proves,omitempty"`
}

// CheckDNS resolves the website's name with the node's resolver and the given ones. Websites move, and CDNs give each
// client different answers, so an unknown address is a hijack only if it does not serve the website. Each sign has the
// weight webpage.Sure, which means conclusive. CheckDNS does nothing if the website's name is an IP address.
func (c Checker) CheckDNS(
	ctx context.Context, resolvers []string, known *KnownAddresses,
) (all []Resolution, signs []webpage.Sign) {
	name := c.Client.Website.Hostname()
	if _, err := netip.ParseAddr(name); err == nil {
		return nil, nil
	}
	const ownResolver = ""
	for _, resolver := range append([]string{ownResolver}, resolvers...) {
		resolved, err := c.Client.Resolve(ctx, resolver, name)
		if err != nil { // retry: one lost datagram is not a failure
			resolved, err = c.Client.Resolve(ctx, resolver, name)
		}
		r := Resolution{Resolver: resolver}
		resolverName := cmp.Or(resolver, "local")
		for _, a := range resolved {
			r.Addresses = append(r.Addresses, a.String())
		}
		if err != nil {
			r.Error = err.Error()
			signs = append(signs,
				webpage.NewSign(DNSFailure, webpage.Sure, "the name is not resolved",
					"域名无法解析", resolverName+": "+r.Error))
		} else if !c.pointsToWebsite(ctx, resolved, known) {
			r.Hijacked = true
			signs = append(signs, webpage.NewSign(DNSHijack, webpage.Sure, "the name leads elsewhere", "域名被解析到别处",
				resolverName+" → "+strings.Join(r.Addresses, " ")))
		}
		all = append(all, r)
	}
	return all, signs
}

// pointsToWebsite reports whether the resolved addresses belong to the website. If the owner has declared networks, all
// addresses must lie in them. Otherwise it fetches the page from the new addresses, and remembers them if they serve
// the website.
func (c Checker) pointsToWebsite(ctx context.Context, resolved []netip.Addr, known *KnownAddresses) bool {
	const maxLearned = 256
	if len(known.Declared) > 0 {
		for _, a := range resolved {
			if !slices.ContainsFunc(known.Declared, func(p netip.Prefix) bool { return p.Contains(a) }) {
				return false
			}
		}
		return true
	}
	// Make this copy of the client connect only to the addresses that are new.
	c.Client.Addresses = slices.DeleteFunc(slices.Clone(resolved), func(a netip.Addr) bool {
		return slices.Contains(known.Learned, a)
	})
	if len(c.Client.Addresses) == 0 {
		return true
	}
	response := c.Get(ctx)
	// A certificate does not count if the request was redirected to a third party's domain.
	validCert := response.Certificate != nil && response.Certificate.InvalidReason == "" &&
		!c.Lexicon.IsThirdParty(c.Client.Website, response.URL)
	page := c.Read(ctx, response).Outline
	// The first addresses ever seen, and any server with a valid certificate, are accepted without further checks.
	isFirstCheck := len(known.Learned) == 0
	if !isFirstCheck && !validCert {
		if response.Status == 0 {
			// The new addresses did not respond. That is tolerated if the resolver also returned a known address,
			// because the new ones may be in an address family or network that this node cannot reach.
			includesKnownAddress := len(c.Client.Addresses) < len(resolved)
			return includesKnownAddress
		}
		// The real website would present a valid certificate again.
		if known.HadValidCert {
			return false
		}
		// Reject a server that serves no page, or a page in which at least half of the text differs.
		if known.Page != nil {
			const maxChangedPercent = 50
			if page == nil || webpage.Compare(known.Page, page).Text >= maxChangedPercent {
				return false
			}
		}
	}
	// Remember the new addresses, and forget the oldest ones beyond the limit.
	known.Learned = append(known.Learned[max(0, len(known.Learned)-maxLearned):], c.Client.Addresses...)
	known.HadValidCert = known.HadValidCert || validCert
	return true
}
