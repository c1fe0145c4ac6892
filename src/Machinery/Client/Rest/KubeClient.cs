using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Machinery.Client.Rest;

/// <summary>
/// A connection to one API server (or its load balancer) with one identity. Safe for concurrent use; owns its connections.
/// </summary>
public sealed class KubeClient : IAsyncDisposable
{
    private readonly KubeTransport _transport;

    private KubeClient(ClientConfig config, KubeClientOptions options)
    {
        Options = options;
        Config = config;
        _transport = new KubeTransport(config, options);
        Raw = new RawClient(_transport, options) { Written = (type, obj) => Written?.Invoke(type, obj) };
    }

    /// <summary>Raised in the caller's flow for each create, update and patch of a <see cref="ResourceClient{T}"/> that returns the
    /// object, with that object.</summary>
    public event Action<ResourceType, IKubeObject>? Written;

    public KubeClientOptions Options { get; }

    /// <summary>The configuration the client was made from; it may hold secrets.</summary>
    public ClientConfig Config { get; }

    /// <summary>Requests by path, for objects without a typed record.</summary>
    public RawClient Raw { get; }

    /// <summary>The server address from the configuration.</summary>
    public Uri Server => Config.Server;

    /// <exception cref="KubeConfigException">The file is absent, unreadable or incomplete.</exception>
    public static KubeClient FromKubeConfig(string path, KubeClientOptions? options = null) =>
        new(KubeConfigFile.Load(path, options?.Context), options ?? new KubeClientOptions());

    /// <exception cref="KubeConfigException">A certificate, key or authority cannot be read.</exception>
    public static KubeClient FromConfig(ClientConfig config, KubeClientOptions? options = null) =>
        new(config, options ?? new KubeClientOptions());

    /// <summary>The client of a process that runs in a pod. It uses the pod's service account.</summary>
    /// <exception cref="KubeConfigException">The process does not run in a pod.</exception>
    public static KubeClient InCluster(KubeClientOptions? options = null) =>
        new(InClusterConfig.Load(), options ?? new KubeClientOptions());

    /// <summary>A client with its own user agent and rate limit that uses the connections of this one, until this one is disposed.
    /// </summary>
    public KubeClient Share(KubeClientOptions options) => new(Config, options with { Handler = _transport.Handler });

    /// <summary>The typed client of a built-in kind.</summary>
    public ResourceClient<T> Resource<T>()
        where T : class, IKubeObject => new(Raw, BuiltInResources.Of<T>(), ObjectFormat<T>.Typed);

    /// <summary>A client for objects of any kind that gets no more than their metadata.</summary>
    public ResourceClient<PartialObject> Metadata(ResourceType type) => new(Raw, type, PartialObject.FormatOf(type));

    /// <summary>As <see cref="Resource{T}()"/>, for objects that are kept in memory.</summary>
    public ResourceClient<T> Resource<T>(ObjectReader reader)
        where T : class, IKubeObject => new(Raw, BuiltInResources.Of<T>(), new ObjectFormat<T>(reader.Read<T>));

    /// <summary>The typed client of a custom resource. It does not read managed fields.</summary>
    public ResourceClient<T> Custom<T>(ResourceType type)
        where T : class, IKubeObject => new(Raw, type, new ObjectFormat<T>(ObjectReader.Default.Read<T>));

    public ValueTask DisposeAsync()
    {
        _transport.Dispose();
        return ValueTask.CompletedTask;
    }
}
