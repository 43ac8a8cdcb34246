package backupmod

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/config"
	"fengsui/node/site/backup"
	"fengsui/node/storage/docstore"
)

const scheduleID = "site"

// ScheduleChange is the site's own choice of when and where it is backed up.
type ScheduleChange struct {
	Hours int    `json:"hours" minimum:"1" maximum:"168" doc:"between two backups"`
	Dir   string `json:"dir,omitempty" maxLength:"1024" doc:"on the node's machine; without it, the parent or the default directory"`
}

// BackupSchedule says when and where this node makes backups by itself.
type BackupSchedule struct {
	Every  time.Duration `json:"every_ns" doc:"0 if it makes none"`
	Dir    string        `json:"dir,omitempty"`
	Parent string        `json:"parent,omitempty" doc:"the site that keeps them, if there is no dir"`

	ChosenDir string `json:"chosen_dir,omitempty" doc:"what the site has chosen; empty for the default"`
	FixedBy   string `json:"fixed_by,omitempty" enum:"file,policy" doc:"set if it cannot be changed here"`
}

// ShowSchedule returns the schedule that is in force.
var ShowSchedule = api.Endpoint[api.NoInput, BackupSchedule]{
	Method:  "GET",
	Path:    api.RouteBackups + "/schedule",
	ID:      "backup-schedule",
	Need:    user.RightViewSite,
	Summary: "When and where this node makes backups by itself",
}

// SetSchedule changes the site's schedule.
var SetSchedule = api.Endpoint[api.Body[ScheduleChange], BackupSchedule]{
	Method:   "PUT",
	Path:     api.RouteBackups + "/schedule",
	ID:       "set-backup-schedule",
	Need:     user.RightSystem,
	Approval: user.ApproveSystem,
	Summary:  "Set when and where the site is backed up",
}

// storedSchedule is the site's one document with its choice.
type storedSchedule struct {
	docstore.Head
	ScheduleChange
}

// readChoice returns the zero value if the site has made none, or its ledger cannot be read.
func (m *Module) readChoice() storedSchedule {
	all, _ := m.schedules.All() // backups must go on by the defaults
	if choice := all[scheduleID]; choice != nil {
		return *choice
	}
	return storedSchedule{Head: docstore.Head{ID: scheduleID}}
}

// findScheduleOrigin returns what takes precedence over the site's choice, or "".
func (m *Module) findScheduleOrigin() string {
	file, inForce, defaults := m.Live.Load(), m.ConfigInForce().Backup, config.Default().Backup
	switch {
	case file.IsSet("backup.every") || file.IsSet("backup.dir"):
		return api.OriginFile
	case inForce.Every != defaults.Every || inForce.Dir != defaults.Dir:
		return api.OriginPolicy
	}
	return ""
}

// backupPlan returns the schedule and destination of this node's automatic backups.
func (m *Module) backupPlan() backup.Plan {
	c := m.ConfigInForce().Backup
	plan := backup.Plan{Every: c.Every, Dir: c.Dir}
	if choice := m.readChoice(); choice.Hours > 0 && m.findScheduleOrigin() == "" {
		plan = backup.Plan{Every: time.Duration(choice.Hours) * time.Hour, Dir: choice.Dir}
	}
	// Only the leader holds the link to the parent, and a link of files carries no backups.
	holdsLink := len(m.Cluster.Servers()) == 1 || m.Cluster.IsLeader()
	if c.Parent && holdsLink && !m.tree.SendsFiles() {
		plan.Parent = m.Parent().GetSite()
	}
	if plan.Dir == "" && plan.Parent == "" {
		plan.Dir = backup.FindDefaultDir(m.Config.Data, m.Config.Site, m.Config.Node)
	}
	return plan
}

func (m *Module) showSchedule(context.Context, *api.NoInput) (BackupSchedule, error) {
	plan := m.backupPlan()
	schedule := BackupSchedule{Dir: plan.Dir, ChosenDir: m.readChoice().Dir, FixedBy: m.findScheduleOrigin()}
	if plan.IsActive() {
		schedule.Every = plan.Every
	}
	if plan.Dir == "" {
		schedule.Parent = plan.Parent
	}
	return schedule, nil
}

func (m *Module) setSchedule(ctx context.Context, in *api.Body[ScheduleChange]) (BackupSchedule, error) {
	change := in.Body
	switch m.findScheduleOrigin() {
	case api.OriginFile:
		return BackupSchedule{}, api.Problemf(api.CodeConflict, "change it there, and run fengsui node reload",
			"%s is set in the configuration file", "backup")
	case api.OriginPolicy:
		return BackupSchedule{}, api.Problemf(api.CodeConflict, "", "a site above has set the schedule of backups")
	}
	if change.Dir != "" {
		change.Dir = filepath.Clean(change.Dir)
		if err := m.checkChosenDir(change.Dir); err != nil {
			return BackupSchedule{}, err
		}
	}
	err := docstore.Retry(func() error {
		choice := m.readChoice()
		choice.ScheduleChange = change
		action := fmt.Sprintf("set to every %d hours, to %q", change.Hours, change.Dir)
		return m.Documents().Commit(ctx, "backup schedule", action, m.schedules.Put(&choice))
	})
	if err != nil {
		return BackupSchedule{}, err
	}
	return m.showSchedule(ctx, nil)
}

// checkChosenDir checks a directory that was named over the network.
func (m *Module) checkChosenDir(dir string) error {
	if !filepath.IsAbs(dir) {
		return api.Problemf(api.CodeBadRequest, "", "the directory for backups must be an absolute path")
	}
	if err := backup.CheckDir(dir, m.Config.Data); err != nil {
		return api.Problemf(api.CodeBadRequest, "", "backups cannot go to %s: %v", dir, err)
	}
	return nil
}
