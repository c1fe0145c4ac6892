using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Portability;

namespace MiniKube.ControlPlane.ApiServer.Audit;

/// <summary>Appends events to a private file, or to standard output. A full file is renamed to <c>audit-2026-01-02T03-04-05.678.log</c>.
/// Events are passed to the operating system at once, without waiting for the disk. Several servers may share a file.</summary>
public sealed partial class AuditFile : IAuditSink, IDisposable
{
    private const string Stamp = "yyyy-MM-dd'T'HH-mm-ss.fff";
    private const int SetFlags = 4, AlwaysAppend = 0x400;

    private readonly SemaphoreSlim _turn = new(1);
    private readonly AuditOptions _options;
    private readonly TimeProvider _time;
    private Stream? _file;

    /// <exception cref="IOException">The file cannot be opened.</exception>
    public AuditFile(AuditOptions options, TimeProvider time)
    {
        (_options, _time) = (options, time);
        _file = Open();
    }

    private string Folder => Path.GetDirectoryName(Path.GetFullPath(_options.LogPath))!;

    private string BackupPrefix => Path.GetFileNameWithoutExtension(_options.LogPath) + "-";

    private string Extension => Path.GetExtension(_options.LogPath);

    public async Task WriteAsync(IReadOnlyList<byte[]> events, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            if (_file is { CanSeek: true }) Close(); // another server may have rotated the file
            foreach (byte[] line in events) Append([.. line, (byte)'\n']);
        }
        catch (UnauthorizedAccessException e)
        {
            throw new IOException(e.Message, e);
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose()
    {
        _file?.Dispose();
        _turn.Dispose();
    }

    private Stream Open()
    {
        if (_options.LogPath == "-") return Console.OpenStandardOutput();
        Directory.CreateDirectory(Folder);
        var file = new FileStream(_options.LogPath, new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.Write,
            BufferSize = 0,
        }.WithMode(FileModes.PrivateFile));

        // FileMode.Append only seeks, so two processes would overwrite each other's lines.
        if (Platform.UsesLinuxCalls) _ = SetControl(file.SafeFileHandle, SetFlags, AlwaysAppend);
        return file;
    }

    private void Close()
    {
        _file?.Dispose();
        _file = null;
    }

    private void Append(byte[] line)
    {
        _file ??= Open();
        long size = _file.CanSeek ? _file.Seek(0, SeekOrigin.End) : 0; // another program may have truncated the file
        if (IsFull(size, line))
        {
            Close();
            using (var turn = Platform.UsesLinuxCalls ? FileLock.TryTake(_options.LogPath) : null)
            {
                // Another server may be rotating the file, or may just have done so.
                var isOurs = turn is not null || !Platform.UsesLinuxCalls;
                if (isOurs && new FileInfo(_options.LogPath) is { Exists: true } current && IsFull(current.Length, line)) Rotate();
            }

            _file = Open();
            size = _file.Length;
        }
        try
        {
            _file.Write(line);
        }
        catch (IOException) when (_file.CanSeek && _file.Length > size)
        {
            _file.SetLength(size); // part of a line would spoil the next one
            throw;
        }
    }

    private bool IsFull(long size, byte[] line) =>
        _options.LogMaxSize > 0 && size > 0 && size + line.Length > _options.LogMaxSize * (1L << 20);

    private void Rotate()
    {
        DateTime now = _time.GetUtcNow().UtcDateTime;
        while (File.Exists(Backup(now))) now = now.AddMilliseconds(1);
        File.Move(_options.LogPath, Backup(now));
        var backups = Directory.EnumerateFiles(Folder).Select(TimeOf).OfType<DateTime>().OrderDescending().ToList();
        foreach (var (i, made) in backups.Index())
        {
            if ((_options.LogMaxBackups > 0 && i >= _options.LogMaxBackups)
                || (_options.LogMaxAge > 0 && (now - made).TotalDays > _options.LogMaxAge))
                File.Delete(Backup(made));
        }
    }

    private string Backup(DateTime time) =>
        Path.Combine(Folder, BackupPrefix + time.ToString(Stamp, CultureInfo.InvariantCulture) + Extension);

    /// <returns>Null if the file is not a backup of this log.</returns>
    private DateTime? TimeOf(string path)
    {
        string name = Path.GetFileName(path);
        return name.Length > BackupPrefix.Length + Extension.Length
            && DateTime.TryParseExact(name[BackupPrefix.Length..^Extension.Length], Stamp, CultureInfo.InvariantCulture, default,
                out var time)
            && Backup(time) == path
            ? time
            : null;
    }

    [LibraryImport("libc", EntryPoint = "fcntl")]
    private static partial int SetControl(SafeFileHandle file, int command, int flags);
}
