package scan

import (
	"cmp"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"unicode"

	"fengsui/analyze/document/usertext"
	"fengsui/analyze/vuln"
	"fengsui/internal/lazyregexp"
)

// hostsPerCellMax bounds the hosts that one list or range, as written in one cell of a report, may name.
const hostsPerCellMax = 1024

// target is a host, with its port if the text gave one.
type target struct {
	vuln.Host
	port uint16
}

var (
	schemePorts  = map[string]uint16{"http": 80, "https": 443}
	placeholders = []string{"", "-", "--", "—", "——", "/", "n/a", "null", "none", "unknown", "无", "暂无", "未知"}

	// brokenAddress matches a malformed IPv4 address or a range, which must not be taken for a host name.
	brokenAddress = lazyregexp.New(`^(\d+\.){3}[^.]*$|^[\d.]+[-~][\d.]+$`)
	// addressInText matches three dotted numbers, which suggest an IPv4 address.
	addressInText = lazyregexp.New(`\d+\.\d+\.\d+`)
	// addressRange matches 192.0.2.1-192.0.2.9 and its short form 192.0.2.1-9.
	addressRange    = lazyregexp.New(`^((?:\d+\.){3})(\d+)[-~]((?:\d+\.){3})?(\d+)$`)
	rangeSeparator  = lazyregexp.New(`(\d) *(?:[-~–—至到]|——) *(\d)`)
	bracketedRemark = lazyregexp.New(`[(【][^()【】]*[)】]|\[[^\[\]:]*\]`)
	listSeparator   = lazyregexp.New(`[,;、|\n]|和|以?及`)
	// slashedList matches IPv4 addresses that are separated by slashes.
	slashedList = lazyregexp.New(`^((\d+\.){3}\d+ ?/ ?)+(\d+\.){3}\d+$`)
	// secondURL matches a URL that follows a separator, and so is not the first in its text.
	secondURL = lazyregexp.New(`[\s,;、，；]https?://`)
	// networkPattern matches an address with a prefix length or a netmask.
	networkPattern = lazyregexp.New(`^((\d+\.){3}\d+|[\da-fA-F]*:[\da-fA-F]*:[\da-fA-F:]*)/[\d.]+$`)
)

// isPlaceholder reports whether s stands for a missing value. Every placeholder is shorter than 8 bytes.
func isPlaceholder(s string) bool {
	return len(s) < 8 && slices.Contains(placeholders, strings.ToLower(s))
}

