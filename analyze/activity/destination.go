package activity

import (
	"net/netip"
	"slices"
	"strings"

	"fengsui/analyze/cmdline"
	"fengsui/internal/lazyregexp"
)

var (
	// hostPattern captures the scheme and the host of a URL, which may lack all but the host.
	hostPattern = lazyregexp.New(`^(?:--url=)?(\w+://|/dev/(?:tcp|udp)/)?(?:[^/?#@=]+@)?(\w[\w.-]*|\[[\w:.]+\])(?::\d+)?(?:[/?#]|$)`)
	// valueOption matches the options of curl and wget whose value may look like a host.
	valueOption = lazyregexp.New(`^(-[a-zA-Z]*[oTdFPAHKbeux]|-q?O|--(output|upload|data|form|user|post|ca|cert|key|referer|proxy)[\w-]*)$`)
)

// appendDestinations appends the class of each host that a call names: "inside", or "outside" with "address" or "name".
func appendDestinations(list []string, c *cmdline.Call) []string {
	isClient := slices.Contains([]string{"curl", "wget", "nc", "telnet"}, c.Program)
	words := slices.Concat(c.Arguments, c.Writes)
	for i, word := range words {
		parts := hostPattern.FindStringSubmatch(word)
		if parts == nil {
			continue
		}
		host := strings.ToLower(strings.Trim(parts[2], "[]"))
		isOperand := i < len(c.Arguments) && (i == 0 || !valueOption.MatchString(words[i-1]))
		_, err := netip.ParseAddr(host)
		if parts[1] != "" || err == nil || isClient && isOperand && (strings.Contains(host, ".") || host == "localhost") {
			list = append(list, classifyHost(host)...)
		}
	}
	return list
}

func classifyHost(host string) []string {
	if IsInsideHost(host) {
		return []string{"inside"}
	}
	if _, isNumber := cmdline.ParseNumber(host[strings.LastIndexByte(host, '.')+1:]); isNumber || strings.Contains(host, ":") {
		return []string{"outside", "address"}
	}
	return []string{"outside", "name"}
}

// IsInsideHost reports whether a name or an address, in lower case, can belong only to the site or to the government.
func IsInsideHost(host string) bool {
	if address, err := netip.ParseAddr(host); err == nil {
		return address.IsPrivate() || !address.IsGlobalUnicast()
	}
	if _, isNumber := cmdline.ParseNumber(host); isNumber { // an address may be written as one number
		return false
	}
	isBelow := func(domain string) bool { return strings.HasSuffix("."+host, domain) }
	return !strings.Contains(host, ".") || slices.ContainsFunc([]string{".local", ".lan", ".internal", ".corp", ".gov.cn"}, isBelow)
}
