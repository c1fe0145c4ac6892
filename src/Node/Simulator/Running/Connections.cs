using System.Collections.Concurrent;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers.Pods;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Node.Simulator.Configuration;

namespace MiniKube.Node.Simulator.Running;

/// <summary>Decides what nodes share. Only this class knows how a node connects, and how it proves its identity.</summary>
internal sealed class Connections : IAsyncDisposable
{
    private const int MinWorkers = 16, NodesPerWorker = 20;

    /// <summary>As in client-go. Each connection has a timer for its pings.</summary>
    private static readonly TimeSpan PingInterval = TimeSpan.FromSeconds(30);

    private readonly SimulatorOptions _options;
    private readonly ClientConfig _config;
    private readonly KubeClientOptions _ofNodes;
    private readonly CertificateAuthority? _authority;

    /// <summary>By node, the client that owns its connection. Empty if the nodes share one.</summary>
    private readonly ConcurrentDictionary<string, Lazy<KubeClient>> _owners = new(StringComparer.Ordinal);

    /// <summary>The pods of one template share their strings and lists.</summary>
    private readonly ObjectReader _reader = ObjectReader.Sharing<Pod>(pod => pod);

    /// <exception cref="ConfigurationException">The CA of the nodes cannot be loaded.</exception>
    public Connections(SimulatorOptions options, ILoggerFactory logs, TimeProvider time)
    {
        (_options, Logs, Time, _config) = (options, logs, time, KubeConfigFile.Load(options.Kubeconfig));
        _authority = options.NodeCaCertFile.Length > 0 ? LoadAuthority(options, time) : null;
        Log = logs.CreateLogger("simulator");
        var own = options.As.Length > 0 ? _config with { ImpersonateUser = options.As, ImpersonateGroups = [options.AsGroup] } : _config;
        Own = KubeClient.FromConfig(own, new KubeClientOptions { UserAgent = "mk-simulator", LoggerFactory = logs });
        Informers = new InformerFactory(Own, logs, time, _reader);
        _ofNodes = Own.Options with { UserAgent = "kubelet", PingInterval = PingInterval };
        if (!options.ShareConnection)
        {
            _ofNodes = _ofNodes with { Intercept = connections => new ProtobufWire(connections) };
            return;
        }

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

    /// <summary>How many nodes, and how many pods, are worked on at the same time. Kubelets do not wait for each other, so nodes that
    /// behave like them must not send fewer requests when the API server is slow.</summary>
    public int Workers => _options.ShareConnection ? MinWorkers : Math.Max(MinWorkers, _options.Nodes / NodesPerWorker);

    /// <summary>A client with the identity of a kubelet. The caller disposes it. All clients of a node use the same connection.</summary>
    public KubeClient ClientOf(string node) =>
        _options.ShareConnection ? Connect(node) : _owners.GetOrAdd(node, name => new(() => Connect(name))).Value.Share(_ofNodes);

    public InformerFactory InformersOf(KubeClient node) => new(node, Logs, Time, _reader);

    /// <summary>Closes the connection of a node, if it has its own.</summary>
    public async ValueTask CloseAsync(string node)
    {
        if (_owners.TryRemove(node, out var owner) && owner.IsValueCreated) await owner.Value.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _owners.Keys) await CloseAsync(node);
        _authority?.Dispose();
        await Own.DisposeAsync();
    }

    private static CertificateAuthority LoadAuthority(SimulatorOptions options, TimeProvider time)
    {
        try
        {
            return CertificateAuthority.Load(options.NodeCaCertFile, options.NodeCaKeyFile, time);
        }
        catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException)
        {
            throw new ConfigurationException($"--node-ca-cert-file and --node-ca-key-file: {e.Message}");
        }
    }

    private KubeClient Connect(string node)
    {
        var user = CertificateSigners.NodeUserPrefix + node;
        if (_authority is null)
            return KubeClient.FromConfig(_config with { ImpersonateUser = user, ImpersonateGroups = [_options.NodeGroup] }, _ofNodes);
        var issued = _authority.Issue(new CertificateSpec { CommonName = user, Organizations = [_options.NodeGroup] });

        // None of the administrator's credentials is copied.
        return KubeClient.FromConfig(new ClientConfig
        {
            Server = _config.Server,
            CertificateAuthority = _config.CertificateAuthority,
            TlsServerName = _config.TlsServerName,
            InsecureSkipTlsVerify = _config.InsecureSkipTlsVerify,
            ProxyUrl = _config.ProxyUrl,
            DefaultProxy = _config.DefaultProxy,
            ClientCertificate = new PemSource(null, issued.CertificatePem),
            ClientKey = new PemSource(null, issued.PrivateKeyPem),
        }, _ofNodes);
    }
}
