package hostmap

import (
	"cmp"
	"net"
	"net/netip"
	"strings"
	"unicode"
	"unicode/utf8"
)

const (
	maxHostNameBytes = 63  // the limit of one label in DNS
	maxDomainBytes   = 189 // so that a full name stays within the 253 bytes of DNS
	maxAccountBytes  = 256
)

// HostName returns the short name of a host: the first label, in lower case. PC1, PC1$ and pc1.corp.example all give
// "pc1". It returns "" for text that names no host, such as an address or "localhost".
func HostName(text string) string {
	text = strings.TrimPrefix(strings.TrimSpace(text), `\\`)
	if _, ok := parseAddress(text); ok {
		return ""
	}
	name, _, _ := strings.Cut(text, ".")
	name = strings.ToLower(strings.TrimSuffix(name, "$"))
	if isPlaceholderName(name) || len(name) > maxHostNameBytes || strings.ContainsFunc(name, isForbiddenInHostName) {
		return ""
	}
	return strings.Clone(name)
}

// isPlaceholderName reports whether systems use a name when they have none. Linux calls itself "bogon" when a
// provider's reverse DNS answers so for a private address.
func isPlaceholderName(name string) bool {
	switch name {
	case "localhost", "localhost4", "localhost6", "ip6-localhost", "bogon", "unknown":
		return true
	}
	return strings.Trim(name, "-_") == ""
}

// FullName is like [HostName], but keeps the domain. It leaves out a domain that says nothing about where the host
// belongs, such as "localdomain".
func FullName(text string) string {
	name := HostName(text)
	_, domain, _ := strings.Cut(strings.TrimSpace(text), ".")
	domain = strings.ToLower(strings.TrimRight(domain, ".$"))
	switch domain {
	case "", "localdomain", "local", "lan", "home", "home.arpa", "workgroup", "domain", "novalocal", "openstacklocal":
		return name
	}
	isForbidden := func(r rune) bool { return r != '.' && isForbiddenInHostName(r) }
	if name == "" || len(domain) > maxDomainBytes || strings.ContainsFunc(domain, isForbidden) {
		return name
	}
	return name + "." + domain
}

// MayBeSameName reports whether two results of [FullName] are equal, or differ only in that one has no domain.
func MayBeSameName(a, b string) bool {
	shortA, domainA := splitName(a)
	shortB, domainB := splitName(b)
	return shortA != "" && shortA == shortB && mayBeSameDomain(domainA, domainB)
}

func mayBeSameDomain(a, b string) bool { return a == b || a == "" || b == "" }

func splitName(full string) (short, domain string) {
	short, domain, _ = strings.Cut(full, ".")
	return short, domain
}

func joinName(short, domain string) string {
	if short == "" || domain == "" {
		return short
	}
	return short + "." + domain
}

func isForbiddenInHostName(r rune) bool {
	return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '-' && r != '_'
}

// HardwareAddress returns a hardware address in the form 00:11:22:aa:bb:cc. It returns "" if text is not one, or if it
// is all zeros, which many machines may send.
func HardwareAddress(text string) string {
	mac, err := net.ParseMAC(text)
	if err != nil || strings.Trim(mac.String(), "0:") == "" {
		return ""
	}
	return mac.String()
}

// Account returns the form in which accounts are compared: domain\name or host\name, in lower case. CORP\Li,
// li@corp.example and corp.example\li all give `corp\li`. domain is used if name includes none.
//
// A built-in account, or one without a domain, belongs to host, which is a name or an address. Account returns "" if
// such an account has no host, or if name is not the name of an account.
func Account(name, domain, host string) string {
	name = strings.ToLower(strings.TrimSpace(name))
	if before, after, ok := strings.Cut(name, `\`); ok {
		domain, name = before, after
	} else if at := strings.LastIndexByte(name, '@'); at > 0 {
		name, domain = name[:at], name[at+1:]
	}
	name = strings.TrimSpace(name)
	if name == "" || name == "-" || len(name) > maxAccountBytes || !isPrintable(name) {
		return ""
	}
	owner := HostName(domain)
	if owner == "" || isLocalDomain(owner) || isBuiltinAccount(name) {
		owner = cmp.Or(HostName(host), canonicalAddress(host))
	}
	if owner == "" {
		return ""
	}
	return owner + `\` + name
}

func isPrintable(text string) bool {
	return utf8.ValidString(text) && !strings.ContainsFunc(text, func(r rune) bool { return !unicode.IsPrint(r) })
}

// canonicalAddress returns "" if text is not an address.
func canonicalAddress(text string) string {
	address, err := netip.ParseAddr(text)
	if err != nil {
		return ""
	}
	return address.Unmap().WithZone("").String()
}

// isLocalDomain reports whether every Windows host has a domain of this name. NT AUTHORITY, NT SERVICE, IIS APPPOOL and
// the like need no entry, because HostName refuses their spaces.
func isLocalDomain(domain string) bool { return domain == "builtin" || domain == "workgroup" }

func isBuiltinAccount(name string) bool {
	switch name {
	case "system", "localsystem", "local service", "network service", "anonymous logon", "root":
		return true
	}
	return false
}

// HasPassword reports whether a person can change the password of an account, which is in the form of [Account].
// Windows' built-in services have none, and a computer changes its own.
func HasPassword(account string) bool {
	owner, name, hasOwner := strings.Cut(account, `\`)
	if !hasOwner {
		name = owner
	}
	isService := isBuiltinAccount(name) && name != "root" || owner == "iis apppool" || owner == "nt service"
	return !isService && !strings.HasSuffix(name, "$")
}

// parseAddress is like netip.ParseAddr, but does not build an error for the usual name of a host.
func parseAddress(text string) (netip.Addr, bool) {
	if text == "" || text[0] > '9' && !strings.Contains(text, ":") {
		return netip.Addr{}, false
	}
	address, err := netip.ParseAddr(text)
	return address, err == nil
}
