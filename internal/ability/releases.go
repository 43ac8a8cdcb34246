package ability

import (
	"fmt"
	"strconv"
	"strings"

	"fengsui/deploy/release"
)

const (
	// MinimumRelease is the first release of the level [Minimum].
	MinimumRelease = "0.7.0"
	// UnnamedOldRelease stands for the version of a peer that has only shown that it is too old.
	UnnamedOldRelease = "<= 0.6.0"
)

// ofVersion returns the level of a release below [Minimum], which sends none. A development build counts as the release
// that it leads to. Every other version gives [Unknown].
func ofVersion(version string) Level {
	rest, isZeroMajor := strings.CutPrefix(release.Number(version), "0.")
	minor, _, _ := strings.Cut(rest, ".")
	n, err := strconv.ParseUint(minor, 10, 8)
	if !isZeroMajor || err != nil || Level(n) >= Minimum {
		return Unknown
	}
	return Level(n)
}

// OfNode returns the level of a program that has gossiped the given one, or has noted it before an upgrade. Only the
// releases below [Minimum] give none. Release 0.7.0 gives a lower one than its own while it is on trial.
func OfNode(sent Level) Level {
	if sent == Unknown {
		return Minimum - 1
	}
	return max(sent, Minimum)
}

// OfSite returns the level of a site from the level and the nodes' versions in its heartbeat. If the site is too old,
// it also returns the version that shows it. A missing level alone shows nothing, because third-party platforms send
// none, and neither does release 0.7.0 until it has heard all its nodes.
func OfSite(sent Level, versions ...string) (_ Level, oldVersion string) {
	if sent >= Minimum {
		return sent, ""
	}
	for _, version := range versions {
		if level := ofVersion(version); level != Unknown {
			return level, version
		}
	}
	if sent == Unknown {
		return Unknown, ""
	}
	return Minimum, ""
}

// IsTooOld reports whether a version is that of a release below [Minimum].
func IsTooOld(version string) bool { return ofVersion(version) != Unknown }

// RefusesOldPeers reports whether the program of a bundle must be expected to refuse the peers below [Minimum].
func RefusesOldPeers(version string) bool {
	isMinimum := strings.HasPrefix(release.Number(version), strings.TrimSuffix(MinimumRelease, "0"))
	return !isMinimum && !IsTooOld(version)
}

// Refuse returns the reason why a site or node, self, does not work with an older one.
func Refuse(peer, peerVersion, self, ownVersion string) error {
	return fmt.Errorf("%s runs release %s, but %s runs %s and works only with %s or later: upgrade %s",
		peer, release.Describe(peerVersion), self, release.Describe(ownVersion), MinimumRelease, peer)
}
