package integration

import (
	"slices"
	"testing"

	"fengsui/internal/limitedsitestest"
)

func TestEveryCommandEndsAndTellsTheTruthAboutEachCounty(t *testing.T) {
	runInMixedTree(t, func(m *mixedTree) {
		province := limitedsitestest.Province{
			FindGroup: m.groupAt,
			Run: func(name string, args []string, stdin string) (string, bool) {
				result := m.province.runCommandWithArgs(name, args, stdin)
				return result.String(), result.err != nil
			},
		}
		// Only make compat can run the commands that belong to no module, or that need a real program or server.
		names := slices.DeleteFunc(limitedsitestest.ListNames(), func(name string) bool {
			return commandsByName()[name].Run == nil || name == "upgrade" || name == "updates enable"
		})
		province.CheckCommands(m.t, names, offlineCounty, oneWayCounty, weeklyCounty, nonBlockingCounty)
	})
}
