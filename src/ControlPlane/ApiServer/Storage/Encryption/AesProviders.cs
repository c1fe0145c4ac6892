using System.Security.Cryptography;
using MiniKube.Machinery.Api.Protobuf;

namespace MiniKube.ControlPlane.ApiServer.Storage.Encryption;

/// <summary>AES-GCM: a random nonce, the ciphertext, the tag. The tag covers the path, so a value cannot be copied to another
/// one.</summary>
internal sealed class AesGcmProvider(string name, byte[] key) : LocalProvider("aesgcm", name, key)
{
    private const int NonceSize = 12;
    private const int TagSize = 16;

    public static byte[] Seal(ReadOnlySpan<byte> key, ReadOnlySpan<byte> plain, ReadOnlySpan<byte> path)
    {
        var data = new byte[NonceSize + plain.Length + TagSize];
        Span<byte> nonce = data.AsSpan(0, NonceSize);
        RandomNumberGenerator.Fill(nonce);
        using var cipher = new AesGcm(key, TagSize);
        cipher.Encrypt(nonce, plain, data.AsSpan(NonceSize, plain.Length), data.AsSpan(^TagSize), path);
        return data;
    }

    public static byte[] Open(ReadOnlySpan<byte> key, ReadOnlySpan<byte> data, ReadOnlySpan<byte> path)
    {
        RequireLength(data, NonceSize + TagSize);
        var plain = new byte[data.Length - NonceSize - TagSize];
        using var cipher = new AesGcm(key, TagSize);
        cipher.Decrypt(data[..NonceSize], data[NonceSize..^TagSize], data[^TagSize..], plain, path);
        return plain;
    }

    protected override byte[] Seal(byte[] plain, byte[] path) => Seal(Key, plain, path);

    protected override byte[] Open(ReadOnlySpan<byte> data, ReadOnlySpan<byte> path) => Open(Key, data, path);
}

/// <summary>AES-CBC with PKCS#7 padding: a random initialization vector, the ciphertext. Changes to a value are not detected.</summary>
internal sealed class AesCbcProvider(string name, byte[] key) : LocalProvider("aescbc", name, key)
{
    private const int BlockSize = 16;

    protected override byte[] Seal(byte[] plain, byte[] path)
    {
        using Aes cipher = Cipher();
        byte[] vector = RandomNumberGenerator.GetBytes(BlockSize);
        return [.. vector, .. cipher.EncryptCbc(plain, vector)];
    }

    protected override byte[] Open(ReadOnlySpan<byte> data, ReadOnlySpan<byte> path)
    {
        RequireLength(data, 2 * BlockSize);
        using Aes cipher = Cipher();
        byte[] plain = cipher.DecryptCbc(data[BlockSize..], data[..BlockSize]);
        // A wrong key results in valid padding once in 256 times. Updates end in whitespace: see ObjectCodec.WithNonce.
        return plain.AsSpan().TrimEnd(" \t\r\n"u8) is [(byte)'{', .., (byte)'}'] || ProtobufBody.HasPrefix(plain)
            ? plain
            : throw new CryptographicException("the result is neither JSON nor protobuf");
    }

    private Aes Cipher()
    {
        var cipher = Aes.Create();
        cipher.Key = Key;
        return cipher;
    }
}
