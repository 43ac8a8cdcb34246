package cases

import (
	"cmp"
	"strconv"

	"fengsui/node/soc/plan"
)

const stepPrefix = "step."

// task is a Task with what ticks it off.
type task struct {
	Task
	entry Entry
	needs string // an event, or another task
}

// tasks returns the steps of the procedure, the plan's duties, and what people have added. In a warning or period each site and each unit ticks off its own.
func (c *course) tasks(unit string) (list []task) {
	add := func(t Task, needs string) {
		list = append(list, task{t, Entry{What: TaskDone, Said: map[string]string{"task": t.ID}}, needs})
	}
	if c.Kind == KindIncident && len(c.view.Procedures) > 0 {
		p := c.view.Procedures[0] // steps are told apart by their number alone
		for i, s := range p.Steps {
			n := strconv.Itoa(i + 1)
			t := Task{ID: stepPrefix + n, Do: Word(s.Do), Owner: c.office(cmp.Or(s.By...)).ZH, Clause: p.Clause}
			if s.Act != nil && !c.Drill {
				t.Act, t.Linkage = s.Act.Do, s.Act
			}
			list = append(list, task{Task: t, entry: Entry{What: plan.StepDone, Said: map[string]string{"step": n}}})
		}
	}
	for _, d := range c.view.Duties {
		add(Task{ID: "duty." + d.EN, Do: Word(d.Word), Owner: c.office(c.leadingRole(d.ZH)).ZH, Clause: d.Clause}, "")
	}
	for i, text := range c.Tasks {
		add(Task{ID: strconv.Itoa(i + 1), Do: Word{text, text}}, "")
	}
	for _, e := range c.all(TaskAdded) {
		due, _ := parseMoment(e.Said["until"], c.plan.Zone)
		add(Task{ID: e.id(), Do: Word{e.Text, e.Text}, Owner: e.Said["owner"], Due: due.Ends()}, e.Said["needs"])
	}
	ticks := map[string]*event{}
	for _, e := range c.all(TaskDone, TaskReopened, plan.StepDone) {
		if e.What == plan.StepDone {
			ticks[stepPrefix+e.Said["step"]] = e
		} else if !c.Kind.descends() || e.origin() == c.seat() && e.Unit == unit {
			ticks[e.Said["task"]] = e
		}
	}
	for i := range list {
		if e := ticks[list[i].ID]; e != nil && e.What != TaskReopened {
			list[i].Done, list[i].Who = e.At, e.Who
		}
	}
	return list
}

func (c *course) task(id string) *task {
	for _, t := range c.tasks("") {
		if t.ID == id {
			return &t
		}
	}
	return nil
}

// lock says what a task still waits for.
func (c *course) lock(t *task) *Refusal {
	if t.needs == "" || c.first(t.needs) != nil {
		return nil
	}
	r := c.notBefore(t.needs)
	if other := c.task(t.needs); other != nil {
		if !other.Done.IsZero() {
			return nil
		}
		r.Needs = other.Do
	}
	return r
}
