# Runs in the guest. It starts nginx, Apache, Tomcat and a container, whose websites and logs lie in unusual folders.
set -eu
busybox ip link set lo up
mount -t cgroup2 none /sys/fs/cgroup
echo web1 >/etc/hostname
echo 127.0.0.1 localhost web1 >/etc/hosts

write_page() {
	mkdir -p "$1"
	echo welcome >"$1/index.html"
	echo '<?php echo htmlspecialchars($_GET["name"]);' >"$1/greet.php"
}
mkdir -p /vol7/records /vol7/settings /run/lock

write_page /vol7/门户/current
cat >/vol7/settings/portal.inc <<'END'
server {
	listen 8001;
	set $base /vol7/门户;
	root $base/current;
	access_log /vol7/records/portal.txt;
}
END
echo 'include /vol7/settings/*.inc;' >/etc/nginx/conf.d/more.conf
nginx

write_page '/vol7/service hall'
echo 'export HALL_BASE=/vol7' >>/etc/apache2/envvars
echo 'Listen 8002' >/etc/apache2/ports.conf
cat >/etc/apache2/sites-enabled/hall.conf <<'END'
<VirtualHost *:8002>
	DocumentRoot "${HALL_BASE}/service hall"
	CustomLog "|/usr/bin/rotatelogs /vol7/records/hall-%Y%m%d 86400" combined
	<Directory "${HALL_BASE}/service hall">
		Require all granted
	</Directory>
</VirtualHost>
END
apache2ctl start

write_page /vol7/office
mkdir -p /etc/tomcat10/Catalina/localhost
echo '<Context docBase="/vol7/office"/>' >/etc/tomcat10/Catalina/localhost/oa.xml
sed -i 's,directory="logs",directory="/vol7/records" buffered="false",; s,localhost_access_log,office,' /etc/tomcat10/server.xml
# These settings shorten the start on an emulated processor.
sed -i '/^ *<Listener .*\/>/d; /<Realm .*LockOut/,/<\/Realm>/d; s,autoDeploy="true",autoDeploy="false" deployIgnore="ROOT",' /etc/tomcat10/server.xml
echo 'tomcat.util.scan.StandardJarScanFilter.jarsToSkip=*.jar' >>/etc/tomcat10/catalina.properties
export JAVA_OPTS='-XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=10 -Xverify:none -XX:-UsePerfData -Xms256m'
export CATALINA_OPTS='-Djava.security.egd=file:/dev/urandom -Dorg.apache.tomcat.util.modeler.disable=true'
CATALINA_BASE=/var/lib/tomcat10 CATALINA_TMPDIR=/tmp /usr/share/tomcat10/bin/catalina.sh start

mkdir -p /etc/docker
echo '{"data-root": "/vol7/engine", "bridge": "none", "iptables": false}' >/etc/docker/daemon.json
containerd >/run/containerd.out 2>&1 &
until [ -S /run/containerd/containerd.sock ]; do sleep 5; done
dockerd --containerd /run/containerd/containerd.sock >/run/dockerd.out 2>&1 &
dockerd=$!
image=/run/image
write_page $image/shop/pages
write_page /vol7/shared
mkdir -p $image/var/lib/nginx $image/var/log/nginx $image/run
cp --parents -L /usr/sbin/nginx /bin/busybox /etc/passwd /etc/group $(ldd /usr/sbin/nginx | grep -o '/[^ ]*') $image
ln -s /dev/stdout $image/var/log/nginx/access.log
cat >$image/shop/front.cfg <<'END'
daemon off;
events {}
http {
	access_log /var/log/nginx/access.log;
	server {
		listen 8003;
		root /shop/pages;
		location /bound/ { alias /bound/; }
		location /stored/ { alias /stored/; }
	}
}
END
until grep -q 'API listen' /run/dockerd.out; do
	kill -0 $dockerd || { cat /run/dockerd.out && exit 1; }
	sleep 5
done
tar -C $image -c . | docker import - shop
rm -r $image
docker run -d --name shop --network host -v /vol7/shared:/bound -v uploads:/stored shop /usr/sbin/nginx -c /shop/front.cfg

for page in 8001 8002 8003 8003/bound 8080/oa; do
	timeout 600 sh -c "until busybox wget -q -O - http://127.0.0.1:$page/index.html 2>/dev/null | grep welcome; do sleep 10; done"
done
