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

// files is the last scan together with what the site has not heard of. They are saved as one, so no change is lost between the two.
type files struct {
	Index    integrity.Index
	Versions map[string]string // of the packages at that scan
	Changes  []integrity.Change
	Untold   uint16
	Samples  []string // paths
}

// add queues a change. When there is no room, one that a package explains gives way.
func (f *files) add(c integrity.Change) {
	switch harmless := slices.IndexFunc(f.Changes, func(o integrity.Change) bool { return o.Package != "" }); {
	case len(f.Changes) < protocol.ListMax:
		f.Changes = append(f.Changes, c)
	case c.Package != "":
	case harmless >= 0:
		f.Changes[harmless] = c
	case f.Untold < math.MaxUint16:
		f.Untold++
	}
}

// told forgets what the last report has carried.
func (f *files) told(path string) error {
	if len(f.Changes)+len(f.Samples) == 0 {
		return nil
	}
	f.Changes, f.Untold, f.Samples = nil, 0, f.Samples[min(1, len(f.Samples)):]
	return save(path, f)
}

// look takes the inventory, runs the checks and scans the files.
func (g *guard) look(ctx context.Context) error {
	if g.looked = time.Now(); g.Looked != nil {
		defer g.Looked()
	}
	inv, err := g.taker.Take(ctx)
	if err != nil { // a broken package manager must not blind the rest
		return errors.Join(err, g.scan(ctx, g.files.Versions))
	}
	checks, err := baseline.Compile(g.state.Baseline)
	g.findings = protocol.Findings{Inventory: inv, Results: baseline.Run(checks, g.System, inv.Programs)}
	for _, name := range slices.Sorted(maps.Keys(g.state.Libraries)) {
		if _, err := os.Stat(filepath.Join(g.Libraries, name)); err == nil {
			g.findings.Libraries = append(g.findings.Libraries, protocol.SignatureFile{Name: name, Version: g.state.Libraries[name]})
		}
	}
	g.digest = protocol.Digest(g.findings)
	versions := map[string]string{}
	for _, p := range inv.Packages {
		versions[p.Name] += p.Version + " "
	}
	return errors.Join(err, g.scan(ctx, versions))
}

func (g *guard) scan(ctx context.Context, versions map[string]string) error {
	f := &g.files
	g.note("watch files", integrity.Idle(g.System, g.Watch))
	index, changes, err := integrity.Scan(ctx, g.System, g.Watch, f.Index)
	if err != nil {
		return err
	}
	upgraded := !maps.Equal(versions, f.Versions)
	var owners map[string]string
	if upgraded {
		var paths []string
		for _, c := range changes {
			paths = append(paths, c.Path)
		}
		owners, err = software.Find(g.System).Owners(ctx, paths)
	}
	for _, c := range changes {
		if name := owners[c.Path]; versions[name] != f.Versions[name] {
			c.Package = name
		} else if slices.Contains(g.Allow, protocol.Samples) && len(f.Samples) < protocol.ListMax && isProgram(c.Path, index.Files[c.Path]) {
			f.Samples = append(f.Samples, c.Path)
		}
		f.add(c)
	}
	news := upgraded || len(changes) > 0 || !slices.Equal(index.Patterns, f.Index.Patterns)
	if f.Index, f.Versions = index, versions; news {
		return errors.Join(err, save(g.path(filesFile), f))
	}
	return err
}

// isProgram tells what can be run, by the kernel or a web server, and what every account may read anyway.
func isProgram(path string, f integrity.File) bool {
	return f.Mode&0o004 != 0 && (f.Mode&0o111 != 0 || slices.Contains([]string{".php", ".jsp", ".jspx", ".asp", ".aspx", ".so"}, filepath.Ext(path)))
}

func (g *guard) sample() *protocol.Sample {
	if len(g.files.Samples) == 0 || !slices.Contains(g.Allow, protocol.Samples) {
		return nil
	}
	var content bytes.Buffer
	path := g.files.Samples[0]
	if integrity.CopyPublic(&content, g.System, path, protocol.SampleMax+1) != nil || content.Len() > protocol.SampleMax {
		return nil // its change is told all the same
	}
	return &protocol.Sample{Path: path, Content: content.Bytes()}
}
