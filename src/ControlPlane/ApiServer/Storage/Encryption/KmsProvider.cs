using System.Security.Cryptography;
using Google.Protobuf;
using Kms.V2;

namespace MiniKube.ControlPlane.ApiServer.Storage.Encryption;

/// <summary>Envelope encryption with a KMS v2 plugin. Each value has its own AES-GCM key, which is derived from a random seed. The plugin
/// encrypts the seed, and the result is stored with the value. So the plugin is called once for each seed, not for each value.</summary>
internal sealed class KmsProvider(string name, KmsPlugin plugin, TimeProvider time) : IEncryptionProvider, IDisposable
{
    public const int SeedSize = 32;

    /// <summary>A server creates a seed when it starts and when the plugin's key changes.</summary>
    private const int MaxSeeds = 100_000;

    private static readonly TimeSpan StatusInterval = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>How long a seed is used for writes after the plugin has last confirmed its key.</summary>
    private static readonly TimeSpan SeedLifetime = TimeSpan.FromMinutes(3);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Task<Unwrapped>> _seeds = new(StringComparer.Ordinal);
    private Task<Outcome>? _check;
    private volatile WriteSeed? _write;

    public string Prefix { get; } = $"k8s:enc:kms:v2:{name}:";

    public string CurrentKey => Prefix + _write?.Envelope.KeyID;

    /// <summary>Asks the plugin for its status, unless that was done a short time ago, and follows a change of its key.</summary>
    /// <returns>Null, or why the plugin cannot be used.</returns>
    public async Task<string?> CheckAsync(CancellationToken cancellationToken)
    {
        Task<Outcome> check;
        lock (_gate)
        {
            if (_check is null || IsDue(_check, StatusInterval)) _check = AskAsync();
            check = _check;
        }
        return (await check.WaitAsync(cancellationToken)).Error;
    }

    public async ValueTask<byte[]> EncryptAsync(byte[] plain, byte[] path, CancellationToken cancellationToken)
    {
        if (!IsValid(_write) && await CheckAsync(cancellationToken) is { } error) throw new CryptographicException(error);
        WriteSeed write = _write!;
        byte[] info = RandomNumberGenerator.GetBytes(SeedSize);
        EncryptedObject envelope = write.Envelope.Clone();
        envelope.EncryptedData = ByteString.CopyFrom([.. info, .. AesGcmProvider.Seal(Derive(write.Seed, info), plain, path)]);
        return envelope.ToByteArray();
    }

    public Task FetchKeyAsync(ReadOnlySpan<byte> data)
    {
        try
        {
            return SeedAsync(Parse(data));
        }
        catch (CryptographicException)
        {
            return Task.CompletedTask; // Decrypt reports it
        }
    }

    public Plaintext Decrypt(ReadOnlySpan<byte> data, ReadOnlySpan<byte> path)
    {
        EncryptedObject envelope = Parse(data);
        Unwrapped found = Completed(SeedAsync(envelope)) ?? throw new CryptographicException("the KMS plugin has not returned the key yet");
        byte[] seed = found.Seed ?? throw new CryptographicException(found.Error);
        ReadOnlySpan<byte> encrypted = envelope.EncryptedData.Span;
        if (envelope.EncryptedDEKSourceType == EncryptedDEKSourceType.AesGcmKey)
            return new Plaintext(AesGcmProvider.Open(seed, encrypted, path), Prefix); // an older form, never the current key
        LocalProvider.RequireLength(encrypted, SeedSize);
        byte[] plain = AesGcmProvider.Open(Derive(seed, encrypted[..SeedSize].ToArray()), encrypted[SeedSize..], path);
        return new Plaintext(plain, string.Intern(Prefix + envelope.KeyID));
    }

    public void Dispose() => plugin.Dispose();

    private static byte[] Derive(byte[] seed, byte[] info) => HKDF.Expand(HashAlgorithmName.SHA256, seed, SeedSize, info);

