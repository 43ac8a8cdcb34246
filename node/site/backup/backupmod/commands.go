package backupmod

import (
	"cmp"
	"context"
	"flag"
	"path/filepath"

	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
)

func nodeBackupCommand() command.Command {
	return command.Command{
		Name: "node backup", Args: "[--to DIR] [--hours N] [--json]", Summary: "back up the running site to a directory, encrypted",
		Help: `Copies the site's state, history, observations, intelligence files and keys, and this node's configuration. A second backup into the same
directory copies only what is new; the last seven states are kept. Only the site's recovery key decrypts a backup.
DIR should be on another machine's disk, or on a removable one.
Each backup is test-restored. Without --to it goes where scheduled backups go: to backup.dir, the parent or the default directory.
Logs and traffic events are then copied too (backup.events).
With --hours it makes no backup now, but has the site make one every N hours, to DIR if that is given.

    fengsui node backup --to /mnt/backup/440106` + command.NodeFlagsHelp,
		Run: runNodeBackup,
	}
}

func runNodeBackup(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e).ForNode()
	var dir string
	f.Func("to", "directory of backups", func(v string) (err error) { dir, err = filepath.Abs(v); return err })
	hours := f.Int("hours", 0, "schedule a backup every so many hours")
	// The command takes no positional arguments.
	c, err := f.ParseAndDial(args, 0, 0, "")
	if err != nil {
		return err
	}
	hasHours := false
	f.Visit(func(given *flag.Flag) { hasHours = hasHours || given.Name == "hours" })
	if hasHours {
		return scheduleBackups(ctx, f, c, ScheduleChange{Hours: *hours, Dir: dir})
	}
	progress := e.Progress()
	progress.Show("backing up and test-restoring …")
	b, err := c.Backup(ctx, api.BackupRequest{To: dir})
	progress.Done()
	if err != nil {
		return err
	}
	if *f.JSON {
		return command.PrintJSON(e.Stdout, b)
	}
	verification := e.T("restored on trial")
	if b.UnverifiedReason != "" {
		verification = e.Sprintf("not tried: %s", e.Message(b.UnverifiedReason))
	}
	// b.Index is the Raft index of the last entry in the copied state. b.Segments counts the archive files of the
	// site's history, and b.Copied those that no earlier backup had copied.
	e.Printf("%s: state of %d bytes through entry %d, %d segments, %d of them new; %s\n",
		terminal.Clean(b.ManifestPath),
		b.StateBytes, b.Index, b.Segments, b.Copied, verification)
	if b.IsOnDataDisk {
		e.Notef("it lies on the disk of the data, and would be lost with it\n")
	}
	if b.EventsMissing != "" {
		e.Printf("%s\n", terminal.Clean(e.Message(b.EventsMissing)))
	}
	return nil
}

func scheduleBackups(ctx context.Context, f *command.Flags, c *api.Client, change ScheduleChange) error {
	schedule, err := SetSchedule.Call(ctx, c, api.BodyOf(change))
	if err != nil {
		return err
	}
	if *f.JSON {
		return command.PrintJSON(f.Env.Stdout, schedule)
	}
	f.Printf("a backup is made every %d hours, to %s\n", change.Hours, terminal.Clean(cmp.Or(schedule.Dir, schedule.Parent, "-")))
	return nil
}
