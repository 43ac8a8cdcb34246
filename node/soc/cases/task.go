package cases

import (
	"cmp"
	"strconv"

	"fengsui/node/soc/plan"
)

const stepPrefix = "step."

// task is a Task with the entry that a user adds to the case's history to complete it.
type task struct {
	Task
	entry        Entry
	prerequisite string // the kind of an event that must occur first, or the ID of a task that must be done first
	optional     bool   // a step that is taken only if needed
}

// tasks returns the tasks of a case: the steps of its procedure and the duties, both from the emergency plan, and the
// tasks that users have added.
//
// Warnings and key periods (times of heightened protection) are broadcast to the sites below, and each site and each
// unit completes their tasks separately. For those cases, unit selects whose completions are shown.
func (c *caseState) tasks(unit string) (list []task) {
	add := func(t Task, prerequisite string) {
		entry := Entry{What: TaskDone, Attrs: map[string]string{"task": t.ID}}
		list = append(list, task{Task: t, entry: entry, prerequisite: prerequisite})
	}
	// c.evaluated is the result of applying the plan to this case. Each text of the plan is a Word, which has a Chinese
	// (ZH) and an English (EN) form. Clause cites the clause of a regulation on which a task rests. officeName gives a
	// role of the plan the name that it has at the case's site.
	if c.Kind == KindIncident && len(c.evaluated.Procedures) > 0 {
		// Only the first procedure is shown, because steps are identified by their number alone.
		p := c.evaluated.Procedures[0]
		for i, s := range p.Steps {
			n := strconv.Itoa(i + 1)
			// s.By lists the roles that perform the step. The first is shown as the owner.
			t := Task{
				ID:          stepPrefix + n,
				Description: Word(s.Do),
				Owner:       c.officeName(cmp.Or(s.By...)).ZH,
				Clause:      p.Clause,
			}
			// A step may trigger a response action on the site's devices, such as blocking, but never in a drill.
			// Act is the action's name, and ResponseAction is its full definition.
			if s.Act != nil && !c.Drill {
				t.Act = s.Act.Do
				t.ResponseAction = s.Act
			}
			entry := Entry{What: plan.StepDone, Attrs: map[string]string{"step": n}}
			list = append(list, task{Task: t, entry: entry, optional: s.May})
		}
	}
	// A duty is a sentence of the plan. Its owner is the role with which the Chinese sentence begins (leadingRole).
	for _, d := range c.evaluated.Duties {
		add(Task{
			ID:          "duty." + d.EN,
			Description: Word(d.Word),
			Owner:       c.officeName(c.leadingRole(d.ZH)).ZH,
			Clause:      d.Clause,
		}, "")
	}
	// A user's text is not translated, so it serves for both languages of a Word.
	for i, text := range c.Tasks {
		add(Task{ID: strconv.Itoa(i + 1), Description: Word{text, text}}, "")
	}
	for _, e := range c.all(TaskAdded) {
		due, _ := parseDueTime(e.Attrs["until"], c.plan.Zone)
		add(Task{
			ID:          e.id(),
			Description: Word{e.Text, e.Text},
			Owner:       e.Attrs["owner"],
			Due:         due.LastInstant(),
		}, e.Attrs["needs"])
	}
	// completions holds the last event that completed or reopened each task.
	completions := map[string]*event{}
	for _, e := range c.all(TaskDone, TaskReopened, plan.StepDone) {
		if e.What == plan.StepDone {
			completions[stepPrefix+e.Attrs["step"]] = e
			continue
		}
		// actingSite is this site if the case comes from a site above, and otherwise the case's own site.
		isOwnCompletion := e.origin() == c.actingSite() && e.Unit == unit
		if !c.Kind.isBroadcast() || isOwnCompletion {
			completions[e.Attrs["task"]] = e
		}
	}
	for i := range list {
		if e := completions[list[i].ID]; e != nil && e.What != TaskReopened {
			list[i].Done, list[i].Who = e.At, e.Who
		}
	}
	return list
}

// task returns the task with the given ID, or nil. It shows the completions of the site itself, not those of a unit.
func (c *caseState) task(id string) *task {
	for _, t := range c.tasks("") {
		if t.ID == id {
			return &t
		}
	}
	return nil
}

// refuseBlockedTask returns a refusal that names a task's unmet prerequisite, or nil.
func (c *caseState) refuseBlockedTask(t *task) *Refusal {
	// The prerequisite is either a kind of event, which must have occurred, or the ID of a task, which must be done.
	if t.prerequisite == "" || c.first(t.prerequisite) != nil {
		return nil
	}
	// The refusal's Needs names the prerequisite as an event. For a task, it is replaced by the task's description.
	r := c.refuseUntil(t.prerequisite)
	if other := c.task(t.prerequisite); other != nil {
		if !other.Done.IsZero() {
			return nil
		}
		r.Needs = other.Description
	}
	return r
}
