package threat

import (
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"golang.org/x/net/idna"

	"fengsui/analyze/document"
	"fengsui/internal/lazyregexp"
)

// Observable is one value to look for, in its normal form.
type Observable struct {
	Kind  string `json:"type"`
	Value string `json:"value"`
}

// These are the kinds of observable that identify a network location. The other kinds, such as hashes, have no
// constants, and are named only in the table kinds.
const (
	IP         = "ip"
	Network    = "cidr"
	Domain     = "domain"
	URL        = "url"
	IPPort     = "ip:port"
	DomainPort = "domain:port"
)

// kind describes one kind of observable. aliases holds the names that feeds use for it, separated by "|". normalize
// returns the normal form of a value, and reports whether the value is of this kind.
type kind struct {
	name      string
	aliases   string
	path      string // the property path in a STIX pattern
	normalize func(string) (string, bool)
}

// kinds lists all kinds of observable. To infer the kind of a value, ParseObservable tries them in this order.
var kinds = []kind{
	// The columns are name, aliases, path and normalize. Kinds may share an alias, and the form of the value then
	// decides between them. For example, feeds also list networks under "ip". A host with a port has no single STIX
	// path.
	{IP, addressAliases, "ipv4-addr:value", normalIP},
	{Network, addressAliases + "|ip|network|subnet|网段|IP段|地址段|IP地址段", "ipv4-addr:value", normalNetwork},
	{IPPort, "ip-dst port|ip-src port|IP端口", "", normalHostPort(normalIP)},
	{DomainPort, "hostname port|域名端口|域名port", "", normalHostPort(NormalDomain)},
	{"md5", hashAliases + "|FileHash-MD5|md5_hash", "file:hashes.MD5", normalHex(32)},
	{"sha1", hashAliases + "|FileHash-SHA1|sha1_hash", "file:hashes.'SHA-1'", normalHex(40)},
	{"sha256", hashAliases + "|FileHash-SHA256|sha256_hash", "file:hashes.'SHA-256'", normalHex(64)},
	{"sha512", hashAliases, "file:hashes.'SHA-512'", normalHex(128)},
	{Domain, "domain-name|hostname|fqdn|域名", "domain-name:value", NormalDomain},
	{
		"email", "email-addr|email-src|email-dst|email-reply-to|邮箱|邮箱地址|邮件地址|电子邮箱",
		"email-addr:value", normalMatching(`^[^\s@/:]+@[^\s@/:,;()，；、（）【】]+$`),
	},
	{URL, "uri|ip:uri|ip:port/uri|domain:port/uri|域名:port/uri|网址|URL地址", "url:value", normalURL},
	{"ja4", "ja4-fingerprint", "network-traffic:x_ja4", normalMatching(`^[a-z0-9]{10}_[0-9a-f]{12}_[0-9a-f]{12}$`)},
	{"ja3", "ja3-fingerprint-md5|ja3_md5", "network-traffic:x_ja3", normalHex(32)},
	{"hassh", "hassh-md5|hasshserver-md5", "network-traffic:x_hassh", normalHex(32)},
	{"sm3", "sm3_hash", "file:hashes.SM3", normalHex(64)},
}

const (
	addressAliases = "ipv4|ipv6|ipv4-addr|ipv6-addr|ip-dst|ip-src|dst_ip|src_ip|ip address|IP地址|IPv4地址|IPv6地址"
	hashAliases    = "hash|file hash|哈希|文件哈希|哈希值|hash值"
	valueBytesMax  = 4096
)

func (k kind) hasName(name string) bool {
	return document.NameMatches(name, k.name) || document.NameMatches(name, k.aliases)
}

// IsKind reports whether name is the name of a kind, or one of the aliases that feeds use.
func IsKind(name string) bool {
	return slices.ContainsFunc(kinds, func(k kind) bool { return k.hasName(name) })
}

// ParseObservable parses a value of the kind with the given name or alias. If name is empty, the kind is inferred from
// the value.
func ParseObservable(name, value string) (Observable, bool) {
	// Repair may shorten the value, so this first limit is more generous than the final one.
	if len(value) > 2*valueBytesMax {
		return Observable{}, false
	}
	// Repair restores a value that was altered for publication, for example defanged so that it cannot be clicked.
	value = Repair(value)
	if len(value) > valueBytesMax {
		return Observable{}, false
	}
	for _, k := range kinds {
		if name != "" && !k.hasName(name) {
			continue
		}
		// When the kind is inferred, a value counts as a URL only if it contains a slash.
		if name == "" && k.name == URL && !strings.Contains(value, "/") {
			continue
		}
		if normal, ok := k.normalize(value); ok {
			return Observable{Kind: k.name, Value: normal}, true
		}
	}
	return Observable{}, false
}

