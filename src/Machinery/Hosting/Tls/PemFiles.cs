using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Portability;

namespace MiniKube.Machinery.Hosting.Tls;

/// <summary>Certificates and keys as PEM files. Writes are atomic: a reader sees the old file or the new one.</summary>
public static class PemFiles
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode Public = Private | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    [ThreadStatic]
    private static bool _skipsSyncs;

    /// <summary>A certificate with its private key, ready for a handshake.</summary>
    /// <exception cref="CryptographicException">The files are not a certificate and its key.</exception>
    public static X509Certificate2 LoadCertificate(string certPath, string keyPath)
    {
        try
        {
            return ParseCertificate(File.ReadAllText(certPath), File.ReadAllText(keyPath));
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new CryptographicException($"{certPath} and {keyPath} are not a certificate and its key: {e.Message}", e);
        }
    }

    /// <summary>The first certificate with its private key. A server that presents it also sends the others.</summary>
    /// <exception cref="CryptographicException">The texts are not a certificate and its key.</exception>
    public static X509Certificate2 ParseCertificate(string certificatePem, string keyPem)
    {
        var all = new X509Certificate2Collection();
        all.ImportFromPem(certificatePem);
        var certificate = X509Certificate2.CreateFromPem(certificatePem, keyPem);
        Intermediates.Keep(certificate, [.. all.Skip(1)]);
        return certificate;
    }

    /// <summary>All certificates of a bundle.</summary>
    /// <exception cref="CryptographicException">The file holds none.</exception>
    public static X509Certificate2Collection LoadBundle(string path)
    {
        var bundle = new X509Certificate2Collection();
        bundle.ImportFromPemFile(path);
        SystemAuthorities.NoteRoots(bundle);
        return bundle.Count > 0 ? bundle : throw new CryptographicException($"{path} holds no certificate");
    }

    /// <summary>Writes a file that only its owner can read (0600).</summary>
    public static void WritePrivate(string path, string text) => Write(path, text, Private);

    /// <summary>Writes a file that everyone can read (0644).</summary>
    public static void WritePublic(string path, string text) => Write(path, text, Public);

    /// <summary>Makes the RSA-2048 pair that signs and verifies service account tokens.</summary>
    public static void WriteRsaKeyPair(string privatePath, string publicPath)
    {
        using var key = RSA.Create(2048);
        WritePrivate(privatePath, key.ExportPkcs8PrivateKeyPem() + "\n");
        WritePublic(publicPath, key.ExportSubjectPublicKeyInfoPem() + "\n");
    }

    /// <summary>Runs an action whose writes on this thread are not synced, for files that are not needed after a crash.</summary>
    public static void WithoutSyncing(Action write)
    {
        var skipped = _skipsSyncs;
        _skipsSyncs = true;
        try
        {
            write();
        }
        finally
        {
            _skipsSyncs = skipped;
        }
    }

    /// <summary>A file that root replaces keeps its owner, who could not read it otherwise.</summary>
    private static void KeepOwner(string path, FileStream replacement)
    {
        using var old = Platform.UsesLinuxCalls && Environment.IsPrivilegedProcess ? RegularFiles.OpenRead(path) : null;
        if (old is not null && FolderCalls.Describe(old.SafeFileHandle).Owner is not 0 and var owner)
            FolderCalls.ChangeOwner(replacement.SafeFileHandle, owner);
    }

    private static void Write(string path, string text, UnixFileMode mode)
    {
        var folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        Directory.CreateDirectory(folder);
        var temporary = $"{path}.{Environment.ProcessId}.tmp";
        File.Delete(temporary);
        using (var file = new FileStream(temporary,
            new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write }.WithMode(mode)))
        {
            KeepOwner(path, file);
            file.Write(Encoding.UTF8.GetBytes(text));
            if (!_skipsSyncs) DurableFiles.Flush(file);
        }

        File.Move(temporary, path, overwrite: true);
        if (!_skipsSyncs) DurableFiles.SyncFolder(folder);
    }
}
