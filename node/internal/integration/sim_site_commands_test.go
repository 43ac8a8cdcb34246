package integration

import (
	"context"
	"io"
	"slices"
	"strings"
	"testing"

	"fengsui/internal/limitedsitestest"
	"fengsui/node/module/command"
)

func TestEveryCommandEndsAndTellsTheTruthAboutEachCounty(t *testing.T) {
	runInMixedTree(t, func(m *mixedTree) {
		province := limitedsitestest.Province{
			FindGroup: m.groupAt,
			Run: func(ctx context.Context, name string, args []string, stdin string, output io.Writer) bool {
				env := command.Env{Stdin: strings.NewReader(stdin), Stdout: output, Stderr: output}
				err := m.province.runCommandInEnv(ctx, env, name, args)
				if err != nil {
					sure(io.WriteString(output, "error: "+command.ErrorText(err)))
				}
				return err != nil
			},
		}
		// Only make compat can run the commands that belong to no module, or that need a real program or server.
		names := slices.DeleteFunc(limitedsitestest.ListNames(), func(name string) bool {
			return commandsByName()[name].Run == nil || name == "upgrade" || name == "updates enable"
		})
		province.CheckCommands(m.t, names, offlineCounty, oneWayCounty, weeklyCounty, nonBlockingCounty)
	})
}
