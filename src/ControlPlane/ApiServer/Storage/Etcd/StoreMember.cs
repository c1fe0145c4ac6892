using System.Net.Security;
using Etcdserverpb;
using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ControlPlane.ApiServer.Storage.Etcd;

/// <summary>One member of the store and the stubs that reach it.</summary>
public sealed class StoreMember : IDisposable
{
    private readonly GrpcChannel _channel;

    private StoreMember(string endpoint, GrpcChannel channel, StoreOptions options, StoreHealth health, TimeProvider time)
    {
        (Endpoint, _channel) = (endpoint, channel);
        CallInvoker calls = _channel.CreateCallInvoker();
        Kv = new KV.KVClient(calls);
        Watch = new Watch.WatchClient(calls);
        Lease = new Lease.LeaseClient(calls);
        Maintenance = new Maintenance.MaintenanceClient(calls);
        Cluster = new Cluster.ClusterClient(calls);
        Probe = new MemberProbe(Kv, health, options.AttemptTimeout / 2, time);
    }

    public string Endpoint { get; }

    public KV.KVClient Kv { get; }

    public Watch.WatchClient Watch { get; }

    public Lease.LeaseClient Lease { get; }

    public Maintenance.MaintenanceClient Maintenance { get; }

    public Cluster.ClusterClient Cluster { get; }

    internal MemberProbe Probe { get; }

    internal static StoreMember[] All(StoreOptions options, StoreHealth health, TimeProvider time)
    {
        GrpcChannel[] channels = GrpcChannels.OpenTogether(options.Servers, new ChannelSettings
        {
            Tls = Tls(options, time),
            ConnectTimeout = TimeSpan.FromSeconds(1),
            HandshakeAllowance = TimeSpan.FromSeconds(10),
            MaxReceiveMessageSize = null,
            PingInterval = TimeSpan.FromSeconds(10),
        });
        return [.. options.Servers.Zip(channels, (endpoint, channel) => new StoreMember(endpoint, channel, options, health, time))];
    }

    public void Dispose() => _channel.Dispose();

    private static SslClientAuthenticationOptions? Tls(StoreOptions options, TimeProvider time)
    {
        if (!options.Servers.Any(s => s.StartsWith("https", StringComparison.Ordinal)))
            return null;
        var trust = new ReloadingTrust(options.CaFile, time);
        ReloadingCertificate? certificate = options.CertFile.Length == 0 ? null : new(options.CertFile, options.KeyFile, time);
        return ClientTls.Options(() => trust.Current, certificate is null ? null : () => certificate.Current);
    }
}
