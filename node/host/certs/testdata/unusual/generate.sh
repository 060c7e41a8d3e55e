#!/bin/sh
# Writes stores that Java 17 reads, with unusual entries and algorithms. They have the key and the
# CA of the parent directory. ../../../security/testdata/startup.txt has Kafka's result for each.
set -e
rm -f ./*.jks ./*.jceks ./*.p12 ./*.pem
openssl pkey -in ../pkcs1.pem -out own.key
sed '1,/END CERT/d' ../pkcs1.pem | openssl x509 -out own.crt
new="openssl req -x509 -nodes -days 36500"
$new -newkey rsa:2048 -keyout other.key -subj /CN=negative -set_serial -5 -out negative.crt
$new -newkey ec -pkeyopt ec_paramgen_curve:brainpoolP256r1 -keyout other.key -subj /CN=odd -out brainpool.crt
cat negative.crt brainpool.crt ../ca.pem >trust_odd.pem
openssl x509 -in ../ca.pem -trustout -addtrust clientAuth -out trust_options.pem
for type in ed25519 ed448 rsa-pss; do
	$new -newkey $type -keyout other.key -subj /CN=$type -out other.crt
	cat other.key other.crt >"$(echo $type | tr - _).pem"
done
legacy="-provider default -provider legacy"
openssl pkcs8 -topk8 $legacy -in own.key -passout pass:key-secret -v1 PBE-SHA1-RC2-40 | cat - own.crt >pbe_rc2.pem
export="openssl pkcs12 -export $legacy -passout pass:store-secret"
own="$export -inkey own.key -in own.crt -certfile ../ca.pem -name own"
$own -out chain.p12
$own -out no_mac.p12 -nomac
$own -out mac_sha384.p12 -macalg sha384
$own -out plain.p12 -keypbe NONE -certpbe NONE
$own -out triple_des.p12 -keypbe PBE-SHA1-3DES -certpbe PBE-SHA1-3DES
$own -out key_rc4.p12 -keypbe PBE-SHA1-RC4-128
$own -out all_rc4.p12 -keypbe PBE-SHA1-RC4-128 -certpbe PBE-SHA1-RC4-128
$own -out empty_password.p12 -passout pass:
$export -nokeys -in ../ca.pem -out trust_unmarked.p12
cat >Stores.java <<'END'
import java.io.*;
import java.security.*;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
class Stores {
  static final char[] STORE = "store-secret".toCharArray(), KEY = "key-secret".toCharArray();
  static KeyStore store;
  static void create(String type) throws Exception { store = KeyStore.getInstance(type); store.load(null, null); }
  static void save(String file, char[] password) throws Exception { store.store(new FileOutputStream(file), password); }
  static void trust(String alias, String file) throws Exception {
    store.setCertificateEntry(alias, CertificateFactory.getInstance("X.509").generateCertificate(new FileInputStream(file)));
  }
  static void copyKey(String file, String alias, String as, char[] password) throws Exception {
    var from = KeyStore.getInstance(new File(file), STORE);
    store.setKeyEntry(as, from.getKey(alias, STORE), password, from.getCertificateChain(alias));
  }
  static void addSecret() throws Exception {
    store.setKeyEntry("secret", new javax.crypto.spec.SecretKeySpec(new byte[16], "AES"), STORE, (Certificate[]) null);
  }
  public static void main(String[] a) throws Exception {
    for (var type : new String[] {"PKCS12", "JKS", "JCEKS"}) {
      var end = type.equals("PKCS12") ? ".p12" : "." + type.toLowerCase();
      create(type);
      save("empty" + end, STORE);
      trust("negative", "negative.crt"); trust("brainpool", "brainpool.crt"); trust("ca", "../ca.pem");
      save("trust_odd" + end, STORE);
      copyKey("chain.p12", "own", "own", KEY);
      save("two_passwords" + end, STORE);
      create(type);
      copyKey("dsa.p12", "dsa", "dsa", STORE); copyKey("chain.p12", "own", "own", STORE); copyKey("chain.p12", "own", "second", STORE);
      save("several_keys" + end, STORE);
      if (type.equals("JKS")) continue;
      create(type);
      trust("ca", "../ca.pem"); addSecret(); copyKey("chain.p12", "own", "own", STORE);
      save("secret_key" + end, STORE);
    }
    create("JKS");
    copyKey("chain.p12", "own", "own", "gr\u00fc\u00df\u20ac".toCharArray());
    save("unicode_password.jks", "gr\u00fc\u00df\u20ac".toCharArray());
    System.setProperty("keystore.pkcs12.legacy", "");
    create("PKCS12");
    trust("negative", "negative.crt"); trust("ca", "../ca.pem");
    save("trust_negative_rc2.p12", STORE);
    trust("brainpool", "brainpool.crt");
    save("trust_odd_rc2.p12", STORE);
    System.clearProperty("keystore.pkcs12.legacy");
    System.setProperty("keystore.pkcs12.certProtectionAlgorithm", "NONE");
    System.setProperty("keystore.pkcs12.macAlgorithm", "NONE");
    create("PKCS12");
    trust("ca", "../ca.pem");
    save("trust_no_password.p12", STORE);
  }
}
END
export JAVA_TOOL_OPTIONS='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
keytool -genkeypair -keyalg DSA -alias dsa -dname CN=dsa -validity 36500 -keystore dsa.p12 -storepass store-secret
java Stores.java
rm ./*.key ./*.crt Stores.java empty.jceks several_keys.jceks
