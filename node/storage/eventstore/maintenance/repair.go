package maintenance

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"fengsui/federation/durable"
	"fengsui/internal/lazyregexp"
)

// maxRepairReadBytes limits how many bytes one call of Repair reads to check the content of parts. A part is an
// immutable directory that the storage engine writes. Each day of events consists of parts that hold events (datadb)
// and parts that hold an index (indexdb).
const maxRepairReadBytes = 256 << 20

var (
	partPathPattern      = lazyregexp.New(`partitions/(\d{8})/((?:datadb|indexdb)/[0-9A-F]{16})`)
	resourceErrorPattern = lazyregexp.New(`no space|quota|too many open files|permission denied|cannot allocate|` +
		`read-only file system|cannot (create|write|flush|remove|sync)`)
)

// Repaired describes damage that Repair has handled.
type Repaired struct {
	Path           string // of the part or the list of parts
	QuarantinePath string // its path in quarantine; "" if nothing was left of it
	Reason         string
}

// Repair quarantines the parts that would crash the storage engine at every start or query. It checks sizes and
// modification times, and reads only parts that were modified after they were finished. crashOutput is the engine's
// output from its last crash; a part named there also counts as damaged. verify checks the signature of a day's
// manifest, which lists the digests of its parts.
//
// Repair does nothing while an engine is running, because the engine then holds the lock on its files.
func Repair(ctx context.Context, dir, crashOutput string, verify VerifyFunc) (repaired []Repaired, err error) {
	release, lockAcquired := lockEngine(filepath.Join(dir, "data", "flock.lock"))
	if !lockAcquired {
		return nil, nil
	}
	defer release()
	days, err := Days(dir)
	r := &repair{dir: dir, verify: verify, readBudget: maxRepairReadBytes}
	// A crash for lack of space, memory or permissions does not mean that the named part is damaged.
	match := partPathPattern.FindStringSubmatch(crashOutput)
	if match != nil && !resourceErrorPattern.MatchString(crashOutput) {
		day, part := match[1], match[2]
		r.crashPart = day + "/" + part
	}
	for _, day := range slices.Backward(days) {
		if ctx.Err() != nil {
			break
		}
		err = errors.Join(err, r.repairDay(ctx, day))
	}
	return r.repaired, err
}

type repair struct {
	dir        string
	verify     VerifyFunc
	crashPart  string // the part named in the crash output, as day/part
	readBudget int64
	repaired   []Repaired
}

func (r *repair) repairDay(ctx context.Context, day string) error {
	path := dayPath(r.dir, day)
	for _, partDir := range partDirs() {
		if err := r.rebuildPartList(day, partDir); err != nil {
			return err
		}
	}
	parts, err := listParts(path)
	if err != nil {
		return err
	}
	// The reverse order puts the index parts first, because damage to one of them quarantines the whole day.
	for _, part := range slices.Backward(parts) {
		damageErr := r.findDamage(day, part)
		if damageErr == nil {
			continue
		}
		found := Repaired{Path: filepath.Join(path, part), Reason: damageErr.Error()}
		if _, statErr := os.Stat(found.Path); errors.Is(statErr, fs.ErrNotExist) {
			// Create an empty directory, so that a missing part is quarantined like any other.
			if err := os.MkdirAll(found.Path, 0o700); err != nil {
				return err
			}
		}
		if !holdsEvents(part) {
			previousCopy := filepath.Join(r.dir, "quarantine", day)
			// A damaged index part moves the whole day to quarantine. Rename any earlier quarantined copy of the day
			// first; usually there is none, so the error is ignored.
			_ = os.Rename(previousCopy, previousCopy+"-"+time.Now().UTC().Format("20060102T150405"))
		}
		found.QuarantinePath, err = Quarantine(ctx, r.dir, nil /* no running engine */, Damage{Day: day, Part: part})
		if err != nil {
			return err
		}
		r.repaired = append(r.repaired, found)
		if !holdsEvents(part) {
			break
		}
	}
	return nil
}

