using System.Threading.Channels;
using Grpc.Core;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Model;
using PluginRegistration.V1;
using RegistrationClient = PluginRegistration.V1.Registration.RegistrationClient;

namespace MiniKube.Node.Kubelet.Volumes.Types.Csi;

/// <summary>Registers the CSI drivers that announce themselves by a socket in <c>plugins_registry</c>, and removes those whose socket is
/// gone. Plugins of other types go to their <see cref="Handlers"/>.</summary>
/// <param name="report">Told when the drivers of the node have changed; called again later if it fails.</param>
public sealed class PluginRegistrations(
    KubeletPaths paths, CsiDrivers drivers, Func<IReadOnlyList<CsiDriver>, CancellationToken, Task> report, TimeProvider time, ILogger log)
{
    /// <summary>The drivers of a node, and the sockets that are asked at once.</summary>
    public const int MostDrivers = 32;

    public static readonly Limit Drivers = new("csi-drivers-per-node", MostDrivers, "drivers")
    {
        Rule = "The CSI drivers of a node. Further ones are refused, and so is a response of a driver that exceeds 16 KiB, or takes over "
            + "10 seconds while it registers and 2 minutes afterwards.",
        InKubernetes = "No limit.",
    };

    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestRetry = TimeSpan.FromSeconds(30);
    private readonly Dictionary<string, Registered> _registered = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _failures = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private readonly Channel<bool> _wake =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private bool _reported;
    private bool _hasNewLimits;

    /// <param name="Created">Tells a socket from a later one of the same name.</param>
    /// <param name="Driver">Null for a plugin that was refused, or has another type.</param>
    /// <param name="Other">What the handler of another type has returned.</param>
    private sealed record Registered(DateTime Created, CsiDriver? Driver, IDisposable? Other = null);

    internal IReadOnlyList<IPluginHandler> Handlers { get; init; } = [];

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        drivers.LimitUpdated += OnLimitUpdated;
        try
        {
            await WatchAsync(cancellationToken);
        }
        finally
        {
            drivers.LimitUpdated -= OnLimitUpdated;
        }
    }

    private void OnLimitUpdated()
    {
        Volatile.Write(ref _hasNewLimits, true);
        _wake.Writer.TryWrite(true);
    }

    private async Task WatchAsync(CancellationToken cancellationToken)
    {
        KubeletPaths.MakePrivate(paths.PluginRegistry);
        using var watcher = new FileSystemWatcher(paths.PluginRegistry);
        watcher.Created += (_, _) => _wake.Writer.TryWrite(true);
        watcher.Deleted += (_, _) => _wake.Writer.TryWrite(true);
        watcher.Renamed += (_, _) => _wake.Writer.TryWrite(true);

        // A failed start is an error too, but it must wait.
        watcher.Error += (_, e) => { if (e.GetException() is InternalBufferOverflowException) _wake.Writer.TryWrite(true); };
        for (var retry = FirstRetry; ; retry = retry * 2 < LongestRetry ? retry * 2 : LongestRetry)
        {
            var isWatching = TryStart(watcher);
            var settled = await LookAsync(cancellationToken) && isWatching;
            if (settled) retry = FirstRetry;
            await Task.Delay(BetweenLooks, time, cancellationToken);
            using var pause = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            if (!settled) pause.CancelAfter(retry);
            Task woken = _wake.Reader.ReadAsync(pause.Token).AsTask();
            await woken.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>The folder is polled until this succeeds.</summary>
    private static bool TryStart(FileSystemWatcher watcher)
    {
        try
        {
            FileWatching.Start(watcher);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Compares the sockets with what is registered. New ones are asked at the same time, so that one that does not answer delays
    /// no other, and those that have failed least often come first.</summary>
    /// <returns>False if something failed that is to be tried again.</returns>
    public async Task<bool> LookAsync(CancellationToken cancellationToken)
    {
        var sockets = Sockets();
        Forget(sockets);
        var waiting = sockets.Where(s => !_registered.ContainsKey(s.Key)).OrderBy(s => _failures.GetValueOrDefault(s.Key)).ToList();
        var results = await Task.WhenAll(waiting.Take(MostDrivers).Select(s => TryRegisterAsync(s.Key, s.Value, cancellationToken)));
        var settled = waiting.Count <= MostDrivers && !results.Contains(false);
        drivers.CompleteSearch();
        foreach (var handler in Handlers) handler.CompleteSearch();
        if (Interlocked.Exchange(ref _hasNewLimits, false)) _reported = false;
        if (!_reported) settled &= await TryReportAsync(cancellationToken);
        return settled;
    }

    /// <summary>Removes what is known of sockets that are gone or were replaced.</summary>
    private void Forget(Dictionary<string, DateTime> sockets)
    {
        foreach (var socket in _failures.Keys.Where(s => !sockets.ContainsKey(s)).ToArray()) _failures.Remove(socket);
        foreach (var (socket, known) in _registered.Where(r => sockets.GetValueOrDefault(r.Key) != r.Value.Created).ToArray())
        {
            _registered.Remove(socket);
            known.Other?.Dispose();
            if (known.Driver is null || !drivers.Remove(known.Driver)) continue;
            log.DriverRemoved(known.Driver.Name);
            _reported = false;
        }
    }

    private Dictionary<string, DateTime> Sockets()
    {
        var sockets = new Dictionary<string, DateTime>(StringComparer.Ordinal);
        foreach (var file in FolderListing.Files(paths.PluginRegistry).Select(path => new FileInfo(path)))
        {
            if (file.Name.StartsWith('.')) continue;
            try
            {
                using var inode = Inode.At(file.FullName);
                if (inode.Kind == InodeKind.Socket) sockets[file.FullName] = file.LastWriteTimeUtc;
            }
            catch (IOException)
            {
                // It has just been removed.
            }
        }
        return sockets;
    }

    private async Task<bool> TryRegisterAsync(string socket, DateTime created, CancellationToken cancellationToken)
    {
        try
        {
            using var connection = new PluginChannel(paths, socket, CsiDriver.Connection);
            var plugin = new RegistrationClient(connection.Channel);
            CallOptions Options() => new(deadline: (time.GetUtcNow() + CallTimeout).UtcDateTime, cancellationToken: cancellationToken);
            var info = await plugin.GetInfoAsync(new InfoRequest(), Options());
            var endpoint = info.Endpoint.Length > 0 ? info.Endpoint : socket;
            var handler = Handlers.FirstOrDefault(h => h.Type == info.Type);
            var problem = handler is not null ? HandOver(handler, info, socket, created) : PluginRules.WhyRefused(info, socket)
                ?? Add(await CsiDriver.ConnectAsync(info.Name, endpoint, paths.Standard, time, cancellationToken), socket, created);
            lock (_gate) _registered.TryAdd(socket, new Registered(created, null));
            if (problem is not null) log.DriverRefused(socket, problem);
            else if (handler is null) log.DriverRegistered(info.Name, endpoint);
            await plugin.NotifyRegistrationStatusAsync(
                new RegistrationStatus { PluginRegistered = problem is null, Error = problem ?? "" }, Options());
            return true;
        }
        catch (Exception e) when (e is RpcException or VolumeException or UriFormatException or IOException
            && !cancellationToken.IsCancellationRequested)
        {
            log.DriverRefused(socket, PluginRules.Shorten(e.Message));
            lock (_gate)
            {
                _failures[socket] = _failures.GetValueOrDefault(socket) + 1;
                return _registered.ContainsKey(socket);
            }
        }
    }

    /// <returns>Why the plugin is refused; null if the handler has taken it.</returns>
    private string? HandOver(IPluginHandler handler, PluginInfo info, string socket, DateTime created)
    {
        if (PluginRules.WhyRefused(info.Endpoint) is { } problem) return problem;
        try
        {
            var entry = handler.Register(info, info.Endpoint.Length > 0 ? paths.Standard.ToOwn(info.Endpoint) : socket);
            lock (_gate) _registered[socket] = new Registered(created, null, entry);
            return null;
        }
        catch (PluginRefusedException e)
        {
            return e.Message;
        }
    }

    /// <summary>Of several sockets for one name, the newest counts.</summary>
    /// <returns>Why the driver is refused; null if it is added.</returns>
    private string? Add(CsiDriver driver, string socket, DateTime created)
    {
        lock (_gate)
        {
            var problem = drivers.List().Count(d => d.Name != driver.Name) >= MostDrivers
                ? Drivers.Refuse($"the node has {MostDrivers} CSI drivers")
                : _registered.Values.Any(r => r.Driver?.Name == driver.Name && r.Created > created) ? "the driver has a newer socket"
                : null;
            if (problem is not null)
            {
                driver.Dispose();
                return problem;
            }
            drivers.Add(driver);
            (_registered[socket], _reported) = (new Registered(created, driver), false);
            return null;
        }
    }

    private async Task<bool> TryReportAsync(CancellationToken cancellationToken)
    {
        try
        {
            await report(drivers.List(), cancellationToken);
            return _reported = true;
        }
        catch (VolumeException e)
        {
            log.TopologyRefused(e.Message);
            return false;
        }
        catch (Exception e) when (e is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            log.CsiNodeFailed(e.Message);
            return false;
        }
    }
}
