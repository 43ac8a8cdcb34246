package backupmod

import (
	"context"
	"path/filepath"

	"fengsui/node/api"
	"fengsui/node/auth/user"
)

func backupRoutes(r *api.Router, backups *Module) {
	// "node" is the tag under which the OpenAPI document lists the operation.
	api.Handle(r, "node", api.Operation{
		Method:      "POST",
		Path:        api.RouteBackups,
		ID:          "backup",
		Audited:     true,
		Need:        user.RightSystem,
		LongRunning: true,
		Summary:     "Copy the site to a directory on the node's machine",
	}, func(ctx context.Context, in *api.Body[api.BackupRequest]) (api.Backup, error) {
		// An empty path selects the destination of scheduled backups. Outside the configured directories, a network
		// caller may name only one that holds nothing else.
		if in.Body.To != "" && r.CheckPath(ctx, in.Body.To) != nil {
			in.Body.To = filepath.Clean(in.Body.To)
			if err := backups.checkChosenDir(in.Body.To); err != nil {
				return api.Backup{}, err
			}
		}
		return backups.Backup(ctx, in.Body)
	})
	api.Handle(r, "node", ShowSchedule, backups.showSchedule)
	api.Handle(r, "node", SetSchedule, backups.setSchedule)
}
