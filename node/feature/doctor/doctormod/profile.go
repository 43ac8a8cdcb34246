package doctormod

import (
	"bytes"
	"cmp"
	"context"
	"runtime"
	"runtime/pprof"
	"time"

	"fengsui/federation/task"
	"fengsui/node/api"
	"fengsui/node/auth/user"
)

// The kinds of profile, and the duration of a CPU profile.
const (
	heapProfile = "heap"
	cpuProfile  = "cpu"

	defaultProfileSeconds = 10
	maxProfileSeconds     = 60
)

// RuntimeProfileRequest selects a profile of the node's process.
type RuntimeProfileRequest struct {
	Kind    string `json:"kind" enum:"heap,cpu"`
	Seconds int    `json:"seconds,omitempty" format:"seconds" minimum:"0" maximum:"60" doc:"how long a CPU profile takes; 0 means 10"`
}

// RuntimeProfile holds the names of functions and their costs, and nothing of the node's data.
type RuntimeProfile struct {
	Content []byte `json:"content" doc:"a file for go tool pprof"`
}

// TakeProfile measures where the node's process spends its memory or its processor time.
var TakeProfile = api.Endpoint[api.Body[RuntimeProfileRequest], RuntimeProfile]{
	Method:   "POST",
	Path:     RouteDoctor + "/profile",
	ID:       "take-profile",
	Audited:  true,
	ReadOnly: true,
	Need:     user.RightSystem,
	Summary:  "A heap or CPU profile of the node",
}

func takeProfile(ctx context.Context, in *api.Body[RuntimeProfileRequest]) (RuntimeProfile, error) {
	var out bytes.Buffer
	if in.Body.Kind == heapProfile {
		runtime.GC() // the profile describes the heap at the last collection
		err := pprof.WriteHeapProfile(&out)
		return RuntimeProfile{Content: out.Bytes()}, err
	}
	if err := pprof.StartCPUProfile(&out); err != nil {
		return RuntimeProfile{}, api.Problemf(api.CodeBusy, "try again in a moment", "a CPU profile is already being taken")
	}
	task.Sleep(ctx, time.Duration(cmp.Or(in.Body.Seconds, defaultProfileSeconds))*time.Second)
	pprof.StopCPUProfile()
	return RuntimeProfile{Content: out.Bytes()}, ctx.Err()
}
