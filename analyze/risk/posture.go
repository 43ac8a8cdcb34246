package risk

import (
	"math"
	"slices"
)

// Marks is a bit set of an asset's properties.
type Marks uint16

// These are the properties of an asset. A unit is the organization that is responsible for an asset.
const (
	Important Marks = 1 << iota
	HoldsData
	Unregistered
	Unowned     // registered, but assigned to no unit
	Exposed     // it answers clients from outside
	Scanned     // recently checked for vulnerabilities
	Vulnerable  // has a high or critical vulnerability
	Exploitable // has a vulnerability that is known to be exploited
	Reachable   // is on an attack path
	Attacked
	Compromised
	AlertUnclaimed // has an unclaimed high or critical alert
	VulnUnticketed // a severe vulnerability has long had no ticket
	Ticketed
	Overdue // has an overdue ticket
	// Unwatched means that its site has no source of traffic or logs, so that no attack would be seen. It describes the
	// site, and has no name among the marks of an asset.
	Unwatched
)

// markNames holds the external name of each mark, in bit order. Some differ from the Go names: "surveyed" is Scanned,
// "weak" is Vulnerable, "fallen" is Compromised, "unanswered" is AlertUnclaimed, and "untended" is VulnUnticketed.
var markNames = []string{
	"important", "data", "unregistered", "unowned", "exposed", "surveyed",
	"weak", "exploitable", "reachable", "attacked", "fallen", "unanswered",
	"untended", "ticketed", "overdue",
}

// Has reports whether all the given marks are set.
func (m Marks) Has(all Marks) bool { return m&all == all }

// Set sets marks if cond is true.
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

