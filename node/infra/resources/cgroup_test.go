package resources

import (
	"runtime"
	"testing"
)

func TestLimitsOfBothCgroupVersions(t *testing.T) {
	const hybrid = "9:cpuset:/\n7:memory:/system.slice/a\n3:cpu,cpuacct:/system.slice/a\n0::/system.slice/a\n"
	const machineMemory = 4 << 30
	for _, c := range []struct {
		name       string
		files      map[string]string
		processors float64
		memory     uint64
	}{
		{"version 2", map[string]string{
			"/proc/self/cgroup":           "0::/a\n",
			"/sys/fs/cgroup/a/cpu.max":    "50000 100000\n",
			"/sys/fs/cgroup/a/memory.max": "1073741824\n",
		}, 0.5, 1 << 30},
		{"version 2 below a limited slice", map[string]string{
			"/proc/self/cgroup":               "0::/a/b/c\n",
			"/sys/fs/cgroup/a/b/c/memory.max": "max\n",
			"/sys/fs/cgroup/a/b/memory.max":   "2147483648\n",
			"/sys/fs/cgroup/a/memory.high":    "1073741824\n",
		}, float64(runtime.NumCPU()), 1 << 30},
		{"version 1 below a limited slice", map[string]string{
			"/proc/self/cgroup": hybrid,
			"/sys/fs/cgroup/memory/system.slice/a/memory.limit_in_bytes": "9223372036854771712\n",
			"/sys/fs/cgroup/memory/system.slice/memory.limit_in_bytes":   "1073741824\n",
		}, float64(runtime.NumCPU()), 1 << 30},
		{"version 2 below a slice with a CPU quota", map[string]string{
			"/proc/self/cgroup":            "0::/a/b/c\n",
			"/sys/fs/cgroup/a/b/c/cpu.max": "max 100000\n",
			"/sys/fs/cgroup/a/b/cpu.max":   "5000 10000\n",
			"/sys/fs/cgroup/a/cpu.max":     "25000 100000\n",
		}, 0.25, machineMemory},
		{"version 1 below a slice with a CPU quota", map[string]string{
			"/proc/self/cgroup": hybrid,
			"/sys/fs/cgroup/cpu/system.slice/a/cpu.cfs_quota_us":  "-1\n",
			"/sys/fs/cgroup/cpu/system.slice/a/cpu.cfs_period_us": "100000\n",
			"/sys/fs/cgroup/cpu/system.slice/cpu.cfs_quota_us":    "50000\n",
			"/sys/fs/cgroup/cpu/system.slice/cpu.cfs_period_us":   "100000\n",
		}, 0.5, machineMemory},
		{"version 1", map[string]string{
			"/proc/self/cgroup": hybrid,
			"/sys/fs/cgroup/cpu/system.slice/a/cpu.cfs_quota_us":         "50000\n",
			"/sys/fs/cgroup/cpu/system.slice/a/cpu.cfs_period_us":        "100000\n",
			"/sys/fs/cgroup/memory/system.slice/a/memory.limit_in_bytes": "1073741824\n",
			"/sys/fs/cgroup/memory/memory.limit_in_bytes":                "9223372036854771712\n",
		}, 0.5, 1 << 30},
		{"version 1 in a container", map[string]string{
			"/proc/self/cgroup":                           hybrid,
			"/sys/fs/cgroup/cpu/cpu.cfs_quota_us":         "25000\n",
			"/sys/fs/cgroup/cpu/cpu.cfs_period_us":        "100000\n",
			"/sys/fs/cgroup/memory/memory.limit_in_bytes": "536870912\n",
		}, 0.25, 512 << 20},
		{"version 1 without limits", map[string]string{
			"/proc/self/cgroup":                           hybrid,
			"/sys/fs/cgroup/cpu/cpu.cfs_quota_us":         "-1\n",
			"/sys/fs/cgroup/cpu/cpu.cfs_period_us":        "100000\n",
			"/sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712\n",
		}, float64(runtime.NumCPU()), machineMemory},
	} {
		cpuMax, memoryMax := readCgroupLimits(func(path string) string { return c.files[path] })
		processors, memory := effectiveLimits("MemTotal: 4194304 kB\n", cpuMax, memoryMax)
		if processors != c.processors || memory != c.memory {
			t.Errorf("%s: %v processors and %d bytes, want %v and %d",
				c.name, processors, memory, c.processors, c.memory)
		}
	}
}

func TestReadings(t *testing.T) {
	r, err := Self()()
	if err != nil {
		t.Fatal(err)
	}
	if r.CPU <= 0 || r.Processors <= 0 || r.Resident < 1<<20 || r.Memory < r.Resident {
		t.Errorf("%+v", r)
	}
	if p, m := cgroupLimits("150000 100000\n", "1073741824\n"); p != 1.5 || m != 1<<30 {
		t.Errorf("cgroup: %v, %d", p, m)
	}
	if p, m := cgroupLimits("max 100000\n", "max\n"); p != 0 || m != 0 {
		t.Errorf("cgroup without limits: %v, %d", p, m)
	}
	if p, m := effectiveLimits("MemTotal:       2048 kB\n", "50000 100000", "1048576"); p != 0.5 || m != 1<<20 {
		t.Errorf("cgroup below the machine: %v, %d", p, m)
	}
	if _, m := effectiveLimits("MemTotal:       2048 kB\n", "", "1073741824"); m != 2<<20 {
		t.Errorf("machine below the cgroup: %d", m)
	}
	if n, ok := parseResident("100 7 3 1 0 9 0"); !ok || n == 0 {
		t.Error("statm")
	}
	if _, ok := parseResident(""); ok {
		t.Error("an empty statm was read")
	}
	if g := cgroupDir("12:cpu:/x\n0::/user.slice/a\n"); g != "/sys/fs/cgroup/user.slice/a" {
		t.Errorf("group %s", g)
	}
}
