using System.Text;
using Etcdserverpb;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.Store;
using MiniKube.ControlPlane.Store.Auth;
using MiniKube.ControlPlane.Store.Auth.Tokens;
using MiniKube.ControlPlane.Store.Leases;
using MiniKube.ControlPlane.Store.Mvcc;
using MiniKube.ControlPlane.Store.Services;
using MiniKube.ControlPlane.Store.State;
using MiniKube.ControlPlane.Store.Watch;
using MiniKube.Fuzzing.Tests.Engine;
using MiniKube.Machinery.Grpc.Server;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Store.Tests;

namespace MiniKube.Fuzzing.Tests.Surfaces;

/// <summary>
/// Calls to the store: the first line is the method's path, or stands for any, the rest is the body with its frames. The real services over
/// state in memory, without HTTP/2. An exception that a method did not mean is a finding.
/// </summary>
internal sealed class GrpcCalls : ISurface
{
    private const int BetweenStores = 20_000;

    /// <summary>These change who may call, or wait for somebody else.</summary>
    private static readonly string[] LeftOut = ["AuthEnable", "MemberAdd", "MemberRemove", "MemberUpdate", "Snapshot"];

    /// <summary>How the server answers frames with an impossible length or flag, before any method sees them.</summary>
    private static readonly string[] BrokenFrames = ["IOException: Message too large", "InvalidDataException: Unexpected compressed flag"];

    /// <summary>How a call ends whose client has left.</summary>
    private static readonly string[] LostClient = ["CanceledException: ", "because the request is complete"];

    private Dictionary<string, RequestDelegate> _methods = Start();
    private int _count;

    public GrpcCalls()
    {
        var maker = new MessageMaker(new Random(1));
        var methods = RpcReflection.Descriptor.Services.SelectMany(s => s.Methods).Where(m => !LeftOut.Contains(m.Name)).ToArray();
        Corpus = [Call("/etcdserverpb.KV/Range", new RangeRequest { Key = ByteString.CopyFromUtf8("nobody's") }.ToByteArray()),
            .. methods.SelectMany(m => Enumerable.Range(0, 4).Select(_ => Call(m, maker)))];
        Words = [.. methods.Select(PathOf)];
    }

    public IReadOnlyList<byte[]> Corpus { get; }

    public IReadOnlyList<string> Words { get; }

    public async ValueTask<string> TakeAsync(byte[] input)
    {
        if (++_count % BetweenStores == 0) _methods = Start();
        var end = Math.Max(0, input.AsSpan().IndexOf((byte)'\n'));
        if (!_methods.TryGetValue(Encoding.UTF8.GetString(input, 0, end), out var method))
            method = _methods.Values.ElementAt(end % _methods.Count);
        var http = new DefaultHttpContext();
        var trailers = new TrailerFields();
        http.Features.Set<IHttpResponseTrailersFeature>(trailers);
        http.Features.Set<IHttpResponseBodyFeature>(new StreamResponseBodyFeature(Stream.Null));
        (http.Request.Protocol, http.Request.Method, http.Request.ContentType) = ("HTTP/2", "POST", "application/grpc");
        using var gone = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        // Watches outlast the last request, so their client leaves.
        var leaves = method == _methods["/etcdserverpb.Watch/Watch"];
        http.Request.Body = new Body(input[Math.Min(end + 1, input.Length)..], leaves ? gone : null);
        http.RequestAborted = gone.Token;
        await method(http);
        var (status, message) = (Header(http, trailers, "grpc-status"), Uri.UnescapeDataString(Header(http, trailers, "grpc-message")));
        if (leaves && LostClient.Any(message.Contains)) return "the client left";
        if (status == "2" && message.Contains("Exception: ", StringComparison.Ordinal) && !BrokenFrames.Any(message.Contains))
            throw new InvalidOperationException(Refusal.Of(message));
        return $"{status} {Refusal.Of(message)}";
    }

    private static string Header(HttpContext http, TrailerFields trailers, string name) =>
        trailers.Trailers.TryGetValue(name, out var value) || http.Response.Headers.TryGetValue(name, out value) ? value.ToString() : "";

    private static byte[] Call(MethodDescriptor method, MessageMaker maker) =>
        Call(PathOf(method), maker.Make(method.InputType).ToByteArray());

