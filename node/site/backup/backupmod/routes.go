package backupmod

import (
	"context"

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
		// CheckPath limits a network caller to the configured directories. An empty path is allowed, and selects the
		// destination of scheduled backups.
		if err := r.CheckPath(ctx, in.Body.To); err != nil && in.Body.To != "" {
			return api.Backup{}, err
		}
		return backups.Backup(ctx, in.Body)
	})
}