// Host returns the address, network or domain in the value, or "" for a kind that has none.
func (o Observable) Host() string {
	switch o.Kind {
	// These values consist of the host alone.
	case IP, Network, Domain:
		return o.Value
	case IPPort, DomainPort:
		host, _, _ := net.SplitHostPort(o.Value)
		return host
	case URL:
		if u, err := url.Parse(o.Value); err == nil {
			return u.Hostname()
		}
	}
	return ""
}

func normalIP(s string) (string, bool) {
	if p, err := netip.ParsePrefix(s); err == nil && p.IsSingleIP() {
		s = p.Addr().String()
	}
	a, err := netip.ParseAddr(s)
	return a.Unmap().String(), err == nil && a.Zone() == ""
}

func normalNetwork(s string) (string, bool) {
	p, err := netip.ParsePrefix(s)
	const mappedPrefixBits = 96 // bits that precede the IPv4 address in ::ffff:a.b.c.d
	if p.Addr().Is4In6() && p.Bits() >= mappedPrefixBits {
		p = netip.PrefixFrom(p.Addr().Unmap(), p.Bits()-mappedPrefixBits)
	}
	return p.Masked().String(), err == nil
}

var domainName = lazyregexp.New(`^([a-z0-9_-]+\.)+[a-z][a-z0-9-]+$`)

// NormalDomain returns a name of two or more labels as it is on the wire: in lower case and punycode.
func NormalDomain(s string) (string, bool) {
	s = strings.ToLower(strings.Trim(strings.TrimPrefix(s, "*."), "."))
	if len(s) <= valueBytesMax && strings.ContainsFunc(s, func(r rune) bool { return r > unicode.MaxASCII }) {
		// IDNA would encode punctuation, producing a name that no client ever looks up.
		if strings.ContainsFunc(s, isPunctuation) {
			return s, false
		}
		if ascii, err := idna.Lookup.ToASCII(s); err == nil {
			s = ascii
		}
	}
	const dnsNameBytesMax = 253
	return s, len(s) <= dnsNameBytesMax && domainName.MatchString(s)
}

// normalHostPort returns a normalize function that accepts "host:port" and "host|port".
func normalHostPort(normalHost func(string) (string, bool)) func(string) (string, bool) {
	return func(s string) (string, bool) {
		host, port, ok := strings.Cut(s, "|")
		if !ok {
			host, port, _ = net.SplitHostPort(s) // both are empty on failure
		}
		number, err := strconv.ParseUint(port, 10, 16)
		if err != nil {
			return "", false
		}
		host, ok = normalHost(host)
		return net.JoinHostPort(host, strconv.FormatUint(number, 10)), ok
	}
}

var (
	schemePattern  = lazyregexp.New(`^[A-Za-z][\w+.-]*://`)
	networkPattern = lazyregexp.New(`^[\d.]+/(\d{1,3}|(\d{1,3}\.){3}\d{1,3})$`)
)

// normalURL returns the normal form of a URL. It also accepts the forms without a scheme: IP:URI, IP:Port/URI and
// domain:Port/URI.
func normalURL(s string) (string, bool) {
	// Add a missing scheme, unless s looks like a network such as 10.0.0.0/8. A network thus gets no host name, and is
	// rejected below.
	if !schemePattern.MatchString(s) && !networkPattern.MatchString(s) {
		// Reject a URL that has extra text before its scheme.
		if at := strings.Index(s, "://"); at >= 0 && !strings.Contains(s[:at], "/") {
			return "", false
		}
		s = "http://" + s
	}
	u, err := url.Parse(s)
	if err != nil || strings.ContainsAny(s, "，；、") { // a second value or a remark follows
		return "", false
	}
	host, ok := normalIP(u.Hostname())
	if !ok {
		host, ok = NormalDomain(u.Hostname())
	}
	// Feeds write "hxxp" to keep a link from being clicked.
	u.Scheme = strings.Replace(u.Scheme, "hxxp", "http", 1)
	// JoinHostPort puts brackets around an IPv6 address, but leaves a trailing colon if there is no port.
	u.Host = strings.TrimSuffix(net.JoinHostPort(host, u.Port()), ":")
	u.RawQuery = strings.ReplaceAll(u.RawQuery, " ", "%20")
	return u.String(), ok
}

func normalHex(digits int) func(string) (string, bool) {
	return func(s string) (string, bool) {
		s = strings.ToLower(s)
		return s, len(s) == digits && strings.Trim(s, "0123456789abcdef") == ""
	}
}

func normalMatching(expression string) func(string) (string, bool) {
	form := lazyregexp.New(expression)
	return func(s string) (string, bool) {
		s = strings.ToLower(s)
		return s, form.MatchString(s)
	}
}
