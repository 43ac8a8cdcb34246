package scenario

import "fengsui/analyze/alert"

// linkCause marks the alert as derived if it rests on nothing but one request that the web detector reports too.
func (as *activeStep) linkCause(a *alert.Alert, view *eventView, completed *completion) {
	if as.step.request != "exploit" || as.step.gauge != "once" || as.previousTable != nil {
		return
	}
	view.webChecker().LabelDerived(a, view.Event)
	a.OnSuppressed = func() {
		as.mu.Lock()
		defer as.mu.Unlock()
		completed.wasSuppressed = true
	}
}
