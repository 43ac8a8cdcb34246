package tlcp

import "fmt"

// alert is the reason that one end gives the other for ending a connection (GB/T 38636-2020 §6.4.3).
type alert uint8

const (
	alertCloseNotify            alert = 0
	alertUnexpectedMessage      alert = 10
	alertBadRecordMAC           alert = 20
	alertRecordOverflow         alert = 22
	alertHandshakeFailure       alert = 40
	alertBadCertificate         alert = 42
	alertUnsupportedCertificate alert = 43
	alertIllegalParameter       alert = 47
	alertDecodeError            alert = 50
	alertDecryptError           alert = 51
	alertProtocolVersion        alert = 70
	alertInternalError          alert = 80
)

const (
	levelWarning = 1
	levelFatal   = 2
)

// alertError is a local error together with the alert to send for it. The peer receives only the alert.
type alertError struct {
	alert alert
	err   error
}

func (e *alertError) Error() string { return "TLCP: " + e.err.Error() }

func (e *alertError) Unwrap() error { return e.err }

func failf(a alert, format string, args ...any) error {
	return &alertError{a, fmt.Errorf(format, args...)}
}

func malformed(what string) error { return failf(alertDecodeError, "malformed %s", what) }

// Error implements error for an alert received from the peer.
func (a alert) Error() string {
	return fmt.Sprintf("TLCP: the other end gave up with alert %d", uint8(a))
}