// isHostName reports whether s can be the name of an asset or a website. Chinese characters are accepted only in a
// dotted domain name. Chinese text without a dot is a description, not a name.
func isHostName(s string) bool {
	lastLabel := s[strings.LastIndexByte(s, '.')+1:]
	const maxNameBytes = 253
	if len(s) > maxNameBytes || !strings.ContainsFunc(lastLabel, unicode.IsLetter) {
		return false
	}
	hasEmptyLabel := s[0] == '.' || strings.Contains(s, "..")
	if hasEmptyLabel || brokenAddress.MatchString(s) {
		return false
	}
	for _, c := range s {
		isLetterOrDigit := (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9')
		if isLetterOrDigit || c == '-' || c == '_' || c == '.' {
			continue
		}
		// Any other character must be Chinese, in a dotted name that contains no address.
		isDotted := lastLabel != s
		if !isHan(c) || !isDotted || addressInText.MatchString(s) {
			return false
		}
	}
	// Reject a last label that mixes ASCII and Chinese, as in a.gov.cn门户.
	return !strings.ContainsFunc(lastLabel, isASCII) || !strings.ContainsFunc(lastLabel, isHan)
}

// isDescription reports whether name is a description in words: it has no ASCII characters, and names no host.
func isDescription(name string) bool {
	if name == "" || strings.ContainsFunc(name, isASCII) {
		return false
	}
	return !isHostName(name) && parseTargets(name) == nil
}

// isQualified reports whether t is an address or a dotted name. A bare word may just be a remark.
func (t target) isQualified() bool { return t.Address != "" || strings.Contains(t.Name, ".") }

func isASCII(c rune) bool { return c <= unicode.MaxASCII }
func isHan(c rune) bool   { return unicode.Is(unicode.Han, c) }

// parseTarget reads one address, name, host:port or URL.
func parseTarget(text string) (t target, ok bool) {
	host := text
	if _, err := netip.ParseAddr(text); err != nil {
		// A network is not a target, unless it holds a single address.
		prefix, err := netip.ParsePrefix(text)
		isSingleAddress := err == nil && prefix.IsSingleIP()
		if networkPattern.MatchString(text) && !isSingleAddress {
			return t, false
		}
		scheme, rest, ok := strings.Cut(text, "://")
		if !ok {
			scheme, rest = "", text
		}
		// drop the path, which is often an attack payload and not valid in a URL
		if end := strings.IndexAny(rest, "/?#"); end >= 0 {
			rest = rest[:end]
		}
		host = rest[strings.LastIndexByte(rest, '@')+1:] // without user and password
		if _, err := netip.ParseAddr(host); err != nil {
			u := url.URL{Host: host}
			t.port, _ = parsePort(u.Port())
			host = u.Hostname()
		}
		t.port = cmp.Or(t.port, schemePorts[strings.ToLower(scheme)])
	}
	host = strings.ToLower(strings.TrimSuffix(host, "."))
	if a, err := netip.ParseAddr(host); err == nil {
		t.Address = a.Unmap().WithZone("").String()
		return t, true
	}
	t.Name = host
	return t, isHostName(host)
}

// fillFromTarget parses text as a single target, and uses it to fill in the address, name and port that f lacks. It
// reports whether f's host now has the target's address or name.
func fillFromTarget(f *vuln.Finding, text string) bool {
	t, ok := parseTarget(text)
	if !ok {
		return false
	}
	f.Port = cmp.Or(f.Port, t.port)
	f.Host.Address = cmp.Or(f.Host.Address, t.Address)
	f.Host.Name = cmp.Or(f.Host.Name, t.Name)
	sameAddress := t.Address != "" && t.Address == f.Host.Address
	sameName := t.Name != "" && t.Name == f.Host.Name
	return sameAddress || sameName
}

// fillFromText is like fillFromTarget, but for a field that a person may have typed. If the text is not one plain
// target, it is kept in Host.Name, which reader.targets parses later. fillFromText reports whether the text was stored
// in f's host in either way.
func fillFromText(f *vuln.Finding, text string) bool {
	if isPlaceholder(text) {
		return false
	}
	listsSeveral := secondURL.MatchString(text)
	if !strings.Contains(text, "://") {
		listsSeveral = strings.ContainsAny(text, " \n,;、，；") || slashedList.MatchString(text)
	}
	if _, ok := parseTarget(text); ok && !listsSeveral {
		if isDescription(f.Host.Name) {
			f.Host.Name = "" // a real name replaces a description such as 门户网站
		}
		return fillFromTarget(f, text)
	}
	// Do not overwrite an existing name, and do not take a bare URL path for a host.
	if f.Host.Name != "" || text[0] == '/' {
		return false
	}
	f.Host.Name = strings.ToLower(text)
	return true
}

// parseTargets parses a list of hosts with remarks, ranges and full-width characters. It returns nil unless the whole
// text is unambiguous.
func parseTargets(text string) (all []target) {
	// Fold converts full-width characters and dashes to ASCII, and removes invisible marks and outer spaces.
	text = usertext.Fold(strings.NewReplacer("\n", ",", "。", ".").Replace(text))
	// Slashes separate addresses, unless the text looks like an address with a netmask.
	if slashedList.MatchString(text) && !strings.Contains(text, "255.255.") && !strings.HasSuffix(text, "255.0.0.0") {
		text = strings.ReplaceAll(text, "/", ",")
	}
	// Separators inside brackets must not split the list.
	text = bracketedRemark.ReplaceAllStringFunc(text, func(s string) string {
		return listSeparator.ReplaceAllString(s, " ")
	})
	bareNames := 0
	for _, item := range listSeparator.Split(text, -1) {
		item = strings.TrimSpace(item)
		if item == "" {
			continue
		}
		targets := parseItem(item)
		all = append(all, targets...)
		if targets == nil || len(all) > hostsPerCellMax {
			return nil
		}
		if !targets[0].isQualified() {
			bareNames++
		}
	}
	if bareNames > 0 && bareNames < len(all) { // a bare word among addresses is ambiguous: it may be a host or a remark
		return nil
	}
	return all
}

// parseItem parses one member of a list, or returns nil if it is ambiguous. The text in brackets is either a remark or
// a host. If it is a host, the text outside the brackets is a description of that host, or its name or address.
func parseItem(item string) []target {
	var bracketed []target
	for _, s := range bracketedRemark.FindAllString(item, -1) {
		s = strings.Trim(s, "()[]【】 ")
		if t, ok := parseTarget(s); ok && t.isQualified() {
			bracketed = append(bracketed, t)
		} else if addressInText.MatchString(s) {
			return nil
		}
	}
	unbracketed, ok := parseWords(strings.Fields(bracketedRemark.ReplaceAllString(item, " ")))
	switch {
	case !ok || len(bracketed) > 1:
		return nil
	case bracketed == nil:
		return unbracketed
	case unbracketed == nil:
		return bracketed
	// The bracketed and outer parts combine only if one is an address and the other a name.
	case len(unbracketed) > 1 || (unbracketed[0].Address == "") == (bracketed[0].Address == ""):
		return nil
	}
	a, b := unbracketed[0], bracketed[0]
	host := vuln.Host{Address: cmp.Or(a.Address, b.Address), Name: cmp.Or(a.Name, b.Name)}
	return []target{{Host: host, port: cmp.Or(a.port, b.port)}}
}

// parseWords parses hosts separated by spaces. Chinese words between them are skipped as remarks. The exceptions are
// words that imply further hosts, such as 等 (and so on) or 至 (to), which make the list ambiguous.
func parseWords(words []string) (all []target, ok bool) {
	// A range may be written with spaces or other dashes. Rejoin it into one word.
	if joined := rangeSeparator.ReplaceAllString(strings.Join(words, " "), "$1-$2"); addressRange.MatchString(joined) {
		words = []string{joined}
	}
	for _, word := range words {
		if m := addressRange.FindStringSubmatch(word); m != nil {
			// The end of a range may omit its first three octets, as in 192.0.2.1-9.
			fromPrefix, fromOctet := m[1], m[2]
			toPrefix, toOctet := cmp.Or(m[3], fromPrefix), m[4]
			from, errFrom := netip.ParseAddr(fromPrefix + fromOctet)
			to, errTo := netip.ParseAddr(toPrefix + toOctet)
			if errFrom != nil || errTo != nil || !from.Less(to) {
				return nil, false
			}
			for a := from; a.IsValid() && !to.Less(a) && len(all) <= hostsPerCellMax; a = a.Next() {
				all = append(all, target{Host: vuln.Host{Address: a.String()}})
			}
		} else if t, ok := parseTarget(word); ok && (len(words) == 1 || t.isQualified()) {
			all = append(all, t)
		} else if strings.ContainsFunc(word, isASCII) || strings.ContainsAny(word, "等至到…—–") {
			return nil, false
		}
	}
	return all, true
}

// ParseHosts parses handwritten hosts: lists, address ranges, remarks in brackets and full-width characters. It returns
// nil unless it understands the whole text.
func ParseHosts(text string) (hosts []vuln.Host) {
	for _, t := range parseTargets(text) {
		hosts = append(hosts, t.Host)
	}
	return hosts
}

// targets returns the hosts that h stands for, by parsing a Name that may be a typed list. It returns nil if h cannot
// match any asset.
func (r *reader) targets(h vuln.Host) []target {
	// The name needs no parsing if it is empty or valid, or if it is from a Trivy report, whose hosts are images with
	// names of any form. r.Table is set if the input is a plain table, for which the user supplies the tool's name.
	fromTrivy := r.Tool == ToolTrivy && r.Table == nil
	if h.Name == "" || fromTrivy || isHostName(h.Name) {
		if h.String() == "" {
			return nil
		}
		return []target{{Host: h}}
	}
	all := parseTargets(h.Name)
	if h.Address == "" {
		// There is no address, so the hosts in the name field are the result.
		if len(all) == 1 {
			all[0].MAC = h.MAC
			all[0].OS = h.OS
		}
		return all
	}
	if all == nil && addressInText.MatchString(h.Name) {
		// The name field holds addresses that cannot be parsed.
		return nil
	}
	nameListsAddresses := slices.ContainsFunc(all, func(t target) bool { return t.Address != "" })
	if !nameListsAddresses {
		// h.Address identifies the host. The name is only for display.
		if all != nil {
			h.Name = all[0].Name
		}
		return []target{{Host: h}}
	}
	nameListsOwnAddress := slices.ContainsFunc(all, func(t target) bool { return t.Address == h.Address })
	if !nameListsOwnAddress {
		all = append(all, target{Host: vuln.Host{Address: h.Address}})
	}
	return all
}
