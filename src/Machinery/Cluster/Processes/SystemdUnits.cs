using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>Installs and removes the systemd units of a machine. <see cref="ClusterProcess"/> starts and stops them. Each method can be
/// repeated, and throws a <see cref="ClusterException"/> if systemd refuses.</summary>
public sealed class SystemdUnits
{
    private const string PodSlice = "kubepods.slice";

    private readonly SystemdHost _host;
    private readonly UnitFiles _files;

    public SystemdUnits(ClusterPaths paths)
        : this(paths, new SystemdHost())
    {
    }

    internal SystemdUnits(ClusterPaths paths, SystemdHost host) => (_host, _files) = (host, new UnitFiles(paths, host));

    /// <summary>Whether systemd is the init system of this machine, as <c>sd_booted</c> tells it.</summary>
    public static bool IsAvailable => Directory.Exists("/run/systemd/system");

    /// <summary>Writes and enables the units of the processes that have one, and removes those of other processes. No process is started or
    /// restarted. The caller has prepared the machine, so <c>mk prepare</c> first runs after the next boot.</summary>
    public async Task InstallAsync(IEnumerable<ProcessSpec> processes, CancellationToken cancellationToken)
    {
        List<ProcessSpec> supervised = [.. processes.Where(p => p.Unit is not null)];
        if (supervised.Count == 0) return;
        string[] shared = [UnitFiles.Prepare, UnitFiles.Logs, UnitFiles.Pods, UnitFiles.Shutdown];
        string[] units = [.. shared, .. supervised.Select(p => p.Unit!)];
        await DeleteAsync([.. Installed().Except(units)], cancellationToken).ConfigureAwait(false);
        await WriteAsync([.. _files.Shared(Environment.GetEnvironmentVariable), .. _files.SliceSettings, .. _files.ForShutdown(supervised),
            .. supervised.SelectMany(_files.Of)]).ConfigureAwait(false);
        // This also reloads systemd.
        await _host.RunAsync(["enable", "--quiet", .. units], cancellationToken).ConfigureAwait(false);
        SyncLinks();
        Directory.CreateDirectory(_host.Records);
        RegularFiles.Replace(_host.PreparedFile, "");
        // The network is up, and network-online.target can take minutes if a device has no cable.
        await _host.RunAsync(["start", "--job-mode=ignore-dependencies", .. shared], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Stops the units and the slices of pods, and keeps them from starting at a boot. Does nothing if there are none.</summary>
    public async Task DisableAsync(CancellationToken cancellationToken)
    {
        if (Installed() is not { Length: > 0 } units) return;
        await _host.RunAsync(["disable", "--quiet", "--now", .. units], cancellationToken).ConfigureAwait(false);
        SyncLinks();
        // If this cluster has not run since the boot, the slice belongs to another kubelet.
        if (File.Exists(_host.PreparedFile))
        {
            // This fails if the slice is empty or absent.
            await _host.TryAsync(["kill", "--signal=KILL", PodSlice], cancellationToken).ConfigureAwait(false);
            await _host.RunAsync(["stop", PodSlice], cancellationToken).ConfigureAwait(false);
        }

        // This fails for units that are not loaded.
        await _host.TryAsync(["reset-failed", .. units], cancellationToken).ConfigureAwait(false);
        if (Directory.Exists(_host.Records)) Directory.Delete(_host.Records, recursive: true);
    }

    /// <summary>As <see cref="DisableAsync"/>, and deletes the units. The user's drop-ins stay.</summary>
    public async Task RemoveAsync(CancellationToken cancellationToken)
    {
        if (Installed() is not { Length: > 0 } units) return;
        await DisableAsync(cancellationToken).ConfigureAwait(false);
        foreach (var file in _files.SliceSettings.Where(file => File.Exists(file.Path)))
        {
            File.Delete(file.Path);
            if (Path.GetDirectoryName(file.Path) is { } folder && Directory.GetFileSystemEntries(folder) is []) Directory.Delete(folder);
        }

        foreach (var unit in units) File.Delete(Path.Combine(_host.Units, unit));
        DurableFiles.SyncFolder(_host.Units);
        await _host.RunAsync(["daemon-reload"], cancellationToken).ConfigureAwait(false);
        if (Directory.Exists(_files.Folder)) Directory.Delete(_files.Folder, recursive: true);
    }

    /// <summary>Makes the unit of a process match its plan.</summary>
    internal async Task UpdateAsync(ProcessSpec process, CancellationToken cancellationToken)
    {
        if (!Installed().Contains(UnitFiles.Prepare))
            throw new ClusterException($"{process.Name} cannot start, because the systemd units are not installed; run `mk up`");
        if (await WriteAsync(_files.Of(process)).ConfigureAwait(false))
            await _host.RunAsync(["daemon-reload"], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Makes it durable which units are enabled.</summary>
    private void SyncLinks()
    {
        if (Path.Combine(_host.Units, "multi-user.target.wants") is var links && Directory.Exists(links)) DurableFiles.SyncFolder(links);
    }

    /// <summary>Writes durably: after a power failure, a file could be empty, and systemd takes an empty unit for a masked one.</summary>
    /// <returns>Whether one has changed.</returns>
    private async Task<bool> WriteAsync(UnitFile[] files)
    {
        ProgramForm.Current.Provide(_files.Binaries);
        var changed = Array.FindAll(files, file => !File.Exists(file.Path) || File.ReadAllText(file.Path) != file.Text);
        if (changed.Length == 0) return false;
        if (Array.Find(changed, file => new FileInfo(file.Path).LinkTarget == "/dev/null") is { } masked)
            throw new ClusterException($"{masked.Path} is masked; undo that with `systemctl unmask {Path.GetFileName(masked.Path)}`");

        // Each file gets a thread, so that a slow disk syncs them together.
        await Task.WhenAll(changed.Select(file => Task.Factory.StartNew(
            () => Write(file), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default))).ConfigureAwait(false);
        return true;

        static void Write(UnitFile file)
        {
            if (file.IsPrivate) PemFiles.WritePrivate(file.Path, file.Text);
            else PemFiles.WritePublic(file.Path, file.Text);
        }
    }

    private async Task DeleteAsync(string[] units, CancellationToken cancellationToken)
    {
        if (units.Length == 0) return;
        await _host.RunAsync(["disable", "--quiet", "--now", .. units], cancellationToken).ConfigureAwait(false);
        foreach (var unit in units) File.Delete(Path.Combine(_host.Units, unit));
    }

    /// <summary>The names of the units that were written for this state folder.</summary>
    private string[] Installed() => !Directory.Exists(_host.Units) ? [] :
    [
        .. Directory.GetFiles(_host.Units, "mk-*.service")
            .Where(file => RegularFiles.ReadEnd(file)?.StartsWith(_files.Header + "\n", StringComparison.Ordinal) == true)
            .Select(file => Path.GetFileName(file)).Order(StringComparer.Ordinal),
    ];
}
