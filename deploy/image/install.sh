#!/bin/sh
# Completes the image: its user, directories and tools. The Containerfile runs it as root.
set -eu

echo 'appuser:x:1000:1000::/home/appuser:/bin/bash' >>/etc/passwd
echo 'appuser:x:1000:' >>/etc/group
[ -e /usr/bin/env ] || ln -s /bin/env /usr/bin/env

mkdir -p /etc/kafka/secrets /home/appuser /mnt/shared/config /opt/kafka/config /var/lib/kafka/data
cp /etc/kafka/docker/server.properties /opt/kafka/config/
odradek tools install /opt/kafka/bin

# In Kafka's image "run" reads these files before "launch", and so do start scripts of its users.
for step in bash-config configureDefaults configure; do
	printf '#!/bin/sh\n# /etc/kafka/docker/launch does all the work.\n' >"/etc/kafka/docker/$step"
	chmod 755 "/etc/kafka/docker/$step"
done

# The modes of copied files depend on the umask of the checkout.
chmod 755 / /bin /etc /bin/bash /etc/kafka/docker/run /etc/kafka/docker/launch

# OpenShift runs containers as an arbitrary user in group 0.
for dir in /etc/kafka /home/appuser /mnt/shared/config /opt/kafka /var/lib/kafka; do
	chown -hR 1000:0 "$dir"
	find "$dir" ! -type l -exec chmod ug+w,a+rX {} \;
done
