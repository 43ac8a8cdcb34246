package plan

import (
	"fmt"
	"strings"
	"sync"
)

// nationalCodes holds the code of each class in annex B of GB/T 20986-2023, by the class's English name. The default
// plan lists the classes in the standard's order, so their codes follow from their places.
var nationalCodes = sync.OnceValue(func() map[string]string {
	p, err := Load("default")
	if err != nil {
		return nil // a test verifies that every built-in plan parses
	}
	codes := map[string]string{}
	var group, place int
	for i, c := range p.Classes {
		if i == 0 || c.Group != p.Classes[i-1].Group {
			group++
			place = 0
		}
		place++
		switch {
		case c.Word == c.Group: // the tenth class, "other incident", has no sub-classes
			codes[c.EN] = "99999"
		case strings.HasPrefix(c.ZH, "其他"):
			codes[c.EN] = fmt.Sprintf("%02d999", group)
		default:
			codes[c.EN] = fmt.Sprintf("%02d%03d", group, place)
		}
	}
	return codes
})

// NationalCode returns the five digits of a class in GB/T 20986-2023, or "" for a class that a site has added.
func (c Class) NationalCode() string {
	if c.EN == "" {
		return ""
	}
	return nationalCodes()[c.EN]
}

// omitsNationalRow reports whether path lies in a row of the parent's level tables that rests on GB/T 20986, and the
// plan below has no such row. That plan was written before the row was shipped, and stays valid until it is corrected.
func omitsNationalRow(ownValues, parentValues map[string]string, path string) bool {
	rest, isRow := strings.CutPrefix(path, "levels/tables/")
	number, _, _ := strings.Cut(rest, "/")
	row := "levels/tables/" + number
	return isRow && strings.HasPrefix(parentValues[row+"/clause"], "GB/T 20986") && ownValues[row+"/level"] == ""
}
