package detectionmod

import (
	"context"
	"errors"
	"io"

	"fengsui/analyze/scenario"
	"fengsui/node/api"
	"fengsui/node/auth/user"
	"fengsui/node/module/command"
	"fengsui/node/siem/behavior"
)

// CommonDomainList holds the domains that many of a node's hosts use.
type CommonDomainList struct {
	Domains []string `json:"domains"`
}

// CommonDomains lists the domains that a node has learnt to be common.
var CommonDomains = api.Endpoint[api.NoInput, CommonDomainList]{
	Method:  "GET",
	Path:    api.Prefix + "/scenarios/common-domains",
	ID:      "common-domains",
	Need:    user.RightPolicies,
	Summary: "The domains that many of this node's hosts use",
}

func commonDomainRoutes(r *api.Router, behaviours *behavior.Service) {
	api.Handle(r, "policies", CommonDomains, func(context.Context, *api.NoInput) (CommonDomainList, error) {
		return CommonDomainList{Domains: append([]string{}, behaviours.CommonDomains()...)}, nil
	})
}

func scenarioCommonCommand() command.Command {
	return command.Command{
		Name: "scenario common", Args: "[--name NAME] [--json]",
		Summary: "print this node's common domains, to issue them to the sites below",
		Help: `A domain is common when ten of this node's hosts use it, and it has been in use on more than two days.
Once the list is issued, no site below reports calls to these domains as beacons, so read it first.
--name names the document; sites that both issue one need different names.

    fengsui scenario common > common.yaml
    fengsui policy issue scenario common common.yaml` + command.NodeFlagsHelp,
		Run: func(ctx context.Context, e command.Env, args []string) error {
			f := command.NewFlags(e).ForNode()
			name := f.String("name", "common-domains", "")
			c, err := f.ParseAndDial(args, 0 /* minArgs */, 0 /* maxArgs */, "" /* argsUsage */)
			if err != nil {
				return err
			}
			list, err := CommonDomains.Call(ctx, c, api.NoInput{})
			if err != nil {
				return err
			}
			if *f.JSON {
				return command.PrintJSON(e.Stdout, list)
			}
			if len(list.Domains) == 0 {
				return errors.New("no domain is common yet: the node needs three days of traffic from at least ten hosts")
			}
			_, err = io.WriteString(e.Stdout, scenario.FormatCommonDomains(*name, list.Domains))
			return err
		},
	}
}
