package config

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"fengsui/capture/filter"
	"fengsui/capture/zone"
	"fengsui/internal/netrange"
)

const (
	siteDigitsMax = 24  // allows more tiers below the county than any real hierarchy has
	nameRunesMax  = 64  // fits a console column
	nodeBytesMax  = 32  // the name is used in certificates and file names
	ifaceBytesMax = 15  // IFNAMSIZ - 1
	hostBytesMax  = 253 // RFC 1035
)

// checkNotEmpty rejects a blank value. Like every check function in this file, it returns "" for a valid value, and
// otherwise a description of the problem. The description has no subject, because the error message puts the quoted
// value in front of it.
func checkNotEmpty(s string) string {
	if strings.TrimSpace(s) == "" {
		return "is empty; give a value or remove the key"
	}
	return ""
}

func checkSite(s string) string {
	for i, r := range s {
		if r < '0' || r > '9' {
			return "character " + strconv.Itoa(i+1) + " is not a digit; a site is its GB/T 2260 code, such as 440106"
		}
	}
	if len(s) < 6 || len(s)%2 != 0 || len(s) > siteDigitsMax {
		return "has " + strconv.Itoa(len(s)) +
			" digits; a site is its GB/T 2260 code of 6 digits, or 8, 10, … below the county, such as 440106"
	}
	if strings.HasPrefix(s, "00") {
		return "starts with 00; a site is its GB/T 2260 code, such as 440106"
	}
	return ""
}

func checkName(s string) string {
	if n := utf8.RuneCountInString(s); n > nameRunesMax {
		return "is " + strconv.Itoa(n) + " characters long; use at most " + strconv.Itoa(nameRunesMax)
	}
	for _, r := range s {
		if unicode.IsControl(r) || r == utf8.RuneError {
			return "holds a control or broken character; use printable text"
		}
	}
	return checkNotEmpty(s)
}

func checkNode(s string) string {
	valid := s != "" && len(s) <= nodeBytesMax
	for i, r := range s {
		alphanumeric := (r >= 'a' && r <= 'z') || (r >= '0' && r <= '9')
		innerDash := r == '-' && i > 0
		valid = valid && (alphanumeric || innerDash)
	}
	if !valid {
		return "is not a node name; use up to " + strconv.Itoa(nodeBytesMax) +
			" lower-case letters, digits and dashes, such as n1"
	}
	return ""
}

func checkInterface(s string) string {
	if s == "" || len(s) > ifaceBytesMax || strings.ContainsAny(s, "/ \t\n") {
		return "is not an interface name; `ip -brief link` lists those of this machine"
	}
	return ""
}

// checkFilter accepts a tcpdump expression.
func checkFilter(s string) string {
	if _, err := filter.Parse(s); err != nil {
		var e *filter.Error
		if errors.As(err, &e) {
			return fmt.Sprintf("is no filter: column %d: %s", e.Offset+1, e.Reason)
		}
		return "is no filter: " + err.Error()
	}
	return checkNotEmpty(s)
}

// checkZoneMember accepts a network, vlan:N or vni:N.
func checkZoneMember(s string) string {
	var z zone.Zone
	// AddMember parses s and adds it to the zone, or returns the reason why it cannot.
	if reason := z.AddMember(s); reason != "" {
		return "is no member of a zone: " + reason
	}
	return ""
}

// oneOf accepts exactly the listed words.
func oneOf(words ...string) func(string) string {
	return func(s string) string {
		if slices.Contains(words, s) {
			return ""
		}
		return "is not one of " + strings.Join(words, ", ")
	}
}

// checkListen accepts IP:port; port 0 lets the system choose, which tests and the demo use.
func checkListen(s string) string {
	if _, err := netip.ParseAddrPort(s); err != nil {
		return "is not an address to listen at; write IP:port, such as 0.0.0.0:7400 or [::]:7400"
	}
	return ""
}

// checkOptionalListen accepts IP:port, or an empty string, which disables the listener.
func checkOptionalListen(s string) string {
	if s == "" {
		return ""
	}
	host, port, err := net.SplitHostPort(s)
	const allowPortZero = true
	validHost := host == "" || host == "localhost" || net.ParseIP(host) != nil
	if err != nil || !isValidPort(port, allowPortZero) || !validHost {
		return "is not an address to listen at; write IP:port, such as 127.0.0.1:9440"
	}
	return ""
}

// checkStoreURL accepts the base URL of an event store.
func checkStoreURL(s string) string {
	if s == "" {
		return ""
	}
	u, err := url.Parse(s)
	isHTTP := err == nil && (u.Scheme == "http" || u.Scheme == "https")
	if !isHTTP || u.Host == "" || u.RawQuery != "" {
		return "is not the address of a store; write such as http://10.20.0.30:9428"
	}
	return ""
}

// checkNetwork accepts an address or a network.
func checkNetwork(s string) string {
	if netrange.Parse(s).IsValid() {
		return ""
	}
	return "is neither an address nor a network; write 10.101.3.11 or 10.101.0.0/16"
}

// checkReachable accepts host:port that another machine could send to.
func checkReachable(s string) string {
	host, port, err := net.SplitHostPort(s)
	const allowPortZero = false
	validHost := host != "" && len(host) <= hostBytesMax && !strings.ContainsAny(host, " /\t\n")
	if err != nil || !validHost || !isValidPort(port, allowPortZero) {
		return "is not an address to send to; write host:port, such as 10.20.0.11:7400"
	}
	if ip, err := netip.ParseAddr(host); err == nil && ip.IsUnspecified() {
		return "is every address of a machine, which nobody can send to; write the one address others reach"
	}
	return ""
}

// checkStorageNode is like checkReachable, but also rejects URL and list punctuation.
func checkStorageNode(s string) string {
	if strings.ContainsAny(s, ",=?#@") {
		// The empty address always fails, which yields the usual message.
		return checkReachable("")
	}
	return checkReachable(s)
}

func checkSiteAddress(s string) string {
	site, addr, _ := strings.Cut(s, "=")
	if checkSite(site) != "" {
		return "does not begin with a site's code; write SITE=host:port, such as 440300=10.20.0.11:7400"
	}
	return checkReachable(addr)
}

func isValidPort(s string, allowZero bool) bool {
	n, err := strconv.ParseUint(s, 10, 16)
	return err == nil && (n > 0 || allowZero)
}

func checkFingerprint(s string) string {
	if len(s) != 64 || strings.Trim(s, "0123456789abcdef") != "" {
		return "is no fingerprint; write the 64 characters that `fengsui bundle key` prints"
	}
	return ""
}

func checkAbsolute(s string) string {
	if !filepath.IsAbs(s) {
		return "is not an absolute path"
	}
	return ""
}
