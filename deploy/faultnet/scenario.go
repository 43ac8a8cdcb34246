package faultnet

import (
	"math/rand/v2"
	"time"
)

// Environment is the set of machines on which a [Scenario] runs: simulated ones, or real ones behind a [Switch].
// Machines are numbered from 0.
type Environment interface {
	Machines() int
	Running(machine int) bool
	RaiseAlerts(machine, alerts int)
	Advance(time.Duration)

	Cut(a, b int)
	RestoreLinks() // restores every cut link
	Impair(Faults) // applies to all links

	Stop(machine int) // graceful shutdown
	Kill(machine int) // crash
	Wipe(machine int) // corrupts the state of a stopped machine
	Start(machine int)
}

// Tally counts the faults that a scenario has injected.
type Tally struct {
	Cuts     int `json:"cuts"`
	Impaired int `json:"impaired"`
	Stops    int `json:"stops"`
	Deaths   int `json:"deaths"`
	Wiped    int `json:"wiped"`
}

// Scenario injects a random sequence of faults into a tree of sites.
type Scenario struct {
	Env  Environment
	Rand *rand.Rand
	Tally
}

// Play runs the given number of rounds. In each, some machines raise alerts, a fault is injected while the alerts are
// in transit, and up to twenty seconds pass.
func (s *Scenario) Play(rounds int) {
	for range rounds {
		for m := range s.Env.Machines() {
			if s.Env.Running(m) && s.Rand.IntN(2) == 0 {
				s.Env.RaiseAlerts(m, 1+s.Rand.IntN(40))
			}
		}
		// In half of the rounds the fault follows at once, and otherwise within 200 ms.
		s.Env.Advance(milliseconds(s.Rand.IntN(2) * s.Rand.IntN(200)))
		s.injectFault()
		s.Env.Advance(milliseconds(s.Rand.IntN(20_000)))
	}
}

func milliseconds(n int) time.Duration { return time.Duration(n) * time.Millisecond }

// injectFault takes one of seven equally likely steps: two cut a link, one restores all links, one impairs them, two
// stop or start a machine, and one does nothing.
func (s *Scenario) injectFault() {
	a := s.Rand.IntN(s.Env.Machines())
	b := s.Rand.IntN(s.Env.Machines())
	switch s.Rand.IntN(7) {
	case 0, 1:
		if a != b {
			s.Cuts++
			s.Env.Cut(a, b)
		}
	case 2:
		s.Env.RestoreLinks()
	case 3:
		s.Impaired++
		// Lose up to 9 % of the packets and delay them by up to 200 ms. Half of the time, also add jitter.
		s.Env.Impair(Faults{
			Loss:   float64(s.Rand.IntN(10)) / 100,
			Delay:  milliseconds(s.Rand.IntN(200)),
			Jitter: milliseconds(s.Rand.IntN(2) * s.Rand.IntN(50)),
		})
	case 4, 5:
		switch {
		case !s.Env.Running(a):
			// One restart in four begins with corrupted state.
			if s.Rand.IntN(4) == 0 {
				s.Wiped++
				s.Env.Wipe(a)
			}
			s.Env.Start(a)
		case s.Rand.IntN(2) == 0:
			s.Stops++
			s.Env.Stop(a)
		default:
			s.Deaths++
			s.Env.Kill(a)
		}
	}
}

// Heal restores every link and starts every machine.
func Heal(environment Environment) {
	environment.RestoreLinks()
	environment.Impair(Faults{Delay: time.Millisecond})
	for m := range environment.Machines() {
		if !environment.Running(m) {
			environment.Start(m)
		}
	}
}
