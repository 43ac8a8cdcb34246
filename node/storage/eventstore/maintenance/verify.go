package maintenance

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fengsui/federation/durable"
	"fengsui/gmcrypto"
)

// Label is the signature label of the event store's manifests. The engine (VictoriaLogs) keeps the events of each day
// in a directory of its own. A day consists of parts, which are immutable sets of files that the engine merges over
// time. A day's manifest is a signed list of the digests of its parts.
const Label gmcrypto.Label = "fengsui event store v1"

// SignFunc signs the manifest of a day, and VerifyFunc checks such a signature.
type (
	SignFunc   func(text []byte) ([]byte, error)
	VerifyFunc func(text, signature []byte) error
)

var (
	errManifest = errors.New("its manifest is not as the node signed it")
	errRemoved  = errors.New("it was removed after it was signed")
)

// manifest is what the node has signed of a day.
type manifest struct {
	digests map[string]string // by part; nil if the day has no manifest yet
	// previous is the signed day before this one, or "". It reveals that the manifest of that day was removed.
	previous string
}

// readManifest verifies and returns the manifest of a day. It is empty if the day has none yet.
func readManifest(dir, day string, verify VerifyFunc) (manifest, error) {
	b, err := os.ReadFile(filepath.Join(dir, "manifests", day))
	if errors.Is(err, fs.ErrNotExist) {
		return manifest{}, nil
	}
	if err != nil {
		return manifest{}, err
	}
	// A manifest has a line with the day, a line "sm3 DIGEST PART" for each part, perhaps "previous DAY", and then
	// "signature BASE64".
	text, rest, ok := bytes.Cut(b, []byte("signature "))
	signature, err := base64.StdEncoding.DecodeString(string(bytes.TrimSpace(rest)))
	if !ok || err != nil || verify(text, signature) != nil || !bytes.HasPrefix(text, []byte(day+"\n")) {
		return manifest{}, errManifest
	}
	out := manifest{digests: map[string]string{}}
	for line := range strings.Lines(string(text[len(day)+1:])) {
		switch words := strings.Fields(line); {
		case len(words) == 3 && words[0] == "sm3":
			out.digests[words[2]] = words[1]
		case len(words) == 2 && words[0] == "previous":
			out.previous = words[1]
		}
	}
	return out, nil
}

// manifestOrError is the result of reading the manifest of one day.
type manifestOrError struct {
	manifest
	err error
}

// readManifests reads the manifests of the days. One that is missing although a later one names it has errManifest.
func readManifests(dir string, days []string, verify VerifyFunc) map[string]manifestOrError {
	all := map[string]manifestOrError{}
	wasSigned := map[string]bool{}
	// The newest comes first, so that a manifest that is written meanwhile cannot look removed.
	for _, day := range slices.Backward(days) {
		signed, err := readManifest(dir, day, verify)
		if err == nil && signed.digests == nil && wasSigned[day] {
			err = errManifest
		}
		wasSigned[signed.previous] = true
		all[day] = manifestOrError{signed, err}
	}
	return all
}

// listRemovedParts returns the signed parts of a day that are gone for no known reason. A merge leaves a new part
// beside where they were, and a repair leaves them in quarantine.
func listRemovedParts(dir, day string, signed manifest, parts []string) (removed []string) {
	isQuarantined := func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, "quarantine", name))
		return err == nil
	}
	for _, part := range slices.Sorted(maps.Keys(signed.digests)) {
		mayHoldIt := func(other string) bool {
			return other == part || (signed.digests[other] == "" && holdsEvents(other) == holdsEvents(part))
		}
		if !slices.ContainsFunc(parts, mayHoldIt) && !isQuarantined(day) && !isQuarantined(day+"-"+filepath.Base(part)) {
			removed = append(removed, part)
		}
	}
	return removed
}

// SignDays writes a signed manifest for every finished day. A digest that is already in a manifest is kept instead of
// being computed again. Otherwise a part that was damaged after its signing would be signed as intact.
func SignDays(ctx context.Context, dir string, now time.Time, sign SignFunc, verify VerifyFunc) error {
	days, err := Days(dir)
	manifests := readManifests(dir, days, verify)
	previous := ""
	var errs []error
	for _, day := range days {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if isStillWritten(day, now) {
			continue
		}
		old := manifests[day]
		dayErr := old.err
		if dayErr == nil {
			dayErr = signDay(dir, day, previous, old.manifest, sign)
		}
		if dayErr != nil {
			errs = append(errs, fmt.Errorf("sign the events of %s: %w", day, dayErr))
		}
		// A day whose manifest was removed stays named, so that the removal stays known.
		_, statErr := os.Stat(filepath.Join(dir, "manifests", day))
		if statErr == nil || errors.Is(dayErr, errManifest) {
			previous = day
		}
	}
	return errors.Join(append(errs, err)...)
}

