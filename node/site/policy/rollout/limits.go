package rollout

import (
	"context"
	"fmt"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/infra/telemetry"
)

// policiesMax is the number of policies at which people can add no more. The rest of the table is left for withdrawals,
// orders, the progress of roll-outs and policies from above.
const policiesMax = wire.DocumentsMax - 1024

// checkTableLimits refuses a version that the table could not keep. start is zero if the version applies at once.
func checkTableLimits(history *issue.DocumentInfo, documents int, start time.Time) error {
	if history.Newest() == nil && documents >= policiesMax {
		return api.Problemf(api.CodeRefused, "use the name of an existing or withdrawn policy", "%s", describeFullTable(documents))
	}
	if history.CountScheduled(time.Now(), start) >= issue.ScheduledVersionsMax {
		return api.Problemf(api.CodeRefused, "issue it once the first of them has started",
			"%d versions already wait for their start, which is the limit", issue.ScheduledVersionsMax)
	}
	return nil
}

// CheckTable is degraded once the policies reach nine tenths of their limit.
func (svc *Service) CheckTable(context.Context) (telemetry.State, string) {
	documents, _ := svc.Store.CountDocuments() // an unreadable ledger is reported elsewhere
	if documents >= policiesMax/10*9 {
		return telemetry.Degraded, describeFullTable(documents)
	}
	return telemetry.OK, ""
}

func describeFullTable(documents int) string {
	return fmt.Sprintf("this site holds %d policies, and takes no new names beyond %d", documents, policiesMax)
}
