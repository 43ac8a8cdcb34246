package eventsmod

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"fengsui/capture/event"
	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/config"
	"fengsui/node/infra/background"
	"fengsui/node/infra/telemetry"
	"fengsui/node/siem/alertfeed"
	"fengsui/node/siem/alertindex"
	"fengsui/node/site/sitehealth"
	"fengsui/node/storage/eventstore"
	"fengsui/node/storage/eventstore/maintenance"
	"fengsui/node/storage/eventstore/wal"
	"fengsui/node/storage/format"
	"fengsui/node/storage/victorialogs"
)

// openEvents opens the journal, through which all events pass on their way to the store. It also opens the store, if
// there is one.
func (m *Module) openEvents() (err error) {
	log := m.Log.With("part", "events")
	m.Journal, err = wal.Open(wal.Config{
		Dir:      filepath.Join(m.Config.Data, format.EventsDir),
		BytesMax: m.Config.Limits.EventBytes,
		Sign:     m.signJournalManifest,
		Sealer:   m.Cred.Sealer,
		Logger:   log,

		OnDrop:      m.recordDroppedBatch,
		OnEarlyDrop: func(n uint64, since time.Time) { m.recordUnseen(event.ClassTraffic, since, n) },
	})
	if err != nil {
		return err
	}
	// There is no store if it is turned off, or if there is neither an embedded engine nor an external URL.
	if m.Config.Store.Off || len(m.Engine) == 0 && m.Config.Store.URL == "" {
		return nil
	}
	days := func(d int) time.Duration { return time.Duration(d) * 24 * time.Hour }
	cfg := victorialogs.Config{
		Node:        m.Site.String() + "/" + m.Config.Node,
		URL:         m.Config.Store.URL,
		Quota:       m.Config.Store.Quota,
		MemoryBytes: uint64(m.Limits.Machine().Memory),
		CapBytes:    m.Limits.Machine().Cap,
		// Sensitive values are encrypted before they enter the store, if the site is configured for that.
		NewEncryptor: m.masking.Sealing(),
		Logger:       log,
		Retention: victorialogs.RetentionPeriods{
			// There is one retention period for each class of events: traffic events, logs and alerts.
			days(m.Config.Store.EventDays), days(m.Config.Store.LogDays), days(m.Config.Store.AlertDays),
		},
	}
	if cfg.URL == "" {
		cfg.Dir = filepath.Join(m.Config.Data, format.StoreDir)
		cfg.Command = m.Engine
		cfg.Repair = m.repairStore
		cfg.Clock = m.Clock
	}
	// The site may also shorten a period of this node's own store, down to the legal minimum.
	if !m.Config.Store.IsExternal() {
		for class := range cfg.Retention {
			cfg.Retention[class] = min(cfg.Retention[class], days(config.HistoryDaysMin))
		}
	}
	cfg.ExtendedRetention = func() victorialogs.RetentionPeriods {
		store := m.ConfigInForce().Store
		return victorialogs.RetentionPeriods{days(store.EventDays), days(store.LogDays), days(store.AlertDays)}
	}
	// A copy is a complete replica of the store. There is one copy, or two if the store is mirrored.
	copies, err := m.openStore(cfg)
	if err != nil {
		return err
	}
	// The alert index writes the alerts from the ledger, the site's replicated database, into the store. Its field
	// copiers holds one writer for each copy. m.nodes is nil unless the store runs on separate storage nodes.
	m.Index = &AlertIndex{storageNodes: m.nodes}
	for i, store := range copies {
		follower := m.records.Feed.Follow(fmt.Sprintf("copy %d of the event store", i+1), alertfeed.Always)
		copyIndex := alertindex.New(follower, store, cfg.Node, log)
		copyIndex.Clock = m.Clock
		m.Index.copiers = append(m.Index.copiers, copyIndex)
	}
	// The pump moves events from the journal into the store. The engine writes to disk with a delay, so the pump counts
	// a batch as durable only when the time Hold has passed since its delivery. The Ordered wrapper tracks the sequence
	// numbers in use, so that the loss of one storage node does not block new events. pumpToStorageNodes adds the
	// second copy, if there is one.
	pumpConfig := eventstore.Config{
		Journal:   m.Journal,
		Engine:    &victorialogs.Ordered{Store: copies[0]},
		IsRefused: isRefusal,
		Hold:      victorialogs.DurabilityDelay,
		Losses:    pumpLosses{m},
		Logger:    log,
	}
	if cfg.URL != "" {
		pumpConfig.CountFound = copies[0].CountFound
	}
	if m.nodes != nil {
		m.pumpToStorageNodes(&pumpConfig)
	}
	m.Pump, err = eventstore.New(pumpConfig)
	if err != nil || m.nodes == nil {
		return err
	}
	// The refill service counts this node's events on the storage nodes, and sends missing ones again.
	return m.openRefill(cfg.Node)
}

