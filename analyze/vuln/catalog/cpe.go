package catalog

import (
	"cmp"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
)

// product identifies a product as a CPE name does. part is "a" for an application, "o" for an operating system and "h"
// for hardware.
type product struct{ part, vendor, name string }

// cpe holds the parts of a CPE name that scanners can observe. An empty version or update means any.
type cpe struct {
	product
	version, update string
	plugin          bool // it runs inside other software
}

// parseCPE reads both cpe:/a:vendor:name:1.0 and cpe:2.3:a:vendor:name:1.0:*:….
func parseCPE(text string) (cpe, bool) {
	rest, ok := strings.CutPrefix(text, "cpe:2.3:")
	if !ok {
		rest, ok = strings.CutPrefix(text, "cpe:/")
	}
	// Percent-encode escaped colons, so that they do not split a field. The loop decodes them again.
	encoded := strings.ReplaceAll(strings.ToLower(rest), `\:`, "%3a")
	var fields [10]string
	copy(fields[:], strings.SplitN(encoded, ":", len(fields)))
	for i, field := range fields {
		if plain, err := url.PathUnescape(field); err == nil {
			field = plain
		}
		fields[i] = strings.ReplaceAll(field, `\`, "")
		if field == "*" {
			fields[i] = ""
		}
	}
	targetSoftware := fields[8] // target_sw: the software that hosts a plugin
	c := cpe{
		product: product{part: fields[0], vendor: fields[1], name: fields[2]},
		version: fields[3],
		update:  fields[4],
		plugin:  targetSoftware != "" && targetSoftware != "-",
	}
	return c, ok && c.name != ""
}

// release returns the version and update together, such as "7.4 p1". That compares equal to a banner's 7.4p1.
func (c cpe) release() string { return strings.TrimRight(c.version+" "+c.update, " -") }

// rule is a Range of affected versions, together with the parsed CPE of its product. id is the ID of the vulnerability.
type rule struct {
	cpe
	*Range
	id string
}

// opensshPortable matches OpenSSH's suffix, such as p1, which scanners put in the version and NVD in the update.
var opensshPortable = regexp.MustCompile(`^([\d.]+)(p\d+)$`)

// match reports whether the rule affects the observed version, and explains why. In a CPE, the version "-" means not
// applicable.
func (r rule) match(observed cpe) (reason string, ok bool) {
	if observed.version == "-" && r.version != "-" {
		return "", false
	}
	// version is the observed version without OpenSSH's suffix: 7.4 for 7.4p1.
	version := opensshPortable.ReplaceAllString(observed.version, "$1")
	var reasons []string
	// The rule names one exact version. If it names no update, every update of that version matches.
	if r.version != "" {
		matchesAnyUpdate := r.update == "" && compareVersions(version, r.version) == 0
		if !matchesAnyUpdate && compareVersions(observed.release(), r.release()) != 0 {
			return "", false
		}
		reasons = append(reasons, "listed as "+r.release())
	}
	// Each bound holds if compareVersions(version, limit) is between minOrder and maxOrder.
	bounds := []struct {
		sign, limit        string
		minOrder, maxOrder int
	}{
		{sign: "≥", limit: r.From, minOrder: 0, maxOrder: 1},
		{sign: ">", limit: r.After, minOrder: 1, maxOrder: 1},
		{sign: "≤", limit: r.UpTo, minOrder: -1, maxOrder: 0},
		{sign: "<", limit: r.Before, minOrder: -1, maxOrder: -1},
	}
	for _, b := range bounds {
		if b.limit == "" {
			continue
		}
		order := compareVersions(version, b.limit)
		// If the limit itself has OpenSSH's suffix, compare the observed version with its suffix too.
		if opensshPortable.MatchString(b.limit) {
			order = compareVersions(observed.release(), b.limit)
		}
		if order < b.minOrder || order > b.maxOrder {
			return "", false
		}
		reasons = append(reasons, b.sign+" "+b.limit)
	}
	reason = fmt.Sprintf("%s %s %s is %s", observed.vendor, observed.name, observed.release(),
		cmp.Or(strings.Join(reasons, " and "), "affected like all its versions"))
	if r.Conditional {
		reason += ", on certain platforms only"
	}
	return strings.TrimSpace(reason), true
}

var versionParts = regexp.MustCompile(`\d+|[a-z]+`)

// compareVersions orders 1.0rc1 < 1.0 = 1.0.0 < 1.0a < 1.0.1 < 1.0.10.
func compareVersions(a, b string) int {
	const maxParts = 32
	x := versionParts.FindAllString(strings.ToLower(a), maxParts)
	y := versionParts.FindAllString(strings.ToLower(b), maxParts)
	for i := range max(len(x), len(y)) {
		p, pRank := versionPart(x, i)
		q, qRank := versionPart(y, i)
		if order := cmp.Or(cmp.Compare(pRank, qRank), cmp.Compare(p, q)); order != 0 {
			return order
		}
	}
	return 0
}

var prereleases = []string{"dev", "alpha", "beta", "milestone", "pre", "rc"}

// versionPart returns part i of a version without leading zeros, and its rank. Parts are ordered by rank first, and as
// text if their ranks are equal. From lowest to highest, the ranks are: prerelease words, an absent or zero part, other
// letters, and numbers by their count of digits.
func versionPart(parts []string, i int) (part string, rank int) {
	if i < len(parts) {
		part = strings.TrimLeft(parts[i], "0")
	}
	switch prerelease := slices.Index(prereleases, part); {
	case prerelease >= 0:
		return part, prerelease - len(prereleases)
	case part == "":
		return part, 0
	case part[0] > '9': // letters
		return part, 1
	}
	return part, 1 + len(part)
}
