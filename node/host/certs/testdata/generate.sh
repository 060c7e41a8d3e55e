#!/bin/sh
# Writes the stores in this directory with the tools that operators use. The key protects nothing.
set -e
export JAVA_TOOL_OPTIONS='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
rm -f ./*.jks ./*.p12 ./*.pem
openssl req -x509 -newkey rsa:2048 -nodes -keyout ca.key -out ca.pem -days 36500 -subj /CN=ca
openssl req -x509 -newkey rsa:2048 -nodes -keyout own.key -out own.crt -days 36500 -CA ca.pem -CAkey ca.key -utf8 \
	-subj '/DC=org/C=DE/O=Müller, Inc. #1=a;b/OU= x+UID=u/emailAddress=a@b.c/serialNumber=7/CN=localhost'
openssl pkcs8 -topk8 -in own.key -passout pass:key-secret -v2 aes256 | cat - own.crt ca.pem >pbes2.pem
openssl pkcs8 -topk8 -in own.key -passout pass:key-secret -v1 PBE-SHA1-3DES | cat - own.crt ca.pem >pbe_3des.pem
openssl rsa -in own.key -traditional | cat ca.pem own.crt - >pkcs1.pem
openssl pkcs12 -export -legacy -inkey own.key -in own.crt -certfile ca.pem -name own -passout pass:store-secret -out legacy.p12
copy="keytool -importkeystore -srckeystore legacy.p12 -srcalias own -srcstorepass store-secret -deststorepass store-secret"
trust="keytool -importcert -noprompt -alias CARoot -file ca.pem -storepass store-secret"
$trust -keystore trust_pkcs12.jks
$trust -keystore trust.jks -storetype JKS
cp trust_pkcs12.jks keys_pkcs12.jks
cp trust.jks keys.jks
$copy -destkeystore keys_pkcs12.jks
$copy -destkeystore keys.jks -deststoretype JKS -destkeypass key-secret
cat >Subject.java <<END
import java.security.cert.*;
class Subject { public static void main(String[] a) throws Exception {
  var c = (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(System.in);
  System.out.write(c.getSubjectX500Principal().getName().getBytes("UTF-8"));
}}
END
java Subject.java <own.crt >subject.txt
rm ca.key own.key own.crt Subject.java