    private static EncryptedObject Parse(ReadOnlySpan<byte> data)
    {
        try
        {
            EncryptedObject envelope = EncryptedObject.Parser.ParseFrom(data);
            KmsPlugin.Validate(envelope);
            return envelope;
        }
        catch (InvalidProtocolBufferException e)
        {
            throw new CryptographicException("the stored data is not an EncryptedObject", e);
        }
    }

    /// <summary>Covers everything that the plugin would be given to decrypt the seed.</summary>
    private static string Identity(EncryptedObject envelope)
    {
        var source = new EncryptedObject
        {
            KeyID = envelope.KeyID,
            EncryptedDEKSource = envelope.EncryptedDEKSource,
            EncryptedDEKSourceType = envelope.EncryptedDEKSourceType,
        };
        foreach (var (key, value) in envelope.Annotations.OrderBy(a => a.Key, StringComparer.Ordinal)) source.Annotations.Add(key, value);
        return Convert.ToBase64String(SHA256.HashData(source.ToByteArray()));
    }

#pragma warning disable VSTHRD002 // the task has completed
    private static T? Completed<T>(Task<T> task)
        where T : class => task.IsCompletedSuccessfully ? task.Result : null;
#pragma warning restore VSTHRD002

    private bool IsValid(WriteSeed? write) => write is not null && time.GetElapsedTime(write.Confirmed) < SeedLifetime;

    private bool IsDue<T>(Task<T> call, TimeSpan afterSuccess)
        where T : Outcome =>
            Completed(call) is { } last && time.GetElapsedTime(last.At) >= (last.Error is null ? afterSuccess : RetryInterval);

    private async Task<Outcome> AskAsync()
    {
        await Task.Yield();
        try
        {
            string id = await plugin.KeyIdAsync();
            WriteSeed write = _write is { } known && known.Envelope.KeyID == id ? known : await CreateSeedAsync(id);
            _write = write with { Confirmed = time.GetTimestamp() };
            return new Outcome(null, time.GetTimestamp());
        }
        catch (CryptographicException e)
        {
            return new Outcome($"kms provider {name}: {e.Message}", time.GetTimestamp());
        }
    }

    private async Task<WriteSeed> CreateSeedAsync(string id)
    {
        byte[] seed = RandomNumberGenerator.GetBytes(SeedSize);
        EncryptedObject envelope = await plugin.WrapAsync(seed);
        if (envelope.KeyID != id) throw new CryptographicException("the plugin encrypts with another key than its status reports");
        lock (_gate) _seeds[Identity(envelope)] = Task.FromResult(new Unwrapped(seed, null, 0));
        return new WriteSeed(seed, envelope, 0);
    }

    private Task<Unwrapped> SeedAsync(EncryptedObject envelope)
    {
        string identity = Identity(envelope);
        lock (_gate)
        {
            if (_seeds.TryGetValue(identity, out Task<Unwrapped>? known) && !IsDue(known, TimeSpan.MaxValue)) return known;
            if (_seeds.Count >= MaxSeeds) _seeds.Clear();
            return _seeds[identity] = UnwrapAsync(envelope);
        }
    }

    private async Task<Unwrapped> UnwrapAsync(EncryptedObject envelope)
    {
        await Task.Yield();
        try
        {
            return new Unwrapped(await plugin.UnwrapAsync(envelope), null, time.GetTimestamp());
        }
        catch (CryptographicException e)
        {
            return new Unwrapped(null, $"kms provider {name}: {e.Message}", time.GetTimestamp());
        }
    }

    /// <summary>How a call to the plugin ended, and when.</summary>
    private record Outcome(string? Error, long At);

    private sealed record Unwrapped(byte[]? Seed, string? Error, long At) : Outcome(Error, At);

    private sealed record WriteSeed(byte[] Seed, EncryptedObject Envelope, long Confirmed);
}
