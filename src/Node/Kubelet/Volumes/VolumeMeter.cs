using System.Diagnostics.CodeAnalysis;

namespace MiniKube.Node.Kubelet.Volumes;

/// <summary>The bytes, or the inodes, of a volume.</summary>
public readonly record struct VolumeAmounts(long Available, long Total, long Used);

public sealed record VolumeUsage(VolumeAmounts Bytes, VolumeAmounts Inodes);

/// <summary>Measures a volume whose server or driver may never respond. At most one measurement runs at a time. Thread-safe.</summary>
/// <param name="measure">Must not block.</param>
public sealed class VolumeMeter(Func<Task<VolumeUsage>> measure)
{
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private Task _running = Task.CompletedTask;
    private volatile VolumeUsage? _latest;

    /// <summary>Measures the whole file system that contains the path, outside the thread pool.</summary>
    public static VolumeMeter OfFileSystem(string path) => new(() => Task.Factory.StartNew(() =>
    {
        var (drive, inodes) = (new DriveInfo(path), Posix.FileSystem(path));
        var total = drive.TotalSize;
        return new VolumeUsage(new(drive.AvailableFreeSpace, total, total - drive.TotalFreeSpace),
            new(inodes.FreeFiles, inodes.Files, inodes.Files - inodes.FreeFiles));
    }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default));

    /// <summary>Starts a measurement unless one is running. Completes when the volume has responded, even with an error.</summary>
    public Task RefreshAsync()
    {
        lock (_gate) return _running.IsCompleted ? _running = RunAsync() : _running;
    }

    /// <summary>Blocks briefly for a new result, and otherwise returns the previous one.</summary>
    /// <returns>Null if no measurement has finished yet, or the last one has failed.</returns>
    [SuppressMessage("Usage", "VSTHRD002", Justification = "Folders are measured on threads of their own.")]
    public VolumeUsage? Read(CancellationToken cancellationToken)
    {
        if (_running.IsCompleted) RefreshAsync().Wait(MaxWait, cancellationToken);
        return _latest;
    }

    private async Task RunAsync()
    {
        try
        {
            _latest = await measure();
        }
        catch (Exception e) when (e is VolumeException or IOException or UnauthorizedAccessException)
        {
            _latest = null;
        }
    }
}
