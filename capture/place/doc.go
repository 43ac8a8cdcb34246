// Package place geolocates public IPv4 addresses: country, province, city and network operator. The ranges come from a
// CSV file, such as one made from ip2region's data, with the columns first address, last address, country, province,
// city and operator. Files may be concatenated; where ranges overlap, the narrower one wins.
//
// Concurrency: a Table is immutable.
package place
