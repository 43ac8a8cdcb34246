# Like cron, this forks for each job, and the child opens a login session for root.
for my $job ('/etc/cron.daily/logrotate', '/usr/local/bin/backup') {
	if (!fork) {
		open(my $session, '>', '/proc/self/loginuid') or die $!;
		print $session 0;
		close $session or die $!;
		exit(system('/bin/sh', '-c', $job) != 0);
	}
	wait;
	die "$job has failed" if $?;
}
