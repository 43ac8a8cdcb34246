package dispatch

import (
	"context"
	"time"

	"fengsui/node/soc/directory"
)

// TakeBack applies the site's own filings that the parent has handed back after a restore.
func (o *Service) TakeBack(ctx context.Context, records [][]byte, restored time.Time) (directory.RecoveryResult, error) {
	return o.Directory.RecoverFilings(ctx, records, restored, o.cfg.Mask)
}
