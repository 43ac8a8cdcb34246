package dispatch

import (
	"context"
	"time"

	"fengsui/node/soc/directory"
)

// RecoverFilings applies the site's own filings that the parent has returned after a restore.
func (svc *Service) RecoverFilings(
	ctx context.Context, records [][]byte, restored time.Time,
) (directory.RecoveryResult, error) {
	return svc.Directory.RecoverFilings(ctx, records, restored, svc.cfg.MaskOwnerName)
}
