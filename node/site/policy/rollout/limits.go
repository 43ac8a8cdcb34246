package rollout

import (
	"fmt"
	"time"

	"fengsui/cascade/issue"
	"fengsui/cascade/wire"
	"fengsui/node/api"
)

// policiesMax is the number of policies at which people can add no more. The rest of the table is left for withdrawals,
// orders, the progress of roll-outs and policies from above.
const policiesMax = wire.DocumentsMax - 1024

// checkRoom refuses a version that the table could not keep. start is zero if the version applies at once.
func checkRoom(history *issue.DocumentInfo, documents int, start time.Time) error {
	if history.Newest() == nil && documents >= policiesMax {
		return api.Problemf(api.CodeRefused, "use the name of an existing or withdrawn policy", "%s", describeFullTable(documents))
	}
	if history.CountScheduled(time.Now(), start) >= issue.ScheduledVersionsMax {
		return api.Problemf(api.CodeRefused, "issue it once the first of them has started",
			"%d versions already wait for their start, which is the limit", issue.ScheduledVersionsMax)
	}
	return nil
}

func describeFullTable(documents int) string {
	return fmt.Sprintf("this site holds %d policies, and takes no new names beyond %d", documents, policiesMax)
}
