using System.Collections.Immutable;
using Grpc.Core;
using MiniKube.ControlPlane.Store.Membership;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Raft.V1;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>
/// The identity of a member: from its folder if it has run before, from its flags in a new cluster, or from the other members if it joins
/// an existing one.
/// </summary>
/// <param name="ClusterId">The cluster it belongs to.</param>
/// <param name="Self">This member.</param>
/// <param name="Founders">The first members of a new cluster; empty for a member that joins one.</param>
internal sealed record StoreIdentity(ulong ClusterId, Member Self, ImmutableArray<Member> Founders)
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Whether the data folder already belongs to a member.</summary>
    public bool HasData { get; private init; }

    /// <exception cref="ConfigurationException">The flags contradict each other, or no member of the existing cluster answers or knows
    /// this one.</exception>
    public static async Task<StoreIdentity> ResolveAsync(StoreOptions options, CancellationToken cancellationToken)
    {
        var self = new Member
        {
            Id = 0,
            Name = options.Name,
            PeerUrls = [.. options.InitialAdvertisePeerUrls],
            ClientUrls = [.. options.ClientUrls],
        };
        if (Recovery.ReadOwner(options.DataFolder) is { } owner)
            return new StoreIdentity(owner.ClusterId, self with { Id = owner.MemberId }, []) { HasData = true };
        var members = ParseCluster(options);
        if (!members.TryGetValue(options.Name, out var urls))
            throw new ConfigurationException($"couldn't find local name \"{options.Name}\" in the initial cluster configuration");
        if (!urls.Order(StringComparer.Ordinal).SequenceEqual(self.PeerUrls.Order(StringComparer.Ordinal)))
        {
            throw new ConfigurationException(
                $"--initial-cluster has {options.Name}={string.Join(',', urls)} but --initial-advertise-peer-urls is {string.Join(',', self.PeerUrls)}");
        }

        return options.InitialClusterState == "new"
            ? Found(options, self, members)
            : await JoinAsync(options, self, members, cancellationToken);
    }

    private static StoreIdentity Found(StoreOptions options, Member self, Dictionary<string, List<string>> members)
    {
        ImmutableArray<Member> founders =
        [
            .. members.Select(
                m => new Member { Id = MemberIds.ForMember(m.Value, options.InitialClusterToken), Name = m.Key, PeerUrls = [.. m.Value] })
                .OrderBy(m => m.Id),
        ];
        var id = founders.Single(f => f.Name == options.Name).Id;

        // Unlike etcd: backups are told apart by the cluster's ID, and another cluster can have the same address and token.
        var isRandom = founders.Length == 1 && options.BackupDir.Length > 0;
        var cluster = isRandom ? (ulong)Random.Shared.NextInt64(1, long.MaxValue) : MemberIds.ForCluster(founders.Select(f => f.Id));
        return new StoreIdentity(cluster, self with { Id = id }, founders);
    }

    private static async Task<StoreIdentity> JoinAsync(
        StoreOptions options, Member self, Dictionary<string, List<string>> members, CancellationToken cancellationToken)
    {
        var failures = new List<string>();
        foreach (var url in members.Where(m => m.Key != options.Name).SelectMany(m => m.Value))
        {
            try
            {
                using var channel = GrpcChannels.Open(url, PeerChannel(options));
                var cluster = await new Peer.PeerClient(channel).DescribeClusterAsync(
                    new DescribeClusterRequest(), deadline: DateTime.UtcNow + RequestTimeout, cancellationToken: cancellationToken);
                var theirs = ProtocolRange.Of(cluster.LowestProtocol, cluster.HighestProtocol);
                if (ProtocolRange.Parse(options.PeerProtocol)!.Refuse(url, theirs) is { } refusal)
                    throw new ConfigurationException(refusal);
                var record = cluster.Members.FirstOrDefault(m => m.PeerUrls.Intersect(self.PeerUrls).Any())
                    ?? throw new ConfigurationException(
                        $"the cluster has no member with the peer URLs {string.Join(',', self.PeerUrls)}: add it first");
                return new StoreIdentity(cluster.ClusterId, self with { Id = record.Id, IsLearner = record.IsLearner }, []);
            }
            catch (RpcException e)
            {
                failures.Add($"{url}: {e.Status.Detail}");
            }
        }

        throw new ConfigurationException($"cannot fetch cluster info from peer urls: {string.Join("; ", failures)}");
    }

    private static ChannelSettings PeerChannel(StoreOptions options)
    {
        if (options.PeerTrustedCaFile.Length == 0) return new ChannelSettings { Tls = ClientTls.Options(trust: null, certificate: null) };
        var trust = PemFiles.LoadBundle(options.PeerTrustedCaFile);
        var certificate = PemFiles.LoadCertificate(options.PeerCertFile, options.PeerKeyFile);
        return new ChannelSettings { Tls = ClientTls.Options(() => trust, () => certificate) };
    }

    /// <summary>Peer URLs by member name. A name may occur several times.</summary>
    private static Dictionary<string, List<string>> ParseCluster(StoreOptions options)
    {
        var members = new Dictionary<string, List<string>>();
        var text = options.InitialCluster.Length > 0
            ? options.InitialCluster
            : string.Join(',', options.InitialAdvertisePeerUrls.Select(u => $"{options.Name}={u}"));
        foreach (var pair in text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            if (pair.Split('=', 2) is not [{ Length: > 0 } name, var url] || !Uri.TryCreate(url, UriKind.Absolute, out var uri))
                throw new ConfigurationException($"--initial-cluster: {pair} is not NAME=URL");
            if (uri.Scheme is not ("http" or "https")) throw new ConfigurationException($"URL scheme must be http or https: {url}");
            if (!members.TryGetValue(name, out var urls)) members.Add(name, urls = []);
            urls.Add(url);
        }

        return members;
    }
}