// rebuildPartList rewrites a lost list of parts from the intact parts on disk. The engine keeps one such list in each
// partDir of a day (datadb and indexdb).
func (r *repair) rebuildPartList(day, partDir string) error {
	dir := filepath.Join(dayPath(r.dir, day), partDir)
	text, err := os.ReadFile(filepath.Join(dir, partsFile))
	// Only a missing or malformed list is rebuilt.
	isMissing := errors.Is(err, fs.ErrNotExist)
	isMalformed := err == nil && json.Unmarshal(text, new([]string)) != nil
	if !isMissing && !isMalformed {
		return err
	}
	names := []string{}
	// the directory may be missing if the engine was stopped while it was creating the day
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if e.IsDir() && r.findDamage(day, partDir+"/"+e.Name()) == nil {
			names = append(names, e.Name())
		}
	}
	if isMissing && len(names) == 0 {
		return nil
	}
	text, err = json.Marshal(names)
	if err != nil {
		return err
	}
	r.repaired = append(r.repaired, Repaired{
		Path:   filepath.Join(dir, partsFile),
		Reason: "the list of parts was lost and is made anew",
	})
	return durable.WriteFile(filepath.Join(dir, partsFile), text, 0o600)
}

// findDamage returns an error if a part is damaged. File system errors other than a missing file do not count as
// damage.
func (r *repair) findDamage(day, part string) error {
	if r.crashPart == day+"/"+part {
		return errors.New("the engine cannot read it")
	}
	err := r.inspectFiles(day, part)
	if errors.As(err, new(*fs.PathError)) && !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// inspectFiles checks a part's size against its metadata. If the directory or a file was modified more than a second
// after the metadata, it also checks the content, within the read budget. If the day's signed manifest has a digest for
// the part, the part is compared with that digest. Otherwise its modified files are searched for runs of zeros.
func (r *repair) inspectFiles(day, part string) error {
	path := filepath.Join(dayPath(r.dir, day), part)
	meta, err := readMetadata(path)
	if err != nil {
		return err
	}
	metaInfo, err := os.Stat(filepath.Join(path, metadataFile))
	if err != nil {
		return err
	}
	names, err := listFiles(path)
	if err != nil {
		return err
	}
	var size int64
	var modifiedLater []string
	for _, name := range append(names, ".") { // "." is the part's directory itself
		info, err := os.Stat(filepath.Join(path, name))
		if err != nil {
			return err
		}
		if name != metadataFile && name != "." {
			size += info.Size()
		}
		if info.ModTime().Sub(metaInfo.ModTime()) > time.Second {
			modifiedLater = append(modifiedLater, name)
		}
	}
	if holdsEvents(part) && size != meta.CompressedSizeBytes {
		return fmt.Errorf("it has %d bytes, and was written with %d", size, meta.CompressedSizeBytes)
	}
	if len(modifiedLater) == 0 || size > r.readBudget {
		return nil
	}
	r.readBudget -= size
	// The error is ignored: without a valid manifest, the part just has no digest.
	if signed, _ := readManifest(r.dir, day, r.verify); signed.digests[part] != "" {
		// Findings.check compares the part with its digest. Only its error is needed, so the counts that it collects
		// are discarded.
		return new(Findings).check(path, part, signed.digests[part])
	}
	// A file counts as zeroed if it has 512 zero bytes in a row. A shorter file counts as zeroed if it has at least 8
	// bytes and all of them are zero.
	for _, name := range modifiedLater {
		const minFileBytes, zeroRunBytes = 8, 512
		content, _ := os.ReadFile(filepath.Join(path, name))
		zeroRun := make([]byte, min(len(content), zeroRunBytes))
		if len(content) >= minFileBytes && bytes.Contains(content, zeroRun) {
			return fmt.Errorf("%s is zeroed", name)
		}
	}
	return nil
}
