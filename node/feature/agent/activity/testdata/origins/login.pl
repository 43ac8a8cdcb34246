# Like sshd, this opens a session and forks twice. The user's shell has a terminal, and reads its commands from ours.
sub write_file { open(my $file, '>', $_[0]) or die $!; print $file $_[1]; close $file or die $! }
sub continue_in_child { return if !fork; wait; exit($? != 0) }

write_file('/proc/self/loginuid', 0);
write_file('/proc/sys/kernel/ns_last_pid', $ENV{NEXT_PID} - 1) if $ENV{NEXT_PID};
continue_in_child();
continue_in_child();
my $setsid = 112;
syscall($setsid);
open(my $terminal, '+<', '/dev/tty1') or die $!;
$^F = 255; # the copy stays open in the shell
open(my $copy, '+<&', $terminal) or die $!;
exec {'/bin/bash'} '-bash';
