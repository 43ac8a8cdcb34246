package catalog

import (
	"cmp"
	"slices"
	"strings"

	"fengsui/internal/lazyregexp"
)

// version is a version number in a form that can be compared, whichever way its maker spells it. 9.0.0.M1 and NVD's
// 9.0.0:milestone1 are the same version.
type version struct {
	numbers    []versionPart // the leading numbers, as in 9.0.0
	qualifiers []versionPart // whatever follows them, as in milestone 1
}

// versionPart is a number or a word. Parts are ordered by rank, and as text if their ranks are equal. From lowest to
// highest, the ranks are: prerelease words, an absent or zero part, other words, and numbers by their count of digits.
type versionPart struct {
	rank int
	text string
}

const (
	maxVersionParts = 32
	wordRank        = 1
	// patchWord is the common spelling of p1, u1, _1, patch1 and update1.
	patchWord = "patch"
)

var (
	// prereleaseWords come before a release, in this order.
	prereleaseWords = []string{"dev", "alpha", "beta", "milestone", "pre", "rc"}
	// updateWords follow a release without changing its number. NVD keeps them in the update field of a CPE.
	updateWords = []string{patchWord, "sp", "sr", "cu"}
	// releaseWords only say that a version is no prerelease, as in Spring's 5.2.3.RELEASE.
	releaseWords = []string{"release", "final", "ga", "stable", "lts", "build"}
	wordSynonyms = map[string]string{
		"snapshot": "dev", "preview": "pre", "ea": "pre", "cr": "rc", "update": patchWord, "pl": patchWord,
	}
	// abbreviations apply only before a number. Alone, these letters count releases, as in OpenSSL's 1.0.2m.
	abbreviations = map[string]string{
		"a": "alpha", "b": "beta", "m": "milestone", "p": patchWord, "u": patchWord, "v": patchWord,
	}

	leadingNumbers = lazyregexp.New(`^v?(\d+(?:\.\d+)*)`)
	numberOrWord   = lazyregexp.New(`\d+|[a-z]+`)
	abbreviation   = lazyregexp.New(`^[-._~ ]?([a-z])\d`)
	// oldJavaVersion matches the spellings of Java 8 and earlier: 1.8.0_151, 1.8.0.151.b12, 8u151 and 8.0.151.
	oldJavaVersion = lazyregexp.New(`^(?:1\.)?([5-8])(?:\.0)?(?:(?:[._u]|[- ]update_?)(\d+)(?:[-._]b\d+)?)?$`)
	javaProducts   = []string{"jdk", "jre", "openjdk", "java_se"}
)

// parseVersion parses a version of the named product.
func parseVersion(productName, text string) version {
	text = strings.ToLower(text)
	if slices.Contains(javaProducts, productName) {
		text = oldJavaVersion.ReplaceAllString(text, "$1 $2")
	}
	var v version
	if m := leadingNumbers.FindStringSubmatch(text); m != nil {
		for _, number := range numberOrWord.FindAllString(m[1], maxVersionParts) {
			v.numbers = append(v.numbers, newVersionPart(number))
		}
		text = text[len(m[0]):]
	}
	words := numberOrWord.FindAllString(text, maxVersionParts)
	if m := abbreviation.FindStringSubmatch(text); m != nil {
		words[0] = cmp.Or(abbreviations[m[1]], m[1])
	}
	if len(v.numbers) > 0 && len(words) > 0 && words[0][0] <= '9' {
		words = slices.Insert(words, 0, patchWord)
	}
	for _, word := range words {
		if !slices.Contains(releaseWords, word) {
			v.qualifiers = append(v.qualifiers, newVersionPart(cmp.Or(wordSynonyms[word], word)))
		}
	}
	return v
}

func newVersionPart(text string) versionPart {
	text = strings.TrimLeft(text, "0")
	prerelease := slices.Index(prereleaseWords, text)
	switch {
	case prerelease >= 0:
		return versionPart{rank: prerelease - len(prereleaseWords), text: text}
	case text == "":
		return versionPart{}
	case text[0] > '9':
		return versionPart{rank: wordRank, text: text}
	}
	return versionPart{rank: wordRank + len(text), text: text}
}

// compare orders 1.0rc1 < 1.0 = 1.0.0 < 1.0a < 1.0.1 < 1.0.10.
func (v version) compare(other version) int {
	return cmp.Or(compareParts(v.numbers, other.numbers), compareParts(v.qualifiers, other.qualifiers))
}

func compareParts(a, b []versionPart) int {
	for i := range max(len(a), len(b)) {
		var x, y versionPart
		if i < len(a) {
			x = a[i]
		}
		if i < len(b) {
			y = b[i]
		}
		order := cmp.Or(cmp.Compare(x.rank, y.rank), cmp.Compare(x.text, y.text))
		if order != 0 {
			return order
		}
	}
	return 0
}

func (p versionPart) isUpdate() bool { return slices.Contains(updateWords, p.text) }

func (p versionPart) isUpdateOrPrerelease() bool { return p.rank < 0 || p.isUpdate() }

// compareIgnoring compares v with a listed version. Unless the listed version has a qualifier of the given kind, it
// ignores the qualifiers of v from the first of that kind on: "up to 7.4" includes 7.4p1.
func (v version) compareIgnoring(listed version, isOfKind func(versionPart) bool) int {
	first := slices.IndexFunc(v.qualifiers, isOfKind)
	if first >= 0 && !slices.ContainsFunc(listed.qualifiers, isOfKind) {
		v.qualifiers = v.qualifiers[:first]
	}
	return v.compare(listed)
}
