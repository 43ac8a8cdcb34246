package casesmod

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"fengsui/federation/task"
	"fengsui/gmcrypto/sealfile"
	"fengsui/node/infra/background"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/triage/triagemod"
)

// The evidence of each alert group of an open incident is attached to it as the file GROUP.evidence. It is then
// replicated and backed up with the ledger, and outlives the node that captured it.
//
// All staff may fetch the files of a case, but packets need the right "raw", a reason and perhaps an approver. The file
// is therefore encrypted, and is read only through triagemod.Adapter.FetchEvidence.
const (
	evidenceSuffix = ".evidence"
	// These bound the copies in one incident, so that people can still attach their own files.
	evidenceFilesMax = 30
	evidenceBytesMax = 16 << 20

	evidencePollInterval = 5 * time.Second
	evidenceText         = "证据副本（已加密），在告警的证据页查看"
)

// program is the caller of what this file does.
var program = cases.Caller{Staff: true}

// runWithEvidence runs the engine, and copies evidence beside it.
func (m *Module) runWithEvidence(ctx context.Context) error {
	ctx, tasks := task.WithContext(ctx)
	defer tasks.Close()
	// Like the scheduled backups, this is done only by a node that has its process to itself.
	if m.Standalone {
		tasks.Go(func() {
			m.Jobs.Run(ctx, background.Job{
				Name:  "copy evidence into incidents",
				Pass:  background.Every(evidencePollInterval, m.newEvidenceCopier()),
				Delay: evidencePollInterval,
			})
		})
	}
	return m.Engine.Run(ctx)
}

// evidenceJob is the progress of one copy. Evidence may be out of reach for days, so failures are retried ever later.
type evidenceJob struct {
	isDone  bool
	retry   task.Backoff
	retryAt time.Time
}

// newEvidenceCopier returns a function that attempts the copies that are due.
func (m *Module) newEvidenceCopier() func(context.Context) error {
	type key struct{ incident, group string }
	jobs := map[key]*evidenceJob{}
	return func(ctx context.Context) error {
		open, err := m.listOwnIncidents(ctx)
		if err != nil {
			return err
		}
		current := map[key]*evidenceJob{}
		for _, row := range open {
			for _, group := range row.Groups {
				job := jobs[key{row.Number, group}]
				if job == nil {
					job = &evidenceJob{retry: task.Backoff{First: evidencePollInterval, Max: time.Hour}}
				}
				current[key{row.Number, group}] = job
				if job.isDone || time.Now().Before(job.retryAt) {
					continue
				}
				job.isDone, err = m.attachEvidence(ctx, row.Number, group)
				job.retryAt = time.Now().Add(job.retry.Next())
				if err != nil {
					// Many alerts have no evidence, because their node keeps no packets.
					m.Log.Debug("evidence was not copied", "incident", row.Number, "group", group, "error", err)
				}
			}
		}
		jobs = current
		return nil
	}
}

// listOwnIncidents returns the open incidents of this site, and those that it has opened for a site or probe below it.
func (m *Module) listOwnIncidents(ctx context.Context) (rows []cases.Row, _ error) {
	filter := cases.Filter{Kind: cases.KindIncident, State: "open", Limit: 500}
	for {
		page, err := m.Engine.List(ctx, program, filter)
		for _, row := range page.Rows {
			if row.Site == m.Site || strings.HasPrefix(row.Number, m.Site.String()+"-") {
				rows = append(rows, row)
			}
		}
		if err != nil || page.Next == "" {
			return rows, err
		}
		filter.After = page.Next
	}
}

// attachEvidence attaches the evidence of a group to an incident, unless it has been attached before.
func (m *Module) attachEvidence(ctx context.Context, number, group string) (isDone bool, err error) {
	view, err := m.Engine.View(ctx, program, number)
	if err != nil {
		return false, err
	}
	name := group + evidenceSuffix
	// The timeline also names the files that somebody has withdrawn, which must not come back.
	isOwnCopy := func(l cases.Line) bool { return l.Site == m.Site && l.Attrs["name"].EN == name }
	if slices.ContainsFunc(view.Timeline, isOwnCopy) {
		return true, nil
	}
	files, size := 0, int64(0)
	for _, f := range view.Files {
		if f.StoredHere && strings.HasSuffix(f.Name, evidenceSuffix) {
			files++
			size += f.Bytes
		}
	}
	if files >= evidenceFilesMax || size >= evidenceBytesMax {
		m.Log.Warn("an incident keeps no more copies of evidence", "incident", number, "group", group)
		return true, nil
	}
	evidence, err := m.triage.Service.CopyEvidence(ctx, group, number)
	if evidence == nil {
		return false, err
	}
	var content bytes.Buffer
	w, err := sealfile.NewWriter(&content, m.Cred.Sealer, name)
	if err == nil {
		err = errors.Join(json.NewEncoder(w).Encode(evidence), w.Close())
	}
	if err == nil {
		_, err = m.Engine.Attach(ctx, program, number,
			cases.Upload{Name: name, Content: content.Bytes(), Text: evidenceText})
	}
	if errors.Is(err, cases.ErrInvalid) {
		m.Log.Warn("evidence does not fit into its incident", "incident", number, "group", group, "error", err)
		return true, nil
	}
	return err == nil, err
}

// readEvidenceCopies returns the copies that this site's incidents, open or closed, keep of a group's evidence.
func (m *Module) readEvidenceCopies(ctx context.Context, group string) (copies []triagemod.EvidenceCopy, _ error) {
	found, failures := m.Engine.List(ctx, program, cases.Filter{Kind: cases.KindIncident, Group: group})
	for _, row := range found.Rows {
		view, err := m.Engine.View(ctx, program, row.Number)
		failures = errors.Join(failures, err)
		for _, f := range view.Files {
			if !f.StoredHere || f.Name != group+evidenceSuffix {
				continue
			}
			kept, err := m.readEvidenceCopy(ctx, row.Number, f)
			if err == nil {
				copies = append(copies, kept)
			}
			failures = errors.Join(failures, err)
		}
	}
	return copies, failures
}

func (m *Module) readEvidenceCopy(ctx context.Context, number string, f cases.File) (kept triagemod.EvidenceCopy, _ error) {
	file, err := m.Engine.File(ctx, program, number, f.SM3)
	if err != nil {
		return kept, err
	}
	r, err := sealfile.NewReader(bytes.NewReader(file.Content), m.Cred.Sealer, f.Name)
	if err == nil {
		err = json.NewDecoder(r).Decode(&kept)
	}
	return kept, err
}
