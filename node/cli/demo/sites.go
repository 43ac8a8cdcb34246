package demo

import (
	_ "embed"
	"fmt"
	"strings"
)

// The GB/T 2260 codes of the scenario's sites.
const (
	province      = "440000"
	city          = "440100"
	county        = "440106"
	siblingCounty = "440111"
	otherCity     = "440300"
	thirdCounty   = "440303"
)

// guangdong has one line for each city: the city, followed by its counties. Each site is written as its code directly
// followed by its name. The lines are in the order in which the demo adds the cities, and the first few cities lie far
// apart on the map.
//
//go:embed guangdong.txt
var guangdong string

const codeDigits = len(province)

// cities returns the codes of the province's cities.
func cities() (codes []string) {
	for line := range strings.Lines(guangdong) {
		codes = append(codes, line[:codeDigits])
	}
	return codes
}

// counties returns the county codes of the first cityCount cities: the first county of each city, then the second of
// each, and so on.
func counties(cityCount int) (codes []string) {
	lines := strings.Split(guangdong, "\n")[:cityCount]
	for column, more := 1, true; more; column++ {
		more = false
		for _, line := range lines {
			if sites := strings.Fields(line); column < len(sites) {
				codes = append(codes, sites[column][:codeDigits])
				more = true
			}
		}
	}
	return codes
}

func siteName(code string) string {
	if code == province {
		return "广东省"
	}
	for site := range strings.FieldsSeq(guangdong) {
		if site[:codeDigits] == code {
			return site[codeDigits:]
		}
	}
	return code
}

// parentOf returns the province for a city, whose code ends in 00, and the city for a county.
func parentOf(code string) string {
	if strings.HasSuffix(code, "00") {
		return province
	}
	return code[:4] + "00"
}

// siteLabel returns a site's code and name.
func siteLabel(code string) string { return code + " " + siteName(code) }

// Shape is the size of a province whose sites have one node each. It is a flag value of the form 1,21,122. The zero
// Shape means that the flag is not set.
type Shape struct{ Cities, Counties int }

// String formats the shape in the form that Set accepts.
func (s *Shape) String() string { return fmt.Sprintf("1,%d,%d", s.Cities, s.Counties) }

// Set parses a shape, which must not exceed the cities and counties of Guangdong.
func (s *Shape) Set(text string) error {
	var parsed Shape
	if _, err := fmt.Sscanf(text, "1,%d,%d", &parsed.Cities, &parsed.Counties); err != nil || parsed.String() != text {
		return fmt.Errorf("%q is not a valid shape: write one province, its cities and its counties, such as 1,21,122",
			text)
	}
	if parsed.Cities < 1 || parsed.Cities > len(cities()) {
		return fmt.Errorf("the province has 1 to %d cities, not %d", len(cities()), parsed.Cities)
	}
	if maxCounties := len(counties(parsed.Cities)); parsed.Counties < 1 || parsed.Counties > maxCounties {
		return fmt.Errorf("these cities have 1 to %d counties, not %d", maxCounties, parsed.Counties)
	}
	*s = parsed
	return nil
}
