package backup

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"

	"fengsui/federation/archive"
	"fengsui/federation/durable"
	"fengsui/federation/fsm"
	"fengsui/gmcrypto"
	"fengsui/node/auth/enrol"
)

// sampleMax is how many segments (files of the site's archive) a trial restore reads. Each segment was checked when it
// was copied, and reading a year of them every night would cost too much.
const sampleMax = 16

// prepareTrial clears the scratch directory, and checks that its disk has space for a trial restore. It fails if no
// scratch directory is configured.
func (s *Site) prepareTrial(stateBytes int64) error {
	if s.ScratchDir == "" {
		return errors.New("there is no directory for it")
	}
	return errors.Join(os.RemoveAll(s.ScratchDir),
		durable.CheckFreeSpace(filepath.Dir(s.ScratchDir), 2*uint64(stateBytes)+minFreeBytes))
}

// trialRestore tests a backup. It restores the backup's state, a snapshot of the ledger, into the scratch directory,
// and reads a sample of its segments. It cannot check the secrets, because that needs the recovery key.
func (s *Site) trialRestore(ctx context.Context, manifestPath string) (err error) {
	backup, err := Open(manifestPath)
	if err != nil {
		return err
	}
	if err := backup.verify(s.Credentials.SiteKey().Public()); err != nil {
		return err
	}
	state, err := fsm.Open(s.ScratchDir, s.Tables())
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, state.Close(), os.RemoveAll(s.ScratchDir)) }()
	snapshot, err := backup.OpenState()
	if err != nil {
		return err
	}
	if err := state.Restore(snapshot); err != nil {
		return err
	}
	if index, _ := state.Applied(); index != backup.Index {
		return fmt.Errorf("the restored state ends at entry %d, its manifest says %d", index, backup.Index)
	}
	if err := s.verifyContents(backup); err != nil {
		return err
	}
	return s.verifySegmentSample(ctx, filepath.Join(backup.dir, segmentsDir))
}

func (s *Site) verifySegmentSample(ctx context.Context, dir string) error {
	segments, err := archive.Open(archive.Config{Dir: dir, Sealer: s.Credentials.Sealer})
	if err != nil {
		return err
	}
	var all []archive.Digest
	if err := segments.Files(func(f archive.File) error { all = append(all, f.Digest); return nil }); err != nil {
		return err
	}
	// A backup splits the data that is not in the ledger into chunks, which may be stored among the segments. They have
	// another format, and verifyContents checks them.
	all = slices.DeleteFunc(all, func(d archive.Digest) bool { return isChunk(segmentPath(dir, d.String())) })
	for _, i := range rand.Perm(len(all))[:min(len(all), sampleMax)] {
		// The 0 means that Check does not pause between blocks.
		if err := segments.Check(ctx, all[i], 0); errors.Is(err, archive.ErrDamaged) {
			return errors.Join(err, segments.Remove(all[i])) // removed so that the next backup copies it again
		} else if err != nil {
			return err
		}
	}
	return nil
}

// NewestKeys returns the site's keys from the newest valid manifest in this backup's directory. A restore needs them if
// the site changed its key after this backup was made, because the other sites accept only the latest key. The newest
// keys also decrypt all older records.
func (c *Copy) NewestKeys(recoveryKey *gmcrypto.PrivateKey) *enrol.Recoverable {
	newest := c
	names, _ := listManifests(c.dir) // on error, this backup's own keys are used
	for _, name := range names {
		other, err := readManifest(filepath.Join(c.dir, name))
		if err != nil || other.Keys.Site != c.Keys.Site || !other.At.After(newest.At) {
			continue
		}
		siteKey, sealer, err := other.Keys.Open(recoveryKey)
		if err == nil && siteKey.Verify(manifestLabel, other.raw, other.signature) == nil &&
			c.isDecryptableBy(recoveryKey, sealer) {
			newest = other
		}
	}
	return newest.Keys
}

// isDecryptableBy reports whether the sealer from a later manifest can decrypt this backup's data. Anyone can encrypt
// keys to the public recovery key, and so forge a manifest. Only the genuine site's later sealer can decrypt its
// earlier data.
func (c *Copy) isDecryptableBy(recoveryKey *gmcrypto.PrivateKey, later *gmcrypto.Sealer) bool {
	_, own, err := c.Keys.Open(recoveryKey)
	if err == nil {
		// Encrypt a test value with this backup's sealer, and decrypt it with the later one.
		_, err = later.Open(nil, own.Seal(nil, c.Digest, nil), nil)
	}
	return err == nil
}
