using System.Security.Cryptography;

namespace MiniKube.ControlPlane.ApiServer.Storage.Encryption;

/// <summary>One key, or one KMS plugin. Thread-safe.</summary>
internal interface IEncryptionProvider
{
    /// <summary>What its values begin with in the store: <c>k8s:enc:aesgcm:v1:NAME:</c>.</summary>
    string Prefix { get; }

    /// <summary>Identifies the key that new values are encrypted with.</summary>
    string CurrentKey { get; }

    /// <param name="path">The key of the value in the store. Providers that can do so bind the value to it.</param>
    /// <returns>The value without the prefix.</returns>
    /// <exception cref="CryptographicException">There is no key.</exception>
    ValueTask<byte[]> EncryptAsync(byte[] plain, byte[] path, CancellationToken cancellationToken);

    /// <summary>Obtains the key of a value, if it has to be fetched. A failure is reported by <see cref="Decrypt"/>.</summary>
    Task FetchKeyAsync(ReadOnlySpan<byte> data) => Task.CompletedTask;

    /// <param name="data">The value without the prefix.</param>
    /// <exception cref="CryptographicException">The value is damaged, or its key is not available.</exception>
    Plaintext Decrypt(ReadOnlySpan<byte> data, ReadOnlySpan<byte> path);
}

/// <param name="Key">Identifies the key that the value was encrypted with; empty if it was not encrypted.</param>
public readonly record struct Plaintext(ReadOnlyMemory<byte> Value, string Key);

/// <summary>A provider whose key is in the configuration file.</summary>
internal abstract class LocalProvider(string algorithm, string name, byte[] key) : IEncryptionProvider
{
    public string Prefix { get; } = $"k8s:enc:{algorithm}:v1:{name}:";

    /// <summary>The prefix is not enough, because an old and a new key can have the same name.</summary>
    public string CurrentKey => field ??= Prefix + Convert.ToHexString(HMACSHA256.HashData(Key, "key id"u8), 0, 8);

    protected byte[] Key => key;

    public ValueTask<byte[]> EncryptAsync(byte[] plain, byte[] path, CancellationToken cancellationToken) => new(Seal(plain, path));

    public Plaintext Decrypt(ReadOnlySpan<byte> data, ReadOnlySpan<byte> path) => new(Open(data, path), CurrentKey);

    /// <exception cref="CryptographicException">The data is too short.</exception>
    public static void RequireLength(ReadOnlySpan<byte> data, int length)
    {
        if (data.Length < length) throw new CryptographicException("the stored data was shorter than the required size");
    }

    protected abstract byte[] Seal(byte[] plain, byte[] path);

    protected abstract byte[] Open(ReadOnlySpan<byte> data, ReadOnlySpan<byte> path);
}
