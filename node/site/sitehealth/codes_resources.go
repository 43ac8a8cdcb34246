package sitehealth

// These codes describe a node's services, its disk and the limits of its tables.
const (
	ServiceFailed      Code = "parts.failed"
	ServicePanicked    Code = "parts.panicked"
	DiskLow            Code = "disk.low"
	DiskExhausted      Code = "disk.exhausted"
	DiskWithoutInodes  Code = "disk.inodes"
	DiskUnknown        Code = "disk.unknown"
	LimitNearlyReached Code = "limits.near"
	LimitExceeded      Code = "limits.exceeded"
)
