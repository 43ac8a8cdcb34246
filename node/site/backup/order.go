package backup

import (
	"os"
	"path/filepath"
	"time"

	"fengsui/node/api"
)

// Backups are deleted and restored in the order of their names, and at the parent in the order of their arrival. Both
// are times, so this file keeps them increasing. Otherwise, after the clock was set back, a new backup would count as
// the oldest and be deleted first.

// chooseNameTime returns the time in a new backup's name: now, unless previous or a backup in dir has a later name.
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
