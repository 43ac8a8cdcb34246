package sitehealth

// These codes describe a node's services, its disk and the limits of its tables.
var (
	ServiceFailed      = define("parts.failed", "the service %s has failed %d times and is restarted: %v")
	ServicePanicked    = define("parts.panicked", "the service %s has panicked %d times and went on (%s): report it with this node's log")
	DiskLow            = define("disk.low", "%d MiB free; %d MiB are missing")
	DiskExhausted      = define("disk.exhausted", "%d MiB free: the ledger takes nothing more; %d MiB are missing")
	DiskWithoutInodes  = define("disk.inodes", "the disk has no inodes left: the ledger takes nothing more until other files are deleted")
	DiskUnknown        = define("disk.unknown", "the free disk space cannot be measured: %v")
	LimitNearlyReached = define("limits.near", "a limit is nearly reached (%v): %d of %d")
	LimitExceeded      = define("limits.exceeded", "a limit was reached (%v, %d): %d items were evicted or refused")
)
