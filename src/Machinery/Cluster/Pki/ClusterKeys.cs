using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Cluster.Pki;

/// <summary>The files that all machines of the control plane share, and that a snapshot of the store lacks. They leave a machine only
/// sealed: the byte 1, a nonce, a tag, and a JSON object of the files, encrypted with AES-GCM.</summary>
public static class ClusterKeys
{
    /// <summary>In <c>pki</c>: the key with which <see cref="SealedFile"/> is sealed.</summary>
    public const string RecoveryKeyFile = "recovery.key";

    /// <summary>In <c>pki</c>: goes with each backup.</summary>
    public const string SealedFile = "keys.sealed";

    /// <summary>In <c>pki</c>: the endpoint and the credentials for backups.</summary>
    public const string BucketFile = "backup-s3.json";

    /// <summary>In <c>pki</c>: the cluster's settings, which a restore needs before its API server starts.</summary>
    public const string SettingsFile = "settings.json";

    /// <summary>The advice for a machine that has lost its whole folder <c>pki</c>.</summary>
    public const string HowToRegain =
        "put that folder back, or copy it from another machine of the control plane, and then run `mk up`; otherwise restore a backup";

    private const byte Format = 1;
    private const int NonceSize = 12, TagSize = 16, HeaderSize = 1 + NonceSize + TagSize;

    private static readonly string[] Files =
    [
        "ca.crt", "ca.key", "front-proxy-ca.crt", "front-proxy-ca.key", "etcd/ca.crt", "etcd/ca.key", "sa.key", "sa.pub",
        "encryption.yaml", BucketFile, SettingsFile, RecoveryKeyFile,
    ];

    /// <summary>128 random bits, as text.</summary>
    public static string NewKey() => RandomNumberGenerator.GetHexString(32, lowercase: true);

    public static byte[] Seal(ClusterPaths paths, string key)
    {
        var plain = JsonSerializer.SerializeToUtf8Bytes(Read(paths), ClusterJson.Default.DictionaryStringString);
        var box = new byte[HeaderSize + plain.Length];
        box[0] = Format;
        RandomNumberGenerator.Fill(box.AsSpan(1, NonceSize));
        using var cipher = Cipher(key);
        cipher.Encrypt(box.AsSpan(1, NonceSize), plain, box.AsSpan(HeaderSize), box.AsSpan(1 + NonceSize, TagSize));
        return box;
    }

    /// <summary>Writes the files into the state folder.</summary>
    /// <exception cref="ClusterException">The key is wrong, or the bytes are damaged. Nothing was written.</exception>
    public static void Unseal(byte[] box, string key, ClusterPaths paths)
    {
        var files = Open(box, key) ?? throw new ClusterException("the cluster's keys cannot be decrypted with this key");
        foreach (var name in Files.Where(files.ContainsKey)) Write(paths.PkiFile(name), files[name]);
    }

    /// <summary>Takes the files that are missing or cut short from <see cref="SealedFile"/>. New keys would not be the cluster's.</summary>
    internal static void RestoreDamaged(ClusterPaths paths)
    {
        var (key, file) = (RegularFiles.ReadEnd(paths.PkiFile(RecoveryKeyFile)), paths.PkiFile(SealedFile));
        if (key is null || !File.Exists(file) || Open(File.ReadAllBytes(file), key.Trim()) is not { } copies) return;
        var present = Read(paths);
        foreach (var name in Files.Where(copies.ContainsKey))
        {
            var text = present.GetValueOrDefault(name)?.Trim('\0');
            var isCut = copies[name].StartsWith("-----BEGIN", StringComparison.Ordinal) && !PemEncoding.TryFind(text, out _);
            if (text is null ? name != BucketFile : text.Length == 0 || isCut) Write(paths.PkiFile(name), copies[name]);
        }
    }

    /// <summary>Brings <see cref="SealedFile"/> up to date, and creates the recovery key if there is none.</summary>
    /// <returns>The recovery key.</returns>
    public static string EnsureSealed(ClusterPaths paths)
    {
        RestoreDamaged(paths);
        var (keyFile, file) = (paths.PkiFile(RecoveryKeyFile), paths.PkiFile(SealedFile));
        if (!File.Exists(keyFile)) PemFiles.WritePrivate(keyFile, NewKey() + "\n");
        var key = File.ReadAllText(keyFile).Trim();
        if (key.Trim('\0').Length == 0)
            throw new ClusterException($"{keyFile} is empty; write the recovery key into it, which every other machine of the control "
                + "plane has too. Without the file, a new key is created, which opens only later backups");
        if (File.Exists(file) && Open(File.ReadAllBytes(file), key)?.SequenceEqual(Read(paths)) == true) return key;
        WriteSealed(file, Seal(paths, key));
        return key;
    }

    /// <summary>Writes a copy of <see cref="SealedFile"/> atomically and durably.</summary>
    public static void WriteSealed(string file, byte[] box)
    {
        var temporary = $"{file}.{Environment.ProcessId}.tmp";
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write }.WithMode(FileModes.PrivateFile);
        using (var stream = new FileStream(temporary, options))
        {
            stream.Write(box);
            DurableFiles.Flush(stream);
        }

        File.Move(temporary, file, overwrite: true);
        DurableFiles.SyncFolder(Path.GetDirectoryName(file)!);
    }

    private static void Write(string file, string text)
    {
        if (Path.GetExtension(file) is ".crt" or ".pub") PemFiles.WritePublic(file, text);
        else PemFiles.WritePrivate(file, text);
    }

    private static Dictionary<string, string> Read(ClusterPaths paths) =>
        Files.Where(name => File.Exists(paths.PkiFile(name))).ToDictionary(name => name, name => File.ReadAllText(paths.PkiFile(name)));

    /// <returns>The files by their names; null if the key is wrong, or the bytes are damaged.</returns>
    internal static Dictionary<string, string>? Open(byte[] box, string key)
    {
        if (box.Length < HeaderSize || box[0] != Format) return null;
        var plain = new byte[box.Length - HeaderSize];
        using var cipher = Cipher(key);
        try
        {
            cipher.Decrypt(box.AsSpan(1, NonceSize), box.AsSpan(HeaderSize), box.AsSpan(1 + NonceSize, TagSize), plain);
            return JsonSerializer.Deserialize(plain, ClusterJson.Default.DictionaryStringString);
        }
        catch (AuthenticationTagMismatchException)
        {
            return null;
        }
    }

    private static AesGcm Cipher(string key) => new(SHA256.HashData(Encoding.UTF8.GetBytes(key)), TagSize);
}
