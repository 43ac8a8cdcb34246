// Package windows converts Windows event log records to events, from the JSON of exporters (object.go) and, in package
// evtx, from the files that Windows writes.
//
// The parts of the System element and the event data are mapped by their Windows names to dictionary fields:
// EventData.Image is process.executable, and a name that the dictionary lacks becomes winlog.event_data.X. Four JSON
// shapes are supported: {"Event":{"System":…,"EventData":…}} as written by evtx_dump and wevtutil's converters, the
// same without "Event", flat objects with EventID and Channel (NXLog, WEF exports), and winlogbeat's
// "winlog.event_data".
package windows
