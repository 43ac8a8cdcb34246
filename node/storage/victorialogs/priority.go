package victorialogs

import "errors"

// lowPriorityNice is the niceness of the engines, the VictoriaLogs child processes that store events, while packet
// capture is under load. The leftover CPU time is enough, since events wait in a journal on disk until they are stored.
const lowPriorityNice = 19

// errPriority means that this process could lower an engine's priority but not restore it.
var errPriority = errors.New("the event store's engine cannot run at a lower priority than packet processing: the node lacks CAP_SYS_NICE")

// SetLowPriority gives the engines the lowest CPU priority, or restores their normal priority. If it lacks the
// permission, it returns an error and changes nothing.
func (s *Store) SetLowPriority(low bool) error {
	var errs []error
	for _, p := range s.procs {
		errs = append(errs, p.setLowPriority(low))
	}
	return errors.Join(errs...)
}

func (p *process) setLowPriority(low bool) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.up || p.lowPriority == low {
		return nil
	}
	nice := ownNice()
	if low {
		// Lower the priority by one step and restore it, to test that restoring is permitted.
		if setNice(p.pid, min(nice+1, lowPriorityNice)) != nil || setNice(p.pid, nice) != nil {
			return errPriority
		}
		nice = lowPriorityNice
	}
	if err := setNice(p.pid, nice); err != nil {
		return err
	}
	p.lowPriority = low
	return nil
}
