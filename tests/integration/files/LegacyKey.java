import java.security.KeyPairGenerator;
import java.util.Date;
import org.bouncycastle.bcpg.*;
import org.bouncycastle.openpgp.*;
import org.bouncycastle.openpgp.operator.jcajce.*;

/** Prints a secret RSA key without key flags, as BouncyCastle generates it by default. */
public class LegacyKey {
    public static void main(String[] args) throws Exception {
        var generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        var pair = new JcaPGPKeyPair(PGPPublicKey.RSA_GENERAL, generator.generateKeyPair(), new Date());
        var checksum = new JcaPGPDigestCalculatorProviderBuilder().build().get(HashAlgorithmTags.SHA1);
        var signer = new JcaPGPContentSignerBuilder(PGPPublicKey.RSA_GENERAL, HashAlgorithmTags.SHA256);
        var key = new PGPSecretKey(PGPSignature.DEFAULT_CERTIFICATION, pair, args[0], checksum, null, null, signer, null);
        key.encode(System.out);
        System.out.flush();
    }
}
