using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers.Pods;

namespace MiniKube.Node.Simulator.Running;

/// <summary>Decides what nodes share. Only this class knows how a node connects, and how it proves its identity.</summary>
internal sealed class Connections : IAsyncDisposable
{
    private readonly SimulatorOptions _options;
    private readonly ClientConfig _config;
    private readonly KubeClientOptions _ofNodes;

    /// <summary>The pods of one template share their strings and lists.</summary>
    private readonly ObjectReader _reader = ObjectReader.Sharing<Pod>(pod => pod);

    public Connections(SimulatorOptions options, ILoggerFactory logs, TimeProvider time)
    {
        (_options, Logs, Time, _config) = (options, logs, time, KubeConfigFile.Load(options.Kubeconfig));
        Log = logs.CreateLogger("simulator");
        var own = options.As.Length > 0 ? _config with { ImpersonateUser = options.As, ImpersonateGroups = [options.AsGroup] } : _config;
        Own = KubeClient.FromConfig(own, new KubeClientOptions { UserAgent = "mk-simulator", LoggerFactory = logs });
        Informers = new InformerFactory(Own, logs, time, _reader);
        _ofNodes = Own.Options with { UserAgent = "kubelet" };
        if (!options.ShareConnection) return;
        _ofNodes = Own.Share(_ofNodes).Options;
        AllPods = Informers.For<Pod>(fieldSelector: "spec.nodeName!=").IndexByNode();
    }

    /// <summary>The client of the simulator itself.</summary>
    public KubeClient Own { get; }

    public InformerFactory Informers { get; }

    /// <summary>Null if each node watches its own pods.</summary>
    public SharedInformer<Pod>? AllPods { get; }

    public ILoggerFactory Logs { get; }

    public ILogger Log { get; }

    public TimeProvider Time { get; }

    /// <summary>A client with the identity of a kubelet. The caller disposes it.</summary>
    public KubeClient ClientOf(string node) => KubeClient.FromConfig(_config with
    {
        ImpersonateUser = CertificateSigners.NodeUserPrefix + node,
        ImpersonateGroups = [_options.NodeGroup],
    }, _ofNodes);

    public InformerFactory InformersOf(KubeClient node) => new(node, Logs, Time, _reader);

    public ValueTask DisposeAsync() => Own.DisposeAsync();
}
