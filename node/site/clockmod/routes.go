package clockmod

import (
	"context"
	"errors"
	"time"

	"fengsui/node/api"
	"fengsui/node/infra/beijing"
	"fengsui/node/infra/clockguard"
)

// Routes of the clock.
const (
	RouteClock         = api.Prefix + "/clock"
	RouteConfirmations = RouteClock + "/confirmations"
)

// ClockConfirmation confirms that a node's clock is correct.
type ClockConfirmation struct {
	Time time.Time `json:"time" doc:"the right time; the call is refused if the node's clock is over an hour from it"`
}

func (m *Module) addRoutes(r *api.Router) {
	const tag = "node"
	api.HandleStored(r, tag, GetClock, func(context.Context, *api.NoInput) (clockguard.ClockStatus, error) {
		return m.Clock.Status(), nil
	})

	api.HandleStored(r, tag, ConfirmClock, m.confirmClock)
}

func (m *Module) confirmClock(ctx context.Context, in *api.Body[ClockConfirmation]) (clockguard.ClockStatus, error) {
	err := m.Clock.Confirm(in.Body.Time)
	if mismatch, ok := errors.AsType[*clockguard.MismatchError](err); ok {
		return clockguard.ClockStatus{}, api.Problemf(api.CodeBadRequest, "correct the machine's clock", "%v", mismatch)
	}
	if err != nil {
		return clockguard.ClockStatus{}, err
	}
	m.Recorder.RecordEvent(ctx, "node "+m.Config.Node, "confirmed the clock at "+beijing.Stamp(in.Body.Time))
	return m.Clock.Status(), nil
}
