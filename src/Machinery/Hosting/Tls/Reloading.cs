using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Machinery.Hosting.Tls;

/// <summary>A value read from files that follows their changes. The files are looked at when the value is used, at most once a second, so
/// nothing runs while nobody asks. While the new files cannot be read the last good value stays.</summary>
public abstract class ReloadingFile<T>
    where T : class
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private readonly Lock _gate = new();
    private readonly string[] _paths;
    private readonly TimeProvider _time;
    private readonly ILogger? _log;
    private T _current;
    private string _stamp;
    private long _looked;

    protected ReloadingFile(string[] paths, TimeProvider? time, ILogger? log)
    {
        (_paths, _time, _log) = (paths, time ?? TimeProvider.System, log);
        _stamp = Stamp();
        _looked = _time.GetTimestamp();
        _current = Read(paths);
    }

    /// <summary>The value as of the last look. An earlier value stays usable by those who hold it.</summary>
    public T Current
    {
        get
        {
            lock (_gate)
            {
                if (_time.GetElapsedTime(_looked) >= Pause) Look();
                return _current;
            }
        }
    }

    protected abstract T Read(string[] paths);

    private void Look()
    {
        _looked = _time.GetTimestamp();
        var stamp = Stamp();
        if (stamp == _stamp) return;
        try
        {
            _current = Read(_paths);
            _stamp = stamp;
            if (_log is not null) HostingLog.FileReloaded(_log, _paths[0]);
        }
        catch (Exception e) when (e is IOException or CryptographicException or UnauthorizedAccessException)
        {
            if (_log is not null) HostingLog.FileNotReloaded(_log, _paths[0], e.Message);
        }
    }

    private string Stamp() => string.Join('|', _paths.Select(StampOf));

    /// <summary>Opens the file, because the time and length of a path are those of the symbolic link, if it is one. A folder
    /// changes with each of its files.</summary>
    private static string StampOf(string path)
    {
        try
        {
            if (Directory.Exists(path))
                return string.Join('|', Directory.GetFiles(path).Order(StringComparer.Ordinal).Select(name => $"{name} {StampOf(name)}"));
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            return $"{File.GetLastWriteTimeUtc(file).Ticks}/{RandomAccess.GetLength(file)}";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return "";
        }
    }
}

/// <summary>The certificate a process presents, re-read when its files change.</summary>
public sealed class ReloadingCertificate(string certPath, string keyPath, TimeProvider? time = null, ILogger? log = null)
    : ReloadingFile<X509Certificate2>(Pair(certPath, keyPath), time, log)
{
    protected override X509Certificate2 Read(string[] paths) => PemFiles.LoadCertificate(paths[0], paths[1]);

    private static string[] Pair(string certPath, string keyPath) => keyPath.Length > 0
        ? [certPath, keyPath]
        : throw new ConfigurationException($"no private key file is specified for the certificate {certPath}");
}

/// <summary>The authorities a process trusts, re-read when their file changes.</summary>
public sealed class ReloadingTrust(string path, TimeProvider? time = null, ILogger? log = null)
    : ReloadingFile<X509Certificate2Collection>([path], time, log)
{
    protected override X509Certificate2Collection Read(string[] paths) => PemFiles.LoadBundle(paths[0]);
}
