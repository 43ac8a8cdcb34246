package eventsmod

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/module/command"
	"fengsui/node/storage/eventstore/counts"
	"fengsui/node/storage/format"
	"fengsui/node/storage/victorialogs"
)

// RouteStorageCheck starts a storage check, or shows its state. The check counts this node's events on the storage
// nodes, and compares the result with the number of events that they acknowledged.
const RouteStorageCheck = RouteStorageNodes + "/check"

// StorageCheck is the state of the count of one class of events (traffic, logs or alerts) on the storage nodes. Pending
// is set while a requested count is still running. Lost is the number of acknowledged events that no storage node has.
type StorageCheck struct {
	Class   string `json:"class"`
	Pending bool   `json:"pending" doc:"a count that was asked for has not ended"`
	Lost    uint64 `json:"lost" doc:"acknowledged events that no copy has"`
	Error   string `json:"error,omitempty" doc:"why the last count was not complete"`
}

// storageChecks returns the state of the check for each event class. m.refill is the service that counts the events and
// resends lost ones. It is nil if the site has no storage nodes.
func (m *Module) storageChecks() []StorageCheck {
	list := []StorageCheck{}
	if m.refill == nil {
		return list
	}
	for _, state := range m.refill.States() {
		check := StorageCheck{Class: state.Class, Pending: state.Pending, Lost: state.Record.Lost()}
		if state.Err != nil {
			check.Error = state.Err.Error()
		}
		list = append(list, check)
	}
	return list
}

func (m *Module) storageCheckRoutes(r *api.Router) {
	api.Handle(r, "node", GetStorageCheck, func(context.Context, *api.NoInput) ([]StorageCheck, error) {
		return m.storageChecks(), nil
	})

	api.Handle(r, "node", StartStorageCheck, func(context.Context, *api.NoInput) ([]StorageCheck, error) {
		if m.refill != nil {
			m.refill.Request()
		}
		return m.storageChecks(), nil
	})
}

// storeSettings reads the store settings of the node in dir. It does not require a valid configuration, so that a
// damaged node can be verified.
func storeSettings(dir string) config.Store {
	return config.Peek(filepath.Join(dir, config.FileName), config.Overrides{}, nil).Store
}

// externalFindings holds the results of `store verify` for events stored on other machines.
type externalFindings struct {
	missing   map[string][]counts.Gap // by class; each gap is an hour
	unchecked []string                // why some events could not be checked
	lines     []any                   // alternating labels and texts, for display
}

// verifyExternal makes the running node count its events on the storage nodes. If accept is set, the missing events are
// accepted as lost, and later checks do not report them.
func verifyExternal(ctx context.Context, e command.Env, dir string, accept bool) (externalFindings, error) {
	found := externalFindings{missing: map[string][]counts.Gap{}}
	skip := func(reason string) {
		found.unchecked = append(found.unchecked, reason)
		found.lines = append(found.lines, "not counted", e.Message(reason))
	}
	settings := storeSettings(dir)
	// URL names an external cluster, which has its own tools. Only the storage nodes in Nodes can be checked.
	if settings.URL != "" {
		skip(errExternalUnchecked.Error())
	}
	if len(settings.Nodes) == 0 {
		return found, nil
	}
	checks, err := runStorageCheck(ctx, dir)
	if err != nil {
		skip(fmt.Sprintf("the storage nodes were not checked: %v", err))
		// A check that could not run is only a finding. The command fails only if it was cancelled.
		return found, ctx.Err()
	}
	for _, check := range checks {
		if check.Error != "" {
			skip(fmt.Sprintf("the stored %s could not be counted: %v", check.Class, check.Error))
		}
		if err := found.addClassCounts(e, dir, check, accept); err != nil {
			return found, err
		}
	}
	return found, nil
}

var errExternalUnchecked = errors.New("the events at store.url are not checked: use that cluster's own tools, and --local to check only this node's files")

// runStorageCheck starts a storage check on the running node in dir, and waits for its results.
func runStorageCheck(ctx context.Context, dir string) (checks []StorageCheck, err error) {
	client := api.NewClient(filepath.Join(dir, api.SocketName))
	defer func() { _ = client.Close() }() // nothing is buffered, so an error from Close does not matter
	checks, err = StartStorageCheck.Call(ctx, client, api.NoInput{})
	if err == nil && len(checks) == 0 {
		return nil, errors.New("the node does not use store.nodes yet: restart it")
	}
	// Wait for each class in turn, polling while its count is pending. checks is indexed by class, and
	// event.ClassTraffic is the first class.
	for class := event.ClassTraffic; err == nil && int(class) < len(checks); {
		if !checks[class].Pending {
			class++
			continue
		}
		if !task.Sleep(ctx, 250*time.Millisecond) {
			return nil, context.Cause(ctx)
		}
		checks, err = GetStorageCheck.Call(ctx, client, api.NoInput{})
	}
	return checks, err
}

// addClassCounts adds the findings for one event class to f. It reads them from the counts that the node has just saved
// in its data directory.
func (f *externalFindings) addClassCounts(e command.Env, dataDir string, check StorageCheck, accept bool) error {
	countsDir := victorialogs.ClusterDir(filepath.Join(dataDir, format.StoreDir), check.Class)
	record, err := counts.Load(countsDir)
	if err != nil {
		return err
	}
	class := command.Word(check.Class) // e.Sprintf translates an argument of type Word
	if check.Error == "" {
		var stored, acknowledged uint64
		// record.Days is keyed by day for a local store. Events on storage nodes are counted by the hour, so here each
		// entry is an hour.
		for _, hour := range record.Days {
			stored += hour.Found
			acknowledged += hour.Acknowledged
		}
		f.lines = append(f.lines,
			"counts", e.Sprintf("%d of %d %s are on the storage nodes", stored, acknowledged, class))
	}
	// A gap is an hour that lacks events whose loss has not been accepted. Gaps returns an error if it cannot read the
	// file of accepted losses, but still returns the gaps. Accept writes that file anew.
	gaps, acceptFileErr := record.Gaps(countsDir, time.Now())
	for _, g := range gaps {
		from, to := hourRange(g)
		f.missing[check.Class] = append(f.missing[check.Class], g)
		f.lines = append(f.lines,
			"missing",
			e.Sprintf("%d of %d %s between %s and %s", g.Acknowledged-g.Found, g.Acknowledged, class, from, to))
	}
	if accept && (len(gaps) > 0 || acceptFileErr != nil) {
		f.lines = append(f.lines, "accepted", e.Sprintf("the missing %s are not reported again", class))
		return record.Accept(countsDir)
	}
	if acceptFileErr != nil {
		return fmt.Errorf("%w; --mend regenerates it", acceptFileErr)
	}
	return nil
}

// checkBackupCoverage fails for a node whose events are kept on other machines, because store backup copies only this
// node's files.
func checkBackupCoverage(settings config.Store) error {
	switch {
	case len(settings.Nodes) > 0:
		return errors.New("the events on the storage nodes are not backed up: run fengsui store backup --dir on each of them")
	case settings.URL != "":
		return errors.New("the events at store.url are not backed up: use that cluster's own tools")
	}
	return nil
}
