package activity

import (
	"path"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"
	"golang.org/x/time/rate"

	"fengsui/capture/logs/auditcall"
)

// persistencePlaces are the files and folders through which an intruder keeps access to a host.
var persistencePlaces = []string{
	"/etc/crontab", "/etc/anacrontab", "/etc/cron.d", "/etc/cron.hourly", "/etc/cron.daily", "/etc/cron.weekly",
	"/etc/cron.monthly", "/var/spool/cron",
	"/etc/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system",
	"/etc/rc.local", "/etc/rc.d/rc.local", "/etc/profile.d", "/etc/ld.so.preload",
	"/etc/passwd", "/etc/shadow", "/etc/sudoers", "/etc/sudoers.d", "/etc/pam.d", "/root/.ssh",
}

// These bound the reported changes of files. The burst is enough to show that many files are being renamed.
const (
	maxFileChangesPerSecond = 20
	maxFileChangesInBurst   = 1000
)

func isPersistencePlace(name string) bool {
	return slices.ContainsFunc(persistencePlaces, func(place string) bool {
		rest, found := strings.CutPrefix(name, place)
		return found && (rest == "" || rest[0] == '/')
	})
}

// changesOnlyEnding reports whether a rename appends a suffix or replaces the extension, as ransomware does.
func changesOnlyEnding(change auditcall.FileChange) bool {
	before, after := change.PreviousPath, change.Path
	if change.Action != auditcall.FileRenamed || before == after || path.Dir(before) != path.Dir(after) {
		return false
	}
	stem, extension := strings.TrimSuffix(before, path.Ext(before)), path.Ext(after)
	return strings.HasPrefix(after, before) || extension != "" && after == stem+extension
}

// findInPlaces returns the absolute path of a file whose name is relative to a folder that audit does not record, as
// after "mv job /etc/cron.d/". It returns name itself unless one of the places has a file of that name and inode.
func findInPlaces(places []string, name string, inode uint64) string {
	for _, place := range places {
		for _, candidate := range []string{path.Join(place, name), path.Join(path.Dir(place), name)} {
			var status unix.Stat_t
			if unix.Lstat(candidate, &status) == nil && status.Ino == inode {
				return candidate
			}
		}
	}
	return name
}

// fileLimits bounds the rate of file events. A flood of renames must not hide a write to a place of persistence, so
// each has its own limit.
type fileLimits struct{ renames, others *rate.Limiter }

func newFileLimits() fileLimits {
	return fileLimits{
		renames: rate.NewLimiter(maxFileChangesPerSecond, maxFileChangesInBurst),
		others:  rate.NewLimiter(maxFileChangesPerSecond, maxFileChangesInBurst),
	}
}

func (l fileLimits) allow(change auditcall.FileChange, now time.Time) bool {
	if change.Action == auditcall.FileRenamed && !isPersistencePlace(change.Path) {
		return l.renames.AllowN(now, 1)
	}
	return l.others.AllowN(now, 1)
}
