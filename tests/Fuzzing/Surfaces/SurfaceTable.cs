using MiniKube.Fuzzing.Tests.Engine;

namespace MiniKube.Fuzzing.Tests.Surfaces;

/// <summary>All surfaces by name.</summary>
internal static class SurfaceTable
{
    public static IReadOnlyDictionary<string, (string What, Func<Task<ISurface>> Start)> All { get; } =
        new SortedDictionary<string, (string, Func<Task<ISurface>>)>(StringComparer.Ordinal)
        {
            ["json"] = ("request bodies in JSON", Of(() => new Bodies(isYaml: false))),
            ["yaml"] = ("request bodies in YAML", Of(() => new Bodies(isYaml: true))),
            ["protobuf"] = ("request bodies in protobuf", Of(() => new ProtobufBodies())),
            ["patch"] = ("the four kinds of patch", Of(() => new Patches())),
            ["query"] = ("selectors and all other query parameters", Of(() => new Queries())),
            ["cel"] = ("expressions of validation rules and policies", Of(() => new Expressions())),
            ["token"] = ("bearer tokens", Of(() => new Tokens())),
            ["request"] = ("whole requests to the API server, over a store in memory", ApiRequests.StartAsync),
            ["spdy"] = ("SPDY frames of exec, attach and port-forward", Of(() => new SpdyFrames())),
            ["websocket"] = ("WebSocket frames of the same", Of(() => new WebSocketFrames())),
            ["grpc"] = ("gRPC frames of the store's clients", Of(() => new GrpcCalls())),
            ["wal"] = ("the store's log", WriteAheadLogs.StartAsync),
            ["snapshot"] = ("the store's snapshots, etcd's and its own", Snapshots.StartAsync),
            ["pod"] = ("pod specs on a node", Of(() => new PodSpecs())),
            ["dns"] = ("queries to the DNS server, and responses of others", Of(() => new DnsMessages())),
            ["layer"] = ("the tar archives of image layers", Of(() => new ImageLayers())),
            ["volume"] = ("keys and paths of volume contents", Of(() => new VolumeContents())),
        };

    private static Func<Task<ISurface>> Of(Func<ISurface> surface) => () => Task.FromResult(surface());
}
