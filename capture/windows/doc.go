// Package windows converts Windows event log records to events, from XML (xml.go), from the JSON of exporters
// (object.go) and from message text (text.go). Package evtx converts the files that Windows writes to XML.
//
// Every form passes its values to [System] and [Data], which map their Windows names to the fields that package event
// defines: EventData.Image is process.executable, and a name X without a field becomes winlog.event_data.X. Four JSON
// shapes are supported: {"Event":{"System":…,"EventData":…}} as written by evtx_dump and wevtutil's converters, the
// same without "Event", flat objects with EventID and Channel (NXLog, Azure, WEF exports), and winlogbeat's
// "winlog.event_data".
//
// [Complete] puts back the message codes, such as %%1842, that a sender has replaced with text (codes.go).
package windows
