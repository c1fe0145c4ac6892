using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Machinery.Client.Informers;

/// <summary>Holds one informer for each kind, namespace and selectors, so that several readers share a watch.</summary>
/// <param name="reader">Decodes the objects. A program that keeps many of them in memory skips what it does not need; null skips managed
/// fields only.</param>
public sealed class InformerFactory(KubeClient client, ILoggerFactory logs, TimeProvider time, ObjectReader? reader = null)
{
    private readonly ObjectReader _reader = reader ?? ObjectReader.Default;
    private readonly Lock _gate = new();
    private readonly ServerPresence _presence = new();
    private readonly Dictionary<(Type Type, ReflectorScope Scope), IInformer> _informers = [];

    // It is bounded by the number of informers: each is in it once.
    private readonly Channel<IInformer> _toStart = Channel.CreateUnbounded<IInformer>();

    /// <summary>The informer of a kind. It is created when it is first asked for.</summary>
    /// <param name="ns">Null for all namespaces.</param>
    /// <param name="startsCurrent">See <see cref="ReflectorScope.StartsCurrent"/>.</param>
    public SharedInformer<T> For<T>(string? ns = null, string? fieldSelector = null, string? labelSelector = null,
        bool startsCurrent = false)
        where T : class, IKubeObject =>
            For(new ReflectorScope(ns, fieldSelector, labelSelector) { StartsCurrent = startsCurrent }, () => client.Resource<T>(_reader));

    /// <summary>The informer of a kind that the previous release does not have. See <see cref="ReflectorScope.IsOptional"/>.</summary>
    public SharedInformer<T> ForNewKind<T>(string? fieldSelector = null)
        where T : class, IKubeObject =>
            For(new ReflectorScope(FieldSelector: fieldSelector) { StartsCurrent = true, IsOptional = true },
                () => client.Resource<T>(_reader));

    /// <summary>An informer that keeps another form of each object, for programs that need little of very many objects.</summary>
    /// <param name="convert">Called for each object that was read. It must keep the <c>Identity</c>.</param>
    /// <param name="projection">See <see cref="ListOptions.Projection"/>.</param>
    public SharedInformer<TKept> For<T, TKept>(Func<T, TKept> convert, string? projection = null)
        where T : class, IKubeObject
        where TKept : class, IKubeObject =>
            For(new ReflectorScope { Projection = projection }, () => client.Resource<T>(_reader).Keeping(convert));

    private SharedInformer<T> For<T>(ReflectorScope scope, Func<ResourceClient<T>> resource)
        where T : class, IKubeObject
    {
        lock (_gate)
        {
            if (_informers.TryGetValue((typeof(T), scope), out var known)) return (SharedInformer<T>)known;
            var informer = new SharedInformer<T>(resource(), scope, _presence, time, logs.CreateLogger<InformerFactory>());
            _informers.Add((typeof(T), scope), informer);
            _toStart.Writer.TryWrite(informer);
            return informer;
        }
    }

    /// <summary>Runs all informers, including those that are created later, until cancelled. Call it once.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var running = new List<Task>();
        try
        {
            await foreach (var informer in _toStart.Reader.ReadAllAsync(cancellationToken))
                running.Add(informer.RunAsync(cancellationToken));
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await Task.WhenAll(running);
        }
    }

    /// <summary>Completes when every informer asked for so far has synced.</summary>
    public Task WaitForSyncAsync(CancellationToken cancellationToken)
    {
        lock (_gate) return Task.WhenAll([.. _informers.Values.Select(i => i.WaitForSyncAsync(cancellationToken))]);
    }
}
