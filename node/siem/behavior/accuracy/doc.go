// Package accuracy implements `make accuracy`. Its tests run labelled attacks and benign days through the detectors,
// print each detector's true positives, false negatives and false positives, and fail if an enabled detector does more
// harm than good. docs/accuracy.md has the tables and the method.
package accuracy
