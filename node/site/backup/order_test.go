package backup

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

// TestBackupsAfterTheClockIsSetBackStayWholeAndNewest uses two simulated clocks, of which the first is a year ahead.
func TestBackupsAfterTheClockIsSetBackStayWholeAndNewest(t *testing.T) {
	for _, place := range []string{"directory", "parent"} {
		t.Run(place, func(t *testing.T) {
			k, segments, kept, key := county(t, 1<<30)
			to := ""
			if place == "directory" {
				to = t.TempDir()
				kept = to
			}
			takeDaily := func(t *testing.T, count int) (last string) {
				for range count {
					<-time.After(24 * time.Hour)
					made, err := k.Take(t.Context(), to)
					check(t, err)
					last = filepath.Base(made.ManifestPath)
				}
				return last
			}
			// The site's certificates are issued by the real clock.
			untilToday := time.Since(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC))

			segment(t, segments, 1)
			synctest.Test(t, func(t *testing.T) {
				<-time.After(untilToday + 365*24*time.Hour)
				takeDaily(t, maxRetainedBackups)
			})
			segment(t, segments, 2)
			var last string
			synctest.Test(t, func(t *testing.T) {
				<-time.After(untilToday)
				last = takeDaily(t, 2)
			})

			names, err := listManifests(kept)
			check(t, err)
			if names[len(names)-1] != last {
				t.Fatalf("the last backup is %s, and these are kept: %v", last, names)
			}
			newest, err := Open(kept)
			check(t, err)
			sealer, err := newest.Verify(key)
			check(t, err)
			n, damaged, err := newest.CopySegments(t.Context(), t.TempDir(), sealer)
			if n != 2 || len(damaged) > 0 || err != nil {
				t.Errorf("%d of 2 segments came back, %d damaged: %v", n, len(damaged), err)
			}
		})
	}
}

func TestARenamedCopyIsNotTakenForTheNewestBackup(t *testing.T) {
	k, _, _, _ := county(t, 1<<30)
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		early, err := k.Take(t.Context(), dir)
		check(t, err)
		check(t, os.Link(early.ManifestPath, filepath.Join(dir, "keep.backup")))
		<-time.After(time.Hour)
		late, err := k.Take(t.Context(), dir)
		check(t, err)
		newest, err := Open(dir)
		check(t, err)
		if !newest.At.Equal(late.At) || !late.IsOnDataDisk {
			t.Errorf("Open() has the backup of %v, want %+v, on the disk of the data", newest.At, late)
		}
	})
}

func TestCopiesUnderOtherNamesNeitherExpireNorDisplaceBackups(t *testing.T) {
	k, _, _, key := county(t, 1<<30)
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		early, err := k.Take(t.Context(), dir)
		check(t, err)
		copies := []string{"1-before-upgrade.backup", "keep.backup"}
		for _, name := range copies {
			check(t, os.Link(early.ManifestPath, filepath.Join(dir, name)))
		}
		for range maxRetainedBackups + 1 {
			<-time.After(24 * time.Hour)
			_, err := k.Take(t.Context(), dir)
			check(t, err)
		}
		if names, _ := listManifests(dir); len(names) != maxRetainedBackups+len(copies) {
			t.Errorf("listManifests() = %v, want %d backups and both copies", names, maxRetainedBackups)
		}
		for _, name := range copies {
			saved, err := Open(filepath.Join(dir, name))
			check(t, err)
			_, err = saved.Verify(key)
			check(t, err)
		}
	})
}
