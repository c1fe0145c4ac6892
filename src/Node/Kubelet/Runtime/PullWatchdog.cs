using System.Globalization;
using Containerd.Contents.V1;
using Containerd.Leases.V1;
using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Machinery.Formats;
using MiniKube.Node.Kubelet.Model;

namespace MiniKube.Node.Kubelet.Runtime;

/// <summary>Fails a pull that waits for its registry and receives nothing for five minutes. Since 1.7, containerd does this itself
/// (<c>image_pull_progress_timeout</c>). Each pull gets a lease, in which containerd lists that pull's downloads. Thread-safe.</summary>
/// <param name="time">Paces the checks of a pull's progress.</param>
internal sealed class PullWatchdog(GrpcChannel channel, RuntimeProcess process, TimeProvider time)
{
    internal const int MaxIdleChecks = 20;

    internal static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan LeaseLifetime = TimeSpan.FromHours(24);

    private readonly CriRuntime _runtime = new(channel, TimeProvider.System);
    private readonly Leases.LeasesClient _leases = new(channel);
    private readonly Content.ContentClient _content = new(channel);

    public static bool IsNeededFor(Cri.VersionResponse runtime) =>
        runtime.RuntimeName is "containerd" && runtime.RuntimeVersion.TrimStart('v').StartsWith("1.6.", StringComparison.Ordinal);

    /// <param name="pull">Makes the call with the given options.</param>
    /// <exception cref="RuntimeException">The pull has failed or stalled.</exception>
    public async Task<T> RunAsync<T>(Func<CallOptions, AsyncUnaryCall<T>> pull, CancellationToken cancellationToken)
    {
        var lease = await CreateLeaseAsync(cancellationToken);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var options = new CallOptions([new("containerd-lease", lease)], cancellationToken: stop.Token);
        var pulling = CriRuntime.Call(pull(options), stop.Token);
        var stall = WaitForStallAsync(lease, stop.Token);

        await Task.WhenAny(pulling, stall);
        await stop.CancelAsync();
        await Task.WhenAll(pulling, stall).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // The lease of an interrupted pull stays until it expires, as containerd's own does, so that the next pull resumes the downloads.
        if (pulling.IsCanceled)
        {
            await stall;
            var timeout = GoDuration.Format(CheckInterval * MaxIdleChecks);
            throw new RuntimeException("DeadlineExceeded", $"the pull made no progress for {timeout}");
        }

        Task deletion = CriRuntime.Call(
            _leases.DeleteAsync(new() { Id = lease }, _runtime.NameOptions(cancellationToken)), cancellationToken);
        await deletion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await pulling;
    }

    private async Task<string> CreateLeaseAsync(CancellationToken cancellationToken)
    {
        var request = new CreateRequest { Id = $"watched-pull-{Guid.NewGuid():N}" };
        request.Labels["containerd.io/gc.expire"] = (time.GetUtcNow() + LeaseLifetime).ToString("O", CultureInfo.InvariantCulture);
        await CriRuntime.Call(_leases.CreateAsync(request, _runtime.NameOptions(cancellationToken)), cancellationToken);
        return request.Id;
    }

    private async Task WaitForStallAsync(string lease, CancellationToken cancellationToken)
    {
        string? lastDownloads = null;
        HashSet<TcpConnection> silent = [];
        var idleChecks = 0;
        while (idleChecks < MaxIdleChecks)
        {
            await Task.Delay(CheckInterval, time, cancellationToken);
            var downloads = await DescribeDownloadsAsync(lease, cancellationToken);
            var connections = await process.ConnectionsAsync(cancellationToken);

            // containerd writes a download one MiB at a time, so a very slow one shows only in the counters of its connection.
            silent.IntersectWith(connections);
            var isReceiving = connections.Count > 0 && silent.Count == 0;
            var isUnchanged = downloads is not null && string.Equals(downloads, lastDownloads, StringComparison.Ordinal);
            if (isUnchanged && !isReceiving)
            {
                idleChecks++;
                continue;
            }

            lastDownloads = downloads;
            silent = connections;
            idleChecks = 0;
        }
    }

    /// <returns>A text that changes when a download grows, and is empty while the image's name is resolved. Null if the pull is not known
    /// to wait for the registry: it unpacks layers, it waits for another pull of the same layer, or containerd has not answered.</returns>
    private async Task<string?> DescribeDownloadsAsync(string lease, CancellationToken cancellationToken)
    {
        try
        {
            var options = _runtime.NameOptions(cancellationToken);
            var held = await CriRuntime.Call(_leases.ListResourcesAsync(new() { Id = lease }, options), cancellationToken);
            var downloads = held.Resources.Where(resource => resource.Type is "ingests").Select(resource => resource.Id).ToList();
            if (held.Resources.Count > 0 && downloads.Count == 0)
                return null;

            var writes = await CriRuntime.Call(_content.ListStatusesAsync(new(), options), cancellationToken);
            var offsets = writes.Statuses
                .Where(write => downloads.Contains(write.Ref, StringComparer.Ordinal))
                .Select(write => $"{write.Ref}={write.Offset}");
            return string.Join(' ', offsets.Order(StringComparer.Ordinal));
        }
        catch (RuntimeException)
        {
            return null;
        }
    }
}
