package damagemod

import (
	"context"
	"errors"

	"fengsui/node/api"
	"fengsui/node/infra/terminal"
	"fengsui/node/module/command"
	"fengsui/node/storage/datadir"
)

// RouteAcknowledge is the API route that acknowledges losses (damaged files of the data directory), which removes them
// from the node's status.
const RouteAcknowledge = api.Prefix + "/damage/acknowledge"

func (m *Module) routes(r *api.Router) {
	// "node" is the tag under which the OpenAPI document lists the route.
	api.Handle(r, "node", AcknowledgeDamage,
		func(ctx context.Context, in *api.Body[api.LossAcknowledgement]) ([]api.FileLoss, error) {
			// Exactly one of All and Files must be given.
			if in.Body.All == (len(in.Body.Files) > 0) {
				return nil, api.Problemf(api.CodeBadRequest, "", "give either files or all")
			}
			acknowledged, err := m.Inventory.Acknowledge(in.Body.Files...)
			if errors.Is(err, datadir.ErrUnknown) {
				return nil, api.Problemf(api.CodeNotFound, "fengsui node status lists the files", "%v", err)
			} else if err != nil {
				return nil, api.Problemf(api.CodeUnavailable, "", "%v", err)
			}
			for _, l := range acknowledged {
				m.Log.Warn("the loss of a file was acknowledged", "file", l.File, "by", m.ActorName(ctx))
			}
			return describe(acknowledged), nil
		})
}

func commands() []command.Command {
	// 65 is the command's position in the help listing.
	return command.WithOrder(65, command.Command{
		Name:    "node acknowledge",
		Args:    "FILE… | --all [--json]",
		Summary: "accept the loss of damaged files, so that the node is healthy again",
		Help: `A damaged file of the data directory is reported by ` +
			"`fengsui node status`" + `, /healthz and the doctor until it is restored. This ends the report
for files that cannot be restored. FILE is the name that the status shows. It repairs and deletes nothing.

    fengsui node acknowledge shelves.db` + command.NodeFlagsHelp,
		Run: runAcknowledge,
	})
}

func runAcknowledge(ctx context.Context, e command.Env, args []string) error {
	f := command.NewFlags(e).ForNode()
	all := f.Bool("all", false, "every reported file")
	// Accept any number of file names: at least 0, with no maximum.
	c, err := f.ParseAndDial(args, 0, -1, "")
	if err != nil {
		return err
	}
	if *all == (len(f.Args) > 0) {
		return command.Usagef("want either files or --all")
	}
	acknowledged, err := AcknowledgeDamage.Call(ctx, c, api.BodyOf(api.LossAcknowledgement{Files: f.Args, All: *all}))
	if err != nil {
		return err
	}
	// Declare the output as a list in which each printed JSON object is one row.
	f.Rows("")
	if len(acknowledged) == 0 && !*f.JSON {
		e.Printf("no damaged file is reported\n")
	}
	for _, l := range acknowledged {
		if *f.JSON {
			err = command.PrintJSON(e.Stdout, l)
		} else {
			e.Printf("acknowledged %s\n", terminal.Clean(l.File))
		}
	}
	return err
}

// StatusLines returns the lines that `node status` shows for losses, as alternating names and values.
func StatusLines(e command.Env, list []api.FileLoss) (lines []any) {
	for _, l := range list {
		text := e.Sprintf("%s (%s), found %s", l.File, command.Word(l.Problem), command.FormatTime(l.Found))
		if l.More > 0 {
			text += e.Sprintf(", and %d more of its kind", l.More)
		}
		if l.MovedTo != "" {
			text += e.Sprintf(", kept as %s", l.MovedTo)
		}
		// Refilled is the time at which the file's content was restored, or zero if it is still lost. Lost describes
		// the data that the file held.
		if l.Refilled.IsZero() {
			lines = append(lines, "damaged", text, "  lost", l.Lost.In(e.Lang()),
				"  remedy",
				e.Sprintf("%s; to accept the loss: fengsui node acknowledge %s", l.Remedy.In(e.Lang()), l.File))
		} else {
			lines = append(lines, "refilled", text+": "+l.Remedy.In(e.Lang()))
		}
	}
	return lines
}
