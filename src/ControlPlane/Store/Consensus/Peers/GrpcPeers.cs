using System.Net;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Membership;
using MiniKube.Machinery.Grpc.Client;
using MiniKube.Machinery.Grpc.Server;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Raft.V1;

namespace MiniKube.ControlPlane.Store.Consensus.Peers;

/// <summary>
/// Connects members over TCP. One port accepts the other members' message streams (<see cref="PeerReceiver"/>) and gRPC calls (<see
/// cref="PeerService"/>), and there is a <see cref="PeerLink"/> to each of them.
/// </summary>
public sealed class GrpcPeers(PeerOptions options) : IPeerTransport
{
    internal const int MaxMessageBytes = 64 << 20;
    private static readonly TimeSpan ProbePause = TimeSpan.FromSeconds(5);
    private readonly PeerMetrics _metrics = new(options.Metrics);
    private ITimer? _probing;
    private readonly ILogger _log = options.Logs.CreateLogger("peers");
    private readonly Lock _lock = new();
    private readonly List<Task> _closing = [];
    private readonly Dictionary<ulong, Member> _callers = [];
    private volatile Dictionary<ulong, PeerLink> _links = [];
    private IPeerReports? _reports;
    private WebApplication? _server;
    private bool _closed;

    /// <inheritdoc/>
    public async Task StartAsync(IPeerReports reports, CancellationToken cancellationToken)
    {
        _reports = reports;
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.LeaveSignalsToProcess().AddSingleton(options);
        builder.Services.AddSingleton(reports);
        builder.Services.AddSingleton<Action<PeerHello>>(AddCaller);
        builder.Services.AddSingleton<PeerService>();
        builder.Services.AddGrpcServer(MaxMessageBytes, options.Logs);
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.UseGrpcLimits();
            var receiver = new PeerReceiver(kestrel.ApplicationServices.GetRequiredService<PeerService>(), MaxMessageBytes);
            foreach (string url in options.ListenUrls) Listen(kestrel, new Uri(url), receiver);
        });
        _server = builder.Build();
        _server.MapGrpcService(new ServicePipeline().Apply(Peer.BindService(_server.Services.GetRequiredService<PeerService>())));
        await _server.StartAsync(cancellationToken);
        _probing = options.Time.CreateTimer(static self => ((GrpcPeers)self!).Probe(), this, ProbePause, ProbePause);
    }

    /// <inheritdoc/>
    public void Send(Message message)
    {
        if (_links.TryGetValue(message.To, out PeerLink? link)) link.Send(message);
        else if (message.Type == MessageType.Snapshot) _reports!.SnapshotSent(message.To, false);
    }

    /// <inheritdoc/>
    public void Flush()
    {
        foreach (PeerLink link in _links.Values) link.Flush();
    }

    /// <inheritdoc/>
    public void SetMembers(MemberList members)
    {
        lock (_lock)
        {
            if (_closed || _reports is null) return;
            foreach (ulong id in _callers.Keys.Where(id => members.Find(id) is not null || members.Removed.Contains(id)).ToArray())
                _callers.Remove(id);
            var next = new Dictionary<ulong, PeerLink>();
            foreach (Member member in members.Members.Concat(_callers.Values))
            {
                if (member.Id == _reports.MemberId) continue;
                next[member.Id] = _links.TryGetValue(member.Id, out PeerLink? link)
                    && link.Peer.PeerUrls.AsSpan().SequenceEqual(member.PeerUrls.AsSpan())
                    ? link : new PeerLink(member, _reports, options, Connect, _metrics, _log);
            }

            foreach (PeerLink gone in _links.Values.Except(next.Values)) _closing.Add(gone.DisposeAsync().AsTask());
            _links = next;
        }
    }

    /// <inheritdoc/>
    public bool IsConnected(ulong memberId) => _links.TryGetValue(memberId, out PeerLink? link) && link.IsConnected;

    /// <inheritdoc/>
    public ProtocolRange Protocol => options.Protocol;

    /// <inheritdoc/>
    public ProtocolRange? ProtocolOf(ulong memberId) => _links.TryGetValue(memberId, out PeerLink? link) ? link.Protocol : null;

    /// <inheritdoc/>
    public Task<HistoryHash?> HashAsync(ulong memberId, long revision, CancellationToken cancellationToken) =>
        _links.TryGetValue(memberId, out PeerLink? link)
            ? link.HashAsync(revision, cancellationToken)
            : Task.FromResult<HistoryHash?>(null);

    /// <inheritdoc/>
    public Task<bool?> HasRoomAsync(ulong memberId, CancellationToken cancellationToken) =>
        _links.TryGetValue(memberId, out PeerLink? link) ? link.HasRoomAsync(cancellationToken) : Task.FromResult<bool?>(false);

    /// <inheritdoc/>
    public Task ForwardAsync(ulong leaderId, MemberChange change, CancellationToken cancellationToken) =>
        _links.TryGetValue(leaderId, out PeerLink? link) ? link.ForwardAsync(change, cancellationToken) : throw Failures.NoLeader();

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Task[] closing;
        lock (_lock)
        {
            if (_closed) return;
            _closed = true;
            closing = [.. _closing, .. _links.Values.Select(l => l.DisposeAsync().AsTask())];
            _links = [];
        }

        if (_probing is not null) await _probing.DisposeAsync();
        await Task.WhenAll(closing);
        if (_server is null) return;
        using var now = new CancellationTokenSource(TimeSpan.Zero);
        await _server.StopAsync(now.Token);
        await _server.DisposeAsync();
    }

    /// <summary>
    /// A member has connected to this one, so it can be reached as well. If it is not in the member list, a link is opened nevertheless,
    /// until the list contains it or says that it was removed: a joining member has no list yet, and only receives one if this member
    /// answers it.
    /// </summary>
    private void AddCaller(PeerHello hello)
    {
        lock (_lock)
        {
            if (_closed || _reports is null) return;
            if (_links.TryGetValue(hello.MemberId, out PeerLink? link))
            {
                link.ConnectNow(ProtocolRange.Of(hello));
                return;
            }

            if (hello.PeerUrls.Count == 0 || !hello.PeerUrls.All(IsPeerUrl)) return;
            _callers[hello.MemberId] = new Member { Id = hello.MemberId, PeerUrls = [.. hello.PeerUrls] };
            SetMembers(_reports.Members);
        }
    }

    private static bool IsPeerUrl(string url) =>
        Uri.TryCreate(url, UriKind.Absolute, out Uri? uri) && uri.Scheme is ("http" or "https");

    /// <summary>Measures the round-trip times.</summary>
    private void Probe()
    {
        foreach (PeerLink link in _links.Values) _ = link.ProbeAsync();
    }

    private GrpcChannel Connect(string url) => GrpcChannels.Open(url, new ChannelSettings
    {
        MaxReceiveMessageSize = MaxMessageBytes,
        Tls = options.Trust is null ? null : ClientTls.Options(options.Trust, options.Certificate),
        ConnectTimeout = TimeSpan.FromSeconds(2),
        HandshakeAllowance = TimeSpan.FromSeconds(10),
        PingInterval = null,
    });

    private void Listen(KestrelServerOptions kestrel, Uri url, PeerReceiver receiver)
    {
        IPAddress address = url.Host == "localhost" ? IPAddress.Loopback : IPAddress.Parse(url.Host.Trim('[', ']'));
        kestrel.Listen(address, url.Port, listen =>
        {
            listen.Protocols = HttpProtocols.Http2;
            if (url.Scheme == Uri.UriSchemeHttps)
            {
                Func<System.Security.Cryptography.X509Certificates.X509Certificate2> certificate =
                    options.Certificate ?? throw new ArgumentException($"{url} requires a peer certificate");
                listen.UseHttps(https => ServerTls.Configure(
                    https, certificate, options.Trust, options.Trust is null ? ClientCertificates.None : ClientCertificates.Required));
            }

            listen.Use(receiver.Use);
        });
    }
}