// isRefusal reports whether the engine will never accept the batch, so that a retry is pointless.
func isRefusal(err error) bool {
	var refusal *victorialogs.QueryError
	return errors.As(err, &refusal)
}

// signJournalManifest signs the journal's manifest of its finished files.
func (m *Module) signJournalManifest(text []byte) ([]byte, error) {
	return m.Cred.NodeKey.Sign(wal.ManifestLabel, text)
}

// attestInterval is how often the store is checked for completed days to sign.
const attestInterval = time.Hour

// attestStore signs the files of completed days, so that `fengsui store verify` can detect later changes.
func (m *Module) attestStore(ctx context.Context) error {
	if m.Config.Store.IsExternal() {
		<-ctx.Done()
		return nil
	}
	sign := func(text []byte) ([]byte, error) { return m.Cred.NodeKey.Sign(maintenance.Label, text) }
	verify := func(text, signature []byte) error {
		return m.Cred.NodeKey.Public().Verify(maintenance.Label, text, signature)
	}
	signAll := func(ctx context.Context) (err error) {
		for _, s := range m.Store.States() {
			dir := filepath.Join(m.Config.Data, format.StoreDir, s.Class)
			err = errors.Join(err, maintenance.SignDays(ctx, dir, m.Clock.Now(), sign, verify))
		}
		return err
	}
	m.Jobs.Run(ctx, background.Job{
		Name:      "sign stored events",
		Pass:      background.Every(attestInterval, signAll),
		EveryNode: true,
		Delay:     attestInterval,
		Retry:     task.Backoff{First: attestInterval, Max: attestInterval},
	})
	return nil
}

// EventsStatus accounts for the events that the journal has accepted (Taken). For each class, it counts how many are
// Stored, Waiting for the store, permanently Refused by the store, Missed because the journal was damaged, or Lost by
// the store. Balanced means that these counts add up to Taken. Shed counts the events that were dropped because the
// journal was full.
func (m *Module) EventsStatus() api.EventsStatus {
	journalStats := m.Journal.Stats()
	out := api.EventsStatus{
		Taken: journalStats.Accepted.Sum(),
		// PinnedBytes is the size of the journal segments that the store still needs.
		Bytes:    journalStats.PinnedBytes,
		BytesMax: journalStats.BytesMax,
		Shed:     journalStats.Dropped,
		Classes:  []api.EventAccount{},
	}
	if journalStats.Err != nil {
		out.Error = journalStats.Err.Error()
	}
	if m.Store == nil {
		return out
	}
	out.Copies = m.copyStatus()
	states := m.Store.States()
	for class, a := range m.Pump.Accounts() {
		row := api.EventAccount{
			Class:    a.Class,
			Taken:    a.Journaled,
			Stored:   a.Delivered,
			Waiting:  a.Waiting,
			Refused:  a.Refused,
			Missed:   a.Missed,
			Balanced: a.Balanced(),
		}
		// Lost counts the events that the store lost after it had accepted them. Loss describes the losses that no
		// operator has acknowledged.
		row.Lost, row.Loss = m.lostEvents(event.Class(class))
		row.Lost = min(row.Lost, row.Stored) // the store may have had events that did not come through this journal
		row.Stored -= row.Lost
		if a.Err != nil {
			row.Error = a.Err.Error()
		}
		if i := slices.IndexFunc(states, func(s victorialogs.State) bool { return s.Class == a.Class }); i >= 0 {
			row.Days = int(states[i].Retention / (24 * time.Hour))
			// Starts counts how often the store's engine has been started.
			row.Starts = states[i].Starts
		}
		out.Classes = append(out.Classes, row)
	}
	return out
}

