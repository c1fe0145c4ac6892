using System.Globalization;
using System.Text;
using Etcdserverpb;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;

namespace MiniKube.ControlPlane.ApiServer.Composition.LiveServers;

/// <summary>The address of an API server.</summary>
public readonly record struct ServerAddress(string Ip, int Port) : IComparable<ServerAddress>
{
    public int CompareTo(ServerAddress other) => Port != other.Port ? Port.CompareTo(other.Port) : string.CompareOrdinal(Ip, other.Ip);
}

/// <summary>The running API servers. Each has a key under <c>/registry/masterleases/</c> that expires unless it is renewed. Renewals are
/// writes to disk, so a server that is alone gives its key a long life. The next server that starts shortens that life again.
/// Unlike Kubernetes, keys that a restore has brought back do not count, because their servers belong to the former cluster.</summary>
public sealed class ServerLeases(StoreClient client, StorageKeys keys, TimeProvider time)
{
    private const string LoneMark = """ "annotations":{"mk.dev/alone":"true"} """;
    private const string ClusterField = "storeClusterId";

    /// <summary>A key of 0.3.0 or earlier names no cluster. Only a restore leaves a key this many revisions behind.</summary>
    private const long RestoreGap = 1_000_000_000;

    private static readonly TimeSpan Life = TimeSpan.FromSeconds(15), LoneLife = TimeSpan.FromMinutes(20);

    internal static readonly TimeSpan MaxSlowness = TimeSpan.FromSeconds(30);

    /// <summary>The last lease with a long life.</summary>
    private (long Id, long Granted) _lone;

    /// <summary>How long the writes of the last renewal took, in whole seconds. Unlike in Kubernetes, a key lives longer on a slow disk,
    /// where it would otherwise expire before each renewal.</summary>
    public TimeSpan Slowness { get; private set; }

    private string Folder => $"{keys.Root}masterleases/";

    public async Task RenewAsync(ServerAddress server, CancellationToken cancellationToken)
    {
        RangeResponse found = await ReadAsync(cancellationToken);
        Mvccpb.KeyValue[] others = [.. found.Kvs.Where(kv => kv.Key.ToStringUtf8() != Key(server))];
        if (others is [] && found.Kvs is [var own] && own.Lease == _lone.Id && time.GetElapsedTime(_lone.Granted) < LoneLife / 2)
            return;
        long began = time.GetTimestamp();
        try
        {
            await WriteKeyAsync(server, found.Header.ClusterId, others, cancellationToken);
        }
        finally
        {
            var took = TimeSpan.FromSeconds(Math.Floor(time.GetElapsedTime(began).TotalSeconds));
            Slowness = took < MaxSlowness ? took : MaxSlowness;
        }
    }

    private async Task WriteKeyAsync(ServerAddress server, ulong clusterId, Mvccpb.KeyValue[] others, CancellationToken cancellationToken)
    {
        long now = time.GetTimestamp();
        long lease = await client.GrantLeaseAsync(others is [] ? LoneLife : Life + (2 * Slowness), cancellationToken);
        string json = $$$"""
            {"kind":"Endpoints","apiVersion":"v1","metadata":{{{{(others is [] ? LoneMark : "")}}}},
            "{{{ClusterField}}}":"{{{clusterId:x}}}",
            "subsets":[{"addresses":[{"ip":"{{{server.Ip}}}"}],"ports":[{"port":{{{server.Port}}}}]}]}
            """;
        await client.PutAsync(Key(server), Encoding.UTF8.GetBytes(json), lease, cancellationToken);
        _lone = others is [] ? (lease, now) : default;
        foreach (Mvccpb.KeyValue other in others.Where(kv => kv.Value.ToStringUtf8().Contains(LoneMark, StringComparison.Ordinal)))
        {
            byte[] unmarked = Encoding.UTF8.GetBytes(other.Value.ToStringUtf8().Replace(LoneMark, "", StringComparison.Ordinal));
            await client.PutAsync(other.Key.ToStringUtf8(), other.ModRevision, unmarked, lease, cancellationToken);
        }
    }

    public Task RemoveAsync(ServerAddress server, CancellationToken cancellationToken) =>
        client.DeleteAsync(Key(server), cancellationToken);

    public async Task<IReadOnlyList<ServerAddress>> LiveAsync(CancellationToken cancellationToken)
    {
        RangeResponse found = await ReadAsync(cancellationToken);
        var servers = new List<ServerAddress>();
        foreach (Mvccpb.KeyValue kv in found.Kvs)
        {
            string name = kv.Key.ToStringUtf8()[Folder.Length..];
            int colon = name.LastIndexOf(':');
            if (colon > 0 && int.TryParse(name.AsSpan(colon + 1), CultureInfo.InvariantCulture, out int port))
                servers.Add(new ServerAddress(name[..colon], port));
        }
        servers.Sort();
        return servers;
    }

    /// <summary>The keys that were written since the last restore.</summary>
    private async Task<RangeResponse> ReadAsync(CancellationToken cancellationToken)
    {
        RangeResponse found = await client.RangeAsync(Folder, StorageKeys.EndOf(Folder), 0, 0, false, cancellationToken);
        return new RangeResponse { Header = found.Header, Kvs = { found.Kvs.Where(kv => IsCurrent(kv, found.Header)) } };
    }

    private static bool IsCurrent(Mvccpb.KeyValue key, ResponseHeader store)
    {
        string json = key.Value.ToStringUtf8();
        return json.Contains(ClusterField, StringComparison.Ordinal)
            ? json.Contains($"\"{store.ClusterId:x}\"", StringComparison.Ordinal)
            : store.Revision - key.ModRevision < RestoreGap;
    }

    private string Key(ServerAddress server) => string.Create(CultureInfo.InvariantCulture, $"{Folder}{server.Ip}:{server.Port}");
}
