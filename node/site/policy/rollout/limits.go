package rollout

import (
	"context"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/node/api"
	"fengsui/node/infra/telemetry"
	"fengsui/node/site/sitehealth"
)

// policiesMax is the number of policies at which people can add no more. The rest of the table is left for withdrawals,
// orders, the progress of roll-outs and policies from above.
const policiesMax = wire.DocumentsMax - 1024

// checkTableLimits refuses a version that the table could not keep. start is zero if the version applies at once.
func checkTableLimits(history *issue.DocumentInfo, documents int, start time.Time) error {
	if history.Newest() == nil && documents >= policiesMax {
		reason := sitehealth.PoliciesNearLimit.Sprint(documents, policiesMax)
		return api.Problemf(api.CodeRefused, "use the name of an existing or withdrawn policy", "%s", reason)
	}
	if history.CountScheduled(time.Now(), start) >= issue.ScheduledVersionsMax {
		return api.Problemf(api.CodeRefused, "issue it once the first of them has started",
			"%d versions already wait for their start, which is the limit", issue.ScheduledVersionsMax)
	}
	return nil
}

// CheckTable is degraded once the policies reach nine tenths of their limit.
func (svc *Service) CheckTable(context.Context) []telemetry.Problem {
	documents, _ := svc.Store.CountDocuments() // an unreadable ledger is reported elsewhere
	if documents >= policiesMax/10*9 {
		return sitehealth.PoliciesNearLimit.Degraded(documents, policiesMax)
	}
	return nil
}
