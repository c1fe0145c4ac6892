using System.Net.Sockets;
using Etcdserverpb;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.Store.Auth;
using MiniKube.ControlPlane.Store.Auth.Tokens;
using MiniKube.ControlPlane.Store.Backups;
using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.ControlPlane.Store.Integrity;
using MiniKube.ControlPlane.Store.Services;
using MiniKube.ControlPlane.Store.Space;
using MiniKube.ControlPlane.Store.State;
using MiniKube.ControlPlane.Store.Tuning;
using MiniKube.ControlPlane.Store.Watch;
using MiniKube.Machinery.Grpc.Server;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.ControlPlane.Store.Composition;

/// <summary>
/// The part of a member that serves clients: its ports, services and background work, on top of consensus and the state machine.
/// </summary>
internal sealed class StoreServer : IAsyncDisposable
{
    private const long DefaultQuota = 2L * 1024 * 1024 * 1024;
    private const int MessageOverhead = 512 * 1024;

    private readonly WebApplication _app;
    private readonly LeaseExpiry _expiry;
    private readonly AutoCompaction _compaction;
    private readonly PeriodicCorruptCheck _comparison;
    private readonly BackupLoop? _backups;
    private readonly SpaceGuard? _space;
    private readonly StartupGate _startup;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly StoreOptions _options;

    public StoreServer(StoreOptions options, StoreParts parts, ILoggerFactory logs, TimeProvider time)
    {
        _options = options;
        _log = logs.CreateLogger("Store");
        _expiry = new LeaseExpiry(parts.State.Clock, parts.Consensus, time, _log);
        _compaction = new AutoCompaction(options, parts.Consensus, parts.State, time, _log);
        _comparison = new PeriodicCorruptCheck(options.CorruptCheckTime, parts, time, _log);
        _backups = BackupLoop.For(options, parts, _log, time);
        _time = time;
        _space = parts.Consensus is ILogSpace ? SpaceGuard.For(options, Quota(options), parts, _log) : null;
        _startup = new StartupGate(parts.Consensus, TimeSpan.FromMilliseconds(options.ElectionTimeout * 5), time);
        _app = Build(options, parts, _space, _startup, logs, time, _log);
    }

    /// <summary>The addresses it listens on, with the actual ports.</summary>
    public IEnumerable<string> Urls => _app.Urls;