// isStillWritten reports whether the engine may still be writing to a day, which is the case until an hour after the
// day ends in UTC.
func isStillWritten(day string, now time.Time) bool {
	return day >= now.UTC().Add(-time.Hour).Format(dayLayout)
}

func signDay(dir, day, previous string, old manifest, sign SignFunc) error {
	parts, err := listParts(dayPath(dir, day))
	if err != nil {
		return err
	}
	digests := map[string]string{}
	// A removed part stays listed, or the new signature would hide its removal.
	for _, part := range slices.Concat(parts, listRemovedParts(dir, day, old, parts)) {
		if signed := old.digests[part]; signed != "" {
			digests[part] = signed
			continue
		}
		// A part holds either events or the index of log streams. A part with events is damaged if its size differs
		// from the size in its metadata. Leave it out, because a signature would make it look intact.
		if holdsEvents(part) && checkSize(filepath.Join(dayPath(dir, day), part)) != nil {
			continue
		}
		digests[part], _, err = partDigest(filepath.Join(dayPath(dir, day), part))
		if errors.Is(err, fs.ErrNotExist) {
			return nil // merged in the meantime; the next run signs the resulting part
		} else if err != nil {
			return err
		}
	}
	if old.digests != nil && maps.Equal(old.digests, digests) && old.previous == previous {
		return nil
	}
	text := []byte(day + "\n")
	for _, part := range slices.Sorted(maps.Keys(digests)) {
		text = fmt.Appendf(text, "sm3 %s  %s\n", digests[part], part)
	}
	if previous != "" {
		text = fmt.Appendf(text, "previous %s\n", previous)
	}
	signature, err := sign(text)
	if err != nil {
		return err
	}
	if err := durable.EnsureDir(filepath.Join(dir, "manifests"), 0o700); err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(dir, "manifests", day),
		fmt.Appendf(text, "signature %s\n", base64.StdEncoding.EncodeToString(signature)), 0o600)
}

// Damage describes a part that has changed since it was written.
type Damage struct {
	Day  string    `json:"day"`
	Part string    `json:"part"`
	Rows uint64    `json:"events"` // events that it held; 0 if unknown
	From time.Time `json:"from,omitzero"`
	To   time.Time `json:"to,omitzero"`
	Why  string    `json:"why"`
}

// Findings is the result of Verify for one storage directory.
type Findings struct {
	Days         int      `json:"days"`
	Parts        int      `json:"parts"`    // parts that match their signed digest
	Unsigned     int      `json:"unsigned"` // parts not yet signed, or merged since; only their size is checked
	Bytes        int64    `json:"bytes"`
	Damaged      []Damage `json:"damaged,omitempty"`
	BadManifests []string `json:"changed,omitempty"` // days whose manifest was changed or removed
	// Proved lists the days of which every part matches its signed digest.
	Proved  []string     `json:"proved,omitempty"`
	Pending []PendingDay `json:"pending,omitempty"`
}

// PendingDay is a day with parts that the node has not signed yet, and that are therefore not proved.
type PendingDay struct {
	Day   string `json:"day"`
	Parts int    `json:"parts"`
	// Finished means that the day is over. It has just ended, or has had late events, a merge or a restore.
	Finished bool `json:"finished"`
}