// ThreatGrade grades how often the asset can expect to be attacked, from 2 to 5. A compromised asset has 5. Otherwise
// the grade rises by one for each of three reasons: the asset is exposed or reachable, it is exploitable, or it was
// attacked.
func (m Marks) ThreatGrade() int {
	if m.Has(Compromised) {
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

// measure is a proportion of assets that lowers the posture score. The score has five parts, such as "threat" and
// "data", and each measure belongs to one part.
//
// The denominator is the number of assets that have one of the marks in population, if it has any, and none in exempt.
// The numerator counts those of them that also have all the marks in required, and none in excluded.
type measure struct {
	part, name         string
	population, exempt Marks
	required, excluded Marks
	points             int // the most that it can cost, out of its part's 100
}

// measures are deliberately not configurable, because scores are comparable only if they are computed in the same way.
// The measures of one part must be adjacent.
var measures = []measure{
	{part: "threat", name: "attacked", exempt: Unwatched, required: Attacked, points: 30},
	{part: "threat", name: "targeted", exempt: Unwatched, required: Attacked | Vulnerable, points: 30},
	{part: "threat", name: "fallen", exempt: Unwatched, required: Compromised, points: 40},
	{part: "asset", name: "unregistered", required: Unregistered, points: 40},
	{part: "asset", name: "unowned", exempt: Unregistered, required: Unowned, points: 20},
	{part: "asset", name: "important_reachable", population: Important, required: Reachable, points: 40},
	{part: "weakness", name: "unsurveyed", excluded: Scanned, points: 40},
	// Traffic reveals vulnerabilities too, also on assets that nobody has scanned.
	{part: "weakness", name: "surveyed_weak", population: Scanned | Vulnerable, required: Vulnerable, points: 30},
	{part: "weakness", name: "surveyed_exploitable", population: Scanned | Exploitable, required: Exploitable, points: 30},
	{part: "data", name: "data_exposed", population: HoldsData, required: Exposed, points: 30},
	{part: "data", name: "data_weak", population: HoldsData, required: Vulnerable, points: 40},
	{part: "data", name: "data_attacked", population: HoldsData, exempt: Unwatched, required: Attacked, points: 30},
	{part: "response", name: "unanswered", population: Attacked, required: AlertUnclaimed, points: 40},
	{part: "response", name: "untended", population: Vulnerable, required: VulnUnticketed, points: 30},
	{part: "response", name: "overdue", population: Ticketed, required: Overdue, points: 30},
}

// counts reports whether an asset with these marks belongs to the measure's numerator.
func (m measure) counts(marks Marks) bool {
	applies := (m.population == 0 || marks&m.population != 0) && marks&m.exempt == 0
	return applies && marks.Has(m.required) && marks&m.excluded == 0
}

// Selector returns a predicate for the assets that the named measure counts, or that have the named mark. For "" it
// accepts all.
func Selector(name string) (selects func(Marks) bool, known bool) {
	if i := slices.IndexFunc(measures, func(m measure) bool { return m.name == name }); i >= 0 {
		return measures[i].counts, true
	}
	if i := slices.Index(markNames, name); i >= 0 {
		return measure{required: 1 << i}.counts, true
	}
	return measure{}.counts, name == ""
}

// Census counts assets by their marks. A site's census is the sum of those of the sites below it, as a city's is of its
// counties'. A census is stored, so the bits of existing marks must not change, and new marks may only be appended.
type Census map[Marks]int

// Add adds the counts of another census.
func (c Census) Add(other Census) {
	for marks, n := range other {
		c[marks] += n
	}
}

// Count returns the number of assets that have all the given marks.
func (c Census) Count(all Marks) int { return c.count(measure{required: all}) }

func (c Census) count(m measure) (sum int) {
	for marks, n := range c {
		if m.counts(marks) {
			sum += n
		}
	}
	return sum
}

// Posture is the security score of a set of assets, from 0 to 100.
type Posture struct {
	Score  *int   `json:"score,omitempty" doc:"the mean of the parts that have one; absent without assets"`
	Assets int    `json:"assets"`
	Parts  []Part `json:"parts"`
}

// Part is one of the five parts of a Posture.
type Part struct {
	Name string `json:"name" enum:"threat,asset,weakness,data,response"`
	// Score is the percentage of the part's points that was not lost. It is nil if none of its inputs applies to any
	// asset.
	Score  *int    `json:"score,omitempty" doc:"the share of its points that is left; absent when no input has assets to count among"`
	Inputs []Input `json:"inputs"`
}

// Input is the result of one measure: a proportion of assets, with the points that it cost.
type Input struct {
	Name  string `json:"name"`
	Count int    `json:"count"`
	// Among is the denominator of the proportion. If it is 0, the input does not count towards the score.
	Among  int     `json:"among" doc:"with 0 the input is left out"`
	Points int     `json:"points"`
	Lost   float64 `json:"lost" doc:"points × √(count / among)"`
}

// Posture scores the assets. Only proportions count, so a county with a hundred assets is comparable to one with ten
// thousand. The square root of each proportion is used, so that one compromised machine in a hundred is visible, and
// the worst county still gains from each fix.
func (c Census) Posture() Posture {
	p := Posture{Assets: c.Count(0)} // no marks are required, so this counts all assets
	for i, m := range measures {
		if i == 0 || m.part != measures[i-1].part {
			p.Parts = append(p.Parts, Part{Name: m.part})
		}
		among := c.count(measure{population: m.population, exempt: m.exempt})
		in := Input{Name: m.name, Count: c.count(m), Among: among, Points: m.points}
		if in.Among > 0 {
			proportion := float64(in.Count) / float64(in.Among)
			in.Lost = math.Round(10*float64(m.points)*math.Sqrt(proportion)) / 10 // rounded to one decimal
		}
		part := &p.Parts[len(p.Parts)-1]
		part.Inputs = append(part.Inputs, in)
	}
	// Score each part that has an applicable input. The overall score is the mean of these.
	var sum, scoredParts float64
	for i, part := range p.Parts {
		var points, lost float64
		for _, in := range part.Inputs {
			if in.Among > 0 {
				points = points + float64(in.Points)
				lost = lost + in.Lost
			}
		}
		if points > 0 {
			score := math.Round(100 * (points - lost) / points)
			p.Parts[i].Score = new(int(score))
			sum = sum + score
			scoredParts = scoredParts + 1
		}
	}
	if scoredParts > 0 {
		p.Score = new(int(math.Round(sum / scoredParts)))
	}
	return p
}
