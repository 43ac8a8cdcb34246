for my $log (map "/var/log/$_", qw(syslog auth.log apache2/access.log apache2/error.log)) {
	rename "$log.2.gz", "$log.3.gz" or die $!;
	system('gzip', "$log.1") == 0 or die;
	rename "$log.1.gz", "$log.2.gz" or die $!;
	rename $log, "$log.1" or die $!;
	open(my $new, '>', $log) or die $!;
}
