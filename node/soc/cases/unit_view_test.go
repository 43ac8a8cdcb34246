package cases

import "testing"

func TestAUnitSeesTheStageAndTheDeadlineOfItsTicket(t *testing.T) {
	inTree(t, func(t *testing.T, _, home *site) {
		n := home.open(ticket())
		due := home.view(n).clock("ticket").Due
		seen := must(home.View(t.Context(), archives, n))
		is(t, "running false true", seen.clock("ticket").State, due.IsZero(), seen.clock("ticket").Due.Equal(due))

		home.enter(archives, n, entry(TaskDone, "task", "1"), entry(retestAsked))
		seen = must(home.View(t.Context(), archives, n))
		is(t, "paused retest", seen.clock("ticket").State, seen.Stage.EN)
	})
}