    private static byte[] Call(string path, byte[] message) =>
        [.. Encoding.UTF8.GetBytes(path), (byte)'\n', 0, (byte)(message.Length >> 24), (byte)(message.Length >> 16),
            (byte)(message.Length >> 8), (byte)message.Length, .. message];

    private static string PathOf(MethodDescriptor method) => $"/{method.Service.FullName}/{method.Name}";

    /// <summary>A store with nothing in it.</summary>
    private static Dictionary<string, RequestDelegate> Start()
    {
        var (time, metrics, watches, options) = (TimeProvider.System, new MetricRegistry(), new WatchHub(), new StoreOptions());
        var state = new StoreStateMachine(new MemoryValueTier(), watches, new LeaseClock(time));
        var consensus = new LocalConsensus(state);
        var node = new StoreNode(consensus, state, new StoreLimits(options.MaxRequestBytes, options.MaxTxnOps, 0, 1), NullLogger.Instance);
        var table = new SimpleTokenTable(TimeSpan.FromMinutes(5), time);
        state.Auth.Tokens = table;
        ITokenProvider tokens = new SimpleTokens(node, table);
        var services = new ServiceCollection().AddSingleton<ILoggerFactory>(NullLoggerFactory.Instance)
            .AddSingleton(time)
            .AddSingleton(options)
            .AddSingleton(watches)
            .AddSingleton(node)
            .AddSingleton(tokens)
            .AddSingleton(new LeaderWatch(consensus, TimeSpan.FromSeconds(3), time))
            .AddSingleton(new MaintenanceMetrics(metrics, time))
            .AddSingleton(new Passwords(4))
            .AddSingleton(new Callers(node, tokens, trustsCertificates: false))
            .AddSingleton(new ProgressTimer(TimeSpan.FromMinutes(10), time))
            .AddSingleton<KvService>()
            .AddSingleton<WatchService>()
            .AddSingleton<LeaseService>()
            .AddSingleton<ClusterService>()
            .AddSingleton<MaintenanceService>()
            .AddSingleton<AuthService>();
        services.AddGrpc(grpc => grpc.EnableDetailedErrors = true);
        var provider = services.BuildServiceProvider();
        var (routes, pipeline) = (new Routes(provider), new ServicePipeline());
        routes.MapGrpcService(pipeline.Apply(KV.BindService(provider.GetRequiredService<KvService>())));
        routes.MapGrpcService(pipeline.Apply(Watch.BindService(provider.GetRequiredService<WatchService>())));
        routes.MapGrpcService(pipeline.Apply(Lease.BindService(provider.GetRequiredService<LeaseService>())));
        routes.MapGrpcService(pipeline.Apply(Cluster.BindService(provider.GetRequiredService<ClusterService>())));
        routes.MapGrpcService(pipeline.Apply(Maintenance.BindService(provider.GetRequiredService<MaintenanceService>())));
        routes.MapGrpcService(pipeline.Apply(Auth.BindService(provider.GetRequiredService<AuthService>())));
        return routes.DataSources.SelectMany(s => s.Endpoints)
            .OfType<RouteEndpoint>()
            .Where(e => !LeftOut.Any(m => e.RoutePattern.RawText!.EndsWith('/' + m)))
            .DistinctBy(e => e.RoutePattern.RawText)
            .ToDictionary(e => e.RoutePattern.RawText!, e => e.RequestDelegate!);
    }

    /// <summary>Ends a moment after its last byte, so that a stream has begun to work on it.</summary>
    private sealed class Body(byte[] bytes, CancellationTokenSource? cancelledAtEnd) : MemoryStream(bytes)
    {
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            if (Position < Length) return Read(buffer.Span);
            await Task.Yield();
            if (cancelledAtEnd is not null) await cancelledAtEnd.CancelAsync();
            return 0;
        }
    }

    private sealed class Routes(IServiceProvider services) : IEndpointRouteBuilder
    {
        public IServiceProvider ServiceProvider => services;

        public ICollection<EndpointDataSource> DataSources { get; } = [];

        public IApplicationBuilder CreateApplicationBuilder() => new ApplicationBuilder(services);
    }

    private sealed class TrailerFields : IHttpResponseTrailersFeature
    {
        public IHeaderDictionary Trailers { get; set; } = new HeaderDictionary();
    }
}
