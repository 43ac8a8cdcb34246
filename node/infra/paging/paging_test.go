package paging

import (
	"math"
	"slices"
	"testing"
)

func TestSliceAndContainsSelectTheSamePage(t *testing.T) {
	list := []int{0, 1, 2, 3, 4}
	for _, c := range []struct {
		offset, limit int
		want          []int
	}{
		{0, 2, []int{0, 1}},
		{3, 5, []int{3, 4}},
		{5, 1, nil},
		{2, 0, nil},
		{2, math.MaxInt, []int{2, 3, 4}},
		{math.MaxInt, 1, nil},
		{math.MaxInt, math.MaxInt, nil},
		{math.MinInt, 1, []int{0}},
		{1, math.MinInt, nil},
	} {
		page, total := Slice(list, c.offset, c.limit)
		if !slices.Equal(page, c.want) || total != len(list) {
			t.Errorf("offset %d, limit %d: %v of %d, want %v", c.offset, c.limit, page, total, c.want)
		}
		for index := range list {
			if Contains(index, c.offset, c.limit) != slices.Contains(c.want, index) {
				t.Errorf("offset %d, limit %d: Contains is wrong about row %d", c.offset, c.limit, index)
			}
		}
	}
}
