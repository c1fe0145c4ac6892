using System.Security.Cryptography;
using Org.BouncyCastle.Crypto.Engines;
using Org.BouncyCastle.Crypto.Macs;
using Org.BouncyCastle.Crypto.Parameters;

namespace MiniKube.ControlPlane.ApiServer.Storage.Encryption;

/// <summary>The secretbox of NaCl (XSalsa20 and Poly1305): a random nonce, the tag, the ciphertext.</summary>
internal sealed class SecretboxProvider(string name, byte[] key) : LocalProvider("secretbox", name, key)
{
    private const int NonceSize = 24;
    private const int TagSize = 16;
    private const int HeadSize = NonceSize + TagSize;

    protected override byte[] Seal(byte[] plain, byte[] path)
    {
        var data = new byte[HeadSize + plain.Length];
        RandomNumberGenerator.Fill(data.AsSpan(0, NonceSize));
        var (cipher, authenticator) = Begin(data.AsSpan(0, NonceSize));
        cipher.ProcessBytes(plain, data.AsSpan(HeadSize));
        authenticator.BlockUpdate(data.AsSpan(HeadSize));
        authenticator.DoFinal(data.AsSpan(NonceSize, TagSize));
        return data;
    }

    protected override byte[] Open(ReadOnlySpan<byte> data, ReadOnlySpan<byte> path)
    {
        RequireLength(data, HeadSize);
        var (cipher, authenticator) = Begin(data[..NonceSize]);
        Span<byte> tag = stackalloc byte[TagSize];
        authenticator.BlockUpdate(data[HeadSize..]);
        authenticator.DoFinal(tag);
        if (!CryptographicOperations.FixedTimeEquals(tag, data[NonceSize..HeadSize]))
            throw new AuthenticationTagMismatchException();
        var plain = new byte[data.Length - HeadSize];
        cipher.ProcessBytes(data[HeadSize..], plain);
        return plain;
    }

    /// <summary>The first 32 bytes of the key stream are the key of the authenticator.</summary>
    private (XSalsa20Engine Cipher, Poly1305 Authenticator) Begin(ReadOnlySpan<byte> nonce)
    {
        var cipher = new XSalsa20Engine();
        cipher.Init(forEncryption: true, new ParametersWithIV(new KeyParameter(Key), nonce.ToArray()));
        var first = new byte[32];
        cipher.ProcessBytes(new byte[32], first);
        var authenticator = new Poly1305();
        authenticator.Init(new KeyParameter(first));
        return (cipher, authenticator);
    }
}
