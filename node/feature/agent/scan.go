package agent

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"time"

	"fengsui/node/feature/agent/baseline"
	"fengsui/node/feature/agent/integrity"
	"fengsui/node/feature/agent/protocol"
	"fengsui/node/feature/agent/software"
)

// fileState holds the last file scan and the changes not yet reported to the site. They are saved together, so that no
// change is lost between scanning and reporting.
type fileState struct {
	Index    integrity.Index
	Versions map[string]string // package versions at that scan
	Changes  []integrity.Change
	// Untold counts the changes that will not be reported, because Changes was full. It does not count explained
	// changes, which are those that a package upgrade accounts for. An explained change has its Package set.
	Untold  uint16
	Samples []string // paths of changed programs whose content is to be sent to the site
}

// add queues a change. If the queue is full, an unexplained change replaces an explained one if possible, and is
// otherwise dropped and counted in Untold.
func (f *fileState) add(c integrity.Change) {
	firstExplained := slices.IndexFunc(f.Changes, func(change integrity.Change) bool { return change.Package != "" })
	switch {
	case len(f.Changes) < protocol.ListMax:
		f.Changes = append(f.Changes, c)
	// The queue is full and this change is explained, so it is dropped.
	case c.Package != "":
		return
	case firstExplained >= 0:
		f.Changes[firstExplained] = c
	case f.Untold < math.MaxUint16:
		f.Untold++
	}
}

// markReported removes the changes and the sample that the last report delivered, and saves the state. A report carries
// all changes, but only the first sample.
func (f *fileState) markReported(path string) error {
	if len(f.Changes)+len(f.Samples) == 0 {
		return nil
	}
	f.Changes = nil
	f.Untold = 0
	f.Samples = f.Samples[min(1, len(f.Samples)):]
	return saveJSON(path, f)
}

// scanHost takes the inventory, checks the host's configuration against the baseline, and scans the files.
func (e *enrolledAgent) scanHost(ctx context.Context) error {
	e.lastScan = time.Now()
	if e.AfterScan != nil {
		defer e.AfterScan()
	}
	inv, err := e.collector.Collect(ctx)
	if err != nil { // a broken package manager must not prevent the file scan
		return errors.Join(err, e.scanFiles(ctx, e.files.Versions))
	}
	checks, err := baseline.Compile(e.state.Baseline)
	e.findings = protocol.Findings{Inventory: inv, Results: baseline.Run(checks, e.RootDir, inv.Programs)}
	// Report the signature files that are present on disk. e.Libraries is their directory, and e.state.Libraries maps
	// their names to their versions.
	for _, name := range slices.Sorted(maps.Keys(e.state.Libraries)) {
		if _, err := os.Stat(filepath.Join(e.Libraries, name)); err == nil {
			e.findings.Libraries = append(e.findings.Libraries, protocol.SignatureFile{
				Name:    name,
				Version: e.state.Libraries[name],
			})
		}
	}
	e.findingsDigest = protocol.Digest(e.findings)
	versions := map[string]string{}
	for _, p := range inv.Packages {
		versions[p.Name] += p.Version + " "
	}
	return errors.Join(err, e.scanFiles(ctx, versions))
}

// scanFiles queues the file changes since the last scan. versions maps each package to its installed versions. If a
// changed file belongs to a package whose version has changed, the change is attributed to that package. Other changed
// programs are queued as samples, if the agent's Allow list permits samples.
func (e *enrolledAgent) scanFiles(ctx context.Context, versions map[string]string) error {
	saved := &e.files
	e.recordTaskResult("watch files", integrity.CheckPatternsMatch(e.RootDir, e.Watch))
	index, changes, err := integrity.Scan(ctx, e.RootDir, e.Watch, saved.Index)
	if err != nil {
		return err
	}
	packagesChanged := !maps.Equal(versions, saved.Versions)
	var packageByPath map[string]string
	if packagesChanged {
		var paths []string
		for _, c := range changes {
			paths = append(paths, c.Path)
		}
		packageByPath, err = software.Find(e.RootDir).Owners(ctx, paths)
	}
	for _, c := range changes {
		acceptsSamples := slices.Contains(e.Allow, protocol.Samples) && len(saved.Samples) < protocol.ListMax
		name := packageByPath[c.Path] // "" if no package is known for the file; both versions are then "" too
		packageUpgraded := versions[name] != saved.Versions[name]
		if packageUpgraded {
			c.Package = name
		} else if acceptsSamples && isProgram(c.Path, index.Files[c.Path]) {
			saved.Samples = append(saved.Samples, c.Path)
		}
		saved.add(c)
	}
	changed := packagesChanged || len(changes) > 0 || !slices.Equal(index.Patterns, saved.Index.Patterns)
	saved.Index = index
	saved.Versions = versions
	if changed {
		return errors.Join(err, saveJSON(e.path(fileStateFile), saved))
	}
	return err
}

// isProgram reports whether a file is world-readable and can be executed, by the kernel or by a web server.
func isProgram(path string, f integrity.File) bool {
	worldReadable := f.Mode&0o004 != 0
	executable := f.Mode&0o111 != 0
	hasCodeExtension := slices.Contains([]string{".php", ".jsp", ".jspx", ".asp", ".aspx", ".so"}, filepath.Ext(path))
	return worldReadable && (executable || hasCodeExtension)
}

// nextSample reads the first file that is queued as a sample. It returns nil if there is none, if the agent's Allow
// list does not permit samples, or if the file is too large or not world-readable.
func (e *enrolledAgent) nextSample() *protocol.Sample {
	if len(e.files.Samples) == 0 || !slices.Contains(e.Allow, protocol.Samples) {
		return nil
	}
	var content bytes.Buffer
	path := e.files.Samples[0]
	err := integrity.CopyPublic(&content, e.RootDir, path, protocol.SampleMax+1)
	if err != nil || content.Len() > protocol.SampleMax {
		return nil // the change to the file is still reported
	}
	return &protocol.Sample{Path: path, Content: content.Bytes()}
}
