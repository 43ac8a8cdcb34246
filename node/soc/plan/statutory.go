package plan

import (
	"slices"
	"sync"
	"time"
)

// firstStatutoryYear is the year since which 全国年节及纪念日放假办法 gives the present 13 days. Nothing is assumed about
// earlier years.
const firstStatutoryYear = 2025

type monthDay struct{ month, day uint8 }

// festivalDates holds Spring Festival, Qingming, the Dragon Boat Festival and Mid-Autumn, for each year from
// firstStatutoryYear. The dates were computed with github.com/6tail/lunar-go.
var festivalDates = [...][4]monthDay{
	{{1, 29}, {4, 4}, {5, 31}, {10, 6}}, // 2025
	{{2, 17}, {4, 5}, {6, 19}, {9, 25}}, // 2026
	{{2, 6}, {4, 5}, {6, 9}, {9, 15}},   // 2027
	{{1, 26}, {4, 4}, {5, 28}, {10, 3}}, // 2028
	{{2, 13}, {4, 4}, {6, 16}, {9, 22}}, // 2029
	{{2, 3}, {4, 5}, {6, 5}, {9, 12}},   // 2030
	{{1, 23}, {4, 5}, {6, 24}, {10, 1}}, // 2031
	{{2, 11}, {4, 4}, {6, 12}, {9, 19}}, // 2032
	{{1, 31}, {4, 4}, {6, 1}, {9, 8}},   // 2033
	{{2, 19}, {4, 5}, {6, 20}, {9, 27}}, // 2034
	{{2, 8}, {4, 5}, {6, 10}, {9, 16}},  // 2035
	{{1, 28}, {4, 4}, {5, 30}, {10, 4}}, // 2036
	{{2, 15}, {4, 4}, {6, 18}, {9, 24}}, // 2037
	{{2, 4}, {4, 5}, {6, 7}, {9, 13}},   // 2038
	{{1, 24}, {4, 5}, {5, 27}, {10, 2}}, // 2039
	{{2, 12}, {4, 4}, {6, 14}, {9, 20}}, // 2040
	{{2, 1}, {4, 4}, {6, 3}, {9, 10}},   // 2041
	{{1, 22}, {4, 4}, {6, 22}, {9, 28}}, // 2042
	{{2, 10}, {4, 5}, {6, 11}, {9, 17}}, // 2043
	{{1, 30}, {4, 4}, {5, 31}, {10, 5}}, // 2044
	{{2, 17}, {4, 4}, {6, 19}, {9, 25}}, // 2045
	{{2, 6}, {4, 4}, {6, 8}, {9, 15}},   // 2046
	{{1, 26}, {4, 5}, {5, 29}, {10, 4}}, // 2047
	{{2, 14}, {4, 4}, {6, 15}, {9, 22}}, // 2048
	{{2, 2}, {4, 4}, {6, 4}, {9, 11}},   // 2049
	{{1, 23}, {4, 4}, {6, 23}, {9, 30}}, // 2050
	{{2, 11}, {4, 5}, {6, 13}, {9, 19}}, // 2051
	{{2, 1}, {4, 4}, {6, 1}, {9, 7}},    // 2052
	{{2, 19}, {4, 4}, {6, 20}, {9, 26}}, // 2053
	{{2, 8}, {4, 4}, {6, 10}, {9, 16}},  // 2054
	{{1, 28}, {4, 5}, {5, 30}, {10, 5}}, // 2055
	{{2, 15}, {4, 4}, {6, 17}, {9, 24}}, // 2056
	{{2, 4}, {4, 4}, {6, 6}, {9, 13}},   // 2057
	{{1, 24}, {4, 4}, {6, 25}, {10, 2}}, // 2058
	{{2, 12}, {4, 5}, {6, 14}, {9, 21}}, // 2059
	{{2, 2}, {4, 4}, {6, 3}, {9, 9}},    // 2060
	{{1, 21}, {4, 4}, {6, 22}, {9, 28}}, // 2061
	{{2, 9}, {4, 4}, {6, 11}, {9, 17}},  // 2062
	{{1, 29}, {4, 5}, {6, 1}, {10, 6}},  // 2063
	{{2, 17}, {4, 4}, {6, 19}, {9, 25}}, // 2064
	{{2, 5}, {4, 4}, {6, 8}, {9, 15}},   // 2065
	{{1, 26}, {4, 4}, {5, 28}, {10, 3}}, // 2066
	{{2, 14}, {4, 5}, {6, 16}, {9, 23}}, // 2067
	{{2, 3}, {4, 4}, {6, 4}, {9, 11}},   // 2068
	{{1, 23}, {4, 4}, {6, 23}, {9, 29}}, // 2069
	{{2, 11}, {4, 4}, {6, 13}, {9, 19}}, // 2070
	{{1, 31}, {4, 5}, {6, 2}, {9, 8}},   // 2071
	{{2, 19}, {4, 4}, {6, 20}, {9, 26}}, // 2072
	{{2, 7}, {4, 4}, {6, 10}, {9, 16}},  // 2073
	{{1, 27}, {4, 4}, {5, 30}, {10, 5}}, // 2074
	{{2, 15}, {4, 4}, {6, 17}, {9, 24}}, // 2075
	{{2, 5}, {4, 4}, {6, 6}, {9, 12}},   // 2076
	{{1, 24}, {4, 4}, {6, 24}, {10, 1}}, // 2077
	{{2, 12}, {4, 4}, {6, 14}, {9, 20}}, // 2078
	{{2, 2}, {4, 4}, {6, 4}, {9, 10}},   // 2079
	{{1, 22}, {4, 4}, {6, 22}, {9, 28}}, // 2080
}

