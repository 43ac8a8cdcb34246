package backup

import (
	"os"
	"path/filepath"
	"time"

	"fengsui/node/api"
)

// Backups are ordered by time when they are deleted or restored. A site uses the time in a backup's name. The parent
// site, which holds copies, uses the time at which a copy arrived. The functions in this file keep both times
// increasing. Otherwise, after the clock was set back, a new backup would count as the oldest and be deleted first.

// chooseNameTime returns the time to put in a new backup's name. That is now, unless an existing backup's name has a
// later time, in which case it is one second after the latest such name. The existing backups are those in dir and
// previous, which names the last backup if that is in another directory.
func chooseNameTime(dir, previous string, now time.Time) (time.Time, error) {
	names, err := listManifests(dir)
	if err != nil {
		return time.Time{}, err
	}
	chosen := now
	for _, name := range append(names, previous) {
		existingTime, err := time.Parse(nameLayout+manifestSuffix, name)
		if err == nil && existingTime.After(now) && !existingTime.Before(chosen) {
			chosen = existingTime.Add(time.Second)
		}
	}
	return chosen, nil
}

// lastBackupName returns the latest name in a node's backup history.
func lastBackupName(history []api.Backup) string {
	var last string
	for _, b := range history {
		// ManifestPath is the path of the backup's manifest.
		last = max(last, filepath.Base(b.ManifestPath))
	}
	return last
}

// chooseArrivalTime returns the modification time for the files of an incoming backup, which is later than that of
// every backup in dir.
func chooseArrivalTime(dir string) (time.Time, error) {
	names, err := listManifests(dir)
	if err != nil {
		return time.Time{}, err
	}
	arrival := time.Now()
	for _, name := range names {
		info, err := os.Stat(filepath.Join(dir, stateFileOf(name)))
		if err == nil && !info.ModTime().Before(arrival) {
			arrival = info.ModTime().Add(time.Second)
		}
	}
	return arrival, nil
}
