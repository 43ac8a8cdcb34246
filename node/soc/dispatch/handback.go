package dispatch

import (
	"context"
	"time"

	"fengsui/node/soc/directory"
)

// RecoverFilings reapplies directory changes that this site lost when it was restored from a backup. The
// directory lists the site's organisations, persons and assets. A filing is a directory change that the site has
// reported to its parent. records holds the filings that the parent has sent back, and restored is the time of the
// restore.
func (svc *Service) RecoverFilings(
	ctx context.Context, records [][]byte, restored time.Time,
) (directory.RecoveryResult, error) {
	// The filings were sent with the names of asset owners masked, so recovery needs the same masking function.
	return svc.Directory.RecoverFilings(ctx, records, restored, svc.cfg.MaskOwnerName)
}