    /// <summary>Opens the ports and works until the token is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await StartAsync(cancellationToken);
        var loops = new LoopGroup(_time).AddTask("startup", _startup.RunAsync).Add("lease expiry", _expiry.RunAsync)
            .AddTask("compaction", _compaction.RunAsync).AddTask("corruption check", _comparison.RunAsync);
        if (_backups is not null) loops.Add("backups", _backups.RunAsync);
        if (_space is not null) loops.Add("space guard", ct => _space.RunAsync(_time, ct));
        await loops.RunAsync(cancellationToken);
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _app.StartAsync(cancellationToken);
        }
        catch (Exception e) when (e.GetBaseException() is SocketException cause)
        {
            var urls = string.Join(',', _options.ListenClientUrls.Concat(_options.ListenMetricsUrls));
            throw new IOException($"cannot listen on {urls}: {cause.Message}", e);
        }

        StoreLog.Serving(_log, string.Join(',', _options.ListenClientUrls), string.Join(',', _options.ListenMetricsUrls));
    }

    public async ValueTask DisposeAsync()
    {
        using var soon = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        await _app.StopAsync(soon.Token);
        await _app.DisposeAsync();
    }

    private static long Quota(StoreOptions options) => options.QuotaBackendBytes == 0 ? DefaultQuota : options.QuotaBackendBytes;

    private static WebApplication Build(
        StoreOptions options, StoreParts parts, SpaceGuard? space, StartupGate startup, ILoggerFactory logs, TimeProvider time, ILogger log)
    {
        foreach (var url in options.UnprotectedUrls()) StoreLog.UnprotectedUrl(log, url);
        var limits = new StoreLimits(
            options.MaxRequestBytes,
            options.MaxTxnOps,
            Quota(options),
            (long)Math.Ceiling(options.ElectionTimeout * 1.5 / 1000));
        var leader = new LeaderWatch(parts.Consensus, TimeSpan.FromMilliseconds(options.ElectionTimeout * 3), time);
        var progress = new ProgressTimer(options.ProgressInterval, time);
        StoreMetrics.AddTo(parts.Metrics, parts.Consensus, parts.State, parts.Watches, progress, Quota(options));
        var health = new StoreHealth(parts.Consensus, parts.State, startup, parts.Metrics);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        var services = builder.Services.LeaveSignalsToProcess();
        services.AddSingleton(time).AddSingleton(options).AddSingleton(parts.Watches).AddSingleton(leader);
        var node = new StoreNode(parts.Consensus, parts.State, limits, log) { Space = space };
        services.AddSingleton(node).AddSingleton(new MaintenanceMetrics(parts.Metrics, time))
            .AddSingleton(_ => new Passwords(options.BcryptCost));
        AddTokens(services, options, node, time);
        services.AddSingleton(_ => progress);
        services.AddSingleton<KvService>().AddSingleton<WatchService>().AddSingleton<LeaseService>();
        services.AddSingleton<OwnerQueue>().AddSingleton<LockService>().AddSingleton<ElectionService>();
        services.AddSingleton<ClusterService>().AddSingleton<MaintenanceService>().AddSingleton<AuthService>();
        services.AddGrpcServer(options.MaxRequestBytes + MessageOverhead, logs);
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel => Listen(kestrel, options));
        var app = builder.Build();
        app.Use(health.HandleAsync);
        app.UseTimeoutCheck();
        app.Use(startup.HandleAsync);
        var metrics = new CallMetrics(parts.Metrics, time, options.Metrics == "extensive");
        Map(app, new ServicePipeline(metrics.Observe, metrics, new LeaderInterceptor(parts.Consensus, leader)), node, time);
        return app;
    }

    private static void AddTokens(IServiceCollection services, StoreOptions options, StoreNode node, TimeProvider time)
    {
        var settings = TokenOptions.Parse(options.AuthToken).Options!;
        var table = new SimpleTokenTable(TimeSpan.FromSeconds(options.AuthTokenTtl), time);
        if (!settings.IsJwt) node.State.Auth.Tokens = table;
        ITokenProvider tokens = settings.IsJwt ? new JwtTokens(settings, time) : new SimpleTokens(node, table);
        services.AddSingleton(_ => tokens).AddSingleton(new Callers(node, tokens, options.ClientCertAuth));
    }

    private static void Listen(KestrelServerOptions kestrel, StoreOptions options)
    {
        kestrel.UseGrpcLimits();
        var tls = new StoreTls(options);
        foreach (var url in options.ListenClientUrls) StoreEndpoint.Listen(kestrel, url, tls, servesGrpc: true);
        foreach (var url in options.ListenMetricsUrls) StoreEndpoint.Listen(kestrel, url, tls, servesGrpc: false);
    }

    private static void Map(WebApplication app, ServicePipeline pipeline, StoreNode node, TimeProvider time)
    {
        var services = app.Services;
        var kv = pipeline.Apply(KV.BindService(services.GetRequiredService<KvService>()));

        // The metadata of a call matters only to authentication, and to clients that require a leader when there is none.
        var direct = new DirectCalls(() => node.Consensus.Leader.HasLeader && !node.State.Auth.State.IsEnabled, time);
        kv.BindService(direct);
        app.Use(direct.HandleAsync);
        app.UseRouting();
        Route(kv);
        Route(pipeline.Apply(Etcdserverpb.Watch.BindService(services.GetRequiredService<WatchService>())));
        Route(pipeline.Apply(Lease.BindService(services.GetRequiredService<LeaseService>())));
        Route(pipeline.Apply(Cluster.BindService(services.GetRequiredService<ClusterService>())));
        Route(pipeline.Apply(Maintenance.BindService(services.GetRequiredService<MaintenanceService>())));
        Route(pipeline.Apply(Etcdserverpb.Auth.BindService(services.GetRequiredService<AuthService>())));
        Route(pipeline.Apply(V3lockpb.Lock.BindService(services.GetRequiredService<LockService>())));
        Route(pipeline.Apply(V3electionpb.Election.BindService(services.GetRequiredService<ElectionService>())));

        void Route(ServerServiceDefinition service) => app.MapGrpcService(UntypedMethods.Of(service));
    }
}
