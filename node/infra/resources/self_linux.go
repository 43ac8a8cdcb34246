package resources

import (
	"errors"
	"fmt"

	"golang.org/x/sys/unix"
)

// readingsPerLimitRefresh is how many readings pass before the limits are read again. They rarely change, and the
// kernel has to count all its memory to answer.
const readingsPerLimitRefresh = 60

// Self returns a function that measures this process's resource usage. The function is not safe for concurrent use.
func Self() func() (Reading, error) {
	var limit Reading
	readings := 0
	return func() (Reading, error) {
		var u unix.Rusage
		if err := unix.Getrusage(unix.RUSAGE_SELF, &u); err != nil {
			return Reading{}, fmt.Errorf("reading processor time: %w", err)
		}
		rss, ok := parseResident(readFileOrEmpty("/proc/self/statm"))
		if !ok {
			return Reading{}, errors.New("reading /proc/self/statm: no resident memory in it")
		}
		if readings%readingsPerLimitRefresh == 0 {
			cpuMax, memoryMax := readCgroupLimits(readFileOrEmpty)
			limit.Processors, limit.Memory = effectiveLimits(readFileOrEmpty("/proc/meminfo"), cpuMax, memoryMax)
		}
		readings++
		r := limit
		r.CPU = processorTime(u.Utime.Sec, u.Utime.Usec, u.Stime.Sec, u.Stime.Usec)
		r.Resident = rss
		return r, nil
	}
}
