package sigma

import (
	"fengsui/analyze/activity"
	"fengsui/capture/event"
)

// ListActivities returns the activities of the wanted categories that rules see in an event.
func ListActivities(e *event.Event, wanted activity.Category) []activity.Activity {
	return sourceKeyOf(e).origin().activitySource.Append(nil, e, wanted)
}
