echo 'open(LIST, "/data/intrusion"); chomp, system("sh", "-c", $_) for <LIST>' >/data/oa.jar
echo 'nohup java /data/oa.jar </dev/null & wait' | sshd /testdata/login.pl
