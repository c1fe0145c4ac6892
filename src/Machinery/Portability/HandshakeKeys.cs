using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace MiniKube.Machinery.Portability;

/// <summary>Makes private keys usable for TLS where the system needs them on the disk, and deletes them again. Windows makes handshakes in
/// another process, which can read only keys in the user's key store. On macOS, .NET puts each key into a temporary keychain. Thread-safe.
/// </summary>
public static class HandshakeKeys
{
    private const string ListName = "imported-keys.txt";
    private static readonly Lock Gate = new();

    /// <summary>By thumbprint. Kept until the process ends, because .NET caches the system's credentials by thumbprint, too.</summary>
    private static readonly Dictionary<string, X509Certificate2> Imported = new(StringComparer.Ordinal);
    private static readonly List<string> StoredKeys = [];
    private static string? _listFile;

    /// <summary>The certificate to present in a handshake. It may be the argument itself, and the caller must not dispose it.</summary>
    public static X509Certificate2 For(X509Certificate2 certificate)
    {
        if (Platform.UsesLinuxCalls || OperatingSystem.IsMacOS() || certificate is not { HasPrivateKey: true }) return certificate;
        lock (Gate)
        {
            if (Imported.TryGetValue(certificate.Thumbprint, out var known)) return known;
            var imported = X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null);
            if (OperatingSystem.IsWindows()) DeleteAtExit(imported);
            return Imported[certificate.Thumbprint] = imported;
        }
    }

    /// <summary>From now on, the keys of this process are kept in a folder (macOS) or listed there (Windows). If the process is killed,
    /// <see cref="DeleteListedIn"/> and deleting the folder remove them.</summary>
    public static void TrackIn(string folder)
    {
        if (OperatingSystem.IsMacOS()) Environment.SetEnvironmentVariable("TMPDIR", folder);
        lock (Gate) _listFile = Path.Combine(folder, ListName);
    }

    /// <summary>Deletes the keys of a process that has ended, and that called <see cref="TrackIn"/> with this folder.</summary>
    public static void DeleteListedIn(string folder)
    {
        var list = Path.Combine(folder, ListName);
        if (OperatingSystem.IsWindows() && File.Exists(list)) Delete(File.ReadAllLines(list));
    }

    [SupportedOSPlatform("windows")]
    private static void DeleteAtExit(X509Certificate2 imported)
    {
        using var key = (AsymmetricAlgorithm?)imported.GetECDsaPrivateKey() ?? imported.GetRSAPrivateKey();
        if (((key as ECDsaCng)?.Key ?? (key as RSACng)?.Key) is not { KeyName: { } name, Provider: { } provider }) return;
        if (StoredKeys.Count == 0) AppDomain.CurrentDomain.ProcessExit += DeleteStoredKeys; // finalizers do not run then
        StoredKeys.Add($"{provider.Provider}\t{name}");
        if (_listFile is not null) File.AppendAllLines(_listFile, [StoredKeys[^1]]);
    }

    [SupportedOSPlatform("windows")]
    private static void DeleteStoredKeys(object? sender, EventArgs e)
    {
        lock (Gate) Delete(StoredKeys);
    }

    /// <param name="keys">Each is the name of a provider, a tab, and the name of a key.</param>
    [SupportedOSPlatform("windows")]
    private static void Delete(IEnumerable<string> keys)
    {
        foreach (var line in keys)
        {
            if (line.Split('\t') is not [{ Length: > 0 } provider, var name]) continue;
            try
            {
                using var key = CngKey.Open(name, new CngProvider(provider));
                key.Delete();
            }
            catch (CryptographicException)
            {
                // It has been deleted already.
            }
        }
    }
}