// registerEventMetrics registers the metrics that account for events.
func (m *Module) registerEventMetrics() {
	m.Gauge("fengsui_event_journal_bytes", "Size of what waits for the store in the event journal.", func() uint64 {
		return uint64(m.Journal.Stats().PinnedBytes)
	})
	m.AddFamily(telemetry.Family{
		Name:   "fengsui_events_shed_total",
		Help:   "Events given up because the journal had no room for them.",
		Kind:   telemetry.Counter,
		Labels: []string{"kind"},
		Read: func(emit func(float64, ...string)) {
			for kind, count := range m.Journal.Stats().Dropped {
				emit(float64(count), kind)
			}
		},
	})
	addClassMetric := func(kind telemetry.Kind, name, help string, read func(api.EventAccount) uint64) {
		m.AddFamily(telemetry.Family{
			Name: name, Help: help, Kind: kind, Labels: []string{"class"},
			Read: func(emit func(float64, ...string)) {
				for _, a := range m.EventsStatus().Classes {
					emit(float64(read(a)), a.Class)
				}
			},
		})
	}
	addClassMetric(telemetry.Counter, "fengsui_events_taken_total", "Events taken into the journal since it began.",
		func(a api.EventAccount) uint64 { return a.Taken })
	// A counter must never decrease, so this one includes the events that were lost after they had been stored.
	addClassMetric(telemetry.Counter, "fengsui_events_stored_total", "Events that are safe in the store.",
		func(a api.EventAccount) uint64 { return a.Stored + a.Lost })
	addClassMetric(telemetry.Gauge,
		"fengsui_events_lost", "Events that were counted as stored, and that the store has lost since.",
		func(a api.EventAccount) uint64 { return a.Lost })
	addClassMetric(telemetry.Gauge, "fengsui_events_waiting",
		"Events in the journal that are not safe in the store yet.",
		func(a api.EventAccount) uint64 { return a.Waiting })
	addClassMetric(telemetry.Counter, "fengsui_events_refused_total", "Events the store refused for good.",
		func(a api.EventAccount) uint64 { return a.Refused })
	addClassMetric(telemetry.Counter, "fengsui_events_missed_total", "Events lost in the journal by a damaged disk.",
		func(a api.EventAccount) uint64 { return a.Missed })
}

// checkEvents is the health check that events are reaching the store.
func (m *Module) checkEvents(context.Context) []telemetry.Problem {
	status := m.EventsStatus()
	if status.Error != "" {
		return sitehealth.EventsFailed.Degraded(status.Error)
	}
	isStarting := false
	for _, a := range status.Classes {
		switch {
		case !a.Balanced:
			return sitehealth.EventsUnbalanced.Degraded(a.Class, a)
		case a.Loss != "":
			return sitehealth.EventsLost.Degraded(a.Loss)
		case a.Error == eventstore.ErrEngineStarting.Error():
			isStarting = true
		case a.Error != "":
			return sitehealth.EventsWaiting.Degraded(a.Waiting, a.Class, a.Error)
		}
	}
	if m.Store != nil {
		for _, state := range m.Store.States() {
			if state.Alarm {
				return sitehealth.EventsVolumeFull.Degraded(100 * state.UsedFraction)
			}
		}
	}
	// Finally, check that the store still holds the events that it has acknowledged.
	state, detail := m.checkCounts()
	if isStarting && state == telemetry.OK {
		detail = eventstore.ErrEngineStarting.Error()
	}
	return []telemetry.Problem{{State: state, Detail: detail}}
}

// checkRetention reports a store at store.url that deletes events too early, or may do so.
func (m *Module) checkRetention(context.Context) []telemetry.Problem {
	if m.Store == nil {
		return nil
	}
	if err := m.Store.FindShortRetention(); err != nil {
		return sitehealth.RetentionShort.Degraded(err)
	}
	if err := m.Store.FindRetentionDoubt(); err != nil {
		return sitehealth.RetentionUncertain.Warning(err)
	}
	return nil
}
