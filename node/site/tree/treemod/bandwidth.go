package treemod

import (
	"context"
	"encoding/json"
	"math"
	"strconv"

	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/module/command"
)

// minUplinkBytesPerSecond (64 kbit/s) sends a batch of records in two seconds. Far below that, a site would look online
// and deliver nothing.
const minUplinkBytesPerSecond = 8000

// uplinkLimitBody examines a request for a limit.
type uplinkLimitBody struct{}

// Validate implements api.BodyValidator.
func (uplinkLimitBody) Validate(body []byte) error {
	var u api.UplinkLimit
	if err := json.Unmarshal(body, &u); err != nil {
		return api.Problemf(api.CodeBadRequest, "", "%v", err)
	}
	if u.Limit != 0 && u.Limit < minUplinkBytesPerSecond {
		return api.Problemf(api.CodeBadRequest, "", "the limit must be at least %d bytes a second (%v Mbit/s), or alerts would not arrive",
			minUplinkBytesPerSecond, minUplinkBytesPerSecond*8/1e6)
	}
	return nil
}

// Holds reports whether the request sets a limit. Ending one needs no approval.
func (uplinkLimitBody) Holds(body []byte) (bool, error) {
	var u api.UplinkLimit
	err := json.Unmarshal(body, &u)
	return u.Limit != 0, err
}

// bandwidthRoutes declares the route that limits the bandwidth of records on the link to the parent, until the node
// restarts.
func (m *Module) bandwidthRoutes(r *api.Router) {
	api.Handle(r, "node", api.Operation{
		Method:  "PUT",
		Path:    api.RouteUplinkBandwidth,
		ID:      "set-upward",
		Audited: true,
		Need:    user.RightSystem,
		Summary: "Change what records may use of the line upward",

		Approval:   user.ApproveSystem,
		ApprovalIf: uplinkLimitBody{},
		Validator:  uplinkLimitBody{},
		NodeLocal:  true,
	}, func(_ context.Context, in *api.Body[api.UplinkLimit]) (api.UplinkLimit, error) {
		m.tree.Bandwidth.Set(in.Body.Limit)
		m.tree.Log.Info("the uplink bandwidth limit for records was changed", "bytes a second", in.Body.Limit)
		return in.Body, nil
	})
}

func uplinkLimitCommand() command.Command {
	return command.Command{
		Name:    "uplink limit",
		Args:    "MBITS|off [--json]",
		Summary: "limit the bandwidth that records use on the link to the parent, at once",
		Help: `The limit is at least 0.064. It lasts until the site's leader restarts; then the configuration applies
(governor.link, governor.upward).

    fengsui uplink limit 2.5` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			if err := f.ParseArgs(args, 1, 1, "megabits a second, or off"); err != nil {
				return err
			}
			// u.Limit is the upload limit in bytes per second. Zero means no limit.
			var u api.UplinkLimit
			if f.Args[0] != "off" {
				mbits, err := strconv.ParseFloat(f.Args[0], 64)
				if err != nil || math.IsNaN(mbits) || mbits <= 0 || mbits > 1e6 {
					return command.Usagef("%q is neither megabits a second nor off", f.Args[0])
				}
				u.Limit = max(int64(mbits*1e6/8), 1) // zero would end the limit
			}
			c, err := f.Client()
			if err != nil {
				return err
			}
			u, err = c.SetUpward(ctx, u)
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, u)
			}
			if u.Limit == 0 {
				e.Printf("records use the link as they need it\n")
			} else {
				e.Printf("records use at most %.3g Mbit/s of the link\n", float64(u.Limit)*8/1e6)
			}
			return nil
		},
	}
}
