package risk

import (
	"math"
	"slices"
)

// Marks is what is true of an asset.
type Marks uint16

// The marks.
const (
	Important Marks = 1 << iota
	HoldsData
	Unregistered
	Unowned     // it is registered, and of no unit
	Exposed     // it answers clients from outside
	Surveyed    // somebody has lately looked for its weaknesses
	Weak        // it has a high or critical one
	Exploitable // it has one that is known to be exploited
	Reachable   // it lies on an attack path
	Attacked
	Fallen
	Unanswered // nobody has taken one of its high or critical alerts
	Untended   // a grave weakness has waited long for a ticket
	Ticketed
	Overdue // one of its tickets is
)

var markNames = []string{
	"important", "data", "unregistered", "unowned", "exposed", "surveyed", "weak", "exploitable", "reachable", "attacked", "fallen", "unanswered",
	"untended", "ticketed", "overdue",
}

// Has tells whether all of some marks are set.
func (m Marks) Has(all Marks) bool { return m&all == all }

// Set sets marks if something is so.
func (m *Marks) Set(marks Marks, cond bool) {
	if cond {
		*m |= marks
	}
}

// Names lists the marks in words.
func (m Marks) Names() []string {
	names := []string{}
	for i, name := range markNames {
		if m.Has(1 << i) {
			names = append(names, name)
		}
	}
	return names
}

// Threat grades how often an asset has to expect one.
func (m Marks) Threat() int {
	if m.Has(Fallen) {
		return 5
	}
	grade := 2
	for _, reason := range []Marks{Exposed | Reachable, Exploitable, Attacked} {
		if m&reason != 0 {
			grade++
		}
	}
	return grade
}

// measure is a share of assets that costs points.
type measure struct {
	part, name           string
	among, with, without Marks
	points               int // of its part's 100
}

// measures are a judgement, and no setting: a score can be compared only with one that was made the same way.
var measures = []measure{
	{"threat", "attacked", 0, Attacked, 0, 30},
	{"threat", "targeted", 0, Attacked | Weak, 0, 30},
	{"threat", "fallen", 0, Fallen, 0, 40},
	{"asset", "unregistered", 0, Unregistered, 0, 40},
	{"asset", "unowned", 0, Unowned, 0, 20},
	{"asset", "important_reachable", Important, Reachable, 0, 40},
	{"weakness", "unsurveyed", 0, 0, Surveyed, 40},
	{"weakness", "surveyed_weak", Surveyed, Weak, 0, 30},
	{"weakness", "surveyed_exploitable", Surveyed, Exploitable, 0, 30},
	{"data", "data_exposed", HoldsData, Exposed, 0, 30},
	{"data", "data_weak", HoldsData, Weak, 0, 40},
	{"data", "data_attacked", HoldsData, Attacked, 0, 30},
	{"response", "unanswered", Attacked, Unanswered, 0, 40},
	{"response", "untended", Weak, Untended, 0, 30},
	{"response", "overdue", Ticketed, Overdue, 0, 30},
}

func (m measure) counts(a Marks) bool { return a.Has(m.among|m.with) && a&m.without == 0 }

// Chooser returns the test for the assets that an input counts or that have a mark, by its name; for "" all pass.
func Chooser(name string) (chosen func(Marks) bool, known bool) {
	if i := slices.IndexFunc(measures, func(m measure) bool { return m.name == name }); i >= 0 {
		return measures[i].counts, true
	}
	if i := slices.Index(markNames, name); i >= 0 {
		return measure{with: 1 << i}.counts, true
	}
	return measure{}.counts, name == ""
}

// Census counts assets by their marks. That of a city is the sum of its counties'. It is stored, so marks are only ever appended.
type Census map[Marks]int

// Add counts the assets of another in.
func (c Census) Add(other Census) {
	for marks, n := range other {
		c[marks] += n
	}
}

// Count says how many assets have all of some marks.
func (c Census) Count(all Marks) int { return c.count(measure{with: all}) }

func (c Census) count(m measure) (sum int) {
	for marks, n := range c {
		if m.counts(marks) {
			sum += n
		}
	}
	return sum
}

// Posture is how well a set of assets stands, from 0 to 100.
type Posture struct {
	Score  *int   `json:"score,omitempty" doc:"the mean of the parts that have one; absent without assets"`
	Assets int    `json:"assets"`
	Parts  []Part `json:"parts"`
}

// Part is one of the five.
type Part struct {
	Name   string  `json:"name" enum:"threat,asset,weakness,data,response"`
	Score  *int    `json:"score,omitempty" doc:"the share of its points that is left; absent when no input has assets to count among"`
	Inputs []Input `json:"inputs"`
}

// Input is what one share of assets has cost.
type Input struct {
	Name   string  `json:"name"`
	Count  int     `json:"count"`
	Among  int     `json:"among" doc:"with 0 the input is left out"`
	Points int     `json:"points"`
	Lost   float64 `json:"lost" doc:"points × √(count / among)"`
}

// Posture scores the assets. Only shares count, so a county of a hundred stands beside one of ten thousand. They count by their root: one fallen
// machine in a hundred must show, and the worst county must still gain by each that it mends.
func (c Census) Posture() Posture {
	p := Posture{Assets: c.Count(0)}
	for i, m := range measures {
		if i == 0 || m.part != measures[i-1].part {
			p.Parts = append(p.Parts, Part{Name: m.part})
		}
		in := Input{Name: m.name, Count: c.count(m), Among: c.Count(m.among), Points: m.points}
		if in.Among > 0 {
			in.Lost = math.Round(10*float64(m.points)*math.Sqrt(float64(in.Count)/float64(in.Among))) / 10
		}
		part := &p.Parts[len(p.Parts)-1]
		part.Inputs = append(part.Inputs, in)
	}
	var sum, scored float64
	for i, part := range p.Parts {
		var points, lost float64
		for _, in := range part.Inputs {
			if in.Among > 0 {
				points, lost = points+float64(in.Points), lost+in.Lost
			}
		}
		if points > 0 {
			score := math.Round(100 * (points - lost) / points)
			p.Parts[i].Score, sum, scored = new(int(score)), sum+score, scored+1
		}
	}
	if scored > 0 {
		p.Score = new(int(math.Round(sum / scored)))
	}
	return p
}
