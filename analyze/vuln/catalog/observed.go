package catalog

import (
	"cmp"
	"strings"

	"fengsui/analyze/vuln"
	"fengsui/internal/lazyregexp"
)

// observed is an installed product, with the version that its maker gave it.
type observed struct {
	cpe
	// revision is the part of the version such as "-28". It is usually a distribution's revision, but some makers
	// count their own releases in this way.
	revision string
	packaged bool // it comes from a distribution, which may have backported fixes
}

var (
	// packageVersion skips an epoch or a leading "v", and captures the maker's version (1) and the suffix (2).
	packageVersion = lazyregexp.New(`^(?:\d+:|v)?(\d.*?)((?:-\d|\+| |-r\d|` +
		`[-.~](?:dfsg|ds\d|ubuntu|debian|redhat)|[-._~](?:el|fc|ky|oe|uel|an|al|amzn|deb|bpo)\d).*)?$`)
	revisionPattern = lazyregexp.New(`^(-\d+)+`)
	hasRevision     = lazyregexp.New(`\d-\d`)
	// editionWord matches a word that names a variant of a build, and says nothing about its age.
	editionWord = lazyregexp.New(
		`-(?:log|debug|fips|nt|mariadb|community|commercial|enterprise|advanced|standard|jre|android)\b`)
	// spacedQualifier matches a qualifier that follows a space, as in "8 Update 151". Other text after a space is a
	// remark.
	spacedQualifier = lazyregexp.New(` (update|patch|sp|alpha|beta|milestone|rc|m|p) ?(\d)`)
)

// mysqlRelatives are the servers that greet their clients with a version of MySQL. Each pattern captures their own.
var mysqlRelatives = []struct {
	banner  *lazyregexp.Regexp
	product product
}{
	{lazyregexp.New(`^5\.5\.5-(\d\d\.\d.*)`), product{"a", "mariadb", "mariadb"}},
	{lazyregexp.New(`^(.*-mariadb.*)`), product{"a", "mariadb", "mariadb"}},
	{lazyregexp.New(`-tidb-v?(.*)`), product{"a", "pingcap", "tidb"}},
	{lazyregexp.New(`-oceanbase(?:[-_]ce)?-?v?(.*)`), product{"a", "oceanbase", "oceanbase"}},
}

// observe identifies a product and its version. The version is empty if it is not known.
func observe(p vuln.Product) observed {
	o := observed{cpe: identify(cmp.Or(p.CPE, p.Name))}
	banner := strings.ToLower(strings.TrimSpace(p.Version))
	if o.name == "mysql" || o.name == "mariadb" {
		if relative, ownVersion, ok := findMySQLRelative(banner, o.version); ok {
			o.cpe = cpe{product: relative}
			banner = ownVersion
		}
	}
	bannerVersion, bannerSuffix := splitVersion(banner)
	cpeVersion, cpeSuffix := splitVersion(o.version)
	suffix := cpeSuffix
	if o.version == "" {
		suffix = bannerSuffix
	}
	o.version = cmp.Or(cpeVersion, o.version, bannerVersion)
	o.revision = revisionPattern.FindString(suffix)
	o.packaged = bannerSuffix != "" || cpeSuffix != ""
	return o
}

func findMySQLRelative(versions ...string) (relative product, ownVersion string, ok bool) {
	for _, text := range versions {
		for _, candidate := range mysqlRelatives {
			if m := candidate.banner.FindStringSubmatch(text); m != nil {
				return candidate.product, m[1], true
			}
		}
	}
	return product{}, "", false
}

// splitVersion separates the maker's version from what a distribution has added. Both are empty if text is no version.
func splitVersion(text string) (upstream, suffix string) {
	text = editionWord.ReplaceAllString(text, "")
	text = spacedQualifier.ReplaceAllString(text, "-$1$2")
	m := packageVersion.FindStringSubmatch(text)
	if m == nil {
		return "", ""
	}
	// Debian writes 2.0+really1.9 for a package that went back to an older release.
	if actual, ok := strings.CutPrefix(m[2], "+really"); ok {
		if m = packageVersion.FindStringSubmatch(actual); m == nil {
			return "", ""
		}
	}
	return m[1], m[2]
}

// versionLike returns the observed version, with its revision if the listed version has one too.
func (o observed) versionLike(listed string) version {
	withRevision := o.cpe
	if hasRevision.MatchString(listed) {
		withRevision.version += o.revision
	}
	return parseVersion(o.name, withRevision.release())
}

// placeholderVersion matches a version whose last number is hidden, such as Jetty's 9.4.z-SNAPSHOT.
var placeholderVersion = lazyregexp.New(`^(\d+(?:\.\d+)*)\.[xyz](?:$|[-._])`)

// listExtremes returns the lowest and highest versions that a placeholder may stand for, or nil for an exact version.
func (o observed) listExtremes() []observed {
	m := placeholderVersion.FindStringSubmatch(o.version)
	if m == nil {
		return nil
	}
	lowest, highest := o, o
	lowest.version = m[1] + ".0"
	highest.version = m[1] + ".999999"
	return []observed{lowest, highest}
}