// Verify compares every part with the node's signed manifests. It changes nothing, and may run while the engine does.
func Verify(ctx context.Context, dir string, verify VerifyFunc) (out Findings, err error) {
	days, err := Days(dir)
	if err != nil {
		return out, err
	}
	manifests := readManifests(dir, days, verify)
	for _, day := range days {
		out.Days++
		signed, err := manifests[day].manifest, manifests[day].err
		if errors.Is(err, errManifest) {
			out.BadManifests = append(out.BadManifests, day)
			continue
		}
		if err != nil {
			return out, fmt.Errorf("verify the events of %s: %w", day, err)
		}
		parts, err := listParts(dayPath(dir, day))
		if err != nil {
			return out, err
		}
		unsignedBefore, damagedBefore := out.Unsigned, len(out.Damaged)
		// A day that retention is removing has no parts either.
		if _, err := os.Stat(dayPath(dir, day)); err == nil {
			for _, part := range listRemovedParts(dir, day, signed, parts) {
				out.Damaged = append(out.Damaged, Damage{Day: day, Part: part, Why: errRemoved.Error()})
			}
		}
		for _, part := range parts {
			if ctx.Err() != nil {
				return out, ctx.Err()
			}
			path := filepath.Join(dayPath(dir, day), part)
			if err := out.check(path, part, signed.digests[part]); err != nil {
				// A part that is no longer listed was merged in the meantime, and is not damaged.
				if currentParts, _ := listParts(dayPath(dir, day)); slices.Contains(currentParts, part) {
					out.Damaged = append(out.Damaged, newDamage(day, part, path, err))
				}
			}
		}
		if unsigned := out.Unsigned - unsignedBefore; unsigned > 0 {
			out.Pending = append(out.Pending, PendingDay{day, unsigned, !isStillWritten(day, time.Now())})
		} else if signed.digests != nil && len(out.Damaged) == damagedBefore {
			out.Proved = append(out.Proved, day)
		}
	}
	return out, nil
}

// check verifies a part, and counts it if it is intact. signedDigest is "" if the part has not been signed yet.
func (f *Findings) check(path, part, signedDigest string) error {
	if signedDigest == "" {
		if holdsEvents(part) {
			if err := checkSize(path); err != nil {
				return err
			}
		}
		f.Unsigned++
		return nil
	}
	sum, size, err := partDigest(path)
	if err != nil {
		return err
	}
	f.Bytes += size
	if sum != signedDigest {
		return errors.New("it was changed after it was signed")
	}
	f.Parts++
	return nil
}

func newDamage(day, part, path string, cause error) Damage {
	d := Damage{Day: day, Part: part, Why: cause.Error()}
	if meta, err := readMetadata(path); err == nil && meta.MinTimestamp > 0 {
		d.Rows = meta.RowsCount
		d.From = time.Unix(0, meta.MinTimestamp).UTC()
		d.To = time.Unix(0, meta.MaxTimestamp).UTC()
	}
	return d
}

// Engine controls the running engine of a storage directory. Detach makes the engine release a day's files, and Attach
// makes it use them again. Callers pass a nil Engine if none is running, in which case these steps are skipped.
type Engine interface {
	Detach(ctx context.Context, day string) error
	Attach(ctx context.Context, day string) error
	// Snapshot creates a snapshot of a day and returns its directory. DeleteSnapshot removes the snapshot.
	Snapshot(ctx context.Context, day string) (string, error)
	DeleteSnapshot(ctx context.Context, snapshot string) error
}

// Quarantine moves a damaged part out of its day, which stays usable without it. The exception is a part of the day's
// index of log streams (indexdb). No event can be found without that index, so the whole day is moved.
func Quarantine(ctx context.Context, dir string, engine Engine, d Damage) (movedTo string, err error) {
	day := dayPath(dir, d.Day)
	quarantineDir := filepath.Join(dir, "quarantine")
	if err := durable.EnsureDir(quarantineDir, 0o700); err != nil {
		return "", err
	}
	if engine != nil {
		if isStillWritten(d.Day, time.Now()) { // the engine drops events that arrive for a detached day
			return "", fmt.Errorf("put %s of %s aside: events of that day still come in: stop the node first", d.Part,
				d.Day)
		}
		if err := engine.Detach(ctx, d.Day); err != nil {
			return "", fmt.Errorf("take %s out of the store: %w", d.Day, err)
		}
	}
	partDir, name := filepath.Split(d.Part)
	// The whole day is moved, so nothing remains to attach again.
	if partDir == "indexdb/" {
		movedTo = filepath.Join(quarantineDir, d.Day)
		return movedTo, durable.Move(day, movedTo)
	}
	parts, err := listParts(day)
	if err == nil {
		// Update the list before moving the part, because the engine does not start if a listed part is missing.
		err = writeParts(day, slices.DeleteFunc(parts, func(part string) bool { return part == d.Part }))
	}
	if err == nil {
		movedTo = filepath.Join(quarantineDir, d.Day+"-"+name)
		// An empty directory stands for a part that is gone, and records that its loss is known.
		partPath := filepath.Join(day, d.Part)
		err = errors.Join(os.MkdirAll(partPath, 0o700), durable.Move(partPath, movedTo))
	}
	if engine != nil {
		err = errors.Join(err, engine.Attach(context.WithoutCancel(ctx), d.Day))
	}
	if err != nil {
		return movedTo, fmt.Errorf("put %s of %s aside: %w", d.Part, d.Day, err)
	}
	return movedTo, nil
}
