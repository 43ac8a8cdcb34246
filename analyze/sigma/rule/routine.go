package rule

// Routine is a set of situations in which administrators do what a rule detects. It comes from the custom attribute
// routine.
type Routine uint8

// The situations.
const (
	RoutineAlways       Routine = 1 << iota
	RoutineInScript             // a management agent, a package or one of the site's scripts does it
	RoutineInPowerShell         // it stands in any block of PowerShell code, also a typed one
	RoutineIfLoaded             // it stands in a function that is not called, or in a branch of the site's script
	RoutineFromVendor           // all code is fetched from the sites of known vendors
	RoutineSetting              // it is an ordinary setting, in PowerShell code, one of the site's scripts or a signed program
)

var routinesByName = map[string]Routine{
	"always":     RoutineAlways,
	"script":     RoutineInScript,
	"powershell": RoutineInPowerShell,
	"loaded":     RoutineIfLoaded,
	"setting":    RoutineSetting,
	"vendor":     RoutineFromVendor,
}

// parseRoutine reads the attribute routine, which may be absent.
func parseRoutine(n *node) (Routine, error) {
	names, err := parseStrings(n)
	if err != nil {
		return 0, err
	}
	var set Routine
	for _, name := range names {
		situation, ok := routinesByName[name]
		if !ok {
			return 0, n.errorf("routine %q is not known: write always, script, setting, powershell, loaded or vendor", name)
		}
		set |= situation
	}
	return set, nil
}
