using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace MiniKube.ControlPlane.ApiServer.Storage.Etcd;

/// <summary>With <c>--etcd-discover-members</c>, gives a connection the store's other voting members to fall back on, and leads it back
/// to a configured member when that works again. etcd has no watch for its members, so they are asked for regularly, as by etcd's client.
/// </summary>
public sealed class MemberDiscovery(StoreConnection connection, StoreOptions options, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (options.DiscoverMembers)
            await Task.Delay(await SyncAsync(cancellationToken) ? Interval : RetryInterval, time, cancellationToken);
    }

    /// <returns>Whether the members are known, and a configured one is in use.</returns>
    public async Task<bool> SyncAsync(CancellationToken cancellationToken)
    {
        if (!connection.Configured.Contains(connection.Current) && await FindConfiguredAsync(cancellationToken) is { } preferred)
            connection.Use(preferred);
        StoreMember member = connection.Current;
        if (await TryAsync(o => member.Cluster.MemberListAsync(new MemberListRequest(), o), cancellationToken) is not { } list)
            return false;

        // A member that advertises plain HTTP must not take requests out of TLS.
        string scheme = new Uri(member.Endpoint).Scheme;
        string[] endpoints = [.. list.Members.Where(m => !m.IsLearner)
            .Select(m => m.ClientURLs.FirstOrDefault(url => Uri.TryCreate(url, UriKind.Absolute, out Uri? u) && u.Scheme == scheme))
            .OfType<string>().Order(StringComparer.Ordinal)];
        if (connection.Discover(endpoints))
            StorageLog.MembersDiscovered(log, endpoints);
        return connection.Configured.Contains(member);
    }

    /// <summary>A configured member that answers a consistent read.</summary>
    private async Task<StoreMember?> FindConfiguredAsync(CancellationToken cancellationToken)
    {
        var request = new RangeRequest { Key = ByteString.CopyFromUtf8("\0"), CountOnly = true };
        foreach (StoreMember member in connection.Configured)
        {
            if (await TryAsync(o => member.Kv.RangeAsync(request, o), cancellationToken) is not null)
                return member;
        }
        return null;
    }

    /// <summary>Null if the call fails, or the member has no leader.</summary>
    private async Task<T?> TryAsync<T>(Func<CallOptions, AsyncUnaryCall<T>> call, CancellationToken cancellationToken)
        where T : class
    {
        try
        {
            DateTime deadline = (time.GetUtcNow() + options.AttemptTimeout).UtcDateTime;
            using AsyncUnaryCall<T> running =
                call(StoreConnection.Options(CallKind.Read).WithDeadline(deadline).WithCancellationToken(cancellationToken));
            return await running;
        }
        catch (RpcException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }
}
