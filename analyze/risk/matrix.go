package risk

// Matrix turns two grades, each from 1 (very low) to 5 (very high), into a value, and that into a grade.
type Matrix struct {
	Cells [5][5]int `json:"cells"`
	UpTo  [4]int    `json:"up_to" doc:"the highest values of the grades 1 to 4"`
}

// Method is the three matrices, designed after annex A of GB/T 20984-2007.
type Method struct {
	Likelihood Matrix `json:"likelihood" doc:"rows: threat; columns: weakness"`
	Loss       Matrix `json:"loss" doc:"rows: value; columns: weakness"`
	Risk       Matrix `json:"risk" doc:"rows: loss; columns: likelihood"`
}

var method = Method{
	Likelihood: Matrix{[5][5]int{
		{2, 4, 7, 11, 14},
		{3, 6, 10, 13, 17},
		{5, 9, 12, 16, 20},
		{7, 11, 14, 18, 22},
		{8, 12, 17, 20, 25},
	}, [4]int{5, 11, 16, 21}},
	Loss: Matrix{[5][5]int{
		{2, 4, 6, 10, 13},
		{3, 5, 9, 12, 16},
		{4, 7, 11, 15, 20},
		{5, 8, 14, 19, 22},
		{6, 10, 16, 21, 25},
	}, [4]int{5, 10, 15, 20}},
	Risk: Matrix{[5][5]int{
		{3, 6, 9, 12, 16},
		{5, 8, 11, 15, 18},
		{6, 9, 13, 17, 21},
		{7, 11, 16, 20, 23},
		{9, 14, 20, 23, 25},
	}, [4]int{6, 12, 18, 23}},
}

// Matrices returns the method's matrices, for display.
func Matrices() Method { return method }

// Cell is the result of a matrix lookup.
type Cell struct {
	Value int `json:"value"`
	Grade int `json:"grade"`
}

func (m *Matrix) at(row, column int) Cell {
	c := Cell{Value: m.Cells[row-1][column-1], Grade: 1}
	for _, upperBound := range m.UpTo {
		if c.Value > upperBound {
			c.Grade++
		}
	}
	return c
}

// Factors are the grades that make a risk.
type Factors struct {
	Confidentiality int `json:"confidentiality" minimum:"1" maximum:"5"`
	Integrity       int `json:"integrity" minimum:"1" maximum:"5"`
	Availability    int `json:"availability" minimum:"1" maximum:"5"`
	// Threat is the frequency of the threat, and Weakness is the severity of the vulnerability. Controls is the number
	// of grades by which existing safeguards reduce that severity.
	Threat   int `json:"threat" minimum:"1" maximum:"5" doc:"how often it comes"`
	Weakness int `json:"weakness" minimum:"1" maximum:"5" doc:"how grave it is"`
	Controls int `json:"controls,omitempty" minimum:"0" maximum:"4" doc:"by how many grades what is in place lessens the weakness"`
}

// Rating is a rated risk, with all intermediate results.
type Rating struct {
	// Value is the asset's value: the highest of its confidentiality, integrity and availability grades.
	Value      int  `json:"value" doc:"of the asset: the highest of its three"`
	Threat     int  `json:"threat"`
	Weakness   int  `json:"weakness" doc:"after controls"`
	Likelihood Cell `json:"likelihood"`
	Loss       Cell `json:"loss"`
	Risk       Cell `json:"risk"`
}

// Rate applies the matrices. Grades outside 1 to 5 are clamped.
func (f Factors) Rate() Rating {
	grade := func(n int) int { return min(max(n, 1), 5) }
	r := Rating{
		Value:    grade(max(f.Confidentiality, f.Integrity, f.Availability)),
		Threat:   grade(f.Threat),
		Weakness: grade(f.Weakness - f.Controls),
	}
	r.Likelihood = method.Likelihood.at(r.Threat, r.Weakness)
	r.Loss = method.Loss.at(r.Value, r.Weakness)
	r.Risk = method.Risk.at(r.Loss.Grade, r.Likelihood.Grade)
	return r
}
