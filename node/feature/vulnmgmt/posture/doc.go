// Package posture computes a site's security posture. It combines assets, vulnerabilities, alerts and tickets into one
// snapshot, and scores it with analyze/risk.
//
// A site scores the sites below from their replicated data; no site reports its own score. Only two things are stored:
// the risks that users have entered and, for the trend, a census that counts the assets by their risk marks (flags such
// as exposed or attacked). A census is stored daily, and hourly during a key period, a time of heightened protection.
//
// snapshot.go builds every asset with its risk marks. overview.go computes the score, its trend and the score of each
// site. assets.go lists the assets by risk, and the attack paths. exposure.go finds the assets affected by a warning,
// and threats.go finds past and potential threats. assessment.go has the manually entered risks and the report.
//
// A Service is safe for concurrent use. A snapshot is immutable once built.
package posture
