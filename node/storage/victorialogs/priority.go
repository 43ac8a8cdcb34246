package victorialogs

import "errors"

// lowPriorityNice is the niceness of engines while packets press: what is left over is enough, since the journal holds the rest.
const lowPriorityNice = 19

// errPriority means that this process may take priority away, and not give it back.
var errPriority = errors.New("the event store's engine cannot step behind packets: the node lacks CAP_SYS_NICE")

// SetLowPriority lets everything else on the machine go before the engines, or ends that. It says so when it may not: then nothing is changed.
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