// listStatutoryHolidays returns a year's holidays for all citizens, in UTC. A day with two holidays is listed twice.
func listStatutoryHolidays(year int) (days []time.Time) {
	dates := []monthDay{{1, 1}, {5, 1}, {5, 2}, {10, 1}, {10, 2}, {10, 3}}
	if i := year - firstStatutoryYear; i < len(festivalDates) {
		spring := festivalDates[i][0]
		dates = append(dates, festivalDates[i][1:]...)
		// Spring Festival lasts from its eve to its third day. time.Date carries a day over into the adjacent month.
		for day := spring.day - 1; day <= spring.day+2; day++ {
			dates = append(dates, monthDay{spring.month, day})
		}
	}
	for _, d := range dates {
		days = append(days, time.Date(year, time.Month(d.month), int(d.day), 0, 0, 0, 0, time.UTC))
	}
	return days
}

// isStatutoryDayOff reports whether a weekday is a statutory holiday, or makes up for one.
func isStatutoryDayOff(day time.Time) bool {
	if day.Year() < firstStatutoryYear {
		return false
	}
	daysOff, isCached := daysOffByYear.Load(day.Year())
	if !isCached {
		daysOff = listDaysOff(day.Year())
		daysOffByYear.Store(day.Year(), daysOff)
	}
	return slices.Contains(daysOff.([]int), day.YearDay())
}

// daysOffByYear caches listDaysOff, because the audit of business systems asks for every event. Dates have years of four
// digits, which bounds it.
var daysOffByYear sync.Map

// listDaysOff returns the numbers of the weekdays that are off. A holiday that falls on a weekend or on another holiday is
// taken on the next working day.
func listDaysOff(year int) (daysOff []int) {
	for _, holiday := range listStatutoryHolidays(year) {
		for isWeekend(holiday) || slices.Contains(daysOff, holiday.YearDay()) {
			holiday = holiday.AddDate(0, 0, 1)
		}
		daysOff = append(daysOff, holiday.YearDay())
	}
	return daysOff
}

func isWeekend(day time.Time) bool {
	return day.Weekday() == time.Saturday || day.Weekday() == time.Sunday
}
